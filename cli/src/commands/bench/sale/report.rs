//! The results of a run: Markdown tables for people, and JSON for programs.

use std::collections::BTreeMap;
use std::time::Duration;

use comfy_table::{CellAlignment, Table, presets};
use holdfast_services::payments::sandbox_server::conditions::ChargeRequest;
use serde_json::{Value, json};

use super::args::SaleArgs;
use super::buyer::{PARTY, TIMEOUT};
use super::cost::StageCost;
use super::mailbox::{ACCEPTING, ROUND_TRIP};
use super::on_sale::CLOSED_LOOP_BUYERS;
use super::site::{CpuUs, Role};
use super::tally::Tally;

/// The results so far.
#[derive(Default)]
pub struct Report {
    /// The version of the nodes and services.
    pub version: String,
    pub has_services: bool,
    /// Buyers per second.
    pub capacity: f64,
    /// The purchases per second that the provider's limits allow.
    pub possible: Option<f64>,
    pub backlog_per_s: Option<f64>,
    pub costs: Vec<StageCost>,
    pub sell_out: Option<Tally>,
    pub loads: Vec<Tally>,
}

impl Report {
    pub fn is_empty(&self) -> bool {
        self.costs.is_empty() && self.loads.is_empty()
    }

    pub fn json(&self) -> Value {
        json!({
            "capacity": self.capacity, "services": self.has_services, "stages": self.costs,
            "possible_per_second": self.possible, "backlog_emails_per_second": self.backlog_per_s,
            "sell_out": self.sell_out.as_ref().map(Tally::json),
            "parts": self.loads.iter().map(Tally::json).collect::<Vec<_>>(),
        })
    }

    pub fn markdown(&self, args: &SaleArgs) -> String {
        let tallies: Vec<&Tally> = self.sell_out.iter().chain(&self.loads).collect();
        let remarks: String = tallies.iter().flat_map(|tally| self.remarks(tally)).map(|line| line + "\n").collect();
        let blocks = [self.setup(args), self.cost_table(), self.sales_table(&tallies), remarks];
        blocks.into_iter().filter(|block| !block.is_empty()).collect::<Vec<_>>().join("\n")
    }

    fn setup(&self, args: &SaleArgs) -> String {
        let SaleArgs { nodes, seats, standing, seconds, .. } = args;
        let (version, cores) = (&self.version, std::thread::available_parallelism().map_or(1, usize::from));
        let services = match self.has_services {
            false => "There was no broker: the nodes took the payments, and no emails were sent.".into(),
            true => self.services(args),
        };
        let room = if args.room { " Before that, they wait in a waiting room." } else { "" };
        format!(
            "Measured with version {version}. Nodes: {nodes}. CPUs, shared with the buyers: {cores}.\n\
             The stadium has {seats} seats and {standing} standing tickets, and each buyer takes {PARTY}.\n{services}\n\
             Each load lasts {seconds} s, and its buyers wait at most {} s for the page and the lock.{room}\n",
            TIMEOUT.as_secs()
        )
    }

    fn services(&self, args: &SaleArgs) -> String {
        let (conditions, mut lines) = (args.conditions(), vec![format!("Payments services: {}.", args.payments)]);
        if conditions.has_latency {
            let [create, confirm, capture] = ChargeRequest::ALL.map(|request| request.mean_latency().as_secs_f64());
            lines.push(format!("The provider takes {create} s to create, {confirm} s to confirm and {capture} s to capture, each ± 50 %."));
            let [round_trip, accepting] = [ROUND_TRIP, ACCEPTING].map(|latency| latency.as_millis());
            lines.push(format!(
                "The mail server takes {round_trip} ms for a round trip, and {accepting} ms to accept an email."
            ));
        } else {
            lines.push("The provider and the mail server respond at once.".into());
        }
        lines.push(match (conditions.rate, conditions.endpoint_rate.zip(conditions.in_progress)) {
            (None, _) => "The provider has no rate limit.".into(),
            (Some(rate), None) => format!("The provider accepts {rate} requests per second."),
            (Some(rate), Some((each, places))) => format!(
                "The provider accepts {rate} requests per second, {each} at each endpoint, and {places} at a time."
            ),
        });
        lines.extend(self.possible.map(|rate| format!("That allows {rate:.1} purchases per second.")));
        lines.extend(self.backlog_per_s.map(|rate| format!("A backlog of emails drained at {rate:.0} per second.")));
        lines.join("\n")
    }

