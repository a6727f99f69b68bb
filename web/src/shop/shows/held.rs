//! The tickets of a sold-out event that buyers hold and have not paid for: until when, and how many wait in line.

use std::collections::BTreeMap;

use holdfast_language::t;

use crate::client::api::encoded;
use crate::ui::money::Count;
use crate::ui::views::{Order, Place, Ticket};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Tickets that the page shows.
pub const SHOWN_MAX: usize = 10;

/// The visitor's newest orders, among which are those that hold tickets.
const ORDERS: &str = "/api/orders?limit=20";

/// The page on which a visitor continues with a ticket that they hold, wait for or sell. They cannot join its line.
pub struct OwnPage {
    pub path: String,
    pub words: &'static str,
}

/// The held tickets of an event.
#[derive(Default)]
pub struct HeldTickets {
    pub all: Count,
    /// Some of them, the one that is free soonest first. The page's script polls again when its time is over.
    pub tickets: Vec<Ticket>,
    /// By the ids of tickets.
    own: BTreeMap<String, OwnPage>,
}

impl HeldTickets {
    /// Completes some of the `all` held tickets of an event with their deadlines.
    pub async fn of(visit: &Visit, mut tickets: Vec<Ticket>, all: Count) -> HeldTickets {
        tickets.truncate(SHOWN_MAX);
        for ticket in &mut tickets {
            // A list does not say until when.
            let path = format!("/api/tickets/{}", encoded(&ticket.id));
            if let Ok(found) = visit.api.get(path).uncounted().json().await {
                *ticket = found;
            }
        }
        let until = |ticket: &Ticket| ticket.reserved_until.as_ref().map(|until| until.iso().to_string());
        tickets.sort_by_key(until);
        let own = if tickets.is_empty() { BTreeMap::new() } else { own_pages(visit, &tickets).await };
        HeldTickets { all, tickets, own }
    }

    /// Returns the page on which the visitor continues with a ticket that they hold, wait for or sell.
    pub fn own_page(&self, ticket: &Ticket) -> Option<&OwnPage> {
        self.own.get(&ticket.id)
    }

    /// Returns whether they were all listed together with others, so that none has a line.
    pub fn has_no_lines(&self) -> bool {
        !self.tickets.is_empty() && self.tickets.iter().all(|ticket| ticket.listing.is_some())
    }

    /// Returns whether buyers hold more tickets than these.
    pub fn has_more(&self) -> bool {
        self.all > Count(self.tickets.len() as u64)
    }
}

/// Returns the pages of the tickets that the visitor holds, waits for or sells.
async fn own_pages(visit: &Visit, tickets: &[Ticket]) -> BTreeMap<String, OwnPage> {
    let Some(viewer) = &visit.viewer else { return BTreeMap::new() };
    let of_ticket = |id: &str, words| (id.to_string(), OwnPage { path: format!("/tickets/{id}"), words });
    let sold = tickets.iter().filter(|ticket| ticket.user_id == viewer.id);
    let mut own: BTreeMap<String, OwnPage> =
        sold.map(|ticket| of_ticket(&ticket.id, t!("event-you-sell-it"))).collect();
    let places: Vec<Place> = visit.api.get("/api/line").uncounted().json().await.unwrap_or_default();
    for place in places.iter().filter(|place| place.is_in_line()) {
        let words = if place.is_offered() { t!("event-it-is-your-turn") } else { t!("event-your-place-in-line") };
        own.extend([of_ticket(&place.ticket_id.to_string(), words)]);
    }
    let orders: Vec<Order> = visit.api.get(ORDERS).uncounted().json().await.unwrap_or_default();
    for order in orders.iter().filter(|order| order.is_payable() || order.is_with_bank()) {
        let page = || OwnPage { path: format!("/orders/{}", order.id), words: t!("event-go-on-order") };
        own.extend(order.tickets.iter().map(|line| (line.id.to_string(), page())));
    }
    own
}
