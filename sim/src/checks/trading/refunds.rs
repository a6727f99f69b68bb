//! Checks of refunds at the provider: each is paid once, stays within its charge, and has a cause.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::id::RefundId;

use super::model::Model;
use crate::checks::evidence::{Cause, Evidence, Refund, Resale, ResaleStage, Row, Subject};
use crate::clients::history::Call;
use crate::clients::office::Office;
use crate::clients::private_sale::PrivateSale;
use crate::clients::request::Request;
use crate::clients::trade::Trade;
use crate::world::bank::Line;

/// Returns an order's charges at the provider.
fn charges_of<'a>(evidence: &'a Evidence, order: &'a str) -> impl Iterator<Item = &'a Line> {
    evidence.charges.values().filter(move |line| line.order == order)
}

/// Returns the money that the provider has refunded for an order, in minor units.
pub(super) fn refunded_at_bank(evidence: &Evidence, order: &str) -> u64 {
    charges_of(evidence, order).map(Line::refunded_minor).sum()
}

/// Checks that the provider has paid each of the ledger's refunds once and no other, and that each was requested.
pub fn refunds(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut wrong = [at_bank(evidence, &model), requested(evidence, &model), acknowledged(evidence, &model)].concat();
    for sale in model.sales.iter().filter(|sale| model.refunded_minor(sale) > sale.price_minor) {
        wrong.push(format!("order {} refunds more than the price of ticket {}", sale.order, sale.ticket));
    }
    wrong
}

fn at_bank(evidence: &Evidence, model: &Model) -> Vec<String> {
    let is_restored = !evidence.ended_lineages.is_empty();
    let mut paid = BTreeSet::new();
    let mut wrong = Vec::new();
    for (intent, line) in &evidence.charges {
        // The ledger may not know the refunds of a lost lineage or of the dashboard yet.
        if line.refunded_minor() > line.amount_minor
            || line.excess_refunds > 0 && !is_restored && line.mishap_ns.is_none()
        {
            wrong.push(format!("a refund of {intent} of order {} exceeds its charge", line.order));
        }
        let live = line.refunds.iter().filter(|refund| !refund.has_failed());
        for (id, amount_minor) in live.filter_map(|refund| Some((refund.id()?, refund.amount_minor))) {
            if !paid.insert(id.clone()) {
                wrong.push(format!("refund {id} of order {} was paid twice", line.order));
            }
            let owed = model.refunds.get(id.as_str()).map(|(_, refund)| (&refund.order, refund.amount_minor()));
            // A mishap may take its money while its request is on its way. Then it counts as one of the provider's.
            let is_overtaken = line.dispute.is_some() || (line.mishap_ns.is_some() && owed == Some((&line.order, 0)));
            let is_right = owed == Some((&line.order, amount_minor)) || was_requested(evidence, &id, amount_minor);
            if !is_right && !evidence.is_lost(&id) && !is_overtaken {
                wrong.push(format!("refund {id} paid {amount_minor} for order {}, and is {owed:?}", line.order));
            }
        }
    }
    // The checks `balances` and `payouts` judge the others.
    let has_no_mishap = |order: &&&str| charges_of(evidence, order).all(|line| line.mishap_ns.is_none());
    for order in
        model.itemised.keys().filter(has_no_mishap).filter(|order| !evidence.venue.issued.contains_key(**order))
    {
        let done = model.refunds.values().filter(|(_, refund)| refund.order == *order && refund.is_done);
        let done_minor: u64 = done.map(|(_, refund)| refund.amount_minor()).sum();
        let paid_minor = refunded_at_bank(evidence, order);
        // After a restore, the provider has also returned a second charge of an order.
        let has_more = evidence.events.at_rest && charges_of(evidence, order).filter(|it| it.captures > 0).count() == 1;
        if done_minor > paid_minor || done_minor < paid_minor && has_more {
            wrong.push(format!("order {order} has refunds of {done_minor}, and the bank paid {paid_minor}"));
        }
    }
    wrong
}

