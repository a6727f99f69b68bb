//! Finding and reading the orders of a show.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::entities::{Order, OrderStatus, Permission, RefundReason, RefundStatus};
use holdfast_ledger::id::{OrderId, ShowId};
use holdfast_ledger::query::{self, Cursor, OrderSearch, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::choices;
use holdfast_model::held::HeldView;
use holdfast_model::orders::OrderView;
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::view::{Reader, ShowOrder, permitted, respond};
use crate::app::{App, Ledger};
use crate::extract::paging::{LongListing, PAGES_MAX};
use crate::extract::session::Caller;
use crate::extract::{PageQuery, PathText, PathTexts, QueryOf, ThreePathTexts};
use crate::routes::door::named_order;
use crate::routes::order_email::withheld_emails;
use crate::routes::signed_ticket::{HeldOrder, file_name, respond_with_file};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ShowOrdersQuery {
    /// An order's number, its `externalId`, which also finds holds, a seat such as `C12` or `Stalls C 12`, or words.
    /// Each word must begin a word of the buyer's name, or be at least 3 characters of their email address.
    q: Option<String>,
    /// Only the orders and holds with exactly this `externalId`, also holds that have ended.
    #[serde(rename = "externalId")]
    external_id: Option<String>,
    /// `due`: only the orders whose buyers the box office has to repay, the oldest first.
    #[param(value_type = Option<choices::RepaymentDue>, inline)]
    repayment: Option<String>,
    /// Only the orders with this problem.
    #[param(inline)]
    problem: Option<OrderProblem>,
}

/// `no_email`: the buyer has a valid or cancelled ticket, and no address, a rejected one, or emails that were withheld.
/// `refund_failed`: a refund has not reached the buyer.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum OrderProblem {
    NoEmail,
    RefundFailed,
}

impl OrderProblem {
    fn is_of(self, state: &Ledger, show: ShowId, (id, order): &(OrderId, Order)) -> Result<bool, StoreError> {
        let refunds = || query::refunds_of_order(state, *id, order);
        match self {
            OrderProblem::RefundFailed => {
                Ok(refunds()?.iter().any(|(_, it)| it.status == RefundStatus::Failed && it.concerns(show)))
            }
            OrderProblem::NoEmail => {
                let is_unreached = query::personal(state, order.user)?.is_none_or(|it| it.email.is_empty())
                    || query::is_email_rejected(state, *id, order)?
                    || !withheld_emails(state, *id)?.is_empty();
                Ok(is_unreached
                    && (order.status == OrderStatus::Complete
                        || refunds()?.iter().any(|(_, it)| it.reason == RefundReason::Cancellation)))
            }
        }
    }
}

/// `GET /api/shows/:id/orders`: returns the complete and refunded orders of a show, the newest first, each with its
/// buyer and only this show's tickets. Without `limit` and `cursor` a page has up to 1,000. For the show's staff.
#[utoipa::path(
    get, path = "/api/shows/{id}/orders", tag = "box office", security(("session" = [])),
    params(ShowOrdersQuery, PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<OrderView>))
)]
pub async fn show_orders(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    QueryOf(asked): QueryOf<ShowOrdersQuery>,
    LongListing(mut listing): LongListing,
) -> Result<Response, ApiError> {
    let (show, typed) = (path_id(&id, "id")?, asked.q.as_deref().unwrap_or_default().trim());
    let only_due = match asked.repayment.as_deref() {
        None => false,
        Some("due") if typed.is_empty() => true,
        Some(_) => return Err(ApiError::bad_field("repayment", "invalid", "repayment must be due, and without q")),
    };
    let external_id = asked.external_id.as_deref().map(str::trim);
    if external_id.is_some() && (only_due || !typed.is_empty()) {
        return Err(ApiError::bad_field("externalId", "ambiguous", "Give externalId without q and repayment"));
    }
    if asked.problem.is_some() && !typed.is_empty() {
        return Err(ApiError::bad_field("problem", "ambiguous", "Give problem without q"));
    }
    permitted(&app, &caller, show, Permission::FindOrders).await?;
    let (number, reader) = (named_order(typed), Reader::new(show, &caller));
    let named = listing.read_first(&app, |state| Named::read(state, reader, typed, number)).await?;
    let is_reference = match named.value {
        Named::Orders(rows) => {
            let page = Page { rows, next: None };
            return Ok(listing.respond_with_page(&page, named.index, |it| it.view(named.time, named.extensions_max)));
        }
        Named::Reference => true,
        Named::Nothing => false,
    };
    // An address is stored with its domain in Punycode.
    let words = holdfast_intake::email::read(typed).unwrap_or_else(|_| typed.to_string());
    let mut search = OrderSearch::new(show, &words);
    if !is_reference && !typed.is_empty() {
        app.read_in_steps(PAGES_MAX, &mut |state: &Ledger| search.prepare(state)).await?;
    }
    if matches!(asked.problem, Some(OrderProblem::RefundFailed)) {
        app.read_in_steps(1, &mut |state: &Ledger| search.among_failed_refunds(state, show).map(|()| true)).await?;
    }
    let find = |state: &Ledger, after: Option<&Cursor>, limit: usize| -> Result<Page<ShowOrder>, StoreError> {
        let Page { rows, next } = match external_id {
            Some(external_id) => query::orders_by_external_id(state, show, external_id, after, limit)?,
            None if is_reference => query::orders_by_reference(state, show, (typed, number), after, limit)?,
            None if only_due => query::repayments_due(state, show, after, limit)?,
            None => query::orders_of_show(state, &search, after, limit)?,
        };
        let mut found = Vec::new();
        for row in rows {
            if asked.problem.map_or(Ok(true), |problem| problem.is_of(state, show, &row))? {
                found.push(ShowOrder::read(state, reader, row)?);
            }
        }
        Ok(Page { rows: found, next })
    };
    let seen = listing.search_long(&app, find).await?;
    Ok(listing.respond(&seen, |order| order.view(seen.time, seen.extensions_max)))
}

