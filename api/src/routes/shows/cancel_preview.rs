//! What a cancellation would do, from the counts that the ledger keeps. Only a dry run reads every ticket.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{JobKind, Show};
use holdfast_ledger::id::ShowId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::jobs::{CancelPreview, Sum};
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::changes::check_published;
use super::dry_run::{read_dry_run, sold_tickets};
use super::jobs::{Role, managed_show};
use crate::app::{App, Ledger};
use crate::extract::session::Caller;
use crate::extract::{Limited, PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// Up to this many sold tickets are read one by one, because that costs no more than a page of a list.
const READ_TICKETS_MAX: u32 = 50;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PreviewQuery {
    /// `true`: reads every sold ticket, as a dry run does.
    exact: Option<bool>,
}

/// Returns `None` for a show with few tickets, and for an open one, whose takings are those of many sellers.
fn from_counts(state: &Ledger, id: ShowId, show: &Show) -> Result<Option<CancelPreview>, StoreError> {
    let sold = sold_tickets(state, show)?;
    let Some(organiser) = show.organiser.filter(|_| sold > READ_TICKETS_MAX && query::sales_are_recorded(state)) else {
        return Ok(None);
    };
    let takings = query::takings_of_show(state, organiser, id)?;
    let left = takings.iter().map(|it| Sum::new(it.takings.earned_minor().try_into().unwrap_or(0), it.currency));
    Ok(Some(CancelPreview {
        orders: None,
        people: None,
        tickets: sold as usize,
        sold_tickets: sold,
        locked_tickets: query::availability(state, id, show, state.meta().now_ms)?.stock.locked,
        amounts: left.filter(|sum| sum.amount_minor > 0).collect(),
        lacks_imports: !query::imported_tickets(state, id, None, 1)?.rows.is_empty(),
    }))
}

/// `GET /api/shows/:id/cancel`: returns what a cancellation would affect, for its organiser and for operators. For an
/// organised show with over 50 sold tickets it reads only totals, unless `exact` is set.
#[utoipa::path(
    get, path = "/api/shows/{id}/cancel", tag = "shows", security(("session" = [])), params(PreviewQuery),
    responses((status = 200, description = "The preview", body = CancelPreview))
)]
pub async fn preview(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<PreviewQuery>,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let show = managed_show(&app, &caller, id, Role::Change).await?;
    check_published(id, &show)?;
    let seen = app.read(Consistency::Stale, |state| from_counts(state, id, &show)).await?;
    if let Some(preview) = seen.value.filter(|_| asked.exact != Some(true)) {
        return Ok(json(StatusCode::OK, &preview, seen.index));
    }
    let (found, index) = read_dry_run(&app, (&caller, limited), id, JobKind::Cancellation).await?;
    Ok(json(StatusCode::OK, &CancelPreview::from(found), index))
}
