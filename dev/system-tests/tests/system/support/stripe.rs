//! A payment provider for fault tests: the fake Stripe as a process, or the built-in sandbox, behind a proxy of ours.
//!
//! The proxy changes neither requests nor responses. It counts captures, and simulates failures. A test can set a trap
//! at a step of the saga, before the request takes effect or after. It can then kill a worker, hold the response back,
//! or drop it.

use std::any::Any;
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use holdfast_measure::process::Guarded;
use http_body_util::{BodyExt, Full};
use hyper::header::HeaderValue;
use hyper::service::service_fn;
use hyper::{Method, Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::sync::oneshot;

use super::stand_in::{self, StandIn};
use super::{WAIT, program};

/// A rate that nobody reaches. The limits have separate tests.
const UNLIMITED: &str = "1000000000";
const BODY_BYTES_MAX: usize = 1 << 20;
/// The header that marks a replayed response.
const REPEATED: &str = "idempotent-replayed";
const TIMEOUT: Duration = Duration::from_secs(30);

/// A worker's request to the provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    Create,
    Confirm,
    Capture,
    Cancel,
    Refund,
}

/// The moment at which a trap closes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Moment {
    /// The request has arrived and has had no effect.
    Arrived,
    /// The request took effect, and the worker has no response yet.
    Done,
}

/// A request in a trap. It continues when this is dropped, unless `drop_answer` was called.
pub struct Caught {
    go_on: Option<oneshot::Sender<Verdict>>,
}

enum Verdict {
    ProviderResponse,
    Drop,
}

impl Caught {
    /// Closes the connection without a response. A request that had only arrived never takes effect.
    pub fn drop_answer(mut self) {
        if let Some(go_on) = self.go_on.take() {
            let _ = go_on.send(Verdict::Drop);
        }
    }
}

impl Drop for Caught {
    fn drop(&mut self) {
        if let Some(go_on) = self.go_on.take() {
            let _ = go_on.send(Verdict::ProviderResponse);
        }
    }
}

struct Interception {
    step: Step,
    moment: Moment,
    /// Catches only a request for this order; `None`: for any order.
    order: Option<String>,
    caught: oneshot::Sender<Caught>,
}

/// A response of the provider.
struct ProviderResponse {
    status: StatusCode,
    /// The provider has repeated its first response to this key.
    is_repeated: bool,
    body: Bytes,
}

#[derive(Default)]
struct Charges {
    /// The order of each intent, from the key that created it.
    intents: BTreeMap<String, String>,
    /// How often each capture took effect.
    captures: BTreeMap<String, u32>,
    traps: Vec<Interception>,
}

/// One intent, as the provider knows it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Intent {
    pub id: String,
    pub order: String,
    pub amount_minor: u64,
    pub status: String,
    /// How often a capture of it took effect.
    pub captures: u32,
    pub refunded: bool,
}

/// The provider. Dropping it ends its process.
pub struct Stripe {
    /// The value of the workers' `--stripe-url`.
    pub url: String,
    /// The URL of the test double behind the proxy.
    pub behind: String,
    http: reqwest::Client,
    book: Arc<Mutex<Charges>>,
    _process: Box<dyn Any + Send + Sync>,
}

impl Stripe {
    /// Starts the fake, without its limits of requests.
    pub async fn start(dir: &Path) -> Stripe {
        let limits = ["--account-rate", "--endpoint-rate", "--updates-an-hour"].map(|flag| [flag, UNLIMITED]);
        let stand_in = StandIn::start(dir, "stripe", limits.as_flattened()).await;
        Stripe::before(stand_in.url.clone(), Box::new(stand_in)).await
    }

    /// Starts the built-in sandbox as the provider. It has cards that require 3-D Secure, and slow ones.
    pub async fn bank(dir: &Path) -> Stripe {
        let args = ["payments", "sandbox", "--listen", "127.0.0.1:0"];
        let mut process = Guarded::start(&program(), &program(), args, &[], &dir.join("bank.log")).expect("it starts");
        let ready = process.wait_for_line("ready: ", WAIT).await.expect("the bank is ready");
        Stripe::before(ready.trim_start_matches("ready:").trim().to_string(), Box::new(process)).await
    }

