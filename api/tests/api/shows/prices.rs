//! Prices with a period, a limit and a code, and the tax rate of a category.

use holdfast_api::{Quota, RateLimits, Settings, TrustedProxies};
use holdfast_ledger::entities::Policy;
use holdfast_ledger::storage::tables::Table;
use holdfast_testkit::client::{Client, nobody};
use holdfast_testkit::world::{World, limited, settings};
use serde_json::{Value, json};

use super::guests::mailer;
use super::{Show, each, rejected, segment};

const PAST: &str = "2020-01-01T00:00:00.000Z";
const FUTURE: &str = "2098-01-01T00:00:00.000Z";
const CODE: &str = "Sesame-Öl";

fn floor(prices: Value) -> Value {
    json!({"name": "Floor", "price": 20, "capacity": 50, "prices": prices})
}

/// Publishes a show with one standing category, and returns it with the category's id.
async fn club(members: Value, prices: Value) -> (Show, String) {
    let mut show = Show::draft(&Client::new().await, members).await;
    let id = show.category(floor(prices)).await;
    show.publish().await;
    (show, id)
}

/// Returns the reason for which an order's price is not available.
async fn unavailable(show: &Show, buyer: &Client, party: Value) -> Value {
    let response = show.order(buyer, party).await;
    rejected(&response, 409, "price_not_available", None);
    response.body["reason"].clone()
}

#[tokio::test(start_paused = true)]
async fn a_price_sells_only_in_its_period_and_up_to_its_limit() {
    let prices = json!([
        {"name": "Early", "price": 10, "limit": 3, "until": FUTURE},
        {"name": "Over", "price": 5, "until": PAST},
        {"name": "Door", "price": 8, "from": FUTURE},
    ]);
    let ((mut show, id), mut buyer) = (club(json!({}), prices).await, Client::new().await);
    let seen = nobody().get(&show.path("")).await.is(200).body;
    assert_eq!(
        each(&seen["categories"][0]["prices"], "closed"),
        [&Value::Null, &json!("ended"), &json!("not_started")]
    );
    assert_eq!(seen["lowestPrice"], 10);
    for (name, reason) in [("Over", "ended"), ("Door", "not_started")] {
        assert_eq!(unavailable(&show, &buyer, json!({"quantity": 1, "priceName": name})).await, reason);
    }
    let order = show.order(&buyer, json!({"quantity": 2, "priceName": "Early"})).await.is(201).id();
    assert_eq!(unavailable(&show, &buyer, json!({"quantity": 2, "priceName": "Early"})).await, "limit");

    let path = format!("/categories/{id}");
    let lower = show.send("PUT", &path, floor(json!([{"name": "Early", "price": 10, "limit": 1}]))).await;
    rejected(&lower, 409, "limit_too_low", Some("prices[0].limit"));
    assert!(lower.text.contains("below the 2 tickets"), "{}", lower.text);
    let ended = json!([{"name": "Bird", "previousName": "Early", "price": 12, "limit": 3, "until": PAST}]);
    assert_eq!(show.send("PUT", &path, floor(ended)).await.is(200).body["prices"][0]["left"], 1);
    assert!(buyer.pay(&order, "tok_visa").await.status < 300);
    let paid = buyer.until(&format!("/api/orders/{order}"), |order| order.body["status"] == "complete").await;
    assert_eq!(paid.body["total"], 20, "a lock keeps its price after the period");
}

