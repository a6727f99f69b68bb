//! All users' locks and orders: searching, releasing and refunding them.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::convert;
use holdfast_events::wire::types::OrderStatus;
use holdfast_intake::email;
use holdfast_ledger::command::{Command, MoneyAction};
use holdfast_ledger::entities::Order;
use holdfast_ledger::id::{Id, OrderId, UserId};
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::orders::OrderView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use serde::de::{IntoDeserializer, value};
use utoipa::IntoParams;

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::{LongListing, PAGES_MAX, Paging};
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{PageQuery, PathText, PathTexts, QueryOf, idempotency};
use crate::routes::order_details::OrderDetails;
use crate::routes::order_email::withheld_emails;
use crate::routes::orders::view::order_view;
use crate::routes::orders::{respond, respond_page};
use crate::routes::refund_part::RefundBody;
use crate::routes::refund_requests::ReasonBody;
use crate::routes::users::account_at;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{Tag, json, marked};
use crate::wire::shapes::{IdempotencyParam, IfNoneMatchParam, Problem};

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct OrdersQuery {
    /// The id of an order, of a ticket or of a user, or a complete email address.
    q: Option<String>,
    /// `created`, `awaiting:payment`, `complete`, `cancelled` or `refunded`.
    #[param(value_type = Option<holdfast_model::statuses::OrderStatus>, inline)]
    status: Option<String>,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PartQuery {
    /// A substring of the buyer's email address, case-insensitive, instead of `q`. The orders are then grouped by
    /// buyer.
    part: Option<String>,
    /// Words, instead of `q` and `part`. Each must begin a word of a name in the order, of its external id, of a loose
    /// ticket's title or event, or of a show for which it is sold or locked, or be at least 3 characters of the buyer's email
    /// address. They may also be a seat, such as `C12` or `Stalls C 12`.
    words: Option<String>,
}

/// The filter of a search.
#[derive(Clone, Copy)]
struct Wanted {
    status: Option<OrderStatus>,
    /// The id of an order, a ticket or a user. Ids do not show their kind.
    id: Option<Id>,
}

impl Wanted {
    fn has(&self, order: &Order) -> bool {
        let concerns = |id: Id| order.user.0 == id || order.lines.iter().any(|line| line.ticket.0 == id);
        self.has_status(order) && self.id.is_none_or(concerns)
    }

    fn has_status(&self, order: &Order) -> bool {
        self.status.is_none_or(|status| status == convert::order_status(order.status))
    }
}

type Found = Page<(OrderId, Order)>;

impl OrdersQuery {
    fn status(&self) -> Result<Option<OrderStatus>, ApiError> {
        let Some(name) = self.status.as_deref().filter(|status| !status.is_empty()) else { return Ok(None) };
        let status = OrderStatus::deserialize(name.into_deserializer());
        let unknown = |error: value::Error| ApiError::bad_field("status", "invalid", error.to_string());
        status.map(Some).map_err(unknown)
    }

    /// Returns the search text, if there is one.
    fn q(&self) -> Option<&str> {
        self.q.as_deref().map(str::trim).filter(|q| !q.is_empty())
    }
}

/// `GET /api/operator/locks`: returns the live locks, sorted by their deadline.
#[utoipa::path(
    get, path = "/api/operator/locks", tag = "operators", security(("session" = ["operator-read"])),
    params(OrdersQuery, PageQuery),
    responses((status = 200, description = "A page of the orders that hold them", body = Vec<OrderView>))
)]
pub async fn locks(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(query): QueryOf<OrdersQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    list(&app, &listing, &query, |state, wanted, after, limit| {
        let mut page = query::locks_live(state, after, limit)?;
        let is_named = |id: &OrderId| wanted.id == Some(id.0);
        page.rows.retain(|(id, order)| wanted.has(order) || is_named(id) && wanted.has_status(order));
        Ok(page)
    })
    .await
}

