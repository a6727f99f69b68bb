//! A node's CPU time for an order at a limited price, and for one at the standard price of an equal show.

use std::net::SocketAddr;
use std::path::Path;

use holdfast_measure::usage::cpu_us;
use hyper::header::HeaderValue;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::{ROUNDS, TICKETS_PER_BUYER_MAX, post, publish, turns};
use crate::Outcome;
use crate::http::Http;
use crate::report::cells::grouped;
use crate::systems::holdfast::HoldfastCluster;

/// The orders of one buyer in one turn. Their turns at both prices add up to as many tickets as they may hold.
const TURN_ORDERS: usize = TICKETS_PER_BUYER_MAX / (2 * ROUNDS);

pub async fn table(holdfast: &Path, dir: &Path, orders: usize) -> Outcome<String> {
    let mut cluster = HoldfastCluster::start(holdfast, &dir.join("prices"), 1).await?;
    cluster.set_policy(json!({ "locks_per_user_max": TICKETS_PER_BUYER_MAX }).to_string()).await?;
    let (node, pid) = (cluster.address(0), cluster.process(0).pid());
    let organiser = cluster.new_seller().await?;
    let buyers = cluster.sign_up_buyers(orders / (ROUNDS * TURN_ORDERS)).await?;
    let orders = buyers.len() * ROUNDS * TURN_ORDERS;
    let cases = [
        (publish(node, &organiser, "Standard", orders).await?, json!({ "quantity": 1 })),
        (publish(node, &organiser, "Limited", orders).await?, json!({ "quantity": 1, "priceName": "Early bird" })),
    ];
    eprintln!("ordering {orders} tickets at each of two prices …");
    let mut sums_us = [0_u64; 2];
    for case in (0..ROUNDS).flat_map(turns) {
        let (show, body) = &cases[case];
        let before_us = cpu_us(pid).ok_or("the node has ended")?;
        let mut ordering = JoinSet::new();
        for buyer in &buyers {
            ordering.spawn(order(node, format!("{show}/orders"), buyer.clone(), body.clone()));
        }
        while let Some(ended) = ordering.join_next().await {
            ended??;
        }
        sums_us[case] += cpu_us(pid).ok_or("the node has ended")? - before_us;
    }
    let [standard, limited] = sums_us.map(|sum_us| sum_us as f64 / orders as f64);
    Ok(format!(
        "| {} orders at each price | standard price | limited price | ratio |\n|---|---|---|---|\n\
         | CPU time of the node for one order | {standard:.0} µs | {limited:.0} µs | {:.2} |\n",
        grouped(orders as f64),
        limited / standard,
    ))
}

/// Sends the orders of one buyer in one turn.
async fn order(node: SocketAddr, path: String, buyer: HeaderValue, body: Value) -> Outcome<()> {
    let mut http = Http::open(node).await?;
    for _ in 0..TURN_ORDERS {
        post(&mut http, &path, &buyer, &body).await?;
    }
    Ok(())
}
