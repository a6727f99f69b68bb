//! The faults that a schedule can contain, and the parts of the cluster that they strike.

use std::fmt;

use holdfast_raft::failpoint::Point;
use serde::{Deserialize, Serialize};

/// The number of copies of each program.
pub const COPIES: u32 = 2;

/// The steps at which an aimed fault can begin, besides the failpoints of a node.
pub const STEPS: [&str; 11] = [
    "proposal",
    "read",
    "append",
    "vote_granted",
    "victory",
    "commit",
    "machine_fails",
    "copy_starts",
    "service_call",
    "bank_request",
    "bank_effect",
];

/// A fault with its beginning and its duration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScheduledFault {
    /// A number that is unique in the schedule, and by which `shrink` and reports name the fault.
    pub id: u32,
    /// The beginning, in milliseconds since the clients began.
    pub at_ms: u64,
    /// The duration until it is healed, in milliseconds.
    pub for_ms: u64,
    pub what: FaultKind,
}

impl ScheduledFault {
    /// Returns the time at which it is healed, in milliseconds since the clients began.
    pub fn ends_ms(&self) -> u64 {
        self.at_ms.saturating_add(self.for_ms)
    }
}

/// The kinds of faults.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum FaultKind {
    /// The process is killed, and started again when the time is up. With `power`, unsynced bytes are lost too.
    Crash { node: Target, power: bool },
    /// The process stops in order, as at SIGTERM, and its machine is switched off. It is started again when the time is
    /// up.
    Stop { node: Target },
    /// All nodes crash at once.
    CrashAll { power: bool },
    /// The process is killed when it reaches the point for the `nth` time from now, if it does. It is started again
    /// when the time is up, or at once if the node is `any`. With `power`, unsynced bytes are lost too.
    CrashAt { node: Target, point: Point, nth: u32, power: bool },
    /// The fault `what` begins at the next failpoint or [step](STEPS) with this name, if there is one. It ends when the
    /// time is up, or after `lasts_ms` if that is earlier.
    Aimed {
        point: String,
        what: Box<FaultKind>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        lasts_ms: Option<u64>,
    },
    /// The process is halted, but its timers and its peers continue.
    Pause { node: Target },
    /// Nothing reaches the node or leaves it.
    Isolate { node: Target },
    /// Nothing gets from these nodes to the others, or back.
    Split { nodes: Vec<u32> },
    /// Nothing gets from the node to its peer, or back.
    Cut { node: Target, peer: Target },
    /// Nothing gets from one node to the other; the other way is open.
    OneWay { from: u32, to: u32 },
    /// A follower loses its link to the leader, which is healthy. With `refused` their connections are reset, and
    /// otherwise they deliver nothing.
    FalseEvidence { node: Target, refused: bool },
    /// Connections between nodes break: of 1,000 messages, this many are lost with their connection.
    Disconnects { permille: u32 },
    /// Of 1,000 messages between nodes, this many are lost silently.
    Loss { permille: u32 },
    /// The same for messages that are longer than `bytes`. So heartbeats and votes pass, and entries may not.
    LossAbove { bytes: u64, permille: u32 },
    /// Of 1,000 messages between nodes, this many arrive twice.
    Duplicates { permille: u32 },
    /// Of 1,000 messages between nodes, this many are late by up to `max_ms`, and others overtake them.
    Delays { permille: u32, max_ms: u64 },
    /// Of 1,000 messages between nodes, this many arrive with a flipped bit.
    Damaged { permille: u32 },
    /// Open connections with this node stay open but transport nothing any more. New connections work.
    HalfOpen { node: Target },
    /// The node can open no connection. Those that are open stay, and it accepts new ones.
    Firewall { node: Target },
    /// The node reads slowly: each message to it takes up to this long, and later ones wait.
    SlowPeer { node: Target, max_ms: u64 },
    /// Each connection between nodes transports this many bytes per second in each direction.
    Bandwidth { bytes_per_s: u64 },
    /// In the first half of the time, links between nodes are cut one after the other at this pace. In the second half
    /// they are healed in another order.
    Swizzle { every_ms: u64 },
    /// Connections to the first node reach the second one.
    WrongPeer { at: u32, reaches: u32 },
    /// While the node is down, a part of its data directory is corrupted. It need not recover, but it must notice the
    /// corruption, and an operator replaces it.
    Damage { node: Target, part: Part, harm: Corruption },
    /// While the node is down, a block that its state and its snapshot share is corrupted. The node must recover by
    /// itself if its log is complete.
    BadBlock { node: Target },
    /// The node loses its disk. It loses everything and joins as a new node, or keeps its identity and must not come
    /// back.
    Wipe { node: Target, keeps_identity: bool },
    /// The node's data directory is replaced by a copy from the start of the fault, with an old log and an old vote. If
    /// a peer that remembers more is lost too, nobody can notice it, so no seed expands to this fault.
    Stale { node: Target },
    /// An operator takes the node out of the cluster, and in again as a new one when the time is up. One that `returns`
    /// is first started on its old data directory.
    Leave { node: Target, returns: bool },
    /// An operator demotes the node. When the time is up, they undo an unfinished change, or promote the node again.
    Demote { node: Target },
    /// A copy of the node's data directory runs on a spare machine, where other faults can strike it as `copy`. When the
    /// time is up, an operator stops it, and replaces the node. With `apart`, the two cannot reach each other.
    Copy { node: Target, apart: bool },
    /// The process is stopped, and starts under another peer address when the time is up.
    Move { node: Target },
    /// An operator ends the process, and starts the newer build on its data directory when the time is up.
    Upgrade { node: Target },
    /// The same with the older build. If the cluster's version does not allow it, the node stops, and an operator
    /// installs the newer build again.
    Downgrade { node: Target },
    /// An operator raises the cluster's version as soon as all members know a higher one, and gives up when the time is
    /// up.
    Raise {},
    /// A new machine joins the cluster.
    Arrive { node: u32 },
    /// An operator takes the machine out of the cluster for good.
    Depart { node: u32 },
    /// A backup is made of some node. When the time is up, all nodes lose their data. One of them creates a new cluster
    /// from the backup, and the others join it. Everything after the backup is lost. Without a backup by then, nothing
    /// happens. With `new_key`, the payments service gets a new key.
    Restore {
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        new_key: bool,
    },
    /// All nodes lose their data again, and the backup of the last restore is restored a second time. Everything since
    /// the first time is lost. `for_ms` only keeps other such faults away.
    RestoreAgain {},
    /// When the time is up, all nodes lose their data. The newest backup in the store is restored, with the log archive
    /// up to its end or its first gap. Without a backup, nothing happens.
    RestoreArchive {},
    /// The backup store does not respond.
    StoreAway {},
    /// Of 1,000 requests to the backup store, this many are lost, lose their response, or take effect late.
    StoreFaults { permille: u32 },
    /// The last segment but one of the log archive is removed. With `corrupt`, a bit of it is flipped instead.
    StoreLosesSegment { corrupt: bool },
    /// Like `Copy`, but the node stays. Unless another fault interferes, the copy must be rejected.
    StartTwice { node: Target },
    /// The leader loses its link to a follower, and a copy of that follower replaces it. Then the leader and the copy lose
    /// their links to the others, which still reach the original. An operator replaces both when the time is up.
    /// With `uncommitted`, they lose them before the others have the entry of the move.
    CopyBehindPartition {
        node: Target,
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        uncommitted: bool,
    },
    /// Every sync of every node takes this long, in milliseconds, and the leader is killed. Writes must resume.
    SlowFailover { sync_ms: u64 },
    /// A connection of the node falls silent at its first longer frame, and the node gets a longer entry. Writes must
    /// resume.
    LargeFramesLost { node: Target, bytes_max: u64 },
    /// The node misses long entries, and comes back on links of this many bytes per second. It must catch up.
    SlowCatchUp { node: Target, bytes_per_s: u64 },
    /// An operator begins to demote the node, and the leader dies between the two steps of joint consensus. The
    /// operator undoes the change, or promotes the node again if it was completed.
    Undo { node: Target },
    /// This many more callers, without a pause, on the machines of the cluster.
    Overload { callers: u32 },
    /// Of 1,000 requests and responses of clients, this many are lost.
    ClientLoss { permille: u32 },
    /// The node's wall clock jumps, and does not jump back. `for_ms` only keeps other jumps away.
    ClockJump { node: Target, by_ms: i64 },
    /// This much time passes at once on every clock, also the provider's, as if all machines had slept.
    TimePasses { by_ms: u64 },
    /// The node's clocks run this many parts per million too fast, or too slow if negative.
    ClockDrift { node: Target, ppm: i64 },
    /// Each synced write of the node takes up to this long, in milliseconds.
    SlowDisk { node: Target, max_ms: u64 },
    /// The node takes this long to apply each entry, in milliseconds. It stores and acknowledges entries as usual.
    SlowApply { node: Target, entry_ms: u64 },
    /// No write to the node's log returns until the time is up.
    HungDisk { node: Target },
    /// Every sync fails. The node stops, and is started again without its unsynced bytes when the time is up.
    FailedSync { node: Target },
    /// The disk is full. The node stops at its next write, and is started again when there is room.
    FullDisk { node: Target },
    /// The disk acknowledges syncs that it has not made. No system survives this together with a power loss. It is a
    /// planted bug that shows that the checks notice, and no seed expands to it.
    LyingDisk { node: Target },
    /// Leadership is transferred to this node.
    Transfer { node: Target },
    /// An operator prefers this node as the leader, until the time is up.
    Prefer { node: Target },
    /// The provider is unreachable.
    BankOutage {},
    /// Each authorisation that begins meanwhile takes this much longer, in milliseconds.
    SlowBank { by_ms: u64 },
    /// The broker is unreachable, and connections to it break.
    BrokerAway {},
    /// The broker loses everything at once, and is unreachable until the time is up.
    BrokerWiped {},
    /// When the time is up, the broker gets the content from the start of the fault again.
    BrokerRestored {},
    /// The broker loses its newest messages, though it has acknowledged them.
    BrokerLosesEnd { messages: u64 },
    /// The ledger's stream loses all its messages and keeps its last number, and its consumers skip them.
    BrokerLosesBeginning {},
    /// Of 1,000 publishes, deliveries and acknowledgements, this many are lost, late, doubled or out of order.
    BrokerFaults { permille: u32 },
    /// Of 1,000 calls from the services to the nodes, this many are lost, lose their response, are repeated, or are
    /// carried out late, also after their caller's death.
    ServiceFaults { permille: u32 },
    /// One copy of a service is killed, and started again when the time is up.
    CrashService { service: Program, copy: u32 },
    /// The payments service gets a new key. Its first copy restarts with it at once, and the second when the time is up.
    NewPaymentsKey {},
}

