//! Every named scenario keeps all guarantees.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::Schedule;

/// Texts that the traces of scenarios must contain, so that each scenario shows its subject.
const TELL: &[(&str, &[&str])] = &[
    ("buyers-pay-again-after-a-restore", &["lineage 1", "pays again after a restore"]),
    ("restore-with-a-new-payments-key", &["lineage 1", "gives the payments service a new key"]),
    ("sellers-are-paid-across-a-restore", &["lineage 1", "bank transfers", "PrivateSale(Backdate", "mail payout"]),
    ("restore-while-banks-decide", &["lineage 1", "is Processing", "pays another way"]),
    ("payments-key-changes-during-refunds", &["operator rotates the key", "Trade(RefundTicket"]),
    ("one-backup-restored-twice", &["lineage 1", "lineage 2"]),
    ("archive-is-restored-while-tickets-are-traded", &["operator has replayed", "lineage 1", "Trade(AcceptTransfer"]),
    ("archive-while-leaders-and-the-store-fail", &[": Late", ": ResponseLost", "lineage 1", "lineage 2"]),
    ("archive-gap-is-closed-by-a-backup", &["closes a gap", "operator has replayed", "lineage 1"]),
    ("archive-loses-a-segment", &["is missing", "is corrupt: its checksum", "lineage 1", "lineage 2"]),
    ("archive-of-a-leader-without-a-quorum", &["operator has replayed", "lineage 1"]),
    ("disk-hangs-on-the-leader", &["HungDisk", "leader Some(1)"]),
    ("state-and-snapshot-corrupt-together", &["of state-", "of snapshots/"]),
    ("leader-is-killed-and-replaced-at-once", &["failover (refused) took"]),
    ("leader-halts-and-fails-its-probe", &["failover (silent) took"]),
    ("false-evidence-at-each-follower", &[" cut", " lost"]),
    ("node-started-twice", &["a copy of n2 starts"]),
    ("copy-replaces-a-voter-behind-a-partition", &["and the sides are separated"]),
    ("move-to-a-copy-stays-uncommitted", &["appends the move"]),
    (
        "copy-leads-while-its-original-sleeps",
        &["a copy of n1 starts", "leader Some(4)", "n1 stops: node 1 was started twice"],
    ),
    ("nodes-move-one-after-the-other", &["10.0.0.1:7001", "10.0.0.2:7001"]),
    ("calls-of-the-payments-service-come-late", &[": Late", ": Repeated", "Trade(RefundTicket"]),
    ("leader-dies-while-syncs-are-slow", &["writes go on under faults"]),
    ("leader-loses-large-frames-and-a-link", &["writes go on under faults"]),
    ("leader-loses-large-frames", &["writes go on under faults"]),
    ("follower-catches-up-on-a-slow-link", &["has caught up in"]),
    ("membership-change-is-undone", &["at before_membership_apply", "operator requests Undo: Some(Ok(()))"]),
    ("shows-sell-while-leaders-die", &["all_held", "buyer_limit", "no_adjacent_seats", "asks ClaimGuest"]),
    ("seats-are-edited-while-locked", &["seat_taken", "ticket_changed"]),
    ("late-payments-for-a-full-show", &["asks SetCapacity", "all_held"]),
    ("late-payments-for-a-limited-price", &["Office(PlaceParts", "price_not_available"]),
    ("box-office-wants-locked-seats", &["tickets: Seat(", "ticket_reserved"]),
    (
        "box-office-sells-while-leaders-die",
        &["Office(RemoveStaff", "not_owner", "Office(RefundShowOrder", "Trade(CancelShow", "receipts: [(\"A\""],
    ),
    (
        "holds-are-confirmed-while-leaders-die",
        &["Office(Hold", "Office(ConfirmHold", "Office(ReleaseHold", "order_expired", "order_cancelled"],
    ),
    (
        "old-data-is-raised-while-the-leader-dies",
        &[
            "dies at the raise",
            "does not serve yet: the ledger migrates",
            "serves old data",
            "operator raises the version: Ok(Ok(12))",
        ],
    ),
    ("operator-retries-during-an-unfinished-change", &["operator raises the version: Ok(Ok(12))"]),
    ("retry-reaches-a-node-that-missed-the-raise", &["operator raises the version: Ok(Ok(12))"]),
    (
        "tickets-change-hands-while-leaders-die",
        &["Some(\"transferred\")", "Some(\"admitted\")", "transfer_used", "mail resale-sold", "Trade(Relist"],
    ),
    ("refunds-are-retried-while-payments-die", &["Trade(RefundTicket", "refund_too_large", "payments 2 starts"]),
    (
        "refunds-fail-and-are-made-at-the-bank",
        &[
            "was Pending is Arrived",
            "was Pending is Failed",
            "was Arrived is Failed",
            "the dashboard refunds",
            "Some(Lost)",
        ],
    ),
    ("waiting-room-opens-while-leaders-die", &["not_your_turn", "pass_required", "rank_used", "asks Pay"]),
    ("show-is-cancelled-while-buyers-pay", &["show_cancelled", "Some(\"cancelled\")"]),
    ("nodes-restart-during-a-cancellation", &["Trade(CancelShow", "strikes n2 at after_apply"]),
    ("backup-restored-while-tickets-are-traded", &["lineage 1", "Trade(RefundAmount", "Trade(AcceptTransfer"]),
    ("wiped-node-comes-back-with-its-old-id", &["its log is gone", "operator replaces", "operator removes node"]),
    ("wiped-leader-joins-as-somebody-new", &["operator removes node"]),
    (
        "old-copy-of-a-folder-put-back",
        &["a peer has seen more of this data directory than it holds", "operator replaces"],
    ),
    ("flipped-bit-in-the-log", &["of log/journal is flipped", "stops: stored data is corrupt", "operator replaces"]),
    ("vote-cut-off", &["log/journal is cut", "stops: stored data is corrupt", "operator replaces"]),
    ("state-built-anew", &["state-0/journal is lost", "/journal is flipped", "of state-directory is flipped"]),
    ("image-lost-below-its-journal", &["n3: state-1/rows is lost"]),
    ("one-grows-to-three-to-five-and-shrinks", &["n2 arrives", "n5 arrives", "n1, node 1, for good", "taken out n4"]),
    (
        "newcomers-get-a-snapshot-while-locks-run-out",
        &["n2 arrives", "n3 arrives", "n2 has installed a snapshot", "n3 has installed a snapshot"],
    ),
    ("two-restores-while-everything-fails", &["strikes n1 at after_vote_save", "lineage 1", "lineage 2"]),
    ("snapshot-install-meets-expiry", &["n3 has installed a snapshot"]),
    ("snapshot-comes-while-another-is-built", &["n1 has installed a snapshot"]),
    ("snapshot-catches-up-the-lost", &["n3 has installed a snapshot"]),
    ("clocks-run-fast-and-slow", &["ClockDrift { node: Node(1), ppm: 100000 }", "leader Some(2)", "leader Some(1)"]),
    (
        "backup-restored-while-tickets-sell",
        &["operator has a backup of", "operator restores a backup on n1", "n1 is restored from entry", "lineage 1"],
    ),
    ("damage-everywhere", &["log/journal is flipped", "state-0/journal is flipped", "snapshots/"]),
    ("deaths-around-a-vote", &["at before_vote_save", "at after_vote_save"]),
    ("deaths-around-the-log", &["at before_sync", "at after_sync", "at after_apply", "at after_flush"]),
    ("deaths-around-a-snapshot", &["at snapshot_copied", "at after_snapshot_install", "at before_snapshot_rename"]),
    ("leader-is-taken-out", &["operator hands over", "operator has taken out"]),
    ("removed-node-comes-back-on-its-old-folder", &["operator has taken out"]),
    ("power-fails-right-after-a-snapshot-was-installed", &["n2 has installed a snapshot", "CrashAll"]),
    ("broker-loses-what-is-past-its-day", &["operator removes LEDGER"]),
    (
        "newcomer-of-an-older-build",
        &["operator raises the version: Ok(Ok(13))", "operator of n3 hears that its build is too old"],
    ),
    (
        "newcomer-goes-back-to-an-older-build",
        &[
            "n3 stops: the cluster is at version 13, and this build knows versions 1 to 12",
            "puts the newer build back on n3",
        ],
    ),
    (
        "tickets-are-shown-twice-while-leaders-die",
        &["asks AdmitTicket", "already_admitted", "asks AskRefund", "asks RefuseRefund"],
    ),
    ("bits-flip-on-the-wire", &[" damaged"]),
    ("voter-is-cut-off-as-it-votes", &["at after_vote_save", " lost"]),
    ("half-open-connections", &[" lost"]),
    ("upgrade-one-by-one-while-tickets-sell", &["TooOld { node_id: 1", "operator raises the version: Ok(Ok(13))"]),
    (
        "downgrade-after-the-raise",
        &[
            "operator raises the version: Ok(Ok(13))",
            "is at version 13, and this build knows versions 1 to 12",
            "puts the newer build back",
        ],
    ),
];

