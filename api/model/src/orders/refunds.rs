//! The refunds of an order, and their wording.

use holdfast_events::wire::refunds::{IssueMethod, RefundChannel, RefundHold, RefundReason, RefundState};
use holdfast_events::wire::time::Rfc3339;
use holdfast_language::t;
use holdfast_ledger::entities::awaits_decision;
use holdfast_ledger::id::TicketId;

use crate::amounts::of_minor;
use crate::labels::in_one_line;
use crate::orders::{LineView, OrderView};
use crate::refunds::{RefundRequestView, RefundView};
use crate::times::ms;

impl RefundRequestView<'_> {
    pub fn is_open(&self) -> bool {
        self.answer.is_none()
    }

    pub fn is_refused(&self) -> bool {
        self.answer.as_deref() == Some("refused")
    }
}

impl RefundView {
    pub fn has_failed(&self) -> bool {
        self.status == RefundState::Failed
    }

    /// Returns whether an operator has to decide if the buyer gets the money at all.
    pub fn is_undecided(&self) -> bool {
        self.failure.as_deref().is_some_and(awaits_decision)
    }

    pub fn can_be_withdrawn(&self) -> bool {
        matches!(self.status, RefundState::Owed | RefundState::Failed)
    }

    pub fn amount(&self, order: &OrderView<'_>) -> String {
        of_minor(self.withdrawn.as_ref().map_or(self.amount_minor, |it| it.amount_minor), order.currency)
    }

    pub fn state(&self) -> &'static str {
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

    /// Returns the state in words, as an operator reads it.
    pub fn state_at_desk(&self) -> &'static str {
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

    /// Returns the style class for the colour of the state.
    pub fn tone(&self) -> &'static str {
        match self.status {
            RefundState::Owed | RefundState::Requested | RefundState::Pending => "wait",
            RefundState::Done if self.withdrawn.is_some() || self.unpaid || self.undoes_import => "off",
            RefundState::Done => "good",
            RefundState::Failed => "bad",
        }
    }

    /// Returns what the refund is for.
    pub fn subject(&self, order: &OrderView<'_>) -> String {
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

impl<'a> OrderView<'a> {
    /// Returns what tells a ticket apart from the order's others.
    pub fn ticket_name(&self, line: &LineView<'a>) -> String {
        if let Some(short) = self.shared_event().map(|_| line.short_name()).filter(|name| !name.is_empty()) {
            return short;
        }
        let has_dates = self.season.is_some() || !self.dates().is_empty();
        let date = line.seat.starts().filter(|_| has_dates).map(|starts| starts.local).unwrap_or_default();
        let holder = line.holder_name.as_deref().unwrap_or_default().into();
        let parts = [holder, line.title.to_string(), line.seat.place_beside(&line.title), date];
        in_one_line(&parts)
    }

    /// Returns whether every ticket was refunded or is being refunded, by refunds of single tickets.
    pub fn is_all_refunding(&self) -> bool {
        self.is_complete() && self.tickets.iter().all(|line| line.refund.is_some())
    }

    pub fn has_failed_refund(&self) -> bool {
        self.refunds.iter().any(RefundView::has_failed)
    }

    /// Returns the refunds without those that undo an import or a confirmation, which buyers do not read as refunds.
    pub fn money_refunds(&self) -> Vec<&RefundView> {
        self.refunds.iter().filter(|refund| !(refund.undoes_import || refund.unpaid && self.is_voided())).collect()
    }

    /// Returns the names of the tickets whose import was undone, if there are any.
    pub fn undone_names(&self) -> Option<String> {
        let undone = self.refunds.iter().filter(|refund| refund.undoes_import);
        Some(undone.map(|refund| refund.subject(self)).collect::<Vec<_>>().join("; ")).filter(|names| !names.is_empty())
    }

    /// Returns whether a refund was withdrawn, awaits a decision, or has ended an unpaid invoice or an import.
    pub fn has_unpromised_refund(&self) -> bool {
        self.refunds.iter().any(|it| it.withdrawn.is_some() || it.is_undecided() || it.unpaid || it.undoes_import)
    }

    /// Tells the buyer when to expect the refunds that are in progress.
    pub fn refund_outlook(&self) -> &'static str {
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

    pub fn is_on_invoice(&self) -> bool {
        self.method == Some(IssueMethod::Invoice)
    }

    /// Returns whether an operator or the box office has paid a refund in another way than to a card.
    pub fn has_manual_refund(&self) -> bool {
        self.refunds.iter().any(|refund| matches!(refund.channel, RefundChannel::Manual | RefundChannel::BoxOffice))
    }

    /// Returns the tickets that no refund has taken back or voided.
    pub fn unrefunded_tickets(&self) -> Vec<&LineView<'a>> {
        self.tickets.iter().filter(|line| line.refund.is_none()).collect()
    }

    pub fn has_valid_tickets(&self) -> bool {
        self.is_complete() && !self.unrefunded_tickets().is_empty() && !self.is_for_cancelled_shows()
    }

    /// Returns the tickets for which the buyer can request a refund. A change of the show overrules an earlier refusal.
    pub fn requestable_tickets(&self) -> Vec<&LineView<'a>> {
        let is_refused = |line: &LineView<'a>| {
            self.refund_request.as_ref().is_some_and(|request| match request.refused_ticket_ids.as_slice() {
                [] => request.is_refused(),
                rejected => {
                    let is_entitled = line.changed_after_sale && line.sent_at.is_none();
                    let has_ended = line.refused_until.is_some_and(|end| ms(end) <= ms(self.server_time));
                    rejected.contains(&line.id) && !is_entitled && !has_ended
                }
            })
        };
        let is_gone = |line: &LineView<'a>| matches!(line.custody.as_deref(), Some("transferred" | "resold"));
        let is_past = |line: &LineView<'a>| self.season.is_some() && line.seat.starts_ms() < Some(ms(self.server_time));
        self.unrefunded_tickets()
            .into_iter()
            .filter(|line| !is_refused(line) && !is_gone(line) && !is_past(line))
            .collect()
    }

    /// Returns the next time at which a refusal ends.
    pub fn next_refusal_end(&self) -> Option<Rfc3339> {
        let ends = self.unrefunded_tickets().into_iter().filter_map(|line| line.refused_until);
        ends.filter(|end| ms(*end) > ms(self.server_time)).min_by_key(|end| ms(*end))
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

    pub fn names_of(&self, ids: &[TicketId]) -> Option<String> {
        let lines = self.tickets.iter().filter(|line| ids.contains(&line.id));
        let names: Vec<String> = lines.map(|line| self.ticket_name(line)).collect();
        (!names.is_empty() && names.len() < self.tickets.len()).then(|| names.join("; "))
    }

    /// Returns what is left of these tickets' prices.
    pub fn refundable(&self, lines: &[&LineView<'a>]) -> String {
        let left = |line: &&LineView<'a>| line.refundable.as_ref().unwrap_or(&line.price).minor(self.currency);
        of_minor(lines.iter().filter_map(left).sum(), self.currency)
    }

    pub fn refundable_of(&self, line: &LineView<'a>) -> String {
        self.refundable(&[line])
    }

    /// Returns the part of the total that can still be refunded.
    pub fn refundable_total(&self) -> String {
        self.refundable(&self.tickets.iter().collect::<Vec<_>>())
    }
}