/// A node, by its number from 1 or by its current role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Target {
    Node(u32),
    Leader,
    /// The follower with the lowest number.
    Follower,
    /// The node that has reached the point of an aimed fault.
    There,
    /// The spare machine, while it runs a copy.
    Copy,
    /// The first node that reaches the point of `crash_at`.
    Any,
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Node(number) => write!(f, "n{number}"),
            Target::Leader => f.write_str("leader"),
            Target::Follower => f.write_str("follower"),
            Target::There => f.write_str("there"),
            Target::Copy => f.write_str("copy"),
            Target::Any => f.write_str("any"),
        }
    }
}

impl From<Target> for String {
    fn from(target: Target) -> String {
        target.to_string()
    }
}

impl TryFrom<String> for Target {
    type Error = String;

    fn try_from(text: String) -> Result<Target, String> {
        match text.as_str() {
            "leader" => Ok(Target::Leader),
            "follower" => Ok(Target::Follower),
            "there" => Ok(Target::There),
            "copy" => Ok(Target::Copy),
            "any" => Ok(Target::Any),
            _ => {
                let number = text.strip_prefix('n').and_then(|digits| digits.parse().ok());
                number
                    .map(Target::Node)
                    .ok_or_else(|| format!("`{text}` is no node: write leader, follower, n1, n2, …"))
            }
        }
    }
}

