//! Snapshots of this node that are kept while a backup copies them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use bytes::Bytes;
use holdfast_ledger::entities::Operation;
use holdfast_raft::backup::Backup;
use holdfast_raft::node::Node;
use holdfast_raft::snapshot::CHUNK_BYTES_MAX;
use serde::Deserialize;
use serde_json::{Value, json};

use super::audit::AuditActor;
use super::error_response::ErrorResponse;
use crate::backup::{HeldView, described};

/// The maximum number of snapshots that are kept at once. Each keeps its files from being removed.
const HELD_MAX: usize = 2;
/// A snapshot that was not read for this time is released.
const IDLE_MAX: Duration = Duration::from_secs(600);

#[derive(Clone)]
struct KeptSnapshot {
    node: Node,
    snapshots: Arc<Mutex<BTreeMap<u64, (Instant, Backup)>>>,
}

impl KeptSnapshot {
    fn snapshots(&self) -> MutexGuard<'_, BTreeMap<u64, (Instant, Backup)>> {
        self.snapshots.lock().expect("nothing panics while it holds the snapshots")
    }
}

/// Returns the routes for backups.
pub fn backup_routes(node: Node) -> Router {
    Router::new()
        .route("/backup", post(hold))
        .route("/backup/{id}/{file}", get(piece))
        .route("/backup/{id}/release", post(release))
        .with_state(KeptSnapshot { node, snapshots: Arc::default() })
}

/// `POST /backup`: makes a snapshot and keeps it.
async fn hold(State(held): State<KeptSnapshot>, by: AuditActor) -> Result<Json<HeldView>, ErrorResponse> {
    {
        let mut snapshots = held.snapshots();
        snapshots.retain(|_, (used, _)| used.elapsed() < IDLE_MAX);
        if snapshots.len() >= HELD_MAX {
            let message = format!("{HELD_MAX} backups are in progress on this node: wait for one to finish");
            return Err(ErrorResponse(StatusCode::CONFLICT, message));
        }
    }
    let unavailable = |error: &dyn std::fmt::Display| ErrorResponse(StatusCode::SERVICE_UNAVAILABLE, error.to_string());
    let backup = held.node.backup().await.map_err(|error| unavailable(&error))?;
    let manifest = described(&backup).await.map_err(|error| unavailable(&error))?;
    // Without a quorum the row cannot be written, and the backup is needed all the more.
    by.ended(&held.node, Operation::TakeBackup, None, true).await;
    let id = rand::random::<u32>().into();
    held.snapshots().insert(id, (Instant::now(), backup));
    Ok(Json(HeldView { id, manifest }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PieceQuery {
    offset: u64,
}

/// `GET /backup/ID/NUMBER?offset=N`: returns a chunk of a file, which is empty at its end.
async fn piece(
    State(held): State<KeptSnapshot>,
    Path((id, file)): Path<(u64, usize)>,
    Query(query): Query<PieceQuery>,
) -> Result<Bytes, ErrorResponse> {
    let backup = held.snapshots().get_mut(&id).map(|(used, backup)| {
        *used = Instant::now();
        backup.clone()
    });
    let backup = backup.ok_or_else(|| ErrorResponse(StatusCode::NOT_FOUND, "no such snapshot is held here".into()))?;
    let read = backup.read(file, query.offset, CHUNK_BYTES_MAX).await;
    read.map_err(|error| {
        ErrorResponse(StatusCode::SERVICE_UNAVAILABLE, format!("the snapshot cannot be read: {error}"))
    })
}

/// `POST /backup/ID/release`.
async fn release(State(held): State<KeptSnapshot>, Path(id): Path<u64>) -> Json<Value> {
    Json(json!({ "released": held.snapshots().remove(&id).is_some() }))
}
