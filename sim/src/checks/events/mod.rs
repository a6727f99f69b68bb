//! Checks of events. The ledger's own list of events is compared with its entities. The stream, the listeners, the
//! emails and the mirror are compared with that list.

mod emails;
pub mod relay;

use std::collections::{BTreeMap, BTreeSet};

pub use emails::mails;

use super::evidence::{CopiedTicket, Evidence, HeardEvent, Row};
use super::lineages::lineage_of_event;
use crate::clients::request::Request;
use crate::schedule::Program;

/// The event that repeats the version of the cancellation next to it. It is no separate change.
const BESIDE: &str = "expiration:complete";

/// Checks that each change has one event, and that the numbers have no gap. Each entity's events must be in order and
/// reach its present version.
pub fn events(evidence: &Evidence) -> Vec<String> {
    let seen = &evidence.events;
    let mut wrong = Vec::new();
    let mut versions: BTreeMap<&str, u64> = BTreeMap::new();
    for (at, row) in (1..).zip(&seen.rows) {
        if row.seq != at {
            wrong.push(format!("event {at} is numbered {}", row.seq));
        }
        if row.kind == BESIDE {
            if versions.get(row.entity.as_str()) != Some(&row.version) {
                wrong.push(format!("event {at}: {BESIDE} of {} without its cancellation", row.entity));
            }
            continue;
        }
        let wanted = versions.get(row.entity.as_str()).map_or(0, |last| last + 1);
        // The first change after a restore puts the lineage into the upper half of a version.
        let lineage = super::lineages::lineage_of_event(&row.id).map_or(0, u64::from);
        if row.version != wanted && row.version != wanted.max(lineage << 32 | wanted & 0xffff_ffff) {
            wrong.push(format!("event {at}: version {} of {} where {wanted} is next", row.version, row.entity));
        }
        versions.insert(&row.entity, row.version);
    }
    for row in &seen.archived {
        if row.seq.checked_sub(1).and_then(|at| seen.rows.get(at as usize)) != Some(row) {
            wrong.push(format!("event {} was {} {}, and is not any more", row.seq, row.kind, row.id));
        }
    }
    for (id, ticket) in &seen.tickets {
        if versions.get(id.as_str()) != Some(&ticket.version) {
            let last = versions.get(id.as_str());
            wrong.push(format!("ticket {id} is at version {}, and its last event at {last:?}", ticket.version));
        }
    }
    wrong
}

fn is_of(heard: &HeardEvent, row: &Row) -> bool {
    heard.id == row.id
        && heard.seq == row.seq
        && heard.kind == row.kind
        && heard.entity == row.entity
        && heard.version == row.version
}

/// Checks that the stream equals the list, row by row and under the same numbers, up to the stream's end. Whether the
/// stream is complete depends on the time.
pub fn stream(evidence: &Evidence) -> Vec<String> {
    let seen = &evidence.events;
    let mut wrong = Vec::new();
    // A restored ledger has a new stream, which begins with its first new event.
    let restored = seen.rows.iter().take_while(|row| lineage_of_event(&row.id) < Some(seen.lineage)).count() as u64;
    let mut next = seen.stream.first().map_or(restored.max(seen.gone) + 1, |(seq, _)| *seq);
    for (seq, heard) in &seen.stream {
        if *seq != next {
            wrong.push(format!("the stream has {seq} where {next} is next"));
        }
        next = seq + 1;
        match seq.checked_sub(1).and_then(|at| seen.rows.get(at as usize)) {
            Some(row) if is_of(heard, row) => {}
            Some(row) => wrong.push(format!("message {seq} is {} {}, not {}", heard.kind, heard.id, row.id)),
            None => wrong.push(format!("message {seq} is {}, which the ledger has not emitted", heard.id)),
        }
    }
    if seen.at_rest && next != seen.rows.len() as u64 + 1 {
        wrong.push(format!("the stream ends before {next}, the ledger has emitted {}", seen.rows.len()));
    }
    wrong
}

