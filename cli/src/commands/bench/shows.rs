//! `holdfast bench shows`: what best available and the shop's pages cost a node, in a small hall and in a stadium.
//!
//! The figures are the node's CPU time divided by the number of requests, so they depend little on other load.

use std::path::Path;

use clap::Args;
use comfy_table::{CellAlignment, Table, presets};
use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_ledger::limits::LOCKS_PER_USER_MAX;
use holdfast_measure::usage;
use serde_json::{Value, json};

use super::prepare::{TIMEOUT, create_tickets, in_temp_dir, sign_up_users};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::policy::PolicyChange;
use crate::testbed::sale::Seller;
use crate::testbed::shows::{id_of, post};

const HALL_SEATS: u32 = 500;
const ROW_SEATS: u32 = 100;
/// The party size with which the stadium is filled.
const PARTY: u32 = 10;
const REQUESTS_IN_FLIGHT: usize = 16;

/// Measure the CPU time of best available and of the shop's pages, on one node of its own (Linux)
#[derive(Debug, Args)]
pub struct ShowsArgs {
    /// Seats of the stadium, nine tenths of which are taken first
    #[arg(long, default_value_t = 80_000, value_name = "N", value_parser = clap::value_parser!(u32).range(1_000..=200_000))]
    seats: u32,
    /// Shows that the front page lists
    #[arg(long, default_value_t = 10_000, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    shows: u32,
}

pub async fn run(args: ShowsArgs) -> Result<(), Failure> {
    let rows = in_temp_dir(async |dir: &Path| measure(&args, dir).await).await?;
    let mut table = Table::new();
    table.load_style(presets::ASCII_MARKDOWN).set_header(["request", "node's CPU time"]);
    table.add_rows(rows.into_iter().map(|(what, cpu_us)| [what, format!("{cpu_us} µs")]));
    table.column_iter_mut().skip(1).for_each(|column| column.set_cell_alignment(CellAlignment::Right));
    say!("{table}");
    Ok(())
}

/// A node, and the accounts that send it requests.
struct Bench {
    client: Client,
    pid: u32,
    seller: Seller,
    buyers: Vec<Account>,
}

async fn measure(args: &ShowsArgs, dir: &Path) -> Result<Vec<(String, u64)>, Failure> {
    let program = std::env::current_exe().map_err(|error| Failure::cannot_start(format!("own program: {error}")))?;
    let mut cluster = Cluster::start(Plan { program, dir: dir.to_path_buf(), nodes: 1, flags: Vec::new() }).await?;
    PolicyChange::raise_locks_here(&cluster, LOCKS_PER_USER_MAX).await?;
    let client = Client::new(&cluster.urls(), TIMEOUT)?;
    let (seats, requests) = (args.seats / ROW_SEATS * ROW_SEATS, args.seats as usize / 40);
    let bench = Bench {
        pid: cluster.members[0].pid().expect("the node has started"),
        seller: Seller::sign_up(&client, "organiser@holdfast.example", "bench-password").await?,
        buyers: sign_up_users(&client, u64::from(2 * seats / LOCKS_PER_USER_MAX), "shows").await?,
        client,
    };
    say_aside!("preparing {seats} seats and {} shows …", args.shows);
    let (hall, stadium) = (bench.publish("Hall", HALL_SEATS).await?, bench.publish("Stadium", seats).await?);
    bench.list_open_shows(args.shows).await?;
    let loose = create_tickets(&bench.client, requests as u64, "shows").await?;
    let best =
        |quantity: u32| ApiRequest::post(format!("/api/shows/{stadium}/orders"), json!({ "quantity": quantity }));
    bench.cpu_us((seats / 10 * 9 / PARTY) as usize, |at| best(PARTY).by(bench.buyer(at))).await?;

    let by_id = |at: usize| ApiRequest::post("/api/orders", json!({ "ticketId": loose[at] })).by(bench.buyer(at));
    let page = async |path: String| bench.cpu_us(requests, |_| ApiRequest::get(path.clone())).await;
    let rows = vec![
        ("lock by id".into(), bench.cpu_us(requests, by_id).await?),
        (
            format!("best available of {seats} seats, nine tenths taken"),
            bench.cpu_us(requests, |at| best(1).by(bench.buyer(at))).await?,
        ),
        (format!("page of a show with {HALL_SEATS} seats"), page(format!("/shows/{hall}")).await?),
        (format!("page of a show with {seats} seats"), page(format!("/shows/{stadium}")).await?),
        (format!("front page with {} shows", args.shows), page("/".into()).await?),
    ];
    cluster.stop_all();
    Ok(rows)
}

impl Bench {
    fn buyer(&self, request: usize) -> &Account {
        &self.buyers[request % self.buyers.len()]
    }

    /// Puts a seated show on sale, and returns its id.
    async fn publish(&self, name: &str, seats: u32) -> Result<String, Failure> {
        let send = async |path: &str, body: Option<Value>| post(&self.client, &self.seller.account, path, body).await;
        let show = json!({
            "name": name, "venue": name, "timeZone": "UTC", "startsAt": "2099-06-01T19:00:00Z", "currency": "USD",
            "ticketsPerBuyerMax": LOCKS_PER_USER_MAX,
        });
        let id = id_of(&send("/api/shows", Some(show)).await?);
        let category = json!({ "name": "Seats", "price": "50.00" });
        let category = id_of(&send(&format!("/api/shows/{id}/categories"), Some(category)).await?);
        let labels: Vec<String> = (1..=ROW_SEATS).map(|seat| seat.to_string()).collect();
        let segment = |row: u32| json!({ "categoryId": category, "section": (row / 20 + 1).to_string(), "row": (row % 20 + 1).to_string(), "seats": labels });
        for segments in (0..seats / ROW_SEATS).map(segment).collect::<Vec<_>>().chunks(10) {
            send(&format!("/api/shows/{id}/seats"), Some(json!({ "segments": segments }))).await?;
        }
        send(&format!("/api/shows/{id}/publish"), None).await?;
        Ok(id)
    }

    /// Lists one ticket for each of `count` shows.
    async fn list_open_shows(&self, count: u32) -> Result<(), Failure> {
        let ticket = |at: u32| json!({ "title": "Entry", "price": "20.00", "eventName": format!("Concert {at}"), "venue": "Club", "startsAt": "2099-07-01T19:00:00Z" });
        self.seller.create(&(0..count).map(ticket).collect::<Vec<_>>()).await.map(drop)
    }

    /// Sends `count` requests that must succeed, and returns the node's CPU time for each, in microseconds.
    async fn cpu_us<'a>(&'a self, count: usize, request: impl Fn(usize) -> ApiRequest<'a>) -> Result<u64, Failure> {
        let unknown = || Failure::cannot_start(format!("/proc/{}/stat cannot be read", self.pid));
        let cpu_us = || usage::cpu_us(self.pid).ok_or_else(unknown);
        let before = cpu_us()?;
        let sent = stream::iter(0..count).map(|at| self.client.send(request(at))).buffer_unordered(REQUESTS_IN_FLIGHT);
        let check = async |reply: crate::client::Reply| match reply.status {
            200 | 201 => Ok(()),
            _ => Err(Failure::failed(reply.complaint())),
        };
        sent.map_err(Failure::from).try_for_each(check).await?;
        Ok((cpu_us()? - before) / count as u64)
    }
}
