//! `holdfast demo`: three nodes, a broker and both services, a sale, and the leader killed in the middle of it.
//!
//! Every number in the table was observed by a client, or read afterwards from the API, the broker, the sandbox
//! provider and the emails. None comes from inside a node.

mod report;
mod setup;
mod shows;

use std::io::IsTerminal;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use clap::Args;
use holdfast_ledger::money::Currency;
use indicatif::{ProgressBar, ProgressStyle};
use rand::RngExt;
use rand::seq::IndexedRandom;
use serde_json::json;
use tokio::task::JoinSet;

use crate::client::{ApiRequest, Client};
use crate::failure::Failure;
use crate::stop;
use crate::testbed::cluster::{Cluster, Plan};
use crate::testbed::money;
use crate::testbed::sale::{Attempt, Buyer, Offer, Purchase, Seller, Tally, audit};
use report::Report;
use setup::Demo;

/// Number of the demonstration's nodes.
const NODES: usize = 3;
/// How long a client retries a request before it gives up.
const RETRY_TIMEOUT: Duration = Duration::from_secs(30);
/// Maximum number of sign-ups in progress at once.
const SIGN_UPS_MAX: usize = 8;
/// Timeout for the whole sale.
const SALE_TIMEOUT: Duration = Duration::from_secs(300);
/// Number of tickets in the list that buyers look at. A shorter list leads to more races.
const SHELF: usize = 12;
/// Time that buyers need to decide, in milliseconds.
const THINK_MS: std::ops::Range<u64> = 20..150;
/// Interval between two price raises, in milliseconds.
const RAISE_MS: std::ops::Range<u64> = 30..120;

/// Timeout for charges, events and emails to arrive after the sale.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(120);
const PASSWORD: &str = "demo-password";
const SELLER: &str = "seller@demo.example";
const OPERATOR: &str = "operator@demo.example";

/// Sell tickets on three local nodes, kill the leader meanwhile, and check that each ticket is sold once
///
/// If the output is a terminal, everything stays up for inspection until Ctrl-C.
#[derive(Debug, Args)]
pub struct DemoArgs {
    /// Stop after the table, also on a terminal
    #[arg(long, conflicts_with = "stay")]
    pub once: bool,
    /// Stay up after the table, also without a terminal
    #[arg(long)]
    pub stay: bool,
    /// Number of racing buyers
    #[arg(long, value_name = "N", default_value_t = 36, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    pub buyers: u32,
    /// Number of tickets on sale
    #[arg(long, value_name = "N", default_value_t = 300, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    pub tickets: u32,
    /// Directory for the nodes' data, which is kept; default: a temporary directory, removed at the end
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
}

/// Runs the demonstration until its table is printed, and then, unless `--once`, until it is stopped.
pub async fn run(args: DemoArgs) -> Result<(), Failure> {
    let program = std::env::current_exe().map_err(|error| Failure::cannot_start(format!("own program: {error}")))?;
    let (dir, temporary) = match &args.data {
        Some(dir) => (dir.clone(), false),
        None => (std::env::temp_dir().join(format!("holdfast-demo-{}", std::process::id())), true),
    };
    let mut stopped = std::pin::pin!(stop::requested());
    let plan = Plan { program, dir: dir.clone(), nodes: NODES, flags: Vec::new() };
    let outcome = tokio::select! {
        biased;
        () = &mut stopped => Ok(None),
        outcome = demonstrate(&args, plan) => outcome.map(Some),
    };
    let stays = args.stay || (!args.once && std::io::stdout().is_terminal());
    let result = match outcome {
        Ok(Some((report, demo))) => {
            report.print();
            if report.holds() && stays {
                demo.print_urls();
                stopped.await;
            }
            demo.stop();
            report.verdict()
        }
        Ok(None) => Ok(()),
        Err(failure) => Err(failure),
    };
    match &result {
        Ok(()) if temporary => drop(std::fs::remove_dir_all(&dir)),
        Ok(()) => {}
        Err(_) => say_aside!("The nodes' data and logs are in {}", dir.display()),
    }
    result
}

/// The shared state of the tasks of a running sale.
struct Sale {
    client: Client,
    tally: Tally,
    over: AtomicBool,
    tickets: u64,
}

