//! Productions: their dates, changes of all of them, corrected names, ends, and drafts that nobody else sees.

use std::io::Cursor;

use holdfast_events::wire::time::rfc3339;
use holdfast_testkit::client::{Client, NO_SUCH_ID, nobody};
use holdfast_testkit::clock;
use holdfast_testkit::gates::{Gate, buy};
use holdfast_testkit::network::SHARED_URL;
use serde_json::{Value, json};

use super::{Show, details, each, rejected, segment};

/// Returns two published dates of one production, each with five standing tickets, and a draft.
async fn three_dates() -> [Show; 3] {
    let mut first = Show::standing(SHARED_URL, 20, 5).await;
    let saved = read(&mut first).await;
    let like = |start: &str| json!({"name": saved["name"], "productionId": saved["productionId"], "startsAt": start});
    let mut second = Show::draft(&first.organiser, like("2099-07-01T19:30")).await;
    second.category(json!({"name": "Standing", "price": 20, "capacity": 5})).await;
    second.publish().await;
    let draft = Show::draft(&first.organiser, like("2099-07-02T14:00")).await;
    [first, second, draft]
}

async fn read(show: &mut Show) -> Value {
    show.send("GET", "", Value::Null).await.is(200).body
}

async fn dates(show: &mut Show) -> Value {
    show.send("GET", "/dates", Value::Null).await.is(200).body
}

fn in_hours(hours: i64) -> String {
    let now_ms = clock::now_ms();
    rfc3339(now_ms.saturating_add_signed(hours * 3_600_000)).as_str().into()
}

#[tokio::test(start_paused = true)]
async fn a_production_has_the_dates_that_its_organiser_gives_it() {
    let [mut first, second, draft] = three_dates().await;
    let saved = read(&mut first).await;
    let mut namesake =
        Show::draft(&first.organiser, json!({"name": saved["name"], "startsAt": "2099-08-01T19:30"})).await;
    assert_eq!(each(&dates(&mut first).await, "id"), [first.id.as_str(), &second.id, &draft.id]);
    assert_eq!(each(&nobody().get(&second.path("/dates")).await.is(200).body, "id"), [first.id.as_str(), &second.id]);
    let later = nobody().get(&first.path("/dates?from=2099-06-30T00:00:00Z")).await.is(200).body;
    assert_eq!(each(&later, "id"), [second.id.as_str()]);
    nobody().get(&draft.path("/dates")).await.is(404);

    let (mut stranger, mut body) = (Client::new().await, details());
    body["productionId"] = saved["productionId"].clone();
    rejected(&stranger.post("/api/shows", body.clone()).await, 403, "production_not_yours", Some("productionId"));
    body["productionId"] = json!(NO_SUCH_ID);
    rejected(&stranger.post("/api/shows", body).await, 404, "production_not_found", Some("productionId"));
    assert_eq!(stranger.get("/api/shows?seller=me").await.is(200).body, json!([]));
    let mut theirs = Show::draft(&stranger, json!({})).await;
    let join = json!({"productionId": saved["productionId"]});
    rejected(&theirs.send("PATCH", "", join.clone()).await, 403, "production_not_yours", Some("productionId"));
    namesake.send("PATCH", "", join).await.is(200);
    assert_eq!(each(&dates(&mut first).await, "id").len(), 4);
}

#[tokio::test(start_paused = true)]
async fn a_change_applies_to_all_coming_dates_or_to_none() {
    let [mut first, second, _] = three_dates().await;
    let change =
        json!({"doorsAt": "2099-06-26T18:10", "address": "1 Main St", "asksName": true, "refundRule": "None."});
    first.send("PATCH", "?allDates=true", change).await.is(200);
    let all = dates(&mut first).await;
    let doors = ["2099-06-27T01:10:00.000Z", "2099-07-02T01:30:00.000Z", "2099-07-02T20:00:00.000Z"];
    assert_eq!(each(&all, "doorsAt"), doors);
    assert_eq!((each(&all, "address"), each(&all, "asksName")), (vec![&json!("1 Main St"); 3], vec![&json!(true); 3]));

    let zone = first.send("PATCH", "?allDates=true", json!({"timeZone": "Europe/Berlin"})).await;
    rejected(&zone, 400, "invalid", Some("timeZone"));

    second.order(&Client::new().await, json!({"quantity": 4})).await.is(201);
    let category =
        format!("/categories/{}?allDates=true", read(&mut first).await["categories"][0]["id"].as_str().unwrap());
    let smaller = first.send("PUT", &category, json!({"name": "Standing", "price": 25, "capacity": 3})).await;
    rejected(&smaller, 409, "date_rejects_change", None);
    let message = smaller.body["errors"][0]["message"].as_str().unwrap();
    assert!(message.contains("1 Jul 2099, 19:30") && message.contains("below the 4 locked"), "{message}");
    rejected(&first.send("DELETE", &category, Value::Null).await, 409, "date_rejects_change", None);
    assert_eq!(each(&dates(&mut first).await, "lowestPrice")[..2], [20, 20]);
    first.send("PUT", &category, json!({"name": "Standing", "price": 25, "capacity": 5})).await.is(200);
    assert_eq!(each(&dates(&mut first).await, "lowestPrice")[..2], [25, 25]);

    let (mut png, picture) = (Cursor::new(Vec::new()), first.path("/picture?allDates=true"));
    image::RgbImage::new(320, 180).write_to(&mut png, image::ImageFormat::Png).unwrap();
    first.organiser.send_raw("PUT", &picture, Some(("image/png", png.into_inner()))).await.is(200);
    assert!(each(&dates(&mut first).await, "picture").iter().all(|picture| picture.is_object()));
    first.organiser.delete(&picture).await.is(200);
    assert!(each(&dates(&mut first).await, "picture").iter().all(|picture| picture.is_null()));
}

