//! The codes that an email carries.
//!
//! A node signs them when the email is written, for the tickets that the recipient holds at that moment. So no code is
//! in an event, a webhook or a dead letter, and a code that is void by then is not sent.

use std::collections::BTreeSet;

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::Price;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_ledger::money::Currency;
use serde::Deserialize;

use super::format::Details;
use super::lookup::found;
use crate::client::Signed;

/// A ticket with its valid code.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Pass {
    pub(super) ticket_id: TicketId,
    pub(super) order_id: OrderId,
    #[serde(flatten)]
    pub(super) details: Details,
    /// `None` if the holder has received the ticket from somebody else.
    pub(super) price: Option<Price>,
    pub(super) currency: Currency,
    pub(super) holder_name: Option<String>,
    /// Whether a required question about the ticket has no answer.
    #[serde(default)]
    pub(super) lacks_answers: bool,
    /// The text in the QR code's URL.
    pub(super) code: String,
    pub(super) calendar: CalendarKey,
}

/// The identity and the revision of a ticket's calendar entry.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub(super) struct CalendarKey {
    pub(super) id: String,
    pub(super) sequence: u64,
}

/// Returns those of `tickets` that `holder` has a valid code for. `None` if the node runs a build without the route.
pub(super) async fn read(
    api: &Signed,
    holder: UserId,
    tickets: &[TicketId],
) -> Result<Option<Vec<Pass>>, HandlerError> {
    request(api, holder, tickets, "").await
}

/// Like [`read`], and adds the holder's other tickets for the same organised shows.
pub(super) async fn read_with_others(
    api: &Signed,
    holder: UserId,
    tickets: &[TicketId],
) -> Result<Option<Vec<Pass>>, HandlerError> {
    request(api, holder, tickets, "&others=true").await
}

async fn request(
    api: &Signed,
    holder: UserId,
    tickets: &[TicketId],
    options: &str,
) -> Result<Option<Vec<Pass>>, HandlerError> {
    let (mut passes, mut seen) = (Vec::with_capacity(tickets.len()), BTreeSet::new());
    for tickets in tickets.chunks(ORDER_TICKETS_MAX) {
        let ids: Vec<String> = tickets.iter().map(TicketId::to_string).collect();
        let path = format!("/api/services/users/{holder}/tickets?ids={}{options}", ids.join(","));
        let Some(found) = found(api.get::<Vec<Pass>>(&path).await)? else { return Ok(None) };
        passes.extend(found.into_iter().filter(|pass| seen.insert(pass.ticket_id)));
    }
    Ok(Some(passes))
}
