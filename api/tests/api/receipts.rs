//! Receipts, credit notes, the bookings of a period, and organisers' webhooks.

use holdfast_ledger::command::Service;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, NO_SUCH_ID};
use holdfast_testkit::clock;
use holdfast_testkit::refunds::{TwoSellers, capture};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::shows::{Show, each, rejected};

async fn give_profile(organiser: &mut Client, legal_name: &str) {
    let profile = json!({"name": "Riverside", "legalName": legal_name, "address": "1 Quay", "taxNumber": "CHE-1"});
    organiser.put("/api/organisers/me", profile).await.is(200);
}

fn amounts(of: &Value) -> Value {
    json!([of["net"], of["tax"], of["gross"]])
}

#[tokio::test(start_paused = true)]
async fn an_order_has_its_receipt_and_a_credit_note_for_each_refund() {
    let (mut organiser, mut buyer) = (Client::new().await, Client::new().await);
    give_profile(&mut organiser, "Riverside Ltd").await;
    let mut show = Show::draft(&organiser, json!({})).await;
    show.category(json!({"name": "Floor", "price": "10.10", "capacity": 9, "taxRate": "7,7 %"})).await;
    show.publish().await;
    let order = show.order(&buyer, json!({"quantity": 3})).await.is(201).body;
    let (id, path) = (order["id"].as_str().unwrap(), format!("/api/orders/{}/receipts", order["id"].as_str().unwrap()));
    assert_eq!(buyer.get(&path).await.is(200).body, json!([]));
    capture(&mut buyer, id).await;

    give_profile(&mut organiser, "Riverside AG").await;
    for (part, documents) in [(json!({"ticketIds": [order["tickets"][0]["id"]]}), 2), (json!({}), 3)] {
        show.send("POST", &format!("/orders/{id}/refund"), part).await.is(202);
        buyer.until(&path, |list| list.body.as_array().unwrap().len() == documents).await;
    }
    let list = buyer.get(&path).await.is(200).body;
    assert_eq!(each(&list, "kind"), ["receipt", "credit_note", "credit_note"]);
    assert_eq!((each(&list, "number"), &list[0]["series"]), (vec![&json!(1), &json!(2), &json!(3)], &json!("A")));
    let sums = json!([[28.13, 2.17, 30.3], [9.38, 0.72, 10.1], [18.75, 1.45, 20.2]]);
    assert_eq!(json!([0, 1, 2].map(|at| amounts(&list[at]))), sums);
    assert_eq!([0, 1].map(|at| &list[at]["seller"]["legalName"]), ["Riverside Ltd", "Riverside AG"]);
    assert_eq!([&list[0]["rates"][0]["taxRate"], &list[2]["corrects"]], ["7.7", "A-000001"]);
    assert_eq!(organiser.get(&path).await.is(200).body, list);
    assert_eq!(Client::new().await.get(&path).await.code(), "not_owner");
    buyer.get(&format!("/api/orders/{NO_SUCH_ID}/receipts")).await.is(404);

    let bookings = organiser.get("/api/sales/bookings").await.is(200).body;
    assert_eq!(each(&bookings, "receipt"), ["A-000001", "A-000002", "A-000003"]);
    let first_refund = bookings[1]["bookedAt"].as_str().unwrap();
    let before = organiser.get(&format!("/api/sales/bookings/totals?until={first_refund}")).await.is(200).body;
    let since = organiser.get(&format!("/api/sales/bookings/totals?from={first_refund}")).await.is(200).body;
    assert_eq!([&before, &since].map(|totals| &totals[0]["taxMinor"]), [217, -217]);
    let backwards = format!("/api/sales/bookings?from={first_refund}&until=2020-01-01T00:00:00Z");
    rejected(&organiser.get(&backwards).await, 400, "invalid", Some("until"));
    rejected(&organiser.get("/api/sales/bookings?from=soon").await, 400, "invalid", Some("from"));
    assert_eq!(buyer.get("/api/sales/bookings").await.is(200).body, json!([]));
}

#[tokio::test(start_paused = true)]
async fn a_seller_sees_only_their_own_receipt_of_a_shared_order() {
    let (mut ann, mut carl, mut buyer) = (Client::new().await, Client::new().await, Client::new().await);
    give_profile(&mut ann, "Ann").await;
    give_profile(&mut carl, "Carl").await;
    let wanted = json!({"tickets": [{"ticketId": ann.ticket("50").await}, {"ticketId": carl.ticket("40").await}]});
    let order = buyer.post("/api/orders", wanted).await.is(201).id();
    capture(&mut buyer, &order).await;
    let path = format!("/api/orders/{order}/receipts");
    assert_eq!(each(&buyer.get(&path).await.is(200).body, "number"), [1, 1]);
    assert_eq!(each(&carl.get(&path).await.is(200).body, "gross"), [40]);
}

