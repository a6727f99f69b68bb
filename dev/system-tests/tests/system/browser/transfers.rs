//! Giving a ticket to a friend and reselling it, with the taps counted from the front page.

use holdfast_cli::client::{Account, ApiRequest};
use serde_json::{Value, json};

use super::taps::{SCREENS, Taps};
use super::{Storefront, pay};
use crate::support::WAIT;
use crate::support::browser::Browser;

const PLAY: &str = "The Winter’s Tale";
const HOLDER: &str = "holder@shop.example";

impl Storefront {
    /// Buys the best seats of a show for an account, and waits for the capture. Returns the tickets with their codes.
    pub(super) async fn hold_paid(&self, show: &str, by: &Account, quantity: u32) -> Vec<Value> {
        let order =
            self.ask(ApiRequest::post(format!("/api{show}/orders"), json!({ "quantity": quantity })).by(by), 201).await;
        self.ask(ApiRequest::post("/api/payments", json!({ "orderId": order["id"], "token": "tok_visa" })).by(by), 201)
            .await;
        let path = format!("/api/orders/{}/tickets", order["id"].as_str().expect("an id"));
        let is_captured = |held: &Value| held[0].get("resalePriceMax").is_some();
        self.read_until(&path, by, is_captured).await.as_array().expect("tickets").clone()
    }

    async fn read_until(&self, path: &str, by: &Account, holds: impl Fn(&Value) -> bool) -> Value {
        let started = std::time::Instant::now();
        loop {
            let read = self.ask(ApiRequest::get(path).by(by), 200).await;
            if holds(&read) {
                return read;
            }
            assert!(started.elapsed() < WAIT, "{path} stays {read}");
            tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        }
    }

    /// Returns `valid`, or why the door rejects a ticket's code.
    async fn verdict(&self, ticket: &Value) -> String {
        let checked = self.ask(ApiRequest::post("/api/tickets/verify", json!({ "token": ticket["code"] })), 200).await;
        checked["reason"].as_str().unwrap_or("valid").into()
    }
}

/// Opens the holder's ticket, which takes two taps.
async fn at_the_ticket<'a>(holder: &'a Browser, then: &str) -> Taps<'a> {
    let mut taps = Taps::from_front_page(holder).await;
    taps.press("My tickets", "Upcoming").await;
    taps.tap("main .rows a", then).await;
    taps
}

async fn assert_accessible(browser: &Browser) {
    assert_eq!(browser.violations().await, [""; 0], "{}", browser.path().await);
}

