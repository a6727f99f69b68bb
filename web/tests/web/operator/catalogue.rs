//! The operator's catalogue: face values, withdrawals, pictures and merges.

use holdfast_testkit::client::Client;
use holdfast_testkit::people::Person;
use holdfast_testkit::world::World;
use serde_json::json;

use crate::browser::Browser;
use crate::seller::listings::{listed, seats};
use crate::seller::maps::flyer;

#[tokio::test(start_paused = true)]
async fn an_operator_limits_prices_to_the_face_value() {
    let world = World::fresh().await;
    let operator = Browser::signed_in_at(&world.url, &Person::operator(&world).await.email).await;
    operator
        .submit("/operator/sellers", "/operator/sellers/face-values", &[("faceValues", "highest_price")])
        .await
        .is(303);
    operator.get("/operator/sellers").await.has("value=\"highest_price\" checked");
    let (seller, _) = Browser::signed_up_at(&world.url).await;
    seller.get("/tickets/new").await.has("This shop allows no higher price");
    for (face_value, error) in [("", "id=\"faceValue-error\""), ("19", "id=\"price-error\"")] {
        let fields = [("title", "Cup"), ("price", "20"), ("currency", "USD"), ("faceValue", face_value)];
        seller.submit("/tickets/new", "/tickets/new", &fields).await.is(400).has(error);
    }
}

#[tokio::test(start_paused = true)]
async fn an_operator_withdraws_a_listing_and_allows_it_again() {
    let (operator, (seller, mut api)) = (Browser::operator().await, Browser::with_client().await);
    let (pair, _) = listed(&mut api, "whole", seats("Rodeo", &[1, 2])).await;
    let (ticket, desk) = (format!("/tickets/{}", pair[1]), format!("/operator/tickets/{}", pair[0]));
    seller.get(&desk).await.is(403);
    operator.get(&ticket).await.has(&format!("/operator{ticket}"));
    let open = seller.open(&format!("{ticket}/listing"), "split").await;
    operator.submit(&desk, &format!("{desk}/withdraw"), &[]).await.is(400).has("id=\"reason-error\"");
    operator.submit(&desk, &format!("{desk}/withdraw"), &[("reason", "No <row> C")]).await.is(303);
    open.send(&seller, &[("price", "21")]).await.is(409).has("The shop has taken this ticket off sale");
    seller.get(&ticket).await.has("No &#60;row&#62; C").has_not("/relist");
    Browser::new().get(&ticket).await.has("Withdrawn by the shop").has_not("row&#62; C");
    operator.get("/operator/audit").await.has("withdraw_tickets");

    operator.submit(&desk, &format!("{desk}/allow"), &[]).await.is(303);
    seller.open(&format!("{ticket}/listing"), "split").await.send(&seller, &[("relist", "yes")]).await.is(303);
    Browser::new().get(&ticket).await.has("Buy 2 tickets");
}

#[tokio::test(start_paused = true)]
async fn an_operator_gives_an_open_show_its_pictures() {
    let (operator, mut seller) = (Browser::operator().await, Client::new().await);
    let (_, show) = listed(&mut seller, "any", seats("Regatta", &[1])).await;
    let (page, desk) = (format!("/shows/{show}"), format!("/operator/shows/{show}"));
    operator.upload_to(&desk, &format!("{desk}/picture"), b"<svg>").await.is(400);
    operator.upload_to(&desk, &format!("{desk}/picture"), &flyer(800, 600)).await.is(303);
    let mut api = Client::operator().await;
    api.send_raw("PUT", &format!("/api{page}/map/picture"), Some(("image/png", flyer(800, 600)))).await;
    Browser::new().get(&page).await.has("class=\"show-picture\"").has("Plan of the venue").has_not(&desk);
    operator.submit(&desk, &format!("{desk}/remove-picture"), &[("venue", "yes")]).await.is(303);
    operator.get(&desk).await.has("Remove the picture").has_not("Remove the plan");
}

