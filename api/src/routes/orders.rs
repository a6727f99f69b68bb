//! Orders: locking tickets, reading orders, extending and cancelling them.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_events::wire::{Price, convert, types};
use holdfast_intake::price;
use holdfast_ledger::command::{Command, Seen, Wanted};
use holdfast_ledger::entities::{Order, OrderStatus};
use holdfast_ledger::id::{OrderId, PaymentId, TicketId, UserId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query::{self, Page};
use holdfast_raft::shown::Subject;
use http::{HeaderMap, StatusCode, header};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::{App, Done, Reading};
use crate::extract::body::JsonBody;
use crate::extract::idempotency;
use crate::extract::paging::Listing;
use crate::extract::precondition::if_match;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, PathText, ReadQuery};
use crate::routes::admission;
use crate::routes::beside::{Beside, RefundRequestView};
use crate::routes::tickets::SeatView;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, Complaints, Members, Raw, path_id};
use crate::wire::headers::{Tag, json, located, marked, no_content};
use crate::wire::shapes::{
    Amount, CurrencyCode, EntityId, IdempotencyParam, IfMatchParam, IfNoneMatchParam, Problem, Time,
};
use crate::wire::statuses;

/// The original's words.
const BAD_TICKET_ID: &str = "TicketId must be provided";

/// One ticket of an order on the wire, as it was locked. Its seat and event are shown as they are now, because a seller
/// can correct them.
#[derive(Clone, Serialize, ToSchema)]
#[schema(as = OrderLine)]
struct LineView<'a> {
    #[schema(value_type = EntityId)]
    id: TicketId,
    title: &'a str,
    #[schema(value_type = Amount)]
    price: Price,
    version: u64,
    #[serde(flatten)]
    seat: SeatView<'a>,
    /// When its holder was let in.
    #[serde(rename = "admittedAt", skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    admitted_at: Option<Rfc3339>,
    /// The gate at which they were let in, if it has a name.
    #[serde(skip_serializing_if = "Option::is_none")]
    gate: Option<&'a str>,
}

/// An order on the wire.
#[derive(Serialize, ToSchema)]
#[schema(as = Order)]
#[serde(rename_all = "camelCase")]
pub struct OrderView<'a> {
    #[schema(value_type = EntityId)]
    id: OrderId,
    #[schema(value_type = statuses::OrderStatus)]
    status: types::OrderStatus,
    #[schema(value_type = EntityId)]
    user_id: UserId,
    #[schema(value_type = Time)]
    expires_at: Rfc3339,
    version: u64,
    /// The first of the tickets, for clients that know orders of one ticket only.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticket: Option<LineView<'a>>,
    tickets: Vec<LineView<'a>>,
    #[schema(value_type = Amount)]
    total: Price,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    /// The amount refunded so far. In a complete order it is a part of the total.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    refunded: Option<Price>,
    /// Present and true if the buyer's bank has returned the money after a dispute. The tickets are not valid.
    #[serde(skip_serializing_if = "Option::is_none")]
    charged_back: Option<bool>,
    /// The buyer's request for the money, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    refund_request: Option<RefundRequestView<'a>>,
    /// By ledger time; 0 once the lock is over.
    expires_in_seconds: u64,
    /// How often the buyer can still extend the lock.
    extensions_left: u32,
    #[schema(value_type = Time)]
    server_time: Rfc3339,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<statuses::CancelReason>)]
    reason: Option<types::CancelReason>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    payment_id: Option<PaymentId>,
    #[schema(value_type = Time)]
    created_at: Rfc3339,
}

