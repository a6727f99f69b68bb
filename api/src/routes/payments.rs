//! Payments: one request starts the whole payment, from authorisation to capture, and waits a limited time for the
//! result.
//!
//! The request only begins the payment; the payments service drives it through the routes in
//! [`services`](crate::services). The handler waits for the result in the ledger, so a retry finds the same payment on
//! any node. If the issuer requires a 3-D Secure challenge, the handler responds immediately, because only the buyer
//! can continue.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_events::wire::{Price, convert, types};
use holdfast_ledger::command::{Command, PaymentFields};
use holdfast_ledger::entities::{
    ARRIVED_LATE, CancelReason, Order, OrderStatus, Payment, PaymentStatus, PaymentStep, Policy, Refund,
};
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::limits::{ANSWERS_MAX, LINK_BYTES_MAX, PROVIDER_TEXT_BYTES_MAX};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query;
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::orders::OrderView;
use holdfast_model::payments::{NextAction, PaymentView, failure_code};
use holdfast_raft::node::Consistency;
use holdfast_raft::shown::Subject;
use http::{HeaderMap, StatusCode, header};
use std::borrow::Cow;
use tokio::time::{Instant, sleep_until};

use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::session::Caller;
use crate::extract::{Fresh, PathText, ReadQuery, holder, idempotency};
use crate::routes::answers::{AnswerBody, read_answers};
use crate::routes::orders::{self};
use crate::routes::users;
use crate::wire::cards;
use crate::wire::error::code_groups::ENDED_ORDERS;
use crate::wire::error::{ApiError, payment_refused};
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::{Tag, json, located, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam, IfNoneMatchParam, Problem};

/// The `Retry-After` of a pending payment, in seconds.
const RETRY_AFTER_S: u64 = 2;
/// The original application's message.
const BAD_VALUE: &str = "Invalid value";

request! {
    #[schema(as = NewPayment, example = json!({"orderId": "000000000000000100000000", "token": "tok_visa"}))]
    struct PayBody<'a> {
        /// A confirmation token of Stripe's form (`ctoken_`), or a card's token (`pm_` or `tok_`). Not needed if the order's total is 0.
        token: Option<String>,
        /// The email address to which a guest's tickets are sent. A guest must give it with their first payment.
        email: Option<String>,
        #[serde(rename = "orderId")]
        order_id: Required<EntityId>,
        /// The page to which the buyer returns after a 3-D Secure challenge. Its origin must be one of the shop's
        /// `corsOrigins`, or the shop's own. Default: the order's page in the shop.
        #[serde(rename = "returnUrl")]
        #[schema(format = "uri", max_length = 2_000)]
        return_url: Option<String>,
        /// Answers to the show's questions, which are set first.
        answers: Option<Vec<AnswerBody>>,
    }
}

pub(super) fn payers_payment_view<'a>(
    id: PaymentId,
    payment: &'a Payment,
    order: &Order,
    attempts_left: u32,
) -> PaymentView<'a> {
    PaymentView { attempts_left: Some(attempts_left), ..payment_view(id, payment, order) }
}

pub(super) fn payment_view<'a>(id: PaymentId, payment: &'a Payment, order: &Order) -> PaymentView<'a> {
    let (status, refunded_minor, refund) = payment.shown();
    let late = payment.tagged.late_money.as_ref().map(|_| ARRIVED_LATE);
    PaymentView {
        id,
        order_id: payment.order,
        status: status.into(),
        cancelling: payment.next == Some(PaymentStep::Void) || is_abandoned(payment),
        order_status: convert::order_status(order.status),
        amount: Price::new(payment.amount_minor, payment.currency),
        amount_minor: payment.amount_minor,
        currency: payment.currency,
        attempt: payment.attempt,
        version: payment.version,
        intent_id: payment.intent_id.as_deref().map(Cow::from),
        next_action: payment
            .action_url
            .as_deref()
            .filter(|_| !is_abandoned(payment))
            .map(|url| NextAction { url: url.into() }),
        failure: payment.failure.as_deref().map(for_buyer).or(late).or(payment.price_fault()).map(Cow::from),
        refunded: (refunded_minor > 0).then(|| Price::new(refunded_minor, payment.currency)),
        refund: match payment.next {
            Some(PaymentStep::Refund) => Some(types::RefundStatus::Pending),
            _ => refund_status(refund.as_ref()).0,
        },
        dispute: payment.dispute.map(Into::into),
        attempts_left: None,
        created_at: rfc3339(payment.created_ms),
    }
}

