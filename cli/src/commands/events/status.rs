//! `holdfast events status`: shows the progress of a node's relay.

use clap::Args;
use holdfast_relay::publisher::{Phase, Status};

use super::RESPONSE_TIMEOUT;
use crate::failure::Failure;
use crate::operator_client::{Addresses, Operators};

#[derive(Debug, Args)]
pub struct StatusArgs {
    #[command(flatten)]
    at: Addresses,
    /// Print one JSON object
    #[arg(long)]
    json: bool,
}

pub async fn run(args: StatusArgs) -> Result<(), Failure> {
    let status = relaying(&Operators::at(&args.at.operator, RESPONSE_TIMEOUT)?).await?;
    match &status {
        _ if args.json => say!("{}", serde_json::json!(status)),
        None => say!("This node relays no events: it was started without --nats."),
        Some(status) => {
            say!("phase:      {}", status.phase.name());
            say!("stream:     {}", status.stream.as_deref().unwrap_or("none"));
            say!("published:  {} of {}, {} waiting", status.published, status.emitted, status.waiting);
            say!("trouble:    {}", status.trouble.as_deref().unwrap_or("none"));
        }
    }
    match status.filter(|status| status.phase == Phase::Stopped) {
        Some(stopped) => {
            Err(Failure::failed(format!("the relay has stopped: {}", stopped.trouble.unwrap_or_default())))
        }
        None => Ok(()),
    }
}

/// Returns the relay's status at the leader, or at the first reachable node if none of the addresses is the
/// leader's. `None`: that node has no broker.
async fn relaying(operators: &Operators) -> Result<Option<Status>, Failure> {
    let (mut first, mut last) = (None, Failure::usage("--operator: an address is needed"));
    for address in &operators.addresses {
        match operators.request_at::<Option<Status>>(address, "/events/relay", None::<&serde_json::Value>).await {
            Ok(status) if status.as_ref().is_none_or(|status| status.phase == Phase::Following) => {
                first = first.or(Some(status));
            }
            Ok(status) => return Ok(status),
            Err(error) => last = error,
        }
    }
    first.ok_or(last)
}
