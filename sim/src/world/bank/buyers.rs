//! Charges that wait for their buyer: at a 3-D Secure challenge, or on the page of a wallet or a bank.
//!
//! The buyer confirms, cancels or never responds. A confirmed charge may stay in processing, and then succeed or fail.
//! As at Stripe, it can be cancelled only before that (<https://docs.stripe.com/payments/paymentintents/lifecycle>).

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_services::payments::provider::{Authorization, ProviderError};
use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use super::charge::BANK_PAGE;
use super::{Accounts, ChargeStatus, PLAIN_STEP, SLOW_STEP_MS_MAX, STEP_MS_MAX, SimProvider, UNEXPECTED, Webhook};
use crate::random::magnitude;
use crate::trace::Trace;
use crate::world::outside;

/// The longest time for a buyer to respond, in milliseconds. It outlasts the locks of `money` seeds.
const BUYER_MS_MAX: u64 = 2_500;
/// The shortest time of a slow bank, in milliseconds. Real ones can take days, so it outlasts a restore.
const SLOW_BANK_MS_MIN: u64 = 7_000;

/// The statuses that a waiting charge goes through, each after a delay in milliseconds.
type Course = Vec<(u64, ChargeStatus)>;

impl SimProvider {
    /// Confirms a charge, which then waits for its buyer.
    pub(super) fn redirect(&self, key: &str, intent_id: &str) -> BoxFuture<'_, Result<Authorization, ProviderError>> {
        let intent = intent_id.to_string();
        let shared = self.accounts.clone();
        let trace = self.trace.clone();
        let step = self.step(key, PLAIN_STEP, move |accounts, asked_ns| {
            let line =
                accounts.lines.get_mut(&intent).filter(|it| it.standing == ChargeStatus::Created).ok_or(UNEXPECTED)?;
            line.asked_ns = asked_ns;
            line.advance(ChargeStatus::Waiting);
            let paid = if line.takes_at_once { ChargeStatus::Captured } else { ChargeStatus::Authorized };
            let course = if accounts.is_healed { vec![(STEP_MS_MAX, paid)] } else { draw(&mut accounts.rng, paid) };
            accounts.in_flight += 1;
            outside().spawn(follow(shared, trace, intent, course));
            Ok(BANK_PAGE.into())
        });
        step.map(|result| result.map(|url| Authorization::Waits { action_url: Some(url) })).boxed()
    }
}

fn draw(rng: &mut SmallRng, paid: ChargeStatus) -> Course {
    let buyer_ms = magnitude(rng, STEP_MS_MAX..=BUYER_MS_MAX);
    let least_ms = if rng.random_ratio(2, 3) { SLOW_BANK_MS_MIN } else { STEP_MS_MAX };
    let bank_ms = magnitude(rng, least_ms..=SLOW_STEP_MS_MAX);
    match rng.random_range(0..10) {
        0 => Vec::new(),
        1 => vec![(buyer_ms, ChargeStatus::Declined)],
        2 => vec![(buyer_ms, ChargeStatus::Processing), (bank_ms, ChargeStatus::Declined)],
        3..6 => vec![(buyer_ms, ChargeStatus::Processing), (bank_ms, paid)],
        _ => vec![(buyer_ms, paid)],
    }
}

/// Takes a charge through its course, unless it is cancelled first.
pub(super) async fn follow(shared: Arc<Mutex<Accounts>>, trace: Arc<Trace>, intent: String, course: Course) {
    for (delay_ms, status) in course {
        sleep(Duration::from_millis(delay_ms)).await;
        let accounts = &mut *shared.lock();
        let line = accounts.lines.get_mut(&intent).expect("charges stay");
        if line.standing == ChargeStatus::Voided {
            break;
        }
        line.advance(status);
        accounts.webhooks.push(Webhook::Status(intent.clone(), line.payment));
        trace.note(format_args!("bank {intent} is {status:?}"));
    }
    shared.lock().in_flight -= 1;
}
