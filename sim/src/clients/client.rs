//! A client: sends a request to one node after the other until it has a response, under one idempotency key.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use holdfast_ledger::command::Submitted;
use holdfast_ledger::id::UserId;
use holdfast_raft::node::CommandResponse;
use madsim::net::Endpoint;
use parking_lot::{Mutex, MutexGuard};
use rand::RngExt;
use rand::rngs::SmallRng;
use serde_json::Value;
use tokio::time::sleep;

use super::history::{CallResult, History};
use super::market::Market;
use super::office::Office;
use super::request::{Request, RoomRequest};
use super::trade::Trade;
use super::wire::read;
use crate::checks::responses::Exchange;
use crate::checks::room_evidence::RoomEvidence;
use crate::random::stream;
use crate::trace::Trace;
use crate::world::clocks::elapsed;
use crate::world::members::{Members, http_addr};
use crate::world::rpc::{HttpCall, HttpResponse, Propose};

/// Time limits of one attempt. A node may take longer to respond to a payment than any other request.
const ATTEMPT_WAIT: Duration = Duration::from_millis(1_500);
const PAYMENT_WAIT: Duration = Duration::from_millis(4_000);
/// Percentage of calls without an idempotency key, unless the schedule has another. Such a call ends with a lost response.
const KEYLESS_PERCENT: u32 = 20;
/// Time limit of a call without a key. The client sends it once, and waits until no node can still carry it out.
const KEYLESS_WAIT: Duration = Duration::from_secs(8);
/// Time limit of the reader.
const READ_TIMEOUT: Duration = Duration::from_millis(700);
/// How long a client retries before it continues without a response.
pub(super) const RETRY_MAX: Duration = Duration::from_secs(20);
/// The percentage of responses with a bank's page after which the buyer stops waiting for that payment.
const LEAVING_PERCENT: u32 = 10;

/// Distance of seat numbers: more than the tickets that one call creates.
const SEATS_APART: u64 = 10_000;

/// State that all clients of a run share.
#[derive(Default)]
pub struct Clients {
    pub seed: u64,
    pub members: Members,
    pub trace: Arc<Trace>,
    pub history: History,
    /// The number of requests and responses that are lost, of 1,000.
    pub loss_permille: AtomicU32,
    /// The number of restores so far, which the shop announces to its buyers.
    pub restores: AtomicU32,
    /// The show that is on sale.
    pub on_sale: Mutex<Option<OnSale>>,
    pub market: Mutex<Market>,
    pub rooms: Mutex<RoomEvidence>,
    /// The responses to rule breakers.
    pub exchanges: Mutex<Vec<Exchange>>,
    /// The commands of walkers, each with its response.
    pub decisions: Mutex<Vec<(Submitted, CommandResponse)>>,
    /// The account that has listed the tickets of old data.
    pub old_seller: OnceLock<UserId>,
    pub keyless_percent: Option<u32>,
    /// Whether the clients have begun their work, and whether they have to finish it.
    pub begun: AtomicBool,
    pub closing: AtomicBool,
}

impl Clients {
    pub fn are_working(&self) -> bool {
        self.begun.load(Ordering::Relaxed) && !self.closing.load(Ordering::Relaxed)
    }
}

/// A published show, as its organiser announces it.
#[derive(Debug, Clone)]
pub struct OnSale {
    pub show: String,
    /// The ids of its categories.
    pub seated: Option<String>,
    pub standing: String,
}

/// One client.
pub struct Client {
    number: u32,
    shared: Arc<Clients>,
    endpoint: Endpoint,
    rng: SmallRng,
    /// The stream for decisions after a sale.
    after_sale: SmallRng,
    /// The node to ask next.
    node: u32,
    token: Option<String>,
    calls: u64,
    /// The address that a guest gives with each payment.
    pub guest_email: Option<String>,
    /// Whether its new tickets are ones that their seller sends.
    pub sends_tickets: bool,
    /// Whether its next order replaces its unpaid ones.
    pub replaces: bool,
    /// The id of its account.
    pub user: Option<String>,
    /// The payment at whose bank it has just stopped waiting.
    pub left_payment: Option<String>,
}

