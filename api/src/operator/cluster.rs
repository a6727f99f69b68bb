//! The state of the cluster for operators: the leader, the progress of each node, and the size of the ledger.

use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::state::Meta;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::services::ProblemView;
use holdfast_raft::node::{Consistency, Progress, Status};
use holdfast_raft::types::NodeRecord;
use http::StatusCode;

use crate::app::{App, Ledger};
use crate::cluster_views::members::{ClusterView, LedgerView, MemberView, SpareView, problem_view};
use crate::extract::roles::OperatorReader;
use crate::routes::live::{self, Frame, Reader, ResumeQuery, Watched};
use crate::wire::error::ApiError;
use crate::wire::headers::json;

/// The interval at which a stream reads the cluster's state.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl LedgerView {
    fn new(meta: &Meta) -> LedgerView {
        LedgerView {
            lineage: meta.lineage,
            log_index: meta.index,
            now: rfc3339(meta.now_ms),
            tickets: meta.tickets,
            tickets_sold: meta.tickets_sold,
            tickets_withdrawn: meta.tickets_withdrawn,
            locks_live: meta.locks_live,
            orders: meta.orders,
            orders_live: meta.orders_live,
            orders_complete: meta.orders_complete,
            users: meta.users,
            payments_open: meta.payments_open,
            event_seq: meta.event_seq,
        }
    }
}

/// Returns whether a majority of the voters responds to the leader.
fn has_quorum(progress: &Progress, members: &[(u64, NodeRecord, bool)]) -> bool {
    let voters = members.iter().filter(|(_, _, votes)| *votes);
    let live = voters.clone().filter(|(node_id, _, _)| progress.live.contains(node_id)).count();
    live * 2 > voters.count()
}

impl ClusterView {
    fn new(status: Status, progress: Option<&Progress>, meta: &Meta) -> ClusterView {
        let leader = progress.map(|progress| progress.leader).or(status.leader);
        let member = |(node_id, record, voter): (u64, NodeRecord, bool)| MemberView {
            node_id,
            http_addr: record.http_addr,
            peer_addr: record.peer_addr,
            voter,
            leader: leader == Some(node_id),
            live: progress.map(|progress| progress.live.contains(&node_id)),
            lag_entries: progress.and_then(|progress| progress.lag_entries.get(&node_id).copied()),
        };
        ClusterView {
            cluster_id: format!("{:032x}", status.cluster_id),
            node_id: status.node_id,
            leader,
            term: status.term,
            last_log_index: status.last_log_index,
            committed_index: status.committed_index,
            applied_index: status.applied_index,
            ready: status.ready,
            has_quorum: progress.is_some_and(|progress| has_quorum(progress, &status.members)),
            members: status.members.into_iter().map(member).collect(),
            ledger: LedgerView::new(meta),
        }
    }
}

/// `GET /api/operator/cluster`: returns the leader, the progress of each node, and the size of the ledger. Without a
/// quorum the response contains only this node's own knowledge.
#[utoipa::path(
    get, path = "/api/operator/cluster", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The cluster", body = ClusterView))
)]
pub async fn show(State(app): State<App>, _: OperatorReader) -> Result<Response, ApiError> {
    let progress = app.node.progress().await.ok();
    let status = app.node.status();
    let meta = app.read(Consistency::Stale, |state| Ok(state.meta().clone())).await?.value;
    Ok(json(StatusCode::OK, &ClusterView::new(status, progress.as_ref(), &meta), meta.index))
}

/// `GET /api/operator/problems`: lists what is wrong with the shop. It needs no leader.
#[utoipa::path(
    get, path = "/api/operator/problems", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "All current problems", body = Vec<ProblemView>))
)]
pub async fn problems(State(app): State<App>, _: OperatorReader) -> Response {
    let problems: Vec<ProblemView> = app.problems().await.into_iter().map(problem_view).collect();
    json(StatusCode::OK, &problems, app.node.status().applied_index)
}

/// `GET /api/operator/spares`: lists which parts of the shop have a spare that was tried. It needs no leader.
#[utoipa::path(
    get, path = "/api/operator/spares", tag = "operators", security(("session" = ["operator-read"])),
    responses((status = 200, description = "The parts that the shop has", body = Vec<SpareView>))
)]
pub async fn spares(State(app): State<App>, _: OperatorReader) -> Response {
    let spares: Vec<SpareView> = app.node.spares().await.into_iter().map(Into::into).collect();
    json(StatusCode::OK, &spares, app.node.status().applied_index)
}

/// `GET /api/operator/cluster/events`: streams the cluster's state as server-sent events, about once a second while it
/// changes.
#[utoipa::path(
    get, path = "/api/operator/cluster/events", tag = "operators", security(("session" = ["operator-read"])),
    params(ResumeQuery),
    responses(
        (status = 200, description = "An event stream", body = String, content_type = "text/event-stream"),
    )
)]
pub async fn follow(State(app): State<App>, _: OperatorReader, reader: Reader) -> Result<Response, ApiError> {
    Ok(live::respond(app, reader, ClusterWatched { progress: None, told: None }))
}

struct ClusterWatched {
    progress: Option<Progress>,
    told: Option<Frame>,
}

impl Watched for ClusterWatched {
    async fn prepare(&mut self, app: &App) {
        self.progress = app.node.progress().await.ok();
    }

    fn poll(&mut self, app: &App, state: &Ledger) -> Result<Vec<Frame>, StoreError> {
        let view = ClusterView::new(app.node.status(), self.progress.as_ref(), state.meta());
        let frame = Frame::new("cluster", Some(state.meta().index), &view);
        let is_known = self.told.replace(frame.clone()).as_ref() == Some(&frame);
        Ok(if is_known { Vec::new() } else { vec![frame] })
    }

    fn poll_interval(&self) -> Duration {
        POLL_INTERVAL
    }

    fn rest(&self, _app: &App) -> Duration {
        POLL_INTERVAL
    }
}
