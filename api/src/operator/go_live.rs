//! The facts of the go-live checklist, the test email, and the list of sellers.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Provider, TestEmail, TestEmailResult};
use holdfast_ledger::id::UserId;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::operator::go_live::{BackupsView, GoLiveView, SellerAccountView, TestEmailView};
use http::{HeaderMap, StatusCode};

use crate::app::{App, Ledger};
use crate::extract::paging::Paging;
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{Fresh, PageQuery, ReadQuery, idempotency};
use crate::wire::error::ApiError;
use crate::wire::headers::{json, marked};
use crate::wire::shapes::IdempotencyParam;

fn test_email_view(test: TestEmail) -> TestEmailView {
    let (status, failure) = match test.result {
        None => ("waiting", None),
        Some(TestEmailResult::Accepted) => ("accepted", None),
        Some(TestEmailResult::Stored) => ("stored", None),
        Some(TestEmailResult::Failed(why)) => ("failed", Some(why)),
    };
    TestEmailView { requested_at: rfc3339(test.requested_ms), status: status.into(), failure }
}

fn facts(app: &App, state: &Ledger) -> Result<GoLiveView, StoreError> {
    let settings = &app.settings;
    let shop = app.shop();
    let links =
        [("help-address", &shop.help_address), ("terms-url", &shop.terms_url), ("privacy-url", &shop.privacy_url)];
    let provider = match state.deployment()?.provider {
        Provider::Sandbox => "sandbox",
        Provider::StripeTest => "stripe_test",
        Provider::StripeLive => "stripe_live",
    };
    let mut organisers_without_profile = 0;
    let organisers = query::organisers(state, None, PAGE_ROWS_MAX)?;
    let nobody_approved = organisers.next.is_none() && organisers.rows.iter().all(|(_, organiser)| !organiser.approved);
    for (id, organiser) in organisers.rows {
        let is_active = organiser.shows > 0 && query::personal(state, id)?.is_some();
        organisers_without_profile += u32::from(is_active && query::profile(state, id)?.is_none());
    }
    Ok(GoLiveView {
        pays_out: state.payout_control()?.policy.enabled,
        payments_off: !settings.takes_payments,
        provider_webhooks: app.monitor.webhooks(),
        organisers_without_profile,
        nobody_approved,
        sellers: state.sellers()?.into(),
        provider: provider.into(),
        test_email: query::test_email(state)?.map(test_email_view),
        missing_links: links.into_iter().filter(|(_, link)| link.is_none()).map(|(name, _)| name.into()).collect(),
        backups: settings.backups.as_ref().map(|backups| BackupsView {
            last_at: backups.last_ms().map(rfc3339),
            recent: backups.is_recent(app.now_s() * 1_000),
        }),
    })
}

/// `GET /api/operator/go-live`: returns the facts of the go-live checklist.
#[utoipa::path(
    get, path = "/api/operator/go-live", tag = "operators", security(("session" = ["operator-read"])), params(ReadQuery),
    responses((status = 200, description = "The facts", body = GoLiveView))
)]
pub async fn go_live(State(app): State<App>, _: OperatorReader, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let seen = app.read(freshness, |state| facts(&app, state)).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

/// `POST /api/operator/test-email`: sends an email to the caller's address. Its result appears in
/// `GET /api/operator/go-live`.
#[utoipa::path(
    post, path = "/api/operator/test-email", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), responses((status = 202, description = "The email is requested", body = GoLiveView))
)]
pub async fn send_test_email(
    State(app): State<App>,
    Operator(caller): Operator,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let done = idempotency::once(&app, &caller, &headers, Command::RequestTestEmail).await??;
    let seen = app.read_own(done.index, |state| facts(&app, state)).await?;
    Ok(marked(json(StatusCode::ACCEPTED, &seen.value, seen.index), done.replayed))
}

/// `GET /api/operator/organisers`: returns the accounts that have created a show or are approved, oldest first.
#[utoipa::path(
    get, path = "/api/operator/organisers", tag = "operators", security(("session" = ["operator-read"])),
    params(PageQuery), responses((status = 200, description = "A page of accounts", body = Vec<SellerAccountView>))
)]
pub async fn organisers(State(app): State<App>, _: OperatorReader, listing: Paging) -> Result<Response, ApiError> {
    let read = |state: &Ledger, after: Option<&Cursor>, limit: usize| {
        // A cursor is the id of the last account.
        let page = query::organisers(state, after.and_then(|after| after.to_string().parse::<UserId>().ok()), limit)?;
        let mut rows = Vec::new();
        for (id, organiser) in page.rows {
            let email = query::personal(state, id)?.map(|personal| personal.email).unwrap_or_default();
            let name = query::profile(state, id)?.map(|profile| profile.details.name);
            let bank_transfers = state.bank_access(id)?.is_permitted;
            rows.push(SellerAccountView {
                id,
                email,
                name,
                approved: organiser.approved,
                bank_transfers,
                shows: organiser.shows,
            });
        }
        Ok(Page { rows, next: page.next.and_then(|last| last.to_string().parse().ok()) })
    };
    Ok(listing.respond(&listing.read(&app, read).await?, |account| account))
}
