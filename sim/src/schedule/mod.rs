//! The description of a run: the cluster, the workload, and a list of faults with their times.
//!
//! A run *is* its schedule. A seed expands to one ([`from_seed`]). A file contains one, can be edited by hand, and is
//! rejected with line and field if it is invalid. All random numbers of the run follow from `seed`, in a stream for
//! each component.
//!
//! A fault is named after the action on a node, not after the harm that it should cause.

mod box_office;
mod check;
pub mod families;
mod fault;
pub mod from_seed;
mod knobs;
mod payments;
mod plain;
pub mod planted;
mod pressing;
mod set;
mod shows;
mod trading;
mod walk;

use std::fmt;
use std::time::Duration;

use holdfast_ledger::planted::Bug;
use holdfast_ledger::version::{Version, Versions};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

pub use box_office::BoxOffice;
pub use fault::{COPIES, Corruption, FaultKind, Part, Program, STEPS, ScheduledFault, Scope, Target};
pub use knobs::{Configuration, Knobs};
pub use payments::{Payments, Webhooks};
pub use pressing::Pressing;
pub use shows::{Room, Shows};
pub use trading::Trading;
pub use walk::Walk;

/// The version of the file's format. A file with another one is rejected.
pub const VERSION: u32 = 1;
/// The number of nodes in one cluster.
pub const NODES_MAX: u32 = 7;
/// The number of faults in one schedule: more than a seed draws for the longest run.
pub const FAULTS_MAX: usize = 500_000;
/// The number of callers in one overload.
pub const CALLERS_MAX: u32 = 1_000;
/// The smallest cluster that survives the loss of a node.
pub const LOSING_NODES_MIN: u32 = 3;
/// The longest run, in milliseconds of virtual time.
pub const DURATION_MS_MAX: u64 = 24 * 3_600_000;
/// The interval of heartbeats, in milliseconds, unless the schedule has another.
pub const HEARTBEAT_MS: u64 = 100;

/// The election timeout, in heartbeats.
pub const ELECTION_HEARTBEATS: u64 = 8;
/// A voter knows after this time that it lacks links: it probes them every 10 s, and waits 30 s for a restart.
pub const FIREWALL_KNOWN_MS: u64 = 45_000;
/// The difference up to which two clocks agree, in milliseconds.
pub const CLOCK_TOLERANCE_MS: u64 = 1_000;

/// The error that the exchange of clocks may add, in milliseconds.
const CLOCK_EXCHANGE_ERROR_MS: u64 = 500;

/// A whole run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Schedule {
    pub version: u32,
    /// The purpose of the run, in a sentence. Empty for schedules from seeds.
    #[serde(default)]
    pub story: String,
    /// The name of the bug that is planted for the run, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub planted: Option<Planted>,
    pub seed: u64,
    /// The number of machines, with those that come later.
    pub nodes: u32,
    /// The number of machines at the start, those with the lowest numbers. 0 for all.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub founders: u32,
    /// How long clients work and faults happen, in milliseconds. Then everything is healed and judged.
    pub duration_ms: u64,
    /// Whether faults may combine so that the cluster never recovers. Liveness is then judged only during the run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub safety_only: bool,
    pub workload: Load,
    pub cluster: Cluster,
    #[serde(default)]
    pub faults: Vec<ScheduledFault>,
}

/// A planted bug, which the checks should notice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Planted(pub Bug);

impl From<Planted> for String {
    fn from(planted: Planted) -> String {
        planted.0.name().to_string()
    }
}

impl TryFrom<String> for Planted {
    type Error = String;

    fn try_from(name: String) -> Result<Planted, String> {
        let bug = Bug::ALL.iter().copied().find(|bug| bug.name() == name);
        bug.map(Planted).ok_or_else(|| format!("`{name}` is no planted bug: `sim mutants --list` names them"))
    }
}

