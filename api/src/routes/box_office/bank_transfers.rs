//! Orders that are paid by bank transfer: the request, the staff's search, and money that buys nothing.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::bank_reference::orders_in;
use holdfast_events::order_number::order_number;
use holdfast_ledger::command::{BankMoneyFields, BankRequest, Command, MoneyAction, Service};
use holdfast_ledger::entities::{Order, Permission};
use holdfast_ledger::id::{OrderId, UserId};
use holdfast_ledger::limits::ANSWERS_MAX;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::bank_transfers::PaymentRequestView;
use holdfast_model::orders::OrderView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::IntoParams;

use super::actions::ids;
use super::buyer_name::read_name;
use super::view::{Reader, ShowOrder, precheck, respond_to_command};
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::Need;
use crate::extract::holder::Holder;
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::{LongListing, PAGES_MAX};
use crate::extract::roles::ServiceCaller;
use crate::extract::session::Caller;
use crate::extract::{
    Fresh, Limited, PageQuery, PathText, PathTexts, QueryOf, ReadQuery, acting, address_quota, idempotency,
};
use crate::routes::answers::{AnswerBody, read_answers};
use crate::routes::bank_view::read_payment_request;
use crate::routes::door::entry_window::zone_of;
use crate::routes::door::named_order;
use crate::routes::expected::{ExpectedBody, read_expected};
use crate::routes::orders;
use crate::routes::users::new_email;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, filled, path_id, request};
use crate::wire::headers::json;
use crate::wire::shapes::{Amount, IdempotencyParam, Problem, Time};

request! {
    /// The request for a bank transfer. The body may be omitted.
    #[schema(as = NewBankTransfer, example = json!({"name": "Lovelace Engines Ltd"}))]
    #[serde(rename_all = "camelCase")]
    pub struct RequestBody<'a> {
        /// The person or firm who pays, in up to 100 characters. It becomes the order's name, by which staff find it.
        name: Option<String>,
        /// For the buyer: answers to the show's questions, which are set first.
        answers: Option<Vec<AnswerBody>>,
        /// For staff: the address of a hold. A new one gets the payment request again.
        email: Option<String>,
        /// For staff: another time to pay, at the latest the show's start. Without an offset, it is in the show's zone.
        pay_by: Option<Time>,
    }
}

/// `POST /api/orders/:id/bank-transfer`: lets a lock wait for a transfer to the organiser's account, and emails the
/// payment request. Its buyer sends it, or the show's staff for a hold. A repeated request changes nothing, unless staff
/// send `payBy` or `email`.
#[utoipa::path(
    post, path = "/api/orders/{id}/bank-transfer", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = Option<RequestBody>,
    responses(
        (status = 200, description = "The order, with `bankTransfer` and its new deadline", body = OrderView),
        (status = 409, description = "The order cannot be paid in this way", body = Problem),
    )
)]
pub async fn request_bank_transfer(
    State(app): State<App>,
    Holder(caller): Holder,
    limited: Limited,
    PathText(id): PathText,
    headers: HeaderMap,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let (order, sent) = (path_id(&id, "orderId")?, body.parse_known::<RequestBody>()?);
    let of_staff = orders::left_to_staff(&app, &caller, order).await?.and_then(|it| it.shows.first().copied());
    caller.check_scope(if of_staff.is_some() { Need::Sell } else { Need::Buy })?;
    let zone = match of_staff {
        Some(show) => Some(zone_of(&precheck(&app, &caller, show, Permission::Issue).await?.details)),
        None => None,
    };
    let mut errors = FieldErrors::default();
    let request = BankRequest {
        name: sent.name.and_then(|_| read_name(sent.name, &mut errors)).unwrap_or_default(),
        answers: sent
            .answers
            .map_or(Vec::new(), |_| read_answers(fields::array(sent.answers, ANSWERS_MAX), &mut errors)),
        email: sent.email.and_then(|_| new_email(sent.email, &mut errors)),
        pay_by_ms: errors.time_ms(filled(sent.pay_by), "payBy", zone.as_ref()),
    };
    if of_staff.is_some() && !request.answers.is_empty() {
        errors.add("answers", "invalid", "Staff set answers with PUT /api/orders/{id}/answers");
    }
    let request = Box::new(errors.settle(Some(request))?);
    let command = Command::RequestBankTransfer { order, request, tagged: Default::default() };
    let Some(show) = of_staff else {
        let done = idempotency::once(&app, &caller, &headers, command).await??;
        return orders::respond_to_command(&app, StatusCode::OK, &done).await;
    };
    let limited = address_quota::of_box_office(&app, &caller, limited, show).await?;
    address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}

