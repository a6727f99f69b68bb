//! The upload of scans that gates made without a network.

use holdfast_testkit::client::Client;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::{Gate, buy, show_at, tonight};
use crate::shows::{each, rejected};

fn scan(row: &Value, id: &str, minute: u32) -> Value {
    let at = format!("2025-02-14T19:{minute}:00.000Z");
    json!({"scanId": id, "ticketId": row["ticketId"], "orderId": row["orderId"], "issue": row["issue"], "scannedAt": at})
}

#[tokio::test(start_paused = true)]
async fn an_upload_reports_double_entries_and_void_tickets_once() {
    let (mut show, buyer) = (show_at(&Client::new().await, &tonight(), 0).await, Client::new().await);
    let (tickets, refunded) = (buy(&show, &buyer, 2).await, buy(&show, &buyer, 1).await.remove(0));
    let north = Gate::of(&show.organiser, &show.id, "North").await;
    let south = Gate::of(&show.organiser, &show.id, "South").await;
    let list = south.get("door-list").await.is(200);
    assert!(!list.text.contains('@'), "the list has no addresses: {}", list.text);
    let row = |ticket: &Value| {
        list.body.as_array().unwrap().iter().find(|row| row["ticketId"] == ticket["ticketId"]).unwrap()
    };
    World::shared().await.refund(refunded["orderId"].as_str().unwrap()).await;

    // The south gate's first scan reached the ledger, and only its response was lost.
    assert_eq!(south.verdict(&tickets[1], "lost").await, "in");
    let uploaded = north.post("scans/offline", json!({"scans": [scan(row(&tickets[0]), "a", 49)]})).await.is(200);
    assert_eq!(uploaded.body, json!([{}]));
    let scans = [scan(row(&tickets[1]), "lost", 50), scan(row(&tickets[0]), "b", 52), scan(row(&refunded), "c", 53)];
    for _ in 0..2 {
        let uploaded = south.post("scans/offline", json!({ "scans": scans })).await.is(200);
        assert_eq!(uploaded.body, json!([{}, {"conflict": "admitted"}, {"conflict": "refunded"}]));
    }

    let conflicts = show.send("GET", "/conflicts", Value::Null).await.is(200).body;
    assert_eq!(each(&conflicts, "reason"), ["refunded", "admitted"]);
    let double = ["gate", "scannedAt", "admittedGate", "admittedAt"].map(|member| &conflicts[1][member]);
    assert_eq!(double, ["South", "2025-02-14T19:52:00.000Z", "North", "2025-02-14T19:49:00.000Z"]);
    assert_eq!(north.get("conflicts").await.is(200).body, conflicts);
    assert_eq!(north.count().await, [2, 2]);
    assert_eq!(each(&show.send("GET", "/gates", Value::Null).await.is(200).body, "admitted"), [1, 1]);

    let too_many = vec![scans[0].clone(); 101];
    rejected(&south.post("scans/offline", json!({ "scans": too_many })).await, 400, "invalid", Some("scans"));
    let undated = json!({"scans": [scans[0], scan(row(&tickets[0]), "d", 99)]});
    rejected(&south.post("scans/offline", undated).await, 400, "invalid", Some("scans[1].scannedAt"));
}

#[tokio::test(start_paused = true)]
async fn a_replaced_link_reads_nothing_and_uploads_its_scans() {
    let mut show = show_at(&Client::new().await, &tonight(), 0).await;
    let tickets = buy(&show, &Client::new().await, 2).await;
    let old = Gate::of(&show.organiser, &show.id, "North").await;
    let rows = old.get("door-list").await.is(200).body;
    let mut recent = scan(&rows[0], "a", 10);
    recent["scannedAt"] = old.get("door").await.body["now"].clone();
    let new = show.send("POST", &format!("/gates/{}/replace", old.id), json!({})).await.is(201).body;
    assert_eq!(show.send("GET", "/gates", Value::Null).await.body[0]["replacedBy"], new["id"]);

    for route in ["door", "door-list", "guests?q=anna", "conflicts"] {
        rejected(&old.get(route).await, 403, "gate_revoked", None);
    }
    rejected(&old.post("scans", json!({"code": tickets[0]["code"], "scanId": "1"})).await, 403, "gate_revoked", None);
    assert_eq!(old.get("door").await.body["replaced"], true);
    let uploaded = old.post("scans/offline", json!({"scans": [recent, scan(&rows[1], "b", 10)]})).await.is(200);
    assert_eq!(uploaded.body, json!([{}, {"conflict": "gate_replaced"}]));
    old.post("scans/undo", json!({"ticketId": rows[0]["ticketId"], "scanId": "a"})).await.is(204);

    let client = holdfast_testkit::client::nobody().with("gate-token", new["token"].as_str().unwrap());
    assert_eq!(Gate { client, ..old }.verdict(&tickets[1], "2").await, "in");
}

#[tokio::test(start_paused = true)]
async fn an_organiser_lists_only_their_working_gates_of_coming_shows() {
    let mut organiser = Client::new().await;
    let mut gates = Vec::new();
    for (seller, name) in [(&organiser, "Cancelled"), (&organiser, "Revoked"), (&Client::new().await, "Foreign")] {
        let show = show_at(seller, crate::shows::START, 0).await;
        gates.push(Gate::of(seller, &show.id, name).await);
    }
    assert!(organiser.post(&format!("{}/cancel", gates[0].show), json!({})).await.status < 300);
    organiser.send("DELETE", &format!("{}/gates/{}", gates[1].show, gates[1].id), None).await.is(204);
    Gate::of(&organiser, &show_at(&organiser, &tonight(), 0).await.id, "Tonight").await;
    assert_eq!(each(&organiser.get("/api/organisers/me/gates").await.is(200).body, "name"), ["Tonight"]);
}
