//! Seats that are listed together, notes and face values: the seller's forms, and what buyers are offered.

use holdfast_testkit::client::Client;
use holdfast_testkit::old_cluster::at_version;
use holdfast_testkit::shows::each;
use serde_json::{Value, json};

use crate::browser::{Browser, WholeForm};

pub fn seats(event: &str, numbers: &[u32]) -> Value {
    let seat = |number: &u32| {
        json!({
            "title": event, "price": 20, "eventName": event, "venue": "Park", "timeZone": "UTC", "row": "C",
            "startsAt": "2041-04-17T19:30:00Z", "seat": number.to_string(), "note": "<b>Pillar", "faceValue": 25,
        })
    };
    numbers.iter().map(seat).collect()
}

/// Returns the ids of the new tickets, and that of their show.
pub async fn listed(seller: &mut Client, split: &str, tickets: Value) -> (Vec<String>, String) {
    let lines = seller.post(&format!("/api/tickets/bulk?split={split}"), tickets).await.is(200).body;
    let ids: Vec<String> = each(&lines, "id").iter().map(|id| id.as_str().unwrap().to_string()).collect();
    let show = seller.get(&format!("/api/tickets/{}", ids[0])).await.body["showId"].as_str().unwrap_or_default().into();
    (ids, show)
}

fn typed<'a>(event: &'a str, seats: &'a str) -> Vec<(&'a str, &'a str)> {
    let event = [("eventName", event), ("venue", "Park"), ("startsAt", "2041-04-17T19:30"), ("timeZone", "UTC")];
    let offer = [("row", "C"), ("seat", seats), ("price", "20"), ("said", "USD 20.00"), ("delivery", "code")];
    [&event[..], &offer, &[("currency", "USD"), ("note", "Aisle"), ("faceValue", "19,50")]].concat()
}

#[tokio::test(start_paused = true)]
async fn the_form_proposes_to_leave_no_single_ticket() {
    let (seller, mut api) = Browser::with_client().await;
    let form = seller.open("/tickets/new", "split").await;
    form.send(&seller, &typed("Opera", "1-9")).await.is(400).has("id=\"split-error\">At most 8");
    let form = seller.open("/tickets/new", "split").await;
    form.send(&seller, &typed("Opera", "1-2")).await.is(303);
    let ticket = api.get("/api/tickets?seller=me").await.body[0].clone();
    let terms = (&ticket["listing"]["split"], &ticket["note"], &ticket["faceValue"]);
    assert_eq!(terms, (&json!("no_single"), &json!("Aisle"), &json!(19.5)));
}

#[tokio::test(start_paused = true)]
async fn the_form_offers_similar_events_before_it_creates_one() {
    let (seller, mut api) = Browser::with_client().await;
    let (_, show) = listed(&mut api, "any", seats("Borussia Dortmund", &[1])).await;
    let form = async || seller.open("/tickets/new", "split").await;
    form().await.send(&seller, &typed("borussia dortmund", "2")).await.is(303);
    let asked = form().await.send(&seller, &typed("Dortmund", "3")).await.is(200).has("Do you mean this event?");
    let chosen = seller.open(&asked.after("<ul><li><a href=\""), "split").await;
    assert_eq!(["seat", "price", "note"].map(|name| chosen.value(name)), ["3", "20", "Aisle"]);
    chosen.send(&seller, &[]).await.is(303);
    assert_eq!(api.get(&format!("/api/shows/{show}")).await.body["free"], 3);
    let other = WholeForm::of(&asked, "compared").send(&seller, &[]).await.is(303).location;
    seller.get(&other).await.has("Your ticket is on sale").has_not(&show);
}

#[tokio::test(start_paused = true)]
async fn buyers_are_offered_only_what_they_can_buy() {
    let (buyer, mut seller) = (Browser::signed_up().await.0, Client::new().await);
    let (three, show) = listed(&mut seller, "whole", seats("Ballet", &[1, 2, 3])).await;
    let (page, ticket) = (format!("/shows/{show}"), format!("/tickets/{}", three[1]));
    let offers = buyer.get(&page).await.has("seats 1–3").has("&#60;b&#62;Pillar · Face value $25.00");
    offers.has_not("name=\"tickets\" value=\"2\"");
    buyer.get(&format!("{page}?tickets=2")).await.has("You can buy 3 at a time");
    let map = format!("{page}/seats");
    let alone = buyer.submit(&map, &map, &[("seat", &format!("{}=20.00", three[0]))]).await.is(400);
    assert_eq!(alone.has("only 3 at a time").html.matches(" checked").count(), 3);

    buyer.get(&ticket).await.has("Buy 3 tickets for $60.00").has_not("id=\"buy\"");
    let order = buyer.hold(&ticket, "buy").await;
    let checkout = buyer.get(&order).await.has("3 × $20.00 · &#60;b&#62;Pillar · Face value $25.00");
    checkout.has("The seller’s note").has("<strong><bdi>&#60;b&#62;Pillar</bdi></strong>");
    let other = Browser::signed_up().await.0;
    other.get(&ticket).await.has("have no line").has_not("/join");
    other.get(&page).await.has("come back then").has_not("Wait in line").has_not("/join");
    seller.put(&format!("/api{ticket}/listing"), json!({"note": "No view"})).await.is(200);
    buyer.get(&order).await.has("You chose").has("Pillar").has("No view");
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(409).has("Pillar").has("No view");
}

