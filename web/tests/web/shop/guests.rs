//! Guests lock first, give an address when they pay, and come back by the link in their email.

use holdfast_ledger::command::Service;
use holdfast_services::key::ServiceKey;

use super::shows::page;
use crate::browser::Browser;
use crate::client::{Client, PASSWORD, new_email};
use crate::harness::shows::Show;
use crate::server::World;

/// Returns the path of the link that the email about a guest's order has.
async fn emailed_link(order: &str) -> String {
    let (world, key) = (World::shared(), ServiceKey::from_seed(Service::Notifications, &[42; 32]));
    world.as_system(key.register()).await;
    let token = format!("Bearer {}", key.token("holdfast", world.app().now_s()));
    let order = Client::operator().await.get(&format!("/api/operator{order}")).await.is(200).body;
    let path = format!("/api/services/users/{}/contact", order["userId"].as_str().unwrap());
    let contact = Client::anonymous(&world.url).with("authorization", token).get(&path).await.is(200).body;
    format!("/auth/{}", contact["guestLink"].as_str().unwrap().split_once("/auth/").unwrap().1)
}

#[tokio::test]
async fn a_guest_pays_with_an_address_and_later_makes_an_account() {
    let here = page(&Show::standing(&World::shared().url, 20, 10).await);
    let (guest, email) = (Browser::new(), new_email());
    let order = guest.hold(&here, "best").await;
    guest.submit(&here, &format!("{here}/best"), &[]).await.is(409).has("You already hold tickets").has(&order);
    let pay = format!("{order}/pay");
    guest.get(&order).await.is(200).has("You need no account").has_not("type=\"password\"").has_not("My listings");
    let typo = guest.submit(&order, &pay, &[("token", "tok_visa"), ("email", "me@nowhere")]).await.is(400);
    let typo = typo.has("id=\"email-error\"").has("value=\"me@nowhere\"");
    guest.answer(typo, &pay, &[("token", "tok_visa"), ("email", &email)]).await.is(303);
    guest.get(&order).await.is(200).has("The tickets are yours").has("Show all 2 tickets");
    guest.get(&format!("{order}/door.html")).await.is(200);
    assert_eq!(guest.get("/sell").await.is(303).location, "/auth/signin?next=%2Fsell");
    guest.get("/auth/signin").await.is(200).has("What you ordered as a guest");
    let password = [("password", PASSWORD)];
    guest.submit("/auth/claim", "/auth/claim", &password).await.is(403).has("Open the link in the email");

    let phone = Browser::new();
    phone.submit("/auth/guest?token=forged", "/auth/guest", &[]).await.is(400).has("role=\"alert\"");
    let link = emailed_link(&order).await;
    assert_eq!(phone.submit(&format!("{link}&next={order}"), "/auth/guest", &[]).await.is(303).location, order);
    let orders = phone.submit(&format!("{link}&next=//evil.example"), "/auth/guest", &[]).await.is(303).location;
    phone.get(&orders).await.is(200).has(&order).has("href=\"/auth/claim\"");
    phone.submit("/auth/claim", "/auth/claim", &password).await.is(303);
    let desk = Browser::new();
    desk.submit("/auth/signin", "/auth/signin", &[("email", &email), ("password", PASSWORD)]).await.is(303);
    desk.get(&order).await.is(200).has("The tickets are yours");
}

#[tokio::test]
async fn a_form_without_its_token_makes_no_guest() {
    let mut show = Show::standing(&World::shared().url, 20, 10).await;
    let (browser, here) = (Browser::new(), page(&show));
    let sent = browser.submit(&here, &format!("{here}/best"), &[("csrf", "of-another-site")]).await.is(303);
    assert!(sent.location.starts_with("/auth/signin"), "{}", sent.location);
    browser.get("/orders").await.is(303);
    assert_eq!(show.stock().await, [10, 0, 0]);
}
