//! A payment as operators see it, with its problems and their remedies.

use holdfast_events::wire::types::{DisputeStatus, PaymentStatus};
use holdfast_ledger::entities::{LOST_IN_RESTORE, NEVER_PAID, PRICE_FAULTS, WON_AFTER_ALL};
use holdfast_model::payments::OpenPaymentView;

use crate::ui::money::AmountExt;

/// A payment, as operators see it.
pub type Payment = OpenPaymentView<'static>;

/// Something that is wrong with a payment.
pub struct PaymentProblem<'a> {
    pub what: &'static str,
    /// The money that the problem is about.
    pub amount: String,
    /// The provider's code, or our own reason. Empty if there is none.
    pub reason: &'a str,
    pub advice: &'static str,
    /// The button that may help.
    pub remedy: Option<RemedyForm>,
}

/// A form that may end a problem.
pub struct RemedyForm {
    pub action: String,
    pub words: &'static str,
    pub moves_money: bool,
}

/// Returns everything that is wrong with the payment, each with its remedy.
pub fn troubles(payment: &Payment) -> Vec<PaymentProblem<'_>> {
    let mut troubles = Vec::new();
    if let Some(fault) = payment.fault.as_deref().filter(|fault| PRICE_FAULTS.contains(fault)) {
        troubles.push(PaymentProblem {
                what: "No card can be charged this price",
                amount: payment.amount(),
                reason: fault,
                advice: "The order ends by itself, and nothing is charged. Only its seller can change the price or the discount.",
                remedy: None,
            });
    } else if let Some(fault) = &payment.fault {
        troubles.push(PaymentProblem {
                what: "The payment provider rejects our requests",
                amount: payment.amount(),
                reason: fault,
                advice: "Fix the settings of holdfast payments, or of the provider account. The payment then continues automatically.",
                remedy: None,
            });
    }
    if payment.status == PaymentStatus::CaptureFailed {
        let action = format!("/operator/payments/{}/capture", payment.id);
        troubles.push(PaymentProblem {
                what: "The money could not be taken",
                amount: payment.amount(),
                reason: payment.failure.as_deref().unwrap_or_default(),
                advice: "The buyer has the tickets. We ask again by ourselves, more and more rarely, while the bank holds the money.",
                remedy: Some(RemedyForm { action, words: "Take the money now", moves_money: true }),
            });
    }
    if payment.has_failed_refund() {
        let action = format!("/operator/orders/{}/retry-refunds", payment.order_id);
        let remedy = RemedyForm { action, words: payment.refund_label(), moves_money: true };
        let (what, advice) = failure_advice(payment);
        troubles.push(PaymentProblem {
            what,
            amount: payment
                .failed_amount
                .map_or("An unknown part".into(), |amount| amount.shown(payment.currency.code())),
            reason: payment.refund_failure.as_deref().unwrap_or_default(),
            advice,
            remedy: (payment.is_refundable() && payment.failed_amount.is_some()).then_some(remedy),
        });
    }
    if let Some(amount) = payment.held_amount {
        troubles.push(PaymentProblem {
            what: "A refund waits for your balance at Stripe",
            amount: amount.shown(payment.currency.code()),
            reason: "",
            advice: "Add money to your balance. Stripe then sends the refund by itself. It fails after 45 days.",
            remedy: None,
        });
    }
    for (amount, what, advice) in [
        (
            payment.overpaid_amount,
            "The buyer was paid twice",
            "They have got this much more than the price. Ask them for it, contest the dispute at the payment provider, or write it off.",
        ),
        (
            payment.repeated_amount,
            "A refund was paid twice",
            "The buyer has got this much more than you refunded. If that makes the whole price, their tickets are void. Ask them for it, or write it off.",
        ),
    ] {
        let Some(amount) = amount else { continue };
        let action = format!("/operator/orders/{}/settle-overpayment", payment.order_id);
        let remedy = Some(RemedyForm { action, words: "Mark as settled", moves_money: false });
        troubles.push(PaymentProblem {
            what,
            amount: amount.shown(payment.currency.code()),
            reason: "",
            advice,
            remedy,
        });
    }
    if payment.is_disputed() {
        troubles.push(PaymentProblem {
                what: "The buyer disputes the payment at their bank",
                amount: payment.disputed_amount.unwrap_or(payment.amount).shown(payment.currency.code()),
                reason: "",
                advice: "Answer the dispute at the payment provider before its deadline. Until it is decided, it changes no ticket, and refunds wait.",
                remedy: None,
            });
    }
    troubles
}

