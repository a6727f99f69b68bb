//! Checks seasons, and that each season order has the same seats on all its dates.

use super::Scan;
use crate::entities::{BLOCK_SEGMENTS, Order, Season, Show, Ticket};
use crate::entry::seasons::renewals::labels_of;
use crate::entry::seasons::rows::{SeasonRows, renewal_prefix, seat_digest};
use crate::id::{OrderId, SeasonId, ShowId};
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    /// Checks that a season's dates are its organiser's, and know of it.
    pub(super) fn check_season(&mut self, key: &[u8], season: &Season) -> Result<(), StoreError> {
        let id = SeasonId(self.id(Table::Seasons, key, 0)?);
        for date in &season.dates {
            let show: Show = self.state.row_required(Table::Shows, date.as_bytes())?;
            let fits = (show.organiser, show.currency) == (Some(season.organiser), season.currency)
                && !show.past.is_deleted
                && show.seasons().contains(&season.for_date(id));
            self.holds(fits, || format!("season {id} is {season:?}, and its date {date} {show:?}"));
        }
        season
            .owners()
            .into_iter()
            .try_for_each(|owner| self.index(Table::SeasonsByOwner, &keys::pair(owner, id.0), &()))
    }

    /// Checks that a show names only seasons that have it, and that each block of such a show is up to date or due.
    pub(super) fn check_seasons_of_show(&mut self, id: ShowId, show: &Show) -> Result<(), StoreError> {
        for known in show.seasons() {
            let season: Season = self.state.row_required(Table::Seasons, known.id.as_bytes())?;
            self.holds(season.dates.contains(&id), || format!("show {id} is no date of its season {}", known.id));
        }
        for block in (0..show.segments.div_ceil(BLOCK_SEGMENTS)).filter(|_| !show.seasons().is_empty()) {
            let key = keys::segment(id, block);
            if self.state.store().get(Table::SegmentBlocksDue, &key)?.is_some() {
                self.holds(self.state.fronts.blocks_due, || format!("the sweep overlooks block {block} of show {id}"));
                self.index(Table::SegmentBlocksDue, &key, &())?;
            } else {
                self.index(Table::SegmentBlocks, &key, &self.state.pack_block(id, block)?)?;
            }
        }
        Ok(())
    }

    /// Checks that a season order is not partial, that it has cards once it is sold, and that no other renews its seats.
    pub(super) fn check_season_order(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let Some(season) = order.season() else { return Ok(()) };
        let is_whole = !season.seats.is_empty() && order.lines.len() == season.seats.len() * season.dates.len();
        self.holds(is_whole, || format!("order {id} has {} lines for {season:?}", order.lines.len()));
        for (at, line) in order.lines.iter().enumerate().filter(|_| is_whole) {
            let first = order.exchanged().iter().find(|old| old.line as usize == at);
            let ticket = first.map_or(line.ticket, |old| old.ticket);
            let row: Ticket = self.state.row_required(Table::Tickets, ticket.as_bytes())?;
            let seat = &season.seats[season.seat_of(at)];
            let is_same = labels_of(&row).map(|it| seat_digest(&it)) == seat.labels.as_ref().map(seat_digest);
            let fits = row.show == Some(season.dates[season.date_of(at)]) && (is_same || row.is_resold());
            let has_card = !seat.cards.is_empty() && seat.codes.len() == season.dates.len();
            self.holds(fits && (has_card || !order.is_sold()), || {
                format!("line {at} of order {id} does not fit {seat:?}")
            });
        }
        for earlier in season.seats.iter().filter_map(|seat| season.renews.zip(seat.renews)) {
            let renewals = self.count(Table::SeasonRenewals, &renewal_prefix(season.id, earlier))?;
            self.holds(renewals <= 1, || {
                format!("the seat {earlier:?} has {renewals} renewals in season {}", season.id)
            });
        }
        let rows = SeasonRows::of(id, order);
        for (key, seats) in rows.taken {
            *self.counted.entry((Table::SeasonPrices, key)).or_default() += seats;
        }
        rows.marks.iter().try_for_each(|(table, key)| self.index(*table, key, &()))
    }
}
