//! Creates streams with the right settings, and reads their state.

use std::time::Duration;

use async_nats::jetstream::ErrorCode;
use async_nats::jetstream::stream::{
    Config, DiscardPolicy, Info, LastRawMessageErrorKind, RetentionPolicy, StorageType,
};
use serde::Deserialize;

use super::{ApiResponse, EMPTY, NatsConnection, beginning, message, with_cause, within};
use crate::broker::{BrokerError, Connection, Stored, StreamSettings, StreamState, lineage_of};

/// The replica counts to try, highest first. A cluster allows as many replicas as it has servers.
const REPLICAS: [usize; 3] = [5, 3, 1];
/// A server that runs responds to the stream's leader every second.
const SILENCE_MAX: Duration = Duration::from_secs(5);

/// After this silence, a client looks for another server. NATS itself begins an election after four seconds or more.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(3);

/// JetStream's response to a request that has no other result.
#[derive(Deserialize)]
pub(super) struct Success {
    success: bool,
}

pub(super) fn state(info: &Info) -> StreamState {
    // The server counts a stream that never had a message from 0.
    StreamState { first: info.state.first_sequence.max(1), last: info.state.last_sequence }
}

/// Returns the servers that do not respond to the stream's leader. NATS needs minutes to call a crashed one offline, and
/// reports no silence for one that this leader has never heard from.
pub(super) fn servers_down(info: Info) -> Vec<String> {
    let replicas = info.cluster.into_iter().flat_map(|cluster| cluster.replicas);
    let down = replicas.filter(|it| it.offline || !it.current && (it.active.is_zero() || it.active > SILENCE_MAX));
    down.map(|replica| replica.name).collect()
}

impl NatsConnection {
    pub(super) async fn stream_info(&self, stream: &str) -> Result<Option<Info>, BrokerError> {
        match self.api_request::<Info>(format!("STREAM.INFO.{stream}"), EMPTY).await? {
            ApiResponse::Good(info) => Ok(Some(info)),
            ApiResponse::Code(ErrorCode::STREAM_NOT_FOUND, _) => Ok(None),
            ApiResponse::Code(_, error) => Err(error),
        }
    }

    /// Checks that this server reaches a leader of the stream, which has just heard from a majority of its replicas.
    pub(super) async fn check_quorum(&self, stream: &str) -> Result<(), BrokerError> {
        if self.context.client().server_info().cluster.is_none() {
            return Ok(());
        }
        let Some(info) = within(QUORUM_TIMEOUT, self.stream_info(stream)).await? else { return Ok(()) };
        let Some(cluster) = info.cluster else { return Ok(()) };
        let heard =
            cluster.replicas.iter().filter(|it| (it.current || !it.active.is_zero()) && it.active < QUORUM_TIMEOUT);
        match cluster.leader.is_some() && heard.count() >= info.config.num_replicas / 2 {
            true => Ok(()),
            false => Err(BrokerError::Unavailable(format!("{stream} has no quorum at this server"))),
        }
    }

    pub(super) async fn ensure_stream(&self, settings: &StreamSettings) -> Result<StreamState, BrokerError> {
        let info = match self.stream_info(&settings.name).await? {
            Some(info) => self.with_all_copies(info).await,
            None => self.make(settings).await?,
        };
        if let Some(what) = unfit(settings, &beginning::finished(settings, &info.config)) {
            return Err(BrokerError::Misconfigured(format!("stream {}: {what}", settings.name)));
        }
        if settings.append_only && !info.config.deny_purge {
            return Ok(state(&self.begin_at(settings, info).await?));
        }
        Ok(state(&info))
    }

    async fn make(&self, settings: &StreamSettings) -> Result<Info, BrokerError> {
        if let Some(flaw) = self.flaw().filter(|_| settings.first_seq > 1) {
            return Err(BrokerError::Misconfigured(flaw.into()));
        }
        let mut last = None;
        for replicas in REPLICAS {
            let config = self.unfinished(settings, config(settings, replicas));
            let subject = format!("STREAM.CREATE.{}", settings.name);
            let mut made = self.api_request(subject.clone(), Some(&config)).await?;
            if matches!(made, ApiResponse::Code(ErrorCode::STREAM_SUBJECT_OVERLAP, _)) {
                self.retire_older(settings).await?;
                made = self.api_request(subject, Some(&config)).await?;
            }
            match made {
                ApiResponse::Good(info) => return Ok(info),
                ApiResponse::Code(
                    ErrorCode::STREAM_REPLICAS_NOT_SUPPORTED
                    | ErrorCode::INSUFFICIENT_RESOURCES
                    | ErrorCode::CLUSTER_NO_PEERS,
                    error,
                ) => last = Some(error),
                ApiResponse::Code(_, error) => return Err(error),
            }
        }
        Err(last.expect("at least one number of replicas was tried"))
    }

    /// Raises a stream's replica count as far as its cluster allows now, because it may have been created while servers
    /// were down.
    pub(super) async fn with_all_copies(&self, info: Info) -> Info {
        let cluster = info.cluster.as_ref().and_then(|cluster| cluster.name.as_deref());
        if cluster.is_none_or(str::is_empty) {
            return info;
        }
        for replicas in REPLICAS.into_iter().filter(|replicas| *replicas > info.config.num_replicas) {
            let config = Config { num_replicas: replicas, ..info.config.clone() };
            let updated = self.api_request::<Info>(format!("STREAM.UPDATE.{}", config.name), Some(&config)).await;
            if let Ok(ApiResponse::Good(more)) = updated {
                tracing::info!(stream = config.name, replicas, "raised the stream's replica count");
                return more;
            }
        }
        info
    }

