//! The built-in provider: no money, and the test tokens that the field knows.
//!
//! The token alone decides whether it pays, and the idempotency key determines the id of an intent. So a sandbox that
//! has just started, such as that of a new leader, responds to a repeated step like the first one. Charges are stored
//! by intent, so a repeated step is one record. They are in memory, for tests and demonstrations, and the oldest ones
//! are dropped when there are too many. Several processes share one sandbox through
//! [`sandbox_server`](super::sandbox_server).

mod charge_line;
pub mod payouts;

pub use charge_line::ChargeLine;

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use tokio::time::sleep;

use self::charge_line::{INTENT_PREFIX, declined, refused};
use super::payout_provider::PayoutProvider;
use super::provider::{
    Authorization, Charge, Dispute, Intent, MoneyBack, NewRefund, PaymentProvider, ProviderError, ProviderRefund,
    Refund, Submission,
};
use super::tokens::{Behaviour, behaviour};

/// Lines of the book.
const CHARGES_MAX: usize = 100_000;
/// Charges of one page of the list.
const PAGE: usize = 100;
/// The provider's code for an unknown charge or token.
const MISSING: &str = "resource_missing";

/// The sandbox. Share it by `Arc`.
#[derive(Default)]
pub struct Sandbox {
    book: Mutex<BTreeMap<String, ChargeLine>>,
    /// Where buyers reach the shop, and the sandbox's 3-D Secure page.
    site: Option<String>,
    pub payouts: payouts::SandboxPayouts,
}

impl Sandbox {
    /// Returns a sandbox whose page for buyers is at `site`, the shop's URL without a path.
    pub fn at(site: &str) -> Sandbox {
        Sandbox { site: Some(site.trim_end_matches('/').to_string()), ..Sandbox::default() }
    }

    /// Returns the URL of the 3-D Secure challenge.
    fn action_url(&self, intent_id: &str) -> Option<String> {
        self.site.as_ref().map(|site| format!("{site}/sandbox/bank/{intent_id}"))
    }

    /// Returns the page to which a buyer returns after the challenge, if it is known.
    pub fn return_url(&self, intent_id: &str) -> Option<String> {
        let book = self.book();
        let line = book.get(intent_id)?;
        line.return_url.clone().or_else(|| Some(format!("{}/orders/{}", self.site.as_ref()?, line.order_id()?)))
    }

    /// Returns all charges, by intent id.
    pub fn charges(&self) -> Vec<ChargeLine> {
        self.book().values().cloned().collect()
    }

    /// Returns the means of payment with which a charge was created.
    pub fn token(&self, intent_id: &str) -> Option<String> {
        self.book().get(intent_id)?.token.clone()
    }

    /// Returns the state of a charge.
    ///
    /// # Errors
    /// The book has no such charge.
    pub fn known(&self, intent_id: &str) -> Result<Intent, ProviderError> {
        let action_url = self.action_url(intent_id);
        match self.book().get_mut(intent_id) {
            Some(line) => {
                line.settle();
                Ok(line.intent(action_url))
            }
            None => refused(MISSING),
        }
    }

    /// Gives money back: all that is left of a charge, or a part of it. Returns the part.
    ///
    /// # Errors
    /// The money was not taken, or not so much of it is left.
    pub fn give_back(&self, intent_id: &str, part_minor: Option<u64>) -> Result<ProviderRefund, ProviderError> {
        self.line(intent_id, |line| line.give_back(part_minor, None))
    }

    /// Forgets the idempotency keys of all refunds, as Stripe does after a day.
    pub fn forget_keys(&self) {
        self.book().values_mut().for_each(|line| line.refund_keys.clear());
    }

    /// Returns the refunds of a charge, the newest first.
    pub fn refunds_of(&self, intent_id: &str) -> Vec<ProviderRefund> {
        self.book().get(intent_id).map(|line| line.refunds.iter().rev().cloned().collect()).unwrap_or_default()
    }

    /// Records the buyer's dispute about money that was taken, or the issuer's decision about it.
    ///
    /// # Errors
    /// The money was not taken.
    pub fn dispute(&self, intent_id: &str, dispute: Dispute) -> Result<(), ProviderError> {
        self.line(intent_id, |line| line.set_dispute(dispute))
    }

    /// Returns the dispute about a charge.
    pub fn dispute_of(&self, intent_id: &str) -> Option<Dispute> {
        self.book().get(intent_id)?.dispute
    }

    /// Records the buyer's response to the 3-D Secure challenge.
    pub fn decide(&self, intent_id: &str, pays: bool) {
        if let Some(line) = self.book().get_mut(intent_id) {
            line.decide(pays);
        }
    }

