//! Sellers' decisions on refund requests, each for their own tickets.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::MoneyAction;
use holdfast_ledger::entities::{IssueMethod, Order, Permission, RefundRequest, Ticket, TicketAnswer};
use holdfast_ledger::id::{Id, OrderId, RefundId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::line_category::LineCategory;
use holdfast_model::refunds::{RequestView, RequestedView, SaleRefundView};
use holdfast_model::seat::SeatView;
use http::{HeaderMap, StatusCode};

use super::line_category::read_line_category;
use super::refunds::refund_view;
use crate::app::{App, Done, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::session::secrets::Buyer;
use crate::extract::{PageQuery, PathText, acting, idempotency};
use crate::routes::expected::ActionBody;
use crate::routes::refund_requests::ReasonBody;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(list), Need::SellOrRead, Load::Exempt)
        .route(routes!(grant), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["not_as_expected not_refundable order_not_found refund_failed refund_not_asked"])
        .errors(&["ticket_resold ticket_transferred"])
        .route(routes!(refuse), Need::Sell, Load::Exempt)
        .takes_if_match()
        .errors(&["not_as_expected operator_decides order_not_found refund_not_asked"])
}

struct Requested {
    id: TicketId,
    ticket: Ticket,
    category: LineCategory,
    holder_name: Option<String>,
    left_minor: u64,
    admitted_ms: Option<u64>,
}

struct OpenRequest {
    order: OrderId,
    currency: Currency,
    request: RefundRequest,
    email: Option<String>,
    name: Option<String>,
    method: Option<IssueMethod>,
    tickets: Vec<Requested>,
    operator_decides: bool,
}

impl OpenRequest {
    fn read(
        state: &Ledger,
        caller: &Caller,
        seller: UserId,
        (id, order, mut request): (OrderId, Order, RefundRequest),
    ) -> Result<OpenRequest, StoreError> {
        if !caller.sees_buyers() {
            request.reason.clear();
        }
        let is_open = |ticket: TicketId| {
            request.tickets.iter().any(|it| (it.ticket, it.seller, it.answer) == (ticket, seller, TicketAnswer::Open))
        };
        let mut tickets = Vec::new();
        let lines = order.lines.iter().zip(query::refundable_lines(state, id, &order)?);
        for (line, left_minor) in lines.filter(|(line, _)| is_open(line.ticket)) {
            let admitted_ms = query::admission(state, line.ticket)?.map(|admission| admission.admitted_ms);
            let Some(ticket) = query::ticket(state, line.ticket)? else { continue };
            let category = read_line_category(state, &order, line.ticket, &ticket)?;
            let holder_name = caller.name_on_ticket(state, (id, &order), (line.ticket, &ticket))?;
            tickets.push(Requested { id: line.ticket, ticket, category, holder_name, left_minor, admitted_ms });
        }
        let Buyer { email, name } = caller.buyer_of(state, id, &order)?;
        let method = order.issued.map(|issued| issued.method);
        let operator_decides = tickets.iter().any(|it| state.operator_decides(&order, &request, it.id, &it.ticket));
        Ok(OpenRequest { order: id, currency: order.currency, request, email, name, method, tickets, operator_decides })
    }

    fn view(&self) -> RequestView<'_> {
        let tickets = self.tickets.iter().map(|it| RequestedView {
            id: it.id,
            title: Cow::from(&it.ticket.title),
            holder_name: it.holder_name.as_deref().map(Cow::from),
            price: Price::new(it.left_minor, self.currency),
            admitted_at: it.admitted_ms.map(rfc3339),
            relistable: it.ticket.stock_allocation().is_some_and(|allocation| allocation.seat.is_some()),
            seat: SeatView::new(&it.ticket),
            category: it.category.clone(),
        });
        RequestView {
            order_id: self.order,
            asked_at: rfc3339(self.request.asked_ms),
            reason: Some(self.request.reason.as_str()).filter(|reason| !reason.is_empty()).map(Cow::from),
            email: self.email.as_deref().map(Cow::from),
            name: self.name.as_deref().map(Cow::from),
            method: self.method.map(Into::into),
            amount: Price::new(self.tickets.iter().map(|it| it.left_minor).sum(), self.currency),
            currency: self.currency,
            tickets: tickets.collect(),
            operator_decides: self.operator_decides,
        }
    }
}

