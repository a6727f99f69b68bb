//! Lets a service learn the shop's stage, and add what only it knows.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::app::App;
use crate::app::stage::Stage;
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::roles::ServiceCaller;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct StageReport {
    /// Whether the payments service has a live key, which the ledger records only with its first charge.
    #[serde(default)]
    pub has_live_key: bool,
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct StageView {
    pub stage: Stage,
}

/// `POST /api/services/stage`: returns the shop's stage. A live key makes a new shop require approved sellers.
#[utoipa::path(
    post, path = "/api/services/stage", tag = "services", security(("service" = [])), request_body = StageReport,
    responses((status = 200, description = "The stage", body = StageView))
)]
pub async fn exchange_stage(
    State(app): State<App>,
    caller: ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let StageReport { has_live_key } = body.parse()?;
    if has_live_key {
        caller.require(Service::Payments)?;
        app.require_approved_sellers().await?;
    }
    let stage = if has_live_key { Stage::Live } else { app.stage() };
    Ok(json(StatusCode::OK, &StageView { stage }, app.node.status().applied_index))
}