/// The seeds, from its own on, within which a scenario must show its subject. Changed code changes all runs, so no
/// single seed can be relied on. Every run that is tried must pass.
const SEEDS: usize = 20;

/// Scenarios whose subject is an order or a number of events. Each runs in a test of its own.
const LATE_FIRST_VERSION: &str = "first-version-fails-and-comes-after-the-third";
const LOTTERY: &str = "ten-thousand-join-a-lottery";
const SALE_BEFORE_LOCK: &str = "what-was-taken-is-heard-before-what-was-given";

fn read_step(line: &str) -> Option<(&str, u64, &str, bool)> {
    let (told, is_written) = match line.split_once("mirror has ") {
        Some((_, told)) => (told, true),
        None => (line.split_once("mirror cannot take ")?.1, false),
    };
    let mut words = told.split(' ');
    Some((words.next()?, words.next()?.parse().ok()?, words.next()?, is_written))
}

/// Returns the mirror's writes in order: a ticket, its version and status, and whether it could be written.
fn mirrored(lines: &[String]) -> Vec<(&str, u64, &str, bool)> {
    lines.iter().filter_map(|line| read_step(line)).collect()
}

/// Returns whether the trace of a scenario `shows` its subject under one of its seeds.
fn shows_subject(name: &str, shows: impl Fn(&[String]) -> bool) -> bool {
    let schedule = read(name);
    assert!(!schedule.story.is_empty(), "{name} has no story");
    (schedule.seed..).take(SEEDS).any(|seed| {
        let report = run(&Schedule { seed, ..schedule.clone() }, true);
        assert_eq!(report.class, Class::Passed, "{name}, seed {seed}: {:#?}", report.findings);
        shows(&report.trace.lines)
    })
}

