//! The terms of a search by name and address, and their rows in the indexes.

use std::collections::BTreeSet;

use super::pages::id_at_end;
use crate::email;
use crate::entities::{Holding, Order, Personal, Show, StockClass, Ticket};
use crate::entry::accounts::email_index::{Domain, SUFFIX_BYTES_MIN, search_prefixes, truncated};
use crate::entry::box_office::buyer_names::{name_words, other_spelling, whole_shop, word_prefix};
use crate::id::{ID_BYTES, Id, OrderId, ShowId};
use crate::limits::{PAGE_SCAN_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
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
    fn candidates<S: Read>(&self, state: &State<S>, owner: Id, max: usize) -> Result<Option<Candidates>, StoreError> {
        if self.is_unspaced {
            return Ok(None);
        }
        let (mut names, mut users) = (Vec::new(), BTreeSet::<Id>::new());
        let mut of_events = Vec::new();
        for words in [&self.in_name, &self.respelled] {
            let Some(word) = words.iter().max_by_key(|word| word.len()) else { continue };
            if owner == whole_shop().0 {
                let Some(orders) = orders_of_events(state, word, max)? else { return Ok(None) };
                of_events.extend(orders);
            }
            names.extend(state.keys(Table::OrdersByName, &word_prefix(owner, word), max + 1)?);
            for letter in ELIDED {
                let prefix = word_prefix(owner, &[&[*letter][..], word].concat());
                names.extend(state.keys(Table::OrdersByName, &prefix, max + 1)?);
            }
        }
        let mut prefixes = Vec::new();
        if let Some(part) = &self.in_address {
            let domains = state.keys(Table::DomainsByPart, truncated(part.as_bytes()), max + 1)?;
            if domains.len() > max {
                return Ok(None);
            }
            prefixes.extend(search_prefixes(part).chain(domains.iter().map(|key| Domain::in_key(key).members())));
        }
        for prefix in prefixes {
            let found = state.ids_under(Table::UsersByEmailPart, &prefix, max + 1)?;
            users.extend(&found);
            if found.len().max(users.len()) > max {
                return Ok(None);
            }
        }
        if names.len() + users.len() > max {
            return Ok(None);
        }
        let orders = names.iter().map(|key| id_at_end(Table::OrdersByName, key).map(OrderId));
        let orders = orders.chain(of_events.into_iter().map(|id| Ok(OrderId(id))));
        // A word ends with 0 in a buyer's name, and with 1 and its user in an answer.
        let of_answers = names.iter().filter(|key| key.iter().skip(ID_BYTES).find(|byte| **byte <= 1) == Some(&1));
        let givers = of_answers.filter_map(|key| keys::id_at(key, key.len().checked_sub(2 * ID_BYTES)?)).collect();
        Ok(Some(Candidates { orders: orders.collect::<Result<_, _>>()?, users, givers }))
    }
}

/// Returns the sold and the live orders of the shows in whose name `start` begins a word. `None` if they or the shows are more than
/// `max`, or if a loose ticket may have such a word.
fn orders_of_events<S: Read>(state: &State<S>, start: &[u8], max: usize) -> Result<Option<Vec<Id>>, StoreError> {
    let shows = state.ids_under(Table::ShowsByAnyWord, start, max + 1)?;
    if shows.len() > max || !state.keys(Table::TitleWords, start, 1)?.is_empty() {
        return Ok(None);
    }
    let mut orders = Vec::new();
    for id in BTreeSet::from_iter(shows) {
        let show: Show = state.row_required(Table::Shows, id.as_bytes())?;
        if searched_words(&show.details.name).iter().any(|word| word.starts_with(start)) {
            orders.extend(
                state.ids_under(Table::OrdersByShow, id.as_bytes(), max + 1 - orders.len())?.into_iter().map(Some),
            );
            let locked = keys::show_tickets(ShowId(id), StockClass::Locked);
            for ticket in state.ids_under(Table::TicketsByShow, &locked, max + 1)? {
                // An offer stands for no order, but counts towards `max`, so that no ticket is left out.
                orders.push(match state.row_required::<Ticket>(Table::Tickets, ticket.as_bytes())?.holding {
                    Holding::Locked { order } => Some(order.0),
                    _ => None,
                });
            }
        }
        if orders.len() > max {
            return Ok(None);
        }
    }
    Ok(Some(orders.into_iter().flatten().collect()))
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

/// Orders among which are all of a show or an organiser that fit a term.
pub(super) struct Candidates {
    pub orders: BTreeSet<OrderId>,
    /// The users whose orders have yet to be added.
    pub users: BTreeSet<Id>,
    /// The users in whose answers the term was found.
    pub givers: BTreeSet<Id>,
}

impl Candidates {
    /// Adds the orders of as many users as one step allows. Returns `false` if the orders are too many.
    pub fn add_orders<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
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

/// The search for the rarest term in the indexes of addresses, and of a show's or an organiser's names.
pub(super) struct Lookup {
    owner: Id,
    terms: Vec<Term>,
    /// How often a term was looked up.
    attempts: usize,
    /// `None` until a term is rare enough.
    pub candidates: Option<Candidates>,
}

impl Lookup {
    pub fn new(owner: Id, search: &str) -> Lookup {
        Lookup { owner, terms: Term::all(search), attempts: 0, candidates: None }
    }

    /// Leaves out the terms that are too short for the index of addresses.
    pub fn without_short_terms(mut self) -> Lookup {
        self.terms.retain(|term| term.in_address.is_some());
        self
    }

    pub fn without_addresses(mut self) -> Lookup {
        self.terms.iter_mut().for_each(|term| term.in_address = None);
        self
    }

    /// Looks the next term up. Returns `false` if none is left to try.
    pub fn attempt<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        let count = self.terms.len();
        if self.attempts == MATCHES_TRIED.len() * count || !state.emails_are_indexed() {
            return Ok(false);
        }
        let max = MATCHES_TRIED[self.attempts / count];
        self.candidates = self.terms[self.attempts % count].candidates(state, self.owner, max)?;
        self.attempts += 1;
        Ok(true)
    }
}

/// Returns the indexed words of a name, and those after an elided letter.
fn searched_words(name: &str) -> BTreeSet<Vec<u8>> {
    let (words, mut parts) = (name_words(name), name_words(&name.replace(['\'', '’'], " ")));
    parts.retain(|part| ELIDED.iter().any(|letter| words.contains(&[&[*letter][..], part].concat())));
    parts.into_iter().chain(words).collect()
}