/// Returns whether a journal has requested exactly this amount for a claim. The claim may have shrunk since.
fn was_requested(evidence: &Evidence, claim: &str, amount_minor: u64) -> bool {
    let mut requests = evidence.journals.values().flatten().filter_map(|journal| journal.request.as_ref());
    requests.any(|request| request.amount_minor() == amount_minor && request.claim.to_string() == claim)
}

/// Returns the calls that may have had an effect, also in a lost lineage.
fn effective(evidence: &Evidence) -> impl Iterator<Item = &Call> {
    let has_succeeded = |call: &Call| call.answer.as_ref().is_some_and(|answer| answer.status < 300);
    // A restore can lose the key of an earlier attempt, so the rejection of its retry says nothing about it.
    let spans_restore = |call: &Call| {
        let span = call.invoked_ns..=call.returned_ns.unwrap_or(u64::MAX);
        call.attempts > call.undone + 1 && evidence.ended_lineages.iter().any(|end| span.contains(&end.until_ns))
    };
    let calls = evidence.calls.iter().chain(&evidence.lost);
    calls.filter(move |call| has_succeeded(call) || call.may_have_happened() || spans_restore(call))
}

/// Returns whether the request may have refunded this ticket. An amount does if it is all that is left.
fn may_refund(request: &Request, refund: &Refund, line: &str) -> bool {
    match request {
        Request::Refund { order }
        | Request::AskRefund { order }
        | Request::Office(Office::RefundShowOrder { order, .. }) => *order == refund.order,
        Request::Trade(Trade::RefundTicket { order, ticket } | Trade::AskTicketRefund { order, ticket }) => {
            *order == refund.order && ticket == line
        }
        Request::PrivateSale(PrivateSale::Backdate { ticket }) => ticket == line,
        _ => is_for_amount(request, refund),
    }
}

fn is_for_amount(request: &Request, refund: &Refund) -> bool {
    matches!(request, Request::Trade(Trade::RefundAmount { order, amount_minor })
        if *order == refund.order && *amount_minor == refund.amount_minor())
}

/// A restored ledger learns only the amount that the provider has paid, after other refunds have reduced it.
fn may_have_shrunk(request: &Request, refund: &Refund) -> bool {
    matches!(request, Request::Trade(Trade::RefundAmount { order, amount_minor })
        if *order == refund.order && *amount_minor > refund.amount_minor())
}

/// Returns the refunds as they were first owed. One shrinks if a refund that a restore has lost is found later.
fn as_owed<'a>(model: &Model<'a>) -> impl Iterator<Item = (&'a str, &'a Refund)> {
    model.refunds.iter().filter_map(|(id, (first, _))| match &first.subject {
        Subject::Refund(refund) => Some((*id, refund)),
        _ => None,
    })
}

/// Finds refunds without a request. Each request for an amount justifies one refund, however often it was sent. A
/// restore can lose its idempotency key, so that holds for each lineage.
fn requested(evidence: &Evidence, model: &Model) -> Vec<String> {
    let requests: Vec<&Request> = effective(evidence).map(|call| &call.request).collect();
    let (mut used, mut wrong) = (BTreeSet::new(), Vec::new());
    for (id, refund) in as_owed(model) {
        let is_requested = |line: &str| requests.iter().any(|request| may_refund(request, refund, line));
        let has_cause = match refund.cause {
            // It began at the provider.
            _ if model.refunds[id].0.kind == "refund:recorded" => true,
            Cause::Tickets => refund.lines.iter().all(|(ticket, _)| is_requested(ticket)),
            Cause::Amount => {
                let lineage = id.parse().ok().map(|id: RefundId| id.0.lineage());
                (0..requests.len()).any(|at| is_for_amount(requests[at], refund) && used.insert((at, lineage)))
                    || evidence.is_lost(id) && requests.iter().any(|request| may_have_shrunk(request, refund))
            }
            Cause::Provider => !evidence.ended_lineages.is_empty(),
            // The checks `resales` and `cancellations` judge these.
            Cause::Resale | Cause::Cancellation => true,
        };
        if !has_cause {
            wrong.push(format!("refund {id} of order {} was never requested: {refund:?}", refund.order));
        }
    }
    wrong
}

