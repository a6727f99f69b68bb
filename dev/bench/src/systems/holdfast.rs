//! Holdfast with one or three nodes, over HTTP, as buyers use it.

use std::net::SocketAddr;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_measure::member::Member;
use holdfast_measure::process::Guarded;
use hyper::header::{HeaderValue, SET_COOKIE};
use hyper::{Method, StatusCode};
use serde::Deserialize;
use serde_json::{Value, json};

use super::show;
use crate::Outcome;
use crate::http::{Http, Reply, prepare, wait_for, wait_for_restart};
use crate::load::{Client, Measured, Response, Turn, drive};
use crate::machine::output_of;
use crate::work::{PAGE_TICKETS, PRICE, Work, buyer, hold_keys};

/// The password of every account.
pub const PASSWORD: &str = "bench-password";
/// Connections that sign buyers up.
const SIGN_UP_CLIENTS: usize = 32;
/// Connections that put tickets on sale, and tickets of one request.
const SELLING_CLIENTS: usize = 4;
const BULK_TICKETS: usize = 500;
/// The cheapest passwords, unless a benchmark sets their cost, as signing up is not measured.
const PASSWORD_FLAGS: [&str; 4] = ["--password-memory-kib", "8", "--password-passes", "1"];
/// How long a node may take to apply what another one has acknowledged.
const APPLY_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

pub struct HoldfastCluster {
    nodes: Vec<Member>,
    program: PathBuf,
    flags: Vec<String>,
    /// Sellers and buyers so far, which makes their addresses unique.
    sellers: usize,
    buyers: usize,
    /// The session of an operator, once one was needed.
    administrator: Option<HeaderValue>,
}

/// The tickets and the buyers of one turn.
pub struct Stock {
    /// Their ids, or that of the show if Holdfast chooses the tickets.
    tickets: Vec<String>,
    /// Those of the buyers, or that of the organiser who holds tickets.
    sessions: Vec<HeaderValue>,
}

#[derive(Deserialize)]
struct Created {
    id: String,
}

#[derive(Deserialize)]
struct Status {
    ready: bool,
    members: Vec<MemberView>,
}

#[derive(Deserialize)]
struct MemberView {
    voter: bool,
}

impl HoldfastCluster {
    /// Starts `count` nodes of the build `program` on new directories below `dir`, and waits until all of them vote.
    pub async fn start(program: &Path, dir: &Path, count: usize) -> Outcome<HoldfastCluster> {
        HoldfastCluster::start_with(program, dir, count, &[]).await
    }

    /// Starts a cluster like [`start`](HoldfastCluster::start), whose nodes have these further flags.
    pub async fn start_with(program: &Path, dir: &Path, count: usize, flags: &[&str]) -> Outcome<HoldfastCluster> {
        std::fs::create_dir(dir)?;
        let mut nodes: Vec<Member> = Vec::with_capacity(count);
        let passwords = PASSWORD_FLAGS.iter().filter(|_| !flags.contains(&PASSWORD_FLAGS[0]));
        let flags: Vec<String> = passwords.chain(flags).map(|flag| flag.to_string()).collect();
        for number in 1..=count {
            let mut node = Member::plan(dir, number, Member::joining(&nodes))?;
            // Logs are outside the data directories, which are removed.
            node.log = PathBuf::from(format!("{}-{number}.log", dir.display()));
            let (http, operator) = (node.http, node.operator);
            let process = node.start(program, &flags)?;
            let first = nodes.first().map_or(operator, |first| first.operator);
            // The second node votes only once the third one has joined.
            let all_vote = |reply: &Reply| {
                let status = serde_json::from_slice::<Status>(&reply.body);
                status.is_ok_and(|it| {
                    it.ready && it.members.iter().filter(|member| member.voter || number < count).count() == number
                })
            };
            wait_for(process, (first, "/cluster/status"), "all nodes vote", all_vote).await?;
            let is_ready = |reply: &Reply| reply.status == StatusCode::OK;
            wait_for(process, (http, "/readyz"), "a node is ready", is_ready).await?;
            nodes.push(node);
        }
        Ok(HoldfastCluster { nodes, program: program.into(), flags, sellers: 0, buyers: 0, administrator: None })
    }

