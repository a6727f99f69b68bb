//! The figures of each load: a Markdown table for people, and JSON for programs.

use std::collections::BTreeMap;
use std::time::Duration;

use comfy_table::{CellAlignment, Table, presets};
use hdrhistogram::Histogram;
use serde_json::{Value, json};

use super::browser::{PutOff, Step};
use super::release::Release;
use super::visitor::{End, Visit};

/// The longest wait of the histogram, in milliseconds.
const WAIT_MS_MAX: u64 = 600_000;

/// The figures of one load.
pub struct Part {
    /// Buyers a second, as a multiple of what the cluster can take.
    pub load: u32,
    /// Buyers a second.
    pub rate: f64,
    pub came: u64,
    /// Buyers that the benchmark could not simulate, because it was at its own limit.
    pub not_sent: u64,
    /// How late the benchmark let a buyer arrive, at most.
    pub late: Duration,
    bought: u64,
    lost: u64,
    gave_up: BTreeMap<Step, u64>,
    failed: BTreeMap<String, u64>,
    /// Responses that ask for a retry, by step and by status, and how long they took.
    put_off: BTreeMap<Step, u64>,
    put_off_status: BTreeMap<u16, u64>,
    putting_off: Waits,
    /// Buyers who had a ticket to pay for.
    paying: u64,
    /// Buyers who wanted to release a ticket meanwhile, how many of them succeeded, and how long it took.
    releasing: u64,
    released: u64,
    releases: Waits,
    /// From the arrival to the page, of all buyers who got it.
    page: Waits,
    /// From the arrival to the lock, and to the acknowledged payment.
    locked: Waits,
    paid: Waits,
    /// From the arrival until a loser knew.
    losing: Waits,
    pub streams: u64,
    pub streams_refused: u64,
    /// From the last arrival until requests took no longer than usual. `None`: not within the limit.
    pub itself_again: Option<Duration>,
    /// The highest memory use of a node since its start. `None` if the system does not report it.
    pub node_memory_bytes: Option<u64>,
}

/// Waits in milliseconds.
struct Waits(Histogram<u64>);

impl Waits {
    fn new() -> Waits {
        Waits(Histogram::new_with_max(WAIT_MS_MAX, 3).expect("the bounds are valid"))
    }

    fn add(&mut self, wait: Duration) {
        self.0.saturating_record(wait.as_millis() as u64);
    }

    fn json(&self) -> Value {
        let at = |quantile| self.0.value_at_quantile(quantile);
        json!({ "count": self.0.len(), "p50_ms": at(0.5), "p99_ms": at(0.99), "max_ms": at(1.0) })
    }

    fn text(&self) -> String {
        if self.0.is_empty() {
            return "–".into();
        }
        let at = |quantile| self.0.value_at_quantile(quantile) as f64 / 1_000.0;
        format!("{:.2} / {:.2} / {:.2} s", at(0.5), at(0.99), at(1.0))
    }
}

impl Part {
    pub fn new(load: u32, rate: f64) -> Part {
        Part {
            load,
            rate,
            came: 0,
            not_sent: 0,
            late: Duration::ZERO,
            bought: 0,
            lost: 0,
            gave_up: BTreeMap::new(),
            failed: BTreeMap::new(),
            put_off: BTreeMap::new(),
            put_off_status: BTreeMap::new(),
            putting_off: Waits::new(),
            paying: 0,
            releasing: 0,
            released: 0,
            releases: Waits::new(),
            page: Waits::new(),
            locked: Waits::new(),
            paid: Waits::new(),
            losing: Waits::new(),
            streams: 0,
            streams_refused: 0,
            itself_again: None,
            node_memory_bytes: None,
        }
    }

    pub fn add(&mut self, visit: Visit) {
        self.came += 1;
        if let Some(page) = visit.page {
            self.page.add(page);
        }
        self.paying += u64::from(visit.has_locked);
        self.add_put_off(&visit.put_off);
        match visit.end {
            End::Bought { locked } => {
                self.bought += 1;
                self.locked.add(locked);
                self.paid.add(visit.waited);
            }
            End::Lost => {
                self.lost += 1;
                self.losing.add(visit.waited);
            }
            End::GaveUp(step) => *self.gave_up.entry(step).or_default() += 1,
            End::Failed(why) => *self.failed.entry(why).or_default() += 1,
        }
    }

