//! Transfers: a holder gives tickets to the first user who presents a link.

mod view;

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::TransferStatus;
use holdfast_ledger::id::{TicketId, TransferId};
use holdfast_ledger::limits::TRANSFER_TICKETS_MAX;
use holdfast_ledger::outcome::Reply;
use holdfast_ledger::query;
use holdfast_ledger::storage::codec;
use holdfast_model::transfers::TransferView;
use holdfast_raft::node::Consistency;
use http::{HeaderMap, StatusCode};

pub use self::view::link;
use self::view::{Found, named_by, not_found};
use crate::app::{App, Done, Ledger};
use crate::extract::body::JsonBody;
use crate::extract::declared::{ApiRoutes, Load, Need, routes};
use crate::extract::holder::Holder;
use crate::extract::session::Caller;
use crate::extract::{Fresh, Limited, PathText, ReadQuery, address_quota, holder, idempotency};
use crate::routes::users;
use crate::wire::error::ApiError;
use crate::wire::error::code_groups::UNTRANSFERABLE;
use crate::wire::fields::{self, FieldErrors, Raw, path_id, request};
use crate::wire::headers::{json, located, marked};
use crate::wire::shapes::{EntityId, IdempotencyParam, Problem};

pub fn routes() -> ApiRoutes {
    ApiRoutes::default()
        .route(routes!(offer), Need::DoorCodes, Load::Begin)
        .errors(&["ticket_not_found", UNTRANSFERABLE])
        .route(routes!(show), Need::DoorCodes, Load::Exempt)
        .errors(&["transfer_not_found"])
        .route(routes!(cancel), Need::DoorCodes, Load::Exempt)
        .errors(&["transfer_not_found transfer_used"])
        .route(routes!(preview), Need::DoorCodes, Load::Exempt)
        .errors(&["transfer_not_found"])
        .route(routes!(accept), Need::DoorCodes, Load::Exempt)
        .errors(&["email_required own_transfer show_cancelled ticket_admitted ticket_refunded too_many_requests"])
        .errors(&["transfer_cancelled transfer_closed transfer_expired transfer_not_found transfer_used"])
}

request! {
    struct NewTransfer<'a> {
        /// 1 to 20 tickets that the caller holds.
        #[serde(rename = "ticketIds")]
        ticket_ids: Required<Vec<EntityId>>,
        /// The address to which the link is sent, within the daily limits of the sender and of that address.
        email: Option<String>,
    }
}

impl NewTransfer<'_> {
    fn command(&self) -> Result<Command, ApiError> {
        let mut errors = FieldErrors::default();
        let ids = fields::array(self.ticket_ids, TRANSFER_TICKETS_MAX).unwrap_or_default();
        let tickets: Option<Vec<TicketId>> = ids.into_iter().map(|id| fields::id(Some(id))).collect();
        let is_set = |ids: &Vec<TicketId>| (0..ids.len()).all(|at| !ids[..at].contains(&ids[at]));
        let tickets = tickets.filter(|ids| (1..=TRANSFER_TICKETS_MAX).contains(&ids.len()) && is_set(ids));
        let tickets = errors.require(tickets, "ticketIds", "Name 1 to 20 different tickets");
        let email = self.email.and_then(|raw| users::new_email(Some(raw), &mut errors));
        Ok(Command::OfferTransfer { tickets: errors.settle(tickets)?, email })
    }
}

/// `POST /api/transfers`: offers tickets to whoever presents the token. The caller's codes stay valid until then. The
/// transfer expires after 7 days, or when the show ends transfers.
#[utoipa::path(
    post, path = "/api/transfers", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = NewTransfer,
    responses(
        (status = 201, description = "The transfer, with `token` and `link`", body = TransferView,
            headers(("Location" = String, description = "The transfer"))),
        (status = 404, description = "There is no such ticket", body = Problem),
        (status = 409, description = "A ticket cannot be transferred; see `ticketId`", body = Problem),
    )
)]
async fn offer(
    State(app): State<App>,
    caller: Caller,
    limited: Limited,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let command = body.parse_known::<NewTransfer>()?.command()?;
    let first = if let Command::OfferTransfer { tickets, .. } = &command { tickets.first() } else { None };
    let caller = holder::of(&app, caller, first.map(|ticket| ticket.0)).await?;
    let wants_email = matches!(command, Command::OfferTransfer { email: Some(_), .. });
    if wants_email {
        address_quota::take_email_once(&app, &caller, limited, &headers).await?;
    }
    let done = idempotency::once(&app, &caller, &headers, command).await??;
    let Reply::Transfer { transfer } = done.reply else { unreachable!("an offer replies with its transfer") };
    let seen = app.read_own(done.index, |state| Found::read(state, transfer)).await?;
    let found = seen.value.ok_or_else(|| not_found(seen.index))?;
    let mut view = found.view(&app, Some(caller.signed_in.user), seen.now_ms);
    view.email_withheld = wants_email && view.link.is_some() && view.email.is_none();
    let response = marked(json(StatusCode::CREATED, &view, seen.index), done.replayed);
    Ok(located(response, &format!("/api/transfers/{transfer}")))
}

