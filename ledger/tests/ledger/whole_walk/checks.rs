//! The checks after every entry: the full scan, and promises that only the history of a ledger can show.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use holdfast_ledger::command::{Actor, Batch, Command, Submitted};
use holdfast_ledger::entities::{CancelReason, Category, Order, OrderStatus, Payment, Show, Ticket, User};
use holdfast_ledger::id::{OrderId, PaymentId, ShowId, TicketId, UserId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::validity::Code;
use holdfast_ledger::version::{Feature, Version};

use super::erasure::PersonalData;
use super::frozen;
use super::receipts::Receipts;
use super::tally::Tally;
use super::world::{Key, World};

/// The error is a sentence, whose first words name the kind of the failure.
pub type Checked = Result<(), String>;

macro_rules! ensure {
    ($holds:expr, $($sentence:tt)+) => {
        let holds: bool = $holds;
        if !holds {
            return Err(format!($($sentence)+));
        }
    };
}
pub(super) use ensure;

const EXPIRED: OrderStatus = OrderStatus::Cancelled(CancelReason::Expired);

/// The past of a ledger, as far as the checks need it.
#[derive(Clone, Default)]
pub struct History {
    /// Whether tickets were created before a seat could have only one.
    may_have_duplicates: bool,
    /// The cluster's version after the last entry.
    version: Version,
    /// Each order as it was after the last entry, with the user who has placed it.
    orders: BTreeMap<OrderId, (UserId, Order)>,
    /// Each show's limit for a buyer, after the last entry.
    limits: BTreeMap<ShowId, u32>,
    add_on_limits: super::add_ons::Limits,
    listings: super::listings::Listings,
    closed_slots: super::slots::ClosedSlots,
    /// Every code that was ever valid, by the first ticket of its seat.
    codes: BTreeMap<TicketId, Vec<Code>>,
    /// The tickets whose keys a show knew after the last entry.
    imported: BTreeSet<(TicketId, OrderId)>,
    receipts: Receipts,
    bank_transfers: super::bank_transfers::BankTransfers,
    pub personal: PersonalData,
    pub remainders: frozen::Remainders,
}

impl History {
    pub fn new(first_version: Version) -> History {
        History { may_have_duplicates: first_version < Feature::Shows.since(), ..History::default() }
    }

    pub fn check(&mut self, world: &World, tally: &mut Tally) -> Checked {
        scan(&world.state)?;
        let duplicates = query::duplicate_seats(&world.state, None, 1).unwrap().rows;
        ensure!(self.may_have_duplicates || duplicates.is_empty(), "a seat has two tickets: {duplicates:?}");
        self.personal.learn(world);
        self.remainders.learn(world, self.version);
        self.check_orders(world, tally)?;
        self.check_codes(world)?;
        self.check_takings(world)?;
        self.check_imports(world, tally)?;
        self.receipts.check(world, tally)?;
        super::days::check(world, tally)?;
        super::add_ons::check_offers(world)?;
        self.listings.check(world, tally)?;
        self.closed_slots.check(world, tally)?;
        self.bank_transfers.check(world, tally)?;
        if self.version >= Feature::OrganiserIndexes.since() && !world.state.is_filled() {
            tally.meet("a command meets an unfinished fill");
        }
        // The cursor begins with the position of its source, and these two are the last.
        if world.rows::<Vec<u8>>(Table::Fill).iter().any(|(_, cursor)| cursor[0] >= 7) {
            tally.meet("a command meets the fill of shows or tickets");
        }
        if !world.raw_rows(Table::AnswerCounts).is_empty() {
            tally.meet("an answer is counted");
        }
        self.version = world.state.meta().version;
        check_capacities(world)
    }

    /// Checks that an order keeps its total, and a sold one its payments. Only an expired one comes back, and a buyer's
    /// new lock is within the show's limit.
    fn check_orders(&mut self, world: &World, tally: &mut Tally) -> Checked {
        let mut locking = BTreeSet::new();
        let mut new = Vec::new();
        for (key, order) in world.rows::<Order>(Table::Orders) {
            let id = OrderId(key.last());
            let (mut buyer, before) = self.orders.remove(&id).map_or((order.user, None), |(by, it)| (by, Some(it)));
            if before.as_ref().is_some_and(|it| frozen::may_forget_buyer(world, self.version, it)) {
                buyer = frozen::counted_buyer(world, &order);
            }
            if has_tickets(&order) && !before.as_ref().is_some_and(has_tickets) && is_buyers_own(&order) {
                locking.extend(order.shows.iter().map(|show| (buyer, *show)));
                new.push(id);
            }
            if let Some(before) = before {
                let mut prices =
                    before.lines.iter().zip(&order.lines).map(|(old, new)| (old.price_minor, new.price_minor));
                let is_completed = order.is_imported() && prices.all(|(old, new)| old == new || old == 0);
                let has_total = order.total_minor() == before.total_minor();
                ensure!(has_total || is_completed, "an order has lost its locked prices: {order:?}");
                if !has_total {
                    tally.meet("an imported ticket gets its price");
                }
                ensure!(
                    order.tagged.discounts == before.tagged.discounts,
                    "an order has lost its discounts: {order:?}"
                );
                ensure!(
                    !before.is_sold() || order.payments == before.payments,
                    "a sold order has got another payment: {order:?}"
                );
                let has_ended = matches!(before.status, OrderStatus::Cancelled(_)) && before.status != EXPIRED;
                ensure!(!has_ended || order.status == before.status, "a cancelled order has come back: {order:?}");
                cases(&before, &order).for_each(|case| tally.meet(case));
            }
            self.orders.insert(id, (buyer, order));
        }
        self.add_on_limits.check(world, new.iter().map(|id| &self.orders[id]))?;
        let limit = |(key, show): &(Key, Show)| (ShowId(key.last()), show.tickets_per_buyer_max());
        let earlier = std::mem::replace(&mut self.limits, world.rows(Table::Shows).iter().map(limit).collect());
        for (buyer, show) in locking {
            let own = self.orders.values().filter(|(by, it)| *by == buyer && has_tickets(it) && is_buyers_own(it));
            let tickets = own.flat_map(|(_, order)| order.kept_lines()).map(|line| world.ticket_of(line.ticket));
            let held = tickets
                .filter(|ticket| ticket.show == Some(show) && !ticket.is_resold() && !ticket.is_add_on())
                .count() as u32;
            let limit = self.limits[&show].max(earlier.get(&show).copied().unwrap_or(0));
            let has_ticket = |order: &Order| order.lines.iter().any(|it| !world.ticket_of(it.ticket).is_add_on());
            let is_limited = new.iter().any(|id| self.orders[id].0 == buyer && has_ticket(&self.orders[id].1));
            ensure!(
                held <= limit || !is_limited,
                "a buyer exceeds the limit: {buyer} has {held} tickets of {show}, not {limit}"
            );
        }
        Ok(())
    }

    /// Checks that a holder's page lists each valid code, and that a seat has at most one among all that it ever had.
    fn check_codes(&mut self, world: &World) -> Checked {
        let mut pages = BTreeMap::new();
        for (key, mut ticket) in world.rows::<Ticket>(Table::Tickets) {
            let mut first = TicketId(key.last());
            let Some((code, holder)) = query::valid_code(&world.state, first).unwrap() else { continue };
            let page = pages
                .entry(holder)
                .or_insert_with(|| query::tickets_held(&world.state, holder, world.now_ms(), None, 100).unwrap().rows);
            let is_listed = page.iter().flat_map(|order| &order.tickets).any(|it| it.code == code);
            ensure!(is_listed, "a valid code is not listed for its holder: {code:?}");
            while let Some(earlier) = ticket.resale_of {
                first = earlier.ticket;
                ticket = world.ticket_of(first);
            }
            let codes = self.codes.entry(first).or_default();
            codes.extend(Some(code).filter(|code| !codes.contains(code)));
        }
        for codes in self.codes.values().filter(|codes| codes.len() > 1) {
            let valid = codes.iter().filter(|code| query::validity(&world.state, **code).unwrap().is_ok());
            ensure!(valid.count() <= 1, "a seat has several valid codes among {codes:?}");
        }
        Ok(())
    }

    /// Checks that a show forgets an imported ticket only with its end. Otherwise its file would double it.
    fn check_imports(&mut self, world: &World, tally: &mut Tally) -> Checked {
        let known = world.rows::<(TicketId, OrderId)>(Table::ImportedTickets).into_iter().map(|(_, row)| row).collect();
        let earlier = std::mem::replace(&mut self.imported, known);
        for (ticket, order) in earlier.difference(&self.imported) {
            ensure!(
                world.order_of(*order).has_returned(*ticket),
                "a forgotten ticket is still sold: {ticket} of {order}"
            );
            tally.meet("an import is undone");
        }
        Ok(())
    }

    /// Checks that the sellers' statements add up to what is left of the paid orders.
    fn check_takings(&self, world: &World) -> Checked {
        if !query::sales_are_recorded(&world.state) {
            return Ok(());
        }
        let accounts = world.rows::<User>(Table::Users).into_iter().filter(|(_, user)| user.guest.is_none());
        let takings = accounts.flat_map(|(key, _)| query::takings_of_seller(&world.state, UserId(key.last())).unwrap());
        let earned: i128 = takings.map(|row| row.takings.earned_minor()).sum();
        let paid = self.orders.values().map(|(_, order)| order).filter(|it| it.is_sold() && !it.is_imported());
        let left: i128 = paid.map(|order| i128::from(order.total_minor()) - i128::from(order.refunded_minor)).sum();
        ensure!(earned == left, "the sellers' takings differ from their orders: {earned}, not {left}");
        Ok(())
    }
}

fn scan(state: &State<MemoryStore>) -> Checked {
    check_invariants(state).map_err(|violations| violations.join("\n"))
}

fn has_tickets(order: &Order) -> bool {
    order.status.holds_tickets() || order.status == OrderStatus::Complete
}

/// Returns whether the buyer has chosen the order's tickets. Staff and renewals are not bound by the limit for each buyer.
fn is_buyers_own(order: &Order) -> bool {
    let is_renewal = order.season().is_some_and(|season| season.renews.is_some());
    order.issued.is_none() && !order.is_hold() && order.exchanged().is_empty() && !is_renewal
}

/// Returns the rare cases that this change of an order is.
fn cases(before: &Order, order: &Order) -> impl Iterator<Item = &'static str> {
    let is_confirmed = order.issued.is_some() && before.issued.is_none();
    let is_discounted = order.tagged.discounts.is_some();
    let gets_lost_payment = order.lost_payments().len() > before.lost_payments().len();
    let is_season = order.season().is_some();
    let cases = [
        (is_season && before.status == EXPIRED && order.is_sold(), "a season is sold late"),
        (is_season && order.refunded_minor > before.refunded_minor, "a season is refunded"),
        (is_season && order.exchanged().len() > before.exchanged().len(), "a season's line is exchanged"),
        (order.season().is_some_and(|it| it.renews.is_some()) && order.is_sold(), "a season is renewed"),
        (gets_lost_payment && before.is_sold(), "a sold order gets a lost payment"),
        (gets_lost_payment && !before.is_sold(), "an unsold order gets a lost payment"),
        (is_confirmed && !order.is_hold(), "a buyer's order is confirmed"),
        (is_confirmed && !order.attempts().is_empty(), "a declined order is confirmed"),
        (is_confirmed && before.status == EXPIRED, "an expired order is confirmed"),
        (is_confirmed && before.lines[0].ticket != order.lines[0].ticket, "standing tickets are replaced"),
        (before.status == EXPIRED && !order.is_sold() && order.status != EXPIRED, "an expired hold is released"),
        (is_discounted && before.status == EXPIRED && order.is_sold(), "a discounted order is sold late"),
        (is_discounted && order.refunded_minor > before.refunded_minor, "a discounted order is refunded"),
        (is_discounted && order.exchanged().len() > before.exchanged().len(), "a discounted order is exchanged"),
    ];
    cases.into_iter().filter(|(is_met, _)| *is_met).map(|(_, case)| case)
}

