//! Checks after a sale: a ticket is admitted once, and requests for refunds stay with their answers.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{Evidence, RequestEnd};
use crate::clients::request::Request;

/// Checks that a ticket is admitted once for its order, and that the ledger keeps the admission. A ticket may be
/// refused as used only if it may have been.
pub fn admissions(evidence: &Evidence) -> Vec<String> {
    let mut perhaps: BTreeSet<(&str, &str)> = BTreeSet::new();
    for call in evidence.calls.iter().chain(&evidence.lost) {
        let Request::AdmitTicket { ticket, order } = &call.request else { continue };
        // With a 404, a refund has taken the admission back.
        let was_admitted = call.answer.as_ref().is_some_and(|answer| matches!(answer.status, 201 | 404));
        if was_admitted || call.may_have_happened() {
            perhaps.insert((ticket.as_str(), order.as_str()));
        }
    }
    let mut admitted: BTreeMap<(&str, &str), u32> = BTreeMap::new();
    let mut wrong = Vec::new();
    for (call, answer) in evidence.answered() {
        let Request::AdmitTicket { ticket, order } = &call.request else { continue };
        let admission = (ticket.as_str(), order.as_str());
        if answer.status == 201 {
            *admitted.entry(admission).or_default() += 1;
        } else if answer.code.as_deref() == Some("already_admitted") && !perhaps.contains(&admission) {
            wrong.push(format!("ticket {ticket} of order {order} was refused as used, and was not"));
        }
    }
    for ((ticket, order), times) in admitted {
        if times > 1 {
            wrong.push(format!("ticket {ticket} of order {order} was admitted {times} times"));
        }
        // A refund takes the admission back.
        let has_ticket = evidence.orders.get(order).is_some_and(|end| end.complete && !end.refunded);
        let admitted_for = evidence.tickets.get(ticket).and_then(|end| end.admitted_for.as_deref());
        if has_ticket && admitted_for != Some(order) {
            wrong.push(format!("ticket {ticket} was admitted for order {order}, and the ledger has {admitted_for:?}"));
        }
    }
    wrong
}

/// Checks that an acknowledged request for a refund never disappears, and that a refused one stays refused unless an
/// operator refunds the order after all.
pub fn refund_requests(evidence: &Evidence) -> Vec<String> {
    let all = evidence.calls.iter().chain(&evidence.lost);
    let refunds: BTreeSet<&str> = all
        .filter_map(|call| if let Request::Refund { order } = &call.request { Some(order.as_str()) } else { None })
        .collect();
    let mut wrong = Vec::new();
    for (call, answer) in evidence.answered() {
        let (order, is_refused) = match (&call.request, answer.status) {
            (Request::AskRefund { order }, 201) => (order, false),
            (Request::RefuseRefund { order }, 200) => (order, true),
            _ => continue,
        };
        // The request ends with an order whose money could not be taken.
        let Some(end) = evidence.orders.get(order).filter(|end| end.complete) else { continue };
        let may_be_granted = end.refunded || refunds.contains(order.as_str());
        match end.refund_request {
            None => wrong.push(format!("the request for the money of order {order} has disappeared")),
            Some(request) if is_refused && request != RequestEnd::Refused && !may_be_granted => {
                wrong.push(format!("the refund of order {order} was refused, and its request is {request:?}"));
            }
            Some(_) => {}
        }
    }
    wrong
}
