//! A seller's shows with one row for each production, so that a long run costs a list about as much as a short one.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{Permission, ShowStatus};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query::{self, Page, SellerFilter};
use holdfast_ledger::show_times::CURRENT_MS;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::jobs::Sum;
use holdfast_model::productions::ProductionView;
use holdfast_model::shows::OwnStock;
use holdfast_raft::node::Consistency;
use serde::Deserialize;
use utoipa::IntoParams;

use super::list::{Scan, ShowsQuery, Source};
use super::view::{StockedShow, show_view};
use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, QueryOf};
use crate::wire::error::ApiError;

/// The dates of one production that are counted.
const DATES_MAX: usize = 100;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct ProductionsQuery {
    /// Words, as for `GET /api/shows`.
    q: Option<String>,
    /// The earliest start of a date (inclusive).
    from: Option<String>,
    /// The latest start of a date (exclusive).
    to: Option<String>,
    /// Leaves out the dates that have ended before this time.
    ends_from: Option<String>,
    /// `true`: the latest start comes first.
    latest_first: Option<bool>,
}

struct Production {
    /// Never empty.
    dates: Page<StockedShow>,
    earned: Vec<Sum>,
}

impl Production {
    fn view(&self, now_ms: u64) -> ProductionView<'_> {
        let dates = &self.dates.rows;
        let standing = || dates.iter().filter(|date| !date.show.is_cancelled());
        let is_past =
            |it: &StockedShow| it.show.extras.ends_ms.unwrap_or(it.show.details.starts_ms) + CURRENT_MS < now_ms;
        let next = standing().min_by_key(|date| (is_past(date), date.show.details.starts_ms));
        let mut tickets = OwnStock { free: 0, locked: 0, sold: 0, withdrawn: 0 };
        for date in standing() {
            let stock = date.own.unwrap_or(date.availability.stock);
            tickets.free = tickets.free.saturating_add(stock.free);
            tickets.locked += stock.locked;
            tickets.sold += stock.sold;
            tickets.withdrawn += date.own.map_or(0, |own| own.withdrawn);
        }
        ProductionView {
            show: show_view(next.unwrap_or(&dates[0])),
            dates: standing().count(),
            cancelled: dates.len() - standing().count(),
            drafts: dates.iter().filter(|date| date.show.status == ShowStatus::Draft).count(),
            has_more_dates: self.dates.next.is_some(),
            tickets,
            earned: self.earned.clone(),
        }
    }
}

fn earned(state: &Ledger, caller: &Caller, seller: UserId, dates: &[StockedShow]) -> Result<Vec<Sum>, StoreError> {
    let mut sums = BTreeMap::<_, i128>::new();
    if query::sales_are_recorded(state) && query::may(state, caller.principal(), seller, Permission::Sales)? {
        for date in dates {
            for row in query::takings_of_show(state, seller, date.id)? {
                *sums.entry(row.currency).or_default() += row.takings.earned_minor();
            }
        }
    }
    Ok(sums.into_iter().map(|(currency, minor)| Sum::new(minor.try_into().unwrap_or(0), currency)).collect())
}

/// `GET /api/organisers/me/productions`: returns the shows of `GET /api/shows?seller=me`, with one row for the matching
/// dates of each production, at the place of the first. A page may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/organisers/me/productions", tag = "shows", security(("session" = [])),
    params(ProductionsQuery, PageQuery),
    responses((status = 200, description = "A page of productions", body = Vec<ProductionView>))
)]
pub async fn list(
    State(app): State<App>,
    caller: Caller,
    QueryOf(ProductionsQuery { q, from, to, ends_from, latest_first }): QueryOf<ProductionsQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let asked = ShowsQuery { q, from, to, ends_from, latest_first, ..ShowsQuery::default() };
    let wanted = asked.wanted()?;
    let (seller, filter) = asked.of_seller(&app, &caller, &wanted, listing.freshness).await?;
    let all = [Source::OfSeller(seller, filter, wanted.candidates(&app, seller).await?)];
    let (mut scan, index) = Scan::begin(&app, &wanted, &mut listing).await?;
    scan.productions = Some(BTreeSet::new());
    let Page { rows: firsts, next } = scan.collect(&all, listing.after.as_ref(), listing.limit).await?;
    scan.productions = None;
    let mut rows = Vec::new();
    for first in firsts {
        let id = first.id;
        let dates = match first.show.production() {
            None => Page { rows: vec![first], next: None },
            production => {
                let own = [Source::OfSeller(seller, SellerFilter { production, ..filter }, None)];
                scan.collect(&own, None, DATES_MAX).await?
            }
        };
        // Otherwise an earlier page has the production.
        if dates.rows.first().is_some_and(|date| date.id == id) {
            let earned = app.node.read(Consistency::Stale, |state| earned(state, &caller, seller, &dates.rows)).await?;
            rows.push(Production { dates, earned });
        }
    }
    Ok(listing.respond_with_page(&Page { rows, next }, index, |production| production.view(scan.now_ms)))
}