/// The work of the clients.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Load {
    pub buyers: u32,
    /// The number of tickets on sale at the start.
    pub tickets: u32,
    /// The mean pause of a buyer between two purchases, in milliseconds.
    pub think_ms: u64,
    /// The mean pause of the seller between two changes of a price, in milliseconds.
    pub price_change_ms: u64,
    /// The percentages of locks that are cancelled, and of those that are left to expire. The others are paid.
    pub cancelled_percent: u32,
    pub abandoned_percent: u32,
    /// Percentage of payments that the provider declines.
    pub declined_percent: u32,
    /// Percentage of the other payments whose method takes the money at once, after any delay.
    #[serde(default)]
    pub at_once_percent: u32,
    /// Percentage of the payments with a good token that wait for their buyer, at a challenge or on a bank's page.
    #[serde(default)]
    pub redirected_percent: u32,
    /// The lifetime of a lock, in milliseconds.
    pub lock_ttl_ms: u64,
    /// The number of tickets at the start that one request creates.
    #[serde(default)]
    pub bulk: u32,
    /// Percentage of buyers who join the line when they find a ticket locked.
    #[serde(default)]
    pub waiting_percent: u32,
    /// The mean pause of an operator between two interventions, in milliseconds. 0 for no operator.
    #[serde(default)]
    pub operator_ms: u64,
    /// The mean pause of the reader between two reads, in milliseconds. 0 for no reader. It asks one node after the
    /// other.
    #[serde(default)]
    pub reading_ms: u64,
    /// The percentage of orders for several tickets at once.
    #[serde(default)]
    pub together_percent: u32,
    /// The percentage of the operator's actions that ban a buyer, for a while.
    #[serde(default)]
    pub bans_percent: u32,
    /// The number of attempts to pay for an order if the provider declines.
    #[serde(default = "one")]
    pub payment_attempts: u32,
    /// The mean pause of the operators at the door between two actions, in milliseconds. They admit tickets, and decide
    /// requests for refunds. 0 for none.
    #[serde(default, skip_serializing_if = "is_none_ms")]
    pub after_sale_ms: u64,
    /// The percentage of buyers who ask for their money after they have paid.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub refund_requests_percent: u32,
    /// The percentage of calls without an idempotency key, of those that may have one. By default 20.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub keyless_percent: Option<u32>,
    /// The sale of shows, in addition to that of plain tickets.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shows: Option<Shows>,
    /// Transfers, resale, partial refunds, scans and cancelled shows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trading: Option<Trading>,
    /// A venue with limited prices, codes, a box office, receipts and staff.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub box_office: Option<BoxOffice>,
    /// Clients that work without pauses, and break the rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pressing: Option<Pressing>,
    /// Clients that draw from the ledger's walk, in place of all others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub walk: Option<Walk>,
}

impl Load {
    /// Returns whether buyers pay for some of their locks.
    pub fn pays(&self) -> bool {
        self.cancelled_percent.saturating_add(self.abandoned_percent) < 100
    }

    /// Returns the mean time between two mishaps at the provider, in milliseconds, if there are any.
    pub fn mishap_ms(&self) -> Option<u64> {
        let of_trading = self.trading.as_ref().map(|trading| trading.mishap_ms);
        self.walk.as_ref().map(|walk| walk.mishap_ms).or(of_trading).filter(|pause_ms| *pause_ms > 0)
    }

    /// Returns the longest time of a lock. Its buyer can extend it once.
    pub fn lock_max(&self) -> Duration {
        Duration::from_millis(2 * self.lock_ttl_ms)
    }
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

fn is_none_ms(number: &u64) -> bool {
    *number == 0
}

fn one() -> u32 {
    1
}

/// The properties of the cluster without faults.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cluster {
    /// The shortest and the longest time of a message, in microseconds.
    pub latency_us: (u64, u64),
    /// The shortest and the longest time of a synced write, in microseconds.
    pub sync_us: (u64, u64),
    /// The number of entries after which a node makes a snapshot, and the number that it keeps nevertheless.
    pub snapshot_entries: u64,
    pub log_entries_kept: u64,
    /// The largest error of each node's clock at the start, in milliseconds.
    pub clock_offset_ms: u64,
    /// How long the ledger keeps events that the broker has, in milliseconds of ledger time. 0 to keep all.
    #[serde(default, skip_serializing_if = "is_none_ms")]
    pub outbox_retention_ms: u64,
    /// The number of rows that one entry's sweep handles. With few, the job of a show takes many entries. 0 for the
    /// ledger's default.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub sweep_rows: u32,
    /// The number of mishaps that strike the broker once the run is at rest, in a drill. The seed draws them.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub broker_drill: u32,
    /// The interval at which the leader archives its log, in milliseconds. 0 for no archive.
    #[serde(default, skip_serializing_if = "is_none_ms")]
    pub archive_ms: u64,
    /// The version at which the cluster is founded; by default the newest that is shipped. The older build knows none
    /// above it, and the newer build knows the next one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<Version>,
    /// If set, a build that knows only this version, which is no longer served, founds the cluster and gets tickets.
    /// The nodes then get the older build, and raise that data by themselves, before the clients begin.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_version: Option<Version>,
    /// The interval of heartbeats, in milliseconds; by default [`HEARTBEAT_MS`]. The election timeout grows with it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub heartbeat_ms: Option<u64>,
    /// The election timeout, in milliseconds, in place of `heartbeat_ms`. As with a node's flag, the heartbeat follows.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub election_timeout_ms: Option<u64>,
    /// The services that run; by default all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub services: Option<Vec<Program>>,
    #[serde(default, skip_serializing_if = "Payments::is_default")]
    pub payments: Payments,
    #[serde(default, skip_serializing_if = "Knobs::is_empty")]
    pub knobs: Knobs,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkDelay>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disks: Vec<DiskSpeed>,
}

