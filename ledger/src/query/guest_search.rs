//! A door's guest list, and the search in it.
//!
//! The indexes have the beginnings of a name's words, and all parts of an address. If they find holders for the rarest
//! word, only those are read. Otherwise the search passes over the whole list, and also finds a part within a name.

use std::collections::BTreeSet;

use super::door::{DoorGuest, guest_at_door};
use super::name_search::Lookup;
use super::pages::{Cursor, List, Page, id_at_end, step};
use crate::entities::{Door, Order};
use crate::entry::box_office::buyer_names::other_spelling;
use crate::folding::folded;
use crate::id::{ID_BYTES, TicketId, UserId};
use crate::limits::{PAGE_ROWS_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// The number of words of a search that count.
const WORDS_MAX: usize = 8;
/// A holder who fits costs about four times as many rows as one who is passed over.
const HOLDERS_PER_STEP_MAX: usize = STEP_SCAN_MAX / 4;

/// Each word must be a part of the holder's address or name, regardless of case and accents.
pub struct GuestSearch {
    door: Door,
    /// Each in both spellings.
    words: Vec<[String; 2]>,
    /// For a gate, the only address that fits, and the text that stands for it.
    whole_address: Option<(String, String)>,
    lookup: Lookup,
    /// The candidates who fit and have a ticket.
    holders: BTreeSet<UserId>,
    is_prepared: bool,
}

/// Folds an address or a name. Nearly all are ASCII, and need no normalisation.
fn comparable(text: &str) -> String {
    let text = if text.is_ascii() { text.to_ascii_lowercase() } else { folded(text) };
    text.replace(['\'', '’'], "")
}

impl GuestSearch {
    pub fn new(door: Door, search: &str) -> GuestSearch {
        let typed = search.split([' ', ',']).filter(|word| !word.is_empty()).take(WORDS_MAX);
        let spellings = |word: &str| [comparable(word), comparable(other_spelling(word).as_deref().unwrap_or(word))];
        GuestSearch {
            door,
            words: typed.map(spellings).collect(),
            whole_address: None,
            lookup: Lookup::new(door.show.0, search).without_short_terms(),
            holders: BTreeSet::new(),
            is_prepared: false,
        }
    }

    /// Like [`GuestSearch::new`], but only the whole `address` finds a holder by theirs, so that no search reveals a part
    /// of one.
    pub fn of_gate(door: Door, search: &str, address: &str) -> GuestSearch {
        let lookup = Lookup::new(door.show.0, address);
        GuestSearch {
            whole_address: Some((address.into(), comparable(search))),
            lookup: if address.contains('@') { lookup } else { lookup.without_addresses() },
            ..GuestSearch::new(door, search)
        }
    }

    /// Takes one step towards the holders that the indexes find, and returns whether it was the last. A search that is
    /// not prepared passes over the whole list.
    pub fn prepare<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        for _ in 0..STEP_SCAN_MAX {
            let Some(candidates) = &mut self.lookup.candidates else { return Ok(!self.lookup.attempt(state)?) };
            if let Some(id) = candidates.orders.pop_first() {
                candidates.users.insert(state.row_required::<Order>(Table::Orders, id.as_bytes())?.user.0);
                continue;
            }
            candidates.users.append(&mut candidates.givers);
            let Some(holder) = candidates.users.pop_first().map(UserId) else {
                self.is_prepared = true;
                return Ok(true);
            };
            let has_tickets = !state.keys(Table::GuestLists, &self.prefix_of(holder), 1)?.is_empty();
            if has_tickets && self.address_if_fitting(state, holder, true)?.is_some() {
                self.holders.insert(holder);
            }
        }
        Ok(false)
    }

    fn prefix_of(&self, holder: UserId) -> Vec<u8> {
        [&self.door.key()[..], holder.as_bytes()].concat()
    }

    fn fits(&self, address: &str, name: &str) -> bool {
        self.words.iter().all(|[word, other]| address.contains(word) || name.contains(word) || name.contains(other))
    }

    /// Returns the text that stands for a holder's address, if the words fit that and the names in all their orders.
    fn address_if_fitting<S: Read>(
        &self,
        state: &State<S>,
        holder: UserId,
        has_names: bool,
    ) -> Result<Option<String>, StoreError> {
        let email = super::accounts::personal(state, holder)?.map(|personal| personal.email).unwrap_or_default();
        let address = match &self.whole_address {
            None => comparable(&email),
            Some((whole, text)) if email.eq_ignore_ascii_case(whole) => text.clone(),
            Some(_) => String::new(),
        };
        let mut names = String::new();
        for order in if has_names { state.named_orders(holder)? } else { Vec::new() } {
            names.extend(state.shown_name(holder, order)?.as_deref().map(comparable));
        }
        for order in if has_names { state.answered_orders(holder)? } else { Vec::new() } {
            names.extend(state.answers(holder, order)?.names().map(|answer| comparable(&answer.value)));
        }
        Ok(self.fits(&address, &names).then_some(address))
    }

    /// Returns a step of the tickets whose keys begin with `prefix`. It reads tickets only of holders who fit.
    fn step<S: Read>(
        &self,
        state: &State<S>,
        prefix: &[u8],
        after: Option<&Cursor>,
        limit: usize,
    ) -> Result<Page<DoorGuest>, StoreError> {
        let list = List { table: Table::GuestLists, prefix, order: Direction::Ascending };
        let is_search = !self.words.is_empty();
        let has_names = is_search && !state.keys(Table::OrdersByName, self.door.show.as_bytes(), 1)?.is_empty();
        let (mut last, mut address) = (None, Some(String::new()));
        step(state, &list, after, limit, |key| {
            let holder = UserId(id_in(list.table, key, 2 * ID_BYTES)?);
            if is_search && last.replace(holder) != Some(holder) {
                address = self.address_if_fitting(state, holder, has_names)?;
            }
            let Some(address) = &address else { return Ok(None) };
            let names_of = |guest: &DoorGuest| -> String {
                [&guest.name, &guest.ticket_name].into_iter().flatten().map(|name| comparable(name) + " ").collect()
            };
            let guest = guest_at_door(state, self.door, TicketId(id_at_end(list.table, key)?))?;
            Ok(guest.filter(|guest| !is_search || self.fits(address, &names_of(guest))))
        })
    }
}

/// Returns a step of the sold tickets that a search finds, by holder.
pub fn guests<S: Read>(
    state: &State<S>,
    search: &GuestSearch,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<DoorGuest>, StoreError> {
    if !search.is_prepared || search.holders.is_empty() {
        return search.step(state, &search.door.key(), after, limit);
    }
    let limit = limit.clamp(1, PAGE_ROWS_MAX);
    let first = after.and_then(|after| keys::id_at(after.key(), 2 * ID_BYTES)).map(UserId).unwrap_or_default();
    let mut rows = Vec::new();
    for (count, holder) in search.holders.range(first..).enumerate() {
        let prefix = search.prefix_of(*holder);
        if rows.len() == limit || count == HOLDERS_PER_STEP_MAX {
            return Ok(Page { rows, next: Some(Cursor::at(&prefix)) });
        }
        let more = search.step(state, &prefix, after, limit - rows.len())?;
        rows.extend(more.rows);
        if more.next.is_some() {
            return Ok(Page { rows, next: more.next });
        }
    }
    Ok(Page { rows, next: None })
}
