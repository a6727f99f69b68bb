//! The simulated payment provider, called the bank in schedules. It is correct, but slow, and loses responses.
//!
//! A request takes effect whatever becomes of its caller, who may have died or given up by then.
//! A response may be lost after its step was taken, and during an outage there are none. A repeated idempotency key
//! gets the first response again, but the keys of partial refunds expire. The provider is outside the cluster and
//! survives every crash, and the checks compare the ledger with its records.

mod buyers;
mod charge;
mod mishaps;
mod strangers;
#[cfg(test)]
mod tests;
mod transfers;
mod troubles;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_ledger::id::PaymentId;
use holdfast_services::payments::payout_provider::{ListedTransfer, PayoutProvider};
use holdfast_services::payments::provider::{
    Authorization, Charge, Intent, MoneyBack, MoneyBackEvent, NewRefund, PaymentProvider, ProviderError, ProviderKind,
    ProviderRefund, Refund, Submission,
};
use parking_lot::{Mutex, MutexGuard};
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::{sleep, timeout};

use charge::epoch_s;
pub use charge::{ChargeStatus, Line, SimRefund};
pub use strangers::OTHER_SHOP;

use super::clocks::elapsed;
use super::outside;
use super::request_log::{Act, RequestLog};
use super::triggers::Triggers;
use crate::random::{magnitude, stream};
use crate::reach::{Area, Reach};
use crate::schedule::Payments;
use crate::trace::Trace;

/// A token with which payments succeed, and one with which they are declined.
pub const GOOD_TOKEN: &str = "tok_visa";
pub const BAD_TOKEN: &str = "tok_chargeDeclined";

/// The percentage of steps that are carried out without a response. Each run uses one of these.
const LOST_RESPONSES_PERCENT: [u32; 3] = [2, 6, 25];
/// One of this many steps takes long. Each run uses one of these.
const SLOW_ONE_IN: [u32; 3] = [40, 20, 6];
/// The longest time for a step. A slow one takes much longer than a lock and its grace.
const STEP_MS_MAX: u64 = 60;
const SLOW_STEP_MS_MAX: u64 = 9_000;
/// The caller of every second slow step gives up within this time, in milliseconds.
const CALLERS_TIMEOUT_MS_MAX: u64 = 2_000;
/// The start of a charge's id, as at the sandbox.
const INTENT_PREFIX: &str = "pi_sandbox_";
/// The code for an unknown charge.
const MISSING: &str = "resource_missing";
/// The code for a step that the status of its charge does not allow.
const UNEXPECTED: &str = "payment_intent_unexpected_state";
/// No further delay, and a key that never expires.
const PLAIN_STEP: (Duration, Duration) = (Duration::ZERO, Duration::MAX);
/// Stripe's code for a card that the issuer declines.
const DECLINED: &str = "generic_decline";
/// The rate limit of the provider as Stripe. It is too high to slow a waiting room down.
const PAYMENTS_PER_S: u32 = 1_000;
/// A partial refund that is sent this long after the first one with its key is paid again. Stripe may drop keys after a
/// day (<https://docs.stripe.com/api/idempotent_requests>); here that happens within most retries.
const REFUND_KEY_TTL: Duration = Duration::from_secs(1);

/// The provider.
pub struct SimProvider {
    pub setup: Payments,
    pub log: RequestLog,
    trace: Arc<Trace>,
    triggers: Arc<Triggers>,
    lost_answers_percent: u32,
    slow_one_in: u32,
    at_once_percent: u32,
    redirected_percent: u32,
    trouble_percent: u32,
    accounts: Arc<Mutex<Accounts>>,
    requests: Mutex<Reach>,
}

/// News of a charge.
#[derive(Debug, Clone)]
pub enum Webhook {
    /// Its buyer or their bank has changed its status.
    Status(String, PaymentId),
    /// Its refunds or its dispute have changed.
    MoneyBack(String),
}

struct Accounts {
    rng: SmallRng,
    outages: u32,
    /// The number of requests that are on their way.
    in_flight: u32,
    is_healed: bool,
    authorisation_delay: Duration,
    /// The charges, by intent.
    lines: BTreeMap<String, Line>,
    transfers: Vec<ListedTransfer>,
    /// The time of each transfer, since the run began.
    transferred_ns: Vec<u64>,
    /// Decides which refunds are pending, while mishaps go on.
    mishaps: Option<SmallRng>,
    has_had_mishap: bool,
    /// The oldest first.
    webhooks: Vec<Webhook>,
    /// The response to each key, and the time from which new requests no longer get it.
    answered: BTreeMap<String, (Result<String, String>, Duration)>,
}

