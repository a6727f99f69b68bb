//! A seller's statement: each sale as it was made, with its refunds.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_events::wire::{Price, convert};
use holdfast_ledger::entities::{Order, Permission, RefundStatus, SaleRefund};
use holdfast_ledger::id::UserId;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Cursor, Page, SaleRecord};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::days::DaysView;
use holdfast_model::line_category::LineCategory;
use holdfast_model::sales::{RefundView, SaleView};
use holdfast_model::seat::SeatView;

use super::line_category::read_line_category;
use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, acting};
use crate::routes::charge_back::is_charged_back;
use crate::routes::takings;
use crate::wire::error::ApiError;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default().route(routes!(list), Need::Read, Load::Exempt).errors(&["sales_not_recorded"])
}

fn sale_refund_view(refund: &SaleRefund, currency: Currency) -> RefundView {
    let amount = Price::new(refund.amount_minor.unsigned_abs(), currency);
    RefundView { amount, cause: refund.cause.into(), refunded_at: rfc3339(refund.refunded_ms) }
}

/// A sale, with the state of its order.
struct StatementLine {
    record: SaleRecord,
    order: Order,
    is_charged_back: bool,
    is_resale: bool,
    open_refund: Option<RefundStatus>,
    is_show_cancelled: bool,
    category: LineCategory,
    admits: DaysView,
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
            earned: Some(Price::new(sale.price_minor - sale.refunded_minor, sale.currency)),
            refunds: refunds.iter().map(|refund| sale_refund_view(refund, sale.currency)).collect(),
            charged_back: self.is_charged_back,
            returned: order.refunds.returned.contains(&self.record.ticket),
            open_refund: self.open_refund.map(Into::into),
            show_cancelled: self.is_show_cancelled,
            resale: self.is_resale,
            organised: self.record.sale.show.is_some_and(|show| order.shows.contains(&show)),
            sold_at: (sale.sold_ms > 0).then(|| rfc3339(sale.sold_ms)),
            seat: SeatView {
                admits: self.admits.clone(),
                ..SeatView::of(sale.show, &sale.details, sale.zone.as_deref())
            },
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
async fn list(State(app): State<App>, caller: Caller, mut listing: Paging) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, listing.freshness).await?;
    let ready = listing.read_first(&app, |state| Ok(query::sales_are_recorded(state))).await?;
    if !ready.value {
        return Err(takings::not_recorded().log_index(ready.index));
    }
    let seen = listing.search(&app, |state, after, limit| statement(state, seller, after, limit)).await?;
    Ok(listing.respond(&seen, StatementLine::view))
}

fn statement(
    state: &Ledger,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<StatementLine>, StoreError> {
    let page = query::sale_records(state, seller, after, limit)?;
    let mut rows = Vec::with_capacity(page.rows.len());
    for mut record in page.rows {
        query::follow_moves(state, &mut record.sale)?;
        let Some(order) = query::order(state, record.order)? else { continue };
        let ticket = query::ticket(state, record.ticket)?;
        let category =
            ticket.as_ref().map(|ticket| read_line_category(state, &order, record.ticket, ticket)).transpose()?;
        let show = record.sale.show.map_or(Ok(None), |show| query::show(state, show))?;
        rows.push(StatementLine {
            admits: ticket.as_ref().map(DaysView::of).unwrap_or_default(),
            open_refund: open_refund(state, &record, &order)?,
            is_show_cancelled: show.is_some_and(|show| show.is_cancelled()),
            record,
            is_charged_back: is_charged_back(state, &order)?,
            order,
            is_resale: ticket.is_some_and(|ticket| ticket.resale_of.is_some()),
            category: category.unwrap_or_default(),
        });
    }
    Ok(Page { rows, next: page.next })
}

/// Returns the status of a sale's refund that is not done. A failed one comes first.
fn open_refund(state: &Ledger, record: &SaleRecord, order: &Order) -> Result<Option<RefundStatus>, StoreError> {
    let refunds = query::refunds_of_order(state, record.order, order)?.into_iter().map(|(_, refund)| refund);
    let open = refunds.filter(|it| it.status != RefundStatus::Done && it.amount_of(record.ticket).is_some());
    Ok(open.map(|it| it.status).max_by_key(|status| *status == RefundStatus::Failed))
}