#[tokio::test(start_paused = true)]
async fn a_new_name_is_on_tickets_and_orders_and_a_new_city_is_a_move() {
    let (mut show, mut buyer) = (Show::standing(SHARED_URL, 20, 5).await, Client::new().await);
    show.send("PATCH", "", json!({"city": "Leeds", "address": "1 Park Row"})).await.is(200);
    let order = format!("/api/orders/{}", buy(&show, &buyer, 1).await[0]["orderId"].as_str().unwrap());
    let name = format!("Hamlet {}", show.id);
    assert!(show.send("PATCH", "", json!({ "name": name })).await.is(200).body["moved"].is_null());
    let title = json!(format!("{name}, Standing"));
    assert_eq!(buyer.get("/api/users/me/tickets").await.is(200).body[0]["title"], title);
    assert_eq!(buyer.get(&order).await.is(200).body["ticket"]["title"], title);
    assert_eq!(show.send("GET", "/jobs", Value::Null).await.is(200).body["jobs"], json!([]));

    rejected(&show.send("PATCH", "", json!({"startsAt": "2025-02-03T18:30"})).await, 400, "invalid", Some("startsAt"));
    rejected(&show.send("PATCH", "", json!({"endsAt": "2099-01-01T18:30"})).await, 400, "invalid", Some("endsAt"));
    show.send("POST", "/move", json!({"city": "Bath"})).await.is(202);
    let moved = read(&mut show).await;
    assert!(moved["moved"]["city"] == "Leeds" && moved["address"].is_null(), "{moved}");
    let other =
        show.send("PATCH", "", json!({"name": format!("Lear {}", show.id), "isOtherEvent": true})).await.is(200);
    assert_eq!(other.body["moved"]["name"], name);
}

