//! A show with paid, transferred and resold tickets is cancelled while the leader and the payments service are killed.
//!
//! `make drill` runs it with 2,000 orders, and prints its figures.

use std::time::{Duration, Instant};

use futures_util::{StreamExt, stream};
use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::testbed::deployment::{Deployment, DeploymentPlan};
use holdfast_cli::testbed::tools;
use serde_json::{Value, json};

use super::{Drill, LOOK_INTERVAL, RECENT, client, name_of};
use crate::support::mail::SmtpServer;
use crate::support::stripe::{Moment, Step, Stripe};
use crate::support::{TIMEOUT, TestDir, WAIT, assert_verified, http, plan, program};

const PRICE_MINOR: u64 = 20_00;
/// The number of buyers who act at the same time.
const CONCURRENCY: usize = 16;

/// A guest who has paid for tickets, or received one.
struct Person {
    account: Account,
    paid_minor: u64,
}

/// A published show on real processes.
struct Sale {
    deployment: Deployment,
    stripe: Stripe,
    mail: SmtpServer,
    client: Client,
    organiser: Account,
    /// The path of the show.
    show: String,
    /// The timeout of each wait, which grows with the number of orders.
    patience: Duration,
    _dir: TestDir,
}

impl Sale {
    async fn open(orders: usize) -> Sale {
        let dir = TestDir::new();
        let (stripe, mail) = (Stripe::start(dir.path()).await, SmtpServer::start(dir.path(), 0, 0).await);
        let key = dir.path().join("stripe.key").display().to_string();
        std::fs::write(&key, "sk_test_holdfast").expect("written");
        let provider =
            ["--provider", "stripe", "--stripe-url", &stripe.url, "--stripe-key-file", &key, "--provider-rate", "0"];
        let plan = DeploymentPlan {
            nodes: plan(dir.path(), 3),
            broker: tools::find(RECENT, &program()).expect("the test tools"),
            payments: (1, provider.map(String::from).to_vec()),
            notifications: (1, ["--smtp", &mail.url, "--from", "tickets@example.org"].map(String::from).to_vec()),
        };
        let deployment = Deployment::start(plan).await.expect("everything starts");
        let client = client(&deployment);
        let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
        let patience = WAIT * (1 + orders as u32 / 500);
        let mut sale = Sale { deployment, stripe, mail, client, organiser, show: String::new(), patience, _dir: dir };
        let details = json!({
            "name": "Gala", "venue": "Arena", "timeZone": "Europe/London", "startsAt": "2099-04-10T19:30", "currency": "USD",
        });
        let show = sale.post(&sale.organiser, "/api/shows", details).await;
        sale.show = format!("/api/shows/{}", text(&show["id"]));
        let category = json!({ "name": "Floor", "price": PRICE_MINOR / 100, "capacity": 2 * orders });
        sale.post(&sale.organiser, &format!("{}/categories", sale.show), category).await;
        sale.post(&sale.organiser, &format!("{}/publish", sale.show), json!({})).await;
        sale
    }

    /// Sends a request that must succeed. Its key lets the client retry it.
    async fn post(&self, by: &Account, path: &str, body: Value) -> Value {
        let reply = self.client.send(ApiRequest::post(path, body).key(path).by(by)).await.expect("a response");
        assert!((200..300).contains(&reply.status), "{path}: {}", reply.complaint());
        reply.body
    }

    async fn get(&self, by: &Account, path: &str) -> Value {
        self.client.send(ApiRequest::get(path).by(by)).await.expect("a response").expect(200, path).expect("a body")
    }

    async fn guest(&self, name: String) -> Account {
        self.client.guest(&format!("{name}@test.example"), 0).await.expect("a guest")
    }

    /// Lets a new guest lock tickets by a request to `path`, and pay for them.
    async fn buy(&self, name: String, path: &str, lock: Value, paid_minor: u64) -> Person {
        let account = self.guest(name).await;
        let order = self.post(&account, path, lock).await;
        let payment = json!({ "orderId": order["id"], "token": "pm_card_visa", "email": account.email });
        self.post(&account, "/api/payments", payment).await;
        Person { account, paid_minor }
    }

    async fn tickets_of(&self, person: &Person) -> Vec<Value> {
        self.get(&person.account, "/api/users/me/tickets").await.as_array().expect("a list").clone()
    }

