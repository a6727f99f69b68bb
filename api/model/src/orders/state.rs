//! The state of an order, and its wording.

use std::collections::BTreeMap;

use holdfast_events::order_number::order_number;
use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::{IssueMethod, RefundState};
use holdfast_events::wire::types::{CancelReason, OrderStatus};
use holdfast_language::t;

use super::lines::{Counted, row_label, when_of};
use crate::amounts::{money, of_minor};
use crate::labels::in_one_line;
use crate::orders::{LineView, OrderView};
use crate::payments::PaymentView;
use crate::refunds::RefundRequestView;
use crate::seat::SeatView;
use crate::times::{VenueTime, countdown, ms};

/// The usual maximum duration of an authorisation, in seconds.
const AUTHORISATION_USUAL_S: u64 = 30;

impl<'a> OrderView<'a> {
    /// Returns the short number, for the telephone.
    pub fn number(&self) -> String {
        order_number(&self.id.to_string())
    }

    pub fn total(&self) -> String {
        money(self.total, self.currency)
    }

    /// Returns whether its total is 0, so that it has no payment.
    pub fn is_free(&self) -> bool {
        self.total.minor(self.currency) == Some(0)
    }

    /// Returns the refunded sum, if there is one. The undoing of an import or of a confirmation is no refund.
    pub fn refunded(&self) -> Option<String> {
        let undone = self.refunds.iter().filter(|refund| refund.undoes_import || refund.unpaid && self.is_voided());
        let undone = undone.map(|refund| refund.amount_minor);
        let minor = self.refunded.as_ref()?.minor(self.currency)?.saturating_sub(undone.sum());
        (minor > 0).then(|| of_minor(minor, self.currency))
    }

