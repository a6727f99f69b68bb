//! A festival: its shared capacity, its day tickets and its add-ons, from the sale to the door.

use holdfast_testkit::client::Client;
use holdfast_testkit::gates::{buy, show_at, tonight};
use holdfast_testkit::shows::Show;
use serde_json::{Value, json};

use super::{Gate, festival, one_of_each};
use crate::shows::{each, rejected};

#[tokio::test(start_paused = true)]
async fn categories_show_their_days_and_what_the_capacity_leaves() {
    let ((mut show, [pass, _, second, workshop]), buyer) = (festival(&Client::new().await).await, Client::new().await);
    rejected(&show.order(&buyer, json!({"categoryId": workshop, "quantity": 1})).await, 409, "ticket_required", None);
    let tickets = Value::from(one_of_each(&show, &buyer, &[&pass, &second, &workshop]).await);
    assert_eq!(json!(each(&tickets, "days")), json!([null, [2], []]));

    let read = show.send("GET", "", Value::Null).await.is(200).body;
    assert_eq!((&read["capacity"], json!(each(&read["dayTimes"], "number"))), (&json!(3), json!([1, 2, 3])));
    assert_eq!(tickets[1]["dayTimes"], json!([read["dayTimes"][1]]));
    assert_eq!(json!(each(&read["categories"], "free")), json!([1, 2, 1, 9]));
    assert_eq!(show.stock().await, [3, 0, 2]);

    let path = format!("/categories/{second}");
    assert_eq!(show.send("PUT", &path, read["categories"][2].clone()).await.is(200).body["days"], json!([2]));
    assert_eq!(show.send("PUT", &path, json!({"name": "Day 2"})).await.is(200).body["days"], json!([2]));
    rejected(&show.send("PUT", &path, json!({"days": null})).await, 409, "category_in_use", None);
    for days in [json!([0]), json!([4]), json!([33]), json!(["x"]), json!(2)] {
        rejected(&show.send("PUT", &path, json!({ "days": days })).await, 400, "invalid", Some("days"));
    }
    rejected(&show.send("PATCH", "", json!({"capacity": 1})).await, 409, "capacity_too_low", Some("capacity"));
    rejected(&show.send("PATCH", "", json!({"endsAt": null})).await, 400, "invalid", Some("endsAt"));
    let unshared = show.send("PATCH", "", json!({"capacity": null})).await.is(200).body;
    assert_eq!(json!(each(&unshared["categories"], "free")), json!([9, 10, 9, 9]));
}

#[tokio::test(start_paused = true)]
async fn an_add_on_has_its_own_limit_and_end_of_sale() {
    let ((mut show, [pass, _, _, workshop]), buyer) = (festival(&Client::new().await).await, Client::new().await);
    let [ticket, add_on] = [&pass, &workshop].map(|id| format!("/categories/{id}"));
    assert_eq!(show.send("GET", "", Value::Null).await.is(200).body["categories"][3]["buyerLimit"], 8);
    let one = json!({"ticketsPerBuyerMax": 1});
    rejected(&show.send("PUT", &ticket, one.clone()).await, 400, "invalid", Some("ticketsPerBuyerMax"));
    show.send("PUT", &add_on, one).await.is(200);
    one_of_each(&show, &buyer, &[&pass, &workshop]).await;
    let another = json!({"categoryId": workshop, "quantity": 1});
    let limited = show.order(&buyer, another.clone()).await.is(409);
    assert_eq!(json!([limited.code(), limited.body["max"], limited.body["held"]]), json!(["add_on_limit", 1, 1]));

    let rules = json!({"ticketsPerBuyerMax": null, "saleEndsAt": "2020-01-01T00:00:00Z"});
    let ended = show.send("PUT", &add_on, rules).await.is(200).body;
    assert_eq!(json!([ended["ended"], ended["ticketsPerBuyerMax"]]), json!([true, null]));
    assert_eq!(show.send("PUT", &add_on, ended.clone()).await.is(200).body["version"], ended["version"]);
    assert_eq!(show.order(&buyer, another).await.code(), "sale_ended");
}

#[tokio::test(start_paused = true)]
async fn an_order_beyond_a_shared_capacity_learns_the_total() {
    let ((show, [pass, first, ..]), buyer) = (festival(&Client::new().await).await, Client::new().await);
    let parties = [&pass, &first].map(|id| json!({"categoryId": id, "quantity": 2}));
    let full = show.order(&buyer, json!({ "parties": parties })).await.is(409);
    assert_eq!(json!([full.code(), full.body["together"]]), json!(["sold_out", 3]));
}

