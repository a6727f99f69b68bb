//! The wording of an order's payment.

use holdfast_events::wire::types::RefundStatus;
use holdfast_language::t;

use crate::amounts::money;
use crate::payments::PaymentView;

impl PaymentView<'_> {
    /// Returns the reason for a decline, as text for the buyer.
    pub fn reason(&self) -> &'static str {
        decline_message(self.failure.as_deref().unwrap_or_default())
    }

    /// Returns whether its money came when the order could no longer be completed.
    pub fn is_late(&self) -> bool {
        self.failure.as_deref() == Some("arrived_late")
    }

    /// Returns the state of the refund of such money, as text for the buyer.
    pub fn late_refund(&self) -> String {
        let amount = money(self.amount, self.currency);
        match self.refund {
            Some(RefundStatus::Failed) => {
                format!("{} {}", t!("email-tried-give-money-back"), t!("email-late-refund-contact"))
            }
            Some(RefundStatus::Pending) => t!("order-late-refund-pending", amount),
            _ => t!("order-went-back-card-paid", amount),
        }
    }
}

/// Returns the text for a provider's decline code. Lost, stolen and fraudulent cards read like a generic decline, as
/// <https://docs.stripe.com/declines/codes> asks.
pub fn decline_message(code: &str) -> &'static str {
    match code {
        "amount_too_small" => t!("order-price-below-least-card"),
        "amount_too_large" => t!("order-price-above-most-card"),
        "invalid_charge_amount" => t!("order-no-card-can-charged"),
        "card_not_supported" | "currency_not_supported" => t!("order-card-cannot-used-purchase"),
        "insufficient_funds" => t!("order-account-not-enough-money"),
        "expired_card" => t!("order-the-card-has-expired"),
        "expired_payment_method" => t!("order-way-to-pay-has-expired"),
        "incorrect_postal_code" | "incorrect_zip" => t!("order-postal-code-wrong"),
        "incorrect_cvc" | "invalid_cvc" => t!("order-security-code-wrong"),
        "issuer_not_available" | "try_again_later" => t!("order-bank-could-not-reached"),
        "processing_error" => t!("order-bank-could-not-process"),
        "card_velocity_exceeded" => t!("order-card-used-too-often"),
        "authentication_required" => t!("order-bank-wants-ask-which"),
        "authentication_failed" | "authentication_failure" | "payment_intent_authentication_failure" => {
            t!("order-were-not-confirmed-as")
        }
        "payment_method_customer_decline" => t!("order-cancelled-at-bank"),
        "payment_intent_payment_attempt_failed" => t!("order-unfinished-at-bank"),
        _ => t!("order-bank-gave-no-reason"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_and_impossible_approvals_have_different_words() {
        assert!(decline_message("authentication_required").ends_with("Try another card."));
        assert!(decline_message("authentication_failed").contains("not confirmed"));
        assert_eq!(decline_message("of_tomorrow"), "The bank gave no reason.");
    }

    /// <https://docs.stripe.com/changelog/dahlia/2026-08-26/adds-payment-method-error-codes>
    #[test]
    fn codes_for_all_methods_have_a_reason() {
        for (code, words) in [
            ("authentication_failure", "not confirmed"),
            ("expired_payment_method", "has expired"),
            ("incorrect_postal_code", "postal code"),
            ("incorrect_zip", "postal code"),
        ] {
            assert!(decline_message(code).contains(words), "{code}");
        }
    }

    #[test]
    fn a_suspect_card_reads_like_a_generic_decline() {
        for code in ["lost_card", "stolen_card", "fraudulent", "merchant_blacklist"] {
            assert_eq!(decline_message(code), decline_message("generic_decline"), "{code}");
        }
    }
}
