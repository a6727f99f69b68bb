//! A seller's events, with the figures of their dates.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::jobs::Sum;
use crate::shows::{OwnStock, ShowView};

/// A production, or an open show in which the seller has tickets.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Production)]
#[serde(rename_all = "camelCase")]
pub struct ProductionView<'a> {
    /// Of the counted dates that are not cancelled, the next one, or the first if all are past.
    pub show: ShowView<'a>,
    /// The number of counted dates that are not cancelled.
    pub dates: usize,
    /// The number of counted dates that are cancelled.
    pub cancelled: usize,
    /// The number of counted dates that are not published.
    pub drafts: usize,
    /// `true`: over 100 dates match, and only the first 100 in the list's order are counted.
    pub has_more_dates: bool,
    /// The seller's own tickets, without those of cancelled dates.
    pub tickets: OwnStock,
    /// What is left of the sales, in each currency. Empty for staff who may not read sales.
    pub earned: Vec<Sum>,
}
