//! The rows that the script on an organiser's own site gets, and what they cost.

use std::time::Duration;

use axum::body::Body;
use holdfast_intake::moment::rfc3339;
use holdfast_ledger::entities::ShopSetting;
use holdfast_testkit::client::{Client, NO_SUCH_ID, nobody};
use holdfast_testkit::clock::{advance, now_ms};
use holdfast_testkit::network::{self, SHARED_URL};
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::{World, limited, with_flags};
use http::Request;
use serde_json::{Value, json};
use tower::ServiceExt;

use crate::browser::Browser;
use crate::site::languages::turn_on;

/// How long a node keeps a listing.
const LIFETIME: Duration = Duration::from_secs(10);

/// Returns the rows for a page once the cache has expired, each as its texts.
async fn rows(client: &Client, page: &str) -> Vec<String> {
    advance(LIFETIME).await;
    let listing = client.clone().get(&format!("/embed/en{page}")).await.is(200).body;
    let texts = |row: &Value| ["title", "detail", "status", "price"].map(|it| row[it].as_str().unwrap()).join("|");
    listing["rows"].as_array().unwrap().iter().map(texts).collect()
}

async fn gala(organiser: &Client, fields: Value) -> Show {
    let mut details = json!({"name": "Gala", "timeZone": "UTC", "startsAt": "2099-06-27T20:00"});
    details.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
    Show::draft(organiser, details).await
}

#[tokio::test(start_paused = true)]
async fn a_show_has_its_public_prices_and_follows_its_changes() {
    const MOVED: &str = "Gala|Sun 28 Jun 2099, 19:00 · Town Hall · Was Sat 27 Jun 2099, 20:00";
    let mut show = gala(&Client::new().await, json!({})).await;
    let prices = json!([{"name": "Reduced", "price": 12}, {"name": "Crew", "price": 1, "code": "BACKSTAGE"}]);
    let floor = show.category(json!({"name": "Floor", "price": 30, "capacity": 1, "prices": prices})).await;
    let early = json!([{"name": "Early bird", "price": 15, "limit": 3}]);
    show.category(json!({"name": "Balcony", "price": 20, "capacity": 50, "prices": early})).await;
    let press = json!([{"name": "Press", "price": 0, "code": "PRESS"}]);
    show.category(json!({"name": "Box", "price": 90, "capacity": 5, "codeOnly": true, "prices": press})).await;
    let page = format!("/shows/{}", show.id);
    // The organiser's session must not fill the cache with what only staff see.
    show.organiser.get(&format!("/embed/en{page}")).await.is(404);

    show.publish().await;
    let listed = [
        "Gala|Sat 27 Jun 2099, 20:00 · Town Hall||",
        "Floor|||$30.00",
        "Floor · Reduced|||$12.00",
        "Balcony|Early bird. Only 3 left at this price. Later: $20.00||$15.00",
    ];
    assert_eq!(rows(&show.organiser, &format!("{page}?code=BACKSTAGE")).await, listed);

    show.order(&Client::new().await, json!({"quantity": 1, "categoryId": floor})).await.is(201);
    assert_eq!(rows(&nobody(), &page).await[1], "Floor||Sold out for now|$30.00");
    show.send("POST", "/move", json!({"startsAt": "2099-06-28T19:00:00Z"})).await.is(202);
    assert_eq!(rows(&nobody(), &page).await[0], format!("{MOVED}||"));
    show.send("POST", "/cancel", Value::Null).await.is(202);
    assert_eq!(rows(&nobody(), &page).await, [format!("{MOVED}|Cancelled|")]);
}

