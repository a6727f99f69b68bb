//! Checks of organised shows: capacity, days, stock, best available, limits and guests. They compare the responses with a
//! [model](model).

mod model;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use model::{Category, Day, Model, State};

use super::evidence::{Evidence, Stage, Subject};
use super::inside::waiting_sizes;
use crate::clients::history::{Call, CallResult};
use crate::clients::office::Office;
use crate::clients::request::Request;

/// The rejections that mean that the stock cannot seat a party.
const SHORTAGES: [&str; 3] = ["all_held", "sold_out", "no_adjacent_seats"];

/// Returns the responses that were decided at their log index, each with that index.
fn decided(evidence: &Evidence) -> impl Iterator<Item = (&Call, &CallResult, u64)> {
    evidence
        .answered()
        .filter_map(|(call, response)| Some((call, response, response.log_index.filter(|_| !response.replayed)?)))
}

/// Checks that locked and sold tickets never exceed a category's capacity, and that no ticket is in two orders at once.
pub fn capacity(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut wrong = Vec::new();
    for (row, after) in model.events.iter().zip(&model.states[1..]) {
        for category in &model.categories {
            let stock = category.stock(after);
            let (taken, size) = (stock.locked + stock.sold, category.size(after));
            if taken > size {
                wrong.push(format!("category {} has {taken} of {size} taken at index {}", category.id, row.index));
            }
        }
        let mut seen = BTreeSet::new();
        let held = after.lines().filter(|(.., stage)| *stage != Stage::Refunded).map(|(ticket, ..)| ticket);
        for ticket in held.filter(|ticket| !seen.insert(*ticket)) {
            wrong.push(format!("ticket {ticket} is in two orders at index {}", row.index));
        }
    }
    wrong
}

/// Checks that the locked and sold standing tickets of no day exceed the capacity of its festival.
pub fn days(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut wrong = Vec::new();
    for (row, after) in model.events.iter().zip(&model.states[1..]) {
        for day in &model.days {
            let (Day { show, number, capacity, .. }, taken) = (day, day.taken(after));
            if taken > *capacity {
                wrong.push(format!("day {number} of show {show} has {taken} of {capacity} at index {}", row.index));
            }
        }
    }
    wrong
}

/// Returns whether a day of a festival was ever full.
pub fn has_full_day(evidence: &Evidence) -> bool {
    let is_festival = |call: &Call| matches!(call.request, Request::CreateShow { capacity: Some(_), .. });
    evidence.calls.iter().any(is_festival) && {
        let model = Model::of(evidence);
        model.days.iter().any(|day| model.states.iter().any(|state| day.taken(state) >= day.capacity))
    }
}

/// Returns the show, the category and the size of an order for one party.
fn party(request: &Request) -> Option<(&str, Option<&str>, u32)> {
    match request {
        Request::PlaceBest { show, category, quantity } => Some((show, category.as_deref(), *quantity)),
        Request::Office(Office::PlaceParts { show, parts, .. }) if parts.len() == 1 => {
            Some((show, Some(&parts[0].category), parts[0].quantity))
        }
        _ => None,
    }
}

/// Checks that a show reports its exact stock, and that nobody is rejected while the stock can seat their party. Stock
/// that fits a waiting party is promised to that one.
pub fn stock(evidence: &Evidence) -> Vec<String> {
    let (model, waiting) = (Model::of(evidence), waiting_sizes(evidence));
    let mut wrong = Vec::new();
    for (call, response, index) in decided(evidence) {
        let states = model.states_at(index);
        for (id, reported) in &response.stock {
            let Some(category) = model.categories.iter().find(|category| category.id == id) else { continue };
            let is_read = matches!(call.request, Request::ReadShow { .. });
            if is_read && !states.iter().any(|state| category.stock(state) == *reported) {
                let counted = category.stock(&states[0]);
                wrong.push(format!("category {id} reports {reported:?} at index {index}, and has {counted:?}"));
            }
        }
        if let (Some((show, category, quantity)), Some(code)) = (party(&call.request), response.code.as_deref()) {
            let categories = model.candidates(show, category);
            let is_promised = |category: &Category, state: &State| {
                let sizes = waiting.get(&(index, category.id.to_string()));
                sizes.into_iter().flatten().any(|size| category.fits(state, *size as usize))
            };
            let fits = |state: &State| {
                categories.iter().any(|it| it.fits(state, quantity as usize) && !is_promised(it, state))
            };
            if SHORTAGES.contains(&code) && states.iter().all(fits) {
                wrong.push(format!("a party of {quantity} at show {show} got {code} at index {index}, and fits"));
            }
        }
    }
    wrong
}

/// Checks that an order for the best available tickets gets those that a search of all seats finds in the same state.
pub fn best_available(evidence: &Evidence) -> Vec<String> {
    let model = Model::of(evidence);
    let mut wrong = Vec::new();
    for (call, response) in evidence.answered().filter(|(_, response)| response.status == 201) {
        let (Request::PlaceBest { show, category, quantity }, Some(order)) = (&call.request, &response.id) else {
            continue;
        };
        let (categories, party) = (model.candidates(show, category.as_deref()), *quantity as usize);
        let Some((row, before)) = model.events.iter().zip(&model.states).find(|(row, _)| row.entity == *order) else {
            wrong.push(format!("order {order} was acknowledged, and has no tickets of a show"));
            continue;
        };
        let Subject::Order { tickets, .. } = &row.subject else { continue };
        let problem = match categories.iter().find(|category| category.fits(before, party)) {
            None if categories.is_empty() => None,
            None => Some("no free tickets fit its party".to_string()),
            Some(first) => match first.best_seats(before, party) {
                Some(best) => (tickets != best).then(|| format!("the best seats are {best:?}")),
                None => (tickets.len() != party || !tickets.iter().all(|ticket| first.has(ticket)))
                    .then(|| format!("{party} of category {} are free", first.id)),
            },
        };
        wrong.extend(problem.map(|problem| format!("order {order} got {tickets:?}, but {problem}")));
    }
    wrong
}

/// Checks that no buyer ever has more tickets of a show than its limit, and that only such an order is rejected for it.
pub fn buyer_limit(evidence: &Evidence) -> Vec<String> {
    let (model, users) = (Model::of(evidence), evidence.users());
    let mut wrong = Vec::new();
    for (row, after) in model.events.iter().zip(&model.states[1..]) {
        for (show, limit) in &model.limits {
            let held = model.held_by(after, show, &row.user);
            if held > *limit {
                wrong.push(format!("{} has {held} tickets of show {show} at index {}", row.user, row.index));
            }
        }
    }
    for (call, _, index) in decided(evidence).filter(|(_, response, _)| response.code.as_deref() == Some("buyer_limit"))
    {
        let Request::PlaceBest { show, quantity, .. } = &call.request else { continue };
        let (Some(user), Some(limit)) = (users.get(&call.client), model.limits.get(show.as_str())) else { continue };
        let is_within = |state| model.held_by(state, show, user) + u64::from(*quantity) <= *limit;
        if !model.candidates(show, None).is_empty() && model.states_at(index).iter().all(is_within) {
            wrong.push(format!("{user} was rejected at index {index} within the limit of show {show}"));
        }
    }
    wrong
}

/// Checks that no guest becomes an account, which would own the guest's address: none opens the emailed link.
pub fn guests(evidence: &Evidence) -> Vec<String> {
    let claims =
        evidence.answered().filter(|(call, response)| call.request == Request::ClaimGuest && response.status < 300);
    claims.map(|(call, _)| format!("the guest of client {} was claimed without the link", call.client)).collect()
}
