//! The JSON representation of an order.

use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_events::wire::{Price, convert, types};
use holdfast_ledger::entities::{Order, OrderStatus};
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use serde::Serialize;
use utoipa::ToSchema;

use crate::routes::admission;
use crate::routes::line_changes::LineChange;
use crate::routes::order_details::{OrderDetails, RefundRequestView};
use crate::routes::refunds::{RefundView, TicketRefund};
use crate::routes::tickets::SeatView;
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, Time};
use crate::wire::statuses;

/// A ticket as its buyer saw it.
#[derive(Clone, Serialize, ToSchema)]
struct SeenTicket<'a> {
    title: &'a str,
    #[serde(flatten)]
    seat: SeatView<'a>,
}

/// One ticket of an order, as it was locked. The seat and the event are the current ones, because the seller can
/// correct them.
#[derive(Clone, Serialize, ToSchema)]
#[schema(as = OrderLine)]
struct LineView<'a> {
    #[schema(value_type = EntityId)]
    id: TicketId,
    title: &'a str,
    #[schema(value_type = Amount)]
    price: Price,
    version: u64,
    #[serde(flatten)]
    seat: SeatView<'a>,
    /// The ticket as its buyer saw it, if its show, date or seat has changed during the lock. The next payment is then
    /// rejected once with `ticket_changed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    was: Option<SeenTicket<'a>>,
    /// Present and true if its show, date or seat has changed since the sale. The buyer is entitled to a refund.
    #[serde(rename = "changedAfterSale", skip_serializing_if = "Option::is_none")]
    changed_after_sale: Option<bool>,
    /// `transferred`, `listed` or `resold`, if the payer has transferred the ticket, listed it for resale or resold it.
    #[serde(skip_serializing_if = "Option::is_none")]
    custody: Option<&'static str>,
    /// Present and true if the ticket comes from a resale.
    #[serde(skip_serializing_if = "Option::is_none")]
    resale: Option<bool>,
    /// The deadline for a refund on request. Present after the show was moved, while the payer holds the ticket.
    #[serde(rename = "refundableUntil", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    refundable_until: Option<Rfc3339>,
    /// Present and true if its show is cancelled.
    #[serde(rename = "showCancelled", skip_serializing_if = "Option::is_none")]
    show_cancelled: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    refund: Option<TicketRefund>,
    /// The part of the price that can still be refunded. Present if the order has a completed or pending refund.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    refundable: Option<Price>,
    /// When the holder was admitted.
    #[serde(rename = "admittedAt", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    admitted_at: Option<Rfc3339>,
    /// The gate that admitted the holder, if it has a name.
    #[serde(skip_serializing_if = "Option::is_none")]
    gate: Option<&'a str>,
}

/// An order.
#[derive(Serialize, ToSchema)]
#[schema(as = Order)]
#[serde(rename_all = "camelCase")]
pub struct OrderView<'a> {
    #[schema(value_type = EntityId)]
    id: OrderId,
    #[schema(value_type = statuses::OrderStatus)]
    status: types::OrderStatus,
    #[schema(value_type = EntityId)]
    user_id: UserId,
    #[schema(value_type = Time)]
    expires_at: Rfc3339,
    version: u64,
    /// The first ticket, for clients that support only single-ticket orders.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket: Option<LineView<'a>>,
    tickets: Vec<LineView<'a>>,
    #[schema(value_type = Amount)]
    total: Price,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    /// The amount refunded so far. While the order is complete, this is a partial refund.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    refunded: Option<Price>,
    /// Present and true after a chargeback (a lost dispute). The tickets are no longer valid.
    #[serde(skip_serializing_if = "Option::is_none")]
    charged_back: Option<bool>,
    /// Present and true while the order is live, if the ledger has placed it for a party on a waiting list.
    #[serde(skip_serializing_if = "Option::is_none")]
    from_waiting_list: Option<bool>,
    /// The refunds of tickets and amounts, oldest first. Refunds made directly at the payment provider appear only in
    /// `refunded`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    refunds: Vec<RefundView>,
    /// The buyer's refund request, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    refund_request: Option<RefundRequestView<'a>>,
    /// Seconds until the lock expires, by ledger time; 0 once it has ended.
    expires_in_seconds: u64,
    /// How often the buyer can still extend the lock.
    extensions_left: u32,
    #[schema(value_type = Time)]
    server_time: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<statuses::CancelReason>)]
    reason: Option<types::CancelReason>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    payment_id: Option<PaymentId>,
    #[schema(value_type = Time)]
    created_at: Rfc3339,
}

