//! The signed link in an email about a price, which ends the watch without a sign-in (RFC 8058).
//!
//! It does not expire, because people unsubscribe from old emails, and it can do nothing else.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::{Actor, Command, Service};
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::query;
use holdfast_model::services::UnsubscribeLink;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::app::App;
use crate::app::token::Purpose;
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::roles::ServiceCaller;
use crate::extract::{PathTexts, precondition, session};
use crate::wire::error::ApiError;
use crate::wire::fields::{Members, path_id};
use crate::wire::headers::{json, no_content};
use crate::wire::shapes::IfMatchParam;

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(link), Need::SignIn, Load::Exempt)
        .route(routes!(unsubscribe), Need::SignIn, Load::Exempt)
        .errors(&["link_invalid"])
}

/// The claims of a link.
#[derive(Serialize, Deserialize)]
struct Watch {
    sub: UserId,
    ticket: TicketId,
}

/// `GET /api/services/users/:id/watches/:ticket`: returns the link that ends a user's watch of a ticket. Returns 404
/// without such a watch.
#[utoipa::path(
    get, path = "/api/services/users/{id}/watches/{ticket}", tag = "services", security(("service" = [])),
    responses((status = 200, description = "The link", body = UnsubscribeLink))
)]
async fn link(
    State(app): State<App>,
    caller: ServiceCaller,
    PathTexts(id, ticket): PathTexts,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let (sub, ticket) = (path_id(&id, "id")?, path_id(&ticket, "ticket")?);
    let seen = app.read(Consistency::Linearizable, |state| query::is_watching(state, sub, ticket)).await?;
    if !seen.value {
        return Err(ApiError::not_found("ticket_not_found").log_index(seen.index));
    }
    let token = app.tokens.sign(Purpose::Unsubscribe, Watch { sub, ticket }, app.now_s(), None);
    let url = format!("{}/unsubscribe?token={token}", app.shop().public_url);
    Ok(json(StatusCode::OK, &UnsubscribeLink { url }, seen.index))
}

#[derive(Deserialize, ToSchema)]
struct Unsubscription {
    /// The token of the emailed link.
    token: String,
}

impl Members for Unsubscription {}

/// `POST /api/watches/unsubscribe`: ends the watch that the link of an email about a price names. It needs no session,
/// and a repeated request changes nothing.
#[utoipa::path(
    post, path = "/api/watches/unsubscribe", tag = "tickets", params(IfMatchParam), request_body = Unsubscription,
    responses((status = 204, description = "Not watched"))
)]
async fn unsubscribe(State(app): State<App>, headers: HeaderMap, body: JsonBody) -> Result<Response, ApiError> {
    precondition::check_untagged(&headers)?;
    let Unsubscription { token } = body.parse_known()?;
    let message = "This link does not work; sign in, and stop watching on the ticket's page";
    let watch = session::read_token(&app, Purpose::Unsubscribe, &token).await?;
    let Watch { sub, ticket } = watch.ok_or_else(|| ApiError::bad_field("token", "link_invalid", message))?;
    let done = app.propose(Actor::Anonymous, None, Command::UnwatchByLink { user: sub, ticket }).await??;
    Ok(no_content(done.decided_at))
}
