//! Tickets and their histories.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::TicketStatus;
use holdfast_language::t;
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::days::{DayView, DaysView};
use crate::payouts::DeliveryName;
use crate::seat::SeatView;
use crate::seen_ticket::SeenTicket;
use crate::statuses;

/// A ticket.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Ticket)]
#[serde(rename_all = "camelCase")]
pub struct TicketView<'a> {
    #[schema(value_type = EntityId)]
    pub id: TicketId,
    pub title: Cow<'a, str>,
    pub price: Price,
    #[schema(value_type = EntityId)]
    pub user_id: UserId,
    pub version: u64,
    #[schema(value_type = Option<EntityId>)]
    pub order_id: Option<OrderId>,
    /// `available`, `locked`, `offered` to the next in line, `sold` or `withdrawn`.
    #[schema(value_type = statuses::TicketStatus)]
    #[serde(deserialize_with = "crate::unknown::value")]
    pub status: TicketStatus,
    /// Buyers in the line for it.
    pub line_length: u32,
    /// The end of the current lock or offer, unless it is extended. Omitted in lists.
    pub reserved_until: Option<Rfc3339>,
    /// The seconds until then, by ledger time.
    pub reserved_for_seconds: Option<u64>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub price_version: u64,
    /// The version at the last correction of a sold ticket's details; 0 without one.
    pub details_version: u64,
    pub next_price: Option<Price>,
    /// The seller's own id of the ticket. Only the seller sees it.
    pub external_id: Option<Cow<'a, str>>,
    /// Absent if the ticket has no event name or no start.
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
    /// Present for the tickets of organised shows.
    #[schema(value_type = Option<EntityId>)]
    pub category_id: Option<CategoryId>,
    /// The reseller's ticket, if this one was listed in a resale. `userId` is the seller of both.
    #[schema(value_type = Option<EntityId>)]
    pub resale_of: Option<TicketId>,
    /// The ticket that has taken this one's seat in a resale. This one is retired permanently.
    #[schema(value_type = Option<EntityId>)]
    pub resold_as: Option<TicketId>,
    /// `true`: nobody can buy the ticket, because its seller is banned or erased. Only `GET` of one ticket has it.
    pub seller_gone: Option<bool>,
    pub event_name: Option<Cow<'a, str>>,
    pub venue: Option<Cow<'a, str>>,
    pub section: Option<Cow<'a, str>>,
    pub row: Option<Cow<'a, str>>,
    pub seat: Option<Cow<'a, str>>,
    pub starts_at: Option<Rfc3339>,
    pub sale_ends_at: Option<Rfc3339>,
    /// The numbers of its show's days on which it admits. Absent for all days, and empty for an add-on.
    pub days: Option<Vec<u32>>,
    /// The dates and times of those days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub day_times: Vec<DayView>,
    /// Present if it admits at one time of the day.
    pub entry: Option<crate::entry::EntryView>,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<Cow<'a, str>>,
    /// `true`: the ticket stays on sale after its event has begun.
    pub sells_after_start: Option<bool>,
    /// `true`: nobody can lock the ticket any more. `saleEndsAt` has passed, or the event has begun.
    pub sale_ended: Option<bool>,
    /// `true`: the ticket is off sale because it was refunded.
    pub refunded: Option<bool>,
    pub created_at: Rfc3339,
    /// Absent for a ticket of an organised show.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub delivery: Option<DeliveryName>,
    /// What its seller adds, such as `Restricted view`.
    pub note: Option<Cow<'a, str>>,
    /// The price that its issuer has asked, as its seller states it.
    pub face_value: Option<Price>,
    /// Present if it was listed together with others.
    pub listing: Option<crate::listings::ListedWith>,
    /// `true`: its seller cannot put it on sale until an operator allows that. A locked ticket goes at its release.
    pub withdrawn_by_operator: Option<bool>,
    /// The operator's reason. Only the seller sees it, and in a listing also their staff and operators.
    pub withdrawal_reason: Option<Cow<'a, str>>,
}

/// One change of an entity.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Change)]
#[serde(rename_all = "camelCase")]
pub struct ChangeView {
    pub version: u64,
    pub event: Cow<'static, str>,
    pub log_index: u64,
    pub time: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    pub order_id: Option<OrderId>,
}

/// Whether the caller watches a ticket.
#[derive(Serialize, Deserialize, ToSchema)]
pub struct Watching {
    pub watching: bool,
}

impl<'a> TicketView<'a> {
    /// Returns its title and its seat.
    pub fn details(&self) -> SeenTicket<'a> {
        let seat = SeatView {
            show_id: self.show_id,
            event_name: self.event_name.clone(),
            venue: self.venue.clone(),
            section: self.section.clone(),
            row: self.row.clone(),
            seat: self.seat.clone(),
            starts_at: self.starts_at,
            lasts_until: None,
            admits: DaysView { days: self.days.clone(), day_times: self.day_times.clone(), entry: self.entry.clone() },
            time_zone: self.time_zone.clone(),
            delivery: self.delivery,
        };
        SeenTicket { title: self.title.clone(), seat }
    }
}

impl ChangeView {
    /// Describes the change.
    pub fn label(&self) -> &str {
        use EventType::*;
        // A node of a newer build may have written it.
        let Some(event) = EventType::from_name(&self.event) else { return &self.event };
        match event {
            TicketCreated => t!("page-put-on-sale"),
            TicketUpdated if self.order_id.is_some() => t!("page-held-by-a-buyer"),
            TicketUpdated => t!("page-changed-released-or-sold"),
            OrderCreated => t!("page-tickets-held-for-you"),
            OrderUpdated => t!("page-order-updated"),
            OrderCancelled => t!("page-cancelled-tickets-not-yours"),
            OrderCompleted => t!("page-paid-tickets-yours"),
            OrderReinstated => t!("page-paid-just-after-time"),
            OrderExchanged => t!("page-tickets-exchanged-at-box"),
            OrderRefunded => t!("page-refunded-all-or-in"),
            ExpirationComplete => t!("page-time-ran-out"),
            // These are in no history of a ticket or an order.
            PaymentCreated
            | PaymentRequested
            | PaymentUpdated
            | RefundRequested
            | RefundUpdated
            | RefundRecorded
            | UserCreated
            | UserUpdated
            | UserBanned
            | UserResetRequested
            | UserVerificationRequested
            | UserStaffInvited
            | UserContactRequested
            | UserTestEmailRequested
            | UserApiKeyCreated
            | UserTicketsMoved
            | UserResaleOffered
            | UserNotified
            | UserTicketsRequested
            | UserSalesSummarised
            | LineJoined
            | LineOffered
            | LineTaken
            | LineLeft
            | LinePassed
            | ShowCreated
            | ShowUpdated
            | ShowMoved
            | ShowDeleted
            | CategoryDeleted
            | TransferOffered
            | TransferAccepted
            | TransferCancelled
            | TransferVoided
            | ResaleListed
            | ResaleSold
            | ResaleEnded
            | ShowCancelled
            | NoticeCreated
            | CategoryCreated
            | CategoryUpdated => &self.event,
        }
    }
}
