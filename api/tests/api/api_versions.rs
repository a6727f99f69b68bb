//! Version 0.3 of the API is rejected, by its header or by the pin of an API key.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{ApiVersion, SignedIn};
use holdfast_testkit::client::{Client, TestResponse};
use holdfast_testkit::shows::rejected;
use holdfast_testkit::world::World;
use serde_json::json;

const HEADER: &str = "holdfast-version";
const KEYS: &str = "/api/users/me/keys";

fn names_the_upgrade_step(response: &TestResponse, field: &str) {
    rejected(response, 400, "invalid", Some(field));
    assert!(response.text.contains("Name the price in each order"), "{}", response.text);
}

#[tokio::test(start_paused = true)]
async fn only_version_0_4_is_served() {
    let client = Client::new().await;
    let ticket = json!({"title": "Lear", "price": 20});
    for version in ["0.3", "0.3.0"] {
        let response = client.with(HEADER, version).post("/api/tickets", ticket.clone()).await;
        names_the_upgrade_step(&response, "Holdfast-Version");
    }
    rejected(&client.with(HEADER, "3").get("/api/shows").await, 400, "invalid", Some("Holdfast-Version"));
    for version in ["0.4", "0.4.0"] {
        client.with(HEADER, version).post("/api/tickets", ticket.clone()).await.is(201);
    }
}

#[tokio::test(start_paused = true)]
async fn a_pinned_key_is_rejected_until_its_owner_unpins_it() {
    let mut owner = Client::new().await;
    let mut program = owner.key(&["read"]).await;
    let id = owner.get(KEYS).await.is(200).body[0]["id"].as_str().unwrap().to_string();
    let key = format!("{KEYS}/{id}");
    names_the_upgrade_step(&owner.put(&key, json!({"apiVersion": "0.3"})).await, "apiVersion");
    rejected(&owner.put(&key, json!({"apiVersion": "0.2"})).await, 400, "invalid", Some("apiVersion"));
    program.get("/api/orders").await.is(200);

    // An earlier release has pinned it.
    let session = owner.get("/api/users/me/sessions").await.is(200).body[0]["id"].as_str().unwrap().parse().unwrap();
    let actor = Actor::User(SignedIn { user: owner.user_id().await.parse().unwrap(), session, epoch: 0 });
    let version = Some(ApiVersion::V0_3);
    let pin = Command::PinApiKey { key: id.parse().unwrap(), version, tagged: Default::default() };
    assert!(World::shared().await.app().propose(actor, None, pin).await.unwrap().is_ok());
    assert_eq!(owner.get(KEYS).await.is(200).body[0]["apiVersion"], "0.3");
    names_the_upgrade_step(&program.get("/api/orders").await, "Holdfast-Version");
    program.with(HEADER, "0.4").get("/api/orders").await.is(200);

    assert_eq!(owner.put(&key, json!({"apiVersion": null})).await.is(200).body.get("apiVersion"), None);
    program.get("/api/orders").await.is(200);
}
