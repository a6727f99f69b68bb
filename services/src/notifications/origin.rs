//! The event that causes an email. The broker still has the events that a restore has undone, and they cause none.

use holdfast_events::consumer::HandlerError;
use holdfast_ledger::lineage::is_before_restore;
use holdfast_model::services::EventLineage;

use super::lookup::found;
use crate::client::Signed;

/// The position of an event in the ledger's history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Origin {
    pub lineage: u16,
    pub seq: u64,
    pub index: u64,
}

impl Origin {
    /// Returns whether a restore has undone the event. Call it after the email's reads: their log index shows whether
    /// there was any restore, and only then does this cost a request.
    ///
    /// An event also counts as undone once the ledger has dropped all events of its lineage.
    pub(super) async fn is_undone(self, api: &Signed) -> Result<bool, HandlerError> {
        if !is_before_restore(self.index, api.log_index()) {
            return Ok(false);
        }
        let stored = found(api.get::<EventLineage>(&format!("/api/services/event-lineage?seq={}", self.seq)).await)?;
        Ok(stored.is_some_and(|stored| stored.lineage != Some(self.lineage)))
    }
}
