//! An [edit](super::Edit) of a loose ticket.

use serde::{Deserialize, Serialize};

use super::Command;
use crate::entities::{Remarks, Ticket, TicketDetails, TicketFields, Timing};
use crate::id::TicketId;
use crate::money::Decimal;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketEdit {
    pub ticket: TicketId,
    /// The edit is rejected if the ticket has another version.
    pub version: Option<u64>,
    pub title: Option<String>,
    pub price: Option<Decimal>,
    pub details: DetailsEdit,
    pub timing: TimingEdit,
    /// The ticket's delivery.
    pub tagged: Option<TicketFields>,
    /// Travels in [`EditFields`](super::EditFields), like the next field.
    #[serde(skip)]
    pub note: Option<Option<String>>,
    #[serde(skip)]
    pub face_value_minor: Option<Option<u64>>,
}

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

impl TicketEdit {
    fn title_and_price(&self, saved: &Ticket) -> (String, Decimal) {
        let title = self.title.as_ref().unwrap_or(&saved.title).clone();
        (title, self.price.unwrap_or(saved.currency.display(saved.price_minor)))
    }

    fn details(&self, saved: &Ticket) -> Option<TicketDetails> {
        (self.details != DetailsEdit::default()).then(|| self.details.applied(&saved.details))
    }

    /// Returns the tagged fields after the edit, if it changes them.
    fn fields(&self, saved: &Ticket) -> Option<TicketFields> {
        let saved = saved.tagged.revisable();
        let remarks = Remarks {
            note: self.note.as_ref().unwrap_or(&saved.note).clone(),
            face_value_minor: self.face_value_minor.unwrap_or(saved.face_value_minor),
        };
        Some(self.tagged.as_ref().unwrap_or(&saved).with_remarks(remarks)).filter(|tagged| *tagged != saved)
    }

    /// Returns the command that every cluster accepts. It changes neither the timing nor a ticket that a buyer has.
    pub fn plain(&self, saved: &Ticket) -> Command {
        let (title, price) = self.title_and_price(saved);
        Command::EditTicket { ticket: self.ticket, title, price, version: self.version, details: self.details(saved) }
    }

    /// Returns the command of version 2 or later, or `None` if the plain one is enough.
    pub fn revision(&self, saved: &Ticket) -> Option<Command> {
        let TicketEdit { ticket, version, .. } = *self;
        let ((title, price), details) = (self.title_and_price(saved), self.details(saved));
        let is_moved = details.as_ref().is_some_and(|details| details.venue != saved.details.venue);
        let timing = Some(self.timing.applied(&saved.timing, is_moved)).filter(|timing| *timing != saved.timing);
        let is_correction = title != saved.title || details.as_ref().is_some_and(|details| *details != saved.details);
        let (title, price) = (Some(title), Some(price));
        if let Some(tagged) = self.fields(saved) {
            let details = details.map(Box::new);
            return Some(Command::ReviseTaggedTicket { ticket, title, price, details, timing, version, tagged });
        }
        (timing.is_some() || is_correction).then_some(Command::ReviseTicket {
            ticket,
            title,
            price,
            details,
            timing,
            version,
        })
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
