//! An edit of a ticket. Since cluster version 2 its title, place and time can be corrected while a buyer has it.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Ticket, TicketDetails};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::money::{Currency, Decimal};

use super::body::TicketBody;
use super::price::BAD_PRICE_EDIT;
use super::timing::{RequestedTiming, outdated_sale_end};
use crate::model::payouts::DeliveryName;
use crate::wire::error::ApiError;
use crate::wire::fields::FieldErrors;

/// An edit of a ticket, as the request has it.
pub struct Edit {
    title: String,
    pub price: Decimal,
    pub details: Option<TicketDetails>,
    pub timing: RequestedTiming,
    delivery: Option<DeliveryName>,
    version: Option<u64>,
}

impl Edit {
    /// `currency` is that of the ticket.
    pub fn read(body: &TicketBody, currency: Option<Currency>, version: Option<u64>) -> Result<Edit, ApiError> {
        let mut errors = FieldErrors::default();
        let title = body.title(&mut errors);
        let price = body.price(currency, BAD_PRICE_EDIT, &mut errors);
        let (details, timing) = (body.details(&mut errors), body.timing(&mut errors));
        let delivery = body.delivery(&mut errors);
        let (title, price) = errors.settle(title.zip(price))?;
        Ok(Edit { title, price, details, timing, delivery, version })
    }

    /// Returns 400 if the edit moves the event to before the unchanged end of the sale.
    pub fn check_sale_end(&self, ticket: &Ticket) -> Result<(), ApiError> {
        let timing = self.timing.applied(&ticket.timing, false);
        let error = self.details.as_ref().and_then(|details| outdated_sale_end(&ticket.details, details, &timing));
        error.map_or(Ok(()), |error| Err(FieldErrors::one(error).into_error()))
    }

    /// Returns the command that every cluster version supports.
    pub fn command(&self, ticket: TicketId) -> Command {
        let Edit { title, price, details, version, .. } = self;
        Command::EditTicket { ticket, title: title.clone(), price: *price, version: *version, details: details.clone() }
    }

    /// Returns the command of version 2 that the seller needs for an edit of this ticket; `None` if the first one is
    /// enough.
    pub fn revision(&self, id: TicketId, ticket: &Ticket) -> Option<Command> {
        let Edit { title, price, details, timing, delivery, version } = self;
        let is_moved = details.as_ref().is_some_and(|details| details.venue != ticket.details.venue);
        let timing = timing.applied(&ticket.timing, is_moved);
        let is_timed = timing != ticket.timing;
        // A buyer may lock the ticket before the command is applied, so it does not matter whether one has it now.
        let is_correction =
            *title != ticket.title || details.as_ref().is_some_and(|details| *details != ticket.details);
        let revision = Command::ReviseTicket {
            ticket: id,
            title: Some(title.clone()),
            price: Some(*price),
            details: details.clone(),
            timing: is_timed.then_some(timing),
            version: *version,
        };
        let delivery = other_delivery(*delivery, ticket);
        (is_timed || is_correction || delivery.is_some()).then(|| with_delivery(revision, delivery))
    }
}

/// Returns the delivery that a request names, unless the ticket has it already.
pub(super) fn other_delivery(named: Option<DeliveryName>, ticket: &Ticket) -> Option<DeliveryName> {
    named.filter(|name| name.fields() != ticket.tagged)
}

/// Adds a change of the delivery to a revision.
pub(super) fn with_delivery(revision: Command, delivery: Option<DeliveryName>) -> Command {
    match (revision, delivery.map(DeliveryName::fields)) {
        (Command::ReviseTicket { ticket, title, price, details, timing, version }, Some(tagged)) => {
            Command::ReviseTaggedTicket {
                ticket,
                title,
                price,
                details: details.map(Box::new),
                timing,
                version,
                tagged,
            }
        }
        (revision, _) => revision,
    }
}