/// The time that messages from one machine to another take in addition to `latency_us`, in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LinkDelay {
    pub from: u32,
    pub to: u32,
    pub delay_us: u64,
}

/// The `sync_us` of one machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DiskSpeed {
    pub node: u32,
    pub sync_us: (u64, u64),
}

impl Cluster {
    /// Returns the shortest and the longest time of a machine's syncs, in microseconds.
    pub fn sync_us_of(&self, number: u32) -> (u64, u64) {
        self.disks.iter().find(|disk| disk.node == number).map_or(self.sync_us, |disk| disk.sync_us)
    }

    /// Returns the longest time of a sync on any disk, without faults.
    pub fn sync_max(&self) -> Duration {
        Duration::from_micros(self.disks.iter().map(|disk| disk.sync_us.1).fold(self.sync_us.1, u64::max))
    }

    /// Returns the longest time of a message on any link, without faults.
    pub fn message_max(&self) -> Duration {
        Duration::from_micros(self.latency_us.1 + self.links.iter().map(|link| link.delay_us).max().unwrap_or(0))
    }

    /// Returns whether no message and no sync takes more than two milliseconds, and the nodes have the usual settings.
    pub fn is_fast(&self) -> bool {
        let is_usual = self.knobs.is_empty() && self.heartbeat_ms() == HEARTBEAT_MS;
        is_usual && self.message_max().max(self.sync_max()) <= Duration::from_millis(2)
    }

    /// Returns whether the heartbeat suits the links and the disks, as in seeds. An experiment may choose another.
    pub fn has_ordinary_timing(&self) -> bool {
        let least = (3 * self.message_max()).max(self.sync_max()).as_millis() as u64;
        self.election_timeout_ms.is_none() && (least..=4 * HEARTBEAT_MS).contains(&self.heartbeat_ms())
    }

    pub fn heartbeat_ms(&self) -> u64 {
        self.heartbeat_ms.or(self.election_timeout_ms.map(|ms| ms / ELECTION_HEARTBEATS)).unwrap_or(HEARTBEAT_MS)
    }

    pub fn founding_version(&self) -> Version {
        self.version.unwrap_or(Versions::SHIPPED.max)
    }
}

/// The errors in a schedule, one a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invalid(pub Vec<String>);

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.join("\n"))
    }
}

impl Schedule {
    /// Reads a schedule file. Errors name the line and the field.
    pub fn parse(text: &str) -> Result<Schedule, Invalid> {
        #[derive(Deserialize)]
        struct Versioned {
            version: u32,
        }
        let unreadable = |error: toml::de::Error| Invalid(vec![error.to_string().trim_end().to_string()]);
        let Versioned { version } = toml::from_str(text).map_err(unreadable)?;
        if version != VERSION {
            return Err(Invalid(vec![format!("version: this is a schedule of version {version}, not {VERSION}")]));
        }
        let schedule: Schedule = toml::from_str(text).map_err(unreadable)?;
        schedule.check()?;
        Ok(schedule)
    }

    /// Returns the schedule as a file.
    pub fn to_text(&self) -> String {
        toml::to_string(self).expect("a schedule has no map keys but field names")
    }

    /// Returns a hash of the run. The story is not included.
    pub fn hash(&self) -> u64 {
        xxh3_64(Schedule { story: String::new(), ..self.clone() }.to_text().as_bytes())
    }

