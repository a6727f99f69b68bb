//! Counts what all processes do during a piece of work, less what they do in the same time without work.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use holdfast_ledger::storage::tables::Table;
use serde_json::Value;
use tokio::time::{Instant, sleep};

use super::callgrind::Callgrind;
use crate::commands::bench::prepare::TIMEOUT;
use crate::commands::bench::sale::site::{Role, Site};
use crate::commands::top::scrape::{MetricValues, Scraper};
use crate::failure::Failure;
use crate::operator_client::Operators;

/// The time that the processes get for deferred work, such as publishing events, after the last response.
const SETTLING: Duration = Duration::from_secs(3);
/// How long the processes are watched without work. With the settling, it is a multiple of their timers' periods.
const IDLE: Duration = Duration::from_secs(27);
/// The meanings of a process's counters of allocations.
const ALLOCATED: [Quantity; 2] = [Quantity::Allocations, Quantity::AllocatedBytes];
const RECEIVED: [Quantity; 2] = [Quantity::PageBytes, Quantity::EmailBytes];
const REQUESTS: &str = "holdfast_http_requests_total";

/// Something that is counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Quantity {
    Instructions(Role),
    Allocations,
    AllocatedBytes,
    PageBytes,
    EmailBytes,
    RowsRead,
    RowsWritten,
    Commands,
    Entries,
    Syncs,
    Events,
    ServiceRequests,
    OtherRequests,
    ReadFrom(Table),
    WrittenTo(Table),
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Counts(pub BTreeMap<Quantity, f64>);

impl Counts {
    /// Adds `factor` times `other`.
    pub fn add(&mut self, other: &Counts, factor: f64) {
        for (quantity, count) in &other.0 {
            *self.0.entry(*quantity).or_default() += count * factor;
        }
    }

    fn add_each(&mut self, quantities: [Quantity; 2], counts: [u64; 2]) {
        for (quantity, count) in quantities.into_iter().zip(counts) {
            *self.0.entry(quantity).or_default() += count as f64;
        }
    }

    fn times(&self, factor: f64) -> Counts {
        Counts(self.0.iter().map(|(quantity, count)| (*quantity, count * factor)).collect())
    }

    /// Returns the sums of the nodes' metrics.
    pub async fn of_nodes(scraper: &mut Scraper) -> Result<Counts, Failure> {
        let mut counts = Counts::default();
        for node in scraper.scrape(None).await.nodes {
            let metrics = node.figures.ok_or_else(|| Failure::unreachable("a node's metrics cannot be read"))?;
            counts.add(&Counts::of_metrics(&metrics), 1.0);
        }
        Ok(counts)
    }

    fn of_metrics(metrics: &MetricValues) -> Counts {
        let of_services = metrics.sum_with_label(REQUESTS, "route=\"/api/services/");
        Counts(BTreeMap::from([
            (Quantity::Commands, metrics.get("holdfast_commands_total")),
            (Quantity::Entries, metrics.get("holdfast_last_log_index")),
            (Quantity::Syncs, metrics.get("holdfast_log_sync_seconds_count")),
            (Quantity::Events, metrics.get("holdfast_events_emitted")),
            (Quantity::ServiceRequests, of_services),
            (Quantity::OtherRequests, metrics.get(REQUESTS) - of_services),
        ]))
    }
}

pub struct Meter<'a> {
    site: &'a Site,
    /// `None`: instructions and allocations are not counted.
    callgrind: Option<&'a Callgrind>,
    scraper: Scraper,
    /// The directory that keeps the profiles.
    profiles: Option<PathBuf>,
    /// What timers cause in a second.
    idle: Counts,
}

