//! Real processes under faults: nodes, a broker, both services, a provider and a mail server. One of them is killed,
//! halted, wiped or left without a response while tickets are sold. Each drill ends with the same audit. The stream
//! equals the outbox. A consumer saw every version once and in order. One charge was captured for each complete order
//! and none for others, and no charge is left authorised. Every email has the right id.
//!
//! The ignored test `fault_table` runs them all and prints their counts.

mod acks;
mod broker;
mod cancellation;
mod open_money;
mod pile;
mod relay;
mod released;
mod replaced;
mod steps;
mod table;
mod workers;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use holdfast_cli::client::Client;
use holdfast_cli::testbed::cluster::Plan;
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan, Worker};
use holdfast_cli::testbed::stream_audit::{self, Scan};
use holdfast_cli::testbed::tools;
use serde_json::Value;
use tokio::sync::oneshot;

use crate::support::follower::Follower;
use crate::support::gate::Gate;
use crate::support::mail::SmtpServer;
use crate::support::people::{PRICE_MINOR, People};
use crate::support::stripe::{Caught, Moment, Step, Stripe};
use crate::support::{Load, TIMEOUT, TestDir, WAIT, holdfast_within, plan, program, text};

pub const RECENT: &str = "nats-server";
const BUYERS: usize = 4;
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const CHECK_TIMEOUT_PER_EVENT: Duration = Duration::from_millis(5);

/// The result of a drill.
#[derive(Debug, Default)]
pub struct Outcome {
    pub fault: &'static str,
    pub done: String,
    pub events: u64,
    pub orders: u64,
    pub lost: u64,
    pub doubled: u64,
    pub charges_wrong: u64,
    pub mails: u64,
    pub mails_wrong: u64,
    /// The number of emails that were delivered twice, with the same id.
    pub mails_repeated: u64,
    /// Time from the end of the fault until stream, consumer and charges were right.
    pub catch_up: Duration,
    /// One line for each fault that was found.
    pub findings: Vec<String>,
    /// Keeps the logs of a drill with findings until its test fails.
    _logs: Option<TestDir>,
}

impl Outcome {
    fn assert_clean(&self) {
        println!("{}", table::row(self));
        assert!(self.findings.is_empty(), "{}: {}", self.fault, self.findings.join("\n"));
        assert!(self.orders > 0 && self.events > 0, "{self:?}");
    }
}

/// All processes under load, before the fault.
struct Drill {
    deployment: Deployment,
    stripe: Stripe,
    mail: SmtpServer,
    follower: Follower,
    load: Load,
    people: People,
    /// The expected endings of the test's own orders, which are not part of the load.
    own: BTreeMap<String, Ending>,
    /// The gates in front of the broker, for payments and for notifications, if the setting has them.
    gates: Vec<Gate>,
    dir: TestDir,
}

/// The expected fate of an order's money.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Ending {
    Taken,
    LetGo,
    GivenBack,
    /// A bank has sent it without a capture after the order had ended, and it is refunded.
    TooLate,
}

/// The number of instances of each service in a drill, and how emails are received.
#[derive(Debug, Clone, Copy)]
struct Setting {
    server: &'static str,
    nodes: usize,
    payments: usize,
    /// The number of tickets on sale for the load.
    tickets: usize,
    mails_refused: u32,
    mails_dropped: u32,
    /// Whether the services reach the broker through gates.
    gated: bool,
}

const USUAL: Setting =
    Setting { server: RECENT, nodes: 3, payments: 2, tickets: 2_000, mails_refused: 0, mails_dropped: 0, gated: false };

impl Drill {
    async fn start(setting: Setting) -> Drill {
        Drill::of_build(program(), setting).await
    }

    async fn of_build(build: PathBuf, setting: Setting) -> Drill {
        let dir = TestDir::new();
        let stripe = Stripe::start(dir.path()).await;
        let mail = SmtpServer::start(dir.path(), setting.mails_refused, setting.mails_dropped).await;
        let secret = dir.path().join("stripe.key");
        std::fs::write(&secret, "sk_test_holdfast").expect("written");
        let words = |words: &[&str]| words.iter().map(ToString::to_string).collect::<Vec<_>>();
        let secret = secret.display().to_string();
        let provider = words(&[
            "--provider",
            "stripe",
            "--stripe-url",
            &stripe.url,
            "--stripe-key-file",
            &secret,
            "--provider-rate",
            "0",
            "--public-url",
            "https://tickets.example",
        ]);
        let plan = DeploymentPlan {
            nodes: Plan { program: build, ..plan(dir.path(), setting.nodes) },
            broker: tools::find(setting.server, &program()).expect("the test tools"),
            payments: (0, Vec::new()),
            notifications: (0, Vec::new()),
        };
        let mut deployment = Deployment::start(plan).await.expect("everything starts");
        let smtp = words(&["--smtp", &mail.url, "--from", "tickets@example.org"]);
        let mut gates = Vec::new();
        for (service, copies, flags) in [("payments", setting.payments, provider), ("notifications", 1, smtp)] {
            let mut nats = deployment.broker.url();
            if setting.gated {
                let gate = Gate::start(deployment.broker.address()).await;
                nats.clone_from(&gate.url);
                gates.push(gate);
            }
            deployment.add_service(service, copies, &nats, &flags).await.expect("the service starts");
        }
        let follower = Follower::start(&deployment.broker.url(), 2);
        let load = Load::start(&deployment.cluster, BUYERS, setting.tickets).await;
        let people = People::sign_up(&deployment.cluster).await;
        load.wait_for(5).await;
        Drill { deployment, stripe, mail, follower, load, people, own: BTreeMap::new(), gates, dir }
    }

