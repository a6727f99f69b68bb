//! One step of one payment: the request to the provider, and the record of its result.
//!
//! If a charge may have changed since the last request, the service first reads it, and its state decides. So a lost
//! response, a failure that the provider repeats under its key, and the work of another instance all lead to the same
//! result.
//!
//! No payment begins for an order that no longer waits. The ledger first records this and requests a void. So a later
//! authorisation cannot complete the order while its money is being released.
//!
//! A method that takes the money at once follows the same steps. Its capture is only recorded, and its void leaves
//! the money to [`lost_refunds`](super::lost_refunds).
//!
//! A capture or refund that the provider rejects permanently is recorded as failed. It ends until
//! [`captures`](super::captures) or an operator retries it.

use holdfast_events::wire::payments::steps::{StepReport, is_token_rejection};
use holdfast_events::wire::types::PaymentStep;
use holdfast_ledger::entities::PaymentMethod;
use holdfast_ledger::id::PaymentId;
use holdfast_ledger::planted::{Bug, at_work};
use tracing::{error, warn};

use super::journal::Reporter;
use super::lost_charges;
use super::provider::{
    Authorization, Charge, ChargeStatus, Intent, PaymentProvider, ProviderError, cut, is_confirmation_token,
};
use super::row::{PaymentRow, report_step};
use super::step_error::StepError;
use crate::client::Signed;

/// A fence that no lock ever has. The ledger responds by requesting a void.
const NO_FENCE: &str = "0.0";
/// The step of a void whose charge is known to be held. The provider has rejected an earlier void if the buyer's bank was
/// still deciding, and would repeat that rejection under the same key.
pub(super) const VOID_HELD: &str = "void-held";
const CHALLENGE_WITHOUT_URL: &str = "use_stripe_sdk: the 3-D Secure challenge has no URL, so the buyer cannot see it";

/// Takes the payment's next step, and returns the payment after it. With `just_seen`, the caller has taken the previous
/// step a moment ago, so the charge need not be read first. A new charge carries `ledger_name`.
pub async fn advance(
    api: &Signed,
    provider: &dyn PaymentProvider,
    row: &PaymentRow,
    step: PaymentStep,
    just_seen: bool,
    ledger_name: String,
) -> Result<PaymentRow, StepError> {
    let work = Work { api, provider, row, just_seen };
    let Some(intent_id) = &row.intent_id else { return work.begin(step, ledger_name).await };
    match step {
        PaymentStep::Authorize => work.authorize(intent_id).await,
        PaymentStep::Capture => work.capture(intent_id).await,
        PaymentStep::Void => work.void(intent_id).await,
        PaymentStep::Refund => match row.current_refund() {
            Some(refund) => {
                let scope = refund.key_scope.as_deref().filter(|_| !at_work(Bug::RefundUnderOwnKey));
                let key = work.key_in(scope, &format!("refund-{}-{}", refund.id, refund.attempt));
                Reporter { api, provider, intent_id }.advance(row, refund, &key).await
            }
            // A refund from before cluster version 7 that the migration has not reached. A report gives it its id.
            None => Reporter { api, provider, intent_id }.report_all(row).await,
        },
    }
}

struct Work<'a> {
    api: &'a Signed,
    provider: &'a dyn PaymentProvider,
    row: &'a PaymentRow,
    just_seen: bool,
}