impl<'a> OrderView<'a> {
    pub fn new(id: OrderId, order: &'a Order, now_ms: u64, extensions_max: u32) -> OrderView<'a> {
        let line = |line: &'a holdfast_ledger::entities::OrderLine| LineView {
            id: line.ticket,
            title: &line.title,
            price: Price::new(line.price_minor, order.currency),
            version: line.ticket_version,
            seat: SeatView::default(),
            was: None,
            changed_after_sale: None,
            custody: None,
            resale: None,
            refundable_until: None,
            show_cancelled: None,
            refund: TicketRefund::of(order, line.ticket),
            refundable: None,
            admitted_at: None,
            gate: None,
        };
        let tickets: Vec<_> = order.lines.iter().map(line).collect();
        let left_ms = if order.status.holds_tickets() { order.deadline_ms.saturating_sub(now_ms) } else { 0 };
        OrderView {
            id,
            status: convert::order_status(order.status),
            user_id: order.user,
            expires_at: rfc3339(order.deadline_ms),
            version: order.version,
            ticket: tickets.first().cloned(),
            tickets,
            total: Price::new(order.total_minor(), order.currency),
            currency: order.currency,
            refunded: (order.refunded_minor > 0).then(|| Price::new(order.refunded_minor, order.currency)),
            charged_back: None,
            from_waiting_list: None,
            refunds: Vec::new(),
            refund_request: None,
            expires_in_seconds: left_ms.div_ceil(1_000),
            extensions_left: match order.status {
                OrderStatus::Created if left_ms > 0 => extensions_max.saturating_sub(order.extensions),
                _ => 0,
            },
            server_time: rfc3339(now_ms),
            reason: match order.status {
                OrderStatus::Cancelled(reason) => Some(convert::cancel_reason(reason)),
                _ => None,
            },
            payment_id: order.payments.last().copied(),
            created_at: rfc3339(order.created_ms),
        }
    }

    /// Adds each ticket's seat, event and admission, and the order's refund request and chargeback.
    pub fn with(mut self, details: &'a OrderDetails) -> OrderView<'a> {
        for line in self.tickets.iter_mut().chain(&mut self.ticket) {
            line.seat = details.seat(line.id);
            line.was = details.unseen(self.id, line.id).map(|seen| SeenTicket {
                title: &seen.title,
                seat: SeatView::of(None, &seen.details, seen.zone.as_deref()),
            });
            line.changed_after_sale = details.is_changed_after_sale(self.id, line.id).then_some(true);
            line.custody = details.custody(self.id, self.user_id, line.id);
            line.resale = details.is_resale(line.id).then_some(true);
            match details.change(self.id, line.id) {
                Some(LineChange::Cancelled) => line.show_cancelled = Some(true),
                Some(LineChange::Moved { refunds_end_ms }) => {
                    (line.changed_after_sale, line.refundable_until) = (Some(true), Some(rfc3339(refunds_end_ms)));
                }
                None => {}
            }
            let left_minor = details.money_back.get(&self.id).and_then(|back| back.refundable_of(line.id));
            line.refundable = left_minor.map(|minor| Price::new(minor, self.currency));
            let admission = details.admission(self.id, line.id);
            line.admitted_at = admission.map(|admission| rfc3339(admission.admitted_ms));
            line.gate = admission.and_then(admission::gate);
        }
        self.refunds = details.money_back.get(&self.id).map(|back| back.refunds.clone()).unwrap_or_default();
        self.refund_request = details.refund_request(self.id);
        self.from_waiting_list = details.from_waiting_list.contains(&self.id).then_some(true);
        self.charged_back = details.is_charged_back(self.id).then_some(true);
        self
    }
}
