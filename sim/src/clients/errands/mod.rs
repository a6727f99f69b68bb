//! Clients that run errands: short [scripts](script) of requests, in a random order.
//!
//! Rule breakers send [forbidden] requests, which leave the sale as it is. Roamers send the [rare] commands. Both repeat
//! some requests at another node, and send some out of order. Their responses are kept apart from the history of calls,
//! as [exchanges](Exchange).

mod forbidden;
mod private;
mod rare;
mod script;

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Command, Service, Submitted};
use holdfast_ledger::entities::{Roles, SignedIn};
use holdfast_ledger::outcome::Reply;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use script::{Action, Errand, REJECTED, Step, fill, text_at};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::client::Client;
use super::wire::read;
use super::workload::pause;
use crate::checks::errands::{Deviation, Exchange};
use crate::schedule::Pressing;
use crate::world::clocks::{EPOCH_MS, elapsed};
use crate::world::rpc::HttpCall;

/// The number of nodes that a request is sent to, until one decides.
const ATTEMPTS_MAX: u32 = 3;
/// How often an actor looks for an email, and the pause before each look.
const MAIL_LOOKS_MAX: u32 = 6;
const MAIL_PAUSE: Duration = Duration::from_millis(150);
/// A roamer strays in one of this many errands, because nothing is expected of the steps after that.
const DISORDERLY_EVERY: u32 = 3;
const WAIT: Duration = Duration::from_secs(2);
/// The actors that do not sign up.
const WITHOUT_ACCOUNT: [&str; 5] = ["nobody", "guest", "system", "payments", "notifications"];
const NOTHING: &str = "00000000000000000000ffff";
/// The status of a payment that is not decided yet.
const ACCEPTED: u16 = 202;
const SOON_MS: u64 = 60_000;

/// Sends forbidden requests until closing.
pub async fn break_rules(client: Client, pressing: Pressing) {
    run_all(client, script::parse(forbidden::SCRIPT), pressing, false).await
}

/// Sends rare commands until closing.
pub async fn roam(client: Client, pressing: Pressing) {
    run_all(client, script::parse(rare::SCRIPT), pressing, true).await
}

/// Sells privately until closing.
pub async fn sell_privately(client: Client, pressing: Pressing) {
    run_all(client, script::parse(private::SCRIPT), pressing, true).await
}

/// Runs every errand once before it runs one again. `is_predictable`: the errands use only what they have created.
async fn run_all(mut client: Client, mut errands: Vec<Errand>, pressing: Pressing, is_predictable: bool) {
    let orderly = Pressing { stray_percent: 0, ..pressing.clone() };
    let mut runs = 0;
    loop {
        errands.shuffle(client.rng());
        for errand in &errands {
            pause(&mut client, pressing.pause_ms).await;
            if client.is_closing() {
                return;
            }
            runs += 1;
            let unique = format!("{}x{runs}", client.number());
            let variables = BTreeMap::from([("n", unique), ("nothing", NOTHING.into())]);
            let (tokens, sessions) = Default::default();
            let restores = client.shared().restores.load(Ordering::Relaxed);
            let mut run = ErrandRun {
                client: &mut client,
                pressing: if is_predictable && runs % DISORDERLY_EVERY != 0 { &orderly } else { &pressing },
                variables,
                tokens,
                sessions,
                keys: 0,
                is_predictable,
                restores,
                log_index: None,
            };
            run.all_steps(errand).await;
        }
    }
}

fn is_success(response: &Value) -> bool {
    response.get(REJECTED).is_none()
}

/// One run of an errand.
struct ErrandRun<'a> {
    client: &'a mut Client,
    pressing: &'a Pressing,
    variables: BTreeMap<&'static str, String>,
    /// The session of each actor for requests, and that for proposals.
    tokens: BTreeMap<&'static str, String>,
    sessions: BTreeMap<&'static str, SignedIn>,
    /// The number of idempotency keys so far.
    keys: u32,
    /// Whether every step so far was taken once, in its order, and had the result in the script.
    is_predictable: bool,
    /// The number of restores before the first step.
    restores: u32,
    /// The log index of the step's response.
    log_index: Option<u64>,
}

