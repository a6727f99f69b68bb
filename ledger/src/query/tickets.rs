//! Queries about tickets: single ones, those on sale, a seller's, and watched ones.

use std::sync::Arc;

use super::orders::order;
use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{Category, Holding, IssueMethod, Resale, Show, Ticket, User};
use crate::entry::changes::{is_available, is_listed};
use crate::entry::shows::{describe, title};
use crate::folding::folded;
use crate::id::{CategoryId, OrderId, ResaleId, ShowId, TicketId, UserId};
use crate::money::{Currency, Decimal};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// A filter of the available tickets. All given conditions must hold.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TicketFilter {
    pub seller: Option<UserId>,
    /// The ticket must have a word that begins with each of these. Case does not matter. Only the first
    /// [`SEARCH_WORDS_MAX`] words count.
    pub search: Option<String>,
    /// The full name of the event. Case does not matter.
    pub event_name: Option<String>,
    /// Prices are in each ticket's own currency.
    pub price_min: Option<Decimal>,
    pub price_max: Option<Decimal>,
    pub currency: Option<Currency>,
    /// The tickets that buyers hold, instead of those that can be bought. Only a search finds them.
    pub held: bool,
}

/// The highest number of words in a search.
pub const SEARCH_WORDS_MAX: usize = 5;

pub fn ticket<S: Read>(state: &State<S>, id: TicketId) -> Result<Option<Ticket>, StoreError> {
    LastShow::default().ticket(state, id)
}

pub fn resale<S: Read>(state: &State<S>, id: ResaleId) -> Result<Option<Resale>, StoreError> {
    state.row(Table::Resales, id.as_bytes())
}

/// Returns a ticket that another row refers to.
pub(super) fn ticket_required<S: Read>(state: &State<S>, id: TicketId) -> Result<Ticket, StoreError> {
    Ok(LastShow::default().current(state, id, state.row_required(Table::Tickets, id.as_bytes())?)?.0)
}

/// The show that a query has read last. The tickets of an order mostly have the same one, and its row is large.
#[derive(Default)]
pub struct LastShow(pub(super) Option<(ShowId, Arc<Show>)>);

impl LastShow {
    /// Begins with a show that the caller has read from the same state.
    pub fn new(id: ShowId, show: Show) -> LastShow {
        LastShow(Some((id, Arc::new(show))))
    }

    /// Returns a show that another row refers to, even if it was deleted.
    pub fn required<S: Read>(&mut self, state: &State<S>, id: ShowId) -> Result<&Show, StoreError> {
        self.shared(state, id).map(Arc::as_ref)
    }

    pub(super) fn shared<S: Read>(&mut self, state: &State<S>, id: ShowId) -> Result<&Arc<Show>, StoreError> {
        let last = match self.0.take() {
            Some(last) if last.0 == id => last,
            _ => (id, Arc::new(state.row_required(Table::Shows, id.as_bytes())?)),
        };
        Ok(&self.0.insert(last).1)
    }

    pub fn ticket<S: Read>(&mut self, state: &State<S>, id: TicketId) -> Result<Option<Ticket>, StoreError> {
        let Some(ticket) = state.row(Table::Tickets, id.as_bytes())? else { return Ok(None) };
        self.current(state, id, ticket).map(|(ticket, exists)| exists.then_some(ticket))
    }

    /// Returns the ticket of an order's line, even if its category was deleted.
    pub fn ordered_ticket<S: Read>(&mut self, state: &State<S>, id: TicketId) -> Result<Option<Ticket>, StoreError> {
        let Some(ticket) = state.row(Table::Tickets, id.as_bytes())? else { return Ok(None) };
        Ok(Some(self.current(state, id, ticket)?.0))
    }

    /// Fills in what a ticket of an organised show takes from its show and its category. The second value tells
    /// whether the ticket [exists](Show::has_ticket).
    fn current<S: Read>(
        &mut self,
        state: &State<S>,
        id: TicketId,
        mut ticket: Ticket,
    ) -> Result<(Ticket, bool), StoreError> {
        let (Some(show), Some(allocation)) = (ticket.show, ticket.allocation) else { return Ok((ticket, true)) };
        let show = self.required(state, show)?;
        describe(&mut ticket, show);
        let is_on_sale = ticket.holding == Holding::Free && ticket.is_in_stock();
        if is_on_sale || ticket.slot.is_some() {
            let category: Category = state.row_required(Table::Categories, allocation.category.as_bytes())?;
            if is_on_sale {
                (ticket.title, ticket.price_minor) = (title(show, &category, None), category.price_minor);
            }
            ticket.slot_category = ticket.slot.is_some().then(|| Box::new(category));
        }
        if !is_on_sale && ticket.slot.is_some() {
            let line = match ticket.holding {
                Holding::Locked { order } | Holding::Sold { order } => Some((order, id)),
                _ => match ticket.resale_of {
                    Some(of) => resale(state, of.resale)?.map(|it| (it.order, of.ticket)),
                    None => None,
                },
            };
            if let Some(title) = present_title(state, show, &ticket, &ticket.title, line)? {
                ticket.title = title;
            }
        }
        let exists = show.has_ticket(&ticket);
        Ok((ticket, exists))
    }
}

