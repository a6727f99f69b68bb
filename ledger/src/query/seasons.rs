//! Queries about seasons, their holders and their cards. Empty below version 12 of the cluster.

use super::pages::{Cursor, List, Page, id_at_end, page, step};
use super::seating::SegmentView;
use crate::entities::{
    Card, Holders, Holding, Order, Season, SeasonJob, SeasonPrice, Show, ShowStatus, Ticket, coming_dates,
};
pub use crate::entry::seasons::renewals::HeldSeat;
use crate::entry::seasons::renewals::{OpenRenewals, table_of};
use crate::entry::seasons::rows::{price_key, seat_digest};
use crate::id::{CategoryId, JobId, OrderId, SeasonId, ShowId, TicketId, UserId};
use crate::identity::{digest, normalised};
use crate::limits::PAGE_ROWS_MAX;
use crate::state::State;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;
use crate::validity::Code;

/// A season with its dates.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SeasonDates {
    pub id: SeasonId,
    pub season: Season,
    /// One for each of the season's dates.
    pub shows: Vec<Show>,
    /// The positions of those that have neither begun nor been cancelled, the earliest first.
    pub coming: Vec<usize>,
}

impl SeasonDates {
    /// Returns the coming dates, the earliest first.
    pub fn coming_shows(&self) -> impl Iterator<Item = (ShowId, &Show)> {
        self.coming.iter().map(|at| (self.season.dates[*at], &self.shows[*at]))
    }

    /// Returns whether a coming date is still a draft, so that nothing is sold.
    pub fn has_draft(&self) -> bool {
        self.coming_shows().any(|(_, show)| show.status == ShowStatus::Draft)
    }
}

impl<S: Read> State<S> {
    /// Returns whether an order of a season is live or paid.
    pub fn season_is_in_use(&self, id: SeasonId) -> Result<bool, StoreError> {
        Ok(!self.keys(Table::SeasonOrders, id.as_bytes(), 1)?.is_empty())
    }
}

pub fn season<S: Read>(state: &State<S>, id: SeasonId, now_ms: u64) -> Result<Option<SeasonDates>, StoreError> {
    let Some(season) = state.row::<Season>(Table::Seasons, id.as_bytes())? else { return Ok(None) };
    let shows = season.dates.iter().map(|date| state.row_required(Table::Shows, date.as_bytes()));
    let shows: Vec<Show> = shows.collect::<Result<_, _>>()?;
    let coming = coming_dates(&Vec::from_iter(shows.iter().map(|show| show.coming_ms(now_ms))));
    Ok(Some(SeasonDates { id, season, shows, coming }))
}

/// Returns an organiser's seasons, the newest first.
pub fn seasons<S: Read>(
    state: &State<S>,
    organiser: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<SeasonId>, StoreError> {
    let list = List { table: Table::SeasonsByOwner, prefix: organiser.as_bytes(), order: Direction::Descending };
    page(state, &list, after, limit, |key| Ok(Some(SeasonId(id_at_end(list.table, key)?))))
}

/// Returns the number of seats that are locked or sold at a price.
pub fn season_seats_at<S: Read>(state: &State<S>, id: SeasonId, price: &SeasonPrice) -> Result<u32, StoreError> {
    Ok(state.row(Table::SeasonPrices, &price_key(id, price.id))?.unwrap_or(0))
}

pub fn season_job<S: Read>(state: &State<S>, id: JobId) -> Result<Option<SeasonJob>, StoreError> {
    state.row(Table::SeasonJobs, id.as_bytes())
}

/// Returns a step of the orders of `holders`, the oldest first. Each has its seats, with their renewals in `season`.
pub fn season_holders<S: Read>(
    state: &State<S>,
    season: SeasonId,
    holders: Holders,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order, Vec<HeldSeat>)>, StoreError> {
    let prefix = holders.id();
    let list = List { table: table_of(holders), prefix: prefix.as_bytes(), order: Direction::Ascending };
    step(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order = state.row_required(Table::Orders, id.as_bytes())?;
        let seats = state.held_seats(season, holders, (id, &order))?;
        Ok((!seats.is_empty()).then_some((id, order, seats)))
    })
}

