//! The outcomes of commands with an idempotency key. A repeated command gets the same outcome from every node, also after
//! a failover.
//!
//! A record is stored for `idempotency_ttl_ms` of ledger time. Above the global bound the sweep drops records earlier.
//! But it keeps each of them for at least `lock_ttl_ms` and `payment_grace_ms` together. So a buyer can safely retry
//! the order while its lock lives, also during the first payment.
//!
//! Each user has a bound too, for which the keys of an approved organiser's box office are not counted.
//!
//! Refusals that do not depend on the request itself (not signed in, too many …, try later) are not recorded. The same
//! key may be retried.

use crate::command::{IdempotencyKey, Submitted};
use crate::entities::{IdempotencyFields, IdempotencyRecord, SignedIn, Workplace};
use crate::entry::{Entry, settle};
use crate::id::UserId;
use crate::limits::IDEMPOTENCY_KEY_BYTES_MAX;
use crate::outcome::{BankRefusal, Field, Outcome, Refusal, Reply, SeasonRefusal, Settled};
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order, Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::{Feature, Version};

impl<S: Read> State<S> {
    /// Returns the time up to which records are dropped now.
    fn idempotency_horizon_ms(&self) -> Option<u64> {
        let policy = &self.meta.policy;
        let kept_ms = if self.meta.idempotency_records > policy.idempotency_records_max {
            policy.lock_ttl_ms + policy.payment_grace_ms
        } else {
            policy.idempotency_ttl_ms
        };
        self.meta.now_ms.checked_sub(kept_ms)
    }

