//! Payments that are unfinished while a drill changes the shop: refunds, challenges, and money that arrives late.

use serde_json::json;

use super::{Drill, Ending};
use crate::support::methods::{decide_at_bank, form_token};
use crate::support::people::Locked;
use crate::support::stripe::{Caught, Moment, Step};

impl Drill {
    /// Pays for a new ticket in euros with a confirmation token, as the checkout does. `choice` describes the token.
    pub(super) async fn pay_by_form(&self, choice: &[(&str, &str)]) -> Locked {
        let ticket = self.people.sell(json!({ "title": "Seat", "price": 20, "currency": "EUR" })).await;
        let locked = self.people.lock(ticket.body["id"].as_str().expect("a ticket")).await;
        locked.pay(&form_token(&self.stripe.behind, choice).await);
        locked
    }

    /// Returns an order that has lost its ticket to another buyer while its bank is still processing the payment.
    async fn overtaken(&self) -> (Locked, String) {
        let late = self.pay_by_form(&[("type", "ideal")]).await;
        let intent = until_redirected(&late).await;
        decide_at_bank(&self.stripe.behind, &intent, "slow").await;
        self.people.release(&late.order).await;
        self.people.lock(&late.ticket).await;
        (late, intent)
    }

    /// Returns an order whose money has arrived late, and whose refund is caught in a trap.
    async fn late_refund(&self, moment: Moment) -> (Locked, Caught) {
        let (late, intent) = self.overtaken().await;
        let trap = self.stripe.trap_for(&late.order, Step::Refund, moment);
        decide_at_bank(&self.stripe.behind, &intent, "yes").await;
        (late, Drill::sprung(trap).await)
    }

    /// Makes a change while five payments are open, and then waits for the end of each.
    ///
    /// One card is in its challenge, and one bank has yet to send its late money. Two orders are being refunded: the
    /// provider has made one refund, and has not seen the other. The service refunds one late payment at a time, so only
    /// one of those is caught, at the moment `late`.
    pub(super) async fn with_open_money(&mut self, late: Moment, change: impl AsyncFnOnce(&mut Drill)) {
        let challenged = self.people.lock_one().await;
        challenged.pay("tok_threeDSecure2Required");
        until_redirected(&challenged).await;
        let (in_transit, intent) = self.overtaken().await;
        let late = self.late_refund(late).await;
        let unseen = self.brought_to(Step::Refund, Moment::Arrived).await;
        let made = self.brought_to(Step::Refund, Moment::Done).await;
        for (locked, _) in [&late, &unseen, &made] {
            assert_ne!(locked.payment().await["status"], "refunded", "a refund has ended before the change");
        }

        change(self).await;

        decide_at_bank(&self.stripe.behind, &intent, "yes").await;
        decide_at_bank(&self.stripe.behind, &until_redirected(&challenged).await, "yes").await;
        let [late, unseen, made] = [late, unseen, made].map(|(locked, caught)| {
            caught.drop_answer();
            locked
        });
        challenged.until("complete").await;
        challenged.settled("captured").await;
        // The refund keeps this sale out of the seller's next payout.
        self.people.refund(&challenged.order).await;
        for locked in [unseen, made, challenged] {
            self.settled(&locked, Step::Refund).await;
        }
        for late in [in_transit, late] {
            late.settled("refunded").await;
            assert_eq!(late.shown().await["status"], "cancelled");
            self.own.insert(late.order, Ending::TooLate);
        }
        self.load.wait_for(20).await;
    }
}

/// Waits until the buyer is sent to their bank, and returns the payment's intent.
async fn until_redirected(locked: &Locked) -> String {
    let payment = locked.payment_until("sent to the bank", |payment| payment["nextAction"]["url"].is_string()).await;
    payment["intentId"].as_str().expect("an intent").to_string()
}
