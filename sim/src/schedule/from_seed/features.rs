//! Short seeds for one or two features. Each starts near its conflict: a room that is opening, a show that is nearly
//! full, a seller with money due.

use holdfast_ledger::version::{FIRST, SERVED_MIN};
use rand::RngExt;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom;

use super::faults::{self, QUIET_MS};
use super::{WorldKind, push};
use crate::generator::steps::TOPICS;
use crate::generator::world::HOUR_MS;
use crate::random::{magnitude, sometimes, stream};
use crate::schedule::{
    BoxOffice, COPIES, FaultKind, Load, Payments, Pressing, Program, Room, Schedule, Shows, Target, Trading, Walk,
    Webhooks,
};

/// Changes the workload, and adds the faults without which the conflict is rare.
type Prepare = fn(&mut SmallRng, &mut Schedule);

/// The features in their turns. Those of one group can share a run.
const FEATURES: &[(Group, Prepare)] = &[
    (Group::Rooms, room),
    (Group::Walks, any_topics),
    (Group::Typed, full_show),
    (Group::Walks, failing_refunds),
    (Group::Typed, trading),
    (Group::Calm, calm_cards),
    (Group::Walks, balances),
    (Group::Typed, holds),
    (Group::Typed, payouts),
    (Group::Walks, lost_charges),
    (Group::Walks, failing_refunds),
    (Group::Typed, edited_seats),
    (Group::Walks, holders),
    (Group::Typed, limited_prices),
    (Group::Walks, bank_transfers),
    (Group::Rooms, room),
    (Group::Typed, payouts),
    (Group::Typed, cancellation),
    (Group::Calm, calm_redirects),
    (Group::Walks, any_topics),
    (Group::Walks, balances),
    (Group::Typed, operators),
    (Group::Walks, lost_charges),
    (Group::Typed, waiting_lists),
    (Group::Migration, migration),
    (Group::Typed, payouts),
    (Group::Typed, refunds),
    (Group::Alone, clock_far_ahead),
    (Group::Walks, any_topics),
    (Group::Walks, lost_charges),
    (Group::Typed, full_show),
    (Group::Typed, festival),
    (Group::Calm, calm_cards),
    (Group::Alone, waiting_emails),
    (Group::Walks, any_topics),
    (Group::Walks, rejected_requests),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Group {
    Typed,
    /// It shares its run with no other.
    Alone,
    /// Nor has it any fault.
    Calm,
    /// It needs three nodes.
    Rooms,
    /// It begins with old data.
    Migration,
    /// The models of the typed clients do not know what walkers do.
    Walks,
}

fn first(seed: u64) -> (Group, Prepare) {
    FEATURES[(seed % FEATURES.len() as u64) as usize]
}

/// Returns the size of the cluster, which is `drawn` unless the feature needs another.
pub(super) fn nodes(seed: u64, drawn: u32) -> u32 {
    if first(seed).0 == Group::Rooms && stream(seed, "size of a room's cluster").random_ratio(2, 3) { 3 } else { drawn }
}

pub(super) fn add(schedule: &mut Schedule) {
    let rng = &mut stream(schedule.seed, "features");
    let (group, prepare) = first(schedule.seed);
    let services = schedule.cluster.services.get_or_insert_default();
    services.extend(rng.random_ratio(if group == Group::Walks { 2 } else { 1 }, 5).then_some(Program::Notifications));
    let others: Vec<Prepare> = FEATURES.iter().filter(|it| it.0 == Group::Typed).map(|it| it.1).collect();
    if group == Group::Typed && rng.random_ratio(1, 4) {
        others.choose(rng).expect("there are some")(rng, schedule);
    }
    prepare(rng, schedule);
    if group == Group::Calm {
        return;
    }
    let own = std::mem::take(&mut schedule.faults);
    faults::add(schedule, WorldKind::Feature);
    // A restore would undo the setup of a short run, unless the feature asks for one.
    schedule.faults.retain(|fault| !fault.what.action().name().starts_with("restore"));
    schedule.faults.extend(own);
}

/// Lets buyers pay for most of their locks, without a long pause.
fn hurry(rng: &mut SmallRng, work: &mut Load) {
    work.think_ms = rng.random_range(50..=200);
    work.cancelled_percent /= 3;
    work.abandoned_percent /= 3;
    work.declined_percent /= 3;
}

fn plain_sale(rng: &mut SmallRng, work: &mut Load, buyers: u32) {
    hurry(rng, work);
    (work.buyers, work.tickets, work.bulk) = (buyers, 6 * buyers, 6 * buyers);
}

/// Lets authorisations outlast their locks, for a part of the run.
fn pay_late(rng: &mut SmallRng, schedule: &mut Schedule) {
    schedule.workload.lock_ttl_ms = 1_000;
    schedule.cluster.knobs.0.insert("payment_grace_ms".into(), rng.random_range(100..=300));
    schedule.cluster.knobs.0.insert("lock_extensions_max".into(), 0);
    let slow = FaultKind::SlowBank { by_ms: rng.random_range(1_300..=2_500) };
    push(schedule, QUIET_MS, rng.random_range(1_000..=4_000), slow);
}

fn room(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    let opens_after_ms = rng.random_range(500..=1_500);
    let room = Room { opens_after_ms, visitors: rng.random_range(1..=2), token_ms: rng.random_range(150..=400) };
    let shows = Shows { fans: 2, guests: 1, rows: 1, standing: 8, room: Some(room), ..Shows::default() };
    schedule.workload.shows = Some(shows);
    let at_ms = rng.random_range(opens_after_ms / 2..opens_after_ms);
    let node = rng.random_range(1..=schedule.nodes);
    if schedule.nodes > 1 && rng.random() {
        push(schedule, at_ms, schedule.duration_ms, FaultKind::Split { nodes: vec![node] });
    } else if rng.random() {
        for node in (1..=schedule.nodes).map(Target::Node) {
            push(schedule, at_ms, 4_000, FaultKind::SlowDisk { node, max_ms: 500 });
        }
    }
}

fn full_show(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    schedule.workload.shows = Some(Shows {
        fans: rng.random_range(3..=5),
        guests: rng.random_range(0..=1),
        rows: rng.random_range(0..=1),
        standing: rng.random_range(4..=10),
        limit: rng.random_range(3..=8),
        replace_percent: sometimes(rng, 0.7, 30..=100),
        ..Shows::default()
    });
    match rng.random() {
        true => pay_late(rng, schedule),
        false => schedule.workload.abandoned_percent = 50,
    }
}

fn edited_seats(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    (schedule.workload.buyers, schedule.workload.cancelled_percent) = (3, 40);
    let shows = schedule.workload.shows.get_or_insert_default();
    (shows.listings, shows.edit_ms) = (rng.random_range(4..=8), rng.random_range(50..=150));
}

fn migration(rng: &mut SmallRng, schedule: &mut Schedule) {
    plain_sale(rng, &mut schedule.workload, 2);
    schedule.workload.shows = Some(Shows { fans: 1, standing: 4, listings: 8, edit_ms: 200, ..Shows::default() });
    (schedule.workload.operator_ms, schedule.workload.after_sale_ms) = (200, 300);
    schedule.workload.refund_requests_percent = 50;
    schedule.cluster.old_version = Some(rng.random_range(FIRST..SERVED_MIN));
    schedule.cluster.version = Some(SERVED_MIN);
    faults::add_upgrade(rng, schedule);
}

fn trading(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    schedule.workload.shows = Some(Shows { fans: 3, rows: 1, standing: 6, ..Shows::default() });
    schedule.workload.trading = Some(Trading {
        trades: 3,
        scan_ms: sometimes(rng, 0.7, 200..=500),
        refund_ms: sometimes(rng, 0.5, 300..=1_000),
        move_percent: rng.random_range(0..20),
        ..Trading::default()
    });
}

/// Many partial refunds are in flight while the payments service gets new keys.
fn refunds(rng: &mut SmallRng, schedule: &mut Schedule) {
    plain_sale(rng, &mut schedule.workload, 4);
    schedule.workload.trading = Some(Trading { refund_ms: rng.random_range(40..=80), ..Trading::default() });
    faults::add_new_keys(schedule, rng.random_range(2..=4));
}

fn cancellation(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    schedule.workload.shows = Some(Shows { fans: 3, rows: 2, standing: 10, limit: 20, ..Shows::default() });
    let cancel_ms = rng.random_range(1_500..=3_000);
    schedule.workload.trading = Some(Trading { trades: rng.random_range(0..=1), cancel_ms, ..Trading::default() });
    schedule.cluster.sweep_rows = rng.random_range(1..=2);
    schedule.cluster.snapshot_entries = rng.random_range(4..=20);
    let node = Target::Node(rng.random_range(1..=schedule.nodes));
    push(schedule, cancel_ms + rng.random_range(0..100), QUIET_MS, FaultKind::Crash { node, power: rng.random() });
}

fn holds(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    schedule.workload.lock_ttl_ms = 1_000;
    schedule.workload.box_office = Some(BoxOffice {
        patrons: 1,
        clerks: 2,
        issue_ms: rng.random_range(80..=200),
        show_ms: rng.random_range(3_000..=6_000),
        holds_percent: rng.random_range(30..=90),
        ..BoxOffice::draw(rng)
    });
    push(schedule, QUIET_MS, schedule.duration_ms, FaultKind::ClientLoss { permille: rng.random_range(1..=60) });
}

fn limited_prices(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    let (patrons, price_limit) = (rng.random_range(4..=6), rng.random_range(2..=4));
    let venue = BoxOffice { patrons, clerks: 0, standing: 40, price_limit, show_ms: 8_000, ..BoxOffice::default() };
    schedule.workload.box_office = Some(venue);
    pay_late(rng, schedule);
}

/// Days fill and a discount's code is used up, while locks end and payments come late.
fn festival(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    schedule.workload.box_office = Some(BoxOffice {
        patrons: rng.random_range(3..=5),
        issue_ms: rng.random_range(150..=400),
        standing: rng.random_range(3..=8),
        price_limit: 8,
        show_ms: rng.random_range(2_500..=5_000),
        festival_capacity: rng.random_range(3..=6),
        discount_limit: rng.random_range(1..=4),
        ..BoxOffice::draw(rng)
    });
    match rng.random() {
        true => pay_late(rng, schedule),
        false => schedule.workload.cancelled_percent = 40,
    }
}

fn payouts(rng: &mut SmallRng, schedule: &mut Schedule) {
    hurry(rng, &mut schedule.workload);
    schedule.workload.buyers = 2;
    let sellers = Pressing { private_sellers: 4, pause_ms: rng.random_range(250..=500), ..Pressing::default() };
    schedule.workload.pressing = Some(sellers);
    // A seller's account takes seconds.
    schedule.duration_ms = schedule.duration_ms.max(12_000);
    if rng.random() {
        push(schedule, rng.random_range(2_000..=7_000), 2_000, FaultKind::Restore { new_key: rng.random() });
    }
}

/// Operators release, ban, admit and refund, while buyers stand in lines and a rule breaker tries their luck.
fn operators(rng: &mut SmallRng, schedule: &mut Schedule) {
    let work = &mut schedule.workload;
    hurry(rng, work);
    (work.buyers, work.tickets, work.bulk, work.price_change_ms) = (3, 6, 6, 300);
    (work.operator_ms, work.bans_percent, work.waiting_percent) = (rng.random_range(150..=400), 25, 80);
    (work.after_sale_ms, work.refund_requests_percent) = (rng.random_range(150..=400), 70);
    let breaker = Pressing { rule_breakers: 1, pause_ms: 800, ..Pressing::draw(rng) };
    work.pressing = Some(Pressing { racers: 0, parties: 0, private_sellers: 0, ..breaker });
    schedule.cluster.services = None;
}

/// A backup is taken while emails wait for the broker or for their service.
fn waiting_emails(rng: &mut SmallRng, schedule: &mut Schedule) {
    plain_sale(rng, &mut schedule.workload, 3);
    schedule.cluster.services = Some(vec![Program::Payments, Program::Notifications]);
    let (at_ms, for_ms) = (rng.random_range(QUIET_MS..1_000), 4_000);
    if rng.random() {
        push(schedule, at_ms, for_ms, FaultKind::BrokerAway {});
    } else {
        for copy in 1..=COPIES {
            push(schedule, at_ms, for_ms, FaultKind::CrashService { service: Program::Notifications, copy });
        }
    }
    restore(rng, schedule);
}

/// A clock is hours or months ahead, for longer than a lone node needs to follow a small step.
fn clock_far_ahead(rng: &mut SmallRng, schedule: &mut Schedule) {
    plain_sale(rng, &mut schedule.workload, 2);
    (schedule.workload.think_ms, schedule.workload.cancelled_percent) = (500, 70);
    schedule.duration_ms = schedule.duration_ms.max(14_000);
    let (node, by_ms) = (Target::Node(1), magnitude(rng, 3 * HOUR_MS..=10_000 * HOUR_MS) as i64);
    push(schedule, rng.random_range(QUIET_MS..1_500), 1, FaultKind::ClockJump { node, by_ms });
    push(schedule, rng.random_range(12_000..13_500), 1, FaultKind::ClockJump { node, by_ms: -by_ms });
}

/// Nothing fails, so the payments service has to be prompt and frugal. One instance stops on the way.
fn calm(rng: &mut SmallRng, schedule: &mut Schedule, buyers: u32) -> Payments {
    plain_sale(rng, &mut schedule.workload, buyers);
    let work = &mut schedule.workload;
    (work.think_ms, work.tickets, work.bulk, work.together_percent) = (200, 80, 80, 0);
    (schedule.duration_ms, schedule.cluster.knobs) = (4_000, Default::default());
    let (stop_ms, has_standby) = (rng.random_range(3_000..3_500), rng.random_ratio(1, 3));
    Payments { is_calm: true, is_stripe: true, has_standby, stop_ms, ..Payments::default() }
}

/// Cards pay at once, and in some runs wait for a slot.
fn calm_cards(rng: &mut SmallRng, schedule: &mut Schedule) {
    let in_hand_max = if rng.random() { 2 } else { 256 };
    schedule.cluster.payments = Payments { in_hand_max, ..calm(rng, schedule, 5) };
}

/// Payments wait for their buyers. The sweeps are frequent, so only backoffs limit the polls.
fn calm_redirects(rng: &mut SmallRng, schedule: &mut Schedule) {
    let webhooks = if rng.random_ratio(2, 3) { Webhooks::Full } else { Webhooks::Thin };
    schedule.cluster.payments = Payments { sweep_ms: 100, webhooks, ..calm(rng, schedule, 6) };
    (schedule.workload.redirected_percent, schedule.workload.at_once_percent) = (100, 30);
}

fn waiting_lists(rng: &mut SmallRng, schedule: &mut Schedule) {
    let parties = Pressing { parties: 4, pause_ms: rng.random_range(80..=250), ..Pressing::default() };
    schedule.workload.pressing = Some(parties);
}

/// Lets walkers play these topics and some others.
fn walk<'a>(rng: &mut SmallRng, schedule: &'a mut Schedule, topics: &[&str], others: usize) -> &'a mut Walk {
    let others = TOPICS[1..].sample(rng, others).map(|topic| topic.name);
    let topics = topics.iter().copied().chain(others).map(String::from).collect();
    let (pause_ms, trouble_percent) = (rng.random_range(25..=60), sometimes(rng, 0.3, 10..=30));
    let mishap_ms = sometimes(rng, 0.2, 200..=600);
    schedule.workload.walk.insert(Walk { topics, pause_ms, trouble_percent, mishap_ms, ..Walk::default() })
}

