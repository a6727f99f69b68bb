//! The refunds of an order, as the API returns them.

use holdfast_events::wire::refunds::{IssueMethod, RefundChannel, RefundHold, RefundReason, RefundState};
use holdfast_language::t;
use holdfast_ledger::entities::awaits_decision;
use holdfast_ledger::id::TicketId;
use holdfast_model::refunds::RefundView;

use super::order::{Line, Order};
use super::{BankTransferExt, LineExt, OrderExt, RefundRequestExt};
use crate::ui::money;
use crate::ui::when::{Moment, MomentExt};

/// A refund of tickets or of an amount.
pub type Refund = RefundView;

pub trait RefundExt {
    fn has_failed(&self) -> bool;
    /// Returns whether an operator has to decide if the buyer gets the money at all.
    fn is_undecided(&self) -> bool;
    fn can_be_withdrawn(&self) -> bool;
    fn amount(&self, order: &Order) -> String;
    fn state(&self) -> &'static str;
    /// Returns the state in words, as an operator reads it.
    fn state_at_desk(&self) -> &'static str;
    /// Returns the style class for the colour of the state.
    fn tone(&self) -> &'static str;
    /// Returns what the refund is for.
    fn subject(&self, order: &Order) -> String;
}

impl RefundExt for Refund {
    fn has_failed(&self) -> bool {
        self.status == RefundState::Failed
    }

    fn is_undecided(&self) -> bool {
        self.failure.as_deref().is_some_and(awaits_decision)
    }

    fn can_be_withdrawn(&self) -> bool {
        matches!(self.status, RefundState::Owed | RefundState::Failed)
    }

    fn amount(&self, order: &Order) -> String {
        money::of_minor(self.withdrawn.as_ref().map_or(self.amount_minor, |it| it.amount_minor), order.currency.code())
    }

    fn state(&self) -> &'static str {
        match self.status {
            _ if self.withdrawn.is_some() || self.undoes_import => t!("withdrawn"),
            _ if self.unpaid => t!("invoice-cancelled"),
            _ if self.is_undecided() => t!("under-review"),
            _ if self.waits_for == Some(RefundHold::Dispute) => t!("order-waits-for-the-dispute"),
            _ if self.waits_for == Some(RefundHold::Balance) => t!("order-delayed-by-the-shop"),
            RefundState::Owed if self.channel == RefundChannel::BoxOffice => t!("order-owed-by-box-office"),
            RefundState::Owed | RefundState::Requested | RefundState::Pending => t!("order-on-its-way"),
            RefundState::Done if self.amount_minor == 0 => t!("order-nothing-to-pay-back"),
            RefundState::Done if self.channel == RefundChannel::BoxOffice => t!("order-repaid-by-box-office"),
            RefundState::Done if self.channel == RefundChannel::Manual => t!("order-paid-in-another-way"),
            RefundState::Done if self.channel == RefundChannel::Dispute => t!("order-returned-by-the-bank"),
            RefundState::Done => t!("refunded"),
            RefundState::Failed => t!("order-did-not-arrive"),
        }
    }

    fn state_at_desk(&self) -> &'static str {
        match self.status {
            _ if self.undoes_import => "Import undone",
            RefundState::Owed if self.waits_for == Some(RefundHold::Cover) => {
                "Waits for the seller’s balance, or for an operator’s approval"
            }
            RefundState::Owed if self.channel == RefundChannel::BoxOffice || self.waits_for.is_some() => self.state(),
            RefundState::Pending if self.waits_for.is_some() => "Waits for your balance at Stripe",
            RefundState::Owed => "Waits for its turn",
            RefundState::Requested => "Waits for the payments service",
            RefundState::Pending => "Pending at the bank",
            RefundState::Done | RefundState::Failed => self.state(),
        }
    }

    fn tone(&self) -> &'static str {
        match self.status {
            RefundState::Owed | RefundState::Requested | RefundState::Pending => "wait",
            RefundState::Done if self.withdrawn.is_some() || self.unpaid || self.undoes_import => "off",
            RefundState::Done => "good",
            RefundState::Failed => "bad",
        }
    }

    fn subject(&self, order: &Order) -> String {
        let lines = order.tickets.iter().filter(|line| self.tickets.iter().any(|it| it.ticket_id == line.id));
        let tickets = lines.map(|line| order.ticket_name(line)).collect::<Vec<_>>().join("; ");
        match self.reason {
            RefundReason::Provider if self.amount(order) == order.total() => t!("order-the-whole-order").into(),
            RefundReason::Amount | RefundReason::Provider => t!("order-part-price").into(),
            RefundReason::Resale => t!("resold-tickets", tickets),
            RefundReason::Cancellation => t!("order-event-cancelled-tickets", tickets),
            RefundReason::Operator | RefundReason::Request | RefundReason::Move => tickets,
        }
    }
}

