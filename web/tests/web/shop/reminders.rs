//! Things that follow a buyer over the pages: held tickets, their turn in a line, and the number of an order.

use holdfast_testkit::client::Client;
use serde_json::json;

use crate::browser::{Browser, a_ticket};

#[tokio::test(start_paused = true)]
async fn every_page_shows_the_held_ticket() {
    let here = format!("/tickets/{}", a_ticket("Held elsewhere").await);
    let (browser, _) = Browser::signed_up().await;
    browser.get("/verify").await.is(200).has_not("You hold");
    let order = browser.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    let link = format!("You hold <a href=\"{order}\">Held elsewhere</a>");
    for page in ["/verify", "/", "/sell", "/nowhere"] {
        browser.get(page).await.has(&link).has("data-left=");
    }
    browser.get(&order).await.is(200).has("Time left to pay").has_not(&link);
    browser.submit(&order, &format!("{order}/cancel"), &[]).await.is(303);
    browser.get("/verify").await.is(200).has_not("You hold");
}

#[tokio::test(start_paused = true)]
async fn every_page_says_when_it_is_the_visitors_turn() {
    let (mut holder, ticket) = (Client::new().await, a_ticket("Lined up").await);
    let order = holder.order(&ticket).await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    browser.submit(&here, &format!("{here}/join"), &[]).await.is(303);
    let link = format!("<a href=\"{here}\">Lined up</a>");
    let waiting = format!("Number 1 in line for {link} · another buyer has it for <span class=\"count\" data-left=");
    browser.get("/verify").await.is(200).has(&waiting);
    holder.delete(&format!("/api/orders/{order}")).await.is(204);
    browser.get("/verify").await.is(200).has(&format!("Your turn: {link}")).has("data-left=");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_in_line_reads_each_part_of_the_seat_once() {
    let seat = json!({"title": "Finals, row 4", "price": 20, "section": "12", "row": "4", "seat": "7"});
    let ticket = Client::new().await.post("/api/tickets", seat).await.is(201).id();
    Client::new().await.order(&ticket).await;
    let here = format!("/tickets/{ticket}");
    let (browser, _) = Browser::signed_up().await;
    browser.submit(&here, &format!("{here}/join"), &[]).await.is(303);
    let bar = format!("in line for <a href=\"{here}\">Finals, row 4, Section 12, seat 7</a>");
    browser.get("/verify").await.is(200).has(&bar);
    browser.get("/orders").await.is(200).has("<span class=\"quiet\">Section 12, seat 7</span>").has_not("Row 4");
}

#[tokio::test(start_paused = true)]
async fn an_operator_finds_an_order_by_its_number_or_a_part_of_an_address() {
    let here = format!("/tickets/{}", a_ticket("Numbered").await);
    let (buyer, email) = Browser::signed_up().await;
    let order = buyer.submit(&here, &format!("{here}/buy"), &[]).await.is(303).location;
    buyer.get(&order).await.is(200).has_not("Ask for your money back");
    buyer.submit(&order, &format!("{order}/pay"), &[("token", "tok_visa")]).await.is(303);
    let paid = buyer.get(&order).await.is(200).has("Ask for your money back");
    let number = paid.html.split("name the order <strong>").nth(1).unwrap().split('<').next().unwrap();
    assert!(number.len() >= 6, "{number}");
    buyer.get("/orders").await.is(200).has(&format!("Order {number}"));
    let operator = Browser::operator().await;
    let link = format!("href=\"/operator{order}\">{number}</a>");
    let lower = number.to_lowercase();
    // `user7@` and `ser7@test.com`
    for typed in [lower.as_str(), email.split("test").next().unwrap(), &email[1..]] {
        operator.get(&format!("/operator/orders?q={typed}")).await.is(200).has(&link);
    }
    operator.get(&format!("/operator/users?q={}", &email[1..])).await.is(200).has(&format!(">{email}</a>"));
    operator.get("/operator/users?q=nobody-has-this").await.is(200).has("No address contains that");
}
