//! The common parts of the process tests: the built binary, clusters of it, and load on them.

pub mod browser;
mod directory;
pub mod follower;
pub mod gate;
pub mod mail;
pub mod methods;
pub mod people;
pub mod postfix;
pub mod race;
pub mod s3;
pub mod shop;
pub mod small_disk;
pub mod stand_in;
pub mod stripe;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use holdfast_cli::client::Client;
use holdfast_cli::failure::Failure;
use holdfast_cli::testbed::cluster::{Cluster, Plan};
use holdfast_cli::testbed::sale::{Attempt, Buyer, Offer, OrderView, Purchase, Seller, Tally, audit};
use holdfast_cli::testbed::{money, tools};
use holdfast_events::wire::types::OrderStatus;
use holdfast_ledger::money::Currency;
pub use holdfast_measure::wait::{WAIT, until};
use serde_json::json;
use tokio::task::JoinSet;

pub use self::directory::TestDir;

/// Time for which clients retry a request: longer than a node takes to come back.
pub const TIMEOUT: Duration = Duration::from_secs(90);
const PRICE_MINOR: u64 = 19_99;
/// Maximum number of orders of one buyer that are read.
const TICKETS_MAX: usize = 100_000;

/// Returns the binary that is tested: the one that `HOLDFAST_TESTED` names, or else that of the profile `dev`.
pub fn program() -> PathBuf {
    std::env::var_os("HOLDFAST_TESTED").map_or_else(built_program, PathBuf::from)
}

/// Returns the `holdfast` binary of the profile `dev`. Cargo builds it with the tests of the whole workspace.
fn built_program() -> PathBuf {
    let program = Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("debug").join("holdfast");
    assert!(program.exists(), "{} is not built: run the tests with --workspace", program.display());
    program
}

/// Returns the directory of the shared libraries that the binary needs if it has the prebuilt RocksDB.
pub fn prebuilt_libraries() -> Option<&'static str> {
    option_env!("ROCKSDB_LIB_DIR")?.strip_suffix("/link")
}

/// The oldest supported broker, which Debian 12 has.
pub const OLD_BROKER: &str = "nats-server-2.9.10";

/// Returns the name of the oldest supported broker. `None` if the system's packages do not have it. A file of the test
/// tools marks this, and the tests are left out.
pub fn old_broker() -> Option<&'static str> {
    if tools::find(&format!("no-{OLD_BROKER}"), &program()).is_err() {
        return Some(OLD_BROKER);
    }
    skip(&format!("this system has no {OLD_BROKER}"));
    None
}

/// Notes that a test cannot run on this machine. In CI that is a failure, so that no test is left out unnoticed.
pub fn skip(reason: &str) {
    assert!(std::env::var_os("CI").is_none(), "this test cannot run, and CI skips none: {reason}");
    eprintln!("skipped: {reason}");
}

/// Runs the binary to completion.
pub fn holdfast(args: &[&str]) -> Output {
    holdfast_with(args, &[])
}

/// Runs the binary with environment variables.
pub fn holdfast_with(args: &[&str], variables: &[(&str, &str)]) -> Output {
    let mut command = Command::new(program());
    command.args(args).envs(variables.iter().copied());
    command.output().expect("the program starts")
}

/// Runs the binary to completion, while the test's other tasks continue.
pub async fn holdfast_beside(args: &[&str]) -> Output {
    holdfast_within(WAIT, args).await
}

/// Like [`holdfast_beside`], for a command that has much to do.
pub async fn holdfast_within(timeout: Duration, args: &[&str]) -> Output {
    let mut command = tokio::process::Command::new(program());
    command.args(args).stdin(Stdio::null()).kill_on_drop(true);
    tokio::time::timeout(timeout, command.output()).await.expect("it ends").expect("the program starts")
}

/// Returns a client with the timeout `answer_wait`, which trusts no CA.
pub fn http(answer_wait: Duration) -> reqwest::Client {
    reqwest::Client::builder().no_proxy().tls_certs_only([]).timeout(answer_wait).build().expect("a client")
}

pub fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Returns a plan for nodes that hash passwords at the lowest cost.
pub fn plan(dir: &Path, nodes: usize) -> Plan {
    let flags = ["--password-memory-kib", "8", "--password-passes", "1"].map(str::to_string).to_vec();
    Plan { program: program(), dir: dir.to_path_buf(), nodes, flags }
}

pub async fn cluster(dir: &Path, nodes: usize) -> Cluster {
    Cluster::start(plan(dir, nodes)).await.expect("the cluster forms")
}

/// Runs `holdfast verify` on the data of a stopped node.
pub fn assert_verified(data: &Path) {
    let verified = holdfast(&["verify", "--data", data.to_str().expect("a path of text")]);
    assert!(
        verified.status.success(),
        "verify of {}: {}{}",
        data.display(),
        text(&verified.stdout),
        text(&verified.stderr)
    );
}

/// The buyers' results.
pub struct Bought {
    /// Complete orders and their prices.
    pub orders: BTreeMap<String, u64>,
    pub findings: Vec<String>,
}

/// Buyers who buy random tickets as fast as they can until the load ends.
pub struct Load {
    pub tally: Arc<Tally>,
    client: Client,
    over: Arc<AtomicBool>,
    buying: JoinSet<Result<(Buyer, Vec<Purchase>), Failure>>,
}

