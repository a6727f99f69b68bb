//! `holdfast events check`: compares the stream with the outbox.

use std::sync::OnceLock;

use clap::Args;
use holdfast_relay::check::{CheckError, RowPage, Rows, check};
use serde_json::Value;

use super::{BrokerArgs, RESPONSE_TIMEOUT, failed};
use crate::failure::Failure;
use crate::operator_client::{Addresses, Operators};

#[derive(Debug, Args)]
pub struct CheckArgs {
    #[command(flatten)]
    nats: BrokerArgs,
    #[command(flatten)]
    at: Addresses,
}

/// The outbox, read from the first reachable node. All nodes have the same rows.
struct Remote {
    operators: Operators,
    /// Why a page could not be read. It has the exit code, which the comparison does not pass on.
    failed: OnceLock<Failure>,
}

impl Rows for Remote {
    async fn page(&self, after: u64) -> Result<RowPage, String> {
        let page = self.operators.request_first(&format!("/events/rows?after={after}"), None::<&Value>).await;
        page.map(|(_, page)| page).map_err(|error| self.failed.get_or_init(|| error).message.clone())
    }
}

pub async fn run(args: CheckArgs) -> Result<(), Failure> {
    let outbox = Remote { operators: Operators::at(&args.at.operator, RESPONSE_TIMEOUT)?, failed: OnceLock::new() };
    let connection = args.nats.connect().await?;
    let report = check(&outbox, &*connection).await.map_err(|error| match error {
        CheckError::Broker(error) => failed(error),
        CheckError::Outbox(error) => outbox.failed.get().cloned().unwrap_or_else(|| Failure::unreachable(error)),
    })?;
    if args.nats.json {
        say!("{}", serde_json::to_string(&report).expect("a report has a JSON form"));
    } else {
        say!("{}: events {} to {} compared", report.stream, report.from, report.upto);
        let (equal, waiting) = (report.equal, report.waiting);
        say!(
            "equal {equal}, missing {}, duplicates {}, different {}, waiting {waiting}",
            report.missing,
            report.duplicates,
            report.different
        );
        report.differences.iter().for_each(|difference| say!("  {difference}"));
    }
    match report.is_clean() {
        true => Ok(()),
        false => Err(Failure::failed(format!("{} differs from the outbox", report.stream))),
    }
}
