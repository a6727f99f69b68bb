//! The endpoint from which the notifications service reads a seller's daily summary.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::SummaryLine;
use holdfast_ledger::id::UserId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::app::App;
use crate::extract::roles::ServiceCaller;
use crate::extract::{PathText, QueryOf};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::CurrencyCode;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct SummaryQuery {
    /// The version of the event `user:sales_summarised`.
    version: Option<u64>,
}

/// A seller's sales of one day, before refunds.
#[derive(Serialize, ToSchema)]
#[schema(as = SalesSummary)]
struct SummaryView<'a> {
    /// The time of the first sale.
    from: Rfc3339,
    lines: Vec<LineView<'a>>,
}

/// The sales of one show in one currency.
#[serde_with::skip_serializing_none]
#[derive(Serialize, ToSchema)]
#[schema(as = SalesSummaryLine)]
#[serde(rename_all = "camelCase")]
struct LineView<'a> {
    /// The show. Absent in the line of all shows beyond the first 20.
    name: Option<&'a str>,
    starts_at: Option<Rfc3339>,
    time_zone: Option<&'a str>,
    tickets: u64,
    amount: Price,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
}

impl<'a> LineView<'a> {
    fn new(line: &'a SummaryLine) -> LineView<'a> {
        let show = line.show.as_ref();
        LineView {
            name: show.map(|show| show.name.as_str()),
            starts_at: show.and_then(|show| show.starts_ms).map(rfc3339),
            time_zone: show.and_then(|show| show.zone.as_deref()),
            tickets: line.tickets,
            amount: Price::new(line.amount_minor, line.currency),
            currency: line.currency,
        }
    }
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
    let view = SummaryView { from: rfc3339(summary.from_ms), lines: summary.lines.iter().map(LineView::new).collect() };
    Ok(json(StatusCode::OK, &view, seen.index))
}
