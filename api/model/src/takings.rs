//! Sums of sales and refunds.

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::CurrencyCode;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::amounts::of_minor;

/// The sales and refunds in one currency. A refund is booked when it is made, not at the time of its sale, so the
/// numbers for a span of time can be negative. Decimal amounts are then absent.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Takings)]
#[serde(rename_all = "camelCase")]
pub struct TakingsView {
    /// The start of the day or hour, in a list over time.
    pub from: Option<Rfc3339>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// The number of tickets sold. A resale counts as another sale, and its refund as a refund.
    pub sales: u64,
    /// The number of those that were fully refunded.
    pub sales_refunded: i64,
    pub sold: Price,
    pub sold_minor: u64,
    /// Refunds, lost disputes, and payments that were never captured.
    pub refunded: Option<Price>,
    pub refunded_minor: i64,
    /// The net amount, before the provider's fees.
    pub earned: Option<Price>,
    pub earned_minor: i64,
    /// The number of sales that a resale below their price has replaced, so they are not in `salesRefunded`. Absent if
    /// 0, like the next member.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schema(value_type = Option<i64>)]
    pub sales_replaced: i64,
    /// The part of `refundedMinor` that went to resellers. Their buyers have paid the same amount.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[schema(value_type = Option<i64>)]
    pub resale_refunded_minor: i64,
}

fn is_zero(number: &i64) -> bool {
    *number == 0
}

/// The sales and refund totals of a show.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ShowMoney)]
pub struct ShowMoneyView {
    /// The caller's own sales.
    pub totals: Vec<TakingsView>,
    /// The refunds of tickets and amounts, by status. Empty unless the caller organises the show.
    pub refunds: Vec<RefundSumsView>,
}

/// The refunds of a show in one currency.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RefundsByStatus)]
pub struct RefundSumsView {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub owed: RefundSumView,
    pub pending: RefundSumView,
    pub done: RefundSumView,
    pub failed: RefundSumView,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RefundsOfStatus)]
#[serde(rename_all = "camelCase")]
pub struct RefundSumView {
    pub refunds: u64,
    pub amount: Price,
    pub amount_minor: u64,
}

impl TakingsView {
    pub fn sold(&self) -> String {
        of_minor(self.sold_minor, self.currency)
    }

    pub fn refunded(&self) -> Option<String> {
        (self.refunded_minor > 0).then(|| of_minor(self.refunded_minor.unsigned_abs(), self.currency))
    }

    /// Formats what is left after refunds. It is for sums over all time, which are never negative.
    pub fn earned(&self) -> String {
        of_minor(self.sold_minor.saturating_add_signed(-self.refunded_minor), self.currency)
    }
}
