//! Sellers list single tickets for open shows, correct them, and send some of them themselves.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{self, Actor, NewTicket, TicketEdit};
use holdfast_ledger::entities::{Holding, Ticket, TicketDetails, TicketFields, Timing};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::storage::tables::Table;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::world::{DAY_MS, World};
use super::refunds::part;
use super::sale::{jump, order_seats};
use super::{listings, none, only_if, price};

pub const LOOSE_TICKETS: Topic = Topic {
    name: "loose tickets",
    steps: &[
        opening("CreateTicket CreateTickets ListTicket ListTickets ListTaggedTicket ListTaggedTickets", 3, create),
        step("PlaceOrder PlaceSeatOrder PlaceCodedSeats ReplaceOrder", 5, |w| order_seats(w, is_loose)),
        step("ReviseTicket EditTicket ReviseTaggedTicket Edit", 4, revise),
        step("SchedulePrice Edit", 2, |w| {
            let (seller, ticket, _) = own_ticket(w, |it| it.bought_by().is_none())?;
            let again = Edit { edit: Box::new(command::Edit::NextPrice(ticket)), tagged: none() };
            let schedule = || SchedulePrice { ticket, price: w.all_but_one_in(4, price(w)) };
            w.one_of(seller, [schedule(), schedule(), again])
        }),
        step("WithdrawTicket", 1, |w| {
            let (seller, ticket, _) = own_ticket(w, |it| !it.withdrawn && it.bought_by().is_none())?;
            Some((seller, WithdrawTicket { ticket }))
        }),
        step("PostponeOpenShow", 1, |w| {
            let (show, row) = w.show(|it| it.organiser.is_none())?;
            Some((w.operator(), PostponeOpenShow { show, starts_ms: row.details.starts_ms + DAY_MS, tagged: none() }))
        }),
        opening("ListTogether", 2, listings::list),
        step("PlaceOrder", 4, listings::order),
        step("ChangeListing Edit", 3, listings::change),
        step("SetFaceValues", 1, listings::set_face_values),
        step("BarTickets UnbarTickets", 1, listings::bar),
        step("MergeShows LiftMerge PutPicture", 2, listings::keep_catalogue),
        step("MarkSent", 3, |w| {
            let (order, row) = w.order(|it| it.open_deliveries().next().is_some())?;
            let seller = w.staff(w.among(row.deliveries())?.seller).filter(|_| !w.one_in(4));
            Some((seller.unwrap_or(w.operator()), MarkSent { order, tagged: none() }))
        }),
        step("Tick", 1, |w| {
            let (_, order) = w.order(|it| it.awaited_deliveries().next().is_some())?;
            jump(w, order.awaited_deliveries().next().filter(|_| w.one_in(2))?.deadline_ms)
        }),
        step("RefundSale", 2, |w| {
            let (seller, _, row) = own_ticket(w, |it| it.bought_by().is_some())?;
            let order = row.bought_by()?;
            Some((seller, RefundSale { order, part: part(w, &w.order_of(order)), tagged: none() }))
        }),
    ],
};

pub fn is_loose(ticket: &Ticket) -> bool {
    ticket.allocation.is_none()
}

pub fn own_ticket(w: &World, fits: fn(&Ticket) -> bool) -> Option<(Actor, TicketId, Ticket)> {
    let (id, row) = w.ticket(|it| is_loose(it) && it.is_in_stock() && fits(it))?;
    Some((w.staff(row.seller)?, id, row))
}

/// Returns one of a few seats on one of two days, under one of two names. Some tickets have no show, or name that of an organiser.
pub fn details(w: &World) -> TicketDetails {
    let day = (w.now_ms() / DAY_MS).next_multiple_of(10) + w.any([5, 5, 5, 6]);
    let seat = TicketDetails { row: Some("A".into()), seat: Some((1 + w.below(5)).to_string()), ..none() };
    match (w.below(12), w.show(|it| it.organiser.is_some())) {
        (0, _) => none(),
        (1, Some((_, show))) => {
            let (event_name, venue) = (Some(show.details.name), Some(show.details.venue));
            TicketDetails { event_name, venue, starts_ms: Some(show.details.starts_ms), ..seat }
        }
        (2..=4, _) => TicketDetails { event_name: Some("The Play".into()), starts_ms: Some(day * DAY_MS), ..seat },
        _ => TicketDetails { event_name: Some("Play".into()), starts_ms: Some(day * DAY_MS), ..seat },
    }
}

fn create(w: &World) -> Sent {
    let is_on_sale = |it: &Ticket| {
        let is_coming = it.details.starts_ms.is_none_or(|starts_ms| starts_ms > w.now_ms());
        is_loose(it) && it.holding == Holding::Free && !it.withdrawn && is_coming
    };
    let alone =
        |fits: &dyn Fn(&Ticket) -> bool| w.count(Table::Tickets, |it: &Ticket| it.tagged.group.is_none() && fits(it));
    only_if(alone(&is_on_sale) < 3 && alone(&is_loose) < 12)?;
    let external_id = w.maybe(format!("stock-{}", w.below(20)));
    let new =
        NewTicket { title: "Seat".into(), price: price(w), currency: w.currency, external_id, details: details(w) };
    let timing = Timing { zone: w.maybe("Europe/Berlin".into()), sells_after_start: false };
    let tagged = TicketFields { sent_by_seller: Some(()), ..Default::default() };
    let commands = [
        CreateTicket(new.clone()),
        CreateTickets(vec![new.clone()]),
        ListTicket { new: new.clone(), timing: timing.clone() },
        ListTickets(vec![(new.clone(), timing.clone())]),
        ListTaggedTickets(vec![(new.clone(), timing.clone(), tagged.clone())]),
        ListTaggedTicket { new: Box::new(new), timing, tagged },
    ];
    w.one_of(w.account()?, commands)
}

fn revise(w: &World) -> Sent {
    let (seller, ticket, row) = own_ticket(w, |_| true)?;
    let details = w.all_but_one_in(4, details(w));
    let title = w.maybe("Good seat".to_string());
    let new_price = w.maybe(price(w)).filter(|_| row.holding == Holding::Free);
    let version = w.maybe(row.version);
    let edit = TicketEdit {
        ticket,
        title: title.clone(),
        price: new_price,
        details: details.clone().map(Into::into).unwrap_or_default(),
        ..none()
    };
    let commands = [
        EditTicket { ticket, title: row.title, price: price(w), version, details: details.clone() },
        ReviseTicket {
            ticket,
            title: title.clone(),
            price: new_price,
            details: details.clone(),
            timing: None,
            version,
        },
        ReviseTaggedTicket {
            ticket,
            title,
            price: new_price,
            details: details.map(Box::new),
            timing: None,
            version,
            tagged: TicketFields { sent_by_seller: w.maybe(()), ..Default::default() },
        },
        Edit { edit: Box::new(command::Edit::Ticket(edit)), tagged: none() },
    ];
    w.one_of(seller, commands)
}
