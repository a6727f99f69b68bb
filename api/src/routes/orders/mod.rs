//! Orders: locking tickets, reading orders, and cancelling them.

mod body;
mod shared_room;
pub mod view;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Order, OrderStatus};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query::{self, Page};
use holdfast_model::orders::OrderView;
use holdfast_raft::node::Consistency;
use holdfast_raft::shown::Subject;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;

use self::body::PlaceBody;
pub use self::body::{OrderOptions, PlaceLine, Placing, seen_price, wanted_seats};
use self::view::order_view;
use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::overdraft::Overdraft;
use crate::extract::paging::{LongListing, Paging};
use crate::extract::precondition::if_match;
use crate::extract::session::Caller;
use crate::extract::{Limited, PageQuery, PathText, QueryOf, address_quota, idempotency};
use crate::routes::order_details::OrderDetails;
use crate::routes::price_codes;
use crate::wire::error::ApiError;
use crate::wire::error::code_groups::{LOCKS, PASSES};
use crate::wire::fields::path_id;
use crate::wire::headers::{Tag, json, located, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, IfMatchParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list), Need::Read, Load::Exempt)
        .long_pages()
        .route(routes!(place), Need::Buy, Load::Begin)
        .errors(&["all_held currencies_differ managed_by_show price_changed price_not_available resale_forbidden"])
        .errors(&["show_not_found ticket_not_found ticket_reserved ticket_reserved_by_you ticket_sold"])
        .errors(&["incomplete_set price_too_small show_merged split_not_allowed ticket_withdrawn", LOCKS, PASSES])
        .route(routes!(cancel), Need::BuyOrSell, Load::Exempt)
        .takes_if_match()
        .errors(&["order_complete order_refunded payment_in_progress"])
        .original()
        .ends_holds()
}

/// `POST /api/orders`: locks all requested tickets, or none. If the total is 0 and the caller has an account, the order
/// completes immediately, unless its show has a required question.
#[utoipa::path(
    post, path = "/api/orders", tag = "orders", security(("session" = [])), params(IdempotencyParam),
    request_body = PlaceBody,
    responses(
        (
            status = 201, description = "The tickets are locked", body = OrderView,
            headers(("Location" = String, description = "The order")),
        ),
        (status = 404, description = "There is no such ticket", body = Problem),
        (status = 409, description = "The price has changed, or a sale rule forbids the order", body = Problem),
        (status = 410, description = "A ticket was taken off sale", body = Problem),
    )
)]
pub async fn place(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let placing = body.parse_known::<PlaceBody>()?.placing()?;
    lock(&app, &caller, limited, &headers, placing).await
}

/// Proposes a command that locks tickets, and responds with the new order.
pub async fn lock(
    app: &App,
    caller: &Caller,
    limited: Limited,
    headers: &HeaderMap,
    Placing { command, confirms }: Placing,
) -> Result<Response, ApiError> {
    price_codes::check_order(app, caller, limited, &command).await?;
    let wanted = shared_room::Wanted::of(&command);
    let done = match address_quota::propose(app, caller, limited, headers, command).await? {
        Ok(done) => done,
        Err(refused) => return Err(shared_room::explained(app, wanted, refused).await),
    };
    let (id, mut seen) = result_of(app, &done).await?;
    let is_free =
        seen.value.as_ref().is_some_and(|order| order.status == OrderStatus::Created && order.total_minor() == 0);
    // If this fails, as for a guest without an email address or for a required question, the order stays locked and
    // `POST /api/payments` completes it.
    if is_free
        && confirms
        && let Ok(Ok(confirmed)) = app.propose(caller.actor(), None, Command::ConfirmOrder { order: id }).await
    {
        (_, seen) = result_of(app, &confirmed).await?;
    }
    let response = marked(respond(app, StatusCode::CREATED, id, seen, None).await?, done.replayed);
    Ok(located(response, &format!("/api/orders/{id}")))
}

/// `DELETE /api/orders/:orderId`: cancels the order and releases its tickets. Also returns 204 if the order is already
/// cancelled or expired. The show's staff release a hold or a bank transfer in this way, which then
/// cannot be confirmed.
#[utoipa::path(
    delete, path = "/api/orders/{id}", tag = "orders", security(("session" = [])),
    params(IdempotencyParam, IfMatchParam),
    responses(
        (status = 204, description = "The order is cancelled"),
        (status = 409, description = "A payment is in flight, or the order is complete", body = Problem),
        (status = 412, description = "The version in If-Match is stale", body = Problem),
    )
)]
pub async fn cancel(
    State(app): State<App>,
    overdraft: Overdraft,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (order, version) = (path_id(&id, "orderId")?, if_match(&headers)?);
    let command = if left_to_staff(&app, &caller, order).await?.is_some() {
        caller.check_scope(Need::Sell)?;
        Command::ReleaseHold { order, version, tagged: Default::default() }
    } else {
        overdraft.check()?;
        caller.check_scope(Need::Buy)?;
        Command::CancelOrder { order, version }
    };
    let (decided_at, replayed) = match idempotency::once(&app, &caller, &headers, command).await? {
        Ok(done) => (done.decided_at, done.replayed),
        Err(rejected) => match rejected.refusal {
            Refusal::OrderCancelled { .. } | Refusal::OrderExpired { .. } => (rejected.decided_at, rejected.replayed),
            _ => return Err(rejected.into()),
        },
    };
    Ok(marked(no_content(decided_at), replayed))
}

