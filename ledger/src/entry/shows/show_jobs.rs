//! Runs the jobs of shows: cancellations, moves, messages and reminders. Since version 6 of the cluster.
//!
//! The command that begins a job has already taken effect, because every decision reads the show. The job then reads
//! the show's tickets from a cursor, and collects their payers and holders. Last, it emits one notice for each of them,
//! however many orders they have. The cursor is state, so a new leader continues. `cancellation.rs` has the stages that
//! only a cancellation needs. Since version 11, a move or a message first notifies each order that awaits a bank transfer.

use crate::entities::{Holding, JobKind, JobStage, Order, Recipient, ShowJob, StockClass, Ticket};
use crate::entry::emit::Emitted;
use crate::entry::{Entry, Stop};
use crate::event::{EventBody, EventType, More};
use crate::id::{ID_BYTES, JobId, OrderId, ShowId, TicketId, UserId};
use crate::limits::{JOB_ROWS_PER_ENTRY_MAX, NOTICE_TICKETS_MAX};
use crate::money::Currency;
use crate::outcome::{Bound, Refusal};
#[cfg(feature = "planted")]
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

/// The people with an interest in a sold ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Stake {
    pub ticket: TicketId,
    pub order: OrderId,
    pub payer: UserId,
    /// `None` if the ticket was resold, or is being refunded.
    pub holder: Option<UserId>,
    pub currency: Currency,
    /// Whether the order was paid through the provider.
    pub is_paid: bool,
    /// The part of the price that is neither refunded nor owed.
    pub refundable_minor: u64,
    pub is_of_season: bool,
}

/// A job while an entry advances it.
pub(in crate::entry) struct RunningJob {
    pub show: ShowId,
    pub id: JobId,
    pub row: ShowJob,
}

/// Returns the key of an unfinished job. Cancellations come first, because they move money.
pub(crate) fn due_key(kind: JobKind, id: JobId, show: ShowId) -> Vec<u8> {
    [&[u8::from(kind != JobKind::Cancellation)][..], &keys::pair(id.0, show.0)].concat()
}

impl<S: Read> State<S> {
    /// Returns the stake in a ticket. `None` if it is not sold, or has neither a holder nor money left.
    pub(crate) fn stake(&self, id: TicketId, ticket: &Ticket) -> Result<Option<Stake>, StoreError> {
        let Holding::Sold { order: order_id } = ticket.holding else { return Ok(None) };
        let order: Order = self.row_required(Table::Orders, order_id.as_bytes())?;
        let is_held = !ticket.is_resold() && !self.is_being_refunded(&order, id)?;
        let stake = Stake {
            is_of_season: order.season().is_some(),
            ticket: id,
            order: order_id,
            payer: order.user,
            holder: is_held.then(|| ticket.holder(&order)),
            currency: order.currency,
            is_paid: order.total_minor() > 0 && order.issued.is_none(),
            refundable_minor: self.refundable(order_id, id)?,
        };
        Ok((is_held || stake.refundable_minor > 0).then_some(stake))
    }

