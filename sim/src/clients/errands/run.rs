//! One run of an errand: its accounts, its variables, and its requests with their retries.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::{Roles, SignedIn};
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::Reply;
use rand::RngExt;
use rand::seq::IndexedRandom;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::script::{Step, fill};
use crate::checks::errands::Exchange;
use crate::clients::client::{Client, RETRY_MAX};
use crate::clients::wire::read;
use crate::world::clocks::elapsed;
use crate::world::rpc::HttpCall;

const NOTHING: &str = "00000000000000000000ffff";
/// The pause before a request is sent again, because it has no decision or its step waits.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// The number of times that a waiting step is sent.
const POLLS_MAX: u32 = 12;
/// The rejections that any step may get under faults: its lock or its payment has ended, or its account has an earlier
/// attempt's session.
const LATE_CODES: [&str; 3] = ["order_expired", "order_cancelled", "email_in_use"];

/// How a client runs its errands.
#[derive(Clone, Copy)]
pub(super) struct Manner {
    pub repeat_percent: u32,
    pub stray_percent: u32,
    /// Whether each step depends on those before it. A failure then ends the errand, and an unexpected one is recorded.
    pub is_strict: bool,
}

pub(super) struct ErrandRun<'a> {
    client: &'a mut Client,
    manner: Manner,
    variables: BTreeMap<&'static str, String>,
    /// The session of each actor.
    tokens: BTreeMap<&'static str, String>,
    /// The number of idempotency keys so far.
    keys: u32,
    first_write: Option<HttpCall>,
}

/// A node's decision.
struct Decision {
    is_success: bool,
    body: Value,
    /// Its position among the exchanges.
    exchange: usize,
}

