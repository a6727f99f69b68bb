//! What an order has because it is paid by bank transfer. The shop cannot see whether its buyer has sent the money.

use holdfast_events::bank_reference::in_groups;
use holdfast_events::wire::time::Rfc3339;
use holdfast_events::wire::types::OrderStatus;
use holdfast_language::t;

use crate::amounts::money;
use crate::orders::OrderView;
use crate::times::{VenueTime, ms};

impl OrderView<'_> {
    /// Returns whether its lock is live, and waits for a bank transfer.
    pub fn awaits_transfer(&self) -> bool {
        self.bank_transfer.is_some() && self.is_open() && self.expires_in_seconds > 0
    }

    /// Returns whether it waits, and its buyer has an account to pay to.
    pub fn asks_for_transfer(&self) -> bool {
        self.awaits_transfer() && self.bank_transfer.as_ref().is_some_and(|transfer| transfer.account.is_some())
    }

    pub fn is_overdue(&self) -> bool {
        self.awaits_transfer() && self.bank_transfer.as_ref().is_some_and(|it| ms(it.pay_by) <= ms(self.server_time))
    }

    /// Returns whether its bank transfer has bought nothing: its lock has ended, or its confirmation is void.
    pub fn has_ended_transfer(&self) -> bool {
        self.bank_transfer.is_some() && (self.status == OrderStatus::Cancelled || self.is_over() || self.is_voided())
    }

    /// Returns whether staff have taken back their confirmation of its bank transfer.
    pub fn is_voided(&self) -> bool {
        self.bank_transfer.is_some() && self.refunds.iter().any(|refund| refund.unpaid)
    }

    /// Returns the time by which the buyer is asked to pay, while it waits.
    pub fn pay_by(&self) -> Option<VenueTime> {
        Some(self.at_venue(&self.bank_transfer.as_ref().filter(|_| self.awaits_transfer())?.pay_by))
    }

    /// Returns the reference as it is printed. Empty without a bank transfer.
    pub fn reference(&self) -> String {
        self.bank_transfer.as_ref().map(|transfer| in_groups(&transfer.reference)).unwrap_or_default()
    }

    /// Formats the transferred money that has bought nothing, and that staff have returned.
    pub fn repaid(&self) -> Option<String> {
        Some(money(self.bank_transfer.as_ref()?.repaid?, self.currency))
    }

    /// Returns what the buyer of an ended bank transfer reads about their money.
    pub fn ended_transfer_notes(&self) -> Vec<String> {
        let due = self.bank_transfer.as_ref().and_then(|transfer| transfer.repayment_due);
        let end = if self.is_voided() { t!("bank-voided") } else { t!("bank-ended") };
        let advice = if self.is_over() && due.is_none() { t!("bank-do-not-pay-late") } else { t!("bank-do-not-pay") };
        let due = due.map(|due| t!("bank-money-due", amount = money(due, self.currency)));
        let repaid = self.repaid().map(|amount| t!("bank-money-repaid", amount));
        [format!("{end} {advice}")].into_iter().chain(due).chain(repaid).collect()
    }

    /// Returns a time in the zone of its first ticket's venue.
    pub fn at_venue(&self, moment: &Rfc3339) -> VenueTime {
        self.tickets.first().map_or_else(|| VenueTime::of(moment, None), |line| line.seat.at_venue(moment))
    }
}
