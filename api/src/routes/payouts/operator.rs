//! What sellers are owed, and the operator's payouts and adjustments.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::Price;
use holdfast_intake::email;
use holdfast_intake::text::nfc;
use holdfast_ledger::command::{ApprovalFields, Command, MoneyAction};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::{PAGE_ROWS_MAX, PAYOUT_MINOR_MAX, REASON_CHARS_MAX};
use holdfast_ledger::money::{Currency, Decimal};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::query::{BalanceFilter, Cursor};
use holdfast_model::choices;
use holdfast_model::payouts::{BalanceTotalsView, BalanceView, PayoutAccountStatus, PayoutView, SignedAmount};
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::no_body::OptionalBody;
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{Fresh, PageQuery, PathText, QueryOf, ReadQuery, idempotency};
use crate::routes::expected::{ExpectedBody, read_expected};
use crate::wire::error::ApiError;
use crate::wire::fields;
use crate::wire::fields::{FieldErrors, Raw, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, IdempotencyParam, Problem};

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum BalanceState {
    Due,
    Requested,
    Failed,
    Uncovered,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(rename_all = "camelCase")]
pub struct BalancesQuery {
    /// Only those with money that is due, with a transfer in progress, with one that needs the operator, or with refunds
    /// that wait for them.
    #[param(inline)]
    state: Option<BalanceState>,
    /// Only those of one seller, in any state.
    #[param(value_type = Option<EntityId>)]
    seller_id: Option<UserId>,
    /// Only those whose seller's email address contains this, in any case. A page may then be short or empty, and still
    /// have a next one.
    part: Option<String>,
}

/// `GET /api/operator/balances`: returns the sellers' balances.
#[utoipa::path(
    get, path = "/api/operator/balances", tag = "operators", security(("session" = ["operator-read"])),
    params(BalancesQuery, PageQuery),
    responses((status = 200, description = "A page of balances", body = Vec<BalanceView>))
)]
pub async fn all_balances(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(wanted): QueryOf<BalancesQuery>,
    listing: Paging,
) -> Result<Response, ApiError> {
    let filter = match (wanted.seller_id, wanted.state) {
        (Some(seller), _) => BalanceFilter::Seller(seller),
        (_, Some(BalanceState::Due)) => BalanceFilter::Due,
        (_, Some(BalanceState::Requested)) => BalanceFilter::Requested,
        (_, Some(BalanceState::Failed)) => BalanceFilter::Failed,
        (_, Some(BalanceState::Uncovered)) => BalanceFilter::Uncovered,
        (None, None) => BalanceFilter::All,
    };
    let part = nfc(wanted.part.as_deref().unwrap_or_default().trim()).to_lowercase();
    let has_part = |address: &str| [address, &email::shown(address)].iter().any(|it| it.to_lowercase().contains(&part));
    let read = |state: &Ledger, after: Option<&Cursor>, limit| {
        let (page, mut rows) = (query::balances(state, filter, after, limit)?, Vec::new());
        for row in &page.rows {
            let email = query::personal(state, row.key.seller)?.map(|personal| personal.email);
            let email = email.or_else(|| row.balance.tagged.payee.clone());
            if !part.is_empty() && !email.as_deref().is_some_and(has_part) {
                continue;
            }
            let account = Some(PayoutAccountStatus::of(&state.payout_account(row.key.provider, row.key.seller)?));
            rows.push(BalanceView { seller_id: Some(row.key.seller), email, account, ..BalanceView::new(row) });
        }
        Ok(query::Page { rows, next: page.next })
    };
    Ok(listing.respond(&listing.search(&app, read).await?, |row| row))
}

/// `GET /api/operator/balance-totals`: returns the sums of all sellers' balances.
#[utoipa::path(
    get, path = "/api/operator/balance-totals", tag = "operators", security(("session" = ["operator-read"])),
    params(ReadQuery),
    responses((status = 200, description = "The sums in each currency", body = Vec<BalanceTotalsView>))
)]
pub async fn balance_totals(
    State(app): State<App>,
    _: OperatorReader,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let read = |state: &Ledger| {
        let mut views = Vec::new();
        for (currency, sums) in query::balance_totals(state)? {
            let amount = |minor| SignedAmount::new(minor, currency);
            let [owed, due, debts, paid_out] =
                [sums.owed_minor, sums.due_minor, sums.debts_minor, sums.paid_out_minor].map(amount);
            let fees = query::fee_total(state, currency)?.map(amount);
            views.push(BalanceTotalsView { currency, owed, due, debts, paid_out, fees });
        }
        Ok(views)
    };
    app.read(freshness, read).await.map(|seen| json(StatusCode::OK, &seen.value, seen.index))
}

