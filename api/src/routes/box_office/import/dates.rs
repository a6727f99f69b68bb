//! The dates that a list of sales can be for.

use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::moment::Zone;
use holdfast_intake::sales::{Date, Run};
use holdfast_ledger::entities::Show;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::outcome::{Closed, Refusal};
use holdfast_ledger::query;
use holdfast_model::imports::ImportedDate;
use holdfast_raft::node::Consistency;

use crate::app::{App, Ledger};
use crate::wire::error::{ApiError, refused};

/// The most dates of a production that a file can name.
const DATES_MAX: usize = 2_000;

fn zone_of(show: &Show) -> Zone {
    show.details.zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc)
}

/// Returns a show and the other dates of its production that take tickets, as a list is read for them, and the log index.
pub async fn read_run(app: &App, id: ShowId, show: Show) -> Result<(Vec<(ShowId, Show)>, Run, u64), ApiError> {
    if show.is_cancelled() {
        return Err(refused(&Refusal::NotOnSale { show: id, reason: Closed::Cancelled }, 0));
    }
    let (mut dates, mut after, mut index) = (vec![(id, show.clone())], None, 0);
    for _ in 0..DATES_MAX / PAGE_ROWS_MAX {
        let read = |state: &Ledger| query::dates_of_production(state, &show, 0, after.as_ref(), PAGE_ROWS_MAX);
        let seen = app.read(Consistency::Stale, read).await?;
        let takes =
            |(other, date): &(ShowId, Show)| *other != id && !date.is_cancelled() && date.currency == show.currency;
        dates.extend(seen.value.rows.into_iter().filter(takes));
        (after, index) = (seen.value.next, seen.index);
        if after.is_none() {
            break;
        }
    }
    dates.sort_by_key(|(_, date)| date.details.starts_ms);
    let categories = app.read(Consistency::Stale, |state| query::categories(state, &show)).await?.value;
    let add_ons = categories.iter().filter(|(_, category)| category.is_add_on());
    let date = |(id, date): &(ShowId, Show)| Date {
        id: id.to_string(),
        starts_ms: date.details.starts_ms,
        zone: zone_of(date),
    };
    let run = Run {
        dearest_minor: categories.iter().map(|(_, category)| category.price_minor).max().unwrap_or_default(),
        categories: categories.iter().map(|(_, category)| category.name.clone()).collect(),
        add_ons: add_ons.map(|(_, category)| category.name.clone()).collect(),
        name: show.details.name,
        currency: show.currency,
        dates: dates.iter().map(date).collect(),
        own: dates.iter().position(|(other, _)| *other == id).unwrap_or_default(),
    };
    Ok((dates, run, index))
}

/// Returns whether any of the dates has sold a ticket, which an earlier import may have created.
pub async fn have_sales(app: &App, dates: &[(ShowId, Show)]) -> Result<bool, ApiError> {
    for (_, show) in dates {
        let categories = app.read(Consistency::Stale, |state| query::categories(state, show)).await?.value;
        if categories.iter().any(|(_, category)| category.stock.sold > 0) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns a date on which a file changes nothing.
pub fn unchanged(id: ShowId, show: &Show) -> ImportedDate {
    let starts = zone_of(show).show(show.details.starts_ms);
    ImportedDate {
        show_id: id,
        starts_at: rfc3339(show.details.starts_ms),
        starts: starts.map(|it| format!("{}, {}", it.day, it.clock)).unwrap_or_default(),
        new: 0,
        known: 0,
        cancelled: 0,
        total: Price::new(0, show.currency),
        barcodes: 0,
        prices: 0,
        sums: None,
    }
}
