//! A whole cluster is destroyed in the middle of an on-sale, and restored from its log archive in S3.
//!
//! The store is halted for the last seconds, so that the restored ledger certainly lacks some paid orders.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_cli::client::{Account, ApiRequest, Client};
use holdfast_cli::failure::Failure;
use holdfast_cli::testbed::shows::{self, SampleShow, Stock, id_of, post};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use super::{leader_metric, output_with, str_of};
use crate::support::s3::S3;
use crate::support::shop::Shop;
use crate::support::stripe::{Intent, Stripe};
use crate::support::{TestDir, assert_verified, until};

const STORE: &str = "s3://backups/shop";
const SHOW: SampleShow = SampleShow {
    name: "Final",
    venue: "Stadium",
    days_ahead: 30,
    categories: &[("Floor", "20.00", Stock::Standing(9_000))],
};
const BUYERS: usize = 4;
/// A buyer's pause between two steps.
const PAUSE: Duration = Duration::from_millis(100);

/// A guest who has locked one ticket and begins to pay.
#[derive(Clone)]
struct Payer {
    account: Arc<Account>,
    order: String,
    is_paid: bool,
    /// The guest to whom they offer the ticket.
    friend: Option<Arc<Account>>,
    is_transferred: bool,
}

type Payers = Arc<Mutex<Vec<Payer>>>;

/// Lets one guest after the other buy a ticket. Every second one gives it to a friend.
async fn buy(client: Client, show: String, payers: Payers) -> Result<(), Failure> {
    let guest = async || client.guest(&format!("{}@test.example", rand::random::<u64>()), 0).await.map(Arc::new);
    loop {
        tokio::time::sleep(PAUSE).await;
        let account = guest().await?;
        let order =
            post(&client, &account, &format!("/api/shows/{show}/orders"), Some(json!({ "quantity": 1 }))).await?;
        let payer = Payer {
            account: account.clone(),
            order: id_of(&order),
            is_paid: false,
            friend: None,
            is_transferred: false,
        };
        let at = {
            let mut payers = payers.lock().expect("no holder panics");
            payers.push(payer);
            payers.len() - 1
        };
        let note = |change: &dyn Fn(&mut Payer)| change(&mut payers.lock().expect("no holder panics")[at]);
        let payment = json!({ "orderId": order["id"], "token": "pm_card_visa", "email": account.email });
        post(&client, &account, "/api/payments", Some(payment)).await?;
        let get = async |path: String| client.send(ApiRequest::get(path).by(&account)).await.map(|reply| reply.body);
        let order = get(format!("/api/orders/{}?consistency=linearizable", id_of(&order))).await?;
        let payment = format!("/api/payments/{}", order["paymentId"].as_str().expect("a payment"));
        while get(payment.clone()).await?["status"] != "captured" {
            tokio::time::sleep(PAUSE).await;
        }
        note(&|payer| payer.is_paid = true);
        if at % 2 == 0 {
            let (friend, ticket) = (guest().await?, tickets_of(&client, &account).await[0]["ticketId"].clone());
            note(&|payer| payer.friend = Some(friend.clone()));
            let offer = post(&client, &account, "/api/transfers", Some(json!({ "ticketIds": [ticket] }))).await?;
            let acceptance = json!({ "token": offer["token"], "email": friend.email });
            post(&client, &friend, "/api/transfers/accept", Some(acceptance)).await?;
            note(&|payer| payer.is_transferred = true);
        }
    }
}

/// Returns a guest's tickets; none if the ledger does not know the guest.
async fn tickets_of(client: &Client, account: &Account) -> Vec<Value> {
    let reply = client
        .send(ApiRequest::get("/api/users/me/tickets?consistency=linearizable").by(account))
        .await
        .expect("a response");
    assert!(matches!(reply.status, 200 | 401), "{}", reply.complaint());
    reply.body.as_array().cloned().unwrap_or_default()
}

async fn valid_tickets(client: &Client, account: &Account) -> usize {
    let mut valid = 0;
    for ticket in tickets_of(client, account).await {
        let check = ApiRequest::post("/api/tickets/verify", json!({ "token": ticket["code"] }));
        valid += usize::from(client.send(check).await.expect("a response").body["valid"] == true);
    }
    valid
}

fn keeps_money(intent: &Intent) -> bool {
    intent.status == "succeeded" && !intent.refunded
}

/// All processes. Dropping it ends them.
struct Drill {
    buying: JoinSet<Result<(), Failure>>,
    payers: Payers,
    shop: Shop<Stripe>,
    s3: S3,
}

impl Drill {
    async fn open() -> Drill {
        let dir = TestDir::new();
        let (stripe, s3) = tokio::join!(biased; Stripe::start(dir.path()), S3::start(dir.path()));
        let mut shop = Shop::with_nodes(dir, stripe, 3, &[]).await;
        shop.add_payments(&["--provider-rate", "0"]).await;
        let cluster = &mut shop.deployment.cluster;
        cluster.stop_all();
        for node in 0..3 {
            let variables = s3.variables().into_iter().chain([("HOLDFAST_BACKUP_TO", STORE)]);
            cluster.members[node].env.extend(variables.map(|(name, value)| (name, value.to_string())));
            cluster.restart(node).expect("starts again");
        }
        cluster.wait_for_voters().await.expect("all nodes vote");
        let drill = Drill { buying: JoinSet::new(), payers: Payers::default(), shop, s3 };
        drill.until_archived().await;
        drill
    }

    fn payers(&self) -> Vec<Payer> {
        self.payers.lock().expect("no holder panics").clone()
    }

    fn backup(&self, args: &[&str]) -> Value {
        output_with(&[&["backup"], args, &["--from", STORE]].concat(), &self.s3.variables(), 0)
    }

