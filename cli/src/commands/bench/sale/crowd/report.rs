//! The results of a run with a crowd: Markdown tables for people, JSON for programs, and whether they are valid.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use serde_json::{Value, json};

use super::counts::{Counts, Outcomes};
use super::door::SEARCHES_PER_S;
use super::phases::{Figures, Phase};
use super::rows::RowsPerLock;
use super::winners::Sales;
use crate::commands::bench::sale::args::SaleArgs;
use crate::commands::bench::sale::buyer::PARTY;
use crate::commands::bench::sale::report::table;
use crate::failure::Failure;

pub struct Report {
    /// Winners per second.
    pub rate: f64,
    /// The viewers at a time, and in all phases of their arrival.
    pub viewers: u32,
    pub viewer_arrivals: u32,
    /// The losers of the phases that have only them.
    pub losers_alone: u32,
    pub phases: BTreeMap<Phase, Figures>,
    pub rows: RowsPerLock,
    pub sales: Sales,
    pub crowd: Counts,
}

impl Report {
    /// Fails unless the winners and the crowd have done their work.
    pub fn check(&self) -> Result<(), Failure> {
        let Sales { purchases, tickets_sold, .. } = &self.sales;
        let mut faults = self.crowd.faults();
        faults.extend(purchases.faults("winners"));
        if purchases.rejected > 0 || *tickets_sold != purchases.served * u64::from(PARTY) {
            faults.push(format!("{} of {} winners bought {tickets_sold} tickets", purchases.served, purchases.all()));
        }
        if self.p99_ratio().is_none() {
            faults.push("a phase was too short for a lock".into());
        }
        if self.rows.without_viewers == 0.0 {
            faults.push("the nodes counted no rows".into());
        }
        match faults.is_empty() {
            true => Ok(()),
            false => Err(Failure::failed(format!("the figures are not valid: {}", faults.join("; ")))),
        }
    }

    pub fn json(&self) -> Value {
        let streams = &self.sales.streams;
        json!({
            "winners_per_second": self.rate, "winners": self.sales.purchases, "tickets_sold": self.sales.tickets_sold,
            "phases": self.phases, "p99_ratio": self.p99_ratio(),
            "rows_per_lock": self.rows, "rows_ratio": self.rows_ratio(),
            "cpu_us": { "viewer_arrival": self.arrival_us(), "viewer_second": self.viewer_us(), "loser": self.loser_us() },
            "checkout_streams": streams.opened.load(Ordering::Relaxed),
            "checkout_streams_rejected": streams.rejected.load(Ordering::Relaxed),
            "crowd": self.crowd,
        })
    }

    pub fn markdown(&self, args: &SaleArgs) -> String {
        let SaleArgs { nodes, viewers, losers, guests, rounds, .. } = args;
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let setup = format!(
            "Nodes: {nodes}. CPUs, shared with the visitors: {cores}. Rounds: {rounds}.\n\
             Winners a second: {}. Losers for each: {losers}. Viewers: {viewers}.\n\
             Staff search {SEARCHES_PER_S} times a second among {guests} guests.\n",
            self.rate
        );
        [setup, self.phases_table(), self.results_table()].join("\n")
    }

    fn phases_table(&self) -> String {
        let header =
            ["winners' locks", "seconds", "locks", "median", "p99", "slowest", "nodes' CPU", "benchmark's CPU"];
        let row = |(phase, figures): (&Phase, &Figures)| {
            let latency = |ms: Option<f64>| ms.map_or("–".into(), |ms| format!("{ms:.1} ms"));
            let cores = |us: u64| format!("{:.2} cores", us as f64 / 1e6 / figures.seconds);
            vec![
                phase.title().to_string(),
                format!("{:.1}", figures.seconds),
                figures.locks.to_string(),
                latency(figures.p50_ms),
                latency(figures.p99_ms),
                latency(figures.max_ms),
                cores(figures.nodes_cpu_us),
                cores(figures.benchmark_cpu_us),
            ]
        };
        table(header.map(String::from).to_vec(), self.phases.iter().map(row))
    }

    fn results_table(&self) -> String {
        let Report { rows, crowd, sales, .. } = self;
        let served = |outcomes: &Outcomes| format!("{} of {}", outcomes.served, outcomes.all());
        let rejected = |rejected: u64, opened: u64| format!("{rejected} of {}", rejected + opened);
        let checkouts = [&sales.streams.rejected, &sales.streams.opened].map(|count| count.load(Ordering::Relaxed));
        let rows_title = format!("rows read for a lock with {} viewers, to those with none", rows.viewers);
        let rows_cell = format!("{:.0} / {:.0} = {:.2}", rows.with_viewers, rows.without_viewers, self.rows_ratio());
        let p99_cell = self.p99_ratio().map_or("–".into(), |ratio| format!("{ratio:.2}"));
        let lines = [
            ("p99 of the winners' locks with the crowd, to that without", p99_cell),
            (rows_title.as_str(), rows_cell),
            ("nodes' CPU time for a viewer's arrival", format!("{:.0} µs", self.arrival_us())),
            ("… for each second that a viewer stays", format!("{:.0} µs", self.viewer_us())),
            ("… for a loser", format!("{:.0} µs", self.loser_us())),
            ("checkouts' streams that were rejected", rejected(checkouts[0], checkouts[1])),
            ("viewers' streams that were rejected", rejected(crowd.streams_rejected, crowd.streams)),
            ("winners who got their tickets", served(&sales.purchases)),
            ("losers who got their refusal", served(&crowd.losers)),
            ("viewers' pages that were served", served(&crowd.pages)),
            ("polls that were served", served(&crowd.polls)),
            ("searches that found their guest", served(&crowd.searches)),
            ("the benchmark's longest delay of a loser", format!("{} ms", crowd.late_ms)),
        ];
        table(vec!["what".into(), "result".into()], lines.into_iter().map(|(title, cell)| vec![title.into(), cell]))
    }

    fn p99_ratio(&self) -> Option<f64> {
        Some(self.phases[&Phase::Crowd].p99_ms? / self.phases[&Phase::NoCrowd].p99_ms?)
    }

    fn rows_ratio(&self) -> f64 {
        self.rows.with_viewers / self.rows.without_viewers
    }

    fn arrival_us(&self) -> f64 {
        self.extra_cpu_us(Phase::Arrival) / f64::from(self.viewer_arrivals)
    }

    /// Returns the CPU time for one viewer in one second.
    fn viewer_us(&self) -> f64 {
        self.extra_cpu_us(Phase::Viewers) / self.phases[&Phase::Viewers].seconds / f64::from(self.viewers)
    }

    fn loser_us(&self) -> f64 {
        self.extra_cpu_us(Phase::Losers) / f64::from(self.losers_alone)
    }

    /// Returns the nodes' CPU time in a phase, less what they use in as much time without a crowd.
    fn extra_cpu_us(&self, phase: Phase) -> f64 {
        let [measured, quiet] = [phase, Phase::NoCrowd].map(|phase| &self.phases[&phase]);
        measured.nodes_cpu_us as f64 - quiet.nodes_cpu_us as f64 * measured.seconds / quiet.seconds
    }
}
