//! Checks the ledger's invariants on this node with a full scan, like `holdfast verify`.
//!
//! No entry is applied while a scan runs. So there is one scan at a time, and at most one every few seconds. A large
//! ledger is not scanned here, but verified from a backup or on a stopped node.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::state::Meta;
use holdfast_model::operator::audit::{CheckView, ChecksView};
use holdfast_raft::node::Consistency;
use http::StatusCode;

use crate::app::App;
use crate::extract::roles::{Operator, OperatorReader};
use crate::wire::error::ApiError;
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

/// Size limit of a ledger that a serving node scans, in entities and events. Such a scan takes about a second.
const ROWS_MAX: u64 = 200_000;

/// `GET /api/operator/invariants`: returns the result of this node's last scan.
#[utoipa::path(
    get, path = "/api/operator/invariants", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The last scan", body = ChecksView))
)]
pub async fn show(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    Ok(json(StatusCode::OK, &app.checks.view(), app.node.status().applied_index))
}

/// `POST /api/operator/invariants`: starts a scan of this node's state, unless one is running.
#[utoipa::path(
    post, path = "/api/operator/invariants", tag = "operators", security(("session" = ["operator-admin"])),
    responses(
        (status = 202, description = "A scan is running", body = ChecksView),
        (status = 409, description = "The ledger is too large to be scanned while it serves", body = Problem),
    )
)]
pub async fn start(State(app): State<App>, _: Operator) -> Result<Response, ApiError> {
    let rows = app.read(Consistency::Stale, |state| Ok(rows(state.meta()))).await?.value;
    if rows > ROWS_MAX {
        let message = "The ledger is too large to be scanned while it serves; use holdfast verify on a stopped node";
        return Err(ApiError::conflict("ledger_too_large", message).member("rows", &rows).member("max", &ROWS_MAX));
    }
    if app.checks.begin()? {
        let (node, checks) = (app.node.clone(), app.checks.clone());
        tokio::spawn(async move {
            let scan = node.scan(move |state| {
                let findings = check_invariants(state).err().unwrap_or_default();
                CheckView {
                    log_index: state.meta().index,
                    time: rfc3339(state.meta().now_ms),
                    holds: findings.is_empty(),
                    findings,
                    rows,
                    state_hash: format!("{:032x}", state.state_hash()),
                }
            });
            checks.end(scan.await.ok());
        });
    }
    Ok(json(StatusCode::ACCEPTED, &app.checks.view(), app.node.status().applied_index))
}

/// Returns the approximate number of rows that a scan reads.
fn rows(meta: &Meta) -> u64 {
    let events = (meta.event_seq + 1).saturating_sub(meta.outbox_first);
    [meta.tickets, meta.orders, meta.users, meta.idempotency_records, events].iter().sum()
}
