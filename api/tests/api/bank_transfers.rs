//! Bank transfers through the API: rights, fields, typed input and the search. The stories have the rules.

use futures_util::future::join_all;
use holdfast_events::bank_reference::in_groups;
use holdfast_testkit::client::{Client, new_email};
use holdfast_testkit::people::Person;
use holdfast_testkit::shows::{Show, each, rejected};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::room::passes::verified;

const ACCOUNT: &str = "/api/organisers/me/bank-account";
const IBAN: &str = "DE89370400440532013000";

async fn permit(world: &World, organiser: &Person, is_permitted: bool) {
    let path = format!("/api/operator/users/{}/organiser", organiser.id);
    Person::operator(world).await.client.put(&path, json!({"bankTransfers": is_permitted})).await.is(200);
}

/// Publishes 20 standing tickets at 11.90 euros with tax, of which 5 may await a transfer.
async fn offered(world: &World) -> (Show, Person) {
    let mut owner = Person::at(&world.url).await;
    permit(world, &owner, true).await;
    owner.client.put(ACCOUNT, json!({"holder": "Club", "iban": IBAN})).await.is(200);
    let mut show = Show::draft(&owner.client, json!({"currency": "EUR", "taxRate": "19", "bankTransfer": {}})).await;
    show.category(json!({"name": "Floor", "price": "11.90", "capacity": 20})).await;
    show.publish().await;
    (show, owner)
}

/// Returns a new buyer, and the path of their locked order.
async fn locked(world: &World, show: &Show, quantity: u32) -> (Client, String) {
    let buyer = verified(world, &new_email()).await;
    let order = show.order(&buyer, json!({ "quantity": quantity })).await.is(201).id();
    (buyer, format!("/api/orders/{order}"))
}

#[tokio::test(start_paused = true)]
async fn only_the_session_of_a_permitted_owner_sets_the_account() {
    let world = World::fresh().await;
    let (mut owner, mut manager) = (Person::at(&world.url).await, Person::at(&world.url).await);
    owner.employ(&mut manager, "manager").await;
    let account = json!({"holder": " Club  e.V. ", "iban": "IBAN: de89 3704\u{a0}0044 0532 0130 00\n"});
    rejected(&owner.client.put(ACCOUNT, account.clone()).await, 403, "bank_transfers_not_permitted", None);
    let mut show = Show::draft(&owner.client, json!({})).await;
    rejected(&show.send("PATCH", "", json!({"bankTransfer": {}})).await, 403, "bank_transfers_not_permitted", None);

    permit(&world, &owner, true).await;
    for typo in ["DE89 3704 0044 0532 0130 01", "DE89 03704 0044 0532 0130 00"] {
        let account = json!({"holder": "Club", "iban": typo});
        rejected(&owner.client.put(ACCOUNT, account).await, 400, "invalid", Some("iban"));
    }
    rejected(&manager.client.put(ACCOUNT, account.clone()).await, 403, "role_too_low", None);
    owner.client.key(&["sell"]).await.put(ACCOUNT, account.clone()).await.is(403);
    owner.client.put(ACCOUNT, account).await.is(200);
    let saved = manager.client.get(ACCOUNT).await.is(200).body;
    assert_eq!(saved, json!({"permitted": true, "holder": "Club e.V.", "iban": IBAN}));
    rejected(&manager.client.delete(ACCOUNT).await, 403, "role_too_low", None);
    assert_eq!(owner.client.delete(ACCOUNT).await.is(200).body, json!({"permitted": true}));
}

#[tokio::test(start_paused = true)]
async fn buyers_who_ask_at_once_stay_within_the_share() {
    let world = World::fresh().await;
    let (mut show, _) = offered(&world).await;
    let buyers = join_all((0..8).map(|_| locked(&world, &show, 2))).await;
    let ask =
        async |(mut buyer, order): (Client, String)| buyer.post(&format!("{order}/bank-transfer"), json!({})).await;
    let (accepted, others): (Vec<_>, Vec<_>) =
        join_all(buyers.into_iter().map(ask)).await.into_iter().partition(|it| it.status == 200);
    assert_eq!(accepted.len(), 2);
    for response in others {
        rejected(&response, 409, "bank_transfer_not_available", None);
        assert_eq!(json!([response.body["reason"], response.body["left"]]), json!(["share_used", 1]));
    }
    let seen = show.send("GET", "", Value::Null).await.is(200).body;
    assert_eq!(seen["bankTransfer"], json!({"daysToPay": 7, "percentMax": 25}));
    assert_eq!(seen["categories"][0]["bankTransfersLeft"], 1);
}

