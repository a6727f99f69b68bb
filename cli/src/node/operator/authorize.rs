//! Permissions at the operator's listener, by certificate.
//!
//! An operator may do everything. A node may make cheap reads and request admission. So a stolen node key cannot remove
//! a member.

use axum::extract::Request;
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use holdfast_raft::transport::principal::{Principal, PrincipalKind};

use super::error_response::ErrorResponse;

/// Rejects a request that its certificate does not permit. Without TLS, everybody who reaches the listener is an
/// operator.
pub async fn require_operator(request: Request, next: Next) -> Response {
    let principal = request.extensions().get::<Principal>();
    let may = match principal.map(|principal| principal.who) {
        None | Some(PrincipalKind::Operator) => true,
        Some(_) => {
            let path = request.uri().path();
            (request.method() == Method::GET && !path.starts_with("/debug/")) || path == "/cluster/join"
        }
    };
    match may {
        true => next.run(request).await,
        false => {
            let message = "an operator's certificate is needed: holdfast certs issue --operator";
            ErrorResponse(StatusCode::FORBIDDEN, message.into()).into_response()
        }
    }
}
