//! The services' part in the list of problems: they report what fails for them, and email the list to operators.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_ledger::query;
use holdfast_model::operator::go_live::ProviderWebhooksView;
use holdfast_model::services::ProblemsToEmail;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::ToSchema;

use crate::app::App;
use crate::app::observations::Dependency;
use crate::cluster_views::members::problem_view;
use crate::extract::body::JsonBody;
use crate::extract::precondition;
use crate::extract::roles::ServiceCaller;
use crate::wire::error::ApiError;
use crate::wire::headers::json;

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct FailureReport {
    /// The dependencies that fail at the moment.
    #[serde(default)]
    failing: Vec<Dependency>,
    /// The random id of the calling process, if it could do the service's work alone. It then counts as a spare.
    ready_instance: Option<u32>,
    /// From a payments service that takes the provider's webhooks.
    webhooks: Option<ProviderWebhooksView>,
}

/// `POST /api/services/problems`: reports whether an instance of a service is ready, and which dependencies fail.
#[utoipa::path(
    post, path = "/api/services/problems", tag = "services", security(("service" = [])), request_body = FailureReport,
    responses((status = 200, description = "The node has taken note"))
)]
pub async fn report_failures(
    State(app): State<App>,
    ServiceCaller(service): ServiceCaller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let FailureReport { failing, ready_instance, webhooks } = body.parse()?;
    if let Some(webhooks) = webhooks.filter(|_| service == Service::Payments) {
        app.monitor.note_webhooks(webhooks);
    }
    if let Some(id) = ready_instance {
        app.node.note_ready_instance(service, id);
    }
    failing.into_iter().for_each(|dependency| app.monitor.note_failure(dependency));
    Ok(json(StatusCode::OK, &serde_json::Map::new(), app.node.status().applied_index))
}

/// `GET /api/services/problems`: returns the shop's problems, and who is told of them. It needs no leader.
#[utoipa::path(
    get, path = "/api/services/problems", tag = "services", security(("service" = [])),
    responses((status = 200, description = "The problems and the recipients", body = ProblemsToEmail))
)]
pub async fn problems_to_email(State(app): State<App>, caller: ServiceCaller) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let seen = app.read(Consistency::Stale, query::administrator_addresses).await?;
    let problems = app.problems().await.into_iter().map(problem_view).collect();
    Ok(json(StatusCode::OK, &ProblemsToEmail { problems, recipients: seen.value }, seen.index))
}
