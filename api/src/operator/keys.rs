//! The signing keys of services.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::App;
use crate::app::signing_key::base64url_encode;
use crate::extract::PathText;
use crate::extract::precondition;
use crate::extract::roles::{Operator, OperatorReader};
use crate::wire::error::ApiError;
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::IfMatchParam;

/// The public key of a service.
#[derive(Serialize, ToSchema)]
#[schema(as = ServiceKey)]
#[serde(rename_all = "camelCase")]
struct KeyView {
    key_id: String,
    /// `payments` or `notifications`.
    service: &'static str,
    /// Ed25519, base64url.
    public_key: String,
    registered_at: Rfc3339,
}

/// `GET /api/operator/service-keys`: returns the public keys of all services. They are registered on the operator
/// listener.
#[utoipa::path(
    get, path = "/api/operator/service-keys", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "All service keys", body = Vec<KeyView>))
)]
pub async fn list(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    let seen = app.read(Consistency::Linearizable, query::service_keys).await?;
    let view = |(key_id, key): (String, holdfast_ledger::entities::ServiceKey)| KeyView {
        key_id,
        service: match key.service {
            Service::Payments => "payments",
            Service::Notifications => "notifications",
        },
        public_key: base64url_encode(&key.public_key),
        registered_at: rfc3339(key.registered_ms),
    };
    let views: Vec<_> = seen.value.into_iter().map(view).collect();
    Ok(json(StatusCode::OK, &views, seen.index))
}

/// `DELETE /api/operator/service-keys/:key`: revokes the key. Requests that it has signed are rejected from now on.
#[utoipa::path(
    delete, path = "/api/operator/service-keys/{key}", tag = "operators", security(("session" = ["operator-admin"])),
    params(IfMatchParam), responses((status = 204, description = "Revoked"))
)]
pub async fn revoke(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(key_id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let done = precondition::propose(&app, &caller, &headers, Command::RevokeServiceKey { key_id }).await??;
    Ok(no_content(done.decided_at))
}
