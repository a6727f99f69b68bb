//! The problems that a node reports, as its peers and operators get them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::types::NodeId;

/// The kinds of problems. They are sent between nodes, so variants are only appended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProblemKind {
    /// A call to the node's disk does not return.
    DiskHangs,
    /// The leader's snapshot does not reach the node.
    SnapshotFails,
    /// The node has begun a cluster at an address where another cluster has a member.
    SecondCluster,
    /// The node's scheduled backups fail or hang, or its log archive is behind.
    BackupsFail,
    /// Another running cluster uses the node's backup store.
    BackupStoreShared,
    /// The node is stopping, or about to be removed.
    Draining,
    /// The node responds to the leader, but receives no entries.
    ReplicationStalls,
    /// The node has lately given up leadership, because it could not commit.
    SteppedDown,
    /// Several terms in a row have elected no leader.
    ElectionsFail,
    /// The node has moved, and the cluster cannot commit its new address.
    MoveUnconfirmed,
    /// A voter does not respond to the leader.
    MemberDown,
    /// The node runs, but has not been ready for a while.
    NotServing,
    /// The backup store has writes of this cluster that the node lacks, so it takes no more.
    RolledBack,
    /// The last drill has not restored its backup.
    DrillFailed,
    /// The node's disk is nearly full.
    DiskFull,
    /// The node's wall clock differs from ledger time, or it leads and its clock has never agreed with a majority.
    ClockOff,
    /// One of the node's certificates is about to expire.
    CertificateExpires,
    /// Events do not reach the broker, or a service does not.
    BrokerFails,
    /// The payments service has called no node lately.
    PaymentsDown,
    /// The notifications service has called no node lately.
    NotificationsDown,
    /// The payments service cannot work with the provider.
    ProviderFails,
    /// The mail server accepts no emails.
    MailFails,
    /// A capture or a refund has failed, or a buyer was overpaid.
    PaymentsFailed,
    /// Refunds wait for the shop's balance at the provider.
    RefundsHeld,
    /// A restore has left charges without an order.
    LostCharges,
    /// A restore has undone the cancellation of a show.
    ShowsSuspended,
    /// Payouts are paused, or a transfer to a seller has failed or is uncertain.
    PayoutsStopped,
    /// A flag of the node differs from the shop's setting, or the node has the wrong checkout.
    SettingsDiffer,
    /// The node has a quorum, but no write is committed.
    WritesFail,
    /// Payments wait, and none finishes.
    PaymentsWait,
    /// Emails wait, and none gets through.
    EmailsWait,
    /// The voter has no backup store, although another member has one.
    StoreMissing,
    /// The voter does not reach the broker that has the cluster's events.
    BrokerDiffers,
    /// One of the broker's servers is down.
    BrokerDegraded,
    /// A voter goes down again and again.
    MemberFlaps,
    /// The cluster has several voters, but fewer than its target.
    VotersMissing,
    /// Refunds wait for their seller's balance, or for an operator's approval.
    RefundsUncovered,
    /// The voter cannot make a new connection to another one.
    LinkFails,
    /// The node keeps its old certificate, because it cannot use the one in its files.
    CertificateRejected,
    /// The broker has lost or changed an event that a consumer may not have handled.
    EventsLost,
    /// A machine that was replaced or removed runs again.
    ReplacedMachineRuns,
}

impl ProblemKind {
    pub const ALL: [ProblemKind; 41] = [
        ProblemKind::DiskHangs,
        ProblemKind::SnapshotFails,
        ProblemKind::SecondCluster,
        ProblemKind::BackupsFail,
        ProblemKind::BackupStoreShared,
        ProblemKind::Draining,
        ProblemKind::ReplicationStalls,
        ProblemKind::SteppedDown,
        ProblemKind::ElectionsFail,
        ProblemKind::MoveUnconfirmed,
        ProblemKind::MemberDown,
        ProblemKind::NotServing,
        ProblemKind::RolledBack,
        ProblemKind::DrillFailed,
        ProblemKind::DiskFull,
        ProblemKind::ClockOff,
        ProblemKind::CertificateExpires,
        ProblemKind::BrokerFails,
        ProblemKind::PaymentsDown,
        ProblemKind::NotificationsDown,
        ProblemKind::ProviderFails,
        ProblemKind::MailFails,
        ProblemKind::PaymentsFailed,
        ProblemKind::RefundsHeld,
        ProblemKind::LostCharges,
        ProblemKind::ShowsSuspended,
        ProblemKind::PayoutsStopped,
        ProblemKind::SettingsDiffer,
        ProblemKind::WritesFail,
        ProblemKind::PaymentsWait,
        ProblemKind::EmailsWait,
        ProblemKind::StoreMissing,
        ProblemKind::BrokerDiffers,
        ProblemKind::BrokerDegraded,
        ProblemKind::MemberFlaps,
        ProblemKind::VotersMissing,
        ProblemKind::RefundsUncovered,
        ProblemKind::LinkFails,
        ProblemKind::CertificateRejected,
        ProblemKind::EventsLost,
        ProblemKind::ReplacedMachineRuns,
    ];

