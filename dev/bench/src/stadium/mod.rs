//! `holdfast-bench stadium`: an approved organiser's server sells a stadium by holds, as `INVENTORY.md` shows.
//!
//! It has one key and one address, and no limit is changed. The run fails if a limit rejects a request, if a seat stays
//! unsold or is sold twice, or if a copy of the orders differs from the ledger.

mod mirror;
mod sale;
mod server;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use holdfast_measure::process::Guarded;
use hyper::Method;
use hyper::header::HeaderValue;
use serde_json::json;
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tokio::time::sleep;

use self::mirror::{EVENT_TYPES, Mirror};
use self::sale::Sale;
use self::server::Server;
use crate::Outcome;
use crate::http::Http;
use crate::machine::{WorkDir, free_ports, output_of, processors, whole_path};
use crate::report::cells::grouped;
use crate::systems::holdfast::{HoldfastCluster, PASSWORD};
use crate::systems::show;
use crate::work::{ROW_SEATS, Work};

const NODES: usize = 3;
const CONNECTIONS: usize = 32;
const LEADERS_KILLED: usize = 2;
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The timeout for the sale, and for each copy after it.
const TIMEOUT: Duration = Duration::from_secs(900);

/// Sell a stadium by holds on three nodes, with the default limits, while the leader is killed twice
#[derive(Debug, Args)]
pub struct StadiumArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// The program `nats-server`
    #[arg(long, value_name = "FILE")]
    nats_server: PathBuf,
    /// Seats of the show, rounded up to whole rows
    #[arg(long, default_value_t = 60_000, value_name = "N", value_parser = value_parser!(u32).range(600..=200_000))]
    seats: u32,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

pub async fn run(mut args: StadiumArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    args.nats_server = whole_path("--nats-server", &args.nats_server)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench stadium")).transpose()?;
    let dir = WorkDir::make(&args.dir)?;
    let row = dir.keep_logs_of(measure(&args, dir.path())).await?;
    let (cpus, model) = processors();
    let table = format!(
        "Measured with {} on {cpus} CPUs ({model}).\n\n\
         | seats | orders | sold out after | copy by cursor checked after | copy by webhooks checked after |\n\
         |---|---|---|---|---|\n{row}\n",
        output_of(&args.holdfast, &["--version"])?
    );
    println!("{table}");
    page.map_or(Ok(()), |page| Ok(page.put(&table)?))
}

/// Returns the row of the table.
async fn measure(args: &StadiumArgs, dir: &Path) -> Outcome<String> {
    let (_broker, nats) = start_broker(args, dir).await?;
    let flags = ["--payments", "none", "--trusted-proxies", "127.0.0.1", "--nats", &nats];
    let mut cluster = HoldfastCluster::start_with(&args.holdfast, &dir.join("nodes"), NODES, &flags).await?;
    let organiser = cluster.new_seller().await?;
    cluster.approve(&organiser).await?;
    let seats = (args.seats as usize).next_multiple_of(ROW_SEATS);
    let show = format!("/api/shows/{}", show::publish(cluster.address(0), &organiser, Work::Adjacent, seats).await?);
    let receiver = TcpListener::bind("127.0.0.1:0").await?;
    let token = register_server(&cluster, &organiser, &receiver).await?;
    let _notifications = start_notifications(args, dir, &cluster, &nats).await?;

    let connect =
        |first: usize| Server::new((first..first + NODES).map(|node| cluster.address(node)).collect(), &token);
    let (by_cursor, by_webhooks) = (Mirror::default(), Mirror::default());
    let mut followers = JoinSet::new();
    followers.spawn(by_cursor.clone().follow(connect(0)?));
    followers.spawn(by_webhooks.clone().receive(receiver));
    let mut reader = connect(0)?;
    let servers = (0..CONNECTIONS).map(connect).collect::<Outcome<_>>()?;

    let sale = Arc::new(Sale { show, ..Sale::default() });
    let began = Instant::now();
    sell_out(&mut cluster, &sale, servers, seats).await?;
    let elapsed = || format!(" {:.1} s |", began.elapsed().as_secs_f64());
    let mut row = format!("| {} | {} |{}", grouped(seats as f64), grouped(sale.orders.load(Relaxed) as f64), elapsed());
    let ledger = Mirror::load(&mut reader, &sale.show).await?;
    let (confirmed, sold) = (sale.sold.load(Relaxed), ledger.seats());
    if confirmed != seats || sold != seats {
        return Err(format!("of {seats} seats, {confirmed} were confirmed, and the ledger has sold {sold}").into());
    }
    for (name, copy) in [("the cursor", by_cursor), ("webhooks", by_webhooks)] {
        let deadline = Instant::now() + TIMEOUT;
        while !copy.equals(&ledger) {
            followers.try_join_next().transpose()?.transpose()?;
            if Instant::now() > deadline {
                return Err(format!("the copy that is kept by {name} differs from the ledger").into());
            }
            sleep(mirror::POLL_INTERVAL).await;
        }
        row += &elapsed();
    }
    Ok(row)
}

