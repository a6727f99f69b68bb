//! Mails to an SMTP server.
//!
//! After no answer, a 4xx answer or a broken connection, the mail is posted again later. After a 5xx answer about the
//! reader it is not. Any other 5xx answer is about the sender: its address, its account, the conversation. Then the
//! mail waits for an operator.
//!
//! Once the server has the final dot, it may deliver the mail although its answer takes minutes. So each step may take
//! as long as RFC 5321, section 4.5.3.2, allows. The conversation continues in a thread to its end even if nobody waits
//! for it.

use std::error::Error as _;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use lettre::transport::smtp::PoolConfig;
use lettre::transport::smtp::{Error, SmtpTransport};
use lettre::{Transport, address::Envelope};
use tokio::sync::{Semaphore, oneshot};

use super::{DeliveryError, Post};
use crate::notifications::Mail;

/// The longest that the RFC allows any step: the answer to the final dot.
const STEP_TIMEOUT: Duration = Duration::from_secs(600);
/// Connections at once.
const CONNECTIONS_MAX: u32 = 4;
/// Codes about a mailbox of the reader, if the server sends no enhanced code. 554 is not among them: Amazon SES answers
/// so to a sender that is not verified.
const ABOUT_THE_READER: [u16; 4] = [550, 551, 552, 553];
/// Enhanced codes (RFC 3463) about the sender among those of addresses and mailboxes, which otherwise are about the
/// reader. The last three are those of Microsoft 365 for an account that has sent too much, or may not use its sender.
const ABOUT_THE_SENDER: [&str; 5] = ["5.1.7", "5.1.8", "5.1.90", "5.2.0", "5.2.252"];

/// An SMTP server.
pub struct Smtp {
    transport: SmtpTransport,
    places: Semaphore,
    is_local: bool,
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
        let builder = SmtpTransport::from_url(url).map_err(|error| {
            // The URL may contain a password, so only the reason is shown.
            SmtpUrlError(error.to_string())
        })?;
        let pool = PoolConfig::new().max_size(CONNECTIONS_MAX);
        let transport = builder.timeout(Some(step)).pool_config(pool).build();
        let places = Semaphore::new(CONNECTIONS_MAX as usize);
        Ok(Smtp { transport, places, is_local: is_local(url), refusal: Mutex::default() })
    }

    /// Returns whether the server is on this machine. Such a server usually accepts mails from `localhost`.
    pub fn is_local(&self) -> bool {
        self.is_local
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
            tracing::error!("mails wait until an operator mends the cause: {why}");
        }
        *noted = refusal;
    }

    /// Sends a mail in a separate thread. The process does not wait for the thread at its end.
    async fn hand_over(&self, envelope: Envelope, bytes: Vec<u8>) -> Result<(), DeliveryError> {
        let broken = || DeliveryError::Later("the mail was not handed over completely".into());
        let (transport, (answer, answered)) = (self.transport.clone(), oneshot::channel());
        let conversation = move || {
            // Nobody waits any more if the service has stopped.
            let _ = answer.send(transport.send_raw(&envelope, &bytes));
        };
        std::thread::Builder::new().name("smtp".into()).spawn(conversation).map_err(|_| broken())?;
        match answered.await.map_err(|_| broken())? {
            Ok(_) => Ok(()),
            Err(error) => Err(meaning(&error)),
        }
    }
}

