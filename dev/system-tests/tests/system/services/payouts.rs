//! Sellers are paid once, whatever happens to responses, keys, the service or the ledger.

use holdfast_cli::client::ApiRequest;
use serde_json::{Value, json};

use super::restores::PUBLIC_URL;
use super::trading::{accepted, id, rows};
use super::{Shop, until};
use crate::support::people::PAYOUT_ACCOUNT;

impl Shop {
    /// Opens a shop with a fee of 10 % and no delay, whose seller has a ready account.
    async fn paying_out() -> Shop {
        let shop = Shop::open().await;
        // An account belongs to a provider, which the ledger knows at the latest after a sale.
        shop.sold("pm_card_visa").await;
        shop.people.payout_policy(json!({ "enabled": true, "feePercent": "10", "delayDays": 0 })).await;
        shop.people.onboard(&shop.stripe.url, "de").await;
        shop
    }

    /// Sells a ticket that the seller has to send. Returns its id and its order's.
    async fn sell_privately(&self, price: u32) -> (String, String) {
        let ticket = json!({ "title": "Cup final", "price": price, "currency": "EUR", "delivery": "seller" });
        let ticket = id(&accepted(self.people.sell(ticket).await));
        let (buyer, order) = self.lock_ticket(&ticket).await;
        accepted(self.post(&buyer, "/api/payments", json!({ "orderId": order["id"], "token": "pm_card_visa" })).await);
        self.until_balance("pending", json!(price * 9 / 10)).await;
        let held = self.get(&buyer, "/api/users/me/tickets").await;
        assert_eq!((&held[0]["delivery"], &held[0]["code"]), (&json!("seller"), &Value::Null));
        (ticket, id(&order))
    }

    async fn sell_and_send(&self, price: u32) -> String {
        let (ticket, order) = self.sell_privately(price).await;
        let sent = accepted(self.post(&self.people.seller, &format!("/api/orders/{order}/sent"), json!({})).await);
        assert!(sent["tickets"][0]["sentAt"].is_string());
        ticket
    }

    async fn set_date(&self, ticket: &str, starts: &str) -> Value {
        let edit = json!({ "title": "Cup final", "price": 100, "eventName": "Cup final", "startsAt": starts });
        accepted(self.people.as_seller(ApiRequest::put(format!("/api/tickets/{ticket}"), edit)).await)
    }

    async fn until_balance(&self, member: &str, value: Value) {
        until(&format!("{member} is {value}"), async || self.operator_get("balances").await[0][member] == value).await;
    }

    /// Requests a transfer, and returns the code of a rejection.
    async fn transfer(&self) -> Value {
        let seller = &self.operator_get("balances").await[0]["sellerId"];
        let body = json!({ "sellerId": seller, "currency": "EUR", "channel": "provider" });
        self.post(&self.people.operator, "/api/operator/payouts", body).await.body["errors"][0]["code"].clone()
    }

    async fn pay_out(&self, total: u32) {
        assert_eq!(self.transfer().await, Value::Null);
        self.until_balance("paidOut", json!(total)).await;
    }

    async fn transferred(&self) -> Vec<Value> {
        rows(&self.stripe.control("transfers", &[]).await).iter().map(|it| it["amount"].clone()).collect()
    }

