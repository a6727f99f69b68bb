//! An organiser's discounts, and the discount that a buyer's code gives in a show.

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{DiscountId, ProductionId};
use holdfast_ledger::money::Currency;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::prices::PriceClosed;

/// A percentage or an amount that its codes take off each ticket.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Discount)]
#[serde(rename_all = "camelCase")]
pub struct DiscountView {
    #[schema(value_type = EntityId)]
    pub id: DiscountId,
    pub name: String,
    /// Such as `"12.5"`. A discount has either this, or `amount` and `currency`.
    pub percent: Option<String>,
    pub amount: Option<Price>,
    #[schema(value_type = Option<CurrencyCode>)]
    pub currency: Option<Currency>,
    /// The most tickets that are locked or sold with each code, over all dates.
    pub limit: Option<u32>,
    /// Its codes can be used before then.
    pub until: Option<Rfc3339>,
    /// Absent: it is for all of the organiser's shows.
    #[schema(value_type = Option<EntityId>)]
    pub production_id: Option<ProductionId>,
    /// The names of the categories that it is for. Empty: all.
    pub categories: Vec<String>,
    pub codes: Vec<CodeView>,
}

/// A code of a discount.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = DiscountCode)]
pub struct CodeView {
    pub code: String,
    /// The number of tickets that are locked or sold with it.
    pub taken: u32,
    /// Present and true if the organiser has ended this code alone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(value_type = Option<bool>)]
    pub ended: bool,
}

/// The discount of the request's `code`.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = ShowDiscount)]
pub struct ShowDiscountView {
    pub name: String,
    /// The number of tickets that the code's limit still allows. The dearest of an order get the discount.
    pub left: Option<u32>,
    /// Absent while the code can be used.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub closed: Option<PriceClosed>,
}
