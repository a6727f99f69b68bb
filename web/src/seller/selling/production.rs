//! The page of a production: all its dates in one table, and its sales over time.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::takings::TakingsView;

use super::all_dates::other_dates;
use super::stats::{self, SalesStats};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Counts, Show};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

#[derive(Template)]
#[template(path = "sell_production.html")]
struct ProductionPage {
    chrome: Chrome,
    /// The date by which the page was opened.
    show: Show,
    dates: Vec<Show>,
    counts: Counts,
    stats: SalesStats,
}

impl ProductionPage {
    fn earned_of(&self, takings: &[TakingsView]) -> String {
        stats::earned(takings.iter()).unwrap_or("–".into())
    }

    fn earned(&self) -> Option<String> {
        stats::earned(self.stats.totals.iter().flatten())
    }
}

/// `GET /sell/shows/{id}/dates`. Staff who cannot change a date get it in place of that date's page.
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let show = visit.api.show(&id).await?;
    visit.check(show.organiser_id, Permission::View)?;
    let mut dates = other_dates(&visit, &show, 0).await?;
    dates.push(show.clone());
    dates.sort_by_cached_key(|date| date.starts_at.ms());
    let (counts, stats) = (stats::counts(&dates), SalesStats::read(&visit, &dates).await?);
    ok(&ProductionPage { chrome: Chrome::new(&visit, "sell"), show, dates, counts, stats })
}
