//! Providers that violate their guarantees.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::{FutureExt, TryFutureExt};
use holdfast_ledger::money::Currency;
use holdfast_services::payments::payout_provider::{NewTransfer, PayoutProvider, TransferFilter, TransferPage};
use holdfast_services::payments::provider::{
    Authorization, Charge, Intent, MoneyBackEvent, NewRefund, PaymentProvider, ProviderError, ProviderKind,
    ProviderRefund, Refund, Submission,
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
    /// The most charges in a page of their list.
    pub page_rows: Option<usize>,
    /// Whether the account has an event for each refund.
    pub has_events: bool,
    /// Whether an instance can serve alone, so that the others stand by.
    pub has_standbys: bool,
    /// The rejection of every transfer to a seller.
    pub transfer_error: Option<ProviderError>,
    /// Whether the shop can have no balance in the currency of its sellers.
    pub lacks_currency: bool,
    /// How long after its request a transfer may still be made.
    pub transfer_delay: Duration,
    /// How long a list of transfers takes.
    pub listing: Duration,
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
    requests: Mutex<Vec<&'static str>>,
    is_down: AtomicBool,
    payments_per_s: AtomicU32,
    /// What the provider says about every seller's account, in place of the sandbox.
    readiness: Mutex<Option<Option<bool>>>,
}

impl Scripted {
    /// Begins or ends an outage of the requests that [`Scripted::take_count`] counts.
    pub fn set_down(&self, is_down: bool) {
        self.script.is_down.store(is_down, Ordering::Relaxed);
    }

    pub fn set_rate(&self, payments_per_s: u32) {
        self.script.payments_per_s.store(payments_per_s, Ordering::Relaxed);
    }

    /// Sets whether the sellers' accounts are ready. `None` deletes them.
    pub fn set_readiness(&self, is_ready: Option<bool>) {
        *self.script.readiness.lock().unwrap() = Some(is_ready);
    }

    /// Returns how often a request was made since the last call for it.
    pub fn take_count(&self, request: &str) -> usize {
        self.script.requests.lock().unwrap().extract_if(.., |made| *made == request).count()
    }

    /// Counts a request, and makes it unless the provider is down.
    fn counted<'a, T>(
        &'a self,
        request: &'static str,
        make: impl Future<Output = Result<T, ProviderError>> + Send + 'a,
    ) -> BoxFuture<'a, Result<T, ProviderError>> {
        self.script.requests.lock().unwrap().push(request);
        let is_down = self.script.is_down.load(Ordering::Relaxed);
        async move { if is_down { Err(ProviderError::Unreachable("status 503".into())) } else { make.await } }.boxed()
    }

    fn sandbox_payouts(&self) -> &dyn PayoutProvider {
        self.bank.payouts().unwrap()
    }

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
        Some(self)
    }

    fn payments_per_s(&self) -> u32 {
        self.script.payments_per_s.load(Ordering::Relaxed)
    }

    fn can_serve_alone(&self) -> bool {
        self.has_standbys
    }

    fn given_back(&self, _since_s: u64) -> BoxFuture<'_, Result<Vec<MoneyBackEvent>, ProviderError>> {
        let mut events = Vec::new();
        for line in self.bank.charges().into_iter().filter(|_| self.has_events) {
            let event = |refund: ProviderRefund| MoneyBackEvent { id: refund.id, intent_id: line.intent_id.clone() };
            events.extend(self.bank.refunds_of(&line.intent_id).into_iter().map(event));
        }
        self.counted("given_back", async { Ok(events) })
    }

    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.counted("create_intent", tokio::time::sleep(self.creation).then(|()| self.bank.create_intent(key, charge)))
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
        self.counted(
            "inspect",
            self.bank.inspect(intent_id).map_ok(|intent| Intent { created_s: self.created_s, ..intent }),
        )
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        let named = |intent| Intent { ledger: self.ledger.clone(), created_s: self.created_s, ..intent };
        let rows = self.page_rows.unwrap_or(usize::MAX);
        self.counted("list", self.bank.list(after).map_ok(move |all| all.into_iter().take(rows).map(named).collect()))
    }
}

impl PayoutProvider for Scripted {
    fn delay_max(&self) -> Duration {
        self.transfer_delay
    }

    fn create_account<'a>(
        &'a self,
        key: &'a str,
        email: &'a str,
        country: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.counted("create_account", self.sandbox_payouts().create_account(key, email, country))
    }

    fn is_ready<'a>(&'a self, _account: &'a str) -> BoxFuture<'a, Result<Option<bool>, ProviderError>> {
        std::future::ready(Ok(self.script.readiness.lock().unwrap().unwrap_or(Some(true)))).boxed()
    }

    fn settles_in(&self, _currency: Currency) -> BoxFuture<'_, Result<bool, ProviderError>> {
        std::future::ready(Ok(!self.lacks_currency)).boxed()
    }

    fn onboarding_link<'a>(
        &'a self,
        account: &'a str,
        return_url: &'a str,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.sandbox_payouts().onboarding_link(account, return_url)
    }

    fn transfer<'a>(
        &'a self,
        key: &'a str,
        ledger: &'a str,
        new: &'a NewTransfer,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        match self.transfer_error.clone() {
            Some(error) => self.counted("transfer", async { Err(error) }),
            None => self.sandbox_payouts().transfer(key, ledger, new),
        }
    }

    fn transfers<'a>(
        &'a self,
        filter: TransferFilter<'a>,
        after: Option<&'a str>,
    ) -> BoxFuture<'a, Result<TransferPage, ProviderError>> {
        let slowly = async move {
            tokio::time::sleep(self.listing).await;
            self.sandbox_payouts().transfers(filter, after).await
        };
        slowly.boxed()
    }
}
