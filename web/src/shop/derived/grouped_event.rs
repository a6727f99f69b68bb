//! An event in a list: how many of its tickets can be bought, and the lowest price.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use holdfast_language::t;

use crate::ui::money::{self, AmountExt, Count};
use crate::ui::views::{Card, Seat, SeatExt, Ticket};
use crate::ui::when::{Moment, MomentExt};

/// Time for which lists show an event after its last ticket was taken, in milliseconds. A held ticket that is not paid
/// is back by then.
const GONE_SHOWN_MS: u64 = 30 * 60_000;

/// An event with its tickets on sale.
#[derive(Clone)]
pub struct GroupedEvent {
    /// The seat of one of its tickets, which names the event as its seller does.
    pub seat: Seat,
    /// The start, and the name in lower case: the sort key of lists.
    key: (String, String),
    starts_ms: u64,
    /// 0 if the last one was taken a short time ago.
    tickets: Count,
    /// When it was taken, by the wall clock.
    gone_ms: Option<u64>,
    /// Of the tickets in the currency of the first one. Prices in several currencies have no order.
    lowest_minor: u64,
    currency: String,
}

impl GroupedEvent {
    /// Returns the events of these tickets, soonest first.
    pub fn all<'a>(tickets: impl Iterator<Item = &'a Ticket>) -> Vec<GroupedEvent> {
        let mut events: BTreeMap<(String, String), GroupedEvent> = BTreeMap::new();
        for ticket in tickets {
            let start = ticket.seat.starts_at.as_ref().and_then(Moment::minute);
            // Sellers may write a name in another case.
            let name = ticket.seat.event_name.as_ref().map(|name| name.to_lowercase());
            let (Some(start), Some(name)) = (start, name) else { continue };
            match events.entry((start, name)) {
                Entry::Occupied(mut known) => known.get_mut().add(ticket),
                Entry::Vacant(free) => {
                    if let Some(event) = GroupedEvent::new(ticket, free.key().clone()) {
                        free.insert(event);
                    }
                }
            }
        }
        events.into_values().collect()
    }

    fn new(ticket: &Ticket, key: (String, String)) -> Option<GroupedEvent> {
        Some(GroupedEvent {
            seat: ticket.seat.clone(),
            key,
            starts_ms: ticket.seat.starts_ms()?,
            tickets: Count(1),
            gone_ms: None,
            lowest_minor: ticket.price.minor_in(&ticket.currency)?,
            currency: ticket.currency.clone(),
        })
    }

    fn add(&mut self, ticket: &Ticket) {
        self.tickets.0 += 1;
        let minor = ticket.price.minor_in(&ticket.currency).filter(|_| ticket.currency == self.currency);
        self.lowest_minor = minor.map_or(self.lowest_minor, |minor| minor.min(self.lowest_minor));
    }

    /// Returns the values by which lists are sorted.
    pub fn key(&self) -> &(String, String) {
        &self.key
    }

    /// Returns the event as lists show it after its last ticket was taken. `None` after a while, and once it has begun.
    pub fn without_tickets(&self, now_ms: u64) -> Option<GroupedEvent> {
        let gone_ms = self.gone_ms.unwrap_or(now_ms);
        let is_shown = now_ms < self.starts_ms && now_ms.saturating_sub(gone_ms) < GONE_SHOWN_MS;
        is_shown.then(|| GroupedEvent { tickets: Count(0), gone_ms: Some(gone_ms), ..self.clone() })
    }

    pub fn currency(&self) -> &str {
        &self.currency
    }

    pub fn is_gone(&self) -> bool {
        self.tickets == Count(0)
    }

    pub fn card(&self) -> Option<Card> {
        Card::of_seat(&self.seat, (!self.is_gone()).then(|| self.price()))
    }

    /// `from $45.00`, or the price of the only ticket.
    pub fn price(&self) -> String {
        let lowest = money::of_minor(self.lowest_minor, &self.currency);
        if self.tickets == Count(1) { lowest } else { t!("from-price", price = lowest) }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn events_are_listed_soonest_first_with_their_lowest_price() {
        let ticket = |event: Option<&str>, start: &str, price: u32, currency: &str| -> Ticket {
            let ticket = json!({
                "id": "t", "title": "Seat", "price": price, "currency": currency, "userId": "u", "version": 0,
                "status": "available", "eventName": event, "startsAt": start,
            });
            sample::response(ticket)
        };
        let (june, july) = ("2031-06-01T18:00:00.000Z", "2031-07-01T18:00:00.000Z");
        let tickets = [
            ticket(Some("Mets"), july, 50, "USD"),
            ticket(Some("Cubs"), june, 1_250, "USD"),
            ticket(Some("METS"), july, 45, "USD"),
            ticket(Some("Mets"), july, 5, "EUR"),
            ticket(None, june, 1, "USD"),
        ];
        let told = |grouped: &GroupedEvent| format!("{}: {}", grouped.card().unwrap().name, grouped.price());
        let events: Vec<String> = GroupedEvent::all(tickets.iter()).iter().map(told).collect();
        assert_eq!(events, ["Cubs: $1,250.00", "Mets: from $45.00"]);

        let (events, start_ms) = (GroupedEvent::all(tickets.iter()), 1_938_103_200_000);
        let cubs = &events[0];
        assert!(cubs.without_tickets(start_ms).is_none(), "it has begun");
        let gone = cubs.without_tickets(start_ms - 2 * GONE_SHOWN_MS).expect("it has just sold out");
        assert!(gone.is_gone() && !cubs.is_gone());
        assert!(gone.without_tickets(start_ms - GONE_SHOWN_MS - 1).is_some());
        assert!(gone.without_tickets(start_ms - GONE_SHOWN_MS).is_none(), "that was long ago");
    }
}