request! {
    #[schema(as = RefundApproval)]
    struct ApprovalBody<'a> {
        /// Approves only the refunds in this currency. Requires cluster version 12.
        currency: Option<CurrencyCode>,
        expected: Option<ExpectedBody>,
    }
}

/// `POST /api/operator/balances/:sellerId/approve-refunds`: has all refunds paid that now wait for this seller's
/// balances. The seller owes that money from then on.
#[utoipa::path(
    post, path = "/api/operator/balances/{sellerId}/approve-refunds", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam), request_body = Option<ApprovalBody>,
    responses(
        (status = 200, description = "The seller's balances. Many refunds take a moment", body = Vec<BalanceView>),
        (status = 404, description = "There is no such seller", body = Problem),
    )
)]
pub async fn approve_refunds(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    PathText(seller): PathText,
    OptionalBody(body): OptionalBody,
) -> Result<Response, ApiError> {
    let seller = fields::path_id(&seller, "sellerId")?;
    let (sent, mut errors) = (body.parse_known::<ApprovalBody>()?, FieldErrors::default());
    let currency =
        errors.optional(sent.currency, fields::id, "currency", "Currency must be an ISO 4217 code such as USD");
    let tagged = errors.settle(Some(ApprovalFields { currency }))?;
    let command = MoneyAction::ApproveRefunds { seller, tagged }.expecting(read_expected(sent.expected)?);
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(balances_at(&app, seller, done.index, StatusCode::OK).await?, done.replayed))
}

/// Responds with a seller's balances after the entry at `index`.
async fn balances_at(app: &App, seller: UserId, index: u64, status: StatusCode) -> Result<Response, ApiError> {
    let read = |state: &Ledger| query::balances(state, BalanceFilter::Seller(seller), None, PAGE_ROWS_MAX);
    let seen = app.read_own(index, read).await?;
    Ok(json(status, &seen.value.rows.iter().map(BalanceView::new).collect::<Vec<_>>(), seen.index))
}

/// `GET /api/operator/unknown-transfers`: returns the provider's transfers to sellers whom a restore has lost.
#[utoipa::path(
    get, path = "/api/operator/unknown-transfers", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery),
    responses((status = 200, description = "A page of transfers", body = Vec<PayoutView>))
)]
pub async fn unknown_transfers(
    State(app): State<App>,
    _: OperatorReader,
    listing: Paging,
) -> Result<Response, ApiError> {
    let seen = listing.read(&app, query::unknown_transfers).await?;
    Ok(listing.respond(&seen, |it| PayoutView {
        id: it.payout,
        seller_id: it.seller,
        currency: it.currency,
        amount: Price::new(it.amount_minor, it.currency),
        reference: Some(it.id.clone()),
    }))
}

fn named_balance(seller: Raw, currency: Raw) -> Result<(UserId, Currency), ApiError> {
    let mut errors = FieldErrors::default();
    let seller = errors.require(fields::id(seller), "sellerId", "Must be the id of an account");
    let currency = errors.require(fields::id(currency), "currency", "Currency must be an ISO 4217 code such as USD");
    errors.settle(seller.zip(currency))
}

/// Parses an amount other than 0, which may be negative.
fn signed_minor(raw: Raw, currency: Currency) -> Option<i64> {
    let text = fields::scalar(raw).unwrap_or(raw?.get().into());
    let (sign, size) = text.trim().strip_prefix('-').map_or((1, text.trim()), |size| (-1, size));
    let minor = size.parse::<Decimal>().ok()?.to_minor(currency).ok()?;
    (1..=PAYOUT_MINOR_MAX).contains(&minor).then(|| sign * minor as i64)
}