#[tokio::test(start_paused = true)]
async fn wrong_rules_are_rejected_with_their_field() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let taxed = |rate: Value| json!({"name": "Floor", "price": 20, "capacity": 5, "taxRate": rate});
    for rate in [json!("7,7 %"), json!("7.7"), json!(7.7)] {
        assert_eq!(show.send("POST", "/categories", taxed(rate)).await.is(201).body["taxRate"], "7.7");
    }
    for (rate, words) in [(json!("100,5 %"), "above 100"), (json!(-1), "percentage"), (json!("7.7777"), "3 decimals")] {
        let response = show.send("POST", "/categories", taxed(rate)).await;
        rejected(&response, 400, "invalid", Some("taxRate"));
        assert!(response.text.contains(words), "{}", response.text);
    }
    for (rules, field) in [
        (json!({"name": "A", "price": 1, "from": FUTURE, "until": PAST}), "prices[0].until"),
        (json!({"name": "A", "price": 1, "from": PAST, "until": PAST}), "prices[0].until"),
        (json!({"name": "A", "price": 1, "limit": -1}), "prices[0].limit"),
        (json!({"name": "A", "price": 1, "code": "a\u{202e}b"}), "prices[0].code"),
    ] {
        let body = json!({"name": "Other", "price": 20, "capacity": 5, "prices": [rules]});
        rejected(&show.send("POST", "/categories", body).await, 400, "invalid", Some(field));
    }
    let local =
        json!({"name": "Other", "price": 20, "prices": [{"name": "A", "price": 1, "from": "2098-01-01T12:00"}]});
    let created = show.send("POST", "/categories", local).await.is(201).body;
    assert_eq!(created["prices"][0]["from"], "2098-01-01T20:00:00.000Z", "in the venue's time zone");
}

#[tokio::test(start_paused = true)]
async fn a_code_opens_a_presale_and_a_hidden_category_and_is_never_public() {
    let fans = json!([{"name": "Fans", "price": 12, "code": CODE, "from": PAST}]);
    let ((mut show, id), mut buyer) = (club(json!({"saleStartsAt": FUTURE}), fans.clone()).await, Client::new().await);
    let boxes = show.category(json!({"name": "Boxes", "price": 1, "codeOnly": true, "prices": fans})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&boxes, "Left", "A", 4)]})).await.is(200);

    let public = nobody().get(&show.path("?code=wrong")).await.is(200);
    assert!(["Fans", "Boxes", "Sesame"].iter().all(|word| !public.text.contains(word)), "{}", public.text);
    assert_eq!((&public.body["free"], &public.body["lowestPrice"]), (&json!(50), &json!(20)));
    assert_eq!(nobody().get(&show.path("/offers")).await.is(200).body, json!([]));
    let opened = nobody().get(&show.path("?code=%20sesame-%C3%B6L")).await.is(200);
    assert_eq!(each(&opened.body["categories"], "name"), ["Floor", "Boxes"]);
    assert!(opened.text.contains("Fans") && !opened.text.contains("Sesame"), "{}", opened.text);
    assert_eq!(show.send("GET", "", Value::Null).await.body["categories"][1]["prices"][0]["code"], CODE);

    rejected(&show.order(&buyer, json!({"quantity": 1, "code": CODE})).await, 409, "sale_not_started", None);
    assert_eq!(unavailable(&show, &buyer, json!({"quantity": 1, "priceName": "Fans", "code": "no"})).await, "code");
    assert_eq!(unavailable(&show, &buyer, json!({"quantity": 1, "categoryId": boxes, "code": CODE})).await, "code");
    let party = json!({"quantity": 1, "categoryId": id, "priceName": "Fans", "code": " SESAME-ÖL "});
    let order = show.order(&buyer, party).await.is(201);
    assert!(order.body["total"] == 12 && !order.text.contains("Sesame"), "{}", order.text);

    let seat = &show.send("GET", "/seats", Value::Null).await.is(200).body[0]["seats"][0]["ticketId"].clone();
    let by_id = |code: &str| json!({"ticketId": seat, "priceName": "Fans", "price": 1, "code": code});
    rejected(&buyer.post("/api/orders", by_id("no")).await, 409, "price_not_available", None);
    rejected(&buyer.post("/api/orders", by_id(CODE)).await, 409, "price_changed", None);
    buyer.post("/api/orders", json!({"ticketId": seat, "priceName": "Fans", "code": CODE})).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn no_event_has_a_code() {
    let world = World::new(Policy::default()).await;
    let mut show = Show::draft(&Client::signed_up(&world.url).await, json!({})).await;
    let prices = json!([{"name": "Early", "price": 10, "limit": 3}, {"name": "Fans", "price": 12, "code": "Sesame"}]);
    show.category(floor(prices)).await;
    show.publish().await;
    let party = json!({"quantity": 1, "priceName": "Fans", "code": "Sesame"});
    show.order(&Client::signed_up(&world.url).await, party).await.is(201);
    let events = mailer(&world).await.get("/api/events?after=0").await.is(200).text;
    assert!(events.contains("Early") && events.contains("order:created") && !events.contains("Sesame"), "{events}");
}

