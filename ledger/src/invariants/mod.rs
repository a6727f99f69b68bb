//! Checks all promises of the state in a full scan. Used by tests, the simulator and `holdfast verify`.
//!
//! Every promise is checked independently. Counters are counted again, and the hash is summed again. An index must
//! contain exactly the rows that follow from its entities.
//!
//! `users.rs` checks users and their records, and `trade.rs` tickets, orders and payments. `after_sale.rs` checks
//! requests for a refund and admissions, and `record.rs` events and histories. `shows.rs` checks shows and their stock,
//! and `sales.rs` the sellers' records.
//!
//! The scan reads every row, in pages, and never runs while a request waits for it.

use std::collections::BTreeMap;

use self::indexes::INDEXES;
use crate::entities::PaymentStatus;
use crate::id::{Id, UserId};
use crate::state::{Meta, State};
use crate::storage::forms::Versioned;
use crate::storage::rows::{corrupt, decode, id_in, row_hash};
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::storage::{codec, keys};

mod after_sale;
mod answers;
mod bank_transfers;
mod bookings;
mod box_office;
mod cluster;
mod discounts;
mod door;
mod indexes;
mod listings;
mod organisers;
mod payouts;
mod record;
mod refunds;
mod rooms;
mod sales;
mod sales_summaries;
mod seasons;
mod shared_capacity;
mod show_jobs;
mod shows;
mod slots;
mod ticket_line;
mod trade;
mod transfers;
mod users;

/// The highest number of violations in a report.
pub const VIOLATIONS_MAX: usize = 100;

/// The number of rows read at once.
const CHUNK: usize = 1_000;

/// Scans the whole state: counters, indexes, locks, versions, payments, outbox and hash. Returns the violations as
/// sentences, at most [`VIOLATIONS_MAX`]. A row that cannot be read or decoded is one, too.
pub fn check_invariants<S: Read>(state: &State<S>) -> Result<(), Vec<String>> {
    check(&state.view())
}

/// This is not generic, so the scan is compiled once, in this crate and with its optimisation.
fn check(state: &State<&dyn Read>) -> Result<(), Vec<String>> {
    // Most lookups would be those of empty index rows. Their sums show whether they are right, but not which is wrong.
    scan(state, Some(BTreeMap::new())).or_else(|by_sums| scan(state, None).and(Err(by_sums)))
}

fn scan<S: Read>(state: &State<S>, mark_sums: Option<BTreeMap<Table, u128>>) -> Result<(), Vec<String>> {
    let mut scan = Scan {
        state,
        mark_sums,
        stored: BTreeMap::new(),
        balances: Default::default(),
        fees: BTreeMap::new(),
        found: Vec::new(),
        counts: Counts::default(),
        indexed: BTreeMap::new(),
        last: BTreeMap::new(),
        events: 0,
        chain: (0, [0; 32]),
        recount: shows::Recount::default(),
        money: refunds::MoneyRecount::default(),
        bookings: bookings::BookingRecount::default(),
        doors: door::Recount::default(),
        code_uses: BTreeMap::new(),
        code_counts: BTreeMap::new(),
        tills: box_office::TillRecount::default(),
        counted: BTreeMap::new(),
    };
    if let Err(error) = scan.run() {
        scan.violation(error.to_string());
    }
    if scan.found.is_empty() { Ok(()) } else { Err(scan.found) }
}

struct Scan<'a, S> {
    state: &'a State<S>,
    found: Vec<String>,
    counts: Counts,
    /// The number of index rows that follow from the entities, by table.
    indexed: BTreeMap<Table, u64>,
    /// The sum of the hashes of the empty ones among them. `None`: each is looked up instead.
    mark_sums: Option<BTreeMap<Table, u128>>,
    /// The number of rows in each table, and the sum of their hashes.
    stored: BTreeMap<Table, (u64, u128)>,
    /// The version of each entity's last stored event.
    last: BTreeMap<Id, u64>,
    /// The number of stored events.
    events: u64,
    /// The number and hash of the last checked row of the audit.
    chain: (u64, [u8; 32]),
    recount: shows::Recount,
    money: refunds::MoneyRecount,
    bookings: bookings::BookingRecount,
    doors: door::Recount,
    /// The number of tickets with each discount's code, and the number of codes, by their seller.
    code_uses: BTreeMap<(UserId, crate::entities::CodeId), u32>,
    code_counts: BTreeMap<UserId, u32>,
    tills: box_office::TillRecount,
    /// The counts of imports and answers, by their tables and keys.
    counted: BTreeMap<(Table, Vec<u8>), u32>,
    balances: payouts::BalanceSums,
    /// The operator's fees, by the keys of their totals.
    fees: BTreeMap<[u8; 4], i64>,
}

