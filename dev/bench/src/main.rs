//! The benchmark: Holdfast compared with PostgreSQL and etcd, with the same workloads, in turns. `make bench` starts
//! it.
//!
//! One load generator drives all systems, so its cost is the same for all of them. Every system is a process on
//! loopback with its own directory, and writes to the disk before it responds.
//!
//! This crate deliberately imports nothing of Holdfast. So a change of Holdfast does not rebuild it, and it can measure
//! any build.

mod aims;
mod archive;
mod compare;
mod drill;
mod failover;
mod greedy;
mod http;
mod load;
mod machine;
mod orders;
mod report;
mod stadium;
mod systems;
mod work;

use std::process::ExitCode;

use clap::Parser;

use aims::AimsArgs;
use archive::ArchiveArgs;
use compare::CompareArgs;
use drill::DrillArgs;
use failover::FailoverArgs;
use greedy::GreedyArgs;
use orders::OrdersArgs;
use stadium::StadiumArgs;
use systems::service::ServiceArgs;

/// The result of a step. The error is a line for people.
pub type Outcome<T> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Compare Holdfast with PostgreSQL and etcd
#[derive(Debug, Parser)]
#[command(name = "holdfast-bench", version, max_term_width = 110)]
enum CommandLine {
    Compare(CompareArgs),
    Failover(FailoverArgs),
    Aims(AimsArgs),
    Archive(ArchiveArgs),
    Drill(DrillArgs),
    Greedy(GreedyArgs),
    Orders(OrdersArgs),
    Stadium(StadiumArgs),
    #[command(hide = true)]
    Service(ServiceArgs),
}

#[tokio::main]
async fn main() -> ExitCode {
    let result = match CommandLine::parse() {
        CommandLine::Compare(args) => compare::run(args).await,
        CommandLine::Failover(args) => failover::run(args).await,
        CommandLine::Aims(args) => aims::run(args).await,
        CommandLine::Archive(args) => archive::run(args).await,
        CommandLine::Drill(args) => drill::run(args).await,
        CommandLine::Greedy(args) => greedy::run(args).await,
        CommandLine::Orders(args) => orders::run(args).await,
        CommandLine::Stadium(args) => stadium::run(args).await,
        CommandLine::Service(args) => systems::service::run(args).await,
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("holdfast-bench: {error}");
            ExitCode::FAILURE
        }
    }
}
