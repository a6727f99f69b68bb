//! The pages of a cluster below version 6, which derive events from lists of tickets.

use holdfast_raft::node::Node;
use holdfast_testkit::client::Client;
use holdfast_testkit::old_cluster::at_version;
use holdfast_testkit::until;
use serde_json::json;

use crate::browser::Browser;

/// Starts a node at version 5. Returns it with the address of its server.
pub async fn before_shows() -> (Node, String) {
    at_version(5).await
}

/// Puts seats of one row on sale. Returns the event's page and the tickets.
pub async fn seats(seller: &mut Client, event: &str, seats: &[(&str, u32)]) -> (String, Vec<String>) {
    let mut tickets = Vec::new();
    for (seat, price) in seats {
        let body = json!({
            "title": "Seat", "price": price, "eventName": event, "venue": "Dodger Stadium, Los Angeles", "section": "12",
            "row": "4", "seat": seat, "startsAt": "2031-07-26T02:10:00Z",
        });
        tickets.push(seller.post("/api/tickets", body).await.is(201).id());
    }
    (format!("/events/{}/2031-07-26T02:10Z", event.replace(' ', "%20")), tickets)
}

#[tokio::test(start_paused = true)]
async fn an_event_is_listed_found_and_bought_by_its_name() {
    let (_node, url) = before_shows().await;
    let mut seller = Client::signed_up(&url).await;
    let (here, _) = seats(&mut seller, "Cubs at Dodgers", &[("1", 20), ("2", 30)]).await;
    seats(&mut seller, "..", &[("1", 20)]).await;
    let (buyer, _) = Browser::signed_up_at(&url).await;
    for list in ["/", "/?q=dogers+july"] {
        buyer.get(list).await.is(200).has(&format!("href=\"{here}\"")).has("from $20.00");
    }
    buyer.get(&format!("/events/..{}", buyer.get("/").await.after("href=\"/events/.."))).await.is(200).has(">..</h1>");
    buyer.get(&format!("{here}/calendar.ics")).await.is(200).has("SUMMARY:Cubs at Dodgers");
    let moved = buyer.get("/events/Cubs%20at%20Dodgers/2031-07-26T01:40Z").await.is(200);
    moved.has("Nothing is on sale for the date").has(&here);
    buyer.get("/events/Mets/2031-07-26T02:10Z").await.is(404);
    let listings = seller.clone().get("/sell").await.is(200).text;
    assert!(listings.contains(&format!("href=\"/sell{here}\"")) && listings.contains("0 of 2 sold"), "{listings}");
    assert!(seller.clone().get(&format!("/sell{here}")).await.is(200).text.contains("These 2 tickets cost"));

    let order = buyer.hold(&here, "hold").await;
    buyer.get(&order).await.is(200).has("Pay $50.00");
    Browser::at(&url).get(&here).await.is(200).has("Sold out for now").has("Join the line");
    until("the card follows", async || buyer.get("/").await.html.contains("No tickets left now")).await;
}
