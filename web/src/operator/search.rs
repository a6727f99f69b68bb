//! The operator's search: orders, people and shows for one search string.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::response::Response;
use futures_util::future::join_all;
use holdfast_ledger::id::{Id, UserId};
use http::Uri;
use serde::de::DeserializeOwned;

use super::desk::{ListQuery, OperatorLayout, ROWS};
use super::users::User;
use crate::client::api::{Api, cursor_of, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Order, Show, ShowList, order_id};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Requests that one search makes until it has a row. Each reads a bounded part of an index.
const REQUESTS_MAX: usize = 40;
/// People and shows on the page of all results.
const OTHERS: &str = "10";
/// The beginning of a cursor that has passed the addresses, and continues among names and events.
const WORDS: &str = "words-";

/// One page of results, and the cursor of the next.
pub struct Found<T> {
    pub rows: Vec<T>,
    pub next: Option<String>,
}

/// Reads a list of `/api/operator` by a part of an address or by an id, and skips empty pages.
pub async fn find<T: DeserializeOwned>(
    api: &Api,
    list: &str,
    asked: &ListQuery,
    limit: &str,
) -> Result<Found<T>, PageError> {
    let (text, mut cursor) = (asked.q.trim(), asked.cursor.clone());
    let by = if text.parse::<Id>().is_ok() { "q" } else { "part" };
    for _ in 0..REQUESTS_MAX {
        let pairs = query(&[(by, text), ("status", &asked.status), ("limit", limit), ("cursor", &cursor)]);
        let response = api.get(format!("/api/operator/{list}{pairs}")).uncounted().send().await?;
        let rows: Vec<T> = response.json()?;
        match response.next_cursor() {
            Some(next) if rows.is_empty() => cursor = next,
            next => return Ok(Found { rows, next }),
        }
    }
    Ok(Found { rows: Vec::new(), next: Some(cursor) })
}

/// An order in a list, with its buyer's address.
pub struct OrderRow {
    pub order: Order,
    pub buyer: String,
}

impl OrderRow {
    pub async fn all(api: &Api, orders: Vec<Order>) -> Vec<OrderRow> {
        let ids: BTreeSet<UserId> = orders.iter().map(|order| order.user_id).collect();
        let read = |id: UserId| api.get(format!("/api/operator/users?q={id}")).uncounted().json::<Vec<User>>();
        let reads: Vec<_> = ids.into_iter().map(read).collect();
        let users = join_all(reads).await.into_iter().flatten().flatten();
        let names: BTreeMap<UserId, String> = users.map(|user| (user.id, user.name().to_string())).collect();
        let row = |order: Order| OrderRow {
            buyer: names.get(&order.user_id).cloned().unwrap_or_else(|| order.user_id.to_string()),
            order,
        };
        orders.into_iter().map(row).collect()
    }
}

/// Returns orders by their number or by the id of an order, a ticket or a user, then those with a part of an address, and
/// then those with the words in a name or an event. The cursor of the result is the URL of the next page.
pub async fn orders(api: &Api, asked: &ListQuery) -> Result<Found<OrderRow>, PageError> {
    let text = asked.q.trim();
    let (mut found, words_cursor) = match asked.cursor.strip_prefix(WORDS) {
        Some(cursor) => (Found { rows: Vec::new(), next: None }, cursor),
        None => (find::<Order>(api, "orders", asked, ROWS).await?, ""),
    };
    // An address may look like a number, so both are found.
    if let Some(id) = order_id(text.trim_start_matches('#')).filter(|_| asked.cursor.is_empty())
        && let Ok(order) = api.get(format!("/api/operator/orders/{id}")).json::<Order>().await
    {
        found.rows.retain(|other| other.id != order.id);
        found.rows.insert(0, order);
    }
    let (mut rows, mut next) = (OrderRow::all(api, found.rows).await, found.next);
    // Only addresses have an index, so a search that can be nothing else reads no other orders.
    if next.is_none() && !text.is_empty() && !text.contains('@') && text.parse::<Id>().is_err() {
        let pairs = query(&[("words", text), ("status", &asked.status), ("limit", ROWS), ("cursor", words_cursor)]);
        let response = api.get(format!("/api/operator/orders{pairs}")).uncounted().send().await?;
        let (mut more, part) = (OrderRow::all(api, response.json()?).await, text.to_lowercase());
        let is_listed = |row: &OrderRow| {
            rows.iter().any(|other| other.order.id == row.order.id)
                || row.buyer.contains('@') && row.buyer.to_lowercase().contains(&part)
        };
        more.retain(|row| !is_listed(row));
        rows.extend(more);
        next = response.next_cursor().map(|cursor| format!("{WORDS}{cursor}"));
    }
    let link = |cursor: String| query(&[("q", asked.q.trim()), ("status", &asked.status), ("cursor", &cursor)]);
    let next = next.map(|cursor| format!("/operator/orders{}", link(cursor)));
    Ok(Found { rows, next })
}

#[derive(Template)]
#[template(path = "operator_search.html")]
struct SearchPage {
    chrome: Chrome,
    desk: OperatorLayout,
    asked: ListQuery,
    orders: Vec<OrderRow>,
    next: Option<String>,
    users: Vec<User>,
    has_more_users: bool,
    shows: Vec<Show>,
    next_shows: Option<String>,
}

/// `GET /operator/search`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    let (chrome, desk) = OperatorLayout::new(&visit, "overview", &uri)?;
    let asked = ListQuery { q: ListQuery::of(&uri).q.trim().to_string(), ..ListQuery::default() };
    let Found { rows: orders, next } = orders(&visit.api, &asked).await?;
    let users = find(&visit.api, "users", &asked, OTHERS).await?;
    // Shows that are over are found too, since their refunds come later.
    let pairs = [("q", asked.q.as_str()), ("from", "1970-01-01T00:00:00Z"), ("limit", ROWS)];
    let list = ShowList::read(&visit.api, &[&pairs[..], &[("cursor", cursor_of(&uri).as_str())]].concat()).await?;
    let link = |cursor: String| format!("/operator/search{}#events", query(&[("q", &asked.q), ("cursor", &cursor)]));
    let (next_shows, shows) = (list.next.map(link), list.shows);
    let (has_more_users, users) = (users.next.is_some(), users.rows);
    ok(&SearchPage { chrome, desk, asked, orders, next, users, has_more_users, shows, next_shows })
}
