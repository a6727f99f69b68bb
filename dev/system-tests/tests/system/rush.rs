//! A thousand users request one ticket at the same time, through three nodes.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::sale::Seller;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde_json::json;
use tokio::sync::Barrier;
use tokio::task::JoinSet;

use crate::support::{TIMEOUT, TestDir, cluster};

const USERS: usize = 1_000;
const ROUNDS: usize = 20;
/// Maximum number of sign-ups in flight at once.
const SIGN_UPS_MAX: usize = 32;

/// In every round one user gets 201, and all others get 400 `ticket_reserved`.
#[tokio::test(flavor = "multi_thread")]
async fn a_thousand_users_at_once_for_one_ticket() {
    let dir = TestDir::new();
    // The nodes begin with the usual limit of open files, and raise it themselves.
    limit_files(1_024);
    let mut cluster = cluster(dir.path(), 3).await;
    limit_files(u64::MAX);
    let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
    let seller = Seller::sign_up(&client, "seller@rush.example", "password").await.expect("a seller");
    let users = sign_up(&client).await;
    for round in 0..ROUNDS {
        let body = json!({ "title": "The one", "price": 50, "externalId": format!("round-{round}") });
        let ticket = seller.create(&[body]).await.expect("a ticket").remove(0);
        let statuses = rush(&client, &users, &ticket, round).await;
        let expected =
            BTreeMap::from([((201, String::new()), 1), ((400, "ticket_reserved".to_string()), USERS as u64 - 1)]);
        assert_eq!(statuses, expected, "round {round}");
    }
    cluster.stop_all();
}

/// Lets all users request the ticket at the same moment, each at their own node. Returns how often each response was
/// given.
async fn rush(client: &Client, users: &[Arc<Account>], ticket: &str, round: usize) -> BTreeMap<(u16, String), u64> {
    let start = Arc::new(Barrier::new(users.len()));
    let mut asking = JoinSet::new();
    for (number, user) in users.iter().enumerate() {
        let (client, user, start) = (client.clone(), user.clone(), start.clone());
        let body = json!({ "ticketId": ticket });
        asking.spawn(async move {
            start.wait().await;
            let ask = ApiRequest::post("/api/orders", body).key(format!("round-{round}")).by(&user).at(number);
            let reply = client.send(ask).await.expect("a response");
            (reply.status, reply.code().to_string())
        });
    }
    let mut statuses = BTreeMap::new();
    for response in asking.join_all().await {
        *statuses.entry(response).or_default() += 1;
    }
    statuses
}

async fn sign_up(client: &Client) -> Vec<Arc<Account>> {
    let mut users = Vec::with_capacity(USERS);
    let mut signing_up = JoinSet::new();
    for number in 0..USERS {
        if signing_up.len() >= SIGN_UPS_MAX {
            users.extend(signing_up.join_next().await);
        }
        let client = client.clone();
        signing_up.spawn(async move {
            let email = format!("user-{number}@rush.example");
            Arc::new(client.account(&email, "password", number).await.expect("an account"))
        });
    }
    users.extend(signing_up.join_all().await.into_iter().map(Ok));
    users.into_iter().map(|user| user.expect("a task")).collect()
}

/// Sets how many files this process and its children may open, up to the hard limit.
fn limit_files(files: u64) {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    let current = Some(files.min(maximum.unwrap_or(u64::MAX)));
    setrlimit(Resource::Nofile, Rlimit { current, maximum }).expect("below the hard limit");
}