/// Returns whether a seat that is not renewed cannot be, because somebody has it on a coming date.
pub fn is_taken_from_holder<S: Read>(
    state: &State<S>,
    dates: &SeasonDates,
    seat: &HeldSeat,
) -> Result<bool, StoreError> {
    let Some(digest) = seat.labels.as_ref().filter(|_| seat.renewed_by.is_none()).map(seat_digest) else {
        return Ok(false);
    };
    for (id, show) in dates.coming_shows() {
        let Some(ticket) = state.tickets_in_plan(id, show, &digest)?.first().copied() else { continue };
        if state.row_required::<Ticket>(Table::Tickets, ticket.as_bytes())?.holding != Holding::Free {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the bitmap of a segment's free seats that somebody can still renew on one of these dates.
pub fn renewable_seats<S: Read>(
    state: &State<S>,
    dates: &[&Show],
    SegmentView { segment, seats, .. }: &SegmentView,
    now_ms: u64,
) -> Result<u128, StoreError> {
    let mut renewable = 0;
    for (season, holders) in OpenRenewals::from_iter(dates.iter().flat_map(|date| date.open_renewals(now_ms))) {
        let date: Option<Show> =
            holders.date().map(|id| state.row_required(Table::Shows, id.as_bytes())).transpose()?;
        for (at, (label, _)) in seats.seats.iter().enumerate().filter(|(at, _)| segment.free >> *at & 1 == 1) {
            let seat = digest(&[&seats.section, &seats.row, label]);
            renewable |= u128::from(state.has_unrenewed_holder((season, holders), date.as_ref(), &seat)?) << at;
        }
    }
    Ok(renewable)
}

/// A season in which an order can be renewed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Renewal {
    pub season: SeasonId,
    pub name: String,
    pub until_ms: u64,
    /// Each with its ticket and its category on the first coming date, as far as the season has those.
    pub seats: Vec<(HeldSeat, Option<TicketId>, Option<CategoryId>)>,
    /// The positions of those that [are taken](is_taken_from_holder).
    pub taken: Vec<u32>,
}

/// Returns the seasons that are on sale, and in which an order can be renewed at `now_ms`.
pub fn renewals<S: Read>(
    state: &State<S>,
    (id, order): (OrderId, &Order),
    now_ms: u64,
) -> Result<Vec<Renewal>, StoreError> {
    let imported = order.shows.iter().filter(|_| order.is_imported()).map(|show| Holders::OfDate(*show));
    let mut found = Vec::new();
    for holders in imported.chain(order.season().map(|own| Holders::OfSeason(own.id))) {
        for later in state.newest_under(Table::SeasonsByOwner, holders.id().as_bytes(), PAGE_ROWS_MAX)? {
            let row: Season = state.row_required(Table::Seasons, later.as_bytes())?;
            let Some(renews) = row.open_renewal(now_ms) else { continue };
            let dates = season(state, SeasonId(later), now_ms)?;
            let Some(dates) = dates.filter(|it| !it.coming.is_empty() && !it.has_draft()) else { continue };
            let held = state.held_seats(dates.id, holders, (id, order))?;
            let mut taken = Vec::new();
            for seat in &held {
                taken.extend(is_taken_from_holder(state, &dates, seat)?.then_some(seat.position));
            }
            let seats = held.into_iter().map(|seat| placed(state, &dates, seat)).collect::<Result<Vec<_>, _>>()?;
            let renewal = Renewal { season: dates.id, name: row.name, until_ms: renews.until_ms, seats, taken };
            found.extend(Some(renewal).filter(|it| !it.seats.is_empty()));
        }
    }
    Ok(found)
}

fn placed<S: Read>(
    state: &State<S>,
    SeasonDates { season, shows, coming, .. }: &SeasonDates,
    seat: HeldSeat,
) -> Result<(HeldSeat, Option<TicketId>, Option<CategoryId>), StoreError> {
    let first = coming[0];
    let Some(labels) = &seat.labels else {
        let standing = || season.categories.iter().filter(|category| !category.is_seated);
        let namesake = standing().find(|category| normalised(&category.name) == normalised(&seat.category));
        let category = namesake.or_else(|| standing().next()).and_then(|category| category.ids[first]);
        return Ok((seat, None, category));
    };
    let id = state.tickets_in_plan(season.dates[first], &shows[first], &seat_digest(labels))?.first().copied();
    let ticket = id.map_or(Ok(None), |id| super::tickets::ticket(state, id))?;
    let category = ticket.and_then(|it| it.allocation).map(|it| it.category);
    let category = category.filter(|id| season.category_of(*id).is_some());
    Ok((seat, category.and(id), category))
}

/// Returns the code for which a scanned card stands at a show. That of a replaced card has an issue that no ticket
/// reaches, so the door says that a newer one exists.
pub fn code_of_card<S: Read>(state: &State<S>, show: ShowId, text: &str) -> Result<Option<Code>, StoreError> {
    let Some(card) = Card::parse(text) else { return Ok(None) };
    let Some(id) = state.ids_under(Table::SeasonCards, &card.digest(), 1)?.pop() else { return Ok(None) };
    let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
    Ok(order.season().and_then(|season| {
        let seat = season.seats.iter().find(|seat| seat.cards.contains(&card))?;
        let (ticket, issue) = *seat.codes.get(season.dates.iter().position(|date| *date == show)?)?;
        Some(Code {
            ticket,
            order: OrderId(id),
            issue: if seat.cards.last() == Some(&card) { issue } else { u32::MAX },
        })
    }))
}

/// Returns the card that stands for a code.
pub fn card_of<S: Read>(state: &State<S>, code: Code) -> Result<Option<Card>, StoreError> {
    let order: Order = state.row_required(Table::Orders, code.order.as_bytes())?;
    Ok(order.season().and_then(|season| season.card_for(code.ticket, code.issue)).map(|(_, card)| card))
}
