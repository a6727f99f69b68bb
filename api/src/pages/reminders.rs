//! The bar on top of every page: tickets that the visitor holds, offers that are theirs for a while, and lines that
//! they stand in.
//!
//! It is read from this node's own state, so it costs the cluster nothing and is there while nothing can be decided.
//! Without it, a page is still true.

use super::api::Api;
use super::views::{Order, Place, Seat, Standing};
use super::when;

/// The newest orders, among which are those that wait for payment.
const ORDERS: &str = "/api/orders?limit=10&consistency=stale";
const LINES: &str = "/api/line?consistency=stale";
const REMINDERS_MAX: usize = 3;

/// One thing that waits for the visitor.
pub struct Reminder {
    pub lead: String,
    pub name: String,
    /// The page on which the visitor continues.
    pub page: String,
    /// The time that is left, in seconds: the visitor's own, or that of the buyer whom they wait for.
    pub left_s: Option<u64>,
    /// The visitor has to act before the time is over.
    pub is_due: bool,
    /// The stream that reports the end of a wait.
    pub stream: Option<String>,
}

impl Reminder {
    fn of_order(order: &Order) -> Option<Reminder> {
        let (lead, page) = ("You hold".into(), format!("/orders/{}", order.id));
        let name = match order.tickets.as_slice() {
            [line] => named(&line.title, &line.seat),
            _ => order.title(),
        };
        let left_s = Some(order.expires_in_seconds);
        order.is_payable().then_some(Reminder { lead, name, page, left_s, is_due: true, stream: None })
    }

    fn of_place(place: &Place) -> Option<Reminder> {
        let (lead, left_s) = match place.status {
            Standing::Offered if place.offer_s() > 0 => ("Your turn:".into(), Some(place.offer_s())),
            Standing::Waiting => {
                let left_s = place.reserved_for_seconds.filter(|left_s| *left_s > 0);
                (format!("Number {} in line for", place.position()), left_s)
            }
            Standing::Offered | Standing::Elsewhere => return None,
        };
        let name = named(&place.title, &place.seat);
        let page = format!("/tickets/{}", place.ticket_id);
        let stream = (!place.is_offered()).then(|| format!("/api{page}/events"));
        Some(Reminder { lead, name, page, left_s, is_due: place.is_offered(), stream })
    }

    pub fn countdown(&self) -> String {
        when::countdown(self.left_s.unwrap_or_default())
    }
}

/// Returns a ticket's title with its seat. A seat that the title contains is named once.
fn named(title: &str, seat: &Seat) -> String {
    let place = seat.place_beside(title);
    if place.is_empty() { title.to_string() } else { format!("{title}, {place}") }
}

/// Returns what waits for the visitor. What they have to do comes first, that with the least time on top.
pub async fn found(api: &Api) -> Vec<Reminder> {
    let orders: Vec<Order> = api.get(ORDERS).uncounted().json().await.unwrap_or_default();
    let places: Vec<Place> = api.get(LINES).uncounted().json().await.unwrap_or_default();
    let held = orders.iter().filter_map(Reminder::of_order);
    let mut reminders: Vec<Reminder> = held.chain(places.iter().filter_map(Reminder::of_place)).collect();
    reminders.sort_by_key(|reminder| (!reminder.is_due, reminder.left_s.unwrap_or(u64::MAX)));
    reminders.truncate(REMINDERS_MAX);
    reminders
}
