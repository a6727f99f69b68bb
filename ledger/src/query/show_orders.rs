//! The orders of an organised show, and the search among them by name and address.
//!
//! A search reads the indexes of names and addresses for its rarest term, so its cost follows the number of matches and
//! not that of the orders. If every term is common, it passes over the show's orders instead, where matches then are
//! frequent. Both ways have the same result and the same cursors.

use std::collections::BTreeSet;

use super::answers::ticket_names;
use super::bookings::customer;
use super::pages::{Cursor, List, Page, id_at_end, page, step};
use super::sold_seats::TypedSeat;
use super::tickets::ticket_required;
use crate::email;
use crate::entities::{Order, Personal};
use crate::entry::accounts::email_index::{SUFFIX_BYTES_MIN, search_prefixes};
use crate::entry::box_office::buyer_names::{name_words, other_spelling, word_prefix};
use crate::entry::box_office::external_ids::{external_id_key, external_id_prefix};
use crate::id::{Id, OrderId, ShowId};
use crate::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// The number of a search's terms that count.
const TERMS_MAX: usize = 8;
/// The numbers of index rows up to which all terms are tried, one after the other.
const MATCHES_TRIED: [usize; 3] = [16, 128, 1_024];

/// The letters that stand before an apostrophe in names, as in O’Connor. The index joins them to the rest of the word.
const ELIDED: &[u8] = b"dlmno";

/// A part of a search between spaces.
struct Term {
    /// The term as a part of an address, unless it is too short for that.
    in_address: Option<String>,
    /// Each must begin a word of the name.
    in_name: BTreeSet<Vec<u8>>,
    /// The same in another spelling, such as `Müller` for `Mueller`. Empty if there is none.
    respelled: BTreeSet<Vec<u8>>,
    /// It is Chinese, Japanese or Korean. Such names have no spaces, so it may stand anywhere in a word.
    is_unspaced: bool,
}

impl Term {
    fn all(search: &str) -> Vec<Term> {
        let term = |text: &str| Term {
            in_address: Some(email::folded(text)).filter(|part| part.len() >= SUFFIX_BYTES_MIN),
            in_name: name_words(text),
            respelled: name_words(&other_spelling(text).unwrap_or_default()),
            is_unspaced: text.chars().any(|letter| ('\u{3040}'..='\u{d7af}').contains(&letter)),
        };
        // Names are indexed without a lone `&` or `-`. A search that has nothing else keeps it, and finds nothing.
        let has_words = !name_words(search).is_empty();
        let terms = search.split([' ', ',']).filter(|text| !text.is_empty()).map(term);
        terms.filter(|term| !has_words || !term.in_name.is_empty()).take(TERMS_MAX).collect()
    }

    fn fits(&self, name: &BTreeSet<Vec<u8>>, address: &str) -> bool {
        let is_within = |word: &[u8], part: &[u8]| self.is_unspaced && word.windows(part.len()).any(|it| it == part);
        let begins_word = |start: &Vec<u8>| name.iter().any(|word| word.starts_with(start) || is_within(word, start));
        self.in_address.as_ref().is_some_and(|part| address.contains(part))
            || [&self.in_name, &self.respelled].iter().any(|words| !words.is_empty() && words.iter().all(begins_word))
    }

    /// Returns what the indexes have for the term, or `None` if that is more than `max` rows.
    fn candidates<S: Read>(
        &self,
        state: &State<S>,
        show: ShowId,
        max: usize,
    ) -> Result<Option<Candidates>, StoreError> {
        if self.is_unspaced {
            return Ok(None);
        }
        let (mut orders, mut users) = (Vec::new(), BTreeSet::<Id>::new());
        for words in [&self.in_name, &self.respelled] {
            let Some(word) = words.iter().max_by_key(|word| word.len()) else { continue };
            orders.extend(state.ids_under(Table::OrdersByName, &word_prefix(show, word), max + 1)?);
            for letter in ELIDED {
                let prefix = word_prefix(show, &[&[*letter][..], word].concat());
                orders.extend(state.ids_under(Table::OrdersByName, &prefix, max + 1)?);
            }
        }
        for prefix in self.in_address.iter().flat_map(|part| search_prefixes(part)) {
            let found = state.ids_under(Table::UsersByEmailPart, &prefix, max + 1)?;
            users.extend(&found);
            if found.len().max(users.len()) > max {
                return Ok(None);
            }
        }
        let is_rare = orders.len() + users.len() <= max;
        Ok(is_rare.then(|| Candidates { orders: orders.into_iter().map(OrderId).collect(), users }))
    }
}

