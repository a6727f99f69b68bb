//! A seller's sales and refunds in a period, with their tax, and their totals.

use std::collections::BTreeMap;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::{parse_rfc3339, rfc3339};
use holdfast_ledger::entities::{Booking, BookingKind, BookingMethod, Permission, Principal, TaxRate};
use holdfast_ledger::id::{OrderId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bookings::{BookingKindView, BookingTotalView, BookingView};
use holdfast_raft::node::Consistency;
use http::StatusCode;
use serde::Deserialize;
use utoipa::IntoParams;

use super::receipts::read_booking_lines;
use crate::app::{App, Ledger, Reading};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::paging::Paging;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PageQuery, QueryOf, ReadQuery};
use crate::wire::error::{ApiError, refused};
use crate::wire::headers::json;
use crate::wire::shapes::Problem;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(bookings), Need::Read, Load::Exempt)
        .errors(&["sales_not_recorded"])
        .route(routes!(booking_totals), Need::Read, Load::Exempt)
        .errors(&["sales_not_recorded"])
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PeriodQuery {
    /// The first moment of the period (RFC 3339). Default: no limit.
    from: Option<String>,
    /// The first moment after the period. Default: no limit.
    until: Option<String>,
}

impl PeriodQuery {
    pub fn read(&self) -> Result<(u64, u64), ApiError> {
        let time = |field: &'static str, text: &Option<String>, default: u64| {
            let message = format!("{field} must be a time such as 2031-07-01T00:00:00Z");
            text.as_deref()
                .map_or(Some(default), parse_rfc3339)
                .ok_or_else(|| ApiError::bad_field(field, "invalid", message))
        };
        let (from_ms, until_ms) = (time("from", &self.from, 0)?, time("until", &self.until, u64::MAX)?);
        if until_ms < from_ms {
            return Err(ApiError::bad_field("until", "invalid", "The period ends before it begins"));
        }
        Ok((from_ms, until_ms))
    }
}

/// Returns the organiser whose bookings a user reads, or why they cannot.
fn seller_of(state: &Ledger, principal: Principal) -> Result<Result<UserId, ApiError>, StoreError> {
    let seller = query::workplace(state, principal)?;
    if let Err(refusal) = query::permit(state, principal, seller, Permission::Sales)? {
        return Ok(Err(refused(&refusal, state.meta().now_ms)));
    }
    if !query::bookings_are_complete(state) {
        return Ok(Err(super::takings::not_recorded()));
    }
    Ok(Ok(seller))
}

fn required(seen: Reading<Result<UserId, ApiError>>) -> Result<UserId, ApiError> {
    seen.value.map_err(|error| error.log_index(seen.index))
}

fn view(state: &Ledger, order: OrderId, booking: Booking) -> Result<BookingView, StoreError> {
    let mut record = query::booking_record(state, order, booking)?;
    record.sales.iter_mut().try_for_each(|(sale, _)| query::follow_moves(state, sale))?;
    let booking = &record.booking;
    Ok(BookingView {
        kind: match booking.kind {
            BookingKind::Sale => BookingKindView::Sale,
            BookingKind::Refund(_) => BookingKindView::Refund,
            BookingKind::Reversal(_) => BookingKindView::Reversal,
        },
        cause: booking.kind.cause().map(Into::into),
        method: booking.method.into(),
        order_id: order,
        external_id: record.external_id.clone(),
        booked_at: rfc3339(booking.booked_ms),
        receipt: booking.receipt.map(|number| number.to_string()),
        provider_id: record.intent_id.clone(),
        provider_refund_id: booking.reference.clone(),
        currency: booking.currency,
        lines: read_booking_lines(state, record)?,
    })
}

/// `GET /api/sales/bookings`: returns each sale and each refund of a period, oldest first.
#[utoipa::path(
    get, path = "/api/sales/bookings", tag = "tickets", security(("session" = [])), params(PeriodQuery, PageQuery),
    responses(
        (status = 200, description = "A page of bookings", body = Vec<BookingView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn bookings(
    State(app): State<App>,
    caller: Caller,
    QueryOf(period): QueryOf<PeriodQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    let period = period.read()?;
    let seller = required(listing.read_first(&app, |state| seller_of(state, caller.principal())).await?)?;
    let read = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        let Page { rows, next } = query::bookings_of_seller(state, seller, period, after, limit)?;
        let rows = rows.into_iter().map(|(order, booking)| view(state, order, booking));
        Ok(Page { rows: rows.collect::<Result<_, StoreError>>()?, next })
    };
    let seen = listing.search(&app, read).await?;
    Ok(listing.respond(&seen, |view| view))
}

/// The totals by currency, method and tax rate.
#[derive(Default)]
struct Totals(BTreeMap<(String, BookingMethod, TaxRate), BookingTotalView>);

impl Totals {
    fn add(&mut self, booking: &Booking) {
        let Booking { currency, method, kind, .. } = *booking;
        for line in &booking.lines {
            let total =
                self.0.entry((currency.to_string(), method, line.tax_rate)).or_insert_with(|| BookingTotalView {
                    currency,
                    method: method.into(),
                    tax_rate: line.tax_rate.to_string(),
                    lines: 0,
                    net_minor: 0,
                    tax_minor: 0,
                    gross_minor: 0,
                });
            total.lines += 1;
            total.gross_minor = total.gross_minor.saturating_add(kind.sign() * line.gross_minor as i64);
            total.tax_minor = total.tax_minor.saturating_add(kind.sign() * line.tax_minor as i64);
            total.net_minor = total.gross_minor.saturating_sub(total.tax_minor);
        }
    }
}

/// `GET /api/sales/bookings/totals`: returns the sums of a period's bookings, by currency, method and tax rate.
#[utoipa::path(
    get, path = "/api/sales/bookings/totals", tag = "tickets", security(("session" = [])),
    params(PeriodQuery, ReadQuery),
    responses(
        (status = 200, description = "The totals", body = Vec<BookingTotalView>),
        (status = 409, description = "Earlier sales are not recorded yet", body = Problem),
    )
)]
async fn booking_totals(
    State(app): State<App>,
    caller: Caller,
    QueryOf(period): QueryOf<PeriodQuery>,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let period = period.read()?;
    let seller = required(app.read(freshness, |state| seller_of(state, caller.principal())).await?)?;
    let (mut totals, mut after) = (Totals::default(), None::<Cursor>);
    loop {
        // One read per page, so that a long period does not delay applying entries.
        let read = |state: &Ledger| query::bookings_of_seller(state, seller, period, after.as_ref(), PAGE_ROWS_MAX);
        let seen = app.read(Consistency::Stale, read).await?;
        seen.value.rows.iter().for_each(|(_, booking)| totals.add(booking));
        after = seen.value.next;
        if after.is_none() {
            return Ok(json(StatusCode::OK, &totals.0.into_values().collect::<Vec<_>>(), seen.index));
        }
        tokio::task::yield_now().await;
    }
}
