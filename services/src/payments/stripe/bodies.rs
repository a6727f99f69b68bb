//! Stripe's responses, as far as payments read them, and their meaning.
//!
//! Members that another version of the API leaves out, or writes as `null`, are read as absent.

use std::collections::BTreeMap;

use holdfast_events::wire::payments::steps::{UNKNOWN_TOKEN, UNUSABLE_TOKEN};
use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::card_amounts;
use holdfast_ledger::entities::BALANCE_INSUFFICIENT;
use holdfast_ledger::money::Currency;
use serde::Deserialize;

use crate::payments::provider::{
    ChargeStatus, Dispute, Intent, MoneyBackEvent, ProviderError, ProviderRefund, Refund, RefundTag,
};

/// The code of a card's token that was used before.
const TOKEN_USED: &str = "token_already_used";
/// The codes of a price that Stripe does not charge.
const PRICE_TOO_SMALL: &str = "amount_too_small";
const PRICE_TOO_LARGE: &str = "amount_too_large";
pub const PRICE_INVALID: &str = "invalid_charge_amount";

/// The account of the secret key.
#[derive(Deserialize)]
pub struct AccountBody {
    pub charges_enabled: Option<bool>,
}

/// A payment intent.
#[derive(Deserialize)]
pub struct IntentBody {
    pub id: String,
    amount: u64,
    currency: String,
    status: String,
    created: Option<u64>,
    metadata: Option<Metadata>,
    last_payment_error: Option<ErrorBody>,
    next_action: Option<NextAction>,
    latest_charge: Option<ChargeField>,
    /// The allowed methods that are activated, and that take the amount in its currency.
    pub payment_method_types: Option<Vec<String>>,
}

#[derive(Deserialize, Default)]
pub struct Metadata {
    payment: Option<String>,
    order: Option<String>,
    ledger: Option<String>,
    guest_email: Option<String>,
}

#[derive(Deserialize)]
struct NextAction {
    #[serde(rename = "type")]
    kind: Option<String>,
    redirect_to_url: Option<RedirectToUrl>,
}

#[derive(Deserialize)]
struct RedirectToUrl {
    url: Option<String>,
}

/// A charge, or only its id if the response was not expanded.
#[derive(Deserialize)]
#[serde(untagged)]
enum ChargeField {
    Charge(ChargeBody),
    Other(serde::de::IgnoredAny),
}

#[derive(Deserialize)]
struct ChargeBody {
    refunded: Option<bool>,
    amount_refunded: Option<u64>,
    disputed: Option<bool>,
}

#[derive(Deserialize)]
pub struct RefundBody {
    pub id: String,
    pub payment_intent: Option<String>,
    amount: Option<u64>,
    status: Option<String>,
    created: Option<u64>,
    pending_reason: Option<String>,
    failure_reason: Option<String>,
    /// The id of the transaction by which the money of a failed refund came back.
    pub failure_balance_transaction: Option<String>,
    metadata: Option<BTreeMap<String, String>>,
}

#[derive(Deserialize)]
pub struct TransactionBody {
    pub created: u64,
}

#[derive(Deserialize)]
pub struct DisputeBody {
    pub id: Option<String>,
    amount: Option<u64>,
    currency: Option<String>,
    status: Option<String>,
    /// The money that the dispute has moved. What left the account is negative.
    balance_transactions: Option<Vec<serde_json::Value>>,
}

/// A page of a list.
#[derive(Deserialize)]
pub struct ListBody<T> {
    pub data: Vec<T>,
    pub has_more: Option<bool>,
}

/// An event about a charge, a refund or a dispute.
#[derive(Deserialize)]
pub struct EventBody {
    pub id: String,
    data: Option<EventData>,
}

#[derive(Deserialize)]
struct EventData {
    object: Option<EventObject>,
}

#[derive(Deserialize)]
struct EventObject {
    payment_intent: Option<String>,
}

impl EventBody {
    pub fn event(self) -> Option<MoneyBackEvent> {
        Some(MoneyBackEvent { id: self.id, intent_id: self.data?.object?.payment_intent? })
    }
}

