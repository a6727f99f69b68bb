//! The report of a run: its class, its findings, and its figures.

use std::collections::BTreeSet;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use crate::clients::client::Clients;
use crate::clients::history::Call;
use crate::clients::request::Request;
use crate::finding::{Class, Finding};
use crate::trace::{Recorded, Trace};
use crate::world::Reached;
use crate::world::environment::Environment;
use crate::world::hard_states::HardState;

/// The result of a run.
#[derive(Debug, Clone)]
pub struct Report {
    pub class: Class,
    /// Violations, the worst first. Empty for a run that passed.
    pub findings: Vec<Finding>,
    pub trace: Recorded,
    pub calls: Vec<Call>,
    pub virtual_time: Duration,
    pub wall_time: Duration,
    /// The time from healing until all machines were up under a leader.
    pub recovery: Option<Duration>,
    pub leaders: usize,
    /// The number of acknowledged purchases.
    pub purchases: usize,
    /// The number of committed entries with commands, also those that a restore has undone.
    pub entries: usize,
    /// The situations in which faults struck.
    pub reached: BTreeSet<Reached>,
    /// The number of tickets that the linearizability checker searched, and of those that used up its budget.
    pub searched: (usize, usize),
    pub hard_states: BTreeSet<HardState>,
}

/// Results that are written during a run, so that they survive a panic.
#[derive(Default)]
pub(crate) struct Progress {
    pub findings: Mutex<Vec<Finding>>,
    pub recovery: Mutex<Option<Duration>>,
    pub virtual_time: Mutex<Duration>,
    pub reached: Mutex<BTreeSet<Reached>>,
    pub searched: Mutex<(usize, usize)>,
}

impl Progress {
    /// Adds a finding that was made during the run.
    pub fn find(&self, class: Class, text: String) {
        self.add([Finding::new(class, text)]);
    }

    pub fn add(&self, findings: impl IntoIterator<Item = Finding>) {
        self.findings.lock().expect("nothing panics while it reports").extend(findings);
    }
}

/// Makes the report of a run that has ended.
pub(crate) fn report(
    progress: &Progress,
    env: &Environment,
    clients: &Clients,
    trace: &Trace,
    began: Instant,
) -> Report {
    let mut findings = std::mem::take(&mut *progress.findings.lock().expect("the run has ended"));
    let observed = env.observed.lock();
    let (violations, leaders) = match &observed {
        Ok(observed) => (observed.violations.clone(), observed.leaders()),
        Err(_) => Default::default(),
    };
    findings.extend(violations);
    findings.sort_by_key(|finding| std::cmp::Reverse(finding.class));
    let calls = clients.history.take();
    let is_purchase = |call: &&Call| {
        matches!(call.request, Request::Pay { .. }) && call.answer.as_ref().is_some_and(|answer| answer.status == 201)
    };
    let restored_ns = env.ended_lineages.all().first().map_or(u64::MAX, |end| end.until_ns);
    let mut hard_states = env.hard_states().reached.clone();
    if calls.iter().filter(is_purchase).any(|call| call.invoked_ns > restored_ns) {
        hard_states.insert(HardState::PurchaseAfterRestore);
    }
    Report {
        class: findings.first().map_or(Class::Passed, |finding| finding.class),
        findings,
        trace: trace.take(),
        virtual_time: *progress.virtual_time.lock().expect("the run has ended"),
        wall_time: began.elapsed(),
        recovery: *progress.recovery.lock().expect("the run has ended"),
        leaders,
        purchases: calls.iter().filter(is_purchase).count(),
        calls,
        reached: progress.reached.lock().expect("the run has ended").clone(),
        entries: env.witness.entries(),
        hard_states,
        searched: *progress.searched.lock().expect("the run has ended"),
    }
}
