//! The simulated payment provider, called the bank in schedules. It is correct, but slow, and loses responses.
//!
//! A response may be lost after its step was taken, and during an outage there are none. A repeated idempotency key
//! gets the first response again, but the keys of partial refunds expire. The provider is outside the cluster and
//! survives every crash, and the checks compare the ledger with its records.

mod charge;
mod mishaps;
#[cfg(test)]
mod tests;
mod transfers;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_services::payments::payout_provider::{ListedTransfer, PayoutProvider};
use holdfast_services::payments::provider::{
    Authorization, Charge, Intent, MoneyBack, NewRefund, PaymentProvider, ProviderError, ProviderRefund, Refund,
    Submission,
};
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use charge::epoch_s;
pub use charge::{ChargeStatus, Line, SimRefund};

use super::clocks::elapsed;
use crate::random::stream;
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
/// The start of a charge's id, as at the sandbox. Below version 6 the payments service takes any other id for Stripe's,
/// and then takes no more steps at a bank with play money.
const INTENT_PREFIX: &str = "pi_sandbox_";
/// The code for an unknown charge.
const MISSING: &str = "resource_missing";
/// The number of charges in one page of a list.
const PAGE: usize = 100;
/// A partial refund that is sent this long after the first one with its key is paid again. Stripe may drop keys after a
/// day (<https://docs.stripe.com/api/idempotent_requests>); here that happens within most retries.
const REFUND_KEY_TTL: Duration = Duration::from_secs(1);

/// The provider.
pub struct SimProvider {
    trace: Arc<Trace>,
    lost_answers_percent: u32,
    slow_one_in: u32,
    accounts: Mutex<Accounts>,
}

/// The charges, by intent.
type Lines = BTreeMap<String, Line>;

struct Accounts {
    rng: SmallRng,
    outages: u32,
    is_healed: bool,
    authorisation_delay: Duration,
    lines: Lines,
    transfers: Vec<ListedTransfer>,
    /// Decides which refunds are pending, while mishaps go on.
    mishaps: Option<SmallRng>,
    /// The charge of each mishap, in their order.
    webhooks: Vec<String>,
    /// The response to each key, and the time from which new requests no longer get it.
    answered: BTreeMap<String, (Result<String, String>, Duration)>,
}

impl SimProvider {
    pub fn new(seed: u64, trace: Arc<Trace>) -> SimProvider {
        let accounts = Accounts {
            rng: stream(seed, "bank"),
            outages: 0,
            is_healed: false,
            authorisation_delay: Duration::ZERO,
            lines: BTreeMap::new(),
            transfers: Vec::new(),
            mishaps: None,
            webhooks: Vec::new(),
            answered: BTreeMap::new(),
        };
        let mut mood = stream(seed, "bank's mood");
        SimProvider {
            trace,
            lost_answers_percent: LOST_RESPONSES_PERCENT[mood.random_range(0..LOST_RESPONSES_PERCENT.len())],
            slow_one_in: SLOW_ONE_IN[mood.random_range(0..SLOW_ONE_IN.len())],
            accounts: Mutex::new(accounts),
        }
    }

    fn accounts(&self) -> MutexGuard<'_, Accounts> {
        self.accounts.lock().expect("nothing panics while the book is open")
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

    /// Returns the charges, by intent.
    pub fn lines(&self) -> BTreeMap<String, Line> {
        self.accounts().lines.clone()
    }

    /// Waits as long as a request takes. During an outage there is no response.
    async fn take_time(&self) -> Result<(), ProviderError> {
        self.take_time_up_to(SLOW_STEP_MS_MAX).await
    }

    async fn take_time_up_to(&self, slow_ms: u64) -> Result<(), ProviderError> {
        let delay_ms = {
            let Accounts { rng, is_healed, .. } = &mut *self.accounts();
            let max_ms = if !*is_healed && rng.random_range(0..self.slow_one_in) == 0 { slow_ms } else { STEP_MS_MAX };
            rng.random_range(0..max_ms)
        };
        sleep(Duration::from_millis(delay_ms)).await;
        if self.accounts().outages > 0 {
            return Err(ProviderError::Unreachable("the bank does not answer".into()));
        }
        Ok(())
    }

    /// Takes a step under its key: late, once, and perhaps without a response.
    fn step<'a>(
        &'a self,
        key: &'a str,
        take: impl FnOnce(&mut Lines, u64) -> Result<String, String> + Send + 'a,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.step_with_ttl(key, Duration::MAX, take)
    }

    /// The same, under a key that expires.
    fn step_with_ttl<'a>(
        &'a self,
        key: &'a str,
        key_ttl: Duration,
        take: impl FnOnce(&mut Lines, u64) -> Result<String, String> + Send + 'a,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        async move {
            let asked = elapsed();
            self.take_time().await?;
            let mut accounts = self.accounts();
            let response = match accounts.answered.get(key).filter(|(_, expires)| asked < *expires) {
                Some((response, _)) => response.clone(),
                None => {
                    let response = take(&mut accounts.lines, asked.as_nanos() as u64);
                    accounts.answered.insert(key.to_string(), (response.clone(), elapsed().saturating_add(key_ttl)));
                    response
                }
            };
            self.trace.note(format_args!("bank {key} {response:?}"));
            if !accounts.is_healed && accounts.rng.random_range(0..100) < self.lost_answers_percent {
                return Err(ProviderError::Unreachable("the answer was lost".into()));
            }
            response.map_err(ProviderError::Refused)
        }
        .boxed()
    }

    /// Returns a refund in its current state, as a client reads it after a repeated response.
    fn read_refund(&self, intent_id: &str, position: &str) -> ProviderRefund {
        let at: usize = position.parse().expect("the response to a refund is its position");
        self.accounts().lines[intent_id].listed_refunds().into_iter().nth_back(at).expect("refunds stay")
    }

    /// Returns the state in which the next refund begins.
    fn first_state(&self) -> Refund {
        mishaps::first_state(self.accounts().mishaps.as_mut())
    }

    /// Reads a charge, late.
    async fn read<T>(&self, intent_id: &str, read: impl FnOnce(&Line) -> T) -> Result<T, ProviderError> {
        // The service reads the charges of webhooks one by one. With slow reads it would still work through the mishaps
        // of a few seconds when the run has to be at rest.
        let slow_ms = if self.accounts().webhooks.is_empty() { SLOW_STEP_MS_MAX } else { STEP_MS_MAX };
        self.take_time_up_to(slow_ms).await?;
        self.accounts().lines.get(intent_id).map(read).ok_or_else(|| ProviderError::Refused(MISSING.into()))
    }
}