impl ErrandRun<'_> {
    /// Takes the steps in their order. Ends early at closing, or if an actor gets no account.
    async fn all_steps(&mut self, errand: &[Step]) -> Option<()> {
        for step in errand {
            self.step(step).await?;
            if self.draws(self.pressing.stray_percent) {
                self.is_predictable = false;
                let stray = errand.choose(self.client.rng())?;
                self.step(stray).await?;
            }
        }
        Some(())
    }

    async fn step(&mut self, step: &Step) -> Option<()> {
        if !WITHOUT_ACCOUNT.contains(&step.actor) && !self.variables.contains_key(step.actor) {
            self.sign_up(step.actor).await?;
        }
        self.variables.insert("party", self.client.rng().random_range(1..=4).to_string());
        self.variables.insert("soon", rfc3339(EPOCH_MS + elapsed().as_millis() as u64 + SOON_MS).as_str().into());
        self.log_index = None;
        let response = self.act(step.actor, step.action).await;
        self.is_predictable &=
            response.is_some() && self.client.shared().restores.load(Ordering::Relaxed) == self.restores;
        let response = response.unwrap_or_default();
        for (name, pointer) in &step.results {
            self.variables.extend(text_at(&response, pointer).map(|value| (*name, value)));
        }
        self.compare(step, &response);
        (!self.client.is_closing()).then_some(())
    }

    /// Records the first response of an errand that is not the one in the script.
    fn compare(&mut self, step: &Step, response: &Value) {
        let Some(deviation) = step.deviation(response, &self.variables).filter(|_| self.is_predictable) else { return };
        self.is_predictable = false;
        if step.is_condition {
            return;
        }
        self.client.shared().errands().deviations.push(Deviation {
            text: format!("in errand {}, `{}` {deviation}", self.variables["n"], step.line),
            code: response[REJECTED].as_str().map(str::to_string),
            log_index: self.log_index,
            values: self.variables.values().cloned().collect(),
        });
    }

    /// Returns the body of a success, or the code of a rejection as [`REJECTED`]. `None` if nothing was decided.
    async fn act(&mut self, actor: &'static str, action: Action) -> Option<Value> {
        match action {
            Action::Request { method, path, body, is_forbidden, shares_key } => {
                let (path, body) = (fill(path, &self.variables)?, fill(body, &self.variables)?);
                self.keys += 1;
                let key = format!("{}-{}", self.variables["n"], if shares_key { 0 } else { self.keys });
                let call = HttpCall { idempotency_key: Some(key), ..self.call(actor, method, &path, body) };
                let response = self.request(actor, &call, is_forbidden).await;
                if self.draws(self.pressing.repeat_percent) && !self.client.is_closing() {
                    self.client.change_node();
                    // Only the key of a request with a session makes its repetition harmless.
                    self.is_predictable &= !WITHOUT_ACCOUNT.contains(&actor) && !path.starts_with("/users");
                    let repeated = self.request(actor, &call, is_forbidden).await;
                    return response.filter(is_success).or(repeated);
                }
                response
            }
            Action::Propose { command } => {
                let text = fill(command, &self.variables)?;
                let command = serde_json::from_str(&text).unwrap_or_else(|error| panic!("{text}: {error}"));
                self.propose(actor, command).await
            }
            Action::Mail { template } => self.read_mail(actor, template).await,
            Action::Wait => {
                sleep(WAIT).await;
                Some(Value::Null)
            }
        }
    }

    fn draws(&mut self, percent: u32) -> bool {
        self.client.rng().random_ratio(percent, 100)
    }

    fn address(&self, actor: &str) -> String {
        format!("{actor}-{}@example.com", self.variables["n"])
    }

    fn call(&self, actor: &str, method: &str, path: &str, body: String) -> HttpCall {
        let token = self.tokens.get(actor).cloned();
        HttpCall { method: method.into(), path: format!("/api{path}"), token, body, ..HttpCall::default() }
    }

    async fn sign_up(&mut self, actor: &'static str) -> Option<()> {
        let body = json!({"email": self.address(actor), "password": "password"}).to_string();
        let account = self.request(actor, &self.call(actor, "POST", "/users/signup", body.clone()), false).await?;
        let id = account["id"].as_str()?;
        self.variables.insert(actor, id.into());
        if actor == "operator" {
            let roles = Roles { operator_admin: true, ..Roles::default() };
            self.propose("system", Command::SetRoles { user: id.parse().ok()?, roles }).await.filter(is_success)?;
            // A new role has ended the first session.
            self.tokens.remove(actor);
            self.request(actor, &self.call(actor, "POST", "/users/signin", body), false).await.filter(is_success)?;
        }
        Some(())
    }

    /// Sends a request until a node decides, and records every response.
    async fn request(&mut self, actor: &'static str, call: &HttpCall, is_forbidden: bool) -> Option<Value> {
        for _ in 0..ATTEMPTS_MAX {
            if let Some(http) = self.client.exchange(call).await {
                let body = serde_json::from_str(&http.body).unwrap_or(Value::Null);
                let code = read(&http, &body).code;
                let exchange = Exchange {
                    request: format!("{} {} {}", call.method, call.path, call.body),
                    key: call.idempotency_key.as_ref().map(|key| format!("{actor} {key}")),
                    is_forbidden,
                    status: http.status,
                    code: code.clone(),
                    replayed: http.replayed,
                };
                self.client.shared().trace.note(format_args!("c{} as {actor}: {exchange}", self.client.number()));
                self.client.shared().errands().exchanges.push(exchange);
                self.log_index = http.log_index;
                self.tokens.extend(http.token.map(|token| (actor, token)));
                if http.status < 500 {
                    self.is_predictable &= !(http.status == ACCEPTED && call.path == "/api/payments");
                    let rejection = || json!({REJECTED: code.unwrap_or(http.status.to_string())});
                    return Some(if http.status < 300 { body } else { rejection() });
                }
            }
            self.is_predictable = false;
            self.client.change_node();
            if self.client.is_closing() {
                break;
            }
        }
        None
    }

    /// Proposes a command once, and returns its reply. An actor who has signed in by a proposal keeps that session.
    async fn propose(&mut self, actor: &'static str, command: Command) -> Option<Value> {
        let caller = match actor {
            "system" => Actor::System,
            "payments" => Actor::Service(Service::Payments),
            "notifications" => Actor::Service(Service::Notifications),
            _ => self.sessions.get(actor).map_or(Actor::Anonymous, |signed_in| Actor::User(*signed_in)),
        };
        let reply = match self.client.propose(Submitted { actor: caller, idempotency: None, command }).await? {
            Ok(reply) => reply,
            Err(refusal) => return Some(json!({REJECTED: refusal.code()})),
        };
        if let Reply::SignedIn { user, session, epoch } = reply {
            self.sessions.insert(actor, SignedIn { user, session, epoch });
        }
        serde_json::to_value(reply).ok()
    }

    async fn read_mail(&mut self, actor: &str, template: &str) -> Option<Value> {
        for _ in 0..MAIL_LOOKS_MAX {
            sleep(MAIL_PAUSE).await;
            let mails = self.client.shared().sent_mail.mails();
            let address = self.address(actor);
            if let Some(mail) = mails.iter().rfind(|mail| mail.reader == address && mail.name.starts_with(template)) {
                let token = mail.text.split_once("token=")?.1.split(['&', '\n']).next()?;
                self.variables.insert("token", token.into());
                return Some(Value::Null);
            }
        }
        None
    }
}