    /// Returns the most by which the cluster's time may differ from true time, unless a fault changes a clock. The nodes
    /// measure each other's clocks within a message's delay.
    pub fn clock_error_ms(&self) -> Option<u64> {
        let changes_a_clock = ["clock_jump", "clock_drift", "time_passes"].iter().any(|kind| self.has_fault(kind));
        (!changes_a_clock).then_some(self.cluster.clock_offset_ms + CLOCK_EXCHANGE_ERROR_MS)
    }

    /// Returns the most by which the cluster's time may be behind true time while most clocks are right. `None` if a
    /// clock drifts, because a leader follows its own clock between two agreements.
    pub fn clock_lag_max_ms(&self) -> Option<u64> {
        let lag_ms = self.cluster.clock_offset_ms + CLOCK_TOLERANCE_MS + CLOCK_EXCHANGE_ERROR_MS;
        (!self.has_fault("clock_drift")).then_some(lag_ms)
    }

    /// Returns whether a fault of this kind may begin, at its time or at a step.
    pub fn has_fault(&self, name: &str) -> bool {
        self.faults.iter().any(|fault| fault.what.action().name() == name)
    }

    /// Returns whether the machine exists from the start.
    pub fn is_founder(&self, number: u32) -> bool {
        self.founders == 0 || number <= self.founders
    }
}

#[cfg(test)]
mod tests {
    use holdfast_raft::failpoint::Point;

    use super::*;

    const FILE: &str = r#"
version = 1
story = "the leader loses its power"
seed = 7
nodes = 3
duration_ms = 20000

[workload]
buyers = 4
tickets = 10
think_ms = 100
price_change_ms = 500
cancelled_percent = 10
abandoned_percent = 10
declined_percent = 5
lock_ttl_ms = 5000

[cluster]
latency_us = [200, 2000]
sync_us = [100, 1000]
snapshot_entries = 200
log_entries_kept = 50
clock_offset_ms = 100

[[faults]]
id = 1
at_ms = 3000
for_ms = 2000
what = { crash = { node = "leader", power = true } }

[[faults]]
id = 2
at_ms = 8000
for_ms = 1000
what = { split = { nodes = [1, 2] } }
"#;

    fn refusal(text: &str) -> String {
        Schedule::parse(text).expect_err("it is refused").to_string()
    }

    #[test]
    fn a_file_is_read_and_written_back() {
        let schedule = Schedule::parse(FILE).expect("a good file");
        assert_eq!(schedule.faults[0].what, FaultKind::Crash { node: Target::Leader, power: true });
        assert_eq!(Schedule::parse(&schedule.to_text()), Ok(schedule.clone()));
        assert_eq!(Schedule { story: "another".into(), ..schedule.clone() }.hash(), schedule.hash());
        assert_ne!(Schedule { seed: 8, ..schedule.clone() }.hash(), schedule.hash());
    }

    #[test]
    fn an_unknown_fault_is_rejected_with_its_line() {
        let message = refusal(&FILE.replace("crash = {", "smash = {"));
        assert!(message.contains("line 29") && message.contains("unknown variant `smash`"), "{message}");
    }

    #[test]
    fn an_unknown_field_is_rejected_with_its_line() {
        let message = refusal(&FILE.replace("power = true", "powr = true"));
        assert!(message.contains("line 29") && message.contains("powr"), "{message}");
        let message = refusal(&FILE.replace("think_ms", "thinks_ms"));
        assert!(message.contains("thinks_ms"), "{message}");
    }

    #[test]
    fn a_node_that_does_not_exist_is_rejected() {
        assert!(refusal(&FILE.replace("[1, 2]", "[1, 9]")).contains("fault 2: there is no node 9"));
        assert!(refusal(&FILE.replace("\"leader\"", "\"n0\"")).contains("fault 1: there is no node 0"));
        assert!(refusal(&FILE.replace("\"leader\"", "\"chief\"")).contains("`chief` is no node"));
    }

    #[test]
    fn a_service_that_does_not_exist_is_rejected() {
        let crash = |service: &str, copy: u32| {
            let what = format!("crash_service = {{ service = \"{service}\", copy = {copy} }}");
            FILE.replace("split = { nodes = [1, 2] }", &what)
        };
        assert!(Schedule::parse(&crash("payments", 2)).is_ok());
        assert!(refusal(&crash("payments", 3)).contains("fault 2: there is no copy 3"));
        assert!(refusal(&crash("waiters", 1)).contains("unknown variant `waiters`"));
    }