/// Responds with the payment request of an order that `check` accepts.
async fn respond_with_request(
    app: &App,
    freshness: Consistency,
    id: OrderId,
    check: impl Fn(&Ledger, &Order) -> Result<Result<(), ApiError>, StoreError> + Send + Sync,
) -> Result<Response, ApiError> {
    let find = |state: &Ledger| {
        let Some(order) = query::order(state, id)? else { return Ok(Err(ApiError::not_found("order_not_found"))) };
        if let Err(error) = check(state, &order)? {
            return Ok(Err(error));
        }
        let none = || ApiError::conflict("no_payment_request", "The order does not wait for a bank transfer");
        Ok(read_payment_request(state, id, &order)?.ok_or_else(none))
    };
    let seen = app.read(freshness, find).await?;
    let view = seen.value.map_err(|error| error.log_index(seen.index))?;
    Ok(json(StatusCode::OK, &view, seen.index))
}

/// `GET /api/orders/:id/bank-transfer`: returns the payment request of an order that waits for a bank transfer. For its
/// buyer, whose key needs `read`, and for the show's staff, whose key needs `sell`.
#[utoipa::path(
    get, path = "/api/orders/{id}/bank-transfer", tag = "orders", security(("session" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "The payment request", body = PaymentRequestView),
        (status = 409, description = "The order waits for no bank transfer", body = Problem),
    )
)]
pub async fn payment_request(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let check = |state: &Ledger, order: &Order| {
        if order.user == caller.signed_in.user {
            return Ok(caller.check_scope(Need::Read));
        }
        let may_find = |it| query::may(state, caller.principal(), it, Permission::FindOrders);
        let is_staff = order.bank_transfer().map_or(Ok(false), |transfer| may_find(transfer.organiser))?;
        Ok(if is_staff { caller.check_scope(Need::Sell) } else { Err(ApiError::not_owner()) })
    };
    respond_with_request(&app, freshness, path_id(&id, "orderId")?, check).await
}

