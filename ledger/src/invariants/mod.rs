//! Checks all promises of the state in a full scan. Used by tests, the simulator and `holdfast verify`.
//!
//! Every promise is checked independently. Counters are counted again, and the hash is summed again. An index must
//! contain exactly the rows that follow from its entities.
//!
//! This file checks users and their records, and `trade.rs` tickets, orders and payments. `after_sale.rs` checks
//! requests for a refund and admissions, and `record.rs` events and histories. `shows.rs` checks shows and their stock,
//! and `sales.rs` the sellers' records.
//!
//! The scan reads every row, in pages, and never runs while a request waits for it.

use std::collections::BTreeMap;

use crate::email;
use crate::entities::{
    ApiKey, Bootstrap, IdempotencyRecord, NodeKey, Order, PaymentStatus, Personal, Request, ServiceKey, Session, User,
    Webhook,
};
use crate::id::{ID_BYTES, Id, OrderId, SessionId, TicketId, UserId};
use crate::limits::{
    API_KEYS_PER_USER_MAX, NODE_KEYS_MAX, PUBLIC_KEY_BYTES, SERVICE_KEYS_MAX, TOKEN_HASH_BYTES, WEBHOOKS_MAX,
};
use crate::state::{Meta, State};
use crate::storage::forms::Versioned;
use crate::storage::rows::{corrupt, decode, row_hash};
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::storage::{codec, keys};

mod after_sale;
mod bank_transfers;
mod bookings;
mod box_office;
mod discounts;
mod door;
mod organisers;
mod payouts;
mod record;
mod refunds;
mod rooms;
mod sales;
mod sales_summaries;
mod shared_capacity;
mod show_jobs;
mod shows;
mod ticket_line;
mod trade;
mod transfers;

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

