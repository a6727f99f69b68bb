//! Guests lock first, give an address when they pay, and come back by the link in their email.

use holdfast_ledger::command::Service;
use holdfast_ledger::entities::Policy;
use holdfast_services::key::ServiceKey;
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;
use serde_json::{Value, json};

use super::shows::page;
use crate::browser::Browser;

/// Returns a client of the notifications service, which puts links into emails.
async fn mailer() -> Client {
    let (world, key) = (World::shared().await, ServiceKey::from_seed(Service::Notifications, &[42; 32]));
    world.as_system(key.register()).await;
    let token = format!("Bearer {}", key.token("holdfast", clock::now_s()));
    Client::anonymous(&world.url).with("authorization", token)
}

/// Returns the path of the link that the email about a guest's order has.
async fn emailed_link(order: &str) -> String {
    link_about(order, order.trim_start_matches("/orders/")).await
}

/// Uses "Find my tickets" for the address of an order, and returns the path of its link.
async fn found_link(order: &str, email: &str) -> String {
    Browser::new().submit("/auth/find", "/auth/find", &[("email", email)]).await.is(200);
    link_about(order, "all").await
}

async fn link_about(order: &str, about: &str) -> String {
    let order = Client::operator().await.get(&format!("/api/operator{order}")).await.is(200).body;
    let path = format!("/api/services/users/{}/contact?about={about}", order["userId"].as_str().unwrap());
    let contact = mailer().await.get(&path).await.is(200).body;
    format!("/auth/{}", contact["guestLink"].as_str().unwrap().split_once("/auth/").unwrap().1)
}

#[tokio::test(start_paused = true)]
async fn a_guest_pays_with_an_address_and_later_makes_an_account() {
    let here = page(&Show::standing(SHARED_URL, 20, 10).await);
    let (guest, email) = (Browser::new(), new_email());
    let order = guest.hold(&here, "best").await;
    let pay = format!("{order}/pay");
    guest.get(&order).await.is(200).has("You need no account").has_not("type=\"password\"").has_not("Back office");
    let typo = guest.submit(&order, &pay, &[("token", "tok_visa"), ("email", "me@nowhere")]).await.is(400);
    let typo = typo.has("id=\"email-error\"").has("value=\"me@nowhere\"");
    guest.answer(typo, &pay, &[("token", "tok_visa"), ("email", &email)]).await.is(303);
    guest.get(&order).await.is(200).has("The tickets are yours").has("Show both tickets");
    guest.get(&format!("/my/tickets{}/tickets.pdf", order.trim_start_matches("/orders"))).await.is(200);
    assert_eq!(guest.get("/sell").await.is(303).location, "/auth/signin?next=%2Fsell");
    guest.get("/auth/signin").await.is(200).has("What you ordered as a guest");
    let password = [("password", PASSWORD)];
    guest.submit("/auth/claim", "/auth/claim", &password).await.is(403).has("emails you that link");

    let phone = Browser::new();
    phone.submit("/auth/guest?token=forged", "/auth/guest", &[]).await.is(400).has("role=\"alert\"");
    let link = emailed_link(&order).await;
    assert_eq!(phone.submit(&format!("{link}&next={order}"), "/auth/guest", &[]).await.is(303).location, order);
    let orders = phone.submit(&format!("{link}&next=//evil.example"), "/auth/guest", &[]).await.is(303).location;
    phone.get(&orders).await.is(200).has(&order).has("href=\"/auth/claim\"");
    phone.get(&order).await.is(200).has("The tickets are yours").has(&email).has_not("Wrong address?");
    assert_eq!(phone.get("/auth/claim").await.is(303).location, "/auth/find");
    phone.submit(&found_link(&order, &email).await, "/auth/guest", &[]).await.is(303);
    phone.submit("/auth/claim", "/auth/claim", &password).await.is(303);
    let desk = Browser::new();
    desk.submit("/auth/signin", "/auth/signin", &[("email", &email), ("password", PASSWORD)]).await.is(303);
    desk.get(&order).await.is(200).has("The tickets are yours");
}

