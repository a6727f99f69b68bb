//! The order's page while its buyer pays, and after the money went back.

use std::sync::Arc;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::ShopSetting;
use holdfast_ledger::entities::{Fence, LostChargeStatus, PaymentMethod, Policy};
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::version::Versions;
use holdfast_services::payments::provider::PaymentProvider;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_testkit::client::Client;
use holdfast_testkit::node;
use holdfast_testkit::world::{World, app, carry_payments, settings, short_locks, with_flags};
use holdfast_testkit::{network, read_until};
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::browser::{Browser, Page};

const ISSUER: &str = "https://bank.example";

/// A buyer who has locked one ticket.
struct Checkout {
    browser: Browser,
    /// The path of the order's page.
    order: String,
}

impl Checkout {
    async fn at(url: &str, price: &str, currency: &str) -> Checkout {
        let ticket = json!({"title": "Seat", "price": price, "currency": currency});
        let ticket = Client::signed_up(url).await.post("/api/tickets", ticket).await.is(201).id();
        let (browser, _) = Browser::signed_up_at(url).await;
        Checkout { order: browser.hold(&format!("/tickets/{ticket}"), "buy").await, browser }
    }

    async fn pay(&self, token: &str) -> Page {
        self.browser.submit(&self.order, &format!("{}/pay", self.order), &[("token", token)]).await
    }

    async fn page(&self, query: &str) -> Page {
        self.browser.get(&format!("{}{query}", self.order)).await.is(200)
    }

    /// Waits until the order's payment has this status, and returns its id.
    async fn payment(&self, status: &str) -> PaymentId {
        let read = async |path: String| self.browser.get(&path).await.is(200).html.parse::<Value>().unwrap();
        let id = read(format!("/api{}", self.order)).await["paymentId"].as_str().unwrap().parse().unwrap();
        read_until(status, async || read(format!("/api/payments/{id}")).await, |it| it["status"] == status).await;
        id
    }
}

#[tokio::test(start_paused = true)]
async fn a_declined_buyer_is_told_the_attempts_that_are_left() {
    let world = World::new(Policy { payment_attempts_max: 3, ..Policy::default() }).await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    for left in ["2 more attempts", "one more attempt"] {
        let page = checkout.pay("tok_chargeDeclinedInsufficientFunds").await.is(402);
        page.has("The payment was declined")
            .has("not enough money")
            .has(left)
            .has("Time left to pay")
            .has("id=\"pay\"");
    }
    assert_eq!(checkout.pay("tok_visa").await.is(303).location, checkout.order);
    checkout.page("").await.has("The ticket is yours").has_not("declined");
}

#[tokio::test(start_paused = true)]
async fn the_card_form_has_the_price_in_stripes_units() {
    let url = World::shared().await.with(with_flags([(ShopSetting::PublishableKey, "pk_test_1")]));
    for (price, currency, units) in
        [("20", "USD", 2_000), ("5000", "ISK", 500_000), ("4500", "MGA", 4_500), ("5.12", "KWD", 5_120)]
    {
        let page = Checkout::at(&url, price, currency).await.page("").await;
        page.has(&format!("data-amount=\"{units}\" data-currency=\"{}\"", currency.to_lowercase()));
    }
}

#[tokio::test(start_paused = true)]
async fn the_page_leads_to_the_issuer_as_soon_as_it_asks() {
    let app = app(&node::start(node::options(Versions::SHIPPED.max)).await, settings());
    tokio::spawn(carry_payments(app.clone(), Arc::new(Sandbox::at(ISSUER))));
    let checkout = Checkout::at(&network::serve(app), "20", "USD").await;
    let started = Instant::now();
    assert_eq!(checkout.pay("tok_3ds").await.is(303).location, format!("{}?to=bank", checkout.order));
    assert!(started.elapsed() < settings().payment_wait / 2, "{:?}", started.elapsed());
    checkout.page("?to=bank").await.has(&format!("content=\"0; url={ISSUER}/sandbox/bank/"));
    // The buyer returns from 3-D Secure while the provider's result is still pending.
    let payment = checkout.browser.get(&format!("/api/payments/{}", checkout.payment("requested").await)).await;
    let returned = format!("?payment_intent={}&redirect_status=succeeded", payment.after("\"intentId\":\""));
    checkout.page(&returned).await.has("Waiting for your bank</h2>").has_not(ISSUER);
    // They give that attempt up. The URL stays, and must not hide the next one's link.
    checkout.browser.submit(&checkout.order, &format!("{}/another-way", checkout.order), &[]).await.is(303);
    checkout.payment("voided").await;
    checkout.pay("tok_bank").await.is(303);
    checkout.page(&returned).await.has(&format!("id=\"bank-page\" href=\"{ISSUER}"));
}

