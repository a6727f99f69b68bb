//! A second opinion on the history of calls: a linearizability checker by other authors.
//!
//! The checker does not use log indexes. Each ticket is an object with the calls about it, as they overlapped in time.
//! Wing and Gong's search, from `todc-utils`, looks for a sequence of these calls, one after the other. In it, the
//! ticket would have given the same responses. An order of several tickets is a step of each ticket. A ban is a step of
//! each ticket that the account may hold. A call without a response may have happened at any time after it began, or
//! not at all. The same holds for a cancellation or a payment whose response only reports that it found things settled.
//!
//! The search may take very long, so each ticket has a budget of [`STEPS_MAX`]. A ticket that exhausts it stays
//! undecided, and the report counts those. The model does not know the time. A lock has ended if a later response shows
//! a lock that was made at its deadline or after. A ticket that is offered to the next buyer in line counts as free.

mod model;

use std::collections::BTreeMap;

use model::{Made, SearchResult, Step, Steps, opinion};

use super::evidence::Evidence;
use super::time;
use super::trading::Model;
use crate::clients::history::Call;
use crate::clients::request::Request;

pub use model::STEPS_MAX;

/// An order whose id a client received.
struct PlacedOrder<'a> {
    number: u32,
    client: u32,
    invoked_ns: u64,
    tickets: Vec<&'a str>,
}

/// All known orders, by id.
struct Orders<'a>(BTreeMap<&'a str, PlacedOrder<'a>>);

impl<'a> Orders<'a> {
    fn of(calls: &'a [Call]) -> Orders<'a> {
        let mut orders = BTreeMap::new();
        for call in calls {
            let tickets: Vec<&str> = call.request.wants().into_iter().map(|(ticket, _)| ticket).collect();
            if let (false, Some(answer)) = (tickets.is_empty(), &call.answer)
                && let (201, Some(order)) = (answer.status, &answer.id)
            {
                let (number, client, invoked_ns) = (orders.len() as u32, call.client, call.invoked_ns);
                orders.entry(order.as_str()).or_insert(PlacedOrder { number, client, invoked_ns, tickets });
            }
        }
        Orders(orders)
    }

    /// Returns a step of each ticket of an order, or none if no client received its id.
    fn each(&self, order: &str, step: impl Fn(u32) -> Step) -> Vec<(&'a str, Step)> {
        let of = |known: &PlacedOrder<'a>| known.tickets.iter().map(|ticket| (*ticket, step(known.number))).collect();
        self.0.get(order).map(of).unwrap_or_default()
    }

    /// Releases all tickets that the account may have held when it was banned.
    fn banned(&self, is_account: impl Fn(u32) -> bool, ban: &Call) -> Vec<(&'a str, Step)> {
        let before = |known: &&PlacedOrder<'a>| {
            is_account(known.client) && ban.returned_ns.is_none_or(|returned_ns| known.invoked_ns < returned_ns)
        };
        let give_up = |known: &PlacedOrder<'a>| {
            let step = Step::GiveUp { order: known.number };
            known.tickets.iter().map(|ticket| (*ticket, step.clone())).collect::<Vec<_>>()
        };
        self.0.values().filter(before).flat_map(give_up).collect()
    }
}

