//! Tickets that their seller sends: the seller's tasks, the buyer's complaint, and the operator's part.

use std::time::Duration;

use holdfast_ledger::command::Command;
use holdfast_testkit::client::Client;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use crate::browser::Browser;

fn listing(seat: &str, delivery: &str) -> Value {
    json!({
        "title": "Derby", "price": 40, "delivery": delivery, "eventName": "Derby", "venue": "Park", "timeZone": "UTC",
        "startsAt": "2041-04-17T19:30:00Z", "row": "C", "seat": seat,
    })
}

/// Returns the listed ticket, its buyer, and the id of its captured order.
async fn sold(seller: &mut Client, listing: Value) -> (Value, Browser, String) {
    let ticket = seller.post("/api/tickets", listing).await.is(201);
    let (buyer, mut client) = Browser::with_client().await;
    let order = client.order(&ticket.id()).await;
    let payment = format!("/api/payments/{}", client.pay(&order, "tok_visa").await.is(201).id());
    client.until(&payment, |seen| seen.body["status"] == "captured").await;
    (ticket.body, buyer, order)
}

#[tokio::test(start_paused = true)]
async fn the_first_pages_list_what_waits_for_the_seller_and_for_the_operator() {
    let world = World::shared().await;
    let policy = json!({"enabled": true, "feePercent": "5", "delayDays": 0});
    Client::operator().await.put("/api/operator/payout-policy", policy).await.is(200);
    let (operator, (seller, mut client)) = (Browser::operator().await, Browser::with_client().await);
    seller.get("/sell").await.has_not("Waiting for you");
    sold(&mut client, listing("7", "seller")).await;
    seller.get("/sell").await.has("Send to").has("seat 7").has("Connect a bank account to be paid for your sales");
    seller.submit("/sell", "/sell/sales/sent", &[]).await.is(303);
    operator.get("/operator").await.has_not("Pay them by hand");

    sold(&mut client, json!({"title": "Voucher", "price": 40})).await;
    seller.get("/sell").await.has_not("Send to").has("Connect a bank account to be paid $38.00");
    operator.get("/operator").await.has("Money is due to 1 seller without a connected account");

    let (organiser, client) = Browser::with_client_at(&world.url).await;
    let mut show = Show::draft(&client, json!({})).await;
    show.category(json!({"name": "Floor", "price": 20, "capacity": 5})).await;
    organiser.get(&format!("/sell/shows/{}?step=review", show.id)).await.has("less a fee of 5 %");
}

#[tokio::test(start_paused = true)]
async fn a_refused_buyer_can_complain_once_the_ticket_is_sent() {
    let (operator, (seller, mut client)) = (Browser::operator().await, Browser::with_client().await);
    let (ticket, buyer, order) = sold(&mut client, listing("7", "seller")).await;
    let (page, desk) = (format!("/orders/{order}"), format!("/operator/orders/{order}"));
    buyer.get(&page).await.has("Only the shop can refuse it");
    buyer.submit(&page, &format!("{page}/refund-request"), &[]).await.is(303);
    seller.get("/refund-requests").await.has("can refuse this request").has_not("Refuse the request");
    let user = client.get("/api/users/currentuser").await.body;
    operator.get(&desk).await.has(user["currentUser"]["email"].as_str().unwrap()).has("Not sent. Deadline:");
    operator.submit(&desk, &format!("{desk}/refuse-refund"), &[("reason", "There is time")]).await.is(303);
    buyer.get(&page).await.has("You can ask again from").has_not("id=\"ask-refund\"");

    tokio::time::sleep(Duration::from_secs(2)).await;
    seller.submit("/sell", "/sell/sales/sent", &[]).await.is(303);
    buyer.submit(&page, &format!("{page}/refund-request"), &[]).await.is(303);
    operator.get(&desk).await.has("Marked as sent on").has("They wait for your answer");
    seller.get(&format!("/tickets/{}/edit", ticket["id"].as_str().unwrap())).await.has("can ask for their money back");
}

