//! `holdfast events`: reads the stream, manages dead letters, and compares the stream with the ledger.

mod check;
mod dead;
mod read;
mod status;

use std::sync::Arc;
use std::time::Duration;

use clap::{Args, Subcommand};
use holdfast_events::broker::{Broker, BrokerError, Connection};

use crate::commands::nats_args::NatsArgs;
use crate::failure::{Exit, Failure};

/// Timeout for a response of an operator listener.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// Read the events that were relayed to NATS
#[derive(Debug, Subcommand)]
pub enum EventsCommand {
    /// Print events as they come, until interrupted
    Tail(read::TailArgs),
    /// Print the events that the stream holds, from one number to another
    Replay(read::ReplayArgs),
    /// Events that consumers could not read or handle
    #[command(subcommand)]
    Dead(dead::DeadCommand),
    /// Compare stream and outbox row by row; exit code 1 if they differ
    Check(check::CheckArgs),
    /// Show the progress of a node's relay; exit code 1 if it has stopped
    Status(status::StatusArgs),
}

/// The broker to read from.
#[derive(Debug, Args)]
pub struct BrokerArgs {
    #[command(flatten)]
    nats: NatsArgs,
    /// Print one JSON object in each line
    #[arg(long)]
    json: bool,
}

impl BrokerArgs {
    async fn connect(&self) -> Result<Arc<dyn Connection>, Failure> {
        self.nats.servers()?.connect().await.map_err(failed)
    }
}

/// Converts a broker error into a command failure.
fn failed(error: BrokerError) -> Failure {
    let exit = match error {
        BrokerError::Unavailable(_) => Exit::Unreachable,
        BrokerError::Misconfigured(_) => Exit::Usage,
        BrokerError::NoStream(_) | BrokerError::Refused(_) | BrokerError::WrongLast(_) => Exit::Refused,
    };
    Failure::new(exit, format!("--nats: {error}"))
}

pub async fn run(command: EventsCommand) -> Result<(), Failure> {
    match command {
        EventsCommand::Tail(args) => read::tail(args).await,
        EventsCommand::Replay(args) => read::replay(args).await,
        EventsCommand::Dead(command) => dead::run(command).await,
        EventsCommand::Check(args) => check::run(args).await,
        EventsCommand::Status(args) => status::run(args).await,
    }
}