    /// Waits until a worker's request is in a trap.
    async fn caught(&self, step: Step, moment: Moment) -> Caught {
        Drill::sprung(self.stripe.trap(step, moment)).await
    }

    async fn sprung(trap: oneshot::Receiver<Caught>) -> Caught {
        tokio::time::timeout(WAIT, trap).await.expect("a worker asks for it").expect("the proxy runs")
    }

    /// Ends the load, waits until everything has arrived, and audits all of it. The fault must be over.
    async fn end(mut self, fault: &'static str, done: impl Into<String>) -> Outcome {
        let healed = Instant::now();
        let mut outcome = Outcome { fault, done: done.into(), ..Outcome::default() };
        self.load.wait_for(5).await;
        let url = self.deployment.broker.url();
        let buyers = self.load.finish().await;
        outcome.orders = buyers.orders.len() as u64;
        let scan = self.settle(&url).await;
        outcome.catch_up = healed.elapsed();
        outcome.findings.extend(buyers.findings);
        self.audit_charges(&buyers.orders, &mut outcome).await;
        self.audit_mails(&scan, &mut outcome);
        self.check_events(&url, &scan, &mut outcome).await;
        self.deployment.payments.iter_mut().chain(&mut self.deployment.notifications).for_each(Worker::stop);
        self.deployment.cluster.stop_all();
        self.audit_stream(&url, &scan, &mut outcome).await;
        self.deployment.stop();
        Outcome { _logs: (!outcome.findings.is_empty()).then_some(self.dir), ..outcome }
    }

    /// Returns how many of the test's own orders were refunded.
    fn refunds(&self) -> usize {
        self.own.values().filter(|ending| matches!(ending, Ending::GivenBack | Ending::TooLate)).count()
    }

