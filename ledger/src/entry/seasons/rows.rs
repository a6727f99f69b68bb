//! Keeps the indexes and counters that follow from a season order. Only `changes/orders.rs` calls this.

use std::collections::{BTreeMap, BTreeSet};

use crate::entities::{Order, OrderStatus, SeatLabels};
use crate::entry::Entry;
use crate::id::{OrderId, SeasonId};
use crate::identity::{Digest, digest};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// Returns what identifies a seat in every plan.
pub(crate) fn seat_digest([section, row, label]: &SeatLabels) -> Digest {
    digest(&[section, row, label])
}

/// Returns the beginning of a seat's keys in `SeasonSeats`.
pub(crate) fn seat_prefix(season: SeasonId, seat: &Digest) -> Vec<u8> {
    [&season.as_bytes()[..], seat].concat()
}

/// Returns the beginning of the key in `SeasonRenewals` for a seat of an earlier order.
pub(crate) fn renewal_prefix(season: SeasonId, (earlier, seat): (OrderId, u32)) -> Vec<u8> {
    [&keys::pair(season.0, earlier.0)[..], &seat.to_be_bytes()].concat()
}

pub(crate) fn price_key(season: SeasonId, price: u32) -> Vec<u8> {
    [&season.as_bytes()[..], &price.to_be_bytes()].concat()
}

/// What an order adds to the tables of seasons. It is empty for any other order.
#[derive(Default)]
pub(crate) struct SeasonRows {
    pub marks: BTreeSet<(Table, Vec<u8>)>,
    /// Its seats at each price, by their keys in `SeasonPrices`.
    pub taken: BTreeMap<Vec<u8>, u32>,
    /// Whether a refund has taken each line back.
    returned: Vec<bool>,
}

impl SeasonRows {
    pub fn of(id: OrderId, order: &Order) -> SeasonRows {
        let mut rows = SeasonRows::default();
        let Some(season) = order.season() else { return rows };
        rows.returned = order.lines.iter().map(|line| order.has_returned(line.ticket)).collect();
        let mut mark = |table, prefix: &[u8]| rows.marks.insert((table, [prefix, id.as_bytes()].concat()));
        let is_taken = order.status.holds_tickets() || order.is_sold();
        for (at, seat) in (0u32..).zip(&season.seats) {
            for card in &seat.cards {
                mark(Table::SeasonCards, &card.digest());
            }
            if !is_taken || seat.is_given_up {
                continue;
            }
            *rows.taken.entry(price_key(season.id, seat.price)).or_default() += 1;
            if let Some(labels) = seat.labels.as_ref().filter(|_| order.is_sold()) {
                mark(
                    Table::SeasonSeats,
                    &[&seat_prefix(season.id, &seat_digest(labels))[..], &at.to_be_bytes()].concat(),
                );
            }
            if let Some(earlier) = season.renews.zip(seat.renews) {
                mark(Table::SeasonRenewals, &renewal_prefix(season.id, earlier));
            }
        }
        if !rows.taken.is_empty() || order.status == OrderStatus::Complete {
            mark(Table::SeasonOrders, season.id.as_bytes());
        }
        rows
    }
}

impl<S: Write> Entry<'_, S> {
    /// Lets an order's season follow its change, before which it had the rows `before`. The caller writes the order.
    pub fn follow_season(&mut self, id: OrderId, order: &mut Order, before: &SeasonRows) -> Result<(), StoreError> {
        let Some(season) = order.season() else { return Ok(()) };
        for seat in 0..season.seats.len() {
            if self.gives_up(order, seat, &before.returned)?
                && let Some(season) = &mut order.tagged.season
            {
                season.seats[seat].is_given_up = true;
            }
        }
        super::cards::draw_first(id, order);
        let after = SeasonRows::of(id, order);
        before.marks.difference(&after.marks).try_for_each(|(table, key)| self.state.unmark(*table, key))?;
        after.marks.difference(&before.marks).try_for_each(|(table, key)| self.state.mark(*table, key))?;
        for key in BTreeSet::from_iter(before.taken.keys().chain(after.taken.keys())) {
            let [was, is] = [before, &after].map(|rows| rows.taken.get(key).map_or(0, |seats| *seats as i32));
            self.state.add_to_count(Table::SeasonPrices, key, is - was)?;
        }
        Ok(())
    }

    /// Returns whether a refund has just taken the last of a seat's coming dates back, or the last of all. Neither a
    /// resale nor a cancellation is such a refund.
    fn gives_up(&mut self, order: &Order, seat: usize, was_returned: &[bool]) -> Result<bool, StoreError> {
        let lines: Vec<usize> = order.season().into_iter().flat_map(|season| season.lines_of(seat)).collect();
        let is_returned = |at: usize| order.has_returned(order.lines[at].ticket);
        let is_new = |at: usize| was_returned.get(at) == Some(&false) && is_returned(at);
        if !lines.iter().any(|at| is_new(*at)) {
            return Ok(false);
        }
        let (is_all, mut gives_up) = (lines.iter().all(|at| is_returned(*at)), false);
        for at in lines {
            let ticket = self.ticket_required(order.lines[at].ticket)?;
            if ticket.is_resold() || self.is_cancelled(ticket.show)? {
                continue;
            }
            let is_coming = ticket.details.starts_ms > Some(self.now_ms());
            if is_coming && !is_returned(at) {
                return Ok(false);
            }
            gives_up |= is_new(at) && (is_coming || is_all);
        }
        Ok(gives_up)
    }
}
