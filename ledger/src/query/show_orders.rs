//! The orders of an organised show, or of all dates of an organiser, and the search among them by name and address.
//!
//! A search reads the indexes of names and addresses for its rarest term, so its cost follows the number of matches and
//! not that of the orders. If every term is common, it passes over the orders instead, where matches then are
//! frequent. Both ways have the same result and the same cursors.

use std::collections::BTreeSet;

use super::answers::ticket_names;
use super::name_search::{Candidates, Lookup, NameSearch};
use super::pages::{Cursor, List, Page, id_at_end, keys_beyond, page, step, step_among};
use super::refunds::refund_sums;
use crate::entities::{Order, Payment, RefundStatus};
use crate::entry::box_office::external_ids::{external_id_key, external_id_prefix};
use crate::id::{ID_BYTES, Id, OrderId, ShowId, UserId};
use crate::limits::{CANDIDATES_MAX, PAGE_ROWS_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// The dates that a query covers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dates {
    Show(ShowId),
    /// All of an organiser's.
    Organiser(UserId),
}

impl From<ShowId> for Dates {
    fn from(show: ShowId) -> Dates {
        Dates::Show(show)
    }
}

impl From<UserId> for Dates {
    fn from(organiser: UserId) -> Dates {
        Dates::Organiser(organiser)
    }
}

impl Dates {
    /// Returns the id with which their keys begin.
    pub(super) fn owner(self) -> Id {
        match self {
            Dates::Show(show) => show.0,
            Dates::Organiser(organiser) => organiser.0,
        }
    }

    fn organiser<S: Read>(self, state: &State<S>) -> Result<UserId, StoreError> {
        Ok(match self {
            Dates::Show(show) => super::shows::show(state, show)?.and_then(|show| show.organiser).unwrap_or_default(),
            Dates::Organiser(organiser) => organiser,
        })
    }

