//! The report of a run: its class, its findings, and its figures.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_ledger::planted::{self, Bug};
use parking_lot::Mutex;
use rustix::time::{ClockId, clock_gettime};
use serde::Serialize;

use crate::clients::client::Clients;
use crate::clients::history::Call;
use crate::clients::request::Request;
use crate::finding::{Class, Finding};
use crate::reach::{Area, Reach};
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
    pub cpu_time: Duration,
    /// The time from healing until all machines were up under a leader.
    pub recovery: Option<Duration>,
    /// The number of leaders from the moment at which the clients began, with the one at that moment.
    pub leaders: usize,
    /// The duration of each time without a working leader, while the clients worked.
    pub outages: Vec<Duration>,
    /// The checks that had something to judge.
    pub judged: BTreeSet<&'static str>,
    /// The number of acknowledged purchases.
    pub purchases: usize,
    /// The number of committed entries with commands, also those that a restore has undone.
    pub entries: usize,
    /// The situations in which faults struck.
    pub reached: BTreeSet<Reached>,
    /// The number of tickets that the linearizability checker searched, and of those that used up its budget.
    pub searched: (usize, usize),
    pub hard_states: BTreeSet<HardState>,
    pub reach: Reach,
    /// The planted bugs whose code has run. Any other would have left the run as it is.
    pub bugs_reached: Vec<Bug>,
}

/// The figures of a run, as `--json` and `sweep` write them.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Figures {
    pub seed: u64,
    pub verdict: &'static str,
    /// The worst finding.
    pub finding: Option<String>,
    pub trace_hash: String,
    pub calls: usize,
    /// The calls without a response. The latencies leave them out, and include the retries of the others.
    pub calls_unanswered: usize,
    pub purchases: usize,
    pub latency_p50_ms: f64,
    pub latency_p99_ms: f64,
    pub latency_max_ms: f64,
    /// The time without a working leader: in all, and the longest stretch.
    pub leaderless_ms: u64,
    pub leaderless_max_ms: u64,
    /// The elections that were won after the clients had begun.
    pub elections: usize,
    pub virtual_s: f64,
    pub cpu_s: f64,
}

impl Report {
    pub fn figures(&self, seed: u64) -> Figures {
        let mut latencies_ns: Vec<u64> =
            self.calls.iter().filter_map(|call| Some(call.returned_ns? - call.invoked_ns)).collect();
        latencies_ns.sort_unstable();
        let latency_ms = |percent: usize| {
            let rank = (latencies_ns.len() * percent).div_ceil(100);
            latencies_ns.get(rank.saturating_sub(1)).map_or(0.0, |ns| (ns / 1_000) as f64 / 1e3)
        };
        let outages_ms = || self.outages.iter().map(|outage| outage.as_millis() as u64);
        Figures {
            seed,
            verdict: self.class.name(),
            finding: self.findings.first().map(Finding::to_string),
            trace_hash: format!("{:016x}", self.trace.hash),
            calls: self.calls.len(),
            calls_unanswered: self.calls.len() - latencies_ns.len(),
            purchases: self.purchases,
            latency_p50_ms: latency_ms(50),
            latency_p99_ms: latency_ms(99),
            latency_max_ms: latency_ms(100),
            leaderless_ms: outages_ms().sum(),
            leaderless_max_ms: outages_ms().max().unwrap_or(0),
            elections: self.leaders - 1,
            virtual_s: self.virtual_time.as_millis() as f64 / 1e3,
            cpu_s: self.cpu_time.as_millis() as f64 / 1e3,
        }
    }
}

/// Returns the CPU time of this thread, which is that of its run.
pub(crate) fn cpu_time() -> Duration {
    clock_gettime(ClockId::ThreadCPUTime).try_into().unwrap_or_default()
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
        self.findings.lock().extend(findings);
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
    let mut findings = std::mem::take(&mut *progress.findings.lock());
    let observed = env.observed.lock();
    findings.extend(observed.violations.iter().cloned());
    findings.sort_by_key(|finding| std::cmp::Reverse(finding.class));
    let calls = clients.history.take();
    let is_purchase = |call: &&Call| {
        matches!(call.request, Request::Pay { .. }) && call.answer.as_ref().is_some_and(|answer| answer.status == 201)
    };
    let restored_ns = env.ended_lineages.all().first().map_or(u64::MAX, |end| end.until_ns);
    let mut hard_states = env.hard_states.lock().reached.clone();
    if calls.iter().filter(is_purchase).any(|call| call.invoked_ns > restored_ns) {
        hard_states.insert(HardState::PurchaseAfterRestore);
    }
    Report {
        class: findings.first().map_or(Class::Passed, |finding| finding.class),
        findings,
        trace: trace.take(),
        virtual_time: *progress.virtual_time.lock(),
        wall_time: began.elapsed(),
        recovery: *progress.recovery.lock(),
        cpu_time: cpu_time(),
        leaders: observed.victories + 1,
        outages: observed.outages.clone(),
        judged: observed.judged.clone(),
        purchases: calls.iter().filter(is_purchase).count(),
        calls,
        reached: progress.reached.lock().clone(),
        entries: env.witness.entries(),
        hard_states,
        reach: reach(env),
        bugs_reached: planted::reached(),
        searched: *progress.searched.lock(),
    }
}

fn reach(env: &Environment) -> Reach {
    let mut reach = env.reach.lock().clone();
    reach.add(&env.bank.requests());
    reach.count(Area::Service, "email", env.sent_mail.mails().len() as u64);
    env.witness.count_accepted(&mut reach);
    reach
}
