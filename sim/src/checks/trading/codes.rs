//! Checks that a seat has at most one valid code at every log index, and is admitted once.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use super::model::{Model, Sale};
use crate::checks::evidence::{Evidence, Subject};
use crate::clients::history::{Call, CallResult};
use crate::clients::request::Request;
use crate::clients::trade::{Code, Trade};

/// The rejections at the door that say that a code is void: the reasons of scans, and the codes of errors.
const VOID: [&str; 12] = [
    "unknown_order",
    "not_complete",
    "refunded",
    "cancelled",
    "transferred",
    "listed",
    "resold",
    "order_refunded",
    "show_cancelled",
    "ticket_transferred",
    "ticket_listed",
    "ticket_resold",
];
/// Those that say that it was used.
const USED: [&str; 2] = ["admitted", "already_admitted"];

fn is_admitted(response: &CallResult) -> bool {
    response.status < 300 && response.code.is_none()
}

fn is_rejected_as(response: &CallResult, reasons: &[&str]) -> bool {
    response.code.as_deref().is_some_and(|code| reasons.contains(&code))
}

/// Returns the completed calls, each with the entries that may have decided it: from the newest that any response
/// showed before it began, to that of its own response.
pub(super) fn windows(evidence: &Evidence) -> impl Iterator<Item = (&Call, &CallResult, RangeInclusive<u64>)> {
    let shown = |(call, response): (&Call, &CallResult)| call.returned_ns.zip(response.log_index);
    let mut newest: Vec<(u64, u64)> = evidence.answered().filter_map(shown).collect();
    newest.sort_unstable();
    (1..newest.len()).for_each(|at| newest[at].1 = newest[at].1.max(newest[at - 1].1));
    evidence.answered().filter_map(move |(call, response)| {
        let before = &newest[..newest.partition_point(|(at_ns, _)| *at_ns < call.invoked_ns)];
        let last = response.log_index?;
        Some((call, response, before.last().map_or(0, |(_, index)| last.min(*index))..=last))
    })
}

/// Returns the calls that have let somebody in, each with its code and its entries.
pub(super) fn admitted(evidence: &Evidence) -> impl Iterator<Item = (Code, RangeInclusive<u64>)> {
    let admitted = windows(evidence).filter(|(_, response, _)| is_admitted(response));
    admitted.filter_map(|(call, _, indexes)| Some((call.request.shown_code()?, indexes)))
}

/// Checks that a seat never has two valid codes, and that the ledger, the door and the holders' lists agree on which one
/// it has.
pub fn codes(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    [one_for_each_seat(evidence, &model), probes(evidence, &model), responses(evidence, &model)].concat()
}

/// Returns the valid codes among these sales after the entry `index`.
fn valid_after<'a>(sales: impl Iterator<Item = &'a Sale<'a>>, index: u64) -> BTreeSet<Code> {
    let code = |sale: &Sale| {
        let status = sale.after(index).filter(|status| status.is_valid())?;
        Some(Code { ticket: sale.ticket.into(), order: sale.order.into(), issue: status.issue })
    };
    sales.filter_map(code).collect()
}

fn one_for_each_seat(evidence: &Evidence, model: &Model) -> Vec<String> {
    let mut seats: BTreeMap<&str, Vec<&Sale>> = BTreeMap::new();
    model.sales.iter().for_each(|sale| seats.entry(evidence.shows.seat_of(sale.ticket)).or_default().push(sale));
    let doubled = |(seat, sales): (&str, Vec<&Sale>)| {
        let indexes: BTreeSet<u64> = sales.iter().flat_map(|sale| &sale.changes).map(|(row, _)| row.index).collect();
        let mut valid = indexes.into_iter().map(|index| (index, valid_after(sales.iter().copied(), index)));
        let (index, codes) = valid.find(|(_, codes)| codes.len() > 1)?;
        Some(format!("the seat of ticket {seat} has the valid codes {codes:?} at index {index}"))
    };
    seats.into_iter().filter_map(doubled).collect()
}

fn probes(evidence: &Evidence, model: &Model) -> Vec<String> {
    let mut wrong = Vec::new();
    for probe in &evidence.probes {
        let expected = valid_after(model.sales_of(&probe.ticket), probe.index);
        if expected != probe.valid.iter().cloned().collect() {
            let (ticket, index, valid) = (&probe.ticket, probe.index, &probe.valid);
            wrong.push(format!("ticket {ticket} has the valid codes {valid:?} at index {index}, not {expected:?}"));
        }
    }
    wrong
}

