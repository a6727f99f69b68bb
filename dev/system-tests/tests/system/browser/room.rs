//! The waiting room: a buyer's page follows the draw by itself, and its pages are accessible.

use holdfast_cli::client::ApiRequest;
use holdfast_cli::testbed::shows::STANDING;
use serde_json::{Value, json};

use super::taps::SCREENS;
use super::{Storefront, sign_in};
use crate::room::set_sale_start;
use crate::support::browser::{Browser, DARK};

/// Checks the current page with axe-core, in light and dark, and that it is no wider than a phone.
async fn assert_accessible(browser: &Browser) {
    for device in [DARK, SCREENS[0]] {
        browser.pretend(device).await;
        assert_eq!(browser.violations().await, Vec::<String>::new(), "{}", browser.path().await);
    }
    assert_eq!(browser.run("return document.documentElement.scrollWidth <= innerWidth").await, true);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_waits_through_the_draw_and_is_let_in_without_a_tap() {
    let shop = Storefront::open(1).await;
    let id = STANDING.publish(&shop.client, &shop.seller).await.expect("a show");
    let (url, page, show) = (&shop.cluster.urls()[0], format!("/shows/{id}"), format!("/api/shows/{id}"));
    set_sale_start(url, &shop.seller, &show, 1).await;
    let organiser = shop.visitor(SCREENS[0]).await;
    shop.make_operator(&shop.seller).await;
    let seller = shop.account("seller@shop.example").await;
    sign_in(&organiser, "seller@shop.example").await;
    organiser.go(&format!("/sell{page}/room")).await;
    organiser.click("#save").await;
    organiser.wait_for("Opens with the sale").await;
    assert_accessible(&organiser).await;
    organiser.go("/operator/rooms").await;
    assert_accessible(&organiser).await;
    organiser.close().await;

    // Without stock the room pauses, so the buyer stays in line for as long as the test needs.
    let category = &shop.ask(ApiRequest::get(show.as_str()), 200).await["categories"][0]["id"];
    let set_capacity = async |capacity: u32| -> Value {
        let path = format!("{show}/categories/{}", category.as_str().expect("an id"));
        shop.ask(
            ApiRequest::put(path, json!({ "name": "Standing", "price": 35, "capacity": capacity })).by(&seller),
            200,
        )
        .await
    };
    let buyer = shop.visitor(SCREENS[0]).await;
    buyer.go(&page).await;
    let opening = "return document.querySelector('#closed h2').textContent";
    let announced = buyer.run(opening).await;
    assert!(announced.as_str().is_some_and(|words| words.ends_with(" time")), "{announced} names no zone");
    buyer.wait_for("The sale opens in 23:5").await;
    buyer.tell("Network.enable", json!({})).await;
    buyer.tell("Network.setBlockedURLs", json!({ "urls": ["*/room/join"] })).await;
    buyer.click("#join").await;
    buyer.wait_for("This page keeps trying by itself").await;
    buyer.tell("Network.setBlockedURLs", json!({ "urls": [] })).await;
    buyer.wait_for("You are in the draw").await;
    assert_eq!(buyer.run(opening).await, announced);
    buyer.wait_for("The sale opens in 23:5").await;
    assert_accessible(&buyer).await;
    set_capacity(0).await;
    set_sale_start(url, &seller, &show, -1).await;
    // The page expects the opening tomorrow, and polls rarely. Its script begins anew after a reload.
    buyer.reload().await;
    buyer.wait_for("You are in line").await;
    buyer.wait_for("No ticket is free at the moment").await;
    assert_accessible(&buyer).await;
    set_capacity(10).await;
    buyer.wait_for("2 tickets ·").await;
    buyer.wait_for("Your turn · 9:").await;
    assert_accessible(&buyer).await;
    buyer.click("#hold").await;
    buyer.wait_for("Time left to pay").await;
    buyer.close().await;
}
