//! `--otlp`: sends traces to a collector by OpenTelemetry's protocol over HTTP.
//!
//! The layers below report durations by `tracing` events of the target [`TARGET`], and know nothing of traces. Here
//! such an event becomes a span in the trace of its log entry ([`Context`]), in the format of OpenTelemetry's SDK,
//! whose exporter sends it. So one trace shows the requests that an entry carried, the entry's stages on the leader,
//! and the services' work on its events.
//!
//! Tracing delays nothing. Spans wait in a bounded queue. If that is full or the collector does not respond, they are
//! dropped and counted.
//!
//! The SDK's tracer and its queue are not used. Our spans are known only once they have ended, in a trace whose id is
//! computed. The SDK's queue reports dropped spans only to a log.
//!
//! There is no sampling, which collectors do better, and metrics are exported separately.

mod layer;
mod spans;

pub use layer::{SpanLayer, TARGET};

use std::sync::OnceLock;
use std::time::Duration;

use holdfast_events::wire::trace::Context;
use opentelemetry_otlp::{ExporterBuildError, Protocol, SpanExporter, WithExportConfig, WithHttpConfig};
use opentelemetry_sdk::trace::{SpanData, SpanExporter as _};
use tokio::sync::mpsc;

use crate::failure::Failure;
use layer::FinishedWork;

/// Maximum number of spans that wait for the collector.
const QUEUED_MAX: usize = 8_192;
/// Maximum number of spans that are sent at once.
const BATCH_MAX: usize = 512;
/// Time for which a span waits for others, so that they are sent together.
const GATHER: Duration = Duration::from_millis(500);
/// Timeout for the collector's response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The identity of this node, and the lineage of its entries.
struct NodeIdentity {
    cluster: String,
    lineage: u16,
    node_id: u64,
}

static IDENTITY: OnceLock<NodeIdentity> = OnceLock::new();

/// Records which node this process is. From then on entries have traces.
pub fn is_node(cluster: &str, lineage: u16, node_id: u64) {
    let _ = IDENTITY.set(NodeIdentity { cluster: cluster.to_string(), lineage, node_id });
}

/// Returns the root of an entry's trace, if this process is a node.
fn entry(index: u64) -> Option<Context> {
    IDENTITY.get().map(|place| Context::of_entry(&place.cluster, place.lineage, index))
}

/// Returns the URL for traces: that of `--otlp`, or else the one in OpenTelemetry's own variables.
pub fn endpoint(otlp: Option<&str>) -> Option<String> {
    let variable = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
    let is = |name: &str, value: &str| variable(name).is_some_and(|found| found.eq_ignore_ascii_case(value));
    let below = |url: &str| format!("{}/v1/traces", url.trim_end_matches('/'));
    if is("OTEL_SDK_DISABLED", "true") {
        return None;
    }
    // These variables may be for other programs, so an unsupported protocol is not an error.
    let speaks_grpc = is("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "grpc") || is("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc");
    let usual = || {
        let named = variable("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT");
        named.or_else(|| variable("OTEL_EXPORTER_OTLP_ENDPOINT").map(|url| below(&url)))
    };
    let is_off = speaks_grpc || is("OTEL_TRACES_EXPORTER", "none");
    otlp.map(below).or_else(|| usual().filter(|_| !is_off))
}

/// Returns the time limit for the collector's response.
fn response_timeout() -> Duration {
    let names = ["OTEL_EXPORTER_OTLP_TRACES_TIMEOUT", "OTEL_EXPORTER_OTLP_TIMEOUT"];
    let told_ms = names.iter().find_map(|name| std::env::var(name).ok()?.parse().ok());
    told_ms.map_or(RESPONSE_TIMEOUT, Duration::from_millis)
}

/// Sends spans to the collector.
pub struct Exporter {
    collector: SpanExporter,
    queue: mpsc::Receiver<FinishedWork>,
}

/// Returns the layer that collects spans, and the exporter that sends them to the collector, whose route for traces is
/// `url`.
pub fn open(url: &str) -> Result<(SpanLayer, Exporter), Failure> {
    let parsed = reqwest::Url::parse(url).map_err(|error| Failure::usage(format!("--otlp {url}: {error}")))?;
    let mut builder = reqwest::Client::builder().timeout(response_timeout()).no_proxy();
    builder = match parsed.scheme() {
        // A machine without a certificate store can still talk to a local collector.
        "http" => builder.tls_certs_only([]),
        "https" => builder,
        _ => return Err(Failure::usage(format!("--otlp {url}: not an http:// or https:// URL"))),
    };
    let http = builder.build().map_err(|error| Failure::cannot_start(format!("HTTP client: {error}")))?;
    let collector = collector(url, http).map_err(|error| Failure::usage(format!("--otlp {url}: {error}")))?;
    let (sender, queue) = mpsc::channel(QUEUED_MAX);
    Ok((SpanLayer::new(sender), Exporter { collector, queue }))
}

/// Makes a client of the collector, with the few retries that the protocol recommends.
fn collector(url: &str, http: reqwest::Client) -> Result<SpanExporter, ExporterBuildError> {
    let builder = SpanExporter::builder().with_http().with_endpoint(url).with_protocol(Protocol::HttpBinary);
    let mut exporter = builder.with_timeout(response_timeout()).with_http_client(http).build()?;
    exporter.set_resource(&spans::resource(None));
    Ok(exporter)
}

impl Exporter {
    /// Sends spans until the layer is dropped.
    pub async fn run(mut self) {
        let mut gathered = Vec::with_capacity(BATCH_MAX);
        let (mut away, mut is_named) = (false, false);
        while self.queue.recv_many(&mut gathered, BATCH_MAX).await > 0 {
            if gathered.len() < BATCH_MAX {
                tokio::time::sleep(GATHER).await;
                while gathered.len() < BATCH_MAX
                    && let Ok(happened) = self.queue.try_recv()
                {
                    gathered.push(happened);
                }
            }
            let batch: Vec<SpanData> = gathered.drain(..).flat_map(|happened| spans::spans(&happened, entry)).collect();
            let count = batch.len() as u64;
            if let Some(NodeIdentity { cluster, node_id, .. }) = IDENTITY.get().filter(|_| !is_named) {
                self.collector.set_resource(&spans::resource(Some(format!("{cluster}/{node_id}"))));
                is_named = true;
            }
            match self.collector.export(batch).await {
                Ok(()) => away = false,
                Err(error) => {
                    dropped(count);
                    if !std::mem::replace(&mut away, true) {
                        tracing::warn!(%error, "traces are not collected");
                    }
                }
            }
        }
    }
}

fn dropped(count: u64) {
    metrics::counter!("holdfast_spans_dropped_total").increment(count);
}