fn check_capacities(world: &World) -> Checked {
    for (_, category) in world.rows::<Category>(Table::Categories) {
        let taken = category.stock.locked + category.stock.sold;
        let fits = category.capacity().is_none_or(|capacity| taken <= capacity)
            && category.prices.iter().all(|price| price.rules.limit.is_none_or(|limit| price.taken <= limit));
        ensure!(fits, "a category exceeds its capacity or a limit: {category:?}");
    }
    Ok(())
}

/// Checks on a copy of the ledger that raising the version and its migrations change no sum. Below version 5, orders
/// can lag behind their payments.
pub fn check_raise(world: &World, to: Version) -> Checked {
    if !world.has(Feature::InlineIndexes) {
        return Ok(());
    }
    let payments = world.rows::<Payment>(Table::Payments);
    let mut copy = State::open(world.state.store().clone()).unwrap();
    let mut sums_after = |command: Command| -> Result<Vec<_>, String> {
        let commands = vec![Submitted { actor: Actor::System, idempotency: None, command }];
        let mut batch = Batch { time_ms: world.now_ms(), commands };
        while !batch.commands.is_empty() || copy.has_due() {
            copy.apply(copy.meta().index + 1, &batch).unwrap();
            scan(&copy)?;
            batch.commands.clear();
        }
        Ok(payments.iter().map(|(key, _)| sums(&copy, PaymentId(key.last()))).collect())
    };
    let before = sums_after(Command::Tick)?;
    let after = sums_after(Command::RaiseVersion { to, certificate: None })?;
    ensure!(before == after, "raising the version changes a sum: to {to}, {before:?} become {after:?}");
    Ok(())
}

/// Returns what a payment and its order say about the money.
fn sums(state: &State<MemoryStore>, id: PaymentId) -> impl PartialEq + Debug + use<> {
    let payment = query::payment(state, id).unwrap().unwrap();
    let order = query::order(state, payment.order).unwrap().unwrap();
    let account = query::charge_account(state, &payment, &order).unwrap();
    (order.status, order.refunded_minor, payment.status, payment.refunded_minor, payment.troubled, account)
}
