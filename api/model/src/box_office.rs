//! The totals of a box office.

use holdfast_events::wire::Price;
use holdfast_events::wire::refunds::IssueMethod;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_ledger::id::UserId;
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The money that has passed a box office in one currency. Orders from the shop are not part of it.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = BoxOfficeTotals)]
#[serde(rename_all = "camelCase")]
pub struct TotalsView {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// One row for each method that was used.
    pub by_method: Vec<TillView>,
    /// One row for each member of staff and method.
    pub by_staff: Vec<TillView>,
}

/// What was taken and repaid by one method. A repayment counts at its own time, for the person who recorded it.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Till)]
#[serde(rename_all = "camelCase")]
pub struct TillView {
    #[schema(value_type = crate::choices::IssueMethod)]
    pub method: IssueMethod,
    /// Present in `byStaff`.
    #[schema(value_type = Option<EntityId>)]
    pub staff_id: Option<UserId>,
    /// Present in `byStaff`, unless the account is erased.
    pub staff_email: Option<String>,
    pub orders: u64,
    pub tickets: u64,
    pub taken: Price,
    pub taken_minor: u64,
    pub repaid: Price,
    pub repaid_minor: u64,
}
