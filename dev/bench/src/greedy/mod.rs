//! `holdfast-bench greedy`: what one address that uses every route as hard as the limits allow costs other buyers.
//!
//! Buyers keep one node busy all the time, each purchase from a new address. Short rounds with and without the greedy
//! address alternate, so that a change of the machine's speed affects both alike. The address saves up its share during
//! the rounds without it, so it costs more here than it would in a long run.

mod requests;
mod visitor;

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use clap::{Args, value_parser};
use holdfast_measure::page::Page;
use hyper::Method;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout_at};

use self::requests::Call;
use self::visitor::Visitor;
use crate::Outcome;
use crate::machine::{WorkDir, output_of, processors, whole_path};
use crate::systems::holdfast::HoldfastCluster;

/// The node trusts the addresses that this program names, and hashes passwords at their default cost.
const FLAGS: [&str; 6] = ["--trusted-proxies", "127.0.0.1", "--password-memory-kib", "19456", "--password-passes", "2"];
const GREEDY: Ipv4Addr = Ipv4Addr::new(192, 0, 2, 1);
/// The default limit of one address.
const REQUESTS_PER_S: u32 = 100;
const BUYERS: usize = 32;
/// The unmeasured time after a round with the greedy address, in which its last jobs end.
const DRAIN: Duration = Duration::from_secs(1);
const SERVED_TIMEOUT: Duration = Duration::from_secs(120);

