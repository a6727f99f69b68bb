//! Sums of sales, as the API returns them.

use serde::Deserialize;

use crate::ui::money::{self, Count};
use crate::ui::when::Moment;

/// The sales in one currency: of a show, of one hour, or of the whole shop.
#[derive(Debug, Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Takings {
    /// The start of the hour, in a list by hours.
    pub from: Option<Moment>,
    pub currency: String,
    /// The number of tickets.
    pub sales: Count,
    pub sold_minor: u64,
    pub refunded_minor: i64,
}

impl Takings {
    pub fn sold(&self) -> String {
        money::of_minor(self.sold_minor, &self.currency)
    }

    pub fn refunded(&self) -> Option<String> {
        (self.refunded_minor > 0).then(|| money::of_minor(self.refunded_minor.unsigned_abs(), &self.currency))
    }

    /// Formats what is left after refunds. It is for sums over all time, which are never negative.
    pub fn earned(&self) -> String {
        money::of_minor(self.sold_minor.saturating_add_signed(-self.refunded_minor), &self.currency)
    }
}
