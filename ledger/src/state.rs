//! The state on its store: opens it, reloads it after a failure, and reports due work.
//!
//! `apply.rs` applies entries, and `rows.rs` writes and hashes rows.

use crate::entities::{Deployment, PreferredLeaders, Quotas, ShopSettings};
#[cfg(feature = "planted")]
use crate::planted::{Bug, at_work};
use crate::storage::event_row::Front;
use crate::storage::row_chunks::RowChunks;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::version::{FIRST, Version};

pub use crate::meta::{Meta, Migration, ShowsMeta, WordIndex};

/// A row with its key; `None` if there was none.
pub(crate) type ReplacedRow = (Table, Vec<u8>, Option<bytes::Bytes>);

/// The replicated state, on any store.
pub struct State<S> {
    pub(crate) store: S,
    pub(crate) meta: Meta,
    pub(crate) fronts: Fronts,
    /// The buffer in which rows are encoded before they are hashed and stored.
    pub(crate) scratch: Vec<u8>,
    pub(crate) chunks: RowChunks,
    /// While a command may be rolled back, each row that it has written, as it was before.
    pub(crate) replaced_rows: Option<Vec<ReplacedRow>>,
    /// The highest version that the build can write, for [`Bug::EncodeByBuild`].
    #[cfg(feature = "planted")]
    pub(crate) build_version: Version,
    /// The cursors of jobs, for [`Bug::JobCursorInMemory`].
    #[cfg(feature = "planted")]
    pub(crate) job_cursors: std::collections::BTreeMap<crate::id::JobId, Vec<u8>>,
}

/// The earliest times at which something expires. They are kept in memory, so that an entry reads nothing if
/// nothing is due. They may be too early, because the first row can have ended in another way. So they are read again
/// when ledger time reaches them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Fronts {
    /// The first deadline of live locks and offers.
    pub deadline_ms: Option<u64>,
    /// The first end of requests.
    pub request_ms: Option<u64>,
    /// The time of the oldest idempotency record.
    pub idempotency_ms: Option<u64>,
    /// The first end of guests who have not ordered.
    pub guest_ms: Option<u64>,
    /// The first end of open summaries of sales.
    pub summary_ms: Option<u64>,
    /// The first end of open transfers and resales.
    pub offer_ms: Option<u64>,
    /// The first time at which a show's listings have to end.
    pub resale_ms: Option<u64>,
    /// The time of the first reminder of a show. Always exact.
    pub reminder_ms: Option<u64>,
    /// The first stored events.
    pub outbox: Option<Front>,
    /// The time of the last restore; 0 if there was none. Always exact.
    pub restored_ms: u64,
    /// The event up to which all emails are done; `None` until a service has reported. Always exact.
    pub emails_upto: Option<u64>,
    /// Whether locks on the tickets of a banned or erased seller may be left.
    pub sellers_closing: bool,
    /// The last order that has its refunds, while those from before version 7 are migrated. Always exact.
    pub refunds_upto: Option<crate::id::OrderId>,
    /// The last show that has its production, while those from before version 7 are migrated. Always exact.
    pub productions_upto: Option<crate::id::ShowId>,
    /// Whether the shop has used payouts or deliveries. Always exact.
    pub has_payouts: bool,
    /// The first time at which the sweep has work on them.
    pub payout_ms: Option<u64>,
    /// The first time at which an awaited bank transfer is overdue.
    pub pay_by_ms: Option<u64>,
    /// The position of the fill's present source, while older rows wait for the indexes of version 12. Always exact.
    pub fill_source: Option<u8>,
    /// Whether a season's date has blocks of segments to pack. Always exact.
    pub blocks_due: bool,
}

impl<S: Read> State<S> {
    /// Returns the settings that decide for the whole cluster.
    pub fn deployment(&self) -> Result<Deployment, StoreError> {
        Ok(self.row(Table::Deployment, &[])?.unwrap_or_default())
    }

    /// Returns the settings of the shop that buyers see.
    pub fn shop_settings(&self) -> Result<ShopSettings, StoreError> {
        Ok(self.row(Table::ShopSettings, &[])?.unwrap_or_default())
    }

    /// Returns the ids of the nodes that an operator wants to lead, the first choice first.
    pub fn preferred_leaders(&self) -> Result<Vec<u64>, StoreError> {
        Ok(self.row::<PreferredLeaders>(Table::PreferredLeaders, &[])?.unwrap_or_default().nodes)
    }

    /// Returns the bounds on what one account may add.
    pub fn quotas(&self) -> Result<Quotas, StoreError> {
        Ok(self.row(Table::Quotas, &[])?.unwrap_or_default())
    }

    /// Opens the state in `store`. An empty store contains the empty state.
    pub fn open(store: S) -> Result<State<S>, StoreError> {
        let mut state = State::new(store, Meta::default(), Fronts::default());
        state.reload()?;
        Ok(state)
    }

    fn new(store: S, meta: Meta, fronts: Fronts) -> State<S> {
        State {
            store,
            meta,
            fronts,
            scratch: Vec::new(),
            chunks: RowChunks::default(),
            replaced_rows: None,
            #[cfg(feature = "planted")]
            build_version: FIRST,
            #[cfg(feature = "planted")]
            job_cursors: Default::default(),
        }
    }

