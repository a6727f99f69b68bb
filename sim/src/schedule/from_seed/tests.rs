use std::collections::BTreeSet;

use super::*;
use crate::schedule::families::FAMILIES;
use crate::schedule::{DURATION_MS_MAX, NODES_MAX};

fn schedules(seeds: u64) -> Vec<Schedule> {
    (0..seeds).map(|seed| from_seed(seed, Size::default())).collect()
}

#[test]
fn every_seed_expands_to_one_valid_schedule() {
    for seed in 0..3_000 {
        let duration_ms = [0, 3_000, 60_000][seed as usize % 3];
        let size = Size { world: None, nodes: seed as u32 % (NODES_MAX + 1), duration_ms };
        let schedule = from_seed(seed, size);
        assert_eq!(from_seed(seed, size), schedule);
        if seed < 200 {
            assert_eq!(Schedule::parse(&schedule.to_text()), Ok(schedule));
        }
    }
}

#[test]
fn a_seed_expands_to_the_longest_run() {
    let size = Size { world: None, nodes: 3, duration_ms: DURATION_MS_MAX };
    assert!((0..6).any(|seed| from_seed(seed, size).faults.len() > 10_000), "there are faults all day");
}

#[test]
fn restores_meet_clock_jumps_and_bank_transfers() {
    let schedules = schedules(3_000);
    let restores = || schedules.iter().filter(|it| it.has_fault("restore"));
    let jumps = |nodes| restores().filter(|it| it.nodes == nodes && it.has_fault("clock_jump")).count();
    let transfers =
        restores().filter_map(|it| it.workload.walk.as_ref()).filter(|it| it.topics().contains(&"bank transfers"));
    let counts = [jumps(1), jumps(3), transfers.count()];
    assert!(counts.iter().all(|seeds| *seeds >= 3), "{counts:?}");
}

#[test]
fn each_feature_is_on_in_some_seeds_and_off_in_others() {
    type Has = fn(&Schedule) -> bool;
    let features: [(&str, Has); 15] = [
        ("shows", |it| it.workload.shows.is_some()),
        ("room", |it| it.workload.shows.as_ref().is_some_and(|shows| shows.room.is_some())),
        ("trading", |it| it.workload.trading.is_some()),
        ("mishaps", |it| it.workload.trading.as_ref().is_some_and(|trading| trading.mishap_ms > 0)),
        ("box office", |it| it.workload.box_office.is_some()),
        ("festival", |it| it.workload.box_office.as_ref().is_some_and(|venue| venue.festival_capacity > 0)),
        ("discount", |it| it.workload.box_office.as_ref().is_some_and(|venue| venue.discount_limit > 0)),
        ("walk", |it| it.workload.walk.is_some()),
        ("after sale", |it| it.workload.after_sale_ms > 0),
        ("migration", |it| it.cluster.old_version.is_some()),
        ("growth", |it| it.founders == 1),
        ("archive", |it| it.cluster.archive_ms > 0),
        ("knobs", |it| !it.cluster.knobs.is_empty()),
        ("links", |it| !it.cluster.links.is_empty()),
        ("disks", |it| !it.cluster.disks.is_empty()),
    ];
    let schedules = schedules(1_000);
    for (name, has) in features {
        let count = schedules.iter().filter(|schedule| has(schedule)).count();
        assert!((5..900).contains(&count), "{count} seeds have {name}");
    }
    let sizes: BTreeSet<u32> = schedules.iter().map(|schedule| schedule.nodes).collect();
    assert_eq!(sizes, (1..=NODES_MAX).collect());
}

#[test]
fn messages_and_syncs_span_four_orders_of_magnitude() {
    let clusters = || schedules(200).into_iter().map(|schedule| schedule.cluster);
    assert!(clusters().any(|it| it.latency_us.0 == 10) && clusters().any(|it| it.message_max().as_millis() > 70));
    assert!(clusters().any(|it| it.sync_us.0 == 10) && clusters().any(|it| it.sync_max().as_millis() > 70));
}

#[test]
fn all_kinds_of_faults_occur() {
    let kinds: BTreeSet<&str> =
        schedules(1_000).iter().flat_map(|it| &it.faults).map(|fault| fault.what.name()).collect();
    let of_families = FAMILIES.iter().flat_map(|family| family.kinds).copied();
    let others = [
        "aimed",
        "arrive",
        "depart",
        "firewall",
        "new_payments_key",
        "raise",
        "slow_catch_up",
        "slow_failover",
        "start_twice",
        "time_passes",
        "undo",
    ];
    assert_eq!(kinds, of_families.chain(others).collect());
}
