//! The simulated bank: it keeps its promises, but late, and sometimes without an answer.
//!
//! Steps take time. An answer may be lost after the step was taken, and during an outage there are no answers. A
//! repeated key gets the first answer again. The bank is outside the cluster and survives every crash, and the checks
//! compare the ledger with its records.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_services::payments::provider::{
    self, Authorization, Charge, Intent, PaymentProvider, ProviderError, Refund,
};
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use super::clocks::{EPOCH_MS, elapsed};
use crate::random::stream;
use crate::trace::Trace;

/// A token with which payments succeed, and one with which they are declined.
pub const GOOD_TOKEN: &str = "tok_visa";
pub const BAD_TOKEN: &str = "tok_chargeDeclined";

/// The percentage of steps that are taken but not answered. Each run uses one of these.
const LOST_ANSWERS_PERCENT: [u32; 3] = [2, 6, 25];
/// One of this many steps takes long. Each run uses one of these.
const SLOW_ONE_IN: [u32; 3] = [40, 20, 6];
/// The longest time for a step. A slow one takes much longer than a lock and its grace.
const STEP_MS_MAX: u64 = 60;
const SLOW_STEP_MS_MAX: u64 = 9_000;
/// The start of a charge's id, as at the sandbox. Below version 6 the payments service takes any other id for Stripe's,
/// and then takes no more steps at a bank with play money.
const INTENT_PREFIX: &str = "pi_sandbox_";
/// The number of charges in one page of a list.
const PAGE: usize = 100;

/// The status of a charge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    Created,
    Authorized,
    Declined,
    Captured,
    Voided,
    Refunded,
}

/// One charge.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub order: String,
    /// The name of the ledger that created it, which changes with the payments service's key.
    pub ledger: String,
    pub payment: PaymentId,
    pub amount_minor: u64,
    pub currency: String,
    pub standing: Standing,
    /// The number of captures. More than one is an error of the caller.
    pub captures: u32,
    /// The times of the requests for its first and its last step, since the run began.
    pub created_ns: u64,
    pub asked_ns: u64,
}

impl Line {
    fn new(charge: &Charge, asked_ns: u64) -> Line {
        Line {
            order: charge.order.to_string(),
            ledger: charge.ledger.clone(),
            payment: charge.payment,
            amount_minor: charge.amount_minor,
            currency: charge.currency.to_string(),
            standing: Standing::Created,
            captures: 0,
            created_ns: asked_ns,
            asked_ns,
        }
    }

    fn intent(&self, id: &str) -> Intent {
        let standing = match self.standing {
            Standing::Created => provider::Standing::Created,
            Standing::Authorized => provider::Standing::Held,
            Standing::Declined => provider::Standing::Declined,
            Standing::Captured => provider::Standing::Captured,
            Standing::Voided => provider::Standing::Voided,
            Standing::Refunded => provider::Standing::Refunded,
        };
        Intent {
            id: id.to_string(),
            payment: Some(self.payment),
            order: self.order.parse::<OrderId>().ok(),
            ledger: Some(self.ledger.clone()),
            created_s: Some((EPOCH_MS + self.created_ns / 1_000_000) / 1_000),
            refunded_minor: if self.standing == Standing::Refunded { self.amount_minor } else { 0 },
            disputed: false,
            amount_minor: self.amount_minor,
            currency: self.currency.clone(),
            standing,
            failure: None,
            action_url: None,
        }
    }
}

/// The bank.
pub struct Bank {
    trace: Arc<Trace>,
    lost_answers_percent: u32,
    slow_one_in: u32,
    accounts: Mutex<Accounts>,
}

struct Accounts {
    rng: SmallRng,
    outages: u32,
    authorisation_delay: Duration,
    lines: BTreeMap<String, Line>,
    /// The answer to each key.
    answered: BTreeMap<String, Result<String, String>>,
}

