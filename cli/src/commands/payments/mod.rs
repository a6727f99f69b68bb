//! `holdfast payments`: the service that asks the bank.

mod provider;
mod reconcile;
mod sandbox;
mod worker;

use clap::{Args, Subcommand};

use crate::failure::Failure;

/// Process payments: authorise them at the provider, and capture them once the ledger has completed the order, or void
/// them
///
/// Any number of copies may run. The open work is in the ledger, so no copy stores anything.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct PaymentsArgs {
    #[command(subcommand)]
    command: Option<PaymentsCommand>,
    #[command(flatten)]
    worker: worker::WorkerArgs,
}

#[derive(Debug, Subcommand)]
enum PaymentsCommand {
    /// Compare the provider's book with the ledger and name every difference; exit code 1 if there is one
    Reconcile(reconcile::ReconcileArgs),
    /// Run the sandbox bank as a separate program, which several copies share: no money moves
    Sandbox(sandbox::SandboxArgs),
}

pub async fn run(args: PaymentsArgs) -> Result<(), Failure> {
    match args.command {
        None => worker::run(args.worker).await,
        Some(PaymentsCommand::Reconcile(args)) => reconcile::run(args).await,
        Some(PaymentsCommand::Sandbox(args)) => sandbox::run(args).await,
    }
}
