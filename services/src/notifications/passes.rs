//! The codes that an email carries.
//!
//! A node signs them when the email is written, for the tickets that the recipient holds at that moment. So no code is
//! in an event, a webhook or a dead letter, and a code that is void by then is not sent.

use std::collections::BTreeSet;

use holdfast_events::consumer::HandlerError;
use holdfast_ledger::id::{TicketId, UserId};
use holdfast_ledger::limits::ORDER_TICKETS_MAX;
use holdfast_model::passes::PassView;

use super::lookup::found;
use crate::client::Signed;

/// A ticket with its valid code.
pub(super) type Pass = PassView<'static>;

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