#[derive(Deserialize)]
pub struct ErrorEnvelope {
    pub error: ErrorBody,
}

#[derive(Deserialize)]
pub struct ErrorBody {
    code: Option<String>,
    decline_code: Option<String>,
    #[serde(rename = "type")]
    kind: Option<String>,
    param: Option<String>,
    message: Option<String>,
}

impl ErrorBody {
    fn code(&self) -> String {
        // A required challenge that cannot be shown has two codes. The general one is clearer.
        let decline = self.decline_code.as_ref().filter(|code| code.as_str() != "authentication_not_handled");
        let code = decline.or(self.code.as_ref()).or(self.kind.as_ref());
        code.cloned().unwrap_or_else(|| "refused".into())
    }

    /// Returns the message in one line.
    pub fn message(&self) -> Option<String> {
        Some(self.message.as_ref()?.replace(char::is_control, " "))
    }

    pub fn is_card_error(&self) -> bool {
        self.kind.as_deref() == Some("card_error")
    }

    /// Returns whether the same idempotency key was sent with other parameters.
    pub fn is_about_the_key(&self) -> bool {
        self.kind.as_deref() == Some("idempotency_error")
    }

    /// Returns whether another request is changing the same object at this moment.
    pub fn is_about_a_lock(&self) -> bool {
        self.code.as_deref() == Some("lock_timeout")
    }

    /// Returns whether the card's token and the secret key have different modes, test and live.
    fn is_about_the_mode(&self) -> bool {
        self.has_words("mode key was used")
    }

    /// Returns whether the card's token was used before. Stripe takes each token once, and has a code for this only for
    /// the older form of tokens.
    fn is_about_a_used_token(&self) -> bool {
        self.code.as_deref() == Some(TOKEN_USED) || self.has_words("may not be used again")
    }

    /// Returns whether Stripe does not know the card's token, which the buyer has supplied
    /// (<https://docs.stripe.com/error-codes#resource-missing>).
    fn is_about_an_unknown_token(&self) -> bool {
        let is_token = matches!(
            self.param.as_deref(),
            Some("confirmation_token" | "payment_method" | "payment_method_data[card][token]" | "token")
        );
        is_token && self.code.as_deref() == Some(UNKNOWN_TOKEN)
    }

    fn has_words(&self, words: &str) -> bool {
        self.message.as_ref().is_some_and(|message| message.contains(words))
    }

    /// Returns the meaning of a rejection. Only `card_error` is about the buyer's card
    /// (<https://docs.stripe.com/api/errors>), and a token that is unknown or was used before is the buyer's to
    /// replace. An error without a code is explained only by its message, which then follows a colon.
    pub fn meaning(&self) -> ProviderError {
        let code = self.code();
        match code.as_str() {
            _ if self.is_card_error() => ProviderError::Declined(code),
            _ if self.is_about_a_used_token() => ProviderError::Declined(TOKEN_USED.into()),
            "payment_intent_unexpected_state"
            | "charge_already_refunded"
            | "charge_disputed"
            | "charge_not_refundable"
            | "refund_disputed_payment" => ProviderError::Refused(code),
            // The price is the seller's to change, and uses up no attempt of the buyer. The code stands alone, because
            // the order's page explains it.
            PRICE_TOO_SMALL | PRICE_TOO_LARGE | PRICE_INVALID => ProviderError::Fault(code),
            // The ledger compares this code, so it stands alone too.
            BALANCE_INSUFFICIENT => ProviderError::Fault(code),
            _ if self.is_about_the_mode() => ProviderError::Fault(format!(
                "{code}: of the publishable key and the secret key, one is for test mode and one for live mode"
            )),
            _ if self.is_about_an_unknown_token() => ProviderError::Declined(code),
            _ if self.param.as_deref() == Some("confirmation_token") => ProviderError::Declined(UNUSABLE_TOKEN.into()),
            _ => {
                let param = self.param.as_ref().map(|param| format!(" ({param})"));
                let message = self.message().filter(|_| self.code.is_none()).map(|message| format!(": {message}"));
                ProviderError::Fault([Some(code), param, message].into_iter().flatten().collect())
            }
        }
    }
}

