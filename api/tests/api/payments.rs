//! Rows P1 to P8 of `api/tests/COMPATIBILITY.md`: payments, declines, retries, and money that arrives too late.

use std::time::Duration;

use holdfast_api::Settings;
use holdfast_ledger::entities::Policy;
use holdfast_ledger::entities::ShopSetting::{CorsOrigins, PublicUrl};
use holdfast_services::payments::provider::ChargeStatus;
use holdfast_services::payments::sandbox::ChargeLine;
use holdfast_testkit::client::{Client, NO_SUCH_ID, TestResponse, a_ticket_and_a_buyer};
use holdfast_testkit::clock;
use holdfast_testkit::network::SHARED_URL;
use holdfast_testkit::world::short_locks;
use holdfast_testkit::world::{World, settings, with_flags};
use serde_json::{Value, json};

fn nobody() -> Client {
    Client::anonymous(SHARED_URL)
}

/// Returns the provider's records of an order.
fn charges(world: &World, order: &str) -> Vec<ChargeLine> {
    world.sandbox.charges().into_iter().filter(|charge| charge.intent_id.contains(order)).collect()
}

/// Waits until the payment has this status.
async fn settled(buyer: &mut Client, payment: &str, status: &str) -> TestResponse {
    buyer.until(&format!("/api/payments/{payment}"), |response| response.body["status"] == status).await
}

#[tokio::test(start_paused = true)]
async fn p1_paying_needs_somebody_signed_in() {
    nobody().pay(NO_SUCH_ID, "tok_visa").await.fails(401, "Not authorized", None);
}

#[tokio::test(start_paused = true)]
async fn p2_paying_without_token_or_order_is_400() {
    let mut buyer = Client::new().await;
    buyer.pay(NO_SUCH_ID, "").await.fails(400, "Invalid value", Some("token"));
    buyer.pay("", "tok_visa").await.fails(400, "Invalid value", Some("orderId"));
    let both = buyer.post("/api/payments", json!({})).await.is(400);
    assert_eq!(both.body["errors"].as_array().unwrap().len(), 2);
    buyer.pay("not-an-id", "tok_visa").await.fails(400, "Invalid value", Some("orderId"));
    buyer.pay(NO_SUCH_ID, "no token").await.fails(400, "Invalid value", Some("token"));
}

#[tokio::test(start_paused = true)]
async fn p3_paying_an_unknown_order_is_404() {
    Client::new().await.pay(NO_SUCH_ID, "tok_visa").await.fails(404, "Not Found", None);
}

#[tokio::test(start_paused = true)]
async fn p4_paying_somebody_elses_order_is_401() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let response = Client::new().await.pay(&order, "tok_visa").await;
    assert_eq!(response.fails(401, "Not authorized", None).code(), "not_owner");
    assert!(charges(World::shared().await, &order).is_empty());
}

#[tokio::test(start_paused = true)]
async fn p5_paying_a_cancelled_order_is_400() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.delete(&format!("/api/orders/{order}")).await.is(204);
    let response = buyer.pay(&order, "tok_visa").await;
    assert_eq!(response.fails(400, "Cannot pay for an cancelled order", None).code(), "order_cancelled");
    assert!(charges(World::shared().await, &order).is_empty());
}

#[tokio::test(start_paused = true)]
async fn p6_paying_returns_201_and_charges_the_locked_price_in_whole_cents() {
    let world = World::shared().await;
    // 19.99 * 100 is not a whole number in floating point (row D11).
    let ticket = Client::new().await.ticket("19.99").await;
    let mut buyer = Client::new().await;
    let order = buyer.order(&ticket).await;
    let paid = buyer.pay(&order, "tok_visa").await.is(201);
    assert_eq!((&paid.body["orderId"], &paid.body["orderStatus"]), (&json!(order), &json!("complete")));
    assert_eq!(paid.body["amountMinor"], json!(1999));
    assert!(!paid.text.contains("tok_visa"), "a token is never shown");
    settled(&mut buyer, &paid.id(), "captured").await;
    let charges = charges(world, &order);
    assert_eq!(charges.len(), 1);
    assert_eq!((charges[0].amount_minor, charges[0].standing), (1999, ChargeStatus::Captured));
    let sold = nobody().get(&format!("/api/tickets/{ticket}")).await;
    assert_eq!((&sold.body["status"], &sold.body["orderId"]), (&json!("sold"), &json!(order)));
}

