//! Plans and makes membership changes.

use axum::Json;
use axum::extract::State;
use axum::extract::rejection::JsonRejection;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use holdfast_raft::membership_plan::{Change, Plan};
use holdfast_raft::node::{ManageError, Node, Unavailable};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::audit::{AuditActor, named};
use super::error_response::retry_after;

/// A change to plan or to make.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Asked {
    /// `None`: only the state of the members.
    pub change: Option<Change>,
    /// The membership that the plan was made for. A change of any other is rejected.
    pub basis: Option<u64>,
}

/// The member that is to drain before its removal.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Drain {
    pub node_id: u64,
}

/// The time to wait before that member is removed.
#[derive(Debug, Serialize, Deserialize)]
pub struct Draining {
    pub wait_ms: u64,
}

/// The reason why a change was not planned or made: a status, a stable name for scripts, and one line.
pub struct Rejected {
    status: StatusCode,
    code: &'static str,
    message: String,
}

impl Rejected {
    /// Returns a permanent rejection.
    pub fn for_good(message: &str) -> Rejected {
        Rejected { status: StatusCode::CONFLICT, code: "refused", message: message.into() }
    }

    /// Returns the rejection of a malformed request body.
    pub fn malformed(message: &str) -> Rejected {
        Rejected { status: StatusCode::BAD_REQUEST, code: "bad_request", message: message.into() }
    }
}

impl IntoResponse for Rejected {
    fn into_response(self) -> Response {
        let is_undone = ["no_leader", "overloaded", "stopping", "removed"].contains(&self.code);
        let retry = retry_after(self.status).filter(|_| is_undone);
        (self.status, retry, Json(json!({ "error": self.message, "code": self.code }))).into_response()
    }
}

impl From<Unavailable> for Rejected {
    fn from(error: Unavailable) -> Rejected {
        let code = match error {
            Unavailable::NoLeader => "no_leader",
            Unavailable::Unknown => "unknown",
            Unavailable::Overloaded => "overloaded",
            Unavailable::TooLarge => "too_large",
            Unavailable::Stopping => "stopping",
            Unavailable::Version { .. } => "version",
            Unavailable::Removed => "removed",
        };
        Rejected { status: StatusCode::SERVICE_UNAVAILABLE, code, message: error.to_string() }
    }
}

impl From<ManageError> for Rejected {
    fn from(error: ManageError) -> Rejected {
        match error {
            ManageError::Unavailable(error) => error.into(),
            ManageError::Refused(refusal) => {
                Rejected { status: StatusCode::CONFLICT, code: refusal.code(), message: refusal.to_string() }
            }
            ManageError::NotTakenOver(_) => {
                Rejected { status: StatusCode::SERVICE_UNAVAILABLE, code: "not_taken_over", message: error.to_string() }
            }
        }
    }
}

impl From<JsonRejection> for Rejected {
    fn from(rejection: JsonRejection) -> Rejected {
        Rejected { status: rejection.status(), code: "bad_request", message: rejection.body_text() }
    }
}

/// `POST /cluster/plan`: returns the effect of a change.
pub async fn plan(State(node): State<Node>, body: Result<Json<Asked>, JsonRejection>) -> Result<Json<Plan>, Rejected> {
    let Json(asked) = body?;
    Ok(Json(node.plan(asked.change).await?))
}

/// `POST /cluster/drain`: makes a member fail its readiness check, while it still serves.
pub async fn drain(
    State(node): State<Node>,
    body: Result<Json<Drain>, JsonRejection>,
) -> Result<Json<Draining>, Rejected> {
    let Json(Drain { node_id }) = body?;
    Ok(Json(Draining { wait_ms: node.drain_member(node_id).await.as_millis() as u64 }))
}

/// `POST /cluster/change`: makes a change, records it in the audit, and returns the members after it.
pub async fn change(
    State(node): State<Node>,
    by: AuditActor,
    body: Result<Json<Asked>, JsonRejection>,
) -> Result<Json<Option<Plan>>, Rejected> {
    let Json(asked) = body?;
    let change = asked.change.ok_or_else(|| Rejected::malformed("change: which one?"))?;
    let (operation, of) = named(&change);
    by.asks(&node, operation, of).await?;
    let made = node.change(change, asked.basis).await;
    by.ended(&node, operation, of, made.is_ok()).await;
    made?;
    // The change is made. Without a leader at this moment, only the state of the members is missing.
    Ok(Json(node.plan(None).await.ok()))
}