pub fn read(name: &str) -> Schedule {
    let text = fs::read_to_string(directory().join(format!("{name}.toml"))).expect("a readable file");
    Schedule::parse(&text).unwrap_or_else(|invalid| panic!("{name}: {invalid}"))
}

fn directory() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("scenarios")
}

#[test]
fn a_late_first_version_does_not_overwrite_the_third() {
    assert!(shows_subject(LATE_FIRST_VERSION, |lines| {
        let steps = mirrored(lines);
        steps.iter().enumerate().any(|(at, (ticket, first, _, is_written))| {
            let has = |version, status| steps[at..].contains(&(*ticket, version, status, true));
            let either = |version| has(version, "available") || has(version, "locked");
            !is_written && either(first + 1) && either(first + 2)
        })
    }));
}

#[test]
fn a_sale_may_be_written_before_its_lock() {
    assert!(shows_subject(SALE_BEFORE_LOCK, |lines| {
        let steps = mirrored(lines);
        steps.iter().enumerate().any(|(at, (ticket, version, status, is_written))| {
            !is_written && *status == "locked" && steps[at..].contains(&(*ticket, version + 1, "sold", true))
        })
    }));
}

#[test]
fn ten_thousand_early_tokens_rank_by_lot() {
    assert!(shows_subject(LOTTERY, |lines| {
        // The gatecrasher is told to wait for the sale until the room opens, and to get a pass afterwards.
        let opening = lines.iter().position(|line| line.contains("pass_required")).unwrap_or(0);
        let last_early = lines[..opening].iter().rposition(|line| line.contains("sale_not_started")).unwrap_or(0);
        lines[..last_early].iter().filter(|line| line.contains("TakeToken")).count() > 10_000
    }));
}

#[test]
fn every_named_scenario_passes() {
    let files = fs::read_dir(directory()).expect("the directory of scenarios");
    let stem = |file: fs::DirEntry| file.path().file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let names: BTreeSet<String> = files.map(|file| stem(file.expect("a file"))).collect();
    for (scenario, _) in TELL {
        assert!(names.contains(*scenario), "there is no scenario {scenario}");
    }
    let is_silent = |name: &&String| {
        let words = TELL.iter().find(|(scenario, _)| scenario == name).map_or(&[][..], |(_, words)| words);
        !shows_subject(name, |lines| words.iter().all(|word| lines.iter().any(|line| line.contains(word))))
    };
    let others = names.iter().filter(|name| ![LATE_FIRST_VERSION, LOTTERY, SALE_BEFORE_LOCK].contains(&name.as_str()));
    let silent: Vec<&String> = others.filter(is_silent).collect();
    assert!(silent.is_empty(), "these show their subject in none of {SEEDS} seeds: {silent:#?}");
}