#[tokio::test(start_paused = true)]
async fn p6_a_declined_payment_is_402_and_frees_the_ticket() {
    for (token, code) in [
        ("tok_chargeDeclined", "generic_decline"),
        ("pm_card_chargeDeclined", "generic_decline"),
        ("tok_chargeDeclinedInsufficientFunds", "insufficient_funds"),
        ("tok_nonsense", "resource_missing"),
    ] {
        let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
        let order = buyer.order(&ticket).await;
        let response = buyer.pay(&order, token).await.is(402);
        assert_eq!((response.code(), &response.body["declineCode"]), ("payment_declined", &json!(code)));
        let shown = buyer.get(&format!("/api/orders/{order}")).await.is(200);
        assert_eq!((&shown.body["status"], &shown.body["reason"]), (&json!("cancelled"), &json!("payment_failed")));
        Client::new().await.order(&ticket).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_declined_buyer_keeps_the_ticket_while_attempts_remain() {
    let world = World::new(Policy { payment_attempts_max: 2, ..Policy::default() }).await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    let declined = buyer.pay(&order, "tok_chargeDeclined").await.is(402);
    assert_eq!(declined.body["attemptsLeft"], 1, "{declined:?}");
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.is(200).body["status"], "created");
    let other = Client::signed_up(&world.url).await.post("/api/orders", json!({"ticketId": ticket})).await.is(400);
    assert_eq!(other.code(), "ticket_reserved");
    assert_eq!(buyer.pay(&order, "tok_visa").await.is(201).body["orderStatus"], "complete");
}

#[tokio::test(start_paused = true)]
async fn one_wrong_digit_does_not_give_the_ticket_to_the_line() {
    let world = World::new(Policy { payment_attempts_max: 3, ..Policy::default() }).await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    let (mut next, line) = (Client::signed_up(&world.url).await, format!("/api/tickets/{ticket}/line"));
    next.post(&line, json!({})).await.is(201);
    let declined = buyer.pay(&order, "tok_chargeDeclinedIncorrectCvc").await.is(402);
    assert_eq!((&declined.body["declineCode"], &declined.body["attemptsLeft"]), (&json!("incorrect_cvc"), &json!(2)));
    assert_eq!(next.get(&line).await.is(200).body["status"], "waiting");
    assert_eq!(buyer.pay(&order, "tok_visa").await.is(201).body["orderStatus"], "complete");
}

#[tokio::test(start_paused = true)]
async fn p6_a_slow_bank_is_202_with_location_and_then_complete() {
    let world = World::shared().await;
    let impatient = world.with(Settings { payment_wait: Duration::from_millis(100), ..settings() });
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&impatient).await;
    let order = buyer.order(&ticket).await;
    let pending = buyer.pay(&order, "tok_slow_1000").await.is(202);
    assert_eq!(pending.header("location"), format!("/api/payments/{}", pending.id()));
    assert!(pending.header("retry-after").parse::<u64>().unwrap() > 0);
    assert_eq!(
        (&pending.body["status"], &pending.body["orderStatus"]),
        (&json!("requested"), &json!("awaiting:payment"))
    );
    // Meanwhile the order can neither be given up (row R5) nor paid twice.
    let mut keyed = buyer.with("idempotency-key", "give-up");
    let response = keyed.delete(&format!("/api/orders/{order}")).await.is(409);
    assert_eq!((response.code(), response.header("retry-after")), ("payment_in_progress", "2"));
    assert_eq!(buyer.pay(&order, "tok_visa").await.is(202).id(), pending.id());
    settled(&mut buyer, &pending.id(), "captured").await;
    assert_eq!(buyer.pay(&order, "tok_visa").await.is(201).id(), pending.id());
    assert_eq!(charges(world, &order).len(), 1);
    // A transient rejection is not stored under its idempotency key.
    let later = keyed.delete(&format!("/api/orders/{order}")).await.is(409);
    assert_eq!((later.code(), later.header("idempotency-replayed")), ("order_complete", ""));
}