    /// Waits until `count` more tickets have been bought and given away.
    async fn until_transferred(&mut self, count: usize) {
        let transferred = |drill: &Drill| drill.payers().iter().filter(|payer| payer.is_transferred).count();
        let wanted = transferred(self) + count;
        until("more tickets are transferred", async || {
            assert!(self.buying.try_join_next().inspect(|ended| eprintln!("{ended:?}")).is_none(), "a buyer failed");
            transferred(self) >= wanted
        })
        .await;
    }

    /// Makes a write, and waits until a restore would have it.
    async fn until_archived(&self) {
        let guest = self.shop.people.client.guest("witness@test.example", 0).await.expect("a guest");
        let index = u64::from_str_radix(&guest.id[4..16], 16).ok();
        until("it is archived", async || self.backup(&["list"])["reaches"]["index"].as_u64() >= index).await;
    }

    /// Halts the store, and destroys all nodes and their disks once there are purchases that it cannot get.
    async fn destroy(&mut self) {
        self.s3.pause();
        let cluster = &self.shop.deployment.cluster;
        until("an upload hangs", async || leader_metric(cluster, "holdfast_archive_lag_seconds").await > 4.0).await;
        self.until_transferred(BUYERS + 1).await;
        for node in 0..3 {
            self.shop.deployment.cluster.kill(node);
        }
        self.buying.shutdown().await;
        self.shop.deployment.cluster.members.iter().for_each(|it| std::fs::remove_dir_all(&it.data).expect("removed"));
        self.s3.resume();
    }

    async fn restore(&mut self) -> Value {
        let restored = self.backup(&["restore", "--data", str_of(&self.shop.deployment.cluster.members[0].data)]);
        let cluster = &mut self.shop.deployment.cluster;
        cluster.restart(0).expect("the restored node starts");
        cluster.wait_for_leader().await.expect("it leads");
        (1..3).for_each(|node| cluster.restart(node).expect("an empty node starts"));
        cluster.wait_for_voters().await.expect("all nodes vote");
        restored
    }

    /// Refunds the charges of lost orders as an operator does, until `payments reconcile` finds no difference.
    async fn reconcile(&self) {
        until("the ledger and the provider agree", async || {
            let lost = self.shop.people.as_operator(ApiRequest::get("/api/operator/lost-charges")).await.body;
            let lost = lost.as_array().expect("a list");
            for charge in lost.iter().filter(|charge| charge["status"] == "open") {
                let path = format!("/api/operator/lost-charges/{}/refund", charge["intentId"].as_str().expect("an id"));
                self.shop
                    .people
                    .as_operator(ApiRequest::post(path, json!({})))
                    .await
                    .expect(200, "a refund")
                    .expect("begun");
            }
            let (agrees, report) = self.shop.reconcile().await;
            eprintln!("{} lost charges; {report}", lost.len());
            lost.is_empty() && agrees && report["underWay"] == 0
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_disaster_every_payer_has_a_ticket_or_their_money() {
    let mut drill = Drill::open().await;
    let client = drill.shop.people.client.clone();
    let organiser = client.account("organiser@test.example", "password", 0).await.expect("an organiser");
    let show = SHOW.publish(&client, &organiser).await.expect("a show");
    for _ in 0..BUYERS {
        drill.buying.spawn(buy(client.clone(), show.clone(), drill.payers.clone()));
    }
    drill.until_transferred(5).await;
    let leader = drill.shop.deployment.cluster.wait_for_leader().await.expect("a leader");
    drill.shop.deployment.cluster.kill(leader);
    drill.until_transferred(5).await;
    drill.shop.deployment.cluster.restart(leader).expect("starts again");
    let archived = drill.payers();
    drill.until_archived().await;
    drill.destroy().await;

    let backups = drill.backup(&["list"])["backups"].clone();
    assert_eq!(backups.as_array().map(Vec::len), Some(1), "the one from before the sale: both leaders' segments count");
    let restored = drill.restore().await;
    drill.reconcile().await;

    let (payers, intents) = (drill.payers(), drill.shop.stripe.intents().await);
    let orders: BTreeSet<&String> = payers.iter().map(|payer| &payer.order).collect();
    let is_settled = |it: &Intent| orders.contains(&it.order) && it.status != "requires_capture" && it.captures <= 1;
    assert!(intents.iter().all(is_settled), "{intents:#?}");
    let (mut holders, mut refunded) = (0, 0);
    for (at, payer) in payers.iter().enumerate() {
        let charges = || intents.iter().filter(|intent| intent.order == payer.order);
        let own = valid_tickets(&client, &payer.account).await;
        let given = if let Some(friend) = &payer.friend { valid_tickets(&client, friend).await } else { 0 };
        let kept = charges().filter(|intent| keeps_money(intent)).count();
        assert!(kept <= 1 && own + given == kept, "order {}: {own} + {given} tickets for {kept} charges", payer.order);
        if let Some(then) = archived.get(at) {
            assert!(kept == 1 || !then.is_paid, "the archived purchase {} is lost", payer.order);
            assert!(given == 1 || !then.is_transferred, "the archived transfer of {} is lost", payer.order);
        }
        holders += kept;
        refunded += charges().filter(|intent| intent.refunded).count();
    }
    assert_eq!(shows::sold(&client, &show).await.expect("the show"), holders as u64);
    assert!(holders >= 10 && refunded > 0, "{holders} hold a ticket, and {refunded} were refunded");
    let (entries, segments) = (&restored["replayed_entries"], &restored["replayed_segments"]);
    println!("{entries} entries of {segments} segments; {holders} payers hold a ticket, {refunded} have their money");
    drill.shop.deployment.stop();
    drill.shop.deployment.cluster.members.iter().for_each(|member| assert_verified(&member.data));
}