    fn book(&self) -> MutexGuard<'_, BTreeMap<String, ChargeLine>> {
        self.book.lock().expect("no panic while the book is open")
    }

    /// Counts a request, and changes the line of its intent.
    fn line<T>(&self, intent_id: &str, change: impl FnOnce(&mut ChargeLine) -> T) -> T {
        self.open(intent_id, |line| {
            line.requests += 1;
            change(line)
        })
    }

    /// Changes the line of an intent, which is opened if this process has not seen it.
    fn open<T>(&self, intent_id: &str, change: impl FnOnce(&mut ChargeLine) -> T) -> T {
        let mut book = self.book();
        if book.len() >= CHARGES_MAX && !book.contains_key(intent_id) {
            book.pop_first();
        }
        let line = book.entry(intent_id.to_string()).or_insert_with(|| ChargeLine::new(intent_id));
        line.settle();
        change(line)
    }
}

/// Names the intent by the first two parts of its key: the order and the attempt.
fn intent_id(key: &str) -> String {
    let attempt: Vec<&str> = key.split(':').take(2).collect();
    format!("{INTENT_PREFIX}{}", attempt.join("_"))
}

/// Returns whether a step is retried after a failure. Its name in the key then has a number.
fn is_second_try(key: &str) -> bool {
    key.split(':').nth(2).is_some_and(|step| step.contains('-'))
}

fn ready<'a, T: Send + 'a>(value: T) -> BoxFuture<'a, T> {
    std::future::ready(value).boxed()
}

impl PaymentProvider for Sandbox {
    fn payouts(&self) -> Option<&dyn PayoutProvider> {
        Some(&self.payouts)
    }

