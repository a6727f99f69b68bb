//! Who may renew which seat. A renewal reserves nothing: until its end, the dates sell only renewals online, and staff
//! confirm each seat that they take from its holder.

use std::collections::BTreeMap;

use super::rows::{renewal_prefix, seat_digest, seat_prefix};
use crate::entities::{Holders, Holding, Order, SeatLabels, Show, ShowSeason, Ticket};
use crate::entry::{Decided, Entry};
use crate::id::{ID_BYTES, OrderId, SeasonId, ShowId, TicketId};
use crate::identity::{self, Digest};
use crate::limits::PAGE_ROWS_MAX;
use crate::outcome::{NamedSeat, SeasonRefusal};
use crate::state::State;
use crate::storage::rows::{corrupt, id_in};
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// The seasons whose renewal is open, each with those who may renew.
pub(crate) type OpenRenewals = BTreeMap<SeasonId, Holders>;

/// A seat or a standing place that the payer of an order holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldSeat {
    /// Its position among the order's seats, or among its lines if it was imported.
    pub position: u32,
    /// `None` for a standing place.
    pub labels: Option<SeatLabels>,
    pub category: String,
    pub price_name: Option<String>,
    /// Its live or paid renewal in the season that was asked about.
    pub renewed_by: Option<OrderId>,
}

pub(crate) fn labels_of(ticket: &Ticket) -> Option<SeatLabels> {
    ticket.is_planned_seat().then(|| identity::labels(&ticket.details).map(String::from))
}

/// Returns the index that lists these orders, with others, under [`Holders::id`].
pub(crate) fn table_of(holders: Holders) -> Table {
    match holders {
        Holders::OfSeason(_) => Table::SeasonOrders,
        Holders::OfDate(_) => Table::OrdersByShow,
    }
}

impl Show {
    pub(crate) fn open_renewals(&self, now_ms: u64) -> impl Iterator<Item = (SeasonId, Holders)> {
        let open =
            move |season: &ShowSeason| Some((season.id, season.renews.filter(|it| now_ms < it.until_ms)?.holders));
        self.seasons().iter().filter_map(open)
    }
}

impl<S: Read> State<S> {
    /// Returns the seats that an order holds as one of `holders`, with their renewals in `season`.
    pub(crate) fn held_seats(
        &self,
        season: SeasonId,
        holders: Holders,
        (id, order): (OrderId, &Order),
    ) -> Result<Vec<HeldSeat>, StoreError> {
        let mut places = Vec::new();
        match (holders, order.season()) {
            _ if !order.is_sold() => {}
            (Holders::OfSeason(earlier), Some(own)) if own.id == earlier => {
                let kept = own.seats.iter().enumerate().filter(|(_, seat)| !seat.is_given_up);
                places.extend(kept.map(|(at, seat)| (at, seat.labels.clone())));
            }
            (Holders::OfDate(show), _) if order.is_imported() => {
                for (at, line) in order.lines.iter().enumerate() {
                    let ticket: Ticket = self.row_required(Table::Tickets, line.ticket.as_bytes())?;
                    let is_held = ticket.show == Some(show) && ticket.holding == Holding::Sold { order: id };
                    places.extend((is_held && !ticket.is_add_on()).then(|| (at, labels_of(&ticket))));
                }
            }
            _ => {}
        }
        let seat = |(at, labels): (usize, Option<SeatLabels>)| {
            let (position, terms) = (at as u32, order.terms.get(at).cloned().unwrap_or_default());
            let renewed_by = self.renewal_of(season, (id, position))?;
            let category = terms.category.unwrap_or_default();
            Ok(HeldSeat { position, labels, category, price_name: terms.price_name, renewed_by })
        };
        places.into_iter().map(seat).collect()
    }

    /// Returns the live or paid order of a season that renews a seat of an earlier order.
    pub(crate) fn renewal_of(&self, season: SeasonId, seat: (OrderId, u32)) -> Result<Option<OrderId>, StoreError> {
        Ok(self.ids_under(Table::SeasonRenewals, &renewal_prefix(season, seat), 1)?.pop().map(OrderId))
    }

