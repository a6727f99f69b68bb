//! Checks of the load that the payments service puts on the provider and the ledger, and of how soon it acts.

use std::collections::BTreeMap;
use std::time::Duration;

use super::evidence::Evidence;
use crate::clients::request::Request;
use crate::schedule::Payments;
use crate::world::bank::{ChargeStatus, Line};
use crate::world::request_log::{Act, Logged};

/// The shortest backoff of a payout, and of a lost charge's refund.
const BACKOFF_MIN: Duration = Duration::from_secs(1);
/// The time in which both instances learn their positions after their start, and in which one takes over or stops.
const POSITIONS_KNOWN: Duration = Duration::from_millis(1_500);
const HANDOVER_MAX: Duration = Duration::from_millis(600);
/// The usual time of a payment, which is too short for the sweeper to have found it.
const PAYMENT_MAX: Duration = Duration::from_millis(450);
const WEBHOOK_MAX: Duration = Duration::from_millis(100);
/// Beyond the first few, an instance repeats a request at most at this interval. Only its sweeps are more frequent.
const REPEATS_FREE: usize = 8;
const REPEAT_INTERVAL: Duration = Duration::from_millis(300);
/// The requests for a card: create, authorise and capture, a report of each, and one read of the payment.
const CARD_REQUESTS: usize = 7;
/// The reports in a run that may change nothing, as a restore can cause.
const IDLE_REPORTS_MAX: usize = 2;
/// With fewer cases, a check of the usual case says nothing.
const CASES_MIN: usize = 10;

/// What the checks know of the payments service.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PaymentsEvidence {
    pub setup: Payments,
    /// Whether the provider was calm, and the run had no fault.
    pub is_calm: bool,
    pub log: Vec<Logged>,
    /// What was wrong with the [reconciliation](crate::world::audit). `None` if there was none.
    pub audit: Option<Vec<String>>,
}

impl PaymentsEvidence {
    fn of(&self, act: Act) -> impl Iterator<Item = &Logged> {
        self.log.iter().filter(move |it| it.act == act)
    }

    /// Groups the acts that one instance has repeated.
    fn repeats(&self) -> impl Iterator<Item = Vec<&Logged>> {
        let mut groups: BTreeMap<_, Vec<&Logged>> = BTreeMap::new();
        self.log.iter().for_each(|it| groups.entry((it.instance, it.act, &it.subject)).or_default().push(it));
        groups.into_values()
    }
}

/// Returns whether a step belongs to a payment. The key of a lost charge has the attempt 0.
fn is_of_payment(step: &Logged) -> bool {
    step.subject.split(':').nth(1) != Some("0")
}

/// Checks that an instance never overtakes its own request, keeps to its slots, backs off before it sends money again, and
/// does not keep telling the ledger what that knows.
pub fn retries(evidence: &Evidence) -> Vec<String> {
    let (payments, mut wrong) = (&evidence.payments, Vec::new());
    let is_open = |step: &Logged, at: Duration| step.ended.is_none_or(|ended| ended > at);
    for repeats in payments.repeats() {
        let is_early = |[first, next]: &&[&Logged; 2]| match first.act {
            Act::Step if is_of_payment(first) || !first.subject.contains(":refund") => is_open(first, next.began),
            Act::Step | Act::Transfer => next.began < first.began + BACKOFF_MIN,
            _ => false,
        };
        wrong.extend(repeats.array_windows().find(is_early).map(|[first, next]| format!("{next:?} repeats {first:?}")));
    }
    let mut open: BTreeMap<usize, Vec<&Logged>> = BTreeMap::new();
    for step in payments.of(Act::Step).filter(|step| is_of_payment(step)) {
        let own = open.entry(step.instance).or_default();
        own.retain(|other| is_open(other, step.began));
        own.push(step);
        wrong.extend((own.len() > payments.setup.in_hand_max).then(|| format!("{step:?} is one too many at a time")));
    }
    wrong.extend(payments.of(Act::IdleReport).nth(IDLE_REPORTS_MAX).map(|it| format!("{it:?} is one of several")));
    wrong
}

/// Checks that without faults the service acts at once, does each thing once, and divides the work among its instances.
pub fn calm_payments(evidence: &Evidence) -> Vec<String> {
    let payments = &evidence.payments;
    let Some(start) = payments.log.first().filter(|_| payments.is_calm) else { return Vec::new() };
    let has_only_cards = evidence.charges.values().all(|line| !line.is_redirected && !line.takes_at_once);
    let pays = evidence.calls.iter().filter(|call| has_only_cards && matches!(call.request, Request::Pay { .. }));
    let times = pays.filter_map(|call| Some(Duration::from_nanos(call.returned_ns? - call.invoked_ns)));
    // If two instances share the payments, an event may never reach the owner, whose sweeper then follows.
    let thirds = if payments.setup.has_standby { 2 } else { 1 };
    let mut wrong = Vec::from_iter(mostly("payments are prompt", thirds, times.map(|time| time <= PAYMENT_MAX)));

    let about = |intent: &str| {
        let line = &evidence.charges[intent];
        let names = [intent.to_string(), line.order.clone(), line.payment.to_string()];
        let requests = payments.log.iter().filter(|it| it.act != Act::Webhook);
        requests.filter(move |it| names.iter().any(|name| it.subject.contains(name)))
    };
    let is_plain = |line: &Line| {
        line.standing == ChargeStatus::Captured
            && !(line.is_redirected || line.takes_at_once)
            && line.refunds.is_empty()
            && Duration::from_nanos(line.created_ns) > start.began + POSITIONS_KNOWN
    };
    let cards = evidence.charges.iter().filter(|(_, line)| is_plain(line));
    wrong.extend(mostly("cards need no further request", 2, cards.map(|(id, _)| about(id).count() <= CARD_REQUESTS)));

    let is_followed = |hook: &Logged| {
        about(&hook.subject).any(|it| it.act != Act::Call && (hook.began..hook.began + WEBHOOK_MAX).contains(&it.began))
    };
    let hooks = payments.of(Act::Webhook).filter(|hook| evidence.charges.contains_key(&hook.subject));
    wrong.extend(mostly("webhooks are followed at once", 2, hooks.map(is_followed)));

    for repeats in payments.repeats().filter(|repeats| !repeats[0].subject.contains("state=open")) {
        let (first, times) = (repeats[0], repeats.len());
        let span = repeats[times - 1].began - first.began;
        if span < REPEAT_INTERVAL * times.saturating_sub(REPEATS_FREE) as u32 {
            wrong.push(format!("{first:?} is repeated {times} times in {span:?}"));
        }
    }
    wrong.extend(division(payments, start.began));
    wrong
}

