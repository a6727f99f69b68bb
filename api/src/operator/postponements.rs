//! The postponement of a show without an organiser.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::id::ShowId;
use holdfast_ledger::outcome::{Field, Refusal, Reply};
use holdfast_ledger::query;
use http::{HeaderMap, StatusCode};
use serde::Serialize;
use utoipa::ToSchema;

use crate::app::App;
use crate::extract::body::JsonBody;
use crate::extract::roles::Operator;
use crate::extract::{PathText, precondition};
use crate::wire::error::ApiError;
use crate::wire::fields::{self, path_id, request};
use crate::wire::headers::json;
use crate::wire::shapes::{Problem, Time};

/// The most commands of one request. Each moves about 32 tickets.
pub(super) const COMMANDS_MAX: usize = 64;

request! {
    #[schema(as = Postponement, example = json!({"startsAt": "2031-04-17T19:30:00Z"}))]
    #[serde(rename_all = "camelCase")]
    pub struct PostponementBody<'a> {
        /// In the future, and later than the present start.
        starts_at: Required<Time>,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = PostponementProgress)]
#[serde(rename_all = "camelCase")]
pub struct ProgressView {
    /// The tickets that still have the old start. Repeat the request until it is 0.
    tickets_left: u32,
}

/// `POST /api/operator/shows/:id/postpone`: gives the tickets of a show without an organiser a later start, about 2,000
/// in one request. They join the show of that start. Their buyers are told, and deadlines and payouts follow.
#[utoipa::path(
    post, path = "/api/operator/shows/{id}/postpone", tag = "operators", security(("session" = ["operator-admin"])),
    request_body = PostponementBody,
    responses(
        (status = 200, description = "What is left to do", body = ProgressView),
        (
            status = 409, body = Problem,
            description = "The show is organised or cancelled, or the seats that are left are listed for the new start",
        ),
    )
)]
pub async fn postpone_show(
    State(app): State<App>,
    Operator(caller): Operator,
    PathText(id): PathText,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let show: ShowId = path_id(&id, "id")?;
    let invalid = |message: &'static str| ApiError::bad_field("startsAt", "invalid", message);
    let starts_ms = fields::time_ms(body.parse_known::<PostponementBody>()?.starts_at);
    let starts_ms = starts_ms.ok_or_else(|| invalid("Must be a time such as 2027-07-25T19:10:00-07:00"))?;
    let command = Command::PostponeOpenShow { show, starts_ms, tagged: Default::default() };
    precondition::check(&app, &caller, &headers, None, &command).await?;
    let mut index = 0;
    for _ in 0..COMMANDS_MAX {
        let done = match app.propose(caller.actor(), None, command.clone()).await? {
            Err(refused) if refused.refusal == (Refusal::Invalid { field: Field::Move }) => {
                return Err(invalid("The new start must be later than the old one"));
            }
            done => done?,
        };
        index = done.index;
        if done.reply == Reply::Unchanged {
            break;
        }
    }
    let seen = app.read_own(index, |state| query::show(state, show)).await?;
    let tickets_left = seen.value.map_or(0, |show| show.stock.live());
    Ok(json(StatusCode::OK, &ProgressView { tickets_left }, seen.index))
}