#[tokio::test(start_paused = true)]
async fn a_festival_is_sold_and_passed_on_until_its_end_unless_its_organiser_says_otherwise() {
    let times = json!({"startsAt": in_hours(100), "endsAt": in_hours(150)});
    let mut show = Show::draft(&Client::new().await, times).await;
    let ends = |show: Value| ["saleEndsAt", "transfersEndAt"].map(|field| show[field] == show["endsAt"]);
    assert_eq!(ends(read(&mut show).await), [true, true]);
    for (change, follow) in [
        (json!({"endsAt": in_hours(170)}), [true, true]),
        (json!({"saleEndsAt": null}), [false, true]),
        (json!({"endsAt": in_hours(190)}), [false, true]),
        (json!({"endsAt": in_hours(103)}), [false, false]),
        (json!({"endsAt": in_hours(150)}), [true, true]),
    ] {
        assert_eq!(ends(show.send("PATCH", "", change.clone()).await.is(200).body), follow, "{change}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_festival_admits_on_its_second_day_and_once_on_each() {
    let (organiser, buyer) = (Client::new().await, Client::new().await);
    for ends in [None, Some(in_hours(40))] {
        let times = json!({"startsAt": in_hours(-30), "saleEndsAt": in_hours(30), "endsAt": ends});
        let mut show = Show::draft(&organiser, times).await;
        show.category(json!({"name": "Field", "price": 20, "capacity": 5})).await;
        show.publish().await;
        let (ticket, gate) = (buy(&show, &buyer, 1).await.remove(0), Gate::of(&organiser, &show.id, "North").await);
        if ends.is_some() {
            let yesterday = json!({
                "scanId": "0", "ticketId": ticket["ticketId"], "orderId": ticket["orderId"], "scannedAt": in_hours(-25),
            });
            assert_eq!(gate.post("scans/offline", json!({"scans": [yesterday]})).await.is(200).body, json!([{}]));
            assert!(gate.get("door-list").await.is(200).body[0]["admittedAt"].is_null());
        }
        assert_eq!([gate.verdict(&ticket, "1").await, gate.verdict(&ticket, "2").await], ["in", "admitted"]);
        assert_eq!(gate.count().await, [1, 1]);
    }
}

#[tokio::test(start_paused = true)]
async fn nobody_else_sees_anything_of_a_draft() {
    let mut stream = nobody().follow("/api/tickets/events", None).await;
    let (mut draft, mut stranger) = (Show::draft(&Client::new().await, json!({})).await, Client::new().await);
    let stalls = draft.category(json!({"name": "Stalls", "price": 149})).await;
    draft.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 2)]})).await.is(200);
    let seat = draft.send("GET", "/seats", Value::Null).await.is(200).body[0]["seats"][0]["ticketId"].clone();
    let (ticket, later) = (format!("/api/tickets/{}", seat.as_str().unwrap()), stranger.ticket("20").await);
    assert_eq!(stream.until(|event| event.data["id"] == seat || event.data["id"] == later).await.data["id"], later);
    for rest in ["", "/history", "/events", "/watch", "/line"] {
        rejected(&stranger.get(&format!("{ticket}{rest}")).await, 404, "ticket_not_found", None);
    }
    for (method, path, body) in [
        ("POST", format!("{ticket}/watch"), None),
        ("DELETE", ticket.clone(), None),
        ("PUT", ticket.clone(), Some(json!({"title": "Mine", "price": 1}))),
        ("DELETE", format!("{ticket}/admit"), None),
        ("POST", format!("{ticket}/resale"), Some(json!({"price": 1}))),
        ("POST", draft.path(&format!("/orders/{NO_SUCH_ID}/resend")), Some(json!({}))),
        ("POST", "/api/orders".into(), Some(json!({ "ticketId": seat }))),
        ("POST", draft.path("/orders"), Some(json!({"quantity": 1}))),
        ("GET", draft.path("/door"), None),
        ("GET", draft.path("/gates"), None),
        ("POST", draft.path("/gates"), Some(json!({"name": "North"}))),
        ("PUT", draft.path("/room"), Some(json!({"mode": "anonymous"}))),
        ("GET", draft.path("/orders"), None),
        ("POST", draft.path("/issue"), Some(json!({"quantity": 1, "method": "cash", "name": "Ada"}))),
        ("DELETE", draft.path(""), None),
    ] {
        let response = stranger.send(method, &path, body).await;
        assert_eq!(response.status, 404, "{method} {path}: {response:?}");
    }
    stranger.with("if-match", "\"99\"").delete(&draft.path("")).await.is(404);
    draft.organiser.get(&ticket).await.is(200);
    draft.organiser.get(&format!("{ticket}/history")).await.is(200);

    draft.send("DELETE", "", Value::Null).await.is(204);
    for path in [draft.path(""), draft.path("/seats"), ticket] {
        draft.organiser.get(&path).await.is(404);
    }
    for list in ["/api/shows?seller=me", "/api/tickets?seller=me"] {
        assert_eq!(draft.organiser.get(list).await.is(200).body, json!([]), "{list}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_category_without_sales_is_deleted_with_its_seats() {
    let mut show = Show::standing(SHARED_URL, 20, 5).await;
    rejected(&show.send("DELETE", "", Value::Null).await, 409, "show_not_draft", None);
    buy(&show, &Client::new().await, 1).await;
    let standing = format!("/categories/{}", read(&mut show).await["categories"][0]["id"].as_str().unwrap());
    rejected(&show.send("DELETE", &standing, Value::Null).await, 409, "category_in_use", None);
    for _ in 0..2 {
        let stalls = show.category(json!({"name": "Stalls", "price": 30})).await;
        show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Stalls", "A", 3)]})).await.is(200);
        assert_eq!((read(&mut show).await["sections"].clone(), show.stock().await), (json!(["Stalls"]), [7, 0, 1]));
        show.send("DELETE", &format!("/categories/{stalls}"), Value::Null).await.is(204);
        assert_eq!((read(&mut show).await["sections"].clone(), show.stock().await), (json!([]), [4, 0, 1]));
        assert_eq!(show.send("GET", "/seats", Value::Null).await.is(200).body, json!([]));
    }
}
