//! All users' accounts: searching, banning, changing roles, correcting addresses, sending tickets, and erasing guests.

use std::borrow::Cow;

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::email;
use holdfast_intake::text::nfc;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Personal, Roles, User};
use holdfast_ledger::id::UserId;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::choices;
use holdfast_model::operator::accounts::AccountView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode, header};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::app::{App, Done, Ledger, Reading};
use crate::extract::body::JsonBody;
use crate::extract::paging::{LongListing, Paging};
use crate::extract::roles::{Operator, OperatorReader};
use crate::extract::{PageQuery, PathText, QueryOf, idempotency};
use crate::routes::users::{check_older_forms, email_refused, new_email};
use crate::wire::error::ApiError;
use crate::wire::fields::{FieldErrors, Members, path_id, request};
use crate::wire::headers::{Tag, json, marked};
use crate::wire::shapes::{IdempotencyParam, IfNoneMatchParam, Problem};

/// The names of the roles that can be given.
const ROLES: [&str; 3] = choices::AccountRole::WORDS;

pub(super) fn role_names(Roles { seller, operator_read, operator_admin }: Roles) -> Vec<Cow<'static, str>> {
    let held = ROLES.into_iter().zip([seller, operator_read, operator_admin]);
    held.filter(|(_, has)| *has).map(|(name, _)| name.into()).collect()
}

pub fn account_view<'a>(id: UserId, user: &User, personal: Option<&'a Personal>) -> AccountView<'a> {
    AccountView {
        id,
        email: personal.map(|personal| personal.email.as_str()).map(Cow::from),
        roles: role_names(user.roles),
        banned: user.banned,
        erased: user.erased,
        guest: user.guest.is_some(),
        verified: user.verified,
        locks_live: user.locks_live,
        sessions: user.sessions,
        expiries_in_row: user.expiries_in_row,
        version: user.version,
        created_at: rfc3339(user.created_ms),
    }
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct UsersQuery {
    /// A prefix of the email address, case-insensitive, or an id.
    q: Option<String>,
    /// A substring of the email address, case-insensitive, instead of `q`. It also finds guests. Each request reads a
    /// bounded number of rows, so a page may be short or empty and still have a next one.
    part: Option<String>,
}

/// `GET /api/operator/users`: returns the accounts whose email address begins with `q`, sorted by address.
#[utoipa::path(
    get, path = "/api/operator/users", tag = "operators", security(("session" = ["operator-read"])),
    params(UsersQuery, PageQuery),
    responses((status = 200, description = "A page of accounts", body = Vec<AccountView>))
)]
pub async fn search(
    State(app): State<App>,
    _: OperatorReader,
    QueryOf(query): QueryOf<UsersQuery>,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    if let Some(part) = query.part.as_deref().map(str::trim).filter(|part| !part.is_empty()) {
        return with_part(&app, &listing, part).await;
    }
    let q = query.q.as_deref().unwrap_or_default().trim();
    let by_id: Option<UserId> = q.parse().ok();
    let find = |state: &Ledger, after: Option<&Cursor>, limit| match by_id {
        Some(id) => {
            let found = account(state, id)?.map(|(user, personal)| (id, user, personal));
            Ok(Page { rows: found.into_iter().collect(), next: None })
        }
        None => {
            let page = query::users_by_email(state, q, after, limit)?;
            let rows = page.rows.into_iter().map(|(id, user, personal)| (id, user, Some(personal)));
            Ok(Page { rows: rows.collect(), next: page.next })
        }
    };
    let seen = listing.read(&app, find).await?;
    Ok(listing.respond(&seen, |(id, user, personal)| account_view(*id, user, personal.as_ref())))
}

/// Responds with the accounts and guests whose email address contains `part`.
async fn with_part(app: &App, listing: &Paging, part: &str) -> Result<Response, ApiError> {
    let part = nfc(part);
    let search = query::EmailPart { part: &part, shown: email::shown };
    let find = |state: &Ledger, after: Option<&Cursor>, limit| query::users_by_email_part(state, search, after, limit);
    let seen = listing.search_long(app, find).await?;
    Ok(listing.respond(&seen, |(id, user, personal)| account_view(*id, user, Some(personal))))
}

/// `GET /api/operator/users/:id`: returns one account.
#[utoipa::path(
    get, path = "/api/operator/users/{id}", tag = "operators", security(("session" = ["operator-read"])),
    params(IfNoneMatchParam),
    responses(
        (status = 200, description = "The account", body = AccountView),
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
    let seen = app.read(Consistency::Linearizable, |state| account(state, id)).await?;
    let known = seen.value.as_ref().and_then(|(user, _)| tag(user).not_modified(&headers, seen.index));
    known.map_or_else(|| respond(id, &seen), Ok)
}

/// Returns the entity tag of an account. Its counters change without a new version.
fn tag(user: &User) -> Tag {
    Tag::of(user.version).with(&[user.locks_live, user.sessions, user.expiries_in_row].map(u64::from))
}

/// `POST /api/operator/users/:id/ban`: ends the account's sessions, releases its locks, and cancels its unpaid orders.
#[utoipa::path(
    post, path = "/api/operator/users/{id}/ban", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses((status = 200, description = "The account, banned", body = AccountView))
)]
pub async fn ban(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let user = path_id(&id, "id")?;
    act(&app, operator, &headers, user, Command::BanUser { user }).await
}

