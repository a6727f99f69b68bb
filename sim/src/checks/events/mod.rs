//! Checks of events. The ledger's own list of events is compared with its entities. The stream, the listeners, the
//! mails and the mirror are compared with that list.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{Evidence, HeardEvent, PostedMail, Row, Subject};
use super::lineages::lineage_of_event;
use crate::clients::request::Request;

/// The event that repeats the version of the cancellation beside it. It is no separate change.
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
        if row.version != wanted {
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
    let mut next = seen.stream.first().map_or(1, |(seq, _)| *seq);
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
        if rows.get(heard.id.as_str()).map_or(!seen.is_unknown(heard), |row| !is_of(heard, row)) {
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

/// Returns the mail that an event requires, if it has a single reader and is the same whenever it is written.
fn letter(row: &Row) -> Option<&'static str> {
    match (row.kind.as_str(), row.detail.as_str()) {
        ("order:completed" | "order:reinstated", _) => Some("confirmed"),
        ("order:cancelled", "expired") => Some("expired"),
        ("payment:updated", "refunded") => Some("refunded"),
        _ => None,
    }
}

/// Returns the mail that may follow from an event. This depends on the time at which the event is handled.
fn possible_letter(row: &Row) -> Option<&'static str> {
    match (row.kind.as_str(), row.detail.as_str()) {
        ("order:created", _) => Some("locked"),
        ("order:completed" | "order:reinstated", _) => Some("sale"),
        ("order:refunded", _) => Some("sale-refunded"),
        ("order:cancelled", _) => Some("unavailable"),
        ("order:updated", _) => Some("refund-refused"),
        ("payment:updated", _) => Some("refund-failed"),
        ("line:offered", _) => Some("offer"),
        ("ticket:updated", "price") => Some("price-changed"),
        ("user:reset_requested", _) => Some("reset"),
        ("user:verification_requested", _) => Some("verification"),
        _ => None,
    }
}

/// Returns the names of the mails that must be sent, each with its event, and of those that may be.
fn expected_mails(evidence: &Evidence) -> (BTreeMap<String, &Row>, BTreeSet<String>) {
    let seen = &evidence.events;
    let edits = evidence.calls.iter().chain(&evidence.lost).map(|call| &call.request);
    let moved: BTreeSet<&str> =
        edits.filter(|edit| matches!(edit, Request::MoveSeat { .. })).flat_map(Request::names).collect();
    let name = |letter: &str, row: &Row| format!("{letter}.{}.{}", row.entity, row.version);
    let begun = evidence.answered().filter(|(call, _)| call.request == Request::BeginGuest);
    let guests: BTreeSet<&str> = begun.filter_map(|(_, answer)| answer.id.as_deref()).collect();
    // A guest who has not paid may have no address.
    let is_due = |row: &Row| seen.is_due(row) && !(row.detail == "expired" && guests.contains(row.user.as_str()));
    let mut due: BTreeMap<String, &Row> = BTreeMap::new();
    let mut possible: BTreeSet<String> = BTreeSet::new();
    for row in &seen.rows {
        // An event requires no mail if no consumer could receive it in time. Its lineage has ended, or a broker has
        // lost it for good.
        due.extend(letter(row).filter(|_| is_due(row)).map(|letter| (name(letter, row), row)));
        possible.extend(possible_letter(row).map(|letter| name(letter, row)));
        possible.extend(letter(row).filter(|_| !is_due(row)).map(|letter| name(letter, row)));
    }
    for row in seen.rows.iter().chain(&seen.lost) {
        if let Subject::Order { tickets, .. } = &row.subject
            && tickets.iter().any(|ticket| moved.contains(ticket.as_str()))
        {
            possible.insert(format!("corrected.{}", row.entity));
            // A repeated mail names the seat as it is by then.
            possible.extend(letter(row).map(|letter| name(letter, row)));
        }
    }
    for row in &seen.lost {
        // A lost event has happened, and may happen again with other content.
        possible.extend(letter(row).into_iter().chain(possible_letter(row)).map(|letter| name(letter, row)));
    }
    (due, possible)
}

/// Checks that every required mail was sent to the right reader, and no other mail was sent. Repeated mails must be
/// identical.
pub fn mails(evidence: &Evidence) -> Vec<String> {
    let seen = &evidence.events;
    let banned: BTreeSet<&str> =
        seen.rows.iter().filter(|row| row.kind == "user:banned").map(|row| row.user.as_str()).collect();
    let (due, possible) = expected_mails(evidence);
    let mut wrong = Vec::new();
    let mut posted: BTreeMap<&str, &PostedMail> = BTreeMap::new();
    for mail in &seen.mails {
        let first = *posted.entry(&mail.name).or_insert(mail);
        match due.get(&mail.name) {
            Some(row) => {
                if *mail != *first && !possible.contains(&mail.name) {
                    wrong.push(format!("mail {} was posted in two wordings", mail.name));
                }
                if seen.addresses.get(&row.user).is_some_and(|address| *address != mail.reader) {
                    wrong.push(format!("mail {} went to {}", mail.name, mail.reader));
                }
            }
            // The name of a mail to a user who watches a ticket ends with the reader, that of a correction with a hash.
            None if possible.contains(&mail.name) => {}
            None if mail.name.rsplit_once('.').is_some_and(|(event, _)| possible.contains(event)) => {}
            None => wrong.push(format!("mail {} was posted, and nothing asks for it", mail.name)),
        }
    }
    if seen.at_rest {
        let missing =
            due.iter().filter(|(name, row)| !posted.contains_key(name.as_str()) && !banned.contains(row.user.as_str()));
        wrong.extend(missing.map(|(name, _)| format!("mail {name} was never posted")));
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
    for (call, answer) in evidence.answered() {
        if let (Request::Ban { user }, 200) = (&call.request, answer.status)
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
        match seen.tickets.get(id) {
            Some(ticket) if copied.version == ticket.version && copied != ticket => {
                wrong.push(format!("ticket {id} at version {} is {ticket:?}, its copy {copied:?}", ticket.version));
            }
            Some(ticket) if copied.version > ticket.version => {
                wrong.push(format!("ticket {id} is at version {}, its copy at {}", ticket.version, copied.version));
            }
            Some(ticket) if seen.at_rest && copied.version < ticket.version => {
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
