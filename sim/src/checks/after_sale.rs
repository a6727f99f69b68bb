//! The check that requests for refunds stay, with their decisions.

use std::collections::BTreeSet;

use super::evidence::{Cause, Evidence, RequestEnd, ResaleStage, Subject};
use crate::clients::office::Office;
use crate::clients::request::Request;
use crate::clients::trade::Trade;

/// Checks that an acknowledged request for a refund disappears only with a ticket that is passed on, and that a rejected
/// one stays rejected unless an operator, a cancellation or a resale refunds the order after all, or its payer asks for
/// another ticket.
pub fn refund_requests(evidence: &Evidence) -> Vec<String> {
    let all = evidence.calls.iter().chain(&evidence.lost);
    let refunded_unasked = evidence.events.rows.iter().filter_map(|row| match &row.subject {
        Subject::Refund(refund) if matches!(refund.cause, Cause::Cancellation | Cause::Resale) => Some(&*refund.order),
        _ => None,
    });
    let reopened: BTreeSet<&str> = all
        .filter_map(|call| match &call.request {
            Request::Refund { order }
            | Request::Office(Office::RefundShowOrder { order, .. })
            | Request::Trade(Trade::RefundTicket { order, .. } | Trade::AskTicketRefund { order, .. }) => {
                Some(order.as_str())
            }
            _ => None,
        })
        .chain(refunded_unasked)
        .collect();
    let passed_on: BTreeSet<&String> = (evidence.events.rows.iter())
        .flat_map(|row| match &row.subject {
            Subject::Transfer { tickets, .. } => &tickets[..],
            Subject::Resale(resale) if resale.stage == ResaleStage::Sold => std::slice::from_ref(&resale.ticket),
            _ => &[],
        })
        .collect();
    let mut wrong = Vec::new();
    for (call, response) in evidence.answered() {
        let (order, is_refused) = match (&call.request, response.status) {
            (Request::AskRefund { order } | Request::Trade(Trade::AskTicketRefund { order, .. }), 201) => {
                (order, false)
            }
            (Request::RefuseRefund { order }, 200) => (order, true),
            _ => continue,
        };
        // The request ends with an order whose money could not be taken.
        let Some(end) = evidence.orders.get(order).filter(|end| end.complete) else { continue };
        if evidence.charges.values().any(|line| line.order == *order && line.dispute.is_some()) {
            // It also ends when the payer's bank returns the money.
            continue;
        }
        let may_be_granted = end.refunded || reopened.contains(order.as_str());
        match end.refund_request {
            None if !is_refused && end.tickets.iter().any(|ticket| passed_on.contains(ticket)) => {}
            None => wrong.push(format!("the request for the money of order {order} has disappeared")),
            Some(request) if is_refused && request != RequestEnd::Refused && !may_be_granted => {
                wrong.push(format!("the refund of order {order} was refused, and its request is {request:?}"));
            }
            Some(_) => {}
        }
    }
    wrong
}
