//! A seller's tickets by event: how many are sold and held, and the lowest price of those that are left.

use std::collections::BTreeMap;

use holdfast_language::t;

use crate::ui::money;
use crate::ui::money::AmountExt;
use crate::ui::views::{Counts, Seat, Ticket};
use crate::ui::when::{Moment, MomentExt};

/// The seller's tickets for one event.
pub struct Overview {
    /// The seat of the first ticket.
    pub seat: Seat,
    pub counts: Counts,
    /// Of those that can be bought, in the currency of the first ticket.
    lowest_minor: Option<u64>,
    currency: String,
}

impl Overview {
    /// Returns the events of these tickets, soonest first.
    pub fn all<'a>(tickets: impl Iterator<Item = &'a Ticket>) -> Vec<Overview> {
        let mut events: BTreeMap<(String, String), Overview> = BTreeMap::new();
        for ticket in tickets {
            let start = ticket.seat.starts_at.as_ref().and_then(Moment::minute);
            let name = ticket.seat.event_name.as_ref().map(|name| name.to_lowercase());
            let (Some(start), Some(name)) = (start, name) else { continue };
            events.entry((start, name)).or_insert_with(|| Overview::new(ticket)).add(ticket);
        }
        events.into_values().collect()
    }

    fn new(first: &Ticket) -> Overview {
        let (seat, currency) = (first.seat.clone(), first.currency.clone());
        Overview { seat, counts: Counts::default(), lowest_minor: None, currency }
    }

    fn add(&mut self, ticket: &Ticket) {
        self.counts.free.0 += u64::from(ticket.is_available());
        self.counts.locked.0 += u64::from(ticket.is_held());
        self.counts.sold.0 += u64::from(ticket.is_sold());
        self.counts.withdrawn.0 += u64::from(ticket.is_withdrawn());
        if ticket.is_on_sale() && ticket.currency == self.currency {
            let minor = ticket.price.minor_in(&ticket.currency);
            self.lowest_minor = self.lowest_minor.into_iter().chain(minor).min();
        }
    }

    /// `from $20.00`; `None` if nothing can be bought.
    pub fn price(&self) -> Option<String> {
        Some(t!("from-price", price = money::of_minor(self.lowest_minor?, &self.currency)))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn an_event_counts_sold_held_and_free_tickets() {
        let ticket = |status: &str, price: u32| -> Ticket {
            let ticket = json!({
                "id": "t", "title": "Seat", "price": price, "currency": "USD", "userId": "u", "version": 0, "status": status,
                "eventName": "Cubs", "startsAt": "2031-06-27T02:10:00.000Z",
            });
            sample::response(ticket)
        };
        let tickets = [ticket("sold", 5), ticket("locked", 10), ticket("available", 30), ticket("available", 20)];
        let events = Overview::all(tickets.iter());
        let told = (events.len(), events[0].counts.label(), events[0].price());
        assert_eq!(told, (1, "1 of 4 sold, 1 held".into(), Some("from $20.00".into())));
        let sold = &Overview::all(tickets[..1].iter())[0];
        assert_eq!((sold.counts.label().as_str(), sold.price()), ("1 of 1 sold", None));
    }
}
