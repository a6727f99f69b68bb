//! Doubts stop the import of a list of sales, and a later list completes its tickets.

use holdfast_testkit::shows::each;
use serde_json::{Value, json};

use crate::imports::{counts, draft, import, preview, room, send};

/// Returns a request with the fields of an answer.
fn with(text: &str, answer: &Value) -> Value {
    json!({"text": text, "columns": answer["columns"], "confirm": answer["confirm"], "cents": answer["cents"]})
}

#[tokio::test(start_paused = true)]
async fn a_doubt_about_the_number_needs_the_expected_one() {
    let (mut show, text) = (room(9).await, "name,tila\nAda,paid\nBo,cancelled\n");
    let error = import(&mut show, text).await.is(400).body["errors"][0].clone();
    assert_eq!((&error["code"], &error["field"]), (&json!("unanswered_doubt"), &json!("expectedTickets")));
    send(&mut show, json!({"text": text, "confirm": ["count"]})).await.is(400);
    assert_eq!(counts(send(&mut show, json!({"text": text, "expectedTickets": 2})).await), [0, 2, 0, 0]);
}

#[tokio::test(start_paused = true)]
async fn tickets_that_were_confirmed_as_free_get_their_prices_later() {
    let (mut show, text) = (room(9).await, "order,barcode,Hinta\n1,1001,12.50\n1,1002,10.00\n");
    let rejected = import(&mut show, text).await.is(400).body;
    assert_eq!(each(&rejected["errors"], "field"), ["columns.price"]);
    assert_eq!(preview(&mut show, json!({"text": text})).await["doubts"], rejected["doubts"]);
    let answers = rejected["doubts"][0]["answers"].as_array().unwrap();
    assert_eq!(counts(send(&mut show, with(text, answers.last().unwrap())).await), [0, 2, 0, 0]);

    for prices in [2, 0] {
        let done = send(&mut show, with(text, &answers[0])).await.is(200).body;
        assert_eq!((&done["dates"][0]["prices"], &done["left"]), (&json!(prices), &json!(0)));
    }
    assert_eq!(each(&show.send("GET", "/orders", Value::Null).await.is(200).body, "total"), [22.5]);
}

#[tokio::test(start_paused = true)]
async fn no_seat_is_assigned_while_a_column_names_one() {
    let (mut show, text) = (draft().await, "barcode,name,category,Info\n1001,Ada King,Stalls,\"Row A, Seat 4\"\n");
    let rejected = send(&mut show, json!({"text": text, "assignSeats": true})).await.is(400).body;
    let mut body = with(text, &rejected["doubts"][0]["answers"][0]);
    body["sampleBarcode"] = json!("1001");
    let scanned = preview(&mut show, body).await["scanned"].clone();
    assert_eq!((&scanned["name"], &scanned["place"]), (&json!("Ada King"), &json!("Stalls, row A, seat 4")));
}

#[tokio::test(start_paused = true)]
async fn add_ons_are_counted_apart() {
    let mut show = room(9).await;
    show.category(json!({"name": "Parking", "price": 5, "capacity": 9, "days": []})).await;
    let text = "order,category\n1,Floor\n1,Parking\n2,Floor\n";
    for expected in [2, 3] {
        let proof = preview(&mut show, json!({"text": text, "expectedTickets": expected})).await["proof"].clone();
        assert_eq!(proof, json!({"tickets": 2, "addOns": 1, "proposals": []}));
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_list_without_barcodes_that_is_read_by_other_columns_is_questioned() {
    let (mut show, text) = (room(9).await, "Tilaus,Nimi\nT7,Ada King\nT8,Bo Lee\n");
    counts(send(&mut show, json!({"text": text, "columns": {"name": "Nimi"}})).await);
    let both = json!({"name": "Nimi", "order": "Tilaus"});
    let mut later = json!({"text": format!("{text}T9,Cy Poe\n"), "columns": both, "expectedTickets": 3});
    assert_eq!(send(&mut show, later.clone()).await.is(409).code(), "imported_differently");
    later["confirm"] = json!(["new"]);
    assert_eq!(counts(send(&mut show, later).await), [0, 3, 0, 0]);
}

#[tokio::test(start_paused = true)]
async fn a_later_list_that_keeps_the_links_around_its_barcodes_doubles_nothing() {
    let mut show = room(9).await;
    let text = "name,barcode\nAda King,https://example.org/t/AB12\nBo Lee,https://example.org/t/CD34\n";
    let first = json!({"text": text, "barcodePrefix": "https://example.org/t/"});
    assert_eq!(counts(send(&mut show, first).await), [0, 2, 0, 0]);
    assert_eq!(counts(import(&mut show, text).await), [2, 0, 0, 0]);
}

#[tokio::test(start_paused = true)]
async fn a_buyers_further_order_is_no_doubt() {
    let mut show = room(9).await;
    for text in ["order,name\n7,Ada King\n", "order,name\n8,Ada King\n"] {
        assert_eq!(counts(import(&mut show, text).await), [0, 1, 0, 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn too_many_meanings_are_rejected_with_the_limit() {
    let states = json!({"x".repeat(100_000): "paid"});
    let rejected = send(&mut room(9).await, json!({"text": "name\nAda\n", "states": states})).await.is(400);
    assert!(rejected.text.contains("at most 64 KiB"), "{rejected:?}");
}

#[tokio::test(start_paused = true)]
async fn a_type_that_a_ticket_loses_is_a_warning() {
    let mut show = draft().await;
    let lawn = json!({"name": "Lawn", "price": 9, "capacity": 9, "prices": [{"name": "Child", "price": 5}]});
    show.category(lawn).await;
    let seen = preview(&mut show, json!({"text": "name,category,row,seat\nAda,Child,,\nBo,Floor,A,1\n"})).await;
    let warnings = seen["warnings"].to_string();
    assert!(
        warnings.contains("prices are not imported, as on line 2") && warnings.contains("line 3 names another"),
        "{seen}"
    );
}