    async fn end_pause(&self) {
        assert_eq!(self.transfer().await, "payouts_paused");
        self.people.payout_policy(json!({ "paused": false })).await;
        until("the transfers are compared", async || self.operator_get("payout-policy").await["comparing"].is_null())
            .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sent_ticket_is_paid_out_and_the_next_sale_settles_its_cancellation() {
    let shop = Shop::paying_out().await;
    let ticket = shop.sell_and_send(100).await;
    shop.pay_out(90).await;
    assert_eq!(shop.transfer().await, "payout_exceeds_due");

    let show = shop.set_date(&ticket, "2040-05-05T15:00:00Z").await["showId"].as_str().unwrap().to_string();
    accepted(shop.post(&shop.people.operator, &format!("/api/shows/{show}/cancel"), json!({})).await);
    shop.until_balance("pending", json!(0)).await;
    assert_eq!(shop.operator_get("balance-totals").await[0]["debts"], 90);
    // The operator collects a part of the debt in the dashboard, and a webhook tells of it.
    let first = id(&shop.stripe.control("transfers", &[]).await[0]);
    shop.stripe.control("reverse", &[("transfer", &first), ("amount", "1000")]).await;
    shop.until_balance("paidOut", json!(80)).await;
    shop.sell_and_send(150).await;
    shop.pay_out(135).await;
    assert_eq!(shop.transferred().await, [9_000, 5_500]);
    let (agrees, report) = shop.reconcile().await;
    assert!(agrees && report["transfers"] == 2, "{report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_that_is_not_sent_by_its_start_is_refunded() {
    let shop = Shop::paying_out().await;
    let (ticket, _) = shop.sell_privately(100).await;
    assert_eq!(shop.transfer().await, "payout_exceeds_due");
    let soon = std::time::UNIX_EPOCH.elapsed().unwrap().as_millis() as u64 + 3_000;
    shop.set_date(&ticket, holdfast_events::wire::time::rfc3339(soon).as_str()).await;
    shop.until_balance("pending", json!(0)).await;
    assert_eq!(shop.stripe.control("books", &[]).await["refunds"][0]["amount"], 10_000);
    assert_eq!(shop.transfer().await, "payout_exceeds_due");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_response_a_killed_service_and_an_expired_key_send_nothing_twice() {
    let mut shop = Shop::paying_out().await;
    // Only the service can prevent a second transfer.
    shop.stripe.control("balance", &[("amount", "1000000")]).await;
    shop.sell_and_send(100).await;
    shop.stripe.control("fault", &[("endpoint", "transfer"), ("status", "500"), ("effect", "1")]).await;
    shop.pay_out(90).await;

    shop.sell_and_send(200).await;
    shop.stripe.control("fault", &[("endpoint", "transfer"), ("hold", "1")]).await;
    shop.transfer().await;
    until("the transfer is in flight", async || shop.stripe.control("held", &[]).await["held"] == true).await;
    shop.deployment.payments[0].kill();
    shop.stripe.control("release", &[]).await;
    until("it is made", async || shop.transferred().await.len() == 2).await;
    shop.stripe.control("clock", &[("hours", "25")]).await;
    shop.pay_with(&PUBLIC_URL).await;
    shop.until_balance("paidOut", json!(270)).await;

    // Stripe repeats a 500 until its key has expired.
    shop.sell_and_send(300).await;
    shop.stripe.control("fault", &[("endpoint", "transfer"), ("status", "500")]).await;
    shop.transfer().await;
    shop.until_balance("failure", json!("unreachable: status 500")).await;
    assert_eq!(shop.transfer().await, "payout_in_progress");
    shop.stripe.control("clock", &[("hours", "25")]).await;
    shop.until_balance("paidOut", json!(540)).await;
    assert_eq!(shop.transferred().await, [9_000, 18_000, 27_000]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_request_is_not_sent_after_a_later_one_was_paid() {
    let mut shop = Shop::paying_out().await;
    shop.stripe.control("balance", &[("amount", "0")]).await;
    shop.sell_and_send(100).await;
    shop.stripe.control("fault", &[("endpoint", "transfer"), ("hold", "1")]).await;
    shop.transfer().await;
    let backup = shop.back_up().await;
    shop.stripe.control("release", &[]).await;
    shop.until_balance("failure", json!("balance_insufficient")).await;
    assert!(shop.page("/operator/payouts").await.contains("Add money in this currency"));
    until("it is a problem", async || shop.operator_get("problems").await.to_string().contains("payouts_stopped"))
        .await;
    shop.stripe.control("balance", &[("amount", "1000000")]).await;
    shop.pay_out(90).await;

    shop.stripe.control("clock", &[("hours", "25")]).await;
    shop.lose_all_since(&backup).await;
    shop.end_pause().await;
    shop.until_balance("requested", Value::Null).await;
    assert_eq!(shop.transfer().await, "payout_exceeds_due");
    assert_eq!(shop.transferred().await, [9_000]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seller_corrects_an_account_that_cannot_be_paid() {
    let shop = Shop::paying_out().await;
    shop.sell_and_send(100).await;
    shop.stripe.control("restrict", &[]).await;
    shop.transfer().await;
    shop.until_balance("account", json!("incomplete")).await;
    let abroad = shop.post(&shop.people.seller, PAYOUT_ACCOUNT, json!({ "country": "BR" })).await;
    assert!(abroad.body.to_string().contains("pay you by hand"), "{}", abroad.body);
    shop.stripe.control("needs-card-payments", &[]).await;
    shop.people.onboard(&shop.stripe.url, "FR").await;

    shop.stripe.control("delete-accounts", &[]).await;
    shop.transfer().await;
    shop.until_balance("account", json!("incomplete")).await;
    shop.people.onboard(&shop.stripe.url, "FR").await;

    shop.stripe.control("currencies", &[("names", "usd")]).await;
    shop.transfer().await;
    shop.until_balance("failure", json!("currency_not_settled")).await;
    assert_eq!(shop.operator_get("balances?state=failed").await, json!([]));
    shop.stripe.control("currencies", &[("names", "usd,eur")]).await;
    shop.pay_out(90).await;
}