/// `GET /api/refund-requests`: returns the refund requests that await the caller's decision as seller, oldest first.
#[utoipa::path(
    get, path = "/api/refund-requests", tag = "orders", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of requests", body = Vec<RequestView>))
)]
async fn list(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Refunds, listing.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit| -> Result<Page<OpenRequest>, StoreError> {
        let Page { rows, next } = query::refund_requests_of_seller(state, seller, after, limit)?;
        let rows =
            rows.into_iter().map(|row| OpenRequest::read(state, &caller, seller, row)).collect::<Result<_, _>>()?;
        Ok(Page { rows, next })
    };
    Ok(listing.respond(&listing.read(&app, read).await?, OpenRequest::view))
}

/// `POST /api/refund-requests/:orderId/grant`: refunds the caller's tickets in the order's refund request. An operator
/// who sells none of them decides for all. With `Prefer: return=representation`, the response has the refund.
#[utoipa::path(
    post, path = "/api/refund-requests/{id}/grant", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<ActionBody>,
    responses(
        (status = 200, description = "The refund, if it was preferred", body = SaleRefundView),
        (status = 204, description = "The refund is owed"),
        (status = 409, description = "No request awaits the caller's decision", body = Problem),
    )
)]
async fn grant(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (order, expected) = (path_id(&id, "orderId")?, ActionBody::read(&body)?);
    let command = MoneyAction::AnswerRefundRequest { order, grant: true, reason: String::new() }.expecting(expected);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    // RFC 7240, section 4.2.
    let preferred = headers.get_all("prefer").iter().filter_map(|value| value.to_str().ok());
    if preferred.flat_map(|value| value.split(',')).any(|it| it.trim() == "return=representation") {
        return respond_with_refund(&app, StatusCode::OK, order, &done).await;
    }
    Ok(marked(no_content(done.index), done.replayed))
}

/// Responds with the refund that a seller's command has owed.
pub async fn respond_with_refund(
    app: &App,
    status: StatusCode,
    id: OrderId,
    done: &Done,
) -> Result<Response, ApiError> {
    let is_own = |refund: RefundId| match done.reply {
        Reply::Refund { refund: replied, .. } => refund == replied,
        _ => {
            let first_of = |index| Id::mint(refund.0.lineage(), index, 0);
            (first_of(done.decided_at)..first_of(done.decided_at + 1)).contains(&refund.0)
        }
    };
    let read = |state: &Ledger| -> Result<Vec<_>, StoreError> {
        query::order(state, id)?.map_or(Ok(Vec::new()), |order| query::refunds_of_order(state, id, &order))
    };
    let seen = app.read_own(done.index, read).await?;
    let refund = seen.value.into_iter().find(|(refund, _)| is_own(*refund)).map(refund_view);
    Ok(marked(json(status, &SaleRefundView { order_id: id, refund }, seen.index), done.replayed))
}

/// `POST /api/refund-requests/:orderId/refuse` `{reason}`: refuses a refund of the caller's tickets in the order's
/// request. The buyer sees the reason, and keeps the tickets.
#[utoipa::path(
    post, path = "/api/refund-requests/{id}/refuse", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = ReasonBody,
    responses(
        (status = 204, description = "The request is refused"),
        (status = 409, description = "No request awaits the caller's decision", body = Problem),
    )
)]
async fn refuse(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (order, (reason, expected)) = (path_id(&id, "orderId")?, ReasonBody::read(&body)?);
    let command = MoneyAction::AnswerRefundRequest { order, grant: false, reason }.expecting(expected);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.index), done.replayed))
}
