//! Purchases whose button was pressed before the sign-in: they go on right after it. Buyers sign in first
//! if their IP address has created too many guests.

use holdfast_api::{Quota, RateLimits, Settings};
use holdfast_testkit::client::{Client, PASSWORD, new_email};
use holdfast_testkit::network;
use holdfast_testkit::world::{World, settings};
use serde_json::json;

use super::events::seats;
use crate::browser::{Browser, Page, a_ticket, filled};

const SIGN_IN: &str = "/auth/signin";

/// Returns the browser at a server that lets its address create no further guest.
async fn crowded(browser: &Browser) -> Browser {
    let credentials = Quota { requests: 1, window_s: 3_600 };
    let rate_limits = RateLimits { credentials, limit_loopback: true, ..RateLimits::default() };
    let url = World::shared().await.with(Settings { rate_limits, ..settings() });
    Client::anonymous(&url).post("/api/users/guest", json!({})).await.is(201);
    browser.at_another(&url)
}

/// Signs up with the form of a page that asks for it before a purchase.
async fn sign_up(browser: &Browser, asked: &Page) -> Page {
    let (form, email) = (asked.form(SIGN_IN), new_email());
    browser.post("/auth/signup", &filled(&form, &[("email", email.as_str()), ("password", PASSWORD)])).await
}

#[tokio::test(start_paused = true)]
async fn a_wrong_password_keeps_the_purchase() {
    let here = format!("/tickets/{}", a_ticket("Kept wish").await);
    let buy = format!("{here}/buy");
    let (_, email) = Browser::signed_up().await;
    let browser = Browser::new();
    let button = browser.get(&here).await.is(200).form(&buy);
    let asked = crowded(&browser)
        .await
        .post(&buy, &filled(&button, &[]))
        .await
        .is(200)
        .has("Then you continue to the checkout");
    let wrong = [("email", email.as_str()), ("password", "not the password")];
    let rejected = browser.answer(asked, SIGN_IN, &wrong).await.is(400).has("Invalid credentials");
    let form = rejected.form(SIGN_IN);
    assert_eq!((&form["key"], &form["price"]), (&button["key"], &button["price"]));
    // The address is taken, so the sign-up leads to the sign-in, with the purchase.
    let taken =
        browser.post("/auth/signup", &filled(&form, &[("email", email.as_str()), ("password", PASSWORD)])).await;
    let taken = taken.is(400).has("form=\"sign\" formaction=\"/auth/signin\"").form("/auth/signup");
    browser.get(&here).await.is(200).has("Buy this ticket");

    let right = [("email", email.as_str()), ("password", PASSWORD)];
    let order = browser.post(SIGN_IN, &filled(&taken, &right)).await.is(303).location;
    assert!(order.starts_with("/orders/"), "{order}");
    browser.get(&order).await.is(200).has("Time left to pay").has("Kept wish");
    // The same button, pressed once more, leads to the same order.
    let token = browser.get("/account").await.is(200).form("/auth/signout")["csrf"].clone();
    let again = browser.post(&buy, &filled(&button, &[("csrf", token.as_str())])).await.is(303);
    assert_eq!(again.location, order);
}

#[tokio::test(start_paused = true)]
async fn a_price_that_changed_meanwhile_is_asked_about() {
    let mut seller = Client::new().await;
    let ticket = seller.ticket("20.00").await;
    let here = format!("/tickets/{ticket}");
    let buy = format!("{here}/buy");
    let browser = Browser::new();
    let asked = crowded(&browser).await.submit(&here, &buy, &[]).await.is(200);
    seller.put(&format!("/api/tickets/{ticket}"), json!({"title": "concert", "price": "25.50"})).await.is(200);
    let question = sign_up(&browser, &asked).await.is(409).has("The price has changed").has("<s>$20.00</s>");
    let question = question.has("$25.50").has("Sign out");
    let order = browser.answer(question, &buy, &[]).await.is(303).location;
    browser.get(&order).await.is(200).has("$25.50");
}

#[tokio::test(start_paused = true)]
async fn a_ticket_that_was_lost_meanwhile_leads_to_the_nearest_seats() {
    let row = [("5", 60), ("6", 60)];
    let (_, tickets) = seats(&mut Client::new().await, "Slow Sign-in Night", &row).await;
    let here = format!("/tickets/{}", tickets[0]);
    let browser = Browser::new();
    let asked = crowded(&browser).await.submit(&here, &format!("{here}/buy"), &[]).await.is(200);
    Client::new().await.order(&tickets[0]).await;
    let lost = sign_up(&browser, &asked).await.is(400).has("Another buyer was a moment faster");
    lost.has("Nearest seats on sale").has("row 4, seat 6").has("Sign out");
}

#[tokio::test(start_paused = true)]
async fn a_newcomer_is_in_line_right_after_the_sign_up() {
    let ticket = a_ticket("Newcomers line").await;
    Client::new().await.order(&ticket).await;
    let here = format!("/tickets/{ticket}");
    let browser = Browser::new();
    let asked = browser.submit(&here, &format!("{here}/join"), &[]).await.is(200).has("Then you are in line");
    let joined = sign_up(&browser, &asked).await.is(303).location;
    assert_eq!(joined, format!("{here}?done=joined"));
    browser.get(&joined).await.is(200).has("<strong>number 1</strong> of 1");
}

#[tokio::test(start_paused = true)]
async fn neither_an_address_nor_another_site_holds_a_ticket() {
    let ticket = a_ticket("No trap").await;
    let here = format!("/tickets/{ticket}");
    let buy = format!("{here}/buy");
    let browser = Browser::new();
    let linked = browser.get(&format!("/auth/signin?ticket={ticket}&key=k&price=20.00")).await.is(200);
    linked.has_not("name=\"ticket\"");
    assert_eq!(browser.get(&buy).await.is(303).location, here);
    // A form without a token of this site leads to a sign-in that carries nothing.
    let bare = browser.post(&buy, &[("key", "k"), ("price", "20.00")]).await.is(303).location;
    assert_eq!(bare, format!("/auth/signin?next=%2Ftickets%2F{ticket}"));
    let email = new_email();
    let typed = [("ticket", ticket.as_str()), ("key", "k"), ("email", email.as_str()), ("password", PASSWORD)];
    browser.post("/auth/signup", &typed).await.is(403).has_not("name=\"ticket\"");

    let asked = crowded(&browser).await.submit(&here, &buy, &[]).await.is(200).form(SIGN_IN);
    let fields = filled(&asked, &typed[2..]);
    let request = network::HTTP.post(format!("{}/auth/signup", browser.url)).form(&fields);
    browser.send(request.header("origin", "https://evil.example")).await.is(403).has("That came from another site");
    browser.get(&here).await.is(200).has("Buy this ticket");
}