/// Checks the received events. A consumer that drops repeated ids receives every event once. It never receives an event
/// that did not happen, or one event with two contents or two ids. In the end it has received all events, with those
/// that the streams of ended lineages still have.
pub fn listeners(evidence: &Evidence) -> Vec<String> {
    let seen = &evidence.events;
    let happened = seen.lost.iter().chain(&seen.rows);
    let rows: BTreeMap<&str, &Row> = happened.map(|row| (row.id.as_str(), row)).collect();
    let mut wrong = Vec::new();
    let mut ids: BTreeSet<&str> = BTreeSet::new();
    let mut changes: BTreeMap<(Option<u16>, &str, &str, u64), &str> = BTreeMap::new();
    for heard in &seen.heard {
        if !ids.insert(&heard.id) {
            wrong.push(format!("{} was heard with two contents", heard.id));
        }
        if rows.get(heard.id.as_str()).map_or_else(|| !seen.is_unknown(heard), |row| !is_of(heard, row)) {
            wrong.push(format!("{} {} was heard and did not happen", heard.kind, heard.id));
        }
        let change = (lineage_of_event(&heard.id), heard.kind.as_str(), heard.entity.as_str(), heard.version);
        if let Some(other) = changes.insert(change, &heard.id).filter(|other| *other != heard.id) {
            wrong.push(format!("one change was heard as {other} and as {}", heard.id));
        }
    }
    if seen.at_rest {
        let due = seen.rows.iter().filter(|row| seen.is_due(row) || seen.earlier.contains(&row.id));
        let missed = due.filter(|row| !ids.contains(row.id.as_str()));
        wrong.extend(missed.map(|row| format!("{} {} was never heard", row.kind, row.id)));
    }
    wrong
}

/// Checks that an acknowledged ban has an event. While the ban holds, its account starts nothing and buys nothing.
pub fn bans(evidence: &Evidence) -> Vec<String> {
    let mut banned: BTreeSet<&str> = BTreeSet::new();
    let mut ever: BTreeSet<&str> = BTreeSet::new();
    let mut wrong = Vec::new();
    for row in &evidence.events.rows {
        match row.kind.as_str() {
            "user:banned" => {
                banned.insert(&row.entity);
                ever.insert(&row.entity);
            }
            "user:updated" if row.detail != "banned" => _ = banned.remove(row.entity.as_str()),
            "order:created" | "order:completed" | "order:reinstated" | "line:joined"
                if banned.contains(row.user.as_str()) =>
            {
                wrong.push(format!("event {}: {} of {}, who is banned", row.seq, row.kind, row.user));
            }
            _ => {}
        }
    }
    for (call, response) in evidence.answered() {
        if let (Request::Ban { user }, 200) = (&call.request, response.status)
            && !ever.contains(user.as_str())
        {
            wrong.push(format!("{user} was banned without an event"));
        }
    }
    wrong
}

/// Checks that in the end the mirror's copy equals the ledger's tickets, as far as the current lineage has announced
/// them. Before the end, the copy is never ahead.
pub fn mirror(evidence: &Evidence) -> Vec<String> {
    let seen = &evidence.events;
    let mut wrong = Vec::new();
    if seen.absent.contains(&Program::Mirror) {
        return wrong;
    }
    let news = seen.rows.iter().filter(|row| seen.is_due(row) && row.kind.starts_with("ticket:"));
    let news: BTreeSet<&str> = news.map(|row| row.entity.as_str()).collect();
    if seen.copy_lineage < seen.lineage {
        // The copy belongs to the previous lineage until the mirror receives the first event of the new one.
        if seen.at_rest && !news.is_empty() {
            wrong.push(format!("the copy is of lineage {}, and the ledger of {}", seen.copy_lineage, seen.lineage));
        }
        return wrong;
    }
    for (id, copied) in &seen.copy {
        // A refunded ticket of a show reads its price from its category again, like any ticket without a buyer, while
        // its event has the price that was paid. A seat is then withdrawn, and a standing ticket available.
        let is_repriced = |ticket: &CopiedTicket| {
            let Some(in_show) = evidence.shows.tickets.get(id) else { return false };
            let may_be_available = in_show.seat.is_none() || evidence.shows.resale_of.contains_key(id);
            copied.status == ticket.status
                && (ticket.status == "withdrawn" || may_be_available && ticket.status == "available")
        };
        match seen.tickets.get(id) {
            Some(ticket) if copied.version == ticket.version && copied != ticket && !is_repriced(ticket) => {
                wrong.push(format!("ticket {id} at version {} is {ticket:?}, its copy {copied:?}", ticket.version));
            }
            Some(ticket) if copied.version > ticket.version => {
                wrong.push(format!("ticket {id} is at version {}, its copy at {}", ticket.version, copied.version));
            }
            // The broker may have lost all of a ticket's later events, after the ledger has deleted them.
            Some(ticket) if seen.at_rest && copied.version < ticket.version && news.contains(id.as_str()) => {
                wrong.push(format!(
                    "ticket {id} is at version {}, its copy stays at {}",
                    ticket.version, copied.version
                ));
            }
            Some(_) => {}
            None => wrong.push(format!("ticket {id} is in the copy alone")),
        }
    }
    if seen.at_rest {
        let missing = seen.tickets.keys().filter(|id| news.contains(id.as_str()) && !seen.copy.contains_key(*id));
        wrong.extend(missing.map(|id| format!("ticket {id} is not in the copy")));
    }
    wrong
}

#[cfg(test)]
mod tests;
