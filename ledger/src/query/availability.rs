//! Queries about the tickets of a show: how many can be bought and from what price, lists by price, and seats.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::pages::{Cursor, List, Page, id_at_end, page};
use super::tickets::ticket_required;
use crate::entities::{
    Category, Occupancy, Segment, SegmentSeats, Show, Stock, StockClass, Ticket, TicketDetails, User,
};
use crate::id::{CategoryId, ShowId, TicketId, UserId};
use crate::identity;
use crate::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX};
use crate::money::Currency;
use crate::outcome::Closed;
use crate::state::State;
use crate::storage::keys::{self, ShowTicketKey};
use crate::storage::rows::{corrupt, decode};
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::version::{Feature, Version};

/// What a show offers buyers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Availability {
    /// In an open show, free tickets whose sale has ended or whose seller is banned count as withdrawn. In an
    /// organised show, so do those of categories that sell only by code, or that are over. Add-ons are left out.
    pub stock: Stock,
    /// The lowest price of a free ticket: in an organised show, one that needs no code or entitlement. If an open show has
    /// several currencies, the show's own comes first.
    pub lowest: Option<(u64, Currency)>,
    pub closed: Option<Closed>,
}

/// Returns whether a category has free tickets that admit, and need no code.
fn is_for_anybody(show: &Show, category: &Category, now_ms: u64) -> bool {
    !category.code_only && !show.is_after(category, now_ms) && !category.is_add_on() && category.stock.free > 0
}

/// Returns the lowest price of a free ticket that costs at least `from_minor`, in the show's own currency.
pub fn lowest_price_from<S: Read>(
    state: &State<S>,
    (id, show): (ShowId, &Show),
    from_minor: u64,
    now_ms: u64,
) -> Result<Option<u64>, StoreError> {
    if show.organiser.is_some() {
        let categories = super::categories(state, show)?;
        let public = categories.iter().filter(|(_, category)| is_for_anybody(show, category, now_ms));
        let prices = public.map(|(_, category)| category.lowest_public_price(now_ms));
        return Ok(prices.filter(|minor| *minor >= from_minor).min());
    }
    let prefix = [&keys::show_tickets(id, StockClass::Free)[..], show.currency.code().as_bytes()].concat();
    let before = Cursor::at(&[&prefix[..], &from_minor.to_be_bytes()[..]].concat());
    Ok(Sellers::new(state, now_ms).on_sale(&prefix, Some(&before), 1)?.rows.pop().map(|key| key.price_minor))
}

/// Like [`availability`], for an organised show whose categories the caller has read.
pub fn availability_of_categories<S: Read>(
    state: &State<S>,
    show: &Show,
    categories: &[(CategoryId, Category)],
    now_ms: u64,
) -> Result<Availability, StoreError> {
    let all = || categories.iter().map(|(_, category)| category);
    let is_public = |category: &Category| !category.code_only && !show.is_after(category, now_ms);
    let mut stock = show.stock_of(all(), is_public);
    stock.withdrawn += show.stock_of(all(), |_| true).free.saturating_sub(stock.free);
    let public = all().filter(|category| is_for_anybody(show, category, now_ms));
    let cheapest = public.map(|category| (category.by_name_only, category.lowest_public_price(now_ms))).min();
    let lowest = cheapest.map(|(_, minor)| (minor, show.currency));
    Ok(Availability { stock, lowest, closed: super::closed(state, show, now_ms)? })
}

/// Returns the stock and the lowest price of a show at `now_ms`. It reads the show's categories or lots, and no
/// tickets. Of an open show with more than [`PAGE_SCAN_MAX`] lots, the further ones count as on sale.
pub fn availability<S: Read>(
    state: &State<S>,
    id: ShowId,
    show: &Show,
    now_ms: u64,
) -> Result<Availability, StoreError> {
    if show.organiser.is_some() {
        return availability_of_categories(state, show, &super::categories(state, show)?, now_ms);
    }
    let closed = super::closed(state, show, now_ms)?;
    let mut sellers = Sellers::new(state, now_ms);
    let mut stock = show.stock;
    for (key, lot) in lots(state, id.as_bytes())? {
        let (seller, ends_ms) = keys::lot_parts(&key).ok_or_else(|| corrupt(Table::Lots, &key, "short key"))?;
        if lot.free > 0 && !sellers.sells(seller, ends_ms)? {
            stock.free -= lot.free;
            stock.withdrawn += lot.free;
        }
    }
    let free = keys::show_tickets(id, StockClass::Free);
    let mut lowest = None;
    for prefix in [[&free[..], show.currency.code().as_bytes()].concat(), free.to_vec()] {
        if stock.free > 0 && lowest.is_none() {
            let first = sellers.on_sale(&prefix, None, 1)?.rows.pop();
            lowest = first.map(|key| (key.price_minor, key.currency));
        }
    }
    Ok(Availability { stock, lowest, closed })
}

