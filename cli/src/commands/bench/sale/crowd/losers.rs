//! Losers who arrive at a steady rate.

use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::shop::Shop;
use crate::commands::bench::sale::buyer::PARTY;
use crate::commands::bench::sale::loser::lose;

/// Returns the number of losers who arrive in this time.
pub fn count(per_s: f64, duration: Duration) -> u32 {
    (per_s * duration.as_secs_f64()).ceil() as u32
}

/// Lets losers arrive for `duration`, even if earlier ones still wait. Returns when the last has their response.
pub async fn compete(shop: &Shop, per_s: f64, duration: Duration) {
    let start = Instant::now();
    let mut visits = JoinSet::new();
    let choices = shop.contested.as_chunks::<{ PARTY as usize }>().0.iter().cycle();
    for (number, seats) in (0..count(per_s, duration)).zip(choices) {
        let due = start + Duration::from_secs_f64(f64::from(number) / per_s);
        sleep_until(due).await;
        let visit = lose(shop.visitors.browser(number), shop.map.clone(), seats.to_vec());
        let counter = shop.counter.clone();
        visits.spawn(async move {
            let late_ms = due.elapsed().as_millis() as u64;
            let result = visit.await;
            let mut counts = counter.lock();
            counts.losers.add(result);
            counts.late_ms = counts.late_ms.max(late_ms);
        });
    }
    visits.join_all().await;
    sleep_until(start + duration).await;
}