#[tokio::test(start_paused = true)]
async fn lists_have_up_to_fifty_dates_without_drafts_and_cancelled_ones() {
    let mut organiser = Client::new().await;
    organiser.put("/api/organisers/me", json!({"name": "Riverside Players"})).await.is(200);
    let mut first = gala(&organiser, json!({})).await;
    let floor = json!({"name": "Floor", "price": 30, "capacity": 9});
    first.category(floor.clone()).await;
    let production = first.send("GET", "", Value::Null).await.body["productionId"].clone();
    let mut dates = Vec::new();
    for year in 2100..2150 {
        let fields = json!({"productionId": production, "startsAt": format!("{year}-01-05T20:00")});
        let mut date = gala(&organiser, fields).await;
        date.category(floor.clone()).await;
        dates.push(date);
    }
    first.publish().await;
    let pages = [format!("/shows/{}/dates/", first.id), format!("/organisers/{}", organiser.user_id().await)];
    assert_eq!(rows(&organiser, &pages[0]).await, ["Sat 27 Jun 2099, 20:00|Town Hall||from $30.00"]);
    assert_eq!(rows(&organiser, &pages[1]).await, ["Gala|Sat 27 Jun 2099, 20:00 · Town Hall||from $30.00"]);

    for date in &mut dates {
        date.publish().await;
    }
    for page in &pages {
        let rows = rows(&nobody(), page).await;
        assert!(rows.len() == 50 && rows[0].contains("2099") && rows[49].contains("2148"), "{rows:?}");
    }
    first.send("POST", "/cancel", Value::Null).await.is(202);
    for page in &pages {
        assert!(rows(&nobody(), page).await[0].contains("2100"), "{page}");
    }
    let mut single = Show::standing(SHARED_URL, 20, 9).await;
    single.send("POST", "/cancel", Value::Null).await.is(202);
    let listing = nobody().get(&format!("/embed/en/shows/{}/dates", single.id)).await.is(200).body;
    assert_eq!((&listing["rows"], &listing["note"]), (&json!([]), &json!("There are no further dates.")));
    for unknown in [format!("organisers/{NO_SUCH_ID}"), "organisers/me".into(), format!("shows/{NO_SUCH_ID}/dates")] {
        nobody().get(&format!("/embed/en/{unknown}")).await.is(404);
    }
}