/// Returns whether the payer has given up a payment that the provider may still complete.
fn is_abandoned(payment: &Payment) -> bool {
    payment.status == PaymentStatus::Requested && payment.tagged.abandoned.is_some()
}

/// Returns a decline code as the buyer may see it. Those that suspect the card appear as a general decline, as
/// <https://docs.stripe.com/declines/codes> asks. Operators see the real one.
fn for_buyer(failure: &str) -> &str {
    match failure_code(failure) {
        "fraudulent" | "lost_card" | "merchant_blacklist" | "stolen_card" => "generic_decline",
        other => other,
    }
}

/// Returns the state of a refund, and the provider's code if it failed.
pub fn refund_status(refund: Option<&Refund>) -> (Option<types::RefundStatus>, Option<&str>) {
    match refund {
        None => (None, None),
        Some(Refund::Pending) => (Some(types::RefundStatus::Pending), None),
        Some(Refund::Failed { reason }) => (Some(types::RefundStatus::Failed), Some(reason.as_str())),
    }
}

/// Returns the number of payment attempts left for an order.
pub fn attempts_left(order: &Order, policy: &Policy) -> u32 {
    match order.status {
        OrderStatus::Created => order.attempts_left(policy),
        _ => 0,
    }
}

/// The state of a payment for the waiting buyer.
enum Decision {
    Open,
    /// Respond immediately: a 3-D Secure challenge is required, or no card can be charged this amount.
    NeedsBuyer,
    Complete,
    Declined(String),
    /// The authorisation is voided, because the lock expired or the buyer was banned while it was pending.
    TooLate(OrderStatus),
    /// Its payer has given it up, and the order can be paid in another way.
    Abandoned,
}

fn decision(payment: &Payment, order: &Order) -> Decision {
    match payment.status {
        PaymentStatus::Declined => Decision::Declined(payment.failure.as_deref().map_or("declined", for_buyer).into()),
        PaymentStatus::Voided if payment.tagged.abandoned.is_some() => Decision::Abandoned,
        PaymentStatus::Voided => Decision::TooLate(order.status),
        _ if payment.next == Some(PaymentStep::Void) && payment.tagged.abandoned.is_some() => Decision::Open,
        _ if payment.next == Some(PaymentStep::Void) => Decision::TooLate(order.status),
        PaymentStatus::Requested if payment.action_url.is_some() || payment.price_fault().is_some() => {
            Decision::NeedsBuyer
        }
        PaymentStatus::Requested => Decision::Open,
        _ => Decision::Complete,
    }
}

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(pay), Need::Buy, Load::Exempt)
        .takes_if_match()
        .errors(&["attempts_used_up email_required order_not_found payment_declined sale_suspended seller_banned"])
        .errors(&["answers_required payment_abandoned show_cancelled ticket_changed too_many_requests", ENDED_ORDERS])
        .errors(&["awaits_bank_transfer email_not_proven payments_off"])
        .original()
        .route(routes!(abandon), Need::Buy, Load::Exempt)
        .takes_if_match()
        .errors(&["order_complete"])
        .route(routes!(show), Need::Read, Load::Exempt)
        .original()
}

