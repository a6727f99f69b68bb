//! Derives ids for tickets that the seller has not given one.
//!
//! The id is derived from the ticket's event and place. So a file can be imported again, and a corrected price applies
//! to the same ticket. Tickets for identical places, such as those without seats, are numbered in line order.

use std::collections::HashMap;

use serde_json::Value;

use super::report::Report;
use super::tickets::{Listing, Ticket};

/// The offset basis and the prime of 128-bit FNV-1a. Tickets of earlier imports are looked up by this hash.
const HASH_START: u128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d;
const HASH_FACTOR: u128 = 0x0000_0000_0100_0000_0000_0000_0000_013b;

/// How tickets without an id are recognised.
const RECOGNISED: &str = "Tickets without an id of your own are recognised by their title, event, start and place. To sell \
     more for the same place, add a column “external_id”";

impl Listing {
    /// Returns the good lines, each with its ticket as `POST /api/tickets/bulk` takes it. All of them have an id.
    pub fn bodies(&self) -> impl Iterator<Item = (u64, Value)> {
        let mut counts: HashMap<u128, u32> = HashMap::new();
        self.tickets().map(move |(line, ticket)| {
            if ticket.external_id.is_some() {
                return (line, ticket.body());
            }
            let place = place(ticket);
            let count = counts.entry(place).or_default();
            *count += 1;
            let external_id = Some(format!("import-{place:032x}-{count}"));
            (line, Ticket { external_id, ..ticket.clone() }.body())
        })
    }

    /// Like [`Listing::bodies`], with the seller's answer for all tickets: `seller` or `code`. Without one, new tickets
    /// get the API's default, and known ones keep theirs.
    pub fn bodies_with(&self, delivery: Option<&str>) -> impl Iterator<Item = (u64, Value)> {
        self.bodies().map(move |(line, mut body)| {
            if let Some(delivery) = delivery {
                body["delivery"] = delivery.into();
            }
            (line, body)
        })
    }

    /// Returns how tickets without an id were recognised, if the file has some and a part of it was known already.
    pub fn recognised(&self, report: &Report) -> Option<&'static str> {
        let is_known = report.unchanged + report.differing + report.changed > 0;
        let has_nameless = self.tickets().any(|(_, ticket)| ticket.external_id.is_none());
        (is_known && has_nameless).then_some(RECOGNISED)
    }
}

/// Hashes everything by which people tell tickets apart. The price is no part of it.
fn place(ticket: &Ticket) -> u128 {
    let Ticket { title, event_name, venue, section, row, seat, starts_ms, .. } = ticket;
    let starts = starts_ms.map(|ms| ms.to_string());
    let texts = [Some(title), event_name.as_ref(), venue.as_ref(), section.as_ref(), row.as_ref(), seat.as_ref()];
    let mut hash = HASH_START;
    for text in texts.into_iter().chain([starts.as_ref()]) {
        // NUL terminates each string, and occurs in none.
        let bytes = text.map_or("", String::as_str).bytes().chain([0]);
        hash = bytes.fold(hash, |hash, byte| (hash ^ u128::from(byte)).wrapping_mul(HASH_FACTOR));
    }
    hash
}