impl SimProvider {
    pub fn new(
        seed: u64,
        at_once_percent: u32,
        redirected_percent: u32,
        trace: Arc<Trace>,
        triggers: Arc<Triggers>,
    ) -> SimProvider {
        let accounts = Accounts {
            rng: stream(seed, "bank"),
            outages: 0,
            in_flight: 0,
            is_healed: false,
            authorisation_delay: Duration::ZERO,
            lines: BTreeMap::new(),
            transfers: Vec::new(),
            transferred_ns: Vec::new(),
            mishaps: None,
            has_had_mishap: false,
            webhooks: Vec::new(),
            answered: BTreeMap::new(),
        };
        let mut mood = stream(seed, "bank's mood");
        SimProvider {
            setup: Payments::default(),
            log: RequestLog::default(),
            trace,
            triggers,
            at_once_percent,
            redirected_percent,
            trouble_percent: 0,
            lost_answers_percent: LOST_RESPONSES_PERCENT[mood.random_range(0..LOST_RESPONSES_PERCENT.len())],
            slow_one_in: SLOW_ONE_IN[mood.random_range(0..SLOW_ONE_IN.len())],
            accounts: Arc::new(Mutex::new(accounts)),
            requests: Mutex::default(),
        }
    }

    /// Lets this share of the payments and refunds have [troubles].
    pub fn with_troubles(self, trouble_percent: u32) -> SimProvider {
        SimProvider { trouble_percent, ..self }
    }

    pub fn with_setup(self, setup: Payments) -> SimProvider {
        let (lost_answers_percent, slow_one_in) =
            if setup.is_calm { (0, u32::MAX) } else { (self.lost_answers_percent, self.slow_one_in) };
        SimProvider { setup, lost_answers_percent, slow_one_in, ..self }
    }