/// Returns an order if the caller can change it only as a member of staff: a hold, or another buyer's bank transfer.
pub async fn left_to_staff(app: &App, caller: &Caller, id: OrderId) -> Result<Option<Order>, ApiError> {
    let is_own = |order: &Order| order.user == caller.signed_in.user;
    let mut seen = app.read(Consistency::Stale, |state| query::order(state, id)).await?;
    // Only a node that lacks the order, or may lack its bank transfer, contacts the leader.
    let may_be_behind = |order: &Order| !is_own(order) && !order.waits_for_staff() && !order.shows.is_empty();
    if seen.value.as_ref().map_or(seen.index < id.0.log_index(), may_be_behind) {
        seen = app.read(Consistency::Linearizable, |state| query::order(state, id)).await?;
    }
    Ok(seen.value.filter(|order| if order.bank_transfer().is_some() { !is_own(order) } else { order.is_hold() }))
}

/// Returns the entity tag of an order. It covers the seats and the policy, which can change without a new order
/// version. The tag is weak, because the response contains a countdown.
fn tag(order: &Order, details: &OrderDetails, extensions_max: u32) -> Tag {
    Tag::of(order.version).with(&[order.deadline_ms, details.digest(), extensions_max.into()]).weak()
}

/// Responds with an order. For a read, `read` has the request's headers, so that `If-None-Match` can yield 304.
pub async fn respond(
    app: &App,
    status: StatusCode,
    id: OrderId,
    seen: Reading<Option<Order>>,
    read: Option<&HeaderMap>,
) -> Result<Response, ApiError> {
    let order = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    let details = OrderDetails::of(app, &[(id, &order)]).await;
    let tag = tag(&order, &details, seen.extensions_max);
    if let Some(response) = read.and_then(|headers| tag.not_modified(headers, seen.index)) {
        return Ok(response);
    }
    let view = order_view(id, &order, seen.time, seen.extensions_max, &details);
    let mut response = json(status, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}

/// Responds with a page of orders.
pub async fn respond_page(app: &App, listing: &Paging, seen: &Reading<Page<(OrderId, Order)>>) -> Response {
    let orders: Vec<(OrderId, &Order)> = seen.value.rows.iter().map(|(id, order)| (*id, order)).collect();
    let details = OrderDetails::of(app, &orders).await;
    listing.respond(seen, |(id, order)| order_view(*id, order, seen.time, seen.extensions_max, &details))
}

/// Responds with the order that a command has created or changed, in its current state.
pub async fn respond_to_command(app: &App, status: StatusCode, done: &Done) -> Result<Response, ApiError> {
    let (id, seen) = result_of(app, done).await?;
    Ok(marked(respond(app, status, id, seen, None).await?, done.replayed))
}

async fn result_of(app: &App, done: &Done) -> Result<(OrderId, Reading<Option<Order>>), ApiError> {
    let Reply::Order { order: id, .. } = done.reply else {
        unreachable!("a command on an order replies with the order")
    };
    let take = |subject| match subject {
        Subject::Order(order) => Some(order),
        _ => None,
    };
    Ok((id, app.result_of(done, take, |state| query::order(state, id)).await?))
}

/// Returns the order, if there is one and it is the caller's.
pub fn owned(order: Option<Order>, caller: &Caller, log_index: u64) -> Result<Order, ApiError> {
    let order = order.ok_or_else(|| ApiError::not_found("order_not_found").log_index(log_index))?;
    if order.user != caller.signed_in.user {
        return Err(ApiError::not_owner().log_index(log_index));
    }
    Ok(order)
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ListQuery {
    /// `true`: only those of the page's orders that have a lock.
    locked: Option<bool>,
}

/// `GET /api/orders`: returns the caller's orders of every status. With `limit` or `cursor` the response is one page,
/// newest first. Without both it has up to 1,000 orders, in the order of creation.
#[utoipa::path(
    get, path = "/api/orders", tag = "orders", security(("session" = [])), params(ListQuery, PageQuery),
    responses((status = 200, description = "The orders", body = Vec<OrderView>))
)]
pub async fn list(
    State(app): State<App>,
    caller: Caller,
    QueryOf(filter): QueryOf<ListQuery>,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    let find = |state: &Ledger, after: Option<&query::Cursor>, limit| {
        query::of_session(
            state,
            caller.signed_in,
            (after, limit),
            |(id, _)| *id,
            |user, after| query::orders_of_user(state, user, after, limit),
            |user, id| Ok(query::order(state, id)?.filter(|order| order.user == user).map(|order| (id, order))),
        )
    };
    let mut seen = listing.read_whole(&app, find).await?;
    if filter.locked == Some(true) {
        seen.value.rows.retain(|(_, order)| order.status.holds_tickets());
    }
    Ok(respond_page(&app, &listing, &seen).await)
}