impl<'a> OrderView<'a> {
    pub fn new(id: OrderId, order: &'a Order, now_ms: u64, extensions_max: u32) -> OrderView<'a> {
        let line = |line: &'a holdfast_ledger::entities::OrderLine| LineView {
            id: line.ticket,
            title: &line.title,
            price: Price::new(line.price_minor, order.currency),
            version: line.ticket_version,
            seat: SeatView::default(),
            admitted_at: None,
            gate: None,
        };
        let tickets: Vec<_> = order.lines.iter().map(line).collect();
        let left_ms = if order.status.holds_tickets() { order.deadline_ms.saturating_sub(now_ms) } else { 0 };
        OrderView {
            id,
            status: convert::order_status(order.status),
            user_id: order.user,
            expires_at: rfc3339(order.deadline_ms),
            version: order.version,
            ticket: tickets.first().cloned(),
            tickets,
            total: Price::new(order.total_minor(), order.currency),
            currency: order.currency,
            refunded: (order.refunded_minor > 0).then(|| Price::new(order.refunded_minor, order.currency)),
            charged_back: None,
            refund_request: None,
            expires_in_seconds: left_ms.div_ceil(1_000),
            extensions_left: match order.status {
                OrderStatus::Created if left_ms > 0 => extensions_max.saturating_sub(order.extensions),
                _ => 0,
            },
            server_time: rfc3339(now_ms),
            reason: match order.status {
                OrderStatus::Cancelled(reason) => Some(convert::cancel_reason(reason)),
                _ => None,
            },
            payment_id: order.payments.last().copied(),
            created_at: rfc3339(order.created_ms),
        }
    }

    /// Adds the seat, the event and the admission of each ticket, the request for the money, and the bank's return of
    /// it.
    pub fn with(mut self, beside: &'a Beside) -> OrderView<'a> {
        for line in self.tickets.iter_mut().chain(&mut self.ticket) {
            line.seat = beside.seat(line.id);
            let admission = beside.admission(self.id, line.id);
            line.admitted_at = admission.map(|admission| rfc3339(admission.admitted_ms));
            line.gate = admission.and_then(admission::gate);
        }
        self.refund_request = beside.refund_request(self.id);
        self.charged_back = beside.is_charged_back(self.id).then_some(true);
        self
    }
}

/// The wanted tickets: `ticketId` with the price or version that the buyer saw, or `tickets`, a list of the same.
#[derive(Deserialize, ToSchema)]
#[schema(as = NewOrder, example = json!({"ticketId": "000000000000000100000000", "max_price": 20}))]
struct PlaceBody<'a> {
    #[serde(borrow, rename = "ticketId")]
    #[schema(value_type = Option<EntityId>)]
    ticket_id: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<Amount>)]
    price: Raw<'a>,
    #[serde(borrow, alias = "maxPrice")]
    #[schema(value_type = Option<Amount>)]
    max_price: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<u64>)]
    version: Raw<'a>,
    #[serde(borrow, default)]
    #[schema(value_type = Option<Vec<PlaceLine>>)]
    tickets: Option<Vec<&'a RawValue>>,
}

impl Members for PlaceBody<'_> {
    const KNOWN: &'static [&'static str] = &["ticketId", "price", "max_price", "maxPrice", "version", "tickets"];
}

#[derive(Deserialize, ToSchema)]
#[schema(as = NewOrderLine)]
struct PlaceLine<'a> {
    #[serde(borrow, rename = "ticketId")]
    #[schema(value_type = EntityId)]
    ticket_id: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<Amount>)]
    price: Raw<'a>,
    #[serde(borrow, alias = "maxPrice")]
    #[schema(value_type = Option<Amount>)]
    max_price: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<u64>)]
    version: Raw<'a>,
}

impl Members for PlaceLine<'_> {
    const KNOWN: &'static [&'static str] = &["ticketId", "price", "max_price", "maxPrice", "version"];
}

impl PlaceLine<'_> {
    /// Reads one of several tickets.
    fn read(line: &RawValue) -> Result<PlaceLine<'_>, ApiError> {
        let unknown = fields::unknown_members::<PlaceLine>(line.get().as_bytes());
        if !unknown.is_empty() {
            return Err(unknown.into_error());
        }
        let malformed = |_| ApiError::bad_field("tickets", "invalid", "Each ticket must be an object with a ticketId");
        serde_json::from_str(line.get()).map_err(malformed)
    }

    fn wanted(&self, complaints: &mut Complaints) -> Option<Wanted> {
        let ticket = complaints.require(fields::id(self.ticket_id), "ticketId", BAD_TICKET_ID);
        let seen = self.seen(complaints);
        Some(Wanted { ticket: ticket?, seen: seen? })
    }

    fn seen(&self, complaints: &mut Complaints) -> Option<Seen> {
        match (self.price, self.max_price, self.version) {
            (None, None, None) => Some(Seen::Nothing),
            (Some(_), None, None) => seen_price(self.price, "price", complaints).map(Seen::Price),
            (None, Some(_), None) => seen_price(self.max_price, "max_price", complaints).map(Seen::PriceMax),
            (None, None, Some(_)) => {
                let version = fields::unsigned(self.version);
                complaints.require(version, "version", "Must be a ticket's version").map(Seen::Version)
            }
            _ => {
                complaints.add("price", "ambiguous", "Give one of price, max_price and version");
                None
            }
        }
    }
}

