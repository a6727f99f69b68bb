//! Finding orders on all dates of an organiser.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::Permission;
use holdfast_ledger::query::{self, Cursor, OrderSearch, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::orders::OrderView;
use holdfast_raft::node::Consistency;
use serde::Deserialize;
use utoipa::IntoParams;

use super::view::{ShowOrder, check_indexed};
use crate::app::steps::Reach;
use crate::app::{App, Ledger};
use crate::extract::paging::{LongListing, PAGES_MAX};
use crate::extract::session::Caller;
use crate::extract::{PageQuery, QueryOf, acting};
use crate::routes::door::named_order;
use crate::wire::error::ApiError;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct OrdersQuery {
    /// A search as in one show's orders. For a seat, the current dates come first, and a page keeps the orders of one date
    /// together, also beyond `limit`.
    q: Option<String>,
}

/// What the text of a search stands for.
enum Meaning {
    /// An order's number, or the external id of some orders.
    Reference,
    Seat,
    Words(OrderSearch),
}

/// `GET /api/organisers/me/orders`: returns the complete and refunded orders of all the organiser's dates, the newest
/// first, each with its buyer and only this organiser's tickets. For their staff. Without `limit` and `cursor` a page has
/// up to 1,000.
#[utoipa::path(
    get, path = "/api/organisers/me/orders", tag = "box office", security(("session" = [])),
    params(OrdersQuery, PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<OrderView>))
)]
pub async fn orders_of_all_dates(
    State(app): State<App>,
    caller: Caller,
    QueryOf(asked): QueryOf<OrdersQuery>,
    LongListing(mut listing): LongListing,
) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::FindOrders, Consistency::Linearizable).await?;
    check_indexed(&app).await?;
    let typed = asked.q.as_deref().unwrap_or_default().trim();
    let by_reference = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        query::orders_by_reference(state, organiser, (typed, named_order(typed)), after, limit)
    };
    let at_seat = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        query::orders_at_seat_of_organiser(state, (organiser, typed), after, limit)
    };
    let first = Reach { after: None, rows_max: 1, pages_max: PAGES_MAX };
    let meaning = if !listing.read_first(&app, |state| by_reference(state, None, 1)).await?.value.rows.is_empty() {
        Meaning::Reference
    } else if !app.search(Consistency::Stale, first, at_seat).await?.value.rows.is_empty() {
        Meaning::Seat
    } else {
        // An address is stored with its domain in Punycode.
        let words = holdfast_intake::email::read(typed).unwrap_or_else(|_| typed.to_string());
        let mut search = OrderSearch::new(organiser, &words);
        app.read_in_steps(PAGES_MAX, &mut |state: &Ledger| search.prepare(state)).await?;
        Meaning::Words(search)
    };
    let find = |state: &Ledger, after: Option<&Cursor>, limit: usize| -> Result<Page<ShowOrder>, StoreError> {
        let Page { rows, next } = match &meaning {
            Meaning::Reference => by_reference(state, after, limit)?,
            Meaning::Seat => at_seat(state, after, limit)?,
            Meaning::Words(search) => query::orders_of_show(state, search, after, limit)?,
        };
        let read = |row| ShowOrder::of_organiser(state, caller.principal(), organiser, row);
        Ok(Page { rows: rows.into_iter().map(read).collect::<Result<_, _>>()?, next })
    };
    let seen = listing.search_long(&app, find).await?;
    Ok(listing.respond(&seen, |order| order.view(seen.time, seen.extensions_max)))
}
