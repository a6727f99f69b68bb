//! `holdfast events status`: shows the progress of a node's relay.

use clap::Args;
use serde_json::Value;

use super::ANSWER_WAIT;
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
    let status = relaying(&Operators::at(&args.at.operator, ANSWER_WAIT)?).await?;
    let text = |name: &str| status[name].as_str().unwrap_or("none").to_string();
    if args.json {
        say!("{status}");
    } else if status == Value::Null {
        say!("This node relays no events: it was started without --nats.");
    } else {
        say!("phase:      {}", text("phase"));
        say!("stream:     {}", text("stream"));
        say!("published:  {} of {}, {} waiting", status["published"], status["emitted"], status["waiting"]);
        say!("trouble:    {}", text("trouble"));
    }
    match status["phase"].as_str() {
        Some("stopped") => Err(Failure::failed(format!("the relay has stopped: {}", text("trouble")))),
        _ => Ok(()),
    }
}

/// Returns the relay's status at the leader, or at the first node that answers if none of the addresses is the
/// leader's.
async fn relaying(operators: &Operators) -> Result<Value, Failure> {
    let (mut first, mut last) = (None, Failure::usage("--operator: an address is needed"));
    for address in &operators.addresses {
        match operators.ask_at::<Value>(address, "/events/relay", None::<&Value>).await {
            Ok(status) if matches!(status["phase"].as_str(), None | Some("following")) => {
                first = first.or(Some(status));
            }
            Ok(status) => return Ok(status),
            Err(error) => last = error,
        }
    }
    first.ok_or(last)
}
