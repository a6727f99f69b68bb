//! A seller's sales. A refunded sale stays in the list until the seller puts its ticket on sale again.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_events::wire::types::OrderStatus;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::entities::{Change, Holding, Order, Ticket};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::{App, Ledger};
use crate::extract::PageQuery;
use crate::extract::paging::Listing;
use crate::extract::session::Caller;
use crate::routes::payments::is_charged_back;
use crate::routes::tickets::SeatView;
use crate::wire::error::ApiError;
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, Time};
use crate::wire::statuses;

/// Maximum number of changes that are read to find when an order became complete. An order has few changes.
const LATER_CHANGES_MAX: usize = 20;

pub fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(list))
}

/// A sold ticket on the wire. Its buyer is not named.
#[derive(Serialize, ToSchema)]
#[schema(as = Sale)]
#[serde(rename_all = "camelCase")]
struct SaleView<'a> {
    #[schema(value_type = EntityId)]
    ticket_id: TicketId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    /// `complete`, `refunded`, or `cancelled` if the buyer's bank ended the payment before the capture.
    #[schema(value_type = statuses::OrderStatus)]
    order_status: OrderStatus,
    title: &'a str,
    /// The price that was paid.
    #[schema(value_type = Amount)]
    price: Price,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    /// The amount refunded so far, for all tickets of the order together.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Amount>)]
    refunded: Option<Price>,
    /// Present and true if the buyer's bank has returned the money after a dispute. The ticket is not valid.
    #[serde(skip_serializing_if = "Option::is_none")]
    charged_back: Option<bool>,
    /// The time when the order became complete, if the ledger still has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    sold_at: Option<Rfc3339>,
    #[serde(flatten)]
    seat: SeatView<'a>,
}

/// A sold ticket, with its order.
struct Sale {
    id: TicketId,
    ticket: Ticket,
    order_id: OrderId,
    order: Order,
    is_charged_back: bool,
    sold: Option<Change>,
}

impl Sale {
    fn view(&self) -> SaleView<'_> {
        let order = &self.order;
        let line = order.lines.iter().find(|line| line.ticket == self.id);
        let price_minor = line.map_or(self.ticket.price_minor, |line| line.price_minor);
        SaleView {
            ticket_id: self.id,
            order_id: self.order_id,
            order_status: convert::order_status(order.status),
            title: &self.ticket.title,
            price: Price::new(price_minor, order.currency),
            currency: order.currency,
            refunded: (order.refunded_minor > 0).then(|| Price::new(order.refunded_minor, order.currency)),
            charged_back: self.is_charged_back.then_some(true),
            sold_at: self.sold.as_ref().map(|change| rfc3339(change.time_ms)),
            seat: SeatView::new(&self.ticket),
        }
    }
}

/// `GET /api/sales`: the caller's sold tickets, oldest first.
#[utoipa::path(
    get, path = "/api/sales", tag = "tickets", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of them", body = Vec<SaleView>))
)]
async fn list(State(app): State<App>, caller: Caller, listing: Listing) -> Result<Response, ApiError> {
    let seller = caller.signed_in.user;
    let seen = listing.read(&app, |state, after, limit| sales(state, seller, after, limit)).await?;
    Ok(listing.answer(&seen, Sale::view))
}

fn sales(state: &Ledger, seller: UserId, after: Option<&Cursor>, limit: usize) -> Result<Page<Sale>, StoreError> {
    let page = query::sales_of_seller(state, seller, after, limit)?;
    let mut rows = Vec::with_capacity(page.rows.len());
    for (id, ticket) in page.rows {
        let order_id = match ticket.holding {
            Holding::Sold { order } => Some(order),
            _ => ticket.refunded,
        };
        let Some(order_id) = order_id else { continue };
        let Some(order) = query::order(state, order_id)? else { continue };
        let sold = completion(state, order_id, &order)?;
        let is_charged_back = is_charged_back(state, &order)?;
        rows.push(Sale { id, ticket, order_id, order, is_charged_back, sold });
    }
    Ok(Page { rows, next: page.next })
}

/// Returns the change that completed an order, if it is still kept.
fn completion(state: &Ledger, id: OrderId, order: &Order) -> Result<Option<Change>, StoreError> {
    for version in (0..=order.version).rev().take(LATER_CHANGES_MAX) {
        let change = query::change(state, id.0, version)?;
        let completes =
            |change: &Change| matches!(change.event_type, EventType::OrderCompleted | EventType::OrderReinstated);
        if change.as_ref().is_some_and(completes) {
            return Ok(change);
        }
    }
    Ok(None)
}
