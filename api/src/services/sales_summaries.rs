//! The endpoint from which the notifications service reads a seller's daily summary.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Service;
use holdfast_ledger::id::UserId;
use holdfast_ledger::query;
use holdfast_model::services::{SummaryLineView, SummaryView};
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::App;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct SummaryQuery {
    /// The version of the event `user:sales_summarised`.
    version: Option<u64>,
}

/// `GET /api/services/users/:id/sales-summary?version=`: returns the summary that a seller's event has announced.
#[utoipa::path(
    get, path = "/api/services/users/{id}/sales-summary", tag = "services", security(("service" = [])),
    params(SummaryQuery), responses((status = 200, description = "The summary", body = SummaryView))
)]
pub async fn sales_summary(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    QueryOf(SummaryQuery { version }): QueryOf<SummaryQuery>,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let (seller, version): (UserId, u64) = (path_id(&id, "id")?, version.unwrap_or_default());
    let seen = app.read(Consistency::Linearizable, |state| query::sales_summary(state, seller, version)).await?;
    let summary = seen.value.ok_or_else(|| ApiError::not_found("not_found").log_index(seen.index))?;
    let view =
        SummaryView { from: rfc3339(summary.from_ms), lines: summary.lines.iter().map(SummaryLineView::new).collect() };
    Ok(json(StatusCode::OK, &view, seen.index))
}