    pub fn add_release(&mut self, release: &Release) {
        self.releasing += 1;
        self.released += u64::from(release.has_passed);
        self.releases.add(release.waited);
        self.add_put_off(&release.put_off);
    }

    fn add_put_off(&mut self, all: &[PutOff]) {
        for one in all {
            *self.put_off.entry(one.step).or_default() += 1;
            *self.put_off_status.entry(one.status).or_default() += 1;
            self.putting_off.add(one.after);
        }
    }

    /// Returns how many buyers know whether they have the ticket.
    pub fn decided(&self) -> u64 {
        self.bought + self.lost
    }

    /// Returns the load without the buyers whom the benchmark had no room for.
    fn load_that_came(&self) -> f64 {
        f64::from(self.load) * self.came as f64 / (self.came + self.not_sent).max(1) as f64
    }

    fn json(&self) -> Value {
        json!({
            "load": self.load, "load_that_came": self.load_that_came(), "buyers_a_second": self.rate,
            "buyers": self.came, "not_sent": self.not_sent, "late_ms": self.late.as_millis() as u64,
            "bought": self.bought, "lost": self.lost,
            "gave_up": self.gave_up, "failed": self.failed, "page": self.page.json(),
            "put_off": self.put_off, "put_off_status": self.put_off_status, "putting_off": self.putting_off.json(),
            "paying": self.paying, "releasing": self.releasing, "released": self.released,
            "releases": self.releases.json(),
            "winners_locked": self.locked.json(), "winners_paid": self.paid.json(), "losers": self.losing.json(),
            "streams": self.streams, "streams_refused": self.streams_refused,
            "itself_again_ms": self.itself_again.map(|after| after.as_millis() as u64),
            "node_memory_bytes": self.node_memory_bytes,
        })
    }

    /// Returns one row for each figure.
    fn rows(&self) -> Vec<(&'static str, String)> {
        let seconds = |after: Duration| format!("{:.1} s", after.as_secs_f64());
        let of = |passed: u64, all: u64| format!("{passed} of {all}");
        vec![
            ("buyers a second", format!("{:.0}", self.rate)),
            ("buyers", self.came.to_string()),
            ("bought", self.bought.to_string()),
            ("lost to a faster buyer", self.lost.to_string()),
            ("gave up", counts(&self.gave_up, |step| format!("{step:?}"))),
            ("failed", self.failed.values().sum::<u64>().to_string()),
            ("all: page after (p50 / p99 / max)", self.page.text()),
            ("winners: had the lock after", self.locked.text()),
            ("winners: had paid after", self.paid.text()),
            ("losers: knew after", self.losing.text()),
            ("answers \"not now\", by step", counts(&self.put_off, |step| format!("{step:?}"))),
            ("the same, by status", counts(&self.put_off_status, u16::to_string)),
            ("the same: they came after", self.putting_off.text()),
            ("payments that passed", of(self.bought, self.paying)),
            ("releases that passed", of(self.released, self.releasing)),
            ("releases took", self.releases.text()),
            ("live streams, and refused ones", format!("{}, {}", self.streams, self.streams_refused)),
            ("itself again after", self.itself_again.map_or("not within the limit".into(), seconds)),
            (
                "memory of the largest node, at its highest so far",
                self.node_memory_bytes.map_or("–".into(), |bytes| format!("{} MB", bytes / 1_000_000)),
            ),
        ]
    }

    /// Returns what else a reader has to know: failures, and how far the benchmark was at its own limits.
    fn remarks(&self) -> Vec<String> {
        let load = self.load;
        let failed = self.failed.iter().map(|(why, count)| format!("{load} ×: {count} buyers failed with {why}."));
        let mut remarks: Vec<String> = failed.collect();
        if self.not_sent > 0 {
            let (not_sent, came) = (self.not_sent, self.load_that_came());
            remarks.push(format!(
                "{load} ×: the benchmark had no room for {not_sent} further buyers, so the load was {came:.1} ×."
            ));
        }
        if self.late > Duration::from_millis(100) {
            let late = self.late.as_secs_f64();
            remarks.push(format!("{load} ×: buyers came up to {late:.1} s late, as the benchmark shares the machine."));
        }
        remarks
    }
}