/// The tables whose rows follow from others.
const INDEXES: &[Table] = &[
    Table::LostChargesUnsettled,
    Table::Personal,
    Table::UsersByEmail,
    Table::UsersByEmailPart,
    Table::TicketsAvailable,
    Table::TicketsBySeller,
    Table::TicketsByExternalId,
    Table::TicketsByWord,
    Table::OrdersByUser,
    Table::OrdersByShow,
    Table::OrdersByName,
    Table::OrdersByExternalId,
    Table::Barcodes,
    Table::KeptSoldSeats,
    Table::OrganiserLogoFiles,
    Table::RepaymentsDue,
    Table::BankTransfers,
    Table::BankTransfersOpen,
    Table::BankTransfersByTime,
    Table::LocksByUser,
    Table::Deadlines,
    Table::PaymentsOpen,
    Table::PaymentsTroubled,
    Table::RefundRequestsOpen,
    Table::RefundRequestsBySeller,
    Table::Refunds,
    Table::RefundQueue,
    Table::RefundsOwed,
    Table::ResoldTickets,
    Table::ShowsSuspended,
    Table::RefundSums,
    Table::RefundsHeld,
    Table::Takings,
    Table::IdempotencyByAge,
    Table::History,
    Table::RequestsByEnd,
    Table::Watchers,
    Table::LineByTicket,
    Table::PlacesByUser,
    Table::LinesClosing,
    Table::ShowsByKey,
    Table::ShowsByStart,
    Table::ShowsByWord,
    Table::SectionWords,
    Table::ShowsBySection,
    Table::ShowsSellingLate,
    Table::ShowsBySeller,
    Table::ShowsByProduction,
    Table::ShowJobsDue,
    Table::JobRecipients,
    Table::ShowReminders,
    Table::Pictures,
    Table::TicketsByShow,
    Table::Lots,
    Table::TicketsBySeat,
    Table::DuplicateSeats,
    Table::Categories,
    Table::Segments,
    Table::Seats,
    Table::FreeRuns,
    Table::FreeStanding,
    Table::Buyers,
    Table::WaitingLists,
    Table::GuestsByEnd,
    Table::GuestsByEmail,
    Table::SummariesByEnd,
    Table::OffersByEnd,
    Table::OffersByUser,
    Table::TicketsReceived,
    Table::ResaleOffers,
    Table::Doors,
    Table::GatesByDoor,
    Table::GuestLists,
    Table::Sales,
    Table::SaleRefunds,
    Table::Bookings,
    Table::BookingsByTime,
    Table::ReceiptCounters,
    Table::ResaleTotals,
    Table::RoomsActive,
    Table::PassesUnused,
    Table::EarningsByTime,
    Table::EarningsByBalance,
    Table::EarningsByShow,
    Table::Balances,
    Table::BalancesDue,
    Table::PayoutsOpen,
    Table::PayoutsFailed,
    Table::FeeTotals,
    Table::RefundsUncovered,
    Table::BalancesUncovered,
    Table::BalanceTotals,
    Table::PayoutReferences,
    Table::PayoutAccountTasks,
    Table::DeliveriesByTime,
    Table::DeliveriesBySeller,
    Table::DiscountCodes,
    Table::DiscountsByCode,
    Table::DiscountsByProduction,
    Table::DiscountCodeCounts,
];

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
        keys::id_at(key, at).ok_or_else(|| corrupt(table, key, "short key"))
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

    fn check_user(&mut self, key: &[u8], user: &User) -> Result<(), StoreError> {
        let id = UserId(self.id(Table::Users, key, 0)?);
        self.counts.users += 1;
        self.check_versions(id.0, user.version, &[])?;
        let mut locks = 0;
        for key in self.state.keys(Table::LocksByUser, id.as_bytes(), usize::MAX)? {
            let order = OrderId(self.id(Table::LocksByUser, &key, ID_BYTES)?);
            locks += self.state.row_required::<Order>(Table::Orders, order.as_bytes())?.lines.len() as u64;
        }
        for lock in &user.locks {
            let order: Order = self.state.row_required(Table::Orders, lock.as_bytes())?;
            locks += order.lines.len() as u64;
            self.holds(order.user == id && order.status.holds_tickets(), || {
                format!("user {id} holds order {lock}, which is {order:?}")
            });
        }
        let sessions = self.count(Table::Sessions, id.as_bytes())?;
        let records = self.count_if(Table::Idempotency, id.as_bytes(), |key, row| {
            Ok(decode::<IdempotencyRecord>(Table::Idempotency, key, row)?.tagged.uncounted.is_none())
        })?;
        let requests = self.count(Table::Requests, id.as_bytes())?;
        let watches = self.count(Table::WatchesByUser, id.as_bytes())?;
        let places = self.count(Table::PlacesByUser, id.as_bytes())?;
        for (what, recorded, counted) in [
            ("live locks", user.locks_live, locks),
            ("sessions", user.sessions, sessions),
            ("idempotency records", user.idempotency_records, records),
            ("requests", user.requests, requests),
            ("watches", user.watches, watches),
            ("places", user.places, places),
        ] {
            self.holds(u64::from(recorded) == counted, || format!("user {id} has {recorded} {what}, a scan {counted}"));
        }
        let in_good_standing = user.in_good_standing();
        self.holds(in_good_standing || sessions + locks + places == 0, || {
            format!("user {id} is banned or erased and has {sessions} sessions, {locks} locks and {places} places")
        });
        self.holds(!user.erased || requests + watches == 0, || {
            format!("user {id} is erased and has {requests} requests and {watches} watches")
        });
        self.check_guest(id, user)?;
        if user.erased {
            let personal: Option<Personal> = self.state.row(Table::Personal, key)?;
            self.holds(personal.is_none(), || format!("user {id} is erased and has personal data"));
            return Ok(());
        }
        let personal: Personal = self.state.row_required(Table::Personal, key)?;
        self.index(Table::Personal, key, &personal)?;
        if self.state.email_is_indexed(id) {
            let parts = self.state.stored_email_keys(id, &personal.email)?;
            parts.iter().try_for_each(|part| self.index(Table::UsersByEmailPart, part, &()))?;
        }
        self.holds(personal.password_hash.is_empty() == user.guest.is_some(), || {
            format!("user {id} is a guest with a password, or an account without one")
        });
        if user.guest.is_some() {
            let key = self.state.guest_address_key(id, &personal.email);
            return key.map_or(Ok(()), |key| self.index(Table::GuestsByEmail, &key, &()));
        }
        self.index(Table::UsersByEmail, email::folded(&personal.email).as_bytes(), &id)
    }

    /// Checks that a guest has at most one live order, and waits for the sweep exactly if they have never ordered.
    fn check_guest(&mut self, id: UserId, user: &User) -> Result<(), StoreError> {
        let Some(guest) = user.guest else { return Ok(()) };
        let orders = self.count(Table::OrdersByUser, id.as_bytes())?;
        let counted = orders == u64::from(guest.orders) || user.erased;
        let fits =
            counted && guest.expires_ms.is_some() == (guest.orders + guest.received == 0) && user.locks.len() <= 1;
        self.holds(fits && !user.roles.seller, || format!("guest {id} has {orders} orders: {user:?}"));
        guest.expires_ms.map_or(Ok(()), |end_ms| self.index(Table::GuestsByEnd, &keys::deadline(end_ms, id.0), &()))
    }

    /// Checks that a guest who has joined another user is erased, and has kept no purchase.
    fn check_joined_guest(&mut self, key: &[u8], successor: &UserId) -> Result<(), StoreError> {
        let id = UserId(self.id(Table::GuestsJoined, key, 0)?);
        self.state.row_required::<User>(Table::Users, successor.as_bytes())?;
        // The sweep deletes a guest who has never ordered, also after they have joined.
        let user: Option<User> = self.state.row(Table::Users, key)?;
        let is_empty = user.as_ref().is_none_or(|user| user.erased) && !self.state.has_purchases(id)?;
        self.holds(is_empty, || format!("guest {id} has joined user {successor}, and is {user:?}"));
        Ok(())
    }

    fn check_session(&mut self, key: &[u8], session: &Session) -> Result<(), StoreError> {
        let user = self.id(Table::Sessions, key, 0)?;
        let id = SessionId(self.id(Table::Sessions, key, ID_BYTES)?);
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        self.holds(session.created_ms <= self.state.meta().now_ms, || format!("session {id} is from the future"));
        Ok(())
    }

    /// Checks that a key belongs to a user in good standing, who has no more keys than allowed.
    fn check_api_key(&mut self, key: &[u8], _: &ApiKey) -> Result<(), StoreError> {
        let id = self.id(Table::ApiKeys, key, 0)?;
        let user: User = self.state.row_required(Table::Users, id.as_bytes())?;
        let count = self.count(Table::ApiKeys, id.as_bytes())?;
        self.holds(user.in_good_standing() && count <= API_KEYS_PER_USER_MAX as u64, || {
            format!("user {id} has {count} API keys: {user:?}")
        });
        Ok(())
    }

    fn check_idempotency(&mut self, key: &[u8], record: &IdempotencyRecord) -> Result<(), StoreError> {
        let user = self.id(Table::Idempotency, key, 0)?;
        self.counts.idempotency_records += 1;
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        let meta = self.state.meta();
        let in_the_past = record.index <= meta.index && record.recorded_ms <= meta.now_ms;
        self.holds(in_the_past, || corrupt(Table::Idempotency, key, "from the future").to_string());
        self.index(Table::IdempotencyByAge, &keys::aged(record.recorded_ms, key), &())
    }

    fn check_request(&mut self, key: &[u8], request: &Request) -> Result<(), StoreError> {
        let user = self.id(Table::Requests, key, 0)?;
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        let in_the_past = request.created_ms <= self.state.meta().now_ms;
        self.holds(in_the_past, || corrupt(Table::Requests, key, "from the future").to_string());
        self.index(Table::RequestsByEnd, &keys::aged(request.expires_ms, key), &())
    }

    /// Checks that the first operator is a user, and that there is at most one token for that role, and one forced.
    fn check_bootstrap(&mut self, key: &[u8], bootstrap: &Bootstrap) -> Result<(), StoreError> {
        let is_forced = key == Bootstrap::FORCED_KEY && bootstrap.claimed_by.is_none();
        let well_formed = (key.is_empty() || is_forced) && bootstrap.token_hash.len() == TOKEN_HASH_BYTES;
        self.holds(well_formed, || corrupt(Table::Bootstrap, key, "not the bootstrap token").to_string());
        match bootstrap.claimed_by {
            Some(user) => self.state.row_required::<User>(Table::Users, user.as_bytes()).map(drop),
            None => Ok(()),
        }
    }

    fn check_service_key(&mut self, key: &[u8], service_key: &ServiceKey) -> Result<(), StoreError> {
        let well_formed = service_key.public_key.len() == PUBLIC_KEY_BYTES && std::str::from_utf8(key).is_ok();
        self.holds(well_formed, || corrupt(Table::ServiceKeys, key, "not a public key").to_string());
        let count = self.count(Table::ServiceKeys, &[])?;
        self.holds(count <= SERVICE_KEYS_MAX as u64, || format!("{count} keys of services"));
        Ok(())
    }

    fn check_webhook(&mut self, key: &[u8], webhook: &Webhook) -> Result<(), StoreError> {
        let id = self.id(Table::Webhooks, key, 0)?;
        let in_order = webhook.created_ms <= webhook.updated_ms && webhook.updated_ms <= self.state.meta().now_ms;
        self.holds(in_order, || format!("webhook {id} is from the future"));
        let count = self.count(Table::Webhooks, &[])?;
        self.holds(count <= (WEBHOOKS_MAX + crate::limits::ORGANISER_WEBHOOKS_MAX) as u64, || {
            format!("{count} webhooks")
        });
        Ok(())
    }

    fn check_watch(&mut self, key: &[u8], _: &()) -> Result<(), StoreError> {
        let user = self.id(Table::WatchesByUser, key, 0)?;
        let ticket = TicketId(self.id(Table::WatchesByUser, key, ID_BYTES)?);
        self.state.row_required::<User>(Table::Users, user.as_bytes())?;
        self.index(Table::Watchers, &keys::pair(ticket.0, user), &())
    }

    fn check_node_key(&mut self, key: &[u8], node_key: &NodeKey) -> Result<(), StoreError> {
        let well_formed = node_key.public_key.len() == PUBLIC_KEY_BYTES && std::str::from_utf8(key).is_ok();
        self.holds(well_formed, || corrupt(Table::NodeKeys, key, "not a public key").to_string());
        let count = self.count(Table::NodeKeys, &[])?;
        self.holds(count <= NODE_KEYS_MAX as u64, || format!("{count} signing keys"));
        Ok(())
    }
}

#[cfg(test)]
mod tests;