/// The counters of the meta row, recounted.
#[derive(Debug, Default, PartialEq, Eq)]
struct Counts {
    locks_live: u64,
    tickets: u64,
    tickets_sold: u64,
    tickets_withdrawn: u64,
    orders: u64,
    orders_live: u64,
    orders_complete: u64,
    users: u64,
    payments_open: u64,
    payments: [u64; PaymentStatus::ALL.len()],
    payments_troubled: u64,
    idempotency_records: u64,
    places_live: u64,
    lines_closing: u64,
}

impl Counts {
    fn of(meta: &Meta) -> Counts {
        Counts {
            locks_live: meta.locks_live,
            tickets: meta.tickets,
            tickets_sold: meta.tickets_sold,
            tickets_withdrawn: meta.tickets_withdrawn,
            orders: meta.orders,
            orders_live: meta.orders_live,
            orders_complete: meta.orders_complete,
            users: meta.users,
            payments_open: meta.payments_open,
            payments: meta.payments,
            payments_troubled: meta.payments_troubled,
            idempotency_records: meta.idempotency_records,
            places_live: meta.places_live,
            lines_closing: meta.lines_closing,
        }
    }
}

impl<S: Read> Scan<'_, S> {
    fn run(&mut self) -> Result<(), StoreError> {
        self.check_meta_and_hash()?;
        self.check_outbox()?;
        self.check_audit()?;
        self.each(Table::Users, Scan::check_user)?;
        self.each(Table::Sessions, Scan::check_session)?;
        self.each(Table::ApiKeys, Scan::check_api_key)?;
        self.each(Table::Idempotency, Scan::check_idempotency)?;
        self.each(Table::NodeKeys, Scan::check_node_key)?;
        self.each(Table::Requests, Scan::check_request)?;
        self.each(Table::Bootstrap, Scan::check_bootstrap)?;
        self.each(Table::ServiceKeys, Scan::check_service_key)?;
        self.each(Table::Webhooks, Scan::check_webhook)?;
        self.each(Table::WatchesByUser, Scan::check_watch)?;
        self.each(Table::Tickets, Scan::check_ticket)?;
        self.each(Table::Orders, Scan::check_order)?;
        self.each(Table::Payments, Scan::check_payment)?;
        self.check_money_counters()?;
        self.check_booking_counters()?;
        self.each(Table::Places, Scan::check_place)?;
        self.each(Table::Transfers, Scan::check_transfer)?;
        self.each(Table::Resales, Scan::check_resale)?;
        self.each(Table::ResalesClosing, Scan::check_resale_closing)?;
        self.each(Table::GuestsJoined, Scan::check_joined_guest)?;
        self.each(Table::RefundRequests, Scan::check_refund_request)?;
        self.each(Table::LostCharges, Scan::check_lost_charge)?;
        self.each(Table::SummaryChoices, Scan::check_summary_choice)?;
        self.each(Table::SalesSummaries, Scan::check_sales_summary)?;
        self.each(Table::Admissions, Scan::check_admission)?;
        self.check_doors()?;
        self.check_payouts()?;
        self.check_staffs()?;
        self.check_box_offices()?;
        self.check_rooms()?;
        self.check_discounts()?;
        self.each(Table::Seasons, Scan::check_season)?;
        self.check_shows()?;
        let (counted, recorded) = (std::mem::take(&mut self.counts), Counts::of(self.state.meta()));
        self.holds(counted == recorded, || format!("counters: the meta row has {recorded:?}, a scan {counted:?}"));
        for &table in INDEXES {
            let (called_for, there) = (self.indexed.get(&table).copied().unwrap_or(0), self.stored[&table].0);
            self.holds(called_for == there, || {
                format!("{table:?} has {there} rows, its entities call for {called_for}")
            });
        }
        for (table, sum) in self.mark_sums.take().unwrap_or_default() {
            self.holds(sum == self.stored[&table].1, || format!("{table:?} has other rows than its entities call for"));
        }
        self.check_fronts()
    }

    fn violation(&mut self, sentence: String) {
        if self.found.len() < VIOLATIONS_MAX {
            self.found.push(sentence);
        }
    }

    fn holds(&mut self, holds: bool, sentence: impl FnOnce() -> String) {
        if !holds {
            self.violation(sentence());
        }
    }

    /// Runs `check` on every row of a table.
    fn each<T: Versioned>(
        &mut self,
        table: Table,
        check: fn(&mut Self, &[u8], &T) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let mut from = Vec::new();
        loop {
            let rows = self.state.store().range(table, &from, None, Direction::Ascending, CHUNK)?;
            for (key, row) in &rows {
                let checked = decode(table, key, row).and_then(|row| check(self, key, &row));
                if let Err(error) = checked {
                    self.violation(error.to_string());
                }
            }
            match rows.last() {
                Some((key, _)) if rows.len() == CHUNK => from = [key, &[0][..]].concat(),
                _ => return Ok(()),
            }
        }
    }

    fn count(&self, table: Table, prefix: &[u8]) -> Result<u64, StoreError> {
        self.count_if(table, prefix, |_, _| Ok(true))
    }

    fn count_if(
        &self,
        table: Table,
        prefix: &[u8],
        counts: fn(&[u8], &[u8]) -> Result<bool, StoreError>,
    ) -> Result<u64, StoreError> {
        let (mut from, to) = (prefix.to_vec(), prefix_end(prefix));
        let mut count = 0;
        loop {
            let rows = self.state.store().range(table, &from, to.as_deref(), Direction::Ascending, CHUNK)?;
            for (key, row) in &rows {
                count += u64::from(counts(key, row)?);
            }
            match rows.last() {
                Some((key, _)) if rows.len() == CHUNK => from = [key, &[0][..]].concat(),
                _ => return Ok(count),
            }
        }
    }

    /// Checks that an index contains this row with `value`.
    fn index<T: Versioned + PartialEq>(&mut self, table: Table, key: &[u8], value: &T) -> Result<(), StoreError> {
        *self.indexed.entry(table).or_default() += 1;
        if let Some(sums) = self.mark_sums.as_mut().filter(|_| size_of::<T>() == 0 && INDEXES.contains(&table)) {
            let sum = sums.entry(table).or_default();
            *sum = sum.wrapping_add(row_hash(table, key, &codec::encode(&())));
            return Ok(());
        }
        let row: Option<T> = self.state.row(table, key)?;
        self.holds(row.as_ref() == Some(value), || corrupt(table, key, "missing or different").to_string());
        Ok(())
    }

    fn id(&self, table: Table, key: &[u8], at: usize) -> Result<Id, StoreError> {
        id_in(table, key, at)
    }

    fn check_meta_and_hash(&mut self) -> Result<(), StoreError> {
        let meta = self.state.meta();
        let stored: Option<Meta> = self.state.row(Table::Meta, &[])?;
        self.holds(stored.as_ref() == Some(meta) || (stored.is_none() && meta.index == 0), || {
            "the meta row differs from the one in use".to_string()
        });
        for table in Table::ALL.iter().copied().filter(|table| *table != Table::Meta) {
            let (mut from, (count, sum)) = (Vec::new(), self.stored.entry(table).or_default());
            loop {
                let rows = self.state.store().range(table, &from, None, Direction::Ascending, CHUNK)?;
                *count += rows.len() as u64;
                for (key, row) in &rows {
                    *sum = sum.wrapping_add(row_hash(table, key, row));
                }
                match rows.last() {
                    Some((key, _)) if rows.len() == CHUNK => from = [key, &[0][..]].concat(),
                    _ => break,
                }
            }
        }
        let sum = self.stored.values().fold(0u128, |all, (_, sum)| all.wrapping_add(*sum));
        self.holds(sum == meta.rows_hash, || format!("the rows sum to {sum:032x}, not to {:032x}", meta.rows_hash));
        Ok(())
    }

    fn check_fronts(&mut self) -> Result<(), StoreError> {
        for (table, front) in [
            (Table::Deadlines, self.state.fronts.deadline_ms),
            (Table::RequestsByEnd, self.state.fronts.request_ms),
            (Table::IdempotencyByAge, self.state.fronts.idempotency_ms),
            (Table::GuestsByEnd, self.state.fronts.guest_ms),
            (Table::SummariesByEnd, self.state.fronts.summary_ms),
            (Table::OffersByEnd, self.state.fronts.offer_ms),
            (Table::ResalesClosing, self.state.fronts.resale_ms),
            (Table::ShowReminders, self.state.fronts.reminder_ms),
            (Table::BankTransfersByTime, self.state.fronts.pay_by_ms),
        ] {
            let first = self.state.keys(table, &[], 1)?.first().and_then(|key| keys::time_ms(key));
            let in_time = first.is_none_or(|first_ms| front.is_some_and(|front_ms| front_ms <= first_ms));
            self.holds(in_time, || format!("{table:?} begins at {first:?}, before {front:?}"));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
