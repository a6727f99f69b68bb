//! `/metrics`, `/livez`, `/readyz` and `/version` on the operator listener.

use std::path::PathBuf;
use std::sync::Arc;

use axum::Router;
use axum::extract::{RawQuery, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use holdfast_api::health;
use holdfast_raft::node::Node;
use holdfast_relay::overview::Overview;
use metrics_exporter_prometheus::PrometheusHandle;

use super::sample::sample;
use super::serving::Serving;

/// Returns the routes for one node with this data directory. `overview` reads the state of the events' consumers, if
/// there are any.
pub fn routes(
    node: Node,
    serving: Serving,
    metrics: PrometheusHandle,
    overview: Option<Arc<Overview>>,
    data: PathBuf,
) -> Router {
    Router::new()
        .route("/livez", get(health::live))
        .route("/version", get(health::version))
        .route("/readyz", get(ready).with_state((node.clone(), serving.clone())))
        .route("/metrics", get(render).with_state(Metrics { node, serving, metrics, overview, data }))
}

async fn ready(State((node, serving)): State<(Node, Serving)>, RawQuery(query): RawQuery) -> Response {
    health::readiness(&node, serving.get(), query.as_deref())
}

/// The sources of the metrics.
#[derive(Clone)]
struct Metrics {
    node: Node,
    serving: Serving,
    metrics: PrometheusHandle,
    overview: Option<Arc<Overview>>,
    data: PathBuf,
}

async fn render(State(Metrics { node, serving, metrics, overview, data }): State<Metrics>) -> impl IntoResponse {
    sample(&node, serving.get(), overview.as_deref(), &data).await;
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], metrics.render())
}
