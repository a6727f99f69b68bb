//! Checks that a schedule can be run.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use holdfast_ledger::version::{FIRST, SERVED_MIN, Versions};
use holdfast_raft::failpoint::Point;

use super::{
    BoxOffice, CALLERS_MAX, COPIES, DURATION_MS_MAX, FAULTS_MAX, FaultKind, Invalid, LOSING_NODES_MIN, NODES_MAX,
    Pressing, Program, STEPS, Schedule, ScheduledFault, Scope, Shows, Target, Trading, Walk,
};

/// The longest time of a message or a sync, in microseconds.
const TIME_US_MAX: u64 = 60_000_000;

/// In a calm run, the instances of the payments service need this long to divide their work, in milliseconds.
const CALM_STOP_MS_MIN: u64 = 2_000;

/// Describes the values of a table that are out of their ranges.
pub(super) fn out_of_range<'a>(
    table: &str,
    ranges: impl IntoIterator<Item = (&'a str, u64, RangeInclusive<u64>)>,
) -> Vec<String> {
    let wrong = ranges.into_iter().filter(|(_, value, range)| !range.contains(value));
    wrong.map(|(name, _, range)| format!("{table}.{name}: {} to {}", range.start(), range.end())).collect()
}

impl Schedule {
    /// Checks that the schedule can be run.
    pub fn check(&self) -> Result<(), Invalid> {
        let mut wrong = Vec::new();
        let mut expect = |holds: bool, says: String| {
            if !holds {
                wrong.push(says);
            }
        };
        expect((1..=NODES_MAX).contains(&self.nodes), format!("nodes: 1 to {NODES_MAX}, not {}", self.nodes));
        expect(self.founders <= self.nodes, "founders: at most as many as nodes".into());
        let duration_ms = self.duration_ms;
        let duration_holds = (1_000..=DURATION_MS_MAX).contains(&duration_ms);
        expect(duration_holds, format!("duration_ms: 1000 to {DURATION_MS_MAX}, not {duration_ms}"));
        expect(self.faults.len() <= FAULTS_MAX, format!("faults: at most {FAULTS_MAX}"));
        let work = &self.workload;
        expect((1..=1_000).contains(&work.buyers), "workload.buyers: 1 to 1000".into());
        expect((1..=1_000).contains(&work.tickets), "workload.tickets: 1 to 1000".into());
        expect(work.think_ms > 0, "workload.think_ms: above 0".into());
        expect(work.price_change_ms > 0, "workload.price_change_ms: above 0".into());
        let percents = work.cancelled_percent.saturating_add(work.abandoned_percent);
        expect(percents <= 100, "workload: cancelled_percent and abandoned_percent: together at most 100".into());
        let has_payments = self.cluster.services.as_ref().is_none_or(|all| all.contains(&Program::Payments));
        expect(
            has_payments || !work.pays() && work.walk.is_none(),
            "cluster.services: payments, unless no buyer pays and there are no walkers".into(),
        );
        let payments = self.cluster.payments;
        expect(has_payments || payments.is_default(), "cluster.payments: it needs the service payments".into());
        let has_troubles = work.walk.is_some() || work.mishap_ms().is_some();
        let stops_early = (1..CALM_STOP_MS_MIN).contains(&payments.stop_ms);
        expect(
            !payments.is_calm || !has_troubles && !stops_early,
            format!("cluster.payments.is_calm: no walkers, no mishaps, and no stop_ms below {CALM_STOP_MS_MIN}"),
        );
        let has_table = work.shows.is_some() || work.trading.is_some() || work.box_office.is_some();
        let is_alone = !has_table && work.pressing.is_none();
        expect(work.walk.is_none() || is_alone, "workload.walk: no other table below workload".into());
        expect(work.bulk <= work.tickets, "workload.bulk: at most as many as tickets".into());
        expect(work.waiting_percent <= 100, "workload.waiting_percent: at most 100".into());
        expect(work.together_percent <= 100, "workload.together_percent: at most 100".into());
        expect(work.bans_percent <= 50, "workload.bans_percent: at most 50".into());
        expect(work.refund_requests_percent <= 100, "workload.refund_requests_percent: at most 100".into());
        expect(work.keyless_percent <= Some(100), "workload.keyless_percent: at most 100".into());
        expect((1..=10).contains(&work.payment_attempts), "workload.payment_attempts: 1 to 10".into());
        expect(work.redirected_percent <= 100, "workload.redirected_percent: at most 100".into());
        expect(work.at_once_percent <= 100, "workload.at_once_percent: at most 100".into());
        expect(work.declined_percent <= 100, "workload.declined_percent: at most 100".into());
        expect((1_000..=3_600_000).contains(&work.lock_ttl_ms), "workload.lock_ttl_ms: 1000 to 3600000".into());
        for (name, (least, most)) in [("latency_us", self.cluster.latency_us), ("sync_us", self.cluster.sync_us)] {
            expect(least < most && most <= TIME_US_MAX, format!("cluster.{name}: the first below the second"));
        }
        let exists = |number: u32| (1..=self.nodes).contains(&number);
        let mut links = BTreeSet::new();
        for link in &self.cluster.links {
            let is_new =
                exists(link.from) && exists(link.to) && link.from != link.to && links.insert((link.from, link.to));
            let says = format!("cluster.links: two of the nodes, once, and a delay_us of at most {TIME_US_MAX}");
            expect(is_new && link.delay_us <= TIME_US_MAX, says);
        }
        for disk in &self.cluster.disks {
            let holds = exists(disk.node) && disk.sync_us.0 < disk.sync_us.1 && disk.sync_us.1 <= TIME_US_MAX;
            expect(holds, "cluster.disks: one of the nodes, and the first of sync_us below the second".into());
        }
        let (heartbeat_ms, election_ms) = (self.cluster.heartbeat_ms, self.cluster.election_timeout_ms);
        expect(heartbeat_ms.is_none_or(|ms| (20..=1_000).contains(&ms)), "cluster.heartbeat_ms: 20 to 1000".into());
        expect(
            election_ms.is_none_or(|ms| (160..=8_000).contains(&ms) && heartbeat_ms.is_none()),
            "cluster.election_timeout_ms: 160 to 8000, and no heartbeat_ms".into(),
        );
        expect(self.cluster.snapshot_entries > 0, "cluster.snapshot_entries: above 0".into());
        expect(self.cluster.broker_drill <= 20, "cluster.broker_drill: at most 20".into());
        expect(self.cluster.sweep_rows <= 1_000, "cluster.sweep_rows: at most 1000".into());
        let versions = SERVED_MIN..=Versions::SHIPPED.max;
        expect(
            versions.contains(&self.cluster.founding_version()),
            format!("cluster.version: {} to {}", versions.start(), versions.end()),
        );
        expect(
            self.cluster.old_version.is_none_or(|version| (FIRST..SERVED_MIN).contains(&version)),
            format!("cluster.old_version: {FIRST} to {}", SERVED_MIN - 1),
        );
        wrong.extend(self.cluster.knobs.problems());
        wrong.extend(self.cluster.payments.problems());
        wrong.extend(work.shows.iter().flat_map(Shows::problems));
        wrong.extend(work.trading.iter().flat_map(Trading::problems));
        wrong.extend(work.box_office.iter().flat_map(BoxOffice::problems));
        wrong.extend(work.pressing.iter().flat_map(Pressing::problems));
        wrong.extend(work.walk.iter().flat_map(Walk::problems));
        let mut ids = BTreeSet::new();
        for fault in &self.faults {
            self.check_fault(fault, &mut wrong);
            wrong.extend((!ids.insert(fault.id)).then(|| format!("fault {}: there are two with this id", fault.id)));
        }
        if wrong.is_empty() { Ok(()) } else { Err(Invalid(wrong)) }
    }

