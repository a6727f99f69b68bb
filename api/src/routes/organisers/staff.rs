//! An organiser's staff: inviting, joining, listing and removing.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_intake::email;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Permission, StaffMember, StaffStatus};
use holdfast_ledger::id::RequestId;
use holdfast_ledger::outcome::{OrganiserRefusal, Refusal, Reply};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::organisers::{MembershipView, RoleName, StaffStatusName, StaffView};
use http::{HeaderMap, StatusCode};

use super::links::{Claims, TokenBody};
use super::views;
use crate::app::token::Purpose;
use crate::app::{App, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PathText, ReadQuery, acting, address_quota, idempotency};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{IdempotencyParam, Problem};

request! {
    #[schema(as = StaffInvitation)]
    struct InvitationBody<'a> {
        /// Only the account with this address can accept. It need not exist yet.
        email: Required<String>,
        role: Required<RoleName>,
    }
}

impl InvitationBody<'_> {
    fn read(&self) -> Result<(String, RoleName), ApiError> {
        let mut errors = FieldErrors::default();
        let address = email::read(&fields::text(self.email).unwrap_or_default());
        let address = address.map_err(|unread| errors.add("email", "invalid", unread.message)).ok();
        let role = self.role.and_then(|role| serde_json::from_str::<RoleName>(role.get()).ok());
        let role = errors.require(role, "role", "Must be manager or box_office");
        errors.settle(address.zip(role))
    }
}

fn view(state: &Ledger, now_ms: u64, (id, member): (RequestId, StaffMember)) -> Result<StaffView, StoreError> {
    let (email, status, user_id, expires_ms) = match member.status {
        StaffStatus::Invited { email, expires_ms } => {
            let status = if now_ms < expires_ms { StaffStatusName::Invited } else { StaffStatusName::Expired };
            (email, status, None, Some(expires_ms))
        }
        StaffStatus::Joined { user } => {
            let email = query::personal(state, user)?.map(|personal| personal.email).unwrap_or_default();
            (email, StaffStatusName::Active, Some(user), None)
        }
    };
    let account = user_id.map_or(Ok(None), |user| query::user(state, user))?;
    Ok(StaffView {
        verified: account.map(|account| account.verified),
        id,
        email,
        role: member.role.into(),
        status,
        user_id,
        expires_at: expires_ms.map(rfc3339),
        token: None,
    })
}

/// `GET /api/organisers/me/staff`: returns the members of staff and the invitations, oldest first. For the organiser and
/// their managers.
#[utoipa::path(
    get, path = "/api/organisers/me/staff", tag = "organisers", security(("session" = [])), params(ReadQuery),
    responses((status = 200, description = "The whole staff", body = Vec<StaffView>))
)]
pub async fn list_staff(State(app): State<App>, caller: Caller, Fresh(freshness): Fresh) -> Result<Response, ApiError> {
    let organiser = acting::workplace(&app, &caller, Permission::Shows, freshness).await?;
    let read = |state: &Ledger| -> Result<Vec<StaffView>, StoreError> {
        let now_ms = app.time_of(state).now_ms;
        query::staff(state, organiser)?.into_iter().map(|row| view(state, now_ms, row)).collect()
    };
    let seen = app.read(freshness, read).await?;
    Ok(json(StatusCode::OK, &seen.value, seen.index))
}

/// `POST /api/organisers/me/staff`: invites an address to the caller's staff, and emails it the token. The invitation
/// lasts a week, and replaces an earlier one to that address. A member who is invited in another role has it at once.
#[utoipa::path(
    post, path = "/api/organisers/me/staff", tag = "organisers", security(("session" = [])), params(IdempotencyParam),
    request_body = InvitationBody,
    responses(
        (status = 201, description = "The invitation, with its token", body = StaffView),
        (status = 409, description = "The account has this role already, or the staff is full", body = Problem),
    )
)]
pub async fn invite_staff(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (email, role) = body.parse_known::<InvitationBody>()?.read()?;
    address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    let command = Command::InviteStaff { email: email.clone(), role: role.into() };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Request { user, request, expires_ms } = done.reply else {
        unreachable!("an invitation replies with its request")
    };
    let read = |state: &Ledger| {
        query::staff_member(state, user, request)?.map(|row| view(state, done.now_ms, (request, row))).transpose()
    };
    let member = app.read_own(done.index, read).await?.value.filter(|it| it.user_id.is_some());
    let mut invitation = member.unwrap_or(StaffView {
        id: request,
        email,
        role,
        status: StaffStatusName::Invited,
        user_id: None,
        expires_at: Some(rfc3339(expires_ms)),
        verified: None,
        token: None,
    });
    invitation.token = Some(Claims { sub: user, request }.token(&app, Purpose::Invitation));
    Ok(marked(json(StatusCode::CREATED, &invitation, done.index), done.replayed))
}

/// `POST /api/organisers/staff/accept`: joins an organiser's staff with the token of an invitation to the caller's
/// address. An account that has never sold anything works for that organiser from now on.
#[utoipa::path(
    post, path = "/api/organisers/staff/accept", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam), request_body = TokenBody,
    responses(
        (status = 200, description = "The caller's place on the staff", body = MembershipView),
        (status = 403, description = "The invitation is for another address", body = Problem),
        (status = 404, description = "The invitation was withdrawn or replaced", body = Problem),
        (status = 409, description = "The caller is on too many staffs", body = Problem),
        (status = 410, description = "The invitation was used, or has expired", body = Problem),
    )
)]
pub async fn accept_invitation(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let Claims { sub: organiser, request: invitation } = Claims::read(&app, Purpose::Invitation, &body).await?;
    let done =
        idempotency::once(&app, &caller, &headers, Command::AcceptInvitation { organiser, invitation }).await??;
    let user = caller.signed_in.user;
    let read = |state: &Ledger| {
        let found = query::memberships(state, user)?.into_iter().find(|(id, _)| *id == organiser);
        found.map(|row| views::membership(state, caller.principal(), row)).transpose()
    };
    let seen = app.read_own(done.index, read).await?;
    let removed = || refused(&Refusal::Organiser(OrganiserRefusal::InvitationNotFound), 0).log_index(seen.index);
    Ok(marked(json(StatusCode::OK, seen.value.as_ref().ok_or_else(removed)?, seen.index), done.replayed))
}

/// `DELETE /api/organisers/me/staff/:id`: removes a member of staff, or withdraws an invitation. It takes effect at
/// once, also for the member's API keys. Links of gates that they know, and webhooks that they have added, stay until
/// those are removed.
#[utoipa::path(
    delete, path = "/api/organisers/me/staff/{id}", tag = "organisers", security(("session" = [])),
    params(IdempotencyParam),
    responses(
        (status = 204, description = "Removed"),
        (status = 404, description = "The staff has no such member or invitation", body = Problem),
    )
)]
pub async fn remove_staff(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::RemoveStaff { organiser: None, invitation: path_id(&id, "id")? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    Ok(marked(no_content(done.index), done.replayed))
}