/// What a search names exactly.
enum Named {
    /// The external id of some orders.
    Reference,
    /// An order by its number, or those of a seat.
    Orders(Vec<ShowOrder>),
    Nothing,
}

impl Named {
    fn read(state: &Ledger, reader: Reader, typed: &str, number: Option<OrderId>) -> Result<Named, StoreError> {
        if typed.is_empty() {
            return Ok(Named::Nothing);
        }
        if !query::orders_by_external_id(state, reader.show, typed, None, 1)?.rows.is_empty() {
            return Ok(Named::Reference);
        }
        if let Some(order) = number.map_or(Ok(None), |id| ShowOrder::find(state, reader, id))? {
            return Ok(Named::Orders(vec![order]));
        }
        let mut at_seat = Vec::new();
        for id in query::orders_at_seat(state, reader.show, typed)? {
            at_seat.extend(ShowOrder::find(state, reader, id)?);
        }
        Ok(if at_seat.is_empty() { Named::Nothing } else { Named::Orders(at_seat) })
    }
}

/// `GET /api/shows/:id/orders/:orderId`: returns one order, hold or bank transfer of a show, as the list has it. For the
/// show's staff.
#[utoipa::path(
    get, path = "/api/shows/{id}/orders/{orderId}", tag = "box office", security(("session" = [])),
    responses((status = 200, description = "The order", body = OrderView))
)]
pub async fn show_order(
    State(app): State<App>,
    caller: Caller,
    PathTexts(show, id): PathTexts,
) -> Result<Response, ApiError> {
    let (show, id) = (path_id(&show, "id")?, path_id(&id, "orderId")?);
    permitted(&app, &caller, show, Permission::FindOrders).await?;
    let reader = Reader::new(show, &caller);
    respond(StatusCode::OK, &app.read(Consistency::Stale, |state| ShowOrder::find(state, reader, id)).await?)
}

/// `GET /api/shows/:id/orders/:orderId/tickets`: returns the signed tickets of an issued order that its buyer still
/// holds, for printing. For staff who may issue.
#[utoipa::path(
    get, path = "/api/shows/{id}/orders/{orderId}/tickets", tag = "box office", security(("session" = [])),
    responses(
        (status = 200, description = "The tickets", body = Vec<HeldView>),
        (status = 409, description = "The order comes from the shop, so only its buyer gets the codes", body = Problem),
    )
)]
pub async fn issued_tickets(
    State(app): State<App>,
    caller: Caller,
    PathTexts(show, id): PathTexts,
) -> Result<Response, ApiError> {
    let (show, id) = (path_id(&show, "id")?, path_id(&id, "orderId")?);
    let (order, index) = issued_order(&app, &caller, show, id).await?;
    let mut views: Vec<HeldView> = order.views(&app, true).collect();
    // The usual links open only for the holder.
    for view in views.iter_mut().filter(|view| view.qr.is_some()) {
        let link = format!("/api/shows/{show}/orders/{id}/tickets/{}", view.ticket_id);
        (view.qr, view.file) = (Some(format!("{link}.svg")), Some(format!("{link}.jws")));
    }
    Ok(json(StatusCode::OK, &views, index))
}

/// `GET /api/shows/:id/orders/:orderId/tickets/:file`: returns one ticket of an issued order. `{ticket}.svg` is its QR
/// code, and `{ticket}.jws` a file to keep. For staff who may issue.
#[utoipa::path(
    get, path = "/api/shows/{id}/orders/{orderId}/tickets/{file}", tag = "box office", security(("session" = [])),
    responses(
        (status = 200, description = "The image or the file", content(
            (String = "image/svg+xml"),
            (String = "application/jose"),
        )),
        (status = 409, description = "The order comes from the shop, or the ticket is listed", body = Problem),
    )
)]
pub async fn issued_ticket_file(
    State(app): State<App>,
    caller: Caller,
    ThreePathTexts(show, id, file): ThreePathTexts,
) -> Result<Response, ApiError> {
    let (show, id) = (path_id(&show, "id")?, path_id(&id, "orderId")?);
    let (order, index) = issued_order(&app, &caller, show, id).await?;
    respond_with_file(&app, &order, file_name(&file)?, index)
}

/// Returns the tickets that the buyer of an issued order holds, and the log index that was read.
async fn issued_order(app: &App, caller: &Caller, show: ShowId, id: OrderId) -> Result<(HeldOrder, u64), ApiError> {
    permitted(app, caller, show, Permission::Issue).await?;
    let seen = app.read(Consistency::Stale, |state| query::order_of_show(state, show, id)).await?;
    let order = seen.value.ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    if order.issued.is_none() {
        let message = match order.waits_for_staff() {
            true if order.is_hold() => "A hold has no codes until it is confirmed",
            true => "A bank transfer has no codes until it is confirmed",
            false => "Only the buyer gets the codes of an order from the shop; send the tickets again instead",
        };
        return Err(ApiError::conflict("order_not_issued", message).log_index(seen.index));
    }
    HeldOrder::of_holder(app, order.user, id).await
}
