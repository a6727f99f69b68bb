//! Looks for events that the stream has lost or changed before its end, as when a bit flips on the broker's disk.
//!
//! Consumers skip such an event without noticing, and the relay cannot put it back. So it is named to the operators.

use std::time::Duration;

use super::session::Opened;
use super::{Relay, RelayError};
use crate::check::{OutboxRows, compare};
use crate::outbox::Outbox;

/// The pause after each page of events, which leaves the broker and the connection to the new ones.
const PAUSE: Duration = Duration::from_millis(10);
const ATTEMPTS_MAX: u32 = 3;
/// The number of events that a problem names.
const NAMED_MAX: usize = 10;

impl<O: Outbox> Relay<O> {
    /// Compares the events that were in the stream when the session began, and records those that differ.
    pub(super) async fn audit(&self, opened: &Opened) {
        for _ in 0..ATTEMPTS_MAX {
            let Err(error) = self.find_lost(opened).await else { return };
            tracing::warn!("the stream cannot be searched for lost events at the moment: {error}");
            tokio::time::sleep(self.settings.stopped_backoff).await;
        }
    }

    async fn find_lost(&self, Opened { connection, stream, first, last, .. }: &Opened) -> Result<(), RelayError> {
        let slowest = connection.consumers(stream).await?.iter().map(|consumer| consumer.ack_floor).min();
        // A consumer that has connected before the relay may have passed a gap already.
        let unhandled = last.saturating_sub(slowest.unwrap_or(*last));
        let count = unhandled.max(self.settings.audited_min).min(self.settings.audited_max);
        let from = (last.saturating_sub(count) + 1).max(*first);
        let report = compare(&OutboxRows(&*self.outbox), &**connection, stream, from..=*last, PAUSE).await?;
        if report.is_clean() {
            return Ok(());
        }
        let mut names = Vec::new();
        for seq in report.numbers.iter().take(NAMED_MAX) {
            let what = self.row(*seq).await?.map(|it| format!(" ({} of {})", it.event_type.name(), it.entity));
            names.push(format!("event {seq}{}", what.unwrap_or_default()));
        }
        let more = report.missing + report.different + report.duplicates - names.len() as u64;
        let more = if more > 0 { format!(" and {more} more") } else { String::new() };
        self.shared.record_lost(names.join(", ") + &more);
        Ok(())
    }
}
