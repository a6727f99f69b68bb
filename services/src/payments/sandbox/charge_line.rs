//! One charge in the sandbox's book: its state, and the effect of each step on it.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::id::{OrderId, PaymentId};
use tokio::time::Instant;

use crate::payments::provider::{
    Authorization, Charge, ChargeStatus, Dispute, Intent, ProviderError, ProviderRefund, Refund, RefundTag,
};
use crate::payments::tokens::Behaviour;

/// The provider's code for a step that the state of the charge does not allow.
const UNEXPECTED: &str = "payment_intent_unexpected_state";
/// The beginning of the ids of intents; order and attempt follow.
pub const INTENT_PREFIX: &str = "pi_sandbox_";

/// One line of the book.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChargeLine {
    pub intent_id: String,
    pub payment: Option<PaymentId>,
    pub order: Option<OrderId>,
    /// Unknown (0) for an intent that an earlier process created.
    pub amount_minor: u64,
    pub currency: String,
    pub standing: ChargeStatus,
    /// How often money was taken. More than once is a fault.
    pub captures: u32,
    /// The requested steps, including repeats.
    pub requests: u64,
    pub failure: Option<String>,
    /// The amount refunded so far.
    pub refunded_minor: u64,
    /// Oldest first.
    pub refunds: Vec<ProviderRefund>,
    /// The idempotency keys of the refunds of parts, each with its refund.
    pub(super) refund_keys: BTreeMap<String, ProviderRefund>,
    pub dispute: Option<Dispute>,
    /// The time of the last refund, or of the last change of the dispute.
    pub money_back_at: Option<Instant>,
    /// The means of payment with which the charge was created.
    pub(super) token: Option<String>,
    /// The page that its confirmation has named for the buyer's return.
    pub(super) return_url: Option<String>,
    guest_email: Option<String>,
    capture_fails: bool,
    /// Whether its method cannot hold money.
    takes_at_once: bool,
    /// When the buyer completes the 3-D Secure challenge, and whether they succeeded; `None` with `Waits`: never.
    decision: Option<(Instant, bool)>,
}

impl ChargeLine {
    pub(super) fn new(intent_id: &str) -> ChargeLine {
        ChargeLine {
            intent_id: intent_id.to_string(),
            payment: None,
            order: None,
            amount_minor: 0,
            currency: "USD".into(),
            standing: ChargeStatus::Created,
            captures: 0,
            requests: 0,
            failure: None,
            refunded_minor: 0,
            refunds: Vec::new(),
            refund_keys: BTreeMap::new(),
            dispute: None,
            money_back_at: None,
            token: None,
            return_url: None,
            guest_email: None,
            capture_fails: false,
            takes_at_once: false,
            decision: None,
        }
    }

    /// Returns the order of the charge. If another process has created the intent, the order follows from its id.
    pub fn order_id(&self) -> Option<String> {
        let from_id = || Some(self.intent_id.strip_prefix(INTENT_PREFIX)?.rsplit_once('_')?.0.to_string());
        self.order.map(|order| order.to_string()).or_else(from_id)
    }

    pub(super) fn intent(&self, action_url: Option<String>) -> Intent {
        Intent {
            id: self.intent_id.clone(),
            payment: self.payment,
            order: self.order,
            ledger: None,
            guest_email: self.guest_email.clone(),
            created_s: None,
            amount_minor: self.amount_minor,
            refunded_minor: self.refunded_minor,
            disputed: self.dispute.is_some(),
            currency: self.currency.clone(),
            standing: self.standing,
            failure: self.failure.clone(),
            needs_script: false,
            action_url: action_url.filter(|_| self.standing == ChargeStatus::Waits),
        }
    }

    /// Records what is to be paid, and by which means.
    pub(super) fn announce(&mut self, charge: &Charge) {
        self.payment = Some(charge.payment);
        self.order = Some(charge.order);
        self.amount_minor = charge.amount_minor;
        self.currency = charge.currency.to_string();
        self.token = Some(charge.token.clone());
        self.guest_email = charge.guest_email.clone();
    }

    /// Records the buyer's response to the 3-D Secure challenge.
    pub(super) fn decide(&mut self, pays: bool) {
        self.decision = Some((Instant::now(), pays));
        self.settle();
    }

    /// Lets the buyer's decision come true once its time has come.
    pub(super) fn settle(&mut self) {
        let is_open = matches!(self.standing, ChargeStatus::Waits | ChargeStatus::Processing);
        let Some((_, pays)) = self.decision.filter(|(at, _)| is_open && *at <= Instant::now()) else { return };
        (self.standing, self.failure) = match (pays, self.takes_at_once) {
            (true, true) => (ChargeStatus::Captured, None),
            (true, false) => (ChargeStatus::Held, None),
            (false, true) => (ChargeStatus::Declined, Some("payment_intent_payment_attempt_failed".into())),
            (false, false) => (ChargeStatus::Declined, Some("payment_intent_authentication_failure".into())),
        };
        self.captures += u32::from(self.standing == ChargeStatus::Captured);
    }