#[tokio::test(start_paused = true)]
async fn no_page_of_the_buyer_calls_an_undone_import_a_refund() {
    let (mut show, buyer) = (Show::standing(SHARED_URL, 20, 10).await, Browser::new());
    let text = format!("email,price\n{},40\n", new_email());
    show.send("POST", "/issue/file", json!({"text": text})).await.is(200);
    let orders = show.send("GET", "/orders", Value::Null).await.is(200).body;
    let order = format!("/orders/{}", orders[0]["id"].as_str().unwrap());
    buyer.submit(&emailed_link(&order).await, "/auth/guest", &[]).await.is(303);
    show.send("POST", "/issue/file", json!({"text": text, "undo": true})).await.is(200);
    buyer.get(&order).await.has("has taken back the import");
    for path in ["/orders", &order, &format!("{order}/receipt")] {
        buyer.get(path).await.is(200).has_not("Refund").has_not("refunded").has_not("of refunds");
    }
}

#[tokio::test(start_paused = true)]
async fn a_form_without_its_token_makes_no_guest() {
    let mut show = Show::standing(SHARED_URL, 20, 10).await;
    let (browser, here) = (Browser::new(), page(&show));
    let sent = browser.submit(&here, &format!("{here}/best"), &[("csrf", "of-another-site")]).await.is(303);
    assert!(sent.location.starts_with("/auth/signin"), "{}", sent.location);
    browser.get("/orders").await.is(303);
    assert_eq!(show.stock().await, [10, 0, 0]);
}

/// Lets a new guest pay for two tickets, and returns the order's page.
async fn bought_as(guest: &Browser, email: &str) -> String {
    let order = guest.hold(&page(&Show::standing(SHARED_URL, 20, 10).await), "best").await;
    guest.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa"), ("email", email)]).await.is(303);
    order
}

#[tokio::test(start_paused = true)]
async fn a_forwarded_link_opens_no_other_order_whatever_page_it_names() {
    let (guest, email, friend) = (Browser::new(), new_email(), Browser::new());
    let (first, second) = (bought_as(&guest, &email).await, bought_as(&guest, &email).await);
    friend.submit(&format!("{}&next={second}", emailed_link(&first).await), "/auth/guest", &[]).await.is(303);
    friend.get(&second).await.is(403).has_not(&email);
    friend.get("/orders").await.is(200).has(&first).has_not(&second);
    for page in [
        format!("{first}/receipt"),
        format!("{}/tickets.pdf", first.replace("/orders", "/my/tickets")),
        "/my/tickets".into(),
    ] {
        friend.get(&page).await.is(200);
    }

    let unpaid = guest.hold(&page(&Show::standing(SHARED_URL, 20, 10).await), "best").await;
    friend.submit(&emailed_link(&unpaid).await, "/auth/guest", &[]).await.is(303);
    friend.submit(&unpaid, &format!("{unpaid}/pay"), &[("token", "tok_visa")]).await.is(303);
    guest.get(&unpaid).await.is(200).has("The tickets are yours");
}

#[tokio::test(start_paused = true)]
async fn a_guest_sees_a_mistyped_address_and_corrects_it() {
    let (guest, typo, right) = (Browser::new(), new_email(), new_email());
    let order = bought_as(&guest, &typo).await;
    let (correct, old_link) = (format!("{order}/address"), emailed_link(&order).await);
    guest.get(&order).await.is(200).has(&format!("{typo}</strong>"));
    guest.submit(&order, &correct, &[("email", "me@nowhere")]).await.is(400).has("id=\"email-error\"");
    guest.submit(&order, &correct, &[("email", &typo)]).await.is(400).has("Change it first");
    let corrected = guest.submit(&order, &correct, &[("email", &right)]).await.is(303).location;
    guest.get(&corrected).await.is(200).has("on their way").has(&format!("{right}</strong>")).has_not(&typo);
    Browser::new().submit(&old_link, "/auth/guest", &[]).await.is(400).has("Get a new link");

    guest.submit("/auth/erase", "/auth/erase", &[]).await.is(403).has("emails you that link");
    guest.submit(&found_link(&order, &right).await, "/auth/guest", &[]).await.is(303);
    let erased = guest.submit("/auth/erase", "/auth/erase", &[]).await.is(303).location;
    guest.get(&erased).await.is(200).has("Your address is erased");
}