impl RefundBody {
    /// Returns the refund of a charge in `currency`.
    pub fn listed(self, currency: &str) -> ProviderRefund {
        let tag = self.metadata.as_ref().and_then(RefundTag::from_metadata);
        let amount_minor = to_minor(currency, self.amount.unwrap_or_default());
        // https://docs.stripe.com/changelog/basil/2025-04-30/refund-pending-reason
        let awaits_balance =
            (self.status.as_deref(), self.pending_reason.as_deref()) == (Some("pending"), Some("insufficient_funds"));
        let created_s = self.created.unwrap_or(0);
        ProviderRefund {
            awaits_balance,
            created_s,
            ..ProviderRefund::new(self.id.clone(), tag, amount_minor, self.refund())
        }
    }

    pub fn refund(self) -> Refund {
        match self.status.as_deref() {
            Some("succeeded") => Refund::Arrived,
            Some("failed" | "canceled") => {
                Refund::Failed(self.failure_reason.unwrap_or_else(|| "refund_failed".into()))
            }
            // `pending`, `requires_action`, and whatever else is not an end.
            _ => Refund::Pending,
        }
    }
}

impl DisputeBody {
    /// Returns the dispute of a charge in `currency`. Without an amount in that currency, it is about the whole price.
    pub fn dispute(&self, currency: &str, price_minor: u64) -> Dispute {
        let is_comparable = self.currency.as_ref().is_none_or(|own| own.eq_ignore_ascii_case(currency));
        let units = self.amount.filter(|_| is_comparable);
        Dispute { status: self.status(), amount_minor: units.map_or(price_minor, |units| to_minor(currency, units)) }
    }

    /// Returns the status of the dispute: <https://docs.stripe.com/api/disputes/object#dispute_object-status>
    fn status(&self) -> DisputeStatus {
        match self.status.as_deref() {
            Some("lost") => DisputeStatus::Lost,
            // A dispute is prevented by returning the money, or at no cost.
            Some("prevented") if self.has_cost() => DisputeStatus::Lost,
            Some("won" | "warning_closed" | "prevented") => DisputeStatus::Won,
            _ => DisputeStatus::Opened,
        }
    }

    fn has_cost(&self) -> bool {
        let moved = self.balance_transactions.iter().flatten().filter_map(|moved| moved["amount"].as_i64());
        moved.sum::<i64>() < 0
    }
}

/// Converts an amount in Stripe's units to the ledger's.
fn to_minor(currency: &str, units: u64) -> u64 {
    let currency = currency.to_ascii_uppercase().parse::<Currency>().ok();
    currency.and_then(|currency| card_amounts::from_stripe(currency, units)).unwrap_or(units)
}

impl IntentBody {
    fn charge(&self) -> Option<&ChargeBody> {
        match &self.latest_charge {
            Some(ChargeField::Charge(charge)) => Some(charge),
            _ => None,
        }
    }

    fn standing(&self) -> ChargeStatus {
        let is_refunded = self.charge().is_some_and(|charge| charge.refunded == Some(true));
        match self.status.as_str() {
            "requires_payment_method" if self.last_payment_error.is_some() => ChargeStatus::Declined,
            "requires_payment_method" | "requires_confirmation" => ChargeStatus::Created,
            "requires_capture" => ChargeStatus::Held,
            "succeeded" if is_refunded => ChargeStatus::Refunded,
            "succeeded" => ChargeStatus::Captured,
            "canceled" => ChargeStatus::Voided,
            "processing" => ChargeStatus::Processing,
            // `requires_action`, and whatever else is not an end.
            _ => ChargeStatus::Waits,
        }
    }