fn restore(rng: &mut SmallRng, schedule: &mut Schedule) {
    schedule.duration_ms = schedule.duration_ms.max(7_000);
    let restore = FaultKind::Restore { new_key: rng.random() };
    push(schedule, rng.random_range(1_000..=2_500), rng.random_range(500..=1_800), restore);
}

/// Lets hours or days pass, which ends what waits that long. Or all clocks jump alike, by as much as a lone node follows.
fn jump_clocks(rng: &mut SmallRng, schedule: &mut Schedule) {
    let at_ms = rng.random_range(QUIET_MS..schedule.duration_ms - 1_000);
    if rng.random_ratio(2, 5) {
        let by_ms = magnitude(rng, HOUR_MS..=240 * HOUR_MS);
        return push(schedule, at_ms.max(schedule.duration_ms / 2), 1, FaultKind::TimePasses { by_ms });
    }
    let by_ms = rng.random_range(-(HOUR_MS as i64)..HOUR_MS as i64);
    for node in (1..=schedule.nodes).map(Target::Node) {
        push(schedule, at_ms / 2, 1, FaultKind::ClockJump { node, by_ms });
    }
    // A lone node follows after ten seconds, or at its start.
    push(schedule, at_ms / 2 + 1, 1, FaultKind::CrashAll { power: false });
}

