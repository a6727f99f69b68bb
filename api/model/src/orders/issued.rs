//! What an order has because of the box office: its method, its buyer's name, and money that staff have to repay.

use holdfast_events::wire::refunds::{IssueMethod, RefundChannel, RefundState};
use holdfast_language::t;

use crate::amounts::of_minor;
use crate::orders::OrderView;

pub fn method_label(method: IssueMethod) -> &'static str {
    match method {
        IssueMethod::Complimentary => t!("complimentary"),
        IssueMethod::Cash => t!("cash"),
        IssueMethod::Terminal => t!("card-terminal"),
        IssueMethod::Invoice => t!("invoice"),
        IssueMethod::External => t!("paid-to-the-organiser"),
    }
}

impl OrderView<'_> {
    /// Returns whether it is a hold or a bank transfer that staff have not confirmed.
    pub fn is_unconfirmed(&self) -> bool {
        (self.hold || self.bank_transfer.is_some()) && self.method.is_none()
    }

    /// Returns how it was paid.
    pub fn paid_by(&self) -> &'static str {
        if self.bank_transfer.is_some() && matches!(self.method, None | Some(IssueMethod::External)) {
            return t!("bank-transfer");
        }
        if self.is_unconfirmed() {
            return "Not confirmed";
        }
        if self.imported {
            return "Imported";
        }
        self.method.map_or(if self.is_free() { t!("free") } else { t!("card-online") }, method_label)
    }

    /// Returns its buyer for staff: the name, or else the address.
    pub fn buyer(&self) -> &str {
        self.name.as_deref().or(self.email.as_deref()).unwrap_or(t!("no-name"))
    }

    /// Returns what the box office has to repay, in minor units. That includes transferred money that has bought nothing.
    pub fn due_minor(&self) -> u64 {
        let due =
            self.refunds.iter().filter(|it| (it.status, it.channel) == (RefundState::Owed, RefundChannel::BoxOffice));
        let transferred = self.bank_transfer.as_ref().and_then(|it| it.repayment_due?.minor(self.currency));
        due.map(|refund| refund.amount_minor).chain(transferred).sum()
    }

    /// Formats what the box office has to repay, if it has to.
    pub fn due(&self) -> Option<String> {
        Some(self.due_minor()).filter(|minor| *minor > 0).map(|minor| of_minor(minor, self.currency))
    }
}
