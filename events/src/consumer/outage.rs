//! Logs the beginning and the end of a consumer's outage.
//!
//! A broker cluster briefly fails requests whenever it elects a leader, also right after a consumer was created. Such
//! failures are not worth a warning.

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::Instant;

use crate::broker::BrokerError;

/// Failures are logged once they have lasted this long.
const GRACE: Duration = Duration::from_secs(5);

/// The failures of one worker since its last successful fetch.
#[derive(Default)]
pub(super) struct Outage(Mutex<Option<Failing>>);

struct Failing {
    since: Instant,
    logged: Option<BrokerError>,
}

impl Outage {
    fn lock(&self) -> MutexGuard<'_, Option<Failing>> {
        self.0.lock().expect("no holder of the outage panics")
    }

    /// Records a failure. Returns whether it is to be logged: it has lasted or needs an operator, and its reason is new.
    pub(super) fn failed(&self, error: &BrokerError) -> bool {
        let mut failing = self.lock();
        let failing = failing.get_or_insert_with(|| Failing { since: Instant::now(), logged: None });
        let is_serious = matches!(error, BrokerError::Misconfigured(_)) || failing.since.elapsed() >= GRACE;
        is_serious && failing.logged.replace(error.clone()).as_ref() != Some(error)
    }

    /// Records a success. Returns whether a logged outage has ended.
    pub(super) fn ended(&self) -> bool {
        self.lock().take().is_some_and(|failing| failing.logged.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lasting_failures_and_their_end_are_logged() {
        let (outage, down) = (Outage::default(), BrokerError::Unavailable("no leader".into()));
        assert!(!outage.failed(&down) && !outage.ended(), "an election");

        assert!(!outage.failed(&down));
        outage.lock().as_mut().expect("it fails").since -= GRACE;
        assert!(outage.failed(&down) && !outage.failed(&down), "once for each reason");
        assert!(outage.ended() && !outage.ended());

        assert!(outage.failed(&BrokerError::Misconfigured("another filter".into())), "at once");
    }
}
