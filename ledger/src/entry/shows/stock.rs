//! The counters and indexes of a show that follow from its tickets. Only `changes/` and the migration call this.

use crate::entities::{Allocation, CodeId, Holding, PriceId, Show, Stock, StockClass, Ticket};
use crate::entry::Entry;
use crate::entry::shows::index_keys;
use crate::id::{ID_BYTES, Id, ShowId, TicketId};
use crate::limits::TIME_MS_MAX;
use crate::planted::{Bug, at_work};
use crate::state::State;
use crate::storage::keys::{self, ShowTicketKey};
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Everything about a ticket that its show counts or indexes, apart from the seat of a loose ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Footprint {
    pub key: ShowTicketKey,
    pub allocation: Option<Allocation>,
    /// Whether the show counts the ticket. A listing or a resold ticket counts only against its buyer's limit.
    pub in_stock: bool,
    pub price_id: Option<PriceId>,
    pub discount: Option<CodeId>,
    /// The show or add-on against whose limit for each buyer it counts. `None` for an add-on from before version 12.
    pub limited_by: Option<Id>,
    pub awaits_transfer: bool,
}

impl Footprint {
    /// Returns `None` for a ticket without a show, and for a standing ticket between its minting and its first lock.
    /// A ticket outside the stock has a footprint only while it has a buyer.
    pub fn of(id: TicketId, ticket: &Ticket) -> Option<Footprint> {
        let in_stock = ticket.is_in_stock();
        if !in_stock && ticket.holding == Holding::Free && ticket.allocation.is_none_or(|it| it.buyer.is_none()) {
            return None;
        }
        let show = ticket.show.filter(|_| ticket.version > 0 || !ticket.is_standing())?;
        let (price_minor, sale_ends_ms) = match ticket.allocation {
            Some(_) => (0, 0),
            None => (ticket.price_minor, ticket.sale_ends_ms(Feature::Shows.since()).unwrap_or(TIME_MS_MAX)),
        };
        let (class, currency, seller) = (ticket.stock_class(), ticket.currency, ticket.seller);
        let key = ShowTicketKey { show, class, currency, price_minor, seller, sale_ends_ms, ticket: id };
        let add_on = ticket.tagged.limited_add_on.and(ticket.allocation).map(|it| it.category.0);
        Some(Footprint {
            key,
            allocation: ticket.allocation,
            in_stock,
            price_id: ticket.price_id,
            discount: ticket.tagged.discount,
            limited_by: if ticket.is_add_on() { add_on } else { Some(show.0) },
            awaits_transfer: ticket.tagged.awaits_transfer.is_some(),
        })
    }

    /// Returns the key of the ticket's counter in `Buyers`, if it has one.
    pub fn buyer_key(&self) -> Option<[u8; 2 * ID_BYTES]> {
        Some(keys::pair(self.limited_by?, self.allocation?.buyer?.0))
    }

    fn is_free_seat(&self) -> bool {
        self.in_stock && self.key.class == StockClass::Free && self.allocation.is_some_and(|it| it.seat.is_some())
    }

    /// Returns the ticket's index row, if it [has one](State::has_index_row).
    pub fn index_row(&self) -> (Table, Vec<u8>) {
        match self.allocation {
            Some(Allocation { category, seat: None, .. }) if self.key.class == StockClass::Free => {
                (Table::FreeStanding, keys::pair(category.0, self.key.ticket.0).to_vec())
            }
            _ => (Table::TicketsByShow, self.key.bytes().to_vec()),
        }
    }
}

impl<S: Read> State<S> {
    /// Since version 12, only its segment's bitmap lists a free seat of a plan. The fill deletes the older rows.
    pub(crate) fn has_index_row(&self, footprint: &Footprint) -> Result<bool, StoreError> {
        Ok(!footprint.is_free_seat() || !self.is_indexed(Table::Tickets, footprint.key.ticket.as_bytes())?)
    }
}

/// Returns the key of a sold seat that is kept back, in `KeptSoldSeats`.
pub(crate) fn kept_sold_key(id: TicketId, ticket: &Ticket) -> Option<Vec<u8>> {
    let is_listed = ticket.stock_class() == StockClass::Sold && ticket.is_kept_back();
    ticket.show.filter(|_| is_listed).map(|show| keys::pair(show.0, id.0).to_vec())
}

/// Whether a ticket enters or leaves a counter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Enter,
    Leave,
}

impl Step {
    fn count(self, counter: &mut u32) {
        *counter = if self == Step::Enter { *counter + 1 } else { *counter - 1 };
    }
}

