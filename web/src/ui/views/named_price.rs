//! A price other than a category's standard one, with its rules.

use holdfast_model::prices::{NamedPriceView, PriceClosed};

use crate::ui::money::Amount;
use crate::ui::when::Moment;

#[derive(Debug, Clone)]
pub struct NamedPrice {
    pub name: String,
    pub price: Amount,
    pub from: Option<Moment>,
    pub until: Option<Moment>,
    /// Whether `until` moves with the show's start.
    pub follows_start: Option<bool>,
    /// The same for `from`.
    pub from_follows_start: Option<bool>,
    pub by_name_only: bool,
    /// Tickets get it without naming it, when its turn has come.
    pub is_step: bool,
    pub limit: Option<u32>,
    /// The number of tickets that the limit still allows.
    pub left: Option<u32>,
    pub needs_code: bool,
    /// Only the organiser's staff get it.
    pub code: Option<String>,
    /// `None` while the visitor can buy at it.
    pub closed: Option<PriceClosed>,
}

impl From<NamedPriceView<'_>> for NamedPrice {
    fn from(view: NamedPriceView<'_>) -> NamedPrice {
        NamedPrice {
            name: view.name.into_owned(),
            price: view.price,
            from: view.from,
            until: view.until,
            follows_start: view.follows_start,
            from_follows_start: view.from_follows_start,
            by_name_only: view.by_name_only == Some(true),
            is_step: view.automatic == Some(true),
            limit: view.limit,
            left: view.left,
            needs_code: view.needs_code == Some(true),
            code: view.code.map(String::from),
            closed: view.closed,
        }
    }
}

impl NamedPrice {
    /// Returns whether it has a period, a limit or a code.
    pub fn has_rules(&self) -> bool {
        self.from.is_some() || self.until.is_some() || self.limit.is_some() || self.needs_code
    }

    /// Returns whether only a buyer who chooses it gets it. A price without a rule that could end it is always one.
    pub fn is_concession(&self) -> bool {
        self.by_name_only || !self.has_rules()
    }
}