/// `GET /api/transfers/:id`: returns a transfer that the caller has offered. While it is open, it has its link.
#[utoipa::path(
    get, path = "/api/transfers/{id}", tag = "orders", security(("session" = [])),
    params(ReadQuery), responses((status = 200, description = "The transfer", body = TransferView))
)]
async fn show(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    let (id, user): (TransferId, _) = (path_id(&id, "id")?, caller.signed_in.user);
    let seen = app.read(freshness, |state| Found::read(state, id)).await?;
    let found = seen.value.ok_or_else(|| not_found(seen.index))?;
    if found.transfer.sender != user {
        return Err(ApiError::not_owner().log_index(seen.index));
    }
    Ok(json(StatusCode::OK, &found.view(&app, Some(user), seen.now_ms), seen.index))
}

/// `DELETE /api/transfers/:id`: cancels the caller's open transfer, so that its link no longer works.
#[utoipa::path(
    delete, path = "/api/transfers/{id}", tag = "orders", security(("session" = [])),
    params(IdempotencyParam),
    responses(
        (status = 200, description = "The transfer, which has ended", body = TransferView),
        (status = 409, description = "It was accepted first", body = Problem),
    )
)]
async fn cancel(
    State(app): State<App>,
    Holder(caller): Holder,
    PathText(id): PathText,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let transfer = path_id(&id, "id")?;
    let done = idempotency::once(&app, &caller, &headers, Command::CancelTransfer { transfer }).await??;
    respond(&app, &caller, transfer, &done).await
}

request! {
    struct OpenedTransferLink<'a> {
        /// The transfer's token, or its whole link.
        token: Required<String>,
    }
}

fn token(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<String> {
    errors.require(fields::text(raw), "token", "Send the token of the transfer's link").map(String::from)
}

/// `POST /api/transfers/preview`: returns the transfer that a token identifies, whatever its status. It changes
/// nothing.
#[utoipa::path(
    post, path = "/api/transfers/preview", tag = "orders",
    security((), ("session" = [])), request_body = OpenedTransferLink,
    responses(
        (status = 200, description = "The transfer", body = TransferView),
        (status = 404, description = "The token is incomplete or forged", body = Problem),
    )
)]
async fn preview(
    State(app): State<App>,
    caller: Result<Caller, ApiError>,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let mut errors = FieldErrors::default();
    let token = token(body.parse_known::<OpenedTransferLink>()?.token, &mut errors);
    let id = named_by(&app, &errors.settle(token)?).await?;
    let seen = app.read(Consistency::Linearizable, |state| Found::read(state, id)).await?;
    let found = seen.value.ok_or_else(|| not_found(seen.index))?;
    let reader = match caller {
        Ok(caller) => Some(holder::of_own(&app, caller, id.0).await?.signed_in.user),
        Err(_) => None,
    };
    Ok(json(StatusCode::OK, &found.view(&app, reader, seen.now_ms), seen.index))
}

request! {
    struct TransferAcceptance<'a> {
        /// The transfer's token, or its whole link.
        token: Required<String>,
        /// A guest's address, unless they have given one before. The tickets and a link back to them are sent there.
        email: Option<String>,
    }
}

/// `POST /api/transfers/accept`: makes the caller the holder of a transfer's tickets. They get new codes, and the
/// sender's are void. The user who has accepted may repeat the request.
#[utoipa::path(
    post, path = "/api/transfers/accept", tag = "orders", security(("session" = [])),
    params(IdempotencyParam), request_body = TransferAcceptance,
    responses(
        (status = 200, description = "The accepted transfer", body = TransferView),
        (status = 403, description = "A guest has received too many tickets", body = Problem),
        (status = 404, description = "The token is incomplete or forged", body = Problem),
        (status = 409, description = "The link is used, expired or cancelled, or a ticket cannot move", body = Problem),
    )
)]
async fn accept(
    State(app): State<App>,
    caller: Caller,
    headers: HeaderMap,
    body: JsonBody,
) -> Result<Response, ApiError> {
    let (token, email) = {
        let (sent, mut errors) = (body.parse_known::<TransferAcceptance>()?, FieldErrors::default());
        let token = token(sent.token, &mut errors);
        let email = sent.email.and_then(|raw| users::new_email(Some(raw), &mut errors));
        (errors.settle(token)?, email)
    };
    let transfer = named_by(&app, &token).await?;
    let mut command = Command::AcceptTransfer { transfer };
    let request = codec::encode(&command);
    if let Some(email) = email {
        let is_open = |state: &Ledger| {
            let offered = query::transfer(state, transfer)?;
            let offered = offered.filter(|it| it.status_at(state.meta().now_ms) == TransferStatus::Offered);
            Ok(offered.is_some_and(|it| it.sender != caller.signed_in.user))
        };
        if let Some(email) = users::given_address(&app, &caller, email, is_open).await? {
            command = Command::AcceptTransferAt { transfer, email, tagged: Default::default() };
        }
    }
    let done = idempotency::once_for(&app, &caller, &headers, &request, command).await??;
    app.read_own(done.index, |_| Ok(())).await?;
    let caller = holder::of_own(&app, caller, transfer.0).await.map_err(|_| ApiError::done_unseen(done.index))?;
    respond(&app, &caller, transfer, &done).await
}

/// Responds with the transfer that a command has changed.
async fn respond(app: &App, caller: &Caller, id: TransferId, done: &Done) -> Result<Response, ApiError> {
    let seen = app.read_own(done.index, |state| Found::read(state, id)).await?;
    let found = seen.value.ok_or_else(|| not_found(seen.index))?;
    let view = found.view(app, Some(caller.signed_in.user), seen.now_ms);
    Ok(marked(json(StatusCode::OK, &view, seen.index), done.replayed))
}
