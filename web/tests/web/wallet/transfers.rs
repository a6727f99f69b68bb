//! The pages for transfers and resales, without scripts: rejected forms, and links that no longer work.

use holdfast_testkit::client::new_email;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::read_until;
use holdfast_testkit::shows::Show;

use crate::browser::Browser;
use crate::shop::shows::page;

/// Buys two tickets of $20. Returns the buyer, the show's page and the first ticket's page, once it can be resold.
async fn bought() -> (Browser, String, String) {
    let (show, (buyer, _)) = (page(&Show::standing(SHARED_URL, 20, 2).await), Browser::signed_up().await);
    let order = buyer.hold(&show, "best").await;
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    let read = async || buyer.get("/api/users/me/tickets").await.html.parse::<serde_json::Value>().unwrap();
    let held = read_until("the payment is captured", read, |held| held[0]["resalePriceMax"] == 20).await;
    (buyer, show, format!("/my/tickets/{}", held[0]["ticketId"].as_str().unwrap()))
}

/// Offers a ticket, and returns the transfer's page and the path of its link.
async fn offered(buyer: &Browser, ticket: &str) -> (String, String) {
    let (send, id) = (format!("{ticket}/send"), ticket.rsplit('/').next().unwrap());
    let transfer = buyer.submit(&send, &send, &[("ticket", id), ("way", "link")]).await.is(303).location;
    let text = buyer.get(&transfer).await.is(200).has("Your link is ready").html;
    let token = text.split_once("/transfers/accept?token=").unwrap().1.split('<').next().unwrap();
    (transfer, format!("/transfers/accept?token={token}"))
}

#[tokio::test(start_paused = true)]
async fn a_link_says_why_it_no_longer_works() {
    let ((buyer, _, ticket), friend, stranger) = (bought().await, Browser::new(), Browser::new());
    let (send, id) = (format!("{ticket}/send"), ticket.rsplit('/').next().unwrap());
    let typo = [("ticket", id), ("way", "email"), ("email", "me@nowhere")];
    buyer.submit(&send, &send, &typo).await.is(400).has("id=\"email-error\"").has("value=\"me@nowhere\"");
    let (transfer, link) = offered(&buyer, &ticket).await;
    assert_eq!(buyer.get(&link).await.is(303).location, transfer);
    let opened = friend.get(&link).await.is(200).has("A ticket for you");
    buyer.submit(&transfer, &format!("{transfer}/cancel"), &[]).await.is(303);
    friend.answer(opened, "/transfers/accept", &[("email", &new_email())]).await.is(410).has("was cancelled");

    let ((transfer, link), friend) = (offered(&buyer, &ticket).await, Browser::new());
    let before = buyer.get(&transfer).await;
    let typo = friend.submit(&link, "/transfers/accept", &[("email", "me@nowhere")]).await.is(400).has("email-error");
    assert_eq!(friend.answer(typo, "/transfers/accept", &[("email", &new_email())]).await.is(303).location, ticket);
    assert_eq!(friend.get(&link).await.is(303).location, ticket);
    buyer.answer(before, &format!("{transfer}/cancel"), &[]).await.is(409).has("Your friend has accepted");
    stranger.get(&link).await.is(410).has("This link has been used");
    stranger.get(&link[..link.len() - 30]).await.is(404).has("This link is incomplete");
    friend.get(&format!("{ticket}/resell")).await.is(200).has("Only the person who paid");
}

#[tokio::test(start_paused = true)]
async fn a_resale_is_capped_and_its_second_buyer_is_told_that_it_is_taken() {
    let ((buyer, show, ticket), first, second) = (bought().await, Browser::new(), Browser::new());
    let (resell, offers) = (format!("{ticket}/resell"), format!("{show}/resale"));
    buyer.get(&resell).await.is(200).has("value=\"20.00\"").has("comes back as a refund");
    buyer.submit(&resell, &resell, &[("price", "25")]).await.is(409).has("price-error").has("more than you paid");
    buyer.submit(&resell, &resell, &[("price", "12,50")]).await.is(303);
    let seen = second.get(&offers).await.is(200).has("$12.50").has("Resale");
    let (hold, offer) = (format!("{offers}/hold"), seen.after("name=\"offer\" value=\""));
    let checkout = first.submit(&offers, &hold, &[("offer", &offer)]).await.is(303).location;
    first.get(&checkout).await.is(200).has("Sold by a private reseller");
    second.answer(seen, &hold, &[("offer", &offer)]).await.is(400).has("Another buyer was a moment faster");
    let withdrawn = buyer.submit(&resell, &format!("{resell}/withdraw"), &[]).await.is(303).location;
    buyer.get(&withdrawn).await.is(200).has("If they do not complete the purchase").has_not("Your code works again.");
}

#[tokio::test(start_paused = true)]
async fn an_emailed_link_fills_in_the_address_and_a_sender_is_told_when_no_email_goes_out() {
    let (buyer, _, ticket) = bought().await;
    let (transfer, link) = offered(&buyer, &ticket).await;
    Browser::new()
        .get(&format!("{link}&email=friend%40example%2Eorg"))
        .await
        .is(200)
        .has("value=\"friend@example.org\"");
    buyer.submit(&transfer, &format!("{transfer}/cancel"), &[]).await.is(303);
    let (send, id) = (format!("{ticket}/send"), ticket.rsplit('/').next().unwrap());
    for number in 1..=21 {
        let fields = [("ticket", id), ("way", "email"), ("email", "friend@example.org")];
        let shown = buyer.submit(&send, &send, &fields).await.is(303).location;
        let page = buyer.get(&shown).await.is(200).has(if number <= 20 { "is on its way" } else { "We send no email" });
        buyer.answer(page, &format!("{}/cancel", shown.split('?').next().unwrap()), &[]).await.is(303);
    }
}

#[tokio::test(start_paused = true)]
async fn an_order_marks_the_ticket_that_went_to_a_friend() {
    let ((buyer, _, ticket), (friend, _)) = (bought().await, Browser::signed_up().await);
    let (_, link) = offered(&buyer, &ticket).await;
    friend.submit(&link, "/transfers/accept", &[]).await.is(303);
    let order = format!("/orders/{}", buyer.get("/orders").await.after("<li><a href=\"/orders/"));
    assert_eq!(buyer.get(&order).await.is(200).html.matches("Sent to a friend").count(), 1);
}
