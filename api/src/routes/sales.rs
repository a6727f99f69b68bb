//! A seller's statement: each sale as it was made, with its refunds.
//!
//! Until a cluster has reached version 6 and recorded its old sales, the statement is derived from the tickets as they
//! are now. A refunded sale then disappears from it when its ticket is put on sale again.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::entities::{Change, Holding, Order, Permission, RefundCause, Sale, SaleRefund, Ticket};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Cursor, Page, SaleRecord};
use holdfast_ledger::storage::store::StoreError;

use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, acting};
use crate::model::line_category::LineCategory;
use crate::model::sales::{CauseView, RefundView, SaleView};
use crate::model::seat::SeatView;
use crate::routes::charge_back::is_charged_back;
use crate::wire::error::ApiError;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default().route(routes!(list), Need::Read, Load::Exempt)
}

holdfast_events::same_variants!(RefundCause => CauseView: Refund, Chargeback, NotCaptured, Reversal, Resale, Overpayment);

impl RefundView {
    fn new(refund: &SaleRefund, currency: Currency) -> RefundView {
        let amount = Price::new(refund.amount_minor.unsigned_abs(), currency);
        RefundView { amount, cause: refund.cause.into(), refunded_at: rfc3339(refund.refunded_ms) }
    }
}

/// A sale, with the state of its order.
struct StatementLine {
    record: SaleRecord,
    order: Order,
    is_charged_back: bool,
    is_recorded: bool,
    is_resale: bool,
    category: LineCategory,
}

impl StatementLine {
    fn view(&self) -> SaleView<'_> {
        let (SaleRecord { sale, refunds, .. }, order) = (&self.record, &self.order);
        let amount = |minor: u64| (minor > 0).then(|| Price::new(minor, sale.currency));
        SaleView {
            ticket_id: self.record.ticket,
            order_id: self.record.order,
            order_status: convert::order_status(order.status),
            title: Cow::from(&sale.title),
            price: Price::new(sale.price_minor, sale.currency),
            currency: sale.currency,
            refunded: amount(order.refunded_minor),
            ticket_refunded: amount(sale.refunded_minor),
            earned: self.is_recorded.then(|| Price::new(sale.price_minor - sale.refunded_minor, sale.currency)),
            refunds: refunds.iter().map(|refund| RefundView::new(refund, sale.currency)).collect(),
            charged_back: self.is_charged_back,
            returned: order.refunds.returned.contains(&self.record.ticket),
            resale: self.is_resale,
            organised: self.record.sale.show.is_some_and(|show| order.shows.contains(&show)),
            sold_at: (sale.sold_ms > 0).then(|| rfc3339(sale.sold_ms)),
            seat: SeatView::of(sale.show, &sale.details, sale.zone.as_deref()),
            category: self.category.clone(),
        }
    }
}

/// `GET /api/sales`: returns the caller's sales, oldest first. Neither an edit nor a second sale of the seat changes
/// one. The start and the venue follow the moves of an organised show.
#[utoipa::path(
    get, path = "/api/sales", tag = "tickets", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of sales", body = Vec<SaleView>))
)]
async fn list(State(app): State<App>, caller: Caller, listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    let seen = listing.search(&app, |state, after, limit| statement(state, seller, after, limit)).await?;
    Ok(listing.respond(&seen, StatementLine::view))
}

fn statement(
    state: &Ledger,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<StatementLine>, StoreError> {
    let is_recorded = query::sales_are_recorded(state);
    let page = match is_recorded {
        true => query::sale_records(state, seller, after, limit)?,
        false => {
            let Page { rows, next } = query::sales_of_seller(state, seller, after, limit)?;
            let records = rows.into_iter().filter_map(|(id, ticket)| derived(state, id, ticket).transpose());
            Page { rows: records.collect::<Result<_, _>>()?, next }
        }
    };
    let mut rows = Vec::with_capacity(page.rows.len());
    for mut record in page.rows {
        query::follow_moves(state, &mut record.sale)?;
        let Some(order) = query::order(state, record.order)? else { continue };
        let ticket = query::ticket(state, record.ticket)?;
        let category =
            ticket.as_ref().map(|ticket| LineCategory::read(state, &order, record.ticket, ticket)).transpose()?;
        rows.push(StatementLine {
            record,
            is_charged_back: is_charged_back(state, &order)?,
            order,
            is_recorded,
            is_resale: ticket.is_some_and(|ticket| ticket.resale_of.is_some()),
            category: category.unwrap_or_default(),
        });
    }
    Ok(Page { rows, next: page.next })
}

/// Derives a sale from a ticket, in a cluster that has no sales records. Its time is 0 if unknown.
fn derived(state: &Ledger, id: TicketId, ticket: Ticket) -> Result<Option<SaleRecord>, StoreError> {
    let order_id = match ticket.holding {
        Holding::Sold { order } => Some(order),
        _ => ticket.refunded,
    };
    let Some(order_id) = order_id else { return Ok(None) };
    let Some(order) = query::order(state, order_id)? else { return Ok(None) };
    let line = order.lines.iter().find(|line| line.ticket == id);
    let sale = Sale {
        price_minor: line.map_or(ticket.price_minor, |line| line.price_minor),
        title: ticket.title,
        details: ticket.details,
        zone: ticket.timing.zone,
        show: ticket.show,
        currency: order.currency,
        sold_ms: completion(state, order_id)?.map_or(0, |change| change.time_ms),
        refunded_minor: 0,
        refunds: 0,
    };
    Ok(Some(SaleRecord { order: order_id, ticket: id, sale, refunds: Vec::new() }))
}

/// Returns the change that completed an order, if it is still retained. An order has few changes.
fn completion(state: &Ledger, id: OrderId) -> Result<Option<Change>, StoreError> {
    let changes = query::history(state, id.0, None, PAGE_ROWS_MAX)?.rows.into_iter().map(|(_, change)| change);
    Ok(changes.rev().find(|change| matches!(change.event_type, EventType::OrderCompleted | EventType::OrderReinstated)))
}