#[tokio::test(start_paused = true)]
async fn an_event_says_what_each_offer_is_and_an_operator_postpones_it() {
    let (operator, mut seller) = (Browser::operator().await, Client::new().await);
    let (ticket, buyer, order) = sold(&mut seller, listing("7", "seller")).await;
    seller.post("/api/tickets", listing("1", "seller")).await.is(201);
    seller.post("/api/tickets", listing("2", "code")).await.is(201);
    let show = ticket["showId"].as_str().unwrap();
    buyer
        .get(&format!("/shows/{show}?tickets=1"))
        .await
        .has("own code, not the organiser")
        .has("Sent to you by the seller");
    buyer.get(&format!("/shows/{show}?tickets=2")).await.has("No two seats");

    let page = format!("/sell/shows/{show}/postpone");
    operator.get(&format!("/sell/shows/{show}/cancel")).await.has(&page);
    operator.submit(&page, &page, &[("startsAt", "2041-04-01T19:30")]).await.is(400).has("must be later");
    operator.submit(&page, &page, &[("startsAt", "2041-05-01T19:30")]).await.is(200).has("have the new date");
    buyer.get(&format!("/orders/{order}")).await.has("1 May 2041").has("has changed since you bought");
}

#[tokio::test(start_paused = true)]
async fn the_pause_after_a_restore_lists_the_overdue_tickets() {
    let (operator, mut seller) = (Browser::operator().await, Client::new().await);
    let (ticket, _, order) = sold(&mut seller, listing("7", "seller")).await;
    World::shared().await.as_system(Command::RaiseLineage { lineage: 1 }).await;
    operator.get("/operator/payouts").await.has("End the pause").has_not("Overdue tickets");
    let path = format!("/api/tickets/{}", ticket["id"].as_str().unwrap());
    seller.put(&path, json!({"title": "Derby", "price": 40, "startsAt": "2020-01-01T19:00:00Z"})).await.is(200);
    let user = seller.get("/api/users/currentuser").await.body;
    operator.get("/operator/payouts").await.has(&order).has(user["currentUser"]["email"].as_str().unwrap());
}

#[tokio::test(start_paused = true)]
async fn the_buyer_and_the_operator_learn_that_a_banned_seller_sends_nothing() {
    let (operator, mut seller) = (Browser::operator().await, Client::new().await);
    let (ticket, buyer, order) = sold(&mut seller, listing("7", "seller")).await;
    let (_, _, other) = sold(&mut Client::new().await, listing("8", "seller")).await;
    let (page, account) =
        (format!("/orders/{order}"), format!("/operator/users/{}", ticket["userId"].as_str().unwrap()));
    operator.get("/operator").await.has("Nothing waits for a decision");

    operator.submit(&account, &format!("{account}/ban"), &[]).await.is(303);
    buyer.get(&page).await.has("do not count on this ticket").has_not("The seller sends it").has_not("is yours");
    let wallet = format!("/my/tickets/{}", ticket["showId"].as_str().unwrap());
    buyer.get(&wallet).await.is(200).has("do not count on this ticket").has_not("The seller sends you");
    operator.get("/operator").await.has("/operator/payouts#stranded");
    operator.get("/operator/payouts").await.has("id=\"stranded\"").has(&order).has_not(&other);

    operator.submit(&account, &format!("{account}/unban"), &[]).await.is(303);
    buyer.get(&page).await.has("The seller sends it");
    operator.submit(&account, &format!("{account}/ban"), &[]).await.is(303);
    World::shared().await.refund(&order).await;
    operator.get("/operator").await.has_not("#stranded");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_that_its_seller_sends_says_why_it_cannot_be_passed_on() {
    let (ticket, buyer, _) = sold(&mut Client::new().await, listing("9", "seller")).await;
    let page = buyer.get(&format!("/my/tickets/{}", ticket["showId"].as_str().unwrap())).await;
    page.is(200).has("passed on or scanned here");
}