/// Returns each count with its name, or 0 if there is none.
fn counts<K>(counts: &BTreeMap<K, u64>, name: impl Fn(&K) -> String) -> String {
    match counts.is_empty() {
        true => "0".to_string(),
        false => counts.iter().map(|(key, count)| format!("{}: {count}", name(key))).collect::<Vec<_>>().join(", "),
    }
}

pub fn json(capacity: f64, parts: &[Part]) -> Value {
    json!({ "capacity": capacity, "parts": parts.iter().map(Part::json).collect::<Vec<_>>() })
}

/// Returns the table of all loads and the remarks below it, as Markdown.
pub fn text(capacity: f64, parts: &[Part]) -> String {
    let mut table = Table::new();
    table.load_style(presets::ASCII_MARKDOWN);
    let header = parts.iter().map(|part| format!("{} × {capacity:.0} a second", part.load));
    table.set_header([String::new()].into_iter().chain(header));
    let columns: Vec<_> = parts.iter().map(Part::rows).collect();
    for (row, (name, _)) in columns.first().into_iter().flatten().enumerate() {
        let cells = columns.iter().map(|column| column[row].1.clone());
        table.add_row([name.to_string()].into_iter().chain(cells));
    }
    for column in 1..=parts.len() {
        if let Some(values) = table.column_mut(column) {
            values.set_cell_alignment(CellAlignment::Right);
        }
    }
    let remarks: String = parts.iter().flat_map(Part::remarks).map(|remark| remark + "\n").collect();
    if remarks.is_empty() { format!("{table}\n") } else { format!("{table}\n\n{remarks}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn winners_and_losers_are_told_apart() {
        let visit = |end: End, waited_s: u64| Visit {
            end,
            page: Some(Duration::from_secs(1)),
            waited: Duration::from_secs(waited_s),
            has_locked: waited_s == 3,
            put_off: vec![PutOff { step: Step::Order, status: 503, after: Duration::from_millis(7) }; 2],
        };
        let mut part = Part::new(2, 700.0);
        part.add(visit(End::Bought { locked: Duration::from_secs(2) }, 3));
        part.add(visit(End::Lost, 4));
        part.add(visit(End::GaveUp(Step::Order), 30));
        part.add(visit(End::Failed("500 without a code".into()), 1));
        let figures = part.json();
        assert_eq!((part.came, part.decided()), (4, 2));
        assert_eq!(figures["winners_locked"]["p50_ms"], 2_000);
        assert_eq!(figures["winners_paid"]["count"], 1);
        assert!(figures["losers"]["max_ms"].as_u64().is_some_and(|ms| (4_000..4_010).contains(&ms)), "{figures}");
        assert_eq!((&figures["gave_up"], &figures["put_off"]), (&json!({"order": 1}), &json!({"order": 8})));
        assert_eq!(figures["itself_again_ms"], Value::Null);
        assert_eq!((&figures["put_off_status"], &figures["paying"]), (&json!({"503": 8}), &json!(1)));
        part.not_sent = 4;
        assert_eq!(part.load_that_came(), 1.0, "half of twice as many");
    }

    #[test]
    fn the_table_is_markdown() {
        let mut part = Part::new(10, 7_000.0);
        let release = Release { has_passed: true, waited: Duration::from_millis(9), put_off: Vec::new() };
        part.add_release(&release);
        part.add_release(&Release { has_passed: false, ..release });
        part.late = Duration::from_secs(2);
        let text = text(700.0, &[part]);
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[0].starts_with("| ") && lines[0].contains("10 × 700 a second"), "{text}");
        assert!(lines[1].starts_with("|--"), "{text}");
        let row = lines.iter().find(|line| line.starts_with("| releases that passed")).expect("a row");
        assert!(row.ends_with(" 1 of 2 |"), "{text}");
        assert!(
            text.ends_with("\n\n10 ×: buyers came up to 2.0 s late, as the benchmark shares the machine.\n"),
            "{text}"
        );
    }
}