    fn accounts(&self) -> MutexGuard<'_, Accounts> {
        self.accounts.lock()
    }

    fn count(&self, request: &str) {
        self.requests.lock().count(Area::Service, request, 1);
    }

    /// Returns the number of requests of each kind.
    pub fn requests(&self) -> Reach {
        self.requests.lock().clone()
    }

    /// Begins or ends an outage.
    pub fn outage(&self, begins: bool) {
        let mut accounts = self.accounts();
        accounts.outages = if begins { accounts.outages + 1 } else { accounts.outages - 1 };
    }

    /// Responds to every later request, and quickly. No bound on recovery holds while a request may be slow by chance.
    pub fn heal(&self) {
        self.accounts().is_healed = true;
    }

    /// Delays every authorisation that begins from now on.
    pub fn delay_authorisations(&self, delay: Duration) {
        self.accounts().authorisation_delay = delay;
    }

    /// Returns the charges that the run has made, by intent.
    pub fn lines(&self) -> BTreeMap<String, Line> {
        self.all_lines().into_iter().filter(|(_, line)| !line.is_strange()).collect()
    }

    /// Returns them with the [strangers].
    pub fn all_lines(&self) -> BTreeMap<String, Line> {
        self.accounts().lines.clone()
    }

    /// Changes the charges and the transfers, without a webhook.
    pub fn change<T>(&self, change: impl FnOnce(&mut BTreeMap<String, Line>, &mut Vec<ListedTransfer>) -> T) -> T {
        let Accounts { lines, transfers, .. } = &mut *self.accounts();
        change(lines, transfers)
    }

    /// Returns the webhooks so far, from the one at position `from`.
    pub fn webhooks(&self, from: usize) -> Vec<Webhook> {
        self.accounts().webhooks[from..].to_vec()
    }

    /// Returns whether a request may still take effect.
    pub fn is_busy(&self) -> bool {
        self.accounts().in_flight > 0
    }

    /// Sends a request, which takes `delay` and up to `slow_ms` more. It runs on a machine that never fails, so it takes
    /// effect also if its caller dies or gives up. During an outage it has no effect.
    async fn send<T: Send + 'static>(
        &self,
        (delay, slow_ms): (Duration, u64),
        effect: impl FnOnce(&mut Accounts) -> T + Send + 'static,
    ) -> Result<T, ProviderError> {
        // The operator's reconciliation must not make a run longer.
        let is_operator = madsim::plugin::node() == outside().id();
        if is_operator && self.accounts().is_healed {
            return Ok(effect(&mut self.accounts()));
        }
        let (delay, timeout_ms) = {
            let Accounts { rng, is_healed, in_flight, .. } = &mut *self.accounts();
            let is_slow = !*is_healed && !is_operator && rng.random_range(0..self.slow_one_in) == 0;
            let delay = delay
                + Duration::from_millis(if is_slow {
                    magnitude(rng, slow_ms / 16..=slow_ms)
                } else {
                    rng.random_range(0..STEP_MS_MAX)
                });
            *in_flight += 1;
            (delay, (is_slow && rng.random()).then(|| rng.random_range(0..CALLERS_TIMEOUT_MS_MAX)))
        };
        self.triggers.reach("bank_request", 0);
        let accounts = self.accounts.clone();
        let request = outside().spawn(async move {
            sleep(delay).await;
            let accounts = &mut *accounts.lock();
            accounts.in_flight -= 1;
            (accounts.outages == 0).then(|| effect(accounts))
        });
        let response =
            timeout(timeout_ms.map_or(2 * delay + Duration::from_secs(1), Duration::from_millis), request).await;
        response
            .ok()
            .and_then(Result::ok)
            .flatten()
            .ok_or(ProviderError::Unreachable("the bank does not answer".into()))
    }

    /// Waits as long as a request without an effect takes.
    async fn take_time_up_to(&self, slow_ms: u64) -> Result<(), ProviderError> {
        self.send((Duration::ZERO, slow_ms), |_| ()).await
    }

    /// Takes a step under its key, which expires after `key_ttl`: late, once, and perhaps without a response.
    fn step(
        &self,
        key: &str,
        (delay, key_ttl): (Duration, Duration),
        take: impl FnOnce(&mut Accounts, u64) -> Result<String, String> + Send + 'static,
    ) -> BoxFuture<'_, Result<String, ProviderError>> {
        let logged = self.log.begin(Act::Step, key);
        let (key, asked, lost_percent) = (key.to_string(), elapsed(), self.lost_answers_percent);
        let (trace, triggers) = (self.trace.clone(), self.triggers.clone());
        let effect = move |accounts: &mut Accounts| {
            if accounts.answered.get(&key).is_none_or(|(_, expires)| asked >= *expires) {
                let response = take(accounts, asked.as_nanos() as u64);
                accounts.answered.insert(key.clone(), (response, elapsed().saturating_add(key_ttl)));
                triggers.reach("bank_effect", 0);
            }
            let response = accounts.answered[&key].0.clone();
            trace.note(format_args!("bank {key} {response:?}"));
            if !accounts.is_healed && accounts.rng.random_ratio(lost_percent, 100) {
                return Err(ProviderError::Unreachable("the answer was lost".into()));
            }
            response.map_err(|code| {
                if code == DECLINED { ProviderError::Declined(code) } else { ProviderError::Refused(code) }
            })
        };
        self.send((delay, SLOW_STEP_MS_MAX), effect).map(|sent| sent?).inspect(move |_| self.log.end(logged)).boxed()
    }

    /// Advances a charge, if its status allows the step.
    fn advance(
        &self,
        (key, delay): (&str, Duration),
        intent_id: &str,
        allowed: &'static [ChargeStatus],
        to: ChargeStatus,
    ) -> BoxFuture<'_, Result<(), ProviderError>> {
        let intent_id = intent_id.to_string();
        let step = self.step(key, (delay, Duration::MAX), move |accounts, asked_ns| {
            let line = accounts.lines.get_mut(&intent_id).ok_or(MISSING)?;
            if !allowed.contains(&line.standing) {
                return Err(UNEXPECTED.into());
            }
            line.advance(to);
            line.asked_ns = asked_ns;
            if to == ChargeStatus::Declined { Err(DECLINED.into()) } else { Ok(String::new()) }
        });
        step.map(|result| result.map(drop)).boxed()
    }

    /// Lets the buyer's bank pay a charge: with the response, or at any time up to long after the lock.
    fn take_at_once(&self, key: &str, intent_id: &str) -> BoxFuture<'_, Result<Authorization, ProviderError>> {
        let (intent, shared, trace) = (intent_id.to_string(), self.accounts.clone(), self.trace.clone());
        let step = self.step(key, PLAIN_STEP, move |accounts, asked_ns| {
            let line =
                accounts.lines.get_mut(&intent).filter(|it| it.standing == ChargeStatus::Created).ok_or(UNEXPECTED)?;
            line.asked_ns = asked_ns;
            if accounts.is_healed || accounts.rng.random_ratio(1, 4) {
                line.advance(ChargeStatus::Captured);
                return Ok("taken".into());
            }
            line.advance(ChargeStatus::Processing);
            let delay_ms = magnitude(&mut accounts.rng, STEP_MS_MAX..=SLOW_STEP_MS_MAX);
            accounts.in_flight += 1;
            outside().spawn(buyers::follow(shared, trace, intent, vec![(delay_ms, ChargeStatus::Captured)]));
            Ok(String::new())
        });
        let state = |taken: String| {
            if taken.is_empty() { Authorization::Waits { action_url: None } } else { Authorization::Taken }
        };
        step.map(move |result| result.map(state)).boxed()
    }

    /// Returns a refund in its current state, as a client reads it after a repeated response.
    fn read_refund(&self, intent_id: &str, position: &str) -> ProviderRefund {
        let at: usize = position.parse().expect("the response to a refund is its position");
        self.accounts().lines[intent_id].listed_refunds().into_iter().nth_back(at).expect("refunds stay")
    }

    /// Reads a charge, late.
    async fn read<T>(&self, intent_id: &str, read: impl FnOnce(&Line) -> T) -> Result<T, ProviderError> {
        // The service reads the charges of webhooks one by one. With slow reads it would still work through the mishaps
        // of a few seconds when the run has to be at rest.
        let slow_ms = if self.accounts().has_had_mishap { STEP_MS_MAX } else { SLOW_STEP_MS_MAX };
        self.log.begin(Act::Read, intent_id);
        self.take_time_up_to(slow_ms).await?;
        self.accounts().lines.get(intent_id).map(read).ok_or_else(|| ProviderError::Refused(MISSING.into()))
    }
}

