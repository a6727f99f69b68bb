//! The steps of listings and of the operator's catalogue. They belong to the topic of loose tickets.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{
    self, ListingChange, ListingCorrection, NewPicture, NewTicket, Seen, TicketEdit, Wanted,
};
use holdfast_ledger::entities::{FaceValues, Holding, Picture, Split, Ticket, TicketDetails, TicketFields};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::super::plan::Sent;
use super::super::world::World;
use super::loose_tickets::{details, is_loose, own_ticket};
use super::{none, only_if, price};

fn split(w: &World) -> Split {
    w.any([Split::Any, Split::NoSingle, Split::NoSingle, Split::Whole])
}

fn note(w: &World) -> Option<String> {
    w.maybe(w.any(["Pillar", "Aisle"]).into())
}

fn face_value(w: &World) -> Option<u64> {
    w.all_but_one_in(4, price(w).to_minor(w.currency).ok()?)
}

pub fn list(w: &World) -> Sent {
    let is_grouped = |it: &Ticket| it.tagged.group.is_some();
    let is_on_sale = |it: &Ticket| is_grouped(it) && it.holding == Holding::Free && !it.withdrawn;
    only_if(w.count(Table::Tickets, is_on_sale) < 5 && w.count(Table::Tickets, is_grouped) < 16)?;
    let (event, first) = (details(w), 1 + w.below(12));
    let tagged = TicketFields { sent_by_seller: w.maybe(()), note: note(w), face_value_minor: face_value(w), ..none() };
    let ticket = |seat: usize| {
        let details = TicketDetails { seat: Some(seat.to_string()), ..event.clone() };
        let new = NewTicket { title: "Play".into(), price: price(w), currency: w.currency, external_id: None, details };
        (new, none(), tagged.clone())
    };
    let tickets = (first..first + w.any([2, 3, 4])).map(ticket).collect();
    w.one_of(w.account()?, [ListTogether { tickets, split: split(w), tagged: none() }])
}

/// Orders any number of a listing's free tickets.
pub fn order(w: &World) -> Sent {
    let is_free = |it: &Ticket| it.holding == Holding::Free && !it.withdrawn;
    let (id, row) = w.ticket(|it| it.tagged.group.is_some() && is_free(it))?;
    let free = query::listing(&w.state, id, &row).unwrap().into_iter().filter(|(_, it)| is_free(it));
    let tickets = free.take(w.any([1, 2, 2, 4])).map(|(ticket, _)| Wanted { ticket, seen: Seen::Nothing }).collect();
    Some((w.person(|id, _| id != row.seller)?.0, PlaceOrder { tickets }))
}

pub fn change(w: &World) -> Sent {
    let (seller, ticket, row) = own_ticket(w, |it| it.bought_by().is_none())?;
    let change = ListingChange {
        price: w.maybe(price(w)),
        split: w.maybe(split(w)).filter(|_| row.tagged.group.is_some()),
        note: w.maybe(note(w)),
        face_value_minor: w.maybe(face_value(w)),
        on_sale: w.maybe(!w.one_in(3)),
        correction: w.one_in(4).then(|| {
            Box::new(ListingCorrection { details: TicketDetails { seat: None, ..details(w) }.into(), ..none() })
        }),
    };
    let edit = TicketEdit { ticket, note: Some(note(w)), face_value_minor: change.face_value_minor, ..none() };
    let whole = ChangeListing { ticket, change };
    w.one_of(seller, [whole.clone(), whole, command::Edit::Ticket(edit).into_command()])
}

/// Mostly ends a rule again, because it rejects the tickets of the other steps.
pub fn set_face_values(w: &World) -> Sent {
    let is_optional = w.state.face_values().unwrap() == FaceValues::Optional;
    only_if(!is_optional || w.one_in(3))?;
    let rule = if is_optional { w.any([FaceValues::Required, FaceValues::HighestPrice]) } else { FaceValues::Optional };
    w.one_of(w.operator(), [SetFaceValues { rule, tagged: none() }])
}

pub fn bar(w: &World) -> Sent {
    let barred = w.ticket(|it| it.tagged.barred.is_some());
    let (ticket, row) = barred.or_else(|| w.ticket(|it| is_loose(it) && it.bought_by().is_none()))?;
    let (with_listing, tagged) = (w.one_in(2), none());
    let command = match row.tagged.barred {
        Some(_) => UnbarTickets { ticket, with_listing, tagged },
        None => BarTickets { ticket, with_listing, reason: "Forged".into(), tagged },
    };
    w.one_of(w.operator(), [command])
}

pub fn keep_catalogue(w: &World) -> Sent {
    let (show, row) = w.show(|it| it.organiser.is_none() && w.sells(it))?;
    let target = w.show(|it| it.organiser.is_none() && w.sells(it) && it.details != row.details);
    let command = match row.tagged.merged_into.or(target.map(|(id, _)| id)) {
        Some(_) if row.tagged.merged_into.is_some() && !w.one_in(3) => LiftMerge { show, tagged: none() },
        Some(into) if !w.one_in(4) => MergeShows { show, into, tagged: none() },
        _ => PutPicture { show, picture: w.maybe(NewPicture { large: Picture(vec![1]), small: Picture(vec![2]) }) },
    };
    w.one_of(w.operator(), [command])
}
