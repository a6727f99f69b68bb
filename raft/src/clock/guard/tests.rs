use std::sync::atomic::{AtomicU64, Ordering};

use super::*;

const HOUR_MS: u64 = 3_600_000;
const WEEK_MS: u64 = 7 * 24 * HOUR_MS;
const YEAR_MS: u64 = 52 * WEEK_MS;
const NOW_MS: u64 = 1_700_000_000_000;

#[derive(Default)]
struct FakeClock {
    wall_ms: AtomicU64,
    monotonic_ms: AtomicU64,
    boots: AtomicU64,
}

impl Clock for FakeClock {
    fn wall_ms(&self) -> u64 {
        self.wall_ms.load(Ordering::Relaxed)
    }

    fn monotonic_ms(&self) -> u64 {
        self.monotonic_ms.load(Ordering::Relaxed)
    }

    fn boot_id(&self) -> Option<u128> {
        Some(self.boots.load(Ordering::Relaxed).into())
    }
}

impl FakeClock {
    fn set(&self, wall_ms: u64) {
        self.wall_ms.store(wall_ms, Ordering::Relaxed);
    }

    fn reboot(&self) {
        self.boots.fetch_add(1, Ordering::Relaxed);
        self.monotonic_ms.store(20, Ordering::Relaxed);
    }

    fn pass(&self, ms: u64) {
        self.wall_ms.fetch_add(ms, Ordering::Relaxed);
        self.monotonic_ms.fetch_add(ms, Ordering::Relaxed);
    }
}

fn guard() -> (Arc<FakeClock>, ClockGuard) {
    let hands = Arc::new(FakeClock::default());
    hands.wall_ms.store(NOW_MS, Ordering::Relaxed);
    hands.monotonic_ms.store(500, Ordering::Relaxed);
    (hands.clone(), ClockGuard::new(hands, &Settings::default(), 0, None))
}

#[test]
fn a_lone_voter_follows_only_a_lasting_step_forward() {
    let (hands, guard) = guard();
    assert!(guard.settle(1, &[1]));
    assert_eq!(guard.stamp(), Some(NOW_MS));
    hands.pass(10);
    hands.wall_ms.fetch_add(HOUR_MS, Ordering::Relaxed);
    assert!(guard.settle(1, &[1]));
    assert_eq!(guard.stamp().unwrap(), NOW_MS + 10);
    let after_ten_seconds = |error_ms: u64| {
        hands.pass(10_000);
        let true_ms = NOW_MS + hands.monotonic_ms() - 500;
        hands.wall_ms.store(true_ms + error_ms, Ordering::Relaxed);
        guard.settle(1, &[1]);
        guard.stamp().unwrap() - true_ms
    };
    assert_eq!([0, HOUR_MS, HOUR_MS, 0, 0].map(after_ten_seconds), [0, 0, HOUR_MS, HOUR_MS, HOUR_MS]);
}

#[test]
fn a_leader_with_a_wrong_clock_stamps_the_majoritys_time() {
    let (hands, guard) = guard();
    hands.wall_ms.fetch_add(HOUR_MS, Ordering::Relaxed);
    guard.learn(2, NOW_MS, 500);
    guard.learn(3, NOW_MS + 20, 500);
    assert!(guard.settle(1, &[1, 2, 3]));
    let time_ms = guard.stamp().unwrap();
    assert!(time_ms.abs_diff(NOW_MS) <= 1_100, "an hour ahead would end every lease: {time_ms}");
}

#[test]
fn stamps_step_forward_to_the_majority_and_never_back() {
    let (hands, guard) = guard();
    guard.settle(1, &[1]);
    let alone_ms = guard.stamp().unwrap();
    for peer in [2, 3] {
        guard.learn(peer, NOW_MS + HOUR_MS, 500);
    }
    assert!(guard.settle(1, &[1, 2, 3]));
    let ahead_ms = guard.stamp().unwrap();
    assert!(ahead_ms >= alone_ms + HOUR_MS - 1_100);
    for peer in [2, 3] {
        guard.learn(peer, NOW_MS, 500);
    }
    hands.pass(5);
    assert!(guard.settle(1, &[1, 2, 3]));
    assert_eq!(guard.stamp().unwrap(), ahead_ms, "it waits until the majority has caught up");
}

#[test]
fn stamps_need_one_agreement_and_then_follow_the_monotonic_clock() {
    let (hands, guard) = guard();
    guard.learn(2, NOW_MS + HOUR_MS, 500);
    assert!(!guard.settle(1, &[1, 2, 3]));
    assert_eq!(guard.stamp(), None);
    guard.learn(3, NOW_MS, 500);
    assert!(guard.settle(1, &[1, 2, 3]));
    hands.pass(11_000);
    assert!(!guard.settle(1, &[1, 2, 3]));
    assert_eq!(guard.stamp(), Some(NOW_MS + 11_000));
}

#[test]
fn old_samples_and_strangers_do_not_count() {
    let (hands, guard) = guard();
    guard.learn(2, NOW_MS, 500);
    guard.learn(9, NOW_MS, 500);
    assert!(!guard.settle(1, &[1, 3, 4]), "neither of them is a voter");
    guard.learn(3, NOW_MS, 500);
    assert!(guard.settle(1, &[1, 3, 4]));
    assert!(!guard.settle(1, &[3, 4, 5]), "this node is a learner");
    hands.pass(11_000);
    assert!(!guard.settle(1, &[1, 3, 4]), "what was heard eleven seconds ago");
}