request! {
    #[schema(as = NewPayout)]
    #[serde(rename_all = "camelCase")]
    struct PayoutBody<'a> {
        seller_id: Required<EntityId>,
        currency: Required<CurrencyCode>,
        /// For a payout by hand, like `reference`.
        amount: Option<Amount>,
        /// The reference of the bank transfer. A seller has each only once.
        reference: Option<String>,
        /// `provider` transfers all that is due.
        channel: Option<choices::PayoutByProvider>,
        expected: Option<ExpectedBody>,
    }
}

/// `POST /api/operator/payouts`: records a payout before the operator makes the bank transfer, or has the provider
/// transfer what is due.
#[utoipa::path(
    post, path = "/api/operator/payouts", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = PayoutBody,
    responses(
        (status = 201, description = "The payout by hand is recorded", body = PayoutView),
        (status = 202, description = "The transfer is requested", body = PayoutView),
        (status = 404, description = "There is no such seller", body = Problem),
        (status = 409, description = "It cannot be paid now", body = Problem),
    )
)]
pub async fn pay_out(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body: PayoutBody = body.parse_known()?;
    let ((seller, currency), tagged) = (named_balance(body.seller_id, body.currency)?, Default::default());
    let (status, reference, action) = if body.channel.is_none() {
        let (mut errors, amount) = (FieldErrors::default(), signed_minor(body.amount, currency));
        let amount = errors.require(
            amount.and_then(|minor| minor.try_into().ok()),
            "amount",
            "Use an amount above 0 in this currency, such as 10.50",
        );
        let reference = errors.line(body.reference, "reference", REASON_CHARS_MAX);
        let (amount_minor, reference) = errors.settle(amount.zip(reference))?;
        (
            StatusCode::CREATED,
            Some(reference.clone()),
            MoneyAction::RecordPayout { seller, currency, amount_minor, reference, tagged },
        )
    } else if fields::text(body.channel).as_deref() == Some("provider") && body.amount.or(body.reference).is_none() {
        (StatusCode::ACCEPTED, None, MoneyAction::RequestPayout { seller, currency, tagged })
    } else {
        return Err(ApiError::bad_field(
            "channel",
            "invalid",
            "Give either the channel provider, or an amount and a reference",
        ));
    };
    let done = idempotency::once(&app, &caller, &headers, action.expecting(read_expected(body.expected)?)).await??;
    let Reply::Payout { payout: id, amount_minor } = done.reply else { unreachable!("a payout replies with its id") };
    let view = PayoutView { id, seller_id: seller, currency, amount: Price::new(amount_minor, currency), reference };
    Ok(marked(json(status, &view, done.index), done.replayed))
}

request! {
    #[schema(as = NewAdjustment)]
    #[serde(rename_all = "camelCase")]
    struct AdjustmentBody<'a> {
        seller_id: Required<EntityId>,
        currency: Required<CurrencyCode>,
        /// What the seller gets. A negative amount is taken from them.
        amount: Required<f64>,
        /// The seller reads it in their statement.
        reason: Required<String>,
    }
}

/// `POST /api/operator/adjustments`: changes what is due to a seller, for example for a debt that is repaid or written
/// off.
#[utoipa::path(
    post, path = "/api/operator/adjustments", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = AdjustmentBody,
    responses(
        (status = 201, description = "The seller's balances", body = Vec<BalanceView>),
        (status = 404, description = "There is no such seller", body = Problem),
        (status = 409, description = "The shop has never had payouts", body = Problem),
    )
)]
pub async fn adjust_balance(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body: AdjustmentBody = body.parse_known()?;
    let ((seller, currency), mut errors) = (named_balance(body.seller_id, body.currency)?, FieldErrors::default());
    let amount = errors.require(
        signed_minor(body.amount, currency),
        "amount",
        "Use an amount other than 0 in this currency, such as -10.50",
    );
    let reason = errors.line(body.reason, "reason", REASON_CHARS_MAX);
    let (amount_minor, reason) = errors.settle(amount.zip(reason))?;
    let command = Command::AdjustBalance { seller, currency, amount_minor, reason, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(balances_at(&app, seller, done.index, StatusCode::CREATED).await?, done.replayed))
}
