//! Times in a venue's time zone: typed, stored, shown, and corrected.

use holdfast_testkit::client::{Client, PASSWORD, new_email, nobody};
use serde_json::{Value, json};

use crate::browser::Browser;

/// 25 July 2031, 19:10 in Los Angeles.
const GAME: &str = "2031-07-26T02:10:00.000Z";
const SHOWN: &str = "Fri 25 Jul 2031, 19:10 Los Angeles time";

/// Returns the body of a ticket with further members.
fn game(more: Value) -> Value {
    let mut body = json!({"title": "Cubs at Dodgers", "price": 20});
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    body
}

#[tokio::test(start_paused = true)]
async fn a_ticket_keeps_the_zone_of_its_venue() {
    let mut seller = Client::new().await;
    for (more, zone) in [
        (json!({"startsAt": "2031-07-25T19:10", "timeZone": "Los Angeles"}), "America/Los_Angeles"),
        (json!({"startsAt": "25.07.2031 19:10", "venue": "Dodger Stadium, Los Angeles"}), "America/Los_Angeles"),
        (json!({"startsAt": GAME, "venue": "Dodger Stadium, Los Angeles"}), "America/Los_Angeles"),
        (json!({"startsAt": "2031-07-25T19:10:00-07:00"}), "Etc/GMT+7"),
    ] {
        let made = seller.post("/api/tickets", game(more)).await.is(201).body;
        assert_eq!((&made["startsAt"], &made["timeZone"]), (&json!(GAME), &json!(zone)));
    }
    let made = seller.post("/api/tickets", game(json!({"startsAt": GAME}))).await.is(201).body;
    assert!(made.get("timeZone").is_none(), "a program's UTC is no venue: {made}");
    for (more, field, code) in [
        (json!({"startsAt": GAME, "timeZone": "Mars/Base"}), "timeZone", "invalid"),
        (json!({"startsAt": GAME, "timeZone": 7}), "timeZone", "invalid"),
        (json!({"startsAt": "2031-07-25T19:10"}), "startsAt", "no_zone"),
        (json!({"startsAt": "07/08/2031 19:10", "timeZone": "Los Angeles"}), "startsAt", "ambiguous"),
        (json!({"sellsAfterStart": "perhaps"}), "sellsAfterStart", "invalid"),
    ] {
        let response = seller.post("/api/tickets", game(more)).await.is(400);
        assert_eq!((response.code(), &response.body["errors"][0]["field"]), (code, &json!(field)), "{response:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_edit_leaves_the_zone_unless_it_names_one() {
    let mut seller = Client::new().await;
    let at = json!({"startsAt": GAME, "timeZone": "America/Los_Angeles", "venue": "Stadium", "sellsAfterStart": true});
    let path = format!("/api/tickets/{}", seller.post("/api/tickets", game(at)).await.is(201).id());
    let mut edit = async |more: Value| seller.put(&path, game(more)).await.is(200).body;
    let kept = edit(json!({})).await;
    assert_eq!((&kept["timeZone"], &kept["sellsAfterStart"]), (&json!("America/Los_Angeles"), &json!(true)));
    let moved = edit(json!({"startsAt": GAME, "venue": "Citi Field, New York"})).await;
    assert_eq!(moved["timeZone"], "America/New_York");
    let named = edit(json!({"startsAt": GAME, "timeZone": "Europe/Berlin", "sellsAfterStart": false})).await;
    assert_eq!((&named["timeZone"], named.get("sellsAfterStart")), (&json!("Europe/Berlin"), None));
    assert!(edit(json!({"timeZone": null})).await.get("timeZone").is_none());
}

#[tokio::test(start_paused = true)]
async fn a_time_is_shown_as_it_was_typed() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [
        ("title", "Typed at home"),
        ("price", "20"),
        ("currency", "USD"),
        ("venue", "Dodger Stadium"),
        ("startsAt", "2031-07-25T19:10"),
        ("saleEndsAt", "2031-07-25T18:00"),
        ("timeZone", "los angeles"),
    ];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let here = made.split('?').next().unwrap();
    seller.get(here).await.is(200).has(SHOWN).has("Fri 25 Jul 2031, 18:00 Los Angeles time");
    let form = seller.get(&format!("{here}/edit")).await.is(200);
    let form = form.has("value=\"2031-07-25T19:10\"").has("value=\"2031-07-25T18:00\"");
    form.has("value=\"America/Los_Angeles\"");
    seller.get("/sell").await.is(200).has(SHOWN);
    seller.get("/?q=typed+home").await.is(200).has(SHOWN);
}

#[tokio::test(start_paused = true)]
async fn a_bought_ticket_has_the_hour_of_its_venue() {
    let at = json!({"startsAt": GAME, "timeZone": "America/Los_Angeles"});
    let ticket = Client::new().await.post("/api/tickets", game(at)).await.is(201).id();
    let account = json!({"email": new_email(), "password": PASSWORD});
    let mut buyer = nobody();
    buyer.post("/api/users/signup", account.clone()).await.is(201);
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    let signed = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
    assert_eq!(signed[0]["timeZone"], "America/Los_Angeles");
    let token = signed[0]["token"].as_str().unwrap();
    let checked = nobody().post("/api/tickets/verify", json!({ "token": token })).await.is(200).body;
    assert_eq!((&checked["startsAt"], &checked["timeZone"]), (&json!(GAME), &json!("America/Los_Angeles")));

    let browser = Browser::new();
    let fields = [("email", account["email"].as_str().unwrap()), ("password", PASSWORD)];
    browser.submit("/auth/signin", "/auth/signin", &fields).await.is(303);
    browser.get(&format!("/orders/{order}/tickets/{ticket}")).await.is(200).has(SHOWN);
    browser.get("/orders").await.is(200).has(SHOWN);
    browser.submit("/verify", "/verify", &[("token", token)]).await.is(200).has(SHOWN);
}

#[tokio::test(start_paused = true)]
async fn an_import_stores_and_changes_zones() {
    let mut seller = Client::new().await;
    let row = |more: Value| {
        let mut row = game(more);
        row["externalId"] = json!("a1");
        json!([row])
    };
    let first = row(json!({"startsAt": GAME, "timeZone": "America/Los_Angeles"}));
    let id = seller.post("/api/tickets/bulk", first.clone()).await.is(200).body[0]["id"].as_str().unwrap().to_string();
    let again = seller.post("/api/tickets/bulk", first).await.is(200).body;
    assert_eq!((&again[0]["created"], again[0].get("changes")), (&json!(false), None));
    let other = row(json!({"startsAt": GAME, "timeZone": "America/Denver", "sellsAfterStart": true}));
    let changed = seller.post("/api/tickets/bulk?update=true", other).await.is(200).body;
    assert_eq!(changed[0]["changes"], json!(["timeZone", "sellsAfterStart"]));
    let ticket = nobody().get(&format!("/api/tickets/{id}")).await.is(200).body;
    assert_eq!((&ticket["timeZone"], &ticket["sellsAfterStart"]), (&json!("America/Denver"), &json!(true)));
}

#[tokio::test(start_paused = true)]
async fn an_uploaded_file_keeps_its_offsets() {
    let (seller, _) = Browser::signed_up().await;
    let file = b"title,price,starts\nOffset seat,20,2031-07-25T19:10:00-07:00\n";
    let preview = seller.upload("/sell/import", file).await.is(200).has("Fri 25 Jul 2031, 19:10 UTC-7");
    seller.answer(preview, "/sell/import/confirm", &[]).await.is(303);
    seller.get("/sell").await.is(200).has("Fri 25 Jul 2031, 19:10 UTC-7");
}