/// Returns the steps of a call, and whether it certainly happened before it completed.
fn steps<'a>(
    call: &'a Call,
    orders: &Orders<'a>,
    users: &BTreeMap<u32, &str>,
    misled: bool,
) -> (Vec<(&'a str, Step)>, bool) {
    let answer = call.answer.as_ref();
    if answer.is_none() && !call.may_have_happened() {
        return (Vec::new(), false);
    }
    let status = answer.map(|answer| answer.status);
    match &call.request {
        Request::CreateTicket { price_minor, .. } => {
            let id = answer.filter(|answer| answer.status == 201).and_then(|answer| answer.id.as_deref());
            (id.map(|id| (id, Step::Create { price: *price_minor })).into_iter().collect(), true)
        }
        Request::CreateTickets { prices_minor, .. } => {
            let ids = answer.into_iter().flat_map(|answer| &answer.ids).zip(prices_minor);
            let made = ids.filter_map(|(id, price)| Some((id.as_deref()?, Step::Create { price: *price })));
            (made.collect(), true)
        }
        Request::ChangePrice { ticket, price_minor } if matches!(status, None | Some(200)) => {
            (vec![(ticket, Step::ChangePrice { price: *price_minor })], answer.is_some())
        }
        Request::PlaceOrder { .. } | Request::PlaceTogether { .. } => placed(call, orders),
        Request::ExtendLock { order } if status == Some(200) || call.may_have_happened() => {
            let expires_ms = answer.and_then(|answer| answer.expires_ms);
            (orders.each(order, |order| Step::Extend { order, expires_ms }), status == Some(200))
        }
        // A repeated cancellation is told that there is nothing to cancel.
        Request::CancelOrder { order } => (orders.each(order, |order| Step::GiveUp { order }), status == Some(204)),
        Request::ReleaseLock { order } if matches!(status, None | Some(200)) => {
            (orders.each(order, |order| Step::GiveUp { order }), answer.is_some())
        }
        // The order continues if it may be paid again.
        Request::Pay { order, declined: true } => (orders.each(order, |order| Step::GiveUp { order }), false),
        Request::Pay { order, declined: false } => {
            let before_ms = call.returned_ns.filter(|_| !misled).map_or(u64::MAX, time::latest_ms);
            let pay = |order| Step::Pay { order, begun_ns: call.invoked_ns, before_ms };
            (orders.each(order, pay), status == Some(201))
        }
        Request::Ban { user } => {
            let is_account = |client| users.get(&client).copied() == Some(user.as_str());
            (orders.banned(is_account, call), status == Some(200))
        }
        _ => (Vec::new(), false),
    }
}

fn placed<'a>(call: &'a Call, orders: &Orders<'a>) -> (Vec<(&'a str, Step)>, bool) {
    let wants = call.request.wants();
    let place = |made: Option<Made>| -> Vec<(&'a str, Step)> {
        wants.iter().map(|(ticket, price)| (*ticket, Step::Place { price: *price, made })).collect()
    };
    let Some(answer) = call.answer.as_ref().filter(|_| !call.may_have_happened()) else { return (place(None), false) };
    let order = answer.id.as_deref().and_then(|order| orders.0.get(order));
    match (answer.status, order) {
        (201, Some(order)) => {
            let made = Made {
                order: order.number,
                // A response without times excludes nothing.
                created_ms: answer.created_ms.unwrap_or(u64::MAX),
                expires_ms: answer.expires_ms.unwrap_or(0),
                told_ns: call.returned_ns.unwrap_or(u64::MAX),
            };
            (place(Some(made)), true)
        }
        // With several tickets, the response does not name the sold one.
        _ if answer.code.as_deref() == Some("ticket_sold") && wants.len() == 1 => {
            (vec![(wants[0].0, Step::RefusedAsSold)], true)
        }
        _ => (Vec::new(), true),
    }
}

fn by_ticket(evidence: &Evidence) -> BTreeMap<&str, Steps> {
    let (orders, users) = (Orders::of(&evidence.calls), evidence.users());
    let withdrawn = Model::of(evidence).withdrawn_orders(evidence);
    let mut tickets: BTreeMap<&str, Steps> = BTreeMap::new();
    for call in &evidence.calls {
        let (steps, is_sure) = steps(call, &orders, &users, evidence.clocks_misled);
        for (ticket, step) in steps {
            let ended_ns = call.returned_ns.filter(|_| is_sure).unwrap_or(u64::MAX);
            let step = if is_sure { step } else { Step::Perhaps(Box::new(step)) };
            tickets.entry(ticket).or_default().push(((call.invoked_ns, ended_ns), step));
        }
        let placed = call.answer.as_ref().filter(|_| !call.request.wants().is_empty());
        let placed = placed.and_then(|answer| answer.id.as_deref()).filter(|order| withdrawn.contains(order));
        // The ledger may have ended such an order without a call of its own.
        let ended = evidence.voided_by_a_move(call).or(evidence.failed_at_bank(call)).or(placed);
        for (ticket, step) in ended.into_iter().flat_map(|order| orders.each(order, |order| Step::GiveUp { order })) {
            tickets.entry(ticket).or_default().push(((call.invoked_ns, u64::MAX), Step::Perhaps(Box::new(step))));
        }
    }
    // The price of a ticket is unknown if its creation got no response.
    tickets.retain(|_, steps| steps.iter().any(|(_, step)| matches!(step, Step::Create { .. })));
    tickets
}

/// The result of the search for a whole run.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Survey {
    pub wrong: Vec<String>,
    pub tickets: usize,
    /// Tickets that used up the budget.
    pub undecided: usize,
}

/// Returns the result of the search, which runs once: both the check and the report need it.
pub fn survey(evidence: &Evidence) -> &Survey {
    evidence.survey.get_or_init(|| search(evidence))
}

fn search(evidence: &Evidence) -> Survey {
    let tickets = by_ticket(evidence);
    let mut survey = Survey { tickets: tickets.len(), ..Survey::default() };
    for (ticket, steps) in &tickets {
        match opinion(steps, STEPS_MAX) {
            SearchResult::Fits => {}
            SearchResult::FitsNowhere => {
                survey.wrong.push(format!("ticket {ticket}: its {} calls fit into no order", steps.len()));
            }
            SearchResult::Undecided => survey.undecided += 1,
        }
    }
    survey
}

/// Checks that there is a possible order for every ticket's calls.
pub fn linearizable(evidence: &Evidence) -> Vec<String> {
    survey(evidence).wrong.clone()
}