/// The part of a run that a fault strikes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    Node(Target),
    /// A node that the cluster may have to do without, so there must be enough others.
    Member(Target),
    /// Machines by their numbers, or the links between them.
    Machines(Vec<u32>),
    /// All nodes, or all links.
    Cluster,
    Clients,
    SimProvider,
    Broker,
    /// One instance of a service.
    Service(Program, u32),
}

impl FaultKind {
    /// Returns the kind's name in schedule files, and what it strikes.
    pub fn describe(&self) -> (&'static str, Scope) {
        match self {
            FaultKind::Crash { node, .. } => ("crash", Scope::Node(*node)),
            FaultKind::TimePasses { .. } => ("time_passes", Scope::Cluster),
            FaultKind::CrashAll { .. } => ("crash_all", Scope::Cluster),
            FaultKind::CrashAt { node: Target::Any, .. } => ("crash_at", Scope::Cluster),
            FaultKind::CrashAt { node, .. } => ("crash_at", Scope::Node(*node)),
            FaultKind::Aimed { .. } => ("aimed", Scope::Cluster),
            FaultKind::Stop { node } => ("stop", Scope::Node(*node)),
            FaultKind::Pause { node } => ("pause", Scope::Node(*node)),
            FaultKind::Isolate { node } => ("isolate", Scope::Node(*node)),
            FaultKind::Split { nodes } => ("split", Scope::Machines(nodes.clone())),
            FaultKind::Cut { node, .. } => ("cut", Scope::Node(*node)),
            FaultKind::OneWay { from, to } => ("one_way", Scope::Machines(vec![*from, *to])),
            FaultKind::FalseEvidence { node, .. } => ("false_evidence", Scope::Node(*node)),
            FaultKind::Disconnects { .. } => ("disconnects", Scope::Cluster),
            FaultKind::Loss { .. } => ("loss", Scope::Cluster),
            FaultKind::LossAbove { .. } => ("loss_above", Scope::Cluster),
            FaultKind::Duplicates { .. } => ("duplicates", Scope::Cluster),
            FaultKind::Delays { .. } => ("delays", Scope::Cluster),
            FaultKind::Damaged { .. } => ("damaged", Scope::Cluster),
            FaultKind::HalfOpen { node } => ("half_open", Scope::Node(*node)),
            FaultKind::Firewall { node } => ("firewall", Scope::Node(*node)),
            FaultKind::SlowPeer { node, .. } => ("slow_peer", Scope::Node(*node)),
            FaultKind::Bandwidth { .. } => ("bandwidth", Scope::Cluster),
            FaultKind::Swizzle { .. } => ("swizzle", Scope::Cluster),
            FaultKind::WrongPeer { at, reaches } => ("wrong_peer", Scope::Machines(vec![*at, *reaches])),
            FaultKind::Damage { node, .. } => ("damage", Scope::Member(*node)),
            FaultKind::BadBlock { node } => ("bad_block", Scope::Member(*node)),
            FaultKind::Wipe { node, .. } => ("wipe", Scope::Member(*node)),
            FaultKind::Stale { node } => ("stale", Scope::Member(*node)),
            FaultKind::Leave { node, .. } => ("leave", Scope::Member(*node)),
            FaultKind::Demote { node } => ("demote", Scope::Member(*node)),
            FaultKind::Copy { node, .. } => ("copy", Scope::Member(*node)),
            FaultKind::Move { node } => ("move", Scope::Node(*node)),
            FaultKind::Upgrade { node } => ("upgrade", Scope::Node(*node)),
            FaultKind::Downgrade { node } => ("downgrade", Scope::Node(*node)),
            FaultKind::Raise {} => ("raise", Scope::Cluster),
            FaultKind::Arrive { node } => ("arrive", Scope::Machines(vec![*node])),
            FaultKind::Depart { node } => ("depart", Scope::Machines(vec![*node])),
            FaultKind::Restore { .. } => ("restore", Scope::Cluster),
            FaultKind::RestoreAgain {} => ("restore_again", Scope::Cluster),
            FaultKind::RestoreArchive {} => ("restore_archive", Scope::Cluster),
            FaultKind::StoreAway {} => ("store_away", Scope::Cluster),
            FaultKind::StoreFaults { .. } => ("store_faults", Scope::Cluster),
            FaultKind::StoreLosesSegment { .. } => ("store_loses_segment", Scope::Cluster),
            FaultKind::StartTwice { node } => ("start_twice", Scope::Member(*node)),
            FaultKind::CopyBehindPartition { node, .. } => ("copy_behind_partition", Scope::Member(*node)),
            FaultKind::SlowFailover { .. } => ("slow_failover", Scope::Cluster),
            FaultKind::LargeFramesLost { node, .. } => ("large_frames_lost", Scope::Node(*node)),
            FaultKind::SlowCatchUp { node, .. } => ("slow_catch_up", Scope::Node(*node)),
            FaultKind::Undo { node } => ("undo", Scope::Member(*node)),
            FaultKind::Overload { .. } => ("overload", Scope::Clients),
            FaultKind::ClientLoss { .. } => ("client_loss", Scope::Clients),
            FaultKind::ClockJump { node, .. } => ("clock_jump", Scope::Node(*node)),
            FaultKind::ClockDrift { node, .. } => ("clock_drift", Scope::Node(*node)),
            FaultKind::SlowDisk { node, .. } => ("slow_disk", Scope::Node(*node)),
            FaultKind::SlowApply { node, .. } => ("slow_apply", Scope::Node(*node)),
            FaultKind::HungDisk { node } => ("hung_disk", Scope::Node(*node)),
            FaultKind::FailedSync { node } => ("failed_sync", Scope::Node(*node)),
            FaultKind::FullDisk { node } => ("full_disk", Scope::Node(*node)),
            FaultKind::LyingDisk { node } => ("lying_disk", Scope::Node(*node)),
            FaultKind::Transfer { node } => ("transfer", Scope::Node(*node)),
            FaultKind::Prefer { node } => ("prefer", Scope::Node(*node)),
            FaultKind::BankOutage {} => ("bank_outage", Scope::SimProvider),
            FaultKind::SlowBank { .. } => ("slow_bank", Scope::SimProvider),
            FaultKind::BrokerAway {} => ("broker_away", Scope::Broker),
            FaultKind::BrokerWiped {} => ("broker_wiped", Scope::Broker),
            FaultKind::BrokerRestored {} => ("broker_restored", Scope::Broker),
            FaultKind::BrokerLosesBeginning {} => ("broker_loses_beginning", Scope::Broker),
            FaultKind::BrokerLosesEnd { .. } => ("broker_loses_end", Scope::Broker),
            FaultKind::BrokerFaults { .. } => ("broker_faults", Scope::Broker),
            FaultKind::ServiceFaults { .. } => ("service_faults", Scope::Service(Program::Payments, 1)),
            FaultKind::NewPaymentsKey {} => ("new_payments_key", Scope::Service(Program::Payments, 1)),
            FaultKind::CrashService { service, copy } => ("crash_service", Scope::Service(*service, *copy)),
        }
    }

