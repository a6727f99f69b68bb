//! A loose ticket as a part of its listing.

use super::listings::Split;
use super::ticket::{Holding, Ticket, TicketFields};
use crate::folding::normalised;
use crate::id::TicketId;
use crate::listing::Remarks;
use crate::version::Version;

impl TicketFields {
    pub fn remarks(&self) -> Remarks {
        Remarks { note: self.note.clone(), face_value_minor: self.face_value_minor }
    }

    pub fn with_remarks(&self, Remarks { note, face_value_minor }: Remarks) -> TicketFields {
        TicketFields { note, face_value_minor, ..self.clone() }
    }

    /// Returns the fields without those that a revision of the ticket keeps.
    pub(crate) fn revisable(&self) -> TicketFields {
        TicketFields { group: None, barred: None, merged_from: None, ..self.clone() }
    }

    /// Replaces the [`revisable`](Self::revisable) fields.
    pub(crate) fn revise(&mut self, new: TicketFields) {
        *self =
            TicketFields { group: self.group.take(), barred: self.barred.take(), merged_from: self.merged_from, ..new };
    }

    /// Returns whether a field is set that came with listings.
    pub(crate) fn has_listing_fields(&self) -> bool {
        self.remarks() != Remarks::default() || *self != self.revisable()
    }
}

impl Ticket {
    /// Returns the ids of its listing. A ticket that was listed alone is its own.
    pub fn listed_with(&self, id: TicketId) -> Vec<TicketId> {
        self.tagged.group.as_ref().map_or_else(|| vec![id], |group| group.tickets.clone())
    }

    pub fn split(&self) -> Split {
        self.tagged.group.as_ref().map_or(Split::Any, |group| group.split)
    }

    /// Returns whether the rule of its listing counts it as free beside `ordered`. One that has left for another show,
    /// or whose sale has ended, holds no other back.
    pub(crate) fn is_free_beside(&self, ordered: &Ticket, version: Version, now_ms: u64) -> bool {
        self.holding == Holding::Free
            && !self.withdrawn
            && self.show == ordered.show
            && self.sale_ends_ms(version).is_none_or(|ends_ms| now_ms < ends_ms)
    }

    /// Returns whether it is loose, stands for its seat, and is not sold.
    pub(crate) fn is_unsold_loose(&self) -> bool {
        self.allocation.is_none() && self.is_in_stock() && !matches!(self.holding, Holding::Sold { .. })
    }

    /// Gives its event another name within a change, and also its title if that repeats the name.
    pub(crate) fn rename_event(&mut self, name: &str) {
        let was = self.details.event_name.replace(name.into());
        if was.is_some_and(|was| was != name && normalised(&was) == normalised(&self.title)) {
            name.clone_into(&mut self.title);
        }
    }

    /// Takes it off sale within a change: at once if it is free, else at its release.
    pub(crate) fn withdraw(&mut self) {
        match self.holding {
            Holding::Free => self.withdrawn = true,
            _ => self.withdraw_at_release = true,
        }
    }
}