#[tokio::test(start_paused = true)]
async fn an_import_names_the_line_for_which_a_day_is_full() {
    let (mut show, _) = festival(&Client::new().await).await;
    let list = "barcode,category\n0010001,Pass\n0010002,Second\n0010003,Second\n0010004,First\n";
    let full = show.send("POST", "/issue/file", json!({"text": format!("{list}0010005,Pass\n")})).await.is(400);
    assert!(
        full.code() == "category_full" && full.body["errors"][0]["message"].to_string().contains("line 6"),
        "{full:?}"
    );
    show.send("POST", "/issue/file", json!({ "text": list })).await.is(200);
    assert_eq!(show.stock().await, [1, 0, 4]);
}

#[tokio::test(start_paused = true)]
async fn a_ticket_for_another_day_needs_a_second_step() {
    let (mut show, [pass, first, second, _]) = festival(&Client::new().await).await;
    let tickets = one_of_each(&show, &Client::new().await, &[&pass, &first, &second]).await;
    let gate = Gate::of(&show.organiser, &show.id, "Main").await;
    for (ticket, verdict) in tickets.iter().zip(["in", "in", "other_day"]) {
        assert_eq!(gate.verdict(ticket, "1").await, verdict);
    }
    assert_eq!(json!(each(&gate.get("door-list").await.is(200).body, "days")), json!([null, [1], [2]]));
    assert_eq!(each(&gate.get("door").await.is(200).body["dayTimes"], "number"), [1, 2, 3]);

    let path = format!("/api/tickets/{}/admit", tickets[2]["ticketId"].as_str().unwrap());
    let order = &tickets[2]["orderId"];
    rejected(&show.organiser.post(&path, json!({ "orderId": order })).await, 409, "other_day", None);
    show.organiser.post(&path, json!({"orderId": order, "anyDay": true})).await.is(201);
    assert_eq!(gate.verdict(&tickets[2], "2").await, "admitted");
}

