//! Tells a silent node from a busy one, so that a request neither waits for a lost machine nor is sent twice in a rush.
//!
//! A busy node still responds to its liveness check. A node is silent if it does not, while another one does.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};

/// A request that takes this long causes a probe, whose result is then shared for the same time.
const SLOW: Duration = Duration::from_millis(400);
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// The time of the last probe, and which nodes responded to it.
#[derive(Default)]
pub(super) struct SilenceDetector(Mutex<Option<(Instant, Vec<bool>)>>);

impl SilenceDetector {
    /// Resolves once the node at `urls[index]` is silent.
    pub(super) async fn detect(&self, http: &reqwest::Client, urls: &[String], index: usize) {
        loop {
            sleep(SLOW).await;
            let mut last = self.0.lock().await;
            if last.as_ref().is_none_or(|(at, _)| at.elapsed() >= SLOW) {
                let probes = urls.iter().map(|url| http.get(format!("{url}/livez")).timeout(PROBE_TIMEOUT).send());
                let responded = join_all(probes).await.iter().map(Result::is_ok).collect();
                *last = Some((Instant::now(), responded));
            }
            if last.as_ref().is_some_and(|(_, responded)| !responded[index] && responded.contains(&true)) {
                return;
            }
        }
    }
}
