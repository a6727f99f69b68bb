//! `holdfast-bench orders`: what an order at a limited price costs, how long staff wait to find an order, and what
//! imported orders cost up to the door.
//!
//! The first two parts compare two cases in short alternating turns, so that a change of the machine's speed affects both alike.

mod door;
mod prices;
mod search;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use hyper::header::HeaderValue;
use serde_json::{Value, json};

use crate::Outcome;
use crate::http::Http;
use crate::machine::{WorkDir, output_of, processors, whole_path};

/// The turns of each case.
const ROUNDS: usize = 20;
/// The most tickets that the ledger lets one buyer hold.
const TICKETS_PER_BUYER_MAX: usize = 1_000;

/// Measure orders at a limited price, the search among a show's orders, their import and their scans (Linux)
#[derive(Debug, Args)]
pub struct OrdersArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Orders at each price, and of the larger show that is searched; the smaller one and the import have a tenth
    #[arg(long, default_value_t = 30_000, value_name = "N", value_parser = value_parser!(u32).range(500..=100_000))]
    orders: u32,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the tables between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

pub async fn run(mut args: OrdersArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench orders")).transpose()?;
    let version = output_of(&args.holdfast, &["--version"])?;
    let directory = WorkDir::make(&args.dir)?;
    let tables = directory.keep_logs_of(measure(&args, directory.path())).await?;
    let (processors, model) = processors();
    let text = format!("Measured with one node of {version} on {processors} CPUs ({model}).\n\n{tables}");
    println!("{text}");
    page.map_or(Ok(()), |page| Ok(page.put(&text)?))
}

async fn measure(args: &OrdersArgs, dir: &Path) -> Outcome<String> {
    let prices = prices::table(&args.holdfast, dir, args.orders as usize).await?;
    let search = search::table(&args.holdfast, dir, args.orders as usize).await?;
    let door = door::table(&args.holdfast, dir, args.orders as usize / 10).await?;
    Ok(format!("{prices}\n{search}\n{door}"))
}

/// Returns the two cases in the order in which they take their turns in a round.
fn turns(round: usize) -> [usize; 2] {
    [round % 2, (round + 1) % 2]
}

/// Sends a request that must succeed, and returns the body of its response. `null` stands for no body.
async fn post(http: &mut Http, path: &str, session: &HeaderValue, body: &Value) -> Outcome<Value> {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let reply = http.post(path, Some(session), body).await?;
    if !reply.status.is_success() {
        return Err(format!("{path}: {}", reply.summary()).into());
    }
    Ok(serde_json::from_slice(&reply.body).unwrap_or_default())
}

/// Publishes a show with `capacity` standing tickets, all of which may have an early-bird price. Returns its path.
async fn publish(node: SocketAddr, organiser: &HeaderValue, name: &str, capacity: usize) -> Outcome<String> {
    let mut http = Http::open(node).await?;
    let show = json!({
        "name": name, "venue": name, "timeZone": "UTC", "startsAt": "2099-06-01T19:00:00Z", "currency": "USD",
        "ticketsPerBuyerMax": TICKETS_PER_BUYER_MAX,
    });
    let show = post(&mut http, "/api/shows", organiser, &show).await?;
    let path = format!("/api/shows/{}", show["id"].as_str().unwrap_or_default());
    let early = json!({ "name": "Early bird", "price": 40, "limit": capacity, "until": "2099-01-01T00:00:00Z" });
    let category = json!({ "name": "Floor", "price": 50, "capacity": capacity, "prices": [early] });
    post(&mut http, &format!("{path}/categories"), organiser, &category).await?;
    post(&mut http, &format!("{path}/publish"), organiser, &Value::Null).await?;
    Ok(path)
}
