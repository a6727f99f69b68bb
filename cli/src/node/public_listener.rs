//! The listener for clients. A node that waits for its cluster serves it first, and then the running node.

use std::future::Future;
use std::os::fd::AsFd;

use axum::Router;
use axum::http::StatusCode;
use axum::http::header::RETRY_AFTER;
use axum::routing::get;
use holdfast_api::TrustedProxies;
use holdfast_api::server::{self, Certificate, Limits};
use tokio::net::TcpListener;

/// The listener for clients, from the start of the node to its end.
pub struct PublicListener {
    pub listener: TcpListener,
    pub certificate: Option<Certificate>,
    pub limits: Limits,
    /// Trusted proxies, which are exempt from the per-address connection limit.
    pub proxies: TrustedProxies,
}

impl PublicListener {
    /// Serves `routes` until `stop` resolves.
    pub async fn serve(self, routes: Router, stop: impl Future<Output = ()>) -> std::io::Result<()> {
        server::serve_visitors(self.limits, self.proxies, self.certificate, self.listener, routes, stop).await
    }

    /// Returns a second handle to the listener. It stays open when the first handle ends serving.
    pub fn shared(&self) -> std::io::Result<PublicListener> {
        Ok(PublicListener {
            listener: shared(&self.listener)?,
            certificate: self.certificate.clone(),
            limits: self.limits,
            proxies: self.proxies.clone(),
        })
    }
}

/// Returns a second handle to the listener.
pub fn shared(listener: &TcpListener) -> std::io::Result<TcpListener> {
    TcpListener::from_std(std::net::TcpListener::from(listener.as_fd().try_clone_to_owned()?))
}

/// Returns the routes of a process that is live, and responds to everything else with 503 and the present `reason`.
pub fn not_ready(reason: impl Fn() -> String + Clone + Send + Sync + 'static) -> Router {
    let unavailable = move || std::future::ready((StatusCode::SERVICE_UNAVAILABLE, [(RETRY_AFTER, "1")], reason()));
    Router::new().route("/livez", get(|| async { "ok\n" })).fallback(unavailable)
}