/// Reads the price that a buyer saw: a number, or a text as people write prices, such as `45,50`.
fn seen_price(raw: Raw, field: &'static str, complaints: &mut Complaints) -> Option<Decimal> {
    if let Some(price) = fields::decimal(raw) {
        return Some(price);
    }
    match fields::text(raw).map(|text| price::amount(&text)) {
        Some(Ok(price)) => return Some(price),
        Some(Err(unread)) if unread.code != "invalid" => complaints.add(field, unread.code, unread.message),
        _ => complaints.add(field, "invalid", "Must be an amount such as 20.00"),
    }
    None
}

impl<'a> PlaceBody<'a> {
    fn wanted(self) -> Result<Vec<Wanted>, ApiError> {
        let mut complaints = Complaints::default();
        let PlaceBody { ticket_id, price, max_price, version, tickets } = self;
        let Some(lines) = tickets else {
            let line = PlaceLine { ticket_id, price, max_price, version };
            let wanted = line.wanted(&mut complaints);
            return complaints.settle(wanted.map(|wanted| vec![wanted]));
        };
        if ticket_id.is_some() || price.is_some() || max_price.is_some() || version.is_some() {
            complaints.add("tickets", "ambiguous", "Give either ticketId or tickets");
        }
        if !(1..=ORDER_TICKETS_MAX).contains(&lines.len()) {
            complaints.add("tickets", "invalid", format!("Give 1 to {ORDER_TICKETS_MAX} tickets"));
        }
        let lines = lines.into_iter().take(ORDER_TICKETS_MAX).map(PlaceLine::read).collect::<Result<Vec<_>, _>>()?;
        let wanted: Option<Vec<Wanted>> = lines.iter().map(|line| line.wanted(&mut complaints)).collect();
        complaints.settle(wanted)
    }
}

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(list, place)).routes(routes!(show, cancel)).routes(routes!(extend))
}

/// `POST /api/orders`: locks all wanted tickets, or none.
#[utoipa::path(
    post, path = "/api/orders", tag = "orders", security(("session" = [])), params(IdempotencyParam),
    request_body = PlaceBody,
    responses(
        (
            status = 201, description = "The tickets are locked", body = OrderView,
            headers(("Location" = String, description = "The order")),
        ),
        (status = 404, description = "There is no such ticket", body = Problem),
        (status = 409, description = "The price has changed, or another rule of the sale", body = Problem),
        (status = 410, description = "Taken off sale", body = Problem),
    )
)]
pub async fn place(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let command = Command::PlaceOrder { tickets: body.parse_known::<PlaceBody>()?.wanted()? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Order { order, .. } = done.reply else { unreachable!("a new order is answered with its id") };
    Ok(located(answer(&app, StatusCode::CREATED, &done).await?, &format!("/api/orders/{order}")))
}

/// `POST /api/orders/:orderId/extend`: extends a live lock, as often as the policy allows.
#[utoipa::path(
    post, path = "/api/orders/{id}/extend", tag = "orders", security(("session" = [])), params(IdempotencyParam),
    responses(
        (status = 200, description = "Done", body = OrderView),
        (status = 409, description = "Conflict", body = Problem),
    )
)]
pub async fn extend(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::ExtendLock { order: path_id(&id, "orderId")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    answer(&app, StatusCode::OK, &done).await
}

/// `DELETE /api/orders/:orderId`: cancels the order and releases its tickets. A cancelled order is answered with 204 as
/// well.
#[utoipa::path(
    delete, path = "/api/orders/{id}", tag = "orders", security(("session" = [])),
    params(IdempotencyParam, IfMatchParam),
    responses(
        (status = 204, description = "The lock is given up"),
        (status = 409, description = "The bank is being asked, or the order is complete", body = Problem),
        (status = 412, description = "Changed meanwhile", body = Problem),
    )
)]
pub async fn cancel(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::CancelOrder { order: path_id(&id, "orderId")?, version: if_match(&headers)? };
    let (decided_at, replayed) = match idempotency::once(&app, &caller, &headers, command).await? {
        Ok(done) => (done.decided_at, done.replayed),
        Err(refused) => match refused.refusal {
            Refusal::OrderCancelled { .. } | Refusal::OrderExpired { .. } => (refused.decided_at, refused.replayed),
            _ => return Err(refused.into()),
        },
    };
    Ok(marked(no_content(decided_at), replayed))
}

