//! Scans at a gate, and what its link allows.

use futures_util::future::join_all;
use holdfast_testkit::client::{Client, PASSWORD};
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{Gate, buy, person, show_at, tickets_of, tonight};
use crate::shows::{START, each, rejected};

#[tokio::test(start_paused = true)]
async fn one_scan_of_many_admits_and_its_retry_does_too() {
    let show = show_at(&Client::new().await, &tonight(), 0).await;
    let tickets = buy(&show, &Client::new().await, 2).await;
    let gates = join_all(["Door 1", "Door 2", "Door 3"].map(|name| Gate::of(&show.organiser, &show.id, name))).await;
    let verdicts = join_all(gates.iter().map(|gate| gate.verdict(&tickets[0], "first"))).await;
    assert_eq!(verdicts.iter().filter(|verdict| *verdict == "in").count(), 1, "{verdicts:?}");
    assert_eq!(join_all(gates.iter().map(|gate| gate.verdict(&tickets[0], "first"))).await, verdicts, "retries");

    let winner = verdicts.iter().position(|verdict| verdict == "in").unwrap();
    let second = gates[winner].scan(&tickets[0], "second").await;
    assert_eq!(second["reason"], "admitted");
    assert_eq!(second["ticket"]["gate"], format!("Door {}", winner + 1));
    assert!(second["ticket"]["admittedAt"].is_string());
    assert_eq!((&second["admittedCount"], &second["expectedCount"]), (&json!(1), &json!(2)));
}

