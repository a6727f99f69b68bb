//! Buyers who race on three nodes, while the leader is killed.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use futures_util::future::join_all;
use holdfast_cli::client::{Account, ApiRequest, Client, Reply};
use holdfast_cli::testbed::cluster::Cluster;
use holdfast_cli::testbed::shows::id_of;
use serde_json::{Value, json};

use super::{TIMEOUT, TestDir, assert_verified, cluster, until};

pub const BUYERS: usize = 50;

/// Sends a request that must succeed. Its key lets the client retry it.
pub async fn post(client: &Client, by: &Account, path: &str, key: impl ToString, body: Value) -> Value {
    let reply = client.send(ApiRequest::post(path, body).key(key.to_string()).by(by)).await.expect("a response");
    assert!((200..300).contains(&reply.status), "{path}: {}", reply.complaint());
    reply.body
}

pub async fn get(client: &Client, by: &Account, path: &str) -> Value {
    client.send(ApiRequest::get(path).by(by)).await.expect("a response").expect(200, path).expect("a body")
}

pub fn rows(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

pub fn ids(list: &Value) -> Vec<String> {
    rows(list).iter().map(id_of).collect()
}

pub fn order_of(tickets: &[String]) -> Value {
    json!({ "tickets": tickets.iter().map(|id| json!({ "ticketId": id })).collect::<Vec<_>>() })
}

/// One request of a race, with its response.
pub struct Attempt {
    pub buyer: usize,
    pub round: usize,
    pub reply: Reply,
}

impl Attempt {
    /// Returns the new order, or `None` after a rejection with one of these codes. Panics otherwise.
    pub fn order(&self, rejections: &[&str]) -> Option<&Value> {
        let Attempt { buyer, round, reply } = self;
        let is_rejected = reply.status < 500 && rejections.contains(&reply.code());
        assert!(reply.status == 201 || is_rejected, "buyer {buyer}, round {round}: {} {}", reply.status, reply.body);
        (!is_rejected).then_some(&reply.body)
    }
}

/// Three nodes, a seller and the buyers.
pub struct Race {
    pub client: Client,
    pub seller: Account,
    pub buyers: Vec<Account>,
    cluster: Cluster,
    _dir: TestDir,
}

impl Race {
    pub async fn prepare() -> Race {
        let dir = TestDir::new();
        let cluster = cluster(dir.path(), 3).await;
        let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
        let seller = client.account("seller@race.example", "password", 0).await.expect("a seller");
        let mut buyers = Vec::new();
        for number in 0..BUYERS {
            let email = format!("buyer-{number}@race.example");
            buyers.push(client.account(&email, "password", number).await.expect("a buyer"));
        }
        Race { client, seller, buyers, cluster, _dir: dir }
    }

    /// Sends a request of the seller, which must succeed.
    pub async fn post(&self, path: &str, body: Value) -> Value {
        post(&self.client, &self.seller, path, rand::random::<u128>(), body).await
    }

    pub async fn get(&self, path: &str) -> Value {
        get(&self.client, &self.seller, path).await
    }

    /// Creates a draft that starts on this day of June 2099, and returns its id.
    pub async fn draft(&self, day: usize) -> String {
        let show = json!({
            "name": format!("Day {day}"), "venue": "Arena", "timeZone": "UTC", "currency": "USD",
            "startsAt": format!("2099-06-{day:02}T10:00:00Z"), "ticketsPerBuyerMax": 20,
        });
        id_of(&self.post("/api/shows", show).await)
    }

    /// Lets each buyer send one order in each round. `order` returns its path and its body, by the buyer and the round.
    /// The leader is killed after a round's worth of responses and before the last two rounds, and restarts at the end.
    pub async fn run(&mut self, rounds: usize, order: impl Fn(usize, usize) -> (String, Value)) -> Vec<Attempt> {
        let (client, buyers) = (&self.client, &self.buyers);
        let cluster = &mut self.cluster;
        let (decided, is_killed) = (AtomicUsize::new(0), AtomicBool::new(false));
        let race = async |(buyer, account): (usize, &Account)| {
            let mut attempts = Vec::new();
            for round in 0..rounds {
                if round + 2 == rounds {
                    until("the leader is killed", async || is_killed.load(Ordering::SeqCst)).await;
                }
                let (path, body) = order(buyer, round);
                let request = ApiRequest::post(path, body).key(round.to_string()).by(account).at(buyer);
                attempts.push(Attempt { buyer, round, reply: client.send(request).await.expect("a response") });
                decided.fetch_add(1, Ordering::SeqCst);
            }
            attempts
        };
        let leader = cluster.wait_for_leader().await.expect("a leader");
        let kill = async {
            until("the race is in progress", async || decided.load(Ordering::SeqCst) >= BUYERS).await;
            cluster.kill(leader);
            is_killed.store(true, Ordering::SeqCst);
        };
        let (attempts, ()) = tokio::join!(join_all(buyers.iter().enumerate().map(race)), kill);
        cluster.restart(leader).expect("the node starts");
        attempts.into_iter().flatten().collect()
    }

    /// Returns the orders that the ledger has of all buyers.
    pub async fn orders(&self) -> Vec<Value> {
        let mut orders = Vec::new();
        for buyer in &self.buyers {
            orders.extend_from_slice(rows(&get(&self.client, buyer, "/api/orders").await));
        }
        orders
    }

    /// Stops the nodes, and scans the data of each.
    pub async fn end(mut self) {
        self.cluster.wait_for_voters().await.expect("three voters");
        self.cluster.stop_all();
        self.cluster.members.iter().for_each(|member| assert_verified(&member.data));
    }
}
