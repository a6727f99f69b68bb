//! The measurements of one on-sale, and their JSON form.

use std::collections::BTreeMap;
use std::time::Duration;

use hdrhistogram::Histogram;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::browser::{Rejection, Step};
use super::buyer::{Exit, Visit};
use super::site::CpuUs;

/// The highest latency of a histogram, in milliseconds.
const LATENCY_MS_MAX: u64 = 3_600_000;

/// Latencies in milliseconds.
pub struct Latencies(Histogram<u64>);

impl Default for Latencies {
    fn default() -> Latencies {
        Latencies(Histogram::new_with_max(LATENCY_MS_MAX, 3).expect("the bounds are valid"))
    }
}

impl Latencies {
    pub fn add(&mut self, latency: Duration) {
        self.0.saturating_record(latency.as_millis() as u64);
    }

    pub fn count(&self) -> u64 {
        self.0.len()
    }

    fn json(&self) -> Value {
        let at = |quantile| self.0.value_at_quantile(quantile);
        json!({ "count": self.0.len(), "p50_ms": at(0.5), "p99_ms": at(0.99), "max_ms": at(1.0) })
    }

    pub fn text(&self) -> String {
        if self.0.is_empty() {
            return "–".into();
        }
        let at = |quantile| self.0.value_at_quantile(quantile) as f64 / 1_000.0;
        format!("{:.2} / {:.2} / {:.2} s", at(0.5), at(0.99), at(1.0))
    }
}

#[derive(Default)]
pub struct Tally {
    /// The arrival rate as a multiple of the capacity. `None` for the sell-out, whose loop is closed.
    pub load: Option<u32>,
    /// Arrivals per second.
    pub rate: f64,
    /// The time in which buyers arrived.
    pub duration: Duration,
    pub arrived: u64,
    /// Buyers that the benchmark could not simulate, because it was at its own limit.
    pub not_sent: u64,
    /// How late the benchmark let a buyer arrive, at most.
    pub late: Duration,
    /// The orders that were paid for, and when their payments were submitted.
    pub orders: Vec<(String, Instant)>,
    /// Purchases in each second since the start.
    pub sales: Vec<u64>,
    pub last_sale: Duration,
    pub gave_up: BTreeMap<Step, u64>,
    pub failed: BTreeMap<String, u64>,
    pub rejections: BTreeMap<Step, u64>,
    pub rejections_by_status: BTreeMap<u16, u64>,
    pub rejecting: Latencies,
    /// Buyers who held tickets.
    pub paying: u64,
    /// Releases that succeeded, and the latencies of all.
    pub released: u64,
    pub releases: Latencies,
    /// From the arrival: to the page, to a winner's lock, to their tickets, and until a loser knew.
    pub page: Latencies,
    pub locked: Latencies,
    pub paid: Latencies,
    pub lost: Latencies,
    /// From submitting the payment: to the tickets, and to the email.
    pub payment: Latencies,
    pub email: Latencies,
    /// The part of `payment` that is not the provider's own latency.
    pub beyond_provider: Latencies,
    pub provider_requests: u64,
    pub provider_rejected: u64,
    /// In the last two thirds of a load, when a waiting room has reached its pace.
    pub captures_per_s: Option<f64>,
    pub streams: u64,
    pub streams_rejected: u64,
    /// From the last arrival until latency was back to normal. `None`: not within the limit.
    pub recovery: Option<Duration>,
    pub node_memory_bytes: Option<u64>,
    pub tickets_sold: u64,
    /// For each purchase, including the cost of all buyers who made none.
    pub cpu_us: CpuUs,
}

impl Tally {
    /// Counts a visit of an on-sale that began at `start`.
    pub fn add(&mut self, start: Instant, visit: Visit) {
        let Visit { arrived, ended, timeline, result, rejections } = visit;
        self.arrived += 1;
        self.paying += u64::from(timeline.locked.is_some());
        self.add_rejections(&rejections);
        if let Some(page) = timeline.page {
            self.page.add(page - arrived);
        }
        match result {
            Ok(order) => {
                let payment_sent = timeline.payment_sent.unwrap_or(ended);
                self.locked.add(timeline.locked.unwrap_or(ended) - arrived);
                self.paid.add(ended - arrived);
                self.payment.add(ended - payment_sent);
                self.orders.push((order, payment_sent));
                self.add_sale(ended - start);
            }
            Err(Exit::SoldOut) => self.lost.add(ended - arrived),
            Err(Exit::GaveUp(step)) => *self.gave_up.entry(step).or_default() += 1,
            Err(Exit::Failed(why)) => *self.failed.entry(why).or_default() += 1,
        }
    }

    fn add_sale(&mut self, at: Duration) {
        let second = at.as_secs() as usize;
        self.sales.resize(self.sales.len().max(second + 1), 0);
        self.sales[second] += 1;
        self.last_sale = self.last_sale.max(at);
    }

