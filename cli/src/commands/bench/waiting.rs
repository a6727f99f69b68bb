//! `holdfast bench waiting`: what people who wait for an on-sale cost one node, without a CDN in front of it.
//!
//! People join a waiting room before its opening, in a few groups. After each group, everybody so far polls the room's
//! status once.

use std::path::Path;
use std::time::Instant;

use bytes::Bytes;
use clap::Args;
use comfy_table::{CellAlignment, Table, presets};
use futures_util::future::try_join_all;
use holdfast_measure::http::exchange;
use holdfast_measure::usage;
use http_body_util::Full;
use hyper::header::HOST;
use hyper::{Method, Request};
use serde_json::json;

use super::http::{Target, error_code};
use super::prepare::{TIMEOUT, in_temp_dir};
use crate::client::{ApiRequest, Client};
use crate::failure::Failure;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::shows::{id_of, post};

const GROUPS: u64 = 5;
const CONNECTIONS: u64 = 64;
const HEADER: [&str; 5] = ["people waiting", "joins/s", "polls/s", "node's memory", "new log entries"];

/// Measure the memory and the log of one node while people wait in a waiting room (Linux)
#[derive(Debug, Args)]
pub struct WaitingArgs {
    /// People who join the room
    #[arg(long, default_value_t = 100_000, value_name = "N", value_parser = clap::value_parser!(u64).range(GROUPS..=10_000_000))]
    people: u64,
}

/// The throughput of some requests, and the log index of the last response.
struct Served {
    per_s: f64,
    log_index: u64,
}

pub async fn run(args: WaitingArgs) -> Result<(), Failure> {
    let rows = in_temp_dir(async |dir: &Path| measure(&args, dir).await).await?;
    let mut table = Table::new();
    table.load_style(presets::ASCII_MARKDOWN).set_header(HEADER).add_rows(rows);
    table.column_iter_mut().for_each(|column| column.set_cell_alignment(CellAlignment::Right));
    say!("{table}");
    Ok(())
}

async fn measure(args: &WaitingArgs, dir: &Path) -> Result<Vec<[String; 5]>, Failure> {
    let program = std::env::current_exe().map_err(|error| Failure::cannot_start(format!("own program: {error}")))?;
    let mut cluster = Cluster::start(Plan { program, dir: dir.to_path_buf(), nodes: 1, flags: Vec::new() }).await?;
    let (pid, urls) = (cluster.members[0].pid().expect("the node has started"), cluster.urls());
    let (target, room) = (Target::parse(&urls[0])?, open_room(&Client::new(&urls, TIMEOUT)?).await?);
    let first_index = send(&target, Method::GET, &room, 1).await?.log_index;
    let (mut rows, mut waiting) = (Vec::new(), 0);
    for group in 1..=GROUPS {
        let joining = args.people * group / GROUPS - waiting;
        let joins = send(&target, Method::POST, &format!("{room}/tokens"), joining).await?;
        waiting += joining;
        let polls = send(&target, Method::GET, &room, waiting).await?;
        let memory = usage::memory_bytes(pid).map_or("–".into(), |[bytes, _]| format!("{} MB", bytes / 1_000_000));
        let entries = joins.log_index.max(polls.log_index).saturating_sub(first_index);
        let [joins, polls] = [joins, polls].map(|served| format!("{:.0}", served.per_s));
        rows.push([waiting.to_string(), joins, polls, memory, entries.to_string()]);
    }
    cluster.stop_all();
    Ok(rows)
}

/// Publishes a show whose sale has not begun, with a waiting room. Returns the room's path.
async fn open_room(client: &Client) -> Result<String, Failure> {
    let organiser = client.account("organiser@holdfast.example", "bench-password", 0).await?;
    let show = json!({
        "name": "Festival", "venue": "Field", "timeZone": "UTC", "currency": "USD",
        "startsAt": "2099-06-01T19:00:00Z", "saleStartsAt": "2099-01-01T10:00:00Z",
    });
    let show = format!("/api/shows/{}", id_of(&post(client, &organiser, "/api/shows", Some(show)).await?));
    let category = json!({ "name": "Standing", "price": "50.00", "capacity": 50_000 });
    post(client, &organiser, &format!("{show}/categories"), Some(category)).await?;
    post(client, &organiser, &format!("{show}/publish"), None).await?;
    let room = format!("{show}/room");
    client
        .send(ApiRequest::put(room.clone(), json!({ "mode": "anonymous" })).by(&organiser))
        .await?
        .expect(200, "the room")?;
    Ok(room)
}

/// Sends `count` requests without a body, all of which must succeed.
async fn send(target: &Target, method: Method, path: &str, count: u64) -> Result<Served, Failure> {
    let failed = |why: String| Failure::failed(format!("{method} {path}: {why}"));
    let connection = async |first: u64| {
        let mut sender = target.connect().await.map_err(|error| failed(error.to_string()))?;
        let mut log_index = 0;
        for _ in (first..count).step_by(CONNECTIONS as usize) {
            let request = Request::builder().method(&method).uri(path).header(HOST, &target.host);
            let request = request.body(Full::<Bytes>::default()).expect("the path comes from our own node");
            let response = exchange(&mut sender, request).await.map_err(|error| failed(error.to_string()))?;
            if !response.status.is_success() {
                return Err(failed(format!("{} {}", response.status, error_code(&response))));
            }
            let index = response.headers.get("log-index").and_then(|value| value.to_str().ok()?.parse().ok());
            log_index = index.ok_or_else(|| failed("the response has no log index".into()))?;
        }
        Ok::<u64, Failure>(log_index)
    };
    let begun = Instant::now();
    let indexes = try_join_all((0..CONNECTIONS.min(count)).map(connection)).await?;
    let per_s = count as f64 / begun.elapsed().as_secs_f64();
    Ok(Served { per_s, log_index: indexes.into_iter().max().unwrap_or(0) })
}