    /// Confirms the charge with a means of payment that behaves so.
    pub(super) fn confirm(&mut self, behaviour: Behaviour) -> Result<Authorization, ProviderError> {
        match (self.standing, behaviour) {
            (ChargeStatus::Voided, _) => refused(UNEXPECTED),
            (ChargeStatus::Created, Behaviour::Declines(code)) => {
                self.standing = ChargeStatus::Declined;
                self.failure = Some(code.to_string());
                declined(code)
            }
            (ChargeStatus::Declined, _) => declined(self.failure.as_deref().unwrap_or(UNEXPECTED)),
            (ChargeStatus::Created, Behaviour::Asks { ms, pays }) => {
                self.standing = ChargeStatus::Waits;
                self.decision = Some((Instant::now() + Duration::from_millis(ms), pays));
                Ok(Authorization::Waits { action_url: None })
            }
            (ChargeStatus::Created, Behaviour::AsksForEver | Behaviour::Redirects) => {
                self.standing = ChargeStatus::Waits;
                self.takes_at_once = behaviour == Behaviour::Redirects;
                Ok(Authorization::Waits { action_url: None })
            }
            (ChargeStatus::Created, Behaviour::TakesAfter(ms)) => {
                (self.standing, self.takes_at_once) = (ChargeStatus::Processing, true);
                self.decision = Some((Instant::now() + Duration::from_millis(ms), true));
                Ok(Authorization::Waits { action_url: None })
            }
            (ChargeStatus::Waits | ChargeStatus::Processing, _) => Ok(Authorization::Waits { action_url: None }),
            (ChargeStatus::Created, other) => {
                self.capture_fails = other == Behaviour::CaptureFails;
                self.standing = ChargeStatus::Held;
                Ok(Authorization::Held)
            }
            (ChargeStatus::Held, _) => Ok(Authorization::Held),
            (ChargeStatus::Captured | ChargeStatus::Refunded, _) => Ok(Authorization::Taken),
        }
    }

    /// Takes the money. `is_second_try`: the capture is retried after a failure.
    pub(super) fn capture(&mut self, is_second_try: bool) -> Result<(), ProviderError> {
        match self.standing {
            ChargeStatus::Voided | ChargeStatus::Declined | ChargeStatus::Waits | ChargeStatus::Processing => {
                refused(UNEXPECTED)
            }
            // The authorisation stays, and the second attempt succeeds.
            ChargeStatus::Held if self.capture_fails && !is_second_try => refused("capture_failed"),
            ChargeStatus::Created | ChargeStatus::Held => {
                self.standing = ChargeStatus::Captured;
                self.captures += 1;
                Ok(())
            }
            ChargeStatus::Captured | ChargeStatus::Refunded => Ok(()),
        }
    }

    pub(super) fn void(&mut self) -> Result<(), ProviderError> {
        if matches!(self.standing, ChargeStatus::Processing | ChargeStatus::Captured | ChargeStatus::Refunded) {
            return refused(UNEXPECTED);
        }
        self.standing = ChargeStatus::Voided;
        Ok(())
    }

    /// Gives money back: all that is left, or a part of it.
    pub(super) fn give_back(
        &mut self,
        part_minor: Option<u64>,
        tag: Option<RefundTag>,
    ) -> Result<ProviderRefund, ProviderError> {
        if matches!(
            self.standing,
            ChargeStatus::Voided | ChargeStatus::Declined | ChargeStatus::Waits | ChargeStatus::Processing
        ) {
            return refused(UNEXPECTED);
        }
        if self.dispute.is_some_and(|dispute| dispute.status != DisputeStatus::Won) {
            return refused("charge_disputed");
        }
        let left_minor = self.amount_minor.saturating_sub(self.refunded_minor);
        let part_minor = part_minor.unwrap_or(left_minor);
        // The amount of a charge that another process has created is unknown.
        if part_minor > left_minor && self.amount_minor > 0 {
            return refused("amount_too_large");
        }
        self.refunded_minor += part_minor;
        // The ledger outlives the sandbox's memory, so a refund of ours must not get an earlier one's number.
        let id = match &tag {
            Some(tag) => format!("re_{}_{}_{}", tag.id, tag.attempt, self.refunds.len() + 1),
            None => format!("re_{}_{}", self.intent_id, self.refunds.len() + 1),
        };
        let refund = ProviderRefund::new(id, tag, part_minor, Refund::Arrived);
        self.refunds.extend((part_minor > 0).then(|| refund.clone()));
        if self.refunded_minor == self.amount_minor {
            self.standing = ChargeStatus::Refunded;
        }
        self.money_back_at = Some(Instant::now());
        Ok(refund)
    }

    /// Records a dispute, or the issuer's decision about it.
    pub(super) fn set_dispute(&mut self, dispute: Dispute) -> Result<(), ProviderError> {
        if !matches!(self.standing, ChargeStatus::Captured | ChargeStatus::Refunded) {
            return refused(UNEXPECTED);
        }
        self.dispute = Some(dispute);
        self.money_back_at = Some(Instant::now());
        Ok(())
    }
}

pub(super) fn refused<T>(code: &str) -> Result<T, ProviderError> {
    Err(ProviderError::Refused(code.to_string()))
}

pub(super) fn declined<T>(code: &str) -> Result<T, ProviderError> {
    Err(ProviderError::Declined(code.to_string()))
}