    async fn codes_of(&self, people: &[Person]) -> Vec<String> {
        let tickets = stream::iter(people).map(|person| self.tickets_of(person)).buffered(CONCURRENCY).concat().await;
        tickets.iter().map(|ticket| text(&ticket["code"]).to_string()).collect()
    }

    async fn count_valid(&self, codes: &[String]) -> usize {
        let check = async |code: &String| {
            let reply = self.client.send(ApiRequest::post("/api/tickets/verify", json!({ "token": code }))).await;
            reply.expect("a response").expect(200, "the check").expect("a verdict")["valid"] == true
        };
        let verdicts: Vec<bool> = stream::iter(codes).map(check).buffered(CONCURRENCY).collect().await;
        verdicts.into_iter().filter(|is_valid| *is_valid).count()
    }

    /// Passes a buyer's first ticket on, and returns its new holder: as a gift, or for `price` dollars.
    async fn pass_on(&self, from: &Person, price: Option<u64>) -> Person {
        let (ticket, name) = (self.tickets_of(from).await[0]["ticketId"].clone(), format!("after-{}", from.account.id));
        let Some(price) = price else {
            let offer = self.post(&from.account, "/api/transfers", json!({ "ticketIds": [ticket] })).await;
            let account = self.guest(name).await;
            self.post(&account, "/api/transfers/accept", json!({ "token": offer["token"], "email": account.email }))
                .await;
            return Person { account, paid_minor: 0 };
        };
        let resale = format!("/api/tickets/{}/resale", text(&ticket));
        let listing = self.post(&from.account, &resale, json!({ "price": price })).await;
        self.buy(name, "/api/orders", json!({ "ticketId": listing["id"] }), price * 100).await
    }

    async fn progress(&self) -> Value {
        self.get(&self.organiser, &format!("{}/jobs", self.show)).await
    }

    async fn until(&self, what: &str, is_reached: impl AsyncFn() -> bool) {
        let started = Instant::now();
        while !is_reached().await {
            assert!(started.elapsed() < self.patience, "timeout: {what}: {}", self.progress().await);
            tokio::time::sleep(LOOK_INTERVAL).await;
        }
    }

    /// Waits until the leader has no payment that waits for the payments service, and no refund is owed.
    async fn until_settled(&self) {
        let is_settled = async || {
            let Some(leader) = self.deployment.cluster.leader().await else { return false };
            let url = format!("http://{}/metrics", self.deployment.cluster.members[leader].operator);
            let Ok(response) = http(TIMEOUT).get(url).send().await else { return false };
            let is_idle = response.text().await.unwrap_or_default().lines().any(|it| it == "holdfast_payments_open 0");
            let progress = self.progress().await;
            let is_open = |status: &str| progress["refunds"][0][status]["refunds"].as_u64().unwrap_or(0) > 0;
            is_idle && !is_open("owed") && !is_open("pending") && progress["jobs"][0]["status"] != "running"
        };
        self.until("the payments are settled", is_settled).await;
    }

    /// Cancels the show. Kills the leader right after the response, and the payments service when the provider has
    /// made a refund that the ledger does not know of.
    async fn cancel_under_faults(&mut self) {
        let trap = self.stripe.trap(Step::Refund, Moment::Done);
        let leader = self.deployment.cluster.wait_for_leader().await.expect("a leader");
        let job = self.post(&self.organiser, &format!("{}/cancel", self.show), json!({})).await;
        self.deployment.cluster.kill(leader);
        assert_eq!(job["status"], "running", "the job takes several entries");
        let caught = Drill::sprung(trap).await;
        self.deployment.payments[0].kill();
        caught.drop_answer();
        self.deployment.cluster.restart(leader).expect("the node starts");
        self.deployment.payments[0].restart().await.expect("the service starts");
    }

    fn emails(&self, template: &str) -> usize {
        self.mail.taken().keys().filter(|id| name_of(id).starts_with(&format!("{template}."))).count()
    }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("{value} is not a string"))
}

