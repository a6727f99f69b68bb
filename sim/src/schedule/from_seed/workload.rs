//! Draws the features that a run uses, and how its clients behave.

use rand::RngExt;
use rand::rngs::SmallRng;

use super::WorldKind;
use crate::random::{magnitude, sometimes, stream};
use crate::schedule::{BoxOffice, Load, Pressing, Shows, Trading};

pub(super) fn draw(seed: u64, world: WorldKind) -> Load {
    let rng = &mut stream(seed, "workload");
    let work = plain_tickets(rng);
    match world {
        WorldKind::Cluster => locks(rng, work),
        WorldKind::Money => crowded(seed, money(rng, work)),
        WorldKind::Shop => shop(seed, work),
        WorldKind::Feature => idle(work),
    }
}

/// Returns one slow buyer of plain tickets. The seed's features add their own clients.
fn idle(work: Load) -> Load {
    Load {
        buyers: 1,
        tickets: 1,
        bulk: 1,
        think_ms: 2_000,
        price_change_ms: 2_000,
        lock_ttl_ms: work.lock_ttl_ms.min(2_000),
        operator_ms: 0,
        reading_ms: 0,
        keyless_percent: Some(0),
        ..work
    }
}

/// Returns clients who change, read and lock a few tickets. Nobody pays, because no service runs.
fn locks(rng: &mut SmallRng, work: Load) -> Load {
    let (tickets, cancelled_percent) = (rng.random_range(2..=6), rng.random_range(30..=90));
    Load {
        buyers: rng.random_range(2..=4),
        tickets,
        bulk: tickets,
        think_ms: magnitude(rng, 80..=400),
        cancelled_percent,
        abandoned_percent: 100 - cancelled_percent,
        lock_ttl_ms: rng.random_range(1_000..2_000),
        operator_ms: 0,
        reading_ms: sometimes(rng, 0.7, 80..=250),
        // A client waits long for a call without a key, and the run with it.
        keyless_percent: Some(sometimes(rng, 0.15, 10..=40)),
        pressing: rng.random_ratio(1, 4).then(|| Pressing { racers: 1, ..Pressing::default() }),
        ..work
    }
}

/// Returns clients who do much to few orders, with mishaps at the provider, payouts, or both.
fn money(rng: &mut SmallRng, work: Load) -> Load {
    let (tickets, has_payouts) = (rng.random_range(3..=6), rng.random());
    let sellers = Pressing { private_sellers: 1, pause_ms: rng.random_range(150..600), ..Pressing::default() };
    let trading = Trading {
        scan_ms: sometimes(rng, 0.1, 300..=1_000),
        refund_ms: sometimes(rng, 0.8, 200..=1_000),
        cancel_ms: sometimes(rng, 0.4, 1_500..=4_000),
        mishap_ms: sometimes(rng, if has_payouts { 0.5 } else { 1.0 }, 80..=600),
        ..Trading::draw(rng)
    };
    let shows = Shows {
        fans: 2,
        standing: rng.random_range(1..=6),
        replace_percent: sometimes(rng, 0.5, 30..=100),
        ..Shows::default()
    };
    Load {
        buyers: rng.random_range(2..=3),
        tickets,
        bulk: tickets,
        think_ms: magnitude(rng, 50..=300),
        price_change_ms: rng.random_range(300..1_000),
        cancelled_percent: work.cancelled_percent / 3,
        abandoned_percent: work.abandoned_percent / 3,
        lock_ttl_ms: rng.random_range(1_000..2_000),
        reading_ms: 0,
        keyless_percent: Some(sometimes(rng, 0.15, 10..=40)),
        shows: rng.random_ratio(2, 5).then_some(shows),
        trading: Some(trading),
        pressing: has_payouts.then_some(sellers),
        at_once_percent: sometimes(rng, 0.4, 20..=100),
        redirected_percent: sometimes(rng, 0.5, 20..=100),
        ..work
    }
}

/// Gives some runs many payments and refunds at once. With few, a fault rarely meets one at the provider.
fn crowded(seed: u64, work: Load) -> Load {
    let rng = &mut stream(seed, "crowd");
    if !rng.random_ratio(1, 3) {
        return work;
    }
    let tickets = rng.random_range(20..=40);
    Load {
        buyers: rng.random_range(5..=8),
        tickets,
        bulk: tickets,
        think_ms: rng.random_range(50..=120),
        lock_ttl_ms: rng.random_range(2_000..4_000),
        trading: work.trading.map(|trading| Trading { refund_ms: rng.random_range(40..=150), ..trading }),
        ..work
    }
}

fn shop(seed: u64, mut work: Load) -> Load {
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

fn plain_tickets(rng: &mut SmallRng) -> Load {
    let buyers = rng.random_range(6..17);
    let tickets = magnitude(rng, 12..=90);
    Load {
        buyers,
        tickets,
        think_ms: magnitude(rng, 10 * u64::from(buyers)..=400),
        price_change_ms: rng.random_range(100..600),
        cancelled_percent: sometimes(rng, 0.8, 3..=40),
        abandoned_percent: sometimes(rng, 0.8, 3..=25),
        declined_percent: sometimes(rng, 0.8, 3..=35),
        at_once_percent: 0,
        redirected_percent: 0,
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
        keyless_percent: None,
        shows: None,
        trading: None,
        box_office: None,
        pressing: None,
        walk: None,
    }
}
