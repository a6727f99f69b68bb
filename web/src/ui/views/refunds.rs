//! The refunds of an order, as the API returns them.

use holdfast_events::wire::refunds::{RefundReason, RefundState};
use serde::Deserialize;

use super::Order;
use super::order::Line;
use crate::ui::money::{self, Amount};
use crate::ui::when::Moment;

/// A refund of tickets or of an amount.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Refund {
    pub id: String,
    status: RefundState,
    reason: RefundReason,
    amount_minor: u64,
    tickets: Vec<RefundLine>,
    pub failure: Option<String>,
    pub created_at: Moment,
}

#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct RefundLine {
    ticket_id: String,
}

/// What refunds have done to one ticket of an order.
#[derive(Debug, Clone, Default, Deserialize)]
pub struct LineRefund {
    /// `in_progress` or `returned`.
    refund: Option<String>,
    /// The part of the price that can still be refunded, if the order has a completed or pending refund.
    refundable: Option<Amount>,
    /// `transferred`, `resold` or `listed`.
    custody: Option<String>,
}

impl Refund {
    pub fn has_failed(&self) -> bool {
        self.status == RefundState::Failed
    }

    pub fn amount(&self, order: &Order) -> String {
        money::of_minor(self.amount_minor, &order.currency)
    }

    pub fn state(&self) -> &'static str {
        match self.status {
            RefundState::Owed | RefundState::Requested | RefundState::Pending => "On its way",
            RefundState::Done if self.amount_minor == 0 => "Nothing to pay back",
            RefundState::Done => "Refunded",
            RefundState::Failed => "Did not arrive",
        }
    }

    /// Returns the state in words, as an operator reads it.
    pub fn state_at_desk(&self) -> &'static str {
        match self.status {
            RefundState::Owed => "Waits for its turn",
            RefundState::Requested => "Waits for the payments service",
            RefundState::Pending => "Pending at the bank",
            RefundState::Done | RefundState::Failed => self.state(),
        }
    }

    /// Returns the style class for the colour of the state.
    pub fn tone(&self) -> &'static str {
        match self.status {
            RefundState::Owed | RefundState::Requested | RefundState::Pending => "wait",
            RefundState::Done => "good",
            RefundState::Failed => "bad",
        }
    }

    /// Returns what the refund is for.
    pub fn subject(&self, order: &Order) -> String {
        let lines = order.tickets.iter().filter(|line| self.tickets.iter().any(|it| it.ticket_id == line.id));
        let tickets = lines.map(|line| order.ticket_name(line)).collect::<Vec<_>>().join("; ");
        match self.reason {
            RefundReason::Amount | RefundReason::Provider => "A part of the price".into(),
            RefundReason::Resale => format!("Resold: {tickets}"),
            RefundReason::Cancellation => format!("Event cancelled: {tickets}"),
            RefundReason::Operator | RefundReason::Request | RefundReason::Move => tickets,
        }
    }
}

impl Order {
    /// Returns what tells a ticket apart from the order's others.
    pub fn ticket_name(&self, line: &Line) -> String {
        let short = self.shared_event().map(|_| line.short_name()).filter(|name| !name.is_empty());
        short.unwrap_or_else(|| super::in_one_line(&[line.title.clone(), line.seat.place_beside(&line.title)]))
    }

    /// Returns whether every ticket was refunded or is being refunded, by refunds of single tickets.
    pub fn is_all_refunding(&self) -> bool {
        self.is_complete() && self.tickets.iter().all(|line| line.money_back.refund.is_some())
    }

    pub fn has_failed_refund(&self) -> bool {
        self.refunds.iter().any(Refund::has_failed)
    }

    /// Returns the tickets that no refund has taken back or voided.
    pub fn unrefunded_tickets(&self) -> Vec<&Line> {
        self.tickets.iter().filter(|line| line.money_back.refund.is_none()).collect()
    }

    /// Returns the tickets for which the buyer can request a refund. A change of the show overrules an earlier refusal.
    pub fn requestable_tickets(&self) -> Vec<&Line> {
        let is_refused = |line: &Line| {
            self.refund_request.as_ref().is_some_and(|request| match request.refused_ticket_ids.as_slice() {
                [] => request.is_refused(),
                rejected => rejected.contains(&line.id) && !line.changed_after_sale,
            })
        };
        let is_gone = |line: &Line| matches!(line.money_back.custody.as_deref(), Some("transferred" | "resold"));
        self.unrefunded_tickets().into_iter().filter(|line| !is_refused(line) && !is_gone(line)).collect()
    }

    /// Returns whether a ticket has changed since its sale. Its buyer may then ask for a refund after the deadline.
    pub fn has_changed_ticket(&self) -> bool {
        self.tickets.iter().any(|line| line.changed_after_sale)
    }

    /// Returns the names of the tickets in the open request, unless it is for the whole order.
    pub fn requested_names(&self) -> Option<String> {
        self.names_of(&self.open_request()?.open_ticket_ids)
    }

    /// Returns the names of the refused tickets, unless they are the whole order.
    pub fn refused_names(&self) -> Option<String> {
        self.names_of(&self.refused_request()?.refused_ticket_ids)
    }

    fn names_of(&self, ids: &[String]) -> Option<String> {
        let lines = self.tickets.iter().filter(|line| ids.contains(&line.id));
        let names: Vec<String> = lines.map(|line| self.ticket_name(line)).collect();
        (!names.is_empty() && names.len() < self.tickets.len()).then(|| names.join("; "))
    }

    /// Returns what is left of these tickets' prices.
    pub fn refundable(&self, lines: &[&Line]) -> String {
        let left = |line: &&Line| line.money_back.refundable.as_ref().unwrap_or(&line.price).minor(&self.currency);
        money::of_minor(lines.iter().filter_map(left).sum(), &self.currency)
    }

    pub fn refundable_of(&self, line: &Line) -> String {
        self.refundable(&[line])
    }

    /// Returns the part of the total that can still be refunded.
    pub fn refundable_total(&self) -> String {
        self.refundable(&self.tickets.iter().collect::<Vec<_>>())
    }
}