    pub fn intent(self) -> Intent {
        let (standing, currency) = (self.standing(), self.currency.to_ascii_uppercase());
        let is_taken = self.status == "succeeded";
        let refunded = self.charge().and_then(|charge| charge.amount_refunded).filter(|_| is_taken).unwrap_or(0);
        let metadata = self.metadata.unwrap_or_default();
        Intent {
            payment: metadata.payment.and_then(|id| id.parse().ok()),
            order: metadata.order.and_then(|id| id.parse().ok()),
            ledger: metadata.ledger,
            guest_email: metadata.guest_email,
            created_s: self.created,
            amount_minor: to_minor(&currency, self.amount),
            refunded_minor: to_minor(&currency, refunded),
            disputed: matches!(&self.latest_charge, Some(ChargeField::Charge(charge)) if charge.disputed == Some(true)),
            standing,
            failure: self.last_payment_error.map(|error| error.code()),
            needs_script: self.next_action.as_ref().is_some_and(|it| it.kind.as_deref() == Some("use_stripe_sdk")),
            action_url: self.next_action.and_then(|action| action.redirect_to_url).and_then(|to| to.url),
            currency,
            id: self.id,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::provider::MoneyBack;

    fn read(rest: &str) -> Intent {
        let json = format!(r#"{{"id":"pi_1",{rest}}}"#);
        serde_json::from_str::<IntentBody>(&json).unwrap().intent()
    }

    #[test]
    fn standings_are_read_from_the_intent() {
        for (rest, wanted) in [
            (r#""status":"requires_confirmation""#, ChargeStatus::Created),
            (r#""status":"requires_payment_method""#, ChargeStatus::Created),
            (
                r#""status":"requires_payment_method","last_payment_error":{"code":"card_declined"}"#,
                ChargeStatus::Declined,
            ),
            (r#""status":"requires_action","metadata":null,"next_action":null"#, ChargeStatus::Waits),
            (r#""status":"processing""#, ChargeStatus::Processing),
            (r#""status":"something_new""#, ChargeStatus::Waits),
            (r#""status":"requires_capture","latest_charge":"ch_1""#, ChargeStatus::Held),
            (r#""status":"succeeded","latest_charge":{"refunded":false}"#, ChargeStatus::Captured),
            (r#""status":"succeeded","latest_charge":{"refunded":true}"#, ChargeStatus::Refunded),
            (r#""status":"canceled","latest_charge":{"refunded":true}"#, ChargeStatus::Voided),
        ] {
            assert_eq!(read(&format!(r#""amount":5,"currency":"usd",{rest}"#)).standing, wanted, "{rest}");
        }
    }

    #[test]
    fn amounts_are_in_the_ledgers_units() {
        let charge = r#""status":"succeeded","latest_charge":{"amount_refunded":250000,"disputed":true}"#;
        let intent = read(&format!(r#""amount":500000,"currency":"isk",{charge}"#));
        assert_eq!((intent.amount_minor, intent.refunded_minor, intent.disputed), (5_000, 2_500, true));
    }

    #[test]
    fn only_refunds_that_have_arrived_count() {
        let refund = |status: &str, amount: u64| {
            let json = format!(r#"{{"id":"re_1","amount":{amount},"status":"{status}","failure_reason":null}}"#);
            serde_json::from_str::<RefundBody>(&json).unwrap()
        };
        let charge = |currency: &str, amount: u64| {
            read(&format!(r#""amount":{amount},"currency":"{currency}","status":"succeeded""#))
        };
        let money_back = |intent: &Intent, refunds: Vec<RefundBody>| {
            MoneyBack::of(intent.amount_minor, refunds.into_iter().map(|it| it.listed(&intent.currency)).collect(), [])
        };
        let refunds = vec![refund("pending", 100_000), refund("succeeded", 250_000)];
        assert_eq!(money_back(&charge("isk", 500_000), refunds).refunded_minor, 2_500);
        let back = money_back(&charge("usd", 2_000), vec![refund("failed", 2_000), refund("succeeded", 500)]);
        assert_eq!((back.refunded_minor, back.refunds[0].state.failure()), (500, Some("refund_failed")));
    }

    #[test]
    fn a_dispute_is_lost_when_it_has_cost_money() {
        let dispute =
            |rest: &str| serde_json::from_str::<DisputeBody>(&format!("{{{rest}}}")).unwrap().dispute("ISK", 900);
        let moved = |amounts: &str| {
            dispute(&format!(
                r#""amount":50000,"currency":"isk","status":"prevented","balance_transactions":{amounts}"#
            ))
        };
        assert_eq!(moved(r#"[{"amount":-420}]"#), Dispute { status: DisputeStatus::Lost, amount_minor: 500 });
        for nothing in ["[]", "null", r#"[{"amount":-420},{"amount":420}]"#, r#"["txn_1"]"#] {
            assert_eq!(moved(nothing).status, DisputeStatus::Won, "{nothing}");
        }
        for (status, expected) in [
            ("needs_response", DisputeStatus::Opened),
            ("warning_closed", DisputeStatus::Won),
            ("lost", DisputeStatus::Lost),
        ] {
            let other = dispute(&format!(r#""amount":100,"currency":"eur","status":"{status}""#));
            assert_eq!(other, Dispute { status: expected, amount_minor: 900 }, "another currency");
        }
    }

    #[test]
    fn only_card_errors_are_the_buyers() {
        let meaning = |json: &str| serde_json::from_str::<ErrorBody>(json).unwrap().meaning();
        let declined = r#"{"type":"card_error","code":"card_declined","decline_code":"lost_card"}"#;
        assert_eq!(meaning(declined), ProviderError::Declined("lost_card".into()));
        let asks =
            r#"{"type":"card_error","code":"authentication_required","decline_code":"authentication_not_handled"}"#;
        assert_eq!(meaning(asks), ProviderError::Declined("authentication_required".into()));
        for code in ["amount_too_small", "amount_too_large", "invalid_charge_amount"] {
            let price = format!(r#"{{"type":"invalid_request_error","code":"{code}","param":"amount"}}"#);
            assert_eq!(meaning(&price), ProviderError::Fault(code.into()), "the seller's");
        }
        let used = r#"{"type":"invalid_request_error","message":"It was used before. It may not be used again."}"#;
        assert_eq!(meaning(used), ProviderError::Declined("token_already_used".into()));
        for code in ["charge_disputed", "refund_disputed_payment", "charge_not_refundable"] {
            let refund = format!(r#"{{"type":"invalid_request_error","code":"{code}"}}"#);
            assert_eq!(meaning(&refund), ProviderError::Refused(code.into()), "a retry does not help");
        }
        let state = r#"{"type":"invalid_request_error","code":"payment_intent_unexpected_state"}"#;
        assert_eq!(meaning(state), ProviderError::Refused("payment_intent_unexpected_state".into()));
        let address = r#"{"type":"invalid_request_error","code":"url_invalid","param":"return_url"}"#;
        assert_eq!(meaning(address), ProviderError::Fault("url_invalid (return_url)".into()));
        let token = r#"{"type":"invalid_request_error","param":"confirmation_token","message":"It has expired."}"#;
        assert_eq!(meaning(token), ProviderError::Declined("invalid_request_error".into()));
        for (code, declined) in [(UNKNOWN_TOKEN, UNKNOWN_TOKEN), ("something_new", UNUSABLE_TOKEN)] {
            let token = format!(r#"{{"type":"invalid_request_error","code":"{code}","param":"confirmation_token"}}"#);
            assert_eq!(meaning(&token), ProviderError::Declined(declined.into()));
        }
        let without_code = r#"{"type":"invalid_request_error","param":"currency","message":"Not\nsupported."}"#;
        assert_eq!(
            meaning(without_code),
            ProviderError::Fault("invalid_request_error (currency): Not supported.".into())
        );
        assert_eq!(meaning(r#"{"type":null}"#), ProviderError::Fault("refused".into()));
        let mode = r#"{"code":"resource_missing","message":"It exists in test mode, but a live mode key was used."}"#;
        assert!(matches!(meaning(mode), ProviderError::Fault(why) if why.contains("publishable key")));
    }
}
