//! What a seller does with sold loose tickets: they send them, or give the money back.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, MoneyAction};
use holdfast_ledger::entities::{Delivery, Order, Permission, Ticket};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::query;
use holdfast_ledger::query::{Cursor, OrderDeliveries};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::deliveries::{DeliveriesView, DeliveryView};
use holdfast_model::refunds::SaleRefundView;
use holdfast_model::seat::SeatView;
use http::{HeaderMap, StatusCode};

use crate::app::{App, Ledger};
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::Paging;
use crate::extract::roles::OperatorReader;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, PathText, acting, idempotency};
use crate::routes::refund_decisions::respond_with_refund;
use crate::routes::refund_part::RefundBody;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{IdempotencyParam, Problem};

/// Some deliveries of an order, each with its ticket and, for operators, its seller's address.
struct Listed {
    id: OrderId,
    order: Order,
    buyer_email: Option<String>,
    tickets: Vec<(Delivery, Ticket, Option<String>)>,
}

impl Listed {
    fn read(state: &Ledger, (id, order, deliveries): OrderDeliveries) -> Result<Listed, StoreError> {
        let mut tickets = Vec::new();
        for delivery in deliveries {
            tickets.extend(query::ticket(state, delivery.ticket)?.map(|ticket| (delivery, ticket, None)));
        }
        Ok(Listed { id, order, buyer_email: None, tickets })
    }

    fn view(&self) -> DeliveriesView<'_> {
        let tickets = self.tickets.iter().filter_map(|(delivery, ticket, seller_email)| {
            Some(DeliveryView {
                id: delivery.ticket,
                title: self.order.lines.iter().find(|line| line.ticket == delivery.ticket)?.title.clone(),
                seat: SeatView::new(ticket),
                seller_id: delivery.seller,
                seller_email: seller_email.clone(),
                send_by: rfc3339(delivery.deadline_ms),
                sent_at: delivery.sent_ms().map(rfc3339),
            })
        });
        DeliveriesView { order_id: self.id, email: self.buyer_email.clone(), tickets: tickets.collect() }
    }
}

/// `GET /api/sales/deliveries`: returns the orders that wait for the seller's tickets, oldest first. A ticket with
/// `sentAt` is to be sent again, because the buyer's address was corrected. An order is
/// listed only after its capture, and not during a dispute.
#[utoipa::path(
    get, path = "/api/sales/deliveries", tag = "tickets", security(("session" = [])),
    params(PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<DeliveriesView>))
)]
pub async fn awaited_deliveries(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit| {
        let (page, mut rows) = (query::awaited_deliveries(state, seller, after, limit)?, Vec::new());
        for row in page.rows {
            let buyer_email = caller.buyer_of(state, row.0, &row.1)?.email;
            rows.push(Listed { buyer_email, ..Listed::read(state, row)? });
        }
        Ok(query::Page { rows, next: page.next })
    };
    Ok(listing.respond(&listing.read(&app, read).await?, Listed::view))
}

/// `GET /api/operator/overdue-deliveries`: returns the unsent tickets whose deadline has passed, with their sellers.
/// They stay here during the pause after a restore, and its end refunds them. A page may be short, and still have a
/// next one.
#[utoipa::path(
    get, path = "/api/operator/overdue-deliveries", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<DeliveriesView>))
)]
pub async fn overdue_deliveries(
    State(app): State<App>,
    _: OperatorReader,
    listing: Paging,
) -> Result<Response, ApiError> {
    let now_ms = app.now_ms();
    let read = |state: &Ledger, after: Option<&Cursor>, limit| {
        with_sellers(state, query::overdue_deliveries(state, now_ms.max(state.meta().now_ms), after, limit)?)
    };
    Ok(listing.respond(&listing.read(&app, read).await?, Listed::view))
}

/// `GET /api/operator/stranded-deliveries`: returns the unsent tickets of banned and erased sellers. Each is refunded at
/// its deadline, unless an operator refunds it sooner or marks it as sent. A page may be short, and still have a next one.
#[utoipa::path(
    get, path = "/api/operator/stranded-deliveries", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<DeliveriesView>))
)]
pub async fn stranded_deliveries(
    State(app): State<App>,
    _: OperatorReader,
    listing: Paging,
) -> Result<Response, ApiError> {
    let read = |state: &Ledger, after: Option<&Cursor>, limit| {
        with_sellers(state, query::stranded_deliveries(state, after, limit)?)
    };
    Ok(listing.respond(&listing.search(&app, read).await?, Listed::view))
}

/// Adds the tickets and the addresses of their sellers.
fn with_sellers(state: &Ledger, page: query::Page<OrderDeliveries>) -> Result<query::Page<Listed>, StoreError> {
    let mut rows = page.rows.into_iter().map(|row| Listed::read(state, row)).collect::<Result<Vec<_>, _>>()?;
    for (delivery, _, email) in rows.iter_mut().flat_map(|row| &mut row.tickets) {
        *email = query::personal(state, delivery.seller)?.map(|personal| personal.email);
    }
    Ok(query::Page { rows, next: page.next })
}

/// `POST /api/orders/:id/sent`: records that the seller has sent their tickets of an order. An operator can do so for
/// all its sellers.
#[utoipa::path(
    post, path = "/api/orders/{id}/sent", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The seller's tickets, with `sentAt`", body = DeliveriesView),
        (status = 409, description = "The buyer is refunded", body = Problem),
    )
)]
pub async fn mark_sent(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let done = idempotency::once(&app, &caller, &headers, Command::MarkSent { order: id, tagged: Default::default() })
        .await??;
    let read = |state: &Ledger| {
        let seller = query::workplace(state, caller.principal())?;
        let is_operator = query::user(state, caller.signed_in.user)?.is_some_and(|user| user.roles.operator_admin);
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let own = order.deliveries_for(Some(seller), is_operator).copied().collect();
        Listed::read(state, (id, order, own)).map(Some)
    };
    let seen = app.read_own(done.index, read).await?;
    Ok(marked(json(StatusCode::OK, &seen.value.as_ref().map(Listed::view), seen.index), done.replayed))
}

/// `POST /api/sales/orders/:id/refund`: refunds an issued order on all its dates, or the seller's loose tickets in an
/// order. The body has `ticketIds` or `amount`; without a body, all that is left is refunded. For an issued order, it
/// records that the caller has repaid the money, without a body also what a cancellation owes. That is for the organiser
/// and managers. It also takes a season ticket, whose coming dates it refunds without a body.
#[utoipa::path(
    post, path = "/api/sales/orders/{id}/refund", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<RefundBody>,
    responses(
        (status = 202, description = "The refund is owed or done; the sale lists it once it is done", body = SaleRefundView),
        (status = 409, description = "Nothing was charged, or less is left; no money moves", body = Problem),
    )
)]
pub async fn refund_sale(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (order, (part, expected)) = (path_id(&id, "id")?, RefundBody::read(&body)?);
    let command = MoneyAction::RefundSale { order, part, tagged: Default::default() }.expecting(expected);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_with_refund(&app, StatusCode::ACCEPTED, order, &done).await
}
