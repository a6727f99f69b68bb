//! The organisers for whom a user works: choosing one, and leaving one.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::UserId;
use holdfast_ledger::outcome::{OrganiserRefusal, Refusal};
use holdfast_ledger::query;
use holdfast_raft::node::Consistency;
use http::HeaderMap;

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::session::Caller;
use crate::extract::{PathText, idempotency, precondition};
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{marked, no_content};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

request! {
    #[schema(as = Workplace)]
    #[serde(rename_all = "camelCase")]
    struct WorkplaceBody<'a> {
        /// An organiser on whose staff the caller is, or the caller's own id.
        organiser_id: Required<EntityId>,
    }
}

/// `PUT /api/users/me/workplace`: chooses the organiser for whom the caller works when a request and its key name none.
/// New shows and tickets are that organiser's, and so are the lists of `seller=me` and of sales. Requests that name a show
/// do not depend on it.
#[utoipa::path(
    put, path = "/api/users/me/workplace", tag = "organisers", security(("session" = [])), params(IdempotencyParam),
    request_body = WorkplaceBody, responses((status = 204, description = "Chosen"))
)]
pub async fn choose_workplace(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let mut errors = FieldErrors::default();
    let organiser = fields::id::<UserId>(body.parse_known::<WorkplaceBody>()?.organiser_id);
    let organiser = errors.require(organiser, "organiserId", "Must be the id of an organiser");
    let command = Command::ChooseWorkplace { organiser: errors.settle(organiser)? };
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    // The caller's next page reads this node's state.
    app.read_own(done.index, |_| Ok(())).await?;
    Ok(marked(no_content(done.index), done.replayed))
}

/// `DELETE /api/organisers/:id/membership`: leaves an organiser's staff.
#[utoipa::path(
    delete, path = "/api/organisers/{id}/membership", tag = "organisers", security(("session" = [])),
    responses(
        (status = 204, description = "The caller has left"),
        (status = 404, description = "The caller is not on this staff", body = Problem),
    )
)]
pub async fn leave_staff(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let organiser: UserId = path_id(&id, "id")?;
    precondition::check_untagged(&headers)?;
    let seen = app.read(Consistency::Linearizable, |state| query::memberships(state, caller.signed_in.user)).await?;
    let missing = || refused(&Refusal::Organiser(OrganiserRefusal::InvitationNotFound), 0).log_index(seen.index);
    let (_, membership) = seen.value.iter().find(|(id, _)| *id == organiser).ok_or_else(missing)?;
    let command = Command::RemoveStaff { organiser: Some(organiser), invitation: membership.invitation };
    let done = app.propose(caller.actor(), None, command).await??;
    app.read_own(done.index, |_| Ok(())).await?;
    Ok(no_content(done.index))
}
