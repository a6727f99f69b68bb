//! Draws how the payments service and its provider are set up.

use rand::RngExt;

use crate::random::stream;
use crate::schedule::{Payments, Schedule, Webhooks};

/// Returns the setup for a schedule that has its workload and its faults.
pub(super) fn draw(schedule: &Schedule) -> Payments {
    let (rng, usual) = (&mut stream(schedule.seed, "payments"), Payments::default());
    let webhooks = match schedule.clock_error_ms() {
        Some(_) => [Webhooks::Off, Webhooks::Mishaps, Webhooks::Full, Webhooks::Thin][rng.random_range(0..4)],
        // The service asks for the account's events by its own clock, so with a wrong one it misses some.
        None => Webhooks::Full,
    };
    Payments {
        in_hand_max: if rng.random_ratio(1, 8) { rng.random_range(2..=6) } else { usual.in_hand_max },
        page_rows: if rng.random_ratio(1, 4) { rng.random_range(2..=6) } else { usual.page_rows },
        webhooks,
        is_stripe: rng.random(),
        has_standby: rng.random_ratio(1, 4),
        has_other_shop: rng.random(),
        // The models of the other clients know of no lost charge without a restore.
        has_abandoned_ledger: schedule.workload.walk.is_some() && rng.random(),
        ..usual
    }
}
