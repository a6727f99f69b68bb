//! The order's page while its buyer pays, and after the money went back.

use std::sync::Arc;

use holdfast_ledger::command::Command;
use holdfast_services::payments::provider::PaymentProvider;
use holdfast_services::payments::sandbox::Sandbox;
use serde_json::json;
use tokio::time::Instant;

use super::world::{World, usual};

const BANK: &str = "https://bank.example";

#[tokio::test]
async fn a_declined_buyer_keeps_the_ticket_for_another_card() {
    let world = World::new(usual()).await;
    world.start(Arc::new(Sandbox::default()));
    let (mut buyer, order) = world.order().await;
    let patient = buyer.patient(&world);
    for left in ["2 more attempts", "one more attempt"] {
        let page = patient.pay_on_page(&order, "tok_chargeDeclinedInsufficientFunds").await;
        assert_eq!(page.status, 402);
        page.has("The payment was declined")
            .has("not enough money")
            .has(left)
            .has("Time left to pay")
            .has("id=\"pay\"");
        assert_eq!(buyer.order_status(&order).await, "created");
    }
    let page = patient.pay_on_page(&order, "tok_visa").await;
    assert_eq!((page.status, page.location), (303, format!("/orders/{order}")));
    patient.open(&format!("/orders/{order}")).await.has("The ticket is yours").has_not("declined");
}

#[tokio::test]
async fn the_last_declined_card_ends_the_order() {
    let world = World::new(usual()).await;
    world.start(Arc::new(Sandbox::default()));
    let (mut buyer, order) = world.order().await;
    let patient = buyer.patient(&world);
    for _ in 0..3 {
        assert_eq!(patient.pay_on_page(&order, "tok_chargeDeclined").await.status, 402);
    }
    assert_eq!(buyer.order_status(&order).await, "cancelled");
    patient.open(&format!("/orders/{order}")).await.has("The payment was declined").has_not("id=\"pay\"");
}

#[tokio::test]
async fn the_card_form_has_the_price_in_stripes_units() {
    let world = World::new(usual()).await;
    for (price, currency, units) in
        [("20", "USD", 2_000), ("5000", "ISK", 500_000), ("4500", "MGA", 4_500), ("5.12", "KWD", 5_120)]
    {
        let (mut seller, mut buyer) = (world.person().await, world.person().await);
        let ticket = json!({ "title": "Seat", "price": price, "currency": currency });
        let ticket = seller.send("POST", "/api/tickets", Some(ticket)).await.is(201).id();
        let order = buyer.send("POST", "/api/orders", Some(json!({ "ticketId": ticket }))).await.is(201).id();
        let page = buyer.with_card_form(&world).open(&format!("/orders/{order}")).await;
        page.has(&format!("data-amount=\"{units}\" data-currency=\"{}\"", currency.to_lowercase()));
    }
}

#[tokio::test]
async fn the_page_leads_to_the_bank_as_soon_as_it_asks() {
    let world = World::new(usual()).await;
    world.start(Arc::new(Sandbox::at(BANK)));
    let (buyer, order) = world.order().await;
    let patient = buyer.patient(&world);
    let started = Instant::now();
    let page = patient.pay_on_page(&order, "tok_3ds").await;
    assert!(started.elapsed() < holdfast_api::Settings::default().payment_wait / 2, "{:?}", started.elapsed());
    assert_eq!((page.status, page.location), (303, format!("/orders/{order}?to=bank")));
    let to_bank = format!("content=\"0; url={BANK}/sandbox/bank/");
    patient.open(&format!("/orders/{order}?to=bank")).await.has(&to_bank);
    // The buyer returns from 3-D Secure while the provider's result is still pending.
    let path = format!("/orders/{order}?payment_intent=pi_1&redirect_status=succeeded");
    patient.open(&path).await.has("Waiting for your bank</h2>").has_not(BANK);
}

#[tokio::test]
async fn refunds_show_on_the_order_and_in_the_list() {
    let world = World::new(usual()).await;
    let provider = Arc::new(Sandbox::default());
    world.start(provider.clone());
    let (mut buyer, order, payment) = world.paid_with("tok_visa").await;
    buyer.settled(&payment, "captured").await;
    let id = payment.parse().unwrap();
    provider.give_back(&provider.charges()[0].intent_id, Some(500)).unwrap();
    world.as_system(Command::RecordExternalRefund { payment: id, amount_refunded_minor: 500 }).await;
    let path = format!("/orders/{order}");
    buyer.open(&path).await.has("The ticket is yours").has("<dt>Refunded</dt><dd>$5.00</dd>");
    buyer.open("/orders").await.has("Partly refunded").has("$5.00 refunded");
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await["refunded"], 5);

    world.as_system(Command::RequestRefund { order: order.parse().unwrap() }).await;
    buyer.settled(&payment, "refunded").await;
    buyer.open(&path).await.has("<h2>Refunded</h2>").has("no longer yours").has_not("The ticket is yours");
    buyer.open("/orders").await.has("<span class=\"tag off\">Refunded</span>");
    assert_eq!(provider.list(None).await.unwrap()[0].refunded_minor, 2_000);
}
