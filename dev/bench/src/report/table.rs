//! The figures as Markdown.

use std::collections::BTreeMap;

use super::cells::grouped;
use super::{Results, Series, curve, median, range};
use crate::systems::{Lane, PAIR};
use crate::work::Work;

/// Returns all tables of a run.
pub fn all(results: &Results) -> String {
    let mut text = format!(
        "Measured on {} CPUs ({}).\nOne 8 kB write with fdatasync took {:.0} µs in the same minutes.\nVersions: {}.\n",
        results.processors,
        results.model,
        results.fdatasync_us,
        results.versions.join("; ")
    );
    text += &format!("\n{}", ratios(results));
    for work in Work::ALL.into_iter().filter(|work| results.of(*work).next().is_some()) {
        let rounds = results.of(work).map(|series| series.rounds.len()).max().unwrap_or_default();
        text += &format!("\n### {}\n\nRounds: {rounds}.\n\n{}", work.title(), one(results, work));
        text += &curve::table(results, work);
    }
    text
}

/// Returns the table that compares like with like: one node with the single PostgreSQL, three with the replicated systems.
fn ratios(results: &Results) -> String {
    let mut text = String::from(
        "| Holdfast's relative throughput | 1 node to PostgreSQL | 1 node to PostgreSQL behind a thin service | 3 nodes to replicated PostgreSQL | 3 nodes to replicated PostgreSQL behind a thin service | 3 nodes to etcd |\n\
         |---|---|---|---|---|---|\n",
    );
    for work in Work::ALL.into_iter().filter(|work| *work != Work::HalfRate && results.of(*work).next().is_some()) {
        let find = |lane: Lane| results.find(work, lane);
        let (one, three) = (find(Lane::Holdfast(1)), find(Lane::Holdfast(3)));
        let pairs = [
            one.zip(find(Lane::Direct)),
            one.zip(find(Lane::Service)),
            three.zip(find(Lane::Replicated)),
            three.zip(find(Lane::ReplicatedService)),
            three.zip(find(Lane::Etcd)),
        ];
        let cells = pairs.map(|pair| pair.map_or("–".to_string(), |(own, other)| ratio(&own.ratios(other))));
        text += &format!("| {} | {} |\n", work.title(), cells.join(" | "));
    }
    text
}

/// Returns the median of the rounds' ratios, and their range.
pub(super) fn ratio(ratios: &[f64]) -> String {
    let (lowest, highest) = range(ratios.iter().copied());
    format!("{:.2} ({lowest:.2} to {highest:.2})", median(ratios.iter().copied()))
}

/// Returns the table of one kind of work.
fn one(results: &Results, work: Work) -> String {
    let mut text = String::from(
        "| system | clients | requests/s | lowest to highest | p50 | p99 | p99.9 | CPU per request | … of the busiest server | written per request | client's CPU per request |\n\
         |---|---|---|---|---|---|---|---|---|---|---|\n",
    );
    results.of(work).for_each(|series| text += &row(series));
    let failed: u64 = results.of(work).flat_map(|series| &series.rounds).flat_map(|round| round.failed.values()).sum();
    if failed > 0 {
        text += &format!("\nRequests that failed: {}.\n", failures(results, work).join(", "));
    }
    if let Some(ours) = results.find(work, Lane::Holdfast(3)) {
        text += &remark(results, work, ours);
    }
    if work == Work::HalfRate
        && let [Some(ours), Some(theirs)] = PAIR.map(|lane| results.find(work, lane))
    {
        let medians = ours.rounds.iter().zip(&theirs.rounds).map(|(own, other)| own.p50_us / other.p50_us);
        let medians = ratio(&medians.collect::<Vec<_>>());
        text += &format!("At the same rate, their median is {medians} times that of the replicated PostgreSQL.\n");
    }
    if let Some(ours) = results.find(work, Lane::Holdfast(3)).filter(|_| work != Work::HalfRate) {
        for other in results.of(work).filter(|other| matches!(other.lane, Lane::OtherBuild(_))) {
            text += &format!("\n{}: {} times our throughput.\n", other.system, ratio(&other.ratios(ours)));
        }
    }
    text
}

