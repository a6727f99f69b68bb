//! Rights end when their reason ends, and nobody reads what is not theirs.

use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::Roles;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, a_ticket_and_a_buyer};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

#[tokio::test(start_paused = true)]
async fn the_stream_of_a_revoked_service_ends() {
    let (world, key) = (World::shared().await, ServiceKey::from_seed(Service::Notifications, &[41; 32]));
    world.as_system(key.register()).await;
    let token = key.token("holdfast", clock::now_s());
    let service = Client::anonymous(&world.url).with("authorization", format!("Bearer {token}"));
    let mut events = service.follow("/api/events", None).await;
    Client::new().await;
    assert_eq!(events.next().await.unwrap().name, "event");
    world.as_system(Command::RevokeServiceKey { key_id: key.key_id().to_string() }).await;
    assert_eq!(events.until(|event| event.name == "end").await.data["reason"], "revoked");
    assert!(events.next().await.is_none());
}

#[tokio::test(start_paused = true)]
async fn only_its_seller_reads_the_external_id_of_a_ticket() {
    let mut seller = Client::new().await;
    let created = seller.post("/api/tickets", json!({"title": "Final", "price": 90, "externalId": "868533"})).await;
    assert_eq!(created.body["externalId"], "868533");
    let (one, list) =
        (format!("/api/tickets/{}", created.id()), format!("/api/tickets?seller={}", seller.user_id().await));
    let nobody = Client::anonymous(SHARED_URL);
    for (mut reader, id) in
        [(seller, json!("868533")), (Client::new().await, Value::Null), (nobody.clone(), Value::Null)]
    {
        assert_eq!(reader.get(&one).await.is(200).body["externalId"], id);
        let listed = reader.get(&list).await.is(200).body;
        assert_eq!((&listed[0]["title"], &listed[0]["externalId"]), (&json!("Final"), &id));
    }
    let streamed = nobody.follow(&format!("{one}/events"), None).await.next().await.unwrap().data;
    assert_eq!((&streamed["title"], &streamed["externalId"]), (&json!("Final"), &Value::Null));
}

#[tokio::test(start_paused = true)]
async fn if_match_is_compared_after_the_owner() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let mut stranger = Client::new().await.with("if-match", "\"77\"");
    for (method, path, body) in [
        ("POST", format!("/api/orders/{order}/extend"), None),
        ("DELETE", format!("/api/orders/{order}"), None),
        ("POST", format!("/api/orders/{order}/refund-request"), None),
        ("POST", "/api/payments".to_string(), Some(json!({"orderId": order, "token": "tok_visa"}))),
        ("DELETE", format!("/api/tickets/{ticket}"), None),
    ] {
        let response = stranger.send(method, &path, body).await;
        assert_eq!(
            (response.status, response.code(), &response.body["version"]),
            (401, "not_owner", &Value::Null),
            "{path}"
        );
    }
    buyer.with("if-match", "\"77\"").send("POST", &format!("/api/orders/{order}/extend"), None).await.is(412);
}

#[tokio::test(start_paused = true)]
async fn the_password_of_a_webhook_is_masked_and_survives_a_change() {
    const WEBHOOKS: &str = "/api/operator/webhooks";
    let (url, masked) = ("https://shop:s3cret@hooks.example/in", "https://shop:***@hooks.example/in");
    let mut admin = Client::operator().await;
    let id = admin.post(WEBHOOKS, json!({ "url": url })).await.is(201).id();
    let mut reader = Client::with_roles(Roles { operator_read: true, ..Roles::default() }).await;
    let listed = reader.get(WEBHOOKS).await.is(200).text;
    assert!(listed.contains(masked) && !listed.contains("s3cret"), "{listed}");

    let path = format!("{WEBHOOKS}/{id}");
    admin.put(&path, json!({"url": masked, "eventTypes": ["order:completed"]})).await.is(200);
    admin.put(&path, json!({"url": "https://shop:***@elsewhere.example/in"})).await.is(400);
    let stored = World::shared().await.node.read(Consistency::Linearizable, query::webhooks).await.unwrap();
    assert_eq!(stored.iter().find(|(known, _)| known.to_string() == id).unwrap().1.url, url);
}