/// Closes the connection in a separate thread. The transport would wait for its answer here, up to the time limit of a
/// step. Nothing else would run on this thread of the runtime meanwhile.
impl Drop for Smtp {
    fn drop(&mut self) {
        let transport = self.transport.clone();
        if let Err(error) = std::thread::Builder::new().name("smtp".into()).spawn(move || transport.shutdown()) {
            tracing::warn!(%error, "connections to the SMTP server are closed without a thread");
        }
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

fn is_local(url: &str) -> bool {
    let parsed = reqwest::Url::parse(url).ok();
    matches!(parsed.as_ref().and_then(reqwest::Url::host_str), Some("localhost" | "127.0.0.1" | "[::1]"))
}

/// Converts an error to its meaning for the mail. The server's own words are left out, because they often repeat the
/// reader's address.
fn meaning(error: &Error) -> DeliveryError {
    let enhanced = error.source().and_then(|source| enhanced_code(&source.to_string()));
    let said = match (error.status(), &enhanced) {
        (Some(code), Some(enhanced)) => format!("the SMTP server answered {code} {enhanced}"),
        (Some(code), None) => format!("the SMTP server answered {code}"),
        (None, _) if is_timeout(error) => "the SMTP server did not answer in time".into(),
        (None, _) => format!("the SMTP server: {}", crate::client::innermost(error)),
    };
    match error.status().map(u16::from) {
        Some(code) if error.is_permanent() && is_about_the_reader(code, enhanced.as_deref()) => {
            DeliveryError::Never(said)
        }
        Some(_) if error.is_permanent() => DeliveryError::Refused(said),
        // The reader's address has letters that this server does not take.
        None if error.is_client() => DeliveryError::Never(said),
        _ => DeliveryError::Later(said),
    }
}

/// Returns whether an error concerns this reader or mail alone. Enhanced codes 5.1 and 5.2 are about addresses and
/// mailboxes, and 5.6 is about the mail's content.
fn is_about_the_reader(code: u16, enhanced: Option<&str>) -> bool {
    match enhanced {
        Some(enhanced) if ABOUT_THE_SENDER.contains(&enhanced) => false,
        Some(enhanced) => ["5.1.", "5.2.", "5.6."].iter().any(|subject| enhanced.starts_with(subject)),
        None => ABOUT_THE_READER.contains(&code),
    }
}

/// Returns the enhanced code (`5.7.1`) at the beginning of an answer.
fn enhanced_code(answer: &str) -> Option<String> {
    let is_code = |word: &&str| {
        let parts: Vec<&str> = word.split('.').collect();
        parts.len() == 3 && parts.iter().all(|part| part.len() <= 3 && part.parse::<u16>().is_ok())
    };
    answer.split_whitespace().find(is_code).map(str::to_string)
}

/// Returns whether an error is a time-out. A read that takes too long ends with the error of one that would block.
fn is_timeout(error: &Error) -> bool {
    let mut cause = error.source();
    while let Some(below) = cause {
        if below.downcast_ref::<std::io::Error>().is_some_and(|error| error.kind() == std::io::ErrorKind::WouldBlock) {
            return true;
        }
        cause = below.source();
    }
    error.is_timeout()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_are_told_apart_by_their_codes() {
        for (code, answer, expected) in [
            (550, "5.1.1 no such mailbox", true),
            (553, "5.6.7 non-ASCII addresses are not permitted", true),
            (550, "no such mailbox", true),
            (553, "5.7.1 not owned by this account", false),
            (550, "5.1.8 sender's domain not found", false),
            (504, "5.5.2 a fully qualified domain is needed", false),
            (535, "authentication failed", false),
            (554, "Message rejected: Email address is not verified.", false),
            (554, "5.2.252 SendAsDenied; a@example.org not allowed to send as tickets@example.org", false),
            (550, "5.1.90 the daily limit for message recipients is reached", false),
            (552, "5.2.2 mailbox full", true),
        ] {
            assert_eq!(is_about_the_reader(code, enhanced_code(answer).as_deref()), expected, "{code} {answer}");
        }
        assert_eq!(enhanced_code("at 127.0.0.1 or 1.2"), None);
    }

    #[test]
    fn only_a_server_on_this_machine_is_local() {
        for url in ["smtp://localhost:25", "smtp://127.0.0.1", "smtp://user:password@[::1]:2525"] {
            assert!(is_local(url), "{url}");
        }
        for url in ["smtps://localhost:password@mail.example.org", "smtp://localhost.example.org", "localhost"] {
            assert!(!is_local(url), "{url}");
        }
    }
}