#[tokio::test(start_paused = true)]
async fn an_operator_merges_a_duplicate_and_lifts_the_redirect() {
    let (operator, (seller, mut api)) = (Browser::operator().await, Browser::with_client().await);
    let (left, old) = listed(&mut api, "any", seats("Metalica Live", &[1, 2])).await;
    let (_, target) = listed(&mut api, "any", seats("Metallica Live", &[3])).await;
    let (page, desk) = (format!("/shows/{old}"), format!("/operator/shows/{old}"));
    let (merge, preview) = (format!("{desk}/merge"), format!("{desk}/merge?into={target}"));
    seller.get(&preview).await.is(403);
    let form = seller.open(&seller.get(&page).await.after("plain small\" href=\""), "split").await;
    operator.get(&desk).await.has(&preview);
    operator.get(&format!("{merge}?into=nothing")).await.is(400).has("Paste the address");
    let shown = operator.get(&format!("{merge}?into=https://shop.example/shows/{target}")).await.is(200);
    let shown = shown.has("Metalica Live").has("Metallica Live").has("buyers: 0").has_not("stay behind");

    let (rival, _) = listed(&mut Client::new().await, "any", seats("Metallica Live", &[2])).await;
    let again = operator.answer(shown, &merge, &[]).await.is(409).has("Nothing was done").has(&rival[0]);
    operator.answer(again, &merge, &[]).await.is(303);
    operator.get(&desk).await.has("still here: 1").has(&rival[0]).has_not("Not all tickets have moved");
    assert_eq!(Browser::new().get(&page).await.is(303).location, format!("/shows/{target}?moved=true"));
    Browser::new().get(&format!("/tickets/{}", left[1])).await.has("Nobody can buy this ticket").has_not("id=\"buy\"");
    for own in [format!("/tickets/{}/listing", left[1]), format!("/sell{page}/tickets")] {
        seller.get(&own).await.has("Nobody can buy these tickets");
    }
    for seats in ["7", "7-8"] {
        let fields = [("row", "C"), ("seat", seats), ("price", "20"), ("delivery", "code"), ("said", "USD 20.00")];
        form.send(&seller, &fields).await.is(409).has("was merged into another").has(&format!("show={target}"));
    }

    operator.submit(&desk, &format!("{desk}/lift"), &[]).await.is(303);
    Browser::new().get(&page).await.is(200);
    assert_eq!(api.get(&format!("/api/shows/{target}")).await.body["free"], json!(3));
}

#[tokio::test(start_paused = true)]
async fn a_merge_brings_missing_pictures_along_and_renames_ordered_tickets() {
    let (mut operator, mut seller, mut buyer) = (Client::operator().await, Client::new().await, Client::new().await);
    let (tickets, old) = listed(&mut seller, "any", seats("Artic Monkeys", &[1])).await;
    let (_, target) = listed(&mut seller, "any", seats("Arctic Monkeys", &[2])).await;
    for picture in ["picture", "map/picture"] {
        operator.send_raw("PUT", &format!("/api/shows/{old}/{picture}"), Some(("image/png", flyer(800, 600)))).await;
    }
    let order = buyer.post("/api/orders", json!({"ticketId": tickets[0]})).await.is(201).id();
    operator.post(&format!("/api/operator/shows/{old}/merge"), json!({"into": target})).await.is(200);

    Browser::new().get(&format!("/shows/{target}")).await.has("class=\"show-picture\"").has("Plan of the venue");
    let line = &buyer.get(&format!("/api/orders/{order}")).await.is(200).body["ticket"];
    assert_eq!((&line["title"], &line["was"]["title"]), (&json!("Arctic Monkeys"), &json!("Artic Monkeys")));
}

#[tokio::test(start_paused = true)]
async fn the_line_for_a_withdrawn_ticket_promises_no_offer() {
    let (tickets, _) = listed(&mut Client::new().await, "any", seats("Polo", &[1])).await;
    let ((waiting, _), page) = (Browser::signed_up().await, format!("/tickets/{}", tickets[0]));
    Client::new().await.post("/api/orders", json!({"ticketId": tickets[0]})).await.is(201);
    waiting.submit(&page, &format!("{page}/join"), &[]).await.is(303);
    waiting.get(&page).await.has("gets it offered");
    Client::operator().await.post(&format!("/api/operator{page}/withdraw"), json!({"reason": "Forged"})).await.is(200);
    waiting.get(&page).await.has("The shop has taken this ticket off sale").has_not("gets it offered");
}