/// `GET /api/operator/orders`: returns all users' orders, newest first. A page may have fewer rows than `limit` and
/// still a next page, because each page reads a bounded number of orders.
#[utoipa::path(
    get, path = "/api/operator/orders", tag = "operators", security(("session" = ["operator-read"])),
    params(OrdersQuery, PartQuery, PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<OrderView>))
)]
pub async fn search(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(query): QueryOf<OrdersQuery>,
    QueryOf(PartQuery { part, words }): QueryOf<PartQuery>,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    if let Some(part) = part.as_deref().map(str::trim).filter(|part| !part.is_empty()) {
        return with_part(&app, &listing, part, Wanted { status: query.status()?, id: None }).await;
    }
    if let Some(words) = words.as_deref().map(str::trim).filter(|words| !words.is_empty()) {
        return with_words(&app, &listing, words, Wanted { status: query.status()?, id: None }).await;
    }
    list(&app, &listing, &query, |state, wanted, after, limit| {
        let Some(id) = wanted.id else { return query::orders(state, |order| wanted.has(order), after, limit) };
        if let Some(order) = query::order(state, OrderId(id))? {
            let found = wanted.has_status(&order).then_some((OrderId(id), order));
            return Ok(Page { rows: found.into_iter().collect(), next: None });
        }
        if query::user(state, UserId(id))?.is_none() {
            return query::orders(state, |order| wanted.has(order), after, limit);
        }
        let mut page = query::orders_of_user(state, UserId(id), after, limit)?;
        page.rows.retain(|(_, order)| wanted.has(order));
        Ok(page)
    })
    .await
}

/// Responds with the orders of the accounts and guests whose email address contains `part`.
async fn with_part(app: &App, listing: &Paging, part: &str, wanted: Wanted) -> Result<Response, ApiError> {
    let part = holdfast_intake::text::nfc(part);
    let search = query::EmailPart { part: &part, shown: email::shown };
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let mut page = query::orders_by_email_part(state, search, after, limit)?;
        page.rows.retain(|(_, order)| wanted.has(order));
        Ok(page)
    };
    let seen = listing.search_long(app, find).await?;
    Ok(respond_page(app, listing, &seen).await)
}

/// Responds with the orders that have all `words`.
async fn with_words(app: &App, listing: &Paging, words: &str, wanted: Wanted) -> Result<Response, ApiError> {
    let mut search = query::ShopSearch::new(words);
    app.read_in_steps(PAGES_MAX, &mut |state: &Ledger| search.prepare(state)).await?;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let mut page = query::orders_by_words(state, &search, after, limit)?;
        page.rows.retain(|(_, order)| wanted.has(order));
        Ok(page)
    };
    let seen = listing.search_long(app, find).await?;
    Ok(respond_page(app, listing, &seen).await)
}

/// Responds with the page of orders that `find` returns.
async fn list(
    app: &App,
    listing: &Paging,
    query: &OrdersQuery,
    find: impl Fn(&Ledger, Wanted, Option<&Cursor>, usize) -> Result<Found, StoreError> + Send + Sync,
) -> Result<Response, ApiError> {
    let (status, q) = (query.status()?, query.q());
    let address = q.map(email::stored).unwrap_or_default();
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let id = match q {
            None => None,
            Some(q) => match q.parse().ok() {
                Some(id) => Some(id),
                None => match account_at(state, &address)? {
                    Some((user, ..)) => Some(user.0),
                    None => return Ok(Page { rows: Vec::new(), next: None }),
                },
            },
        };
        find(state, Wanted { status, id }, after, limit)
    };
    let seen = listing.search(app, find).await?;
    Ok(respond_page(app, listing, &seen).await)
}

/// `GET /api/operator/refund-requests`: returns the orders with an undecided refund request, oldest request first.
#[utoipa::path(
    get, path = "/api/operator/refund-requests", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<OrderView>))
)]
pub async fn refund_requests(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let seen = listing.read(&app, requested).await?;
    Ok(respond_page(&app, &listing, &seen).await)
}

/// Returns the orders with an undecided refund request.
fn requested(state: &Ledger, after: Option<&Cursor>, limit: usize) -> Result<Found, StoreError> {
    let requests = query::refund_requests_open(state, after, limit)?;
    let mut rows = Vec::with_capacity(requests.rows.len());
    for (id, _) in requests.rows {
        rows.extend(query::order(state, id)?.map(|order| (id, order)));
    }
    Ok(Page { rows, next: requests.next })
}