/// Returns the entity tag of an order with its seats. Neither a corrected seat nor another policy gives the order a new
/// version. The tag is weak, because the answer counts seconds down.
fn tag(order: &Order, beside: &Beside, extensions_max: u32) -> Tag {
    Tag::of(order.version).with(&[order.deadline_ms, beside.digest(), extensions_max.into()]).weak()
}

/// Answers with an order. `read`: the headers of a request that only reads, and may know this answer.
pub async fn respond(
    app: &App,
    status: StatusCode,
    id: OrderId,
    seen: Reading<Option<Order>>,
    read: Option<&HeaderMap>,
) -> Result<Response, ApiError> {
    let order = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    let beside = Beside::of(app, &[(id, &order)]).await;
    let tag = tag(&order, &beside, seen.extensions_max);
    if let Some(response) = read.and_then(|headers| tag.not_modified(headers, seen.index)) {
        return Ok(response);
    }
    let view = OrderView::new(id, &order, seen.now_ms, seen.extensions_max).with(&beside);
    let mut response = json(status, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}

/// Answers with a page of orders.
pub async fn respond_page(app: &App, listing: &Listing, seen: &Reading<Page<(OrderId, Order)>>) -> Response {
    let orders: Vec<(OrderId, &Order)> = seen.value.rows.iter().map(|(id, order)| (*id, order)).collect();
    let beside = Beside::of(app, &orders).await;
    listing.answer(seen, |(id, order)| OrderView::new(*id, order, seen.now_ms, seen.extensions_max).with(&beside))
}

/// Answers with the order that a command has created or changed, in its present state.
async fn answer(app: &App, status: StatusCode, done: &Done) -> Result<Response, ApiError> {
    let Reply::Order { order: id, .. } = done.reply else { unreachable!("a change of an order is answered with it") };
    let take = |subject| match subject {
        Subject::Order(order) => Some(order),
        _ => None,
    };
    let seen = app.result_of(done, take, |state| query::order(state, id)).await?;
    Ok(marked(respond(app, status, id, seen, None).await?, done.replayed))
}

/// `GET /api/orders/:orderId`: one of the caller's orders.
#[utoipa::path(
    get, path = "/api/orders/{id}", tag = "orders", security(("session" = [])), params(ReadQuery, IfNoneMatchParam),
    responses((status = 200, description = "Done", body = OrderView), (status = 304, description = "Not changed"))
)]
pub async fn show(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "orderId")?;
    let seen = app.read(freshness, |state| query::order(state, id)).await?;
    let order = owned(seen.value, &caller, seen.index)?;
    respond(&app, StatusCode::OK, id, Reading { value: Some(order), ..seen }, Some(&headers)).await
}

/// Returns the order, if there is one and it is the caller's.
pub fn owned(order: Option<Order>, caller: &Caller, log_index: u64) -> Result<Order, ApiError> {
    let order = order.ok_or_else(|| ApiError::not_found("order_not_found").log_index(log_index))?;
    if order.user != caller.signed_in.user {
        return Err(ApiError::not_owner().log_index(log_index));
    }
    Ok(order)
}

/// `GET /api/orders`: the caller's orders of every status. With `limit` or `cursor` the answer is one page, newest
/// first. Without both it has up to 1,000 orders, in the order of creation.
#[utoipa::path(
    get, path = "/api/orders", tag = "orders", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "Done", body = Vec<OrderView>))
)]
pub async fn list(State(app): State<App>, caller: Caller, listing: Listing) -> Result<Response, ApiError> {
    let user = caller.signed_in.user;
    let seen = listing.read_whole(&app, |state, after, limit| query::orders_of_user(state, user, after, limit)).await?;
    Ok(respond_page(&app, &listing, &seen).await)
}
