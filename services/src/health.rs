//! The health endpoints of a service: `/livez`, `/readyz`, and Prometheus metrics at `/metrics`.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use metrics_exporter_prometheus::{PrometheusBuilder, PrometheusHandle};

/// The interval at which samples of histograms are added to their buckets, even if nobody reads the metrics. Until then
/// each sample takes memory.
const UPKEEP_INTERVAL: Duration = Duration::from_secs(5);

/// Upper bounds of the buckets of every histogram, in seconds.
const BUCKETS_S: &[f64] = &[
    0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0,
    10.0, 30.0, 60.0,
];

/// The dependencies of a service, and whether each is currently available. Clones share the state.
#[derive(Clone, Default)]
pub struct Readiness(Arc<Mutex<BTreeMap<&'static str, bool>>>);

impl Readiness {
    /// Creates the state with these dependencies, all initially unavailable.
    pub fn new(needs: &[&'static str]) -> Readiness {
        Readiness(Arc::new(Mutex::new(needs.iter().map(|need| (*need, false)).collect())))
    }

    pub fn set(&self, need: &'static str, has: bool) {
        self.0.lock().expect("no panic while needs are noted").insert(need, has);
    }

    /// Returns the dependencies that are unavailable.
    pub fn missing(&self) -> Vec<&'static str> {
        let needs = self.0.lock().expect("no panic while needs are noted");
        needs.iter().filter(|(_, has)| !**has).map(|(need, _)| *need).collect()
    }
}

/// Installs the process's metrics recorder. After a second call, metrics still go to the first recorder. Must be called
/// inside the runtime.
pub fn install_metrics() -> PrometheusHandle {
    let builder = PrometheusBuilder::new().set_buckets(BUCKETS_S).expect("the buckets are not empty");
    let recorder = builder.build_recorder();
    let handle = recorder.handle();
    // This fails only on a second call, and then the first recorder keeps collecting.
    let _ = metrics::set_global_recorder(recorder);
    let upkeep = handle.clone();
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(UPKEEP_INTERVAL).await;
            upkeep.run_upkeep();
        }
    });
    handle
}

/// Returns the routes. They open no socket: the caller serves them on a listener.
pub fn routes(metrics: PrometheusHandle, readiness: Readiness) -> Router {
    Router::new()
        .route("/livez", get(|| async { "ok" }))
        .route("/readyz", get(ready).with_state(readiness.clone()))
        .route("/metrics", get(render).with_state((metrics, readiness)))
}

async fn ready(State(readiness): State<Readiness>) -> impl IntoResponse {
    match readiness.missing() {
        missing if missing.is_empty() => (StatusCode::OK, "ok".to_string()),
        missing => (StatusCode::SERVICE_UNAVAILABLE, format!("missing: {}", missing.join(", "))),
    }
}

async fn render(State((metrics, readiness)): State<(PrometheusHandle, Readiness)>) -> impl IntoResponse {
    metrics::gauge!("holdfast_service_ready").set(u8::from(readiness.missing().is_empty()));
    metrics.run_upkeep();
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], metrics.render())
}