    #[test]
    fn invalid_values_of_a_fault_are_rejected() {
        let with = |what: &str| FILE.replace("{ split = { nodes = [1, 2] } }", what);
        for (what, says) in [
            (
                "{ crash_at = { node = \"n1\", point = \"before_lunch\", nth = 1, power = true } }",
                "unknown variant `before_lunch`",
            ),
            (
                "{ crash_at = { node = \"n1\", point = \"after_sync\", nth = 0, power = true } }",
                "fault 2: nth: 1 or more",
            ),
            (
                "{ crash_at = { node = \"n4\", point = \"after_sync\", nth = 1, power = true } }",
                "fault 2: there is no node 4",
            ),
            ("{ damage = { node = \"n1\", part = \"lid\", harm = \"flip\" } }", "unknown variant `lid`"),
            ("{ damage = { node = \"n1\", part = \"log\", harm = \"scratch\" } }", "unknown variant `scratch`"),
            ("{ wipe = { node = \"n1\" } }", "keeps_identity"),
            ("{ wrong_peer = { at = 1, reaches = 1 } }", "fault 2: at and reaches: two nodes"),
            ("{ wrong_peer = { at = 1, reaches = 7 } }", "fault 2: there is no node 7"),
            ("{ damaged = { permille = 1001 } }", "fault 2: permille: 1 to 1000"),
            ("{ slow_peer = { node = \"n1\", max_ms = 0 } }", "fault 2: max_ms: above 0"),
            ("{ bandwidth = { bytes_per_s = 0 } }", "fault 2: bytes_per_s: above 0"),
            ("{ swizzle = { every_ms = 0 } }", "fault 2: every_ms: above 0"),
            ("{ overload = { callers = 0 } }", "fault 2: callers: 1 to 1000"),
            ("{ arrive = { node = 2 } }", "fault 2: node 2 exists from the beginning"),
            ("{ depart = { node = 4 } }", "fault 2: there is no node 4"),
            ("{ loss_above = { bytes = 500, permille = 0 } }", "fault 2: permille: 1 to 1000"),
            ("{ pause = { node = \"there\" } }", "fault 2: node: `there` only in an aimed fault"),
            ("{ aimed = { point = \"lunch\", what = { raise = {} } } }", "fault 2: point: there is no `lunch`"),
            ("{ aimed = { point = \"after_sync\", what = { pause = { node = \"n4\" } } } }", "there is no node 4"),
            ("{ raise = { node = \"n1\" } }", "unexpected keys in table: node"),
        ] {
            let message = refusal(&with(what));
            assert!(message.contains(says), "{what}: {message}");
            assert!(message.contains("line 35") || message.starts_with("fault 2: "), "{what}: {message}");
        }
        let two = with("{ leave = { node = \"n1\", returns = false } }").replace("nodes = 3", "nodes = 2");
        assert!(refusal(&two).contains("fault 2: leave: nodes: at least 3"));
    }

    #[test]
    fn invalid_values_of_the_cluster_are_rejected() {
        for (line, says) in [
            ("knobs = { flush_bytes = 0 }", "cluster.knobs.flush_bytes: 1 to"),
            ("knobs = { volume = 11 }", "there is no `volume`"),
            ("links = [{ from = 1, to = 4, delay_us = 5 }]", "cluster.links: "),
            ("disks = [{ node = 1, sync_us = [5, 5] }]", "cluster.disks: "),
            ("heartbeat_ms = 0", "cluster.heartbeat_ms: "),
        ] {
            let message = refusal(&FILE.replace("[cluster]", &format!("[cluster]\n{line}")));
            assert!(message.contains(says), "{line}: {message}");
        }
    }

    #[test]
    fn points_have_one_name_in_schedules_and_reports() {
        for point in Point::ALL {
            let what = FaultKind::CrashAt { node: Target::Leader, point: *point, nth: 1, power: true };
            assert!(toml::to_string(&what).expect("a table").contains(point.name()));
        }
    }

    #[test]
    fn late_faults_and_repeated_ids_are_rejected() {
        assert!(refusal(&FILE.replace("at_ms = 8000", "at_ms = 19500")).contains("fault 2: at_ms + for_ms"));
        assert!(refusal(&FILE.replace("id = 2", "id = 1")).contains("two with this id"));
    }

    #[test]
    fn another_version_is_rejected_with_its_number() {
        let message = refusal(&FILE.replace("version = 1", "version = 2"));
        assert_eq!(message, "version: this is a schedule of version 2, not 1");
    }
}
