//! An [edit](super::Edit) of a loose ticket.

use serde::{Deserialize, Serialize};

use super::Command;
use super::details_edit::{DetailsEdit, TimingEdit};
use crate::entities::{Remarks, Ticket, TicketDetails, TicketFields};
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