    /// Starts the proxy in front of the provider at `behind`.
    async fn before(behind: String, process: Box<dyn Any + Send + Sync>) -> Stripe {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        // The fake closes idle connections without a message.
        let http = reqwest::Client::builder()
            .no_proxy()
            .pool_max_idle_per_host(0)
            .tls_certs_only([])
            .timeout(TIMEOUT)
            .build()
            .expect("a client");
        let book = Arc::<Mutex<Charges>>::default();
        let proxy = Proxy { behind: behind.clone(), http: http.clone(), book: book.clone() };
        tokio::spawn(proxy.serve(listener));
        Stripe { url, behind, http, book, _process: process }
    }

    /// Sets a trap for the next request of that step; resolves when one is caught.
    pub fn trap(&self, step: Step, moment: Moment) -> oneshot::Receiver<Caught> {
        self.set(step, moment, None)
    }

    /// Sets a trap for the next request of that step that is about this order.
    pub fn trap_for(&self, order: &str, step: Step, moment: Moment) -> oneshot::Receiver<Caught> {
        self.set(step, moment, Some(order.to_string()))
    }

    fn set(&self, step: Step, moment: Moment, order: Option<String>) -> oneshot::Receiver<Caught> {
        let (caught, receiver) = oneshot::channel();
        self.lock().traps.push(Interception { step, moment, order, caught });
        receiver
    }

    /// Changes the fake's behaviour, or reads its records.
    pub async fn control(&self, what: &str, params: &[(&str, &str)]) -> Value {
        stand_in::control(&self.behind, what, params).await
    }

    /// Returns all intents that were created.
    pub async fn intents(&self) -> Vec<Intent> {
        let (orders, captures) = {
            let book = self.lock();
            (book.intents.clone(), book.captures.clone())
        };
        let mut intents = Vec::new();
        for (id, order) in orders {
            let url = format!("{}/v1/payment_intents/{id}?expand[]=latest_charge", self.behind);
            let answer = self.http.get(url).bearer_auth("sk_test_holdfast").send().await.expect("the stand-in answers");
            let intent: Value = answer.json().await.expect("an intent");
            intents.push(Intent {
                order,
                amount_minor: intent["amount"].as_u64().expect("an amount"),
                status: intent["status"].as_str().expect("a status").to_string(),
                captures: captures.get(&id).copied().unwrap_or(0),
                refunded: intent["latest_charge"]["refunded"].as_bool().unwrap_or(false),
                id,
            });
        }
        intents
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Charges> {
        self.book.lock().expect("nothing panics under the lock")
    }
}

#[derive(Clone)]
struct Proxy {
    behind: String,
    http: reqwest::Client,
    book: Arc<Mutex<Charges>>,
}

/// Why there is no response: the connection is closed.
#[derive(Debug)]
struct Dropped;

impl std::fmt::Display for Dropped {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("dropped on purpose")
    }
}

impl std::error::Error for Dropped {}

/// Returns the order that a key is for. Workers begin their keys with it.
fn order_of(key: &str) -> &str {
    key.split(':').next().unwrap_or_default()
}

/// Returns the step of a request and its intent's id, which is empty for a creation.
fn parse(method: &Method, path: &str) -> Option<(Step, String)> {
    if *method != Method::POST {
        return None;
    }
    let words: Vec<&str> = path.trim_matches('/').split('/').collect();
    match words.as_slice() {
        ["v1", "payment_intents"] => Some((Step::Create, String::new())),
        ["v1", "payment_intents", id, "confirm"] => Some((Step::Confirm, id.to_string())),
        ["v1", "payment_intents", id, "capture"] => Some((Step::Capture, id.to_string())),
        ["v1", "payment_intents", id, "cancel"] => Some((Step::Cancel, id.to_string())),
        ["v1", "refunds"] => Some((Step::Refund, String::new())),
        _ => None,
    }
}

