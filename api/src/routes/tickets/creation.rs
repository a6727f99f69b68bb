//! Proposes the creation of tickets.

use holdfast_ledger::command::{Command, TimingEdit};
use holdfast_ledger::entities::{Split, TicketFields, Timing};
use holdfast_ledger::storage::codec;
use http::HeaderMap;

use super::body::NewListing;
use crate::app::{App, Done};
use crate::extract::idempotency;
use crate::extract::session::Caller;
use crate::wire::error::ApiError;

/// Creates one ticket.
pub async fn one(app: &App, caller: &Caller, headers: &HeaderMap, listing: NewListing) -> Result<Done, ApiError> {
    let tagged = listing.tagged();
    let NewListing { new, timing: asked, .. } = listing;
    let timing = asked.applied(&Timing::default(), false);
    if tagged != TicketFields::default() {
        let command = Command::ListTaggedTicket { new: new.into(), timing, tagged };
        return Ok(idempotency::once(app, caller, headers, command).await??);
    }
    let plain = Command::CreateTicket(new.clone());
    let request = covered(&plain, &[&asked]);
    let command = if timing == Timing::default() { plain } else { Command::ListTicket { new, timing } };
    Ok(idempotency::once_for(app, caller, headers, &request, command).await??)
}

/// Creates several tickets with one command: as one listing, unless they sell in any quantity.
pub async fn many(
    app: &App,
    caller: &Caller,
    headers: &HeaderMap,
    all: &[NewListing],
    split: Split,
) -> Result<Done, ApiError> {
    let timing = |listing: &NewListing| listing.timing.applied(&Timing::default(), false);
    if split != Split::Any || all.iter().any(|listing| listing.tagged() != TicketFields::default()) {
        let tickets = all.iter().map(|it| (it.new.clone(), timing(it), it.tagged())).collect();
        let command = match split {
            Split::Any => Command::ListTaggedTickets(tickets),
            _ => Command::ListTogether { tickets, split, tagged: Default::default() },
        };
        return Ok(idempotency::once(app, caller, headers, command).await??);
    }
    let plain = Command::CreateTickets(all.iter().map(|listing| listing.new.clone()).collect());
    let request = covered(&plain, &all.iter().map(|listing| &listing.timing).collect::<Vec<_>>());
    let command = match all.iter().all(|listing| timing(listing) == Timing::default()) {
        true => plain,
        false => Command::ListTickets(all.iter().map(|listing| (listing.new.clone(), timing(listing))).collect()),
    };
    Ok(idempotency::once_for(app, caller, headers, &request, command).await??)
}

/// Returns what an idempotency key covers: the command without timing, and the timing that the request names. The
/// ledger stores a hash of these bytes, so they must not change.
fn covered(plain: &Command, timings: &[&TimingEdit]) -> Vec<u8> {
    let given: Vec<_> = timings.iter().map(|timing| (&timing.zone, timing.sells_after_start)).collect();
    let mut request = codec::encode(plain).to_vec();
    if given.iter().any(|(zone, sells_after_start)| zone.is_some() || sells_after_start.is_some()) {
        request.extend_from_slice(&codec::encode(&given));
    }
    request
}
