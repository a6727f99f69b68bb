//! The checks of prices and of the discount. They take the rules from the owner's requests, and count the tickets from
//! events.

use std::collections::BTreeMap;

use super::{calls, has_succeeded};
use crate::checks::evidence::{Evidence, Row, Stage, Subject};
use crate::checks::trading::Model;
use crate::clients::history::Call;
use crate::clients::office::{Office, RuledPrice, before_discount};

/// A price is identified by its category and its amount.
type PriceKey<'a> = (&'a str, u64);

/// Checks that a price's limit is never exceeded, and that it is never locked outside its period or without its code.
pub fn prices(evidence: &Evidence) -> Vec<String> {
    let rules = rules(evidence);
    let key_of = |category, price_minor| {
        Some((category, before_discount(price_minor).unwrap_or(price_minor))).filter(|key| rules.contains_key(key))
    };
    let mut wrong = Vec::new();
    for (row, key, taken) in uses(evidence, key_of) {
        let price = rules[&key];
        let problem = match price.limit {
            Some(limit) if taken > limit => Some(format!("has {taken} tickets, and the limit {limit}")),
            // A late payment or confirmation keeps the price of its lock.
            _ if row.version > 0 => None,
            _ => lock_problem(evidence, row, price),
        };
        let (name, order, index) = (price.name, &row.entity, row.index);
        wrong.extend(problem.map(|problem| format!("with order {order} at index {index}, {name} {problem}")));
    }
    wrong
}

/// Checks that the code of the discount never has more locked and sold tickets than its limit, over all shows.
pub fn discounts(evidence: &Evidence) -> Vec<String> {
    let beyond = discount_uses(evidence).into_iter().filter(|(_, taken, limit)| taken > limit);
    let describe = |(Row { entity, index, .. }, taken, limit): (&Row, u32, u32)| {
        format!("with order {entity} at index {index}, the discount has {taken} tickets, and the limit {limit}")
    };
    beyond.map(describe).collect()
}

/// Returns whether the code of the discount ever reached its limit.
pub fn has_used_up_code(evidence: &Evidence) -> bool {
    discount_uses(evidence).iter().any(|(_, taken, limit)| taken >= limit)
}

/// Returns each [use](uses) of the discount, with the number of its tickets and its limit.
fn discount_uses(evidence: &Evidence) -> Vec<(&Row, u32, u32)> {
    let limit_of = |(_, office): (&Call, &Office)| match office {
        Office::CreateDiscount { limit } => Some(*limit),
        _ => None,
    };
    let Some(limit) = calls(&evidence.calls).chain(calls(&evidence.lost)).find_map(limit_of) else { return Vec::new() };
    let uses = uses(evidence, |_, price_minor| before_discount(price_minor).map(drop));
    uses.into_iter().map(|(row, (), taken)| (row, taken, limit)).collect()
}

/// Counts the tickets that have a limit. `key_of` names the limit of a ticket, by its category and its locked price.
/// Returns, for each such ticket, the event that takes it, its key, and how many tickets then have that key.
fn uses<'a, K: Copy + PartialEq>(
    evidence: &'a Evidence,
    key_of: impl Fn(&'a str, u64) -> Option<K>,
) -> Vec<(&'a Row, K, u32)> {
    let sales = Model::of(evidence);
    // The tickets with a key that each live or complete order has.
    let mut held: BTreeMap<&str, Vec<(&str, K)>> = BTreeMap::new();
    let mut uses = Vec::new();
    for row in &evidence.events.rows {
        let Subject::Order { tickets, prices_minor, stage, .. } = &row.subject else { continue };
        let mut lines: Vec<(&str, K)> = Vec::new();
        for (ticket, price_minor) in tickets.iter().zip(prices_minor) {
            // The listing of a resale has its reseller's price.
            let known = evidence.shows.tickets.get(ticket).filter(|_| !evidence.shows.resale_of.contains_key(ticket));
            let key = known.and_then(|known| key_of(&known.category, *price_minor));
            lines.extend(key.map(|key| (ticket.as_str(), key)));
        }
        if lines.is_empty() || matches!(stage, Stage::Released | Stage::Refunded) {
            held.remove(row.entity.as_str());
            continue;
        }
        if held.insert(&row.entity, lines.clone()).is_some() {
            continue;
        }
        for (_, key) in &lines {
            let is_kept = |order: &str, ticket: &str| {
                sales.sale(ticket, order).and_then(|sale| sale.returned_by()).is_none_or(|by| by.seq > row.seq)
            };
            let all = held.iter().flat_map(|(order, lines)| lines.iter().map(move |line| (*order, line)));
            let taken = all.filter(|(order, (ticket, other))| other == key && is_kept(order, ticket)).count();
            uses.push((row, *key, taken as u32));
        }
    }
    uses
}

fn rules(evidence: &Evidence) -> BTreeMap<PriceKey<'_>, &RuledPrice> {
    let mut rules = BTreeMap::new();
    for (call, office) in calls(&evidence.calls).filter(|(call, _)| has_succeeded(call)) {
        let category = call.answer.as_ref().and_then(|answer| answer.id.as_deref());
        if let (Office::CreatePricedCategory { prices, .. }, Some(category)) = (office, category) {
            rules.extend(prices.iter().map(|price| ((category, price.price_minor), price)));
        }
    }
    rules
}

/// Judges the period and the code of a new lock. The box office needs no code.
fn lock_problem(evidence: &Evidence, lock: &Row, price: &RuledPrice) -> Option<String> {
    if !(price.from_ms.unwrap_or(0)..price.until_ms.unwrap_or(u64::MAX)).contains(&lock.time_ms) {
        return Some(format!("is locked at {}, outside its period", lock.time_ms));
    }
    let code = price.code.filter(|_| !evidence.venue.is_of_staff(&lock.entity))?;
    let users = evidence.users();
    let may_be_its_call = |call: &Call| match call.answer.as_ref().filter(|_| has_succeeded(call)) {
        Some(answer) => answer.id.as_ref() == Some(&lock.entity),
        None => call.may_have_happened() && users.get(&call.client) == Some(&lock.user.as_str()),
    };
    let has_code = |office: &Office| matches!(office, Office::PlaceParts { code: Some(given), .. } if given.trim().eq_ignore_ascii_case(code));
    let is_given = calls(&evidence.calls).any(|(call, office)| has_code(office) && may_be_its_call(call));
    (!is_given).then(|| "is locked without its code".to_string())
}
