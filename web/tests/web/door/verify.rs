//! The check at the door: green only for a ticket that this check admits.

use holdfast_testkit::client::Client;

use crate::browser::Browser;

const GREEN: &str = "class=\"verdict good\"";

/// Sells a ticket with these further fields. Returns its signed token.
async fn sold(seller: &Browser, fields: &[(&str, &str)]) -> String {
    let typed = [&[("title", "Hamlet"), ("price", "20"), ("currency", "USD")], fields].concat();
    let made = seller.submit("/tickets/new", "/tickets/new", &typed).await.is(303).location;
    let mut buyer = Client::new().await;
    let order = buyer.order(made.split('?').next().unwrap().trim_start_matches("/tickets/")).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body[0]["token"].as_str().unwrap().to_string()
}

#[tokio::test(start_paused = true)]
async fn a_ticket_for_another_day_is_used_only_after_a_second_step() {
    let (seller, _) = Browser::signed_up().await;
    let token = sold(&seller, &[("startsAt", "2031-06-01T19:30"), ("venue", "Globe, London")]).await;
    let scan = [("token", token.as_str()), ("gate", "Gate A")];
    seller.submit("/verify", "/verify", &scan).await.is(200).has("For another day: Sun 1 Jun").has_not(GREEN);
    let again = seller.submit("/verify", "/verify", &scan).await.is(200).has("It was not used up");
    let again = again.has("<dt>Venue</dt><dd>Globe, London</dd>");
    seller.answer(again, "/verify", &[]).await.is(200).has(GREEN).has("The ticket is used now");
    seller.submit("/verify", "/verify", &scan).await.is(200).has("Already used").has_not(GREEN);
}

#[tokio::test(start_paused = true)]
async fn a_ticket_of_another_seller_is_never_green() {
    let ((seller, _), (other, _)) = (Browser::signed_up().await, Browser::signed_up().await);
    let token = sold(&seller, &[]).await;
    let scan = [("token", token.as_str()), ("gate", "Gate A")];
    other.submit("/verify", "/verify", &scan).await.is(200).has("Not one of your tickets").has_not(GREEN);
    for browser in [&other, &Browser::new()] {
        browser.submit("/verify", "/verify", &scan[..1]).await.is(200).has("This ticket is valid").has_not(GREEN);
    }
    seller.submit("/verify", "/verify", &scan).await.is(200).has(GREEN);
}