    /// Ends a node at once, starts it again on its directory, and returns the time until it is ready.
    pub async fn restart(&mut self, number: usize) -> Outcome<Duration> {
        let node = &mut self.nodes[number];
        node.process = None;
        let (http, began) = (node.http, Instant::now());
        wait_for_restart(node.start(&self.program, &self.flags)?, http).await?;
        Ok(began.elapsed())
    }

    pub fn process(&self, node: usize) -> &Guarded {
        self.nodes[node].process.as_ref().expect("every node was started")
    }

    /// Returns whether a node reports that it leads.
    pub async fn leads(&self, node: usize) -> Outcome<bool> {
        let reply = Http::open(self.nodes[node].operator).await?.get("/cluster/status").await?;
        let status: serde_json::Value = serde_json::from_slice(&reply.body)?;
        Ok(status["ready"] == true && status["leader"] == status["node_id"])
    }

    pub fn processes(&self) -> Vec<u32> {
        self.nodes.iter().filter_map(Member::pid).collect()
    }

    /// Returns the number of orders that a node counts, once it counts at least `expected` or has had time enough to.
    pub async fn orders(&mut self, expected: u64) -> Outcome<u64> {
        let started = Instant::now();
        loop {
            let orders = self.figure("holdfast_orders").await? as u64;
            if orders >= expected || started.elapsed() > APPLY_TIMEOUT {
                return Ok(orders);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns a figure of the first node, by the name of its metric.
    pub async fn figure(&self, name: &str) -> Outcome<f64> {
        let reply = Http::open(self.nodes[0].operator).await?.get("/metrics").await?;
        let text = String::from_utf8_lossy(&reply.body);
        let value = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        Ok(value.ok_or_else(|| format!("no {name} among the metrics"))?.trim().parse()?)
    }

    /// Changes rules of the sale: a JSON object with the changed ones.
    pub async fn set_policy(&self, changes: String) -> Outcome<()> {
        let reply = Http::open(self.nodes[0].operator).await?.put("/cluster/policy", changes).await?;
        match reply.status {
            StatusCode::OK => Ok(()),
            _ => Err(format!("changing the policy: {}", reply.summary()).into()),
        }
    }

    /// Does one turn with new tickets.
    pub async fn turn(&mut self, turn: &Turn) -> Outcome<Measured> {
        let count = turn.work.tickets(turn.pieces);
        let stock = if turn.work.is_best_available() {
            let organiser = self.new_seller().await?;
            let tickets = vec![show::publish(self.address(0), &organiser, turn.work, count).await?];
            match turn.work {
                Work::Hold => {
                    self.approve(&organiser).await?;
                    Stock { tickets, sessions: vec![organiser] }
                }
                _ => self.stock(tickets, turn).await?,
            }
        } else {
            let tickets = self.put_on_sale(count).await?;
            self.stock(tickets, turn).await?
        };
        self.work(stock, turn).await
    }

    /// Signs up the buyers of a turn for these tickets.
    pub async fn stock(&mut self, tickets: Vec<String>, turn: &Turn) -> Outcome<Stock> {
        let sessions = self.sign_up_buyers(turn.work.buyers(turn.pieces, turn.clients)).await?;
        Ok(Stock { tickets, sessions })
    }

    /// Lets the buyers do one turn; their connections are dealt out to the nodes.
    pub async fn work(&self, stock: Stock, turn: &Turn) -> Outcome<Measured> {
        let stock = Arc::new(stock);
        let mut clients = Vec::with_capacity(turn.clients);
        for number in 0..turn.clients {
            let http = Http::open(self.address(number)).await?;
            clients.push(Visitor { http, work: turn.work, stock: stock.clone() });
        }
        drive(clients, turn, &self.processes()).await
    }

    /// Returns the address for clients of a node, in turn.
    pub fn address(&self, number: usize) -> SocketAddr {
        self.nodes[number % self.nodes.len()].http
    }

    /// Returns the address for operators of a node.
    pub fn operator(&self, node: usize) -> SocketAddr {
        self.nodes[node].operator
    }

    /// Returns the session of a new seller. One seller would not do: a session ends after a quarter of an hour.
    pub async fn new_seller(&mut self) -> Outcome<HeaderValue> {
        let email = format!("seller-{}@bench.example", self.sellers);
        self.sellers += 1;
        sign_up(&mut Http::open(self.address(0)).await?, &email).await
    }

    /// Approves the organiser who has this session.
    pub async fn approve(&mut self, organiser: &HeaderValue) -> Outcome<()> {
        let mut http = Http::open(self.address(0)).await?;
        let administrator = match self.administrator.take() {
            Some(session) => session,
            None => self.claim_operator(&mut http).await?,
        };
        let account = http.call(Method::GET, "/api/users/me", organiser, Value::Null).await?;
        let path = format!("/api/operator/users/{}/organiser", account["id"].as_str().unwrap_or_default());
        http.call(Method::PUT, &path, self.administrator.insert(administrator), json!({ "approved": true })).await?;
        Ok(())
    }

    /// Appoints the first operator, and returns their session.
    async fn claim_operator(&self, http: &mut Http) -> Outcome<HeaderValue> {
        let session = sign_up(http, "operator@bench.example").await?;
        let account = http.call(Method::GET, "/api/users/me", &session, Value::Null).await?;
        let operator = self.operator(0).to_string();
        let token = output_of(&self.program, &["cluster", "claim-token", "--json", "--operator", &operator])?;
        http.call(Method::POST, "/api/users/claim-operator", &session, token.parse()?).await?;
        let credentials = json!({ "email": account["email"], "password": PASSWORD });
        session_of(&http.post("/api/users/signin", None, credentials.to_string()).await?)
    }

    /// Puts new tickets on sale, and returns their ids.
    pub async fn put_on_sale(&mut self, count: usize) -> Outcome<Vec<String>> {
        let seller = self.new_seller().await?;
        let mut selling = Vec::new();
        for (number, share) in shares(0..count, SELLING_CLIENTS).enumerate() {
            selling.push(tokio::spawn(sell(self.address(number), seller.clone(), share.len())));
        }
        let mut tickets = Vec::with_capacity(count);
        for share in selling {
            tickets.extend(share.await??);
        }
        Ok(tickets)
    }

    /// Makes accounts for buyers, and returns their sessions.
    pub async fn sign_up_buyers(&mut self, count: usize) -> Outcome<Vec<HeaderValue>> {
        let numbers = self.buyers..self.buyers + count;
        self.buyers += count;
        let mut signing_up = Vec::new();
        for (number, share) in shares(numbers, SIGN_UP_CLIENTS).enumerate() {
            signing_up.push(tokio::spawn(sign_up_all(self.address(number), share)));
        }
        let mut sessions = Vec::with_capacity(count);
        for share in signing_up {
            sessions.extend(share.await??);
        }
        Ok(sessions)
    }
}

/// Cuts a range into at most `parts` ranges.
pub fn shares(all: Range<usize>, parts: usize) -> impl Iterator<Item = Range<usize>> {
    let length = all.len().div_ceil(parts).max(1);
    let end = all.end;
    all.step_by(length).map(move |start| start..(start + length).min(end))
}

async fn sell(address: SocketAddr, seller: HeaderValue, count: usize) -> Outcome<Vec<String>> {
    let mut http = Http::open(address).await?;
    let mut ids = Vec::with_capacity(count);
    while ids.len() < count {
        let page = vec![format!(r#"{{"title":"Bench","price":{PRICE}}}"#); BULK_TICKETS.min(count - ids.len())];
        let body = format!("[{}]", page.join(","));
        let reply = prepare(&mut http, "/api/tickets/bulk", Some(&seller), |_| body.clone()).await?;
        if !reply.status.is_success() {
            return Err(format!("putting tickets on sale: {}", reply.summary()).into());
        }
        let created: Vec<Created> = serde_json::from_slice(&reply.body)?;
        ids.extend(created.into_iter().map(|ticket| ticket.id));
    }
    Ok(ids)
}

async fn sign_up_all(address: SocketAddr, numbers: Range<usize>) -> Outcome<Vec<HeaderValue>> {
    let mut http = Http::open(address).await?;
    let mut sessions = Vec::with_capacity(numbers.len());
    for number in numbers {
        sessions.push(sign_up(&mut http, &format!("buyer-{number}@bench.example")).await?);
    }
    Ok(sessions)
}

/// Makes an account and returns its session, as a `Cookie` header.
async fn sign_up(http: &mut Http, email: &str) -> Outcome<HeaderValue> {
    // After a 503 the account may exist, so each attempt uses another address.
    let body = |tries: u32| format!(r#"{{"email":"try-{tries}-{email}","password":"{PASSWORD}"}}"#);
    let reply = prepare(http, "/api/users/signup", None, body).await?;
    session_of(&reply)
}

/// Returns the session that a response has started.
fn session_of(reply: &Reply) -> Outcome<HeaderValue> {
    let cookie = reply.headers.get(SET_COOKIE).and_then(|cookie| cookie.to_str().ok()?.split(';').next());
    match cookie {
        Some(cookie) if reply.status.is_success() => Ok(HeaderValue::from_str(cookie)?),
        _ => Err(format!("starting a session: {}", reply.summary()).into()),
    }
}

/// One client with its connection.
struct Visitor {
    http: Http,
    work: Work,
    stock: Arc<Stock>,
}

impl Client for Visitor {
    async fn work(&mut self, piece: usize) -> Outcome<Response> {
        let reply = match self.work {
            Work::Lock | Work::HalfRate | Work::Hot => self.lock(piece).await?,
            Work::Standing | Work::Adjacent => {
                let (path, body) = show::order(self.ticket(piece), self.work);
                let session = self.session(piece);
                self.http.post(&path, session.as_ref(), body).await?
            }
            Work::Hold => self.hold_and_confirm(piece).await?,
            Work::Ticket => self.look(piece).await?,
            Work::Page => self.http.get(&format!("/api/tickets?limit={PAGE_TICKETS}")).await?,
            Work::Nothing => self.http.get("/livez").await?,
            Work::Purchase => {
                self.look(piece).await?;
                let locked = self.lock(piece).await?;
                if locked.status != StatusCode::CREATED {
                    return Ok(response(&locked));
                }
                let Created { id } = serde_json::from_slice(&locked.body)?;
                let (session, body) = (self.session(piece), format!(r#"{{"orderId":"{id}","token":"tok_visa"}}"#));
                self.http.post("/api/payments", session.as_ref(), body).await?
            }
        };
        Ok(response(&reply))
    }
}

impl Visitor {
    fn ticket(&self, piece: usize) -> &str {
        &self.stock.tickets[piece % self.stock.tickets.len()]
    }

    fn session(&self, piece: usize) -> Option<HeaderValue> {
        self.stock.sessions.get(buyer(piece, self.stock.sessions.len())).cloned()
    }

    async fn look(&mut self, piece: usize) -> Outcome<Reply> {
        let path = format!("/api/tickets/{}", self.ticket(piece));
        self.http.get(&path).await
    }

    async fn hold_and_confirm(&mut self, piece: usize) -> Outcome<Reply> {
        let path = format!("/api/shows/{}/issue", self.ticket(piece));
        let organiser = &self.stock.sessions[0];
        let [hold_key, confirm_key] = hold_keys();
        let body = format!(r#"{{"quantity":1,"price":{PRICE},"hold":true}}"#);
        let held = self.http.post_once(&path, organiser, &hold_key, body).await?;
        if held.status != StatusCode::CREATED {
            return Ok(held);
        }
        let Created { id } = serde_json::from_slice(&held.body)?;
        self.http
            .post_once(&path, organiser, &confirm_key, format!(r#"{{"orderId":"{id}","method":"external"}}"#))
            .await
    }

    async fn lock(&mut self, piece: usize) -> Outcome<Reply> {
        let body = format!(r#"{{"ticketId":"{}","price":{PRICE}}}"#, self.ticket(piece));
        let session = self.session(piece);
        self.http.post("/api/orders", session.as_ref(), body).await
    }
}

fn response(reply: &Reply) -> Response {
    #[derive(Deserialize)]
    struct ErrorList {
        errors: Vec<ErrorCode>,
    }
    #[derive(Deserialize)]
    struct ErrorCode {
        code: String,
    }
    if matches!(reply.status, StatusCode::OK | StatusCode::CREATED) {
        return Response::Done;
    }
    let list = serde_json::from_slice::<ErrorList>(&reply.body).ok();
    let code = list.and_then(|list| Some(list.errors.into_iter().next()?.code)).unwrap_or_default();
    match code.as_str() {
        "ticket_reserved" | "ticket_reserved_by_you" | "ticket_sold" => Response::Rejected,
        _ => Response::Failed(format!("{} {code}", reply.status.as_u16())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_cover_everything_once() {
        for (count, parts) in [(0, 4), (1, 4), (10, 4), (64, 32), (65, 32)] {
            let shares: Vec<Range<usize>> = shares(5..5 + count, parts).collect();
            assert!(shares.len() <= parts);
            assert!(shares.into_iter().flatten().eq(5..5 + count), "{count} in {parts}");
        }
    }
}