#[tokio::test(start_paused = true)]
async fn an_add_on_is_listed_and_admitted_only_at_its_gate() {
    let (mut show, [pass, _, _, workshop]) = festival(&Client::new().await).await;
    let tickets = one_of_each(&show, &Client::new().await, &[&pass, &workshop]).await;
    let main = Gate::of(&show.organiser, &show.id, "Main").await;
    let tent = Gate::new(&show.organiser, &show.id, json!({"name": "Tent", "categoryIds": [workshop]})).await;
    for (gate, own, other) in [(&main, &tickets[0], &tickets[1]), (&tent, &tickets[1], &tickets[0])] {
        assert_eq!(each(&gate.get("door-list").await.is(200).body, "ticketId"), [&own["ticketId"]]);
        assert_eq!([gate.verdict(other, "1").await, gate.verdict(own, "2").await], ["other_gate", "in"]);
        assert_eq!(gate.count().await, [1, 1]);
    }
    let gates = show.send("GET", "/gates", Value::Null).await.is(200).body;
    assert_eq!(json!(each(&gates, "categoryIds")), json!([null, [workshop]]));
    for ids in [json!([]), json!([show.id]), json!(["x"]), json!(pass)] {
        let body = json!({"name": "Wrong", "categoryIds": ids});
        rejected(&show.send("POST", "/gates", body).await, 400, "invalid", Some("categoryIds"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_gate_names_the_limit_of_its_categories() {
    let (mut show, [pass, ..]) = festival(&Client::new().await).await;
    let response = show.send("POST", "/gates", json!({"name": "All", "categoryIds": vec![pass; 201]})).await.is(400);
    assert_eq!(response.body["errors"][0]["message"], "Must be a list of at most 200 ids of categories");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_at_the_door_has_the_add_ons_of_its_holder() {
    let ((mut show, [pass, _, _, workshop]), buyer) = (festival(&Client::new().await).await, Client::new().await);
    let own = one_of_each(&show, &buyer, &[&pass]).await;
    let other = one_of_each(&show, &Client::new().await, &[&pass]).await;
    let mut add_ons = Vec::new();
    for _ in 0..3 {
        add_ons.extend(one_of_each(&show, &buyer, &[&workshop]).await);
    }
    let main = Gate::of(&show.organiser, &show.id, "Main").await;
    let tent = Gate::new(&show.organiser, &show.id, json!({"name": "Tent", "categoryIds": [workshop]})).await;
    assert_eq!(tent.verdict(&add_ons[0], "1").await, "in");

    let named = main.scan(&own[0], "2").await["ticket"]["addOns"].clone();
    let [used, unused] =
        [(1, true), (2, false)].map(|(n, used)| json!({"category": "Workshop", "quantity": n, "used": used}));
    assert!(named == json!([used, unused]) || named == json!([unused, used]), "{named}");
    assert_eq!(main.scan(&other[0], "3").await["ticket"]["addOns"], Value::Null);
    assert_eq!(json!(each(&main.get("door-list").await.is(200).body, "addOns")), json!([named, null]));

    let listed = show.send("GET", "/guests?addOns=true", Value::Null).await.is(200).body;
    assert_eq!(each(&listed, "category"), ["Workshop"; 3]);
    let search = format!("guests?addOns=true&q={}", listed[0]["orderId"].as_str().unwrap());
    assert_eq!(main.get(&search).await.is(200).body, json!([]), "a gate lists only its categories");
    assert_eq!(each(&tent.get(&search).await.is(200).body, "category"), ["Workshop"]);
}

#[tokio::test(start_paused = true)]
async fn a_receipt_keeps_the_days_of_its_sale_when_the_show_moves() {
    let (mut organiser, buyer) = (Client::new().await, Client::new().await);
    organiser.put("/api/organisers/me", json!({"name": "Folk"})).await.is(200);
    let times = json!({"startsAt": "2031-07-04T14:00", "endsAt": "2031-07-06T23:00", "timeZone": "Europe/Berlin"});
    let mut show = Show::draft(&organiser, times).await;
    show.category(json!({"name": "Saturday", "price": 20, "capacity": 9, "days": [2]})).await;
    show.publish().await;
    let order = buy(&show, &buyer, 1).await[0]["orderId"].as_str().unwrap().to_string();
    let receipts = format!("/api/orders/{order}/receipts");
    let issued = buyer.clone().until(&receipts, |read| read.body[0].is_object()).await.body;
    assert_eq!(each(&issued[0]["lines"][0]["dayTimes"], "date"), ["2031-07-05"]);

    show.send("PATCH", "", json!({"startsAt": "2031-08-01T10:00"})).await.is(200);
    assert_eq!(buyer.clone().get(&receipts).await.is(200).body, issued);
    let sales = organiser.get("/api/sales").await.is(200).body;
    assert_eq!(each(&sales[0]["dayTimes"], "date"), ["2031-08-02"], "the list of sales follows the move");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_that_was_never_paid_is_not_called_refunded() {
    let mut show = show_at(&Client::new().await, &tonight(), 40).await;
    let gate = Gate::of(&show.organiser, &show.id, "Main").await;
    for (method, action, status, reason) in
        [("cash", "refund", 202, "refunded"), ("invoice", "unpaid", 200, "not_complete")]
    {
        let order = show.send("POST", "/issue", json!({"quantity": 1, "method": method})).await.is(201).id();
        let ticket = show.send("GET", &format!("/orders/{order}/tickets"), Value::Null).await.is(200).body[0].clone();
        show.send("POST", &format!("/orders/{order}/{action}"), json!({})).await.is(status);

        assert_eq!(gate.verdict(&ticket, "1").await, reason);
        let checked = show.organiser.post("/api/tickets/verify", json!({"token": ticket["code"]})).await.is(200);
        assert_eq!(checked.body["reason"], reason);
        let scan = json!({"scanId": "2", "ticketId": ticket["ticketId"], "orderId": order, "scannedAt": tonight()});
        assert_eq!(gate.post("scans/offline", json!({"scans": [scan]})).await.is(200).body[0]["conflict"], reason);
        assert_eq!(gate.get("conflicts").await.is(200).body[0]["reason"], reason);
    }
}

#[tokio::test(start_paused = true)]
async fn the_sale_of_a_day_tickets_listing_ends_with_its_day() {
    let (organiser, mut buyer) = (Client::new().await, Client::new().await);
    let end = "2031-07-06T23:00";
    let times = json!({"startsAt": "2031-07-04T14:00", "endsAt": end, "saleEndsAt": end, "timeZone": "Europe/Berlin"});
    let mut show = Show::draft(&organiser, times).await;
    show.category(json!({"name": "Friday", "price": 20, "capacity": 9, "days": [1]})).await;
    show.publish().await;
    let bought = buy(&show, &buyer, 1).await;
    let [order, ticket] = ["orderId", "ticketId"].map(|field| bought[0][field].as_str().unwrap());
    buyer.until(&format!("/api/orders/{order}/tickets"), |read| read.body[0]["cannotResell"].is_null()).await;
    buyer.post(&format!("/api/tickets/{ticket}/resale"), json!({"price": 20})).await.is(201);
    let listings = buyer.get(&show.path("/resale")).await.is(200).body;
    assert_eq!(listings[0]["saleEndsAt"], "2031-07-05T03:00:00.000Z");
}