fn responses(evidence: &Evidence, model: &Model) -> Vec<String> {
    let users = evidence.users();
    let mut wrong = Vec::new();
    for (call, response, indexes) in windows(evidence) {
        let user = users.get(&call.client).copied();
        for code in
            response.codes.iter().filter(|code| user.is_some() && !model.holders(code, &indexes).contains(&user))
        {
            wrong.push(format!("client {} got {code:?} at index {}, and does not hold it", call.client, indexes.end()));
        }
        if let Some(code) = call.request.shown_code() {
            let holders = model.holders(&code, &indexes);
            if is_admitted(response) && holders.iter().all(Option::is_none) {
                wrong.push(format!("{code:?} was admitted at index {}, and was not valid", indexes.end()));
            }
            if is_rejected_as(response, &VOID) && holders.iter().all(Option::is_some) {
                wrong.push(format!("{code:?} got {:?} at index {}, and was valid", response.code, indexes.end()));
            }
        }
        if let (Request::Trade(Trade::Relist { ticket }), 200) = (&call.request, response.status)
            && model.sales_of(ticket).any(|sale| sale.after(*indexes.start()).is_some_and(|status| status.is_resold))
        {
            wrong.push(format!("ticket {ticket} was resold, and is on sale again at index {}", indexes.end()));
        }
    }
    wrong
}

/// Checks that a seat is admitted once, through all its transfers and resales, and that the ledger keeps the admission.
/// Only a move to a later day clears it. A ticket may be rejected as used only if it may have been.
pub fn admissions(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut wrong = falsely_used(evidence);
    let postponements = postponements(evidence);
    // The first entry from `index` on that may have cleared a ticket's admission.
    let cleared_at = |ticket: &str, index: u64| {
        let show = evidence.shows.show_of(evidence.shows.seat_of(ticket));
        postponements.iter().find(|(moved, at)| Some(*moved) == show && *at >= index).map(|(_, at)| *at)
    };
    let mut seats: BTreeMap<(String, String), Vec<RangeInclusive<u64>>> = BTreeMap::new();
    for (Code { ticket, order, .. }, indexes) in admitted(evidence) {
        let sale = model.sale(&ticket, &order);
        let is_cleared = cleared_at(&ticket, *indexes.start()).is_some();
        let used_until = cleared_at(&ticket, *indexes.start()).map_or(u64::MAX, |at| at - 1).max(*indexes.end());
        let has_changed_hands = sale.is_some_and(|sale| {
            let [then, last] = [*indexes.end(), used_until].map(|index| sale.after(index).unwrap_or_default());
            last.is_resold || last.issue > then.issue
        });
        if has_changed_hands {
            wrong.push(format!("ticket {ticket} of order {order} was admitted, and changed hands"));
        }
        // A refund takes the admission back.
        let is_kept = evidence.orders.get(&order).is_some_and(|end| end.complete && !end.refunded);
        let admitted_for = evidence.tickets.get(&ticket).and_then(|end| end.admitted_for.as_ref());
        if is_kept && !is_cleared && !model.is_returned(&ticket, &order) && admitted_for != Some(&order) {
            wrong.push(format!("ticket {ticket} was admitted for order {order}, and the ledger has {admitted_for:?}"));
        }
        let first = sale.map(|sale| &model.sales[sale.first]);
        let seat = first.map_or((ticket, order), |sale| (sale.ticket.into(), sale.order.into()));
        seats.entry(seat).or_default().push(indexes);
    }
    for ((ticket, order), windows) in &seats {
        let is_for_one_date = |one: &RangeInclusive<u64>, other: &RangeInclusive<u64>| {
            cleared_at(ticket, *one.start().min(other.start())).is_none_or(|at| at > *one.end().max(other.end()))
        };
        if windows.iter().enumerate().any(|(at, one)| windows[..at].iter().any(|other| is_for_one_date(one, other))) {
            wrong.push(format!("the seat of ticket {ticket} in order {order} was admitted twice for one date"));
        }
    }
    wrong
}

/// Returns the moves to a later day, each with its show and its index. Clients move a show by whole days, and never to
/// a day before its first date.
fn postponements(evidence: &Evidence) -> Vec<(&str, u64)> {
    let (mut starts, mut found) = (BTreeMap::new(), Vec::new());
    for row in &evidence.events.rows {
        if let Subject::Move { starts_ms } = row.subject
            && starts.insert(&row.entity, starts_ms).is_none_or(|was_ms| was_ms < starts_ms)
        {
            found.push((row.entity.as_str(), row.index));
        }
    }
    found
}

fn falsely_used(evidence: &Evidence) -> Vec<String> {
    let may_have_admitted = |call: &&Call| {
        // With a 404, a refund has taken the admission back.
        let was_admitted = call.answer.as_ref().is_some_and(|answer| is_admitted(answer) || answer.status == 404);
        // An attempt whose response was lost may have admitted the holder before the code became void.
        let is_void = call.answer.as_ref().is_some_and(|answer| is_rejected_as(answer, &VOID));
        was_admitted || call.may_have_happened() || (is_void && call.attempts > call.undone + 1)
    };
    let calls = evidence.calls.iter().chain(&evidence.lost).filter(may_have_admitted);
    let perhaps: BTreeSet<Code> = calls.filter_map(|call| call.request.shown_code()).collect();
    let used = evidence.answered().filter(|(_, answer)| is_rejected_as(answer, &USED));
    let unused = used.filter_map(|(call, _)| call.request.shown_code()).filter(|code| !perhaps.contains(code));
    unused.map(|code| format!("{code:?} was rejected as used, and was not")).collect()
}
