//! A paid seat admits its holder, and nobody is both admitted and refunded: after a move, a transfer or a listing.

use std::time::{Duration, UNIX_EPOCH};

use holdfast_cli::client::{Account, ApiRequest};
use holdfast_intake::moment::rfc3339;
use serde_json::{Value, json};

use super::trading::{accepted, rows};
use super::{Shop, until};

const DAY: Duration = Duration::from_secs(24 * 3_600);

fn from_now(wait: Duration) -> String {
    rfc3339((UNIX_EPOCH.elapsed().expect("a clock") + wait).as_secs() * 1_000).expect("a time")
}

impl Shop {
    async fn change(&self, show: &str, change: Value) {
        let request = ApiRequest::patch(format!("/api/shows/{show}"), change);
        accepted(self.people.as_seller(request).await);
    }

    /// Scans the code of a holder's only ticket. Returns `admitted now`, or the reason of the rejection.
    async fn scan(&self, show: &str, holder: &Account) -> String {
        let code = self.get(holder, "/api/users/me/tickets").await[0]["code"].clone();
        let scan = json!({ "code": code, "scanId": rand::random::<u64>().to_string(), "anyDay": true });
        let result = accepted(self.post(&self.people.seller, &format!("/api/shows/{show}/scans"), scan).await);
        let reason = if result["admitted"] == true { Some("admitted now") } else { result["reason"].as_str() };
        reason.unwrap_or_else(|| panic!("no reason: {result}")).to_string()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_postponement_after_the_doors_opened_clears_the_admissions() {
    let shop = Shop::open().await;
    let show = shop.show().await;
    shop.change(&show, json!({ "startsAt": from_now(DAY / 24) })).await;
    let (stays, _) = shop.buy_tickets(&show, json!({ "quantity": 1 }), "pm_card_visa").await;
    let (leaves, bought) = shop.buy_tickets(&show, json!({ "quantity": 1 }), "pm_card_visa").await;
    assert_eq!([shop.scan(&show, &stays).await, shop.scan(&show, &leaves).await], ["admitted now"; 2]);

    let later = json!({ "startsAt": from_now(7 * DAY) });
    accepted(shop.post(&shop.people.seller, &format!("/api/shows/{show}/move"), later).await);
    until("the admissions are cleared", async || shop.check_code(&bought.codes[0]).await == "valid").await;
    assert_eq!([shop.scan(&show, &stays).await, shop.scan(&show, &stays).await], ["admitted now", "admitted"]);
    let request = format!("/api/orders/{}/refund-request", bought.order);
    accepted(shop.post(&leaves, &request, json!({ "reason": "Postponed" })).await);
    shop.until_refunds(&bought, &[("done", 4_000)]).await;
    assert_eq!(shop.balance().await, [8_000, 4_000, 4_000, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_ticket_with_a_refund_request_is_not_both_refunded_and_sent() {
    let shop = Shop::open().await;
    let (show, recipient) = (shop.show().await, shop.buyer().await);
    let (payer, bought) = shop.buy_tickets(&show, json!({ "quantity": 1 }), "pm_card_visa").await;
    let request = format!("/api/orders/{}/refund-request", bought.order);
    accepted(shop.post(&payer, &request, json!({ "reason": "Cannot come" })).await);
    let transfer = accepted(shop.post(&payer, "/api/transfers", json!({ "ticketIds": bought.tickets })).await);
    accepted(shop.post(&recipient, "/api/transfers/accept", json!({ "token": transfer["token"] })).await);

    assert_eq!(shop.get(&shop.people.seller, "/api/refund-requests").await, json!([]));
    let grant =
        shop.post(&shop.people.seller, &format!("/api/refund-requests/{}/grant", bought.order), json!({})).await;
    assert!((400..500).contains(&grant.status), "{grant:?}");
    assert_eq!(shop.scan(&show, &recipient).await, "admitted now");
    assert_eq!(shop.balance().await, [4_000, 4_000, 0, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_listing_ends_when_its_holder_is_inside_or_nobody_can_buy_it() {
    let shop = Shop::open().await;
    let listed = async || {
        let show = shop.show().await;
        let (holder, bought) = shop.buy_tickets(&show, json!({ "quantity": 1 }), "pm_card_visa").await;
        let listing = shop.resell(&holder, &bought.tickets[0], "40").await;
        (show, holder, bought, listing)
    };
    let is_on_sale = async |listing: &str| {
        shop.post(&shop.buyer().await, "/api/orders", json!({ "ticketId": listing })).await.status == 201
    };

    // An offline gate had admitted the holder before they listed the ticket.
    let before = from_now(Duration::ZERO);
    let (show, _, bought, listing) = listed().await;
    let scan = json!({ "scanId": "1", "ticketId": bought.tickets[0], "orderId": bought.order, "issue": 0,
        "scannedAt": before });
    let upload = format!("/api/shows/{show}/scans/offline");
    accepted(shop.post(&shop.people.seller, &upload, json!({ "scans": [scan] })).await);
    assert_eq!((is_on_sale(&listing).await, shop.check_code(&bought.codes[0]).await), (false, "admitted".into()));

    // The show is brought forward and begins, or its organiser forbids resale.
    let changes: [fn() -> Value; 2] =
        [|| json!({ "startsAt": from_now(Duration::from_secs(10)) }), || json!({ "resaleAllowed": false })];
    for change in changes {
        let (show, holder, bought, listing) = listed().await;
        shop.change(&show, change()).await;
        until("the listing has ended", async || shop.check_code(&bought.codes[0]).await == "valid").await;
        assert_eq!((is_on_sale(&listing).await, shop.scan(&show, &holder).await), (false, "admitted now".into()));
        assert!(rows(&shop.order(&bought).await["refunds"]).is_empty());
    }
    assert_eq!(shop.balance().await, [12_000, 12_000, 0, 0]);
}