/// Returns the most of an add-on that one buyer may have. `None` for another category, and below version 12.
pub fn add_on_limit(version: Version, show: &Show, category: &Category) -> Option<u32> {
    (category.is_add_on() && Feature::AddOnRules.enabled(version)).then(|| category.add_on.limit_in(show))
}

/// Returns how many of the `wanted` tickets a shared capacity allows together, if that is fewer than each category
/// allows by itself.
pub fn room_together<S: Read>(
    state: &State<S>,
    show: &Show,
    wanted: &[(CategoryId, u32)],
) -> Result<Option<u32>, StoreError> {
    let categories = super::categories(state, show)?;
    let mut occupancy = Occupancy::new(show.capacity(), categories.iter().map(|(_, category)| category));
    let (mut apart, mut together) = (0, 0);
    for (id, category) in categories.iter().filter(|(_, category)| category.share.is_some()) {
        let quantity = wanted.iter().find(|(other, _)| other == id).map_or(0, |(_, quantity)| *quantity);
        let alone = quantity.min(category.stock.free);
        let allowed = occupancy.allows(category, alone);
        occupancy.add(category, allowed);
        (apart, together) = (apart + alone, together + allowed);
    }
    Ok((together < apart).then_some(together))
}

fn lots<S: Read>(state: &State<S>, prefix: &[u8]) -> Result<Vec<(Bytes, Stock)>, StoreError> {
    let to = prefix_end(prefix);
    let rows = state.store().range(Table::Lots, prefix, to.as_deref(), Direction::Ascending, PAGE_SCAN_MAX)?;
    rows.into_iter().map(|(key, row)| decode(Table::Lots, &key, &row).map(|lot| (key, lot))).collect()
}

/// Returns the numbers of a seller's own tickets in an open show.
pub fn stock_of_seller<S: Read>(state: &State<S>, show: ShowId, seller: UserId) -> Result<Stock, StoreError> {
    let mut stock = Stock::default();
    lots(state, &keys::pair(show.0, seller.0))?.iter().for_each(|(_, lot)| stock.add(lot));
    Ok(stock)
}

/// Decides which lots are on sale, and reads each seller once.
struct Sellers<'a, S> {
    state: &'a State<S>,
    now_ms: u64,
    standing: BTreeMap<UserId, bool>,
}

impl<'a, S: Read> Sellers<'a, S> {
    fn new(state: &'a State<S>, now_ms: u64) -> Self {
        Sellers { state, now_ms, standing: BTreeMap::new() }
    }

    fn sells(&mut self, seller: UserId, sale_ends_ms: u64) -> Result<bool, StoreError> {
        if sale_ends_ms <= self.now_ms {
            return Ok(false);
        }
        if let Some(stands) = self.standing.get(&seller) {
            return Ok(*stands);
        }
        let stands = self.state.row_required::<User>(Table::Users, seller.as_bytes())?.in_good_standing();
        self.standing.insert(seller, stands);
        Ok(stands)
    }

    /// Returns the keys of `TicketsByShow` under `prefix` whose tickets are on sale. One seek skips all tickets of a
    /// lot and price that are not.
    fn on_sale(
        &mut self,
        prefix: &[u8],
        after: Option<&Cursor>,
        limit: usize,
    ) -> Result<Page<ShowTicketKey>, StoreError> {
        let (table, to) = (Table::TicketsByShow, prefix_end(prefix));
        let (mut last, mut rows) = (after.map(|cursor| cursor.key().to_vec()), Vec::new());
        for _ in 0..PAGE_SCAN_MAX {
            let from = last.as_ref().map_or(Vec::new(), |last| [last, &[0][..]].concat()).max(prefix.to_vec());
            let wanted = limit + 1 - rows.len();
            let chunk = self.state.store().range(table, &from, to.as_deref(), Direction::Ascending, wanted)?;
            let mut is_end = chunk.len() < wanted;
            for (key, _) in chunk {
                if rows.len() == limit {
                    return Ok(Page { rows, next: last.as_deref().map(Cursor::at) });
                }
                let parts = ShowTicketKey::parse(&key).ok_or_else(|| corrupt(table, &key, "malformed key"))?;
                if !self.sells(parts.seller, parts.sale_ends_ms)? {
                    (last, is_end) = (Some(parts.last_of_lot()), false);
                    break;
                }
                rows.push(parts);
                last = Some(key.to_vec());
            }
            if is_end {
                return Ok(Page { rows, next: None });
            }
        }
        Ok(Page { rows, next: last.as_deref().map(Cursor::at) })
    }
}