/// `POST /api/operator/users/:id/unban`: lets the account sign in again.
#[utoipa::path(
    post, path = "/api/operator/users/{id}/unban", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses((status = 200, description = "The account", body = AccountView))
)]
pub async fn unban(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let user = path_id(&id, "id")?;
    act(&app, operator, &headers, user, Command::UnbanUser { user }).await
}

/// The new roles of an account: `seller`, `operator-read`, `operator-admin`. Omitted ones are removed.
#[derive(Deserialize, ToSchema)]
struct RolesBody {
    #[schema(value_type = Vec<choices::AccountRole>)]
    roles: Vec<String>,
}

impl Members for RolesBody {}

/// `PUT /api/operator/users/:id/roles`: sets the roles and ends the account's sessions.
#[utoipa::path(
    put, path = "/api/operator/users/{id}/roles", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = RolesBody,
    responses((status = 200, description = "The account", body = AccountView))
)]
pub async fn set_roles(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<RolesBody, AccountView>();
    let user = path_id(&id, "id")?;
    let RolesBody { roles } = body.parse_known()?;
    if roles.iter().any(|role| !ROLES.contains(&role.as_str())) {
        return Err(ApiError::bad_field("roles", "invalid", format!("Roles are {}", ROLES.join(", "))));
    }
    let has = |name: &str| roles.iter().any(|role| role == name);
    let [seller, operator_read, operator_admin] = ROLES.map(has);
    if operator_read || operator_admin {
        crate::routes::users::operator_passwords::check_stored(&app, user, "roles").await?;
    }
    let roles = Roles { seller, operator_read, operator_admin };
    act(&app, operator, &headers, user, Command::SetRoles { user, roles }).await
}

request! {
    /// The corrected email address of an account.
    #[schema(as = CorrectedEmail)]
    struct EmailBody<'a> {
        email: Required<String>,
    }
}

/// `PUT /api/operator/users/:id/email`: corrects an email address that its user has mistyped. Their tickets are sent
/// to it, with new codes unless an account had verified the old address. An account can then have a link sent to it, to
/// choose a new password or to confirm it.
#[utoipa::path(
    put, path = "/api/operator/users/{id}/email", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam), request_body = EmailBody,
    responses((status = 200, description = "The account", body = AccountView))
)]
pub async fn correct_email(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let body = body.without_read_only::<EmailBody, AccountView>();
    let user = path_id(&id, "id")?;
    let email = {
        let mut errors = FieldErrors::default();
        let email = new_email(body.parse_known::<EmailBody>()?.email, &mut errors);
        errors.settle(email)?
    };
    check_older_forms(&app, &email).await?;
    let done = idempotency::once(&app, &caller, &headers, Command::CorrectEmail { user, email }).await?;
    changed(&app, user, &done.map_err(email_refused)?).await
}

/// `POST /api/operator/users/:id/resend-tickets`: emails a user their upcoming tickets again.
#[utoipa::path(
    post, path = "/api/operator/users/{id}/resend-tickets", tag = "operators",
    security(("session" = ["operator-admin"])), params(IdempotencyParam),
    responses((status = 200, description = "The account. The email is queued", body = AccountView))
)]
pub async fn resend_tickets(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let user = path_id(&id, "id")?;
    act(&app, operator, &headers, user, Command::ResendTickets { user }).await
}

/// `DELETE /api/operator/users/:id`: erases a guest's address and ends their sessions. Their orders remain under an
/// anonymous id, and their codes stay valid. An account is erased by its owner.
#[utoipa::path(
    delete, path = "/api/operator/users/{id}", tag = "operators", security(("session" = ["operator-admin"])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The guest, erased", body = AccountView),
        (status = 409, description = "The user is not a guest", body = Problem),
    )
)]
pub async fn erase_guest(
    State(app): State<App>,
    operator: Operator,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let user = path_id(&id, "id")?;
    act(&app, operator, &headers, user, Command::EraseGuest { user }).await
}

async fn act(
    app: &App,
    Operator(caller): Operator,
    headers: &HeaderMap,
    user: UserId,
    command: Command,
) -> Result<Response, ApiError> {
    let done = idempotency::once(app, &caller, headers, command).await??;
    changed(app, user, &done).await
}

/// Responds with the account that a command has changed.
async fn changed(app: &App, id: UserId, done: &Done) -> Result<Response, ApiError> {
    let seen = app.read_own(done.index, |state| account(state, id)).await?;
    Ok(marked(respond(id, &seen)?, done.replayed))
}

fn respond(id: UserId, seen: &Reading<Option<(User, Option<Personal>)>>) -> Result<Response, ApiError> {
    let not_found = || ApiError::not_found("user_not_found").log_index(seen.index);
    let (user, personal) = seen.value.as_ref().ok_or_else(not_found)?;
    let mut response = json(StatusCode::OK, &account_view(id, user, personal.as_ref()), seen.index);
    response.headers_mut().insert(header::ETAG, tag(user).value());
    Ok(response)
}

fn account(state: &Ledger, id: UserId) -> Result<Option<(User, Option<Personal>)>, StoreError> {
    let Some(user) = query::user(state, id)? else { return Ok(None) };
    Ok(Some((user, query::personal(state, id)?)))
}
