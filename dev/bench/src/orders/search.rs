//! The time that staff wait for a search among many orders, and among a tenth of them.
//!
//! Each show has a node of its own, because the index of addresses covers all users of a ledger.

use std::net::SocketAddr;
use std::ops::Range;
use std::path::Path;
use std::time::Instant;

use hyper::header::HeaderValue;
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::{ROUNDS, post, publish, turns};
use crate::Outcome;
use crate::http::Http;
use crate::report::cells::grouped;
use crate::report::median;
use crate::systems::CLIENTS;
use crate::systems::holdfast::{HoldfastCluster, shares};

/// A turn has one search for this many orders of the larger show, so that a short run stays short.
const ORDERS_PER_SEARCH: usize = 3_000;
/// The orders on one page of the box office.
const PAGE_ORDERS: usize = 50;
/// Each search with its query, in which `#` is the number of a random buyer, and the orders that it finds.
const SEARCHES: [(&str, &str, usize); 4] = [
    ("a rare name", "anna+guest#", 1),
    ("a part of an address", "fan#%40", 1),
    ("a name that no order has", "nobody#", 0),
    ("the first page for a name that all orders have", "anna", PAGE_ORDERS),
];

/// A node with one show, whose orders all have a name and an address.
struct Venue {
    cluster: HoldfastCluster,
    organiser: HeaderValue,
    show: String,
    orders: usize,
}

impl Venue {
    async fn fill(holdfast: &Path, dir: &Path, orders: usize) -> Outcome<Venue> {
        eprintln!("issuing {orders} orders …");
        let mut cluster = HoldfastCluster::start(holdfast, &dir.join(format!("search-{orders}")), 1).await?;
        let (node, organiser) = (cluster.address(0), cluster.new_seller().await?);
        let show = publish(node, &organiser, "Night", orders).await?;
        let mut issuing = JoinSet::new();
        for numbers in shares(0..orders, CLIENTS) {
            issuing.spawn(issue(node, format!("{show}/issue"), organiser.clone(), numbers));
        }
        while let Some(ended) = issuing.join_next().await {
            ended??;
        }
        Ok(Venue { cluster, organiser, show, orders })
    }

    /// Returns the duration of each search of one turn, in milliseconds.
    async fn turn(&self, searches: usize, query: &str, expected: usize) -> Outcome<Vec<f64>> {
        let (mut http, mut times_ms) = (Http::open(self.cluster.address(0)).await?, Vec::new());
        for _ in 0..searches {
            let number: usize = rand::random_range(0..self.orders);
            let query = query.replace('#', &format!("{number:06}"));
            let path = format!("{}/orders?limit={PAGE_ORDERS}&q={query}", self.show);
            let began = Instant::now();
            let reply = http.get_as(&path, &self.organiser).await?;
            times_ms.push(began.elapsed().as_secs_f64() * 1_000.0);
            if !serde_json::from_slice::<Vec<Value>>(&reply.body).is_ok_and(|found| found.len() == expected) {
                return Err(format!("{path} should find {expected} orders: {}", reply.summary()).into());
            }
        }
        Ok(times_ms)
    }
}

async fn issue(node: SocketAddr, path: String, organiser: HeaderValue, numbers: Range<usize>) -> Outcome<()> {
    let mut http = Http::open(node).await?;
    for number in numbers {
        let (name, email) = (format!("Anna Guest{number:06}"), format!("fan{number:06}@bench.example"));
        let body = json!({ "quantity": 1, "method": "cash", "name": name, "email": email });
        post(&mut http, &path, &organiser, &body).await?;
    }
    Ok(())
}

pub async fn table(holdfast: &Path, dir: &Path, orders: usize) -> Outcome<String> {
    let large = Venue::fill(holdfast, dir, orders).await?;
    let venues = [Venue::fill(holdfast, dir, orders / 10).await?, large];
    let [few, many] = venues.each_ref().map(|venue| grouped(venue.orders as f64));
    let mut text = format!("| median time of a search | among {few} | among {many} | ratio |\n|---|---|---|---|\n");
    for (what, query, expected) in SEARCHES {
        let mut times_ms: [Vec<f64>; 2] = Default::default();
        for case in (0..ROUNDS).flat_map(turns) {
            times_ms[case].extend(venues[case].turn(orders.div_ceil(ORDERS_PER_SEARCH), query, expected).await?);
        }
        let [few_ms, many_ms] = times_ms.map(median);
        text += &format!("| {what} | {few_ms:.2} ms | {many_ms:.2} ms | {:.2} |\n", many_ms / few_ms);
    }
    Ok(text)
}