#[tokio::test(start_paused = true)]
async fn a_copied_plan_keeps_the_rules_of_its_prices() {
    let mut first = Show::draft(&Client::new().await, json!({})).await;
    let prices = json!([{"name": "Fans", "price": 12, "code": CODE, "limit": 2, "until": FUTURE}]);
    let body = json!({"name": "Stalls", "price": 20, "taxRate": "19", "codeOnly": true, "prices": prices});
    let stalls = first.category(body).await;
    first.send("POST", "/seats", json!({"segments": [segment(&stalls, "Left", "A", 4)]})).await.is(200);
    let mut second = Show::draft(&first.organiser, json!({"startsAt": "2099-07-01T02:10:00Z"})).await;
    second.send("POST", "/plan", json!({"fromShowId": first.id})).await.is(200);
    let mut original = first.send("GET", "", Value::Null).await.body["categories"][0].clone();
    let copy = second.send("GET", "", Value::Null).await.body["categories"][0].clone();
    original["id"] = copy["id"].clone();
    assert_eq!(copy, original);
}

#[tokio::test(start_paused = true)]
async fn one_order_mixes_categories_and_prices_or_locks_nothing() {
    let (mut show, floor) = club(json!({}), json!([{"name": "Early", "price": 10, "limit": 1}])).await;
    let stalls = show.category(json!({"name": "Stalls", "price": 50})).await;
    show.send("POST", "/seats", json!({"segments": [segment(&stalls, "Left", "A", 4)]})).await.is(200);
    let mixed = |seats: u32| {
        let standing = json!({"quantity": 2, "categoryId": floor, "priceNames": ["Early"]});
        json!({"parties": [standing, {"quantity": seats, "categoryId": stalls}]})
    };
    let buyer = Client::new().await;
    rejected(&show.order(&buyer, mixed(5)).await, 409, "sold_out", None);
    assert_eq!(show.stock().await, [54, 0, 0]);
    assert_eq!(show.order(&buyer, mixed(2)).await.is(201).body["total"], 130);
    assert_eq!(unavailable(&show, &buyer, mixed(2)).await, "limit");
    let twice = json!({"parties": [{"quantity": 1, "categoryId": floor}, {"quantity": 1, "categoryId": floor}]});
    rejected(&show.order(&buyer, twice).await, 400, "invalid", Some("categoryId"));
    rejected(&show.order(&buyer, json!({"parties": [{}]})).await, 400, "invalid", Some("parties[0].quantity"));
    assert_eq!(show.stock().await, [50, 4, 0]);
}

#[tokio::test(start_paused = true)]
async fn different_wrong_codes_are_limited_by_address_on_every_route() {
    let (show, _) = club(json!({}), json!([{"name": "Fans", "price": 12, "code": "fans"}])).await;
    let rate_limits = RateLimits { guesses: Quota { requests: 3, window_s: 1_000_000 }, ..RateLimits::default() };
    let trusted_proxies = TrustedProxies::parse(&["127.0.0.1".into()]).unwrap();
    let url = World::shared().await.with(Settings { rate_limits, trusted_proxies, ..settings() });
    let buyer = Client::signed_up(&url).await;
    let [mut guesser, mut other] = ["198.51.100.7", "198.51.100.8"].map(|it| buyer.with("x-forwarded-for", it));
    let party = |code: &str| json!({"quantity": 1, "priceName": "Fans", "code": code});
    for _ in 0..5 {
        guesser.get(&show.path("?code=fans")).await.is(200);
        guesser.get(&show.path("?code=a")).await.is(200);
    }
    guesser.get(&show.path("/offers?code=b")).await.is(200);
    show.order(&guesser, party("c")).await.is(409);
    guesser.get(&show.path("?code=fans")).await.is(429);
    rejected(&show.order(&guesser, party("fans")).await, 429, "rate_limited", None);
    show.order(&guesser, json!({"quantity": 1})).await.is(201);
    other.get(&show.path("?code=a")).await.is(200);
    show.order(&other, party("fans")).await.is(201);
}