#[tokio::test(start_paused = true)]
async fn p6_a_capture_that_fails_leaves_the_order_complete_for_an_operator() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let paid = buyer.pay(&order, "tok_captureFails").await.is(201);
    let failed = settled(&mut buyer, &paid.id(), "capture_failed").await;
    assert_eq!((&failed.body["orderStatus"], &failed.body["failure"]), (&json!("complete"), &json!("capture_failed")));
}

#[tokio::test(start_paused = true)]
async fn p6_card_numbers_are_rejected_at_the_door() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let named = buyer.with("x-request-id", "4242424242424242").get("/api/orders").await.is(200);
    assert_ne!(named.header("x-request-id"), "4242424242424242");
    for card in ["4242424242424242", "4242 4242 4242 4242", "378282246310005"] {
        let response = buyer.pay(&order, card).await.is(400);
        assert_eq!(response.code(), "raw_card_number");
        assert!(!response.text.contains(card), "a card number is not even repeated");
    }
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.body["status"], "created");
}

#[tokio::test(start_paused = true)]
async fn a_payment_is_shown_to_its_buyer_only() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    let payment = buyer.pay(&order, "pm_card_visa").await.is(201).id();
    let path = format!("/api/payments/{payment}");
    assert_eq!(buyer.get(&path).await.is(200).id(), payment);
    Client::new().await.get(&path).await.is(401);
    nobody().get(&path).await.is(401);
    buyer.get(&format!("/api/payments/{NO_SUCH_ID}")).await.is(404);
    buyer.get("/api/payments/x").await.is(400);
}

#[tokio::test(start_paused = true)]
async fn d2_paying_twice_is_one_payment_and_one_charge() {
    let world = World::shared().await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    let first = buyer.pay(&order, "tok_visa").await.is(201);
    let again = buyer.pay(&order, "tok_mastercard").await.is(201);
    assert_eq!(first.id(), again.id());
    settled(&mut buyer, &first.id(), "captured").await;
    let lines = charges(world, &order);
    assert_eq!((lines.len(), lines[0].standing), (1, ChargeStatus::Captured));
}

#[tokio::test(start_paused = true)]
async fn d2_payments_at_once_are_one_charge() {
    let world = World::shared().await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    let pays = (0..8).map(|_| {
        let (mut buyer, order) = (buyer.clone(), order.clone());
        async move { buyer.pay(&order, "tok_slow_50").await.is(201).id() }
    });
    let ids = futures_util::future::join_all(pays).await;
    assert!(ids.iter().all(|id| *id == ids[0]), "{ids:?}");
    assert_eq!(charges(world, &order).len(), 1);
}

#[tokio::test(start_paused = true)]
async fn d2_two_workers_at_once_charge_once() {
    let world = World::shared().await;
    let second = tokio::spawn(holdfast_testkit::world::carry_payments(world.app(), world.sandbox.clone()));
    for token in ["tok_visa", "tok_slow_100", "tok_slow_20", "tok_mastercard"] {
        let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
        let order = buyer.order(&ticket).await;
        let payment = buyer.pay(&order, token).await.is(201).id();
        settled(&mut buyer, &payment, "captured").await;
        let lines = charges(world, &order);
        assert_eq!((lines.len(), lines[0].standing), (1, ChargeStatus::Captured));
        assert_eq!(lines[0].amount_minor, 2000);
    }
    second.abort();
}

#[tokio::test(start_paused = true)]
async fn d3_money_that_comes_after_the_seat_was_sold_is_voided() {
    let world = &World::new(short_locks(Policy::default(), 200)).await;
    let (ticket, mut late) = a_ticket_and_a_buyer(&world.url).await;
    let lost = late.order(&ticket).await;
    let waiting = {
        let (mut late, lost) = (late.clone(), lost.clone());
        tokio::spawn(async move { late.pay(&lost, "tok_slow_6000").await })
    };
    late.until(&format!("/api/orders/{lost}"), |response| response.body["status"] == "cancelled").await;
    let mut quick = Client::signed_up(&world.url).await;
    let won = quick.order(&ticket).await;
    quick.pay(&won, "tok_visa").await.is(201);
    let response = waiting.await.unwrap().is(409);
    assert_eq!(response.code(), "order_expired");
    let payment = response.body["paymentId"].as_str().unwrap().to_string();
    settled(&mut late, &payment, "voided").await;
    assert_eq!(charges(world, &lost)[0].standing, ChargeStatus::Voided);
    let sold = quick.get(&format!("/api/tickets/{ticket}")).await;
    assert_eq!(sold.body["orderId"], json!(won));
    assert_eq!(late.get(&format!("/api/orders/{lost}")).await.body["status"], "cancelled");
}

