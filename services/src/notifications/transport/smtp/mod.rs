//! Mails to an SMTP server.
//!
//! After no reply, a 4xx reply or a broken connection, the email is sent again later. A rejection of its recipient is
//! final. After any other failure the email waits for an operator.
//!
//! Once the server has the final dot, it may deliver the mail although its answer takes minutes. So each step may take
//! as long as RFC 5321, section 4.5.3.2, allows. The conversation continues in a thread to its end even if nobody waits
//! for it.

mod conversation;
mod rejection;

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use lettre::address::Envelope;
use tokio::sync::{Semaphore, oneshot};

use self::conversation::Server;
use super::{DeliveryError, Post};
use crate::notifications::mime::Mail;

/// The longest that the RFC allows any step: the answer to the final dot.
const STEP_TIMEOUT: Duration = Duration::from_secs(600);
/// Connections at once.
const CONNECTIONS_MAX: usize = 4;

/// An SMTP server.
pub struct Smtp {
    server: Arc<Server>,
    places: Semaphore,
    /// The last answer, if it was about the sender.
    refusal: Mutex<Option<String>>,
}

/// A URL that is not one of an SMTP server.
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

    /// Does the same as [`Smtp::new`], with another time limit for each step of a conversation.
    ///
    /// # Errors
    /// The URL is not one of an SMTP server.
    pub fn with_timeout(url: &str, step: Duration) -> Result<Smtp, SmtpUrlError> {
        let server = Arc::new(Server::new(url, step).map_err(SmtpUrlError)?);
        Ok(Smtp { server, places: Semaphore::new(CONNECTIONS_MAX), refusal: Mutex::default() })
    }

    /// Returns whether the server is on this machine. Such a server usually accepts mails from `localhost`.
    pub fn is_local(&self) -> bool {
        matches!(self.server.host.as_str(), "localhost" | "127.0.0.1" | "::1")
    }

    /// Returns whether the server refuses the sender. An operator then has to correct the configuration.
    pub fn is_refused(&self) -> bool {
        self.refusal().is_some()
    }

    fn refusal(&self) -> MutexGuard<'_, Option<String>> {
        self.refusal.lock().expect("no panic while answers are noted")
    }

    /// Notes an answer. The log has each refusal of the sender once, however many mails wait.
    fn note(&self, handed_over: &Result<(), DeliveryError>) {
        let refusal = match handed_over {
            Ok(()) | Err(DeliveryError::Never(_)) => None,
            Err(DeliveryError::Refused(why)) => Some(why.clone()),
            Err(DeliveryError::Later(_)) => return,
        };
        let mut noted = self.refusal();
        if let Some(why) = refusal.as_ref().filter(|_| *noted != refusal) {
            tracing::error!("emails wait until an operator fixes the cause: {why}");
        }
        if noted.is_some() && refusal.is_none() {
            tracing::info!("the SMTP server accepts emails again");
        }
        *noted = refusal;
    }

    /// Sends a mail in a separate thread. The process does not wait for the thread at its end.
    async fn hand_over(&self, envelope: Envelope, bytes: Vec<u8>) -> Result<(), DeliveryError> {
        let broken = || DeliveryError::Later("the email was not transmitted completely".into());
        let (server, (answer, answered)) = (self.server.clone(), oneshot::channel());
        let conversation = move || {
            // Nobody waits any more if the service has stopped.
            let _ = answer.send(server.send(&envelope, &bytes));
        };
        std::thread::Builder::new().name("smtp".into()).spawn(conversation).map_err(|_| broken())?;
        answered.await.map_err(|_| broken())?
    }
}

impl Post for Smtp {
    fn deliver<'a>(&'a self, mail: &'a Mail) -> BoxFuture<'a, Result<(), DeliveryError>> {
        async move {
            let _place = self.places.acquire().await.expect("the places are never closed");
            let handed_over = self.hand_over(mail.envelope().clone(), mail.bytes().to_vec()).await;
            self.note(&handed_over);
            handed_over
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
