//! The gates of a door, which only its seller creates, lists, replaces and revokes.

use axum::extract::State;
use axum::response::Response;
use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Gate, GateFields, GateSecret, Permission};
use holdfast_ledger::id::{GateId, ShowId};
use holdfast_ledger::limits::{CATEGORIES_PER_SHOW_MAX, GATE_CHARS_MAX};
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query::{self, Cursor, Page};
use holdfast_model::gates::{ComingGate, GateView};
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

use super::entry_window;
use super::staff::Credentials;
use crate::app::{App, Done, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::paging::LongListing;
use crate::extract::session::Caller;
use crate::extract::{PageQuery, PathText, PathTexts, acting, gate_token, idempotency, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, path_id, request};
use crate::wire::headers::{json, marked, no_content};
use crate::wire::shapes::{EntityId, IdempotencyParam, IfMatchParam, Problem};

request! {
    /// A gate to create.
    #[schema(as = NewGate)]
    #[serde(rename_all = "camelCase")]
    pub struct GateBody<'a> {
        /// Up to 40 characters, such as `Door 1`. The rejection of a second scan shows it.
        name: Required<String>,
        /// The only categories that it lists and admits. By default, these are all but add-ons.
        category_ids: Option<Vec<EntityId>>,
    }
}

impl GateBody<'_> {
    fn read(&self) -> Result<(String, GateFields), ApiError> {
        let mut errors = FieldErrors::default();
        let name = errors.line(self.name, "name", GATE_CHARS_MAX);
        let listed = fields::array(self.category_ids, CATEGORIES_PER_SHOW_MAX);
        let categories: Option<Vec<_>> =
            listed.and_then(|ids| ids.into_iter().map(|id| fields::id(Some(id))).collect());
        if self.category_ids.is_some() && categories.is_none() {
            let message = format!("Must be a list of at most {CATEGORIES_PER_SHOW_MAX} ids of categories");
            errors.add("categoryIds", "invalid", message);
        }
        errors.settle(name.map(|name| (name, GateFields { categories, successor: None })))
    }
}

fn gate_view<'a>(app: &App, id: GateId, gate: &'a Gate) -> GateView<'a> {
    let token = gate.revoked_ms.is_none().then(|| gate_token::token(id, gate));
    let site = &app.shop().public_url;
    GateView {
        id,
        name: gate.name.as_str().into(),
        category_ids: gate.tagged.categories.clone(),
        url: token.as_ref().map(|token| format!("{site}/gates/{}/{token}", gate.door.show)),
        token,
        admitted: gate.admitted,
        created_at: rfc3339(gate.created_ms),
        revoked_at: gate.revoked_ms.map(rfc3339),
        replaced_by: gate.tagged.successor,
    }
}

/// `POST /api/shows/:id/gates`: creates a gate, whose link lets staff scan without an account. For the organiser, or a
/// seller with tickets in an open show: their gate admits only their own tickets.
#[utoipa::path(
    post, path = "/api/shows/{id}/gates", tag = "door", security(("session" = [])), params(IdempotencyParam),
    request_body = GateBody,
    responses(
        (status = 201, description = "The gate, with its link", body = GateView),
        (status = 409, description = "The show has too many gates", body = Problem),
    )
)]
pub async fn create(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let ((name, tagged), show): (_, ShowId) = (body.parse_known::<GateBody>()?.read()?, path_id(&id, "id")?);
    precondition::check_untagged(&headers)?;
    // A retry generates another secret, so the secret is not part of the request's hash.
    let named: String = tagged.categories.iter().flatten().map(|id| format!("\n{id}")).collect();
    let key = idempotency::key(&headers, format!("gate {show} {name}{named}").as_bytes())?;
    let secret = GateSecret(rand::random());
    let command = match tagged.categories {
        Some(_) => Command::CreateTaggedGate { show, name, secret, tagged },
        None => Command::CreateGate { show, name, secret },
    };
    created(&app, app.propose(caller.actor(), key, command).await??).await
}

/// Responds with the gate that a command has created.
async fn created(app: &App, done: Done) -> Result<Response, ApiError> {
    let Reply::Gate { gate: id } = done.reply else { unreachable!("creating a gate replies with its id") };
    let seen = app.read_own(done.index, |state| query::gate(state, id)).await?;
    let gate = seen.value.ok_or_else(|| ApiError::not_found("gate_not_found").log_index(seen.index))?;
    Ok(marked(json(StatusCode::CREATED, &gate_view(app, id, &gate), seen.index), done.replayed))
}