    fn of_possible(&self, per_s: f64) -> String {
        self.possible
            .map_or(format!("{per_s:.1}"), |possible| format!("{per_s:.1} ({:.0} %)", 100.0 * per_s / possible))
    }

    fn cost_table(&self) -> String {
        let mut all = CpuUs::default();
        for (role, us) in self.costs.iter().flat_map(|cost| &cost.cpu_us.0) {
            *all.0.entry(*role).or_default() += us;
        }
        if all.0.is_empty() {
            return String::new();
        }
        let roles: Vec<Role> = all.0.keys().copied().filter(|role| *role != Role::Benchmark).collect();
        let names = roles.iter().map(|role| format!("{role:?}").to_lowercase());
        let header = ["CPU per buyer".to_string()].into_iter().chain(names).chain(["total".to_string()]);
        let row = |(name, cpu): (&str, &CpuUs)| {
            let times = roles.iter().map(|role| cpu.0.get(role).copied().unwrap_or(0)).chain([cpu.total()]);
            [name.to_string()].into_iter().chain(times.map(milliseconds)).collect()
        };
        let stages = self.costs.iter().map(|cost| (cost.stage.title(), &cost.cpu_us));
        table(header.collect(), stages.chain([("all stages", &all)]).map(row))
    }

    fn sales_table(&self, tallies: &[&Tally]) -> String {
        let columns: Vec<_> = tallies.iter().map(|tally| self.column(tally)).collect();
        let Some(first) = columns.first() else { return String::new() };
        let header = [String::new()].into_iter().chain(tallies.iter().map(|tally| self.title(tally)));
        let row = |(row, (name, _)): (usize, &(&str, String))| {
            [name.to_string()].into_iter().chain(columns.iter().map(|column| column[row].1.clone())).collect()
        };
        table(header.collect(), first.iter().enumerate().map(row))
    }

    fn title(&self, tally: &Tally) -> String {
        match tally.load {
            Some(load) => format!("{load} × {:.0} per second", self.capacity),
            None => format!("{CLOSED_LOOP_BUYERS} buyers at a time"),
        }
    }

