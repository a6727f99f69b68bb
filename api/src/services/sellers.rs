//! The sellers of tickets and shows, by which the notifications service filters the events of organisers' webhooks.

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_ledger::id::Id;
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::query;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, QueryOf, ReadQuery};
use crate::wire::error::ApiError;
use crate::wire::headers::json;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct SellersQuery {
    /// The ids of tickets or shows, separated by commas.
    ids: Option<String>,
}

/// `GET /api/services/sellers`: returns the seller's id for the id of each ticket and organised show. Unknown ids are
/// left out.
#[utoipa::path(
    get, path = "/api/services/sellers", tag = "services", security(("service" = [])), params(SellersQuery, ReadQuery),
    responses((status = 200, description = "The sellers by id", body = BTreeMap<String, String>))
)]
pub async fn sellers(
    State(app): State<App>,
    caller: ServiceCaller,
    QueryOf(asked): QueryOf<SellersQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let ids: Option<Vec<Id>> = asked.ids.iter().flat_map(|ids| ids.split(',')).map(|id| id.parse().ok()).collect();
    let message = format!("ids must be at most {ORDER_TICKETS_MAX} ids, separated by commas");
    let ids = ids.filter(|ids| ids.len() <= ORDER_TICKETS_MAX);
    let ids = ids.ok_or_else(|| ApiError::bad_field("ids", "invalid", message))?;
    let read = |state: &Ledger| {
        let mut sellers = BTreeMap::new();
        for id in &ids {
            sellers.extend(query::seller_of(state, *id)?.map(|seller| (id.to_string(), seller)));
        }
        Ok(sellers)
    };
    let seen = app.read(freshness, read).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}
