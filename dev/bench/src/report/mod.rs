//! The figures of a run, and what follows from them.

pub mod cells;
mod curve;
pub mod page;
mod plot;
pub mod table;

use std::collections::BTreeMap;

use serde::Serialize;

use crate::load::Measured;
use crate::systems::Lane;
use crate::work::Work;

/// Everything that a run has measured.
#[derive(Debug, Clone, Serialize)]
pub struct Results {
    pub processors: usize,
    /// The CPU model.
    pub model: String,
    /// The version of each program.
    pub versions: Vec<String>,
    /// Median time of one 8 kB write with fdatasync, in microseconds.
    pub fdatasync_us: f64,
    /// Each system with its best number of clients.
    pub series: Vec<Series>,
    /// The systems that have a curve, with each number of clients in ascending order.
    pub curves: Vec<Series>,
}

/// One system with one kind of work.
#[derive(Debug, Clone, Serialize)]
pub struct Series {
    pub work: Work,
    #[serde(skip)]
    pub lane: Lane,
    pub system: String,
    pub clients: usize,
    pub rounds: Vec<Round>,
}

/// One turn.
#[derive(Debug, Clone, Serialize)]
pub struct Round {
    pub done: u64,
    pub refused: u64,
    pub failed: BTreeMap<String, u64>,
    pub seconds: f64,
    /// Responses per second, including rejections.
    pub per_second: f64,
    pub p50_us: f64,
    pub p99_us: f64,
    pub p999_us: f64,
    /// One 8 kB write with fdatasync, just before the round.
    pub fdatasync_us: f64,
    /// Of the system's processes, for each response.
    pub processor_us: f64,
    /// Of the server that has used the most, for each response.
    pub busiest_us: f64,
    /// Of the load generator, for each response.
    pub generator_us: f64,
    /// For each response. `None`: the system does not show them.
    pub written_bytes: Option<f64>,
}

impl Round {
    pub fn of(measured: &Measured, fdatasync_us: f64) -> Round {
        let responses = (measured.done + measured.refused) as f64;
        let latency = |quantile: f64| measured.latencies_us.value_at_quantile(quantile) as f64;
        let seconds = measured.took.as_secs_f64();
        Round {
            done: measured.done,
            refused: measured.refused,
            failed: measured.failed.clone(),
            seconds,
            per_second: measured.per_second(),
            p50_us: latency(0.5),
            p99_us: latency(0.99),
            p999_us: latency(0.999),
            fdatasync_us,
            processor_us: measured.system.processor_us as f64 / responses,
            busiest_us: measured.busiest_us as f64 / responses,
            generator_us: measured.generator_us as f64 / responses,
            written_bytes: measured.system.written_bytes.map(|bytes| bytes as f64 / responses),
        }
    }
}

impl Series {
    /// Returns the median of a figure over all rounds.
    pub fn median(&self, figure: impl Fn(&Round) -> f64) -> f64 {
        median(self.rounds.iter().map(figure))
    }

    /// Returns the lowest and the highest rate of a round.
    pub fn spread(&self) -> (f64, f64) {
        range(self.rounds.iter().map(|round| round.per_second))
    }

    /// Returns how many times as fast as `other` this is in each round.
    pub fn ratios(&self, other: &Series) -> Vec<f64> {
        self.rounds.iter().zip(&other.rounds).map(|(own, other)| own.per_second / other.per_second).collect()
    }
}

impl Results {
    /// Returns the systems with one kind of work, in their order.
    pub fn of(&self, work: Work) -> impl Iterator<Item = &Series> {
        self.series.iter().filter(move |series| series.work == work)
    }

    /// Returns the points of the curves of one kind of work.
    pub fn points(&self, work: Work) -> impl Iterator<Item = &Series> {
        self.curves.iter().filter(move |series| series.work == work)
    }

    pub fn find(&self, work: Work, lane: Lane) -> Option<&Series> {
        self.of(work).find(|series| series.lane == lane)
    }
}

/// Returns the lowest and the highest of positive values.
fn range(values: impl IntoIterator<Item = f64>) -> (f64, f64) {
    values.into_iter().fold((f64::INFINITY, 0.0), |(lowest, highest), value| (lowest.min(value), highest.max(value)))
}

/// Returns the middle value, or the mean of the two in the middle; 0 if there is none.
pub fn median(values: impl IntoIterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.into_iter().collect();
    values.sort_by(f64::total_cmp);
    match values.len() {
        0 => 0.0,
        count if count % 2 == 1 => values[count / 2],
        count => f64::midpoint(values[count / 2 - 1], values[count / 2]),
    }
}

/// Figures without a system, for tests of tables and plots.
#[cfg(test)]
pub fn sample() -> Results {
    let round = |per_second: f64| Round {
        done: 4_000,
        refused: 0,
        failed: BTreeMap::new(),
        seconds: 1.0,
        per_second,
        p50_us: 1_500.0,
        p99_us: 12_000.0,
        p999_us: 130_000.0,
        fdatasync_us: 230.0,
        processor_us: 190.0,
        busiest_us: 80.0,
        generator_us: 21.0,
        written_bytes: Some(2_345.0),
    };
    let series = |work: Work, lane: Lane, rates: [f64; 3]| Series {
        work,
        lane,
        system: lane.name(),
        clients: 16,
        rounds: rates.map(round).to_vec(),
    };
    Results {
        processors: 2,
        model: "a CPU".into(),
        versions: vec!["postgres (PostgreSQL) 15.18".into()],
        fdatasync_us: 230.0,
        series: vec![
            series(Work::Lock, Lane::Direct, [9_000.0, 8_000.0, 10_000.0]),
            series(Work::Lock, Lane::Replicated, [3_000.0, 4_000.0, 2_500.0]),
            series(Work::Lock, Lane::Etcd, [900.0, 800.0, 1_000.0]),
            series(Work::Lock, Lane::Holdfast(3), [4_500.0, 8_000.0, 5_000.0]),
            series(Work::HalfRate, Lane::Holdfast(3), [2_500.0, 2_500.0, 2_500.0]),
            series(Work::Hot, Lane::Holdfast(3), [8_000.0, 8_000.0, 8_000.0]),
            series(Work::Ticket, Lane::Holdfast(3), [5_000.0, 5_000.0, 5_000.0]),
        ],
        curves: vec![
            Series { clients: 1, ..series(Work::Lock, Lane::Replicated, [1_000.0, 1_000.0, 1_000.0]) },
            series(Work::Lock, Lane::Replicated, [3_000.0, 4_000.0, 2_500.0]),
            Series { clients: 1, ..series(Work::Lock, Lane::Holdfast(3), [500.0, 600.0, 700.0]) },
            series(Work::Lock, Lane::Holdfast(3), [4_500.0, 8_000.0, 5_000.0]),
        ],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn medians_and_ratios_of_known_figures() {
        assert_eq!([median([]), median([3.0]), median([4.0, 1.0]), median([9.0, 1.0, 2.0])], [0.0, 3.0, 2.5, 2.0]);
        let results = sample();
        let direct = results.find(Work::Lock, Lane::Direct).unwrap();
        assert_eq!(direct.spread(), (8_000.0, 10_000.0));
        let ours = results.find(Work::Lock, Lane::Holdfast(3)).unwrap();
        assert_eq!(ours.ratios(direct), [0.5, 1.0, 0.5], "round by round, not of the medians");
    }
}
