//! The connection from a service to the cluster's routes.
//!
//! A call asks one node. Without a response it fails, and the next call asks the next node: the services retry by
//! themselves. They sign each request by the clock of the node that is asked.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_raft::clock::Clock;
use holdfast_services::WallClock;
use holdfast_services::client::{Api, Unreachable};
use http::{Request, Response, header};
use madsim::net::Endpoint;

use super::environment::Environment;
use super::members::{Members, http_addr};
use super::rpc::{HttpCall, HttpResponse};

/// The longest time for one call.
const WAIT: Duration = Duration::from_secs(2);

/// A client for the routes of any node.
pub struct ServiceClient {
    endpoint: Endpoint,
    members: Members,
    /// The next node to ask.
    node: Arc<AtomicU32>,
}

impl ServiceClient {
    /// Creates a client. Must be called on the simulated machine of the service. Node `first` is asked first.
    pub async fn new(env: &Environment, first: u32) -> ServiceClient {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a service's own machine has a free port");
        let members = env.members.clone();
        let node = Arc::new(AtomicU32::new(members.next(first)));
        ServiceClient { endpoint, members, node }
    }

    /// Returns the clock of the node that is asked next. The lifetime of tokens under wrong clocks is not tested here.
    pub fn clock(&self, env: &Arc<Environment>) -> WallClock {
        let (env, node) = (env.clone(), self.node.clone());
        Arc::new(move || env.machines[&node.load(Ordering::Relaxed)].clock.wall_ms())
    }

    fn ask_another(&self, than: u32) {
        self.node.store(self.members.next(than), Ordering::Relaxed);
    }
}

impl Api for ServiceClient {
    fn call(&self, request: Request<Bytes>) -> BoxFuture<'_, Result<Response<Bytes>, Unreachable>> {
        async move {
            let node = self.node.load(Ordering::Relaxed);
            let asked = self.endpoint.call_timeout(http_addr(node), call(&request), WAIT).await;
            let reply = asked.map_err(|error| {
                self.ask_another(node);
                Unreachable(format!("n{node}: {error}"))
            })?;
            if matches!(reply.status, 401 | 500..) {
                self.ask_another(node);
            }
            Ok(response(reply))
        }
        .boxed()
    }
}

fn call(request: &Request<Bytes>) -> HttpCall {
    let token = request.headers().get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    HttpCall {
        method: request.method().to_string(),
        path: request.uri().to_string(),
        token: token.and_then(|token| token.strip_prefix("Bearer ")).map(str::to_string),
        gate_token: None,
        idempotency_key: None,
        body: String::from_utf8_lossy(request.body()).into_owned(),
    }
}

fn response(reply: HttpResponse) -> Response<Bytes> {
    let mut response = Response::builder().status(reply.status);
    if let Some(cursor) = reply.next_cursor {
        response = response.header("x-next-cursor", cursor);
    }
    response.body(Bytes::from(reply.body)).expect("a node's response is valid HTTP")
}
