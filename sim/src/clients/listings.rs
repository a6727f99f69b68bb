//! The seller of loose tickets with seats. The seller lists and moves tickets among few seats, so that many requests
//! name a seat that is taken, and many edits hit a ticket that a buyer has locked.

use rand::RngExt;

use super::client::Client;
use super::request::{Listing, Place, Request};
use super::workload::{id_of, pause};
use crate::schedule::Shows;

/// The first number of a listing: above the seats of all plain tickets.
const NUMBERS_FROM: u64 = 1 << 40;
/// The number of open shows.
const PLAYS: u32 = 2;
/// Percentage of the seller's actions that list a new ticket.
const NEW_PERCENT: u32 = 20;
/// The number of newest tickets that the seller edits.
const EDITED: usize = 10;
/// The number of tickets in old data.
const OLD_LISTINGS: u32 = 24;

/// Returns the tickets that a cluster with old data has from before its upgrade. Their numbers and plays are their own.
pub fn old_listings() -> impl Iterator<Item = Listing> {
    let place = |at| Place { play: PLAYS + at % PLAYS, seat: 1 + at / PLAYS };
    (0..OLD_LISTINGS).map(move |at| Listing { number: NUMBERS_FROM / 2 + u64::from(at), place: place(at) })
}

/// Lists the first tickets, and then lists and moves tickets until closing.
pub async fn list_and_move(mut seller: Client, shows: Shows) {
    let first = NUMBERS_FROM + seller.next_seat();
    let listing =
        |at: u32| Listing { number: first + u64::from(at), place: Place { play: at % PLAYS, seat: 1 + at / PLAYS } };
    let listings: Vec<Listing> = (0..shows.listings).map(listing).collect();
    // Each ticket's id, with its number.
    let mut tickets: Vec<(String, u64)> = Vec::new();
    if let Some((_, lines)) = seller.call(Request::ListSeats { listings }).await {
        let ids = lines.as_array().into_iter().flatten().zip(first..);
        tickets.extend(ids.filter_map(|(line, number)| Some((id_of(line)?, number))));
    }
    while !seller.is_closing() {
        pause(&mut seller, shows.edit_ms).await;
        // About half of these seats are taken.
        let seats = tickets.len() as u32 + 1;
        let place = Place { play: seller.rng().random_range(0..PLAYS), seat: seller.rng().random_range(1..=seats) };
        if tickets.is_empty() || seller.rng().random_range(0..100) < NEW_PERCENT {
            let number = NUMBERS_FROM + seller.next_seat();
            let listed = seller.call(Request::ListSeat { listing: Listing { number, place } }).await;
            tickets.extend(listed.and_then(|(response, _)| Some((response.id?, number))));
        } else {
            let at = seller.rng().random_range(tickets.len().saturating_sub(EDITED)..tickets.len());
            let (ticket, number) = tickets[at].clone();
            seller.call(Request::MoveSeat { ticket, listing: Listing { number, place } }).await;
        }
    }
}
