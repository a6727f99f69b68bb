//! Reads and prints the door in stories. Gates are called `g1`, `g2` …
//!
//! | line | command |
//! |---|---|
//! | `ann: gate s1 "North" [c1 c2]`, `ann: revoke_gate s1 g1` | a new or revoked gate |
//! | `ann: replace_gate s1 g1` | a new link for it |
//! | `nobody: scan t1 o1 at=g1 [issue=N] [id=N]` | a scan at a gate; an account has `show=s1` or nothing instead of `at` |
//! | `nobody: undo t1 at=g1 [id=N]` | its undo |
//! | `nobody: upload at=g1 "t1 o1 7 11:58:00" …` | offline scans, each with ticket, order, id and time |
//! | `door s1 ann`, `guests s1 ann ["words"]` | prints the counts, gates and conflicts; the guest list |

use std::fmt::Write as _;

use holdfast_ledger::command::{Command, OfflineScan, Scanner};
use holdfast_ledger::entities::{Door, GateFields, GateSecret};
use holdfast_ledger::id::{CategoryId, GateId, OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;
use holdfast_ledger::validity::Code;

use super::arguments::{Arguments, clock, number, subject};
use super::describe::{optional, time, words};
use super::shows::text;
use super::{DAY_MS, Fallible, Story};

/// Reads a command at the door.
pub fn command<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let id = |arguments: &mut Arguments| subject(arguments, story);
    Ok(match name {
        "gate" => {
            let (show, name, secret) = (ShowId(id(arguments)?), text(arguments)?, GateSecret([7; 16]));
            let named = std::iter::from_fn(|| arguments.next_pos()).map(|name| story.names.id(name).map(CategoryId));
            match Some(named.collect::<Fallible<Vec<_>>>()?).filter(|categories| !categories.is_empty()) {
                None => Command::CreateGate { show, name, secret },
                categories => {
                    Command::CreateTaggedGate { show, name, secret, tagged: GateFields { categories, successor: None } }
                }
            }
        }
        "revoke_gate" => Command::RevokeGate { show: ShowId(id(arguments)?), gate: GateId(id(arguments)?) },
        "replace_gate" => Command::ReplaceGate {
            show: ShowId(id(arguments)?),
            gate: GateId(id(arguments)?),
            secret: GateSecret([8; 16]),
            tagged: Default::default(),
        },
        "scan" => {
            let (ticket, order) = (TicketId(id(arguments)?), OrderId(id(arguments)?));
            let code = Code { ticket, order, issue: number(arguments, "issue")?.unwrap_or(0) as u32 };
            Command::AdmitIssue { scanner: scanner(arguments, story)?, code, scan: number(arguments, "id")? }
        }
        "undo" => {
            let ticket = TicketId(id(arguments)?);
            Command::UndoAdmission { scanner: scanner(arguments, story)?, ticket, scan: number(arguments, "id")? }
        }
        "upload" => {
            let scanner = scanner(arguments, story)?;
            let scans = std::iter::from_fn(|| arguments.next_pos()).map(|scan| offline_scan(scan, story));
            Command::UploadScans { scanner, scans: scans.collect::<Fallible<_>>()? }
        }
        _ => return Err(format!("{name} is no command at the door").into()),
    })
}

fn scanner<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Scanner> {
    let mut named = |key| arguments.take_key(key).map(|name| story.names.id(name)).transpose();
    Ok(match named("at")? {
        Some(gate) => Scanner::Gate(GateId(gate)),
        None => Scanner::Account { show: named("show")?.map(ShowId), gate: String::new() },
    })
}

fn offline_scan<S: Write>(scan: &str, story: &Story<S>) -> Fallible<OfflineScan> {
    let parts: Vec<&str> = scan.split(' ').collect();
    let [ticket, order, id, at] = parts[..] else { return Err("a scan is TICKET ORDER ID TIME".into()) };
    let code = Code { ticket: TicketId(story.names.id(ticket)?), order: OrderId(story.names.id(order)?), issue: 0 };
    Ok(OfflineScan { id: id.parse()?, code, scanned_ms: DAY_MS + clock(at)? })
}

impl<S: Write> Story<S> {
    fn door(&self, arguments: &mut Arguments) -> Fallible<Door> {
        Ok(Door { show: ShowId(subject(arguments, self)?), seller: UserId(subject(arguments, self)?) })
    }

    pub(super) fn printed_door(&self, arguments: &mut Arguments) -> Fallible<String> {
        let (state, door) = (self.state(), self.door(arguments)?);
        let show = query::show(state, door.show)?.ok_or("no such show")?;
        let (counts, sold) = query::door_counts(state, door, &show)?;
        let mut told = format!("{} of {sold} in", counts.admitted);
        for (_, gate) in query::gates(state, door, None, 100)?.rows {
            write!(told, "; {}: {}{}", gate.name, gate.admitted, optional(", revoked at", gate.revoked_ms.map(time)))?;
        }
        for (ticket, conflict) in query::conflicts(state, door, None, 100)?.rows {
            let (ticket, at) = (self.names.of(ticket.0), time(conflict.scanned_ms));
            write!(told, "\nconflict: {ticket} at {at}, {}: {}", conflict.gate, conflict.refusal.code())?;
        }
        Ok(told)
    }

    pub(super) fn printed_guests(&self, arguments: &mut Arguments) -> Fallible<String> {
        let door = self.door(arguments)?;
        let mut search = query::GuestSearch::new(door, arguments.next_pos().unwrap_or_default());
        while !search.prepare(self.state())? {}
        let guests = query::guests(self.state(), &search, None, 100)?.rows;
        let line = |guest: &query::DoorGuest| {
            let admitted = optional("in at", guest.admission.as_ref().map(|admission| time(admission.admitted_ms)));
            let (ticket, holder) = (self.names.of(guest.code.ticket.0), self.names.of(guest.holder.0));
            format!("{ticket} {holder}{admitted}{}", optional("is", guest.void.map(words)))
        };
        Ok(if guests.is_empty() { "none".into() } else { guests.iter().map(line).collect::<Vec<_>>().join(", ") })
    }
}