pub trait OrderRefundsExt {
    /// Returns what tells a ticket apart from the order's others.
    fn ticket_name(&self, line: &Line) -> String;
    /// Returns whether every ticket was refunded or is being refunded, by refunds of single tickets.
    fn is_all_refunding(&self) -> bool;
    fn has_failed_refund(&self) -> bool;
    /// Returns the refunds without those that undo an import or a confirmation, which buyers do not read as refunds.
    fn money_refunds(&self) -> Vec<&Refund>;
    /// Returns the names of the tickets whose import was undone, if there are any.
    fn undone_names(&self) -> Option<String>;
    /// Returns whether a refund was withdrawn, awaits a decision, or has ended an unpaid invoice or an import.
    fn has_unpromised_refund(&self) -> bool;
    /// Tells the buyer when to expect the refunds that are in progress.
    fn refund_outlook(&self) -> &'static str;
    fn is_on_invoice(&self) -> bool;
    /// Returns whether an operator or the box office has paid a refund in another way than to a card.
    fn has_manual_refund(&self) -> bool;
    /// Returns the tickets that no refund has taken back or voided.
    fn unrefunded_tickets(&self) -> Vec<&Line>;
    fn has_valid_tickets(&self) -> bool;
    /// Returns the tickets for which the buyer can request a refund. A change of the show overrules an earlier refusal.
    fn requestable_tickets(&self) -> Vec<&Line>;
    /// Returns the next time at which a refusal ends.
    fn next_refusal_end(&self) -> Option<Moment>;
    /// Returns whether a ticket has changed since its sale. Its buyer may then ask for a refund after the deadline.
    fn has_changed_ticket(&self) -> bool;
    /// Returns the names of the tickets in the open request, unless it is for the whole order.
    fn requested_names(&self) -> Option<String>;
    /// Returns the names of the refused tickets, unless they are the whole order.
    fn refused_names(&self) -> Option<String>;
    fn names_of(&self, ids: &[TicketId]) -> Option<String>;
    /// Returns what is left of these tickets' prices.
    fn refundable(&self, lines: &[&Line]) -> String;
    fn refundable_of(&self, line: &Line) -> String;
    /// Returns the part of the total that can still be refunded.
    fn refundable_total(&self) -> String;
}

impl OrderRefundsExt for Order {
    fn ticket_name(&self, line: &Line) -> String {
        let short = self.shared_event().map(|_| line.short_name()).filter(|name| !name.is_empty());
        let date =
            line.seat.starts().filter(|_| !self.dates().is_empty()).map(|starts| starts.local).unwrap_or_default();
        let holder = line.holder_name.as_deref().unwrap_or_default().into();
        let parts = [holder, line.title.to_string(), line.seat.place_beside(&line.title), date];
        short.unwrap_or_else(|| holdfast_model::labels::in_one_line(&parts))
    }

    fn is_all_refunding(&self) -> bool {
        self.is_complete() && self.tickets.iter().all(|line| line.refund.is_some())
    }

    fn has_failed_refund(&self) -> bool {
        self.refunds.iter().any(Refund::has_failed)
    }

    fn money_refunds(&self) -> Vec<&Refund> {
        self.refunds.iter().filter(|refund| !(refund.undoes_import || refund.unpaid && self.is_voided())).collect()
    }

