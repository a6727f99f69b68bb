//! The named prices of a category, with their rules.

use std::borrow::Cow;

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::outcome::Unavailable;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A price other than the standard one, such as "Reduced" or "Early bird".
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = NamedPrice)]
#[serde(rename_all = "camelCase")]
pub struct NamedPriceView<'a> {
    pub name: Cow<'a, str>,
    pub price: Price,
    /// Present if it is sold only for this many tickets at a time. `price`, `limit` and `left` are for single tickets.
    pub set_of: Option<u32>,
    /// With `setOf`: the price of a whole set.
    pub set_price: Option<Price>,
    /// It can be locked from then on.
    pub from: Option<Rfc3339>,
    /// It can be locked before then.
    pub until: Option<Rfc3339>,
    /// With `until`: whether that moves with the show's start, or is a fixed time.
    pub follows_start: Option<bool>,
    /// With `from`: the same for that time.
    pub from_follows_start: Option<bool>,
    /// Present and true if it is marked as a concession.
    pub by_name_only: Option<bool>,
    /// Present and true if tickets get it without naming it, while it is the lowest such price on sale.
    pub automatic: Option<bool>,
    /// The maximum number of tickets that are locked or sold at it.
    pub limit: Option<u32>,
    /// The number of tickets that the limit still allows.
    pub left: Option<u32>,
    /// Present and true if an order must give its code.
    pub needs_code: Option<bool>,
    /// Only the organiser's staff see the code.
    pub code: Option<Cow<'a, str>>,
    /// Absent while the caller, as a buyer, can lock it.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub closed: Option<PriceClosed>,
}

/// A price that tickets get unless they name another.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = CurrentPrice)]
#[serde(rename_all = "camelCase")]
pub struct CurrentPriceView<'a> {
    pub price: Price,
    /// `price` after the discount of the request's `code`. Absent if that does not lower it.
    pub discounted_price: Option<Price>,
    /// Absent for the standard price.
    pub name: Option<Cow<'a, str>>,
    /// The number of tickets that still get it, if it has a limit.
    pub left: Option<u32>,
}

/// Why a named price cannot be locked now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PriceClosed {
    /// The code is missing or wrong.
    Code,
    NotStarted,
    Ended,
    /// Its limit is reached.
    Limit,
}

impl From<Unavailable> for PriceClosed {
    fn from(reason: Unavailable) -> PriceClosed {
        match reason {
            Unavailable::Code => PriceClosed::Code,
            Unavailable::NotStarted { .. } => PriceClosed::NotStarted,
            Unavailable::Ended => PriceClosed::Ended,
            Unavailable::Limit { .. } => PriceClosed::Limit,
        }
    }
}

impl NamedPriceView<'_> {
    /// Returns whether tickets get it without naming it, when its turn has come.
    pub fn is_step(&self) -> bool {
        self.automatic == Some(true)
    }

    pub fn needs_code(&self) -> bool {
        self.needs_code == Some(true)
    }

    /// Returns whether it has a period, a limit or a code.
    pub fn has_rules(&self) -> bool {
        self.from.is_some() || self.until.is_some() || self.limit.is_some() || self.needs_code()
    }

    /// Returns whether only a buyer who chooses it gets it. A price without a rule that could end it is always one.
    pub fn is_concession(&self) -> bool {
        self.by_name_only == Some(true) || self.set_of.is_some() || !self.has_rules()
    }
}
