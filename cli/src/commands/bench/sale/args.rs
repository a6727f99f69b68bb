//! The flags of `holdfast bench sale`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, value_parser};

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
    /// Requests per second that the payment provider accepts; a payment takes three [default: no limit]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=100_000))]
    pub provider_rate: Option<u32>,
    /// Put a waiting room before each load. Those who still wait in it 15 seconds after the load give up
    #[arg(long)]
    pub room: bool,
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

    pub fn duration(&self) -> Duration {
        Duration::from_secs(self.seconds.into())
    }
}
