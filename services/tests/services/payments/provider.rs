//! Providers that violate their guarantees.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, TryFutureExt};
use holdfast_services::payments::payout_provider::PayoutProvider;
use holdfast_services::payments::provider::{
    Authorization, Charge, Intent, NewRefund, PaymentProvider, ProviderError, ProviderKind, ProviderRefund, Refund,
    Submission,
};
use holdfast_services::payments::sandbox::Sandbox;

/// Executes each step, drops the first response, and has forgotten the idempotency key by the retry.
pub struct Forgetful {
    pub bank: Arc<Sandbox>,
    asked: Mutex<BTreeSet<String>>,
}

impl Forgetful {
    pub fn new(bank: Arc<Sandbox>) -> Forgetful {
        Forgetful { bank, asked: Mutex::default() }
    }

    /// Executes the first step under a key but loses its response, and rejects the step after that.
    async fn once<T>(
        &self,
        key: &str,
        step: impl Future<Output = Result<T, ProviderError>>,
    ) -> Result<T, ProviderError> {
        if !self.asked.lock().unwrap().insert(key.to_string()) {
            return Err(ProviderError::Refused("payment_intent_unexpected_state".into()));
        }
        let _ = step.await;
        Err(ProviderError::Unreachable("the answer was lost".into()))
    }
}

impl PaymentProvider for Forgetful {
    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        // An intent that is made twice is only announced twice: the sandbox names it by its key.
        self.bank.create_intent(key, charge)
    }

    fn authorize<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        token: &'a str,
        return_url: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>> {
        self.once(key, self.bank.authorize(key, intent_id, token, return_url)).boxed()
    }

    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        self.once(key, self.bank.capture(key, intent_id)).boxed()
    }

    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        self.once(key, self.bank.void(key, intent_id)).boxed()
    }

    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        self.once(key, self.bank.refund(key, intent_id)).boxed()
    }

    fn refund_part<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        refund: &'a NewRefund,
    ) -> BoxFuture<'a, Result<Submission, ProviderError>> {
        async move {
            self.bank.refund_part(key, intent_id, refund).await?;
            self.bank.forget_keys();
            Err(ProviderError::Unreachable("the response was lost".into()))
        }
        .boxed()
    }

    fn refunds<'a>(
        &'a self,
        intent_id: &'a str,
        currency: &'a str,
    ) -> BoxFuture<'a, Result<Vec<ProviderRefund>, ProviderError>> {
        self.bank.refunds(intent_id, currency)
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        self.bank.inspect(intent_id)
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        self.bank.list(after)
    }
}

/// Responds as the test has set, and otherwise like the sandbox.
#[derive(Default)]
pub struct Scripted {
    pub bank: Arc<Sandbox>,
    pub kind: ProviderKind,
    /// How long the creation of an intent takes.
    pub creation: Duration,
    /// Whether every response to a capture is an error, although the capture has happened.
    pub repeats_capture_error: bool,
    /// Whether the first void came while the buyer's bank was deciding. Its key keeps getting that rejection
    /// (<https://docs.stripe.com/api/idempotent_requests>).
    pub repeats_void_error: bool,
    /// Whether all refunds are listed as pending.
    pub has_pending_refunds: bool,
    /// Whether the list of refunds is rejected.
    pub hides_refunds: bool,
    /// A refund that every charge lists as its oldest.
    pub earlier_refund: Option<ProviderRefund>,
    /// The name of the ledger that all listed charges carry.
    pub ledger: Option<String>,
    /// The time of creation that all charges have, in seconds since the Unix epoch.
    pub created_s: Option<u64>,
    pub script: Script,
}

/// The responses that change during a test, and what was requested.
#[derive(Default)]
pub struct Script {
    refusal: Mutex<Option<ProviderError>>,
    confirmation_keys: Mutex<Vec<String>>,
    refund: Mutex<Option<Result<Refund, ProviderError>>>,
    refund_keys: Mutex<Vec<String>>,
    first_void_key: OnceLock<String>,
}

