//! Rule breakers run errands: short [scripts](script) of [forbidden] requests, in a random order.
//!
//! They repeat some requests at another node, and send some out of order. Their responses are kept apart from the
//! history of calls, as [exchanges](Exchange).

mod forbidden;
mod script;

use std::collections::BTreeMap;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::Roles;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use script::{Step, fill};
use serde_json::{Value, json};

use super::client::Client;
use super::wire::read;
use super::workload::pause;
use crate::checks::errands::Exchange;
use crate::schedule::Pressing;
use crate::world::rpc::HttpCall;

/// The number of nodes that a request is sent to, until one decides.
const ATTEMPTS_MAX: u32 = 3;
const NOTHING: &str = "00000000000000000000ffff";

/// Runs errands until closing, each once before one runs again.
pub async fn break_rules(mut client: Client, pressing: Pressing) {
    let mut errands = script::parse(forbidden::SCRIPT);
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
            let mut run =
                ErrandRun { client: &mut client, pressing: &pressing, variables, tokens: BTreeMap::new(), keys: 0 };
            run.all_steps(errand).await;
        }
    }
}

/// One run of an errand.
struct ErrandRun<'a> {
    client: &'a mut Client,
    pressing: &'a Pressing,
    variables: BTreeMap<&'static str, String>,
    /// The session of each actor.
    tokens: BTreeMap<&'static str, String>,
    /// The number of idempotency keys so far.
    keys: u32,
}

impl ErrandRun<'_> {
    /// Takes the steps in their order. Ends early at closing, or if an actor gets no account.
    async fn all_steps(&mut self, errand: &[Step]) -> Option<()> {
        for step in errand {
            self.step(step).await?;
            if self.draws(self.pressing.stray_percent) {
                let stray = errand.choose(self.client.rng())?;
                self.step(stray).await?;
            }
        }
        Some(())
    }

    async fn step(&mut self, step: &Step) -> Option<()> {
        if step.actor != "nobody" && !self.variables.contains_key(step.actor) {
            self.sign_up(step.actor).await?;
        }
        let response = self.send(step).await.unwrap_or_default();
        for (name, pointer) in &step.results {
            self.variables
                .extend(response.pointer(pointer).and_then(Value::as_str).map(|value| (*name, value.to_string())));
        }
        (!self.client.is_closing()).then_some(())
    }

    /// Sends a step's request, sometimes twice. Returns the body of a success.
    async fn send(&mut self, step: &Step) -> Option<Value> {
        let (path, body) = (fill(step.path, &self.variables)?, fill(step.body, &self.variables)?);
        self.keys += 1;
        let key = format!("{}-{}", self.variables["n"], if step.shares_key { 0 } else { self.keys });
        let call = HttpCall { idempotency_key: Some(key), ..self.call(step.actor, step.method, &path, body) };
        let response = self.request(step.actor, &call, step.is_forbidden).await;
        if self.draws(self.pressing.repeat_percent) && !self.client.is_closing() {
            self.client.change_node();
            return response.or(self.request(step.actor, &call, step.is_forbidden).await);
        }
        response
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
            let command = Command::SetRoles { user: id.parse().ok()?, roles };
            self.client.propose(Submitted { actor: Actor::System, idempotency: None, command }).await?.ok()?;
            // A new role has ended the first session.
            self.tokens.remove(actor);
            self.request(actor, &self.call(actor, "POST", "/users/signin", body), false).await?;
        }
        Some(())
    }

    /// Sends a request until a node decides, and records every response. Returns the body of a success.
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
                    code,
                    replayed: http.replayed,
                };
                self.client.shared().trace.note(format_args!("c{} as {actor}: {exchange}", self.client.number()));
                self.client.shared().errands.lock().push(exchange);
                self.tokens.extend(http.token.map(|token| (actor, token)));
                if http.status < 500 {
                    return (http.status < 300).then_some(body);
                }
            }
            self.client.change_node();
            if self.client.is_closing() {
                break;
            }
        }
        None
    }
}
