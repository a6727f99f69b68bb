//! The receipts and credit notes of an order. An order from before cluster version 7 has none.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, Service};
use holdfast_ledger::entities::{
    Booking, BookingKind, BookingMethod, Customer, CustomerLine, Permission, Sale, Ticket,
};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, BookingRecord, OrderRows};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bookings::{BookingLineView, CorrectionView, CustomerLineView, RateView, ReceiptKind, ReceiptView};
use holdfast_model::days::DaysView;
use holdfast_model::sales::CauseView;
use holdfast_model::seasons::SeasonLineView;
use holdfast_model::seat::SeatView;
use http::{HeaderMap, StatusCode};

use super::shows::days::days_of_sale;
use crate::app::{App, Ledger};
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::roles::ServiceCaller;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PathText, ReadQuery, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(receipts), Need::SellOrRead, Load::Exempt)
        .route(routes!(correct), Need::Sell, Load::Exempt)
        .errors(&["nothing_to_correct"])
        .route(routes!(receipts_to_send), Need::SignIn, Load::Exempt)
}

/// Returns the net amount, the tax and the gross amount.
pub(super) fn amounts(gross_minor: u64, tax_minor: u64, currency: Currency) -> [Price; 3] {
    [gross_minor - tax_minor, tax_minor, gross_minor].map(|minor| Price::new(minor, currency))
}

pub(super) fn rates(booking: &Booking) -> Vec<RateView> {
    let rates = booking.by_rate().into_iter().map(|(rate, (gross_minor, tax_minor))| {
        let [net, tax, gross] = amounts(gross_minor, tax_minor, booking.currency);
        RateView { tax_rate: rate.to_string(), net, tax, gross }
    });
    rates.collect()
}

fn seat(Sale { show, details, zone, .. }: Sale, admits: DaysView) -> SeatView<'static> {
    SeatView {
        delivery: None,
        show_id: show,
        event_name: details.event_name.map(Cow::from),
        venue: details.venue.map(Cow::from),
        section: details.section.map(Cow::from),
        row: details.row.map(Cow::from),
        seat: details.seat.map(Cow::from),
        starts_at: details.starts_ms.map(rfc3339),
        lasts_until: None,
        admits,
        time_zone: zone.map(Cow::from),
    }
}

pub(super) fn read_booking_lines(state: &Ledger, record: BookingRecord) -> Result<Vec<BookingLineView>, StoreError> {
    let mut shows = query::LastShow::default();
    booking_lines(record, |id| shows.ticket(state, id))
}

fn booking_lines(
    record: BookingRecord,
    mut ticket: impl FnMut(TicketId) -> Result<Option<Ticket>, StoreError>,
) -> Result<Vec<BookingLineView>, StoreError> {
    let BookingRecord { booking, sales, discounts, seasons, .. } = record;
    let mut views = Vec::with_capacity(sales.len());
    for (((line, (sale, terms)), discount), season) in booking.lines.iter().zip(sales).zip(discounts).zip(seasons) {
        let [net, tax, gross] = amounts(line.gross_minor, line.tax_minor, booking.currency);
        let admits = days_of_sale(ticket(line.ticket)?, &sale);
        views.push(BookingLineView {
            ticket_id: line.ticket,
            title: sale.title.clone(),
            category: terms.category,
            price_name: terms.price_name,
            discount,
            resale: line.is_resale,
            tax_rate: line.tax_rate.to_string(),
            net,
            tax,
            gross,
            seat: seat(sale, admits),
            season: season.map(|(name, seat)| SeasonLineView { name, seat: seat as u32 + 1 }),
        });
    }
    Ok(views)
}

pub(super) fn customer_lines(lines: Vec<CustomerLine>) -> Vec<CustomerLineView> {
    lines.into_iter().map(|CustomerLine { label, value }| CustomerLineView { label, value }).collect()
}

/// Returns the label of the credit note that a reversal cancels.
fn cancelled_by(reversal: &Booking, earlier: &[Booking]) -> Option<String> {
    let BookingKind::Reversal(cause) = reversal.kind else { return None };
    let is_same_money = |note: &Booking| match (&note.reference, &reversal.reference) {
        (Some(one), Some(other)) => one == other,
        _ => note.refund.is_some() && note.refund == reversal.refund,
    };
    let mut notes = earlier.iter().filter(|it| it.seller == reversal.seller && it.kind == BookingKind::Refund(cause));
    Some(notes.rfind(|note| is_same_money(note))?.receipt?.to_string())
}