/// Returns the title that a ticket got at its lock with the present names of its show and its slot, or `None` if it has
/// them. A move to another hour renames slots. `line` is the order that has the name of its price, with the ticket there.
pub fn present_title<S: Read>(
    state: &State<S>,
    show: &Show,
    ticket: &Ticket,
    locked_as: &str,
    line: Option<(OrderId, TicketId)>,
) -> Result<Option<String>, StoreError> {
    let retitled = show.retitled(locked_as);
    let is_renamed = |slot: &&Category| !retitled.as_deref().unwrap_or(locked_as).starts_with(&title(show, slot, None));
    let Some(slot) = ticket.slot_category.as_deref().filter(is_renamed) else { return Ok(retitled) };
    let row = line.map_or(Ok(None), |(id, _)| order(state, id))?;
    let terms = row.as_ref().zip(line).and_then(|(row, (_, id))| row.terms.get(row.line_of(id)? as usize));
    Ok(Some(title(show, slot, terms.and_then(|terms| terms.price_name.as_deref()))))
}

/// Returns the ledger time at which the lock or offer on a ticket ends, or `None` for a free or sold ticket.
pub fn held_until_ms<S: Read>(state: &State<S>, ticket: &Ticket) -> Result<Option<u64>, StoreError> {
    Ok(match ticket.holding {
        Holding::Locked { order: id } => order(state, id)?.map(|order| order.deadline_ms),
        Holding::Offered { deadline_ms, .. } => Some(deadline_ms),
        Holding::Free | Holding::Sold { .. } => None,
    })
}

/// Returns a seller's ticket by the seller's own id.
pub fn ticket_by_external_id<S: Read>(
    state: &State<S>,
    seller: UserId,
    external_id: &str,
) -> Result<Option<(TicketId, Ticket)>, StoreError> {
    let key = keys::text(seller.0, external_id);
    let Some(id) = state.row::<TicketId>(Table::TicketsByExternalId, &key)? else { return Ok(None) };
    Ok(Some((id, state.row_required(Table::Tickets, id.as_bytes())?)))
}

/// Returns the tickets that can be bought now, oldest first. With `search` they are ordered by word first.
///
/// Tickets whose sale has ended, and those of banned or erased sellers, are left out. So are the tickets of
/// organised shows, because a search finds the show.
pub fn tickets_available<S: Read>(
    state: &State<S>,
    filter: &TicketFilter,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let search = state.searched_words(filter.search.as_deref().unwrap_or(""), SEARCH_WORDS_MAX);
    // The longest word is probably the rarest. So its index is read, and the other words are checked on the ticket.
    let driving = search.iter().max_by_key(|word| word.len());
    let list = match (driving, filter.seller) {
        (Some(word), _) => List { table: Table::TicketsByWord, prefix: word.as_bytes(), order: Direction::Ascending },
        (None, Some(seller)) => {
            return tickets_of_seller_where(state, seller, after, limit, |id, ticket| {
                is_wanted(state, filter, &search, id, ticket)
            });
        }
        (None, None) => List { table: Table::TicketsAvailable, prefix: &[], order: Direction::Ascending },
    };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        let ticket: Ticket = state.row_required(Table::Tickets, id.as_bytes())?;
        let listed_here = driving.is_none_or(|word| is_first_match(state, id, &ticket, word, key));
        Ok((listed_here && is_wanted(state, filter, &search, id, &ticket)?).then_some((id, ticket)))
    })
}

/// Returns whether `key` is the first of the ticket's words that begin with `prefix`. The others would list the ticket
/// again.
fn is_first_match<S>(state: &State<S>, id: TicketId, ticket: &Ticket, prefix: &str, key: &[u8]) -> bool {
    let first = state.ticket_words(id, ticket).into_iter().filter(|word| word.starts_with(prefix)).min();
    first.is_some_and(|word| key.split(|byte| *byte == 0).next() == Some(word.as_bytes()))
}