/// Finds acknowledged requests without their refund.
fn acknowledged(evidence: &Evidence, model: &Model) -> Vec<String> {
    let is_missing = |request: &Request| match request {
        Request::Trade(Trade::RefundTicket { order, ticket }) => {
            model.sale(ticket, order).is_none_or(|sale| model.refunded_minor(sale) < sale.price_minor)
        }
        Request::Trade(Trade::RefundAmount { .. }) => !as_owed(model).any(|(_, refund)| is_for_amount(request, refund)),
        _ => false,
    };
    let missing = evidence.answered().filter(|(call, response)| response.status == 202 && is_missing(&call.request));
    missing.map(|(call, _)| format!("{:?} was acknowledged, and has no refund", call.request)).collect()
}

/// Checks that a reseller gets the listing's price once, and only after the new buyer's payment is captured. No listing
/// costs more than its reseller has paid.
pub fn resales(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut refunds: BTreeMap<(&str, &str), Vec<(&Row, u64)>> = BTreeMap::new();
    for (row, refund) in model.refunds_for(evidence, Cause::Resale) {
        for (ticket, amount_minor) in &refund.lines {
            refunds.entry((&refund.order, ticket)).or_default().push((row, *amount_minor));
        }
    }
    let mut wrong = Vec::new();
    for (_, resale) in model.resales.values() {
        let Resale { order, ticket, price_minor, .. } = resale;
        let sale = model.sale(ticket, order);
        if sale.is_none_or(|sale| sale.price_minor < *price_minor) {
            wrong.push(format!("order {order} lists ticket {ticket} for {price_minor}, more than it has paid"));
        }
        let Some(sale) = sale.filter(|_| resale.stage == ResaleStage::Sold) else { continue };
        let own = refunds.remove(&(order.as_str(), ticket.as_str())).unwrap_or_default();
        let paid_minor: u64 = own.iter().map(|(_, amount_minor)| amount_minor).sum();
        // A restored ledger can find the refund at the provider before it completes the resale again.
        let is_recovered = model.refunds.iter().any(|(id, (_, it))| {
            it.cause == Cause::Resale
                && it.order == *order
                && it.amount_of(ticket) == Some(*price_minor)
                && evidence.is_lost(id)
        });
        let is_paid_already = own.is_empty() && is_recovered;
        // Other refunds may have left less than the listing's price.
        let is_short = paid_minor < *price_minor && model.refunded_minor(sale) < sale.price_minor && !is_paid_already;
        if own.len() > 1 || paid_minor > *price_minor || is_short {
            let times = own.len();
            wrong.push(format!(
                "order {order} resold ticket {ticket} for {price_minor}, and got {paid_minor} in {times}"
            ));
        }
        let buyer = model.sales_of(&resale.listing).next().map_or("nobody", |sale| sale.order);
        for (row, _) in own.iter().filter(|(row, _)| !follows_capture(evidence, row, buyer)) {
            wrong.push(format!("refund {} of a resale came before the capture of order {buyer}", row.entity));
        }
    }
    let unsold = refunds.into_keys();
    wrong.extend(
        unsold.map(|(order, ticket)| format!("order {order} is refunded for ticket {ticket}, which is unsold")),
    );
    wrong
}

/// Returns whether a refund came after the capture of the order `buyer`, both in the log and at the provider.
fn follows_capture(evidence: &Evidence, refund: &Row, buyer: &str) -> bool {
    let mut before = evidence.events.rows.iter().take_while(|row| row.index <= refund.index);
    let is_recorded = before.any(|row| matches!(&row.subject, Subject::Payment { order, .. } if order == buyer));
    let captured_ns = charges_of(evidence, buyer).filter_map(|line| line.captured_ns).min().unwrap_or(u64::MAX);
    let all = evidence.charges.values().flat_map(|line| &line.refunds);
    is_recorded && all.filter(|it| it.id().as_ref() == Some(&refund.entity)).all(|it| it.at_ns >= captured_ns)
}