/// `GET /api/services/orders/:id/bank-transfer`: returns an order's payment request, for its buyer's emails.
#[utoipa::path(
    get, path = "/api/services/orders/{id}/bank-transfer", tag = "services", security(("service" = [])), params(ReadQuery),
    responses(
        (status = 200, description = "The payment request", body = PaymentRequestView),
        (status = 409, description = "The order waits for no bank transfer", body = Problem),
    )
)]
pub async fn payment_request_to_send(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    respond_with_request(&app, freshness, path_id(&id, "id")?, |_, _| Ok(Ok(()))).await
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct BankTransfersQuery {
    /// A line of the bank statement with a reference in it, an order's number, or words. Each word must begin a word of the
    /// order's name or customer, or be at least 3 characters of the buyer's email address.
    q: Option<String>,
    /// `true`: only those whose money is awaited or has to be repaid, the oldest first. Not with `q`.
    open: Option<bool>,
}

/// Returns an organiser's bank transfers whose references are in a text, or else whose numbers are.
fn named(state: &Ledger, organiser: UserId, typed: &str) -> Result<Vec<(OrderId, Order)>, StoreError> {
    let mut ids = BTreeSet::from_iter(orders_in(typed));
    if ids.is_empty() {
        // Among other words, only a whole number counts, because any amount would pass for a shortened one.
        let whole =
            |word: &str| named_order(word).filter(|id| order_number(&id.to_string()).eq_ignore_ascii_case(word));
        let words = typed.split(|it: char| !it.is_ascii_alphanumeric() && it != '-');
        ids.extend(words.filter_map(whole).chain(named_order(typed)));
    }
    let mut found = Vec::new();
    for id in ids {
        found.extend(query::bank_transfer_of(state, organiser, id)?.map(|order| (id, order)));
    }
    Ok(found)
}

/// `GET /api/organisers/me/bank-transfers`: returns the organiser's orders with a bank transfer, of all dates and of any
/// status, the newest first. For their staff. Without `limit` and `cursor` a page has up to 1,000.
#[utoipa::path(
    get, path = "/api/organisers/me/bank-transfers", tag = "box office", security(("session" = [])),
    params(BankTransfersQuery, PageQuery),
    responses((status = 200, description = "A page of orders", body = Vec<OrderView>))
)]
pub async fn bank_transfers(
    State(app): State<App>,
    caller: Caller,
    QueryOf(asked): QueryOf<BankTransfersQuery>,
    LongListing(mut listing): LongListing,
) -> Result<Response, ApiError> {
    let typed = asked.q.as_deref().unwrap_or_default().trim();
    let only_open = asked.open == Some(true);
    let mut errors = FieldErrors::default();
    if only_open && !typed.is_empty() {
        errors.add("open", "ambiguous", "Give open without q");
    }
    errors.settle(Some(()))?;
    let organiser = acting::workplace(&app, &caller, Permission::FindOrders, Consistency::Linearizable).await?;
    let for_staff = |state: &Ledger, Page { rows, next }| -> Result<Page<ShowOrder>, StoreError> {
        let read = |row| ShowOrder::of_organiser(state, caller.principal(), organiser, row);
        Ok(Page { rows: Vec::into_iter(rows).map(read).collect::<Result<_, _>>()?, next })
    };
    let exact = |state: &Ledger| for_staff(state, Page { rows: named(state, organiser, typed)?, next: None });
    let mut seen = listing.read_first(&app, exact).await?;
    if seen.value.rows.is_empty() {
        let mut search = query::OrderSearch::new(organiser, typed);
        app.read_in_steps(PAGES_MAX, &mut |state: &Ledger| search.prepare(state)).await?;
        let find = |state: &Ledger, after: Option<&Cursor>, limit: usize| match only_open {
            true => for_staff(state, query::open_bank_transfers(state, organiser, after, limit)?),
            false => for_staff(state, query::bank_transfers(state, &search, after, limit)?),
        };
        seen = listing.search_long(&app, find).await?;
    }
    Ok(listing.respond(&seen, |order| order.view(seen.time, seen.extensions_max)))
}

request! {
    /// The money that has arrived for an ended order.
    #[schema(as = ReceivedMoney, example = json!({"amount": 120}))]
    pub struct MoneyBody<'a> {
        /// All that has arrived and is not repaid yet. It replaces an earlier amount, so 0 corrects a mistake.
        amount: Required<Amount>,
        /// `true` confirms an amount above three times the order's total.
        #[serde(rename = "largeAmount")]
        large_amount: Option<bool>,
        expected: Option<ExpectedBody>,
    }
}

/// `POST /api/shows/:id/orders/:orderId/received`: records money that has arrived for an ended bank transfer, and so has
/// to go back. The buyer is notified, and the order is among the repayments that are due until it is sent to `…/repaid`.
/// For the show's staff.
#[utoipa::path(
    post, path = "/api/shows/{id}/orders/{orderId}/received", tag = "box office", security(("session" = [])),
    params(IdempotencyParam), request_body = MoneyBody,
    responses(
        (status = 200, description = "The order, with `bankTransfer.repaymentDue`", body = OrderView),
        (status = 409, description = "The order has not ended", body = Problem),
    )
)]
pub async fn record_bank_money(
    State(app): State<App>,
    caller: Caller,
    path: PathTexts,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (show, order) = ids(&path)?;
    let (sent, mut errors) = (body.parse_known::<MoneyBody>()?, FieldErrors::default());
    let amount = errors.require(fields::decimal(sent.amount), "amount", "Must be an amount such as 10.50");
    let tagged = BankMoneyFields { large: errors.flag(sent.large_amount, "largeAmount").then_some(()) };
    let action = MoneyAction::RecordBankMoney { show, order, amount: errors.settle(amount)?, tagged };
    let command = action.expecting(read_expected(sent.expected)?);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    respond_to_command(&app, StatusCode::OK, (Reader::new(show, &caller), order), &done).await
}
