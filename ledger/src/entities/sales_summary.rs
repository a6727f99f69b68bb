//! A seller's daily summary of sales, which replaces their email for each sale. Since version 6 of the cluster.

use serde::{Deserialize, Serialize};

use crate::money::Currency;

/// A summary covers this time from its first sale.
pub const SUMMARY_MS: u64 = 24 * 3_600_000;
/// The number of shows that a summary names. The sales of others share one line for each currency.
pub const SUMMARY_SHOWS_MAX: usize = 20;

/// The row of a seller who has chosen the summary.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SummaryChoice {
    pub since_ms: u64,
    /// `None` while nothing was sold since the last summary.
    pub open: Option<SalesSummary>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalesSummary {
    /// The time of the first sale.
    pub from_ms: u64,
    pub lines: Vec<SummaryLine>,
}

/// The sales of one show in one currency, before refunds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SummaryLine {
    /// `None` for all shows beyond [`SUMMARY_SHOWS_MAX`].
    pub show: Option<SummaryShow>,
    pub currency: Currency,
    pub tickets: u64,
    pub amount_minor: u64,
}

/// A show as its tickets named it when they were sold.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SummaryShow {
    /// The title, for a ticket without an event name.
    pub name: String,
    pub starts_ms: Option<u64>,
    pub zone: Option<String>,
}

impl SalesSummary {
    pub fn ends_ms(&self) -> u64 {
        self.from_ms.saturating_add(SUMMARY_MS)
    }

    pub(crate) fn add(&mut self, show: SummaryShow, currency: Currency, price_minor: u64) {
        let position = |lines: &[SummaryLine], show: Option<&SummaryShow>| {
            lines.iter().position(|line| line.show.as_ref() == show && line.currency == currency)
        };
        let is_named = self.lines.len() < SUMMARY_SHOWS_MAX || position(&self.lines, Some(&show)).is_some();
        let show = is_named.then_some(show);
        match position(&self.lines, show.as_ref()).map(|at| &mut self.lines[at]) {
            Some(line) => {
                line.tickets += 1;
                line.amount_minor = line.amount_minor.saturating_add(price_minor);
            }
            None => self.lines.push(SummaryLine { show, currency, tickets: 1, amount_minor: price_minor }),
        }
    }
}
