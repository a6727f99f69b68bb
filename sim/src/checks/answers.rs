//! Checks of responses: each one is possible, is recent enough, and contains nothing that a restore has undone.

use super::evidence::Evidence;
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

/// Checks that every response is possible for its request.
pub fn answers(evidence: &Evidence) -> Vec<String> {
    let is_too_many = |tickets: u32| evidence.order_tickets_max.is_some_and(|max| tickets > max);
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
            Request::Trade(trade) => statuses_of(trade),
            Request::Office(Office::PlaceParts { parts, .. })
                if is_too_many(parts.iter().map(|it| it.quantity).sum()) =>
            {
                &[400, 409]
            }
            Request::Office(office) => office.statuses(),
        }
    };
    // A banned user is signed out and cannot sign in. A waiting room then takes them for a new guest.
    let (users, banned) = (evidence.users(), evidence.banned());
    let sales = Model::of(evidence);
    let may_be_banned = |call: &Call| users.get(&call.client).is_some_and(|user| banned.contains(user));
    let is_allowed = |call: &Call, status: u16| {
        allowed(&call.request).contains(&status)
            || (matches!(status, 401 | 403) || has_code(call, "email_required")) && may_be_banned(call)
            || matches!(status, 400 | 401 | 404) && names_a_lost_entity(evidence, call)
            || status == 400 && repeats_a_move(evidence, call)
            || status == 401 && has_lost_session(evidence, call)
            || (status == 404 || has_code(call, "show_not_published")) && names_a_restored_draft(evidence, call)
            || status == 404 && refunds_an_undone_sale(evidence, call)
            || status == 404 && enters_a_closed_room(evidence, call)
            || status == 409 && reprices_a_resold_ticket(&sales, call)
            || status == 410 && names_a_withdrawn_ticket(evidence, &sales, call)
    };
    let unexpected = evidence.answered().filter(|(call, answer)| !is_allowed(call, answer.status));
    unexpected
        .map(|(call, answer)| format!("{:?} got the response {} {:?}", call.request, answer.status, answer.code))
        .collect()
}

fn has_code(call: &Call, code: &str) -> bool {
    call.answer.as_ref().is_some_and(|answer| answer.code.as_deref() == Some(code))
}

/// Returns whether a restore has undone the client's last sign-in before the call.
fn has_lost_session(evidence: &Evidence, call: &Call) -> bool {
    let last_sign_in = |calls: &[Call]| {
        let own = calls.iter().filter(|other| other.client == call.client && account(other).is_some());
        own.map(|other| other.invoked_ns).filter(|at_ns| *at_ns < call.invoked_ns).max()
    };
    last_sign_in(&evidence.lost) > last_sign_in(&evidence.calls)
}

/// Returns whether staff refund an order whose sale a restore has undone. They see only sold orders.
fn refunds_an_undone_sale(evidence: &Evidence, call: &Call) -> bool {
    let Request::Office(Office::RefundShowOrder { order, .. } | Office::RecordRepaid { order, .. }) = &call.request
    else {
        return false;
    };
    let mut lost = evidence.events.lost.iter().filter(|row| row.entity == *order);
    lost.any(|row| matches!(row.kind.as_str(), "order:completed" | "order:reinstated"))
}

/// Returns whether another call moves the same show to the same day. A move that changes nothing is rejected.
fn repeats_a_move(evidence: &Evidence, call: &Call) -> bool {
    matches!(call.request, Request::Trade(Trade::MoveShow { .. }))
        && evidence.calls.iter().filter(|other| other.request == call.request).count() > 1
}

/// Returns whether the call is for the room of a show that somebody has cancelled, which closes it.
fn enters_a_closed_room(evidence: &Evidence, call: &Call) -> bool {
    let Request::Room { show, .. } = &call.request else { return false };
    let cancels = |other: &Call| other.request == Request::Trade(Trade::CancelShow { show: show.clone() });
    evidence.calls.iter().chain(&evidence.lost).any(cancels)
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

/// Returns whether the call names a show whose publication a restore has undone, or one of its tickets. Only its
/// organiser and staff see it.
fn names_a_restored_draft(evidence: &Evidence, call: &Call) -> bool {
    let is_named =
        |show: &str| call.request.names().iter().any(|id| *id == show || evidence.shows.is_part_of(id, show));
    evidence.lost.iter().any(|lost| matches!(&lost.request, Request::PublishShow { show } if is_named(show)))
}

/// Returns whether the call names an entity that a restore has undone, or its client's account is lost.
fn names_a_lost_entity(evidence: &Evidence, call: &Call) -> bool {
    let of_account = || {
        let own = evidence.lost.iter().filter(|lost| lost.client == call.client);
        own.filter_map(account).any(|user| evidence.is_lost(user))
    };
    call.request.names().into_iter().any(|id| evidence.is_lost(id)) || of_account()
}

/// Returns whether the call is for a ticket that a refund, the end of its resale or a cancellation may have taken off
/// sale. A restore may have undone that.
fn names_a_withdrawn_ticket(evidence: &Evidence, sales: &Model, call: &Call) -> bool {
    let wants_it =
        matches!(call.request, Request::ChangePrice { .. } | Request::MoveSeat { .. } | Request::JoinLine { .. })
            || !call.request.wants().is_empty();
    let names = call.request.names();
    let mut refunded = evidence.orders.values().filter(|order| order.refunded);
    let was_refunded = refunded.any(|order| order.tickets.iter().any(|ticket| names.contains(&ticket.as_str())));
    let is_withdrawn = |ticket: &&str| {
        sales.is_withdrawn(evidence, ticket) || sales.sales_of(ticket).any(|sale| sale.returned_by().is_some())
    };
    wants_it
        && (was_refunded
            || names.iter().any(is_withdrawn)
            || lineages::is_before(&evidence.ended_lineages, call.invoked_ns))
}

fn reprices_a_resold_ticket(sales: &Model, call: &Call) -> bool {
    let Request::ChangePrice { ticket, .. } = &call.request else { return false };
    sales.sales_of(ticket).any(|sale| sale.last().is_resold)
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