/// The terms of a search, which all have to fit.
pub(super) struct NameSearch(Vec<Term>);

impl NameSearch {
    pub fn new(search: &str) -> NameSearch {
        NameSearch(Term::all(search))
    }

    /// Returns whether each term fits the name or address of an order's buyer, or one of its `other_names`.
    pub fn fits<S: Read>(
        &self,
        state: &State<S>,
        (id, order): (OrderId, &Order),
        other_names: impl FnOnce() -> Result<Vec<String>, StoreError>,
    ) -> Result<bool, StoreError> {
        if self.0.is_empty() {
            return Ok(true);
        }
        let mut name = searched_words(&state.shown_name(order.user, id)?.unwrap_or_default());
        name.extend(other_names()?.iter().flat_map(|name| searched_words(name)));
        let personal: Option<Personal> = state.row(Table::Personal, order.user.as_bytes())?;
        let address = personal.map(|personal| email::folded(&personal.email)).unwrap_or_default();
        Ok(self.0.iter().all(|term| term.fits(&name, &address)))
    }
}

/// Orders among which are all of a show that fit a term.
struct Candidates {
    orders: BTreeSet<OrderId>,
    /// The users whose orders have yet to be added.
    users: BTreeSet<Id>,
}

impl Candidates {
    /// Adds the orders of as many users as one step allows. Returns `false` if the orders are too many.
    fn add_orders<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        let mut scanned = 0;
        while scanned < STEP_SCAN_MAX
            && let Some(user) = self.users.pop_first()
        {
            let orders = state.ids_under(Table::OrdersByUser, user.as_bytes(), PAGE_SCAN_MAX + 1)?;
            scanned += orders.len().max(1);
            self.orders.extend(orders.into_iter().map(OrderId));
        }
        Ok(self.orders.len() <= PAGE_SCAN_MAX)
    }
}

/// A search among the sold orders of a show. Each term must begin a word of the buyer's name or of a ticket's,
/// regardless of case and accents, or be three or more characters of their address.
pub struct OrderSearch {
    show: ShowId,
    names: NameSearch,
    /// How often a term was looked up in the indexes.
    attempts: usize,
    candidates: Option<Candidates>,
}

impl OrderSearch {
    pub fn new(show: ShowId, search: &str) -> OrderSearch {
        OrderSearch { show, names: NameSearch::new(search), attempts: 0, candidates: None }
    }

    /// Takes one step towards the candidates of the rarest term. Returns whether they are complete, or all terms are
    /// common. A search that is not prepared has the same result, but passes over all orders of the show.
    pub fn prepare<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        let count = self.names.0.len();
        if let Some(candidates) = &mut self.candidates {
            if !candidates.add_orders(state)? {
                self.candidates = None;
            }
        } else if self.attempts < MATCHES_TRIED.len() * count && state.emails_are_indexed() {
            let max = MATCHES_TRIED[self.attempts / count];
            self.candidates = self.names.0[self.attempts % count].candidates(state, self.show, max)?;
            self.attempts += 1;
        } else {
            return Ok(true);
        }
        Ok(self.complete_candidates().is_some())
    }

    fn complete_candidates(&self) -> Option<&BTreeSet<OrderId>> {
        self.candidates.as_ref().filter(|it| it.users.is_empty()).map(|it| &it.orders)
    }
}

/// Returns the indexed words of a name, and those after an elided letter.
fn searched_words(name: &str) -> BTreeSet<Vec<u8>> {
    let (words, mut parts) = (name_words(name), name_words(&name.replace(['\'', '’'], " ")));
    parts.retain(|part| ELIDED.iter().any(|letter| words.contains(&[&[*letter][..], part].concat())));
    parts.into_iter().chain(words).collect()
}

/// Returns the name that the buyer of an order has given.
pub fn buyer_name<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Option<String>, StoreError> {
    if order.shows.is_empty() { Ok(None) } else { state.shown_name(order.user, id) }
}

/// Returns a sold order, a hold or a bank transfer, if it has tickets of an organised show.
pub fn order_of_show<S: Read>(state: &State<S>, show: ShowId, id: OrderId) -> Result<Option<Order>, StoreError> {
    let order: Option<Order> = state.row(Table::Orders, id.as_bytes())?;
    Ok(order.filter(|order| (order.is_sold() || order.waits_for_staff()) && order.shows.contains(&show)))
}

/// Returns the sold orders and the holds of a show that have exactly this external id, the newest first.
pub fn orders_by_external_id<S: Read>(
    state: &State<S>,
    show: ShowId,
    external_id: &str,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let organiser = super::shows::show(state, show)?.and_then(|show| show.organiser).unwrap_or_default();
    let prefix = external_id_prefix(organiser, external_id);
    let list = List { table: Table::OrdersByExternalId, prefix: &prefix, order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        Ok(order_of_show(state, show, id)?.map(|order| (id, order)))
    })
}

