//! A show's questions and their answers. The ledger's stories have the rules.

use holdfast_testkit::client::Client;
use serde_json::{Value, json};

use super::{Show, each, rejected};

#[tokio::test(start_paused = true)]
async fn a_payment_brings_its_answers_and_gates_see_only_theirs() {
    let questions = json!([
        {"id": "guest", "kind": "name", "per": "ticket", "required": true},
        {"id": "diet", "label": "Allergies", "kind": "text"},
        {"id": "chair", "label": "Wheelchair", "kind": "tick", "atDoor": true},
    ]);
    let mut show = Show::draft(&Client::new().await, json!({ "questions": questions })).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    show.publish().await;
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).body;
    let (id, ticket) = (order["id"].as_str().unwrap(), &order["tickets"][0]["id"]);
    let refused = buyer.pay(id, "tok_visa").await;
    rejected(&refused, 409, "answers_required", Some("answers"));
    assert_eq!(refused.body["missing"], json!([{"questionId": "guest", "ticketId": ticket}]));

    let pay = |answers: Value| json!({"orderId": id, "token": "tok_visa", "answers": answers});
    let wrong = buyer.post("/api/payments", pay(json!([{"questionId": "chair", "value": "maybe"}]))).await;
    rejected(&wrong, 400, "invalid", Some("answers[0].value"));
    let answers = json!([
        {"questionId": "guest", "ticketId": ticket, "value": "Ada King"},
        {"questionId": "diet", "value": "Peanuts"},
        {"questionId": "chair", "value": true},
    ]);
    buyer.post("/api/payments", pay(answers)).await.is(201);
    let path = format!("/api/orders/{id}/answers");
    let saved = buyer.get(&path).await.is(200).body;
    assert_eq!(each(&saved, "value"), [&json!("Peanuts"), &json!(true), &json!("Ada King")]);
    assert_eq!(saved[1]["wording"], "Wheelchair");
    // A response can be sent back.
    assert_eq!(buyer.put(&path, saved.clone()).await.is(200).body, saved);

    let gate = show.send("POST", "/gates", json!({"name": "North"})).await.is(201).body;
    let mut gate = holdfast_testkit::client::nobody().with("gate-token", gate["token"].as_str().unwrap());
    let guests = show.path("/guests?q=king");
    let [at_gate, in_office] = [gate.get(&guests).await.is(200).body, show.organiser.get(&guests).await.body];
    assert_eq!(
        (&at_gate[0]["name"], each(&at_gate[0]["answers"], "questionId")),
        (&json!("Ada King"), vec![&json!("chair")])
    );
    assert_eq!(each(&in_office[0]["answers"], "questionId"), ["guest", "diet", "chair"]);
}

#[tokio::test(start_paused = true)]
async fn asks_name_is_a_view_of_one_question() {
    let mut show = Show::draft(&Client::new().await, json!({"asksName": true})).await;
    show.category(json!({"name": "Standing", "price": 20, "capacity": 9})).await;
    show.publish().await;
    assert_eq!(each(&show.send("GET", "", Value::Null).await.body["questions"], "id"), ["name"]);
    // Programs need no name for it.
    let mut buyer = Client::new().await;
    let order = show.order(&buyer, json!({"quantity": 1})).await.is(201).id();
    buyer.pay(&order, "tok_visa").await.is(201);
    assert_ne!(show.send("PATCH", "", json!({"questions": []})).await.is(200).body["asksName"], true);
    let own = json!({"questions": [{"label": "Who is booking?", "kind": "name", "required": true}]});
    assert_eq!(show.send("PATCH", "", own).await.is(200).body["asksName"], true);
}