/// Returns the tickets of a show in one class of its stock.
///
/// In an open show they are ordered by currency, price and seller, the cheapest first, and the free ones are only
/// those that can be bought at `now_ms`. In an organised show they are in the order of their creation, and free
/// standing tickets are left out.
pub fn tickets_of_show<S: Read>(
    state: &State<S>,
    show: ShowId,
    class: StockClass,
    now_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let prefix = keys::show_tickets(show, class);
    let with_row = |id: TicketId| Ok((id, ticket_required(state, id)?));
    if class == StockClass::Free
        && let Some(row) = super::show(state, show)?
    {
        let limit = limit.clamp(1, PAGE_ROWS_MAX);
        let Page { rows, next } = match row.organiser {
            Some(organiser) => free_seats(state, (show, &row), organiser, after, limit)?,
            None => Sellers::new(state, now_ms).on_sale(&prefix, after, limit)?,
        };
        return Ok(Page { rows: rows.iter().map(|key| with_row(key.ticket)).collect::<Result<_, _>>()?, next });
    }
    let list = List { table: Table::TicketsByShow, prefix: &prefix, order: Direction::Ascending };
    // A resold ticket whose price went back is not a seat that its seller has withdrawn.
    let is_seat = |(_, ticket): &(TicketId, Ticket)| class != StockClass::Withdrawn || ticket.is_in_stock();
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        Ok(super::ticket(state, id)?.map(|ticket| (id, ticket)).filter(is_seat))
    })
}

/// Returns the free seats of a plan, from the bitmaps of at most [`PAGE_SCAN_MAX`] segments. A cursor is a key of
/// `TicketsByShow`, because the last release lists those.
fn free_seats<S: Read>(
    state: &State<S>,
    (id, show): (ShowId, &Show),
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<ShowTicketKey>, StoreError> {
    let (class, currency) = (StockClass::Free, show.currency);
    let key_of = |ticket| ShowTicketKey { show: id, class, currency, price_minor: 0, seller, sale_ends_ms: 0, ticket };
    let cursor = |key: &ShowTicketKey| Cursor::at(&key.bytes());
    let last = after.and_then(|after| ShowTicketKey::parse(after.key()));
    let last: Option<Ticket> = last.map_or(Ok(None), |last| state.row(Table::Tickets, last.ticket.as_bytes()))?;
    let last = last.and_then(|ticket| ticket.allocation?.seat).map(|seat| (seat.segment, seat.position));
    let mut rows = Vec::new();
    for (number, scanned) in (last.map_or(0, |(number, _)| number)..show.segments).zip(1..) {
        let (key, is_last) = (keys::segment(id, number), scanned == PAGE_SCAN_MAX);
        let segment: Segment = state.row_required(Table::Segments, &key)?;
        let free = if show.has_category(segment.category) { segment.free } else { 0 };
        if free == 0 && !is_last {
            continue;
        }
        let seats = state.row_required::<SegmentSeats>(Table::Seats, &key)?.seats;
        for (position, (_, ticket)) in (0_u8..).zip(&seats) {
            if (free >> position) & 1 == 1 && last < Some((number, position)) {
                if rows.len() == limit {
                    return Ok(Page { next: rows.last().map(cursor), rows });
                }
                rows.push(key_of(*ticket));
            }
        }
        if is_last {
            return Ok(Page { rows, next: seats.last().map(|(_, ticket)| cursor(&key_of(*ticket))) });
        }
    }
    Ok(Page { rows, next: None })
}

/// Returns the ticket that is on sale, locked or sold for the show and seat of a loose ticket with these details.
pub fn ticket_at_seat<S: Read>(
    state: &State<S>,
    details: &TicketDetails,
) -> Result<Option<(TicketId, Ticket)>, StoreError> {
    let (Some(key), Some(seat)) = (identity::show_key(details), identity::seat_key(details)) else { return Ok(None) };
    for show in state.shows_with_key(&key)? {
        if let Some(id) = state.tickets_at_seat(show, &seat, 1)?.pop() {
            return Ok(Some((id, ticket_required(state, id)?)));
        }
    }
    Ok(None)
}

/// A seat with several tickets, which were created before version 6 of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DuplicateSeat {
    pub show: ShowId,
    /// The oldest tickets of the seat, at most 10.
    pub tickets: Vec<(TicketId, Ticket)>,
}

/// Returns the seats that have more than one ticket on sale, locked or sold.
pub fn duplicate_seats<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<DuplicateSeat>, StoreError> {
    let list = List { table: Table::DuplicateSeats, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let parts = keys::id_at(key, 0).zip(key.last_chunk());
        let (show, seat) = parts.ok_or_else(|| corrupt(list.table, key, "short key"))?;
        let ids = state.tickets_at_seat(ShowId(show), seat, 10)?.into_iter();
        let tickets = ids.map(|id| Ok((id, ticket_required(state, id)?))).collect::<Result<_, StoreError>>()?;
        Ok(Some(DuplicateSeat { show: ShowId(show), tickets }))
    })
}
