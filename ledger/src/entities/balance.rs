//! What the shop owes its sellers. Since version 8 of the cluster.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::deployment::Provider;
use crate::card_amounts;
use crate::id::{OrderId, PayoutId, RefundId, ShowId, UserId};
use crate::money::Currency;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The operator's share of a sale. It is a percentage with three decimals, like that of a tax.
pub type FeeRate = super::tax_rate::TaxRate;

/// Each provider has its own balances, so play money stops counting when the shop goes live.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct BalanceKey {
    pub provider: Provider,
    pub seller: UserId,
    pub currency: Currency,
}

/// A seller's money in one currency. `pending_minor + due_minor` is the sum of their statement.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Balance {
    pub pending_minor: i64,
    /// Negative if a sale was refunded, or became pending again, after its payout.
    pub due_minor: i64,
    pub paid_out_minor: i64,
    /// Its amount stays due until the transfer is recorded.
    pub request: Option<PayoutRequest>,
    /// The provider's reason why the last request was rejected, or why the open one cannot be sent.
    pub failure: Option<String>,
    pub tagged: BalanceFields,
}

tagged_fields! {
    /// The tagged fields of a [`Balance`]. An amount of 0 is absent.
    pub struct BalanceFields {
        /// What the refunds that are in progress or have failed will take from the balance.
        1 => reserved_minor: i64, since Feature::GuardedBalances.since();
        /// The buyers' money in the refunds that wait for the balance.
        2 => uncovered_minor: i64, since Feature::GuardedBalances.since();
        /// An operator has approved the refunds with lower ids.
        3 => approved_before: RefundId, since Feature::GuardedBalances.since();
        /// The seller's address at their last payout. It is part of the books, so no erasure removes it.
        4 => payee: String, since Feature::GuardedBalances.since();
    }
}

impl Balance {
    /// Returns what a further refund can take without the operator's money. A requested transfer may have been sent.
    pub fn cover_minor(&self) -> i64 {
        let requested_minor = self.request.as_ref().map_or(0, |request| request.amount_minor as i64);
        self.pending_minor + self.due_minor - self.tagged.reserved_minor.unwrap_or(0) - requested_minor
    }
}

/// An instruction to the provider. It may have been sent, so it never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PayoutRequest {
    pub id: PayoutId,
    pub amount_minor: u64,
    /// The provider's id of the seller's account.
    pub account: String,
    pub requested_ms: u64,
}

/// The sums of all balances in one currency. One seller's debt does not reduce what the others are owed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BalanceTotals {
    pub owed_minor: i64,
    /// The part of `owed_minor` that is due.
    pub due_minor: i64,
    pub debts_minor: i64,
    pub paid_out_minor: i64,
}

impl BalanceTotals {
    /// Adds a balance, or takes it away if `sign` is -1.
    pub(crate) fn count(&mut self, balance: &Balance, sign: i64) {
        let sum_minor = balance.pending_minor + balance.due_minor;
        self.owed_minor += sign * sum_minor.max(0);
        self.due_minor += sign * balance.due_minor.max(0);
        self.debts_minor -= sign * sum_minor.min(0);
        self.paid_out_minor += sign * balance.paid_out_minor;
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StatementKind {
    Sale,
    Fee,
    Refund,
    Chargeback,
    /// The money of a refund or a chargeback has come back.
    Reversal,
    Payout,
    Adjustment,
    /// The money of a transfer has come back from the seller. Since version 9 of the cluster.
    PayoutReversal,
}

/// One change of a balance. It never changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatementRow {
    pub kind: StatementKind,
    pub amount_minor: i64,
    pub currency: Currency,
    pub at_ms: u64,
    pub source: StatementSource,
}

/// What has caused a row of a statement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum StatementSource {
    Order(OrderId),
    /// With the bank's or the provider's reference.
    Payout(PayoutId, String),
    /// An operator's reason.
    Adjustment(String),
    /// A payout or the reversal of one, with its reference. Since version 9 of the cluster.
    Movement {
        /// `None` for a reversal.
        payout: Option<PayoutId>,
        reference: String,
        /// The seller's address at that time. It is part of the books, so no erasure removes it.
        payee: Option<String>,
    },
    /// The share of one date in a season order. Since version 12 of the cluster.
    SeasonDate(OrderId, crate::id::ShowId),
}

/// What a sale fixes of the operator's policy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaleTerms {
    pub fee: FeeRate,
    pub delay_days: u32,
}

impl SaleTerms {
    /// Returns the fee for what is left of a sale, rounded down to an amount that the provider can move.
    pub fn fee_minor(self, left_minor: i64, currency: Currency) -> i64 {
        let exact_minor = (i128::from(left_minor) * i128::from(self.fee.0) / i128::from(FeeRate::MAX.0)) as i64;
        exact_minor - exact_minor % card_amounts::step(currency) as i64
    }
}

/// Whether a sale can be paid out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Maturity {
    /// Something other than time has to happen first.
    Held,
    PendingUntil(u64),
    Due,
}

/// One seller's part of an order. A resold ticket with other terms is a part of its own, and so is a season's date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Earning {
    pub seller: UserId,
    /// Positions in the order.
    pub lines: Vec<usize>,
    pub terms: SaleTerms,
    /// The end of its last show at the time of the sale, or 0. Below version 9 of the cluster, no new date brings
    /// the payout forward. From then on, an earlier date lowers this, but not to less than two weeks from then.
    pub ends_ms_min: u64,
    /// The price, less what has gone back. 0 until the capture.
    pub left_minor: i64,
    pub maturity: Maturity,
}

impl Earning {
    /// Returns the seller's share.
    pub fn net_minor(&self, currency: Currency) -> i64 {
        self.left_minor - self.terms.fee_minor(self.left_minor, currency)
    }

    /// Returns what the seller loses if an amount is refunded. The operator returns the fee for it.
    pub fn cost_minor(&self, refunded_minor: i64, currency: Currency) -> i64 {
        let rest_minor = self.left_minor - refunded_minor;
        self.net_minor(currency) - (rest_minor - self.terms.fee_minor(rest_minor, currency))
    }
}

/// The refunds of one sale that are not done.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaleClaims {
    /// The buyer's money in those that are in progress or have failed.
    pub claimed_minor: i64,
    /// That in the ones which wait for a seller's balance.
    pub uncovered_minor: i64,
    pub uncovered: Vec<RefundId>,
}

tagged_fields! {
    /// The tagged fields of [`Earnings`].
    pub struct EarningsFields {
        /// One for each sale. Absent while all refunds are done.
        1 => claims: Vec<SaleClaims>, since Feature::GuardedBalances.since();
    }
}

/// The sales of one order that are part of balances.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Earnings {
    pub sales: Vec<Earning>,
    pub currency: Currency,
    /// The provider and the time of the capture.
    pub captured: Option<(Provider, u64)>,
    /// The number of the order's bookings that the statements have.
    pub posted: usize,
    pub shows: BTreeSet<ShowId>,
    pub tagged: EarningsFields,
}

impl Earnings {
    /// Returns the open refunds of the sale at a position.
    pub fn claims(&self, at: usize) -> SaleClaims {
        self.tagged.claims.as_ref().and_then(|claims| claims.get(at)).cloned().unwrap_or_default()
    }
}
