//! Applies log entries with [`State::apply`]: one at a time, in order, with the same result on every node.
//!
//! An entry moves ledger time forward, runs its commands one by one, sweeps a bounded number of due rows, and writes
//! the meta row. Each command's rules are in `commands/`.
//!
//! A command checks first and writes afterwards, so a refusal leaves nothing half-done. Only a replacement needs a
//! rollback. A [`StoreError`] in the middle of an entry stops the node, which applies the entry again to the stored state.

use crate::command::{Batch, Submitted};
use crate::commands;
use crate::entry::{Caller, Entry, settle};
use crate::limits::{ENTRY_COMMANDS_MAX, TIME_MS_MAX};
use crate::outcome::{Applied, Outcome, Refusal, Reply};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::store::{StoreError, Write};

impl<S: Write> State<S> {
    /// Applies the entry at `index`, and returns an outcome for every command. Entries come in order, each once.
    ///
    /// After an error, a part of the entry may be written. The state must then not be used again until its owner has
    /// undone the entry's changes in the store, and has [reloaded](State::reload) the state.
    pub fn apply(&mut self, index: u64, batch: &Batch) -> Result<Applied, StoreError> {
        assert!(index > self.meta.index, "entries come in order: {index} after {}", self.meta.index);
        self.meta.index = index;
        let mut entry = Entry::new(self);
        let earliest_ms = if at_work(Bug::TimeGoesBack) { 0 } else { entry.previous_ms };
        entry.meta().now_ms = earliest_ms.max(batch.time_ms.min(TIME_MS_MAX));
        let fits = batch.commands.len() <= ENTRY_COMMANDS_MAX;
        let mut outcomes = Vec::with_capacity(batch.commands.len());
        for submitted in &batch.commands {
            outcomes.push(if fits { entry.decide(submitted)? } else { entry.refused(Refusal::EntryTooLarge) });
        }
        let events = entry.finish()?;
        Ok(Applied { index, time_ms: self.meta.now_ms, outcomes, events })
    }
}

impl<S: Write> Entry<'_, S> {
    /// Decides one command.
    pub fn decide(&mut self, submitted: &Submitted) -> Result<Outcome, StoreError> {
        let caller = match settle(self.check_actor(&submitted.actor))? {
            Ok(caller) => caller,
            Err(refusal) => {
                let earlier_answer = self.remembered_of_older_epoch(submitted)?;
                return Ok(earlier_answer.unwrap_or_else(|| self.refused(refusal)));
            }
        };
        let key = match (&caller, &submitted.idempotency) {
            (Caller::User { id, .. }, Some(key)) => {
                Some((*id, key, !self.is_of_approved_box_office(&caller, &submitted.command)?))
            }
            _ => None,
        };
        if let Some((user, key, is_counted)) = key
            && let Some(outcome) = self.remembered(user, key, is_counted)?
        {
            if let Ok(Reply::Order { order, .. }) = outcome.settled {
                self.number_again(order)?;
            }
            return Ok(outcome);
        }
        self.note_language(&submitted.actor)?;
        let merged = match self.begin_expecting(&submitted.command) {
            Some(action) => Ok(Some(action)),
            None => settle(commands::edit::merged(self, &caller, &submitted.command))?,
        };
        let command = merged.as_ref().ok().and_then(Option::as_ref).unwrap_or(&submitted.command);
        let audited_minor = self.audited_sum(command)?;
        self.is_by_user = caller.user().is_ok() && caller.operator().is_err();
        let settled = match &merged {
            Ok(_) => settle(commands::run(self, &caller, command))?,
            Err(refusal) => Err(refusal.clone()),
        };
        (self.is_by_user, self.expected) = (false, None);
        self.keep_language(&settled)?;
        self.review_touched()?;
        let settled = self.hide_draft(&caller, command, settled)?;
        self.audit(&caller, command, &settled, audited_minor)?;
        if let Some((user, key, is_counted)) = key {
            self.remember(user, key, is_counted, &settled)?;
        }
        Ok(self.outcome(settled))
    }
}

#[cfg(feature = "planted")]
impl<S: Write> State<S> {
    /// Forgets all idempotency records, like a state that was installed from a snapshot without them.
    pub fn forget_keys(&mut self) -> Result<(), StoreError> {
        let mut entry = Entry::new(self);
        entry.forget_all()?;
        entry.finish().map(|_| ())
    }
}