/// Returns the heading and the advice for a payment's failed refund.
fn failure_advice(payment: &Payment) -> (&'static str, &'static str) {
    let failure = payment.refund_failure.as_deref().unwrap_or_default();
    let advice = match failure {
        _ if payment.is_disputed() => {
            "Wait for the decision of the dispute. If you paid now, the buyer could get the money twice."
        }
        _ if payment.failed_amount.is_none() => {
            "The payment provider has the amount. Look up the charge there, and refund that amount again."
        }
        WON_AFTER_ALL => {
            "The buyer's tickets have ended meanwhile. If they had used them, keep the money at the order. Otherwise refund it."
        }
        NEVER_PAID => {
            "It was booked as returned, but the payment provider has not paid it. At the order, pay it or keep it."
        }
        LOST_IN_RESTORE => {
            "The payment provider has not paid it. If you had paid it in another way or withdrawn it, record that again at the order. Otherwise refund again."
        }
        "insufficient_funds" => "Add money to your balance at Stripe, and then refund again.",
        _ if payment.dispute == Some(DisputeStatus::Lost) => {
            "The chargeback has not covered it, and the card takes no more refunds. At the order, record a payment in another way, or keep it."
        }
        "charge_disputed" => {
            "If the dispute was won, refund again. If a part was lost, the card takes no more refunds: record a payment in another way at the order."
        }
        _ => {
            "Refund again. If that fails too, the card may be closed: pay the buyer back in another way, and record that at the order."
        }
    };
    let heading = match failure {
        WON_AFTER_ALL => "A lost dispute was won after all",
        LOST_IN_RESTORE => "A restore has lost a refund",
        _ => "A refund did not reach the buyer",
    };
    (heading, advice)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    fn payment(more: serde_json::Value) -> Payment {
        let mut payment = json!({
            "id": "p", "orderId": "o", "status": "captured", "amount": 20, "currency": "USD", "attempt": 1, "openForSeconds": 5,
        });
        payment.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        sample::response(payment)
    }

    #[test]
    fn each_trouble_has_its_remedy() {
        for (more, remedy) in [
            (json!({ "fault": "url_invalid" }), None),
            (json!({ "fault": "amount_too_small" }), None),
            (
                json!({ "status": "capture_failed", "failure": "x" }),
                Some(format!("/operator/payments/{}/capture", sample::id("p"))),
            ),
            (json!({ "refund": "failed", "refundFailure": "expired_card" }), None),
            (
                json!({ "refund": "failed", "failedAmount": 5 }),
                Some(format!("/operator/orders/{}/retry-refunds", sample::id("o"))),
            ),
            (json!({ "dispute": "opened" }), None),
            (json!({ "repeatedAmount": 5 }), Some(format!("/operator/orders/{}/settle-overpayment", sample::id("o")))),
        ] {
            let payment = payment(more.clone());
            let found = troubles(&payment);
            assert_eq!(found.len(), 1, "{more}");
            assert_eq!(found[0].remedy.as_ref().map(|remedy| remedy.action.clone()), remedy, "{more}");
        }
        assert!(troubles(&payment(json!({}))).is_empty());
        let price = payment(json!({ "fault": "amount_too_small" }));
        assert!(troubles(&price)[0].advice.contains("seller"), "no setting helps");
    }

    #[test]
    fn money_that_the_bank_has_returned_is_not_paid() {
        for (dispute, words) in [("opened", "Paid"), ("won", "Paid"), ("lost", "Returned by the buyer's bank")] {
            assert_eq!(payment(json!({ "dispute": dispute })).label(), words, "{dispute}");
        }
    }

    #[test]
    fn money_is_refundable_while_the_seller_has_it() {
        for (more, is_refundable) in [
            (json!({}), true),
            (json!({ "refund": "failed" }), true),
            (json!({ "dispute": "won" }), true),
            (json!({ "dispute": "opened" }), false),
            (json!({ "dispute": "lost" }), false),
            (json!({ "next": "refund" }), false),
            (json!({ "status": "refunded" }), false),
            (json!({ "status": "capture_failed" }), false),
        ] {
            assert_eq!(payment(more.clone()).is_refundable(), is_refundable, "{more}");
        }
    }
}