#[tokio::test(start_paused = true)]
async fn an_organisers_webhook_is_their_own_and_hidden_from_older_services() {
    const OWN: &str = "/api/organisers/me/webhooks";
    let TwoSellers { sellers: [mut ann, mut carl], tickets, mut operator, .. } = TwoSellers::paid().await;
    let url = format!("https://{}.example/", ann.user_id().await);
    let accounts = json!({"url": url, "eventTypes": ["user:created"]});
    rejected(&ann.post(OWN, accounts).await, 400, "invalid", Some("eventTypes"));
    rejected(&ann.post(OWN, json!({"url": "ftp://a.example/"})).await, 400, "invalid", Some("url"));
    let created = ann.post(OWN, json!({ "url": url })).await.is(201);
    assert!(created.body["secret"].as_str().unwrap().starts_with("whsec_"));
    let path = format!("{OWN}/{}", created.id());
    assert_eq!(each(&ann.get(OWN).await.is(200).body, "secret"), [&Value::Null]);
    assert_eq!(carl.get(OWN).await.is(200).body, json!([]));
    carl.put(&path, json!({"url": "https://carl.example/"})).await.is(404);
    carl.delete(&path).await.is(404);

    let (world, key) = (World::shared().await, ServiceKey::from_seed(Service::Notifications, &[43; 32]));
    world.as_system(key.register()).await;
    let token = format!("Bearer {}", key.token("holdfast", clock::now_s()));
    let mut service = Client::anonymous(&world.url).with("authorization", token);
    let listed = |list: Value| list.as_array().unwrap().iter().find(|row| row["url"] == url).cloned();
    assert_eq!(listed(service.get("/api/services/webhooks").await.is(200).body), None);
    let filtered = listed(service.get("/api/services/webhooks?organisers=true").await.is(200).body).unwrap();
    assert_eq!(filtered["organiserId"], ann.user_id().await);
    let sellers = service.get(&format!("/api/services/sellers?ids={},{NO_SUCH_ID}", tickets[1])).await.is(200).body;
    assert_eq!((sellers.as_object().unwrap().len(), &sellers[&tickets[1]]), (1, &json!(carl.user_id().await)));
    assert!(listed(operator.get("/api/operator/webhooks").await.is(200).body).is_some());
    ann.delete(&path).await.is(204);
}

#[tokio::test(start_paused = true)]
async fn staff_get_a_receipts_customer_and_its_correction_only_with_the_scope_sell() {
    let (mut organiser, mut buyer) = (Client::new().await, Client::new().await);
    give_profile(&mut organiser, "Riverside Ltd").await;
    let question = json!({"id": "billing", "kind": "text", "label": "Billing address", "onReceipt": true});
    let mut show = Show::draft(&organiser, json!({"questions": [question]})).await;
    show.category(json!({"name": "Floor", "price": 10, "capacity": 9})).await;
    show.publish().await;
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    let answers = json!([{"questionId": "billing", "value": "9 Private Lane"}]);
    buyer.put(&format!("/api/orders/{order}/answers"), answers).await.is(200);
    capture(&mut buyer, &order).await;

    let answers = json!([{"questionId": "billing", "value": "10 Private Lane"}]);
    buyer.put(&format!("/api/orders/{order}/answers"), answers).await.is(200);

    let path = format!("/api/orders/{order}/receipts");
    let correction = format!("{path}/correction");
    organiser.key(&["read"]).await.post(&correction, json!({})).await.is(403);
    organiser.key(&["sell"]).await.post(&correction, json!({})).await.is(200);
    let keys = [organiser.key(&["read"]).await, organiser.key(&["sell"]).await, buyer.key(&["read"]).await];
    for (mut key, customer) in keys.into_iter().zip([None, Some("9 Private Lane"), Some("9 Private Lane")]) {
        let receipt = &key.get(&path).await.is(200).body[0];
        assert_eq!((receipt["number"].as_u64(), receipt["customer"].as_str()), (Some(1), customer));
        let lines = |value: &str| json!(customer.map(|_| json!([{"label": "Billing address", "value": value}])));
        assert_eq!(receipt["customerLines"], lines("9 Private Lane"));
        assert_eq!(receipt["correction"]["customerLines"], lines("10 Private Lane"));
    }
}
