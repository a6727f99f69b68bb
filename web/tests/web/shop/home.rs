//! The first page.

use holdfast_testkit::client::Client;
use holdfast_testkit::network;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::{Show, segment};
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::{Browser, PAGE_BYTES_MAX, Page, sent_bytes};

#[tokio::test(start_paused = true)]
async fn events_come_soonest_first_and_tickets_without_one_follow() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    for (event, starts, price) in [
        ("Later Night", "2031-08-01T02:10:00Z", 50),
        ("Sooner Night", "2031-07-26T02:10:00Z", 1_250),
        ("Later Night", "2031-08-01T02:10:00Z", 45),
    ] {
        let venue = "Dodger Stadium, Los Angeles";
        let body = json!({"title": "Seat", "price": price, "eventName": event, "venue": venue, "startsAt": starts});
        seller.post("/api/tickets", body).await.is(201);
    }
    for number in 1..=20 {
        let body = json!({"title": format!("Voucher {number}."), "price": 5});
        seller.post("/api/tickets", body).await.is(201);
    }
    let browser = Browser::at(&world.url);
    let first = browser.get("/").await.is(200);
    let first = first.has("href=\"/shows/").has("class=\"poster p").has(">$1,250.00");
    let first = first.has("Fri 25 Jul 2031, 19:10</time>").has("Dodger Stadium");
    let first = first.has("from $45.00").has("Voucher 1.").has_not("Voucher 20.");
    let places = ["Sooner Night<", "Later Night<", "Voucher 1."].map(|text| first.html.find(text).unwrap());
    assert!(places.is_sorted(), "{places:?}");
    let named = first.after("data-availability=\"/api/tickets/events?tickets=");
    assert_eq!(named.split(',').count(), first.html.matches("data-ticket=").count());

    let next = first.after("rel=\"next\" href=\"");
    let second = browser.get(&next).await.is(200).has("Voucher 20.").has_not("Sooner Night").has_not("Voucher 1.");
    second.has("Back to the first page").has_not("rel=\"next\"");
}

#[tokio::test(start_paused = true)]
async fn the_stream_of_a_cached_list_begins_where_the_list_was_read() {
    let world = World::fresh().await;
    let ticket = Client::signed_up(&world.url).await.ticket("20").await;
    let browser = Browser::at(&world.url);
    browser.get("/").await.is(200);
    Client::signed_up(&world.url).await.order(&ticket).await;

    let cached = browser.get("/").await.is(200);
    let path = format!("{}&lastEventId={}", cached.after("data-availability=\""), cached.after("data-since=\""));
    let mut stream = Client::anonymous(&world.url).follow(&path, None).await;
    stream.next().await.unwrap();
    assert_eq!(stream.next().await.unwrap().data["status"], "locked");
}

#[tokio::test(start_paused = true)]
async fn every_show_is_reached_however_many_tickets_come_before_it() {
    let world = World::fresh().await;
    let mut arena = Show::draft(&Client::signed_up(&world.url).await, json!({"name": "Arena"})).await;
    let stalls = arena.category(json!({"name": "Stalls", "price": 30})).await;
    let rows: Vec<_> = (0..51).map(|row| segment(&stalls, "Floor", &row.to_string(), 100)).collect();
    assert!(arena.send("POST", "/seats", json!({ "segments": rows })).await.status < 300);
    arena.publish().await;
    let (seller, _) = Browser::signed_up_at(&world.url).await;
    let token = seller.get("/").await.after("name=\"csrf\" value=\"");
    for day in 1..=28 {
        let (name, starts) = (format!("Night {}.", day.max(2)), format!("2031-02-{day:02}T20:00"));
        let event = [("eventName", name.as_str()), ("startsAt", &starts), ("timeZone", "UTC")];
        let typed =
            [&event[..], &[("price", "20"), ("said", "USD 20.00"), ("currency", "USD"), ("csrf", &token)]].concat();
        seller.post("/tickets/new", &typed).await.is(303);
    }
    let browser = Browser::at(&world.url);
    let first = browser.get("/").await.is(200).has("Night 25.").has_not("Night 26.").has(">Sun 2 Feb</a>");
    assert_eq!(first.html.matches(">Night 2.</h2>").count(), 1, "two dates of one production are one card");
    let second = browser.get(&first.after("rel=\"next\" href=\"")).await.is(200).has("Night 28.").has(">Arena</h2>");
    second.has("from $30.00").has_not("rel=\"next\"");
    let listings = seller.get("/sell").await.is(200);
    assert_eq!(listings.html.matches("href=\"/sell/shows/0").count(), 28);
    seller
        .get(&format!("/sell/shows/0{}", listings.after("href=\"/sell/shows/0")))
        .await
        .is(200)
        .has("Your ticket costs");
}