/// Like [`orders_by_external_id`], and with the show's order whose number the same text is.
pub fn orders_by_reference<S: Read>(
    state: &State<S>,
    show: ShowId,
    (external_id, numbered): (&str, Option<OrderId>),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let mut page = orders_by_external_id(state, show, external_id, after, limit)?;
    let organiser = super::shows::show(state, show)?.and_then(|show| show.organiser).unwrap_or_default();
    let key = |id: OrderId| external_id_key(organiser, external_id, id);
    let is_in_page = |id: &OrderId| {
        after.is_none_or(|after| key(*id)[..] < *after.key())
            && page.next.as_ref().is_none_or(|next| key(*id)[..] >= *next.key())
    };
    if let Some(id) = numbered.filter(is_in_page)
        && let Err(at) = page.rows.binary_search_by(|(other, _)| id.cmp(other))
        && let Some(order) = order_of_show(state, show, id)?
    {
        page.rows.insert(at, (id, order));
        if page.rows.len() > limit.clamp(1, PAGE_ROWS_MAX) {
            page.rows.pop();
            page.next = page.rows.last().map(|(last, _)| Cursor::at(&key(*last)));
        }
    }
    Ok(page)
}

/// Returns a step of the orders that a search finds, the newest first.
pub fn orders_of_show<S: Read>(
    state: &State<S>,
    search: &OrderSearch,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let show = search.show;
    let has_questions = super::shows::show(state, show)?.is_some_and(|show| show.tagged.questions.is_some());
    let Some(candidates) = search.complete_candidates() else {
        let list = List { table: Table::OrdersByShow, prefix: show.as_bytes(), order: Direction::Descending };
        return step(state, &list, after, limit, |key| {
            found(state, show, OrderId(id_at_end(list.table, key)?), &search.names, has_questions)
        });
    };
    let limit = limit.clamp(1, PAGE_ROWS_MAX);
    let key = |id: OrderId| keys::pair(show.0, id.0);
    let mut rest = candidates.iter().rev().filter(|id| after.is_none_or(|after| key(**id)[..] < *after.key()));
    let mut rows: Vec<(OrderId, Order)> = Vec::new();
    // The order after which the next step begins. Candidates may be of other shows, so a full page ends at its last row.
    let mut last = None;
    for id in rest.by_ref().take(STEP_SCAN_MAX) {
        let row = found(state, show, *id, &search.names, has_questions)?;
        if rows.len() < limit {
            rows.extend(row);
            last = Some(Cursor::at(&key(*id)));
        } else if row.is_some() {
            return Ok(Page { rows, next: last });
        }
    }
    Ok(Page { rows, next: rest.next().and(last) })
}

/// Returns a step of all the shop's orders that a search finds, the newest first. A term fits as in a show's search, or
/// begins a word of the order's customer, its external id, or the title or event of one of its tickets. The whole search
/// may also be one of its seats.
pub fn orders_by_words<S: Read>(
    state: &State<S>,
    search: &str,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let seat = TypedSeat::new(search);
    let search = NameSearch::new(search);
    let list = List { table: Table::Orders, prefix: &[], order: Direction::Descending };
    step(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        let mut has_seat = false;
        let names = || {
            let mut names = Vec::from_iter(order.tagged.external_id.clone());
            for line in &order.lines {
                let ticket = ticket_required(state, line.ticket)?;
                has_seat |= seat.is_sold_to(id, &ticket);
                names.extend(ticket.details.event_name.into_iter().chain([ticket.title]));
            }
            names.sort_unstable();
            names.dedup();
            if !order.shows.is_empty() {
                names.extend(ticket_names(state, id, &order)?);
                names.extend(customer(state, id, &order)?.into_iter().map(|line| line.value));
            }
            Ok(names)
        };
        let has_words = search.fits(state, (id, &order), names)?;
        Ok((has_words || has_seat).then_some((id, order)))
    })
}

fn found<S: Read>(
    state: &State<S>,
    show: ShowId,
    id: OrderId,
    search: &NameSearch,
    has_questions: bool,
) -> Result<Option<(OrderId, Order)>, StoreError> {
    let Some(order) = order_of_show(state, show, id)?.filter(Order::is_sold) else { return Ok(None) };
    let names = || if has_questions { ticket_names(state, id, &order) } else { Ok(Vec::new()) };
    Ok(search.fits(state, (id, &order), names)?.then_some((id, order)))
}