/// `POST /api/payments` `{token, orderId}`: pays for an order. Returns 201 when the order is complete, and 402 when the
/// card is declined. Returns 202 while the authorisation is pending, or if the buyer must confirm it at
/// `nextAction`. After a 402 the buyer may try another card while `attemptsLeft` is above 0: the tickets
/// stay locked until the order expires. An order whose total is 0 completes without a payment, and the response is 200
/// with the order.
#[utoipa::path(
    post, path = "/api/payments", tag = "payments", security(("session" = [])), params(IdempotencyParam),
    request_body = PayBody,
    responses(
        (status = 200, description = "The order is complete, and nothing was charged", body = OrderView),
        (
            status = 201, description = "The order is complete", body = PaymentView,
            headers(("Location" = String, description = "The payment")),
        ),
        (
            status = 202, description = "The payment is pending: poll the URL in Location", body = PaymentView,
            headers(("Location" = String, description = "The payment"), ("Retry-After" = u64, description = "Seconds until the next poll")),
        ),
        (status = 402, description = "Declined", body = Problem),
        (status = 404, description = "There is no such order", body = Problem),
        (status = 409, description = "The order expired during the authorisation", body = Problem),
    )
)]
pub async fn pay(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (body, mut field_errors) = (body.parse_known::<PayBody>()?, FieldErrors::default());
    let order = fields::id::<OrderId>(body.order_id);
    let mut caller = holder::of(&app, caller, order.map(|order| order.0)).await?;
    let mut free = match order {
        Some(order) => free_order(&app, &caller, order, body.token.is_some()).await?,
        None => None,
    };
    if free.is_none() && !app.takes_payments() {
        return Err(ApiError::conflict("payments_off", "This shop takes no payments"));
    }
    let token = if free.is_some() { None } else { token(body.token, &mut field_errors) };
    let order = field_errors.require(order, "orderId", BAD_VALUE);
    let email = body.email.and_then(|raw| users::new_email(Some(raw), &mut field_errors));
    let return_url = return_url(&app, body.return_url, &mut field_errors);
    let answers = body.answers.map(|_| read_answers(fields::array(body.answers, ANSWERS_MAX), &mut field_errors));
    let answers = answers.filter(|answers| !answers.is_empty());
    let order = field_errors.settle(order)?;
    let mut address = match email {
        Some(email) => address_command(&app, &caller, order, email).await?,
        None => None,
    };
    // A guest's first address leaves the order with them, so the payment need not wait for that result.
    let has_address =
        |state: &Ledger| Ok(query::personal(state, caller.signed_in.user)?.is_some_and(|it| !it.email.is_empty()));
    let goes_alone = |_: &mut Command| {
        free.is_some() || headers.contains_key(header::IF_MATCH) || app.node.read_now(has_address) != Ok(false)
    };
    if let Some(command) = address.take_if(goes_alone) {
        match app.propose(caller.actor(), None, command).await? {
            Ok(Done { reply: Reply::Holder { user }, .. }) => (caller, free) = (caller.as_holder(user), None),
            Err(rejected)
                if matches!(
                    rejected.refusal,
                    Refusal::Invalid { .. } | Refusal::TooMany { .. } | Refusal::EmailNotProven
                ) =>
            {
                return Err(rejected.into());
            }
            // A concurrent request has changed the order, and the payment's own result says how.
            Err(_) => caller = holder::of(&app, caller, Some(order.0)).await?,
            Ok(_) => {}
        }
    }
    if let Some(seen) = free.filter(|seen| seen.value.as_ref().is_some_and(|it| it.status == OrderStatus::Complete)) {
        // A free order without required questions completes at its lock, before its answers come.
        if let Some(answers) = answers {
            app.propose(caller.actor(), None, Command::SetAnswers { order, answers, tagged: Default::default() })
                .await??;
        }
        return orders::respond(&app, StatusCode::OK, order, seen, None).await;
    }
    let confirmation = Command::confirm_order(order, answers.clone());
    let command = match token {
        Some(token) => {
            Command::begin_payment(order, Secret(token), PaymentFields { return_url: return_url.map(Secret), answers })
        }
        None => confirmation.clone(),
    };
    let result = match address {
        Some(address) => idempotency::once_after(&app, &caller, &headers, address, command).await?,
        None => idempotency::once(&app, &caller, &headers, command).await?,
    };
    let done = match result {
        Ok(done) => done,
        // The order is free, but this node had not applied it yet when `free_order` read it.
        Err(rejected) if matches!(rejected.refusal, Refusal::NothingToPay { .. }) => {
            app.propose(caller.actor(), None, confirmation).await??
        }
        Err(rejected) => {
            let error = payment_refused(&rejected.refusal, rejected.now_ms).log_index(rejected.decided_at);
            return Err(error.replayed(rejected.replayed));
        }
    };
    match done.reply {
        Reply::Payment { payment: id, .. } => Ok(marked(wait_for_decision(&app, id, &done).await?, done.replayed)),
        _ => orders::respond_to_command(&app, StatusCode::OK, &done).await,
    }
}

/// Returns the command that gives an order the address which came with its payment, if one is needed.
async fn address_command(
    app: &App,
    caller: &Caller,
    order: OrderId,
    email: String,
) -> Result<Option<Command>, ApiError> {
    let is_payable = |state: &Ledger| {
        let own = query::order(state, order)?.filter(|order| order.user == caller.signed_in.user);
        Ok(own.is_some_and(|order| match order.status {
            OrderStatus::Created => state.meta().now_ms < order.deadline_ms,
            // A free order is complete at once if its guest has given an address before.
            OrderStatus::Complete => order.total_minor() == 0,
            _ => false,
        }))
    };
    let email = users::given_address(app, caller, email, is_payable).await?;
    Ok(email.map(|email| Command::SetOrderEmail { order, email, tagged: Default::default() }))
}