/// Describes cases of which fewer than this many `thirds` hold. Races make some of them fail.
fn mostly(what: &str, thirds: usize, cases: impl Iterator<Item = bool>) -> Option<String> {
    let (all, good) = cases.fold((0, 0), |(all, good), holds| (all + 1, good + usize::from(holds)));
    (all >= CASES_MIN && 3 * good < thirds * all).then(|| format!("only {good} of {all} {what}"))
}

/// Checks that the instances divide the rate limit, and that one which stops finishes its steps and hands over at once.
fn division(payments: &PaymentsEvidence, start: Duration) -> Vec<String> {
    let divisors = |at: Duration| -> BTreeMap<usize, &str> {
        payments.of(Act::Share).filter(|it| it.began <= at).map(|it| (it.instance, it.subject.as_str())).collect()
    };
    let mut wrong = Vec::new();
    let mut first = Vec::from_iter(divisors(start + POSITIONS_KNOWN).into_values());
    first.sort_unstable();
    if first != [if payments.setup.has_standby { "1" } else { "2" }, "2"] {
        wrong.push(format!("the instances divide the rate limit by {first:?}"));
    }
    for stop in payments.of(Act::Stop) {
        let stopped = stop.ended.unwrap_or(Duration::MAX);
        let is_cut_off = |step: &Logged| step.instance == stop.instance && step.ended.is_none_or(|it| it > stopped);
        if stopped > stop.began + HANDOVER_MAX || payments.of(Act::Step).any(is_cut_off) {
            wrong.push(format!("{stop:?} does not end with the steps in flight"));
        }
        if divisors(stop.began + HANDOVER_MAX).iter().any(|(other, by)| *other != stop.instance && *by != "1") {
            wrong.push(format!("nobody takes over after {stop:?}"));
        }
    }
    wrong
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the evidence of a calm run with these acts, each with its instance and its time in milliseconds.
    fn run(acts: &[(usize, Act, &str, u64)]) -> Evidence {
        let logged = |&(instance, act, subject, at_ms): &(usize, Act, &str, u64)| {
            let (began, ended) = (Duration::from_millis(at_ms), Some(Duration::from_millis(at_ms + 50)));
            Logged { instance, act, subject: subject.into(), began, ended }
        };
        let setup = Payments { in_hand_max: 2, ..Payments::default() };
        let payments = PaymentsEvidence { setup, is_calm: true, log: acts.iter().map(logged).collect(), audit: None };
        Evidence { payments, ..Evidence::default() }
    }

    #[test]
    fn a_retry_that_is_early_and_a_step_beyond_the_slots_are_found() {
        let twice = |key, instance, at_ms| retries(&run(&[(0, Act::Step, key, 0), (instance, Act::Step, key, at_ms)]));
        assert_eq!(
            [twice("o:1:void", 0, 50), twice("o:1:void", 1, 10), twice("o:0:refund", 0, 1_000)].concat(),
            [""; 0]
        );
        assert_eq!([twice("o:1:void", 0, 49).len(), twice("o:0:refund", 0, 999).len()], [1, 1]);
        assert_eq!(retries(&run(&["a:1:void", "b:1:void", "c:1:void"].map(|key| (0, Act::Step, key, 0)))).len(), 1);
        assert_eq!([2, 3].map(|count| retries(&run(&vec![(0, Act::IdleReport, "", 0); count])).len()), [0, 1]);
    }

    #[test]
    fn a_poll_without_backoff_and_a_stop_without_handover_are_found() {
        let findings = |acts: &[(usize, Act, &str, u64)]| {
            let shares = [(0, Act::Share, "2", 0), (1, Act::Share, "2", 0)];
            calm_payments(&run(&[&shares[..], acts].concat())).len()
        };
        let polls = |every_ms: u64| findings(&Vec::from_iter((0..20).map(|at| (0, Act::Read, "pi_1", at * every_ms))));
        assert_eq!([polls(500), polls(100)], [0, 1]);
        let stop = |after_ms: u64| findings(&[(0, Act::Stop, "", 2_000), (1, Act::Share, "1", 2_000 + after_ms)]);
        assert_eq!([stop(400), stop(1_200)], [0, 1]);
    }
}