#[tokio::test(start_paused = true)]
async fn a_festival_is_listed_with_its_end_for_as_long_as_it_sells() {
    let in_minutes = |minutes: u64| rfc3339(now_ms() + minutes * 60_000).unwrap();
    let times = json!({"startsAt": in_minutes(1), "saleEndsAt": in_minutes(3), "endsAt": in_minutes(4_000)});
    let mut show = gala(&Client::new().await, times).await;
    show.category(json!({"name": "Field", "price": 30, "capacity": 9})).await;
    show.publish().await;
    let page = format!("/shows/{}/dates", show.id);
    advance(Duration::from_secs(120)).await;
    let running = rows(&nobody(), &page).await;
    assert!(running.len() == 1 && running[0].contains(" – ") && running[0].ends_with("from $30.00"), "{running:?}");
    advance(Duration::from_secs(60)).await;
    assert_eq!(rows(&nobody(), &page).await, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_rows_have_the_language_of_the_site_or_else_the_shops_first() {
    turn_on(json!(["es", "en"])).await;
    let show = Show::standing(SHARED_URL, 20, 9).await;
    let cases = [
        ("de-AT", "de", "20,00\u{a0}$"),
        ("DE_de", "de", "20,00\u{a0}$"),
        ("en", "en-GB", "$20.00"),
        ("en-us", "en-US", "$20.00"),
        ("und", "es", "20,00\u{a0}$"),
    ];
    for (asked, language, price) in cases {
        let listing = nobody().get(&format!("/embed/{asked}/shows/{}", show.id)).await.is(200).body;
        assert_eq!((&listing["language"], &listing["rows"][1]["price"]), (&json!(language), &json!(price)), "{asked}");
    }
}

#[tokio::test(start_paused = true)]
async fn every_site_gets_the_same_response_without_cookies() {
    const LISTED: &str = "https://shop.example";
    let url = World::shared().await.with(with_flags([(ShopSetting::CorsOrigins, LISTED)]));
    let show = Show::standing(&url, 20, 9).await;
    for (id, status) in [(show.id.as_str(), 200), (NO_SUCH_ID, 404)] {
        let response = show.organiser.with("origin", LISTED).get(&format!("/embed/en/shows/{id}")).await.is(status);
        let headers = ["access-control-allow-origin", "cache-control", "access-control-allow-credentials", "vary"];
        assert_eq!(headers.map(|name| response.header(name)), ["*", "public, max-age=10", "", ""]);
    }
    let script = network::send(network::HTTP.get(format!("{url}/embed.js")).header("accept-encoding", "gzip")).await;
    let headers = ["content-encoding", "cache-control", "cross-origin-resource-policy"];
    assert_eq!(headers.map(|name| &script.headers()[name]), ["gzip", "public, max-age=3600", "cross-origin"]);
    let bytes = script.bytes().await.unwrap().len();
    assert!(bytes <= 5_000, "{bytes}");
}

#[tokio::test(start_paused = true)]
async fn a_thousand_visitors_within_ten_seconds_cost_the_reads_of_one() {
    let world = World::fresh().await;
    let mut show = Show::standing(&world.url, 20, 9).await;
    show.organiser.put("/api/organisers/me", json!({"name": "Riverside Players"})).await.is(200);
    let (organiser, draft) = (show.organiser.user_id().await, Show::draft(&show.organiser, json!({})).await);
    let pages = [
        (format!("shows/{}", show.id), 200),
        (format!("shows/{}/dates", show.id), 200),
        (format!("organisers/{organiser}"), 200),
        (format!("shows/{}", draft.id), 404),
    ];
    let site = crate::router(world.app());
    let session = show.organiser.cookie.unwrap();
    // Returns the rows that are read for a visitor. Without a connection, no time passes during a request.
    let visit = async |number: usize| {
        let ((page, status), language) = (&pages[number % 4], ["en", "de", "es"][number % 3]);
        let request = Request::get(format!("/embed/{language}/{page}")).header("cookie", &session).body(Body::empty());
        let before = world.rows_read();
        assert_eq!(site.clone().oneshot(request.unwrap()).await.unwrap().status(), *status);
        world.rows_read() - before
    };
    for number in 0..1_000 {
        assert_eq!(visit(number).await > 0, number < pages.len(), "visitor {number}");
        if number % 100 == 99 {
            tokio::time::sleep(LIFETIME / 10).await;
        }
    }
    assert!(visit(0).await > 0);
}

#[tokio::test(start_paused = true)]
async fn only_misses_count_against_an_address() {
    let world = World::shared().await;
    let page = format!("/embed/en/shows/{}", Show::standing(&world.url, 20, 9).await.id);
    let mut visitor = Client::anonymous(&world.with(limited(3)));
    for _ in 0..10 {
        visitor.get(&page).await.is(200);
    }
    for (number, status) in [404, 404, 429].into_iter().enumerate() {
        visitor.get(&format!("/embed/en/shows/{}{number}", &NO_SUCH_ID[..23])).await.is(status);
    }
    visitor.get(&page).await.is(200);
}

#[tokio::test(start_paused = true)]
async fn the_back_office_offers_links_that_visitors_can_open() {
    let (office, mut organiser) = Browser::with_client().await;
    let mut show = gala(&organiser, json!({})).await;
    let page = format!("/sell/shows/{}/embed", show.id);
    let dates = format!("/shows/{}/dates\"&gt;Tickets", show.id);
    office.get(&page).await.is(200).has(&dates).has("This date is a draft").has_not("/organisers/");
    organiser.put("/api/organisers/me", json!({"name": "Riverside Players"})).await.is(200);
    let own_page = format!("/organisers/{}", organiser.user_id().await);
    office.get(&page).await.has(&format!("{own_page}\"&gt;Tickets"));

    let production = show.send("GET", "", Value::Null).await.body["productionId"].clone();
    let mut other = gala(&organiser, json!({"productionId": production, "startsAt": "2099-07-01T20:00"})).await;
    other.category(json!({"name": "Floor", "price": 30, "capacity": 9})).await;
    other.publish().await;
    office.get(&page).await.has(&dates.replace(&show.id, &other.id)).has_not(&dates);
    Browser::new().get(&format!("{own_page}?code=A%26B")).await.has(&format!("/shows/{}?code=A%26B\"", other.id));
    assert_ne!(Browser::signed_up().await.0.get(&page).await.status, 200);
}