/// Returns the caller's order if its total is 0. A request with a token never waits for this node to catch up.
async fn free_order(
    app: &App,
    caller: &Caller,
    id: OrderId,
    has_token: bool,
) -> Result<Option<Reading<Option<Order>>>, ApiError> {
    let mut seen = app.read(Consistency::Stale, |state| query::order(state, id)).await?;
    // The order may have been placed through another node a moment ago. Its id contains the log index that created it.
    if !has_token && seen.value.is_none() && seen.index < id.0.log_index() {
        seen = app.read(Consistency::Linearizable, |state| query::order(state, id)).await?;
    }
    let is_free = |order: &Order| order.user == caller.signed_in.user && order.total_minor() == 0;
    Ok(seen.value.as_ref().is_some_and(is_free).then_some(seen))
}

/// Parses a provider's token. A card number is rejected before anything can store it.
fn token(raw: Raw, field_errors: &mut FieldErrors) -> Option<String> {
    let token = fields::text(raw).filter(|token| !token.trim().is_empty() && token.len() <= PROVIDER_TEXT_BYTES_MAX);
    let token = field_errors.require(token, "token", BAD_VALUE)?;
    if cards::has_number(&token) {
        let message = "Send a provider's token, never a card number";
        field_errors.add("token", "raw_card_number", message);
        return None;
    }
    let is_token = |text: &str| text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-'));
    field_errors.require(is_token(&token).then(|| token.into_owned()), "token", BAD_VALUE)
}

/// Parses the URL to which the buyer returns, if there is one.
fn return_url(app: &App, raw: Raw, field_errors: &mut FieldErrors) -> Option<String> {
    let url = fields::text(Some(raw?)).filter(|url| app.shop().allows_return_to(url));
    if url.is_none() {
        let message = format!(
            "Must be a URL of at most {LINK_BYTES_MAX} ASCII characters, whose origin is the shop's own or one of its \
             corsOrigins"
        );
        field_errors.add("returnUrl", "invalid", message);
    }
    url.map(Cow::into_owned)
}

/// Waits until the ledger has the result of a payment, for at most the configured `payment_wait`.
async fn wait_for_decision(app: &App, id: PaymentId, done: &Done) -> Result<Response, ApiError> {
    let _waiting = app.priority.payment();
    let deadline = Instant::now() + app.settings.payment_wait;
    let take = |subject| match subject {
        Subject::Payment { payment, order } => Some(((*payment, order), None)),
        _ => None,
    };
    let read =
        |state: &Ledger| Ok(payment_and_order(state, id)?.map(|found| (found, Some(state.store().watch([id.0])))));
    let mut seen = app.result_of(done, take, read).await?;
    loop {
        let ((payment, order), watch) = seen.value.ok_or_else(|| ApiError::not_found("payment_not_found"))?;
        let index = seen.index;
        match decision(&payment, &order) {
            Decision::Complete => return Ok(begun(StatusCode::CREATED, id, &payment, &order, index)),
            Decision::Declined(failure) => {
                let read = |state: &Ledger| Ok(attempts_left(&order, &state.meta().policy));
                let attempts_left = app.node.read(Consistency::Stale, read).await.unwrap_or_default();
                let declined = ApiError::declined(&failure).member("paymentId", &id);
                return Err(declined.member("attemptsLeft", &attempts_left).log_index(index));
            }
            Decision::TooLate(status) => return Err(too_late(status).member("paymentId", &id).log_index(index)),
            Decision::Abandoned => {
                let error =
                    ApiError::conflict("payment_abandoned", "The payment was given up; the order can be paid again");
                return Err(error.member("paymentId", &id).log_index(index));
            }
            Decision::NeedsBuyer => return Ok(undecided(id, &payment, &order, index)),
            Decision::Open => {}
        }
        let undecided = || Ok(undecided(id, &payment, &order, index));
        let changed = async {
            match watch {
                Some(watch) => watch.changed().await,
                // The first result may be the leader's, and this node may not have the payment yet.
                None => {
                    app.node.applied_beyond(index - 1).await;
                }
            }
        };
        tokio::select! {
            biased;
            () = sleep_until(deadline) => return undecided(),
            () = app.removed() => return undecided(),
            () = changed => {}
        }
        seen = match app.read_own(index, read).await {
            Ok(seen) => seen,
            // The payment has begun, and continues even if this node stops.
            Err(_) => return undecided(),
        };
    }
}