    fn check_fault(&self, fault: &ScheduledFault, wrong: &mut Vec<String>) {
        let id = fault.id;
        if fault.for_ms == 0 {
            wrong.push(format!("fault {id}: for_ms: above 0"));
        }
        if fault.ends_ms() > self.duration_ms {
            wrong.push(format!(
                "fault {id}: at_ms + for_ms: it ends after the run, which lasts {} ms",
                self.duration_ms
            ));
        }
        if fault.what.target() == Some(Target::There) {
            wrong.push(format!("fault {id}: node: `there` only in an aimed fault"));
        }
        let problems = self.scope_problem(&fault.what).into_iter().chain(self.value_problem(&fault.what));
        wrong.extend(problems.map(|problem| format!("fault {id}: {problem}")));
    }

    /// Describes why the run does not have what the fault strikes.
    pub(super) fn scope_problem(&self, what: &FaultKind) -> Option<String> {
        let unknown = |numbers: &[u32]| {
            let number = numbers.iter().find(|number| !(1..=self.nodes).contains(number))?;
            Some(format!("there is no node {number}, only 1 to {}", self.nodes))
        };
        match what.describe() {
            (name, Scope::Member(_)) if self.nodes < LOSING_NODES_MIN => {
                Some(format!("{name}: nodes: at least {LOSING_NODES_MIN}, so that the others can continue"))
            }
            (_, Scope::Node(Target::Node(number)) | Scope::Member(Target::Node(number))) => unknown(&[number]),
            (_, Scope::Node(Target::Any) | Scope::Member(Target::Any)) => Some("node: `any` only in crash_at".into()),
            (_, Scope::Machines(numbers)) => unknown(&numbers),
            (_, Scope::Service(_, copy)) => {
                (!(1..=COPIES).contains(&copy)).then(|| format!("there is no copy {copy}, only 1 to {COPIES}"))
            }
            _ => None,
        }
    }

