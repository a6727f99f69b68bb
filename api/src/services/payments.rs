//! Endpoints for the payments service to read payments and record their steps.
//!
//! Each step is a command that the payment's state makes idempotent, so it needs no idempotency key. A duplicate
//! changes nothing. A stale one is rejected with a code that names the payment's current state.
//!
//! The steps for refunds, disputes and faults require cluster version 2. The service reads the version from each
//! payment, and skips these steps below it.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::convert;
use holdfast_events::wire::journal::Journal;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_events::wire::types::{DisputeStatus, OrderStatus, PaymentStatus, PaymentStep, RefundStatus};
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::entities::{ChargeAccount, Dispute, Fence, Order, OrderRefund, Payment, Provider, RefundChannel};
use holdfast_ledger::id::{OrderId, PaymentId, RefundId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::version::Version;
use http::{HeaderMap, StatusCode, header};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::deployment::ProviderName;
use super::payments_refunds::{self, RefundRow};
use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::paging::Paging;
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PageQuery, PathText, PathTexts, QueryOf, ReadQuery, precondition};
use crate::model::payments::ChargeBalance;
use crate::routes::payments::{dispute_status, payment_and_order, refund_status};
use crate::versions;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, path_id};
use crate::wire::headers::{Tag, json};
use crate::wire::shapes::{CurrencyCode, EntityId, IfMatchParam, Time};

/// A payment with all values that the service needs, including the provider's token.
#[derive(Serialize, ToSchema)]
#[schema(as = ServicePayment)]
#[serde(rename_all = "camelCase")]
struct PaymentRow<'a> {
    #[schema(value_type = EntityId)]
    id: PaymentId,
    #[schema(value_type = EntityId)]
    order_id: OrderId,
    #[schema(value_type = EntityId)]
    user_id: UserId,
    #[schema(value_type = String)]
    order_status: OrderStatus,
    #[schema(value_type = String)]
    status: PaymentStatus,
    /// The next step: `authorize`, `capture`, `void` or `refund`. Absent if there is none. Also absent for a partial
    /// refund, which appears only in `refunds`, because an older service would refund the whole remaining amount.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    next: Option<PaymentStep>,
    attempt: u32,
    amount_minor: u64,
    #[schema(value_type = CurrencyCode)]
    currency: Currency,
    /// Opaque. The service sends it back with the authorisation.
    fence: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<&'a str>,
    /// A guest's address, until there is a charge. The charge keeps it through a restore.
    #[serde(skip_serializing_if = "Option::is_none")]
    guest_email: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    intent_id: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    action_url: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<&'a str>,
    /// The amount refunded so far.
    refunded_minor: u64,
    /// The state of a requested refund that is not complete: `pending` or `failed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    refund: Option<RefundStatus>,
    /// The refunds that the ledger requests. Requires cluster version 6, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    refunds: Vec<RefundRow>,
    /// The refunds of all other channels. Requires cluster version 7.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    other_refunds: Vec<RefundRow>,
    /// Present once the payment is captured.
    #[serde(skip_serializing_if = "Option::is_none")]
    balance: Option<ChargeBalance>,
    /// `movements`, each with `kind`, `id` and `amountMinor`; the states of the provider's `refunds`; and `disputedMinor`.
    /// Present from the first refund or dispute on. Requires cluster version 8.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Object>)]
    journal: Option<Journal>,
    /// The provider's error code, if the refund failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    refund_failure: Option<&'a str>,
    /// `opened`, `won` or `lost`, from the seller's point of view.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    dispute: Option<DisputeStatus>,
    /// The error on our side that blocks the service's requests to the provider.
    #[serde(skip_serializing_if = "Option::is_none")]
    fault: Option<&'a str>,
    /// The number of retries of a failed capture or refund. Part of the provider's idempotency keys for those steps.
    tries: u32,
    version: u64,
    /// The cluster version.
    cluster_version: u8,
    /// The lineage of the ledger, which a restore raises.
    lineage: u16,
    /// The cluster's provider, if the ledger stores it.
    provider: ProviderName,
    #[schema(value_type = Time)]
    created_at: Rfc3339,
    /// Milliseconds since the payment began, by ledger time.
    age_ms: u64,
    /// Milliseconds since its last change, by ledger time.
    idle_ms: u64,
}

/// A payment with its order and refunds, and the cluster's version, lineage and provider.
struct PaymentAndOrder {
    payment: Payment,
    order: Order,
    refunds: Vec<(RefundId, OrderRefund)>,
    account: Option<ChargeAccount>,
    guest_email: Option<String>,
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
        let is_last = payment.attempt as usize == order.payments.len();
        let refunds = if is_last { query::refunds_of_order(state, payment.order, &order)? } else { Vec::new() };
        let (cluster_version, lineage) = (state.meta().version, state.meta().lineage);
        let account = query::charge_account(state, &payment, &order)?;
        let is_new =
            payment.next == Some(holdfast_ledger::entities::PaymentStep::Authorize) && payment.intent_id.is_none();
        let is_guests = is_new && query::user(state, order.user)?.is_some_and(|user| user.guest.is_some());
        let guest_email =
            if is_guests { query::personal(state, order.user)?.map(|personal| personal.email) } else { None };
        Ok(PaymentAndOrder { payment, order, refunds, account, guest_email, cluster_version, lineage, provider })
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
}