impl<'a> ErrandRun<'a> {
    /// `number` is that of the client's earlier runs.
    pub fn new(client: &'a mut Client, manner: Manner, number: usize) -> ErrandRun<'a> {
        let variables = BTreeMap::from([("n", format!("{}x{number}", client.number())), ("nothing", NOTHING.into())]);
        ErrandRun { client, manner, variables, tokens: BTreeMap::new(), keys: 0, first_write: None }
    }

    /// Takes the steps in their order, and returns the first write that has succeeded.
    pub async fn run(mut self, errand: &[Step]) -> Option<HttpCall> {
        for step in errand {
            let is_done = self.step(step).await.is_some();
            if self.client.is_closing() || !is_done && self.manner.is_strict {
                break;
            }
            if self.draws(self.manner.stray_percent) {
                let stray = errand.choose(self.client.rng())?;
                self.step(stray).await;
            }
        }
        self.first_write
    }

    /// Returns `None` if the steps after this one lack what they need.
    async fn step(&mut self, step: &Step) -> Option<()> {
        if step.actor != "nobody" && !self.variables.contains_key(step.actor) {
            self.sign_up(step.actor).await?;
        }
        let body = if step.waits() { self.wait(step).await? } else { self.send(step).await? };
        for (name, pointer) in &step.results {
            self.variables.insert(name, body.pointer(pointer)?.as_str()?.to_string());
        }
        Some(())
    }

    /// Returns the response, or any row of it, once it has the expected values.
    async fn wait(&mut self, step: &Step) -> Option<Value> {
        let call = self.call_of(step)?;
        for _ in 0..POLLS_MAX {
            let body = self.request(step.actor, &call, false).await.filter(|it| it.is_success)?.body;
            let mut rows = if let Value::Array(rows) = body { rows } else { vec![body] };
            rows.retain(|row| self.difference(step, row).is_none());
            if !rows.is_empty() || self.client.is_closing() {
                return rows.choose(self.client.rng()).cloned();
            }
            sleep(RETRY_INTERVAL).await;
        }
        None
    }

    /// Sends a step's request, sometimes twice. Returns the body if the errand can go on.
    async fn send(&mut self, step: &Step) -> Option<Value> {
        let call = self.call_of(step)?;
        let is_forbidden = step.is_forbidden() && !self.manner.is_strict;
        let decision = self.request(step.actor, &call, is_forbidden).await?;
        let is_expected = self.judge(step, &decision);
        if decision.is_success && step.method != "GET" {
            self.first_write.get_or_insert_with(|| call.clone());
        }
        if self.draws(self.manner.repeat_percent) && !self.client.is_closing() {
            self.client.change_node();
            let repeated = self.request(step.actor, &call, is_forbidden).await?;
            if is_expected && step.method != "GET" {
                self.judge(step, &repeated);
            }
        }
        is_expected.then_some(decision.body)
    }

    /// Returns whether a decision is the expected one. Otherwise it is recorded, unless faults explain it.
    fn judge(&self, step: &Step, decision: &Decision) -> bool {
        let surprise = match (decision.is_success, step.is_forbidden()) {
            (true, true) => Some("must be rejected".into()),
            (true, false) => self.difference(step, &decision.body),
            (false, false) if !step.is_optional() => Some("must succeed".into()),
            (false, _) => None,
        };
        let is_expected = surprise.is_none();
        let exchange = &mut self.client.shared().errands.lock()[decision.exchange];
        let is_late = exchange.code.as_deref().is_some_and(|code| LATE_CODES.contains(&code));
        exchange.surprise = surprise.filter(|_| self.manner.is_strict && !is_late);
        is_expected
    }

    /// Describes the first expected value that a body lacks. A missing field counts as `null`.
    fn difference(&self, step: &Step, body: &Value) -> Option<String> {
        step.expected.iter().find_map(|(pointer, expected)| {
            let found = body.pointer(pointer).unwrap_or(&Value::Null);
            if *expected == "*" {
                return found.is_null().then(|| format!("must have {pointer}"));
            }
            let expected: Value = serde_json::from_str(&fill(expected, &self.variables)?).expect("a script has JSON");
            let is_same = *found == expected || expected.is_number() && found.as_f64() == expected.as_f64();
            (!is_same).then(|| format!("must have {expected} at {pointer}, not {found}"))
        })
    }

    fn draws(&mut self, percent: u32) -> bool {
        self.client.rng().random_ratio(percent, 100)
    }

    fn call_of(&mut self, step: &Step) -> Option<HttpCall> {
        let (path, body) = (fill(step.path, &self.variables)?, fill(step.body, &self.variables)?);
        self.keys += 1;
        let key = format!("{}-{}", self.variables["n"], if step.shares_key() { 0 } else { self.keys });
        Some(HttpCall { idempotency_key: Some(key), ..self.call(step.actor, step.method, &path, body) })
    }

    fn call(&self, actor: &str, method: &str, path: &str, body: String) -> HttpCall {
        let token = self.tokens.get(actor).cloned();
        HttpCall { method: method.into(), path: format!("/api{path}"), token, body, ..HttpCall::default() }
    }

    async fn sign_up(&mut self, actor: &'static str) -> Option<()> {
        let email = format!("{actor}-{}@example.com", self.variables["n"]);
        let body = json!({"email": email, "password": "password"}).to_string();
        let call = match actor {
            "guest" => self.call(actor, "POST", "/users/guest", String::new()),
            _ => self.call(actor, "POST", "/users/signup", body.clone()),
        };
        let account = self.request(actor, &call, false).await?.body;
        let id = account["id"].as_str()?;
        self.client.shared().errand_users.lock().push(id.into());
        if actor == "operator" {
            let roles = Roles { operator_admin: true, ..Roles::default() };
            let command = Command::SetRoles { user: id.parse().ok()?, roles };
            self.client.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?.ok()?;
            // A new role has ended the first session.
            self.tokens.remove(actor);
            let call = self.call(actor, "POST", "/users/signin", body);
            self.request(actor, &call, false).await.filter(|it| it.is_success)?;
        }
        if actor == "firm" {
            self.verify(id.parse().ok()?).await?;
        }
        self.variables.insert(actor, id.into());
        Some(())
    }

    /// Verifies a new account's address by commands, because no client opens an email.
    async fn verify(&mut self, user: UserId) -> Option<()> {
        let mut propose =
            async |actor, command| self.client.propose(Submitted { actor, idempotency: None, command }).await?.ok();
        let sign_in = Command::SignIn { user, epoch: 0, agent: String::new() };
        let Reply::SignedIn { session, epoch, .. } = propose(Actor::Anonymous, sign_in).await? else { return None };
        let requested = propose(Actor::User(SignedIn { user, session, epoch }), Command::RequestVerification).await?;
        let Reply::Request { request, .. } = requested else { return None };
        propose(Actor::Anonymous, Command::VerifyEmail { user, request }).await.map(drop)
    }

    /// Sends a request until a node decides, and records every response.
    async fn request(&mut self, actor: &'static str, call: &HttpCall, is_forbidden: bool) -> Option<Decision> {
        let until = elapsed() + RETRY_MAX;
        loop {
            if let Some(http) = self.client.exchange(call).await {
                let body = serde_json::from_str(&http.body).unwrap_or(Value::Null);
                let exchange = Exchange {
                    request: format!("{} {} {}", call.method, call.path, call.body),
                    key: call.idempotency_key.as_ref().map(|key| format!("{actor} {key}")),
                    is_forbidden,
                    status: http.status,
                    code: read(&http, &body).code,
                    replayed: http.replayed,
                    surprise: None,
                };
                let shared = self.client.shared();
                shared.trace.note(format_args!("c{} as {actor}: {exchange}", self.client.number()));
                let mut exchanges = shared.errands.lock();
                exchanges.push(exchange);
                self.tokens.extend(http.token.map(|token| (actor, token)));
                if http.status < 500 {
                    return Some(Decision { is_success: http.status < 300, body, exchange: exchanges.len() - 1 });
                }
            }
            self.client.change_node();
            if self.client.is_closing() || elapsed() > until {
                return None;
            }
            sleep(RETRY_INTERVAL).await;
        }
    }
}
