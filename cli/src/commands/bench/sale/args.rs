//! The flags of `holdfast bench sale`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, value_parser};
use holdfast_services::payments::sandbox_server::conditions::Conditions;

use super::buyer::PARTY;

/// A sample's buyers for each second of `--seconds`, and their maximum.
const BUYERS_PER_SECOND: u32 = 10;
const BUYERS_MAX: u32 = 600;
/// The default loads, as multiples of the capacity.
const LOADS: [u32; 3] = [1, 2, 10];

/// Measure an on-sale with all processes: the time to sell out, CPU per buyer, and sales under overload
#[derive(Debug, Args)]
pub struct SaleArgs {
    /// Nodes, started on loopback
    #[arg(long, default_value_t = 3, value_name = "N", value_parser = value_parser!(u32).range(1..=9))]
    pub nodes: u32,
    /// Seats of the stadium
    #[arg(long, default_value_t = 50_000, value_name = "N", value_parser = value_parser!(u32).range(4..=200_000))]
    pub seats: u32,
    /// Standing tickets
    #[arg(long, default_value_t = 10_000, value_name = "N", value_parser = value_parser!(u32).range(..=1_000_000))]
    pub standing: u32,
    /// Time in which buyers arrive, for each load, in seconds. The sell-out may take ten times as long
    #[arg(long, default_value_t = 60, value_name = "S", value_parser = value_parser!(u32).range(1..=600))]
    pub seconds: u32,
    /// Loads, as multiples of the capacity, separated by commas [default: 1,2,10]
    #[arg(long, value_delimiter = ',', value_name = "N", value_parser = value_parser!(u32).range(1..=100))]
    load: Vec<u32>,
    /// Capacity in buyers per second; only the loads are measured then [default: the throughput of the sell-out]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=100_000))]
    pub capacity: Option<u32>,
    /// Requests per second that the payment provider accepts; a payment takes three [default: the limits of a live Stripe key]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=100_000))]
    pub provider_rate: Option<u32>,
    /// Let the provider and the mail server respond at once, without a live key's limits, so that the CPU limits the sale
    #[arg(long)]
    pub instant: bool,
    /// Instances of the payments service
    #[arg(long, default_value_t = 1, value_name = "N", value_parser = value_parser!(u32).range(1..=9))]
    pub payments: u32,
    /// The program of the nodes and services, such as the last release [default: this one]
    #[arg(long, value_name = "FILE")]
    pub holdfast: Option<PathBuf>,
    /// Put a waiting room before each load. Those who still wait in it 15 seconds after the load give up
    #[arg(long)]
    pub room: bool,
    /// Measure instead what a crowd costs those who buy. Buyers arrive at the capacity [default: the provider's rate],
    /// for --seconds with the crowd and as long without it
    #[arg(long, conflicts_with_all = ["room", "load"])]
    pub crowd: bool,
    /// Viewers in the crowd: half at the front page, and half at a seat map
    #[arg(long, requires = "crowd", default_value_t = 2_000, value_name = "N", value_parser = value_parser!(u32).range(2..=20_000))]
    pub viewers: u32,
    /// Losers in the crowd for each buyer
    #[arg(long, requires = "crowd", default_value_t = 10, value_name = "N", value_parser = value_parser!(u32).range(1..=100))]
    pub losers: u32,
    /// Guests among whom the door's staff search while the crowd is there
    #[arg(long, requires = "crowd", default_value_t = 2_200, value_name = "N", value_parser = value_parser!(u32).range(1..=9_000))]
    pub guests: u32,
    /// How often the crowd comes and goes
    #[arg(long, requires = "crowd", default_value_t = 4, value_name = "N", value_parser = value_parser!(u32).range(1..=10))]
    pub rounds: u32,
    /// The nats-server binary [default: the one that setup installed, or that is in PATH; else no broker]
    #[arg(long, value_name = "FILE")]
    pub nats_server: Option<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    /// Put the tables between the markers of this page after each load, and the chart next to it
    #[arg(long, value_name = "FILE")]
    pub write: Option<PathBuf>,
}

impl SaleArgs {
    pub fn loads(&self) -> &[u32] {
        if self.load.is_empty() { &LOADS } else { &self.load }
    }

    pub fn conditions(&self) -> Conditions {
        match self.provider_rate {
            None if !self.instant => Conditions { has_latency: true, ..Conditions::LIVE },
            rate => {
                Conditions { rate: rate.map(|rate| rate as usize), has_latency: !self.instant, ..Conditions::default() }
            }
        }
    }

    /// Returns the number of buyers for the parts that are no whole sale.
    pub fn sample(&self) -> u32 {
        ((self.seats + self.standing) / PARTY / 2).min(self.seconds * BUYERS_PER_SECOND).min(BUYERS_MAX)
    }

    /// Returns the names of the page's section and of its chart.
    pub fn section(&self) -> (&'static str, &'static str) {
        match (self.room, self.instant) {
            (true, _) if self.payments > 1 => ("holdfast bench sale with standbys", "sales-standbys"),
            (true, _) => ("holdfast bench sale with a room", "sales-room"),
            (false, true) => ("holdfast bench sale without latencies", "sales-instant"),
            (false, false) => ("holdfast bench sale", "sales"),
        }
    }

    pub fn duration(&self) -> Duration {
        Duration::from_secs(self.seconds.into())
    }
}
