//! The page of a production: a table of its dates, and their sales over time.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_model::takings::TakingsView;

use super::date_list::DateList;
use super::stats::{self, SalesStats};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::day::Day;
use crate::ui::views::{Counts, Show};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The dates of one page.
const ROWS: usize = 50;

#[derive(Template)]
#[template(path = "sell_production.html")]
struct ProductionPage {
    chrome: Chrome,
    /// The date by which the page was opened.
    show: Show,
    list: DateList,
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

    fn deletes_drafts(&self) -> bool {
        self.chrome.manages() && self.list.dates.iter().any(Show::is_draft)
    }
}

/// Reads the dates that the URL asks for. A long run that is in progress begins today.
async fn read_dates(visit: &Visit, show: &Show) -> Result<DateList, PageError> {
    let list = DateList::read(visit, show, (0, None), ROWS).await?;
    let has_begun = list.dates.first().is_some_and(|first| first.starts_at.ms() < Some(visit.now_ms()));
    if has_begun && list.next.is_some() && list.from.is_empty() && !visit.path.contains("cursor=") {
        let today = Day::of(visit.now_ms(), &show.as_seat().zone());
        let coming = DateList::read(visit, show, (0, Some(today)), ROWS).await?;
        if !coming.dates.is_empty() {
            return Ok(coming);
        }
    }
    Ok(list)
}

/// `GET /sell/shows/{id}/dates`. Staff who cannot change a date get it in place of that date's page.
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let show = visit.api.show(&id).await?;
    visit.check(show.organiser_id, Permission::View)?;
    let list = read_dates(&visit, &show).await?;
    let (counts, stats) = (stats::counts(&list.dates), SalesStats::read(&visit, &list.dates).await?);
    ok(&ProductionPage { chrome: Chrome::new(&visit, "sell"), show, list, counts, stats })
}
