//! Tests of refunds that fail, and of what operators then see and do.

use holdfast_cli::client::ApiRequest;
use serde_json::json;

use super::trading::{STARTS_AT, accepted, id, rows};
use super::{Shop, metric, until};

const PAYMENTS: &str = "/operator/payments";

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_refund_from_the_dashboard_is_owed_with_its_exact_amount() {
    let shop = Shop::open().await;
    let show = shop.show().await;

    // "Refund again" pays that amount, and no ticket goes back.
    let again = shop.buy_some(&show, 2, "pm_card_visa").await;
    shop.dashboard(&again, 500).await;
    shop.until_refunds(&again, &[("done", 500)]).await;
    shop.fail_last_refund(&again).await;
    shop.until_refunds(&again, &[("failed", 500)]).await;
    assert!(shop.page(PAYMENTS).await.contains("<strong>€5.00</strong> of order"));
    assert_eq!(shop.operator_get("problems").await[0]["kind"], "payments_failed");
    shop.press(PAYMENTS, "/retry-refunds").await;
    shop.until_refunds(&again, &[("done", 500)]).await;
    assert_eq!(shop.paid_back(&again).await, 500);
    assert_eq!([shop.check_code(&again.codes[0]).await, shop.check_code(&again.codes[1]).await], ["valid"; 2]);
    assert!(shop.page(PAYMENTS).await.contains("All is well"));

    // One that never arrives is owed from the start.
    let slow = shop.buy_some(&show, 2, "pm_card_slowRefund").await;
    shop.dashboard(&slow, 3_000).await;
    shop.until_refunds(&slow, &[("pending", 3_000)]).await;
    let page = shop.page(PAYMENTS).await;
    assert!(page.contains("€30.00") && !page.contains("All is well"), "{page}");
    assert!(!shop.page("/operator").await.contains("All is well"));
    assert_eq!(shop.operator_get("problems").await, json!([]), "a pending refund needs nobody");
    shop.fail_last_refund(&slow).await;
    shop.until_refunds(&slow, &[("failed", 3_000)]).await;

    // A later refund of the same order does not hide it.
    let (reseller, resold) = shop.buy_tickets(&show, json!({ "quantity": 2 }), "pm_card_visa").await;
    shop.dashboard(&resold, 3_000).await;
    shop.until_refunds(&resold, &[("done", 3_000)]).await;
    shop.fail_last_refund(&resold).await;
    shop.until_refunds(&resold, &[("failed", 3_000)]).await;
    shop.buy_ticket(&shop.resell(&reseller, &resold.tickets[0], "10").await).await;
    shop.until_refunds(&resold, &[("failed", 3_000), ("done", 1_000)]).await;
    assert_eq!(shop.troubled().await, [slow.order, resold.order]);
    assert_eq!(shop.balance().await, [25_000, 17_500, 1_500, 6_000]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_refund_is_settled_in_the_dashboard_or_in_another_way() {
    let shop = Shop::open().await;
    let show = shop.show().await;

    let repaid = shop.buy_some(&show, 2, "pm_card_visa").await;
    shop.refund_part(&repaid, json!({ "ticketIds": [repaid.tickets[0]] })).await;
    shop.until_refunds(&repaid, &[("done", 4_000)]).await;
    shop.fail_last_refund(&repaid).await;
    shop.until_refunds(&repaid, &[("failed", 4_000)]).await;
    shop.dashboard(&repaid, 4_000).await;
    shop.until_refunds(&repaid, &[("done", 4_000)]).await;
    assert_eq!((shop.troubled().await.len(), shop.check_code(&repaid.codes[1]).await), (0, "valid".into()));

    // The reseller's card is closed.
    let (reseller, closed) = shop.buy_tickets(&show, json!({ "quantity": 1 }), "pm_card_slowRefund").await;
    shop.buy_ticket(&shop.resell(&reseller, &closed.tickets[0], "7").await).await;
    shop.until_refunds(&closed, &[("pending", 700)]).await;
    let paid =
        format!("/api/operator/orders/{}/refunds/{}/paid", closed.order, id(&shop.order(&closed).await["refunds"][0]));
    let early = shop.post(&shop.people.operator, &paid, json!({})).await;
    assert_eq!((early.status, &early.body["errors"][0]["code"]), (409, &json!("refund_not_failed")));
    shop.fail_last_refund(&closed).await;
    shop.until_refunds(&closed, &[("failed", 700)]).await;
    assert!(shop.page(PAYMENTS).await.contains("<strong>€7.00</strong> of order"));
    let earned = async || shop.get(&shop.people.seller, "/api/sales/totals").await[0]["earned"].clone();
    assert_eq!(earned().await, 87);
    shop.press(&format!("/operator/orders/{}", closed.order), "/paid").await;
    assert_eq!((earned().await, &shop.order(&closed).await["refunds"][0]["channel"]), (json!(80), &json!("manual")));
    assert!(shop.page(PAYMENTS).await.contains("All is well"));
    assert_eq!((shop.paid_back(&closed).await, shop.balance().await), (0, [12_700, 8_000, 4_700, 0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_organiser_sees_which_refund_of_a_cancellation_has_failed() {
    let shop = Shop::open().await;
    let show = shop.show().await;
    let (repaid, owed) = (shop.buy_some(&show, 1, "pm_card_visa").await, shop.buy_some(&show, 1, "pm_card_visa").await);
    let cancelled = shop.post(&shop.people.seller, &format!("/api/shows/{show}/cancel"), json!({})).await;
    assert_eq!(cancelled.status, 202, "{cancelled:?}");
    shop.until_refunds(&repaid, &[("done", 4_000)]).await;
    shop.until_refunds(&owed, &[("done", 4_000)]).await;
    shop.fail_last_refund(&owed).await;
    shop.until_refunds(&owed, &[("failed", 4_000)]).await;

    let progress = shop.page_of(&shop.people.seller, &format!("/sell/shows/{show}/changes")).await;
    assert!(progress.contains(&owed.order) && !progress.contains(&repaid.order), "{progress}");
    let sales = shop.page_of(&shop.people.seller, "/sell/sales").await;
    assert_eq!([">Refund failed<", ">Refunded<"].map(|tag| sales.matches(tag).count()), [1, 1], "{sales}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_in_flight_keeps_its_amount() {
    let shop = Shop::open().await;
    let bought = shop.buy_some(&shop.show().await, 3, "pm_card_visa").await;
    shop.stripe.control("fault", &[("endpoint", "refund"), ("hold", "1")]).await;
    for ticket in &bought.tickets[..2] {
        shop.refund_part(&bought, json!({ "ticketIds": [ticket] })).await;
    }
    until("the first is in flight", async || shop.stripe.control("held", &[]).await["held"] == true).await;
    shop.dashboard(&bought, 5_000).await;
    shop.until_refunds(&bought, &[("requested", 4_000), ("owed", 3_000), ("done", 5_000)]).await;

    shop.stripe.control("release", &[]).await;
    shop.until_refunds(&bought, &[("done", 4_000), ("done", 3_000), ("done", 5_000)]).await;
    assert_eq!((shop.paid_back(&bought).await, shop.balance().await), (12_000, [12_000, 0, 12_000, 0]));
}

#[tokio::test(flavor = "multi_thread")]
async fn refunds_reach_the_right_tickets_and_payers() {
    let shop = Shop::open().await;

    // A free ticket outlives the paid one of its order.
    let party = json!({ "quantity": 2, "priceNames": ["Guest"] });
    let (_, mixed) = shop.buy_tickets(&shop.show().await, party, "pm_card_visa").await;
    shop.dashboard(&mixed, 500).await;
    shop.until_refunds(&mixed, &[("done", 500)]).await;
    shop.refund_part(&mixed, json!({ "ticketIds": [mixed.tickets[0]] })).await;
    shop.until_refunds(&mixed, &[("done", 500), ("done", 3_500)]).await;
    assert_eq!([shop.check_code(&mixed.codes[0]).await, shop.check_code(&mixed.codes[1]).await], ["refunded", "valid"]);

    // A reseller gets the rest of their price, also after the seat has moved to another date.
    let seat = |price: &str, starts_at: &str| {
        json!({ "title": "Seat", "currency": "EUR", "eventName": "Derby", "venue": "Arena", "timeZone": "UTC",
            "price": price, "startsAt": starts_at })
    };
    let (reseller, first) = shop.buy_ticket(&id(&accepted(shop.people.sell(seat("40", STARTS_AT)).await))).await;
    let listing = shop.resell(&reseller, &first.tickets[0], "33").await;
    let (_, second) = shop.buy_ticket(&listing).await;
    let correction = ApiRequest::put(format!("/api/tickets/{listing}"), seat("33", "2040-05-02T19:00:00Z"));
    let moved = accepted(shop.people.as_seller(correction).await);
    let cancel = format!("/api/shows/{}/cancel", moved["showId"].as_str().expect("a show"));
    accepted(shop.post(&shop.people.operator, &cancel, json!({})).await);
    shop.until_refunds(&first, &[("done", 3_300), ("done", 700)]).await;
    shop.until_refunds(&second, &[("done", 3_300)]).await;
    assert_eq!(shop.balance().await, [11_300, 0, 11_300, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn disputes_and_the_providers_rules_for_amounts_are_followed() {
    let shop = Shop::open().await;
    let show = shop.show().await;
    let dispute = async |intent: &str, cents: &str, status: &str| {
        shop.stripe.control("dispute", &[("payment_intent", intent), ("amount", cents), ("status", status)]).await
    };

    let part = shop.buy_some(&show, 2, "pm_card_visa").await;
    dispute(&part.intent, "2500", "lost").await;
    shop.until_refunds(&part, &[("done", 2_500)]).await;
    assert_eq!(shop.order(&part).await["refunds"][0]["channel"], "dispute");

    // The tickets are gone when the seller wins after all, so an operator decides.
    let whole = shop.buy_some(&show, 1, "pm_card_visa").await;
    dispute(&whole.intent, "4000", "lost").await;
    shop.until_refunds(&whole, &[("done", 4_000)]).await;
    assert_eq!(shop.balance().await, [12_000, 5_500, 6_500, 0]);
    dispute(&whole.intent, "4000", "won").await;
    shop.until_refunds(&whole, &[("failed", 4_000)]).await;
    shop.press(PAYMENTS, "/retry-refunds").await;
    until("it is paid", async || shop.paid_back(&whole).await == 4_000).await;
    shop.until_refunds(&whole, &[("done", 4_000)]).await;

    let dinars = id(&accepted(shop.people.sell(json!({ "title": "Seat", "price": "5", "currency": "KWD" })).await));
    let (_, dinars) = shop.buy_ticket(&dinars).await;
    let refund = format!("/api/operator/orders/{}/refund", dinars.order);
    assert_eq!(shop.post(&shop.people.operator, &refund, json!({ "amount": "1.234" })).await.status, 400);
    let rejected = shop.stripe.control("refund", &[("payment_intent", &dinars.intent), ("amount", "1234")]).await;
    assert_eq!(rejected["error"]["code"], "invalid_charge_amount");
    shop.refund_part(&dinars, json!({ "amount": "1.230" })).await;
    shop.until_refunds(&dinars, &[("done", 1_230)]).await;

    let (stolen, declined) = shop.buy("pm_card_chargeDeclinedStolenCard").await;
    let told = format!("{} {}", declined.body, stolen.payment().await);
    assert!(declined.status == 402 && told.contains("generic_decline") && !told.contains("stolen"), "{told}");
    shop.payment_until(&stolen, "declined", |payment| payment["failure"] == "stolen_card").await;

    // Without the service, the ledger hears of neither change, and `payments reconcile` names both.
    let (failed, disputed) =
        (shop.buy_some(&show, 1, "pm_card_visa").await, shop.buy_some(&show, 1, "pm_card_visa").await);
    shop.stripe.control("dispute", &[("payment_intent", &disputed.intent)]).await;
    until("the dispute is recorded", async || shop.troubled().await == *std::slice::from_ref(&disputed.order)).await;
    let mut shop = shop;
    shop.deployment.payments[0].kill();
    shop.dashboard(&failed, 500).await;
    shop.fail_last_refund(&failed).await;
    shop.stripe.control("dispute", &[("payment_intent", &disputed.intent), ("status", "lost")]).await;
    let (_, report) = shop.reconcile().await;
    let kinds: Vec<_> = rows(&report["differences"]).iter().map(|it| &it["kind"]).collect();
    assert_eq!(kinds, ["failed_refund_unknown", "unbalanced"], "{report}");
    let (is_clean, report) = shop.reconcile_with(&["--record"]).await;
    assert!(is_clean && report["balances"]["EUR"]["owedMinor"] == 500, "{report}");
}

#[tokio::test(flavor = "multi_thread")]
async fn refunds_that_wait_for_the_balance_are_named_until_a_thin_event_reports_their_end() {
    let shop = Shop::open().await;
    shop.stripe.control("thin", &[]).await;
    let show = shop.show().await;
    let (held, other) = (shop.buy_some(&show, 2, "pm_card_visa").await, shop.buy_some(&show, 1, "pm_card_visa").await);
    shop.dashboard(&other, 4_000).await;
    until("the ticket is void", async || shop.check_code(&other.codes[0]).await == "refunded").await;

    shop.stripe.control("balance", &[("amount", "0")]).await;
    shop.refund_part(&held, json!({})).await;
    shop.until_refunds(&held, &[("pending", 8_000)]).await;
    assert!(
        shop.page("/operator").await.contains("Stripe holds 1 refund (€80.00) until you add money to your balance")
    );
    assert_eq!(shop.reconcile().await.1["refundsHeld"], 1);
    let gauge = async || metric(&shop.deployment.payments[0], "holdfast_payments_refunds_held", &[]).await;
    until("the alert's gauge is set", async || gauge().await == 1.0).await;

    let refund = id(&shop.refunds_at_stripe(&held).await[0]);
    shop.stripe.control("settle", &[("refund", &refund), ("status", "succeeded")]).await;
    shop.until_refunds(&held, &[("done", 8_000)]).await;
    assert!(shop.page("/operator").await.contains("All is well"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_missed_refund_does_not_repay_one_that_failed_after_it() {
    let mut shop = Shop::open().await;
    let bought = shop.buy_some(&shop.show().await, 1, "pm_card_visa").await;
    shop.deployment.payments[0].kill();
    shop.dashboard(&bought, 500).await;
    let first = id(&shop.refunds_at_stripe(&bought).await[0]);
    shop.dashboard(&bought, 500).await;
    shop.stripe.control("clock", &[("hours", "1")]).await;
    shop.stripe.control("settle", &[("refund", &first), ("status", "failed")]).await;
    shop.reconcile_with(&["--record"]).await;
    assert_eq!(shop.balance().await, [4_000, 3_000, 500, 500]);
}
