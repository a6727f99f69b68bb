//! An edit of the description of loose tickets.

use serde::{Deserialize, Serialize};

use crate::entities::{TicketDetails, Timing};

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DetailsEdit {
    pub event_name: Option<Option<String>>,
    pub venue: Option<Option<String>>,
    pub section: Option<Option<String>>,
    pub row: Option<Option<String>>,
    pub seat: Option<Option<String>>,
    pub starts_ms: Option<Option<u64>>,
    pub sale_ends_ms: Option<Option<u64>>,
}

impl DetailsEdit {
    pub fn applied(&self, saved: &TicketDetails) -> TicketDetails {
        let text = |new: &Option<Option<String>>, saved: &Option<String>| new.as_ref().unwrap_or(saved).clone();
        TicketDetails {
            event_name: text(&self.event_name, &saved.event_name),
            venue: text(&self.venue, &saved.venue),
            section: text(&self.section, &saved.section),
            row: text(&self.row, &saved.row),
            seat: text(&self.seat, &saved.seat),
            starts_ms: self.starts_ms.unwrap_or(saved.starts_ms),
            sale_ends_ms: self.sale_ends_ms.unwrap_or(saved.sale_ends_ms),
        }
    }
}

impl From<TicketDetails> for DetailsEdit {
    /// Returns the edit that sets the details which are given, and removes none.
    fn from(details: TicketDetails) -> DetailsEdit {
        DetailsEdit {
            event_name: details.event_name.map(Some),
            venue: details.venue.map(Some),
            section: details.section.map(Some),
            row: details.row.map(Some),
            seat: details.seat.map(Some),
            starts_ms: details.starts_ms.map(Some),
            sale_ends_ms: details.sale_ends_ms.map(Some),
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimingEdit {
    pub zone: Option<Option<String>>,
    pub sells_after_start: Option<bool>,
    /// The zone of the venue's city, or of the offset that the start was written with. The ledger knows no zones.
    pub implied: Option<String>,
}

impl TimingEdit {
    /// Returns the timing after the edit. An omitted zone stays, unless the event has moved to a venue whose zone is
    /// known.
    pub fn applied(&self, saved: &Timing, is_moved: bool) -> Timing {
        let (implied, kept) = (self.implied.clone(), saved.zone.clone());
        let zone = match &self.zone {
            Some(zone) => zone.clone(),
            None if is_moved => implied.or(kept),
            None => kept.or(implied),
        };
        Timing { zone, sells_after_start: self.sells_after_start.unwrap_or(saved.sells_after_start) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn omitted_times_are_unchanged() {
        let zone = |name: &str| Some(name.to_string());
        let saved = Timing { zone: zone("America/Los_Angeles"), sells_after_start: true };
        let edit = TimingEdit { implied: zone("America/New_York"), ..TimingEdit::default() };
        assert_eq!(edit.applied(&saved, false), saved);
        assert_eq!(edit.applied(&saved, true).zone, zone("America/New_York"), "the event has moved");
        assert_eq!(edit.applied(&Timing::default(), false).zone, zone("America/New_York"));
        let cleared = TimingEdit { zone: Some(None), sells_after_start: Some(false), ..edit };
        assert_eq!(cleared.applied(&saved, true), Timing::default());
    }
}