impl Client {
    /// Creates a client, on the simulated machine that it runs on.
    pub async fn new(number: u32, shared: Arc<Clients>) -> Client {
        let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a client's own machine has a free port");
        let rng = stream(shared.seed, &format!("client {number}"));
        let after_sale = stream(shared.seed, &format!("client {number} after a sale"));
        let node = shared.members.next(number % shared.members.count() as u32);
        Client {
            number,
            shared,
            endpoint,
            rng,
            after_sale,
            node,
            token: None,
            calls: 0,
            guest_email: None,
            sends_tickets: false,
            replaces: false,
            user: None,
            left_payment: None,
        }
    }

    pub fn number(&self) -> u32 {
        self.number
    }

    /// Returns the machine that has sent the last response, and gets the next request.
    pub fn node(&self) -> u32 {
        self.node
    }

    pub fn rng(&mut self) -> &mut SmallRng {
        &mut self.rng
    }

    /// Returns the stream for decisions after a sale. It is separate, so that runs without them stay the same.
    pub fn after_sale(&mut self) -> &mut SmallRng {
        &mut self.after_sale
    }

    pub fn shared(&self) -> &Clients {
        &self.shared
    }

    pub fn market(&self) -> MutexGuard<'_, Market> {
        self.shared.market.lock()
    }

    /// Picks something from the market, with this client's random numbers.
    pub fn pick<T>(&mut self, pick: impl FnOnce(&mut SmallRng, &Market) -> T) -> T {
        pick(&mut self.rng, &self.shared.market.lock())
    }

    pub fn is_closing(&self) -> bool {
        self.shared.closing.load(Ordering::Relaxed)
    }

    /// Sends the next request to another node.
    pub fn change_node(&mut self) {
        self.node = self.shared.members.next(self.node);
    }

    /// Returns a seat that no other call of this client uses, nor the [`SEATS_APART`] after it.
    pub fn next_seat(&self) -> u64 {
        (self.calls + 1) * SEATS_APART
    }

    /// Returns a number for a seat or a show that no other call of any client uses.
    pub fn unique_number(&self) -> u64 {
        (u64::from(self.number) << 41) + self.calls
    }

    /// Retries until there is a response, and returns it with its body; `None` if the client gives up.
    pub async fn call(&mut self, request: Request) -> Option<(CallResult, Value)> {
        self.send(request, self.shared.keyless_percent.unwrap_or(KEYLESS_PERCENT)).await
    }

    /// The same, for a request about sold tickets.
    pub async fn trade(&mut self, trade: Trade) -> Option<(CallResult, Value)> {
        self.call(Request::Trade(trade)).await
    }

    /// The same, for a request about the venue.
    pub async fn office(&mut self, office: Office) -> Option<(CallResult, Value)> {
        self.call(Request::Office(office)).await
    }

    /// Retries under an idempotency key, and returns the response if it is a success.
    pub async fn succeed(&mut self, request: Request) -> Option<CallResult> {
        self.send(request, 0).await.map(|(response, _)| response).filter(|response| response.status < 300)
    }

    async fn send(&mut self, request: Request, keyless_percent: u32) -> Option<(CallResult, Value)> {
        let mut wire = request.wire();
        let is_payment = matches!(request, Request::Pay { .. });
        if let Some(email) = self.guest_email.as_deref().filter(|_| is_payment) {
            wire.body["email"] = email.into();
        }
        if self.sends_tickets && matches!(request, Request::CreateTicket { .. }) {
            wire.body["delivery"] = "seller".into();
        }
        if std::mem::take(&mut self.replaces) {
            wire.body["replace"] = true.into();
        }
        let wait = if is_payment { PAYMENT_WAIT } else { ATTEMPT_WAIT };
        let sent = request.clone();
        self.calls += 1;
        let keyless = wire.keyed && self.rng.random_range(0..100) < keyless_percent;
        let wait = if keyless { KEYLESS_WAIT } else { wait };
        let gate = if let Request::Trade(Trade::Scan { gate, .. }) = &request { Some(gate) } else { None };
        let mut headers = if let Request::Other { headers, .. } = &request { headers.clone() } else { Vec::new() };
        headers.extend(gate.map(|gate| ("gate-token".into(), gate.token.clone())));
        let call = HttpCall {
            method: wire.method.into(),
            path: wire.path,
            token: self.token.clone().filter(|_| gate.is_none()),
            headers,
            idempotency_key: (wire.keyed && !keyless).then(|| format!("c{}-{}", self.number, self.calls)),
            body: if wire.body.is_null() { String::new() } else { wire.body.to_string() },
        };
        let begun = elapsed();
        self.shared.trace.note(format_args!("c{} asks {request:?}", self.number));
        let number = self.shared.history.begin(self.number, request, begun.as_nanos() as u64);
        while elapsed() - begun < RETRY_MAX {
            self.shared.history.attempt(number);
            if let Some(http) = self.attempt(&call, wait).await {
                let body = serde_json::from_str(&http.body).unwrap_or(Value::Null);
                let response = read(&http, &body);
                if call_ends(&sent, http.status) {
                    if http.retried && http.replayed {
                        self.shared.history.attempt(number);
                    }
                    self.shared.trace.note(format_args!("c{} gets {response:?}", self.number));
                    self.shared.history.end(number, response.clone(), elapsed().as_nanos() as u64);
                    self.token = http.token.filter(|_| !may_create_guest(&sent)).or(self.token.take());
                    if sent.opens_session() {
                        self.user = response.id.clone().or(self.user.take());
                    }
                    return Some((response, body));
                }
                self.shared.history.undecided(number, &response);
                if body["nextAction"].is_object() && self.rng.random_ratio(LEAVING_PERCENT, 100) {
                    self.left_payment = response.id;
                    break;
                }
            }
            if keyless {
                break;
            }
            self.node = self.shared.members.next(self.node);
            let pause_ms = self.rng.random_range(10..200);
            sleep(Duration::from_millis(pause_ms)).await;
        }
        self.shared.trace.note(format_args!("c{} gives up", self.number));
        None
    }

    /// Asks one node, once, without retries.
    pub async fn look(&mut self, request: Request, node: u32) -> Option<CallResult> {
        let wire = request.wire();
        let call = HttpCall { method: wire.method.into(), path: wire.path, ..HttpCall::default() };
        self.node = node;
        self.shared.trace.note(format_args!("c{} asks n{node} {request:?}", self.number));
        let number = self.shared.history.begin(self.number, request.clone(), elapsed().as_nanos() as u64);
        self.shared.history.attempt(number);
        let http = self.attempt(&call, READ_TIMEOUT).await.filter(|http| call_ends(&request, http.status))?;
        let response = read(&http, &serde_json::from_str(&http.body).unwrap_or(Value::Null));
        self.shared.trace.note(format_args!("c{} gets {response:?}", self.number));
        self.shared.history.end(number, response.clone(), elapsed().as_nanos() as u64);
        Some(response)
    }

    /// Sends a request to one node, once. The history does not record it.
    pub(super) async fn exchange(&mut self, call: &HttpCall) -> Option<HttpResponse> {
        let wait = match (call.method.as_str(), call.path.as_str()) {
            ("GET", _) => READ_TIMEOUT,
            (_, "/api/payments") => PAYMENT_WAIT,
            _ => ATTEMPT_WAIT,
        };
        self.attempt(call, wait).await
    }

    /// Proposes a command at one node, once. Returns the ledger's decision.
    pub(super) async fn propose(&mut self, submitted: &Submitted) -> Option<CommandResponse> {
        self.shared.trace.note(format_args!("c{} proposes {:?}", self.number, submitted.command));
        let proposed = self.endpoint.call_timeout(http_addr(self.node), Propose(submitted.clone()), PAYMENT_WAIT).await;
        let Ok(Ok(response)) = proposed else {
            self.change_node();
            return None;
        };
        self.shared.trace.note(format_args!("c{} gets {:?}", self.number, response.outcome.settled));
        Some(response)
    }

    async fn attempt(&mut self, call: &HttpCall, wait: Duration) -> Option<HttpResponse> {
        let address: SocketAddr = http_addr(self.node);
        if self.is_lost() {
            sleep(wait).await;
            return None;
        }
        let response = self.endpoint.call_timeout(address, call.clone(), wait).await.ok();
        if self.is_lost() { None } else { response }
    }

    fn is_lost(&mut self) -> bool {
        let draw = self.rng.random_range(0..1_000);
        draw < self.shared.loss_permille.load(Ordering::Relaxed)
    }
}

/// A waiting room makes a guest of a buyer whose session has ended. The client does not take that session, because the
/// checks know one account for each client.
fn may_create_guest(request: &Request) -> bool {
    matches!(request, Request::Room { request: RoomRequest::EnterRoom { .. }, .. })
}

/// Returns whether a response is a decision of the ledger. A 503 is not one, and neither is a payment's 202.
fn call_ends(request: &Request, status: u16) -> bool {
    !matches!(status, 408 | 429 | 503) && (status != 202 || !matches!(request, Request::Pay { .. }))
}
