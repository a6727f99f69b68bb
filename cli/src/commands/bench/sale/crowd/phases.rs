//! The phases of a round, and what the winners' locks and the processes' CPU time were in each.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use serde::Serialize;
use tokio::time::Instant;

use super::winners::Lock;
use crate::commands::bench::sale::site::{CpuUs, Role, Site};

/// Who is in the shop besides the winners.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    NoCrowd,
    Crowd,
    Losers,
    Viewers,
    Arrival,
}

impl Phase {
    pub fn title(self) -> &'static str {
        match self {
            Phase::NoCrowd => "no crowd",
            Phase::Crowd => "whole crowd",
            Phase::Losers => "only losers",
            Phase::Viewers => "only viewers",
            Phase::Arrival => "viewers arrive",
        }
    }
}

/// One phase in all rounds.
#[derive(Debug, Default, Serialize)]
pub struct Figures {
    pub seconds: f64,
    /// The winners' locks that began in it. Without any, their latencies are `None`.
    pub locks: usize,
    pub p50_ms: Option<f64>,
    pub p99_ms: Option<f64>,
    pub max_ms: Option<f64>,
    pub nodes_cpu_us: u64,
    pub benchmark_cpu_us: u64,
}

/// One phase in one round.
struct Span {
    time: Range<Instant>,
    cpu_us: CpuUs,
}

/// The phases so far.
pub struct Phases<'a> {
    site: &'a Site,
    spans: BTreeMap<Phase, Vec<Span>>,
}

impl<'a> Phases<'a> {
    pub fn new(site: &'a Site) -> Phases<'a> {
        Phases { site, spans: BTreeMap::new() }
    }

    /// Counts the time of `work` as this phase.
    pub async fn record<T>(&mut self, phase: Phase, work: impl Future<Output = T>) -> T {
        let before = self.site.cpu_us();
        let began = Instant::now();
        let result = work.await;
        let span = Span { time: began..Instant::now(), cpu_us: self.site.cpu_us().since(&before, 1) };
        self.spans.entry(phase).or_default().push(span);
        result
    }

    pub fn sum(&self, locks: &[Lock]) -> BTreeMap<Phase, Figures> {
        self.spans.iter().map(|(phase, spans)| (*phase, figures(spans, locks))).collect()
    }
}

fn figures(spans: &[Span], locks: &[Lock]) -> Figures {
    let locks = locks.iter().filter(|lock| spans.iter().any(|span| span.time.contains(&lock.began)));
    let mut latencies: Vec<Duration> = locks.map(|lock| lock.latency).collect();
    latencies.sort();
    let percentile_ms = |percent: usize| {
        let rank = (latencies.len() * percent).div_ceil(100).checked_sub(1)?;
        Some(latencies[rank].as_micros() as f64 / 1_000.0)
    };
    let cpu_us = |role: Role| spans.iter().filter_map(|span| span.cpu_us.0.get(&role)).sum::<u64>();
    Figures {
        seconds: spans.iter().map(|span| (span.time.end - span.time.start).as_secs_f64()).sum(),
        locks: latencies.len(),
        p50_ms: percentile_ms(50),
        p99_ms: percentile_ms(99),
        max_ms: percentile_ms(100),
        nodes_cpu_us: cpu_us(Role::Leader) + cpu_us(Role::Followers),
        benchmark_cpu_us: cpu_us(Role::Benchmark),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_counts_for_the_phase_in_which_it_began() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let cpu_us = CpuUs([(Role::Leader, 5), (Role::Followers, 3), (Role::Payments, 100)].into());
        let spans = [at(1)..at(101), at(201)..at(301)].map(|time| Span { time, cpu_us: cpu_us.clone() });
        let locks: Vec<_> = (0..400).map(|ms| Lock { began: at(ms), latency: Duration::from_millis(ms) }).collect();
        let both = figures(&spans, &locks);
        assert_eq!((both.locks, both.nodes_cpu_us), (200, 16));
        assert_eq!([both.p50_ms, both.p99_ms, both.max_ms], [100.0, 298.0, 300.0].map(Some));
        assert_eq!(figures(&spans, &[]).p99_ms, None);
    }
}