/// Runs the sale, and kills the leader after each of its first thirds.
async fn sell_out(cluster: &mut HoldfastCluster, sale: &Arc<Sale>, servers: Vec<Server>, seats: usize) -> Outcome<()> {
    let part = seats / (LEADERS_KILLED + 1);
    let deadline = Instant::now() + TIMEOUT;
    sale.pause_at.store(part + part / 2, Relaxed);
    let mut selling: JoinSet<_> = servers.into_iter().map(|server| sale.clone().sell(server)).collect();
    let mut killed = 0;
    while !selling.is_empty() {
        let sold = sale.sold.load(Relaxed);
        if killed < LEADERS_KILLED
            && sold >= (killed + 1) * part
            && let Some(leader) = leader(cluster).await?
        {
            eprintln!("{sold} seats are sold, and the leader is killed …");
            killed += 1;
            sale.pause_at.fetch_add(part, Relaxed);
            cluster.restart(leader).await?;
        }
        if Instant::now() > deadline {
            return Err(format!("only {sold} seats were sold in {TIMEOUT:?}").into());
        }
        match selling.try_join_next() {
            Some(ended) => ended??,
            None => sleep(sale::POLL_INTERVAL).await,
        }
    }
    Ok(())
}

async fn leader(cluster: &HoldfastCluster) -> Outcome<Option<usize>> {
    for node in 0..NODES {
        if cluster.leads(node).await? {
            return Ok(Some(node));
        }
    }
    Ok(None)
}

/// Adds the server's webhook, and returns its API key.
async fn register_server(
    cluster: &HoldfastCluster,
    organiser: &HeaderValue,
    receiver: &TcpListener,
) -> Outcome<String> {
    let mut http = Http::open(cluster.address(0)).await?;
    let webhook = json!({ "url": format!("http://{}/", receiver.local_addr()?), "eventTypes": EVENT_TYPES });
    http.call(Method::POST, "/api/organisers/me/webhooks", organiser, webhook).await?;
    let key = json!({ "name": "Server", "scopes": ["sell"], "password": PASSWORD });
    let key = http.call(Method::POST, "/api/users/me/keys", organiser, key).await?;
    Ok(key["token"].as_str().ok_or("a key without a token")?.into())
}

/// Returns the broker's process and its URL.
async fn start_broker(args: &StadiumArgs, dir: &Path) -> Outcome<(Guarded, String)> {
    let [port] = free_ports()?;
    let flags = ["-js", "-a", "127.0.0.1", "-p", &port.to_string(), "-sd", &dir.join("nats").display().to_string()];
    let mut broker = Guarded::start(&args.holdfast, &args.nats_server, flags, &[], &dir.join("nats.log"))?;
    broker.wait_for_line("Server is ready", START_TIMEOUT).await?;
    Ok((broker, format!("nats://127.0.0.1:{port}")))
}

async fn start_notifications(
    args: &StadiumArgs,
    dir: &Path,
    cluster: &HoldfastCluster,
    nats: &str,
) -> Outcome<Guarded> {
    let [key, outbox] = ["notifications.key", "emails"].map(|name| dir.join(name).display().to_string());
    let operator = cluster.operator(0).to_string();
    output_of(&args.holdfast, &["keys", "service", "notifications", "--key", &key, "--operator", &operator])?;
    let api = (0..NODES).map(|node| format!("http://{}", cluster.address(node))).collect::<Vec<_>>().join(",");
    let flags = ["notifications", "--api", &api, "--nats", nats, "--key", &key, "--outbox", &outbox, "--allow-private"];
    let mut service = Guarded::start(&args.holdfast, &args.holdfast, flags, &[], &dir.join("notifications.log"))?;
    service.wait_for_line("ready", START_TIMEOUT).await?;
    Ok(service)
}