#[tokio::test(start_paused = true)]
async fn a_seller_changes_and_withdraws_a_whole_listing() {
    let (seller, mut api) = Browser::with_client().await;
    let (pair, show) = listed(&mut api, "whole", seats("Circus", &[1, 2])).await;
    let page = format!("/tickets/{}/listing", pair[0]);
    Browser::signed_up().await.0.get(&page).await.is(403);
    seller.get(&format!("/tickets/{}", pair[0])).await.has(&page);
    let (form, old) = (seller.open(&page, "split").await, seller.open(&page, "split").await);
    form.send(&seller, &[("price", "300")]).await.is(200).has("three hundred dollars");
    form.send(&seller, &[("price", "30"), ("split", "any")]).await.is(303);
    old.send(&seller, &[("price", "25")]).await.is(409).has("30.00");
    let listing = api.get(&format!("/api{page}")).await.body;
    assert_eq!((each(&listing["tickets"], "price"), &listing["quantities"]), (vec![&json!(30); 2], &json!([1, 2])));

    let event = format!("/sell/shows/{show}/tickets");
    let ticked = [("do", "off"), ("ticket", &pair[0]), ("ticket", &pair[1])];
    let preview = seller.submit(&event, &format!("{event}/change"), &ticked).await.is(200);
    seller.answer(preview, &format!("{event}/confirm"), &[]).await.has("All 2 tickets are changed");
    let last_change = async |api: &mut Client, ticket: &str| {
        let history = api.get(&format!("/api/tickets/{ticket}/history")).await.body;
        each(&history, "logIndex").iter().filter_map(|index| index.as_u64()).max()
    };
    assert_eq!(last_change(&mut api, &pair[0]).await, last_change(&mut api, &pair[1]).await, "one step");
    seller.open(&page, "split").await.send(&seller, &[("relist", "yes"), ("note", "")]).await.is(303);
    seller.get(&page).await.has("Available").has_not("Pillar");
    seller.submit(&page, &format!("{page}/withdraw"), &[]).await.is(303);
    seller.get(&page).await.has("Off sale").has_not("Available");
}

#[tokio::test(start_paused = true)]
async fn a_seller_corrects_the_event_of_a_whole_listing() {
    let ((seller, mut api), buyer) = (Browser::with_client().await, Browser::signed_up().await.0);
    let (pair, _) = listed(&mut api, "whole", seats("Revue", &[1, 2])).await;
    listed(&mut Client::new().await, "any", seats("Vaudeville", &[2])).await;
    let order = buyer.hold(&format!("/tickets/{}", pair[0]), "buy").await;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    let page = format!("/tickets/{}/listing", pair[0]);
    let form = async || seller.open(&page, "eventName").await;
    form().await.send(&seller, &[("eventName", "Vaudeville")]).await.is(409).has("value=\"Vaudeville\"");
    form().await.send(&seller, &[("startsAt", "2041-04-18T20:00"), ("row", "D")]).await.is(303);
    let tickets = api.get(&format!("/api{page}")).await.body["tickets"].clone();
    assert_eq!(each(&tickets, "startsAt"), ["2041-04-18T20:00:00.000Z"; 2]);
    assert_eq!(each(&tickets, "row"), ["D"; 2]);
    assert_eq!(each(&tickets, "eventName"), ["Revue"; 2]);
    buyer.get(&order).await.has("You bought: Revue").has("17 Apr 2041");
}

#[tokio::test(start_paused = true)]
async fn until_the_raise_the_form_has_no_new_field() {
    let (_node, url) = at_version(11).await;
    let (seller, mut api) = Browser::with_client_at(&url).await;
    seller.get("/tickets/new").await.has_not("name=\"split\"").has_not("name=\"note\"").has_not("faceValue");
    seller.open("/tickets/new", "seat").await.send(&seller, &typed("Opera", "1-2")[..10]).await.is(303);
    let ticket = format!("/tickets/{}", api.get("/api/tickets?seller=me").await.body[0]["id"].as_str().unwrap());
    seller.open(&format!("{ticket}/edit"), "seat").await.send(&seller, &[("row", "D")]).await.is(303);
    seller.get(&format!("{ticket}/listing")).await.is(404);
}