    fn create_intent<'a>(&'a self, key: &'a str, charge: &'a Charge) -> BoxFuture<'a, Result<String, ProviderError>> {
        if behaviour(&charge.token).is_none() {
            return ready(declined(MISSING));
        }
        let id = intent_id(key);
        self.line(&id, |line| line.announce(charge));
        ready(Ok(id))
    }

    fn authorize<'a>(
        &'a self,
        _key: &'a str,
        intent_id: &'a str,
        token: &'a str,
        return_url: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Authorization, ProviderError>> {
        async move {
            let Some(behaviour) = behaviour(token) else { return declined(MISSING) };
            self.line(intent_id, |line| line.return_url = return_url.map(String::from));
            if let Behaviour::PaysAfter(ms) = behaviour {
                sleep(Duration::from_millis(ms)).await;
            }
            self.open(intent_id, |line| line.confirm(behaviour))
        }
        .boxed()
    }

    fn capture<'a>(&'a self, key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        ready(self.line(intent_id, |line| line.capture(is_second_try(key))))
    }

    fn void<'a>(&'a self, _key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<(), ProviderError>> {
        ready(self.line(intent_id, ChargeLine::void))
    }

    fn refund<'a>(&'a self, _key: &'a str, intent_id: &'a str) -> BoxFuture<'a, Result<Refund, ProviderError>> {
        ready(self.give_back(intent_id, None).map(|_| Refund::Arrived))
    }

    fn refund_part<'a>(
        &'a self,
        key: &'a str,
        intent_id: &'a str,
        refund: &'a NewRefund,
    ) -> BoxFuture<'a, Result<Submission, ProviderError>> {
        ready(self.line(intent_id, |line| {
            if !line.refund_keys.contains_key(key) {
                let made = line.give_back(Some(refund.amount_minor), Some(refund.tag.clone()))?;
                line.refund_keys.insert(key.to_string(), made);
            }
            let made = line.refund_keys[key].clone();
            Ok(if made.amount_minor == refund.amount_minor { Submission::Made(made) } else { Submission::KeyUsed })
        }))
    }

    fn refunds<'a>(
        &'a self,
        intent_id: &'a str,
        _currency: &'a str,
    ) -> BoxFuture<'a, Result<Vec<ProviderRefund>, ProviderError>> {
        ready(Ok(self.refunds_of(intent_id)))
    }

    fn inspect<'a>(&'a self, intent_id: &'a str) -> BoxFuture<'a, Result<Intent, ProviderError>> {
        let found = self.known(intent_id);
        // Another process may have made it: the next step decides about it as the first one did.
        let is_ours = found.is_err() && intent_id.starts_with(INTENT_PREFIX);
        ready(if is_ours { Ok(ChargeLine::new(intent_id).intent(None)) } else { found })
    }

    fn list<'a>(&'a self, after: Option<&'a str>) -> BoxFuture<'a, Result<Vec<Intent>, ProviderError>> {
        let book = self.book();
        let after = after.unwrap_or_default();
        let lines = book.iter().filter(|(id, _)| id.as_str() > after).take(PAGE);
        ready(Ok(lines.map(|(id, line)| line.intent(self.action_url(id))).collect()))
    }

    fn money_back<'a>(&'a self, intent: &'a Intent) -> BoxFuture<'a, Result<MoneyBack, ProviderError>> {
        let dispute = self.dispute_of(&intent.id);
        ready(Ok(MoneyBack::of(
            intent.amount_minor,
            self.refunds_of(&intent.id),
            dispute.map(|it| it.only_of(&intent.id)),
        )))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::provider::ChargeStatus;
    use holdfast_ledger::id::{Id, OrderId, PaymentId};
    use holdfast_ledger::money::Currency;

    fn charge(token: &str) -> Charge {
        Charge {
            payment: PaymentId(Id::mint(0, 2, 0)),
            order: OrderId(Id::mint(0, 1, 0)),
            ledger: "key".into(),
            amount_minor: 1999,
            currency: Currency::USD,
            token: token.into(),
            methods: Vec::new(),
            guest_email: None,
        }
    }

    fn now<T>(future: BoxFuture<'_, T>) -> T {
        future.now_or_never().expect("no delay")
    }

    #[test]
    fn another_process_gives_the_same_responses_under_the_same_keys() {
        let (first, second) = (Sandbox::default(), Sandbox::default());
        let id = |sandbox: &Sandbox| now(sandbox.create_intent("o1:1:intent:key", &charge("tok_visa"))).unwrap();
        assert_eq!(id(&first), id(&second));
        assert_ne!(id(&first), now(second.create_intent("o1:2:intent:key", &charge("tok_visa"))).unwrap());
        // Another process may capture what one has authorised.
        let id = id(&first);
        now(first.authorize("o1:1:authorize", &id, "tok_visa", None)).unwrap();
        now(second.capture("o1:1:capture", &id)).unwrap();
        assert_eq!(second.charges()[0].standing, ChargeStatus::Captured);
    }

    #[test]
    fn a_capture_that_fails_leaves_the_money_held_for_the_second_try() {
        let sandbox = Sandbox::default();
        let id = now(sandbox.create_intent("o1:1:intent:key", &charge("tok_captureFails"))).unwrap();
        now(sandbox.authorize("o1:1:authorize:key", &id, "tok_captureFails", None)).unwrap();
        for _ in 0..2 {
            assert!(now(sandbox.capture("o1:1:capture:key", &id)).is_err());
            assert_eq!(now(sandbox.inspect(&id)).unwrap().standing, ChargeStatus::Held);
        }
        now(sandbox.capture("o1:1:capture-1:key", &id)).unwrap();
        assert_eq!(now(sandbox.inspect(&id)).unwrap().standing, ChargeStatus::Captured);
    }

    #[test]
    fn money_goes_back_in_parts_and_never_twice() {
        let sandbox = Sandbox::default();
        let id = now(sandbox.create_intent("o1:1:intent:key", &charge("tok_visa"))).unwrap();
        now(sandbox.authorize("o1:1:authorize:key", &id, "tok_visa", None)).unwrap();
        now(sandbox.capture("o1:1:capture:key", &id)).unwrap();
        assert_eq!(sandbox.give_back(&id, Some(500)).map(|it| it.amount_minor), Ok(500));
        let part = now(sandbox.inspect(&id)).unwrap();
        assert_eq!((part.standing, part.refunded_minor), (ChargeStatus::Captured, 500));
        assert!(sandbox.give_back(&id, Some(1500)).is_err());
        assert_eq!(now(sandbox.refund("o1:1:refund:key", &id)), Ok(Refund::Arrived));
        assert_eq!(sandbox.give_back(&id, None).map(|it| it.amount_minor), Ok(0), "nothing is left");
        let whole = now(sandbox.inspect(&id)).unwrap();
        assert_eq!((whole.standing, whole.refunded_minor), (ChargeStatus::Refunded, 1999));
    }

    #[test]
    fn a_repeated_step_is_one_charge() {
        let sandbox = Sandbox::default();
        for _ in 0..2 {
            let id = now(sandbox.create_intent("o1:1:intent:key", &charge("tok_visa"))).unwrap();
            now(sandbox.authorize("o1:1:authorize", &id, "tok_visa", None)).unwrap();
            now(sandbox.capture("o1:1:capture", &id)).unwrap();
        }
        let charges = sandbox.charges();
        assert_eq!(charges.len(), 1);
        assert_eq!(
            (charges[0].standing, charges[0].amount_minor, charges[0].captures),
            (ChargeStatus::Captured, 1999, 1)
        );
    }

    #[test]
    fn an_unknown_token_is_rejected_before_anything_is_begun() {
        let sandbox = Sandbox::default();
        let rejection = now(sandbox.create_intent("o1:1:intent:key", &charge("tok_nonsense")));
        assert_eq!(rejection, Err(ProviderError::Declined("resource_missing".into())));
        assert!(sandbox.charges().is_empty());
    }
}
