//! Begins the job that reminds a show's holders a day before it starts. Since version 6 of the cluster.
//!
//! The time is in the show's row, and `ShowReminders` follows from it. So a move reschedules the reminder, and a
//! cancellation drops it, in the same write.

use crate::entities::JobKind;
use crate::entry::Entry;
use crate::entry::shows::index_keys;
use crate::id::{JobId, ShowId};
use crate::limits::JOB_ROWS_PER_ENTRY_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    pub(crate) fn reminder_is_due(&self) -> bool {
        self.fronts.reminder_ms.is_some_and(|reminder_ms| reminder_ms <= self.meta.now_ms)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Begins the jobs of due reminders, at most `max`. A show that has started, or has sold nothing, gets none.
    pub fn sweep_reminders(&mut self, max: usize) -> Result<(), StoreError> {
        for _ in 0..max.min(JOB_ROWS_PER_ENTRY_MAX) {
            if !self.state.reminder_is_due() {
                break;
            }
            let key = self.state.keys(Table::ShowReminders, &[], 1)?.pop().unwrap_or_default();
            let id = keys::id_at(&key, size_of::<u64>());
            let id = ShowId(id.ok_or_else(|| corrupt(Table::ShowReminders, &key, "no reminder is due"))?);
            let show = self.show_counters(id)?;
            let before = index_keys(id, show);
            show.reminder_ms = None;
            let (after, starts_ms) = (index_keys(id, show), show.details.starts_ms);
            self.reindex_show(&before, &after)?;
            if self.now_ms() < starts_ms && self.tickets_sold(id)? > 0 {
                let job = JobId(self.mint());
                self.begin_job(id, job, JobKind::Reminder, "")?;
            }
        }
        Ok(())
    }
}
