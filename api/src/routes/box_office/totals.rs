//! The totals of a box office, by method and by member of staff.

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::parse_rfc3339;
use holdfast_ledger::entities::{IssueMethod, Permission, Till};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Dates};
use holdfast_model::box_office::{TillView, TotalsView};
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::view::{check_indexed, permitted};
use crate::app::App;
use crate::extract::session::Caller;
use crate::extract::{PathText, QueryOf, acting};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct TillsQuery {
    /// An RFC 3339 time. The totals begin with its quarter of an hour. Without it, they cover the whole sale.
    from: Option<String>,
}

fn till_view(method: IssueMethod, till: &Till, currency: Currency) -> TillView {
    let Till { orders, tickets, taken_minor, repaid_minor } = *till;
    let [taken, repaid] = [taken_minor, repaid_minor].map(|minor| Price::new(minor, currency));
    let (method, staff_id, staff_email) = (method.into(), None, None);
    TillView { method, staff_id, staff_email, orders, tickets, taken, taken_minor, repaid, repaid_minor }
}

impl TillsQuery {
    fn start_ms(&self) -> Result<u64, ApiError> {
        let from_ms = self.from.as_deref().map_or(Some(0), parse_rfc3339);
        from_ms.ok_or_else(|| ApiError::bad_field("from", "invalid", "from must be an RFC 3339 time"))
    }
}

/// The tills of each member of staff and method.
type Sums = BTreeMap<(UserId, IssueMethod), Till>;

/// Adds up the tills in each currency, and returns the last log index that was read. Each page is a separate read, so
/// that applying entries is not delayed.
async fn sums(app: &App, dates: Dates, from_ms: u64) -> Result<(BTreeMap<Currency, Sums>, u64), ApiError> {
    let (mut sums, mut after) = (BTreeMap::<_, Sums>::new(), None);
    loop {
        let seen = app
            .read(Consistency::Stale, |state| query::tills(state, dates, from_ms, after.as_ref(), PAGE_ROWS_MAX))
            .await?;
        for row in &seen.value.rows {
            sums.entry(row.currency).or_default().entry((row.staff, row.method)).or_default().add(&row.till);
        }
        after = seen.value.next;
        if after.is_none() {
            return Ok((sums, seen.index));
        }
        tokio::task::yield_now().await;
    }
}

async fn totals_view(app: &App, currency: Currency, sums: Sums) -> Result<TotalsView, ApiError> {
    let (mut by_method, mut by_staff) = (BTreeMap::<_, Till>::new(), Vec::new());
    for ((staff, method), till) in sums {
        by_method.entry(method).or_default().add(&till);
        let personal = app.read(Consistency::Stale, |state| query::personal(state, staff)).await?.value;
        let staff_email = personal.map(|personal| personal.email);
        by_staff.push(TillView { staff_id: Some(staff), staff_email, ..till_view(method, &till, currency) });
    }
    let by_method = by_method.iter().map(|(method, till)| till_view(*method, till, currency)).collect();
    Ok(TotalsView { currency, by_method, by_staff })
}

/// `GET /api/shows/:id/box-office`: returns what the box office has taken and repaid for a show, by method and by
/// member of staff. For staff who may issue.
#[utoipa::path(
    get, path = "/api/shows/{id}/box-office", tag = "box office", security(("session" = [])), params(TillsQuery),
    responses((status = 200, description = "The totals", body = TotalsView))
)]
pub async fn box_office_totals(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<TillsQuery>,
) -> Result<Response, ApiError> {
    let show = path_id(&id, "id")?;
    let from_ms = asked.start_ms()?;
    let currency = permitted(&app, &caller, show, Permission::Issue).await?.currency;
    let (mut sums, index) = sums(&app, Dates::Show(show), from_ms).await?;
    Ok(json(StatusCode::OK, &totals_view(&app, currency, sums.remove(&currency).unwrap_or_default()).await?, index))
}

/// `GET /api/organisers/me/box-office`: returns what the box office has taken and repaid for all the organiser's dates,
/// with one entry for each currency that was used. For staff who may issue.
#[utoipa::path(
    get, path = "/api/organisers/me/box-office", tag = "box office", security(("session" = [])), params(TillsQuery),
    responses((status = 200, description = "The totals", body = Vec<TotalsView>))
)]
pub async fn totals_of_all_dates(
    State(app): State<App>,
    caller: Caller,
    QueryOf(asked): QueryOf<TillsQuery>,
) -> Result<Response, ApiError> {
    let from_ms = asked.start_ms()?;
    let organiser = acting::workplace(&app, &caller, Permission::Issue, Consistency::Linearizable).await?;
    check_indexed(&app).await?;
    let (sums, index) = sums(&app, Dates::Organiser(organiser), from_ms).await?;
    let mut views = Vec::new();
    for (currency, sums) in sums {
        views.push(totals_view(&app, currency, sums).await?);
    }
    Ok(json(StatusCode::OK, &views, index))
}