/// Returns the documents of those bookings of an order that have a number.
fn documents(state: &Ledger, rows: &OrderRows, bookings: &[Booking]) -> Result<Vec<ReceiptView>, StoreError> {
    let OrderRows { id: order, order: row, .. } = *rows;
    let mut views = Vec::new();
    for (at, booking) in bookings.iter().enumerate() {
        let Some(number) = booking.receipt else { continue };
        let (kind, cause) = match booking.kind {
            BookingKind::Sale => (ReceiptKind::Receipt, None),
            BookingKind::Refund(cause) => (ReceiptKind::CreditNote, Some(cause.into())),
            BookingKind::Reversal(_) => (ReceiptKind::Receipt, Some(CauseView::Reversal)),
        };
        let first = bookings.iter().find(|sale| sale.seller == booking.seller).and_then(|sale| sale.receipt);
        let seller = query::issuer(state, booking)?;
        let [net, tax, gross] = amounts(booking.gross_minor(), booking.tax_minor(), booking.currency);
        let Customer { text, tagged } = query::receipt_customer(state, order, row, booking)?.unwrap_or_default();
        views.push(ReceiptView {
            kind,
            series: number.series_name(),
            number: number.number,
            label: number.to_string(),
            order_id: order,
            issued_at: rfc3339(booking.booked_ms),
            seller_id: booking.seller,
            language: seller.as_ref().and_then(|it| it.tagged.language).map(Into::into),
            online: booking.method == BookingMethod::Card
                && seller.as_ref().is_some_and(|it| it.tagged.says_online.is_some()),
            by_bank_transfer: booking.method == BookingMethod::External && row.bank_transfer().is_some(),
            seller: seller.map(Into::into),
            method: booking.method.into(),
            cause,
            corrects: first.filter(|first| *first != number).map(|first| first.to_string()),
            cancels: cancelled_by(booking, &bookings[..at]),
            customer: Some(text).filter(|text| !text.is_empty()),
            customer_lines: customer_lines(tagged.answers.unwrap_or_default()),
            correction: tagged.correction.map(|it| CorrectionView {
                corrected_at: rfc3339(it.time_ms),
                customer_lines: customer_lines(it.lines),
            }),
            correctable: booking.kind == BookingKind::Sale && query::has_present_customer(state, rows, booking)?,
            refund_id: booking.refund,
            currency: booking.currency,
            net,
            tax,
            gross,
            rates: rates(booking),
            lines: booking_lines(query::receipt_record(state, rows, at, booking.clone())?, |id| {
                rows.ticket(state, id)
            })?,
        });
    }
    Ok(views)
}

/// Returns all documents of an order, as its buyer sees them.
pub fn all(state: &Ledger, rows: &OrderRows) -> Result<Vec<ReceiptView>, StoreError> {
    documents(state, rows, &query::bookings_of_order(state, rows.id)?)
}

/// Returns the documents that a caller may see: all for the buyer, and for staff those of their organiser.
fn visible(state: &Ledger, id: OrderId, caller: &Caller) -> Result<Result<Vec<ReceiptView>, ApiError>, StoreError> {
    let Some(order) = query::order(state, id)? else { return Ok(Err(ApiError::not_found("order_not_found"))) };
    // A user's own purchases need the scope `read`.
    let reads_own = caller.check_scope(Need::Read);
    let is_buyer = order.user == caller.signed_in.user && reads_own.is_ok();
    let mut bookings = Vec::new();
    for booking in query::bookings_of_order(state, id)? {
        if is_buyer || query::may(state, caller.principal(), booking.seller, Permission::FindOrders)? {
            bookings.push(booking);
        }
    }
    if !is_buyer && bookings.is_empty() {
        return Ok(reads_own.and(Err(ApiError::not_owner())));
    }
    let mut views = documents(state, &OrderRows::read(state, id, &order)?, &bookings)?;
    if !is_buyer && !caller.sees_buyers() {
        for view in &mut views {
            view.customer = None;
            view.customer_lines.clear();
            view.correction = None;
        }
    }
    Ok(Ok(views))
}

/// `GET /api/orders/:id/receipts`: returns the order's receipts and credit notes, oldest first. The buyer gets all, and
/// an organiser's staff get their own. A seller without a profile issues none. A key of the staff gets the customer and
/// its correction only with the scope `sell`, and a key of the buyer needs `read`.
#[utoipa::path(
    get, path = "/api/orders/{id}/receipts", tag = "orders", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The receipts and credit notes", body = Vec<ReceiptView>))
)]
async fn receipts(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: OrderId = path_id(&id, "orderId")?;
    let seen = app.read(freshness, |state| visible(state, id, &caller)).await?;
    let views = seen.value.map_err(|error| error.log_index(seen.index))?;
    Ok(json(StatusCode::OK, &views, seen.index))
}

/// `POST /api/orders/:id/receipts/correction`: adds the order's present customer to its receipts and credit notes, as
/// their seller's staff. The customer consists of the answers to the questions with `onReceipt`, or else is the name of an
/// order on invoice. It replaces an earlier `correction`, and the rest of each document stays.
#[utoipa::path(
    post, path = "/api/orders/{id}/receipts/correction", tag = "orders", security(("session" = [])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The receipts and credit notes, which now show that customer", body = Vec<ReceiptView>),
        (status = 409, description = "The order has no receipt, or no customer for it", body = Problem),
    )
)]
async fn correct(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let order: OrderId = path_id(&id, "orderId")?;
    let command = Command::CorrectReceipts { order, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let seen = app.read_own(done.index, |state| visible(state, order, &caller)).await?;
    let views = seen.value.map_err(|error| error.log_index(seen.index))?;
    Ok(marked(json(StatusCode::OK, &views, seen.index), done.replayed))
}

/// `GET /api/services/orders/:id/receipts`: returns an order's receipts and credit notes, for its buyer's emails.
#[utoipa::path(
    get, path = "/api/services/orders/{id}/receipts", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The receipts and credit notes", body = Vec<ReceiptView>))
)]
pub async fn receipts_to_send(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let id: OrderId = path_id(&id, "id")?;
    let read = |state: &Ledger| match query::order(state, id)? {
        Some(order) => all(state, &OrderRows::read(state, id, &order)?),
        None => Ok(Vec::new()),
    };
    let seen = app.read(freshness, read).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}
