//! `RecordProgress`: adds to the events that consumers have finished. By the notifications service.
//!
//! A restore issues the numbers of lost events again, so a report counts only in its own lineage.
//!
//! Story: "consumers record their progress".

use crate::entities::{ConsumerId, Progress, ProgressRow};
use crate::entry::{Caller, Decided, Entry};
use crate::limits::PROGRESS_ITEMS_MAX;
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    lineage: u16,
    reports: &[(ConsumerId, Progress)],
) -> Decided {
    caller.operator_or_notifications()?;
    let meta = &entry.state.meta;
    if lineage != meta.lineage {
        return Err(Refusal::Invalid { field: Field::Lineage }.into());
    }
    let is_past = |report: &Progress| {
        report.done.iter().all(|(first, last)| first <= last && *last <= meta.event_seq)
            && report.emails.iter().all(|(seq, _)| *seq <= meta.event_seq)
    };
    let items: usize = reports.iter().map(|(_, report)| report.items().max(1)).sum();
    if items > 2 * PROGRESS_ITEMS_MAX || !reports.iter().all(|(_, report)| is_past(report)) {
        return Err(Refusal::Invalid { field: Field::Upto }.into());
    }
    let mut reply = Reply::Unchanged;
    for (consumer, report) in reports {
        if matches!(consumer, ConsumerId::Webhook(_))
            && entry.state.store.get(Table::Webhooks, consumer.key())?.is_none()
        {
            continue;
        }
        let row: Option<ProgressRow> = entry.state.row(Table::Progress, consumer.key())?;
        let before = row.filter(|row| row.lineage == lineage).map(|row| row.progress).unwrap_or_default();
        let mut progress = before.clone();
        progress.merge(report);
        if progress != before {
            entry.state.put(
                Table::Progress,
                consumer.key(),
                &ProgressRow { consumer: *consumer, lineage, progress },
            )?;
            reply = Reply::Done;
        }
    }
    entry.state.read_emails_front()?;
    Ok(reply)
}
