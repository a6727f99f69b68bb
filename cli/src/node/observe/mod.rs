//! The metrics of this process, and whether it is alive and ready.
//!
//! Events are counted where they happen, through the `metrics` macros. Values that can be read at any time are read for
//! each request of `/metrics`. The [`catalogue`] contains all names.

pub mod catalogue;
mod routes;
mod sample;
mod serving;
mod zeros;

pub use routes::routes;
pub use serving::Serving;

use std::sync::OnceLock;
use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_services::health;
use metrics::Unit;
use metrics_exporter_prometheus::PrometheusHandle;

use catalogue::{CATALOGUE, Kind, Metric, Of};

/// The recorder of this process. There is only one, even if several nodes run in it.
static RECORDER: OnceLock<PrometheusHandle> = OnceLock::new();

/// Collects the metrics of this process from now on.
pub fn install() -> PrometheusHandle {
    let handle = RECORDER.get_or_init(|| {
        let handle = health::install_metrics();
        CATALOGUE.iter().for_each(describe);
        zeros::begin();
        // A value of 0 would mean that a drill has failed.
        metrics::gauge!("holdfast_backup_drill_holds").set(f64::NAN);
        metrics::gauge!("holdfast_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
        let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        metrics::gauge!("holdfast_start_time_seconds").set(since_epoch.as_secs_f64());
        handle
    });
    handle.clone()
}

/// Describes a metric, and initialises one without labels to 0, so that it is exported from the start. [`zeros`] does
/// so for counters with labels.
fn describe(metric: &Metric) {
    let Metric { name, kind, help, .. } = *metric;
    let unit = if metric.unit() == "seconds" { Unit::Seconds } else { Unit::Count };
    let starts = metric.labels.is_empty() && metric.of == Of::Node;
    match kind {
        Kind::Counter => {
            metrics::describe_counter!(name, unit, help);
            if starts {
                metrics::counter!(name).increment(0);
            }
        }
        Kind::Gauge => {
            metrics::describe_gauge!(name, unit, help);
            if starts {
                metrics::gauge!(name).set(0.0);
            }
        }
        Kind::Histogram => {
            metrics::describe_histogram!(name, unit, help);
            if starts {
                drop(metrics::histogram!(name));
            }
        }
    }
}
