//! The named prices of a category, with their rules.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub use crate::wire::error::PriceClosed;
use crate::wire::shapes::{Amount, Time};

/// A price other than the standard one, such as "Reduced" or "Early bird".
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = NamedPrice)]
#[serde(rename_all = "camelCase")]
pub struct NamedPriceView<'a> {
    pub name: Cow<'a, str>,
    #[schema(value_type = Amount)]
    pub price: Price,
    /// It can be locked from then on.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    pub from: Option<Rfc3339>,
    /// It can be locked before then.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    pub until: Option<Rfc3339>,
    /// With `until`: whether that moves with the show's start, or is a fixed time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub follows_start: Option<bool>,
    /// With `from`: the same for that time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_follows_start: Option<bool>,
    /// Present and true if it is marked as a concession.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub by_name_only: Option<bool>,
    /// Present and true if tickets get it without naming it, while it is the lowest such price on sale.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub automatic: Option<bool>,
    /// The maximum number of tickets that are locked or sold at it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    /// The number of tickets that the limit still allows.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub left: Option<u32>,
    /// Present and true if an order must give its code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub needs_code: Option<bool>,
    /// Only the organiser's staff see the code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<Cow<'a, str>>,
    /// Absent while the caller, as a buyer, can lock it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed: Option<PriceClosed>,
}

/// A price that tickets get unless they name another.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = CurrentPrice)]
#[serde(rename_all = "camelCase")]
pub struct CurrentPriceView<'a> {
    #[schema(value_type = Amount)]
    pub price: Price,
    /// `price` after the discount of the request's `code`. Absent if that does not lower it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    pub discounted_price: Option<Price>,
    /// Absent for the standard price.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<Cow<'a, str>>,
    /// The number of tickets that still get it, if it has a limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub left: Option<u32>,
}