#[tokio::test(start_paused = true)]
async fn r1_money_that_comes_late_completes_where_the_seat_is_still_free() {
    let world = &World::new(short_locks(Policy::default(), 200)).await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_slow_3500").await.is(201);
    let history = buyer.get(&format!("/api/orders/{order}/history")).await.is(200).body;
    let events: Vec<_> = history.as_array().unwrap().iter().map(|change| change["event"].as_str().unwrap()).collect();
    assert!(events.contains(&"order:cancelled") && events.contains(&"order:reinstated"), "{events:?}");
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.body["status"], "complete");
}

#[tokio::test(start_paused = true)]
async fn d4_paying_after_the_lock_ran_out_is_rejected_and_nothing_is_charged() {
    let world = World::shared().await;
    let (ticket, mut buyer) = a_ticket_and_a_buyer(&world.url).await;
    let order = buyer.order(&ticket).await;
    clock::advance(clock::LOCK).await;
    let response = buyer.pay(&order, "tok_visa").await;
    assert_eq!(response.fails(400, "Cannot pay for an cancelled order", None).code(), "order_expired");
    assert!(charges(world, &order).is_empty());
}

#[tokio::test(start_paused = true)]
async fn d5_a_paid_order_cannot_be_cancelled() {
    let (ticket, mut buyer) = a_ticket_and_a_buyer(SHARED_URL).await;
    let order = buyer.order(&ticket).await;
    buyer.pay(&order, "tok_visa").await.is(201);
    assert_eq!(buyer.delete(&format!("/api/orders/{order}")).await.is(409).code(), "order_complete");
    assert_eq!(buyer.get(&format!("/api/orders/{order}")).await.body["status"], "complete");
}

#[tokio::test(start_paused = true)]
async fn a_return_url_has_an_allowed_origin_and_reaches_the_provider() {
    let world = World::fresh().await;
    let origins = "capacitor://localhost,https://shop.example";
    let url = world.with(with_flags([(CorsOrigins, origins), (PublicUrl, "http://tickets.example:8080")]));
    let pay = async |return_url: &Value| {
        let (ticket, mut buyer) = a_ticket_and_a_buyer(&url).await;
        let order = buyer.order(&ticket).await;
        buyer.post("/api/payments", json!({"orderId": order, "token": "tok_visa", "returnUrl": return_url})).await
    };
    let longest = format!("{:a<2000}", "https://shop.example/");
    let allowed = ["HTTPS://Shop.example:443", "https://shop.example?a=1#/b", "capacitor://localhost/thanks"];
    for allowed in allowed.into_iter().chain(["http://tickets.example:8080/thanks", &longest]) {
        let order = pay(&json!(allowed)).await.is(201).body["orderId"].clone();
        let charge = &charges(&world, order.as_str().unwrap())[0];
        assert_eq!(world.sandbox.return_url(&charge.intent_id).as_deref(), Some(allowed));
    }
    let others = json!([
        "https://other.example/",
        "http://shop.example/",
        "https://shop.example:8443/",
        "http://tickets.example/",
        "https://shop.example.other.example/",
        "https://shop.example@other.example/",
        "https://a@shop.example/",
        "https://shop.example\\@other.example/",
        "https://shop.example/\\other.example",
        "myapp://localhost/",
        "https://other.example#https://shop.example/",
        "https://other.example/?https://shop.example/",
        "//shop.example/",
        "/thanks",
        " https://shop.example/",
        "https://shop.example/a\r\nb",
        "https://shop.example/ö",
        "javascript://shop.example/",
        format!("{longest}a"),
        "",
        7,
    ]);
    for other in others.as_array().unwrap() {
        let response = pay(other).await;
        assert_eq!((response.status, &response.body["errors"][0]["field"]), (400, &json!("returnUrl")), "{other}");
    }
}