async fn demonstrate(args: &DemoArgs, plan: Plan) -> Result<(Report, Demo), Failure> {
    say!("Starting {NODES} nodes, a broker, a sandbox payment provider, payments and notifications on loopback …");
    let mut demo = Demo::start(plan).await?;
    let client = Client::new(&demo.deployment.cluster.urls(), RETRY_TIMEOUT)?;
    open_office(&client, &demo).await?;
    say!("Signing up a seller and {} buyers, putting {} tickets on sale …", args.buyers, args.tickets);
    let seller = open_sale(&client, args.tickets).await?;
    let buyers = sign_up_buyers(&client, args.buyers).await?;

    let sale = Arc::new(Sale {
        client: client.clone(),
        tally: Tally::default(),
        over: AtomicBool::new(false),
        tickets: u64::from(args.tickets),
    });
    let started = Instant::now();
    let mut racing = JoinSet::new();
    for buyer in buyers {
        racing.spawn(race(sale.clone(), buyer));
    }
    let raising = tokio::spawn(raise_prices(sale.clone(), seller));
    let progress = tokio::spawn(show_progress(sale.clone()));
    let fail_over = kill_leader_half_way(&mut demo.deployment.cluster, &sale).await;

    let mut buyers = Vec::new();
    while let Some(joined) = racing.join_next().await {
        buyers.push(joined.map_err(|error| Failure::failed(format!("a buyer's task: {error}")))??);
    }
    sale.over.store(true, Ordering::Relaxed);
    let _ = progress.await;
    raising.await.map_err(|error| Failure::failed(format!("the seller's task: {error}")))??;
    let took = started.elapsed();
    let fail_over = fail_over?;
    demo.deployment.cluster.wait_for_voters().await?;

    say!("Reading every order, payment, charge, event and email again …");
    let settled = demo.wait_until_idle(SETTLE_TIMEOUT).await?;
    let audit = audit(&client, &buyers, &settled.charges).await?;
    say!("Selling a seated and a standing show to guests …");
    shows::sell(&client).await?.iter().for_each(|line| say!("{line}"));
    let report = Report::new(&sale.tally, (args.tickets, args.buyers), audit, settled, fail_over, took);
    Ok((report, demo))
}

/// Signs up a user with the rights of an operator.
async fn open_office(client: &Client, demo: &Demo) -> Result<(), Failure> {
    let operator = client.account(OPERATOR, PASSWORD, 0).await?;
    let token = demo.deployment.cluster.operator_token().await?;
    let request = ApiRequest::post("/api/users/claim-operator", json!({ "token": token })).by(&operator);
    client.send(request).await?.expect(200, "the operator's token").map(|_| ())
}

async fn open_sale(client: &Client, tickets: u32) -> Result<Seller, Failure> {
    let seller = Seller::sign_up(client, SELLER, PASSWORD).await?;
    let mut rng = rand::rng();
    let bodies: Vec<_> = (1..=tickets)
        .map(|number| {
            let price_minor = rng.random_range(2_000..20_000);
            let price = money::price(price_minor, Currency::USD);
            json!({ "title": format!("Opening night, seat {number}"), "price": price, "externalId": format!("seat-{number}") })
        })
        .collect();
    seller.create(&bodies).await?;
    Ok(seller)
}

async fn sign_up_buyers(client: &Client, count: u32) -> Result<Vec<Buyer>, Failure> {
    let mut buyers = Vec::with_capacity(count as usize);
    let mut signing_up = JoinSet::new();
    for number in 0..count as usize {
        // Hashing a password is slow on purpose. Further sign-ups would only wait.
        if signing_up.len() >= SIGN_UPS_MAX
            && let Some(joined) = signing_up.join_next().await
        {
            buyers.push(joined.map_err(|error| Failure::failed(format!("a sign-up's task: {error}")))??);
        }
        let client = client.clone();
        signing_up.spawn(async move {
            Buyer::sign_up(&client, number, &format!("buyer-{number}@demo.example"), PASSWORD).await
        });
    }
    for signed_up in signing_up.join_all().await {
        buyers.push(signed_up?);
    }
    Ok(buyers)
}