#[tokio::test(start_paused = true)]
async fn a_ticket_of_another_show_of_the_same_evening_is_not_used_up() {
    let (organiser, buyer, starts) = (Client::new().await, Client::new().await, tonight());
    let (here, there) = (show_at(&organiser, &starts, 0).await, show_at(&organiser, &starts, 0).await);
    let ticket = buy(&there, &buyer, 1).await.remove(0);
    assert_eq!(Gate::of(&organiser, &here.id, "Here").await.verdict(&ticket, "1").await, "other_show");
    assert_eq!(Gate::of(&organiser, &there.id, "There").await.verdict(&ticket, "1").await, "in");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_for_another_evening_needs_a_second_step_which_can_be_undone() {
    let show = show_at(&Client::new().await, START, 0).await;
    let ticket = buy(&show, &Client::new().await, 1).await.remove(0);
    let gate = Gate::of(&show.organiser, &show.id, "Door 1").await;
    assert_eq!([gate.verdict(&ticket, "1").await, gate.verdict(&ticket, "2").await], ["other_day"; 2]);
    assert_eq!(gate.count().await, [0, 1]);
    let confirmed = json!({"code": ticket["token"], "scanId": "3", "anyDay": true});
    assert_eq!(gate.post("scans", confirmed.clone()).await.is(200).body["admitted"], true);

    let undo = |scan: &str| gate.post("scans/undo", json!({"ticketId": ticket["ticketId"], "scanId": scan}));
    rejected(&undo("2").await, 409, "not_admitted", None);
    let index = undo("3").await.is(204).log_index();
    undo("3").await.is(204);
    assert_eq!(gate.post("scans", confirmed).await.is(200).body["reason"], "undone", "a late retry");
    assert_eq!(gate.count().await, [0, 1]);
    let audit = Client::operator().await.get("/api/operator/audit?limit=100").await.is(200).body;
    let rows: Vec<&Value> =
        audit.as_array().unwrap().iter().filter(|row| row["subject"] == ticket["ticketId"]).collect();
    assert_eq!(rows.len(), 1, "{audit}");
    assert_eq!((&rows[0]["action"], &rows[0]["logIndex"]), (&json!("undo_admission"), &json!(index)));
    assert_eq!(rows[0]["actor"], format!("gate:{}", gate.id));
}

#[tokio::test(start_paused = true)]
async fn a_ticket_of_another_seller_of_an_open_show_is_never_admitted() {
    let (name, starts) = (crate::shows::details()["name"].clone(), tonight());
    let (sellers, mut buyer, mut tickets) =
        ([Client::new().await, Client::new().await], Client::new().await, Vec::new());
    for seller in &sellers {
        let listed = json!({"title": "Hamlet", "price": 1, "eventName": name, "startsAt": starts});
        let order = buyer.order(&seller.clone().post("/api/tickets", listed).await.is(201).id()).await;
        buyer.pay(&order, "tok_visa").await.is(201);
        tickets.extend(tickets_of(&buyer, &order).await);
    }
    assert_eq!(tickets[0]["showId"], tickets[1]["showId"]);
    let gate = Gate::of(&sellers[0], tickets[0]["showId"].as_str().unwrap(), "Ann's gate").await;
    assert_eq!([gate.verdict(&tickets[1], "1").await, gate.verdict(&tickets[1], "2").await], ["other_seller"; 2]);
    assert_eq!(gate.verdict(&tickets[0], "3").await, "in");
    assert_eq!(gate.count().await, [1, 1]);
    assert_eq!(each(&gate.get("door-list").await.is(200).body, "ticketId"), [&tickets[0]["ticketId"]]);
    rejected(&buyer.post(&format!("{}/gates", gate.show), json!({"name": "Mine"})).await, 403, "not_owner", None);
}

#[tokio::test(start_paused = true)]
async fn a_void_code_names_its_reason() {
    let mut show = show_at(&Client::new().await, &tonight(), 20).await;
    let (mut buyer, mut friend) = (Client::new().await, person("friend").await);
    let (tickets, refunded) = (buy(&show, &buyer, 4).await, buy(&show, &buyer, 1).await.remove(0));
    let gate = Gate::of(&show.organiser, &show.id, "Door 1").await;
    World::shared().await.refund(refunded["orderId"].as_str().unwrap()).await;
    assert_eq!(gate.verdict(&refunded, "1").await, "refunded");

    let offer = buyer.post("/api/transfers", json!({"ticketIds": [tickets[0]["ticketId"]]})).await.is(201);
    friend.post("/api/transfers/accept", json!({"token": offer.body["token"]})).await.is(200);
    assert_eq!(gate.verdict(&tickets[0], "2").await, "transferred");
    let address = friend.get("/api/users/currentuser").await.body["currentUser"]["email"].clone();
    let found = gate.get(&format!("guests?q={}", address.as_str().unwrap())).await.is(200).body;
    assert_eq!((each(&found, "ticketId"), each(&found, "issue")), (vec![&tickets[0]["ticketId"]], vec![&json!(1)]));
    assert_eq!(gate.verdict(&friend.get("/api/users/me/tickets").await.is(200).body[0], "3").await, "in");

    let held = format!("/api/users/me/tickets/{}", tickets[1]["ticketId"].as_str().unwrap());
    buyer.until(&held, |held| held.body["cannotResell"].is_null()).await;
    let resale = format!("/api/tickets/{}/resale", tickets[1]["ticketId"].as_str().unwrap());
    let listing = buyer.post(&resale, json!({"price": 20})).await.is(201).id();
    assert_eq!(gate.verdict(&tickets[1], "4").await, "listed");
    assert!(!each(&gate.get("door-list").await.is(200).body, "ticketId").contains(&&tickets[1]["ticketId"]));
    let order = friend.order(&listing).await;
    friend.pay(&order, "tok_visa").await.is(201);
    buyer.until(&held, |held| held.status == 404).await;
    assert_eq!(gate.verdict(&tickets[1], "5").await, "resold");
    assert_eq!(gate.verdict(&tickets_of(&friend, &order).await[0], "6").await, "in");

    let code = tickets[2]["code"].as_str().unwrap();
    let changed = format!("{}{}{}", &code[..40], if &code[40..41] == "A" { "B" } else { "A" }, &code[41..]);
    assert_eq!(gate.verdict(&json!({ "code": changed }), "7").await, "forged");
    assert_eq!(gate.verdict(&json!({"code": "Row 4, seat 7"}), "8").await, "malformed");
    assert!(show.send("POST", "/cancel", Value::Null).await.status < 300);
    assert_eq!(gate.verdict(&tickets[3], "9").await, "cancelled");
}

#[tokio::test(start_paused = true)]
async fn a_link_opens_its_own_door_only_until_it_is_revoked() {
    let mut organiser = Client::new().await;
    let (show, other) = (show_at(&organiser, &tonight(), 0).await, show_at(&organiser, &tonight(), 0).await);
    let ticket = buy(&show, &Client::new().await, 1).await.remove(0);
    let gate = Gate::of(&organiser, &show.id, "Door 1").await;
    let mut staff = gate.client.clone();
    rejected(&staff.get(&other.path("/door")).await, 404, "gate_not_found", None);
    rejected(&staff.get(&show.path("/gates")).await, 401, "not_signed_in", None);
    rejected(&staff.post(&show.path("/gates"), json!({"name": "Mine"})).await, 401, "not_signed_in", None);
    rejected(&gate.get("guests").await, 400, "invalid", Some("q"));
    for token in [format!("{}{}", gate.id, "0".repeat(32)), gate.id.clone(), "x".into()] {
        let mut mistyped = Client::anonymous(SHARED_URL).with("gate-token", token);
        rejected(&mistyped.get(&show.path("/door")).await, 404, "gate_not_found", None);
    }
    rejected(&gate.post("scans", json!({"code": ticket["code"]})).await, 400, "invalid", Some("scanId"));

    let path = show.path(&format!("/gates/{}", gate.id));
    rejected(&Client::new().await.delete(&path).await, 404, "gate_not_found", None);
    organiser.delete(&path).await.is(204);
    rejected(&gate.post("scans", json!({"code": ticket["code"], "scanId": "1"})).await, 403, "gate_revoked", None);
    rejected(&gate.get("door-list").await, 403, "gate_revoked", None);
    let listed = organiser.get(&show.path("/gates")).await.is(200).body;
    assert!(listed[0]["revokedAt"].is_string() && listed[0]["token"].is_null(), "{listed}");
}

#[tokio::test(start_paused = true)]
async fn a_retried_creation_returns_the_same_gate() {
    let show = show_at(&Client::new().await, START, 0).await;
    let mut organiser = show.organiser.with("idempotency-key", "gate");
    let first = organiser.post(&show.path("/gates"), json!({"name": " Door  1 "})).await.is(201).body;
    assert_eq!(first["name"], "Door 1");
    assert_eq!(organiser.post(&show.path("/gates"), json!({"name": "Door 1"})).await.is(201).body, first);
}

#[tokio::test(start_paused = true)]
async fn a_gate_finds_a_guest_by_whole_address_or_order_number_until_they_are_erased() {
    let show = show_at(&Client::new().await, &tonight(), 0).await;
    let mut anna = person("Anna.Muller").await;
    buy(&show, &person("annabel").await, 1).await;
    let tickets = buy(&show, &anna, 2).await;
    let gate = Gate::of(&show.organiser, &show.id, "Door 1").await;
    let mut organiser = show.organiser.clone();
    assert_eq!(organiser.get(&show.path("/guests?q=anna")).await.is(200).body.as_array().unwrap().len(), 3);
    let in_office = organiser.get(&show.path("/guests?q=m%C3%BCller%20ANNA")).await.is(200).body;
    let address = in_office[0]["email"].as_str().unwrap();
    for part in ["anna", ".com", &address[1..], &address[..address.len() - 1]] {
        assert_eq!(gate.get(&format!("guests?q={part}")).await.is(200).body, json!([]), "{part}");
    }
    let by_address = format!("guests?q={}", address.to_uppercase());
    let found = gate.get(&by_address).await.is(200).body;
    assert_eq!(found[0]["email"], "A•••@t•••.com");
    assert_eq!(each(&found, "ticketId"), [&tickets[0]["ticketId"], &tickets[1]["ticketId"]]);
    let by_number = format!("guests?q=%23{}", found[0]["orderNumber"].as_str().unwrap().to_lowercase());
    assert_eq!(gate.get(&by_number).await.is(200).body, found);

    let admit = json!({"ticketId": found[0]["ticketId"], "orderId": found[0]["orderId"], "issue": 0, "scanId": "1"});
    assert_eq!(gate.post("scans", admit).await.is(200).body["admitted"], true);
    assert_eq!(gate.verdict(&tickets[0], "2").await, "admitted");

    assert!(anna.send("DELETE", "/api/users/me", Some(json!({ "password": PASSWORD }))).await.status < 300);
    assert_eq!(gate.get(&by_address).await.is(200).body, json!([]));
    assert_eq!(each(&gate.get(&by_number).await.is(200).body, "email"), [&Value::Null; 2]);
}
