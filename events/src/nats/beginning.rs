//! Lets a new stream begin above message 1, by a purge up to its first number.
//!
//! The setting `first_seq` is meant for that. But NATS 2.9 ignores it, and 2.10.0 to 2.10.27 empty such a stream when
//! they restart (<https://github.com/nats-io/nats-server/pull/6753>).
//!
//! The stream is finished once it denies purges. Until then, any relay can repeat the steps.

use async_nats::jetstream::stream::{Config, DiscardPolicy, Info};

use super::stream::Success;
use super::{ApiResponse, NatsConnection};
use crate::broker::{BrokerError, Message, StreamSettings};

/// A limit in bytes that no message fits.
const NO_ROOM: i64 = 1;

/// Returns the configuration that a stream has when it is finished.
pub(super) fn finished(settings: &StreamSettings, config: &Config) -> Config {
    let mut config = config.clone();
    if settings.append_only && !std::mem::replace(&mut config.deny_purge, true) && config.max_bytes == NO_ROOM {
        (config.max_bytes, config.discard) = (-1, DiscardPolicy::Old);
    }
    config
}

impl NatsConnection {
    fn is_clustered(&self) -> bool {
        self.context.client().server_info().cluster.is_some()
    }

    /// Returns the configuration with which a stream is created.
    pub(super) fn unfinished(&self, settings: &StreamSettings, config: Config) -> Config {
        match settings.first_seq {
            1 => config,
            // Such a cluster may need a reload after the purge, which only a single server can be made to do.
            first if self.is_clustered() && !self.context.client().is_server_compatible(2, 10, 27) => {
                Config { first_sequence: Some(first), ..config }
            }
            _ => Config { deny_purge: false, ..config },
        }
    }

    /// Moves an unfinished stream to its first number, and finishes it.
    pub(super) async fn begin_at(&self, settings: &StreamSettings, info: Info) -> Result<Info, BrokerError> {
        if info.state.messages == 0 && settings.first_seq > 1 {
            let (subject, body) =
                (format!("STREAM.PURGE.{}", settings.name), serde_json::json!({ "seq": settings.first_seq }));
            if let ApiResponse::Code(_, error) = self.api_request::<Success>(subject, Some(&body)).await? {
                return Err(error);
            }
            if !self.is_clustered() {
                self.reload_last(&info.config).await?;
            }
        }
        self.update(&finished(settings, &info.config)).await
    }

    /// Makes the server read the last number of a purged stream. NATS 2.9 goes on expecting 0, until it restarts or fails
    /// to store a message. The message here is never stored: it has no room while 0 is expected, and is rejected later.
    async fn reload_last(&self, config: &Config) -> Result<(), BrokerError> {
        self.update(&Config { max_bytes: NO_ROOM, discard: DiscardPolicy::New, ..config.clone() }).await?;
        let subject = crate::wire::SUBJECTS.replace('>', "reload");
        let message = Message { subject, headers: Vec::new(), body: "{}".into() };
        match self.send(&config.name, message, Some(0)).await?.await {
            Ok(_) | Err(BrokerError::Refused(_) | BrokerError::WrongLast(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }
}