    /// Returns whether an order has tickets of one of them.
    fn concern<S: Read>(self, state: &State<S>, order: &Order) -> Result<bool, StoreError> {
        for show in order.shows.iter().copied().map(Dates::Show) {
            if self == show || (matches!(self, Dates::Organiser(_)) && self == show.organiser(state)?.into()) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// A search among orders. Each term must begin a word of the buyer's name or of a ticket's, regardless of case and
/// accents, or be three or more characters of their address.
pub struct OrderSearch {
    pub(super) dates: Dates,
    pub(super) names: NameSearch,
    lookup: Lookup,
}

impl OrderSearch {
    pub fn new(dates: impl Into<Dates>, search: &str) -> OrderSearch {
        let dates = dates.into();
        OrderSearch { dates, names: NameSearch::new(search), lookup: Lookup::new(dates.owner(), search) }
    }

    /// Takes one step towards the candidates of the rarest term. Returns whether they are complete, or all terms are
    /// common. A search that is not prepared has the same result, but passes over all orders.
    pub fn prepare<S: Read>(&mut self, state: &State<S>) -> Result<bool, StoreError> {
        if let Some(candidates) = &mut self.lookup.candidates {
            if !candidates.add_orders(state)? {
                self.lookup.candidates = None;
            }
        } else if (matches!(self.dates, Dates::Organiser(_)) && !state.is_filled()) || !self.lookup.attempt(state)? {
            return Ok(true);
        }
        Ok(self.complete_candidates().is_some())
    }

    fn complete_candidates(&self) -> Option<&BTreeSet<OrderId>> {
        self.lookup.candidates.as_ref().filter(|it| it.users.is_empty()).map(|it| &it.orders)
    }

    /// Returns a step of the candidates that `found` accepts, the newest first. Without candidates, it passes over the
    /// orders in `table`.
    pub(super) fn step<S: Read>(
        &self,
        state: &State<S>,
        table: Table,
        after: Option<&Cursor>,
        limit: usize,
        found: impl Fn(OrderId) -> Result<Option<(OrderId, Order)>, StoreError>,
    ) -> Result<Page<(OrderId, Order)>, StoreError> {
        self.step_under(state, (table, self.dates.owner().as_bytes()), after, limit, found)
    }

    /// Like [`OrderSearch::step`], for a table whose keys are `prefix` and an order.
    pub(super) fn step_under<S: Read>(
        &self,
        state: &State<S>,
        (table, prefix): (Table, &[u8]),
        after: Option<&Cursor>,
        limit: usize,
        found: impl Fn(OrderId) -> Result<Option<(OrderId, Order)>, StoreError>,
    ) -> Result<Page<(OrderId, Order)>, StoreError> {
        let Some(candidates) = self.complete_candidates() else {
            let list = List { table, prefix, order: Direction::Descending };
            return step(state, &list, after, limit, |key| found(OrderId(id_at_end(table, key)?)));
        };
        step_among_orders(prefix, candidates, after, limit, found)
    }

    /// Narrows a search of a show without terms to the orders with a failed refund, if the shop's troubled payments are
    /// few and account for all of them.
    pub fn among_failed_refunds<S: Read>(&mut self, state: &State<S>, show: ShowId) -> Result<(), StoreError> {
        let failed: u64 = refund_sums(state, show)?.iter().map(|(_, sums)| sums.failed.refunds).sum();
        let (mut orders, mut found) = (BTreeSet::new(), 0);
        if failed > 0 {
            for key in state.keys(Table::PaymentsTroubled, &[], CANDIDATES_MAX)? {
                let id = state.row_required::<Payment>(Table::Payments, &key)?.order;
                let refunds = state.refunds_of(id, &state.row_required(Table::Orders, id.as_bytes())?)?;
                let own =
                    refunds.iter().filter(|(_, it)| it.status == RefundStatus::Failed && it.concerns(show)).count();
                if own > 0 && orders.insert(id) {
                    found += own as u64;
                }
            }
        }
        if found == failed {
            self.lookup.candidates = Some(Candidates { orders, users: BTreeSet::new(), givers: BTreeSet::new() });
        }
        Ok(())
    }
}

fn step_among_orders(
    prefix: &[u8],
    orders: &BTreeSet<OrderId>,
    after: Option<&Cursor>,
    limit: usize,
    found: impl Fn(OrderId) -> Result<Option<(OrderId, Order)>, StoreError>,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let keys = orders.iter().map(|id| [prefix, &id.as_bytes()[..]].concat());
    step_among(keys, Direction::Descending, after, limit, |key| found(OrderId(id_at_end(Table::Orders, key)?)))
}

/// Returns the next of an organiser's orders, from their sales and their imports, and whether more may follow.
fn next_orders<S: Read>(
    state: &State<S>,
    organiser: UserId,
    after: Option<&Cursor>,
) -> Result<(BTreeSet<OrderId>, bool), StoreError> {
    let (prefix, end) = (&organiser.as_bytes()[..], prefix_end(organiser.as_bytes()));
    // Below this order, one of the tables has rows that were not read.
    let mut oldest = None;
    let mut orders = BTreeSet::new();
    for table in [Table::Sales, Table::ImportedOrders] {
        let list = List { table, prefix, order: Direction::Descending };
        let keys = keys_beyond(state, &list, (prefix, end.as_deref()), after.map(Cursor::key), STEP_SCAN_MAX)?;
        let ids = keys.iter().map(|key| id_in(table, key, ID_BYTES).map(OrderId)).collect::<Result<Vec<_>, _>>()?;
        oldest = oldest.max(ids.get(STEP_SCAN_MAX - 1).copied());
        orders.extend(ids);
    }
    orders.retain(|id| Some(*id) >= oldest);
    Ok((orders, oldest.is_some()))
}

/// Returns the name that the buyer of an order has given.
pub fn buyer_name<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Option<String>, StoreError> {
    if order.shows.is_empty() { Ok(None) } else { state.shown_name(order.user, id) }
}

/// Returns a sold order, a hold or a bank transfer, if it has tickets of these organised shows.
pub fn order_of_show<S: Read>(
    state: &State<S>,
    dates: impl Into<Dates>,
    id: OrderId,
) -> Result<Option<Order>, StoreError> {
    match super::orders::order(state, id)?.filter(|order| order.is_sold() || order.waits_for_staff()) {
        Some(order) if dates.into().concern(state, &order)? => Ok(Some(order)),
        _ => Ok(None),
    }
}

/// Returns the sold orders and the holds that have exactly this external id, the newest first.
pub fn orders_by_external_id<S: Read>(
    state: &State<S>,
    dates: impl Into<Dates>,
    external_id: &str,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let dates = dates.into();
    let prefix = external_id_prefix(dates.organiser(state)?, external_id);
    let list = List { table: Table::OrdersByExternalId, prefix: &prefix, order: Direction::Descending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        Ok(order_of_show(state, dates, id)?.map(|order| (id, order)))
    })
}

/// Like [`orders_by_external_id`], and with the order whose number the same text is.
pub fn orders_by_reference<S: Read>(
    state: &State<S>,
    dates: impl Into<Dates>,
    (external_id, numbered): (&str, Option<OrderId>),
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let dates = dates.into();
    let mut page = orders_by_external_id(state, dates, external_id, after, limit)?;
    let organiser = dates.organiser(state)?;
    let key = |id: OrderId| external_id_key(organiser, external_id, id);
    let is_in_page = |id: &OrderId| {
        after.is_none_or(|after| key(*id)[..] < *after.key())
            && page.next.as_ref().is_none_or(|next| key(*id)[..] >= *next.key())
    };
    if let Some(id) = numbered.filter(is_in_page)
        && let Err(at) = page.rows.binary_search_by(|(other, _)| id.cmp(other))
        && let Some(order) = order_of_show(state, dates, id)?
    {
        page.rows.insert(at, (id, order));
        if page.rows.len() > limit.clamp(1, PAGE_ROWS_MAX) {
            page.rows.pop();
            page.next = page.rows.last().map(|(last, _)| Cursor::at(&key(*last)));
        }
    }
    Ok(page)
}

/// Returns a step of the sold orders that a search finds, the newest first. Those of an organiser need
/// [`State::is_filled`].
pub fn orders_of_show<S: Read>(
    state: &State<S>,
    search: &OrderSearch,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let may_have_names = match search.dates {
        Dates::Show(show) => super::shows::show(state, show)?.is_some_and(|show| show.tagged.questions.is_some()),
        Dates::Organiser(_) => true,
    };
    let found = |id| {
        let Some(order) = order_of_show(state, search.dates, id)?.filter(Order::is_sold) else { return Ok(None) };
        let names = || if may_have_names { ticket_names(state, id, &order) } else { Ok(Vec::new()) };
        Ok(search.names.fits(state, (id, &order), names)?.then_some((id, order)))
    };
    let (Dates::Organiser(organiser), None) = (search.dates, search.complete_candidates()) else {
        return search.step(state, Table::OrdersByShow, after, limit, found);
    };
    let (orders, has_more) = next_orders(state, organiser, after)?;
    let Page { rows, next } = step_among_orders(organiser.as_bytes(), &orders, after, limit, found)?;
    let oldest = orders.first().filter(|_| has_more);
    Ok(Page { rows, next: next.or(oldest.map(|id| Cursor::at(&keys::pair(organiser.0, id.0)))) })
}