/// `GET /api/operator/orders/:orderId`: returns one order.
#[utoipa::path(
    get, path = "/api/operator/orders/{id}", tag = "operators", security(("session" = ["operator-read"])),
    params(IfNoneMatchParam),
    responses((status = 200, description = "The order", body = OrderView), (status = 304, description = "Not modified"))
)]
pub async fn show(
    State(app): State<App>,
    _: OperatorReader,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let read = |state: &Ledger| {
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let emails = (withheld_emails(state, id)?, query::is_email_rejected(state, id, &order)?);
        Ok(Some((OrderDetails::read(state, &[(id, &order)])?, emails, order)))
    };
    let seen = app.read(Consistency::Linearizable, read).await?;
    let (details, emails, order) =
        seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    let parts =
        [order.deadline_ms, details.digest(), seen.extensions_max.into(), emails.0.len() as u64, emails.1.into()];
    let tag = Tag::of(order.version).with(&parts).weak();
    if let Some(response) = tag.not_modified(&headers, seen.index) {
        return Ok(response);
    }
    let mut view = order_view(id, &order, seen.time, seen.extensions_max, &details);
    (view.withheld_emails, view.email_rejected) = emails;
    let mut response = json(StatusCode::OK, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}

/// `POST /api/operator/orders/:orderId/release`: ends a live lock. If an authorisation is pending, it is voided.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/release", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The order, cancelled", body = OrderView),
        (status = 409, description = "Its lock has already ended", body = Problem),
    )
)]
pub async fn release(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    act(&app, operator, &headers, order, Command::ReleaseLock { order }, StatusCode::OK).await
}

/// `POST /api/operator/orders/:orderId/refund`: refunds all or part of an order. The body has `ticketIds` or `amount`;
/// without a body, all that is left is refunded. Failed refunds of these tickets are retried.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/refund", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = Option<RefundBody>,
    responses(
        (status = 202, description = "The refund is owed; the order lists it", body = OrderView),
        (status = 409, description = "Nothing was charged, or less is left; no money moves", body = Problem),
    )
)]
pub async fn refund(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let (part, expected) = RefundBody::read(&body)?;
    let command = MoneyAction::RefundLines { order, part }.expecting(expected);
    act(&app, operator, &headers, order, command, StatusCode::ACCEPTED).await
}

/// `POST /api/operator/orders/:orderId/refunds/:refundId/retry`: retries a failed refund. A refund in any other state
/// is unchanged.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/refunds/{refundId}/retry", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam),
    responses((status = 202, description = "The refund is owed again", body = OrderView))
)]
pub async fn retry_refund(
    State(app): State<App>,
    operator: Operator,
    PathTexts(id, refund): PathTexts,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (order, refund) = (path_id(&id, "orderId")?, path_id(&refund, "refundId")?);
    act(&app, operator, &headers, order, Command::RetryRefund { order, refund }, StatusCode::ACCEPTED).await
}

/// `POST /api/operator/orders/:orderId/refuse-refund` `{reason}`: refuses the buyer's refund request. The buyer sees
/// the reason on the order. To grant the request, refund the order.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/refuse-refund", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam), request_body = ReasonBody,
    responses(
        (status = 200, description = "The order, with the decision", body = OrderView),
        (status = 409, description = "The order has no undecided refund request", body = Problem),
    )
)]
pub async fn refuse_refund(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let (reason, expected) = ReasonBody::read(&body)?;
    let command = MoneyAction::RefuseRefund { order, reason }.expecting(expected);
    act(&app, operator, &headers, order, command, StatusCode::OK).await
}

/// `POST /api/operator/orders/:orderId/resend`: emails the buyer the upcoming tickets of this order again. Requires
/// cluster version 12.
#[utoipa::path(
    post, path = "/api/operator/orders/{id}/resend", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses((status = 200, description = "The order. The email is queued", body = OrderView))
)]
pub async fn resend(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let order = path_id(&id, "orderId")?;
    let command = Command::ResendAnyOrder { order, tagged: Default::default() };
    act(&app, operator, &headers, order, command, StatusCode::OK).await
}

/// Proposes a change of an order, and responds with the changed order.
pub(super) async fn act(
    app: &App,
    Operator(caller): Operator,
    headers: &HeaderMap,
    order: OrderId,
    command: Command,
    status: StatusCode,
) -> Result<Response, ApiError> {
    let done = idempotency::once(app, &caller, headers, command).await??;
    let seen = app.read_own(done.index, |state| query::order(state, order)).await?;
    Ok(marked(respond(app, status, order, seen, None).await?, done.replayed))
}
