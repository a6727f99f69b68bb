//! A museum: its slots and its family tickets, from the dates to the door.

use holdfast_events::wire::time::rfc3339;
use holdfast_testkit::client::Client;
use holdfast_testkit::clock;
use holdfast_testkit::shows::{Show, all_pages};
use serde_json::{Value, json};

use super::{Gate, museum, one_of_each, tickets_of};
use crate::shows::{each, rejected};

/// Creates a draft in Berlin, where the clocks go forward on 30 March 2031 and back on 26 October.
async fn date(organiser: &Client, start: &str, first: Option<&Show>) -> Show {
    let production = first.map(|first| &first.id);
    let details = json!({"startsAt": start, "timeZone": "Europe/Berlin", "productionId": production});
    Show::draft(organiser, details).await
}

fn slot(name: &str, after: u32) -> Value {
    json!({"name": name, "price": 10, "capacity": 9, "entry": {"after": after, "minutes": 30}})
}

/// Returns the start of each slot on the clock, and in UTC.
async fn times(show: &mut Show) -> Vec<String> {
    let read = show.send("GET", "", Value::Null).await.is(200).body;
    let time = |it: &Value| format!("{} {}", it["from"].as_str().unwrap(), &it["startsAt"].as_str().unwrap()[11..16]);
    each(&read["categories"], "entry").into_iter().map(time).collect()
}

#[tokio::test(start_paused = true)]
async fn a_slot_keeps_its_time_on_other_dates_and_when_the_clocks_change() {
    let organiser = Client::new().await;
    let mut first = date(&organiser, "2031-03-29T00:30", None).await;
    let mut spring = date(&organiser, "2031-03-30T00:30", Some(&first)).await;
    let mut late = date(&organiser, "2031-03-31T02:00", Some(&first)).await;
    let one = first.send("POST", "/categories?allDates=true", slot("01:00", 30)).await.is(201).body;
    assert_eq!(one["keptDates"], json!([late.id]));
    let four = first.send("POST", "/categories?allDates=true", slot("04:00", 210)).await.is(201).id();
    assert_eq!(times(&mut first).await, ["01:00 00:00", "04:00 03:00"]);
    assert_eq!(times(&mut spring).await, ["01:00 00:00", "04:00 02:00"]);
    assert_eq!(times(&mut late).await, ["04:00 02:00"]);

    first.send("PUT", &format!("/categories/{four}"), json!({"closed": true})).await.is(200);
    let mut autumn = date(&organiser, "2031-10-26T00:00", Some(&first)).await;
    assert!(autumn.send("POST", "/plan", json!({"fromShowId": first.id})).await.status < 300);
    assert_eq!(times(&mut autumn).await, ["01:00 23:00", "04:00 03:00"]);
    let copy = autumn.send("GET", "", Value::Null).await.body;
    assert_eq!(json!([copy["free"], copy["lastEntryEndsAt"]]), json!([18, "2031-10-26T03:30:00.000Z"]));

    autumn.send("PATCH", "", json!({"startsAt": "2031-10-27T00:00"})).await.is(200);
    assert_eq!(times(&mut autumn).await, ["01:00 00:00", "04:00 03:00"]);
}

