//! The orders of a season: online, at the counter and as renewals, and their cards.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Command, SeasonIssue, SeasonOrder};
use holdfast_ledger::entities::Permission;
use holdfast_ledger::id::{OrderId, SeasonId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_model::choices;
use holdfast_model::orders::OrderView;
use holdfast_model::seasons::RenewalView;
use holdfast_raft::node::Consistency;
use http::StatusCode;

use super::access::{check_code, permitted};
use super::body::{SeatBody, season_order};
use super::in_orders::{read_overrides, read_renewals};
use super::submission::Submission;
use crate::app::{App, Ledger};
use crate::extract::declared::Need;
use crate::extract::holder::Holder;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PathText, ReadQuery, address_quota, idempotency};
use crate::routes::box_office::buyer_name::read_name;
use crate::routes::box_office::issue::read_method;
use crate::routes::box_office::view::{Reader, respond_to_command};
use crate::routes::orders::{OrderOptions, Placing, lock};
use crate::routes::users::new_email;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, located, marked, no_content};
use crate::wire::shapes::{Amount, EntityId, IdempotencyParam};

request! {
    #[schema(as = NewSeasonOrder)]
    #[serde(rename_all = "camelCase")]
    pub struct OrderBody<'a> {
        /// The new season. Required for a renewal, and otherwise named by the path.
        season_id: Option<EntityId>,
        /// At most the season's `seatsMax`.
        seats: Required<Vec<SeatBody>>,
        /// The total as the buyer saw it. Another one is rejected.
        total: Option<Amount>,
        /// The code of a price.
        code: Option<String>,
        /// `true`: the order replaces the caller's unpaid orders of this season, which stay if it is rejected.
        replace: Option<bool>,
        /// `false`: a free order stays locked until `POST /api/payments` completes it.
        confirm: Option<bool>,
    }
}

request! {
    #[schema(as = NewSeasonIssue)]
    #[serde(rename_all = "camelCase")]
    pub struct IssueBody<'a> {
        /// They may be kept back.
        seats: Required<Vec<SeatBody>>,
        method: Required<choices::IssueMethod>,
        /// The total as the member of staff saw it. Another one is rejected.
        total: Option<Amount>,
        /// The buyer's name, of up to 100 characters.
        name: Option<String>,
        /// The address to which the cards are sent.
        email: Option<String>,
        /// The earlier order whose seats it renews.
        renews: Option<EntityId>,
        /// The `ticketIds` of the error `seat_renewable`, to take these seats from their holders.
        override_renewals: Option<Vec<EntityId>>,
    }
}

request! {
    #[schema(as = NewSeasonCard)]
    pub struct CardBody<'a> {
        /// The number of the seat in the order.
        #[schema(minimum = 1, maximum = 100)]
        seat: Required<u32>,
    }
}

async fn place(
    caller: &Caller,
    Submission { app, limited, headers, .. }: &Submission,
    (sent, order): (OrderBody<'_>, Box<SeasonOrder>),
    mut errors: FieldErrors,
) -> Result<Response, ApiError> {
    let options = OrderOptions::read([sent.code, sent.replace, sent.confirm], &mut errors);
    let OrderOptions { code, replaces, confirms } = errors.settle(Some(options))?;
    check_code(app, (Some(caller), *limited), order.season, code.as_deref()).await?;
    let code = code.as_deref().map(Into::into);
    let command = Command::PlaceSeasonOrder { order, code, replaces, tagged: Default::default() };
    lock(app, caller, *limited, headers, Placing { command, confirms }).await
}

/// `POST /api/seasons/:id/orders`: locks the same seats on all coming dates, or nothing. The order is paid like any other,
/// but not by bank transfer.
#[utoipa::path(
    post, path = "/api/seasons/{id}/orders", tag = "seasons", security(("session" = [])), params(IdempotencyParam),
    request_body = OrderBody,
    responses((
        status = 201, description = "The seats are locked", body = OrderView,
        headers(("Location" = String, description = "The order")),
    ))
)]
pub async fn order_season(caller: Caller, request: Submission) -> Result<Response, ApiError> {
    let season = path_id(&request.id, "id")?;
    let (sent, mut errors) = (request.body.parse_known::<OrderBody>()?, FieldErrors::default());
    let is_same = |raw| (fields::id::<SeasonId>(raw) == Some(season)).then_some(());
    errors.optional(sent.season_id, is_same, "seasonId", "Must be the season of the path");
    let order = season_order(season, [sent.seats, sent.total], None, &mut errors);
    place(&caller, &request, (sent, order), errors).await
}

/// `POST /api/orders/:id/renewals`: locks seats of one of the caller's orders in a season that renews it.
#[utoipa::path(
    post, path = "/api/orders/{id}/renewals", tag = "seasons", security(("session" = [])), params(IdempotencyParam),
    request_body = OrderBody,
    responses((
        status = 201, description = "The seats are locked", body = OrderView,
        headers(("Location" = String, description = "The new order")),
    ))
)]
pub async fn renew(Holder(caller): Holder, request: Submission) -> Result<Response, ApiError> {
    let id = path_id(&request.id, "orderId")?;
    let (sent, mut errors) = (request.body.parse_known::<OrderBody>()?, FieldErrors::default());
    let season = errors.require(fields::id(sent.season_id), "seasonId", "Must be the id of a season");
    let order = season_order(season.unwrap_or_default(), [sent.seats, sent.total], Some(id), &mut errors);
    place(&caller, &request, (sent, order), errors).await
}