impl Scripted {
    /// Sets the error of all later authorisations. `None` accepts them.
    pub fn refuses(&self, refusal: Option<ProviderError>) {
        *self.script.refusal.lock().unwrap() = refusal;
    }

    /// Returns how often an authorisation was requested.
    pub fn confirmations(&self) -> usize {
        self.confirmation_keys().len()
    }

    /// Returns the idempotency keys of the requested authorisations, in order.
    pub fn confirmation_keys(&self) -> Vec<String> {
        self.script.confirmation_keys.lock().unwrap().clone()
    }

    /// Sets the response to all later refunds.
    pub fn refunds(&self, response: Result<Refund, ProviderError>) {
        *self.script.refund.lock().unwrap() = Some(response);
    }

    /// Lets the sandbox make all later refunds.
    pub fn accepts_refunds(&self) {
        *self.script.refund.lock().unwrap() = None;
    }

    /// Returns the idempotency keys of the requested refunds, in order.
    pub fn refund_keys(&self) -> Vec<String> {
        self.script.refund_keys.lock().unwrap().clone()
    }
}

impl PaymentProvider for Scripted {
    fn kind(&self) -> ProviderKind {
        self.kind
    }

    fn payouts(&self) -> Option<&dyn PayoutProvider> {
        self.bank.payouts()
    }

    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        tokio::time::sleep(self.creation).then(|()| self.bank.create_intent(key, charge)).boxed()
    }

    fn authorize<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        token: &'a str,
        return_url: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>> {
        self.script.confirmation_keys.lock().unwrap().push(key.to_string());
        match self.script.refusal.lock().unwrap().clone() {
            Some(refusal) => std::future::ready(Err(refusal)).boxed(),
            None => self.bank.authorize(key, intent_id, token, return_url),
        }
    }

    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        let error = self.repeats_capture_error.then(|| ProviderError::Unreachable("status 500".into()));
        self.bank.capture(key, intent_id).map(|captured| error.map_or(captured, Err)).boxed()
    }

    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        if self.repeats_void_error && self.script.first_void_key.get_or_init(|| key.into()) == key {
            return std::future::ready(Err(ProviderError::Refused("payment_intent_unexpected_state".into()))).boxed();
        }
        self.bank.void(key, intent_id)
    }

    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        self.script.refund_keys.lock().unwrap().push(key.to_string());
        match self.script.refund.lock().unwrap().clone() {
            Some(response) => std::future::ready(response).boxed(),
            None => self.bank.refund(key, intent_id),
        }
    }

    fn refund_part<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        refund: &'a NewRefund,
    ) -> BoxFuture<'a, Result<Submission, ProviderError>> {
        self.script.refund_keys.lock().unwrap().push(key.to_string());
        match self.script.refund.lock().unwrap().clone() {
            Some(response) => {
                let made = |state| {
                    ProviderRefund::new(format!("re_{key}"), Some(refund.tag.clone()), refund.amount_minor, state)
                };
                std::future::ready(response.map(made).map(Submission::Made)).boxed()
            }
            None => self.bank.refund_part(key, intent_id, refund),
        }
    }

    fn refunds<'a>(
        &'a self,
        intent_id: &'a str,
        currency: &'a str,
    ) -> BoxFuture<'a, Result<Vec<ProviderRefund>, ProviderError>> {
        if self.hides_refunds {
            return std::future::ready(Err(ProviderError::Refused("resource_missing".into()))).boxed();
        }
        let listed = |it: ProviderRefund| match self.has_pending_refunds {
            true => ProviderRefund { state: Refund::Pending, ..it },
            false => it,
        };
        let earlier = self.earlier_refund.clone();
        self.bank
            .refunds(intent_id, currency)
            .map_ok(move |all| all.into_iter().map(listed).chain(earlier).collect())
            .boxed()
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        self.bank.inspect(intent_id).map_ok(|intent| Intent { created_s: self.created_s, ..intent }).boxed()
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        let named = |intent| Intent { ledger: self.ledger.clone(), created_s: self.created_s, ..intent };
        self.bank.list(after).map_ok(move |all| all.into_iter().map(named).collect()).boxed()
    }
}