#[tokio::test(start_paused = true)]
async fn a_page_of_running_shows_may_end_before_the_timed_days_or_among_them() {
    let (organiser, mut ids) = (Client::new().await, Vec::new());
    let in_hours = |hours: i64| rfc3339(clock::now_ms().saturating_add_signed(hours * 3_600_000));
    for hours in [48, 49] {
        let details = json!({"name": format!("Fair {hours}"), "startsAt": in_hours(-1), "saleEndsAt": in_hours(hours)});
        let mut fair = Show::draft(&organiser, details).await;
        fair.category(json!({"name": "Entry", "price": 0, "capacity": 9})).await;
        fair.publish().await;
        ids.push(fair.id);
    }
    // The last day has not begun, but ends soon enough to be among the rows of the running ones.
    for hours in [-2, -1, 1] {
        let mut day = Show::draft(&organiser, json!({"startsAt": in_hours(hours), "timeZone": "UTC"})).await;
        day.category(slot("Late", 180)).await;
        day.publish().await;
        ids.push(day.id);
    }
    for limit in 1..=ids.len() {
        let listed = all_pages(&organiser, &format!("/api/shows?limit={limit}")).await;
        assert_eq!(json!(each(&listed, "id")), json!(ids), "in pages of {limit}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_start_on_the_same_day_keeps_the_slots_and_the_end() {
    let mut show = date(&Client::new().await, "2031-07-05T10:00", None).await;
    show.category(slot("10:30", 30)).await;
    show.send("PATCH", "", json!({"endsAt": "2031-07-05T18:00"})).await.is(200);
    show.publish().await;
    // In UTC, this is the day before.
    let earlier = show.send("PATCH", "", json!({"startsAt": "2031-07-05T01:00"})).await.is(200).body;
    assert_eq!(json!([earlier["endsAt"], earlier["moved"]]), json!(["2031-07-05T16:00:00.000Z", null]));
    assert_eq!(times(&mut show).await, ["10:30 08:30"]);
    for is_dry_run in [true, false] {
        let earlier = json!({"startsAt": "2031-07-05T09:00", "dryRun": is_dry_run});
        rejected(&show.send("POST", "/move", earlier).await, 400, "invalid", Some("startsAt"));
    }
    rejected(&show.send("PATCH", "", json!({"startsAt": "2031-07-05T11:00"})).await, 400, "invalid", Some("startsAt"));
    rejected(&show.send("PATCH", "", json!({"endsAt": "2031-07-07T18:00"})).await, 400, "invalid", Some("endsAt"));
}

#[tokio::test(start_paused = true)]
async fn a_move_renames_the_slot_of_a_sold_ticket_but_keeps_its_receipt() {
    let (mut organiser, buyer) = (Client::new().await, Client::new().await);
    organiser.put("/api/organisers/me", json!({"name": "Museum"})).await.is(200);
    let mut show = date(&organiser, "2031-07-05T10:00", None).await;
    let mut category = slot("10:30", 30);
    category["prices"] = json!([{"name": "Child", "price": 5}]);
    show.category(category).await;
    show.publish().await;
    let order = show.order(&buyer, json!({"quantity": 1, "priceName": "Child"})).await.is(201).id();
    buyer.clone().pay(&order, "tok_visa").await.is(201);
    let receipts = format!("/api/orders/{order}/receipts");
    let issued = buyer.clone().until(&receipts, |read| read.body[0].is_object()).await.body;
    assert_eq!(each(&issued[0]["lines"][0]["dayTimes"], "date"), ["2031-07-05"]);
    let moved = show.send("PATCH", "", json!({"startsAt": "2031-08-01T09:00"})).await.is(200).body;
    assert_eq!(moved["categories"][0]["name"], "09:30");
    assert_eq!(buyer.clone().get(&receipts).await.is(200).body, issued);

    let line = buyer.clone().get(&receipts.replace("/receipts", "")).await.is(200).body["tickets"][0].clone();
    let guest = show.send("GET", "/guests", Value::Null).await.is(200).body[0].clone();
    assert_eq!(line["categoryName"], "09:30");
    for title in [&line["title"], &guest["title"]] {
        assert!(title.as_str().unwrap().ends_with(", 09:30 (Child)"), "{title}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_month_of_dates_shows_the_full_days() {
    let organiser = Client::new().await;
    let mut first = date(&organiser, "2031-06-30T10:00", None).await;
    first.category(slot("10:00", 0)).await;
    for (start, closed) in [("2031-07-01T10:00", true), ("2031-07-31T10:00", false), ("2031-08-01T10:00", false)] {
        let mut day = date(&organiser, start, Some(&first)).await;
        let id = day.category(slot("10:00", 0)).await;
        day.send("PUT", &format!("/categories/{id}"), json!({ "closed": closed })).await.is(200);
    }
    let july = first.send("GET", "/dates?from=2031-06-30T22:00:00Z&to=2031-07-31T22:00:00Z", Value::Null).await.is(200);
    assert_eq!(each(&july.body, "free"), [0, 9]);
    rejected(&first.send("GET", "/dates?to=July", Value::Null).await, 400, "invalid", Some("to"));
}

#[tokio::test(start_paused = true)]
async fn the_fields_of_a_slot_and_a_set_are_checked() {
    let mut show = date(&Client::new().await, "2031-07-05T10:00", None).await;
    let path = format!("/categories/{}", show.category(json!({"name": "Day", "price": 10, "capacity": 9})).await);
    let family = |of: Value, total: &str| json!({"prices": [{"name": "Family", "setOf": of, "setPrice": total}]});
    for (body, field) in [
        (json!({"closed": true}), "closed"),
        (json!({"entry": "10:00"}), "entry"),
        (json!({"entry": {"after": 30}}), "entry.minutes"),
        (json!({"entry": {"after": -1, "minutes": 30}}), "entry.after"),
        (json!({"entry": {"after": 1_430, "minutes": 30}}), "entry"),
        (family(json!(11), "33"), "prices[0].setOf"),
        (family(json!(3), "10"), "prices[0].setPrice"),
        (family(Value::Null, "30"), "prices[0].setPrice"),
    ] {
        rejected(&show.send("PUT", &path, body).await, 400, "invalid", Some(field));
    }
    let mut read = show.send("PUT", &path, family(json!(4), "30")).await.is(200).body;
    for (field, value, amounts) in [("setOf", 5, [6.0, 30.0]), ("price", 7, [7.0, 35.0]), ("setPrice", 40, [8.0, 40.0])]
    {
        read["prices"][0][field] = json!(value);
        read = show.send("PUT", &path, read).await.is(200).body;
        assert_eq!(["price", "setPrice"].map(|it| read["prices"][0][it].as_f64().unwrap()), amounts, "{field}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_family_gets_a_code_for_each_person_with_its_time() {
    let ((mut show, [over, soon, _]), buyer) = (museum(&Client::new().await).await, Client::new().await);
    let (path, family) = (format!("/categories/{soon}"), json!({"name": "Family", "setOf": 4, "setPrice": 0}));
    let entry = show.send("PUT", &path, json!({"prices": [family]})).await.is(200).body["entry"].clone();
    let party = |id: &str, quantity: u32| json!({"categoryId": id, "quantity": quantity, "priceName": "Family"});
    let split = show.order(&buyer, party(&soon, 3)).await.is(409);
    assert_eq!(json!([split.code(), split.body["setOf"]]), json!(["incomplete_set", 4]));
    assert_eq!(show.order(&buyer, party(&over, 4)).await.code(), "sale_ended");

    let order = show.order(&buyer, party(&soon, 4)).await.is(201);
    assert_eq!(each(&order.body["tickets"], "entry"), [&entry; 4]);
    assert_eq!(each(&tickets_of(&buyer, &order.id()).await.into(), "entry"), [&entry; 4]);
    rejected(&show.send("PUT", &path, json!({"entry": {"after": 70}})).await, 409, "category_in_use", None);
    show.send("PUT", &path, json!({"closed": true})).await.is(200);
    rejected(&show.order(&buyer, party(&soon, 4)).await, 409, "slot_closed", None);
}

#[tokio::test(start_paused = true)]
async fn one_gate_admits_each_slot_at_its_time() {
    let (mut show, [_, soon, later]) = museum(&Client::new().await).await;
    let mut tickets = one_of_each(&show, &Client::new().await, &[&soon, &later]).await;
    let issued =
        show.send("POST", "/issue", json!({"quantity": 1, "categoryId": soon, "method": "cash"})).await.is(201);
    tickets.push(show.send("GET", &format!("/orders/{}/tickets", issued.id()), Value::Null).await.body[0].clone());
    let gate = Gate::of(&show.organiser, &show.id, "Main").await;
    for (ticket, verdict) in tickets.iter().zip(["in", "other_time"]) {
        assert_eq!(gate.verdict(ticket, "1").await, verdict);
    }
    clock::advance(std::time::Duration::from_mins(40)).await;
    assert_eq!(gate.verdict(&tickets[2], "1").await, "other_time", "its slot is over");
    let list = gate.get("door-list").await.is(200).body;
    assert!(tickets.iter().all(|ticket| each(&list, "entry").contains(&&ticket["entry"])), "{list}");

    let anyway = json!({"code": tickets[1]["code"], "scanId": "2", "anyDay": true});
    assert_eq!(gate.post("scans", anyway).await.is(200).body["admitted"], true);
    assert_eq!(gate.verdict(&tickets[1], "3").await, "admitted");
    let (path, order) = (format!("/api/tickets/{}/admit", tickets[2]["ticketId"].as_str().unwrap()), issued.id());
    rejected(&show.organiser.post(&path, json!({ "orderId": order })).await, 409, "other_time", None);
    show.organiser.post(&path, json!({"orderId": order, "anyDay": true})).await.is(201);
}