#[tokio::test(start_paused = true)]
async fn an_open_attempt_and_late_money_are_not_called_nothing() {
    let world = World::new(Policy::default()).await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    let ticket = checkout.browser.get(&format!("/api{}", checkout.order)).await.after("\"tickets\":[{\"id\":\"");
    checkout.pay("tok_bank_60000").await.is(303);
    let order = checkout.order.trim_start_matches("/orders/").parse().unwrap();
    world.as_system(Command::ReleaseLock { order }).await;
    checkout.page("").await.has("Your payment is still open").has_not("Nothing was charged");
    Client::signed_up(&world.url).await.order(&ticket).await;
    tokio::time::sleep(std::time::Duration::from_secs(60)).await;
    checkout.payment("refunded").await;
    checkout.page("").await.has("Your payment came too late").has("$20.00 went back").has_not("Nothing was charged");
}

#[tokio::test(start_paused = true)]
async fn a_payment_that_a_restore_has_lost_is_not_called_nothing() {
    let world = World::new(Policy::default()).await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    let order = checkout.order.trim_start_matches("/orders/").parse().unwrap();
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    world.as_system(Command::ReleaseLock { order }).await;
    checkout.page("").await.has("Nothing was charged");
    world.as_system(in_transit(order)).await;
    checkout.page("").await.has("Your payment is still open").has_not("Nothing was charged");
    world.as_system(lost_charge(order)).await;
    checkout.page("").await.has("Your payment came too late").has("$20.00 goes back");
    world.as_system(Command::SettleLostCharge { intent_id: "pi_1".into(), status: LostChargeStatus::Refunded }).await;
    checkout.page("").await.has("$20.00 went back").has_not("Nothing was charged");
}

fn in_transit(order: OrderId) -> Command {
    let found = Some((order, 2_000, Currency::USD));
    Command::RecordChargeInTransit { intent_id: "pi_1".into(), found, tagged: Default::default() }
}

fn lost_charge(order: OrderId) -> Command {
    Command::RecordLostCharge { intent_id: "pi_1".into(), order, amount_minor: 2_000, currency: Currency::USD }
}

#[tokio::test(start_paused = true)]
async fn a_buyer_whose_payment_a_restore_has_lost_is_warned_before_they_pay_again() {
    let world = World::new(Policy::default()).await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    let order = checkout.order.trim_start_matches("/orders/").parse().unwrap();
    world.as_system(Command::RaiseLineage { lineage: 1 }).await;
    checkout.page("").await.has_not("need not pay again");
    world.as_system(in_transit(order)).await;
    checkout.page("").await.has("need not pay again").has("id=\"pay\"");
}

#[tokio::test(start_paused = true)]
async fn a_sold_order_names_the_refund_of_a_payment_that_a_restore_has_lost() {
    let world = World::new(Policy::default()).await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    checkout.pay("tok_visa").await.is(303);
    checkout.payment("captured").await;
    world.as_system(lost_charge(checkout.order.trim_start_matches("/orders/").parse().unwrap())).await;
    checkout.page("").await.has("An earlier payment could not complete this order").has_not("id=\"refund\"");
}

