//! Planted bugs: each breaks one promise, to show that the checks notice it.
//!
//! Only the simulator's build turns on the feature `planted`, which compiles them in. A bug is inactive until a run
//! chooses it for its thread. Without the feature, the compiler sees [`at_work`] as `false` and removes the bugs' code.

use std::fmt;

macro_rules! bugs {
    ($($(#[$doc:meta])+ $name:ident = $text:literal),+ $(,)?) => {
        /// The bugs that can be planted.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Bug {
            $($(#[$doc])+ $name),+
        }

        impl Bug {
            /// All bugs.
            pub const ALL: &'static [Bug] = &[$(Bug::$name),+];

            /// Returns the name on the command line.
            pub fn name(self) -> &'static str {
                match self {
                    $(Bug::$name => $text),+
                }
            }
        }
    };
}

bugs! {
    /// The log's writer acknowledges writes before they are synced.
    AcknowledgeBeforeSync = "acknowledge-before-sync",
    /// A vote is granted, but not stored.
    ForgetVote = "forget-vote",
    /// A vote is sent while it is still being stored.
    VoteBeforeSync = "vote-before-sync",
    /// A leader that has removed a node continues to count a response in its place. An append counts as acknowledged
    /// even if a voter does not respond.
    CountRemovedNode = "count-removed-node",
    /// A joining node gets the node id of the last removed node.
    ReuseNodeId = "reuse-node-id",
    /// A snapshot counts as made before it is synced, and before the copied state is. The log is purged below it.
    SnapshotUnsynced = "snapshot-unsynced",
    /// A flush writes only rows. Their position in the log is written with snapshots. After a restart, entries are
    /// applied again to rows that already contain them.
    ApplyTwice = "apply-twice",
    /// A snapshot is labelled with the position at its request, not with that of its content.
    OldSnapshotLabel = "old-snapshot-label",
    /// The records of idempotency keys are not part of an installed snapshot.
    DropKeysAtSnapshot = "drop-keys-at-snapshot",
    /// The leader serves reads without asking a quorum whether it still leads.
    ReadWithoutQuorum = "read-without-quorum",
    /// A follower serves reads from its applied state, however old.
    ReadFromFollower = "read-from-follower",
    /// A proposal whose outcome is unknown is proposed again.
    RetryBlindly = "retry-blindly",
    /// Each node stamps entries with its own wall clock, and ignores the others'.
    StampOwnClock = "stamp-own-clock",
    /// Each node ends locks by its own time when it applies an entry, not by the entry's time.
    ExpireByLocalClock = "expire-by-local-clock",
    /// Ledger time follows an older stamp back.
    TimeGoesBack = "time-goes-back",
    /// A lock counts as ended one second before its deadline.
    ReclaimEarly = "reclaim-early",
    /// A tick ends a lock at its first deadline, even if the deadline was moved since.
    ReleaseOnStaleTick = "release-on-stale-tick",
    /// Due locks are reclaimed in the order of a hash map.
    SweepUnordered = "sweep-unordered",
    /// The leader looks whether a ticket is free before it proposes the lock, and nobody looks again.
    CheckApartFromLock = "check-apart-from-lock",
    /// A locked ticket's price can be changed, and the payment uses the new one.
    PriceNotFrozen = "price-not-frozen",
    /// An authorisation completes its order, even if the lock was lost.
    AcceptStaleFence = "accept-stale-fence",
    /// An authorisation that came too late is never voided.
    ForgetVoid = "forget-void",
    /// A ticket is admitted again, though it was admitted before.
    AdmitTwice = "admit-twice",
    /// A rejected request for a refund is forgotten, so its buyer can ask again.
    AskAgain = "ask-again",
    /// Idempotency keys are ignored.
    IgnoreKeys = "ignore-keys",
    /// A retried command that has completed an order takes a second receipt number.
    RetryTakesSecondNumber = "retry-takes-second-number",
    /// The payments service captures as soon as the provider has authorised, without the ledger's decision.
    CaptureBeforeComplete = "capture-before-complete",
    /// The payments service sends a new idempotency key to the provider every time.
    FreshProviderKeys = "fresh-provider-keys",
    /// The payments service retries a refund under a new key, without looking for it at the provider.
    RefundRetryPaysAgain = "refund-retry-pays-again",
    /// The relay publishes events without a check of the stream's last one.
    RelayWithoutFence = "relay-without-fence",
    /// A new relay continues with the newest event, not with the one after the stream's last.
    SkipOutboxOnLeaderChange = "skip-outbox-on-leader-change",
    /// The leader's relay publishes the events of an entry as soon as it is proposed.
    PublishBeforeCommit = "publish-before-commit",
    /// A consumer acknowledges an event before it has handled it.
    AckBeforeHandled = "ack-before-handled",
    /// The response to a write comes from a second request to the leader. During an election it is 503 `no_leader`,
    /// though the write was applied.
    AskAfterWrite = "ask-after-write",
    /// Rows are written in the newest form that the node's build knows, not in the form of the cluster's version.
    EncodeByBuild = "encode-by-build",
    /// After a restore, the payments service charges without reconciling the ledger with the provider.
    SkipReconciliation = "skip-reconciliation",
    /// After a restore, only charges under the service's current key are reconciled.
    ReconcileOwnKeyOnly = "reconcile-own-key-only",
    /// A restore takes the lineage after its backup's, even if an earlier restore has used it.
    ReuseLineage = "reuse-lineage",
    /// A replay of the log archive skips a missing segment, and checks neither the chain nor the state's hash.
    SkipSegment = "skip-segment",
    /// The leader archives its whole log, with the entries that are not committed yet.
    ArchiveUncommitted = "archive-uncommitted",
    /// A write that does not return goes unnoticed: the node stays ready, and keeps leading.
    IgnoreHungDisk = "ignore-hung-disk",
    /// A corrupt state is rebuilt from the snapshot, without verifying that first.
    TrustSnapshot = "trust-snapshot",
    /// A second process with a member's id is taken for that member.
    AcceptSecondProcess = "accept-second-process",
    /// A follower waits for its election timeout, although it has evidence that the leader is gone.
    IgnoreEvidence = "ignore-evidence",
    /// A follower that suspects the leader starts an election without a pre-vote.
    ElectWithoutQuorum = "elect-without-quorum",
    /// A follower that has suspected the leader wrongly grants pre-votes for the rest of the term.
    LeaseStaysDropped = "lease-stays-dropped",
    /// A proposal whose retry finds no leader is reported as not done, although its first attempt may be committed.
    ForgetFirstAttempt = "forget-first-attempt",
    /// The migration to shows skips the ticket at its cursor.
    AdoptSkipsAtCursor = "adopt-skips-at-cursor",
    /// An edit of a ticket's seat bypasses the index of seats.
    SeatIndexSkipsEdit = "seat-index-skips-edit",
    /// An order can be paid although its ticket's show or seat has changed since the buyer saw it.
    PayAfterUnseenEdit = "pay-after-unseen-edit",
    /// A late payment gets standing tickets although the category is full.
    ReinstateBeyondCapacity = "reinstate-beyond-capacity",
    /// A released ticket is counted twice in its category's stock.
    ReleaseCountsTwice = "release-counts-twice",
    /// A ticket for several days counts as free although the show's second day is full.
    CapacityIgnoresDay = "capacity-ignores-day",
    /// Released seats are not merged with the free seats next to them.
    RunsNotMerged = "runs-not-merged",
    /// A run of free seats continues across the end of its segment.
    RunAcrossAisle = "run-across-aisle",
    /// A buyer's limit counts only bought tickets.
    LimitIgnoresLocks = "limit-ignores-locks",
    /// A late payment gets its tickets although their price has reached its limit.
    LatePaymentIgnoresLimit = "late-payment-ignores-limit",
    /// A guest is claimed without the link that proves the email address.
    ClaimWithoutProof = "claim-without-proof",
    /// A ticket's code stays valid after the ticket was transferred.
    OldIssueAdmits = "old-issue-admits",
    /// A resold ticket can be put on sale again, although its successor has the seat.
    RelistResoldTicket = "relist-resold-ticket",
    /// The cursor of a show's job is kept in memory, so a node that restarts begins the stage again.
    JobCursorInMemory = "job-cursor-in-memory",
    /// A payment in flight completes its order although the show is cancelled.
    CompleteAfterCancel = "complete-after-cancel",
    /// A reseller is refunded when the new payment is authorised, although its capture may still be lost.
    RefundBeforeCapture = "refund-before-capture",
    /// Issuing at the box office skips the check of a lock, and takes a seat from the buyer who holds it.
    IssueSkipsLock = "issue-skips-lock",
    /// A hold that was released can be confirmed while its seats are free, like one that has only expired.
    ConfirmAfterRelease = "confirm-after-release",
    /// A cancellation refunds a cash order by card: the refund counts as paid by the provider.
    CashRefundedByCard = "cash-refunded-by-card",
    /// A chargeback is recorded with at most what was left of the price, not with the provider's amount.
    CapChargeback = "cap-chargeback",
    /// An open request shrinks with its claim, although it may have been sent.
    RequestFollowsClaim = "request-follows-claim",
    /// A payer who has got more than the price is not listed for operators.
    OverpaidNotListed = "overpaid-not-listed",
    /// An order for a ticket by its id needs no pass from the show's waiting room.
    OrderByIdSkipsRoom = "order-by-id-skips-room",
    /// A rank that was exchanged for a pass gives another user a pass too.
    RankUsedTwice = "rank-used-twice",
    /// An advance is applied although it does not start at the current frontier, which may then go back.
    StaleAdvance = "stale-advance",
    /// Tokens from before the opening rank by their time, not by lot.
    RankByArrival = "rank-by-arrival",
    /// A node without a leader keeps issuing tokens, with the time of its last entry.
    CutOffNodeBackdates = "cut-off-node-backdates",
    /// A waiting room's pace can fall to zero, and then never rises.
    PaceStuckAtZero = "pace-stuck-at-zero",
    /// Votes and acknowledgements count from any process with a member's identity, also after the member has moved.
    CountAnyProcess = "count-any-process",
    /// A member counts at its new address as soon as its move is in the log, before the move is committed.
    CountUncommittedMove = "count-uncommitted-move",
    /// Elections make no allowance for slow disks, so a vote that is stored late is lost.
    DropLateVotes = "drop-late-votes",
    /// A leader whose heartbeats pass keeps leading, although it commits nothing.
    KeepLeading = "keep-leading",
    /// Appends have a fixed size limit and a fixed timeout, however slow their link is.
    FixedAppends = "fixed-appends",
    /// The role of a member of staff is read from their session, so they keep their rights after their removal.
    RoleFromSession = "role-from-session",
    /// A read that arrives during a round of confirmation gets that round's index.
    JoinRunningRound = "join-running-round",
    /// The state is flushed before the log has synced its entries.
    FlushBeforeSync = "flush-before-sync",
    /// A proposal whose entry was discarded is reported as not done, although another leader may commit it.
    DiscardedIsNotDone = "discarded-is-not-done",
    /// Freed stock goes to the smallest waiting party that it fits, not to the oldest.
    PassOverParty = "pass-over-party",
    /// The payments service repeats a transfer without looking for it, and relies on a key that may have expired.
    PayoutRetryPaysAgain = "payout-retry-pays-again",
    /// A sale becomes due although its seller has not sent the ticket.
    PayForUnsentTicket = "pay-for-unsent-ticket",
    /// The deadline of a delivery passes without a refund.
    KeepMoneyOfUnsentTicket = "keep-money-of-unsent-ticket",
    /// A node adopts a vote for itself from a rejection, and so leads the term that its copy has won.
    AdoptCopysVote = "adopt-copys-vote",
    /// The agreement of all voters leaves out the leader's own disk.
    CountWithoutOwnDisk = "count-without-own-disk",
    /// A voter grants its vote to every process of the candidate, so a node and its copy can both win a term.
    GrantToEveryProcess = "grant-to-every-process",
    /// A leader whose clock has never agreed with a majority grants locks at the old ledger time.
    StampWithoutAgreement = "stamp-without-agreement",
    /// The archiver reports its segments as stored, but uploads none.
    ArchiveNothing = "archive-nothing",
    /// A leader proposes no ticks, so ledger time moves only when somebody writes.
    NeverTick = "never-tick",
    /// The leader rejects every raise of the cluster's version.
    RefuseRaise = "refuse-raise",
    /// The payments service takes a void for done when it finds the money taken, and refunds nothing.
    KeepLateMoney = "keep-late-money",
    /// After a restore, a charge that a bank is still processing is listed as paid, and never read again.
    ForgetMoneyInTransit = "forget-money-in-transit",
    /// A refund's idempotency key contains the id of the key with which the instance signs in.
    RefundUnderOwnKey = "refund-under-own-key",
    /// A voter gets leadership, and keeps it, although it is far from having applied its log.
    LeadBeforeApplying = "lead-before-applying",
    /// A voter gets leadership, and keeps it, although it does not know the cluster's time.
    LeadWithoutTime = "lead-without-time",
    /// A node that has retried a proposal reports a refusal that the key does not record, although its first attempt may
    /// still be carried out.
    RefuseThenDo = "refuse-then-do",
    /// A voter that can open no connections campaigns as early as any other, and wins over those that are still open.
    CampaignWithoutLinks = "campaign-without-links",
    /// Reads and early rejections use the time of the last entry, however long ago that was.
    ReadAtLastEntry = "read-at-last-entry",
    /// A lone voter follows every lasting step of its clock, however large.
    FollowAnyStep = "follow-any-step",
    /// The relay takes the events that a stream has lost at its beginning for old ones, and does not publish them again.
    TrustStreamBeginning = "trust-stream-beginning",
    /// After a restore, the emails that still waited at the backup are never sent.
    ForgetWaitingEmails = "forget-waiting-emails",
}

impl fmt::Display for Bug {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(feature = "planted")]
mod chosen {
    use std::cell::{Cell, RefCell};
    use std::collections::{BTreeMap, HashMap};
    use std::hash::Hash;

    use crate::event::Event;
    use crate::planted::Bug;

    thread_local! {
        static CHOSEN: Cell<Option<Bug>> = const { Cell::new(None) };
        /// Whether this thread has asked about each bug.
        static ASKED: [Cell<bool>; Bug::ALL.len()] = const { [const { Cell::new(false) }; Bug::ALL.len()] };
        /// The expected events of proposed entries, by node and number.
        static FORESEEN: RefCell<BTreeMap<u64, BTreeMap<u64, Event>>> = const { RefCell::new(BTreeMap::new()) };
        /// The last removed node, by leader.
        static REMOVED: RefCell<BTreeMap<u64, u64>> = const { RefCell::new(BTreeMap::new()) };
        static FREED: Cell<Option<u64>> = const { Cell::new(None) };
    }

    /// Records that the leader `node` has removed a member, for [`Bug::CountRemovedNode`] and [`Bug::ReuseNodeId`].
    pub fn note_removed(node: u64, removed: u64) {
        REMOVED.with_borrow_mut(|by| by.insert(node, removed));
        FREED.set(Some(removed));
    }

    /// Returns whether the leader `node` counts a member that it has removed.
    pub fn counts_a_removed_node(node: u64) -> bool {
        at_work(Bug::CountRemovedNode) && REMOVED.with_borrow(|by| by.contains_key(&node))
    }

    /// Returns the id of the last removed node, once, for [`Bug::ReuseNodeId`]. The next member gets it instead of a
    /// new id.
    pub fn freed_id() -> Option<u64> {
        if at_work(Bug::ReuseNodeId) { FREED.take() } else { None }
    }

    /// Records the events that the leader `node` expects of an entry that it proposes, for
    /// [`Bug::PublishBeforeCommit`].
    pub fn foresee(node: u64, events: Vec<Event>) {
        FORESEEN.with_borrow_mut(|foreseen| {
            let own = foreseen.entry(node).or_default();
            own.extend(events.into_iter().map(|event| (event.seq, event)));
        });
    }

    /// Returns the event `seq` that the leader `node` expects.
    pub fn foreseen(node: u64, seq: u64) -> Option<Event> {
        FORESEEN.with_borrow(|foreseen| foreseen.get(&node)?.get(&seq).cloned())
    }

    /// Activates one bug on this thread, or none.
    pub fn plant(bug: Option<Bug>) {
        CHOSEN.set(bug);
    }

    /// Returns whether this bug is active on this thread.
    pub fn at_work(bug: Bug) -> bool {
        ASKED.with(|asked| asked[bug as usize].set(true));
        CHOSEN.get() == Some(bug)
    }

    /// Returns the bugs whose code this thread has reached. Planting any other would have changed nothing.
    pub fn reached() -> Vec<Bug> {
        ASKED.with(|asked| Bug::ALL.iter().copied().filter(|bug| asked[*bug as usize].get()).collect())
    }

    /// Returns the rows in the order of a hash map, which differs for every map.
    pub fn unordered<K: Hash + Eq, V>(rows: Vec<(K, V)>) -> Vec<(K, V)> {
        rows.into_iter().collect::<HashMap<K, V>>().into_iter().collect()
    }
}

#[cfg(not(feature = "planted"))]
mod chosen {
    use crate::planted::Bug;

    /// Returns whether this bug is active on this thread: never, in this build.
    #[inline(always)]
    pub fn at_work(_bug: Bug) -> bool {
        false
    }

    /// Does nothing in this build.
    pub fn foresee(_node: u64, _events: Vec<crate::event::Event>) {}

    /// Returns `None` in this build.
    pub fn foreseen(_node: u64, _seq: u64) -> Option<crate::event::Event> {
        None
    }

    /// Does nothing in this build.
    pub fn note_removed(_node: u64, _removed: u64) {}

    /// Returns `false` in this build.
    #[inline(always)]
    pub fn counts_a_removed_node(_node: u64) -> bool {
        false
    }

    /// Returns `None` in this build.
    pub fn freed_id() -> Option<u64> {
        None
    }

    /// Returns the rows unchanged in this build.
    pub fn unordered<K, V>(rows: Vec<(K, V)>) -> Vec<(K, V)> {
        rows
    }
}

pub use chosen::*;