impl<'a> Meter<'a> {
    pub async fn calibrate(
        site: &'a Site,
        callgrind: Option<&'a Callgrind>,
        profiles: Option<PathBuf>,
    ) -> Result<Meter<'a>, Failure> {
        let scraper = Scraper::new(&site.operators(), TIMEOUT)?;
        let mut meter = Meter { site, callgrind, scraper, profiles, idle: Counts::default() };
        sleep(SETTLING).await;
        let waiting = async {
            sleep(IDLE).await;
            Ok(())
        };
        let (counts, took) = meter.count("idle", waiting).await?;
        meter.idle = counts.times(took.as_secs_f64().recip());
        Ok(meter)
    }

    /// Returns what timers cause in a second.
    pub fn idle(&self) -> &Counts {
        &self.idle
    }

    /// Returns the cost of one of the `pieces` of `work`. Its profiles are named after `name`.
    pub async fn measure(
        &mut self,
        name: &str,
        pieces: u32,
        work: impl Future<Output = Result<(), Failure>>,
    ) -> Result<Counts, Failure> {
        let (mut counts, took) = self.count(name, work).await?;
        counts.add(&self.idle, -took.as_secs_f64());
        Ok(counts.times(f64::from(pieces).recip()))
    }

    /// Reads the metrics outside the profiles, because writing them is work too.
    async fn count(
        &mut self,
        name: &str,
        work: impl Future<Output = Result<(), Failure>>,
    ) -> Result<(Counts, Duration), Failure> {
        let mut before = Counts::of_nodes(&mut self.scraper).await?;
        before.add(&self.read_rows().await?, 1.0);
        before.add_each(RECEIVED, self.site.received_bytes());
        self.take_profiles(None).await?;
        before.add(&self.read_allocated()?, 1.0);
        let started = Instant::now();
        work.await?;
        sleep(SETTLING).await;
        let mut counts = self.take_profiles(Some(name)).await?;
        let took = started.elapsed();
        counts.add(&self.read_allocated()?, 1.0);
        counts.add(&self.read_rows().await?, 1.0);
        counts.add_each(RECEIVED, self.site.received_bytes());
        counts.add(&Counts::of_nodes(&mut self.scraper).await?, 1.0);
        counts.add(&before, -1.0);
        Ok((counts, took))
    }

    /// Returns the processes that run under Callgrind.
    fn processes(&self) -> Vec<(&'a Callgrind, Role, u32)> {
        let pids = self.site.pids().iter();
        let traced = pids.filter(|(role, _)| matches!(role, Role::Leader | Role::Payments | Role::Notifications));
        traced.filter_map(|(role, pid)| Some((self.callgrind?, *role, *pid))).collect()
    }

    fn read_allocated(&self) -> Result<Counts, Failure> {
        let mut counts = Counts::default();
        for (callgrind, _, pid) in self.processes() {
            counts.add_each(ALLOCATED, callgrind.allocated(pid)?);
        }
        Ok(counts)
    }

    /// Returns the node's counts of rows by table.
    async fn read_rows(&self) -> Result<Counts, Failure> {
        let operators = Operators::at(&self.site.operators(), TIMEOUT)?;
        let response = operators.request_first::<Vec<(Table, [u64; 2])>>("/debug/rows", None::<&Value>).await;
        let mut counts = Counts::default();
        for (table, rows) in response?.1 {
            counts.add_each([Quantity::ReadFrom(table), Quantity::WrittenTo(table)], rows);
            counts.add_each([Quantity::RowsRead, Quantity::RowsWritten], rows);
        }
        Ok(counts)
    }

    async fn take_profiles(&self, name: Option<&str>) -> Result<Counts, Failure> {
        let mut counts = Counts::default();
        for (callgrind, role, pid) in self.processes() {
            let file = |name| format!("{name}.{role:?}.callgrind").to_lowercase();
            let copy = self.profiles.as_ref().zip(name).map(|(dir, name)| dir.join(file(name)));
            counts.0.insert(Quantity::Instructions(role), callgrind.take(pid, copy).await? as f64);
        }
        Ok(counts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_of_services_are_counted_apart() {
        let page = "holdfast_http_requests_total{method=\"GET\",route=\"/api/services/payments\",status=\"200\"} 4\n\
                    holdfast_http_requests_total{method=\"POST\",route=\"/api/services/payments\",status=\"200\"} 3\n\
                    holdfast_http_requests_total{method=\"GET\",route=\"/shows/{id}\",status=\"200\"} 2\n";
        let counts = Counts::of_metrics(&MetricValues::parse(page)).0;
        assert_eq!((counts[&Quantity::ServiceRequests], counts[&Quantity::OtherRequests]), (7.0, 2.0));
    }
}
