//! A transfer as clients see it, and its link.
//!
//! The link is a signature of the transfer's id, so it is stored nowhere, and any node can regenerate it for the
//! sender. It has no expiry of its own: the ledger decides whether it still works, and names the reason if not.

use std::borrow::Cow;

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::entities::{OfferEnd, Ticket, Transfer, TransferStatus};
use holdfast_ledger::id::{TicketId, TransferId, UserId};
use holdfast_ledger::limits::TRANSFER_TTL_MS;
use holdfast_ledger::outcome::{Refusal, TransferRefusal};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::seat::SeatView;
use holdfast_model::transfers::{OfferedTicket, Role, Status, TransferView};
use serde::{Deserialize, Serialize};

use crate::app::token::Purpose;
use crate::app::{App, Ledger};
use crate::extract::session;
use crate::wire::error::{ApiError, refused};

/// The claims of a link's token.
#[derive(Serialize, Deserialize)]
struct Claims {
    transfer: TransferId,
}

/// Returns the token of a transfer. A node signs the same one each time.
fn token(app: &App, id: TransferId, transfer: &Transfer) -> String {
    let issued_s = transfer.ends_ms.saturating_sub(TRANSFER_TTL_MS) / 1_000;
    app.tokens.sign(Purpose::Transfer, Claims { transfer: id }, issued_s, None)
}

/// Returns the URL at which a transfer is accepted.
pub fn link(app: &App, id: TransferId, transfer: &Transfer) -> String {
    format!("{}/transfers/accept?token={}", app.shop().public_url, token(app, id, transfer))
}

/// Returns the transfer that a token, or the whole link, names. 404 unless a node of this cluster has signed it.
pub(super) async fn named_by(app: &App, text: &str) -> Result<TransferId, ApiError> {
    let token = text.split_once("token=").map_or(text, |(_, rest)| rest.split('&').next().unwrap_or(rest)).trim();
    let claims = session::read_token::<Claims>(app, Purpose::Transfer, token).await?;
    claims.map(|claims| claims.transfer).ok_or_else(|| not_found(app.node.status().applied_index))
}

pub(super) fn not_found(index: u64) -> ApiError {
    refused(&Refusal::Transfer(TransferRefusal::NotFound), 0).log_index(index)
}

/// A transfer with its tickets.
pub(super) struct Found {
    id: TransferId,
    pub transfer: Transfer,
    tickets: Vec<(TicketId, Ticket)>,
}

impl Found {
    pub fn read(state: &Ledger, id: TransferId) -> Result<Option<Found>, StoreError> {
        let Some(transfer) = query::transfer(state, id)? else { return Ok(None) };
        let mut tickets = Vec::with_capacity(transfer.tickets.len());
        for (ticket, _) in &transfer.tickets {
            tickets.extend(query::ticket(state, *ticket)?.map(|row| (*ticket, row)));
        }
        Ok(Some(Found { id, transfer, tickets }))
    }

    /// Returns the transfer as `reader` sees it at `now_ms`. Only its sender gets the link and the address.
    pub fn view(&self, app: &App, reader: Option<UserId>, now_ms: u64) -> TransferView<'_> {
        let Found { id, transfer, tickets } = self;
        let status = transfer.status_at(now_ms);
        let role = match (reader, status) {
            (Some(reader), _) if reader == transfer.sender => Some(Role::Sender),
            (Some(reader), TransferStatus::Accepted { by }) if reader == by => Some(Role::Recipient),
            _ => None,
        };
        let has_link = role == Some(Role::Sender) && status == TransferStatus::Offered;
        let tickets = tickets.iter();
        TransferView {
            id: *id,
            status: match status {
                TransferStatus::Offered => Status::Offered,
                TransferStatus::Accepted { .. } => Status::Accepted,
                TransferStatus::Cancelled(OfferEnd::Expired) => Status::Expired,
                TransferStatus::Cancelled(_) => Status::Cancelled,
            },
            role,
            expires_at: rfc3339(transfer.ends_ms),
            tickets: tickets
                .map(|(id, ticket)| OfferedTicket {
                    ticket_id: *id,
                    title: Cow::from(&ticket.title),
                    seat: SeatView::new(ticket),
                })
                .collect(),
            email: transfer.email.as_deref().filter(|_| has_link).map(Cow::from),
            email_withheld: false,
            token: has_link.then(|| token(app, *id, transfer)),
            link: has_link.then(|| link(app, *id, transfer)),
        }
    }
}