/// `GET /api/shows/:id/gates`: returns the caller's gates of a show, oldest first, with the revoked ones.
#[utoipa::path(
    get, path = "/api/shows/{id}/gates", tag = "door", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of gates", body = Vec<GateView>))
)]
pub async fn list(
    State(app): State<App>,
    caller: Caller,
    PathText(id): PathText,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    // A link outlives the membership of whoever has seen it, so the box office does not get them.
    acting::seller_in(&app, &caller, path_id(&id, "id")?, Permission::Shows, Consistency::Linearizable).await?;
    let door = Credentials::Session(Ok(caller)).check(&app, &id).await?.door;
    let seen = listing.read_long(&app, |state, after, limit| query::gates(state, door, after, limit)).await?;
    Ok(listing.respond(&seen, |(id, gate)| gate_view(&app, *id, gate)))
}

/// `GET /api/organisers/me/gates`: returns the working gates of all shows that are neither over nor cancelled, the
/// newest first. A page can be empty and still have a next one.
#[utoipa::path(
    get, path = "/api/organisers/me/gates", tag = "door", security(("session" = [])), params(PageQuery),
    responses((status = 200, description = "A page of gates", body = Vec<ComingGate>))
)]
pub async fn coming(
    State(app): State<App>,
    caller: Caller,
    LongListing(listing): LongListing,
) -> Result<Response, ApiError> {
    let seller = acting::workplace(&app, &caller, Permission::Shows, Consistency::Linearizable).await?;
    let find = |state: &Ledger, after: Option<&Cursor>, limit| {
        let page = query::gates_of_seller(state, seller, after, limit)?;
        let now_ms = app.time_of(state).now_ms;
        let mut rows = Vec::new();
        for (id, gate) in page.rows {
            let show = query::show(state, gate.door.show)?;
            let show = show.filter(|show| !show.is_cancelled() && now_ms <= *entry_window::of_show(show).end());
            rows.extend(show.map(|show| ComingGate {
                id,
                name: gate.name,
                show_id: gate.door.show,
                starts_at: rfc3339(show.details.starts_ms),
                time_zone: entry_window::zone_of(&show.details).name().into(),
                show_name: show.details.name,
            }));
        }
        Ok(Page { rows, next: page.next })
    };
    Ok(listing.respond(&listing.search_long(&app, find).await?, |gate| gate))
}

/// `POST /api/shows/:id/gates/:gateId/replace`: ends a gate's link, and creates a gate with its name and categories.
/// The old link only uploads its scans from then on. A repetition returns the same gate. Requires cluster version 12.
#[utoipa::path(
    post, path = "/api/shows/{id}/gates/{gateId}/replace", tag = "door", security(("session" = [])),
    responses(
        (status = 201, description = "The new gate, with its link", body = GateView),
        (status = 409, description = "The show has too many gates", body = Problem),
    )
)]
pub async fn replace(
    State(app): State<App>,
    caller: Caller,
    PathTexts(id, gate): PathTexts,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (show, gate) = (path_id(&id, "id")?, path_id(&gate, "gateId")?);
    precondition::check_untagged(&headers)?;
    let command = Command::ReplaceGate { show, gate, secret: GateSecret(rand::random()), tagged: Default::default() };
    created(&app, app.propose(caller.actor(), None, command).await??).await
}

/// `DELETE /api/shows/:id/gates/:gateId`: revokes a gate's link permanently. Its admissions stay. Unlike a replaced
/// link, it uploads no more scans.
#[utoipa::path(
    delete, path = "/api/shows/{id}/gates/{gateId}", tag = "door", security(("session" = [])), params(IfMatchParam),
    responses((status = 204, description = "The link no longer works"))
)]
pub async fn revoke(
    State(app): State<App>,
    caller: Caller,
    PathTexts(id, gate): PathTexts,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let command = Command::RevokeGate { show: path_id(&id, "id")?, gate: path_id(&gate, "gateId")? };
    precondition::check_untagged(&headers)?;
    Ok(no_content(app.propose(caller.actor(), None, command).await??.index))
}