impl<'a> PaymentRow<'a> {
    fn new(id: PaymentId, found: &'a PaymentAndOrder, now_ms: u64) -> PaymentRow<'a> {
        let PaymentAndOrder { payment, order, refunds, account, cluster_version, lineage, provider, guest_email } =
            found;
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
            status: convert::payment_status(payment.status),
            next: payment.next.filter(|_| !found.refunds_a_part()).map(convert::payment_step),
            attempt: payment.attempt,
            amount_minor: payment.amount_minor,
            currency: payment.currency,
            fence: fence_text(payment.fence),
            token: payment.token.as_deref(),
            guest_email: guest_email.as_deref(),
            intent_id: payment.intent_id.as_deref(),
            action_url: payment.action_url.as_deref(),
            failure: payment.failure.as_deref(),
            refunded_minor: payment.refunded_minor,
            refund,
            refunds: rows(true),
            other_refunds: rows(false),
            balance: account.map(Into::into),
            journal: payment.journal().map(Into::into),
            refund_failure,
            dispute: payment.dispute.map(dispute_status),
            fault: payment.fault.as_deref(),
            tries: payment.tries,
            version: payment.version,
            cluster_version: *cluster_version,
            lineage: *lineage,
            provider: (*provider).into(),
            created_at: rfc3339(payment.created_ms),
            age_ms: now_ms.saturating_sub(payment.created_ms),
            idle_ms: now_ms.saturating_sub(payment.changed_ms),
        }
    }
}

fn fence_text(fence: Fence) -> String {
    format!("{}.{}", fence.index, fence.ordinal)
}

fn parse_fence(text: &str) -> Option<Fence> {
    let (index, ordinal) = text.split_once('.')?;
    Some(Fence { index: index.parse().ok()?, ordinal: ordinal.parse().ok()? })
}

/// The filter of the list.
#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ListQuery {
    /// `open`: only payments with a next step. `troubled`: only payments that need an operator's attention. Default:
    /// all.
    state: Option<String>,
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
    listing: Paging,
) -> Result<Response, ApiError> {
    caller.require(Service::Payments)?;
    let list: List = match query.state.as_deref() {
        None => query::payments,
        Some("open") => query::payments_open,
        Some("troubled") => query::payments_troubled,
        Some(_) => return Err(ApiError::bad_field("state", "invalid", "state must be open or troubled, or omitted")),
    };
    let seen = listing.read(&app, |state, after, limit| page_of(state, list, after, limit)).await?;
    Ok(listing.respond(&seen, |(id, found)| PaymentRow::new(*id, found, seen.now_ms)))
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
        let mut payments = Vec::with_capacity(order.payments.len());
        for id in order.payments {
            payments.extend(PaymentAndOrder::read(state, id)?.map(|found| (id, found)));
        }
        Ok(Some(payments))
    };
    let seen = app.read(freshness, read).await?;
    let payments = seen.value.as_ref().ok_or_else(|| ApiError::not_found("order_not_found").log_index(seen.index))?;
    let rows: Vec<_> = payments.iter().map(|(id, found)| PaymentRow::new(*id, found, seen.now_ms)).collect();
    Ok(json(StatusCode::OK, &rows, seen.index))
}

fn shown(id: PaymentId, seen: Reading<Option<PaymentAndOrder>>) -> Result<Response, ApiError> {
    let not_found = || ApiError::not_found("payment_not_found").log_index(seen.index);
    let found = seen.value.as_ref().ok_or_else(not_found)?;
    let mut response = json(StatusCode::OK, &PaymentRow::new(id, found, seen.now_ms), seen.index);
    response.headers_mut().insert(header::ETAG, found.tag().value());
    Ok(response)
}

/// The details of a step. `intent` has `intentId`, `action` has `url`, and `authorized` has `fence` and optionally
/// `intentId`, which is recorded first if the ledger lacks it. `declined`, `capture-failed` and `refund-failed` have
/// `failure`. `refunded-outside` has `refundedMinor`, the sum so far.
/// `dispute` has `status`, and `fault` has `reason`. `refund-result` has `refundId`, `attempt`, `result` (`pending`,
/// `done`, `failed` with `failure`, or `key_used`). `lost-refund` has `refundId`, `reason` and `amounts`.
/// `outside-refunds` has the payment's `version`, `outsideMinor`, and `failure` if one of them failed.
/// `provider-refunds` has the payment's `version`, `refunds` (each with `id`, `amountMinor`, `result` and `failure`,
/// oldest first), and optionally `disputedMinor`, the cost of disputes about a part.
/// `movements` has the payment's `version`, and a `report` with the charge's `refunds` and `disputes`.
#[derive(Deserialize, ToSchema)]
#[schema(as = PaymentRecord)]
struct RecordBody<'a> {
    #[serde(borrow, rename = "intentId")]
    #[schema(value_type = Option<String>)]
    intent_id: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    url: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    fence: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    failure: Raw<'a>,
    #[serde(borrow, rename = "refundedMinor")]
    #[schema(value_type = Option<u64>)]
    refunded_minor: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    status: Raw<'a>,
    #[serde(borrow)]
    #[schema(value_type = Option<String>)]
    reason: Raw<'a>,
}