/// Runs one buyer: look, think, try to buy, until nothing is left.
async fn race(sale: Arc<Sale>, mut buyer: Buyer) -> Result<(Buyer, Vec<Purchase>), Failure> {
    let mut purchases = Vec::new();
    let started = Instant::now();
    loop {
        if started.elapsed() > SALE_TIMEOUT {
            return Err(Failure::failed(format!("the sale was not over after {SALE_TIMEOUT:?}")));
        }
        let Some(offer) = pick(&sale.client).await? else {
            // Other buyers' locks may still end unpaid. The sale is over when as many tickets are sold as there were.
            if Tally::read(&sale.tally.bought) >= sale.tickets {
                return Ok((buyer, purchases));
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
            continue;
        };
        tokio::time::sleep(Duration::from_millis(rand::random_range(THINK_MS))).await;
        if let Attempt::Bought(purchase) = buyer.buy(&offer, &sale.tally).await? {
            purchases.push(purchase);
        }
    }
}

/// Returns a random ticket from the front of the list; `None` if nothing is on sale.
async fn pick(client: &Client) -> Result<Option<Offer>, Failure> {
    let node = rand::random_range(0..client.nodes());
    let reply = client.send(ApiRequest::get(format!("/api/tickets?limit={SHELF}&consistency=stale")).at(node)).await?;
    let body = reply.expect(200, "tickets")?;
    body.as_array().and_then(|shelf| shelf.choose(&mut rand::rng())).map(Offer::parse).transpose()
}

/// Raises the prices of the tickets that buyers are looking at, one after the other.
async fn raise_prices(sale: Arc<Sale>, seller: Seller) -> Result<(), Failure> {
    while !sale.over.load(Ordering::Relaxed) {
        if let Some(offer) = pick(&sale.client).await? {
            let raised_minor = offer.price_minor + rand::random_range(1..500);
            let node = rand::random_range(0..sale.client.nodes());
            seller.edit(&offer, raised_minor, node, &sale.tally).await?;
        }
        tokio::time::sleep(Duration::from_millis(rand::random_range(RAISE_MS))).await;
    }
    Ok(())
}

/// The failover, as clients observe it.
#[derive(Debug, Clone, Copy)]
pub struct FailOver {
    /// Time from the kill until another node reported that it leads.
    pub without_leader: Duration,
    /// Number of tickets that were sold when the leader was killed.
    pub sold_before: u64,
}

/// Waits until half of the tickets are sold, kills the leader, and restarts it once another node leads.
async fn kill_leader_half_way(cluster: &mut Cluster, sale: &Sale) -> Result<FailOver, Failure> {
    let waiting = Instant::now();
    while Tally::read(&sale.tally.bought) < sale.tickets / 2 {
        if waiting.elapsed() > SALE_TIMEOUT {
            return Err(Failure::failed("half of the tickets were never sold"));
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    let leader = cluster.wait_for_leader().await?;
    let sold_before = Tally::read(&sale.tally.bought);
    cluster.kill(leader);
    let killed = Instant::now();
    let next = cluster.wait_for_leader().await?;
    let without_leader = killed.elapsed();
    say!(
        "Leader (node {}) killed with SIGKILL after {sold_before} sales; node {} leads after {} ms. Starting node {} again …",
        leader + 1,
        next + 1,
        without_leader.as_millis(),
        leader + 1
    );
    cluster.restart(leader)?;
    Ok(FailOver { without_leader, sold_before })
}

async fn show_progress(sale: Arc<Sale>) {
    let bar = ProgressBar::new(sale.tickets);
    let style = ProgressStyle::with_template("{bar:30} {pos}/{len} sold  {msg}").expect("the template is valid");
    bar.set_style(style);
    while !sale.over.load(Ordering::Relaxed) {
        let tally = &sale.tally;
        bar.set_position(Tally::read(&tally.bought));
        bar.set_message(format!(
            "lost races {}  rejected for price {}  price raises {}  retried {}",
            Tally::read(&tally.lost),
            Tally::read(&tally.price_changed),
            Tally::read(&tally.edits),
            Tally::read(&tally.resent)
        ));
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    bar.finish_and_clear();
}
