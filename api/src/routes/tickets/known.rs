//! Compares a request with the existing ticket that has the same external id. Members that the request omits are not
//! compared.

use holdfast_ledger::command::{Command, DetailsEdit, TicketEdit};
use holdfast_ledger::entities::{Ticket, TicketDetails, Timing};
use holdfast_ledger::id::TicketId;
use holdfast_model::payouts::DeliveryName;

use super::body::NewListing;

/// The requested state of an existing ticket.
pub struct Wanted<'a> {
    listing: &'a NewListing,
    /// The details of the request, completed by those of the ticket.
    pub details: TicketDetails,
    pub timing: Timing,
}

impl<'a> Wanted<'a> {
    pub fn new(listing: &'a NewListing, ticket: &Ticket) -> Wanted<'a> {
        let details = DetailsEdit::from(listing.new.details.clone()).applied(&ticket.details);
        let is_moved = details.venue != ticket.details.venue;
        let timing = listing.timing.applied(&ticket.timing, is_moved);
        Wanted { listing, details, timing }
    }

    /// Returns the members in which the ticket differs from the request.
    pub fn changes(&self, ticket: &Ticket) -> Vec<&'static str> {
        let (new, wanted, has) = (&self.listing.new, &self.details, &ticket.details);
        let remarks = &self.listing.remarks;
        // A time zone that is only inferred from a venue or an offset does not request a change.
        let has_other_zone = self.listing.timing.zone.is_some() && self.timing.zone != ticket.timing.zone;
        let members = [
            ("title", new.title != ticket.title),
            ("price", new.price.to_minor(ticket.currency) != Ok(ticket.price_minor)),
            ("currency", new.currency != ticket.currency),
            ("eventName", wanted.event_name != has.event_name),
            ("venue", wanted.venue != has.venue),
            ("section", wanted.section != has.section),
            ("row", wanted.row != has.row),
            ("seat", wanted.seat != has.seat),
            ("startsAt", wanted.starts_ms != has.starts_ms),
            ("saleEndsAt", wanted.sale_ends_ms != has.sale_ends_ms),
            ("timeZone", has_other_zone),
            ("delivery", self.listing.delivery.is_some_and(|name| DeliveryName::of(ticket) != Some(name))),
            ("note", remarks.note.is_some() && remarks.note != ticket.tagged.note),
            ("faceValue", remarks.face_value_minor.is_some_and(|minor| Some(minor) != ticket.tagged.face_value_minor)),
            ("sellsAfterStart", self.timing.sells_after_start != ticket.timing.sells_after_start),
        ];
        members.into_iter().filter_map(|(name, differs)| differs.then_some(name)).collect()
    }

    /// Returns the command that makes the ticket match the request.
    pub fn command(self, id: TicketId, ticket: &Ticket) -> Command {
        let NewListing { new, timing, delivery, remarks } = self.listing.clone();
        let edit = TicketEdit {
            ticket: id,
            version: Some(ticket.version),
            title: Some(new.title),
            price: Some(new.price),
            details: new.details.into(),
            timing,
            tagged: delivery.map(DeliveryName::fields),
            note: remarks.note.map(Some),
            face_value_minor: remarks.face_value_minor.map(Some),
        };
        edit.revision(ticket).unwrap_or_else(|| edit.plain(ticket))
    }
}