    /// Returns whether a sweep would drop a record.
    pub(crate) fn idempotency_is_due(&self) -> bool {
        let horizon_ms = self.idempotency_horizon_ms();
        self.fronts.idempotency_ms.is_some_and(|oldest_ms| horizon_ms.is_some_and(|horizon| oldest_ms <= horizon))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the recorded outcome of a key, or the refusal if the key cannot be used.
    pub fn remembered(
        &mut self,
        user: UserId,
        key: &IdempotencyKey,
        is_counted: bool,
    ) -> Result<Option<Outcome>, StoreError> {
        if key.key.is_empty() || key.key.len() > IDEMPOTENCY_KEY_BYTES_MAX {
            return Ok(Some(self.refused(Refusal::Invalid { field: Field::IdempotencyKey })));
        }
        if at_work(Bug::IgnoreKeys) {
            return Ok(None);
        }
        let row_key = keys::text(user.0, &key.key);
        let record: Option<IdempotencyRecord> = self.state.row(Table::Idempotency, &row_key)?;
        if let Some(record) = record {
            if self.now_ms() < record.recorded_ms + self.state.meta.policy.idempotency_ttl_ms {
                let same = record.request_hash == key.request_hash;
                return Ok(Some(match same {
                    true => Outcome { settled: record.settled, decided_at: record.index, replayed: true },
                    false => self.refused(Refusal::IdempotencyKeyReused),
                }));
            }
            self.forget(&row_key, record.recorded_ms)?;
        }
        let max = self.state.meta.policy.idempotency_keys_per_user_max;
        let used_up = is_counted && self.user_required(user)?.idempotency_records >= max;
        Ok(used_up.then(|| self.refused(Refusal::TooManyIdempotencyKeys { max })))
    }

    /// Replays the outcome with which a session continued under a new epoch, such as that to a password change. The
    /// client never received it, and retries under the old epoch.
    pub fn remembered_of_older_epoch(&mut self, submitted: &Submitted) -> Result<Option<Outcome>, StoreError> {
        let (Some(old), Some(key)) = (submitted.actor.signed_in(), &submitted.idempotency) else { return Ok(None) };
        let record: Option<IdempotencyRecord> =
            self.state.row(Table::Idempotency, &keys::text(old.user.0, &key.key))?;
        let Some(record) = record.filter(|record| record.request_hash == key.request_hash) else { return Ok(None) };
        let is_kept = self.now_ms() < record.recorded_ms + self.state.meta.policy.idempotency_ttl_ms;
        let Ok(Reply::SignedIn { user, session, epoch }) = record.settled else { return Ok(None) };
        if !is_kept || (user, session) != (old.user, old.session) {
            return Ok(None);
        }
        let holds = settle(self.check_signed_in(&SignedIn { user, session, epoch }, Workplace::Chosen))?.is_ok();
        let told = Outcome { settled: record.settled, decided_at: record.index, replayed: true };
        Ok(holds.then_some(told))
    }

    /// Records the decision under a key that [`Entry::remembered`] found free.
    pub fn remember(
        &mut self,
        user: UserId,
        key: &IdempotencyKey,
        is_counted: bool,
        settled: &Settled,
    ) -> Result<(), StoreError> {
        let version = self.state.meta.version;
        if settled.as_ref().is_err_and(|refusal| may_be_tried_again(refusal, version)) || at_work(Bug::IgnoreKeys) {
            return Ok(());
        }
        let recorded_ms = self.now_ms();
        let index = self.state.meta.index;
        let tagged = IdempotencyFields { uncounted: (!is_counted).then_some(()) };
        let record =
            IdempotencyRecord { request_hash: key.request_hash, settled: settled.clone(), index, recorded_ms, tagged };
        let row_key = keys::text(user.0, &key.key);
        self.state.insert(Table::Idempotency, &row_key, &record)?;
        self.state.mark(Table::IdempotencyByAge, &keys::aged(recorded_ms, &row_key))?;
        self.state.fronts.idempotency_ms.get_or_insert(recorded_ms);
        self.meta().idempotency_records += 1;
        if !is_counted {
            return Ok(());
        }
        let mut account = self.user_required(user)?;
        account.idempotency_records += 1;
        self.put_user(user, &account);
        Ok(())
    }

    /// Drops every record, for [`Bug::DropKeysAtSnapshot`].
    #[cfg(feature = "planted")]
    pub(crate) fn forget_all(&mut self) -> Result<(), StoreError> {
        for (key, _) in self.state.store.range(Table::Idempotency, &[], None, Order::Ascending, usize::MAX)? {
            let record: IdempotencyRecord = self.state.row_required(Table::Idempotency, &key)?;
            self.forget(&key, record.recorded_ms)?;
        }
        self.state.read_idempotency_front()
    }

    /// Drops one record.
    fn forget(&mut self, row_key: &[u8], recorded_ms: u64) -> Result<(), StoreError> {
        let record: IdempotencyRecord = self.state.row_required(Table::Idempotency, row_key)?;
        self.state.remove(Table::Idempotency, row_key)?;
        self.state.unmark(Table::IdempotencyByAge, &keys::aged(recorded_ms, row_key))?;
        self.meta().idempotency_records -= 1;
        if record.tagged.uncounted.is_some() {
            return Ok(());
        }
        let user = keys::id_at(row_key, 0).ok_or_else(|| corrupt(Table::Idempotency, row_key, "short key"))?;
        let mut account = self.user_required(UserId(user))?;
        account.idempotency_records -= 1;
        self.put_user(UserId(user), &account);
        Ok(())
    }

    /// Drops the oldest expired records, at most `max`.
    pub fn sweep_idempotency(&mut self, max: usize) -> Result<(), StoreError> {
        let mut left = max;
        // Above the global bound, only the excess is dropped at first. After that, the horizon moves back.
        while left > 0 && self.state.idempotency_is_due() {
            let over =
                self.state.meta.idempotency_records.saturating_sub(self.state.meta.policy.idempotency_records_max);
            let chunk = if over > 0 { left.min(over as usize) } else { left };
            let horizon = self.state.idempotency_horizon_ms().unwrap_or(0);
            let to = (horizon + 1).to_be_bytes();
            let due = self.state.store.range(Table::IdempotencyByAge, &[], Some(&to), Order::Ascending, chunk)?;
            for (key, _) in &due {
                let recorded_ms = keys::time_ms(key);
                let recorded_ms = recorded_ms.ok_or_else(|| corrupt(Table::IdempotencyByAge, key, "short key"))?;
                self.forget(&key[8..], recorded_ms)?;
            }
            left -= due.len();
            self.state.read_idempotency_front()?;
        }
        Ok(())
    }
}

impl Outcome {
    /// Returns whether the command's key has recorded this outcome, whichever version the cluster had. No other attempt
    /// with that key can then have another one, not even an earlier attempt that is still on its way.
    pub fn is_recorded(&self) -> bool {
        // A later version only records less.
        self.replayed || !self.settled.as_ref().is_err_and(|refusal| may_be_tried_again(refusal, Version::MAX))
    }
}

/// Returns whether a refusal does not depend on the request itself.
pub(crate) fn may_be_tried_again(refusal: &Refusal, version: Version) -> bool {
    match refusal {
        Refusal::TicketReserved { .. } | Refusal::PaymentInProgress { .. } => {
            Feature::RetryableRefusals.enabled(version)
        }
        Refusal::LineClosed { .. } => Feature::RetryableLineClosed.enabled(version),
        Refusal::Transfer(refusal) => refusal.is_temporary(),
        Refusal::Payout(refusal) => *refusal == crate::outcome::PayoutRefusal::Updating,
        Refusal::NotSignedIn
        | Refusal::Banned
        | Refusal::Forbidden
        | Refusal::IdempotencyKeyReused
        | Refusal::TooManyIdempotencyKeys { .. }
        | Refusal::TooMany { .. }
        | Refusal::TooManyTickets { .. }
        | Refusal::TooManyLocks { .. }
        | Refusal::CoolingDown { .. }
        | Refusal::OutboxFull
        | Refusal::VersionTooLow { .. }
        | Refusal::EntryTooLarge
        | Refusal::NotOnSale { .. }
        | Refusal::ShowsNotReady
        | Refusal::Room(_)
        | Refusal::Organiser(_)
        | Refusal::BuyerLimit { .. }
        | Refusal::AddOnLimit { .. }
        | Refusal::TicketRequired
        | Refusal::Season(SeasonRefusal::RoomActive | SeasonRefusal::RenewalsOnly { .. })
        | Refusal::Bank(BankRefusal::NotPermitted | BankRefusal::NotAvailable(_) | BankRefusal::RepaymentDue)
        | Refusal::OrganiserNotApproved
        | Refusal::VerifiedAccountRequired
        | Refusal::EmailRequired
        | Refusal::Answer(crate::outcome::AnswerRefusal::Required { .. })
        | Refusal::EmailNotProven
        | Refusal::LastAdministrator
        | Refusal::GuestHasOrder { .. } => true,
        refusal => crate::best_available::is_shortage(refusal),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::TicketId;
    use crate::version::FIRST;

    /// The line closes for moments, and a held ticket comes free within minutes. A record lives for a day.
    #[test]
    fn refusals_that_pass_by_themselves_are_not_recorded() {
        let ticket = TicketId::default();
        let reserved = Refusal::TicketReserved { ticket, deadline_ms: 1 };
        assert!(
            !may_be_tried_again(&reserved, FIRST) && may_be_tried_again(&reserved, Feature::RetryableRefusals.since())
        );
        let closed = Refusal::LineClosed { ticket };
        assert!(!may_be_tried_again(&closed, 3) && may_be_tried_again(&closed, Feature::RetryableLineClosed.since()));
        for version in [FIRST, Feature::RetryableLineClosed.since()] {
            assert!(may_be_tried_again(&Refusal::OutboxFull, version));
            assert!(!may_be_tried_again(&Refusal::TicketSold { ticket }, version), "it stays sold");
        }
    }
}
