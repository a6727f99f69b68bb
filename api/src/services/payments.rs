//! Endpoints for the payments service to read payments and record their steps.
//!
//! Each step is a command that the payment's state makes idempotent, so it needs no idempotency key. A duplicate
//! changes nothing. A stale one is rejected with a code that names the payment's current state.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::convert;
use holdfast_events::wire::payments::row::{PaymentRow, RefundRow};
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Service};
use holdfast_ledger::entities::{
    ChargeAccount, LateMoney, Order, OrderRefund, Payment, PaymentMethod, PaymentStep, Provider, RefundChannel,
};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId};
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::Version;
use holdfast_model::choices;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::IntoParams;

use super::payment_steps::{self, RecordBody, fence_text};
use crate::app::{App, Ledger, Reading, request_record};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PageQuery, PathText, PathTexts, QueryOf, ReadQuery, precondition};
use crate::routes::payments::{payment_and_order, refund_status};
use crate::wire::error::ApiError;
use crate::wire::fields::path_id;
use crate::wire::headers::{Tag, json};
use crate::wire::shapes::IfMatchParam;

/// A payment with its order and refunds, and the cluster's version, lineage and provider.
struct PaymentAndOrder {
    payment: Payment,
    order: Order,
    refunds: Vec<(RefundId, OrderRefund)>,
    account: Option<ChargeAccount>,
    guest_email: Option<String>,
    methods: Vec<PaymentMethod>,
    cluster_version: Version,
    lineage: u16,
    provider: Provider,
}

impl PaymentAndOrder {
    fn read(state: &Ledger, id: PaymentId) -> Result<Option<PaymentAndOrder>, StoreError> {
        let Some((payment, order)) = payment_and_order(state, id)? else { return Ok(None) };
        PaymentAndOrder::new(state, payment, order, state.deployment()?.provider).map(Some)
    }

    fn new(state: &Ledger, payment: Payment, order: Order, provider: Provider) -> Result<PaymentAndOrder, StoreError> {
        let is_last = !order.payments.is_empty() && payment.attempt as usize == order.payments.len();
        let refunds = if is_last { query::refunds_of_order(state, payment.order, &order)? } else { Vec::new() };
        let (cluster_version, lineage) = (state.meta().version, state.meta().lineage);
        let account = query::charge_account(state, &payment, &order)?;
        let is_new = payment.next == Some(PaymentStep::Authorize) && payment.intent_id.is_none();
        let is_guests = is_new && query::user(state, order.user)?.is_some_and(|user| user.guest.is_some());
        let guest_email =
            if is_guests { query::personal(state, order.user)?.map(|personal| personal.email) } else { None };
        let methods = if is_new { query::methods_of_order(state, &order)? } else { Vec::new() };
        Ok(PaymentAndOrder {
            payment,
            order,
            refunds,
            account,
            guest_email,
            methods,
            cluster_version,
            lineage,
            provider,
        })
    }

    /// Returns whether the next step is a partial refund of the remaining amount.
    fn refunds_a_part(&self) -> bool {
        let held_minor = self.payment.amount_minor - self.payment.refunded_minor;
        self.refunds.iter().any(|(_, refund)| refund.is_current() && refund.amount_minor() != held_minor)
    }

    /// Returns the entity tag of the payment. It is weak, because the response contains elapsed times.
    fn tag(&self) -> Tag {
        let refunds = self.refunds.iter().map(|(_, refund)| refund.version).sum();
        let others = [self.order.version, self.cluster_version.into(), self.provider as u64, refunds];
        Tag::of(self.payment.version).with(&others).weak()
    }

    fn row(&self, id: PaymentId, now_ms: u64) -> PaymentRow {
        let PaymentAndOrder {
            payment,
            order,
            refunds,
            account,
            cluster_version,
            lineage,
            provider,
            guest_email,
            methods,
        } = self;
        let rows = |is_ours: bool| {
            let refunds = refunds.iter().filter(|(_, it)| (it.channel == RefundChannel::Ledger) == is_ours);
            refunds
                .map(|refund| RefundRow::new(refund, order, payment.journal().and_then(|it| it.request.as_ref())))
                .collect()
        };
        let (refund, refund_failure) = refund_status(payment.refund.as_ref());
        PaymentRow {
            id,
            order_id: payment.order,
            user_id: payment.user,
            order_status: convert::order_status(order.status),
            status: payment.status.into(),
            next: payment.next.filter(|_| !self.refunds_a_part()).map(Into::into),
            attempt: payment.attempt,
            amount_minor: payment.amount_minor,
            currency: payment.currency.to_string(),
            fence: fence_text(payment.fence),
            token: payment.token.clone(),
            return_url: payment.tagged.return_url.clone(),
            methods: methods.iter().map(|method| method.name().into()).collect(),
            abandoned: payment.tagged.abandoned.is_some(),
            late_money_refunded: payment.tagged.late_money.as_ref().map(|late| *late == LateMoney::Refunded),
            guest_email: guest_email.clone(),
            intent_id: payment.intent_id.clone(),
            action_url: payment.action_url.clone(),
            failure: payment.failure.clone(),
            refunded_minor: payment.refunded_minor,
            refund,
            refunds: rows(true),
            other_refunds: rows(false),
            balance: account.map(Into::into),
            journal: payment.journal().map(Into::into),
            refund_failure: refund_failure.map(String::from),
            dispute: payment.dispute.map(Into::into),
            fault: payment.fault.clone(),
            tries: payment.tries,
            key_scope: payment.tagged.key_scope.clone(),
            version: payment.version,
            cluster_version: *cluster_version,
            lineage: *lineage,
            provider: (*provider).into(),
            created_at: rfc3339(payment.created_ms).as_str().into(),
            age_ms: now_ms.saturating_sub(payment.created_ms),
            idle_ms: now_ms.saturating_sub(payment.changed_ms),
        }
    }
}

