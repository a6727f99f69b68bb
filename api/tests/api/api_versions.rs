//! Requests that have the meaning of release 0.3.0, by a header or by their API key.

use holdfast_testkit::client::Client;
use holdfast_testkit::shows::{Show, rejected, segment};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::changes::example;

const HEADER: &str = "holdfast-version";

/// Sets every member of an entity, and sends `change` as 0.4 and then as 0.3. Only the latter must lose the members at the
/// pointers `removed`, and neither those at `kept`.
async fn check(route: &str, change: Value, removed: &[&str], kept: &[&str]) {
    let world = World::fresh().await;
    let (mut client, path, full) = example(&world, route).await;
    let saved = client.put(&path, full).await.is(200).body;
    let current = client.with(HEADER, "0.4").put(&path, change.clone()).await.is(200).body;
    let old = client.with(HEADER, "0.3").put(&path, change).await.is(200).body;
    for pointer in removed.iter().chain(kept) {
        assert!(
            saved.pointer(pointer).is_some() && current.pointer(pointer) == saved.pointer(pointer),
            "{route} {pointer}"
        );
        assert_eq!(
            old.pointer(pointer),
            saved.pointer(pointer).filter(|_| kept.contains(pointer)),
            "{route} {pointer}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_category_loses_the_prices_and_rules_that_it_omits() {
    let route = "/api/shows/{id}/categories/{categoryId}";
    let mut change = json!({"name": "Pit", "price": 30, "capacity": 12});
    check(route, change.clone(), &["/prices/0", "/codeOnly", "/taxRate", "/byNameOnly"], &["/capacity"]).await;
    change["prices"] = json!([{"name": "Crew", "price": 5}]);
    let rules = ["/prices/0/code", "/prices/0/limit", "/prices/0/from", "/prices/0/until"];
    check(route, change, &rules, &["/prices/0/byNameOnly"]).await;
}

#[tokio::test(start_paused = true)]
async fn a_ticket_loses_the_details_that_it_omits_unless_it_omits_all() {
    let details = ["/row", "/seat", "/saleEndsAt"];
    let postponed = json!({"title": "Gala", "price": 30, "startsAt": "2031-06-01T18:00:00Z"});
    check("/api/tickets/{id}", postponed, &details, &["/timeZone"]).await;
    check("/api/tickets/{id}", json!({"title": "Gala", "price": 31}), &[], &details).await;
}

#[tokio::test(start_paused = true)]
async fn an_empty_next_price_cancels_it() {
    check("/api/tickets/{id}/next-price", json!({}), &["/nextPrice"], &[]).await;
}

#[tokio::test(start_paused = true)]
async fn a_webhook_without_types_gets_all_events() {
    for route in ["/api/operator/webhooks/{id}", "/api/organisers/me/webhooks/{id}"] {
        check(route, json!({"url": "https://example.org/new"}), &["/eventTypes/0"], &[]).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_profile_a_room_the_branding_and_a_limit_lose_what_they_omit() {
    let profile = ["/legalName", "/address", "/taxNumber", "/contactEmail", "/termsUrl", "/privacyUrl"];
    check("/api/organisers/me", json!({"name": "Players"}), &profile, &["/taxNote", "/language"]).await;
    check("/api/shows/{id}/room", json!({"mode": "account"}), &["/accountsCreatedBefore"], &[]).await;
    check("/api/operator/branding", json!({"name": "Barn"}), &["/colour"], &["/languages"]).await;
    check("/api/operator/users/{id}/organiser", json!({"approved": true}), &["/showsMax"], &[]).await;
}

#[tokio::test(start_paused = true)]
async fn a_new_address_is_a_correction_and_a_new_venue_a_move() {
    for (version, change, is_moved) in [
        ("0.3", json!({"address": "1 Market Street"}), false),
        ("0.3", json!({"address": "1 Market Street", "venue": "Corn Exchange"}), true),
        ("0.4", json!({"address": "1 Market Street"}), true),
    ] {
        let mut show = Show::draft(&Client::new().await.with(HEADER, version), json!({"address": "1 Market St"})).await;
        show.category(json!({"name": "Floor", "price": 20, "capacity": 9})).await;
        show.publish().await;
        let changed = show.send("PATCH", "", change).await.is(200).body;
        assert_eq!((&changed["address"], changed.get("moved").is_some()), (&json!("1 Market Street"), is_moved));
    }
}

#[tokio::test(start_paused = true)]
async fn all_dates_are_overwritten() {
    for (version, description, price) in [("0.3", "New", 25), ("0.4", "Own", 30)] {
        let organiser = Client::new().await.with(HEADER, version);
        let mut first = Show::draft(&organiser, json!({"description": "Old"})).await;
        let mut second = Show::draft(&organiser, json!({"description": "Own", "productionId": first.id})).await;
        let floor = |price: u32| json!({"name": "Floor", "price": price, "capacity": 9});
        let category = first.category(floor(20)).await;
        second.category(floor(30)).await;
        first.send("PATCH", "?allDates=true", json!({"description": "New"})).await.is(200);
        first.send("PUT", &format!("/categories/{category}?allDates=true"), floor(25)).await.is(200);
        let other = second.send("GET", "", Value::Null).await.is(200).body;
        assert_eq!((&other["description"], &other["categories"][0]["price"]), (&json!(description), &json!(price)));
    }
}

#[tokio::test(start_paused = true)]
async fn a_pinned_key_needs_no_header() {
    let mut owner = Client::new().await;
    let mut program = owner.key(&["sell"]).await;
    let id = owner.get("/api/users/me/keys").await.is(200).body[0]["id"].clone();
    let key = format!("/api/users/me/keys/{}", id.as_str().unwrap());
    let keeps_omitted = async |program: &mut Client| {
        program.put("/api/organisers/me", json!({"name": "Players", "taxNumber": "GB1"})).await.is(200);
        program.put("/api/organisers/me", json!({"name": "Players"})).await.is(200).body.get("taxNumber").is_some()
    };
    assert!(keeps_omitted(&mut program).await);
    program.put(&key, json!({"apiVersion": "0.3"})).await.is(403);
    assert_eq!(owner.put(&key, json!({"apiVersion": "0.3"})).await.is(200).body["apiVersion"], "0.3");
    assert!(!keeps_omitted(&mut program).await);
    assert!(keeps_omitted(&mut program.with(HEADER, "0.4")).await, "a program can move on request by request");
    owner.put(&key, json!({"apiVersion": null})).await.is(200);
    assert!(keeps_omitted(&mut program).await);
    rejected(&owner.put(&key, json!({"apiVersion": "0.2"})).await, 400, "invalid", Some("apiVersion"));
}

#[tokio::test(start_paused = true)]
async fn an_unknown_version_is_rejected_on_every_route() {
    let mut client = Client::new().await.with(HEADER, "3");
    rejected(&client.get("/api/shows").await, 400, "invalid", Some("Holdfast-Version"));
    rejected(
        &client.put("/api/organisers/me", json!({"name": "Players"})).await,
        400,
        "invalid",
        Some("Holdfast-Version"),
    );
}

#[tokio::test(start_paused = true)]
async fn a_ticket_needs_its_title_and_price() {
    let mut seller = Client::new().await;
    let path = format!("/api/tickets/{}", seller.ticket("20").await);
    for (body, missing) in [(json!({"title": "Gala"}), "price"), (json!({"price": 9}), "title")] {
        assert_eq!(
            seller.with(HEADER, "0.3").put(&path, body.clone()).await.is(400).body["errors"][0]["field"],
            missing
        );
        seller.put(&path, body).await.is(200);
    }
}

/// Publishes a row of seats at 18 dollars, or 10 for students. Returns the show and its first seat.
async fn with_student_price(version: &str) -> (Show, String) {
    let mut show = Show::draft(&Client::new().await.with(HEADER, version), json!({})).await;
    let prices = json!([{"name": "Student", "price": 10, "limit": 20}]);
    let stalls = show.category(json!({"name": "Stalls", "price": 18, "prices": prices})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Front", "A", 20)]})).await.is(200);
    show.publish().await;
    let seat = show.send("GET", "/tickets", Value::Null).await.body[0]["id"].as_str().unwrap().to_string();
    (show, seat)
}

#[tokio::test(start_paused = true)]
async fn a_ticket_that_names_no_price_has_the_standard_one() {
    for (version, price) in [("0.3", 18), ("0.4", 10)] {
        let (mut show, seat) = with_student_price(version).await;
        let mut buyer = Client::new().await.with(HEADER, version);
        assert_eq!(buyer.post("/api/orders", json!({"ticketId": seat})).await.is(201).body["total"], price);
        let party = json!({"quantity": 2, "priceNames": ["Student"], "replace": true});
        assert_eq!(show.order(&buyer, party).await.is(201).body["total"], 10 + price);
        for issue in [json!({"quantity": 1, "method": "cash"}), json!({"quantity": 1, "hold": true})] {
            assert_eq!(show.send("POST", "/issue", issue).await.is(201).body["total"], price);
        }
        assert_eq!(show.stock().await, [16, 3, 1]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_refunded_house_seat_is_relisted() {
    for (version, free) in [("0.3", 20), ("0.4", 19)] {
        let (mut show, seat) = with_student_price(version).await;
        show.organiser.delete(&format!("/api/tickets/{seat}")).await;
        let order = show.send("POST", "/issue", json!({"ticketIds": [seat], "method": "cash"})).await.is(201).id();
        show.send("POST", &format!("/orders/{order}/refund"), Value::Null).await.is(202);
        show.send("POST", &format!("/orders/{order}/relist"), json!({"ticketIds": [seat]})).await.is(200);
        assert_eq!(show.stock().await, [free, 0, 0]);
    }
}