    /// Returns the buyer's refund request, if it is undecided.
    pub fn open_request(&self) -> Option<&RefundRequestView<'a>> {
        self.refund_request.as_ref().filter(|request| request.is_open())
    }

    /// Returns the buyer's refund request, if it was refused.
    pub fn refused_request(&self) -> Option<&RefundRequestView<'a>> {
        self.refund_request.as_ref().filter(|request| request.is_refused())
    }

    /// Returns the state of the buyer's refund request, for lists. `None` if the order's own state is enough.
    pub fn request_label(&self) -> Option<&'static str> {
        let request = self.refund_request.as_ref().filter(|_| self.is_complete())?;
        match request.answer.as_deref() {
            None => Some(t!("order-refund-asked-for")),
            Some("granted") => Some(t!("refund-granted")),
            Some(_) => None,
        }
    }

    /// Returns the part of the total that was not refunded.
    pub fn left(&self) -> String {
        let minor = |amount: &Price| amount.minor(self.currency).unwrap_or_default();
        of_minor(minor(&self.total).saturating_sub(self.refunded.as_ref().map_or(0, minor)), self.currency)
    }

    pub fn currency_lower(&self) -> String {
        self.currency.code().to_ascii_lowercase()
    }

    pub fn line_price(&self, line: &LineView<'a>) -> String {
        money(line.price, self.currency)
    }

    /// `2 tickets · 1 add-on`
    pub fn counted(&self) -> String {
        Counted::of(self.tickets.iter().map(|line| &line.seat)).label()
    }

    /// `Hamlet · 2 tickets`, or the title of the only ticket.
    pub fn title(&self) -> String {
        if let Some(season) = &self.season {
            return season.title();
        }
        let [first, rest @ ..] = self.tickets.as_slice() else { return t!("order").into() };
        let count = self.tickets.len();
        match self.shared_event().and_then(|seat| seat.event_name.as_ref()) {
            _ if rest.is_empty() => first.name(),
            Some(event) => in_one_line(&[event.to_string(), self.counted()]),
            None if rest.iter().all(|line| line.title == first.title) => {
                t!("order-event-count-tickets", event = first.title, count)
            }
            None => t!("order-title-and-count-more", title = first.title, count = rest.len()),
        }
    }

    /// Returns the seat of the first of several tickets that are all for one event. Pages name that event once.
    pub fn shared_event(&self) -> Option<&SeatView<'a>> {
        let [first, rest @ ..] = self.tickets.as_slice() else { return None };
        let first = &first.seat;
        let is_alike = |LineView { seat, .. }: &LineView<'a>| {
            (&seat.event_name, &seat.venue, &seat.starts_at) == (&first.event_name, &first.venue, &first.starts_at)
        };
        (first.event_name.is_some() && !rest.is_empty() && rest.iter().all(is_alike)).then_some(first)
    }

    /// Returns the start of its first ticket's show, or the days that its tickets for that show name.
    pub fn when(&self) -> Option<VenueTime> {
        let show = self.tickets.first()?.seat.show_id;
        when_of(&Vec::from_iter(self.tickets.iter().map(|line| &line.seat).filter(|seat| seat.show_id == show)))
    }

    /// Returns whether each ticket is for a seat.
    pub fn has_seats(&self) -> bool {
        self.tickets.iter().all(|line| line.seat.seat.is_some())
    }

    /// Returns the places of all tickets, with the seats of one row together.
    pub fn places(&self) -> String {
        let row = |line: &LineView<'a>| (line.seat.section.clone(), line.seat.row.clone(), line.kind());
        self.tickets.chunk_by(|one, other| row(one) == row(other)).map(row_label).collect::<Vec<_>>().join("; ")
    }

    /// Returns each date with its tickets, if an exchange has given it several dates of a production. A season order
    /// has its period, and then its seats.
    pub fn dates(&self) -> Vec<String> {
        if let Some(season) = &self.season {
            return [self.period()].into_iter().chain(season.seats.iter().map(|seat| seat.label())).collect();
        }
        let mut dates = BTreeMap::<_, Vec<&LineView<'a>>>::new();
        for line in self.tickets.iter().filter(|line| line.category.category_name.is_some()) {
            dates.entry(line.seat.starts_at.map(ms)).or_default().push(line);
        }
        let label = |lines: &Vec<&LineView<'a>>| {
            let starts = lines[0].seat.starts().map(|starts| starts.local).unwrap_or_default();
            let names: Vec<String> = lines.iter().map(|line| line.short_name()).collect();
            in_one_line(&[starts, names.join("; ")])
        };
        if dates.len() > 1 { dates.values().map(label).collect() } else { Vec::new() }
    }

    /// Returns whether its tickets are locked, and no payment is in progress.
    pub fn is_open(&self) -> bool {
        self.status == OrderStatus::Created
    }

    /// Returns whether an authorisation is pending.
    pub fn is_with_bank(&self) -> bool {
        self.status == OrderStatus::AwaitingPayment
    }

    /// Returns whether the order is paid, and its tickets are the buyer's.
    pub fn is_complete(&self) -> bool {
        self.status == OrderStatus::Complete && !self.charged_back
    }

    pub fn is_refunded(&self) -> bool {
        self.status == OrderStatus::Refunded || self.charged_back
    }

    /// Returns whether the shows of all its tickets are cancelled.
    pub fn is_for_cancelled_shows(&self) -> bool {
        self.tickets.iter().all(|line| line.show_cancelled)
    }

    /// Returns whether a declined payment ended it.
    pub fn is_declined(&self) -> bool {
        self.reason == Some(CancelReason::PaymentFailed)
    }

    /// Returns whether the lock is live, and its buyer is still at the checkout.
    pub fn is_payable(&self) -> bool {
        self.is_open() && self.expires_in_seconds > 0 && self.bank_transfer.is_none()
    }

    /// Returns whether the lock has expired, even if the ledger has not reclaimed it yet.
    pub fn is_over(&self) -> bool {
        self.is_open() && self.expires_in_seconds == 0 || self.reason == Some(CancelReason::Expired)
    }

    /// Returns the seconds until a pending authorisation is treated as late.
    pub fn bank_has_s(&self, payment: Option<&PaymentView<'_>>) -> u64 {
        // Buyers take their time over a 3-D Secure challenge.
        let Some(payment) = payment.filter(|payment| payment.next_action.is_none()) else {
            return AUTHORISATION_USUAL_S;
        };
        let age_ms = ms(self.server_time).saturating_sub(ms(payment.created_at));
        AUTHORISATION_USUAL_S.saturating_sub(age_ms / 1_000)
    }

    pub fn countdown(&self) -> String {
        countdown(self.expires_in_seconds)
    }

    /// Returns the state in words, as its buyer reads it.
    pub fn state(&self) -> &'static str {
        match self.status {
            _ if self.charged_back => t!("order-refunded-by-the-bank"),
            _ if self.is_voided() => t!("ended"),
            _ if self.awaits_transfer() => t!("bank-waiting"),
            _ if self.refunds.iter().any(|refund| refund.unpaid) => t!("not-paid"),
            OrderStatus::Refunded if self.refunds.iter().any(|refund| refund.undoes_import) => t!("ended"),
            OrderStatus::Refunded
                if self.refunded.is_none() && self.refunds.iter().any(|it| it.withdrawn.is_some()) =>
            {
                t!("ended")
            }
            OrderStatus::Complete if self.awaits_capture => t!("order-payment-not-collected-yet"),
            OrderStatus::Created if self.expires_in_seconds == 0 => t!("ran-out"),
            OrderStatus::Created => t!("order-waiting-for-payment"),
            OrderStatus::AwaitingPayment => t!("order-waiting-for-the-bank"),
            OrderStatus::Complete if self.refunded().is_some() => t!("partly-refunded"),
            OrderStatus::Complete if self.is_free() => t!("confirmed"),
            OrderStatus::Complete if self.method == Some(IssueMethod::Invoice) => t!("on-invoice"),
            OrderStatus::Complete => t!("paid"),
            OrderStatus::Refunded => t!("refunded"),
            OrderStatus::Cancelled => match self.reason {
                Some(CancelReason::Buyer) => t!("order-cancelled-by-you"),
                Some(CancelReason::Expired) => t!("ran-out"),
                Some(CancelReason::PaymentFailed) => t!("payment-declined"),
                Some(CancelReason::Withdrawn) if self.is_for_cancelled_shows() => t!("order-this-event-is-cancelled"),
                Some(CancelReason::Withdrawn) => t!("order-ticket-taken-off-sale"),
                Some(CancelReason::Operator) if self.bank_transfer.is_some() => t!("order-cancelled"),
                Some(CancelReason::Operator) => t!("order-released-by-an-operator"),
                Some(CancelReason::Banned) | None => t!("order-cancelled"),
            },
        }
    }

    /// Returns the state in words, as an operator reads it.
    pub fn state_at_desk(&self) -> &'static str {
        match self.reason {
            _ if self.is_voided() => "Confirmation voided",
            _ if self.is_overdue() => "Overdue",
            _ if self.refunds.iter().any(|refund| refund.status == RefundState::Failed) => "Refund failed",
            Some(CancelReason::Operator) if self.bank_transfer.is_some() => "Released",
            Some(CancelReason::Buyer) if self.hold && self.bank_transfer.is_none() => "Released",
            Some(CancelReason::Buyer) => "Cancelled by the buyer",
            Some(CancelReason::Banned) => "Cancelled by a ban",
            _ => self.state(),
        }
    }

    /// Returns the style class for the colour of [`Self::state_at_desk`].
    pub fn tone_at_desk(&self) -> &'static str {
        if self.refunds.iter().any(|refund| refund.status == RefundState::Failed) { "bad" } else { self.tone() }
    }

    /// Returns the style class for the colour of the state.
    pub fn tone(&self) -> &'static str {
        match self.status {
            OrderStatus::Complete if self.charged_back => "off",
            OrderStatus::Complete if self.awaits_capture => "wait",
            OrderStatus::Complete => "good",
            OrderStatus::Created | OrderStatus::AwaitingPayment if !self.is_over() => "wait",
            OrderStatus::Created | OrderStatus::AwaitingPayment | OrderStatus::Cancelled | OrderStatus::Refunded => {
                "off"
            }
        }
    }

    /// Returns the heading about the order's cancelled shows; `None` if it has none.
    pub fn cancellation_heading(&self) -> Option<String> {
        // A season order lists its dates, each with its state.
        let is_news = self.season.is_none() || self.is_for_cancelled_shows();
        let cancelled = self.tickets.iter().find(|line| line.show_cancelled && is_news)?;
        let others = Vec::from_iter(self.tickets.iter().filter(|line| !line.show_cancelled));
        Some(match (&cancelled.seat.event_name, cancelled.seat.starts()) {
            (name, Some(starts)) if others.iter().any(|line| line.seat.event_name == *name) => {
                t!("order-date-on-cancelled", time = starts.local)
            }
            (Some(name), _) if !others.is_empty() => t!("order-name-is-cancelled", name),
            _ => t!("order-this-event-is-cancelled").into(),
        })
    }

    /// Returns the deadline for a refund after a move, in the venue's time zone; `None` if the payer has none.
    pub fn move_deadline(&self) -> Option<String> {
        let deadline = self.tickets.iter().find_map(|line| Some(line.seat.at_venue(line.refundable_until.as_ref()?)));
        deadline.map(|time| time.text).filter(|_| !self.is_free())
    }
}
