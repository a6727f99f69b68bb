//! The scenarios of `make test`: one for each family of faults, at its own seed.

use holdfast_sim::finding::Class;
use holdfast_sim::run::run;
use holdfast_sim::schedule::Schedule;
use holdfast_sim::schedule::families::FAMILIES;

fn schedule(test: &str) -> Schedule {
    crate::scenarios::read(&test.replace('_', "-"))
}

macro_rules! scenarios {
    ($($name:ident,)+) => {
        const NAMES: &[&str] = &[$(stringify!($name)),+];

        $(#[test]
        fn $name() {
            let report = run(&schedule(stringify!($name)), false);
            assert_eq!(report.class, Class::Passed, "{:#?}", report.findings);
        })+
    };
}

scenarios! {
    all_lose_their_power,
    archive_of_a_leader_without_a_quorum,
    backup_restored_while_tickets_are_traded,
    bits_flip_on_the_wire,
    calls_of_the_payments_service_come_late,
    clock_jumps_an_hour_on_the_leader,
    copy_leads_while_its_original_sleeps,
    disk_hangs_on_the_leader,
    false_evidence_at_each_follower,
    leader_dies_next_to_a_firewall,
    leader_halts_and_fails_its_probe,
    leader_is_killed_and_replaced_at_once,
    leadership_handed_round,
    membership_change_is_undone,
    nodes_move_one_after_the_other,
    nodes_restart_during_a_cancellation,
    old_data_is_raised_while_the_leader_dies,
    overload_on_slow_disks_and_after,
    partition_during_a_membership_change,
    payments_key_changes_during_refunds,
    preferred_voter_applies_slowly,
    refunds_are_retried_while_payments_die,
    restore_while_banks_decide,
    seats_are_edited_while_locked,
    state_and_snapshot_corrupt_together,
    sync_fails_once,
    voter_is_cut_off_as_it_votes,
    what_was_taken_is_heard_before_what_was_given,
}

#[test]
fn every_family_has_a_scenario() {
    let kinds: Vec<_> = NAMES.iter().flat_map(|name| schedule(name).faults).map(|it| it.what.action().name()).collect();
    for family in FAMILIES {
        assert!(family.kinds.iter().any(|kind| kinds.contains(kind)), "no scenario has a fault of {}", family.name);
    }
}
