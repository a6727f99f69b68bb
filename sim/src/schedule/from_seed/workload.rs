//! Draws the features that a run uses, and how its clients behave.

use rand::RngExt;
use rand::rngs::SmallRng;

use crate::random::{magnitude, sometimes, stream};
use crate::schedule::{BoxOffice, Pressing, Shows, Trading, Workload};

pub(super) fn draw(seed: u64) -> Workload {
    let mut work = plain_tickets(&mut stream(seed, "workload"));
    let rng = &mut stream(seed, "after sale");
    if rng.random_bool(0.2) {
        (work.after_sale_ms, work.refund_requests_percent) = (rng.random_range(50..500), rng.random_range(10..60));
    }
    work.shows = feature(seed, "shows", 0.45, Shows::draw);
    let trading_probability = if work.shows.is_some() { 0.6 } else { 0.0 };
    work.trading = feature(seed, "trading", trading_probability, Trading::draw);
    work.box_office = feature(seed, "box office", 0.2, BoxOffice::draw);
    work.pressing = feature(seed, "pressing", 0.5, Pressing::draw);
    // The clients of other features take the place of buyers.
    work.buyers = work.buyers.div_ceil(1 + u32::from(work.shows.is_some()) + u32::from(work.box_office.is_some()));
    work
}

fn feature<T>(seed: u64, name: &str, probability: f64, draw: fn(&mut SmallRng) -> T) -> Option<T> {
    let rng = &mut stream(seed, name);
    rng.random_bool(probability).then(|| draw(rng))
}

fn plain_tickets(rng: &mut SmallRng) -> Workload {
    let buyers = rng.random_range(6..17);
    let tickets = magnitude(rng, 12..=90);
    Workload {
        buyers,
        tickets,
        think_ms: magnitude(rng, 10 * u64::from(buyers)..=400),
        price_change_ms: rng.random_range(100..600),
        cancelled_percent: sometimes(rng, 0.8, 3..=40),
        abandoned_percent: sometimes(rng, 0.8, 3..=25),
        declined_percent: sometimes(rng, 0.8, 3..=35),
        lock_ttl_ms: magnitude(rng, 1_000..=9_000),
        bulk: rng.random_range(0..=tickets),
        waiting_percent: sometimes(rng, 0.7, 20..=100),
        operator_ms: sometimes(rng, 0.6, 200..=2_000),
        reading_ms: sometimes(rng, 0.8, 50..=250),
        together_percent: sometimes(rng, 0.7, 5..=60),
        bans_percent: sometimes(rng, 0.6, 5..=30),
        payment_attempts: rng.random_range(1..=3),
        after_sale_ms: 0,
        refund_requests_percent: 0,
        shows: None,
        trading: None,
        box_office: None,
        pressing: None,
    }
}