    /// Returns the known causes of this result. One of them is listed in its place, because it has the better advice.
    pub(super) fn causes(self) -> &'static [ProblemKind] {
        use ProblemKind::*;
        match self {
            WritesFail => &[ClockOff, DiskHangs, NotServing, RolledBack],
            PaymentsWait => &[PaymentsDown, ProviderFails],
            EmailsWait => &[BrokerFails, MailFails, NotificationsDown],
            BrokerDiffers | BrokerDegraded => &[BrokerFails],
            _ => &[],
        }
    }

    /// Returns the kind's name in metrics.
    pub fn name(self) -> &'static str {
        match self {
            ProblemKind::DiskHangs => "disk_hangs",
            ProblemKind::SnapshotFails => "snapshot_fails",
            ProblemKind::SecondCluster => "second_cluster",
            ProblemKind::BackupsFail => "backups_fail",
            ProblemKind::BackupStoreShared => "backup_store_shared",
            ProblemKind::Draining => "draining",
            ProblemKind::ReplicationStalls => "replication_stalls",
            ProblemKind::SteppedDown => "stepped_down",
            ProblemKind::ElectionsFail => "elections_fail",
            ProblemKind::MoveUnconfirmed => "move_unconfirmed",
            ProblemKind::MemberDown => "member_down",
            ProblemKind::NotServing => "not_serving",
            ProblemKind::RolledBack => "rolled_back",
            ProblemKind::DrillFailed => "drill_failed",
            ProblemKind::DiskFull => "disk_full",
            ProblemKind::ClockOff => "clock_off",
            ProblemKind::CertificateExpires => "certificate_expires",
            ProblemKind::BrokerFails => "broker_fails",
            ProblemKind::PaymentsDown => "payments_down",
            ProblemKind::NotificationsDown => "notifications_down",
            ProblemKind::ProviderFails => "provider_fails",
            ProblemKind::MailFails => "mail_fails",
            ProblemKind::PaymentsFailed => "payments_failed",
            ProblemKind::RefundsHeld => "refunds_held",
            ProblemKind::LostCharges => "lost_charges",
            ProblemKind::ShowsSuspended => "shows_suspended",
            ProblemKind::PayoutsStopped => "payouts_stopped",
            ProblemKind::SettingsDiffer => "settings_differ",
            ProblemKind::WritesFail => "writes_fail",
            ProblemKind::PaymentsWait => "payments_wait",
            ProblemKind::EmailsWait => "emails_wait",
            ProblemKind::StoreMissing => "store_missing",
            ProblemKind::BrokerDiffers => "broker_differs",
            ProblemKind::BrokerDegraded => "broker_degraded",
            ProblemKind::MemberFlaps => "member_flaps",
            ProblemKind::VotersMissing => "voters_missing",
            ProblemKind::RefundsUncovered => "refunds_uncovered",
            ProblemKind::LinkFails => "link_fails",
            ProblemKind::CertificateRejected => "certificate_rejected",
            ProblemKind::EventsLost => "events_lost",
            ProblemKind::ReplacedMachineRuns => "replaced_machine_runs",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    /// The member that has it.
    pub node_id: NodeId,
    pub kind: ProblemKind,
    /// The cause and what to do, for operators.
    pub message: String,
}

/// The cluster's health, as one member finds it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Health {
    /// The problems that this node and the members that respond know of.
    pub problems: Vec<Problem>,
    /// The round trip to each member that responds, in milliseconds.
    pub round_trip_ms: BTreeMap<NodeId, u64>,
}

/// A call of another cluster that looks for one of its members at this node's address.
#[derive(Debug, Clone, Copy)]
pub(super) struct MisdirectedCall {
    pub cluster_id: u128,
    pub node_id: NodeId,
    /// Its time by the monotonic clock, in milliseconds.
    pub at_ms: u64,
}

/// The last call of a member that was removed.
#[derive(Debug, Clone)]
pub(super) struct FormerCall {
    /// The address at which it listens for peers.
    pub address: String,
    /// Its time by the monotonic clock, in milliseconds.
    pub at_ms: u64,
}