impl Proxy {
    async fn serve(self, listener: TcpListener) {
        loop {
            let Ok((stream, _)) = listener.accept().await else { continue };
            let proxy = self.clone();
            tokio::spawn(async move {
                let service = service_fn(move |request| {
                    let proxy = proxy.clone();
                    // The request runs in a separate task, because a client that disconnects does not undo its effect.
                    async move { tokio::spawn(proxy.answer(request)).await.expect("the proxy does not panic") }
                });
                // A killed worker closes its connection at any point.
                let _ =
                    hyper::server::conn::http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
            });
        }
    }

    async fn answer(self, request: Request<hyper::body::Incoming>) -> Result<Response<Full<Bytes>>, Dropped> {
        let (parts, body) = request.into_parts();
        let body = http_body_util::Limited::new(body, BODY_BYTES_MAX).collect().await.map_err(|_| Dropped)?.to_bytes();
        let path = parts.uri.path_and_query().map(ToString::to_string).unwrap_or_default();
        let step = parse(&parts.method, parts.uri.path());
        let key = parts.headers.get("idempotency-key").and_then(|key| key.to_str().ok()).map(str::to_string);
        let order = key.as_deref().map(order_of).unwrap_or_default().to_string();
        if let Some(step) = &step {
            self.spring(step.0, Moment::Arrived, &order).await?;
        }
        let answer = self.ask(&parts, &path, body).await;
        if let Some(step) = step.filter(|_| !answer.is_repeated) {
            self.note(&order, &step, &answer);
            self.spring(step.0, Moment::Done, &order).await?;
        }
        Ok(response(answer))
    }

    async fn ask(&self, parts: &hyper::http::request::Parts, path: &str, body: Bytes) -> ProviderResponse {
        let mut request = self.http.request(parts.method.clone(), format!("{}{path}", self.behind)).body(body);
        for name in ["authorization", "content-type", "idempotency-key", "stripe-version"] {
            if let Some(value) = parts.headers.get(name) {
                request = request.header(name, value);
            }
        }
        let unreachable =
            || ProviderResponse { status: StatusCode::BAD_GATEWAY, is_repeated: false, body: Bytes::new() };
        let Ok(answer) = request.send().await else { return unreachable() };
        let (status, is_repeated) = (answer.status(), answer.headers().contains_key(REPEATED));
        answer.bytes().await.map_or_else(|_| unreachable(), |body| ProviderResponse { status, is_repeated, body })
    }

    /// Records the effect of a step.
    fn note(&self, order: &str, step: &(Step, String), answer: &ProviderResponse) {
        if !answer.status.is_success() {
            return;
        }
        let mut book = self.lock();
        match step {
            (Step::Create, _) => {
                let intent: Value = serde_json::from_slice(&answer.body).expect("the stand-in speaks JSON");
                book.intents.insert(intent["id"].as_str().expect("an id").to_string(), order.to_string());
            }
            (Step::Capture, intent) => *book.captures.entry(intent.clone()).or_default() += 1,
            _ => {}
        }
    }

    /// Closes a trap for this moment, if there is one, and waits for the test's decision.
    async fn spring(&self, step: Step, moment: Moment, order: &str) -> Result<(), Dropped> {
        let trap = {
            let mut book = self.lock();
            // A trap whose test has given up does not count.
            book.traps.retain(|trap| !trap.caught.is_closed());
            let fits = |trap: &Interception| {
                (trap.step, trap.moment) == (step, moment) && trap.order.as_ref().is_none_or(|wanted| wanted == order)
            };
            let found = book.traps.iter().position(fits);
            found.map(|at| book.traps.remove(at))
        };
        let Some(trap) = trap else { return Ok(()) };
        let (go_on, verdict) = oneshot::channel();
        if trap.caught.send(Caught { go_on: Some(go_on) }).is_err() {
            return Ok(());
        }
        match verdict.await {
            Ok(Verdict::Drop) => Err(Dropped),
            _ => Ok(()),
        }
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Charges> {
        self.book.lock().expect("nothing panics under the lock")
    }
}

fn response(answer: ProviderResponse) -> Response<Full<Bytes>> {
    let mut response = Response::new(Full::new(answer.body));
    *response.status_mut() = answer.status;
    response.headers_mut().insert("content-type", HeaderValue::from_static("application/json"));
    if answer.is_repeated {
        response.headers_mut().insert(REPEATED, HeaderValue::from_static("true"));
    }
    response
}
