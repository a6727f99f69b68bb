//! A seller's account at the provider. Only the payments service can reach that, so requests give it a task and wait.

use std::time::Duration;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{PayoutAccount, Permission};
use holdfast_ledger::id::UserId;
use holdfast_ledger::secret::Secret;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::payouts::{PayoutAccountStatus, PayoutAccountView, PayoutLinkView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use tokio::time::{Instant, sleep};
use utoipa::IntoParams;

use crate::app::{App, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{QueryOf, acting, idempotency};
use crate::wire::error::{ApiError, FieldError};
use crate::wire::fields;
use crate::wire::fields::request;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::{IdempotencyParam, Problem};

const TASK_TIMEOUT: Duration = Duration::from_secs(8);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

fn read(state: &Ledger, seller: UserId) -> Result<PayoutAccount, StoreError> {
    state.payout_account(state.deployment()?.provider, seller)
}

/// Returns the account once its task of the entry at `index` is done, or after the timeout.
async fn after_task(app: &App, seller: UserId, index: u64) -> Result<Reading<PayoutAccount>, ApiError> {
    let deadline = Instant::now() + TASK_TIMEOUT;
    loop {
        let seen = app.read_own(index, |state| read(state, seller)).await?;
        if seen.value.task.is_none() || Instant::now() >= deadline {
            return Ok(seen);
        }
        sleep(POLL_INTERVAL).await;
    }
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct AccountQuery {
    /// `true` returns the last known status at once.
    cached: Option<bool>,
}

/// `GET /api/sales/payout-account`: reads the seller's account at the provider. If that does not respond, it returns
/// the last known status.
#[utoipa::path(
    get, path = "/api/sales/payout-account", tag = "tickets", security(("session" = [])),
    params(AccountQuery),
    responses((status = 200, description = "The account", body = PayoutAccountView))
)]
pub async fn payout_account(
    State(app): State<App>,
    caller: Caller,
    QueryOf(AccountQuery { cached }): QueryOf<AccountQuery>,
) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Sales, Consistency::Linearizable).await?;
    let mut seen = app.read(Consistency::Stale, |state| read(state, seller)).await?;
    if seen.value.connected.is_some() && cached != Some(true) {
        let done =
            app.propose(caller.actor(), None, Command::CheckPayoutAccount { tagged: Default::default() }).await??;
        seen = after_task(&app, seller, done.index).await?;
    }
    let status = PayoutAccountStatus::of(&seen.value);
    Ok(json(
        StatusCode::OK,
        &PayoutAccountView { status, country: seen.value.connected.map(|it| it.country) },
        seen.index,
    ))
}

request! {
    #[schema(as = NewPayoutAccount)]
    #[serde(rename_all = "camelCase")]
    struct AccountBody<'a> {
        /// The seller's country, by its two letters in ISO 3166. Another one than before replaces the account.
        country: Required<String>,
    }
}

/// `POST /api/sales/payout-account`: creates the seller's account at the provider if they have none, and returns a link
/// to the page for their details. Neither staff nor an API key can do this.
#[utoipa::path(
    post, path = "/api/sales/payout-account", tag = "tickets", security(("session" = [])),
    params(IdempotencyParam), request_body = AccountBody,
    responses(
        (status = 200, description = "The link", body = PayoutLinkView),
        (status = 409, description = "The shop does not pay out, or the provider gave no link", body = Problem),
    )
)]
pub async fn connect_payout_account(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let country = fields::text(body.parse_known::<AccountBody>()?.country).map(|text| text.trim().to_uppercase());
    let country = country.filter(|code| rust_iso3166::from_alpha2(code).is_some());
    let country = country.ok_or_else(|| {
        ApiError::bad_field("country", "invalid", "Use the two letters of a country, such as DE or GB")
    })?;
    let command = Command::ConnectPayoutAccount { country, tagged: Default::default() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let seen = after_task(&app, caller.signed_in.user, done.index).await?;
    let error = match seen.value.link {
        Some(Ok(Secret(url))) => {
            return Ok(marked(json(StatusCode::OK, &PayoutLinkView { url }, seen.index), done.replayed));
        }
        Some(Err(reason)) if reason.starts_with("cross_border") => FieldError::on(
            "country",
            "payout_account_refused",
            "This shop cannot transfer to that country. Ask its operator to pay you by hand",
        ),
        Some(Err(reason)) => {
            FieldError::new("payout_account_refused", format!("The payment provider gave no link: {reason}"))
        }
        None => FieldError::new("payout_account_pending", "The payment provider has not responded yet; try again"),
    };
    Err(ApiError::new(StatusCode::CONFLICT, vec![error]).log_index(seen.index))
}