    /// Waits until the stream no longer grows, the consumer has seen all of it, no charge is open and the emails are
    /// sent.
    async fn settle(&self, url: &str) -> Scan {
        let mut started = Instant::now();
        let latest = started + WAIT * 5;
        let mut before = None;
        loop {
            let is_over = started.elapsed() > WAIT;
            let open = self.stripe.intents().await.iter().filter(|intent| is_open(&intent.status)).count();
            let open = open + usize::from(self.is_paying().await);
            let last = stream_audit::last(url).await.ok().flatten();
            // Reading everything is useful only once it no longer grows. After the time limit the audit reports what is
            // missing.
            if is_over || (open == 0 && last.is_some() && last == before) {
                let scan = stream_audit::scan(url).await.unwrap_or_default();
                let names: BTreeSet<String> = self.mail.taken().keys().map(|id| name_of(id)).collect();
                let all_told = scan.mails_must.is_subset(&names) && refunds_in(&names) >= self.refunds();
                if is_over || (self.follower.has_caught_up(&scan) && all_told) {
                    return scan;
                }
            }
            // The time limit counts from the last progress: a busy machine needs long for a large backlog.
            if last != before && Instant::now() < latest {
                started = Instant::now();
            }
            before = last;
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Returns whether the ledger still waits for a payment. A worker records a step in the ledger some time after the
    /// provider has taken it.
    async fn is_paying(&self) -> bool {
        let operator = self.deployment.cluster.members[0].operator;
        let Ok(response) = reqwest::get(format!("http://{operator}/metrics")).await else { return true };
        !response.text().await.unwrap_or_default().lines().any(|line| line == "holdfast_payments_open 0")
    }

    /// Runs `holdfast events check`, which compares the stream with the outbox of a running node, row by row.
    async fn check_events(&self, url: &str, scan: &Scan, outcome: &mut Outcome) {
        let operator = self.deployment.cluster.members[0].operator.to_string();
        let timeout = WAIT + CHECK_TIMEOUT_PER_EVENT * scan.events as u32;
        let output =
            holdfast_within(timeout, &["events", "check", "--json", "--nats", url, "--operator", &operator]).await;
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        let compared = report["equal"].as_u64().unwrap_or(0);
        if !output.status.success() || compared == 0 {
            outcome.findings.push(format!("events check: {report} {}", text(&output.stderr)));
        }
    }

    /// Checks that no id is there twice, no version is missing, and every row of the outbox has its own number. A
    /// consumer must have received each event once.
    async fn audit_stream(&self, url: &str, scan: &Scan, outcome: &mut Outcome) {
        outcome.events = scan.events;
        outcome.doubled = scan.doubled;
        outcome.lost = scan.gaps;
        if scan.doubled + scan.gaps > 0 {
            outcome.findings.push(format!("the stream: {} doubled, {} missing", scan.doubled, scan.gaps));
        }
        let (compared, differences) =
            stream_audit::differences(url, &self.deployment.cluster.members[0].data).await.expect("stream and outbox");
        assert!(compared > 0, "an outbox without rows compares nothing");
        outcome.lost += differences.len() as u64;
        outcome.findings.extend(differences);
        outcome.findings.extend(self.follower.complaints(scan));
    }

    /// Checks that each complete order has one captured charge of the right amount, and that nothing else is held or
    /// charged.
    async fn audit_charges(&self, orders: &BTreeMap<String, u64>, outcome: &mut Outcome) {
        let mut charged: BTreeMap<String, u64> = BTreeMap::new();
        let mut wrong = Vec::new();
        let mut own = self.own.clone();
        for intent in self.stripe.intents().await {
            if let Some(ending) = own.remove(&intent.order) {
                let stands = (intent.status.as_str(), intent.captures, intent.refunded);
                let is_right = match ending {
                    Ending::Taken => stands == ("succeeded", 1, false),
                    Ending::LetGo => stands.0 == "canceled" && stands.1 == 0,
                    Ending::GivenBack => stands == ("succeeded", 1, true),
                    Ending::TooLate => stands == ("succeeded", 0, true),
                };
                if !is_right || intent.amount_minor != PRICE_MINOR {
                    wrong.push(format!("{intent:?}: it must be {ending:?}"));
                }
            } else if intent.status == "succeeded" {
                *charged.entry(intent.order.clone()).or_default() += 1;
                if intent.captures != 1 || orders.get(&intent.order) != Some(&intent.amount_minor) {
                    wrong.push(format!("{intent:?}: the order costs {:?}", orders.get(&intent.order)));
                }
            } else if is_open(&intent.status) {
                wrong.push(format!("{intent:?} is left open"));
            }
        }
        let once = |order: &&String| charged.get(*order) != Some(&1);
        wrong
            .extend(orders.keys().filter(once).map(|order| format!("order {order}: {:?} charges", charged.get(order))));
        wrong.extend(own.keys().map(|order| format!("order {order}: no charge, or more than one")));
        outcome.charges_wrong = wrong.len() as u64;
        outcome.findings.extend(wrong);
    }

    /// Checks that every complete order is confirmed by an email with its one id, and that no email was sent without a
    /// reason. An email whose response was lost may come again with the same id.
    fn audit_mails(&self, scan: &Scan, outcome: &mut Outcome) {
        let taken = self.mail.taken();
        outcome.mails = taken.len() as u64;
        outcome.mails_repeated = taken.values().map(|times| u64::from(times - 1)).sum();
        let names: BTreeSet<String> = taken.keys().map(|id| name_of(id)).collect();
        let missing = scan.mails_must.difference(&names).map(|name| format!("no mail {name}"));
        let known = |name: &&String| scan.mails_must.contains(*name) || scan.mails_may.contains(*name);
        let unasked = names.iter().filter(|name| !known(name)).map(|name| format!("a mail {name} without a reason"));
        let mut wrong: Vec<String> = missing.chain(unasked).collect();
        let (refunds, told) = (self.refunds(), refunds_in(&names));
        if told != refunds {
            wrong.push(format!("{told} mails about {refunds} refunds"));
        }
        outcome.mails_wrong = wrong.len() as u64;
        outcome.findings.extend(wrong);
    }
}

/// Returns the part of a message id before the domain.
fn name_of(id: &str) -> String {
    id.trim_matches(['<', '>']).split('@').next().unwrap_or_default().to_string()
}

/// Returns how many of these emails are about a refund.
fn refunds_in(names: &BTreeSet<String>) -> usize {
    names.iter().filter(|name| name.starts_with("refunded.")).count()
}

/// Returns whether money is held, or may still be.
fn is_open(status: &str) -> bool {
    matches!(status, "requires_capture" | "requires_confirmation" | "requires_action" | "processing")
}

/// Returns a client of a deployment's nodes.
fn client(deployment: &Deployment) -> Client {
    Client::new(&deployment.cluster.urls(), TIMEOUT).expect("a client")
}