    /// Returns this state for reading, with a type that does not depend on the store.
    pub(crate) fn view(&self) -> State<&dyn Read> {
        State::new(&self.store, self.meta.clone(), self.fronts)
    }

    /// Reads the in-memory values again, after its owner has restored the store to its content before a failed
    /// entry.
    pub fn reload(&mut self) -> Result<(), StoreError> {
        let stored: Option<Meta> = self.row(Table::Meta, &[])?;
        self.meta = stored.unwrap_or_else(|| Meta { outbox_first: 1, version: FIRST, ..Meta::default() });
        self.read_fronts()
    }

    pub fn meta(&self) -> &Meta {
        &self.meta
    }

    pub fn store(&self) -> &S {
        &self.store
    }

    /// Returns the store, for its owner's data other than the rows. A change of a row here breaks the state hash.
    pub fn store_mut(&mut self) -> &mut S {
        &mut self.store
    }

    pub fn into_store(self) -> S {
        self.store
    }

    /// Returns the time before which no lock or offer expires, as ledger time in milliseconds. The leader then proposes
    /// a `Tick`. The time is never late. It may be early if the next lock has ended in another way.
    pub fn next_deadline_ms(&self) -> Option<u64> {
        let Fronts { deadline_ms, offer_ms, resale_ms, .. } = self.fronts;
        [deadline_ms, offer_ms, resale_ms].into_iter().flatten().min()
    }

    /// Like [`State::next_deadline_ms`], and includes the times of payouts, deliveries and bank transfers.
    pub fn next_tick_ms(&self) -> Option<u64> {
        self.next_deadline_ms().into_iter().chain(self.fronts.payout_ms).chain(self.fronts.pay_by_ms).min()
    }

    /// Returns whether a `Tick` at the current ledger time would reclaim or drop something.
    pub fn has_due(&self) -> bool {
        self.lock_is_due()
            || self.line_is_closing()
            || self.fronts.sellers_closing
            || self.request_is_due()
            || self.idempotency_is_due()
            || self.words_are_due()
            || self.outbox_is_due()
            || self.guest_is_due()
            || self.summary_is_due()
            || self.offer_is_due()
            || self.meta.shows.emails_upto.is_some()
            || self.resale_is_closing()
            || self.meta.guests_upto.is_some()
            || self.migration_is_due()
            || self.fronts.refunds_upto.is_some()
            || self.fronts.productions_upto.is_some()
            || self.fronts.fill_source.is_some()
            || self.fronts.blocks_due
            || self.meta.shows.jobs_due > 0
            || self.reminder_is_due()
            || self.payouts_are_due()
            || self.bank_transfer_is_overdue()
            || self.meta.shows.waiting_due > 0
    }
}

#[cfg(not(feature = "planted"))]
impl<S> State<S> {
    /// Returns the version in whose form rows are written.
    pub(crate) fn rows_version(&self) -> Version {
        self.meta.version
    }
}

#[cfg(feature = "planted")]
impl<S> State<S> {
    /// Returns the version in whose form rows are written.
    pub(crate) fn rows_version(&self) -> Version {
        if at_work(Bug::EncodeByBuild) { self.build_version } else { self.meta.version }
    }

    /// Sets the highest version that the build can write, for [`Bug::EncodeByBuild`].
    pub fn built_for(&mut self, version: Version) {
        self.build_version = version;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Batch, Command};
    use crate::market::{Market, OPENING_MS};

    #[test]
    fn a_reopened_state_continues_unchanged() {
        let mut market = Market::open();
        let mut reopened = State::open(market.state.store().clone()).expect("a store in memory");
        assert_eq!(reopened.state_hash(), market.state.state_hash());
        assert_eq!((reopened.meta(), reopened.fronts), (market.state.meta(), market.state.fronts));
        let deadline_ms = market.state.next_deadline_ms().expect("locks live");
        let index = market.state.meta().index + 1;
        let outcome = market.ask_at(deadline_ms, &Actor::System, None, Command::Tick);
        let submitted = crate::command::Submitted { actor: Actor::System, idempotency: None, command: Command::Tick };
        let applied = reopened.apply(index, &Batch { time_ms: deadline_ms, commands: vec![submitted] });
        assert_eq!(applied.expect("a store in memory").outcomes, [outcome]);
        assert_eq!(reopened.state_hash(), market.state.state_hash());
    }

    #[test]
    fn restoring_the_store_undoes_an_entry() {
        let mut market = Market::open();
        let (before, hash) = (market.state.store().clone(), market.state.state_hash());
        market.ask_at(OPENING_MS + 1, &Actor::System, None, Command::BanUser { user: market.bob });
        assert_ne!(market.state.state_hash(), hash);
        *market.state.store_mut() = before;
        market.state.reload().expect("a store in memory");
        assert_eq!(market.state.state_hash(), hash);
    }

    #[test]
    #[should_panic(expected = "entries come in order")]
    fn an_entry_is_applied_once() {
        let mut market = Market::open();
        let index = market.state.meta().index;
        let _ = market.state.apply(index, &Batch { time_ms: OPENING_MS, commands: Vec::new() });
    }
}
