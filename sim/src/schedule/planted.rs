//! The schedules in which planted bugs are looked for.
//!
//! Most bugs show in the schedules of seeds. Others need a situation that seeds draw rarely or never, such as a
//! restore. Each of these has a scenario that forces it.

use holdfast_ledger::planted::Bug;

use super::from_seed::{Size, from_seed};
use super::{Planted, Schedule};

/// A scenario that reveals a bug.
pub struct RevealingScenario {
    pub bug: Bug,
    pub scenario: &'static str,
    /// The [source](crate::finding::Finding::source) of the finding that it must cause.
    pub noticed_by: &'static str,
    text: &'static str,
}

macro_rules! traps {
    ($($bug:ident in $scenario:literal by $noticed_by:literal,)+) => {
        /// All bugs that have a scenario.
        pub const TRAPS: &[RevealingScenario] = &[$(RevealingScenario {
            bug: Bug::$bug,
            scenario: $scenario,
            noticed_by: $noticed_by,
            text: include_str!(concat!("../../scenarios/", $scenario, ".toml")),
        }),+];
    };
}

traps! {
    SkipReconciliation in "buyers-pay-again-after-a-restore" by "charges",
    ReconcileOwnKeyOnly in "restore-with-a-new-payments-key" by "charges",
    ReuseLineage in "one-backup-restored-twice" by "observer",
    SkipSegment in "archive-loses-a-segment" by "observer",
    ArchiveUncommitted in "archive-of-a-leader-without-a-quorum" by "observer",
    IgnoreHungDisk in "disk-hangs-on-the-leader" by "observer",
    TrustSnapshot in "state-and-snapshot-corrupt-together" by "crash",
    AcceptSecondProcess in "node-started-twice" by "observer",
    IgnoreEvidence in "leader-is-killed-and-replaced-at-once" by "liveness",
    ElectWithoutQuorum in "false-evidence-at-each-follower" by "observer",
    LeaseStaysDropped in "false-evidence-at-each-follower" by "observer",
    ForgetFirstAttempt in "retries-find-no-leader" by "503 codes",
    AdoptSkipsAtCursor in "old-data-is-raised-while-the-leader-dies" by "migration",
    SeatIndexSkipsEdit in "seats-are-edited-while-locked" by "seats",
    PayAfterUnseenEdit in "seats-are-edited-while-locked" by "seen seats",
    ReinstateBeyondCapacity in "late-payments-for-a-full-show" by "capacity",
    ReleaseCountsTwice in "shows-sell-while-leaders-die" by "stock",
    RunsNotMerged in "shows-sell-while-leaders-die" by "best available",
    RunAcrossAisle in "shows-sell-while-leaders-die" by "best available",
    LimitIgnoresLocks in "shows-sell-while-leaders-die" by "buyer limit",
    ClaimWithoutProof in "shows-sell-while-leaders-die" by "guests",
    OldIssueAdmits in "tickets-change-hands-while-leaders-die" by "codes",
    RelistResoldTicket in "tickets-change-hands-while-leaders-die" by "codes",
    RefundBeforeCapture in "tickets-change-hands-while-leaders-die" by "resales",
    RefundRetryPaysAgain in "refunds-are-retried-while-payments-die" by "refunds",
    CompleteAfterCancel in "show-is-cancelled-while-buyers-pay" by "cancellations",
    JobCursorInMemory in "nodes-restart-during-a-cancellation" by "observer",
    LatePaymentIgnoresLimit in "late-payments-for-a-limited-price" by "prices",
    IssueSkipsLock in "box-office-wants-locked-seats" by "capacity",
    ConfirmAfterRelease in "holds-are-confirmed-while-leaders-die" by "holds",
    CashRefundedByCard in "box-office-sells-while-leaders-die" by "payouts",
    CapChargeback in "refunds-fail-and-are-made-at-the-bank" by "movements",
    RequestFollowsClaim in "refunds-fail-and-are-made-at-the-bank" by "journals",
    OverpaidNotListed in "refunds-fail-and-are-made-at-the-bank" by "debts",
    PayoutRetryPaysAgain in "sellers-are-paid-across-a-restore" by "transfers",
    PayForUnsentTicket in "sellers-are-paid-across-a-restore" by "deliveries",
    KeepMoneyOfUnsentTicket in "sellers-are-paid-across-a-restore" by "deliveries",
    RetryTakesSecondNumber in "box-office-sells-while-leaders-die" by "receipts",
    RoleFromSession in "box-office-sells-while-leaders-die" by "staff",
    OrderByIdSkipsRoom in "gatecrasher-tries-to-get-past-a-room" by "passes",
    RankUsedTwice in "gatecrasher-tries-to-get-past-a-room" by "passes",
    StaleAdvance in "gatecrasher-tries-to-get-past-a-room" by "frontier",
    RankByArrival in "gatecrasher-tries-to-get-past-a-room" by "ranks",
    CutOffNodeBackdates in "waiting-room-on-a-node-that-is-cut-off" by "ranks",
    PaceStuckAtZero in "waiting-room-opens-on-slow-disks" by "room progress",
    CountAnyProcess in "copy-replaces-a-voter-behind-a-partition" by "observer",
    CountUncommittedMove in "move-to-a-copy-stays-uncommitted" by "observer",
    DropLateVotes in "leader-dies-while-syncs-are-slow" by "liveness",
    KeepLeading in "leader-loses-large-frames" by "liveness",
    FixedAppends in "follower-catches-up-on-a-slow-link" by "liveness",
    AdoptCopysVote in "copy-leads-while-its-original-sleeps" by "read indexes",
    CountWithoutOwnDisk in "copy-takes-over-under-a-slow-leader" by "observer",
    GrantToEveryProcess in "twins-campaign-at-once" by "observer",
    StampWithoutAgreement in "wrong-clock-after-an-outage" by "leases",
    ForgetMoneyInTransit in "restore-while-banks-decide" by "charges",
    RefundUnderOwnKey in "payments-key-changes-during-refunds" by "refunds",
    LeadBeforeApplying in "preferred-voter-applies-slowly" by "observer",
    LeadWithoutTime in "preferred-voter-has-no-time" by "observer",
    CampaignWithoutLinks in "leader-dies-next-to-a-firewall" by "liveness",
}

/// Returns the scenario that reveals a bug, if it has one.
pub fn scenario_of(bug: Bug) -> Option<Schedule> {
    let trap = TRAPS.iter().find(|trap| trap.bug == bug)?;
    Some(Schedule::parse(trap.text).expect("the tests run every scenario"))
}

/// Returns a run with the bug: its scenario under `seed` if it has one, and otherwise the schedule of `seed`.
pub fn with_bug(bug: Bug, seed: u64, size: Size) -> Schedule {
    let schedule = scenario_of(bug).unwrap_or_else(|| from_seed(seed, size));
    Schedule { planted: Some(Planted(bug)), seed, ..schedule }
}
