//! Measures what the daily run of payouts costs the buyers of a sale.
//!
//! One node on a real disk, its routes, the payments service and the buyers share one thread. The sandbox has no rate
//! limit, so the run is as fast as the ledger allows.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_ledger::command::{AccountReport, Actor, Command, PayoutPolicyChange, PayoutReport, Service, Submitted};
use holdfast_ledger::entities::{ConnectedAccount, Provider, SignedIn};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::version::Versions;
use holdfast_raft::disk::FsDisk;
use holdfast_raft::node::Options;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::{Saga, Settings};
use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{app, settings};
use holdfast_testkit::{clock, network, node};
use serde_json::json;
use tokio::time::{Instant, sleep, sleep_until};

use super::world::{World, usual};

const SELLERS: usize = 10_000;
const SELLERS_AT_ONCE: usize = 100;
const DUE_MINOR: i64 = 9_000;
/// Buyers arrive at this interval, however slow the shop is.
const BUYER_INTERVAL: Duration = Duration::from_millis(100);
const BASELINE: Duration = Duration::from_secs(30);
const RUN_TIMEOUT: Duration = Duration::from_secs(600);
const RISE_MAX: Duration = Duration::from_millis(500);

/// Adds a seller with a ready account, and money that is due.
async fn add_seller(world: &World, number: usize) {
    let propose = async |actor, command| {
        let response = world.node.propose(Submitted { actor, idempotency: None, command }).await;
        response.unwrap().outcome.settled.unwrap()
    };
    let (email, password_hash) = (format!("seller{number}@example.com"), "$argon2id$x".into());
    let signed_up = propose(Actor::Anonymous, Command::SignUp { email, password_hash, agent: String::new() }).await;
    let Reply::SignedIn { user: seller, session, epoch } = signed_up else { panic!("{signed_up:?}") };
    let connect = Command::ConnectPayoutAccount { country: "DE".into(), tagged: Default::default() };
    propose(Actor::User(SignedIn { user: seller, session, epoch }), connect).await;
    let provider = Provider::Sandbox;
    let task = world.node.read_now(|state| state.payout_account(provider, seller)).unwrap().task.unwrap().id;
    let account = Some(ConnectedAccount { id: format!("acct_{number}"), country: "DE".into(), is_ready: true });
    let report = PayoutReport::Account(AccountReport { seller, task, account, link: None }).into();
    world.as_system(Command::RecordPayoutReport { provider, report, tagged: Default::default() }).await;
    let (currency, reason, tagged) = (Currency::USD, "Earlier sales".into(), Default::default());
    world.as_system(Command::AdjustBalance { seller, currency, amount_minor: DUE_MINOR, reason, tagged }).await;
}

/// Lets buyers arrive until `is_over`. Returns the time from each one's arrival to their completed payment, sorted.
async fn sale(url: &str, show: &Show, is_over: impl Fn(Duration) -> bool) -> Vec<Duration> {
    let (begun, mut buyers) = (Instant::now(), Vec::new());
    let mut arrival = begun;
    while !is_over(begun.elapsed()) {
        let (url, orders) = (url.to_string(), show.path("/orders"));
        buyers.push(tokio::spawn(async move {
            let mut buyer = Client::signed_up(&url).await;
            let order = buyer.post(&orders, json!({ "quantity": 2 })).await.is(201).id();
            buyer.pay(&order, "tok_visa").await.is(201);
            arrival.elapsed()
        }));
        arrival += BUYER_INTERVAL;
        sleep_until(arrival).await;
    }
    let mut times: Vec<Duration> = join_all(buyers).await.into_iter().map(Result::unwrap).collect();
    times.sort();
    times
}

/// Prints the figures of a sale, and returns its p99.
fn summarise(name: &str, times: &[Duration]) -> Duration {
    let [p50, p99, max] = [50, 99, 100].map(|percent| times[(times.len() * percent).div_ceil(100) - 1]);
    eprintln!("{name}: {} purchases, p50 {p50:.0?}, p99 {p99:.0?}, longest {max:.0?}", times.len());
    p99
}

#[tokio::test]
#[ignore = "measures for minutes; run by make bench-payouts"]
async fn the_daily_run_for_10000_sellers_delays_buyers_by_under_half_a_second() {
    let directory = tempfile::tempdir().unwrap();
    let disk = Arc::new(FsDisk::open(directory.path()).unwrap());
    let world = World::with_options(usual(), Options { disk, ..node::options(Versions::SHIPPED.max) }).await;
    let change = PayoutPolicyChange { enabled: Some(true), fee: "10".parse().ok(), ..Default::default() };
    world.as_system(Command::SetPayoutPolicy { change, tagged: Default::default() }).await;
    for first in (0..SELLERS).step_by(SELLERS_AT_ONCE) {
        join_all((first..first + SELLERS_AT_ONCE).map(|number| add_seller(&world, number))).await;
    }

    // The first sale ends a few seconds before the run is due.
    let run_ms = world.node.read_now(|state| state.payout_control()).unwrap().run_ms;
    tokio::time::pause();
    tokio::time::advance(Duration::from_millis(run_ms - clock::now_ms()) - BASELINE - Duration::from_secs(8)).await;
    tokio::time::resume();
    sleep(Duration::from_secs(3)).await;

    let app = app(&world.node, settings());
    let url = network::serve(app.clone());
    let within_node = Settings { sweep_interval: None, is_within_node: true, ..Settings::default() };
    let saga = Saga::new(world.signed(Service::Payments), Arc::new(Sandbox::default()), within_node);
    let notify = async {
        let mut seen = 0;
        loop {
            seen = app.payments_due(seen).await;
            saga.notify();
        }
    };
    let notify_payouts = async {
        loop {
            app.payouts_due().await;
            saga.notify_payouts();
        }
    };
    let paid_sellers = || {
        let totals = world.node.read_now(query::balance_totals).unwrap();
        (totals[0].1.paid_out_minor / DUE_MINOR) as usize
    };
    let mut result = None;
    let measure = async {
        let show = Show::standing(&url, 20, 100_000).await;
        let alone = summarise("without the run", &sale(&url, &show, |time| time >= BASELINE).await);
        assert!(clock::now_ms() < run_ms, "the run has begun during the first sale");
        sleep(Duration::from_millis(run_ms.saturating_sub(clock::now_ms()))).await;
        let begun = Instant::now();
        let times = sale(&url, &show, |time| paid_sellers() == SELLERS || time >= RUN_TIMEOUT).await;
        let beside = summarise("next to the run", &times);
        eprintln!("{} sellers were paid in {:.0?}", paid_sellers(), begun.elapsed());
        result = Some((paid_sellers(), alone, beside));
    };
    saga.run(async {
        tokio::select! {
            () = measure => {}
            () = notify => {}
            () = notify_payouts => {}
        }
    })
    .await;
    // The runtime waits for the threads of a node on a real disk.
    world.node.shutdown().await;
    let (paid, alone, beside) = result.unwrap();
    assert_eq!(paid, SELLERS);
    assert!(beside < alone + RISE_MAX, "the p99 has risen from {alone:?} to {beside:?}");
}
