//! What an order has because it is paid by bank transfer. The shop cannot see whether its buyer has sent the money.

use holdfast_events::bank_reference::in_groups;
use holdfast_events::wire::types::OrderStatus;
use holdfast_language::t;
use holdfast_model::times::VenueTime;

use super::{Order, OrderExt};
use crate::ui::money::AmountExt;
use crate::ui::when::{Moment, MomentExt};

pub trait BankTransferExt {
    /// Returns whether its lock is live, and waits for a bank transfer.
    fn awaits_transfer(&self) -> bool;
    /// Returns whether it waits, and its buyer has an account to pay to.
    fn asks_for_transfer(&self) -> bool;
    fn is_overdue(&self) -> bool;
    /// Returns whether its bank transfer has bought nothing: its lock has ended, or its confirmation is void.
    fn has_ended_transfer(&self) -> bool;
    /// Returns whether staff have taken back their confirmation of its bank transfer.
    fn is_voided(&self) -> bool;
    /// Returns the time by which the buyer is asked to pay, while it waits.
    fn pay_by(&self) -> Option<VenueTime>;
    /// Returns the reference as it is printed. Empty without a bank transfer.
    fn reference(&self) -> String;
    /// Formats the transferred money that has bought nothing, and that staff have returned.
    fn repaid(&self) -> Option<String>;
    /// Returns what the buyer of an ended bank transfer reads about their money.
    fn ended_transfer_notes(&self) -> Vec<String>;
    /// Returns a time in the zone of its first ticket's venue.
    fn at_venue(&self, moment: &Moment) -> VenueTime;
}

impl BankTransferExt for Order {
    fn awaits_transfer(&self) -> bool {
        self.bank_transfer.is_some() && self.is_open() && self.expires_in_seconds > 0
    }

    fn asks_for_transfer(&self) -> bool {
        self.awaits_transfer() && self.bank_transfer.as_ref().is_some_and(|transfer| transfer.account.is_some())
    }

    fn is_overdue(&self) -> bool {
        self.awaits_transfer() && self.bank_transfer.as_ref().is_some_and(|it| it.pay_by.ms() <= self.server_time.ms())
    }

    fn has_ended_transfer(&self) -> bool {
        self.bank_transfer.is_some() && (self.status == OrderStatus::Cancelled || self.is_over() || self.is_voided())
    }

    fn is_voided(&self) -> bool {
        self.bank_transfer.is_some() && self.refunds.iter().any(|refund| refund.unpaid)
    }

    fn pay_by(&self) -> Option<VenueTime> {
        Some(self.at_venue(&self.bank_transfer.as_ref().filter(|_| self.awaits_transfer())?.pay_by))
    }

    fn reference(&self) -> String {
        self.bank_transfer.as_ref().map(|transfer| in_groups(&transfer.reference)).unwrap_or_default()
    }

    fn repaid(&self) -> Option<String> {
        Some(self.bank_transfer.as_ref()?.repaid?.shown(self.currency.code()))
    }

    fn ended_transfer_notes(&self) -> Vec<String> {
        let due = self.bank_transfer.as_ref().and_then(|transfer| transfer.repayment_due);
        let end = if self.is_voided() { t!("bank-voided") } else { t!("bank-ended") };
        let advice = if self.is_over() && due.is_none() { t!("bank-do-not-pay-late") } else { t!("bank-do-not-pay") };
        let due = due.map(|due| t!("bank-money-due", amount = due.shown(self.currency.code())));
        let repaid = self.repaid().map(|amount| t!("bank-money-repaid", amount));
        [format!("{end} {advice}")].into_iter().chain(due).chain(repaid).collect()
    }

    fn at_venue(&self, moment: &Moment) -> VenueTime {
        self.tickets.first().map_or_else(|| moment.at_venue(None), |line| line.seat.at_venue(moment))
    }
}
