//! How pages present the API's responses. The types are the API's own, and extension traits add the presentation.

mod bank_transfer;
mod card;
mod days;
mod issued;
mod named_price;
pub mod open_payment;
mod order;
mod refunds;
mod seat;
mod show;
pub mod statement;
pub mod takings;
mod ticket;

pub use bank_transfer::BankTransferExt;
pub use card::Card;
pub use holdfast_events::order_number::{order_id, order_number};
pub use issued::{IssuedExt, method_label};
pub use named_price::NamedPrice;
pub use order::{Line, LineExt, OrderExt, PaymentExt, RefundRequestExt};
pub use order::{Order, Payment, Unchanged, decline_message, row_label};
pub use refunds::{OrderRefundsExt, RefundExt};
pub use seat::{Counted, Seat, event_page, when_of};
pub use show::{Category, Closed, Counts, Show, ShowList, Waiting, WaitingExt};
pub use ticket::Ticket;

use holdfast_language::t;
use holdfast_ledger::event::EventType;
use holdfast_model::tickets::ChangeView;
use serde::Deserialize;

use super::when;

/// Whether the visitor stands in a ticket's line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Standing {
    #[serde(rename = "none")]
    Elsewhere,
    Waiting,
    /// The ticket is kept for them.
    Offered,
}

/// The visitor's place in a ticket's line.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Place {
    pub ticket_id: String,
    #[serde(default)]
    pub title: String,
    pub status: Standing,
    pub position: Option<u64>,
    pub line_length: u64,
    pub offer_expires_in_seconds: Option<u64>,
    /// The time that the buyer who has the ticket has left.
    pub reserved_for_seconds: Option<u64>,
    #[serde(flatten)]
    pub seat: Seat,
}

impl Place {
    pub fn is_offered(&self) -> bool {
        self.status == Standing::Offered
    }

    pub fn position(&self) -> u64 {
        self.position.unwrap_or_default()
    }

    pub fn offer_s(&self) -> u64 {
        self.offer_expires_in_seconds.unwrap_or_default()
    }

    pub fn countdown(&self) -> String {
        when::countdown(self.offer_s())
    }
}

/// One change in a history.
pub type Change = ChangeView;

pub trait ChangeExt {
    /// Describes the change.
    fn label(&self) -> &str;
}

impl ChangeExt for Change {
    fn label(&self) -> &str {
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

#[cfg(test)]
pub mod sample;
