//! `holdfast cluster status --follow`: a line whenever the cluster can bear more or fewer failures than before.
//!
//! The operators' pod runs it, and its log is the history of the cluster's health.

use std::time::Duration;

use serde_json::json;

use super::{show, standing};
use crate::failure::Failure;
use crate::operator_client::{Operators, Reach};
use crate::stop;

const LOOK_INTERVAL: Duration = Duration::from_secs(5);

/// Prints the outlook at once and after each change, until a signal ends it.
pub async fn run(reach: &Reach) -> Result<(), Failure> {
    // Wrong flags end it here. Later problems are printed like everything else.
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
            () = tokio::time::sleep(LOOK_INTERVAL) => {}
        }
    }
}

/// Returns the effect of the next failure, or why nobody can tell.
async fn outlook(reach: &Reach) -> String {
    match standing(reach).await {
        Ok(plan) => show::outlook(&plan),
        Err(problem) => problem.message,
    }
}
