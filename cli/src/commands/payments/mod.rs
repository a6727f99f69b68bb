//! `holdfast payments`: the service that calls the payment provider.

mod check;
mod provider;
mod reconcile;
mod sandbox;
mod worker;

use clap::{Args, Subcommand};

use crate::failure::Failure;

/// Process payments: authorise them at the provider, and capture them once the ledger has completed the order, or void
/// them
///
/// Any number of instances may run. Open payments are in the ledger, so the instances are stateless.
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
    /// Make a payment, a capture, a partial refund and a cancellation at Stripe with a test key; exit code 1 if one fails
    Check(check::CheckArgs),
    /// Compare the provider's charges with the ledger and list every difference; exit code 1 if there is one
    Reconcile(reconcile::ReconcileArgs),
    /// Run the sandbox provider as a separate process, which several instances share; no money moves
    Sandbox(sandbox::SandboxArgs),
}

impl PaymentsArgs {
    pub fn reconciles(&self) -> bool {
        matches!(self.command, Some(PaymentsCommand::Reconcile(_)))
    }
}

pub async fn run(args: PaymentsArgs) -> Result<(), Failure> {
    match args.command {
        None => worker::run(args.worker).await,
        Some(PaymentsCommand::Check(args)) => check::run(args).await,
        Some(PaymentsCommand::Reconcile(args)) => reconcile::run(args).await,
        Some(PaymentsCommand::Sandbox(args)) => sandbox::run(args).await,
    }
}
