//! The tickets that an email carries, and the identities of their calendar entries.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::display;
use crate::seasons::CardView;
use crate::seat::SeatView;
use crate::seen_ticket::SeenTicket;

/// What identifies a ticket's entry in a calendar.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = CalendarKey)]
pub struct CalendarKey {
    /// Stays the same when the show moves.
    pub id: String,
    /// Increases when the show moves.
    pub sequence: u64,
}

impl CalendarKey {
    /// For the tickets of an organised show, which never move to another show. It is the key of the show's own entry.
    pub fn of_show(show: &str, version: u64) -> CalendarKey {
        CalendarKey { id: display::calendar_id_of_show(show), sequence: version }
    }

    /// For a loose ticket, which has its own date.
    pub fn of_ticket(order: &str, ticket: &str, version: u64) -> CalendarKey {
        CalendarKey { id: display::calendar_id_of_ticket(order, ticket), sequence: version }
    }
}

/// A ticket with its valid code.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = EmailedTicket)]
#[serde(rename_all = "camelCase")]
pub struct PassView<'a> {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    pub title: Cow<'a, str>,
    /// The price paid. Absent if the ticket was received.
    pub price: Option<Price>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    /// The ticket's own name, if its show asks for one.
    pub holder_name: Option<Cow<'a, str>>,
    /// `true` if a required question about the ticket has no answer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_answers: bool,
    /// The string that is verified at the door.
    pub code: String,
    pub calendar: CalendarKey,
    /// The season's card that also opens it.
    pub card: Option<CardView>,
}

impl<'a> PassView<'a> {
    pub fn details(&self) -> SeenTicket<'a> {
        SeenTicket { title: self.title.clone(), seat: self.seat.clone() }
    }
}
