//! Sums of sales, as the API returns them.

use holdfast_model::takings::TakingsView;

use crate::ui::money;

/// The sales in one currency: of a show, of one hour, or of the whole shop.
pub type Takings = TakingsView;

pub trait TakingsExt {
    fn sold(&self) -> String;
    fn refunded(&self) -> Option<String>;
    /// Formats what is left after refunds. It is for sums over all time, which are never negative.
    fn earned(&self) -> String;
}

impl TakingsExt for Takings {
    fn sold(&self) -> String {
        money::of_minor(self.sold_minor, self.currency.code())
    }

    fn refunded(&self) -> Option<String> {
        (self.refunded_minor > 0).then(|| money::of_minor(self.refunded_minor.unsigned_abs(), self.currency.code()))
    }

    fn earned(&self) -> String {
        money::of_minor(self.sold_minor.saturating_add_signed(-self.refunded_minor), self.currency.code())
    }
}
