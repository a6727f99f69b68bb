//! `holdfast cluster status --follow`: prints a line whenever the cluster's fault tolerance changes.
//!
//! The operators' pod runs it, and its log is the history of the cluster's health.

use std::time::Duration;

use serde_json::json;

use super::{show, status};
use crate::failure::Failure;
use crate::operator_client::{OperatorArgs, Operators};
use crate::stop;

const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Prints the outlook at once and after each change, until a signal ends it.
pub async fn run(reach: &OperatorArgs) -> Result<(), Failure> {
    // Invalid flags end the command here. Later problems are printed as status lines.
    Operators::new(reach)?;
    let mut stopped = std::pin::pin!(stop::requested());
    let mut printed = String::new();
    loop {
        let sentence = tokio::select! {
            biased;
            () = &mut stopped => return Ok(()),
            sentence = outlook(reach) => sentence,
        };
        if sentence != printed {
            match reach.json {
                true => say!("{}", json!({ "outlook": sentence })),
                false => say!("{sentence}"),
            }
            printed = sentence;
        }
        tokio::select! {
            biased;
            () = &mut stopped => return Ok(()),
            () = tokio::time::sleep(POLL_INTERVAL) => {}
        }
    }
}

/// Returns the effect of the next failure, or why nobody can tell, and the nodes that have problems. Their messages are
/// left out, because they change with every poll.
async fn outlook(reach: &OperatorArgs) -> String {
    let (standing, problems, spares) =
        tokio::join!(status::standing(reach), status::problems(reach), status::spares(reach));
    let outlook = status::outlook(reach, &standing, &spares).await;
    if problems.is_empty() {
        return outlook;
    }
    let nodes = show::nodes(&problems.iter().map(|problem| problem.node_id).collect());
    format!("{outlook} `holdfast cluster status` shows a problem at {nodes}.")
}
