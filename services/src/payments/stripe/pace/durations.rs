//! The mean duration of the recent requests to one endpoint.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

/// Older requests are forgotten, as far as enough others remain.
const AGE_MAX: Duration = Duration::from_secs(20);
/// Fewer requests say too little.
const SAMPLES_MIN: usize = 20;
const SAMPLES_MAX: usize = 1_000;

#[derive(Default)]
pub struct Durations(VecDeque<(Instant, Duration)>);

impl Durations {
    pub fn add(&mut self, took: Duration) {
        self.0.push_back((Instant::now(), took));
        while self.0.len() > SAMPLES_MAX || self.0.len() > SAMPLES_MIN && self.0[0].0.elapsed() > AGE_MAX {
            self.0.pop_front();
        }
    }

    pub fn mean(&self) -> Option<Duration> {
        (self.0.len() >= SAMPLES_MIN)
            .then(|| self.0.iter().map(|(_, took)| took).sum::<Duration>() / self.0.len() as u32)
    }
}