    fn undone_names(&self) -> Option<String> {
        let undone = self.refunds.iter().filter(|refund| refund.undoes_import);
        Some(undone.map(|refund| refund.subject(self)).collect::<Vec<_>>().join("; ")).filter(|names| !names.is_empty())
    }

    fn has_unpromised_refund(&self) -> bool {
        self.refunds.iter().any(|it| it.withdrawn.is_some() || it.is_undecided() || it.unpaid || it.undoes_import)
    }

    fn refund_outlook(&self) -> &'static str {
        match self.refunds.iter().find_map(|refund| refund.waits_for) {
            Some(RefundHold::Dispute) => t!("order-waits-until-bank-decided"),
            Some(RefundHold::Balance) => t!("order-delayed-on-side-not"),
            Some(RefundHold::Cover) => t!("order-refund-waits-for-seller"),
            None if self.bank_transfer.is_some() && !self.is_on_invoice() => t!("bank-refund-outlook"),
            None if self.is_on_invoice() => t!("order-if-paid-invoice-please"),
            None if self.method.is_some() => {
                t!("order-bought-at-box-office")
            }
            None => t!("order-may-take-bank-few"),
        }
    }

    fn is_on_invoice(&self) -> bool {
        self.method == Some(IssueMethod::Invoice)
    }

    fn has_manual_refund(&self) -> bool {
        self.refunds.iter().any(|refund| matches!(refund.channel, RefundChannel::Manual | RefundChannel::BoxOffice))
    }

    fn unrefunded_tickets(&self) -> Vec<&Line> {
        self.tickets.iter().filter(|line| line.refund.is_none()).collect()
    }

    fn has_valid_tickets(&self) -> bool {
        self.is_complete() && !self.unrefunded_tickets().is_empty() && !self.is_for_cancelled_shows()
    }

    fn requestable_tickets(&self) -> Vec<&Line> {
        let is_refused = |line: &Line| {
            self.refund_request.as_ref().is_some_and(|request| match request.refused_ticket_ids.as_slice() {
                [] => request.is_refused(),
                rejected => {
                    let is_entitled = line.changed_after_sale && line.sent_at.is_none();
                    let has_ended = line.refused_until.is_some_and(|end| end.ms() <= self.server_time.ms());
                    rejected.contains(&line.id) && !is_entitled && !has_ended
                }
            })
        };
        let is_gone = |line: &Line| matches!(line.custody.as_deref(), Some("transferred" | "resold"));
        self.unrefunded_tickets().into_iter().filter(|line| !is_refused(line) && !is_gone(line)).collect()
    }

    fn next_refusal_end(&self) -> Option<Moment> {
        let ends = self.unrefunded_tickets().into_iter().filter_map(|line| line.refused_until);
        ends.filter(|end| end.ms() > self.server_time.ms()).min_by_key(Moment::ms)
    }

    fn has_changed_ticket(&self) -> bool {
        self.tickets.iter().any(|line| line.changed_after_sale)
    }

    fn requested_names(&self) -> Option<String> {
        self.names_of(&self.open_request()?.open_ticket_ids)
    }

    fn refused_names(&self) -> Option<String> {
        self.names_of(&self.refused_request()?.refused_ticket_ids)
    }

    fn names_of(&self, ids: &[TicketId]) -> Option<String> {
        let lines = self.tickets.iter().filter(|line| ids.contains(&line.id));
        let names: Vec<String> = lines.map(|line| self.ticket_name(line)).collect();
        (!names.is_empty() && names.len() < self.tickets.len()).then(|| names.join("; "))
    }

    fn refundable(&self, lines: &[&Line]) -> String {
        let left = |line: &&Line| line.refundable.as_ref().unwrap_or(&line.price).minor(self.currency);
        money::of_minor(lines.iter().filter_map(left).sum(), self.currency.code())
    }

    fn refundable_of(&self, line: &Line) -> String {
        self.refundable(&[line])
    }

    fn refundable_total(&self) -> String {
        self.refundable(&self.tickets.iter().collect::<Vec<_>>())
    }
}