#[tokio::test(start_paused = true)]
async fn tickets_are_found_by_their_address_and_sent_again_by_an_operator() {
    let (visitor, email) = (Browser::new(), new_email());
    let order = bought_as(&Browser::new(), &email).await;
    let sign_in = visitor.get("/orders").await.is(303).location;
    visitor.get(&sign_in).await.is(200).has("<a class=\"button\" href=\"/auth/find\">Find my tickets");
    for address in [&email, &new_email()] {
        visitor.submit("/auth/find", "/auth/find", &[("email", address)]).await.is(200).has("If there are tickets for");
    }

    let (operator, report) = (Browser::operator().await, format!("/operator{order}"));
    let buyer =
        Client::operator().await.get(&format!("/api{report}")).await.body["userId"].as_str().unwrap().to_string();
    let account = format!("/operator/users/{buyer}");
    let sent = operator.submit(&account, &format!("{account}/tickets"), &[]).await.is(303).location;
    operator.get(&sent).await.is(200).has("The tickets are on their way");
    let erased = operator.submit(&sent, &format!("{account}/erase"), &[]).await.is(303).location;
    operator.get(&erased).await.is(200).has_not(&email);
}

#[tokio::test(start_paused = true)]
async fn only_the_owner_of_an_account_confirms_an_address_that_has_guest_orders() {
    let (account, email) = Browser::signed_up().await;
    let order = bought_as(&Browser::new(), &email).await;
    account.get("/my/tickets").await.is(200).has("No tickets yet").has("once you have confirmed the address");
    account.get(&order).await.is(403).has("once you have confirmed the address").has("/account/verification");
    // The sign-up has sent it.
    let link = verification_link(&email).await;
    // The reader may not be the one who has signed up with their address.
    Browser::new().submit(&link, "/auth/verify", &[]).await.is(409).has("href=\"/auth/signin?next=%2Fauth%2Fverify");
    account.submit(&link, "/auth/verify", &[]).await.is(200).has("Your address is confirmed");
    account.get(&order).await.is(200).has("The tickets are yours");

    let later = bought_as(&Browser::new(), &email).await;
    account.submit("/my/tickets", "/my/tickets/guest-orders", &[]).await.is(303);
    account.get(&later).await.is(200).has("The tickets are yours");
    account.get("/my/tickets").await.is(200).has_not("/my/tickets/guest-orders");
}

#[tokio::test(start_paused = true)]
async fn a_changed_address_gets_the_link_that_the_page_announces() {
    let ((account, _), email) = (Browser::signed_up().await, new_email());
    let change = async |email: &str| {
        let typed = [("email", email), ("password", PASSWORD)];
        account.get(&account.submit("/account", "/account/email", &typed).await.is(303).location).await.is(200)
    };
    change(&email).await.has("We have sent a link to confirm it");
    account
        .submit(&verification_link(&email).await, "/auth/verify", &[])
        .await
        .is(200)
        .has("Your address is confirmed");
    change(&email.to_uppercase()).await.has("Your address is saved").has_not("We have sent");
}

/// Returns the path of the link in the last email that asks an account to confirm its address.
async fn verification_link(email: &str) -> String {
    let user = Client::operator().await.get(&format!("/api/operator/users?q={email}")).await.body[0]["id"].clone();
    let (mut service, mut after, mut request) = (mailer().await, 0, Value::Null);
    loop {
        let page = service.get(&format!("/api/events?after={after}")).await.is(200).body;
        let Some(events) = page["events"].as_array().filter(|events| !events.is_empty()) else { break };
        let asked = events.iter().rfind(|it| it["type"] == "user:verification_requested" && it["data"]["id"] == user);
        (request, after) = (asked.map_or(request, |it| it["data"]["requestId"].clone()), after + events.len());
    }
    let path = format!("/api/services/users/{}/link", user.as_str().unwrap());
    let link = service.post(&path, json!({ "request": request })).await;
    format!("/auth/{}", link.is(200).body["url"].as_str().unwrap().split_once("/auth/").unwrap().1)
}

#[tokio::test(start_paused = true)]
async fn a_declined_card_leaves_the_address_in_the_form() {
    let world = World::new(Policy { payment_attempts_max: 2, ..Policy::default() }).await;
    let (guest, email) = (Browser::at(&world.url), new_email());
    let order = guest.hold(&page(&Show::standing(&world.url, 20, 10).await), "best").await;
    let typed = [("token", "tok_chargeDeclined"), ("email", &email)];
    guest.submit(&order, &format!("{order}/pay"), &typed).await.is(402).has(&format!("value=\"{email}\""));
}