/// Offers the holder's ticket, and returns the path of the link.
async fn get_a_link(holder: &Browser) -> String {
    let mut taps = at_the_ticket(holder, "Send to a friend").await;
    taps.press("Send to a friend", "When your friend accepts").await;
    assert_accessible(holder).await;
    taps.press("Get a link to share", "Your link is ready").await;
    taps.assert_at_most(4);
    let link = holder.run("return document.getElementById('link').value").await;
    format!("/transfers/{}", link.as_str().and_then(|link| link.split_once("/transfers/")).expect("a link").1)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_is_sent_taken_back_and_accepted_in_four_taps_each() {
    let shop = Storefront::open(1).await;
    let (play, account) = (shop.theatre(PLAY, "2031-02-14T19:30").await, shop.account(HOLDER).await);
    let (holder, friend) = (shop.signed_in(SCREENS[0], HOLDER).await, shop.visitor(SCREENS[0]).await);
    for screen in SCREENS {
        holder.pretend(screen).await;
        friend.pretend(screen).await;
        let ticket = shop.hold_paid(&play, &account, 1).await.remove(0);
        let cancelled = get_a_link(&holder).await;
        assert_accessible(&holder).await;
        let mut taps = at_the_ticket(&holder, "You have offered this ticket").await;
        taps.press("Take it back", "The transfer is cancelled").await;
        taps.assert_at_most(4);
        friend.go(&cancelled).await;
        friend.wait_for("This link was cancelled").await;

        let mut taps = Taps::from_page(&friend, &get_a_link(&holder).await).await;
        assert_accessible(&friend).await;
        assert_eq!(shop.verdict(&ticket).await, "valid");
        if !friend.says("You accept as").await {
            taps.fill("Your email", "friend@shop.example").await;
        }
        taps.press("Accept the ticket", "Sent to you").await;
        taps.assert_at_most(4);
        assert!(friend.has(".qr").await, "the friend sees a code");
        assert_eq!(shop.verdict(&ticket).await, "transferred");
    }
    holder.close().await;
    friend.close().await;
}

/// Lists the holder's ticket at the price that is filled in.
async fn resell(holder: &Browser) {
    let mut taps = at_the_ticket(holder, "Resell").await;
    taps.press("Resell", "The money comes back as a refund").await;
    assert_accessible(holder).await;
    taps.press("List for resale", "When it sells, £58.00 is refunded").await;
    taps.assert_at_most(4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_is_listed_and_withdrawn_in_four_taps_each_and_its_sale_refunds_the_reseller() {
    let shop = Storefront::open(1).await;
    let (play, account) = (shop.theatre(PLAY, "2031-02-14T19:30").await, shop.account(HOLDER).await);
    let ticket = shop.hold_paid(&play, &account, 1).await.remove(0);
    let browser = shop.signed_in(SCREENS[0], HOLDER).await;
    for screen in SCREENS {
        browser.pretend(screen).await;
        resell(&browser).await;
        assert_eq!(shop.verdict(&ticket).await, "listed");
        let mut taps = at_the_ticket(&browser, "Listed for resale at £58.00").await;
        taps.press("Withdraw the listing", "The listing is withdrawn").await;
        taps.assert_at_most(4);
        assert_eq!(shop.verdict(&ticket).await, "valid");
    }
    resell(&browser).await;
    browser.close().await;

    let buyer = shop.visitor(SCREENS[0]).await;
    let mut taps = Taps::from_page(&buyer, &play).await;
    assert_accessible(&buyer).await;
    // The driver does not scroll to an element that lies behind the bar at the bottom of the screen.
    buyer.run("document.getElementById('resale').scrollIntoView()").await;
    taps.press("Hold resale tickets", "Time left to pay").await;
    buyer.fill("Email", "second@shop.example").await;
    pay(&buyer, "tok_visa").await;
    buyer.css("#paid").await;
    let order = format!("/api/orders/{}", ticket["orderId"].as_str().expect("an id"));
    shop.read_until(&order, &account, |order| order["refunded"] == 58).await;
    assert_eq!(shop.verdict(&ticket).await, "resold");
    buyer.close().await;
}

/// Opens each page of a transfer and a resale, and lets `take` make its picture.
pub(super) async fn tour(shop: &Storefront, holder: &Browser, friend: &Browser, take: impl AsyncFn(&Browser, &str)) {
    let (play, account) = (shop.theatre("The Cherry Orchard", "2031-04-04T19:30").await, shop.account(HOLDER).await);
    let tickets = shop.hold_paid(&play, &account, 2).await;
    let page = |at: usize| format!("/my/tickets/{}", tickets[at]["ticketId"].as_str().expect("an id"));
    super::sign_in(holder, HOLDER).await;
    holder.go(&format!("{}/send", page(0))).await;
    take(holder, "transfer-form").await;
    holder.press("Get a link to share").await;
    holder.wait_for("Your link is ready").await;
    take(holder, "transfer-link").await;
    let link = holder.run("return new URL(document.getElementById('link').value).search").await;
    friend.go(&format!("/transfers/accept{}", link.as_str().expect("a query"))).await;
    take(friend, "transfer-accept").await;
    holder.go(&format!("{}/resell", page(1))).await;
    take(holder, "resale-form").await;
    holder.press("List for resale").await;
    holder.wait_for("Your ticket is listed").await;
    take(holder, "resale-listed").await;
    holder.go(&page(0)).await;
    take(holder, "ticket-offered").await;
    friend.go(&play).await;
    take(friend, "show-resale").await;
}
