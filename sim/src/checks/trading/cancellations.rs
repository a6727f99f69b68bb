//! The check of cancelled shows. That the tickets of other shows stay valid is also part of the check `codes`.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::types::DisputeStatus;
use holdfast_ledger::entities::RefundChannel;

use super::codes::admitted;
use super::model::Model;
use super::refunds::refunded_at_bank;
use crate::checks::evidence::{Cause, Evidence, ResaleStage, Row, Stage, Subject};
use crate::clients::request::Request;
use crate::clients::trade::Trade;

/// Checks that after a cancellation nothing is locked, sold, transferred, listed or admitted. All the show's money goes
/// back, and no other.
pub fn cancellations(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut wrong = [continued(evidence, &model), money(evidence, &model)].concat();
    for (code, indexes) in admitted(evidence) {
        if model.cancellation_of(evidence, &code.ticket).is_some_and(|row| row.index < *indexes.start()) {
            wrong.push(format!("ticket {} was admitted after the cancellation of its show", code.ticket));
        }
    }
    for (call, _) in evidence.answered().filter(|(_, response)| response.status < 300) {
        if let Request::Trade(Trade::CancelShow { show }) = &call.request
            && !model.cancelled.contains_key(show.as_str())
        {
            wrong.push(format!("the cancellation of show {show} was acknowledged, and has no event"));
        }
    }
    wrong
}

/// Finds the events that continue the trade in a cancelled show.
fn continued(evidence: &Evidence, model: &Model) -> Vec<String> {
    let (mut locked, mut sold) = (BTreeSet::new(), BTreeSet::new());
    let mut wrong = Vec::new();
    for row in &evidence.events.rows {
        let (tickets, verb) = match &row.subject {
            Subject::Order { tickets, stage: Stage::Locked, .. } if locked.insert(&row.entity) => {
                (&tickets[..], "locked")
            }
            Subject::Order { tickets, stage: Stage::Sold, .. } if sold.insert(&row.entity) => (&tickets[..], "sold"),
            Subject::Transfer { tickets, .. } => (&tickets[..], "transferred"),
            Subject::Resale(resale) if resale.stage == ResaleStage::Listed => {
                (std::slice::from_ref(&resale.ticket), "listed")
            }
            _ => continue,
        };
        for ticket in tickets.iter().filter(|ticket| is_cancelled_before(evidence, model, ticket, row)) {
            wrong.push(format!("ticket {ticket} was {verb} at index {}, after the cancellation", row.index));
        }
    }
    wrong
}

fn is_cancelled_before(evidence: &Evidence, model: &Model, ticket: &str, row: &Row) -> bool {
    model.cancellation_of(evidence, ticket).is_some_and(|cancellation| cancellation.seq < row.seq)
}

fn money(evidence: &Evidence, model: &Model) -> Vec<String> {
    let mut wrong = Vec::new();
    for (row, refund) in model.refunds_for(evidence, Cause::Cancellation) {
        for (ticket, _) in refund.lines.iter().filter(|(ticket, _)| !is_cancelled_before(evidence, model, ticket, row))
        {
            wrong.push(format!("a cancellation refunds ticket {ticket} of order {}, whose show is on", refund.order));
        }
    }
    // By order: the prices of its tickets in cancelled shows, and the refunds of its other tickets.
    let mut due: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
    for sale in model.sales.iter().filter(|sale| evidence.orders.get(sale.order).is_some_and(|end| end.complete)) {
        let (prices_minor, others_minor) = due.entry(sale.order).or_default();
        match model.cancellation_of(evidence, sale.ticket) {
            // The ledger no longer knows that the ticket was resold, so its reseller is not owed the rest.
            Some(_) if sale.last().is_retired => *others_minor += model.refunded_minor(sale),
            Some(_) => *prices_minor += sale.price_minor,
            None => *others_minor += model.refunded_minor(sale),
        }
    }
    for (order, (prices_minor, others_minor)) in due.into_iter().filter(|_| evidence.events.at_rest) {
        // Money of a lost dispute is back too, and that of a failed refund waits for an operator. Cash is
        // owed at the box office. While a dispute is open the provider rejects refunds, so they must be owed.
        let is_disputed =
            evidence.charges.values().any(|line| line.order == order && line.dispute == Some(DisputeStatus::Opened));
        let own = model.refunds.values().map(|(_, refund)| *refund).filter(|refund| refund.order == order);
        let elsewhere = own.filter(|refund| {
            refund.has_failed
                || (is_disputed && !refund.is_done)
                || matches!(refund.channel, Some(RefundChannel::Dispute | RefundChannel::BoxOffice))
        });
        let elsewhere_minor: u64 = elsewhere.map(|refund| refund.amount_minor()).sum();
        let paid_minor = (refunded_at_bank(evidence, order) + elsewhere_minor).saturating_sub(others_minor);
        if paid_minor < prices_minor {
            wrong.push(format!("order {order} paid {prices_minor} for a cancelled show, and got {paid_minor} back"));
        }
    }
    wrong
}