#[tokio::test(start_paused = true)]
async fn a_second_checkout_links_to_the_payment_that_is_still_open() {
    let world = World::new(short_locks(Policy::default(), 0)).await;
    let first = Checkout::at(&world.url, "20", "USD").await;
    let ticket = first.browser.get(&format!("/api{}", first.order)).await.after("\"tickets\":[{\"id\":\"");
    first.page("").await.has_not("both orders may complete");
    first.pay("tok_bank_60000").await;
    tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    let second = first.browser.hold(&format!("/tickets/{ticket}"), "buy").await;
    first.browser.get(&second).await.has("both orders may complete").has(&format!("href=\"{}\"", first.order));
}

#[tokio::test(start_paused = true)]
async fn a_payable_order_names_its_refunded_payment() {
    let world = World::new(Policy { payment_attempts_max: 3, ..Policy::default() }).await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    checkout.pay("tok_bank_30000").await;
    let payment = checkout.payment("requested").await;
    // The service gives an attempt up like this, just before the bank pays.
    let given_up = Command::RecordAuthorized { payment, fence: Fence { index: 0, ordinal: 0 } };
    node::as_system(&world.node, given_up).await.unwrap_err();
    tokio::time::sleep(std::time::Duration::from_secs(30)).await;
    checkout.payment("refunded").await;
    checkout.page("").await.has("could not complete this order").has("$20.00 went back").has("id=\"pay\"");
}

#[tokio::test(start_paused = true)]
async fn a_buyer_who_cancels_at_their_bank_reads_that() {
    let world = World::new(Policy { payment_attempts_max: 3, ..Policy::default() }).await;
    let methods = Some(vec![PaymentMethod::Card, PaymentMethod::Ideal]);
    world.as_system(Command::SetPaymentMethods { methods, days_ahead_max: None, tagged: Default::default() }).await;
    let checkout = Checkout::at(&world.url, "20", "EUR").await;
    checkout.pay("tok_bank").await;
    let payment = checkout.payment("requested").await;
    world.as_system(Command::RecordDeclined { payment, failure: "payment_method_customer_decline".into() }).await;
    checkout.page("").await.has("You cancelled the payment at your bank").has("that money comes back");
}

#[tokio::test(start_paused = true)]
async fn an_authorisation_that_ended_before_the_capture_has_lapsed() {
    let world = World::shared().await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    checkout.pay("tok_captureFails").await;
    let payment = checkout.payment("capture_failed").await;
    world.sandbox.void("", &world.sandbox.charges()[0].intent_id).await.unwrap();
    world.as_system(Command::RetryCapture { payment }).await;
    checkout.payment("voided").await;
    checkout.page("").await.has("The payment has lapsed").has("Nothing was charged");
}

#[tokio::test(start_paused = true)]
async fn refunds_show_on_the_order_and_in_the_list() {
    let world = World::shared().await;
    let checkout = Checkout::at(&world.url, "20", "USD").await;
    checkout.pay("tok_visa").await.is(303);
    let payment = checkout.payment("captured").await;
    world.sandbox.give_back(&world.sandbox.charges()[0].intent_id, Some(500)).unwrap();
    world.as_system(Command::RecordExternalRefund { payment, amount_refunded_minor: 500 }).await;
    checkout.page("").await.has("The ticket is yours").has("<dt>Refunded</dt><dd>$5.00</dd>");
    checkout.browser.get("/orders").await.has("Partly refunded").has("$5.00 refunded");

    world.refund(checkout.order.trim_start_matches("/orders/")).await;
    checkout.payment("refunded").await;
    checkout.page("").await.has("<h2>Refunded</h2>").has("no longer yours").has_not("The ticket is yours");
    checkout.browser.get("/orders").await.has("<span class=\"tag off\">Refunded</span>");
    assert_eq!(world.sandbox.list(None).await.unwrap()[0].refunded_minor, 2_000);
}

#[tokio::test(start_paused = true)]
async fn a_node_without_payments_offers_no_cards() {
    let url = World::fresh().await.with(holdfast_api::Settings { takes_payments: false, ..settings() });
    let checkout = Checkout::at(&url, "20", "USD").await;
    let page = checkout.browser.get(&checkout.order).await.is(200);
    page.has("This shop takes no payments here").has("id=\"cancel\"").has_not("tok_visa").has_not("id=\"pay\"");
}
