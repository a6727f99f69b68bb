//! The ways out for mails: a folder, or an SMTP server.

#[cfg(not(madsim))]
mod folder;
#[cfg(not(madsim))]
mod smtp;

use futures_util::future::BoxFuture;

use super::mime::Mail;

#[cfg(not(madsim))]
pub use folder::Folder;
#[cfg(not(madsim))]
pub use smtp::{Smtp, SmtpUrlError};

/// The reason why a mail was not taken.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DeliveryError {
    /// It was not taken now, or nobody knows whether it was. The same mail may be posted again.
    #[error("{0}")]
    Later(String),
    /// The server refuses the sender, not the reader. The mail waits until an operator has corrected the cause.
    #[error("{0}")]
    Refused(String),
    /// It was refused for good.
    #[error("{0}")]
    Never(String),
}

/// Takes mails.
pub trait Post: Send + Sync + 'static {
    fn deliver<'a>(&'a self, mail: &'a Mail) -> BoxFuture<'a, Result<(), DeliveryError>>;
}