/// Returns a remark on three nodes of Holdfast that the table of one work does not show.
fn remark(results: &Results, work: Work, ours: &Series) -> String {
    let rate = |series: &Series| series.median(|round| round.per_second);
    match (work, results.find(Work::Ticket, ours.lane)) {
        (Work::HalfRate, _) => format!(
            "\nWith three nodes of Holdfast, p99 is {:.0} and p99.9 is {:.0} times as long as one fdatasync.\n",
            ours.median(|round| round.p99_us / round.fdatasync_us),
            ours.median(|round| round.p999_us / round.fdatasync_us)
        ),
        (Work::Hot, Some(reading)) => format!(
            "\nThree nodes of Holdfast serve {:.2} times as many losing buyers as linearizable reads of a ticket.\n",
            rate(ours) / rate(reading)
        ),
        (Work::Nothing, _) => "\nThe thin service serves this with a bare axum handler.\n".into(),
        _ => String::new(),
    }
}

fn row(series: &Series) -> String {
    let (lowest, highest) = series.spread();
    let written = series.rounds.iter().map(|round| round.written_bytes).collect::<Option<Vec<f64>>>();
    let cells = [
        series.system.clone(),
        series.clients.to_string(),
        grouped(series.median(|round| round.per_second)),
        format!("{} to {}", grouped(lowest), grouped(highest)),
        milliseconds(series.median(|round| round.p50_us)),
        milliseconds(series.median(|round| round.p99_us)),
        milliseconds(series.median(|round| round.p999_us)),
        format!("{:.0} µs", series.median(|round| round.processor_us)),
        format!("{:.0} µs", series.median(|round| round.busiest_us)),
        written.map_or("not shown".into(), |bytes| format!("{} B", grouped(median(bytes)))),
        format!("{:.0} µs", series.median(|round| round.generator_us)),
    ];
    format!("| {} |\n", cells.join(" | "))
}

/// Returns a line for each system that had failures.
fn failures(results: &Results, work: Work) -> Vec<String> {
    let mut failures: BTreeMap<(Lane, &String), u64> = BTreeMap::new();
    for series in results.of(work) {
        for (why, count) in series.rounds.iter().flat_map(|round| &round.failed) {
            *failures.entry((series.lane, why)).or_default() += count;
        }
    }
    failures.into_iter().map(|((lane, why), count)| format!("{}: {count} with {why}", lane.name())).collect()
}

pub(super) fn milliseconds(us: f64) -> String {
    if us < 10_000.0 { format!("{:.2} ms", us / 1_000.0) } else { format!("{:.0} ms", us / 1_000.0) }
}

#[cfg(test)]
mod tests {
    use super::super::sample;
    use super::*;

    #[test]
    fn the_tables_of_known_figures() {
        let text = all(&sample());
        assert!(
            text.contains("| One lock a request | – | – | 2.00 (1.50 to 2.00) | – | 5.00 (5.00 to 10.00) |\n"),
            "{text}"
        );
        let row = "| PostgreSQL without HTTP | 16 | 9,000 | 8,000 to 10,000 | 1.50 ms | 12 ms | 130 ms | 190 µs | 80 µs | 2,345 B | 21 µs |";
        assert!(text.contains(row) && text.contains("### One lock a request\n\nRounds: 3.\n"), "{text}");
        assert!(text.contains("p99 is 52 and p99.9 is 565 times as long as one fdatasync"), "{text}");
        assert!(text.contains("serve 1.60 times as many losing buyers as linearizable reads"), "{text}");
        assert!(!text.contains("### A page of 20 tickets\n"), "work that nobody did has no table");
    }

    #[test]
    fn medians_at_half_load_are_compared_round_by_round() {
        let mut results = sample();
        let ours = results.find(Work::HalfRate, Lane::Holdfast(3)).unwrap();
        let mut theirs = Series { lane: Lane::Replicated, ..ours.clone() };
        for (round, p50_us) in theirs.rounds.iter_mut().zip([500.0, 1_000.0, 750.0]) {
            round.p50_us = p50_us;
        }
        results.series.push(theirs);
        let text = all(&results);
        assert!(text.contains("their median is 2.00 (1.50 to 3.00) times that of the replicated"), "{text}");
    }

    #[test]
    fn failures_of_all_rounds_are_one_sum() {
        let mut results = sample();
        for round in &mut results.series[2].rounds {
            round.failed.insert("no leader".into(), 2);
        }
        assert_eq!(failures(&results, Work::Lock), ["etcd, 3 nodes: 6 with no leader"]);
    }

    #[test]
    fn thousands_are_set_apart() {
        assert_eq!([0.4, 12.0, 999.6, 1_234_567.0].map(grouped), ["0", "12", "1,000", "1,234,567"]);
    }
}