impl Bank {
    pub fn new(seed: u64, trace: Arc<Trace>) -> Bank {
        let accounts = Accounts {
            rng: stream(seed, "bank"),
            outages: 0,
            authorisation_delay: Duration::ZERO,
            lines: BTreeMap::new(),
            answered: BTreeMap::new(),
        };
        let mut mood = stream(seed, "bank's mood");
        Bank {
            trace,
            lost_answers_percent: LOST_ANSWERS_PERCENT[mood.random_range(0..LOST_ANSWERS_PERCENT.len())],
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

    /// Delays every authorisation that begins from now on.
    pub fn delay_authorisations(&self, delay: Duration) {
        self.accounts().authorisation_delay = delay;
    }

    /// Returns the charges, by intent.
    pub fn lines(&self) -> BTreeMap<String, Line> {
        self.accounts().lines.clone()
    }

    /// Waits as long as a request takes. During an outage there is no answer.
    async fn take_time(&self) -> Result<(), ProviderError> {
        let delay_ms = {
            let slow_one_in = self.slow_one_in;
            let rng = &mut self.accounts().rng;
            let max_ms = if rng.random_range(0..slow_one_in) == 0 { SLOW_STEP_MS_MAX } else { STEP_MS_MAX };
            rng.random_range(0..max_ms)
        };
        sleep(Duration::from_millis(delay_ms)).await;
        if self.accounts().outages > 0 {
            return Err(ProviderError::Unreachable("the bank does not answer".into()));
        }
        Ok(())
    }

    /// Takes a step under its key: late, once, and perhaps without an answer.
    fn step<'a>(
        &'a self,
        key: &'a str,
        take: impl FnOnce(&mut BTreeMap<String, Line>, u64) -> Result<String, String> + Send + 'a,
    ) -> BoxFuture<'a, Result<String, ProviderError>> {
        async move {
            let asked_ns = elapsed().as_nanos() as u64;
            self.take_time().await?;
            let mut accounts = self.accounts();
            let answer = match accounts.answered.get(key) {
                Some(answer) => answer.clone(),
                None => {
                    let answer = take(&mut accounts.lines, asked_ns);
                    accounts.answered.insert(key.to_string(), answer.clone());
                    answer
                }
            };
            self.trace.note(format_args!("bank {key} {answer:?}"));
            if accounts.rng.random_range(0..100) < self.lost_answers_percent {
                return Err(ProviderError::Unreachable("the answer was lost".into()));
            }
            answer.map_err(ProviderError::Refused)
        }
        .boxed()
    }
}

fn unexpected<T>() -> Result<T, String> {
    Err("payment_intent_unexpected_state".into())
}

/// Advances a charge, if its status allows the step.
fn advance(
    lines: &mut BTreeMap<String, Line>,
    (intent_id, asked_ns): (&str, u64),
    allowed: &[Standing],
    to: Standing,
) -> Result<String, String> {
    match lines.get_mut(intent_id) {
        Some(line) if allowed.contains(&line.standing) => {
            line.standing = to;
            line.captures += u32::from(to == Standing::Captured);
            line.asked_ns = asked_ns;
            Ok(String::new())
        }
        Some(_) => unexpected(),
        None => Err("resource_missing".into()),
    }
}

fn done(answer: BoxFuture<'_, Result<String, ProviderError>>) -> BoxFuture<'_, Result<(), ProviderError>> {
    answer.map(|result| result.map(|_| ())).boxed()
}

impl PaymentProvider for Bank {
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
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>> {
        let held = |result: Result<(), ProviderError>| result.map(|()| Authorization::Held);
        let step = done(self.step(key, move |lines, asked_ns| {
            if token != GOOD_TOKEN {
                advance(lines, (intent_id, asked_ns), &[Standing::Created], Standing::Declined)?;
                return Err("generic_decline".into());
            }
            advance(lines, (intent_id, asked_ns), &[Standing::Created], Standing::Authorized)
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
            advance(lines, (intent_id, asked_ns), &[Standing::Authorized], Standing::Captured)
        }))
    }

    fn void<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        let open = &[Standing::Created, Standing::Authorized, Standing::Declined];
        done(self.step(key, move |lines, asked_ns| advance(lines, (intent_id, asked_ns), open, Standing::Voided)))
    }

    fn refund<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        let step = self.step(key, move |lines, asked_ns| {
            advance(lines, (intent_id, asked_ns), &[Standing::Captured], Standing::Refunded)
        });
        step.map(|result| result.map(|_| Refund::Arrived)).boxed()
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        async move {
            self.take_time().await?;
            let accounts = self.accounts();
            let line =
                accounts.lines.get(intent_id).ok_or_else(|| ProviderError::Refused("resource_missing".into()))?;
            Ok(line.intent(intent_id))
        }
        .boxed()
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