impl RecordBody<'_> {
    /// Returns the command of a step; `None` if there is no such step.
    fn command(&self, payment: PaymentId, step: &str) -> Result<Option<Command>, ApiError> {
        let mut errors = FieldErrors::default();
        let mut text = |raw, field| {
            let text = errors.require(fields::text(raw), field, "Invalid value");
            text.map(|text| text.into_owned())
        };
        let command = match step {
            "intent" => text(self.intent_id, "intentId").map(|intent_id| Command::RecordIntent { payment, intent_id }),
            "action" => text(self.url, "url").map(|url| Command::RecordAction { payment, url }),
            "authorized" => {
                let fence = fields::text(self.fence).and_then(|text| parse_fence(&text));
                let fence = errors.require(fence, "fence", "Invalid value");
                fence.map(|fence| Command::RecordAuthorized { payment, fence })
            }
            "declined" => text(self.failure, "failure").map(|failure| Command::RecordDeclined { payment, failure }),
            "captured" => Some(Command::RecordCaptured { payment }),
            "capture-failed" => {
                text(self.failure, "failure").map(|failure| Command::RecordCaptureFailed { payment, failure })
            }
            "retry-capture" => Some(Command::RetryCapture { payment }),
            "authorization-cancelled" => Some(Command::RecordAuthorizationCancelled { payment }),
            "voided" => Some(Command::RecordVoided { payment }),
            "refund-pending" => Some(Command::RecordRefundPending { payment }),
            "refund-failed" => {
                text(self.failure, "failure").map(|failure| Command::RecordRefundFailed { payment, failure })
            }
            "refunded" => Some(Command::RecordRefunded { payment }),
            "refunded-outside" => {
                let sum = errors.require(fields::unsigned(self.refunded_minor), "refundedMinor", "Invalid value");
                sum.map(|amount_refunded_minor| Command::RecordExternalRefund { payment, amount_refunded_minor })
            }
            "dispute" => {
                let status = fields::text(self.status).and_then(|name| parse_dispute(&name));
                let status = errors.require(status, "status", "status must be opened, won or lost");
                status.map(|status| Command::RecordDispute { payment, status })
            }
            "fault" => text(self.reason, "reason").map(|reason| Command::RecordFault { payment, reason }),
            _ => return Ok(None),
        };
        errors.settle(command).map(Some)
    }
}

pub(super) fn parse_dispute(name: &str) -> Option<Dispute> {
    match name {
        "opened" => Some(Dispute::Opened),
        "won" => Some(Dispute::Won),
        "lost" => Some(Dispute::Lost),
        _ => None,
    }
}

/// `POST /api/services/payments/:id/:step`: records a step at the provider, and returns the updated payment.
///
/// Steps: `intent`, `action`, `authorized`, `declined`, `captured`, `capture-failed`, `voided`, `refunded`. Cluster
/// version 2 added `retry-capture`, `authorization-cancelled`, `refund-pending`, `refund-failed`, `refunded-outside`,
/// `dispute` and `fault`. Version 6 added `refund-result`, `lost-refund` and `outside-refunds`, version 7
/// `provider-refunds`, and version 8 `movements`, after which a payment rejects the other steps about refunds and
/// disputes. Below those versions they return 409 `version_too_low`. The response is also 409 if the state of the
/// payment or of the lock does not allow the step.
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
    let mut command = match payments_refunds::command(id, &step, &body)? {
        Some(command) => command,
        None => body.parse::<RecordBody>()?.command(id, &step)?.ok_or_else(|| ApiError::not_found("not_found"))?,
    };
    precondition::check_payment(&app, &headers, id).await?;
    // A restore can lose the record of a charge while the provider authorises it, and without that record nobody could
    // capture or void it.
    if let Command::RecordAuthorized { payment, fence } = command
        && let Some(intent_id) = fields::text(body.parse::<RecordBody>()?.intent_id).map(String::from)
    {
        if versions::has_authorized_charges(app.node.status().version) {
            command = Command::RecordAuthorizedCharge { payment, fence, intent_id, tagged: Default::default() };
        } else {
            app.propose(Actor::Service(caller.0), None, Command::RecordIntent { payment, intent_id }).await??;
        }
    }
    let done = app.propose(Actor::Service(caller.0), None, command).await??;
    shown(id, app.read_own(done.index, |state| PaymentAndOrder::read(state, id)).await?)
}