impl Work<'_> {
    /// Names the step of this attempt, of this ledger, for the provider.
    fn key(&self, step: &str) -> String {
        self.key_in(self.row.key_scope.as_deref(), step)
    }

    /// Names a step within the scope that the ledger has stored for it. One that has begun before cluster version 10 has
    /// none, and gets the id of this instance's key, as in older releases. The time of the attempt distinguishes two
    /// ledgers with the same service key and the same ids, of which one was set up again.
    fn key_in(&self, scope: Option<&str>, step: &str) -> String {
        let PaymentRow { order_id, attempt, .. } = self.row;
        if at_work(Bug::FreshProviderKeys) {
            return format!("{order_id}:{attempt}:{}:{step}", rand::random::<u32>());
        }
        format!("{order_id}:{attempt}:{step}:{}-{}", scope.unwrap_or(self.api.key_id()), self.row.created_digits())
    }

    /// Names a step that may have failed before. The provider repeats its first response to a key, so each attempt has
    /// its own.
    fn retry_key(&self, step: &str) -> String {
        match self.row.tries {
            0 => self.key(step),
            tries => self.key(&format!("{step}-{tries}")),
        }
    }

    async fn record(&self, report: StepReport) -> Result<PaymentRow, StepError> {
        Ok(report_step(self.api, self.row.id, &report).await?)
    }

    async fn record_declined(&self, code: &str) -> Result<PaymentRow, StepError> {
        if is_token_rejection(code) {
            unknown_tokens().increment(1);
        }
        self.record(StepReport::Declined { failure: cut(code).into() }).await
    }

    /// Takes the first step: creates an intent, and records it before anything is confirmed. A payment that is voided
    /// without an intent is void at once.
    async fn begin(&self, step: PaymentStep, ledger: String) -> Result<PaymentRow, StepError> {
        if step == PaymentStep::Void {
            return self.record(StepReport::Voided {}).await;
        }
        if !self.row.is_awaited() {
            return self.give_up().await;
        }
        let token = self.row.token.clone().unwrap_or_default();
        let offered = self.row.methods.iter().filter(|_| is_confirmation_token(&token));
        let methods: Vec<_> = offered.filter_map(|name| PaymentMethod::named(name)).collect();
        let charge = Charge {
            payment: self.row.id,
            order: self.row.order_id,
            ledger,
            amount_minor: self.row.amount_minor,
            currency: self.row.currency.parse().map_err(|_| StepError::Fault("a currency that is none".into()))?,
            token,
            methods: if methods.is_empty() { vec![PaymentMethod::Card] } else { methods },
            guest_email: self.row.guest_email.clone(),
        };
        match self.provider.create_intent(&self.key("intent"), &charge).await {
            Ok(intent_id) => self.record(StepReport::Intent { intent_id }).await,
            Err(ProviderError::Declined(code)) => self.record_declined(&code).await,
            Err(error) => Err(error.into()),
        }
    }

    async fn authorize(&self, intent_id: &str) -> Result<PaymentRow, StepError> {
        if !self.just_seen || !self.row.is_awaited() {
            let intent = self.inspect(intent_id).await?;
            if intent.standing != ChargeStatus::Created || !self.row.is_awaited() {
                return self.settle(intent, None).await;
            }
        }
        let token = self.row.token.as_deref().unwrap_or_default();
        match self.provider.authorize(&self.key("authorize"), intent_id, token, self.row.return_url.as_deref()).await {
            Ok(Authorization::Held) => {
                if at_work(Bug::CaptureBeforeComplete) {
                    let _ = self.provider.capture(&self.key("capture"), intent_id).await;
                }
                self.held(intent_id).await
            }
            Ok(Authorization::Taken) => self.taken(intent_id).await,
            Ok(Authorization::Waits { action_url: Some(url) }) => self.record_challenge(url).await,
            Err(ProviderError::Unreachable(why)) => Err(StepError::Unavailable(why)),
            Ok(Authorization::Waits { action_url: None }) => self.settle(self.inspect(intent_id).await?, None).await,
            Err(rejection) => self.settle(self.inspect(intent_id).await?, Some(rejection)).await,
        }
    }

    /// Records that the money is held. A backup that was restored meanwhile may lack the payment, or have ended it
    /// without this charge. Nobody would ever capture or void the charge then, so the money is released here.
    async fn held(&self, intent_id: &str) -> Result<PaymentRow, StepError> {
        let recorded = self.record_authorized().await;
        if is_unknown_to_ledger(&recorded) {
            warn!(payment = %self.row.id, order = %self.row.order_id,
                "the ledger has no payment for this charge: its money is released");
            self.provider.void(&self.key(VOID_HELD), intent_id).await?;
        }
        recorded
    }

    /// Records that the money is taken. A complete order then needs no request to capture. If the ledger has no payment
    /// for the money, it decides as about any lost charge.
    async fn taken(&self, intent_id: &str) -> Result<PaymentRow, StepError> {
        let recorded = self.record_authorized().await;
        if is_unknown_to_ledger(&recorded) {
            let intent = self.provider.inspect(intent_id).await?;
            if intent.standing == ChargeStatus::Captured {
                let decided = lost_charges::record(self.api, self.row.order_id, &intent).await;
                decided.map_err(|error| StepError::Unavailable(error.to_string()))?;
            }
            let reported = lost_charges::report(self.api, self.provider, &intent, Some(self.row.order_id), None).await;
            reported.map_err(|error| StepError::Unavailable(error.to_string()))?;
        }
        match recorded? {
            row if row.next == Some(PaymentStep::Capture) => self.record(StepReport::Captured {}).await,
            row => Ok(row),
        }
    }

    async fn record_authorized(&self) -> Result<PaymentRow, StepError> {
        self.record(StepReport::Authorized { fence: self.row.fence.clone(), intent_id: self.row.intent_id.clone() })
            .await
    }

    /// Decides about an authorisation by the state of its charge. `rejection` is the provider's response if it did not
    /// confirm.
    async fn settle(&self, intent: Intent, rejection: Option<ProviderError>) -> Result<PaymentRow, StepError> {
        match intent.standing {
            ChargeStatus::Held => self.held(&intent.id).await,
            ChargeStatus::Captured => {
                match !self.row.is_awaited() && lost_charges::was_returned(self.provider, &intent).await? {
                    true => self.give_up().await,
                    false => self.taken(&intent.id).await,
                }
            }
            // It cannot be cancelled, and its money may still complete the order.
            ChargeStatus::Processing => Err(StepError::Waits),
            ChargeStatus::Declined => {
                let code = match rejection {
                    Some(ProviderError::Declined(code)) => Some(code),
                    _ => intent.failure,
                };
                self.record_declined(code.as_deref().unwrap_or("declined")).await
            }
            ChargeStatus::Voided if !self.row.is_awaited() => self.record(StepReport::Voided {}).await,
            ChargeStatus::Voided => self.record_declined("canceled").await,
            // Nothing is left to release. The void finds that out, and ends the payment.
            ChargeStatus::Refunded if !self.row.is_awaited() => self.give_up().await,
            ChargeStatus::Refunded => {
                Err(StepError::Fault("the provider gave the money back before a refund was requested".into()))
            }
            ChargeStatus::Created | ChargeStatus::Waits if !self.row.is_awaited() => self.give_up().await,
            ChargeStatus::Created => match rejection {
                Some(ProviderError::Declined(code)) => self.record_declined(&code).await,
                Some(error) => Err(error.into()),
                None => Err(StepError::Unavailable("the provider has not begun".into())),
            },
            ChargeStatus::Waits => match (intent.action_url, rejection) {
                (Some(url), _) => self.record_challenge(url).await,
                // The issuer requires a 3-D Secure challenge, which cannot be shown.
                (None, Some(ProviderError::Fault(why))) => Err(StepError::Fault(why)),
                (None, _) if intent.needs_script => Err(StepError::Fault(CHALLENGE_WITHOUT_URL.into())),
                (None, _) => Err(StepError::Waits),
            },
        }
    }

    /// Records the URL of the 3-D Secure challenge. Only the buyer can then continue.
    async fn record_challenge(&self, url: String) -> Result<PaymentRow, StepError> {
        if self.row.action_url.as_ref() != Some(&url) {
            self.record(StepReport::Action { url }).await?;
        }
        Err(StepError::Waits)
    }

    /// Gives up a payment for which no order waits any more. The ledger decides this, and then requests a void, unless
    /// an authorisation has just completed the order.
    async fn give_up(&self) -> Result<PaymentRow, StepError> {
        self.record(StepReport::Authorized { fence: NO_FENCE.into(), intent_id: None }).await
    }

    async fn capture(&self, intent_id: &str) -> Result<PaymentRow, StepError> {
        if !self.just_seen {
            let standing = self.inspect(intent_id).await?.standing;
            // The sandbox of a node that has just become the leader does not remember that it holds the money.
            if !matches!(standing, ChargeStatus::Held | ChargeStatus::Created) {
                return self.settle_capture(standing, "canceled".into()).await;
            }
        }
        match self.provider.capture(&self.retry_key("capture"), intent_id).await {
            Ok(()) => self.record(StepReport::Captured {}).await,
            Err(ProviderError::Unreachable(why)) => Err(StepError::Unavailable(why)),
            Err(ProviderError::Declined(code) | ProviderError::Refused(code) | ProviderError::Fault(code)) => {
                self.settle_capture(self.inspect(intent_id).await?.standing, code).await
            }
        }
    }

    /// Decides about a capture by the state of its charge. `code` is the provider's reason if it did not capture.
    async fn settle_capture(&self, standing: ChargeStatus, code: String) -> Result<PaymentRow, StepError> {
        match standing {
            ChargeStatus::Captured | ChargeStatus::Refunded => self.record(StepReport::Captured {}).await,
            ChargeStatus::Processing => Err(StepError::Waits),
            ChargeStatus::Voided | ChargeStatus::Declined => {
                warn!(payment = %self.row.id, order = %self.row.order_id, %code,
                    "the authorisation ended before the capture: the order is cancelled");
                self.record(StepReport::AuthorizationCancelled {}).await
            }
            _ => self.record(StepReport::CaptureFailed { failure: cut(&code).into() }).await,
        }
    }

    async fn void(&self, intent_id: &str) -> Result<PaymentRow, StepError> {
        let code = match self.provider.void(&self.key("void"), intent_id).await {
            Ok(()) => return self.record(StepReport::Voided {}).await,
            Err(ProviderError::Unreachable(why)) => return Err(StepError::Unavailable(why)),
            Err(error) => error.to_string(),
        };
        match self.inspect(intent_id).await?.standing {
            ChargeStatus::Voided | ChargeStatus::Declined => self.record(StepReport::Voided {}).await,
            ChargeStatus::Captured if at_work(Bug::KeepLateMoney) => self.record(StepReport::Voided {}).await,
            ChargeStatus::Captured | ChargeStatus::Refunded => self.record(StepReport::RefundLateMoney {}).await,
            ChargeStatus::Processing => Err(StepError::Waits),
            ChargeStatus::Held => match self.provider.void(&self.key(VOID_HELD), intent_id).await {
                Ok(()) => self.record(StepReport::Voided {}).await,
                Err(ProviderError::Unreachable(why)) => Err(StepError::Unavailable(why)),
                Err(error) => Err(StepError::Fault(format!("a void is rejected ({error}) of a charge that is Held"))),
            },
            standing => Err(StepError::Fault(format!("a void is rejected ({code}) of a charge that is {standing:?}"))),
        }
    }

    /// Reads the charge, and checks that it is this payment's.
    async fn inspect(&self, intent_id: &str) -> Result<Intent, StepError> {
        let intent = self.provider.inspect(intent_id).await?;
        // After a restore, a payment may have taken over the charge of a lost payment of its order.
        let is_adopted =
            |payment: PaymentId| intent.order == Some(self.row.order_id) && payment.0.lineage() != self.row.lineage;
        match intent.payment {
            Some(payment) if payment != self.row.id && !is_adopted(payment) => {
                Err(StepError::Fault(format!("the charge {intent_id} belongs to another payment: {payment}")))
            }
            _ => Ok(intent),
        }
    }
}

/// Returns whether the ledger lacks the payment, or has ended it without this charge.
fn is_unknown_to_ledger(recorded: &Result<PaymentRow, StepError>) -> bool {
    matches!(recorded, Err(StepError::Overtaken(code)) if code == "payment_not_found" || code == "payment_conflict")
}

/// Reports the reason why the provider rejects a step to operators, once for each reason. The payment waits unchanged,
/// and its next change clears the reason.
pub async fn report_fault(api: &Signed, row: &PaymentRow, step: PaymentStep, why: &str) {
    let reason = cut(why);
    if row.fault.as_deref() == Some(reason) {
        return;
    }
    let payment = row.id;
    error!(%payment, ?step, %why, "the payment provider rejects a step, and not because of the buyer: an operator has to look");
    if let Err(error) = report_step(api, payment, &StepReport::Fault { reason: reason.into() }).await {
        warn!(%payment, %error, "the reason could not be recorded");
    }
}

/// Returns the counter of tokens that the provider does not know or accept. Many of them mean that the card form has
/// the publishable key of another account, or the wrong options.
pub fn unknown_tokens() -> metrics::Counter {
    metrics::counter!("holdfast_payments_unknown_tokens_total")
}
