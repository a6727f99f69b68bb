//! Tickets of an event that has begun, and of a sale that is over: nobody can buy them, and every page shows this.

use holdfast_testkit::client::{Client, nobody};
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::browser::Browser;

/// Creates a ticket for an event of years ago, with further members, and returns its path.
async fn long_ago(seller: &mut Client, more: Value) -> String {
    let mut body = json!({"title": "Long ago", "price": 20, "startsAt": "2020-01-01T20:00:00Z"});
    body.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    format!("/api/tickets/{}", seller.post("/api/tickets", body).await.is(201).id())
}

/// Returns the page of a ticket for a visitor who is not signed in.
async fn page(path: &str) -> String {
    nobody().with("accept", "text/html").get(path.trim_start_matches("/api")).await.is(200).text
}

#[tokio::test(start_paused = true)]
async fn a_sale_ends_when_the_event_begins() {
    let mut seller = Client::new().await;
    let over = long_ago(&mut seller, json!({})).await;
    assert_eq!(nobody().get(&over).await.is(200).body["saleEnded"], true);
    let id = over.rsplit('/').next().unwrap();
    let rejected = Client::new().await.post("/api/orders", json!({ "ticketId": id })).await.is(409);
    assert_eq!(rejected.code(), "sale_ended");
    let shown = page(&over).await;
    assert!(shown.contains("The event has begun") && !shown.contains("Buy this ticket"), "{shown}");
    let listed = nobody().get(&format!("/api/tickets?seller={}", seller.user_id().await)).await.is(200);
    assert_eq!(listed.body, json!([]));

    let open = long_ago(&mut seller, json!({"sellsAfterStart": true})).await;
    assert!(nobody().get(&open).await.is(200).body.get("saleEnded").is_none());
    Client::new().await.order(open.rsplit('/').next().unwrap()).await;
}

#[tokio::test(start_paused = true)]
async fn a_sale_that_is_over_has_no_button() {
    let mut seller = Client::new().await;
    let over = long_ago(&mut seller, json!({"startsAt": null, "saleEndsAt": "2021-01-01T20:00:00Z"})).await;
    let shown = page(&over).await;
    assert!(shown.contains("The sale has ended") && !shown.contains("Buy this ticket"), "{shown}");
    // The tag differs from that of an open sale, and still names the version for an edit.
    let tag = nobody().get(&over).await.is(200).header("etag").to_string();
    assert!(tag.starts_with("\"0-"), "{tag}");
    let later = json!({"title": "Long ago", "price": 20, "saleEndsAt": "2035-01-01T20:00:00Z"});
    seller.with("if-match", tag).put(&over, later).await.is(200);
    assert!(page(&over).await.contains("Buy this ticket"));
}

#[tokio::test(start_paused = true)]
async fn lists_pass_over_tickets_of_past_events() {
    let world = World::fresh().await;
    let mut seller = Client::signed_up(&world.url).await;
    let past = json!({"title": "Long ago", "price": 20, "startsAt": "2020-01-01T20:00:00Z"});
    let first = seller.post("/api/tickets", past.clone()).await.is(201).id();
    for _ in 0..3 {
        seller.post("/api/tickets/bulk", json!(vec![past.clone(); 1_000])).await.is(200);
    }
    let open = json!(seller.ticket("20").await);
    let listed = async |query: &str| {
        let tickets = Client::anonymous(&world.url).get(&format!("/api/tickets{query}")).await.is(200).body;
        let ids = tickets.as_array().expect("a list").iter().map(|ticket| ticket["id"].clone());
        ids.collect::<Vec<_>>()
    };
    for query in ["?limit=5", "?limit=5", "", "?currency=USD"] {
        assert_eq!(listed(query).await, std::slice::from_ref(&open), "{query}");
    }
    // A ticket whose event is postponed is back in the list at once.
    let later = json!({"title": "Put off", "price": 20, "startsAt": "2035-01-01T20:00:00Z"});
    seller.put(&format!("/api/tickets/{first}"), later).await.is(200);
    for query in ["?limit=5", ""] {
        assert_eq!(listed(query).await, [json!(first), open.clone()], "{query}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_seller_learns_that_nobody_can_buy() {
    let (seller, _) = Browser::signed_up().await;
    let typed = [
        ("title", "Too late"),
        ("price", "20"),
        ("currency", "USD"),
        ("startsAt", "2020-01-01T20:00"),
        ("timeZone", "Berlin"),
    ];
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    seller.get(&made).await.is(200).has("Your ticket is saved.").has("Its event has begun, so nobody can buy it");
    let edit = format!("{}/edit", made.split('?').next().unwrap());
    seller.submit(&edit, &edit, &[&typed[..], &[("sellsAfterStart", "yes")]].concat()).await.is(303);
    seller.get(&edit).await.is(200).has("value=\"yes\" checked");
    seller.get("/sell").await.is(200).has("Available");

    let file = b"title,price,venue,starts\nLate seat,20,Berlin,2020-01-01 20:00\n";
    let preview = seller.upload("/sell/import", file).await.is(200).has("Nobody can buy 1 of them");
    let done = seller.answer(preview, "/sell/import/confirm", &[]).await.is(303).location;
    seller.get(&done).await.is(200).has("Off sale, because their event has begun or their sale has ended: 1.");
}

#[tokio::test(start_paused = true)]
async fn an_event_is_not_brought_forward_past_the_end_of_its_sale() {
    let mut seller = Client::new().await;
    let ticket = |starts: &str, ends: &str| json!({"title": "Derby", "price": 20, "externalId": "d", "startsAt": starts, "saleEndsAt": ends});
    let (start, end, earlier) = ("2031-04-10T19:00:00Z", "2031-04-10T17:00:00Z", "2031-04-01T19:00:00Z");
    let path = format!("/api/tickets/{}", seller.post("/api/tickets", ticket(start, end)).await.is(201).id());
    assert_eq!(seller.put(&path, ticket(earlier, end)).await.is(400).code(), "sale_ends_after_start");
    let lines = seller.post("/api/tickets/bulk?update=true", json!([ticket(earlier, end)])).await.is(200).body;
    assert_eq!(lines[0]["errors"][0]["field"], "saleEndsAt");
    assert_eq!(seller.get(&path).await.body["version"], 0);
    seller.put(&path, ticket(earlier, "2031-04-01T17:00:00Z")).await.is(200);
}
