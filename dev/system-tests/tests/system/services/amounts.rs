//! Tests of prices on the buyer's statement, in the currencies whose units Stripe counts differently.

use serde_json::json;

use super::Shop;

#[tokio::test(flavor = "multi_thread")]
async fn buyers_are_charged_the_price_in_every_special_currency() {
    let shop = Shop::open().await;
    for (price, currency, charged) in [
        ("5000", "ISK", "5,000.00 ISK"),
        ("4500", "MGA", "4,500 MGA"),
        ("5.12", "KWD", "5.120 KWD"),
        ("700", "JPY", "700 JPY"),
    ] {
        let locked = shop.lock(price, currency).await;
        assert_eq!(locked.pay("pm_card_visa").await.expect("a response").status, 201, "{currency}");
        locked.settled("captured").await;
        assert_eq!(shop.charges(&locked.order).await, [("succeeded".to_string(), charged.to_string())]);
    }
    let (is_clean, report) = shop.reconcile().await;
    assert!(is_clean, "{report}");
    assert_eq!((&report["captured"], &report["capturedMinor"]["ISK"]), (&json!(4), &json!(5_000)));
}

/// Stripe's limits go by the currency of the account as well, so a price may pass the check of the sale.
#[tokio::test(flavor = "multi_thread")]
async fn a_price_that_stripe_does_not_charge_uses_no_attempt() {
    let shop = Shop::open().await;
    shop.stripe.control("exchange-rate", &[("rate", "0.9")]).await;
    let locked = shop.lock("0.50", "USD").await;
    locked.pay("pm_card_visa");
    let rejected = shop.payment_until(&locked, "refused", |payment| payment["fault"].is_string()).await;
    assert_eq!((&rejected["fault"], &rejected["status"]), (&json!("amount_too_small"), &json!("requested")));
    assert_eq!(shop.troubled().await, *std::slice::from_ref(&locked.order));
    shop.stripe.control("exchange-rate", &[("rate", "1.1")]).await;
    locked.settled("captured").await;
    assert_eq!(locked.payment().await["attempt"], 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn prices_that_stripe_rejects_are_not_put_on_sale() {
    let shop = Shop::open().await;
    for (price, currency, reason) in [
        ("0.20", "USD", "Cards are charged 0.50 USD or more"),
        ("5.125", "KWD", "Cards are charged in steps of 0.010 KWD"),
        ("10.50", "MGA", "Cards are charged in steps of 1.00 MGA"),
        ("10", "VES", "Cards cannot be charged in VES"),
        ("5000", "UGX", "Cards cannot be charged in UGX"),
    ] {
        let ticket = json!({ "title": "Seat", "price": price, "currency": currency });
        let reply = shop.people.sell(ticket).await;
        assert_eq!((reply.status, reply.body["errors"][0]["message"].as_str()), (400, Some(reason)), "{reply:?}");
    }
}
