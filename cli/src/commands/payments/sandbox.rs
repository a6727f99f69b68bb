//! The sandbox provider as a process, so that several workers share its charges.

use std::sync::Arc;

use clap::Args;
use holdfast_services::payments::sandbox::Sandbox;
use holdfast_services::payments::sandbox_server;
use holdfast_services::payments::sandbox_server::conditions::Conditions;

use crate::addresses::ListenAddress;
use crate::commands::service::listen;
use crate::failure::Failure;
use crate::stop;

#[derive(Debug, Args)]
pub struct SandboxArgs {
    /// Address; port 0: any free one. Workers use it with --provider stripe --stripe-url http://ADDR
    #[arg(long, env = "HOLDFAST_LISTEN", default_value = "127.0.0.1:8420", value_name = "ADDR")]
    listen: ListenAddress,
    /// Requests per second beyond which it responds with 429, as Stripe does [default: no limit]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    rate_limit: Option<u32>,
    /// Apply the limits of a live Stripe key: on each endpoint, on the account, and on requests in progress
    #[arg(long, conflicts_with = "rate_limit")]
    live_limits: bool,
    /// Take about 0.3 s to create a payment, 1.5 s to confirm it, and 0.8 s to capture it
    #[arg(long)]
    latency: bool,
    /// Stop when standard input is closed, so that the process does not outlive its parent
    #[arg(long, hide = true)]
    stop_with_stdin: bool,
}

pub async fn run(args: SandboxArgs) -> Result<(), Failure> {
    let stopping = stop::flag(args.stop_with_stdin);
    let address = args.listen.resolve("--listen")?;
    let limits = match args.live_limits {
        true => Conditions::LIVE,
        false => Conditions { rate: args.rate_limit.map(|rate| rate as usize), ..Conditions::default() },
    };
    let routes = Conditions { has_latency: args.latency, ..limits }
        .apply_to(sandbox_server::routes(Arc::new(Sandbox::default())));
    let served = listen(address, routes, stopping).await?;
    let _ = served.await;
    Ok(())
}