    /// Describes a value with which the fault would be useless.
    fn value_problem(&self, what: &FaultKind) -> Option<String> {
        let unless = |holds: bool, problem: &str| (!holds).then(|| problem.to_string());
        match *what {
            FaultKind::Disconnects { permille }
            | FaultKind::Loss { permille }
            | FaultKind::LossAbove { permille, .. }
            | FaultKind::Duplicates { permille }
            | FaultKind::Damaged { permille }
            | FaultKind::Delays { permille, .. }
            | FaultKind::ClientLoss { permille }
            | FaultKind::StoreFaults { permille }
            | FaultKind::ServiceFaults { permille }
            | FaultKind::BrokerFaults { permille } => unless((1..=1_000).contains(&permille), "permille: 1 to 1000"),
            FaultKind::OneWay { from, to } => unless(from != to, "from and to: two nodes"),
            FaultKind::WrongPeer { at, reaches } => unless(at != reaches, "at and reaches: two nodes"),
            FaultKind::Arrive { node } => {
                unless(!self.is_founder(node), &format!("node {node} exists from the beginning"))
            }
            FaultKind::RestoreArchive {} | FaultKind::StoreAway {} | FaultKind::StoreLosesSegment { .. } => {
                unless(self.cluster.archive_ms > 0, "cluster.archive_ms: above 0, so that there is a log archive")
            }
            FaultKind::Cut { peer, .. } => self.scope_problem(&FaultKind::Isolate { node: peer }),
            FaultKind::Aimed { ref point, ref what, .. } => {
                let names: Vec<&str> = Point::ALL.iter().map(|point| point.name()).chain(STEPS).collect();
                let unknown = || format!("point: there is no `{point}`, only {}", names.join(", "));
                (!names.contains(&point.as_str()))
                    .then(unknown)
                    .or_else(|| unless(what.name() != "aimed", "what: no aimed fault"))
                    .or_else(|| self.scope_problem(what))
                    .or_else(|| self.value_problem(what))
            }
            FaultKind::CrashAt { nth, .. } => unless(nth > 0, "nth: 1 or more"),
            FaultKind::SlowPeer { max_ms, .. } => unless(max_ms > 0, "max_ms: above 0"),
            FaultKind::SlowApply { entry_ms, .. } => unless((1..=5_000).contains(&entry_ms), "entry_ms: 1 to 5000"),
            FaultKind::Bandwidth { bytes_per_s } => unless(bytes_per_s > 0, "bytes_per_s: above 0"),
            FaultKind::SlowFailover { sync_ms } => unless((1..=1_000).contains(&sync_ms), "sync_ms: 1 to 1000"),
            FaultKind::LargeFramesLost { bytes_max, .. } => {
                unless((1_000..=4_000).contains(&bytes_max), "bytes_max: 1000 to 4000")
            }
            FaultKind::SlowCatchUp { bytes_per_s, .. } => {
                unless((10_000..=1_000_000).contains(&bytes_per_s), "bytes_per_s: 10000 to 1000000")
            }
            FaultKind::TimePasses { by_ms } => unless(by_ms <= 2_592_000_000, "by_ms: at most 30 days"),
            FaultKind::SlowBank { by_ms } => unless((1..=20_000).contains(&by_ms), "by_ms: 1 to 20000"),
            FaultKind::Swizzle { every_ms } => unless(every_ms > 0, "every_ms: above 0"),
            FaultKind::Overload { callers } => {
                unless((1..=CALLERS_MAX).contains(&callers), &format!("callers: 1 to {CALLERS_MAX}"))
            }
            _ => None,
        }
    }
}
