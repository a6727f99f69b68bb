//! Queries about open shows that may be one event: similar ones, and the effect of their merge.

use std::collections::{BTreeMap, BTreeSet};

use super::tickets::ticket_required;
use crate::entities::{Delivery, Holding, Order, Show, Split, StockClass, Ticket, TicketDetails};
use crate::entry::tickets::search_words::folded_words;
use crate::id::{ID_BYTES, OrderId, ShowId, TicketId};
use crate::identity;
use crate::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX};
use crate::outcome::{Closed, ListingField, ListingRefusal, Refusal};
use crate::state::State;
use crate::storage::keys::{self, ShowTicketKey};
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

const DAY_MS: u64 = 86_400_000;
/// The distance between two starts on one day. It also covers a wrong time zone, and not the next evening.
const SAME_DAY_MS: u64 = DAY_MS * 3 / 4;
/// The words of a name, and those of a venue, that are looked up.
const SIMILAR_WORDS_MAX: usize = 6;
/// The shows that are read for each word, before and after the start.
const SHOWS_PER_WORD_MAX: usize = 10;
/// The shows in a result.
const SIMILAR_MAX: usize = 5;

/// Returns up to five listed shows of the day of `starts_ms`, the most similar first. Each has a word of `name`, or two
/// of `venue`, or its only one.
pub fn similar_shows<S: Read>(
    state: &State<S>,
    name: &str,
    venue: &str,
    starts_ms: u64,
) -> Result<Vec<(ShowId, Show)>, StoreError> {
    let [name, venue] = [name, venue].map(|text| folded_words(text, SIMILAR_WORDS_MAX));
    let needed = venue.len().clamp(1, 2);
    let mut scores: BTreeMap<ShowId, usize> = BTreeMap::new();
    for (word, weight) in name.iter().map(|word| (word, 2)).chain(venue.iter().map(|word| (word, 1))) {
        let key = |ms: u64| keys::show_word(word.as_bytes(), ms, ShowId::default());
        let earlier = (key(starts_ms.saturating_sub(SAME_DAY_MS)), key(starts_ms), Direction::Descending);
        let later = (key(starts_ms), key(starts_ms.saturating_add(SAME_DAY_MS)), Direction::Ascending);
        for (from, to, direction) in [earlier, later] {
            let rows = state.store().range(Table::ShowsByWord, &from, Some(&to), direction, SHOWS_PER_WORD_MAX)?;
            for id in rows.iter().filter_map(|(key, _)| keys::id_at(key, key.len().checked_sub(ID_BYTES)?)) {
                *scores.entry(ShowId(id)).or_default() += weight;
            }
        }
    }
    let mut found: Vec<_> = scores.into_iter().filter(|(_, score)| *score >= needed).collect();
    found.sort_by_key(|(_, score)| std::cmp::Reverse(*score));
    found
        .into_iter()
        .take(SIMILAR_MAX)
        .map(|(id, _)| Ok((id, state.row_required(Table::Shows, id.as_bytes())?)))
        .collect()
}

/// Returns the show into which that of a loose ticket with these details was merged.
pub fn merge_target<S: Read>(state: &State<S>, details: &TicketDetails) -> Result<Option<ShowId>, StoreError> {
    for id in identity::show_key(details).map_or(Ok(Vec::new()), |key| state.shows_with_key(&key))? {
        if let Some(into) = state.row_required::<Show>(Table::Shows, id.as_bytes())?.tagged.merged_into {
            return Ok(Some(into));
        }
    }
    Ok(None)
}

/// Checks that a show can be merged into another at `now_ms`.
pub fn check_merge<S: Read>(
    state: &State<S>,
    (id, show): (ShowId, &Show),
    (into, target): (ShowId, &Show),
    now_ms: u64,
) -> Result<(), Refusal> {
    for (id, show) in [(id, show), (into, target)] {
        match show.tagged.merged_into {
            _ if show.organiser.is_some() => return Err(Refusal::ShowIsOrganised { show: id }),
            _ if show.is_cancelled() => return Err(Refusal::NotOnSale { show: id, reason: Closed::Cancelled }),
            _ if show.suspended => return Err(Refusal::NotOnSale { show: id, reason: Closed::Suspended }),
            _ if show.details.starts_ms <= now_ms => return Err(ListingRefusal::ShowBegun { show: id }.into()),
            Some(other) if other != into => return Err(ListingRefusal::ShowMerged { into: other }.into()),
            _ => {}
        }
    }
    if id == into || (target.stock.live() == 0 && target.successor.is_some()) {
        return Err(ListingRefusal::Invalid(ListingField::Target).into());
    }
    if state.migration_is_due() { Err(Refusal::ShowsNotReady) } else { Ok(()) }
}

