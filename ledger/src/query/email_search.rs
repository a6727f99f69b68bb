//! Finds users and their orders by any part of an email address.

use super::orders::orders_of_user;
use super::pages::{Cursor, List, Page, id_at_end, step};
use crate::email;
use crate::entities::{Order, Personal, User};
use crate::entry::accounts::email_index::{ACE_PREFIX, Domain, SUFFIX_BYTES_MIN, search_prefixes, truncated};
use crate::id::{ID_BYTES, OrderId, UserId};
use crate::limits::{PAGE_ROWS_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;

/// The first byte of a cursor among the members of domains. No text has it. A key of `DomainsByPart` follows, and then
/// the last member.
const AMONG_DOMAINS: u8 = 0xff;

/// A search for a part of an address, regardless of case.
#[derive(Clone, Copy)]
pub struct EmailPart<'a> {
    pub part: &'a str,
    /// Formats a stored address as people write it: `müller.example` for `xn--mller-kva.example`. Both forms match.
    pub shown: fn(&str) -> String,
}

type Found = (UserId, User, Personal);

/// Returns a step of the accounts and guests whose address has the part, each once, in no useful order.
///
/// Without the index, and for a part of one or two bytes, the steps pass over all users. The result is the same.
pub fn users_by_email_part<S: Read>(
    state: &State<S>,
    search: EmailPart,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<Found>, StoreError> {
    let (part, limit) = (email::folded(search.part), limit.clamp(1, PAGE_ROWS_MAX));
    let has_part = |address: &str| email::folded(address).contains(&part);
    let fits =
        |address: &str| has_part(address) || (address.contains(ACE_PREFIX) && has_part(&(search.shown)(address)));
    if part.len() < SUFFIX_BYTES_MIN || !state.emails_are_indexed() {
        let list = List { table: Table::Personal, prefix: &[], order: Direction::Descending };
        return step(state, &list, after, limit, |key| found(state, list.table, key, |_, address| Ok(fits(address))));
    }
    // One cursor serves all ranges, because they are read in the order of their keys.
    let mut prefixes: Vec<_> = search_prefixes(&part).chain(search_prefixes(ACE_PREFIX)).collect();
    prefixes.sort_unstable();
    prefixes.dedup_by(|later, earlier| later.starts_with(earlier));
    // An address with keys in several ranges is listed at its first one.
    let first_key = |user, address: &str| -> Result<Option<Vec<u8>>, StoreError> {
        let is_searched = |key: &Vec<u8>| prefixes.iter().any(|prefix| key.starts_with(prefix));
        Ok(state.stored_email_keys(user, address)?.into_iter().find(is_searched))
    };
    let in_domain = truncated(part.as_bytes());
    if let Some([AMONG_DOMAINS, position @ ..]) = after.map(Cursor::key) {
        let fits = |user, address: &str| Ok(fits(address) && first_key(user, address)?.is_none());
        return members(state, in_domain, position, limit, fits);
    }
    let (mut rows, mut scanned) = (Vec::new(), 0);
    for prefix in &prefixes {
        let list = List { table: Table::UsersByEmailPart, prefix, order: Direction::Ascending };
        if rows.len() == limit || scanned >= STEP_SCAN_MAX {
            match state.keys(list.table, prefix, 1)?.is_empty() {
                true => continue,
                false => return Ok(Page { rows, next: Some(Cursor::at(prefix)) }),
            }
        }
        let more = step(state, &list, after, limit - rows.len(), |key| {
            scanned += 1;
            found(state, list.table, key, |user, address| {
                Ok(fits(address) && first_key(user, address)?.is_some_and(|first| first == key))
            })
        })?;
        rows.extend(more.rows);
        if more.next.is_some() {
            return Ok(Page { rows, next: more.next });
        }
    }
    Ok(Page { rows, next: next_domain(state, in_domain, in_domain)? })
}

/// Returns the cursor before the members of the first domain with `part`, from a key of `DomainsByPart` on.
fn next_domain<S: Read>(state: &State<S>, part: &[u8], from: &[u8]) -> Result<Option<Cursor>, StoreError> {
    let to = prefix_end(part);
    let rows = state.store().range(Table::DomainsByPart, from, to.as_deref(), Direction::Ascending, 1)?;
    Ok(rows.first().map(|(key, _)| Cursor::at(&[&[AMONG_DOMAINS][..], &key[..], &[0; ID_BYTES]].concat())))
}

/// Returns a step of the members of the domain at `position`.
fn members<S: Read>(
    state: &State<S>,
    part: &[u8],
    position: &[u8],
    limit: usize,
    fits: impl Fn(UserId, &str) -> Result<bool, StoreError>,
) -> Result<Page<Found>, StoreError> {
    let mut page = Page { rows: Vec::new(), next: None };
    let Some((key, last)) = position.split_last_chunk::<ID_BYTES>().filter(|(key, _)| key.starts_with(part)) else {
        return Ok(page);
    };
    let domain = Domain::in_key(key);
    // A domain that has the part twice is listed at its first key.
    if domain.keys().into_iter().find(|key| key.starts_with(part)).is_some_and(|first| first == key) {
        let prefix = domain.members();
        let list = List { table: Table::UsersByEmailPart, prefix: &prefix, order: Direction::Ascending };
        let after = Cursor::at(&[&prefix[..], &last[..]].concat());
        page = step(state, &list, Some(&after), limit, |key| found(state, list.table, key, &fits))?;
    }
    let next = match page.next.as_ref().and_then(|next| next.key().last_chunk::<ID_BYTES>()) {
        Some(last) => Some(Cursor::at(&[&[AMONG_DOMAINS][..], key, &last[..]].concat())),
        None => next_domain(state, part, &[key, &[0]].concat())?,
    };
    Ok(Page { rows: page.rows, next })
}

/// Returns the user at the end of `key`, if their address fits.
fn found<S: Read>(
    state: &State<S>,
    table: Table,
    key: &[u8],
    fits: impl Fn(UserId, &str) -> Result<bool, StoreError>,
) -> Result<Option<Found>, StoreError> {
    let id = UserId(id_at_end(table, key)?);
    let personal: Personal = state.row_required(Table::Personal, id.as_bytes())?;
    if personal.email.is_empty() || !fits(id, &personal.email)? {
        return Ok(None);
    }
    Ok(Some((id, state.row_required(Table::Users, id.as_bytes())?, personal)))
}

/// The remainder of a search for orders.
struct Remainder {
    /// Continues the orders of one user. Its key begins with that user.
    orders: Option<Cursor>,
    /// Continues the users. `None`: there are no more.
    users: Option<Cursor>,
}

impl Remainder {
    const NO_ORDERS: [u8; 2 * ID_BYTES] = [0; 2 * ID_BYTES];

    fn of(cursor: &Cursor) -> Remainder {
        let (orders, users) = cursor.key().split_at_checked(2 * ID_BYTES).unwrap_or((&Remainder::NO_ORDERS, &[]));
        Remainder {
            orders: (orders != Remainder::NO_ORDERS).then(|| Cursor::at(orders)),
            users: (!users.is_empty()).then(|| Cursor::at(users)),
        }
    }

    fn cursor(&self) -> Option<Cursor> {
        let orders = self.orders.as_ref().map_or(&Remainder::NO_ORDERS[..], Cursor::key);
        let users = self.users.as_ref().map_or(&[][..], Cursor::key);
        (self.orders.is_some() || self.users.is_some()).then(|| Cursor::at(&[orders, users].concat()))
    }
}

/// Returns the orders of the next user that [`users_by_email_part`] finds, newest first. A page has the orders of at
/// most one user, so it may be empty and still name a next one.
pub fn orders_by_email_part<S: Read>(
    state: &State<S>,
    search: EmailPart,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let mut rest = after.map_or(Remainder { orders: None, users: None }, Remainder::of);
    let user = match &rest.orders {
        Some(orders) => keys::id_at(orders.key(), 0).map(UserId),
        None if after.is_some() && rest.users.is_none() => None,
        None => {
            let users = users_by_email_part(state, search, rest.users.as_ref(), 1)?;
            rest.users = users.next;
            users.rows.first().map(|(user, ..)| *user)
        }
    };
    let Some(user) = user else { return Ok(Page { rows: Vec::new(), next: rest.cursor() }) };
    let orders = orders_of_user(state, user, rest.orders.as_ref(), limit)?;
    rest.orders = orders.next;
    Ok(Page { rows: orders.rows, next: rest.cursor() })
}