fn too_late(status: OrderStatus) -> ApiError {
    match status {
        OrderStatus::Cancelled(CancelReason::Banned) => ApiError::not_signed_in(),
        _ => ApiError::expired_while_paying(),
    }
}

/// Returns the response for a payment that has begun. Its entity tag differs from that of a `GET`, which also includes
/// `attemptsLeft`.
fn begun(status: StatusCode, id: PaymentId, payment: &Payment, order: &Order, log_index: u64) -> Response {
    let response = json(status, &payment_view(id, payment, order), log_index);
    let mut response = located(response, &format!("/api/payments/{id}"));
    response.headers_mut().insert(header::ETAG, Tag::of(payment.version).with(&[order.version]).value());
    response
}

/// Returns 202: the authorisation is pending.
fn undecided(id: PaymentId, payment: &Payment, order: &Order, log_index: u64) -> Response {
    let mut response = begun(StatusCode::ACCEPTED, id, payment, order, log_index);
    response.headers_mut().insert(header::RETRY_AFTER, RETRY_AFTER_S.into());
    response
}

pub type Found = Option<(Payment, Order)>;

pub fn payment_and_order(state: &Ledger, id: PaymentId) -> Result<Found, StoreError> {
    let Some(payment) = query::payment(state, id)? else { return Ok(None) };
    Ok(query::order(state, payment.order)?.map(|order| (payment, order)))
}

/// `GET /api/payments/:id`: returns one of the caller's payments.
#[utoipa::path(
    get, path = "/api/payments/{id}", tag = "payments", security(("session" = [])),
    params(ReadQuery, IfNoneMatchParam),
    responses(
        (status = 200, description = "The payment", body = PaymentView),
        (status = 304, description = "Not modified"),
    )
)]
pub async fn show(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let id: PaymentId = path_id(&id, "id")?;
    let find = |state: &Ledger| {
        let found = payment_and_order(state, id)?;
        Ok(found.map(|(payment, order)| {
            let attempts_left = attempts_left(&order, &state.meta().policy);
            (payment, order, attempts_left)
        }))
    };
    let seen = app.read(freshness, find).await?;
    let found = seen.value.ok_or_else(|| ApiError::not_found("payment_not_found").log_index(seen.index));
    let (payment, order, attempts_left) = found?;
    if payment.user != caller.signed_in.user {
        return Err(ApiError::not_owner().log_index(seen.index));
    }
    let tag = Tag::of(payment.version).with(&[order.version, attempts_left.into()]);
    if let Some(response) = tag.not_modified(&headers, seen.index) {
        return Ok(response);
    }
    let view = payers_payment_view(id, &payment, &order, attempts_left);
    let mut response = json(StatusCode::OK, &view, seen.index);
    response.headers_mut().insert(header::ETAG, tag.value());
    Ok(response)
}

/// `DELETE /api/payments/:id`: gives up one of the caller's payments, to pay in another way. Once the provider has
/// cancelled it, it is `voided`, and its order is `created` again with the same `expiresAt` and `attemptsLeft`. If the
/// buyer's money comes first, it completes the order.
#[utoipa::path(
    delete, path = "/api/payments/{id}", tag = "payments", security(("session" = [])), params(IdempotencyParam),
    responses(
        (
            status = 202, description = "The payment is being cancelled, or has ended: poll the URL in Location",
            body = PaymentView,
            headers(("Location" = String, description = "The payment"), ("Retry-After" = u64, description = "Seconds until the next poll")),
        ),
        (status = 409, description = "The order is complete", body = Problem),
    )
)]
pub async fn abandon(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let id: PaymentId = path_id(&id, "id")?;
    let command = Command::AbandonPayment { payment: id, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let seen = app.read_own(done.index, |state| payment_and_order(state, id)).await?;
    let (payment, order) = seen.value.ok_or_else(|| ApiError::not_found("payment_not_found"))?;
    Ok(marked(undecided(id, &payment, &order, seen.index), done.replayed))
}