fn now_ns() -> u64 {
    elapsed().as_nanos() as u64
}

fn unexpected<T>() -> Result<T, String> {
    Err("payment_intent_unexpected_state".into())
}

/// Advances a charge, if its status allows the step.
fn advance(
    lines: &mut Lines,
    (intent_id, asked_ns): (&str, u64),
    allowed: &[ChargeStatus],
    to: ChargeStatus,
) -> Result<String, String> {
    match lines.get_mut(intent_id) {
        Some(line) if allowed.contains(&line.standing) => {
            line.standing = to;
            line.captures += u32::from(to == ChargeStatus::Captured);
            line.captured_ns = line.captured_ns.or_else(|| (to == ChargeStatus::Captured).then(now_ns));
            line.asked_ns = asked_ns;
            Ok(String::new())
        }
        Some(_) => unexpected(),
        None => Err(MISSING.into()),
    }
}

fn done(response: BoxFuture<'_, Result<String, ProviderError>>) -> BoxFuture<'_, Result<(), ProviderError>> {
    response.map(|result| result.map(|_| ())).boxed()
}

impl PaymentProvider for SimProvider {
    fn payouts(&self) -> Option<&dyn PayoutProvider> {
        Some(self)
    }

    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        self.step(key, move |lines, asked_ns| {
            let id = format!("{INTENT_PREFIX}{:08}", lines.len() + 1);
            let line = Line::new(charge, asked_ns);
            lines.insert(id.clone(), line);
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
        let held = |result: Result<(), ProviderError>| result.map(|()| Authorization::Held);
        let step = done(self.step(key, move |lines, asked_ns| {
            if token != GOOD_TOKEN {
                advance(lines, (intent_id, asked_ns), &[ChargeStatus::Created], ChargeStatus::Declined)?;
                return Err("generic_decline".into());
            }
            advance(lines, (intent_id, asked_ns), &[ChargeStatus::Created], ChargeStatus::Authorized)
        }));
        let delay = self.accounts().authorisation_delay;
        async move {
            sleep(delay).await;
            held(step.await)
        }
        .boxed()
    }

    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        done(self.step(key, move |lines, asked_ns| {
            advance(lines, (intent_id, asked_ns), &[ChargeStatus::Authorized], ChargeStatus::Captured)
        }))
    }

    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        let open = &[ChargeStatus::Created, ChargeStatus::Authorized, ChargeStatus::Declined];
        done(self.step(key, move |lines, asked_ns| advance(lines, (intent_id, asked_ns), open, ChargeStatus::Voided)))
    }

    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        let step = self.step(key, move |lines, asked_ns| {
            let line = lines.get_mut(intent_id).ok_or(MISSING)?;
            let amount_minor = line.amount_minor - line.refunded_minor();
            if amount_minor == 0 {
                return unexpected();
            }
            let refund = SimRefund { tag: None, amount_minor, at_ns: now_ns(), state: Refund::Arrived };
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
        let (amount_minor, state) = (refund.amount_minor, self.first_state());
        let step = self.step_with_ttl(key, REFUND_KEY_TTL, move |lines, asked_ns| {
            let line = lines.get_mut(intent_id).ok_or(MISSING)?;
            let paid = SimRefund { tag: Some(refund.tag.clone()), amount_minor, at_ns: now_ns(), state };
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
        self.read(intent_id, Line::listed_refunds).boxed()
    }

    fn money_back<'a>(&'a self, intent: &'a Intent) -> BoxFuture<'a, Result<MoneyBack, ProviderError>> {
        self.read(&intent.id, Line::money_back).boxed()
    }

    fn given_back(&self, since_s: u64) -> BoxFuture<'_, Result<Vec<String>, ProviderError>> {
        async move {
            self.take_time().await?;
            let is_recent = |refund: &SimRefund| epoch_s(refund.at_ns) >= since_s;
            let has_mishap = |line: &Line| line.mishap_ns.is_some_and(|at_ns| epoch_s(at_ns) >= since_s);
            let refunded =
                self.lines().into_iter().filter(|(_, it)| it.refunds.iter().any(is_recent) || has_mishap(it));
            Ok(refunded.map(|(id, _)| id).collect())
        }
        .boxed()
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        self.read(intent_id, move |line| line.intent(intent_id)).boxed()
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        async move {
            self.take_time().await?;
            let accounts = self.accounts();
            // The newest come first, as at Stripe: https://docs.stripe.com/api/pagination
            let lines = accounts.lines.iter().rev().filter(|(id, _)| after.is_none_or(|after| id.as_str() < after));
            let lines = lines.take(PAGE);
            Ok(lines.map(|(id, line)| line.intent(id)).collect())
        }
        .boxed()
    }
}