    pub fn name(&self) -> &'static str {
        self.describe().0
    }

    /// Returns what happens, without the step that it may wait for.
    pub fn action(&self) -> &FaultKind {
        if let FaultKind::Aimed { what, .. } = self { what } else { self }
    }

    pub fn scope(&self) -> Scope {
        self.describe().1
    }

    /// Returns the node that it strikes, if it is a single one.
    pub fn target(&self) -> Option<Target> {
        if let Scope::Node(target) | Scope::Member(target) = self.scope() { Some(target) } else { None }
    }

    /// Returns whether it strikes the nodes, and not only what surrounds them.
    pub fn disturbs_the_cluster(&self) -> bool {
        let is_outside = matches!(self.scope(), Scope::SimProvider | Scope::Broker | Scope::Service(..));
        !is_outside && !matches!(self, FaultKind::ClientLoss { .. })
    }

    /// Returns whether the cluster may have to do without a node.
    pub fn loses_a_node(&self) -> bool {
        matches!(self.scope(), Scope::Member(_))
    }
}

/// A program that can be killed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Program {
    Payments,
    Notifications,
    Mirror,
}

impl Program {
    pub const ALL: [Program; 3] = [Program::Payments, Program::Notifications, Program::Mirror];

    pub fn name(self) -> &'static str {
        match self {
            Program::Payments => "payments",
            Program::Notifications => "notifications",
            Program::Mirror => "mirror",
        }
    }
}

/// A part of a data directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    Log,
    /// The last vote.
    Vote,
    State,
    /// A file of the snapshot.
    Snapshot,
    /// The list of the snapshot's files.
    Manifest,
    Watermark,
    Identity,
    /// The file that names the state's directory.
    Pointer,
}

impl Part {
    pub const ALL: [Part; 8] = [
        Part::Log,
        Part::Vote,
        Part::State,
        Part::Snapshot,
        Part::Manifest,
        Part::Watermark,
        Part::Identity,
        Part::Pointer,
    ];

    /// Returns whether the node needs this part to know its durable Raft state.
    pub fn holds_raft_state(self) -> bool {
        matches!(self, Part::Log | Part::Vote | Part::Watermark | Part::Identity)
    }
}

/// The kinds of corruption.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Corruption {
    /// One bit is flipped.
    Flip,
    /// The end is cut off.
    Truncate,
    /// The file is deleted.
    Lose,
}

impl Corruption {
    pub const ALL: [Corruption; 3] = [Corruption::Flip, Corruption::Truncate, Corruption::Lose];
}
