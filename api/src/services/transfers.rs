//! The endpoint from which the notifications service gets a transfer's link, which no event contains.

use axum::extract::State;
use axum::response::Response;
use holdfast_ledger::command::Service;
use holdfast_ledger::entities::TransferStatus;
use holdfast_ledger::id::TransferId;
use holdfast_ledger::outcome::{Refusal, TransferRefusal};
use holdfast_ledger::query;
use holdfast_model::services::TransferInvitation;
use http::StatusCode;

use crate::app::{App, Ledger};
use crate::extract::roles::ServiceCaller;
use crate::extract::{Fresh, PathText, ReadQuery};
use crate::routes::transfers::link;
use crate::wire::error::{ApiError, refused};
use crate::wire::fields::path_id;
use crate::wire::headers::json;

/// `GET /api/services/transfers/:id`: returns the recipient's address and the link of an open transfer by email.
/// Returns 404 for any other transfer.
#[utoipa::path(
    get, path = "/api/services/transfers/{id}", tag = "services", security(("service" = [])), params(ReadQuery),
    responses((status = 200, description = "The address and the link", body = TransferInvitation))
)]
pub async fn invitation(
    State(app): State<App>,
    caller: ServiceCaller,
    PathText(id): PathText,
    Fresh(freshness): Fresh,
) -> Result<Response, ApiError> {
    caller.require(Service::Notifications)?;
    let id: TransferId = path_id(&id, "id")?;
    let find = |state: &Ledger| {
        let Some(transfer) = query::transfer(state, id)? else { return Ok(None) };
        let is_proved = query::user(state, transfer.sender)?.is_some_and(|sender| sender.verified);
        let sender = query::personal(state, transfer.sender)?.map(|sender| sender.email).filter(|it| !it.is_empty());
        Ok(Some((transfer, if is_proved { (sender, None) } else { (None, sender) })))
    };
    let seen = app.read(freshness, find).await?;
    let open = seen.value.filter(|(transfer, _)| transfer.status_at(seen.now_ms) == TransferStatus::Offered);
    let invitation = open.and_then(|(transfer, (sender_email, unverified_sender_email))| {
        Some(TransferInvitation {
            link: link(&app, id, &transfer),
            email: transfer.email?,
            sender_email,
            unverified_sender_email,
        })
    });
    let missing = || refused(&Refusal::Transfer(TransferRefusal::NotFound), 0).log_index(seen.index);
    Ok(json(StatusCode::OK, &invitation.ok_or_else(missing)?, seen.index))
}
