//! The SMTP transport.
//!
//! After no reply, a broken connection or most 4xx replies, the email is retried later. A rejection of its recipient is
//! final. After any other failure the email waits, for an operator if the cause is the shop's setup.
//!
//! Once the server has the final dot, it may deliver the email even if its reply takes minutes. So each step gets the
//! timeout that RFC 5321, section 4.5.3.2, allows.

mod conversation;
mod places;
mod rejection;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join};
use lettre::address::Envelope;
use tokio::sync::oneshot;

use self::conversation::Server;
use self::places::{Place, Places};
use super::{DeliveryError, EmailTransport};
use crate::notifications::mime::{Email, Sender};

/// The longest timeout that the RFC gives any step: the reply to the final dot.
const STEP_TIMEOUT: Duration = Duration::from_secs(600);
/// A server that has not greeted within this part of the timeout is reported, while the attempt continues.
const GREETING_DIVISOR: u32 = 20;
/// The default number of concurrent connections. At 0.4 s for each email, they send 60 a second.
pub const SMTP_CONNECTIONS: u16 = 24;

/// An SMTP server.
pub struct Smtp {
    server: Server,
    places: Places,
    /// The last attempt has failed for a reason that concerns all emails.
    is_blocked: AtomicBool,
    /// The envelope of the last attempt, if that got no connection.
    unconnected: Mutex<Option<Envelope>>,
}

/// An invalid SMTP URL.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not an SMTP server's URL, such as smtp://localhost:25 or smtps://user:password@mail.example.org: {0}")]
pub struct SmtpUrlError(String);

impl Smtp {
    /// Returns the server at `url`, which begins with `smtp://` (with `?tls=required` for STARTTLS) or `smtps://`. It
    /// does not connect yet.
    ///
    /// # Errors
    /// The URL is not one of an SMTP server.
    pub fn new(url: &str) -> Result<Smtp, SmtpUrlError> {
        Smtp::with_timeout(url, STEP_TIMEOUT)
    }

    /// Like [`Smtp::new`], with a different timeout for each step of a conversation.
    ///
    /// # Errors
    /// The URL is not one of an SMTP server.
    pub fn with_timeout(url: &str, step: Duration) -> Result<Smtp, SmtpUrlError> {
        let server = Server::new(url, step).map_err(SmtpUrlError)?;
        Ok(Smtp {
            server,
            places: Places::new(SMTP_CONNECTIONS),
            is_blocked: AtomicBool::new(false),
            unconnected: Mutex::default(),
        })
    }

    /// Sets the highest number of concurrent connections.
    pub fn connections(self, count: u16) -> Smtp {
        Smtp { places: Places::new(count), ..self }
    }

    /// Returns whether the server is on this machine. Such a server usually accepts emails from `localhost`.
    pub fn is_local(&self) -> bool {
        self.server.is_local
    }

    /// Returns whether the server cannot be reached or rejects the shop, as far as the last attempt has shown. The
    /// rejection of one email shows no such thing. Whether emails get through is for the nodes to judge.
    pub fn is_blocked(&self) -> bool {
        self.is_blocked.load(Ordering::Relaxed)
    }

    /// Connects again if the last attempt could not. An email's own retry may be minutes away.
    pub async fn probe(&self) {
        let Some(envelope) = self.unconnected().clone() else { return };
        if self.server.probe(&envelope).await && self.unconnected().take().is_some() {
            self.note(&Ok(()));
        }
    }

    /// Checks that the server accepts the login and the sender, without sending an email.
    ///
    /// # Errors
    /// The reason for which an email would wait.
    pub async fn check(&self, sender: &Sender) -> Result<(), DeliveryError> {
        self.server.check(&sender.envelope_to_itself()).await
    }

    fn unconnected(&self) -> MutexGuard<'_, Option<Envelope>> {
        self.unconnected.lock().expect("nothing panics while it holds the envelope")
    }

    /// Sends an email. Returns `None` if it has to wait for one of the other connections.
    async fn send(&self, email: &Email, place: Place<'_>) -> Option<Result<(), DeliveryError>> {
        let (ready_tx, ready_rx) = oneshot::channel();
        let envelope = email.envelope();
        // The receiver is gone after its timeout.
        let on_ready = || ready_tx.send(()).unwrap_or_default();
        let conversation = self.server.send(envelope, email.bytes(), on_ready);
        let (result, is_rejected) = join(conversation, self.watch_greeting(ready_rx, envelope)).await;
        if matches!(result, Err(DeliveryError::Busy(_))) && place.withhold() {
            return None;
        }
        if is_rejected {
            self.note_unconnected(envelope);
        }
        Some(result)
    }

    /// Returns whether this is news.
    fn note_unconnected(&self, envelope: &Envelope) -> bool {
        *self.unconnected() = Some(envelope.clone());
        !self.is_blocked.swap(true, Ordering::Relaxed)
    }

    /// Notes a server that stays silent, as one does that expects TLS at once. Returns whether the connection has failed.
    async fn watch_greeting(&self, ready: oneshot::Receiver<()>, envelope: &Envelope) -> bool {
        let timeout = self.server.step_timeout / GREETING_DIVISOR;
        let greeted = tokio::time::timeout(timeout, ready).await;
        if greeted == Ok(Ok(())) {
            *self.unconnected() = None;
        } else if greeted.is_err() && self.note_unconnected(envelope) {
            tracing::error!(
                "emails wait: the SMTP server has not greeted within {timeout:?}; check the host and the port in \
                 --smtp, and use smtps:// for a port that expects TLS at once"
            );
        }
        matches!(greeted, Ok(Err(_)))
    }

    fn note(&self, handed_over: &Result<(), DeliveryError>) {
        match handed_over {
            Ok(()) | Err(DeliveryError::Never(_) | DeliveryError::Rejected(_)) => {
                if self.is_blocked.swap(false, Ordering::Relaxed) {
                    tracing::info!("the SMTP server accepts emails again");
                }
            }
            Err(DeliveryError::Refused(_)) => self.is_blocked.store(true, Ordering::Relaxed),
            Err(DeliveryError::Later(_) | DeliveryError::Busy(_)) => {}
        }
    }
}

impl EmailTransport for Smtp {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>> {
        async move {
            loop {
                let place = self.places.take(email.can_wait).await;
                if let Some(handed_over) = self.send(email, place).await {
                    self.note(&handed_over);
                    return handed_over;
                }
            }
        }
        .boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_server_on_this_machine_is_local() {
        let is_local = |url| Smtp::new(url).is_ok_and(|smtp| smtp.is_local());
        for url in ["smtp://localhost:25", "smtp://127.0.0.1", "smtp://user:password@[::1]:2525"] {
            assert!(is_local(url), "{url}");
        }
        for url in ["smtps://localhost:password@mail.example.org", "smtp://localhost.example.org", "localhost"] {
            assert!(!is_local(url), "{url}");
        }
    }
}
