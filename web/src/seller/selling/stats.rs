//! The figures of dates that the shows themselves do not have: admissions and money.

use std::collections::BTreeMap;

use holdfast_ledger::entities::Permission;
use holdfast_model::takings::{ShowMoneyView, TakingsView};
use serde::Deserialize;

use super::chart::Chart;
use crate::client::error::PageError;
use crate::ui::money::{self, Count};
use crate::ui::views::{Counts, Show};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Hours with sales, for all dates of a chart together, and at least for each.
const HOURS_MAX: usize = 20_000;
const HOURS_OF_DATE_MIN: usize = 100;

/// Returns the totals of each date. They are empty for staff who may not read them.
pub async fn takings(visit: &Visit, dates: &[Show]) -> Result<Vec<Vec<TakingsView>>, PageError> {
    let mut all = Vec::new();
    for date in dates {
        let read = visit.api.get(format!("/api{}/takings", date.path())).uncounted();
        all.push(match visit.may_here(Permission::Sales) && !date.is_draft() {
            true => read.json::<ShowMoneyView>().await?.totals,
            false => Vec::new(),
        });
    }
    Ok(all)
}

/// Adds up what is left of sales, in each currency.
pub fn earned<'a>(takings: impl Iterator<Item = &'a TakingsView>) -> Option<String> {
    let mut sums = BTreeMap::<&str, u64>::new();
    for part in takings {
        *sums.entry(part.currency.code()).or_default() += part.sold_minor.saturating_add_signed(-part.refunded_minor);
    }
    sums.into_iter().map(|(currency, minor)| money::of_minor(minor, currency)).reduce(|all, next| all + " and " + &next)
}

/// Adds up the seller's own tickets, without those of cancelled dates.
pub fn counts(dates: &[Show]) -> Counts {
    let counts = || dates.iter().filter(|date| !date.is_cancelled()).map(Show::own_counts);
    let sum = |of: fn(Counts) -> Count| Count(counts().map(|counts| of(counts).0).sum());
    Counts {
        free: sum(|it| it.free),
        locked: sum(|it| it.locked),
        sold: sum(|it| it.sold),
        withdrawn: sum(|it| it.withdrawn),
    }
}

pub async fn admitted(visit: &Visit, show: &Show) -> Option<Count> {
    #[derive(Deserialize)]
    struct Door {
        admitted: Count,
    }
    // A cluster without gates counts nobody.
    Some(visit.api.get(format!("/api{}/door", show.path())).uncounted().json::<Door>().await.ok()?.admitted)
}

pub struct SalesStats {
    /// For each date.
    pub totals: Vec<Vec<TakingsView>>,
    /// Of the dates in the currency of the first.
    pub chart: Option<Chart>,
    /// The chart lacks the latest hours.
    pub is_cut: bool,
}

impl SalesStats {
    pub async fn read(visit: &Visit, dates: &[Show]) -> Result<SalesStats, PageError> {
        let (totals, mut hours, mut is_cut) = (takings(visit, dates).await?, Vec::<TakingsView>::new(), false);
        for (date, totals) in dates.iter().zip(&totals) {
            if !totals.is_empty() && date.currency == dates[0].currency {
                let path = format!("/api{}/takings/hours", date.path());
                let limit = (HOURS_MAX / dates.len()).max(HOURS_OF_DATE_MIN);
                hours.extend(visit.api.rows::<TakingsView>(&path, &[], "", limit).await?.noting(&mut is_cut));
            }
        }
        hours.sort_by_cached_key(|hour| hour.from.and_then(|from| from.ms()));
        let chart = dates.first().and_then(|first| Chart::of(&hours, &first.as_seat().zone()));
        Ok(SalesStats { totals, chart, is_cut })
    }
}
