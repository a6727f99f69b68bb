//! The operator's policy for payouts.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Command, PayoutPolicyChange, PayoutPolicyFields};
use holdfast_ledger::entities::PayoutPolicy;
use holdfast_ledger::limits::{OWN_SELLERS_MAX, PAYOUT_DELAY_DAYS_MAX};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::payouts::PayoutPolicyView;
use http::{HeaderMap, StatusCode};

use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{Fresh, ReadQuery, idempotency};
use crate::wire::error::ApiError;
use crate::wire::fields;
use crate::wire::fields::{FieldErrors, request};
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

fn read(state: &Ledger) -> Result<PayoutPolicyView, StoreError> {
    let control = state.payout_control()?;
    let (restored_to, comparing) = (control.lost_since_ms.map(rfc3339), control.compare_since_ms().map(|_| true));
    let PayoutPolicy { enabled, terms, own_sellers, paused } = control.policy;
    let (fee_percent, delay_days) = (terms.fee.to_string(), terms.delay_days);
    let refunds_need_cover = Some(control.tagged.trusts_sellers.is_none());
    Ok(PayoutPolicyView {
        enabled,
        fee_percent,
        delay_days,
        own_sellers,
        paused,
        refunds_need_cover,
        restored_to,
        comparing,
    })
}

/// `GET /api/operator/payout-policy`: returns whether and when sellers are paid.
#[utoipa::path(
    get, path = "/api/operator/payout-policy", tag = "operators", security(("session" = ["operator-read"])),
    params(ReadQuery),
    responses((status = 200, description = "The policy", body = PayoutPolicyView))
)]
pub async fn payout_policy(
    State(app): State<App>,
    _: OperatorReader,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    app.read(freshness, read).await.map(|seen| json(StatusCode::OK, &seen.value, seen.index))
}

request! {
    #[schema(as = PayoutPolicyChange)]
    #[serde(rename_all = "camelCase")]
    struct PolicyBody<'a> {
        /// Whether new sales become part of their sellers' balances.
        enabled: Option<bool>,
        /// The operator's share, from 0 to 100 with at most three decimals.
        fee_percent: Option<String>,
        /// The days after its show at which a sale becomes due.
        delay_days: Option<u32>,
        /// The accounts whose sales are the operator's own.
        own_sellers: Option<Vec<EntityId>>,
        /// Stops transfers, and the refunds of missed deliveries. A restore sets it.
        paused: Option<bool>,
        /// `false` pays sellers' refunds whatever their balance is, also those that wait.
        refunds_need_cover: Option<bool>,
    }
}

impl PolicyBody<'_> {
    fn command(&self) -> Result<Command, ApiError> {
        let mut errors = FieldErrors::default();
        let ids = |raw| fields::array(raw, OWN_SELLERS_MAX)?.into_iter().map(|id| fields::id(Some(id))).collect();
        let percent = |raw| fields::scalar(raw)?.parse().ok();
        let change = PayoutPolicyChange {
            enabled: self.enabled.map(|raw| errors.flag(Some(raw), "enabled")),
            fee: errors.optional(
                self.fee_percent,
                percent,
                "feePercent",
                "Use a percentage from 0 to 100, such as 7.5",
            ),
            delay_days: self
                .delay_days
                .and_then(|raw| errors.number(Some(raw), "delayDays", 0..=PAYOUT_DELAY_DAYS_MAX)),
            own_sellers: errors.optional(self.own_sellers, ids, "ownSellers", "Use a list of at most 100 ids"),
            paused: self.paused.map(|raw| errors.flag(Some(raw), "paused")),
        };
        let refunds_need_cover = self.refunds_need_cover.map(|raw| errors.flag(Some(raw), "refundsNeedCover"));
        errors.settle(Some(Command::SetPayoutPolicy { change, tagged: PayoutPolicyFields { refunds_need_cover } }))
    }
}

/// `PUT /api/operator/payout-policy`: changes the policy. Omitted members stay, and earlier sales keep their terms.
#[utoipa::path(
    put, path = "/api/operator/payout-policy", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = PolicyBody,
    responses(
        (status = 200, description = "The policy", body = PayoutPolicyView),
        (status = 404, description = "An own seller does not exist", body = Problem),
    )
)]
pub async fn set_payout_policy(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let command = body.without_read_only::<PolicyBody, PayoutPolicyView>().parse_known::<PolicyBody>()?.command()?;
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let seen = app.read_own(done.index, read).await?;
    Ok(marked(json(StatusCode::OK, &seen.value, seen.index), done.replayed))
}