#[tokio::test(start_paused = true)]
async fn the_payment_request_has_the_tax_and_follows_the_account() {
    let world = World::fresh().await;
    let (show, mut owner) = offered(&world).await;
    let (mut buyer, order) = locked(&world, &show, 2).await;
    let request = format!("{order}/bank-transfer");
    assert!(buyer.get(&format!("{order}/whole")).await.is(200).body["bankOffer"]["payBy"].is_string());
    rejected(&buyer.get(&request).await, 409, "no_payment_request", None);
    let waiting = buyer.post(&request, json!({"name": "Müller GmbH"})).await.is(200);
    assert_eq!(json!([waiting.body["status"], waiting.body["extensionsLeft"]]), json!(["created", 0]));
    let paid = buyer.post("/api/payments", json!({"orderId": waiting.id(), "token": "tok_visa"})).await;
    rejected(&paid, 409, "awaits_bank_transfer", None);

    let shown = buyer.get(&request).await.is(200).body;
    let facts =
        json!([shown["net"], shown["tax"], shown["gross"], shown["customerLines"], shown["bankTransfer"]["account"]]);
    assert_eq!(facts, json!([20, 3.8, 23.8, [{"value": "Müller GmbH"}], {"holder": "Club", "iban": IBAN}]));
    assert_eq!(owner.client.get(&request).await.is(200).body, shown);
    rejected(&Person::at(&world.url).await.client.get(&request).await, 403, "not_owner", None);
    rejected(&owner.client.key(&["read"]).await.get(&request).await, 403, "scope_missing", None);

    let tag = buyer.get(&order).await.is(200).header("etag").to_string();
    permit(&world, &owner, false).await;
    let hidden = buyer.with("if-none-match", &tag).get(&order).await.is(200).body;
    assert_eq!(hidden["bankTransfer"].get("account"), None);
}

#[tokio::test(start_paused = true)]
async fn staff_find_an_ended_transfer_by_a_line_of_their_statement() {
    let world = World::fresh().await;
    let (mut show, mut owner) = offered(&world).await;
    let (mut buyer, order) = locked(&world, &show, 1).await;
    let waiting = buyer.post(&format!("{order}/bank-transfer"), json!({"name": "Müller GmbH"})).await.is(200);
    owner.client.delete(&order).await.is(204);

    let reference = in_groups(waiting.body["bankTransfer"]["reference"].as_str().unwrap()).to_lowercase();
    let line = format!("/api/organisers/me/bank-transfers?q=GUTSCHRIFT+SVWZ{}EREF", reference.replace(' ', "+"));
    for path in [line.as_str(), "/api/organisers/me/bank-transfers?q=MUELLER"] {
        assert_eq!(each(&owner.client.get(path).await.is(200).body, "id"), [&waiting.body["id"]], "{path}");
        assert_eq!(Person::at(&world.url).await.client.get(path).await.is(200).body, json!([]), "another organiser");
    }
    let open = "/api/organisers/me/bank-transfers?open=true";
    assert_eq!(owner.client.get(open).await.is(200).body, json!([]));

    show.send("POST", &format!("/orders/{}/received", waiting.id()), json!({"amount": "11.90"})).await.is(200);
    assert_eq!(owner.client.get(open).await.is(200).body[0]["bankTransfer"]["repaymentDue"], 11.9);
    assert_eq!(show.send("GET", "/orders?repayment=due", Value::Null).await.is(200).body[0]["id"], waiting.body["id"]);
    assert_eq!(show.send("GET", "/orders", Value::Null).await.is(200).body, json!([]), "the list has only sales");
}

#[tokio::test(start_paused = true)]
async fn staff_name_the_time_to_pay_in_the_zone_of_the_show() {
    let world = World::fresh().await;
    let (mut show, mut owner) = offered(&world).await;
    let hold = show.send("POST", "/issue", json!({"quantity": 12, "hold": true})).await.is(201).id();
    let request = format!("/api/orders/{hold}/bank-transfer");
    rejected(&owner.client.post(&request, json!({})).await, 400, "email_required", Some("email"));
    let late = json!({"email": new_email(), "payBy": "2099-12-01T12:00"});
    rejected(&owner.client.post(&request, late).await, 400, "invalid", Some("payBy"));
    let waiting = owner.client.post(&request, json!({"email": new_email(), "payBy": "2030-01-10T12:00"})).await.is(200);
    let times = json!([waiting.body["bankTransfer"]["payBy"], waiting.body["expiresAt"]]);
    assert_eq!(times, json!(["2030-01-10T20:00:00.000Z", "2030-01-13T20:00:00.000Z"]));
}
