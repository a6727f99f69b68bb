//! Payments for operators: those that have been open for unusually long, and those that need manual action.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Payment;
use holdfast_ledger::id::PaymentId;
use holdfast_ledger::query::{self, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::choices;
use holdfast_model::payments::OpenPaymentView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;

use crate::app::{App, Ledger, Reading};
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{PageQuery, PathText, QueryOf, idempotency};
use crate::routes::payments::refund_status;
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{Tag, json, marked};
use crate::wire::shapes::{IdempotencyParam, IfNoneMatchParam, Problem};

/// Seconds after which an open payment is treated as stuck, unless the caller gives another number.
const STUCK_S: u64 = 60;
/// The maximum that a caller can specify: a year.
const STUCK_S_MAX: u64 = 366 * 86_400;

/// A payment, with the sum of its failed refunds in minor units.
type Found = (Payment, u64);

fn with_failed(state: &Ledger, payment: Payment) -> Result<Found, StoreError> {
    let order = if payment.troubled { query::order(state, payment.order)? } else { None };
    let account = order.map(|order| query::charge_account(state, &payment, &order)).transpose()?.flatten();
    Ok((payment, account.map_or(0, |account| account.failed_minor)))
}

fn find(state: &Ledger, id: PaymentId) -> Result<Option<Found>, StoreError> {
    query::payment(state, id)?.map(|payment| with_failed(state, payment)).transpose()
}

fn open_payment_view<'a>(id: PaymentId, (payment, failed_minor): &'a Found, now_ms: u64) -> OpenPaymentView<'a> {
    let (refund, refund_failure) = refund_status(payment.refund.as_ref());
    let amount = |minor: u64| (minor > 0).then(|| Price::new(minor, payment.currency));
    OpenPaymentView {
        id,
        order_id: payment.order,
        user_id: payment.user,
        status: payment.status.into(),
        next: payment.next.map(Into::into),
        amount: Price::new(payment.amount_minor, payment.currency),
        currency: payment.currency,
        attempt: payment.attempt,
        intent_id: payment.intent_id.as_deref().map(Cow::from),
        failure: payment.failure.as_deref().map(Cow::from),
        refund,
        refund_failure: refund_failure.map(Cow::from),
        failed_amount: amount(*failed_minor),
        overpaid_amount: payment.journal().and_then(|journal| amount(journal.overpaid_open_minor())),
        disputed_amount: payment.journal().and_then(|journal| amount(journal.disputed_minor)),
        held_amount: payment.journal().and_then(|journal| amount(journal.awaiting_balance_minor())),
        repeated_amount: payment.journal().and_then(|journal| amount(journal.repeated_minor())),
        journal: payment.journal().map(Into::into),
        dispute: payment.dispute.map(Into::into),
        fault: payment.fault.as_deref().map(Cow::from),
        open_for_seconds: now_ms.saturating_sub(payment.changed_ms) / 1_000,
        created_at: rfc3339(payment.created_ms),
    }
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct StuckQuery {
    /// `troubled`: payments that need an operator, however old. They have a fault, a failed capture or refund, an
    /// open dispute, an overpayment, or a refund that waits for the shop's balance.
    #[param(value_type = Option<choices::StateTroubled>, inline)]
    state: Option<String>,
    /// Only payments that are open for at least this many seconds. Default: 60.
    #[param(value_type = Option<u64>)]
    open_for_seconds: Option<String>,
}

/// `GET /api/operator/payments`: returns the stuck payments, or those that need an operator (`state=troubled`), oldest
/// first.
#[utoipa::path(
    get, path = "/api/operator/payments", tag = "operators", security(("session" = ["operator-read"])),
    params(StuckQuery, PageQuery),
    responses((status = 200, description = "A page of payments", body = Vec<OpenPaymentView>))
)]
pub async fn stuck(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(query): QueryOf<StuckQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let open_s = match query.open_for_seconds.as_deref() {
        None | Some("") => STUCK_S,
        Some(text) => text.parse().ok().filter(|seconds| *seconds <= STUCK_S_MAX).ok_or_else(|| {
            ApiError::bad_field("openForSeconds", "invalid", format!("openForSeconds must be 0 to {STUCK_S_MAX}"))
        })?,
    };
    let is_troubled = match query.state.as_deref() {
        None | Some("") => false,
        Some("troubled") => true,
        Some(_) => return Err(ApiError::bad_field("state", "invalid", "state must be troubled, or omitted")),
    };
    let find = |state: &Ledger, after: Option<&_>, limit| {
        let page = match is_troubled {
            true => query::payments_troubled(state, after, limit)?,
            false => query::payments_stuck(state, open_s * 1_000, after, limit)?,
        };
        let rows = page.rows.into_iter().map(|(id, payment)| Ok((id, with_failed(state, payment)?)));
        Ok(Page { rows: rows.collect::<Result<_, StoreError>>()?, next: page.next })
    };
    let seen = listing.read(&app, find).await?;
    Ok(listing.respond(&seen, |(id, payment)| open_payment_view(*id, payment, seen.now_ms)))
}

/// `GET /api/operator/payments/:id`: returns one payment.
#[utoipa::path(
    get, path = "/api/operator/payments/{id}", tag = "operators", security(("session" = ["operator-read"])),
    params(IfNoneMatchParam),
    responses(
        (status = 200, description = "The payment", body = OpenPaymentView),
        (status = 304, description = "Not modified"),
    )
)]
pub async fn show(
    State(app): State<App>,
    _: OperatorReader,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id = path_id(&id, "id")?;
    let seen = app.read(Consistency::Linearizable, |state| find(state, id)).await?;
    let known = seen.value.as_ref().and_then(|payment| tag(payment).not_modified(&headers, seen.index));
    known.map_or_else(|| respond(StatusCode::OK, id, &seen), Ok)
}

/// Returns the entity tag of a payment. It is weak, because the response contains an elapsed time.
fn tag((payment, failed_minor): &Found) -> Tag {
    Tag::of(payment.version).with(&[payment.changed_ms, *failed_minor]).weak()
}

/// `POST /api/operator/payments/:id/capture`: retries a failed capture.
#[utoipa::path(
    post, path = "/api/operator/payments/{id}/capture", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses(
        (status = 202, description = "The capture is requested", body = OpenPaymentView),
        (status = 409, description = "The payment has no failed capture", body = Problem),
    )
)]
pub async fn retry_capture(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let payment = path_id(&id, "id")?;
    let done = idempotency::once(&app, &caller, &headers, Command::RetryCapture { payment }).await??;
    let seen = app.read_own(done.index, |state| find(state, payment)).await?;
    Ok(marked(respond(StatusCode::ACCEPTED, payment, &seen)?, done.replayed))
}

fn respond(status: StatusCode, id: PaymentId, seen: &Reading<Option<Found>>) -> Result<Response, ApiError> {
    let not_found = || ApiError::not_found("payment_not_found").log_index(seen.index);
    let payment = seen.value.as_ref().ok_or_else(not_found)?;
    let mut response = json(status, &open_payment_view(id, payment, seen.now_ms), seen.index);
    response.headers_mut().insert(header::ETAG, tag(payment).value());
    Ok(response)
}