fn any_topics(rng: &mut SmallRng, schedule: &mut Schedule) {
    walk(rng, schedule, &[], 9);
    if rng.random_ratio(1, 4) {
        restore(rng, schedule);
    }
    if rng.random_ratio(1, 4) {
        jump_clocks(rng, schedule);
    }
}

fn bank_transfers(rng: &mut SmallRng, schedule: &mut Schedule) {
    walk(rng, schedule, &["bank transfers", "restores"], 1);
    if rng.random_ratio(2, 3) {
        restore(rng, schedule);
    }
    if rng.random() {
        jump_clocks(rng, schedule);
    }
}

/// Guests and the holders of seasons pass their tickets on, which they have to buy first.
fn holders(rng: &mut SmallRng, schedule: &mut Schedule) {
    walk(rng, schedule, &["guests", "transfers", "seasons"], 1);
    schedule.duration_ms = schedule.duration_ms.max(9_000);
}

/// An operator works through the balances of sellers, whose accounts take seconds.
fn balances(rng: &mut SmallRng, schedule: &mut Schedule) {
    walk(rng, schedule, &["payouts", "refunds"], 1);
    schedule.duration_ms = schedule.duration_ms.max(12_000);
}

/// An operator works through the refunds and captures that have failed.
fn failing_refunds(rng: &mut SmallRng, schedule: &mut Schedule) {
    let walk = walk(rng, schedule, &["refunds", "troubled payments", "dashboard and disputes"], 1);
    (walk.trouble_percent, walk.mishap_ms) = (rng.random_range(20..=40), rng.random_range(40..=100));
    // The payments service looks for failed refunds every five seconds.
    schedule.duration_ms = schedule.duration_ms.max(11_000);
}

/// The provider rejects half of all captures and refunds. No operator steps in, so the payments service has to retry them.
fn rejected_requests(rng: &mut SmallRng, schedule: &mut Schedule) {
    let walk = walk(rng, schedule, &["refunds", "names and answers"], 0);
    (walk.trouble_percent, walk.mishap_ms) = (50, 0);
    schedule.duration_ms = schedule.duration_ms.max(11_000);
}

/// An operator works through what a restore has lost.
fn lost_charges(rng: &mut SmallRng, schedule: &mut Schedule) {
    let work = &mut schedule.workload;
    (work.at_once_percent, work.redirected_percent) = (rng.random_range(20..=60), rng.random_range(20..=60));
    walk(rng, schedule, &["restores", "changed shows", "loose tickets"], 1);
    // Walkers need seconds for a few purchases.
    schedule.duration_ms = schedule.duration_ms.max(9_000);
    let restore = FaultKind::Restore { new_key: rng.random() };
    push(schedule, rng.random_range(1_000..=2_500), rng.random_range(2_000..=4_000), restore);
    if rng.random() {
        jump_clocks(rng, schedule);
    }
}
