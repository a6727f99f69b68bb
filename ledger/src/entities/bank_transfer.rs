//! Orders that their buyer pays by a transfer to the organiser's bank account. Since version 11 of the cluster.
//!
//! The ledger cannot see that account. Such an order is a lock with a later deadline, and staff say when its money has
//! arrived.

use serde::{Deserialize, Serialize};

use super::order::Order;
use crate::id::UserId;
use crate::storage::tagged::NoFields;

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;
/// The time between `pay_by_ms` and the end of the lock, for the banks and for staff.
const GRACE_MS: u64 = 3 * DAY_MS;

/// The account to which an organiser's buyers transfer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankAccount {
    pub holder: String,
    /// In capitals, without spaces.
    pub iban: String,
    /// A line such as the bank's name and BIC. May be empty.
    pub note: String,
}

/// Whether an organiser takes bank transfers. Erased with their account.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankAccess {
    /// An operator has allowed it.
    pub is_permitted: bool,
    pub account: Option<BankAccount>,
    pub tagged: NoFields,
}

impl BankAccess {
    /// Returns the account, if buyers may be asked to pay to it.
    pub fn open_account(&self) -> Option<&BankAccount> {
        self.account.as_ref().filter(|_| self.is_permitted)
    }
}

/// The terms on which a show offers bank transfers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankTerms {
    pub days_to_pay: u32,
    /// The share of each category that may await a transfer.
    pub percent_max: u32,
}

impl Default for BankTerms {
    fn default() -> BankTerms {
        BankTerms { days_to_pay: 7, percent_max: 25 }
    }
}

impl BankTerms {
    /// Returns the time by which an order of `now_ms` must be paid, so that its lock ends a day before the show. `None`
    /// if that leaves the buyer less than a day.
    pub(crate) fn pay_by_ms(self, starts_ms: u64, now_ms: u64) -> Option<u64> {
        let latest_ms = starts_ms.checked_sub(DAY_MS + GRACE_MS)?;
        Some(latest_ms.min(now_ms + u64::from(self.days_to_pay) * DAY_MS)).filter(|ms| *ms >= now_ms + DAY_MS)
    }

    /// Returns the share of a number of tickets, rounded up.
    pub(crate) fn share_of(self, tickets: u32) -> u32 {
        (u64::from(tickets) * u64::from(self.percent_max)).div_ceil(100) as u32
    }
}

/// The bank transfer of an order. It stays when the order is sold or ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct BankTransfer {
    pub organiser: UserId,
    pub requested_ms: u64,
    pub pay_by_ms: u64,
    /// The number of addresses to which the payment request was sent.
    pub addresses: u32,
    /// Whether buyer and organiser were reminded of the present `pay_by_ms`.
    pub is_reminded: bool,
    /// The money that has arrived and bought nothing, and that staff have yet to repay. It is not booked.
    pub due_minor: u64,
    /// The sum of such money that they have repaid.
    pub repaid_minor: u64,
}

/// The change of a bank transfer that an event of its order reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BankStep {
    /// The buyer gets the payment request.
    Requested,
    /// Staff have set another `pay_by_ms`.
    Rescheduled,
    /// `pay_by_ms` has passed.
    Overdue,
    /// Staff have recorded money that buys nothing, or corrected its amount.
    MoneyRecorded,
    Repaid,
}

impl BankTransfer {
    /// Returns the end of the lock. The grace shrinks near the show.
    pub(crate) fn deadline_ms(&self, starts_ms: u64) -> u64 {
        (self.pay_by_ms + GRACE_MS).min(starts_ms.saturating_sub(DAY_MS)).max(self.pay_by_ms)
    }

    /// Returns the transfer of a show that was brought forward to `starts_ms`. Its buyer keeps a day, if the show leaves one.
    pub(crate) fn due_before(self, starts_ms: u64, now_ms: u64) -> BankTransfer {
        let latest_ms = starts_ms.saturating_sub(DAY_MS + GRACE_MS).max(now_ms + DAY_MS).min(starts_ms);
        BankTransfer { pay_by_ms: self.pay_by_ms.min(latest_ms), ..self }
    }

    /// Returns what has changed since `before`.
    pub(crate) fn step_since(&self, before: Option<BankTransfer>) -> Option<BankStep> {
        let Some(before) = before.filter(|before| before.addresses == self.addresses) else {
            return Some(BankStep::Requested);
        };
        let steps = [
            (self.pay_by_ms != before.pay_by_ms, BankStep::Rescheduled),
            (self.is_reminded != before.is_reminded, BankStep::Overdue),
            (self.repaid_minor != before.repaid_minor, BankStep::Repaid),
            (self.due_minor != before.due_minor, BankStep::MoneyRecorded),
        ];
        steps.into_iter().find_map(|(has_changed, step)| has_changed.then_some(step))
    }
}

impl Order {
    pub fn bank_transfer(&self) -> Option<BankTransfer> {
        self.tagged.bank_transfer
    }

    /// Returns whether its lock is live, and waits for a bank transfer.
    pub fn awaits_bank_transfer(&self) -> bool {
        self.status.holds_tickets() && self.tagged.bank_transfer.is_some()
    }

    /// Returns the transferred money that has bought nothing, and that staff have yet to repay.
    pub fn bank_money_due(&self) -> u64 {
        self.tagged.bank_transfer.map_or(0, |transfer| transfer.due_minor)
    }
}