/// What a merge would do now.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MergeEffect {
    /// The numbers of people with a ticket for the show, and for the target.
    pub buyers: [u32; 2],
    /// The unsent tickets whose deadline would pass within a day, each with its order and that deadline.
    pub deadlines: Vec<(TicketId, Ticket, OrderId, u64)>,
    /// The tickets that stay behind, each with the target's ticket for its seat. Those without one stay with their order
    /// or listing.
    pub staying: Vec<(TicketId, Ticket, Option<TicketId>)>,
    /// Whether the numbers and lists may lack some: a show has sold more than [`PAGE_SCAN_MAX`] tickets, both have more
    /// seats than that, or a list has more than [`PAGE_ROWS_MAX`] rows.
    pub is_partial: bool,
}

pub fn merge_effect<S: Read>(
    state: &State<S>,
    (id, show): (ShowId, &Show),
    (into, target): (ShowId, &Show),
    now_ms: u64,
) -> Result<MergeEffect, StoreError> {
    let mut is_partial = false;
    let mut first_keys = |table: Table, prefix: &[u8]| {
        let mut keys = state.keys(table, prefix, PAGE_SCAN_MAX + 1)?;
        is_partial |= keys.len() > PAGE_SCAN_MAX;
        keys.truncate(PAGE_SCAN_MAX);
        Ok::<_, StoreError>(keys)
    };
    let mut effect = MergeEffect::default();
    for (show, buyers) in [id, into].into_iter().zip(&mut effect.buyers) {
        let guests = first_keys(Table::GuestLists, show.as_bytes())?;
        *buyers = BTreeSet::from_iter(guests.iter().map(|key| keys::id_at(key, 2 * ID_BYTES))).len() as u32;
    }
    // The seats of the smaller show are looked up in the larger one.
    let (small, large) = if show.stock.live() <= target.stock.live() { (id, into) } else { (into, id) };
    for key in first_keys(Table::TicketsBySeat, small.as_bytes())? {
        let seat = key.get(ID_BYTES..).and_then(|rest| rest.first_chunk());
        let Some((seat, ticket)) = seat.zip(keys::id_at(&key, key.len() - ID_BYTES).map(TicketId)) else { continue };
        if let Some(other) = state.tickets_at_seat(large, seat, 1)?.pop() {
            let (ticket, other) = if small == id { (ticket, other) } else { (other, ticket) };
            effect.staying.push((ticket, ticket_required(state, ticket)?, Some(other)));
        }
        if effect.staying.len() > PAGE_ROWS_MAX {
            break;
        }
    }
    add_bound_tickets(state, &mut effect.staying)?;
    // No deadline is more than a day before its start.
    let starts_ms = target.details.starts_ms;
    if starts_ms <= now_ms + 2 * DAY_MS {
        let sold = first_keys(Table::TicketsByShow, &keys::show_tickets(id, StockClass::Sold))?;
        let sold = sold.iter().filter_map(|key| ShowTicketKey::parse(key)).map(|key| key.ticket);
        for ticket in sold.filter(|ticket| effect.staying.iter().all(|(other, ..)| other != ticket)) {
            let row = ticket_required(state, ticket)?;
            let deadline = new_deadline(state, ticket, &row, starts_ms)?.filter(|(_, ms)| *ms <= now_ms + DAY_MS);
            effect.deadlines.extend(deadline.map(|(order, deadline_ms)| (ticket, row, order, deadline_ms)));
            if effect.deadlines.len() > PAGE_ROWS_MAX {
                break;
            }
        }
    }
    effect.is_partial = is_partial || effect.staying.len().max(effect.deadlines.len()) > PAGE_ROWS_MAX;
    effect.staying.truncate(PAGE_ROWS_MAX);
    effect.deadlines.truncate(PAGE_ROWS_MAX);
    Ok(effect)
}

/// Adds the tickets that those in `staying` hold back.
fn add_bound_tickets<S: Read>(
    state: &State<S>,
    staying: &mut Vec<(TicketId, Ticket, Option<TicketId>)>,
) -> Result<(), StoreError> {
    let mut at = 0;
    while staying.len() <= PAGE_ROWS_MAX
        && let Some((id, ticket, _)) = staying.get(at).cloned()
    {
        for other in state.moving_with(id, &ticket, ticket.split() != Split::Any)? {
            if staying.iter().any(|(known, ..)| *known == other) {
                continue;
            }
            let row = ticket_required(state, other)?;
            if !row.withdrawn && row.is_in_stock() && row.show == ticket.show {
                staying.push((other, row, None));
            }
        }
        at += 1;
    }
    Ok(())
}

/// Returns the order that waits for a ticket, and the deadline for sending it if its event starts at `starts_ms`.
fn new_deadline<S: Read>(
    state: &State<S>,
    id: TicketId,
    ticket: &Ticket,
    starts_ms: u64,
) -> Result<Option<(OrderId, u64)>, StoreError> {
    let (Holding::Sold { order }, true) = (ticket.holding, ticket.is_sent_by_seller()) else { return Ok(None) };
    let row: Order = state.row_required(Table::Orders, order.as_bytes())?;
    let awaited = row.awaited_deliveries().find(|it| it.ticket == id && it.timer_ms().is_some());
    Ok(awaited.map(|it| (order, Delivery::deadline_ms(it.sold_ms, Some(starts_ms)))))
}