    pub fn add_rejections(&mut self, rejections: &[Rejection]) {
        for rejection in rejections {
            *self.rejections.entry(rejection.step).or_default() += 1;
            *self.rejections_by_status.entry(rejection.status).or_default() += 1;
            self.rejecting.add(rejection.latency);
        }
    }

    pub fn bought(&self) -> u64 {
        self.orders.len() as u64
    }

    /// Returns the time of the last purchase, if a buyer found nothing left.
    pub fn sold_out_after(&self) -> Option<Duration> {
        (self.lost.count() > 0).then_some(self.last_sale)
    }

    /// Returns the purchases per second, while buyers arrived and tickets were left.
    pub fn throughput(&self) -> f64 {
        match self.sold_out_after().filter(|after| *after < self.duration) {
            None if self.load.is_some() => {
                let sales: u64 = self.sales.iter().take(self.duration.as_secs() as usize).sum();
                sales as f64 / self.duration.as_secs_f64()
            }
            _ => self.bought() as f64 / self.last_sale.as_secs_f64().max(f64::MIN_POSITIVE),
        }
    }

    /// Returns the load without the buyers whom the benchmark could not simulate.
    pub fn actual_load(&self) -> Option<f64> {
        self.load.map(|load| f64::from(load) * self.arrived as f64 / (self.arrived + self.not_sent).max(1) as f64)
    }

    pub fn json(&self) -> Value {
        let ms = |duration: Duration| duration.as_millis() as u64;
        json!({
            "load": self.load, "load_that_came": self.actual_load(), "buyers_a_second": self.rate,
            "buyers": self.arrived, "not_sent": self.not_sent, "late_ms": ms(self.late),
            "bought": self.bought(), "lost": self.lost.count(),
            "gave_up": self.gave_up, "failed": self.failed, "page": self.page.json(),
            "put_off": self.rejections, "put_off_status": self.rejections_by_status,
            "putting_off": self.rejecting.json(),
            "paying": self.paying, "releasing": self.releases.count(), "released": self.released,
            "releases": self.releases.json(),
            "winners_locked": self.locked.json(), "winners_paid": self.paid.json(), "losers": self.lost.json(),
            "streams": self.streams, "streams_refused": self.streams_rejected,
            "itself_again_ms": self.recovery.map(ms), "node_memory_bytes": self.node_memory_bytes,
            "payment": self.payment.json(), "email": self.email.json(), "tickets_sold": self.tickets_sold,
            "sales": self.sales, "sales_per_second": self.throughput(), "sold_out_ms": self.sold_out_after().map(ms),
            "cpu_us": self.cpu_us,
            "beyond_provider": self.beyond_provider.json(), "captures_per_second": self.captures_per_s,
            "provider": { "requests": self.provider_requests, "rejected": self.provider_rejected },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::buyer::Timeline;
    use super::*;

    #[test]
    fn winners_and_losers_are_distinguished() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let visit = |result: Result<String, Exit>, ended_s: u64| Visit {
            arrived: start,
            ended: at(ended_s),
            timeline: Timeline { page: Some(at(1)), locked: result.is_ok().then(|| at(2)), payment_sent: Some(at(2)) },
            result,
            rejections: vec![Rejection { step: Step::Order, status: 503, latency: Duration::from_millis(7) }; 2],
        };
        let mut tally = Tally { load: Some(2), duration: Duration::from_secs(10), ..Tally::default() };
        tally.add(start, visit(Ok("order".into()), 4));
        assert_eq!((tally.throughput(), tally.sold_out_after()), (0.1, None));
        tally.add(start, visit(Err(Exit::SoldOut), 2));
        tally.add(start, visit(Err(Exit::GaveUp(Step::Order)), 30));
        tally.add(start, visit(Err(Exit::Failed("500 at Order".into())), 1));
        let json = tally.json();
        assert_eq!([&json["buyers"], &json["bought"], &json["lost"], &json["paying"]], [4, 1, 1, 1]);
        let latencies = ["winners_locked", "payment", "losers"].map(|name| &json[name]["p50_ms"]);
        assert_eq!(latencies, [2_000; 3]);
        assert_eq!((&json["gave_up"], &json["put_off"]), (&json!({"order": 1}), &json!({"order": 8})));
        assert_eq!((&json["put_off_status"], &json["itself_again_ms"]), (&json!({"503": 8}), &Value::Null));
        assert_eq!((&json["sales"], &json["sold_out_ms"]), (&json!([0, 0, 0, 0, 1]), &json!(4_000)));
        assert_eq!(tally.throughput(), 0.25, "the time after the sell-out is left out");
        tally.not_sent = 4;
        assert_eq!(tally.actual_load(), Some(1.0), "half of twice as many");
    }
}
