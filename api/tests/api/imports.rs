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

pub async fn draft() -> Show {
    stocked(Show::draft(&Client::new().await, json!({"startsAt": tonight()})).await).await
}

pub async fn import(show: &mut Show, text: &str) -> TestResponse {
    show.send("POST", "/issue/file", json!({"text": text})).await
}

pub fn counts(response: TestResponse) -> [u64; 4] {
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

/// Returns a draft with standing tickets alone.
pub async fn room(capacity: u32) -> Show {
    let mut show = Show::draft(&Client::new().await, json!({"startsAt": tonight()})).await;
    show.category(json!({"name": "Floor", "price": 15, "capacity": capacity})).await;
    show
}

pub async fn send(show: &mut Show, body: Value) -> TestResponse {
    show.send("POST", "/issue/file", body).await
}

pub async fn preview(show: &mut Show, body: Value) -> Value {
    show.send("POST", "/issue/file?check=true", body).await.is(200).body
}

#[tokio::test(start_paused = true)]
async fn a_preview_has_the_sums_of_the_whole_file_and_leaves_add_ons_out() {
    let mut show = room(9).await;
    let monday =
        "Order code,Product,Price,Ticket secret,Add-on to position ID\nQX,Floor,20,k3vq1,\nQX,T-shirt,15,k3vq2,1\n";
    assert_eq!(counts(import(&mut show, monday).await), [0, 1, 0, 0]);
    let seen = preview(&mut show, json!({"text": format!("{monday}M3,Floor,20,k3vq3,\nM3,Mug,5,k3vq4,\n")})).await;
    assert_eq!(seen["dates"][0]["sums"], json!({"tickets": 3, "addOns": 0, "orders": 2, "paid": 45, "freeAfter": 6}));
    assert!(seen["notes"].to_string().contains("Add-ons are left out"), "{seen}");
    assert!(seen["warnings"].to_string().contains("“Floor”, “Mug” all count as tickets"), "{seen}");
}

#[tokio::test(start_paused = true)]
async fn lists_with_the_same_order_numbers_differ_by_their_source() {
    let mut show = room(9).await;
    counts(import(&mut show, "order,name,quantity\n1,Ada King,2\n").await);
    let agency = "order,name,quantity\n1,Cy Third,2\n2,Di Fourth,1\n";
    let warnings = preview(&mut show, json!({"text": agency})).await["warnings"].to_string();
    assert!(warnings.contains("“Cy Third”") && warnings.contains("“Ada King”"), "{warnings}");
    for (source, expected) in [("Agency", [0, 3, 0, 0]), ("agency ", [3, 0, 0, 0])] {
        assert_eq!(counts(send(&mut show, json!({"text": agency, "source": source})).await), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_ticket_gets_its_barcode_later_if_its_buyer_is_the_same() {
    let mut show = draft().await;
    let sales = "order,name,category,row,seat,Scan\n7,Ada King,Floor,,,AB1001\n8,Bo Lee,,A,1,AB1002\n";
    counts(send(&mut show, json!({"text": sales, "confirm": ["barcode"]})).await);
    let named = |text: &str| json!({"text": text, "columns": {"barcode": "Scan"}});
    let other = preview(&mut show, named("order,name,category,Scan\n7,Cy Third,Floor,AB1003\n")).await;
    assert_eq!((&other["dates"][0]["new"], &other["dates"][0]["barcodes"]), (&json!(1), &json!(0)));
    for body in [named(sales), named(sales), json!({"text": sales})] {
        assert_eq!(counts(send(&mut show, body).await), [2, 0, 0, 0]);
    }
    show.publish().await;
    let gate = Gate::of(&show.organiser, &show.id, "North").await;
    assert_eq!(gate.scan(&json!({"code": "AB1002"}), "scan-0001").await["ticket"]["name"], "Bo Lee");
}

/// Leaving out the columns that 0.5.0 did not know gives the keys that it gave.
#[tokio::test(start_paused = true)]
async fn a_file_that_was_read_with_fewer_columns_doubles_no_ticket() {
    let mut show = draft().await;
    let guests = "Ticket Full Name,Email,Category\nAda King,ada@example.com,Floor\n";
    counts(send(&mut show, json!({"text": guests, "columns": {"name": ""}})).await);
    assert_eq!(counts(import(&mut show, guests).await), [1, 0, 0, 0]);

    let seats = "Barcode,Category,Seating location 2,Seating location 3\n1001,Stalls,A,4\n1002,Stalls,A,1\n";
    counts(
        send(&mut show, json!({"text": seats, "columns": {"seat": ""}, "assignSeats": true, "expectedTickets": 2}))
            .await,
    );
    let again = import(&mut show, seats).await;
    assert!(again.text.contains("was imported for another place, and keeps that"), "{again:?}");
    assert_eq!(counts(again), [2, 0, 0, 0]);
    let moved = import(&mut show, "Barcode,Row,Seat\n1001,A,4\n1002,A,4\n").await.is(400);
    assert!(moved.text.contains("imported for another seat"), "{moved:?}");
}

#[tokio::test(start_paused = true)]
async fn an_undo_takes_back_only_the_unused_tickets_that_its_file_has_created() {
    let mut show = room(9).await;
    let monday = "order,name,barcode,price\n1,Ada King,1001,10\n";
    let tuesday = format!("{monday}2,Bo Lee,1002,10\n3,Cy Third,1003,10\n");
    counts(import(&mut show, monday).await);
    counts(import(&mut show, &tuesday).await);
    show.publish().await;
    let gate = Gate::of(&show.organiser, &show.id, "North").await;
    gate.scan(&json!({"code": "1002"}), "scan-0001").await;

    let undo = json!({"text": tuesday.replace('\n', "\r\n"), "undo": true});
    let seen = preview(&mut show, undo.clone()).await;
    assert_eq!(seen["dates"][0]["sums"], json!({"tickets": 1, "addOns": 0, "orders": 1, "paid": 10, "freeAfter": 7}));
    assert_eq!((each(&seen["kept"], "name"), &seen["kept"][0]["reason"]), (vec![&json!("Bo Lee")], &json!("admitted")));
    assert_eq!(counts(send(&mut show, undo).await), [1, 0, 1, 0]);
    assert_eq!(show.stock().await, [7, 0, 2]);
    assert_eq!(counts(import(&mut show, &tuesday).await), [2, 1, 0, 0]);
}

#[tokio::test(start_paused = true)]
async fn an_undo_reaches_other_dates_only_if_its_file_names_them() {
    let mut show = draft().await;
    let first = show.send("GET", "", Value::Null).await.is(200).body;
    let members = json!({"startsAt": "2091-02-03T19:30:00Z", "timeZone": "UTC", "productionId": first["productionId"]});
    let mut later = stocked(Show::draft(&show.organiser, members).await).await;
    let dated = "barcode,category,event date\n0099001,Floor,2091-02-03 19:30\n";
    counts(import(&mut later, LIST).await);
    for (text, voided) in [(LIST, 3), (dated, 1)] {
        counts(import(&mut show, text).await);
        assert_eq!(counts(send(&mut show, json!({"text": text, "undo": true})).await), [0, 0, voided, 0]);
    }
    assert_eq!(counts(import(&mut later, LIST).await), [3, 0, 0, 0]);
}

#[tokio::test(start_paused = true)]
async fn nothing_is_imported_unless_the_number_and_the_barcode_fit() {
    let mut show = room(9).await;
    let text = "name,Koodi,Tila\nAda,K1001,maksettu\nBo,K1002,maksettu\nCy,K1003,peruttu\n";
    let mut body = json!({"text": text, "expectedTickets": 2, "sampleBarcode": "K9999"});
    let rejected = send(&mut show, body.clone()).await.is(400).body;
    assert_eq!(each(&rejected["errors"], "code"), ["count_differs", "barcode_differs"]);
    assert_eq!(preview(&mut show, body.clone()).await["proof"], rejected["proof"]);

    for member in ["columns", "states"] {
        body[member] = rejected["proof"]["proposals"][0][member].clone();
    }
    body["sampleBarcode"] = json!("K1002");
    assert_eq!(counts(send(&mut show, body.clone()).await), [0, 2, 0, 0]);
    assert_eq!(counts(send(&mut show, body).await), [2, 0, 0, 0]);
    show.publish().await;
    let gate = Gate::of(&show.organiser, &show.id, "North").await;
    assert_eq!(gate.scan(&json!({"code": "K1001"}), "scan-0001").await["ticket"]["name"], "Ada");
}

#[tokio::test(start_paused = true)]
async fn answers_that_change_the_columns_double_no_ticket() {
    let mut show = room(9).await;
    let text = "Tilaus,name,Ticket ID,Koodi\nT1,Ada,7001,K1001\nT2,Bo,7002,K1002\n";
    counts(import(&mut show, text).await);
    send(&mut show, json!({"text": text, "sampleBarcode": "K1001"})).await.is(400);
    let later = json!({"text": format!("{text}T3,Cy,7003,K1003\n"), "sampleBarcode": "K1003"});
    assert_eq!(counts(send(&mut show, later).await), [2, 1, 0, 0]);

    let text = "Tilaus,Nimi\nT8,Di\n";
    counts(send(&mut show, json!({"text": text, "columns": {"name": "Nimi"}})).await);
    let other = send(&mut show, json!({"text": text, "columns": {"order": "Tilaus"}})).await;
    assert_eq!(other.is(409).body["errors"][0]["code"], "imported_differently");
}

#[tokio::test(start_paused = true)]
async fn a_later_list_that_is_read_without_its_barcodes_doubles_no_ticket() {
    let mut show = room(9).await;
    let text = "name,Koodi\nAda,K1001\nBo,K1002\n";
    counts(send(&mut show, json!({"text": text, "columns": {"barcode": "Koodi"}})).await);
    let later = format!("{text}Cy,K1003\n");
    let unscanned = |text: &str| json!({"text": text, "confirm": ["barcode"]});
    assert_eq!(counts(send(&mut show, unscanned(&later)).await), [2, 1, 0, 0]);
    assert_eq!(counts(import(&mut show, &later).await), [3, 0, 0, 0]);
    assert_eq!(
        counts(send(&mut show, unscanned("name,Koodi\nDi,K1001\n")).await),
        [0, 1, 0, 0],
        "another buyer's number"
    );
    let numbered = json!({"text": "order,name,Koodi\n7,Eve,K2001\n", "columns": {"barcode": "Koodi"}});
    counts(send(&mut show, numbered).await);
    assert_eq!(counts(import(&mut show, "order,name,Koodi\n7,Eva,K2001\n").await), [1, 0, 0, 0], "a corrected name");
}

#[tokio::test(start_paused = true)]
async fn an_earlier_import_is_listed_and_undone_without_its_file() {
    let (mut show, mut other) = (room(9).await, room(9).await);
    let emailed = "order,email,quantity\n1,ada@example.com,2\n";
    counts(import(&mut other, "name\nCy\n").await);
    counts(import(&mut show, "name\nBo\n").await);
    counts(import(&mut show, emailed).await);
    let corrected = preview(&mut show, json!({"text": emailed.replace("ada@", "king@")})).await;
    assert!(corrected["warnings"].to_string().contains("“Correct the address”"), "{corrected}");

    let listed = show.send("GET", "/imports", Value::Null).await.is(200).body;
    let id = &listed.as_array().unwrap().iter().find(|import| import["tickets"] == 2).unwrap()["id"];
    send(&mut show, json!({"importId": id})).await.is(400);
    let undo = json!({"importId": id, "undo": true});
    assert!(preview(&mut show, undo.clone()).await["warnings"].to_string().contains("got by email"));
    assert_eq!(counts(send(&mut other, undo.clone()).await), [0, 0, 0, 0]);
    assert_eq!(counts(send(&mut show, undo).await), [0, 0, 2, 0]);
    assert_eq!(each(&show.send("GET", "/imports", Value::Null).await.is(200).body, "tickets"), [1]);
}