#[tokio::test(start_paused = true)]
async fn an_event_is_found_by_its_date_and_by_a_name_with_a_wrong_letter() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    for (event, venue, starts) in [
        ("Cubs at Dodgers", "Dodger Stadium, Los Angeles", "2031-06-27T02:10:00Z"),
        ("Cubs at Padres", "Petco Park, San Diego", "2031-07-04T02:10:00Z"),
    ] {
        let body = json!({"title": "Seat", "price": 20, "eventName": event, "venue": venue, "startsAt": starts});
        seller.post("/api/tickets", body).await.is(201);
    }
    let mut gala = Show::draft(&seller, json!({"name": "Gala", "startsAt": "2099-03-01T20:00"})).await;
    gala.category(json!({"name": "Loge", "price": 30, "capacity": 9})).await;
    gala.publish().await;
    let browser = Browser::at(&world.url);
    browser.get("/?q=loge").await.is(200).has("<h1>1 event for").has(">Gala</h2>");
    for search in ["cubs+june+26", "cubs+vs+dodgers", "dodgres", "6/26", "26.6.", "LA"] {
        let found = browser.get(&format!("/?q={search}")).await.is(200);
        found.has("<h1>1 event for").has(">Cubs at Dodgers</h2>").has_not("Nothing found").has_not("Cubs at Padres");
    }
    browser.get("/?q=cubs+august").await.is(200).has("Nothing found");
}

#[tokio::test(start_paused = true)]
async fn an_event_is_found_by_the_section_of_a_loose_ticket() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    for (event, section) in [("Cubs at Dodgers", "Loge"), ("Mets at Dodgers", "Pavilion")] {
        let starts = "2099-06-27T02:10:00Z";
        let body = json!({"title": "Seat", "price": 20, "eventName": event, "section": section, "startsAt": starts});
        seller.post("/api/tickets", body).await.is(201);
    }
    let mut gala = Show::draft(&seller, json!({"name": "Gala", "startsAt": "2099-03-01T20:00"})).await;
    gala.category(json!({"name": "Loge", "price": 30, "capacity": 9})).await;
    let browser = Browser::at(&world.url);
    browser.get("/?q=loge").await.is(200).has("<h1>1 event for").has(">Cubs at Dodgers</h2>");
    gala.publish().await;
    browser.get("/?q=loge").await.is(200).has("<h1>2 events for").has(">Gala</h2>");
    browser.get("/?q=dodgers+loge").await.is(200).has("<h1>1 event for").has(">Cubs at Dodgers</h2>");
}

#[tokio::test(start_paused = true)]
async fn filters_and_counts_are_exact_at_a_thousand_shows() {
    let world = World::fresh().await;
    // 40 productions on 25 days each. The last one is in Leeds, and has the only cheap night.
    let night = |number: u32| {
        let (production, day) = (number / 25, number % 25 + 1);
        json!({
            "title": "Seat", "price": if number == 999 { 5 } else { 40 }, "eventName": format!("Play {production}."),
            "venue": if production == 39 { "Grand, Leeds" } else { "Apollo, London" }, "timeZone": "America/New_York",
            "startsAt": format!("{}-03-{day:02}T02:00:00Z", 2031 + production),
        })
    };
    let nights: Vec<_> = (0..1_000).map(night).collect();
    Client::signed_up(&world.url).await.post("/api/tickets/bulk", json!(nights)).await.is(200);
    let browser = Browser::at(&world.url);
    let cards = |page: &Page| page.html.matches("class=\"show-card\"").count();

    let first = browser.get("/").await.is(200).has("<option>Leeds</option><option>London</option>").has("21 more");
    let second = browser.get(&first.after("rel=\"next\" href=\"")).await.is(200).has_not("rel=\"next\"");
    assert_eq!([cards(&first), cards(&second)], [24, 16], "each production is one card");
    assert!(sent_bytes(&browser, "/").await < PAGE_BYTES_MAX);
    for (search, heading, productions) in [
        ("q=play", "1,000 events for", 24),
        ("city=leeds", "25 events<", 1),
        ("maxPrice=10", "1 event<", 1),
        // By the calendar of the venue, the night of 25 March in UTC is on the 24th.
        ("from=2070-03-24", "1 event<", 1),
        ("from=2069-03-23&until=2070-02-28", "3 events<", 2),
    ] {
        let found = browser.get(&format!("/?{search}")).await.is(200).has(&format!("<h1>{heading}"));
        assert_eq!(cards(&found), productions, "{search}");
    }
    browser.get("/?city=Leeds").await.has(">$5.00<").has("<option selected>Leeds");
    browser.get("/?city=Leeds&until=2069-12-31").await.is(200).has("Nothing found");
    browser.get("/?from=2031-02-30").await.is(400).has("Write a day such as");
    browser.get("/?from=2031-02-02&until=2031-02-01").await.is(400).has("The last day is before the first");
}

