//! The scans of the ledger's invariants on this node: one at a time, at most one every few seconds.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_model::operator::audit::{CheckView, ChecksView};
use tokio::time::Instant;

use crate::wire::error::ApiError;

/// Minimum interval between the starts of two scans.
const INTERVAL: Duration = Duration::from_secs(10);

/// The scans of this process.
#[derive(Clone, Default)]
pub struct Checks(Arc<Mutex<Scans>>);

#[derive(Default)]
struct Scans {
    started_at: Option<Instant>,
    running: bool,
    last: Option<CheckView>,
}

impl Checks {
    pub fn view(&self) -> ChecksView {
        let scans = self.0.lock().expect("nothing panics while it holds the scans");
        ChecksView { running: scans.running, last: scans.last.clone() }
    }

    /// Returns `true` if the caller must start a scan, and `false` if one is running.
    pub fn begin(&self) -> Result<bool, ApiError> {
        let mut scans = self.0.lock().expect("nothing panics while it holds the scans");
        if scans.running {
            return Ok(false);
        }
        if let Some(left) = scans.started_at.and_then(|at| INTERVAL.checked_sub(at.elapsed())) {
            return Err(ApiError::rate_limited(left.as_secs() + 1));
        }
        scans.started_at = Some(Instant::now());
        scans.running = true;
        Ok(true)
    }

    pub fn end(&self, found: Option<CheckView>) {
        let mut scans = self.0.lock().expect("nothing panics while it holds the scans");
        scans.running = false;
        if let Some(found) = &found {
            metrics::counter!("holdfast_invariant_checks_total").increment(1);
            metrics::gauge!("holdfast_invariants_violated").set(found.findings.len() as f64);
        }
        scans.last = found.or(scans.last.take());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_one_scan_at_a_time_and_not_too_often() {
        let checks = Checks::default();
        assert!(checks.begin().unwrap());
        assert!(!checks.begin().unwrap(), "one runs already");
        checks.end(None);
        assert_eq!(checks.begin().unwrap_err().first().code, "rate_limited");
    }
}
