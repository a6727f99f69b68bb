//! Forms at a node that is ready, and has not applied the latest entries.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use holdfast_ledger::version::Versions;
use holdfast_raft::disk::SimDisk;
use holdfast_raft::identity::Identity;
use holdfast_raft::node::{Consistency, JoinRequest, Node, Options, Start};
use holdfast_raft::settings::Settings;
use holdfast_raft::transport::memory::MemoryNetwork;
use holdfast_raft::transport::{Connection, Listener, Transport};
use holdfast_raft::types::Intent;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{app, settings};
use holdfast_testkit::{network, node, until};
use serde_json::{Value, json};
use tokio::sync::{RwLock, mpsc};

use crate::browser::{Browser, Page};

const FOLLOWER: &str = "follower:4000";

/// The leader's network. The frames that it sends on its own connections wait while a test holds `gate`.
#[derive(Clone, Default)]
struct Uplink {
    network: MemoryNetwork,
    gate: Arc<RwLock<()>>,
}

impl Transport for Uplink {
    fn connect<'a>(&'a self, addr: &'a str, timeout: Duration) -> BoxFuture<'a, io::Result<Connection>> {
        Box::pin(async move {
            let mut connection = self.network.connect(addr, timeout).await?;
            let (sender, mut frames) = mpsc::channel(1);
            let outgoing = std::mem::replace(&mut connection.outgoing, sender);
            let gate = self.gate.clone();
            tokio::spawn(async move {
                while let Some(frame) = frames.recv().await {
                    drop(gate.read().await);
                    let _ = outgoing.send(frame).await;
                }
            });
            Ok(connection)
        })
    }

    fn listen<'a>(&'a self, addr: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>> {
        self.network.listen(addr)
    }
}

/// A leader and a follower, which both know a show that has a price of one dollar behind a code.
struct Shop {
    uplink: Uplink,
    leader_url: String,
    follower_url: String,
    organiser: Browser,
    buyer: Browser,
    show: Show,
    category: String,
}

impl Shop {
    async fn start() -> Shop {
        let uplink = Uplink::default();
        let options = || node::options(Versions::SHIPPED.max);
        let leader = node::start(Options { transport: Arc::new(uplink.clone()), ..options() }).await;
        let disk = Arc::new(SimDisk::new(2));
        let request = JoinRequest {
            instance: Identity::open(&*disk).unwrap().instance,
            peer_addr: FOLLOWER.into(),
            http_addr: "127.0.0.1:0".into(),
            intent: Intent::Learner,
            versions: Default::default(),
        };
        let start = Start::Joined(leader.admit(request).await.unwrap());
        let transport = Arc::new(uplink.network.clone());
        let follower = Options { disk, transport, peer_listen: FOLLOWER.into(), start, ..options() };
        let follower = Node::start(follower).await.unwrap();

        let leader_url = network::serve(app(&leader, settings()));
        let (organiser, client) = Browser::with_client_at(&leader_url).await;
        let (buyer, _) = Browser::signed_up_at(&leader_url).await;
        let mut show = Show::draft(&client, json!({})).await;
        let crew = json!([{"name": "Crew", "price": 1, "code": "BACKSTAGE", "limit": 2}]);
        let category = show.category(json!({"name": "Floor", "price": 30, "capacity": 9, "prices": crew})).await;
        show.publish().await;
        until("the follower is ready", async || follower.readiness().is_ready()).await;
        follower.catch_up(Consistency::Linearizable).await.unwrap();
        let follower_url = network::serve(app(&follower, settings()));
        Shop { uplink, leader_url, follower_url, organiser, buyer, show, category }
    }

    /// Deletes the price and opens the page of prices at the leader, and saves that page at the follower.
    async fn delete_and_save(&mut self) -> Page {
        let without = json!({"name": "Floor", "price": 30, "prices": []});
        self.show.send("PUT", &format!("/categories/{}", self.category), without).await.is(200);
        let path = format!("/sell/shows/{}/prices", self.show.id);
        let page = self.organiser.get(&path).await.is(200);
        let standard = format!("price-{}-", self.category);
        let organiser = self.organiser.at_another(&self.follower_url);
        organiser.answer(page, &format!("{path}/save"), &[(&standard, "32")]).await
    }

    /// Keeps new entries from the follower for this long.
    async fn lag_for(&self, duration: Duration) {
        let closed = self.uplink.gate.clone().write_owned().await;
        tokio::spawn(async move {
            tokio::time::sleep(duration).await;
            drop(closed);
        });
    }

    async fn category(&self) -> Value {
        let show = self.show.organiser.at(&self.leader_url).get(&self.show.path("")).await.is(200);
        show.body["categories"][0].clone()
    }
}

#[tokio::test(start_paused = true)]
async fn a_form_waits_for_the_latest_state_and_keeps_a_deletion() {
    let mut shop = Shop::start().await;
    shop.lag_for(Duration::from_millis(700)).await;
    shop.delete_and_save().await.is(303);
    let category = shop.category().await;
    assert_eq!(category["price"], 32);
    assert!(!category.to_string().contains("Crew"), "{category}");
}

#[tokio::test(start_paused = true)]
async fn a_form_that_can_only_read_a_stale_state_writes_nothing() {
    let mut shop = Shop::start().await;
    // The link returns after the form's read has timed out, in time for its write.
    shop.lag_for(Duration::from_millis(Settings::default().read_timeout_ms + 700)).await;
    let saved = shop.delete_and_save().await;
    let category = shop.category().await;
    assert!(!category.to_string().contains("Crew"), "{category}");
    assert_eq!(category["price"], 30);
    saved.is(503);
}

#[tokio::test(start_paused = true)]
async fn a_lock_does_not_wait_for_the_latest_state() {
    let mut shop = Shop::start().await;
    shop.lag_for(Duration::from_secs(3_600)).await;
    shop.show.category(json!({"name": "Balcony", "price": 20, "capacity": 9})).await;
    let path = format!("/shows/{}", shop.show.id);
    let page = shop.buyer.get(&path).await.is(200);
    let floor = format!("standard-{}", shop.category);
    let buyer = shop.buyer.at_another(&shop.follower_url);
    let locked = buyer.answer(page, &format!("{path}/best"), &[(&floor, "2")]).await.is(303);
    assert!(locked.location.starts_with("/orders/"), "{}", locked.location);
}

#[tokio::test(start_paused = true)]
async fn embedded_rows_need_no_read_index() {
    let shop = Shop::start().await;
    shop.lag_for(Duration::from_secs(3_600)).await;
    shop.show.organiser.clone().put("/api/organisers/me", json!({"name": "Players"})).await.is(200);
    let visitor = shop.buyer.at_another(&shop.follower_url);
    let started = tokio::time::Instant::now();
    for page in ["", "/dates"] {
        visitor.get(&format!("/embed/en/shows/{}{page}", shop.show.id)).await.is(200).has("$30.00");
    }
    // The paused clock would have moved on to the timeout of a read index.
    assert!(started.elapsed() < Duration::from_millis(Settings::default().read_timeout_ms));
}
