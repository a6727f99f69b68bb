//! Rule breakers send the requests of `forbidden.txt` to the API. These change nothing that other clients see, so their
//! responses are kept apart from the history of calls.
//!
//! A blank line separates two scripts. Each run of a script has new accounts, and `$ann` is Ann's id. `operator` has an
//! operator's role, `nobody` has no account, and `$nothing` is an id that nothing has.
//!
//! | line | meaning |
//! |---|---|
//! | `ann GET /shows -> show=/0/id` | Ann sends this request, and `$show` is that value of its response from then on. |
//! | `ann !POST /shows {…}` | The request must be rejected. |
//! | `ann @POST /shows {…}` | It is sent under the idempotency key that all such lines of the script share. |

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::Roles;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::client::{Client, RETRY_MAX};
use super::wire::read;
use super::workload::pause;
use crate::checks::responses::Exchange;
use crate::schedule::Pressing;
use crate::world::clocks::elapsed;
use crate::world::rpc::HttpCall;

const SCRIPTS: &str = include_str!("forbidden.txt");
const NOTHING: &str = "00000000000000000000ffff";
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// Runs the scripts until closing. Then it repeats its first write, whose key is older than a lock by then.
pub async fn break_rules(mut client: Client, pressing: Pressing) {
    let lines = |script: &'static str| script.lines().filter(|line| !line.starts_with('#')).collect::<Vec<_>>();
    let mut scripts: Vec<_> = SCRIPTS.split("\n\n").map(lines).filter(|script| !script.is_empty()).collect();
    let mut first_write = None;
    for number in 0.. {
        if number % scripts.len() == 0 {
            scripts.shuffle(client.rng());
        }
        pause(&mut client, pressing.pause_ms).await;
        if client.is_closing() {
            break;
        }
        let mut run = Run {
            name: format!("{}x{number}", client.number()),
            client: &mut client,
            variables: BTreeMap::from([("nothing", NOTHING.into())]),
            tokens: BTreeMap::new(),
            keys: 0,
            first_write: &mut first_write,
        };
        run.follow(&scripts[number % scripts.len()], &pressing).await;
    }
    if let Some(call) = first_write {
        client.exchange(&call).await;
    }
}

/// One run of a script.
struct Run<'a> {
    /// It makes the run's addresses and keys unique.
    name: String,
    client: &'a mut Client,
    variables: BTreeMap<&'static str, String>,
    /// The session of each actor.
    tokens: BTreeMap<&'static str, String>,
    /// The number of idempotency keys so far.
    keys: u32,
    first_write: &'a mut Option<HttpCall>,
}

impl Run<'_> {
    async fn follow(&mut self, script: &[&'static str], pressing: &Pressing) {
        for line in script {
            self.send(line, pressing.repeat_percent).await;
            if self.client.is_closing() {
                return;
            }
            if self.client.rng().random_ratio(pressing.stray_percent, 100) {
                let stray = script.choose(self.client.rng()).expect("a script has lines");
                self.send(stray, pressing.repeat_percent).await;
            }
        }
    }

    /// Sends a line's request, sometimes twice. It is left out if an earlier line has not set its variables.
    async fn send(&mut self, line: &'static str, repeat_percent: u32) -> Option<()> {
        let split = |text: &'static str, at| text.split_once(at).unwrap_or((text, ""));
        let (line, results) = split(line, " -> ");
        let (actor, rest) = split(line, " ");
        let (marked, rest) = split(rest, " ");
        let (path, body) = split(rest, " ");
        if actor != "nobody" && !self.variables.contains_key(actor) {
            self.sign_up(actor).await?;
        }
        let (method, is_forbidden) = (marked.trim_start_matches(['!', '@']), marked.contains('!'));
        let call = self.call(actor, method, &self.fill(path)?, self.fill(body)?);
        self.keys += 1;
        let key = format!("{}-{}", self.name, if marked.contains('@') { 0 } else { self.keys });
        let call = HttpCall { idempotency_key: Some(key), ..call };
        let response = self.request(actor, &call, is_forbidden).await;
        if response.is_some() && method != "GET" {
            self.first_write.get_or_insert_with(|| call.clone());
        }
        if self.client.rng().random_ratio(repeat_percent, 100) && !self.client.is_closing() {
            self.client.change_node();
            self.request(actor, &call, is_forbidden).await;
        }
        for (name, pointer) in results.split_whitespace().map(|pair| split(pair, "=")) {
            self.variables.insert(name, response.as_ref()?.pointer(pointer)?.as_str()?.to_string());
        }
        Some(())
    }

    /// Replaces the variables of a template. Returns `None` if one has no value.
    fn fill(&self, template: &str) -> Option<String> {
        let replace = |text: String, (name, value): (&&str, &String)| text.replace(&format!("${name}"), value);
        Some(self.variables.iter().fold(template.to_string(), replace)).filter(|text| !text.contains('$'))
    }

    fn call(&self, actor: &str, method: &str, path: &str, body: String) -> HttpCall {
        let token = self.tokens.get(actor).cloned();
        HttpCall { method: method.into(), path: format!("/api{path}"), token, body, ..HttpCall::default() }
    }

    async fn sign_up(&mut self, actor: &'static str) -> Option<()> {
        let body = json!({"email": format!("{actor}-{}@example.com", self.name), "password": "password"}).to_string();
        let call = self.call(actor, "POST", "/users/signup", body.clone());
        let account = self.request(actor, &call, false).await?;
        let id = account["id"].as_str()?;
        if actor == "operator" {
            let roles = Roles { operator_admin: true, ..Roles::default() };
            let command = Command::SetRoles { user: id.parse().ok()?, roles };
            let submitted = Submitted { actor: Actor::System, idempotency: None, command };
            self.client.propose(&submitted).await?.outcome.settled.ok()?;
            // A new role has ended the first session.
            self.tokens.remove(actor);
            let call = self.call(actor, "POST", "/users/signin", body);
            self.request(actor, &call, false).await?;
        }
        self.variables.insert(actor, id.into());
        Some(())
    }

    /// Sends a request until a node decides, and records every response. Returns the body of a success.
    async fn request(&mut self, actor: &'static str, call: &HttpCall, is_forbidden: bool) -> Option<Value> {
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
                };
                let shared = self.client.shared();
                shared.trace.note(format_args!("c{} as {actor}: {exchange}", self.client.number()));
                shared.exchanges.lock().push(exchange);
                self.tokens.extend(http.token.map(|token| (actor, token)));
                if http.status < 500 {
                    return (http.status < 300).then_some(body);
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
