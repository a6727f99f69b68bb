//! Checks of responses: each one is possible, is recent enough, and contains nothing that a restore has undone.

use std::collections::BTreeSet;

use super::evidence::{Evidence, Subject};
use super::lineages;
use super::trading::Model;
use crate::clients::history::Call;
use crate::clients::office::Office;
use crate::clients::request::Request;
use crate::clients::trade::Trade;

/// Checks that log indexes respect real time: the state behind a response includes everything that had completed before
/// the call began.
pub fn real_time(evidence: &Evidence) -> Vec<String> {
    let mut moments = Vec::new();
    for (call, answer) in evidence.answered() {
        let (Some(returned_ns), Some(index)) = (call.returned_ns, answer.log_index) else { continue };
        moments.push((returned_ns, true, index, call));
        // A replayed response may be older, because an earlier attempt had it already.
        // A waiting room responds from the node's own state.
        if !answer.replayed && !matches!(call.request, Request::Room { .. }) {
            moments.push((call.invoked_ns, false, index, call));
        }
    }
    moments.sort_by_key(|(at_ns, is_return, index, _)| (*at_ns, *is_return, *index));
    let mut newest = 0;
    let mut wrong = Vec::new();
    for (_, is_return, index, call) in moments {
        if is_return {
            newest = newest.max(index);
        } else if index < newest {
            wrong.push(format!(
                "{:?} reflects index {index}, but {newest} was in a response before it began",
                call.request
            ));
        }
    }
    wrong
}

/// Checks that every response has one of the usual statuses of its request. Another rejection is possible only if the
/// call depends on something that was [taken away](taken_away): its account, an entity that it names, or its show.
pub fn answers(evidence: &Evidence) -> Vec<String> {
    let is_too_many = |tickets: u32| evidence.order_tickets_max.is_some_and(|max| tickets > max);
    let is_above_locks = |tickets: u32| evidence.user_locks_max.is_some_and(|max| tickets > max);
    let is_repeated = |request: &Request| evidence.calls.iter().filter(|call| call.request == *request).count() > 1;
    let allowed = |request: &Request| -> &[u16] {
        match request {
            Request::SignUp { .. } => &[201, 400],
            Request::SignIn { .. } | Request::ListTickets | Request::ReadTicket { .. } | Request::ReadOrder { .. } => {
                &[200]
            }
            Request::CreateTicket { .. } => &[201],
            Request::ChangePrice { .. } => &[200, 400],
            Request::PlaceOrder { .. } | Request::PlaceTogether { .. } => &[201, 400, 409, 403],
            Request::CancelOrder { .. } => &[204, 409],
            Request::ExtendLock { .. } => &[200, 400, 409],
            Request::Pay { .. } => &[201, 400, 402, 409],
            Request::CreateTickets { .. } | Request::ListLocks | Request::ListSold | Request::ReadPlace { .. } => {
                &[200]
            }
            Request::JoinLine { .. } => &[201, 400, 409],
            Request::LeaveLine { .. } => &[204, 404, 409],
            Request::ReleaseLock { .. } => &[200, 409],
            Request::Refund { .. } => &[202, 409],
            Request::AskRefund { .. } => &[201, 409],
            // A refund may take the admission back before the response is written.
            Request::AdmitTicket { .. } => &[201, 404, 409],
            Request::ListSeat { .. } => &[201, 409],
            Request::ListSeats { .. }
            | Request::AddSeats { .. }
            | Request::PublishShow { .. }
            | Request::ReadShow { .. } => &[200],
            // An edit that meets a new lock may be rejected as a change of the price is.
            Request::MoveSeat { .. } => &[200, 400, 409],
            Request::SetCapacity { .. } => &[200, 409],
            // These are rejected below the version with shows.
            Request::CreateShow { .. } | Request::BeginGuest => &[201, 409],
            Request::CreateCategory { .. } => &[201],
            Request::PlaceBest { quantity, .. } if is_too_many(*quantity) => &[400, 403, 409],
            Request::PlaceBest { show, .. } if evidence.rooms.shows.contains(show) => &[201, 403, 409],
            Request::PlaceBest { .. } => &[201, 409],
            Request::Room { request, .. } => request.statuses(),
            // The check `guests` judges a success.
            Request::ClaimGuest => &[200, 403, 409],
            Request::ListRequests => &[200],
            Request::RefuseRefund { .. } => &[200, 409],
            Request::Ban { .. } | Request::Unban { .. } => &[200],
            Request::JoinWaitingList { quantity, .. } if is_too_many(*quantity) || is_above_locks(*quantity) => {
                &[400, 409]
            }
            Request::JoinWaitingList { .. } => &[201, 409],
            Request::PrivateSale(request) => request.statuses(),
            // A move to the day that the show has is rejected.
            Request::Trade(Trade::MoveShow { .. }) if is_repeated(request) => &[202, 400, 409],
            Request::Trade(trade) => statuses_of(trade),
            Request::Office(Office::PlaceParts { parts, .. })
                if is_too_many(parts.iter().map(|it| it.quantity).sum()) =>
            {
                &[400, 409]
            }
            Request::Office(office) => office.statuses(),
            Request::Other { .. } => &[],
        }
    };
    let gone = taken_away(evidence);
    let is_gone = |id: &str| {
        evidence.is_lost(id) || gone.contains(id) || evidence.shows.show_of(id).is_some_and(|show| gone.contains(show))
    };
    let depends_on_a_loss = |call: &Call| {
        let own = evidence.calls.iter().chain(&evidence.lost).filter(|other| other.client == call.client);
        call.request.names().into_iter().chain(own.filter_map(account)).any(is_gone) || may_lack_account(evidence, call)
    };
    let is_allowed = |call: &Call, status: u16| {
        let is_other = matches!(call.request, Request::Other { .. }) && status < 500;
        is_other || allowed(&call.request).contains(&status) || (400..500).contains(&status) && depends_on_a_loss(call)
    };
    let unexpected = evidence.answered().filter(|(call, answer)| !is_allowed(call, answer.status));
    unexpected
        .map(|(call, answer)| format!("{:?} got the response {} {:?}", call.request, answer.status, answer.code))
        .collect()
}