/// Measure how much one address that uses all its limits slows other buyers
#[derive(Debug, Args)]
pub struct GreedyArgs {
    /// The program `holdfast`
    #[arg(long, value_name = "FILE")]
    holdfast: PathBuf,
    /// Rounds with the greedy address, and as many without it
    #[arg(long, default_value_t = 12, value_name = "N", value_parser = value_parser!(u32).range(1..=50))]
    rounds: u32,
    /// Length of a round
    #[arg(long, default_value_t = 5, value_name = "N", value_parser = value_parser!(u64).range(1..=60))]
    seconds: u64,
    /// Directory for the data, on a disk; it is removed afterwards
    #[arg(long, default_value = "/var/tmp", value_name = "DIR")]
    dir: PathBuf,
    /// Put the table between the markers of this page
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

/// The purchases of all buyers so far.
#[derive(Default)]
struct Purchases {
    begun: AtomicU32,
    done: AtomicU32,
    failed: AtomicU32,
}

#[derive(Default)]
struct Results {
    /// Purchases a second in each round.
    alone: Vec<f64>,
    beside: Vec<f64>,
    failed: u32,
    /// The responses to the greedy address, by status.
    statuses: BTreeMap<u16, u32>,
    kinds: usize,
}

pub async fn run(mut args: GreedyArgs) -> Outcome<()> {
    args.holdfast = whole_path("--holdfast", &args.holdfast)?;
    let page = args.write.as_deref().map(|path| Page::open(path, "holdfast-bench greedy")).transpose()?;
    let version = output_of(&args.holdfast, &["--version"])?;
    let directory = WorkDir::make(&args.dir)?;
    let text = table(&args, &version, &directory.keep_logs_of(measure(&args, directory.path())).await?);
    println!("{text}");
    page.map_or(Ok(()), |page| Ok(page.put(&text)?))
}

async fn measure(args: &GreedyArgs, dir: &Path) -> Outcome<Results> {
    let cluster = HoldfastCluster::start_with(&args.holdfast, &dir.join("greedy"), 1, &FLAGS).await?;
    let node = cluster.address(0);
    let (show, lanes) = requests::prepare(node).await?;
    let (purchases, mut buyers) = (Arc::new(Purchases::default()), JoinSet::new());
    for _ in 0..BUYERS {
        buyers.spawn(buy(node, show.clone(), purchases.clone()));
    }
    let round = async || {
        let (began, before) = (Instant::now(), purchases.done.load(Ordering::Relaxed));
        sleep(Duration::from_secs(args.seconds)).await;
        f64::from(purchases.done.load(Ordering::Relaxed) - before) / began.elapsed().as_secs_f64()
    };
    let mut results = Results { kinds: lanes.iter().map(|calls| calls.len()).sum(), ..Results::default() };
    let (responded, mut responses) = mpsc::unbounded_channel();
    let period = Duration::from_secs(1) * lanes.len() as u32 / REQUESTS_PER_S;
    // The first pair of rounds warms the node up.
    for number in 0..=args.rounds {
        let alone = round().await;
        let mut greedy = JoinSet::new();
        for calls in &lanes {
            greedy.spawn(repeat(node, calls.clone(), period, responded.clone()));
        }
        let beside = round().await;
        // On a slow machine, the warm-up goes on until the greedy address has been served.
        let deadline = Instant::now() + SERVED_TIMEOUT;
        while !results.statuses.contains_key(&200) {
            let status = timeout_at(deadline, responses.recv()).await.ok().flatten();
            *results.statuses.entry(status.ok_or("no request of the greedy address succeeded")?).or_default() += 1;
        }
        if let Some(ended) = buyers.try_join_next().or_else(|| greedy.try_join_next()) {
            ended??;
        }
        greedy.shutdown().await;
        sleep(DRAIN).await;
        eprintln!("round {number}: {alone:.0} purchases a second without the greedy address, {beside:.0} with it");
        results.alone.extend((number > 0).then_some(alone));
        results.beside.extend((number > 0).then_some(beside));
    }
    while let Ok(status) = responses.try_recv() {
        *results.statuses.entry(status).or_default() += 1;
    }
    results.failed = purchases.failed.load(Ordering::Relaxed);
    buyers.shutdown().await;
    Ok(results)
}

/// Buys one ticket after the other, each as a new guest at a new address.
async fn buy(node: SocketAddr, show: String, purchases: Arc<Purchases>) -> Outcome<()> {
    let mut visitor = Visitor::open(node).await?;
    loop {
        let number = purchases.begun.fetch_add(1, Ordering::Relaxed);
        visitor.arrive_from(Ipv4Addr::from_bits(0x0a00_0000 + number));
        let counter = match purchase(&mut visitor, &show, number).await {
            Ok(()) => &purchases.done,
            Err(error) if visitor.is_closed() => return Err(error),
            Err(_) => &purchases.failed,
        };
        counter.fetch_add(1, Ordering::Relaxed);
    }
}

async fn purchase(visitor: &mut Visitor, show: &str, number: u32) -> Outcome<()> {
    visitor.json(Method::GET, show, Value::Null).await?;
    visitor.json(Method::POST, "/api/users/guest", Value::Null).await?;
    let order = visitor.json(Method::POST, &format!("{show}/orders"), json!({"quantity": 1})).await?;
    let payment =
        json!({"orderId": order["id"], "token": "tok_visa", "email": format!("buyer-{number}@bench.example")});
    visitor.json(Method::POST, "/api/payments", payment).await.map(drop)
}

/// Sends the calls of one lane from the greedy address, whatever the responses are.
async fn repeat(
    node: SocketAddr,
    calls: Arc<[Call]>,
    period: Duration,
    responded: mpsc::UnboundedSender<u16>,
) -> Outcome<()> {
    let (mut visitor, mut ticks) = (Visitor::open(node).await?, interval(period));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for call in calls.iter().cycle().skip(rand::random_range(0..calls.len())) {
        ticks.tick().await;
        visitor.arrive_from(GREEDY);
        match visitor.send(call).await {
            Ok(reply) => responded.send(reply.status.as_u16())?,
            // The node closes a connection whose body it does not read.
            Err(_) => visitor = Visitor::open(node).await?,
        }
    }
    Ok(())
}

fn table(args: &GreedyArgs, version: &str, results: &Results) -> String {
    let mean = |rates: &[f64]| rates.iter().sum::<f64>() / rates.len() as f64;
    let rate = |rates: &[f64]| {
        let (low, high) = rates.iter().fold((f64::MAX, 0.0), |(low, high), rate| (rate.min(low), rate.max(high)));
        format!("{:.0} ({low:.0} to {high:.0})", mean(rates))
    };
    let statuses: Vec<String> = results.statuses.iter().map(|(status, count)| format!("{count} × {status}")).collect();
    let (processors, model) = processors();
    format!(
        "Measured with one node of {version} on {processors} CPUs ({model}), in {} rounds of {} s each.\n\n\
         | what | figure |\n|---|---|\n\
         | purchases a second without the greedy address | {} |\n\
         | purchases a second with it | {} |\n\
         | loss | {:.1} % |\n\
         | failed purchases | {} |\n\
         | responses to its {} kinds of requests | {} |\n",
        args.rounds,
        args.seconds,
        rate(&results.alone),
        rate(&results.beside),
        100.0 * (1.0 - mean(&results.beside) / mean(&results.alone)),
        results.failed,
        results.kinds,
        statuses.join(", "),
    )
}
