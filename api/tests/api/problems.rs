//! The list of problems and `/healthz`, while one part of a shop after the other fails.

use std::time::Duration;

use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::version::Versions;
use holdfast_raft::node::ProblemKind;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::world::{self, World, service_key};
use holdfast_testkit::{network, node};
use serde_json::{Value, json};
use tokio::time::sleep;

use crate::conventions::signed_by;

const PATH: &str = "/api/services/problems";

/// A node that checks its shop. The test plays the payments service.
struct Shop {
    world: World,
    operator: Person,
}

impl Shop {
    async fn open() -> Shop {
        let node = node::start(node::options(Versions::SHIPPED.max)).await;
        let app = world::app(&node, world::settings());
        tokio::spawn(app.clone().run_monitor());
        let world = World { node, sandbox: Default::default(), url: network::serve(app) };
        Shop { operator: Person::operator(&world).await, world }
    }

    /// Lets time pass, in which the service reports these failures or is silent. Returns the kinds of the problems.
    async fn after(&mut self, seconds: u64, failing: Option<&[&str]>) -> Vec<Value> {
        for _ in 0..seconds / 5 {
            if let Some(failing) = failing {
                signed_by(&service_key(), &self.world.url).post(PATH, json!({ "failing": failing })).await.is(200);
            }
            sleep(Duration::from_secs(5)).await;
        }
        let health = Client::anonymous(&self.world.url).get("/healthz").await;
        let problems = self.operator.client.get("/api/operator/problems").await.is(200).body;
        let kinds: Vec<Value> = problems.as_array().unwrap().iter().map(|problem| problem["kind"].clone()).collect();
        let (code, status) = if kinds.is_empty() { (200, "ok") } else { (503, "not well") };
        assert_eq!(health.is(code).body, json!({ "status": status }));
        kinds
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_service_is_a_problem_within_a_minute_and_its_restart_is_none() {
    let mut shop = Shop::open().await;
    assert!(shop.after(120, None).await.is_empty(), "no separate service takes the payments");
    shop.world.as_system(Command::RecordPaymentsElsewhere).await;
    assert!(shop.after(120, Some(&[])).await.is_empty());
    assert!(shop.after(30, None).await.is_empty());
    assert_eq!(shop.after(25, None).await, ["payments_down"]);
    assert!(shop.after(5, Some(&[])).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_failed_dependency_is_a_problem_only_while_it_lasts() {
    let mut shop = Shop::open().await;
    for (dependency, kind) in [("nats", "broker_fails"), ("mail", "mail_fails"), ("provider", "provider_fails")] {
        assert!(shop.after(30, Some(&[dependency])).await.is_empty());
        for _ in 0..3 {
            assert!(shop.after(5, None).await.is_empty());
        }
        assert_eq!(shop.after(50, Some(&[dependency])).await, [kind]);
        assert!(shop.after(15, None).await.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_that_takes_no_writes_still_lists_its_problem_and_who_is_told() {
    let mut shop = Shop::open().await;
    let (key, url) = (ServiceKey::from_seed(Service::Notifications, &[3; 32]), shop.world.url.clone());
    shop.world.as_system(key.register()).await;
    let mut seller = Client::signed_up(&url).await;
    shop.world.node.report_problem(ProblemKind::RolledBack, Some("Nobody can buy.".into()));
    assert_eq!(shop.after(60, None).await, ["rolled_back"]);
    seller.post("/api/tickets", json!({ "title": "Box", "price": 12 })).await.is(503);
    seller.get("/readyz").await.is(503);
    let list = signed_by(&key, &url).get(PATH).await.is(200).body;
    assert_eq!(list["problems"][0]["message"], "Nobody can buy.");
    assert_eq!(list["recipients"], json!([shop.operator.email]));
}
