//! Tickets that were sold elsewhere: the import of their list, and their barcodes at the door.

use holdfast_testkit::client::{Client, TestResponse};
use holdfast_testkit::gates::{Gate, tonight};
use holdfast_testkit::shows::{Show, each, segment};
use serde_json::{Value, json};

const LIST: &str = "order;barcode;name;row;seat;category;price\n\
    17;0012345;Ada King;A;1;Stalls;40,50\n\
    17;0012346;Ada King;A;2;Stalls;40,50\n\
    18;0012347;Bo Müller;;;Floor;15\n";

/// Adds four seats and three standing tickets.
async fn stocked(mut show: Show) -> Show {
    let stalls = show.category(json!({"name": "Stalls", "price": 40})).await;
    show.category(json!({"name": "Floor", "price": 15, "capacity": 3})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 4)]})).await.is(200);
    show
}

async fn draft() -> Show {
    stocked(Show::draft(&Client::new().await, json!({"startsAt": tonight()})).await).await
}

async fn import(show: &mut Show, text: &str) -> TestResponse {
    show.send("POST", "/issue/file", json!({"text": text})).await
}

fn counts(response: TestResponse) -> [u64; 4] {
    let body = response.is(200).body;
    ["known", "added", "voided", "left"].map(|count| body[count].as_u64().unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_list_is_previewed_imported_once_and_is_no_sale_of_ours() {
    let mut show = draft().await;
    let preview = show.send("POST", "/issue/file?check=true", json!({"text": LIST})).await;
    assert_eq!(preview.body["dates"][0]["total"], 96, "{preview:?}");
    assert_eq!(preview.body["sample"][0]["barcode"], "0012345");
    assert_eq!(counts(preview), [0, 0, 0, 3]);
    assert_eq!(counts(import(&mut show, LIST).await), [0, 3, 0, 0]);
    assert_eq!(counts(import(&mut show, LIST).await), [3, 0, 0, 0]);
    show.publish().await;
    assert_eq!(show.stock().await, [4, 0, 3]);

    for search in ["17", "A2", "king"] {
        let found = show.send("GET", &format!("/orders?q={search}"), Value::Null).await.is(200).body;
        assert_eq!(each(&found, "total"), [81], "{search}");
        assert_eq!(found[0]["imported"], true);
    }
    assert_eq!(show.organiser.get("/api/sales/totals").await.is(200).body, json!([]));
    let stranger = Client::new().await.post(&show.path("/issue/file"), json!({"text": LIST})).await;
    assert_eq!(stranger.status, 403);
}

#[tokio::test(start_paused = true)]
async fn a_list_with_faults_changes_nothing_and_names_their_lines() {
    let mut show = draft().await;
    show.publish().await;
    let seats = show.send("GET", "/seats", Value::Null).await.is(200).body;
    Client::new().await.order(seats[0]["seats"][3]["ticketId"].as_str().unwrap()).await;
    let lines = "19;0020001;Cy;A;1;Stalls;40\n20;0012345;Di;A;3;Stalls;40\n21;0020002;Ed;A;9;Stalls;40\n22;0020003;Fay;A;4;Stalls;40\n";
    let rejected = import(&mut show, &format!("{LIST}{lines}")).await.is(400);
    let messages = each(&rejected.body["errors"], "message");
    let wanted = [("5", "also on line 2"), ("6", "also on line 2"), ("7", "9"), ("8", "held by a buyer")];
    assert_eq!(messages.len(), wanted.len(), "{messages:?}");
    for (message, (line, cause)) in messages.iter().map(|it| it.as_str().unwrap()).zip(wanted) {
        assert!(message.starts_with(&format!("line {line}")) && message.contains(cause), "{message}");
    }
    assert_eq!(show.stock().await, [6, 1, 0]);
}

#[tokio::test(start_paused = true)]
async fn a_barcode_admits_once_on_its_date_until_a_later_list_cancels_it() {
    let mut show = draft().await;
    let first = show.send("GET", "", Value::Null).await.is(200).body;
    let members = json!({"startsAt": "2091-02-03T19:30:00Z", "timeZone": "UTC", "productionId": first["productionId"]});
    let mut later = stocked(Show::draft(&show.organiser, members).await).await;
    counts(import(&mut show, LIST).await);
    // A line with a date reaches that date from any other.
    counts(import(&mut show, "barcode,category,event date\n0099001,Floor,2091-02-03 19:30\n").await);
    show.publish().await;
    later.publish().await;
    assert_eq!(later.stock().await, [6, 0, 1]);

    let gate = Gate::of(&show.organiser, &show.id, "North").await;
    let verdict = async |barcode: &str, id: &str| gate.verdict(&json!({"code": barcode}), id).await;
    assert_eq!(gate.scan(&json!({"code": "0012345"}), "scan-0001").await["ticket"]["name"], "Ada King");
    assert_eq!(gate.count().await, [1, 3]);
    assert_eq!(verdict("0012345", "scan-0002").await, "admitted");
    assert_eq!(verdict("12346", "scan-0003").await, "malformed");
    assert_eq!(verdict("0099001", "scan-0004").await, "other_show");

    let cancelled = "barcode,row,seat,status\n0012346,A,2,cancelled\n0055001,A,2,paid\n";
    assert_eq!(counts(import(&mut show, cancelled).await), [0, 1, 1, 0]);
    assert_eq!(verdict("0012346", "scan-0005").await, "refunded");
    assert_eq!(gate.scan(&json!({"code": "0055001"}), "scan-0006").await["admitted"], true);
}

#[tokio::test(start_paused = true)]
async fn a_ticket_without_a_seat_gets_one_only_on_request() {
    let mut show = draft().await;
    let guests = "name,category,quantity\nThe Observer,Stalls,2\n";
    assert!(import(&mut show, guests).await.is(400).text.contains("let us assign seats"));
    for expected in [[0, 2, 0, 0], [2, 0, 0, 0]] {
        assert_eq!(
            counts(show.send("POST", "/issue/file", json!({"text": guests, "assignSeats": true})).await),
            expected
        );
    }
}