/// `GET /api/orders/:id/renewals`: returns the seasons in which an order can be renewed now. For its payer, and for staff
/// who may find orders.
#[utoipa::path(
    get, path = "/api/orders/{id}/renewals", tag = "seasons", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The seasons, each with the order's seats", body = Vec<RenewalView>))
)]
pub async fn renewals(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let find = |state: &Ledger| {
        let Some(order) = query::order(state, id)? else { return Ok(Err(ApiError::not_found("order_not_found"))) };
        // Only orders of one organiser are renewed.
        let show = order.shows.first().map_or(Ok(None), |show| query::show(state, *show))?;
        let may_find = |organiser| query::may(state, caller.principal(), organiser, Permission::FindOrders);
        let is_staff = show.and_then(|show| show.organiser).map_or(Ok(false), may_find)?;
        let is_payer = (order.user == caller.signed_in.user).ok_or_else(ApiError::not_owner);
        match caller.check_scope(Need::Read).and(is_payer) {
            Err(error) if !is_staff => Ok(Err(error)),
            _ => read_renewals(state, (id, &order), app.time_of(state).now_ms).map(Ok),
        }
    };
    let seen = app.read(freshness, find).await?;
    Ok(json(StatusCode::OK, &seen.value.map_err(|error| error.log_index(seen.index))?, seen.index))
}

/// `POST /api/seasons/:id/issue`: issues a season ticket without the payment provider. It ignores waiting rooms, codes and
/// the limit for each buyer. Its money counts in the till of its first date. For staff who may issue tickets.
#[utoipa::path(
    post, path = "/api/seasons/{id}/issue", tag = "seasons", security(("session" = [])), params(IdempotencyParam),
    request_body = IssueBody,
    responses((
        status = 201, description = "The order, with the lines of its first date", body = OrderView,
        headers(("Location" = String, description = "The order, among those of that date")),
    ))
)]
pub async fn issue_season(caller: Caller, request: Submission) -> Result<Response, ApiError> {
    let Submission { app, limited, id, headers, body } = request;
    let (id, sent, mut errors) = (path_id(&id, "id")?, body.parse_known::<IssueBody>()?, FieldErrors::default());
    let renews = errors.optional(sent.renews, fields::id, "renews", "Must be the id of an order");
    let order = season_order(id, [sent.seats, sent.total], renews, &mut errors);
    let name = sent.name.and_then(|_| read_name(sent.name, &mut errors)).unwrap_or_default();
    let email = sent.email.and_then(|_| new_email(sent.email, &mut errors));
    let despite_renewal = read_overrides(sent.override_renewals, &mut errors).unwrap_or_default();
    let method = read_method(sent.method, &mut errors);
    let issue = Box::new(SeasonIssue { method: errors.settle(method)?, name, email, despite_renewal });
    let dates = permitted(&app, &caller, id, Permission::Issue).await?;
    let show = dates.season.dates[dates.coming.first().copied().unwrap_or(0)];
    if issue.email.is_some() {
        let limited = address_quota::of_box_office(&app, &caller, limited, show).await?;
        address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    }
    let command = Command::IssueSeason { order, issue, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Order { order, .. } = done.reply else { unreachable!("issuing replies with its order") };
    let response = respond_to_command(&app, StatusCode::CREATED, (Reader::new(show, &caller), order), &done).await?;
    Ok(located(response, &format!("/api/shows/{show}/orders/{order}")))
}

/// `POST /api/orders/:id/cards`: gives a seat of a season ticket a new card, and emails the order again. The earlier card
/// no longer opens a gate. For its payer, and for staff who may find orders.
#[utoipa::path(
    post, path = "/api/orders/{id}/cards", tag = "seasons", security(("session" = [])), params(IdempotencyParam),
    request_body = CardBody,
    responses((status = 204, description = "The seat has a new card"))
)]
pub async fn replace_card(Holder(caller): Holder, request: Submission) -> Result<Response, ApiError> {
    let Submission { app, mut limited, id, headers, body } = request;
    let (id, sent, mut errors) = (path_id(&id, "orderId")?, body.parse_known::<CardBody>()?, FieldErrors::default());
    let seat = errors.number(sent.seat, "seat", 1..=ORDER_TICKETS_MAX as u32);
    let seat = errors.settle(seat)? - 1;
    let order = app.read(Consistency::Linearizable, |state| query::order(state, id)).await?.value;
    let is_payer = order.as_ref().is_some_and(|order| order.user == caller.signed_in.user);
    caller.check_scope(if is_payer { Need::Buy } else { Need::Sell })?;
    if let Some(show) = order.and_then(|order| order.shows.first().copied()) {
        limited = address_quota::of_box_office(&app, &caller, limited, show).await?;
    }
    address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    let command = Command::ReplaceCard { order: id, seat, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.decided_at), done.replayed))
}
