//! Tests of refunds, resales and cancellations from after a backup, when exactly that backup is restored.

use serde_json::{Value, json};

use super::restores::PUBLIC_URL;
use super::trading::{Bought, accepted, rows};
use super::{Shop, until};

const PAYMENTS: &str = "/operator/payments";

impl Shop {
    /// Restores the backup, and starts a new payments service.
    pub async fn lose_all_since(&mut self, backup: &str) {
        self.deployment.payments[0].kill();
        self.restore(backup).await;
        self.pay_with(&PUBLIC_URL).await;
        let is_compared = async || self.operator_get("deployment").await["awaitsReconciliation"] == false;
        until("the charges are compared", is_compared).await;
    }

    /// Waits until a lost charge has this status, and returns it.
    async fn until_lost(&self, bought: &Bought, status: &str) -> Value {
        let mut found = None;
        until(&format!("{} is {status}", bought.intent), async || {
            let all = self.operator_get("lost-charges?state=all").await;
            found = rows(&all).iter().find(|it| it["intentId"] == bought.intent && it["status"] == status).cloned();
            found.is_some()
        })
        .await;
        found.expect("it was found")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restore_suspends_a_cancelled_show_and_follows_resales() {
    let mut shop = Shop::open().await;
    let (cancelled, other, one) = (shop.show().await, shop.show().await, json!({ "quantity": 1 }));
    let refunded = shop.buy_some(&cancelled, 1, "pm_card_visa").await;
    let waiting = shop.buy_some(&cancelled, 1, "pm_card_slowRefund").await;
    let (first_reseller, cheaper) = shop.buy_tickets(&other, one.clone(), "pm_card_visa").await;
    let (second_reseller, raced) = shop.buy_tickets(&other, one.clone(), "pm_card_visa").await;
    let (buyer, lock) = shop.lock_ticket(&shop.resell(&second_reseller, &raced.tickets[0], "40").await).await;
    let late = shop.buyer().await;
    let backup = shop.back_up().await;

    let bought = shop.pay_order(&buyer, &lock, "pm_card_visa").await;
    let (_, lost) = shop.buy_ticket(&shop.resell(&first_reseller, &cheaper.tickets[0], "33").await).await;
    let cancel = format!("/api/shows/{cancelled}/cancel");
    accepted(shop.post(&shop.people.seller, &cancel, json!({})).await);
    shop.until_refunds(&waiting, &[("pending", 4_000)]).await;
    shop.fail_last_refund(&waiting).await;
    let expected = [
        (&refunded, ("done", 4_000)),
        (&waiting, ("failed", 4_000)),
        (&cheaper, ("done", 3_300)),
        (&raced, ("done", 4_000)),
    ];
    for (order, refund) in expected {
        shop.until_refunds(order, &[refund]).await;
    }
    // The refunds can be read before the charges.
    shop.stripe.control("fault", &[("endpoint", "list"), ("wait", "1"), ("times", "3")]).await;
    shop.lose_all_since(&backup).await;

    for (order, refund) in expected {
        until("the refund is recovered", async || shop.order(order).await["refunds"][0]["status"] == refund.0).await;
        assert_eq!(shop.order(order).await["refunds"][0]["amountMinor"], refund.1);
    }
    until("the resale is complete", async || shop.check_code(&bought.codes[0]).await == "valid").await;
    assert_eq!((shop.paid_back(&bought).await, shop.paid_back(&raced).await), (0, 4_000));
    assert_eq!(shop.check_code(&cheaper.codes[0]).await, "refunded", "the reseller has their money");
    shop.until_lost(&lost, "open").await;

    let lock = shop.post(&late, &format!("/api/shows/{cancelled}/orders"), one).await;
    assert_eq!((lock.status, &lock.body["errors"][0]["code"]), (409, &json!("sale_suspended")));
    let problems = shop.operator_get("problems").await.to_string();
    assert!(problems.contains("lost_charges") && problems.contains("shows_suspended"), "{problems}");
    assert_eq!(shop.troubled().await, *std::slice::from_ref(&waiting.order));
    assert!(shop.page(PAYMENTS).await.contains(&format!("/sell/shows/{cancelled}/cancel")));
    shop.page(&format!("/sell/shows/{cancelled}/cancel")).await;
    accepted(shop.post(&shop.people.operator, &cancel, json!({})).await);
    assert_eq!(shop.operator_get("suspended-shows").await, json!([]));
    assert_eq!(rows(&shop.order(&refunded).await["refunds"]).len(), 1, "nobody is refunded twice");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_charge_is_listed_with_what_is_left_until_its_money_has_arrived() {
    let mut shop = Shop::open().await;
    let show = shop.show().await;
    let backup = shop.back_up().await;
    let (plain, pending) =
        (shop.buy_some(&show, 1, "pm_card_visa").await, shop.buy_some(&show, 1, "pm_card_slowRefund").await);
    let (half, disputed) =
        (shop.buy_some(&show, 2, "pm_card_visa").await, shop.buy_some(&show, 1, "pm_card_visa").await);
    shop.refund_part(&pending, json!({})).await;
    shop.refund_part(&half, json!({ "ticketIds": [half.tickets[0]] })).await;
    shop.until_refunds(&pending, &[("pending", 4_000)]).await;
    shop.until_refunds(&half, &[("done", 4_000)]).await;
    shop.stripe.control("dispute", &[("payment_intent", &disputed.intent), ("status", "lost")]).await;
    shop.lose_all_since(&backup).await;

    assert_eq!(shop.until_lost(&disputed, "refunded").await["dispute"], "lost");
    assert_eq!(shop.until_lost(&half, "open").await["left"], 40);
    assert!(shop.page(PAYMENTS).await.contains("<strong>€40.00</strong> of €80.00"));
    shop.operator_post(&format!("lost-charges/{}/keep", half.intent), json!({})).await;

    let refund = format!("lost-charges/{}/refund", plain.intent);
    shop.operator_post(&refund, json!({})).await;
    shop.until_lost(&plain, "refunded").await;
    shop.until_lost(&pending, "refunding").await;
    for order in [&plain, &pending] {
        shop.fail_last_refund(order).await;
        assert_eq!(shop.until_lost(order, "open").await["refundFailure"], "expired_or_canceled_card");
    }
    assert!(!shop.page(PAYMENTS).await.contains("All is well"));
    shop.operator_post(&refund, json!({})).await;
    shop.until_lost(&plain, "refunded").await;
    assert_eq!(shop.paid_back(&plain).await, 4_000);
    shop.press(PAYMENTS, &format!("{}/paid", pending.intent)).await;
    assert!(shop.page(PAYMENTS).await.contains("All is well"));
    assert_eq!(shop.balance().await, [20_000, 4_000, 16_000, 0]);
}
