//! Callers with a role: operators, and services with their own signing keys.

use axum::extract::FromRequestParts;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::Roles;
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::request::Parts;

use super::session::{Caller, Identity};
use crate::app::App;
use crate::wire::error::ApiError;

/// A caller with the role operator-read or operator-admin.
pub struct OperatorReader;

/// A caller with the role operator-admin.
pub struct Operator(pub Caller);

impl FromRequestParts<App> for OperatorReader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<OperatorReader, ApiError> {
        let (_, roles) = caller_and_roles(parts, app).await?;
        if !(roles.operator_read || roles.operator_admin) {
            return Err(ApiError::forbidden("forbidden", "Your role does not allow this"));
        }
        Ok(OperatorReader)
    }
}

impl FromRequestParts<App> for Operator {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Operator, ApiError> {
        let (caller, roles) = caller_and_roles(parts, app).await?;
        if !roles.operator_admin {
            return Err(ApiError::forbidden("forbidden", "Your role does not allow this"));
        }
        Ok(Operator(caller))
    }
}

/// Reads the caller's roles from this node's state. A change of roles ends all earlier sessions, so the state is recent
/// enough for any valid session.
async fn caller_and_roles(parts: &mut Parts, app: &App) -> Result<(Caller, Roles), ApiError> {
    let caller = Caller::from_request_parts(parts, app).await?;
    if caller.is_program() {
        return Err(ApiError::forbidden("key_not_allowed", "No API key acts as an operator; sign in"));
    }
    let user = app.read(Consistency::Stale, |state| query::user(state, caller.signed_in.user)).await?.value;
    Ok((caller, user.ok_or_else(ApiError::not_signed_in)?.roles))
}

/// A service. Other callers get 401.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServiceCaller(pub Service);

impl ServiceCaller {
    /// Returns 403 unless the caller is this service.
    pub fn require(self, service: Service) -> Result<(), ApiError> {
        if self.0 == service {
            return Ok(());
        }
        Err(ApiError::forbidden("wrong_service", "This is for another service"))
    }
}

impl FromRequestParts<App> for ServiceCaller {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<ServiceCaller, ApiError> {
        match parts.extensions.get() {
            Some(Identity::Service(service)) => {
                app.node.note_service_call(*service);
                Ok(ServiceCaller(*service))
            }
            Some(Identity::Unknown(error)) => Err(error.clone()),
            _ => Err(ApiError::not_signed_in()),
        }
    }
}