    pub(super) async fn update(&self, config: &Config) -> Result<Info, BrokerError> {
        match self.api_request::<Info>(format!("STREAM.UPDATE.{}", config.name), Some(config)).await? {
            ApiResponse::Good(info) => Ok(info),
            ApiResponse::Code(_, error) => Err(error),
        }
    }

    /// Takes the subjects from the streams of older lineages. They keep their messages and get no new ones.
    async fn retire_older(&self, settings: &StreamSettings) -> Result<(), BrokerError> {
        let lineage = lineage_of(&settings.name);
        let older: Vec<_> = self
            .names()
            .await?
            .into_iter()
            .filter(|name| lineage_of(name).is_some_and(|l| Some(l) < lineage))
            .collect();
        for name in older {
            let Some(info) = self.stream_info(&name).await? else { continue };
            let retired = format!("retired.{name}");
            if info.config.subjects != [retired.clone()] {
                self.update(&Config { subjects: vec![retired], ..info.config }).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn stored(&self, stream: &str, seq: u64) -> Result<Option<Stored>, BrokerError> {
        self.check()?;
        if seq == 0 {
            return Ok(None);
        }
        let handle = self.context.get_stream_no_info(stream).await;
        let handle = handle.map_err(|error| BrokerError::Unavailable(error.to_string()))?;
        match handle.get_raw_message(seq).await {
            Ok(found) => {
                Ok(Some(Stored { seq, message: message(&found.subject, Some(&found.headers), found.payload) }))
            }
            Err(error) => match error.kind() {
                LastRawMessageErrorKind::NoMessageFound => Ok(None),
                LastRawMessageErrorKind::JetStream(error) => match error.error_code() {
                    ErrorCode::NO_MESSAGE_FOUND => Ok(None),
                    ErrorCode::STREAM_NOT_FOUND => Err(BrokerError::NoStream(stream.into())),
                    _ => Err(BrokerError::Refused(error.to_string())),
                },
                _ => Err(BrokerError::Unavailable(with_cause(&error))),
            },
        }
    }

    pub(super) async fn delete_stream(&self, stream: &str) -> Result<bool, BrokerError> {
        match self.api_request::<Success>(format!("STREAM.DELETE.{stream}"), EMPTY).await? {
            ApiResponse::Good(deleted) => Ok(deleted.success),
            ApiResponse::Code(ErrorCode::STREAM_NOT_FOUND, _) => Ok(false),
            ApiResponse::Code(_, error) => Err(error),
        }
    }

    pub(super) async fn delete_message(&self, stream: &str, seq: u64) -> Result<bool, BrokerError> {
        let body = serde_json::json!({ "seq": seq });
        match self.api_request::<Success>(format!("STREAM.MSG.DELETE.{stream}"), Some(&body)).await? {
            ApiResponse::Good(deleted) => Ok(deleted.success),
            ApiResponse::Code(ErrorCode::NO_MESSAGE_FOUND, _) => Ok(false),
            ApiResponse::Code(_, error) => match self.stored(stream, seq).await? {
                // Older servers have no specific code for it.
                None => Ok(false),
                Some(_) => Err(error),
            },
        }
    }

    pub(super) async fn delete_consumer(&self, stream: &str, durable: &str) -> Result<bool, BrokerError> {
        match self.api_request::<Success>(format!("CONSUMER.DELETE.{stream}.{durable}"), EMPTY).await? {
            ApiResponse::Good(deleted) => Ok(deleted.success),
            ApiResponse::Code(ErrorCode::CONSUMER_NOT_FOUND | ErrorCode::STREAM_NOT_FOUND, _) => Ok(false),
            ApiResponse::Code(_, error) => Err(error),
        }
    }
}

fn config(settings: &StreamSettings, replicas: usize) -> Config {
    Config {
        name: settings.name.clone(),
        subjects: settings.subjects.clone(),
        retention: RetentionPolicy::Limits,
        discard: DiscardPolicy::Old,
        storage: StorageType::File,
        max_bytes: -1,
        max_messages: -1,
        max_messages_per_subject: -1,
        max_age: settings.max_age,
        duplicate_window: settings.duplicate_window,
        num_replicas: replicas,
        deny_delete: settings.append_only,
        deny_purge: settings.append_only,
        ..Config::default()
    }
}

/// Returns the settings of an existing stream that would lose, reject or reorder events.
fn unfit(settings: &StreamSettings, config: &Config) -> Option<String> {
    let unlimited = |name: &str, value: i64| (value > 0).then(|| format!("{name} is {value}, and must be unlimited"));
    if let Some(what) = unlimited("max_bytes", config.max_bytes)
        .or(unlimited("max_msgs", config.max_messages))
        .or(unlimited("max_msgs_per_subject", config.max_messages_per_subject))
    {
        return Some(what);
    }
    if config.subjects != settings.subjects {
        return Some(format!("its subjects are {:?}, and must be {:?}", config.subjects, settings.subjects));
    }
    let must = [
        (config.retention == RetentionPolicy::Limits, "its retention must be by limits"),
        (config.storage == StorageType::File, "its storage must be on files"),
        (!config.no_ack, "it must acknowledge"),
        (!config.sealed, "it is sealed"),
        (config.mirror.is_none() && config.sources.as_ref().is_none_or(Vec::is_empty), "it must copy no other stream"),
        (!settings.append_only || (config.deny_delete && config.deny_purge), "it must deny deletes and purges"),
        (config.max_age.is_zero() || config.max_age >= settings.max_age, "its max_age is shorter than consumers need"),
    ];
    must.iter().find(|(holds, _)| !holds).map(|(_, what)| what.to_string())
}