#[test]
fn a_slow_response_widens_the_margin() {
    let (hands, guard) = guard();
    let asked_ms = guard.monotonic_ms();
    hands.pass(4_000);
    guard.learn(2, NOW_MS + 4_000, asked_ms);
    assert!(guard.settle(1, &[1, 2]), "2,000 off at the middle, and as uncertain");
}

/// Returns a lone voter's stamp after its clock has stood for 20 s, less those.
fn lone_stamp(hands: &FakeClock, guard: &ClockGuard) -> u64 {
    guard.settle(1, &[1]);
    hands.pass(20_000);
    guard.settle(1, &[1]);
    guard.stamp().unwrap() - 20_000
}

/// Returns a lone voter whose clock has stepped forward at [`NOW_MS`].
fn stepped(by_ms: u64) -> (Arc<FakeClock>, ClockGuard) {
    let (hands, guard) = guard();
    guard.settle(1, &[1]);
    hands.set(NOW_MS + by_ms);
    guard.settle(1, &[1]);
    (hands, guard)
}

#[test]
fn a_lone_voter_holds_a_step_above_an_hour_until_it_is_corrected() {
    for by_ms in [HOUR_MS + 1, YEAR_MS] {
        let (hands, guard) = stepped(by_ms);
        assert_eq!(lone_stamp(&hands, &guard), NOW_MS);
        assert!(guard.held().is_some());
        hands.set(NOW_MS + 20_000);
        assert_eq!((lone_stamp(&hands, &guard), guard.held()), (NOW_MS + 20_000, None));
    }
}

#[test]
fn time_that_the_machine_has_slept_is_no_step() {
    let (hands, guard) = stepped(0);
    hands.pass(WEEK_MS);
    assert_eq!((lone_stamp(&hands, &guard), guard.held()), (NOW_MS + WEEK_MS, None));
}

#[test]
fn an_operator_accepts_only_the_step_that_they_have_seen() {
    let (hands, guard) = stepped(WEEK_MS);
    hands.set(NOW_MS + YEAR_MS);
    assert!(!guard.accept(WEEK_MS) && !guard.accept(u64::MAX));
    assert!(guard.accept(YEAR_MS));
    assert_eq!((lone_stamp(&hands, &guard), guard.held()), (NOW_MS + YEAR_MS, None));
    assert!(!guard.accept(0));
}

#[test]
fn without_a_limit_every_step_is_followed() {
    let (hands, before) = stepped(YEAR_MS);
    let settings = Settings { lone_step_ms_max: None, ..Settings::default() };
    let guard = ClockGuard::new(hands.clone(), &settings, NOW_MS, before.held());
    assert_eq!(lone_stamp(&hands, &guard), NOW_MS + YEAR_MS);
    hands.set(NOW_MS + 2 * YEAR_MS);
    assert_eq!((lone_stamp(&hands, &guard), guard.held()), (NOW_MS + 2 * YEAR_MS, None));
}

#[test]
fn a_restart_a_week_later_has_the_right_time_and_holds_only_a_step_that_is_left() {
    // The step before the stop, whether the machine reboots, and the clock's error at the start.
    for (step_ms, reboots, error_ms) in [
        (0, true, 0),
        (YEAR_MS, false, YEAR_MS),
        (YEAR_MS, false, 2 * YEAR_MS),
        (YEAR_MS, false, 0),
        (2 * HOUR_MS, false, 0),
        (YEAR_MS, true, YEAR_MS),
        (YEAR_MS, true, 0),
    ] {
        let (hands, before) = stepped(step_ms);
        hands.pass(WEEK_MS);
        hands.set(NOW_MS + WEEK_MS + error_ms);
        if reboots {
            hands.reboot();
        }
        let guard = ClockGuard::new(hands.clone(), &Settings::default(), NOW_MS, before.held());
        let found = (lone_stamp(&hands, &guard), guard.held().is_some());
        assert_eq!(found, (NOW_MS + WEEK_MS, error_ms > 0), "{step_ms} {reboots} {error_ms}");
    }
}

#[test]
fn a_clock_that_starts_far_behind_the_ledger_is_followed_when_it_is_set() {
    let hands = Arc::new(FakeClock::default());
    let guard = ClockGuard::new(hands.clone(), &Settings::default(), NOW_MS, None);
    guard.settle(1, &[1]);
    hands.set(NOW_MS + WEEK_MS);
    assert_eq!((lone_stamp(&hands, &guard), guard.held()), (NOW_MS + WEEK_MS, None));
}

#[test]
fn further_voters_decide_about_a_held_step() {
    let (hands, guard) = stepped(WEEK_MS);
    guard.learn(2, hands.wall_ms(), hands.monotonic_ms());
    assert!(guard.settle(1, &[1, 2]));
    assert_eq!(guard.held(), None);
    assert!(guard.stamp().unwrap().abs_diff(NOW_MS + WEEK_MS) <= 1_100);
}
