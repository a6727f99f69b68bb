//! The requests that put one show on sale.

use super::client::Client;
use super::request::Request;
use crate::checks::lineages::lineage_of_index;

/// A restore between two steps may keep the show and undo a part of it. The next step then fails, so that the organiser
/// begins another show, and no buyer hears of this one.
#[derive(Default)]
pub(super) struct ShowSetup {
    /// The lineage of the first step.
    lineage: Option<u64>,
}

impl ShowSetup {
    /// Sends a request. If it succeeds, returns the id in the response.
    pub(super) async fn step(&mut self, organiser: &mut Client, request: Request) -> Option<Option<String>> {
        let response = organiser.succeed(request).await?;
        let lineage = lineage_of_index(response.log_index.expect("a change reports its log index"));
        (*self.lineage.get_or_insert(lineage) == lineage).then_some(response.id)
    }
}
