//! The body of the event that tells one person of a cancellation, a move, a message or a reminder.

use holdfast_ledger::entities::{JobKind, Recipient};
use holdfast_ledger::event::Event;
use holdfast_ledger::id::{Id, JobId, OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::values::{CurrencyCode, IdText, Price};

/// The cause of a notice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum NoticeKind {
    Cancellation,
    Move,
    Message,
    Reminder,
}

/// A sum that a cancellation owes a payer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct OwedSum {
    pub amount: Price,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
}

/// `notice:created`: news about a show for one payer or holder, or of a cancellation for one waiting party.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Notice {
    #[schemars(with = "IdText")]
    pub id: Id,
    /// Always 0, because a notice never changes.
    pub version: u64,
    pub kind: NoticeKind,
    #[schemars(with = "IdText")]
    pub show_id: ShowId,
    #[schemars(with = "IdText")]
    pub job_id: JobId,
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    /// One of the orders that the user has paid for. Absent if they only hold tickets, and in a reminder.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub order_id: Option<OrderId>,
    /// Whether all orders behind the user's tickets cost nothing.
    pub free: bool,
    /// The number of the show's tickets that the user holds.
    pub tickets_held: u32,
    /// The first 20 of these.
    #[schemars(with = "Vec<IdText>")]
    pub ticket_ids: Vec<TicketId>,
    /// What a cancellation owes the user, for all their orders.
    pub refunds: Vec<OwedSum>,
    /// Present and true if `orderId` is not paid yet, and awaits a bank transfer. Each such order has a notice of its own.
    pub awaits_bank_transfer: Option<bool>,
}

crate::same_variants!(JobKind => NoticeKind: Cancellation, Move, Message, Reminder);

impl Notice {
    pub(super) fn new(
        of: &Event,
        show: ShowId,
        job: JobId,
        kind: JobKind,
        user: UserId,
        recipient: &Recipient,
    ) -> Notice {
        let owed = |&(currency, minor): &(Currency, u64)| OwedSum { amount: Price::new(minor, currency), currency };
        Notice {
            id: of.entity,
            version: of.version,
            kind: kind.into(),
            show_id: show,
            job_id: job,
            user_id: user,
            order_id: recipient.order,
            free: !recipient.is_paid,
            tickets_held: recipient.held,
            ticket_ids: recipient.tickets.clone(),
            refunds: recipient.refunds.iter().map(owed).collect(),
            awaits_bank_transfer: None,
        }
    }
}