/// Returns whether a call signs in to an account that a restore may have undone before its client has learned its id.
/// The client then knows of it only by the rejection of a repeated sign-up, which that restore has undone too.
fn may_lack_account(evidence: &Evidence, call: &Call) -> bool {
    let Request::SignIn { email } = &call.request else { return false };
    let is_sign_up = |other: &&Call| matches!(&other.request, Request::SignUp { email: own } if own == email);
    !evidence.ended_lineages.is_empty()
        && evidence.calls.iter().chain(&evidence.lost).any(|other| is_sign_up(&other))
        && evidence.calls.iter().filter(is_sign_up).all(|sign_up| sign_up.answer.is_none())
}

/// Returns the ids of what clients may have seen and then lost: banned accounts, cancelled shows, tickets that went off
/// sale or to another buyer, and everything with a change that a restore has undone.
fn taken_away(evidence: &Evidence) -> BTreeSet<&str> {
    let (mut gone, sales) = (evidence.banned(), Model::of(evidence));
    let cancellations = evidence.events.rows.iter().filter(|row| row.subject == Subject::Cancellation);
    gone.extend(cancellations.chain(&evidence.events.lost).map(|row| row.entity.as_str()));
    gone.extend(evidence.lost.iter().flat_map(|call| call.request.names().into_iter().chain(account(call))));
    gone.extend(
        evidence.orders.values().filter(|order| order.refunded).flat_map(|order| &order.tickets).map(String::as_str),
    );
    gone.extend(evidence.tickets.keys().map(String::as_str).filter(|ticket| {
        sales.is_withdrawn(evidence, ticket)
            || sales.sales_of(ticket).any(|sale| sale.returned_by().is_some() || sale.last().is_resold)
    }));
    gone
}

/// Returns the possible statuses. A 409 also rejects a request below the version that has it.
fn statuses_of(trade: &Trade) -> &'static [u16] {
    match trade {
        Trade::ListHeld | Trade::ListFreeSeats { .. } | Trade::Scan { .. } => &[200],
        Trade::OfferTransfer { .. } | Trade::ListResale { .. } => &[201, 409],
        // The order of a received ticket is another user's.
        Trade::AskTicketRefund { .. } => &[201, 401, 409],
        Trade::AcceptTransfer { .. } | Trade::CancelTransfer { .. } => &[200, 409],
        Trade::WithdrawResale { .. } => &[200, 202, 404, 409],
        Trade::CreateGate { .. } => &[201],
        // The ticket may be another seller's. The check `codes` judges a success.
        Trade::Relist { .. } => &[200, 401, 409],
        Trade::Admit { .. } => &[201, 404, 409],
        Trade::MoveShow { .. } | Trade::RefundTicket { .. } | Trade::RefundAmount { .. } => &[202, 409],
        Trade::CancelShow { .. } => &[202],
    }
}

/// Returns the account that a call has created or found.
fn account(call: &Call) -> Option<&str> {
    call.answer.as_ref().filter(|answer| call.request.opens_session() && answer.status < 300)?.id.as_deref()
}

/// Checks that nothing that a restore has undone appears again, in the ledger or in responses, and that its ids are not
/// reused.
pub fn restores(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    for id in evidence.tickets.keys().chain(evidence.orders.keys()).filter(|id| evidence.is_lost(id)) {
        wrong.push(format!("{id} was lost with its lineage, and exists again"));
    }
    for (call, answer) in evidence.answered().filter(|(_, answer)| answer.status < 300) {
        let ids = answer.id.iter().chain(answer.ids.iter().flatten());
        for id in ids.filter(|id| evidence.is_lost(id)) {
            wrong.push(format!("{:?} got a response with {id}, which was lost", call.request));
        }
    }
    wrong
}

/// Checks that a 503 keeps the promise of its code: the attempt had no effect, or the call was carried out.
pub fn unavailable(evidence: &Evidence) -> Vec<String> {
    let mut wrong = Vec::new();
    for (call, answer) in evidence.answered() {
        if answer.replayed && call.undone > 0 && call.attempts == call.undone + 1 {
            wrong.push(format!("{:?} was done by an attempt whose response was that nothing was done", call.request));
        }
        // A restore may have undone the call since.
        let may_be_undone = lineages::is_before(&evidence.ended_lineages, call.invoked_ns);
        let is_order = !call.request.wants().is_empty() || matches!(call.request, Request::PlaceBest { .. });
        if call.done && !answer.replayed && answer.status == 201 && is_order && !may_be_undone {
            wrong.push(format!("{:?} was reported as done, and was done again", call.request));
        }
    }
    wrong
}
