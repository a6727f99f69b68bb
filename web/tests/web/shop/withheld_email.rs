//! A buyer and the staff are told when no email will come for an order.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::OrderNews;
use holdfast_testkit::gates::{buy, show_at, tonight};
use holdfast_testkit::shows::Show;
use holdfast_testkit::world::World;

use crate::browser::Browser;
use crate::shop::shows::page;

#[tokio::test(start_paused = true)]
async fn the_page_of_a_free_order_says_that_its_email_is_withheld() {
    let (world, (buyer, _)) = (World::shared().await, Browser::signed_up().await);
    let order = buyer.hold(&page(&Show::standing(&world.url, 0, 2).await), "best").await;
    let id = order.split(['/', '?']).nth(2).unwrap();
    let path = format!("/orders/{id}");
    buyer.submit(&path, &format!("{path}/pay"), &[]).await.is(303);
    let before = buyer.get(&path).await.is(200).has("The email with your").html;
    world.as_system(Command::RecordEmailWithheld { order: id.parse().unwrap() }).await;
    let after = buyer.get(&path).await.is(200).has("No email will come for this order").html;
    assert!(!after.contains("The email with your"));
    let version = |html: &str| html.split_once("data-version=\"").unwrap().1.split('"').next().unwrap().to_string();
    assert_ne!(version(&before), version(&after), "an open page reloads by its version");
}

#[tokio::test(start_paused = true)]
async fn staff_see_the_emails_that_were_withheld() {
    let (office, organiser) = Browser::with_client().await;
    let show = show_at(&organiser, &tonight(), 0).await;
    let ticket = buy(&show, &holdfast_testkit::client::Client::new().await, 1).await.remove(0);
    let order = ticket["orderId"].as_str().unwrap().parse().unwrap();
    let list = format!("/sell/shows/{}/orders", show.id);
    office.get(&list).await.is(200).has_not("Not emailed");

    let world = World::shared().await;
    world.as_system(Command::RecordEmailWithheld { order }).await;
    world.as_system(Command::RecordNewsWithheld { order, news: OrderNews::Message, tagged: Default::default() }).await;
    for page in [format!("{list}/{order}"), list] {
        office.get(&page).await.is(200).has("Not emailed: the tickets, a message");
    }
}

#[tokio::test(start_paused = true)]
async fn the_front_page_names_the_length_of_a_search() {
    Browser::new().get(&format!("/?q={}", "a".repeat(301))).await.is(400).has("Use at most 300 characters");
}
