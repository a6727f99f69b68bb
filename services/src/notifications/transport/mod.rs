//! Email transports: a directory, or an SMTP server.

#[cfg(not(madsim))]
mod directory;
#[cfg(not(madsim))]
mod smtp;

use futures_util::future::BoxFuture;

use super::mime::Email;

#[cfg(not(madsim))]
pub use directory::DirectoryTransport;
#[cfg(not(madsim))]
pub use smtp::{SMTP_CONNECTIONS, Smtp, SmtpUrlError};

/// The reason why an email was not accepted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DeliveryError {
    /// A transient failure, or an unknown outcome. The same email may be retried.
    #[error("{0}")]
    Later(String),
    /// Like `Later`, and the cause may be the number of our connections, or their rate.
    #[error("{0}")]
    Busy(String),
    /// The server rejects the sender, not the recipient. The email waits until an operator has fixed the cause.
    #[error("{0}")]
    Refused(String),
    /// The server rejects this email, and does not say for whose sake. It is retried like a refused one.
    #[error("{0}")]
    Rejected(String),
    /// The email was rejected permanently.
    #[error("{0}")]
    Never(String),
}

/// Delivers emails.
pub trait EmailTransport: Send + Sync + 'static {
    fn deliver<'a>(&'a self, email: &'a Email) -> BoxFuture<'a, Result<(), DeliveryError>>;

    /// Returns whether a delivered email is on its way to its recipient.
    fn is_mail_server(&self) -> bool {
        true
    }
}
