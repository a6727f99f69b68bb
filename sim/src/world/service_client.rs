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
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use super::clocks::elapsed;
use super::environment::Environment;
use super::hard_states::HardState;
use super::members::{http_addr, outside};
use super::request_log::Act;
use super::rpc::{HttpCall, HttpResponse};
use crate::random::stream;
use crate::reach::{Area, report_name};

/// The longest time for one call.
const WAIT: Duration = Duration::from_secs(2);
/// The longest delay of a late call, in milliseconds.
const LATE_MS_MAX: u64 = 3_000;
/// The most reports that overtake an older one.
const NEWER_REPORTS_MAX: u32 = 3;

/// What happens to a call that has a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Lost,
    ResponseLost,
    Repeated,
    Late,
    /// It arrives right after a newer report about the same thing.
    Overtaken,
}

/// Delivers a call after a delay, whatever becomes of the service.
fn deliver_later(node: u32, call: HttpCall, delay: Duration) {
    outside().spawn(async move {
        sleep(delay).await;
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("the operator's machine has a free port");
        _ = endpoint.call_timeout(http_addr(node), call, WAIT).await;
    });
}

/// A client for the routes of any node.
pub struct ServiceClient {
    endpoint: Endpoint,
    env: Arc<Environment>,
    rng: Mutex<SmallRng>,
    /// The next node to ask.
    node: Arc<AtomicU32>,
}

impl ServiceClient {
    /// Creates a client. Must be called on the simulated machine of the service. Node `first` is asked first.
    pub async fn new(env: &Arc<Environment>, first: u32) -> ServiceClient {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a service's own machine has a free port");
        let node = Arc::new(AtomicU32::new(env.members.next(first)));
        let rng = Mutex::new(stream(env.seed, &format!("calls of {first} from {:?}", elapsed())));
        ServiceClient { endpoint, env: env.clone(), rng, node }
    }

    /// Returns the clock of the node that is asked next. The lifetime of tokens under wrong clocks is not tested here.
    pub fn clock(&self) -> WallClock {
        let (env, node) = (self.env.clone(), self.node.clone());
        Arc::new(move || env.machines[&node.load(Ordering::Relaxed)].clock.wall_ms())
    }

    fn ask_another(&self, than: u32) {
        self.node.store(self.env.members.next(than), Ordering::Relaxed);
    }

    /// Draws the fault of a call, if it has one. A late or repeated call is delivered whatever becomes of the service.
    fn draw_fate(&self, node: u32, call: &HttpCall) -> Option<Fate> {
        let mut rng = self.rng.lock();
        if !rng.random_ratio(self.env.service_fault_permille.load(Ordering::Relaxed), 1_000) {
            return None;
        }
        let fate = match call.method != "GET" && rng.random() {
            true => Fate::Overtaken,
            false => [Fate::Lost, Fate::ResponseLost, Fate::Repeated, Fate::Late][rng.random_range(0..4)],
        };
        self.env.trace.note(format_args!("service call {} {}: {fate:?}", call.method, call.path));
        match fate {
            Fate::Repeated | Fate::Late => {
                deliver_later(node, call.clone(), Duration::from_millis(rng.random_range(0..LATE_MS_MAX)));
            }
            Fate::Overtaken => {
                let newer = rng.random_range(1..=NEWER_REPORTS_MAX);
                self.env.late_reports.lock().hold(call.clone(), newer);
            }
            Fate::Lost | Fate::ResponseLost => {}
        }
        Some(fate)
    }

    /// Counts a report that the ledger has accepted, and delivers those that it has overtaken.
    fn note_report(&self, node: u32, report: &HttpCall) {
        self.env.reach.lock().count(Area::Service, &report_name(&report.path), 1);
        let overtaken = self.env.late_reports.lock().overtake(report);
        for call in overtaken {
            self.env.trace.note(format_args!("service call {} arrives after {}", call.path, report.path));
            self.env.hard_states.lock().reached.insert(HardState::OvertakenReport);
            deliver_later(node, call, Duration::ZERO);
        }
    }
}

impl Api for ServiceClient {
    fn call(&self, request: Request<Bytes>) -> BoxFuture<'_, Result<Response<Bytes>, Unreachable>> {
        async move {
            let node = self.node.load(Ordering::Relaxed);
            let mut call = call(&request);
            if call.path.starts_with("/api/services/payments") || call.path.starts_with("/api/services/lost-charges") {
                call.path = call.path.replace("limit=100", &format!("limit={}", self.env.bank.setup.page_rows));
            }
            self.env.bank.log.begin(Act::Call, format_args!("{} {}", call.method, call.path));
            let fate = self.draw_fate(node, &call);
            self.env.triggers.reach("service_call", 0);
            let report = (call.method != "GET").then(|| call.clone());
            let lost = || Err(std::io::Error::other("the connection broke"));
            let asked = match fate {
                Some(Fate::Lost | Fate::Late | Fate::Overtaken) => lost(),
                Some(Fate::ResponseLost) => self.endpoint.call_timeout(http_addr(node), call, WAIT).await.and(lost()),
                Some(Fate::Repeated) | None => self.endpoint.call_timeout(http_addr(node), call, WAIT).await,
            };
            let reply = asked.map_err(|error| {
                self.ask_another(node);
                Unreachable(format!("n{node}: {error}"))
            })?;
            if matches!(reply.status, 401 | 500..) {
                self.ask_another(node);
            }
            if let Some(report) = report.filter(|_| reply.status < 300) {
                self.note_report(node, &report);
                if is_idle(&report, &reply) {
                    self.env.bank.log.begin(Act::IdleReport, format_args!("{} {}", report.path, report.body));
                }
            }
            Ok(response(reply))
        }
        .boxed()
    }
}

/// Returns whether a report of a payment's refunds and disputes has left it at the version that the service had read.
fn is_idle(report: &HttpCall, reply: &HttpResponse) -> bool {
    let version = |body: &str| serde_json::from_str::<serde_json::Value>(body).ok()?["version"].as_u64();
    let is_listing = report.path.ends_with("/movements") && !report.body.contains("\"rejected\":{");
    is_listing && version(&report.body).is_some_and(|read| version(&reply.body) == Some(read))
}

fn call(request: &Request<Bytes>) -> HttpCall {
    let token = request.headers().get(header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    HttpCall {
        method: request.method().to_string(),
        path: request.uri().to_string(),
        token: token.and_then(|token| token.strip_prefix("Bearer ")).map(str::to_string),
        body: String::from_utf8_lossy(request.body()).into_owned(),
        ..HttpCall::default()
    }
}

fn response(reply: HttpResponse) -> Response<Bytes> {
    let mut response = Response::builder().status(reply.status);
    if let Some(cursor) = reply.next_cursor {
        response = response.header("x-next-cursor", cursor);
    }
    response.body(Bytes::from(reply.body)).expect("a node's response is valid HTTP")
}