impl<S: Write> Entry<'_, S> {
    /// Gives a standing ticket the days of its category, when it is locked or sold. They stay while anybody has it,
    /// and so does the limit against which it counts.
    pub fn mark_days(&mut self, ticket: &mut Ticket) -> Result<(), StoreError> {
        if let Some(allocation) = ticket.allocation.filter(|_| ticket.is_standing()) {
            ticket.tagged.days = self.cached.categories.required(self.state, *allocation.category.as_bytes())?.days;
        }
        ticket.tagged.limited_add_on = (ticket.is_add_on() && self.has(Feature::AddOnRules)).then_some(());
        Ok(())
    }

    /// Deletes the row that a free seat had below version 12.
    pub fn unlist_free_seat(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        let Some(footprint) = Footprint::of(id, ticket).filter(Footprint::is_free_seat) else { return Ok(()) };
        self.state.unmark(Table::TicketsByShow, &footprint.key.bytes())
    }

    /// Moves a ticket in the counters and indexes of its show.
    pub fn follow(&mut self, before: Option<Footprint>, after: Option<Footprint>) -> Result<(), StoreError> {
        if before == after {
            return Ok(());
        }
        let listed = |footprint: Option<Footprint>| match footprint {
            Some(it) => self.state.has_index_row(&it).map(|has_row| has_row.then_some(it.key)),
            None => Ok(None),
        };
        let (row_before, row_after) = (listed(before)?, listed(after)?);
        let keeps_code = before.zip(after).is_some_and(|(before, after)| before.discount == after.discount);
        let keeps_buyer = before.zip(after).is_some_and(|(before, after)| before.buyer_key() == after.buyer_key());
        // Entering first keeps an open show listed while its only ticket changes class.
        for (footprint, row, step) in [(after, row_after, Step::Enter), (before, row_before, Step::Leave)] {
            let Some(footprint) = footprint else { continue };
            if row.is_some() && row_before != row_after {
                let (table, key) = footprint.index_row();
                match step {
                    Step::Enter => self.state.mark(table, &key)?,
                    Step::Leave => self.state.unmark(table, &key)?,
                }
            }
            if let Some(key) = footprint.buyer_key().filter(|_| !keeps_buyer) {
                step.count(self.cached.buyers.change(self.state, key, Some(0))?);
            }
            if let Some((allocation, price)) = footprint.allocation.zip(footprint.price_id)
                && let Some(taken) = self.price_counter(allocation.category, price)?
            {
                step.count(taken);
            }
            if let Some(code) = footprint.discount.filter(|_| !keeps_code) {
                self.count_use(code, |taken| step.count(taken))?;
            }
            if let Some(allocation) = footprint.allocation.filter(|_| footprint.awaits_transfer) {
                step.count(&mut self.category_counters(allocation.category)?.awaiting_transfer);
            }
            match footprint.allocation {
                _ if !footprint.in_stock => {}
                Some(allocation) => self.count_in_category(&footprint.key, &allocation, step)?,
                None => self.count_in_open_show(&footprint.key, step)?,
            }
        }
        let counted = [after, before].into_iter().flatten().find(|it| it.in_stock).and_then(|it| it.allocation);
        counted.map_or(Ok(()), |allocation| self.follow_share(allocation.category))?;
        let Some(Footprint { key, allocation: Some(allocation), in_stock: true, .. }) = after else { return Ok(()) };
        if at_work(Bug::ReleaseCountsTwice) && key.class == StockClass::Free && allocation.seat.is_none() {
            let stock = &mut self.category_counters(allocation.category)?.stock;
            stock.free += 1;
        }
        allocation.seat.map_or(Ok(()), |seat| self.set_seat(key.show, seat, key.class == StockClass::Free))
    }

    fn count_in_category(
        &mut self,
        key: &ShowTicketKey,
        allocation: &Allocation,
        step: Step,
    ) -> Result<(), StoreError> {
        let category = self.category_counters(allocation.category)?;
        if category.capacity().is_none() {
            step.count(category.stock.of(key.class));
            return Ok(());
        }
        if key.class != StockClass::Free {
            step.count(category.stock.of(key.class));
            category.stock.free = category.own_free();
        }
        Ok(())
    }

    fn count_in_open_show(&mut self, key: &ShowTicketKey, step: Step) -> Result<(), StoreError> {
        let lot = keys::lot(key.show, key.seller, key.sale_ends_ms);
        step.count(self.cached.lots.change(self.state, lot, Some(Stock::default()))?.of(key.class));
        let show = self.show_counters(key.show)?;
        let (was, was_listed, was_end_ms) = (show.stock, show.is_listed(), show.details.sale_ends_ms);
        step.count(show.stock.of(key.class));
        show.details.sale_ends_ms = was_end_ms.max(Some(key.sale_ends_ms));
        if (was_listed, was_end_ms) == (show.is_listed(), show.details.sale_ends_ms) {
            return Ok(());
        }
        let (before, after) = listed_before_and_after(key.show, show, was, was_end_ms);
        self.reindex_show(&before, &after)
    }
}

type IndexRows = Vec<(Table, Vec<u8>)>;

/// Returns the index rows of an open show with its earlier stock and end of sale, and with its current ones.
fn listed_before_and_after(id: ShowId, show: &Show, stock: Stock, sale_ends_ms: Option<u64>) -> (IndexRows, IndexRows) {
    let mut before = Show { stock, ..show.clone() };
    before.details.sale_ends_ms = sale_ends_ms;
    (index_keys(id, &before), index_keys(id, show))
}
