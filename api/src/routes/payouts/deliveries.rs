//! What a seller does with sold loose tickets: they send them, or give the money back.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Delivery, Order, Permission};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::query;
use holdfast_ledger::query::Cursor;
use http::{HeaderMap, StatusCode};
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::{App, Ledger};
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, PathText, acting, idempotency};
use crate::model::payouts::{DeliveriesView, DeliveryView};
use crate::routes::refund_part::RefundBody;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

fn view<'a>(id: OrderId, order: &Order, deliveries: impl Iterator<Item = &'a Delivery>) -> DeliveriesView {
    let ticket = |delivery: &Delivery| {
        let title = order.lines.iter().find(|line| line.ticket == delivery.ticket)?.title.clone();
        let (send_by, sent_at) = (rfc3339(delivery.deadline_ms), delivery.sent_ms().map(rfc3339));
        Some(DeliveryView { id: delivery.ticket, title, send_by, sent_at })
    };
    DeliveriesView { order_id: id, email: None, tickets: deliveries.filter_map(ticket).collect() }
}

/// `GET /api/sales/deliveries`: returns the orders that wait for the seller's tickets, oldest first. A ticket with
/// `sentAt` is to be sent again, because the buyer's address was corrected.
#[utoipa::path(
    get, path = "/api/sales/deliveries", tag = "tickets", security(("session" = [])),
    params(PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<DeliveriesView>))
)]
pub async fn awaited_deliveries(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit| {
        let (page, mut rows) = (query::awaited_deliveries(state, seller, after, limit)?, Vec::new());
        for (id, order) in &page.rows {
            let own = order.open_deliveries().filter(|it| it.seller == seller);
            let email = caller.buyer_of(state, *id, order)?.email;
            rows.push(DeliveriesView { email, ..view(*id, order, own) });
        }
        Ok(query::Page { rows, next: page.next })
    };
    Ok(listing.respond(&listing.read(&app, read).await?, |row| row))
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
        Ok(query::order(state, id)?.map(|order| view(id, &order, order.deliveries_for(Some(seller), is_operator))))
    };
    let seen = app.read_own(done.index, read).await?;
    Ok(marked(json(StatusCode::OK, &seen.value, seen.index), done.replayed))
}

#[derive(Serialize, ToSchema)]
#[schema(as = OwedSaleRefund)]
#[serde(rename_all = "camelCase")]
pub struct SaleRefundView {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
}

/// `POST /api/sales/orders/:id/refund`: refunds the seller's loose tickets in an order. The body has `ticketIds` or
/// `amount`; without a body, all that is left is refunded.
#[utoipa::path(
    post, path = "/api/sales/orders/{id}/refund", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<RefundBody>,
    responses(
        (status = 202, description = "The refund is owed; the sale lists it once it is done", body = SaleRefundView),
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
    let (order, part) = (path_id(&id, "id")?, body.parse_known::<RefundBody>()?.part()?);
    let done =
        idempotency::once(&app, &caller, &headers, Command::RefundSale { order, part, tagged: Default::default() })
            .await??;
    Ok(marked(json(StatusCode::ACCEPTED, &SaleRefundView { order_id: order }, done.index), done.replayed))
}