    /// Returns whether one of `holders` has a seat, and has not renewed it in `season`. `date` is the row of their date.
    pub(crate) fn has_unrenewed_holder(
        &self,
        (season, holders): (SeasonId, Holders),
        date: Option<&Show>,
        seat: &Digest,
    ) -> Result<bool, StoreError> {
        for holder in self.holders_of_seat(holders, date, seat)? {
            if self.renewal_of(season, holder)?.is_none() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the orders that hold a seat, each with the [position](HeldSeat::position) of the seat.
    fn holders_of_seat(
        &self,
        holders: Holders,
        date: Option<&Show>,
        seat: &Digest,
    ) -> Result<Vec<(OrderId, u32)>, StoreError> {
        let Some((show, row)) = holders.date().zip(date) else {
            let (table, prefix) = (Table::SeasonSeats, seat_prefix(SeasonId(holders.id()), seat));
            let holder = |key: &bytes::Bytes| {
                let position = key[prefix.len()..].first_chunk().ok_or_else(|| corrupt(table, key, "short key"))?;
                Ok((OrderId(id_in(table, key, key.len() - ID_BYTES)?), u32::from_be_bytes(*position)))
            };
            return self.keys(table, &prefix, PAGE_ROWS_MAX)?.iter().map(holder).collect();
        };
        let Some(ticket) = self.tickets_in_plan(show, row, seat)?.first().copied() else { return Ok(Vec::new()) };
        let holding = self.row_required::<Ticket>(Table::Tickets, ticket.as_bytes())?.holding;
        let Holding::Sold { order: id } = holding else { return Ok(Vec::new()) };
        let order: Order = self.row_required(Table::Orders, id.as_bytes())?;
        Ok(Vec::from_iter(order.line_of(ticket).filter(|_| order.is_imported()).map(|line| (id, line))))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the renewals that are open on any of these dates.
    pub fn open_renewals(&mut self, dates: &[ShowId]) -> Result<OpenRenewals, StoreError> {
        let (now_ms, mut open) = (self.now_ms(), OpenRenewals::new());
        for date in dates {
            open.extend(self.show(*date)?.into_iter().flat_map(|show| show.open_renewals(now_ms)));
        }
        Ok(open)
    }

    /// Returns the ticket of a seat in a show's plan.
    pub fn ticket_in_plan(&mut self, id: ShowId, seat: &Digest) -> Result<Option<TicketId>, StoreError> {
        let show = self.cached.shows.required(self.state, *id.as_bytes())?;
        Ok(self.state.tickets_in_plan(id, show, seat)?.first().copied())
    }

    /// Returns whether somebody can still renew a seat.
    pub fn is_renewable(&mut self, open: &OpenRenewals, labels: &SeatLabels) -> Result<bool, StoreError> {
        for (season, holders) in open {
            let date = match holders.date() {
                Some(id) => Some(self.cached.shows.required(self.state, *id.as_bytes())?),
                None => None,
            };
            if self.state.has_unrenewed_holder((*season, *holders), date, &seat_digest(labels))? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns those of these tickets whose seats somebody can still renew.
    pub fn renewable_among(&mut self, open: &OpenRenewals, tickets: &[TicketId]) -> Result<Vec<NamedSeat>, StoreError> {
        let mut seats = Vec::new();
        for &ticket in tickets.iter().filter(|_| !open.is_empty()) {
            let row = self.ticket_required(ticket)?;
            if let Some((show, labels)) = row.show.zip(labels_of(&row))
                && self.is_renewable(open, &labels)?
            {
                seats.push(NamedSeat { ticket, show, labels });
            }
        }
        Ok(seats)
    }

    /// Runs a command of staff that takes seats of a show. It is rejected if one can still be renewed, and is not among
    /// those that they have `confirmed`. The command may choose its seats itself, so they are known only afterwards.
    pub fn sparing_renewals(
        &mut self,
        show: ShowId,
        confirmed: Option<&[TicketId]>,
        run: impl FnOnce(&mut Self) -> Decided,
    ) -> Decided {
        let open = self.open_renewals(&[show])?;
        if open.is_empty() {
            return run(self);
        }
        self.all_or_nothing(|entry| {
            entry.taken_tickets = Some(Vec::new());
            let decided = run(entry);
            let mut taken = entry.taken_tickets.take().unwrap_or_default();
            let reply = decided?;
            taken.retain(|ticket| !confirmed.unwrap_or_default().contains(ticket));
            let seats = entry.renewable_among(&open, &taken)?;
            if seats.is_empty() { Ok(reply) } else { Err(SeasonRefusal::Renewable { seats }.into()) }
        })
    }
}
