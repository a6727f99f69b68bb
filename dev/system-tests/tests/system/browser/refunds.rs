//! The job "ask for money back", and the organiser's decision.

use holdfast_cli::client::{Account, ApiRequest};
use serde_json::json;

use super::Storefront;
use super::taps::{SCREENS, Taps};

const BUYER: &str = "ada@shop.example";

impl Storefront {
    /// Buys two adjacent seats of a show, and returns the order's page.
    async fn two_seats(&self, show: &str, buyer: &Account) -> String {
        let order =
            self.ask(ApiRequest::post(format!("/api{show}/orders"), json!({ "quantity": 2 })).by(buyer), 201).await;
        let payment = json!({ "orderId": order["id"], "token": "tok_visa" });
        self.ask(ApiRequest::post("/api/payments", payment).by(buyer), 201).await;
        format!("/orders/{}", order["id"].as_str().expect("an id"))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_asks_for_one_tickets_money_in_five_taps_and_the_organiser_answers() {
    let shop = Storefront::open(1).await;
    let (show, buyer) = (shop.theatre("The Winter's Tale", "2031-02-14T19:30:00Z").await, shop.account(BUYER).await);
    let (browser, mut orders) = (shop.signed_in(SCREENS[0], BUYER).await, Vec::new());
    for screen in SCREENS {
        let order = shop.two_seats(&show, &buyer).await;
        browser.pretend(screen).await;
        let mut taps = Taps::from_front_page(&browser).await;
        taps.tap("footer a[href='/orders']", "2 tickets").await;
        taps.tap(&format!("main a[href='{order}']"), "Ask for your money back").await;
        taps.tap("#money-back summary", "Refunds until a week before").await;
        assert_eq!(browser.violations().await, Vec::<String>::new());
        taps.tap("#money-back input[name=ticket]", "Ask for a refund").await;
        taps.tap("#ask-refund", "You asked for your money back").await;
        taps.assert_at_most(5);
        orders.push(order);
    }

    let organiser = shop.signed_in(SCREENS[0], "seller@shop.example").await;
    organiser.go("/refund-requests").await;
    assert_eq!(organiser.violations().await, Vec::<String>::new());
    organiser.press("Refund £58.00").await;
    organiser.wait_for("The seats go on sale again").await;

    browser.go(&orders[0]).await;
    browser.css("#refunds .tag.good").await;
    browser.wait_for("Ask for your money back").await;
    assert!(browser.has("#paid").await, "the other ticket stays valid");
    browser.close().await;
    organiser.close().await;
}
