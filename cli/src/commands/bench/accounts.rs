//! `holdfast bench accounts`: the memory that a node needs to send the accountant's file.
//!
//! The rows are read once in pages before the download, so that filling the node's caches does not count.

use std::path::Path;
use std::time::Instant;

use clap::Args;
use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_measure::usage;
use serde_json::json;

use super::prepare::{TIMEOUT, in_temp_dir};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::shows::{id_of, post};

const ORDER_TICKETS: u32 = 10;
const REQUESTS_IN_FLIGHT: usize = 16;
const MIB: f64 = 1_024.0 * 1_024.0;

/// Measure a node's memory while it sends the accountant's file, on one node of its own (Linux)
#[derive(Debug, Args)]
pub struct AccountsArgs {
    /// Rows of the file; the box office sells them in orders of ten
    #[arg(long, default_value_t = 100_000, value_name = "N", value_parser = clap::value_parser!(u32).range(10..=200_000))]
    rows: u32,
}

pub async fn run(args: AccountsArgs) -> Result<(), Failure> {
    in_temp_dir(async |dir: &Path| measure(args.rows / ORDER_TICKETS, dir).await).await
}

async fn measure(orders: u32, dir: &Path) -> Result<(), Failure> {
    let program = std::env::current_exe().map_err(|error| Failure::cannot_start(format!("own program: {error}")))?;
    let mut cluster = Cluster::start(Plan { program, dir: dir.to_path_buf(), nodes: 1, flags: Vec::new() }).await?;
    let client = Client::new(&cluster.urls(), TIMEOUT)?;
    let organiser = client.account("organiser@holdfast.example", "bench-password", 0).await?;
    say_aside!("selling {} tickets …", orders * ORDER_TICKETS);
    sell(&client, &organiser, orders).await?;
    client.list("/api/sales/bookings", Some(&organiser), orders as usize).await?;

    let pid = cluster.members[0].pid().expect("the node has started");
    let memory = || usage::memory_bytes(pid).map(|[now, _]| now).map_err(|error| Failure::failed(error.to_string()));
    let failed = |error: reqwest::Error| Failure::failed(format!("the download: {error}"));
    let http = reqwest::Client::builder().no_proxy().tls_certs_only([]).build().map_err(failed)?;
    let request = http.get(format!("{}/sell/accounts.csv", cluster.urls()[0])).header("cookie", organiser.cookie());
    let (started, before) = (Instant::now(), memory()?);
    let mut response = request.send().await.and_then(reqwest::Response::error_for_status).map_err(failed)?;
    let (mut peak, mut bytes, mut lines) = (before, 0, 0);
    while let Some(chunk) = response.chunk().await.map_err(failed)? {
        bytes += chunk.len();
        lines += chunk.iter().filter(|byte| **byte == b'\n').count();
        peak = peak.max(memory()?);
    }
    let seconds = started.elapsed().as_secs_f64();
    cluster.stop_all();
    if lines != (orders * ORDER_TICKETS) as usize + 1 {
        return Err(Failure::failed(format!("the file has {lines} lines for {orders} orders")));
    }
    say!("file: {} rows, {:.1} MiB, in {seconds:.1} s", lines - 1, bytes as f64 / MIB);
    say!("node's memory: {:.1} MiB before, at most {:.1} MiB more", before as f64 / MIB, (peak - before) as f64 / MIB);
    Ok(())
}

/// Issues cash orders with receipts for a new show.
async fn sell(client: &Client, organiser: &Account, orders: u32) -> Result<(), Failure> {
    let profile = ApiRequest::put("/api/organisers/me", json!({ "name": "Stadium Events" })).by(organiser);
    client.send(profile).await?.expect(200, "the profile")?;
    let show = json!({
        "name": "Final", "venue": "Stadium", "timeZone": "UTC", "startsAt": "2099-06-01T19:00:00Z", "currency": "EUR",
    });
    let show = format!("/api/shows/{}", id_of(&post(client, organiser, "/api/shows", Some(show)).await?));
    let category = json!({ "name": "Pitch", "price": "50.00", "capacity": orders * ORDER_TICKETS, "taxRate": "7.7" });
    post(client, organiser, &format!("{show}/categories"), Some(category)).await?;
    post(client, organiser, &format!("{show}/publish"), None).await?;
    let order = json!({ "quantity": ORDER_TICKETS, "method": "cash", "name": "Ada Lovelace" });
    let issue = |_| client.send(ApiRequest::post(format!("{show}/issue"), order.clone()).by(organiser));
    let replies = stream::iter(0..orders).map(issue).buffer_unordered(REQUESTS_IN_FLIGHT);
    let check = async |reply: crate::client::Reply| reply.expect(201, "an order").map(drop);
    replies.map_err(Failure::from).try_for_each(check).await
}
