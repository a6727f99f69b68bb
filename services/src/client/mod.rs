//! How a service reaches the cluster's HTTP routes: over the network, or inside one process.
//!
//! A service is written against [`Api`] and so depends on routes and bodies, never on the crate that serves them.
//! [`Signed`] adds the common needs of all callers: a signed token, JSON, and errors that distinguish whether a retry
//! can help.

mod in_process;
#[cfg(not(madsim))]
mod over_http;
mod signed;
#[cfg(not(madsim))]
mod silence;

use bytes::Bytes;
use futures_util::future::BoxFuture;

pub use in_process::InProcess;
#[cfg(not(madsim))]
pub(crate) use over_http::innermost;
#[cfg(not(madsim))]
pub use over_http::{OverHttp, Timeouts, UrlError};
pub use signed::{RequestError, Signed};

/// No node responded. The request may or may not have been executed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Unreachable(pub String);

/// The cluster's HTTP routes. The request's URI is a path with its query. Implementations add the rest.
pub trait Api: Send + Sync + 'static {
    fn call(&self, request: http::Request<Bytes>) -> BoxFuture<'_, Result<http::Response<Bytes>, Unreachable>>;
}