/// Sells `orders` orders of one or two tickets. Of every ten buyers, one gives a ticket away and one resells one.
/// Returns all payers and holders, and every code that any of them has had.
async fn sell(sale: &Sale, orders: usize) -> (Vec<Person>, Vec<String>) {
    let best = format!("{}/orders", sale.show);
    let buy = |number: usize| {
        let quantity = 1 + number as u64 % 3 / 2;
        sale.buy(format!("buyer-{number}"), &best, json!({ "quantity": quantity }), quantity * PRICE_MINOR)
    };
    let mut people: Vec<Person> = stream::iter(0..orders).map(buy).buffered(CONCURRENCY).collect().await;
    sale.until("all have paid", async || sale.get(&sale.organiser, &sale.show).await["locked"] == 0).await;
    sale.until_settled().await;
    let mut codes = sale.codes_of(&people).await;
    let prices = [None, Some(15), None, Some(20)].into_iter().cycle();
    let pass_on = |(person, price)| sale.pass_on(person, price);
    let next: Vec<Person> =
        stream::iter(people.iter().step_by(5).zip(prices)).map(pass_on).buffered(CONCURRENCY).collect().await;
    let resold_minor: u64 = next.iter().map(|person| person.paid_minor).sum();
    let is_refunded = async || sale.progress().await["refunds"][0]["done"]["amountMinor"] == resold_minor;
    sale.until("the resellers are refunded", is_refunded).await;
    let sold = codes.len();
    codes.extend(sale.codes_of(&next).await);
    assert_eq!((codes.len(), sale.count_valid(&codes).await), (sold + next.len(), sold), "one valid code a ticket");
    people.extend(next);
    (people, codes)
}

async fn drill(orders: usize, rows_per_entry: u32) {
    let mut sale = Sale::open(orders).await;
    let (people, codes) = sell(&sale, orders).await;
    let paid_minor: u64 = people.iter().map(|person| person.paid_minor).sum();
    let resold_minor: u64 = people[orders..].iter().map(|person| person.paid_minor).sum();
    let began = Instant::now();
    let dry_run = sale.post(&sale.organiser, &format!("{}/cancel?dryRun=true", sale.show), json!({})).await;
    let dry_run_time = began.elapsed();
    assert_eq!(dry_run["amounts"][0]["amountMinor"], paid_minor - resold_minor);
    let policy = format!("http://{}/cluster/policy", sale.deployment.cluster.members[0].operator);
    let changed = http(TIMEOUT).put(policy).json(&json!({ "sweep_entries_max": rows_per_entry })).send().await;
    assert!(changed.expect("a response").status().is_success());

    let began = Instant::now();
    sale.cancel_under_faults().await;
    assert_eq!(sale.count_valid(&codes).await, 0);
    sale.until_settled().await;
    let (refunds_time, progress) = (began.elapsed(), sale.progress().await);
    let (job, sums) = (&progress["jobs"][0], &progress["refunds"][0]);
    assert_eq!((&job["status"], &job["notices"]), (&json!("done"), &dry_run["people"]), "{progress}");
    assert_eq!((&sums["done"]["amountMinor"], &sums["failed"]["refunds"]), (&json!(paid_minor), &json!(0)));
    // The provider rejects a refund above what is left of a charge, so a refunded one has gone back exactly.
    let intents = sale.stripe.intents().await;
    let wrong: Vec<_> = intents.iter().filter(|intent| !intent.refunded || intent.captures != 1).collect();
    assert!(wrong.is_empty(), "{wrong:?}");
    assert_eq!(intents.iter().map(|intent| intent.amount_minor).sum::<u64>(), paid_minor);
    assert_eq!(sale.count_valid(&codes).await, 0);
    let told = dry_run["people"].as_u64().expect("a number") as usize;
    sale.until("everybody has an email", async || sale.emails("show-cancelled") >= told).await;
    assert_eq!(sale.emails("show-cancelled"), told);

    println!("| orders | passed on | paid | refunds | valid codes | emails | dry run | all refunded | all told |");
    println!("|---|---|---|---|---|---|---|---|---|");
    println!(
        "| {orders} | {} | {} USD | {} | 0 of {} | {told} | {dry_run_time:.0?} | {refunds_time:.1?} | {:.1?} |",
        people.len() - orders,
        paid_minor / 100,
        sums["done"]["refunds"],
        codes.len(),
        began.elapsed(),
    );
    sale.deployment.stop();
    sale.deployment.cluster.members.iter().for_each(|member| assert_verified(&member.data));
}

/// With ten rows an entry, the job is still running when the leader is killed.
#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_show_refunds_every_payer_exactly_despite_crashes() {
    drill(120, 10).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "`make drill`; some minutes"]
async fn a_show_with_2000_orders_is_cancelled_despite_crashes() {
    drill(2_000, 1_000).await;
}
