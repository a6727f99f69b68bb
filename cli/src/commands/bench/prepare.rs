//! The preparations that benchmarks share: a directory for their nodes, users, and tickets on sale.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use tokio::task::JoinSet;

use crate::client::{Account, Client};
use crate::failure::Failure;
use crate::stop;
use crate::testbed::sale::Seller;

/// The price of each ticket, in dollars.
pub const PRICE: u32 = 20;
/// How long preparing requests may keep being rejected with 503.
pub const TIMEOUT: Duration = Duration::from_secs(60);
/// Bulk requests in flight at the same time while preparing.
const PREPARING_MAX: usize = 4;

/// Lets `measure` use a directory for nodes that are started for it. After a failure the directory stays: their logs
/// are in it.
pub async fn in_temp_dir<T>(measure: impl AsyncFnOnce(&Path) -> Result<T, Failure>) -> Result<T, Failure> {
    let dir = std::env::temp_dir().join(format!("holdfast-bench-{}", std::process::id()));
    let measured = tokio::select! {
        biased;
        // Dropping a cluster ends its nodes, halted ones too.
        () = stop::requested() => None,
        measured = measure(&dir) => Some(measured),
    };
    match &measured {
        Some(Err(_)) => say_aside!("The nodes' data and logs are in {}", dir.display()),
        // Files that cannot be removed are in the directory for temporary files anyway.
        _ => drop(std::fs::remove_dir_all(&dir)),
    }
    measured.unwrap_or_else(|| Err(Failure::failed("stopped before all was measured")))
}

/// Signs up `count` users, whose addresses contain `run`.
pub async fn sign_up_users(client: &Client, count: u64, run: &str) -> Result<Vec<Account>, Failure> {
    let mut signing_up = JoinSet::new();
    let mut users = Vec::with_capacity(count as usize);
    for number in 0..count as usize {
        let (client, email) = (client.clone(), format!("bench-{run}-{number}@holdfast.example"));
        signing_up.spawn(async move { client.account(&email, "bench-password", number).await });
        if signing_up.len() >= PREPARING_MAX {
            users.extend(next(&mut signing_up).await?);
        }
    }
    while !signing_up.is_empty() {
        users.extend(next(&mut signing_up).await?);
    }
    Ok(users)
}

/// Puts `count` tickets on sale, each for [`PRICE`], and returns their ids.
pub async fn create_tickets(client: &Client, count: u64, run: &str) -> Result<Vec<String>, Failure> {
    const PAGE: u64 = 500;
    let mut creating = JoinSet::new();
    let mut tickets = Vec::with_capacity(count as usize);
    let email = format!("bench-seller-{run}@holdfast.example");
    let seller = Arc::new(Seller::sign_up(client, &email, "bench-password").await?);
    for first in (0..count).step_by(PAGE as usize) {
        let bodies: Vec<_> = (first..count.min(first + PAGE))
            .map(|number| json!({ "title": "Bench", "price": PRICE, "externalId": format!("{run}-{number}") }))
            .collect();
        let seller = seller.clone();
        creating.spawn(async move { seller.create(&bodies).await });
        if creating.len() >= PREPARING_MAX {
            tickets.extend(next(&mut creating).await?.into_iter().flatten());
        }
    }
    while !creating.is_empty() {
        tickets.extend(next(&mut creating).await?.into_iter().flatten());
    }
    Ok(tickets)
}

/// Returns the result of the next task that ends, or `None` if there is no task.
async fn next<T: 'static>(tasks: &mut JoinSet<Result<T, Failure>>) -> Result<Option<T>, Failure> {
    match tasks.join_next().await {
        Some(joined) => joined.map_err(|error| Failure::failed(format!("preparing: {error}")))?.map(Some),
        None => Ok(None),
    }
}