/// The filter of the list.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ListQuery {
    /// `open`: only payments with a next step. `troubled`: only payments that need an operator's attention. Default:
    /// all.
    #[param(value_type = Option<choices::StateOfPayments>, inline)]
    state: Option<String>,
    /// With `state=open`: only payments that are newer than the one with this id.
    after: Option<String>,
}

/// Returns a page of payments.
type List = fn(&Ledger, Option<&Cursor>, usize) -> Result<Page<(PaymentId, Payment)>, StoreError>;

/// `GET /api/services/payments`: returns all payments, or those of a `state`, oldest first.
#[utoipa::path(
    get, path = "/api/services/payments", tag = "services", security(("service" = [])),
    params(ListQuery, PageQuery),
    responses((status = 200, description = "A page of payments", body = Vec<PaymentRow>))
)]
pub async fn list(
    State(app): State<App>,
    caller: ServiceCaller,
    QueryOf(query): QueryOf<ListQuery>,
    mut listing: Paging,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let list: List = match query.state.as_deref() {
        None => query::payments,
        Some("open") => query::payments_open,
        Some("troubled") => query::payments_troubled,
        Some(_) => return Err(ApiError::bad_field("state", "invalid", "state must be open or troubled, or omitted")),
    };
    if let Some(id) = query.after.filter(|_| listing.after.is_none()) {
        listing.after = Some(Cursor::after(path_id(&id, "after")?));
    }
    let seen = listing.read(&app, |state, after, limit| page_of(state, list, after, limit)).await?;
    Ok(listing.respond(&seen, |(id, found)| found.row(*id, seen.now_ms)))
}

fn page_of(
    state: &Ledger,
    list: List,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(PaymentId, PaymentAndOrder)>, StoreError> {
    let page = list(state, after, limit)?;
    let provider = state.deployment()?.provider;
    let mut rows = Vec::with_capacity(page.rows.len());
    for (id, payment) in page.rows {
        let Some(order) = query::order(state, payment.order)? else { continue };
        rows.push((id, PaymentAndOrder::new(state, payment, order, provider)?));
    }
    Ok(Page { rows, next: page.next })
}

/// `GET /api/services/payments/:id`: returns one payment.
#[utoipa::path(
    get, path = "/api/services/payments/{id}", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The payment", body = PaymentRow))
)]
pub async fn show(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let id: PaymentId = path_id(&id, "id")?;
    shown(id, app.read(freshness, |state| PaymentAndOrder::read(state, id)).await?)
}

/// `GET /api/services/orders/:id/payments`: returns the payments of an order, oldest first.
#[utoipa::path(
    get, path = "/api/services/orders/{id}/payments", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The order's payments", body = Vec<PaymentRow>))
)]
pub async fn of_order(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let id: OrderId = path_id(&id, "id")?;
    let read = |state: &Ledger| {
        let Some(order) = query::order(state, id)? else { return Ok(None) };
        let mut payments = Vec::with_capacity(order.attempts().len());
        for id in order.attempts().iter().copied() {
            payments.extend(PaymentAndOrder::read(state, id)?.map(|found| (id, found)));
        }
        Ok(Some(payments))
    };
    let seen = app.read(freshness, read).await?;
    let payments = seen.value.as_ref().ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    let rows: Vec<_> = payments.iter().map(|(id, found)| found.row(*id, seen.now_ms)).collect();
    Ok(json(StatusCode::OK, &rows, seen.index))
}

fn shown(id: PaymentId, seen: Reading<Option<PaymentAndOrder>>) -> Result<Response, ApiError> {
    let not_found = || ApiError::not_found("payment_not_found").log_index(seen.index);
    let found = seen.value.as_ref().ok_or_else(not_found)?;
    request_record::note_order(found.payment.order);
    let mut response = json(StatusCode::OK, &found.row(id, seen.now_ms), seen.index);
    response.headers_mut().insert(header::ETAG, found.tag().value());
    Ok(response)
}

/// `POST /api/services/payments/:id/:step`: records a step at the provider, and returns the updated payment.
///
/// Steps: `intent`, `action`, `authorized`, `declined`, `captured`, `capture-failed`, `retry-capture`,
/// `authorization-cancelled`, `voided`, `fault`, `movements`, `refund-result`, `retry-unfunded` and
/// `refund-late-money`. Any other step gets 400. The response is 409 if the state of the payment or of the lock does
/// not allow the step.
#[utoipa::path(
    post, path = "/api/services/payments/{id}/{step}", tag = "services", security(("service" = [])),
    params(IfMatchParam), request_body = RecordBody,
    responses((status = 200, description = "Recorded, or already recorded", body = PaymentRow))
)]
pub async fn record(
    State(app): State<App>,
    caller: ServiceCaller,
    PathTexts(id, step): PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let id: PaymentId = path_id(&id, "id")?;
    let command = payment_steps::command(id, payment_steps::read(&step, &body)?)?;
    precondition::check_payment(&app, &headers, id).await?;
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    shown(id, app.read_own(done.index, |state| PaymentAndOrder::read(state, id)).await?)
}