    fn column(&self, tally: &Tally) -> Vec<(&'static str, String)> {
        let seconds = |after: Duration| format!("{:.1} s", after.as_secs_f64());
        let of = |passed: u64, all: u64| format!("{passed} of {all}");
        let under_load = |cell: String| if tally.load.is_some() { cell } else { "–".into() };
        let baseline = self.loads.first().map(Tally::throughput).filter(|throughput| *throughput > 0.0);
        let relative =
            baseline.map_or("–".into(), |baseline| format!("{:.0} %", 100.0 * tally.throughput() / baseline));
        let benchmark_us = tally.cpu_us.0.get(&Role::Benchmark).copied();
        vec![
            ("buyers", tally.arrived.to_string()),
            ("bought", tally.bought().to_string()),
            ("found it sold out", tally.lost.count().to_string()),
            ("gave up", counts(&tally.gave_up)),
            ("failed", tally.failed.values().sum::<u64>().to_string()),
            ("purchases per second", self.of_possible(tally.throughput())),
            (
                "captures per second after a third",
                tally.captures_per_s.map_or("–".into(), |rate| self.of_possible(rate)),
            ),
            ("rejected by the provider", of(tally.provider_rejected, tally.provider_requests)),
            ("relative to the first load", under_load(relative)),
            ("sold out after", tally.sold_out_after().map_or("not sold out".into(), seconds)),
            ("arrival to page (p50 / p99 / max)", tally.page.text()),
            ("winners: arrival to lock", tally.locked.text()),
            ("winners: arrival to tickets", tally.paid.text()),
            ("winners: payment to tickets", tally.payment.text()),
            ("… less the provider's own time", tally.beyond_provider.text()),
            ("winners: payment to email", tally.email.text()),
            ("losers: arrival to result", tally.lost.text()),
            ("rejections, by step", counts(&tally.rejections)),
            ("rejections, by status", counts(&tally.rejections_by_status)),
            ("latency of rejections", tally.rejecting.text()),
            ("successful payments", of(tally.bought(), tally.paying)),
            ("emails", of(tally.email.count(), tally.bought())),
            ("successful releases", under_load(of(tally.released, tally.releases.count()))),
            ("latency of releases", tally.releases.text()),
            ("live streams, and rejected ones", format!("{}, {}", tally.streams, tally.streams_rejected)),
            ("latency back to normal after", under_load(tally.recovery.map_or("not within the limit".into(), seconds))),
            (
                "CPU per purchase, all processes",
                benchmark_us.map_or("–".into(), |_| milliseconds(tally.cpu_us.total())),
            ),
            ("CPU per purchase, the benchmark", benchmark_us.map_or("–".into(), milliseconds)),
            (
                "peak memory of a node so far",
                tally.node_memory_bytes.map_or("–".into(), |it| format!("{} MB", it / 1_000_000)),
            ),
        ]
    }

    /// Returns what else a reader has to know: failures, and how far the benchmark was at its own limits.
    fn remarks(&self, tally: &Tally) -> Vec<String> {
        let mut remarks: Vec<_> =
            tally.failed.iter().map(|(why, count)| format!("{count} failed with {why}")).collect();
        if let Some(load) = tally.actual_load().filter(|_| tally.not_sent > 0) {
            remarks.push(format!(
                "the benchmark could not simulate {} buyers, so the load was {load:.1} ×",
                tally.not_sent
            ));
        }
        if tally.late > Duration::from_millis(100) {
            remarks.push(format!("buyers arrived up to {:.1} s late", tally.late.as_secs_f64()));
        }
        remarks.into_iter().map(|remark| format!("{}: {remark}.", self.title(tally))).collect()
    }
}

pub fn table(header: Vec<String>, rows: impl Iterator<Item = Vec<String>>) -> String {
    let mut table = Table::new();
    table.load_style(presets::ASCII_MARKDOWN).set_header(header).add_rows(rows);
    table.column_iter_mut().skip(1).for_each(|column| column.set_cell_alignment(CellAlignment::Right));
    format!("{table}\n")
}

fn milliseconds(us: u64) -> String {
    format!("{:.2} ms", us as f64 / 1_000.0)
}

/// Returns each count with its name, or 0 if there is none.
fn counts<K: std::fmt::Debug>(counts: &BTreeMap<K, u64>) -> String {
    match counts.is_empty() {
        true => "0".to_string(),
        false => counts.iter().map(|(key, count)| format!("{key:?}: {count}")).collect::<Vec<_>>().join(", "),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_is_markdown_and_the_limits_of_the_benchmark_are_named() {
        let (duration, late) = (Duration::from_secs(1), Duration::from_secs(2));
        let mut tally = Tally { load: Some(10), duration, late, released: 1, ..Tally::default() };
        (0..2).for_each(|_| tally.releases.add(Duration::from_millis(9)));
        let report = Report { capacity: 700.0, ..Report::default() };
        let text = report.sales_table(&[&tally]);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[0].starts_with("| ") && lines[0].contains("10 × 700 per second"), "{text}");
        assert!(lines[1].starts_with("|--"), "{text}");
        let row = lines.iter().find(|line| line.starts_with("| successful releases")).expect("a row");
        assert!(row.ends_with(" 1 of 2 |"), "{text}");
        assert_eq!(report.remarks(&tally), ["10 × 700 per second: buyers arrived up to 2.0 s late."]);
    }
}
