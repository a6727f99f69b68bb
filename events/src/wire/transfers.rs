//! The bodies of the events about transfers and resales.

use holdfast_ledger::entities;
use holdfast_ledger::event::{Event, EventBody};
use holdfast_ledger::id::{OrderId, ResaleId, TicketId, TransferId, UserId};
use holdfast_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::mirror::mirrored;
use super::values::{CurrencyCode, IdText, Price, Time};

mirrored! {
    /// Why a transfer or a resale ended without a new holder.
    OfferEnd of OfferEnd {
        Withdrawn,
        Expired,
        // By a refund, a dispute, the show's cancellation, or the holder's ban or erasure.
        Revoked,
        NotCaptured
    }
}

/// The status of a transfer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TransferStatus {
    Offered,
    Accepted,
    Cancelled,
}

/// A ticket in a transfer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TransferTicket {
    #[schemars(with = "IdText")]
    pub id: TicketId,
    /// The issue of its valid code after this event. An accepted transfer raises it.
    pub issue: u32,
}

/// `transfer:*`: a transfer after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Transfer {
    #[schemars(with = "IdText")]
    pub id: TransferId,
    /// Rises by one with every event. 0 when offered.
    pub version: u64,
    #[schemars(with = "IdText")]
    pub sender_id: UserId,
    /// The new holder, if the transfer was accepted.
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub recipient_id: Option<UserId>,
    pub tickets: Vec<TransferTicket>,
    pub status: TransferStatus,
    /// The reason, if the transfer was cancelled.
    pub reason: Option<OfferEnd>,
    pub expires_at: Time,
    /// Whether the link of an open transfer is sent by email.
    pub by_email: bool,
}

/// The status of a resale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ResaleStatus {
    Listed,
    Sold,
    Ended,
}

/// `resale:*`: a resale after the change.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Resale {
    #[schemars(with = "IdText")]
    pub id: ResaleId,
    /// 0 when listed, and 1 when it has ended.
    pub version: u64,
    /// The reseller.
    #[schemars(with = "IdText")]
    pub user_id: UserId,
    /// The reseller's order.
    #[schemars(with = "IdText")]
    pub order_id: OrderId,
    /// The reseller's ticket.
    #[schemars(with = "IdText")]
    pub ticket_id: TicketId,
    /// The new ticket, which buyers order.
    #[schemars(with = "IdText")]
    pub listing_id: TicketId,
    pub price: Price,
    #[schemars(with = "CurrencyCode")]
    pub currency: Currency,
    pub status: ResaleStatus,
    /// The reason, if the resale has ended without a sale.
    pub reason: Option<OfferEnd>,
    /// The refund that the reseller is owed for the sale. Absent if other refunds return all that they have paid.
    pub refund: Option<Price>,
    pub expires_at: Time,
}

impl Transfer {
    /// Returns the body of an event about a transfer.
    pub(super) fn of(event: &Event) -> Transfer {
        let EventBody::Transfer { sender, ref tickets, status, ends_ms, by_email } = event.body else {
            unreachable!("the caller has matched the body");
        };
        let (status, recipient_id, reason) = match status {
            entities::TransferStatus::Offered => (TransferStatus::Offered, None, None),
            entities::TransferStatus::Accepted { by } => (TransferStatus::Accepted, Some(by), None),
            entities::TransferStatus::Cancelled(reason) => (TransferStatus::Cancelled, None, Some(reason.into())),
        };
        Transfer {
            id: TransferId(event.entity),
            version: event.version,
            sender_id: sender,
            recipient_id,
            tickets: tickets.iter().map(|&(id, issue)| TransferTicket { id, issue }).collect(),
            status,
            reason,
            expires_at: Time { ms: ends_ms },
            by_email,
        }
    }
}

impl Resale {
    /// Returns the body of an event about a resale.
    pub(super) fn of(event: &Event) -> Resale {
        let EventBody::Resale { reseller, order, ticket, listing, price_minor, currency, status, ends_ms } = event.body
        else {
            unreachable!("the caller has matched the body");
        };
        let (status, reason, refund_minor) = match status {
            entities::ResaleStatus::Listed => (ResaleStatus::Listed, None, 0),
            entities::ResaleStatus::Sold { refund_minor } => (ResaleStatus::Sold, None, refund_minor),
            entities::ResaleStatus::Ended(reason) => (ResaleStatus::Ended, Some(reason.into()), 0),
        };
        Resale {
            id: ResaleId(event.entity),
            version: event.version,
            user_id: reseller,
            order_id: order,
            ticket_id: ticket,
            listing_id: listing,
            price: Price::new(price_minor, currency),
            currency,
            status,
            reason,
            refund: (refund_minor > 0).then(|| Price::new(refund_minor, currency)),
            expires_at: Time { ms: ends_ms },
        }
    }
}