/// Returns the id of the charge that follows this many others.
fn intent_id(others: usize) -> String {
    format!("{INTENT_PREFIX}{:08}", others + 1)
}

fn now_ns() -> u64 {
    elapsed().as_nanos() as u64
}

impl PaymentProvider for SimProvider {
    fn payouts(&self) -> Option<&dyn PayoutProvider> {
        Some(self)
    }

    fn kind(&self) -> ProviderKind {
        if self.setup.is_stripe { ProviderKind::StripeTest } else { ProviderKind::Sandbox }
    }

    fn payments_per_s(&self) -> u32 {
        if self.setup.is_stripe { PAYMENTS_PER_S } else { 0 }
    }

    fn can_serve_alone(&self) -> bool {
        self.setup.has_standby
    }

    fn share_rate(&self, instances: usize) {
        self.log.begin(Act::Share, instances);
    }

    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.count("create_intent");
        // Stripe needs a method. The trouble delays all others of its payment, so it is rarer.
        if charge.methods.is_empty() || self.has_trouble() && self.has_trouble() {
            let rejected =
                |reached: Result<(), _>| reached.and(Err(ProviderError::Fault(troubles::KEY_EXPIRED.into())));
            return self.take_time_up_to(STEP_MS_MAX).map(rejected).boxed();
        }
        let (charge, percent) = (charge.clone(), self.at_once_percent);
        let redirected_percent = self.redirected_percent;
        self.step(key, PLAIN_STEP, move |Accounts { lines, rng, .. }, asked_ns| {
            let id = intent_id(lines.len());
            let takes_at_once = percent > 0 && charge.token == GOOD_TOKEN && rng.random_ratio(percent, 100);
            let is_redirected =
                redirected_percent > 0 && charge.token == GOOD_TOKEN && rng.random_ratio(redirected_percent, 100);
            lines.insert(id.clone(), Line { takes_at_once, is_redirected, ..Line::new(&charge, asked_ns) });
            Ok(id)
        })
    }

    fn authorize<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        token: &'a str,
        _return_url: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>> {
        self.count("authorize");
        if self.accounts().lines.get(intent_id).is_some_and(|line| line.is_redirected) {
            return self.redirect(key, intent_id);
        }
        if self.accounts().lines.get(intent_id).is_some_and(|line| line.takes_at_once) {
            return self.take_at_once(key, intent_id);
        }
        let to = if token == GOOD_TOKEN { ChargeStatus::Authorized } else { ChargeStatus::Declined };
        let delay = self.accounts().authorisation_delay;
        let step = self.advance((key, delay), intent_id, &[ChargeStatus::Created], to);
        step.map(|result| result.map(|()| Authorization::Held)).boxed()
    }

    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        self.count("capture");
        // After a third rejection, the service would wait for longer than a run does.
        let is_early = [":capture:", ":capture-1:"].iter().any(|step| key.contains(step));
        if is_early && self.has_trouble() {
            return self.reject_capture(key, intent_id);
        }
        self.advance((key, Duration::ZERO), intent_id, &[ChargeStatus::Authorized], ChargeStatus::Captured)
    }

    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        self.count("void");
        let open = &[ChargeStatus::Created, ChargeStatus::Waiting, ChargeStatus::Authorized, ChargeStatus::Declined];
        // A restore can give a payment another charge. Stripe repeats no response to a request with other parameters
        // (<https://docs.stripe.com/api/idempotent_requests>), and our client then sends it under a new key.
        self.advance((&format!("{key}:{intent_id}"), Duration::ZERO), intent_id, open, ChargeStatus::Voided)
    }

    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        self.count("refund");
        let (intent, is_unfunded) = (intent_id.to_string(), self.has_trouble());
        let step = self.step(key, PLAIN_STEP, move |Accounts { lines, mishaps, webhooks, .. }, asked_ns| {
            let line = lines.get_mut(&intent).ok_or(MISSING)?;
            let amount_minor = line.amount_minor - line.refunded_minor();
            if amount_minor == 0 {
                return Err(UNEXPECTED.into());
            }
            if is_unfunded {
                return Err(troubles::BALANCE_TOO_LOW.into());
            }
            let state = mishaps::first_state(mishaps.as_mut().filter(|_| !line.is_strange()));
            let refund = SimRefund { tag: None, amount_minor, at_ns: now_ns(), state };
            webhooks.push(Webhook::MoneyBack(intent));
            Ok(line.refund(refund, asked_ns)?.to_string())
        });
        step.map(move |result| result.map(|position| self.read_refund(intent_id, &position).state)).boxed()
    }

    fn refund_part<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        refund: &'a NewRefund,
    ) -> BoxFuture<'a, Result<Submission, ProviderError>> {
        self.count("refund_part");
        let (intent, tag, amount_minor) = (intent_id.to_string(), Some(refund.tag.clone()), refund.amount_minor);
        let is_unfunded = self.has_trouble();
        // A slow instance may still hold a rejected request, but never for the day that a real key lasts.
        let key_ttl = if is_unfunded { Duration::MAX } else { REFUND_KEY_TTL };
        let step = self.step(key, (Duration::ZERO, key_ttl), move |accounts, asked_ns| {
            if is_unfunded {
                return Err(troubles::BALANCE_TOO_LOW.into());
            }
            let state = mishaps::first_state(accounts.mishaps.as_mut());
            let line = accounts.lines.get_mut(&intent).ok_or(MISSING)?;
            let paid = SimRefund { tag, amount_minor, at_ns: now_ns(), state };
            accounts.webhooks.push(Webhook::MoneyBack(intent));
            Ok(format!("{amount_minor} {}", line.refund(paid, asked_ns)?))
        });
        let submission = move |paid: String| match paid.strip_prefix(&format!("{amount_minor} ")) {
            Some(position) => Submission::Made(self.read_refund(intent_id, position)),
            None => Submission::KeyUsed,
        };
        step.map(move |result| result.map(submission)).boxed()
    }

    fn refunds<'a>(
        &'a self,
        intent_id: &'a str,
        _: &'a str,
    ) -> BoxFuture<'a, Result<Vec<ProviderRefund>, ProviderError>> {
        self.count("refunds");
        self.read(intent_id, Line::listed_refunds).boxed()
    }

    fn money_back<'a>(&'a self, intent: &'a Intent) -> BoxFuture<'a, Result<MoneyBack, ProviderError>> {
        self.count("money_back");
        self.read(&intent.id, Line::money_back).boxed()
    }

    fn given_back(&self, since_s: u64) -> BoxFuture<'_, Result<Vec<MoneyBackEvent>, ProviderError>> {
        self.count("given_back");
        async move {
            self.take_time_up_to(SLOW_STEP_MS_MAX).await?;
            let is_recent = |refund: &SimRefund| epoch_s(refund.at_ns) >= since_s;
            let has_mishap = |line: &Line| line.mishap_ns.is_some_and(|at_ns| epoch_s(at_ns) >= since_s);
            let refunded =
                self.all_lines().into_iter().filter(|(_, it)| it.refunds.iter().any(is_recent) || has_mishap(it));
            let event = |(intent_id, it): (String, Line)| MoneyBackEvent {
                id: format!("{intent_id} {} {:?}", it.refunds.len(), it.mishap_ns),
                intent_id,
            };
            Ok(refunded.map(event).collect())
        }
        .boxed()
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        self.count("inspect");
        self.read(intent_id, move |line| line.intent(intent_id)).boxed()
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        self.count("list");
        async move {
            self.take_time_up_to(SLOW_STEP_MS_MAX).await?;
            let accounts = self.accounts();
            // The newest come first, as at Stripe: https://docs.stripe.com/api/pagination
            let lines = accounts.lines.iter().rev().filter(|(id, _)| after.is_none_or(|after| id.as_str() < after));
            let lines = lines.take(self.setup.page_rows);
            Ok(lines.map(|(id, line)| line.intent(id)).collect())
        }
        .boxed()
    }
}