#[tokio::test(start_paused = true)]
async fn a_shop_with_one_show_opens_on_it() {
    let world = World::fresh().await;
    let (show, browser) = (Show::standing(&world.url, 20, 10).await, Browser::at(&world.url));
    browser.get("/").await.is(200).has(&format!("action=\"/shows/{}/best\"", show.id)).has_not("show-card");
    browser.get("/?q=concert").await.is(200).has("show-card");
    Show::standing(&world.url, 30, 10).await;
    browser.get("/").await.is(200).has("from $20.00").has("from $30.00").has_not("id=\"hold\"");
}

#[tokio::test(start_paused = true)]
async fn a_production_leads_to_its_first_night_on_sale() {
    let world = World::fresh().await;
    let (organiser, buyer) = (Client::signed_up(&world.url).await, Client::signed_up(&world.url).await);
    let (mut nights, mut production) = (Vec::new(), json!(null));
    for (day, capacity, taken) in [(1, 2, 2), (2, 10, 7)] {
        let start = format!("2099-06-0{day}T19:00");
        let details = json!({"name": "Hamlet", "city": "Köln", "startsAt": start, "productionId": production});
        let mut show = Show::draft(&organiser, details).await;
        production = show.organiser.get(&show.path("")).await.is(200).body["productionId"].clone();
        show.category(json!({"name": "Floor", "price": 20, "capacity": capacity})).await;
        show.publish().await;
        show.order(&buyer, json!({ "quantity": taken })).await.is(201);
        nights.push(show);
    }
    let browser = Browser::at(&world.url);
    let front =
        browser.get("/?city=koln").await.is(200).has("Town Hall, Köln").has("Mon 1 Jun · sold out").has_not("Few left");
    assert_eq!(front.after("class=\"show-card\"><a href=\"/shows/"), nights[1].id);
    nights[1].order(&Client::signed_up(&world.url).await, json!({"quantity": 2})).await.is(201);
    browser.get("/").await.has("Few left");
}

#[tokio::test(start_paused = true)]
async fn dates_and_numbers_follow_the_visitor() {
    let show = Show::standing(SHARED_URL, 1_250, 10).await;
    let browser = Browser::new();
    for (accepted, language, starts, price) in [
        ("en-GB,en;q=0.9", "en-GB", "Fri 26 Jun 2099, 19:10 Los Angeles time", "$1,250.00"),
        ("en-US,en;q=0.9", "en-US", "Fri, Jun 26, 2099, 7:10\u{a0}pm Los Angeles time", "$1,250.00"),
        ("en-AU", "en-AU", "Fri 26 Jun 2099, 7:10\u{a0}pm Los Angeles time", "$1,250.00"),
        ("de-DE,en-US;q=0.5", "en-GB", "Fri 26 Jun 2099, 19:10 Los Angeles time", "$1.250,00"),
        ("fr-CA", "en-GB", "Fri 26 Jun 2099, 19:10 Los Angeles time", "$1\u{a0}250,00"),
        ("*", "en-GB", "Fri 26 Jun 2099, 19:10 Los Angeles time", "$1,250.00"),
    ] {
        let request =
            network::HTTP.get(format!("{}/shows/{}", browser.url, show.id)).header("accept-language", accepted);
        let page =
            browser.send(request).await.is(200).has(&format!("<html lang=\"{language}\"")).has(starts).has(price);
        let body = page.html.split_once("<body").unwrap().1;
        assert_eq!(body.matches("Los Angeles time").count(), 0, "a venue's own time needs no zone");
        assert!(body.contains("=1250.00\""), "forms are the same for all");
    }
}
