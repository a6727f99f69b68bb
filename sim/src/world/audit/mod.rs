//! The operator runs the real `payments reconcile`.
//!
//! During a run, it must not take work in progress for a difference. At rest, it must name only the money that waits for
//! an operator, and have the right sums. The provider's records are then [changed](changes) behind the service's back:
//! it must name each change, and `--record` must enter those that are movements of money.

mod changes;
mod expected;

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::query;
use holdfast_services::client::Signed;
use holdfast_services::payments::reconcile::{Kind, ReconcileError, Report, reconcile, record};
use madsim::runtime::Handle;
use tokio::time::sleep;

use self::expected::{Books, Named, named};
use super::archive::peek;
use super::bank::OTHER_SHOP;
use super::clocks::skipped_ms;
use super::operator::RETRY_INTERVAL;
use super::{World, outside, service_number, services};
use crate::collect::is_settled;
use crate::random::stream;
use crate::schedule::{COPIES, Program, Schedule};

/// How often the operator tries a command. A node with tiny queues rejects many requests.
const ATTEMPTS_MAX: u32 = 50;
/// The longest time that the service takes to read all charges, which is a page for each of its polls.
const SEARCH_MAX: Duration = Duration::from_secs(60);

/// Runs a task on the operator's machine, with a client that has the key of the payments service.
async fn as_operator<T: Send + 'static, F: Future<Output = T> + 'static>(
    world: Arc<World>,
    work: impl FnOnce(Arc<World>, Signed) -> F + Send + 'static,
) -> T {
    let task = outside().spawn(async move {
        let api = services::signed(&world.env, services::payments_key(&world.env), 0).await;
        let working = madsim::task::spawn_local(work(world, api));
        working.await
    });
    task.await.and_then(|done| done).expect("a panic ends the run")
}

async fn retried<T>(attempt: impl AsyncFn() -> Result<T, ReconcileError>) -> Result<T, ReconcileError> {
    for _ in 1..ATTEMPTS_MAX {
        match attempt().await {
            Ok(done) => return Ok(done),
            Err(_) => sleep(RETRY_INTERVAL).await,
        }
    }
    attempt().await
}

impl World {
    /// Reconciles once while the clients work, and describes the differences that it names. This leaves out the runs that
    /// can have some.
    pub async fn reconcile_during_work(self: Arc<World>, schedule: Schedule) -> Vec<String> {
        let has_restore = schedule.faults.iter().any(|fault| fault.what.action().name().starts_with("restore"));
        let may_differ = has_restore || self.env.has_mishaps || schedule.cluster.payments.has_abandoned_ledger;
        if may_differ || !self.env.services.contains(&Program::Payments) {
            return Vec::new();
        }
        sleep(Duration::from_millis(schedule.duration_ms * 2 / 3)).await;
        let reconciling = |world: Arc<World>, api: Signed| async move { reconcile(&api, &*world.env.bank).await };
        let differences = as_operator(self, reconciling).await.map(|report| report.differences).unwrap_or_default();
        // A transfer is named if the service books it between two requests of the comparison.
        let of_charges = differences.iter().filter(|it| it.kind != Kind::TransferUnrecorded);
        of_charges.map(|it| format!("work in progress is named as {it:?}")).collect()
    }

    /// Reconciles at rest, and describes what is wrong. This ends the payments service. Returns `None` if the ledger has
    /// changed by itself meanwhile.
    pub async fn audit(self: &Arc<World>) -> Option<Vec<String>> {
        if !self.has_listed_abandoned() {
            // After a failure the service searches again only a minute later, or when it starts.
            self.start(service_number(Program::Payments, 1));
            let is_done = |world: &World| world.has_listed_abandoned() && is_settled(world);
            if self.wait_until(SEARCH_MAX, is_done).await.is_none() && !self.has_listed_abandoned() {
                return Some(vec!["money that an abandoned ledger has taken is not listed for operators".into()]);
            }
        }
        if !is_settled(self) {
            return None;
        }
        for copy in 1..=COPIES {
            Handle::current().kill(self.handles[&service_number(Program::Payments, copy)].id());
        }
        let auditing = |world: Arc<World>, api: Signed| async move { world.compare(&api).await };
        as_operator(self.clone(), auditing).await.unwrap_or_else(|error| Some(vec![error.to_string()]))
    }

    /// Returns whether operators are shown all money that an abandoned ledger has taken, as far as that is promised: at
    /// Stripe, and before the shop has sold for a day.
    fn has_listed_abandoned(&self) -> bool {
        if !self.env.bank.setup.is_stripe || skipped_ms(u64::MAX) > 0 || self.env.observed.lock().clocks_misled {
            return true;
        }
        let Some(node) = self.env.live.lock().values().next().cloned() else { return false };
        let lines = self.env.bank.all_lines();
        let mut taken = lines.iter().filter(|(_, it)| it.is_strange() && it.ledger != OTHER_SHOP && it.captures > 0);
        taken.all(|(intent, _)| peek(&node, |state| query::lost_charge(state, intent)).flatten().is_some())
    }

    fn last_event(&self) -> Option<u64> {
        self.env.live.lock().values().filter_map(|node| peek(node, |state| Ok(state.meta().event_seq))).max()
    }

    async fn compare(&self, api: &Signed) -> Result<Option<Vec<String>>, ReconcileError> {
        let (bank, last_event) = (&*self.env.bank, self.last_event());
        let books = retried(async || Ok(Books::read(api).await?)).await?;
        let plain = retried(async || reconcile(api, bank).await).await?;
        let restored_ns = self.env.ended_lineages.all().last().map_or(0, |ended| ended.until_ns);
        let transfers = bank.late_transfers(books.deployment.lineage, restored_ns);
        let mut wrong = books.problems(&plain, &bank.all_lines(), &transfers);
        wrong.extend(books.deployment_problem(bank));

        let known = named(&plain);
        let new =
            |report: &Report| -> Named { named(report).into_iter().filter(|it| !known.contains_key(&it.0)).collect() };
        let rng = &mut stream(self.env.seed, "changes at the provider");
        let made = bank.change(|lines, transfers| changes::make(rng, &books, &known, lines, transfers));
        let changed = retried(async || reconcile(api, bank).await).await?;
        if self.last_event() != last_event {
            return Ok(None);
        }
        let found = new(&changed);
        for id in made.differences.keys().chain(found.keys().filter(|id| !made.differences.contains_key(*id))) {
            let (made, found) = (made.differences.get(id), found.get(id));
            wrong.extend((made != found).then(|| format!("{id} differs by {made:?}, and is named as {found:?}")));
        }

        retried(async || record(api, bank, &changed).await).await?;
        let left = new(&retried(async || reconcile(api, bank).await).await?);
        let stays = |id: &String, kinds: &Vec<Kind>| match books.lost_charge(id) {
            // A failed refund gives a lost charge back to the operator.
            Some(_) => !kinds.iter().any(changes::is_movement),
            None => made.after_record.get(id) == Some(kinds),
        };
        let unrecorded = left.iter().filter(|(id, kinds)| !stays(id, kinds));
        wrong.extend(unrecorded.map(|(id, kinds)| format!("{id} is named as {kinds:?} after it was recorded")));
        let paid_twice = made.after_record.iter().filter(|(_, kinds)| **kinds == [Kind::RefundedTwice]);
        let hidden = paid_twice.filter(|(id, _)| !left.contains_key(*id));
        wrong.extend(hidden.map(|(id, _)| format!("a refund of {id} was paid twice, and is not named")));
        Ok(Some(wrong))
    }
}
