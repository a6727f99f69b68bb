//! Checks of loose tickets with seats: their open shows, one ticket for a seat, and edits while a buyer holds one.
//!
//! A ticket's events tell its seat at every log index.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{Evidence, ResaleStage, Row, Stage, Subject};
use crate::clients::request::{Place, Request};

/// Checks that every ticket is in the one show of its play, and that a migration has left its version unchanged.
pub fn migration(evidence: &Evidence) -> Vec<String> {
    let named: BTreeSet<&str> = evidence.calls.iter().flat_map(|call| call.request.names()).collect();
    let (mut show_of_play, mut play_of_show) = (BTreeMap::new(), BTreeMap::new());
    let mut wrong = Vec::new();
    for (ticket, end) in &evidence.shows.listings {
        let Some(show) = &end.show else {
            wrong.push(format!("ticket {ticket} is in no show"));
            continue;
        };
        let (usual_show, usual_play) = (show_of_play.entry(end.play), play_of_show.entry(show));
        if *usual_show.or_insert(show) != show || *usual_play.or_insert(end.play) != end.play {
            wrong.push(format!("ticket {ticket} of play {} is in show {show}, unlike others", end.play));
        }
        if end.version > 0 && !named.contains(ticket.as_str()) {
            wrong.push(format!("ticket {ticket} is at version {}, and no request has named it", end.version));
        }
    }
    wrong
}

/// Returns the events of loose tickets with seats, each with its ticket and the seat, which a withdrawn ticket does not
/// occupy. The listing of a resale continues the ticket that it replaces, from its sale on.
fn moves(evidence: &Evidence) -> impl Iterator<Item = (&Row, &str, Option<Place>)> {
    let mut without_seat: BTreeSet<&str> = evidence.shows.resale_of.keys().map(String::as_str).collect();
    evidence.events.rows.iter().filter_map(move |row| match &row.subject {
        Subject::Resale(resale) if resale.stage == ResaleStage::Sold => {
            without_seat.remove(resale.listing.as_str());
            without_seat.insert(&resale.ticket);
            None
        }
        Subject::Listing { place, is_withdrawn } if !without_seat.contains(row.entity.as_str()) => {
            Some((row, evidence.shows.seat_of(&row.entity), (!is_withdrawn).then_some(*place)))
        }
        _ => None,
    })
}

/// Returns each ticket's seats during the entry `index`: the one before it, and those that it gave the ticket.
fn places_at(evidence: &Evidence, index: u64) -> BTreeMap<&str, Vec<Place>> {
    let mut places: BTreeMap<&str, Vec<Place>> = BTreeMap::new();
    for (row, ticket, place) in moves(evidence).take_while(|(row, ..)| row.index <= index) {
        let own = places.entry(ticket).or_default();
        if row.index < index {
            own.clear();
        }
        own.extend(place);
    }
    places
}

/// Checks that no ticket gets a seat that another live ticket has, and that a seat is rejected as taken only if it is.
pub fn seats(evidence: &Evidence) -> Vec<String> {
    let mut places: BTreeMap<&str, Option<Place>> = BTreeMap::new();
    let mut wrong = Vec::new();
    for (row, ticket, place) in moves(evidence) {
        let has_moved = places.insert(ticket, place) != Some(place);
        let Some(place) = place.filter(|_| has_moved) else { continue };
        if let Some((other, _)) = places.iter().find(|(other, held)| **other != ticket && **held == Some(place)) {
            wrong.push(format!("ticket {} got {place:?} at index {}, which ticket {other} has", row.entity, row.index));
        }
    }
    for (call, response) in evidence.answered().filter(|(_, response)| !response.replayed) {
        let (ticket, place) = match &call.request {
            Request::ListSeat { listing } => ("", listing.place),
            Request::MoveSeat { ticket, listing } => (ticket.as_str(), listing.place),
            _ => continue,
        };
        if let (Some("seat_taken"), Some(index)) = (response.code.as_deref(), response.log_index)
            && !places_at(evidence, index).iter().any(|(other, places)| *other != ticket && places.contains(&place))
        {
            wrong.push(format!("{place:?} was rejected as taken at index {index}, and was free"));
        }
    }
    wrong
}

/// Checks that a buyer gets only seats that they have seen: when they locked them, or when a payment was rejected
/// because of a change.
pub fn seen_seats(evidence: &Evidence) -> Vec<String> {
    let mut places: BTreeMap<&str, Place> = BTreeMap::new();
    // By order: the seats at the moment of its lock.
    let mut locked: BTreeMap<&str, Vec<Option<Place>>> = BTreeMap::new();
    let mut sold = BTreeSet::new();
    let mut wrong = Vec::new();
    for row in &evidence.events.rows {
        let (tickets, stage) = match &row.subject {
            Subject::Order { tickets, stage, .. } => (tickets, *stage),
            Subject::Listing { place, .. } => {
                places.insert(&row.entity, *place);
                continue;
            }
            _ => continue,
        };
        let now: Vec<Option<Place>> = tickets.iter().map(|ticket| places.get(ticket.as_str()).copied()).collect();
        let at_lock = locked.entry(&row.entity).or_insert_with(|| now.clone());
        if stage != Stage::Sold || !sold.insert(&row.entity) {
            continue;
        }
        for ((ticket, place), seen) in tickets.iter().zip(now).zip(&*at_lock) {
            if let Some(place) = place.filter(|_| place != *seen)
                && !was_shown(evidence, &row.entity, evidence.shows.seat_of(ticket), place)
            {
                wrong.push(format!("order {} bought ticket {ticket} for {place:?}, unseen by its buyer", row.entity));
            }
        }
    }
    wrong
}

/// Returns whether a rejected payment of the order has shown the ticket with this seat.
fn was_shown(evidence: &Evidence, order: &str, ticket: &str, place: Place) -> bool {
    evidence.answered().any(|(call, response)| {
        let is_own = matches!(&call.request, Request::Pay { order: paid, .. } if paid == order);
        // A replayed rejection has a later index than the one at which it was decided.
        let shows = |index| match response.replayed {
            true => moves(evidence).any(|(row, moved, to)| row.index <= index && moved == ticket && to == Some(place)),
            false => places_at(evidence, index).get(ticket).is_some_and(|places| places.contains(&place)),
        };
        is_own && response.code.as_deref() == Some("ticket_changed") && response.log_index.is_some_and(shows)
    })
}
