//! Transfers of tickets.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{TicketId, TransferId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::seat::SeatView;
use crate::times::VenueTime;

/// The status of a transfer. Only `offered` changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = TransferStatus)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    Offered,
    Accepted,
    /// The sender cancelled it, or a refund, the show's cancellation or a ban ended it.
    Cancelled,
    Expired,
}

/// The caller's part in a transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = TransferRole)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    Sender,
    Recipient,
}

/// A ticket in a transfer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OfferedTicket<'a> {
    #[schema(value_type = EntityId)]
    pub ticket_id: TicketId,
    pub title: Cow<'a, str>,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
}

/// A transfer of tickets to the first user who presents its link.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Transfer)]
#[serde(rename_all = "camelCase")]
pub struct TransferView<'a> {
    #[schema(value_type = EntityId)]
    pub id: TransferId,
    pub status: Status,
    /// Absent if the caller has neither sent nor accepted it.
    pub role: Option<Role>,
    pub expires_at: Rfc3339,
    pub tickets: Vec<OfferedTicket<'a>>,
    /// The email address to which the link is sent. Only the sender of an open transfer sees it, as with the next two.
    pub email: Option<Cow<'a, str>>,
    /// Whoever has it can take the tickets.
    pub token: Option<String>,
    /// The page at which they are accepted, with the token.
    pub link: Option<String>,
    /// In the response to an offer with `email`: no email is sent, because the sender has used today's invitations.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub email_withheld: bool,
}

impl OfferedTicket<'_> {
    pub fn event(&self) -> &str {
        self.seat.event_name.as_deref().unwrap_or(&self.title)
    }

    /// Returns the seat, or the title of a ticket without one, with its days.
    pub fn place(&self) -> String {
        let (place, admits) = (self.seat.place(), &self.seat.admits);
        let name = if place.is_empty() { &*self.title } else { &place };
        admits.after_kind(name)
    }

    /// Returns whether both are for one event, which a list then names once.
    pub fn shares_event(&self, other: &OfferedTicket) -> bool {
        (self.event(), &self.seat.starts_at, &self.seat.venue)
            == (other.event(), &other.seat.starts_at, &other.seat.venue)
    }

    /// Returns the page that shows the ticket to its holder.
    pub fn page(&self) -> String {
        format!("/my/tickets/{}", self.ticket_id)
    }
}

impl<'a> TransferView<'a> {
    /// Returns the expiry in the time zone of the first ticket's venue.
    pub fn expires(&self) -> VenueTime {
        self.tickets.first().map(|first| first.seat.clone()).unwrap_or_default().at_venue(&self.expires_at)
    }

    /// Returns the page that shows its tickets to their holder.
    pub fn tickets_page(&self) -> String {
        self.tickets.first().map_or("/my/tickets".into(), OfferedTicket::page)
    }

    /// Returns the tickets in runs of one event.
    pub fn events(&self) -> Vec<&[OfferedTicket<'a>]> {
        self.tickets.chunk_by(OfferedTicket::shares_event).collect()
    }
}
