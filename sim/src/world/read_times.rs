//! The check that a read shows the cluster's time, and not that of an old entry.
//!
//! It compares a response's `serverTime` with the agreed time of its node. The check `pace` compares that with true time.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use holdfast_events::wire::time::parse_rfc3339;
use holdfast_raft::node::Node;

use super::clocks::elapsed;
use super::environment::Environment;
use super::rpc::{self, HttpCall, HttpResponse};

/// Times are rounded to milliseconds, several times.
const ROUNDING_MS: u64 = 2;

/// Responds to a client's request, and checks the time that a read shows.
pub(super) async fn respond(env: Arc<Environment>, node: Node, router: Router, call: HttpCall) -> HttpResponse {
    let read = (call.method == "GET").then(|| TimedRead::begin(&node));
    let response = rpc::answer(node.clone(), router, call).await;
    read.into_iter().for_each(|read| read.check(&env, &node, &response.body));
    response
}

/// The beginning of a read.
struct TimedRead {
    at: Duration,
    agreed_ms: u64,
}

impl TimedRead {
    fn begin(node: &Node) -> TimedRead {
        TimedRead { at: elapsed(), agreed_ms: node.agreed_time_ms() }
    }

    /// Judges the response, unless the node has lacked the time or may have corrected it meanwhile. Within one interval
    /// of the clocks' exchange, it cannot have undone a correction.
    fn check(self, env: &Environment, node: &Node, body: &str) {
        let took_ms = (elapsed() - self.at).as_millis() as u64;
        let is_steady = self.agreed_ms > 0
            && took_ms < env.settings.clock_interval_ms
            && node.agreed_time_ms().abs_diff(self.agreed_ms + took_ms) <= ROUNDING_MS;
        let shown = body.split_once("\"serverTime\":\"").and_then(|(_, rest)| parse_rfc3339(rest.split('"').next()?));
        let Some(shown_ms) = shown.filter(|_| is_steady) else { return };
        let lag_ms = self.agreed_ms.saturating_sub(shown_ms);
        let violation = (lag_ms > 2 * ROUNDING_MS).then(|| "a read shows a time before the agreed one".to_string());
        env.observed.lock().judge("read times", violation);
    }
}
