//! Holders pass their tickets on, resell them, and show them at the door.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{Actor, OfflineScan, Scanner};
use holdfast_ledger::entities::{Admission, Days, Gate, GateSecret, Offer, Ticket, Transfer, TransferStatus};
use holdfast_ledger::id::{GateId, TicketId, TransferId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::validity::Code;

use super::super::plan::{Sent, Topic, step};
use super::super::world::World;
use super::accounts::begin_guest;
use super::sale::{is_for_coming_show, order_seats};
use super::{none, only_if, part_of};

pub const TRANSFERS: Topic = Topic {
    name: "transfers",
    steps: &[
        step("OfferTransfer", 6, |w| {
            let (ticket, row) = sold(w, |it| it.custody.offer.is_none())?;
            let order = w.order_of(row.bought_by()?);
            let all = order.kept_lines().map(|line| line.ticket).collect();
            let tickets = if w.one_in(4) { all } else { vec![ticket] };
            Some((w.actor(row.holder(&order))?, OfferTransfer { tickets, email: w.maybe(w.email()) }))
        }),
        step("AcceptTransfer AcceptTransferAt", 5, |w| {
            let (transfer, row) = open_transfer(w)?;
            let (recipient, user) = w.person(|id, _| id != row.sender)?;
            match query::user(&w.state, user).unwrap()?.guest.is_some() && w.one_in(2) {
                true => Some((recipient, AcceptTransferAt { transfer, email: w.email(), tagged: none() })),
                false => Some((recipient, AcceptTransfer { transfer })),
            }
        }),
        step("CancelTransfer", 1, |w| {
            let (transfer, row) = open_transfer(w)?;
            Some((w.actor(row.sender)?, CancelTransfer { transfer }))
        }),
        step("BeginGuest", 1, begin_guest),
    ],
};

pub const RESALES: Topic = Topic {
    name: "resales",
    steps: &[
        step("ListResale", 12, |w| {
            let (key, row) =
                w.find(Table::Tickets, |key, it| w.is_careless || is_resellable(w, TicketId(key.last()), it))?;
            let ticket = TicketId(key.last());
            let order = row.bought_by()?;
            let price = row.currency.display(part_of(w, query::refundable(&w.state, order, ticket).unwrap()));
            Some((w.actor(w.order_of(order).user)?, ListResale { ticket, price }))
        }),
        step("WithdrawResale", 5, |w| {
            let (ticket, row) = sold(w, |it| matches!(it.custody.offer, Some(Offer::Resale(_))))?;
            Some((w.actor(w.order_of(row.bought_by()?).user)?, WithdrawResale { ticket }))
        }),
        step("PlaceOrder PlaceSeatOrder PlaceCodedSeats ReplaceOrder", 6, |w| order_seats(w, Ticket::is_listing)),
    ],
};

pub const DOORS: Topic = Topic {
    name: "doors",
    steps: &[
        step("CreateGate", 1, |w| {
            let (_, row) = w.ticket(|it| it.show.is_some())?;
            only_if(w.count(Table::Gates, |it: &Gate| it.revoked_ms.is_none()) < 2)?;
            Some((
                w.staff(row.seller)?,
                CreateGate { show: row.show?, name: "North".into(), secret: GateSecret([5; 16]) },
            ))
        }),
        step("ReplaceGate", 1, |w| {
            let (key, Gate { door, .. }) = w.pick(Table::Gates, is_in_use)?;
            let (gate, secret) = (GateId(key.last()), GateSecret([8; 16]));
            Some((w.staff(door.seller)?, ReplaceGate { show: door.show, gate, secret, tagged: none() }))
        }),
        step("RevokeGate", 1, |w| {
            let (key, Gate { door, .. }) = w.pick(Table::Gates, |it: &Gate| is_in_use(it) && it.admitted > 0)?;
            Some((w.staff(door.seller)?, RevokeGate { show: door.show, gate: GateId(key.last()) }))
        }),
        step("AdmitIssue AdmitTicket", 5, |w| {
            let (staff, scanner, code) = scan(w, sold(w, |_| true)?)?;
            let older = AdmitTicket { ticket: code.ticket, order: code.order, gate: none() };
            w.one_of(staff, [AdmitIssue { scanner, code, scan: w.maybe(w.below(3) as u64) }, older])
        }),
        step("UploadScans", 3, |w| {
            let (staff, scanner, code) = scan(w, w.ticket(|it| it.bought_by().is_some())?)?;
            let scanned_ms = w.now_ms() - w.any([0, 60_000, 3_600_000]);
            Some((staff, UploadScans { scanner, scans: vec![OfflineScan { id: w.below(3) as u64, code, scanned_ms }] }))
        }),
        step("UndoAdmission", 3, |w| {
            let ticket = TicketId(w.key(Table::Admissions)?.last());
            let (staff, scanner, _) = scan(w, (ticket, w.ticket_of(ticket)))?;
            Some((staff, UndoAdmission { scanner, ticket, scan: w.one_in(4).then_some(0) }))
        }),
    ],
};

/// Uploads scans of a ticket on any days of its show, in any order. Now and then, the show's last day begins first.
pub fn scans_of_several_days(w: &World) -> Sent {
    let days = |ticket: &Ticket| Some(w.show_of(ticket.show?)?.day_spans(Days::ALL)).filter(|days| days.len() > 1);
    let (ticket, row) = w.ticket(|it| it.bought_by().is_some() && days(it).is_some())?;
    let days = days(&row)?;
    if w.now_ms() < days[1].starts_ms {
        only_if(w.one_in(3))?;
        w.clock_ms.set(days.last()?.starts_ms);
    }
    let (staff, scanner, code) = scan(w, (ticket, row))?;
    let on_any_day = |_| OfflineScan { id: w.below(3) as u64, code, scanned_ms: days[w.below(days.len())].starts_ms };
    Some((staff, UploadScans { scanner, scans: (0..3).map(on_any_day).collect() }))
}

/// Undoes the latest or any other admission of a ticket that came on several days.
pub fn undo_of_a_day(w: &World) -> Sent {
    let (key, row) = w.pick(Table::Admissions, |it: &Admission| it.tagged.days.is_some())?;
    let (ticket, day) = (TicketId(key.last()), w.below(row.tagged.days.as_ref()?.len()));
    let (staff, scanner, _) = scan(w, (ticket, w.ticket_of(ticket)))?;
    Some((staff, UndoAdmission { scanner, ticket, scan: row.tagged.days?[day].scan.filter(|_| w.one_in(2)) }))
}

fn sold(w: &World, fits: fn(&Ticket) -> bool) -> Option<(TicketId, Ticket)> {
    w.ticket(|it| it.bought_by().is_some() && !it.is_resold() && is_for_coming_show(w, it) && fits(it))
}

/// Returns whether the payer's page offers to resell a ticket.
fn is_resellable(w: &World, id: TicketId, ticket: &Ticket) -> bool {
    let held = |order| query::held_ticket(&w.state, w.order_of(order).user, id, w.now_ms()).unwrap();
    ticket.bought_by().and_then(held).is_some_and(|it| it.resale_terms.is_ok())
}

fn open_transfer(w: &World) -> Option<(TransferId, Transfer)> {
    let (key, row) = w.pick(Table::Transfers, |it: &Transfer| it.status == TransferStatus::Offered)?;
    Some((TransferId(key.last()), row))
}

fn is_in_use(gate: &Gate) -> bool {
    gate.revoked_ms.is_none() || gate.tagged.successor.is_some()
}

/// Returns who scans a ticket, where, and its present or its previous code.
fn scan(w: &World, (ticket, row): (TicketId, Ticket)) -> Option<(Actor, Scanner, Code)> {
    let gate = w.pick(Table::Gates, |it: &Gate| Some(it.door.show) == row.show && is_in_use(it));
    let own = Scanner::Account { show: row.show, gate: none() };
    let scanner = gate.filter(|_| w.one_in(2)).map_or(own, |(key, _)| Scanner::Gate(GateId(key.last())));
    let issue = row.custody.issue.saturating_sub(w.one_in(5).into());
    Some((w.staff(row.seller)?, scanner, Code { ticket, order: row.bought_by()?, issue }))
}