impl Load {
    /// Puts `tickets` on sale and starts `buyers` that buy them.
    pub async fn start(cluster: &Cluster, buyers: usize, tickets: usize) -> Load {
        let client = Client::new(&cluster.urls(), TIMEOUT).expect("a client");
        let seller = Seller::sign_up(&client, "seller@test.example", "password").await.expect("a seller");
        let price = money::price(PRICE_MINOR, Currency::USD);
        let bodies: Vec<_> = (0..tickets)
            .map(|n| json!({ "title": format!("Seat {n}"), "price": price, "externalId": n.to_string() }))
            .collect();
        let ids = Arc::new(seller.create(&bodies).await.expect("tickets"));
        let (tally, over) = (Arc::new(Tally::default()), Arc::new(AtomicBool::new(false)));
        let mut buying = JoinSet::new();
        for number in 0..buyers {
            let buyer = Buyer::sign_up(&client, number, &format!("buyer-{number}@test.example"), "password").await;
            buying.spawn(buy(buyer.expect("a buyer"), ids.clone(), tally.clone(), over.clone()));
        }
        Load { tally, client, over, buying }
    }

    /// Waits until `count` more purchases are acknowledged.
    pub async fn wait_for(&self, count: u64) {
        let wanted = Tally::read(&self.tally.bought) + count;
        let started = Instant::now();
        while Tally::read(&self.tally.bought) < wanted {
            assert!(started.elapsed() < WAIT, "{count} more purchases within {WAIT:?}");
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Lets no buyer begin another purchase, and waits for those in flight.
    async fn stop(&mut self) -> Vec<(Buyer, Vec<Purchase>)> {
        self.over.store(true, Ordering::Relaxed);
        let mut buyers = Vec::new();
        while let Some(joined) = self.buying.join_next().await {
            buyers.push(joined.expect("a buyer's task").expect("every request got a response"));
        }
        buyers
    }

    /// Ends the load. Returns the buyers' results by the API, after checking them.
    pub async fn finish(&mut self) -> Bought {
        let buyers = self.stop().await;
        let audit = audit(&self.client, &buyers, &[]).await.expect("an audit");
        let mut orders = BTreeMap::new();
        for (buyer, _) in &buyers {
            let listed = self.client.list("/api/orders", Some(&buyer.account), TICKETS_MAX).await.expect("orders");
            for order in listed.iter().map(|order| OrderView::parse(order).expect("an order")) {
                if order.status == OrderStatus::Complete {
                    orders.insert(order.id.clone(), order.total_minor());
                }
            }
        }
        Bought { orders, findings: audit.findings }
    }

    /// Ends the load and reads everything again: nothing acknowledged is lost, and nothing is sold twice.
    pub async fn end(mut self, cluster: &Cluster) -> u64 {
        let buyers = self.stop().await;
        let charges = cluster.charges().await.expect("the provider's books");
        let audit = audit(&self.client, &buyers, &charges).await.expect("an audit");
        assert!(audit.is_clean(), "{:?}", audit.findings);
        let bought = Tally::read(&self.tally.bought);
        assert!(audit.sold >= bought, "{bought} purchases were acknowledged, {} are there", audit.sold);
        bought
    }
}

async fn buy(
    mut buyer: Buyer,
    tickets: Arc<Vec<String>>,
    tally: Arc<Tally>,
    over: Arc<AtomicBool>,
) -> Result<(Buyer, Vec<Purchase>), Failure> {
    let mut purchases = Vec::new();
    while !over.load(Ordering::Relaxed) {
        let ticket = tickets[rand::random_range(0..tickets.len())].clone();
        let offer = Offer { ticket, title: String::new(), price_minor: PRICE_MINOR, currency: Currency::USD };
        if let Attempt::Bought(purchase) = buyer.buy(&offer, &tally).await? {
            purchases.push(purchase);
        }
    }
    Ok((buyer, purchases))
}

/// Returns the sum of a metric's samples that begin with `series`, over these nodes.
pub async fn metric(cluster: &Cluster, nodes: &[usize], series: &str) -> f64 {
    let mut sum = 0.0;
    for node in nodes {
        let response = http(WAIT).get(format!("http://{}/metrics", cluster.members[*node].operator)).send().await;
        let text = response.expect("a response").text().await.expect("text");
        let samples = text.lines().filter(|line| line.starts_with(series));
        sum += samples.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum::<f64>();
    }
    sum
}

/// Opens a stream of server-sent events, and reads it until it has sent `wanted`.
pub async fn stream_until(request: reqwest::RequestBuilder, wanted: &str) -> reqwest::Response {
    let mut stream = request.send().await.expect("a stream");
    read_until(&mut stream, wanted).await;
    stream
}

/// Reads a stream until it has sent `wanted`.
pub async fn read_until(stream: &mut reqwest::Response, wanted: &str) {
    let mut sent = String::new();
    while !sent.contains(wanted) {
        let chunk = stream.chunk().await.ok().flatten();
        sent += &text(&chunk.unwrap_or_else(|| panic!("the stream has ended without {wanted}: {sent}")));
    }
}