#[tokio::test(start_paused = true)]
async fn whoever_may_list_the_codes_has_no_limit_on_wrong_ones() {
    let (mut show, _) = club(json!({}), json!([{"name": "Fans", "price": 12, "code": "fans"}])).await;
    let (others, _) = club(json!({}), json!([])).await;
    let rate_limits = RateLimits { guesses: Quota { requests: 3, window_s: 1_000_000 }, ..RateLimits::default() };
    let trusted_proxies = TrustedProxies::parse(&["127.0.0.1".into()]).unwrap();
    let url = World::shared().await.with(Settings { rate_limits, trusted_proxies, ..settings() });
    let keys = [show.organiser.key(&["sell"]).await, show.organiser.key(&["read"]).await];
    let [mut server, mut partner] = keys.map(|key| key.at(&url).with("x-forwarded-for", "198.51.100.7"));
    for typo in 0..5 {
        server.get(&show.path(&format!("?code={typo}"))).await.is(200);
    }
    partner.get(&show.path("?code=fans")).await.is(200);
    for typo in 0..5 {
        partner.get(&show.path(&format!("?code={typo}"))).await;
    }
    partner.get(&show.path("?code=fans")).await.is(429);
    server.get(&show.path("/offers?code=fans")).await.is(200);
    server.get(&others.path("?code=fans")).await.is(429);
}

#[tokio::test(start_paused = true)]
async fn a_category_names_its_current_price_and_an_order_gets_it() {
    let mut show = Show::draft(&Client::new().await, json!({})).await;
    let prices = json!([{"name": "Early bird", "price": 10, "limit": 7}, {"name": "Student", "price": 6}]);
    show.category(json!({"name": "Floor", "price": 18, "capacity": 300, "prices": prices})).await;
    show.publish().await;
    for wish in
        [json!({"quantity": 2}), json!({"quantity": 2, "prefer": "cheapest"}), json!({"quantity": 2, "maxPrice": 10})]
    {
        assert_eq!(show.order(&Client::new().await, wish).await.is(201).body["total"], 20);
    }
    let floor = &Client::new().await.get(&show.path("")).await.is(200).body["categories"][0];
    let current = json!([{"name": "Early bird", "price": 10, "left": 1}, [{"price": 18}], true, null]);
    let automatic = |at: usize| &floor["prices"][at]["automatic"];
    assert_eq!(json!([floor["currentPrice"], floor["nextPrices"], automatic(0), automatic(1)]), current);
}

#[tokio::test(start_paused = true)]
async fn a_lock_with_a_code_reads_only_the_category_that_it_names() {
    let world = World::fresh().await;
    let url = world.with(limited(1_000));
    let (organiser, mut reads) = (Client::signed_up(&world.url).await, Vec::new());
    for others in [1, 30] {
        let mut show = Show::draft(&organiser, json!({})).await;
        for number in 0..others {
            show.category(json!({"name": format!("Band {number}"), "price": 20, "capacity": 9})).await;
        }
        let prices = json!([{"name": "Fans", "price": 12, "code": "fans"}]);
        let last = show.category(json!({"name": "Floor", "price": 20, "capacity": 9, "prices": prices})).await;
        show.publish().await;
        let (buyer, before) = (Client::signed_up(&url).await, world.rows_read_from(Table::Categories));
        show.order(&buyer, json!({"quantity": 1, "categoryId": last, "code": "fans"})).await.is(201);
        reads.push(world.rows_read_from(Table::Categories) - before);
    }
    assert_eq!(reads[0], reads[1]);
}