    /// Returns all jobs of a show, the oldest first. The limits on moves and messages bound their number.
    pub(crate) fn jobs_of(&self, show: ShowId) -> Result<Vec<(JobId, ShowJob)>, StoreError> {
        let (table, to) = (Table::ShowJobs, prefix_end(show.as_bytes()));
        let mut jobs = Vec::new();
        for (key, row) in self.store.range(table, show.as_bytes(), to.as_deref(), Direction::Ascending, usize::MAX)? {
            let id = keys::id_at(&key, ID_BYTES).ok_or_else(|| corrupt(table, &key, "short key"))?;
            jobs.push((JobId(id), decode(table, &key, &row)?));
        }
        Ok(jobs)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Checks that a show has had fewer than `max` jobs of a kind.
    pub fn check_job_limit(&self, show: ShowId, kind: JobKind, what: Bound, max: u32) -> Result<(), Stop> {
        let count = self.state.jobs_of(show)?.iter().filter(|(_, job)| job.kind == kind).count();
        if count < max as usize { Ok(()) } else { Err(Refusal::TooMany { what, max }.into()) }
    }

    /// Begins a job. The sweep of this entry takes its first step, unless other jobs are ahead.
    pub fn begin_job(&mut self, show: ShowId, id: JobId, kind: JobKind, message: &str) -> Result<(), StoreError> {
        let reads_locks = match kind {
            JobKind::Cancellation => true,
            JobKind::Move | JobKind::Message => self.has_awaited_transfers(show)?,
            JobKind::Reminder => false,
        };
        let job = ShowJob {
            kind,
            message: message.to_string(),
            stage: if reads_locks { JobStage::Locked } else { JobStage::Sold },
            cursor: Vec::new(),
            tickets: self.tickets_sold(show)?,
            tickets_done: 0,
            recipients: 0,
            notices: 0,
            created_ms: self.now_ms(),
            finished_ms: None,
        };
        self.meta().shows.jobs_due += 1;
        self.state.mark(Table::ShowJobsDue, &due_key(kind, id, show))?;
        self.state.insert(Table::ShowJobs, &keys::pair(show.0, id.0), &job)
    }

    pub fn tickets_sold(&mut self, show: ShowId) -> Result<u32, StoreError> {
        let show = self.show_required(show)?;
        let mut sold = show.stock.sold;
        for category in show.categories.clone() {
            sold += self.category_required(category)?.stock.sold;
        }
        Ok(sold)
    }

    fn has_awaited_transfers(&mut self, show: ShowId) -> Result<bool, StoreError> {
        let categories = self.show_required(show)?.categories.clone();
        categories.into_iter().try_fold(false, |any, id| Ok(any || self.category_required(id)?.awaiting_transfer > 0))
    }

    /// Advances the first unfinished job by at most `max` rows.
    pub fn sweep_jobs(&mut self, max: usize) -> Result<(), StoreError> {
        if self.state.meta.shows.jobs_due == 0 {
            return Ok(());
        }
        let due = self.state.keys(Table::ShowJobsDue, &[], 1)?.pop().unwrap_or_default();
        let ids = keys::id_at(&due, 1).zip(keys::id_at(&due, 1 + ID_BYTES));
        let (id, show) = ids.ok_or_else(|| corrupt(Table::ShowJobsDue, &due, "no job is due"))?;
        let key = keys::pair(show, id);
        let row = self.state.row_required(Table::ShowJobs, &key)?;
        let mut job = RunningJob { show: ShowId(show), id: JobId(id), row };
        self.exchange_cursor(&mut job);
        self.advance(&mut job, max.min(JOB_ROWS_PER_ENTRY_MAX))?;
        self.exchange_cursor(&mut job);
        if job.row.stage == JobStage::Done {
            job.row.finished_ms = Some(self.now_ms());
            self.state.unmark(Table::ShowJobsDue, &due)?;
            self.meta().shows.jobs_due -= 1;
            if job.row.kind == JobKind::Cancellation {
                self.review_show(job.show)?;
            }
        }
        self.state.put(Table::ShowJobs, &key, &job.row)
    }

    /// Runs stages until they have read `budget` rows. A stage that reads fewer than it may has ended.
    fn advance(&mut self, job: &mut RunningJob, mut budget: usize) -> Result<(), StoreError> {
        let is_superseded = job.row.kind.is_superseded(job.id, self.show_required(job.show)?);
        let of_season = self.season_job(job.id)?;
        while budget > 0 {
            let (rows, next) = match job.row.stage {
                JobStage::Locked if is_superseded => (0, JobStage::Notices),
                JobStage::Locked if of_season.is_some() => (0, JobStage::Sold),
                JobStage::Locked if job.row.kind == JobKind::Cancellation => {
                    (self.end_locks(job, budget)?, JobStage::WaitingLists)
                }
                JobStage::Locked => (self.notify_unpaid(job, budget)?, JobStage::Sold),
                JobStage::WaitingLists => (self.end_waiting_lists(job, budget)?, JobStage::Sold),
                JobStage::Sold if is_superseded => (0, JobStage::Notices),
                JobStage::Sold if job.row.kind == JobKind::Cancellation => {
                    (self.refund_sold(job, budget)?, JobStage::Free)
                }
                JobStage::Sold => match of_season {
                    Some(of_season) => (self.collect_holders(job, of_season, budget)?, JobStage::Notices),
                    None => (self.collect_recipients(job, budget)?, JobStage::Notices),
                },
                JobStage::Free => (self.withdraw_free(job, budget)?, JobStage::Notices),
                JobStage::Notices => (self.emit_notices(job, budget, is_superseded)?, JobStage::Done),
                JobStage::Done => break,
            };
            budget -= rows;
            if budget > 0 {
                (job.row.stage, job.row.cursor) = (next, Vec::new());
            }
        }
        if job.row.stage > JobStage::Sold && !is_superseded {
            job.row.tickets = job.row.tickets_done;
        }
        Ok(())
    }

    /// Returns the next keys under `prefix`, and moves the job's cursor past them.
    pub(in crate::entry) fn next_keys(
        &self,
        job: &mut RunningJob,
        table: Table,
        prefix: &[u8],
        limit: usize,
    ) -> Result<Vec<bytes::Bytes>, StoreError> {
        let (from, to) = ([&job.row.cursor[..], &[0]].concat().max(prefix.to_vec()), prefix_end(prefix));
        let rows = self.state.store.range(table, &from, to.as_deref(), Direction::Ascending, limit)?;
        if let Some((last, _)) = rows.last() {
            job.row.cursor = last.to_vec();
        }
        Ok(rows.into_iter().map(|(key, _)| key).collect())
    }

    /// Returns the show's next tickets of one class, and moves the job's cursor past them.
    pub(super) fn next_tickets(
        &self,
        job: &mut RunningJob,
        class: StockClass,
        limit: usize,
    ) -> Result<Vec<TicketId>, StoreError> {
        let (table, prefix) = (Table::TicketsByShow, keys::show_tickets(job.show, class));
        let ticket = |key: bytes::Bytes| {
            keys::ShowTicketKey::parse(&key).map(|it| it.ticket).ok_or_else(|| corrupt(table, &key, "malformed key"))
        };
        self.next_keys(job, table, &prefix, limit)?.into_iter().map(ticket).collect()
    }

    /// Emits a notice for each order among the next locked tickets that awaits a bank transfer, at its first line. A
    /// move first shortens a deadline that is after the new start.
    fn notify_unpaid(&mut self, job: &mut RunningJob, limit: usize) -> Result<usize, StoreError> {
        let tickets = self.next_tickets(job, StockClass::Locked, limit)?;
        for ticket in &tickets {
            let Holding::Locked { order: id } = self.ticket_required(*ticket)?.holding else { continue };
            let mut order = self.order_required(id)?;
            if job.row.kind == JobKind::Move && self.has(Feature::TransfersBeforeStart) {
                let starts_ms = self.show_required(job.show)?.details.starts_ms;
                self.end_bank_transfer_by(id, &mut order, starts_ms)?;
            }
            let is_news =
                job.row.kind != JobKind::Move || self.show_required(job.show)?.move_after(id, &order).is_some();
            if order.awaits_bank_transfer() && order.lines[0].ticket == *ticket && is_news {
                job.row.recipients += 1;
                self.emit_notice(
                    job,
                    order.user,
                    Recipient { order: Some(id), is_paid: true, ..Recipient::default() },
                    More::UnpaidNotice,
                )?;
            }
        }
        Ok(tickets.len())
    }

    /// Collects the holders of the next sold tickets, and for a move or a message their payers too. Removes the
    /// admissions that a postponement has cleared.
    fn collect_recipients(&mut self, job: &mut RunningJob, limit: usize) -> Result<usize, StoreError> {
        let tickets = self.next_tickets(job, StockClass::Sold, limit)?;
        for id in &tickets {
            let mut ticket = self.ticket_required(*id)?;
            self.clear_earlier_admission(*id, &ticket)?;
            let Some(stake @ Stake { holder: Some(_), .. }) = self.state.stake(*id, &ticket)? else { continue };
            job.row.tickets_done += 1;
            if job.row.kind == JobKind::Move {
                let order = self.order_required(stake.order)?;
                if self.show_required(job.show)?.move_after(stake.order, &order).is_none() {
                    continue;
                }
                // Consumers that keep copies of sold tickets get the new start.
                self.update_ticket(*id, &mut ticket, None, |_| ())?;
            }
            self.add_recipients(job, &stake)?;
        }
        Ok(tickets.len())
    }

    /// Counts a ticket for its holder and, unless the job is a reminder, for its payer.
    pub(super) fn add_recipients(&mut self, job: &mut RunningJob, stake: &Stake) -> Result<(), StoreError> {
        if let Some(holder) = stake.holder {
            self.update_recipient(job, holder, stake.is_paid, |recipient| {
                recipient.held += 1;
                if recipient.tickets.len() < NOTICE_TICKETS_MAX {
                    recipient.tickets.push(stake.ticket);
                }
            })?;
        }
        let refund_minor = match job.row.kind {
            JobKind::Reminder => return Ok(()),
            // The refund's own event reports what the box office owes.
            JobKind::Cancellation if stake.is_paid => stake.refundable_minor,
            JobKind::Cancellation | JobKind::Move | JobKind::Message => 0,
        };
        self.update_recipient(job, stake.payer, stake.is_paid, |recipient| {
            recipient.order.get_or_insert(stake.order);
            match recipient.refunds.iter_mut().find(|(currency, _)| *currency == stake.currency) {
                Some((_, sum_minor)) => *sum_minor += refund_minor,
                None if refund_minor > 0 => recipient.refunds.push((stake.currency, refund_minor)),
                None => {}
            }
        })
    }

    pub(in crate::entry) fn update_recipient(
        &mut self,
        job: &mut RunningJob,
        user: UserId,
        is_paid: bool,
        change: impl FnOnce(&mut Recipient),
    ) -> Result<(), StoreError> {
        let key = keys::pair(job.id.0, user.0);
        let found: Option<Recipient> = self.state.row(Table::JobRecipients, &key)?;
        job.row.recipients += u32::from(found.is_none());
        let mut recipient = found.unwrap_or_default();
        recipient.is_paid |= is_paid;
        change(&mut recipient);
        self.state.put(Table::JobRecipients, &key, &recipient)
    }

    /// Removes the next recipients, each with a notice unless the job is superseded.
    fn emit_notices(&mut self, job: &mut RunningJob, limit: usize, is_superseded: bool) -> Result<usize, StoreError> {
        let (table, id) = (Table::JobRecipients, job.id);
        let found = self.next_keys(job, table, id.as_bytes(), limit)?;
        for key in &found {
            let user = UserId(keys::id_at(key, ID_BYTES).ok_or_else(|| corrupt(table, key, "short key"))?);
            let recipient = self.state.row_required(table, key)?;
            self.state.remove(table, key)?;
            if !is_superseded {
                self.emit_notice(job, user, recipient, More::Nothing)?;
            }
        }
        Ok(found.len())
    }

    fn emit_notice(
        &mut self,
        job: &mut RunningJob,
        user: UserId,
        recipient: Recipient,
        more: More,
    ) -> Result<(), StoreError> {
        let body = EventBody::Notice { show: job.show, job: job.id, kind: job.row.kind, user, recipient };
        let (event_type, entity) = (EventType::NoticeCreated, self.mint());
        job.row.notices += 1;
        self.add_event(Emitted { event_type, entity, version: 0, body, more })
    }

    /// Exchanges the stored cursor with one in memory, for [`Bug::JobCursorInMemory`].
    #[cfg(feature = "planted")]
    fn exchange_cursor(&mut self, job: &mut RunningJob) {
        if at_work(Bug::JobCursorInMemory) {
            std::mem::swap(self.state.job_cursors.entry(job.id).or_default(), &mut job.row.cursor);
        }
    }

    /// Does nothing in a build without planted bugs.
    #[cfg(not(feature = "planted"))]
    fn exchange_cursor(&self, _: &mut RunningJob) {}
}