fn is_wanted<S: Read>(
    state: &State<S>,
    filter: &TicketFilter,
    search: &[String],
    id: TicketId,
    ticket: &Ticket,
) -> Result<bool, StoreError> {
    let fits = is_listed(ticket)
        && ticket.allocation.is_none()
        && is_available(ticket) != filter.held
        && ticket.sale_ends_ms(state.meta().version).is_none_or(|ends_ms| state.meta().now_ms < ends_ms)
        && filter.seller.is_none_or(|seller| seller == ticket.seller)
        && filter.currency.is_none_or(|currency| currency == ticket.currency)
        && filter.event_name.as_deref().is_none_or(|name| is_event(ticket, name))
        && filter.price_min.is_none_or(|min| min.compared_with(ticket.price_minor, ticket.currency).is_le())
        && filter.price_max.is_none_or(|max| max.compared_with(ticket.price_minor, ticket.currency).is_ge());
    if !fits {
        return Ok(false);
    }
    if !search.is_empty() {
        let words = state.ticket_words(id, ticket);
        if !search.iter().all(|prefix| words.iter().any(|word| word.starts_with(prefix.as_str()))) {
            return Ok(false);
        }
    }
    let seller: User = state.row_required(Table::Users, ticket.seller.as_bytes())?;
    Ok(seller.in_good_standing())
}

fn is_event(ticket: &Ticket, name: &str) -> bool {
    ticket.details.event_name.as_ref().is_some_and(|event| folded(event) == folded(name))
}

/// Returns all tickets of a seller, oldest first, with locked, sold and withdrawn ones.
pub fn tickets_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    tickets_of_seller_where(state, seller, after, limit, |_, _| Ok(true))
}

/// Returns those of [`tickets_of_seller`] that have no show.
pub fn tickets_without_show<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    if !state.is_filled() {
        return tickets_of_seller_where(state, seller, after, limit, |_, ticket| Ok(ticket.show.is_none()));
    }
    let list = List { table: Table::TicketsWithoutShow, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        Ok(Some((id, ticket_required(state, id)?)))
    })
}

fn tickets_of_seller_where<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
    is_wanted: impl Fn(TicketId, &Ticket) -> Result<bool, StoreError>,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let list = List { table: Table::TicketsBySeller, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        let Some(ticket) = ticket(state, id)? else { return Ok(None) };
        Ok(is_wanted(id, &ticket)?.then_some((id, ticket)))
    })
}

/// Returns the watchers of a ticket's price, in the order of their ids.
pub fn watchers<S: Read>(
    state: &State<S>,
    ticket: TicketId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<UserId>, StoreError> {
    let list = List { table: Table::Watchers, prefix: ticket.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| Ok(Some(UserId(id_at_end(list.table, key)?))))
}

/// Returns the tickets whose price a user watches, newest first.
pub fn watches_of_user<S: Read>(
    state: &State<S>,
    user: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let list = List { table: Table::WatchesByUser, prefix: user.as_bytes(), order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        Ok(Some((id, state.row_required(Table::Tickets, id.as_bytes())?)))
    })
}

pub fn is_watching<S: Read>(state: &State<S>, user: UserId, ticket: TicketId) -> Result<bool, StoreError> {
    Ok(state.store().get(Table::WatchesByUser, &keys::pair(user.0, ticket.0))?.is_some())
}

/// Returns the standard title and price of a category, if one of its tickets was locked or sold on terms that are not
/// public: with a code or a discount, in a season, at a price that no longer exists, or as a complimentary ticket.
pub fn public_terms<S: Read>(
    state: &State<S>,
    id: TicketId,
    holding: Holding,
    category: Option<CategoryId>,
) -> Result<Option<(String, u64)>, StoreError> {
    let (Holding::Locked { order } | Holding::Sold { order }, Some(category)) = (holding, category) else {
        return Ok(None);
    };
    let Some((order, category)) =
        self::order(state, order)?.zip(state.row::<Category>(Table::Categories, category.as_bytes())?)
    else {
        return Ok(None);
    };
    let price =
        order.lines.iter().zip(&order.price_ids).find(|(line, _)| line.ticket == id).and_then(|(_, price)| *price);
    // An exchanged ticket may have a hidden price of another category.
    let is_hidden = !order.exchanged().is_empty()
        || order.season().is_some()
        || order.discount_of(id).is_some()
        || price.is_some_and(|price| category.price_with_id(price).is_none_or(|price| !price.is_visible(None)));
    if !is_hidden && order.issued.is_none_or(|issued| issued.method != IssueMethod::Complimentary) {
        return Ok(None);
    }
    let show = state.row_required(Table::Shows, category.show.as_bytes())?;
    Ok(Some((title(&show, &category, None), category.price_minor)))
}
