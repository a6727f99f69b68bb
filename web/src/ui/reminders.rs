//! The bars on top of every page: tickets that the visitor has locked, their turn, the lists and lines in which they
//! wait, and their tickets on the day of a show.
//!
//! They are read from this node's own state, so they cost the cluster nothing and are shown even while it is
//! unavailable. A page works without them.

use std::sync::Arc;

use holdfast_language::{Message, message};
use holdfast_model::orders::lines::Counted;
use holdfast_model::times::countdown;

use super::views::{Order, Place, Seat, Waiting};
use crate::client::api::Api;

/// Those of the newest orders that wait for payment.
const ORDERS: &str = "/api/orders?limit=10&locked=true";
const LINES: &str = "/api/line";
const REMINDERS_MAX: usize = 3;

/// One thing that waits for the visitor.
pub struct Reminder {
    /// Its variable `name` becomes the link.
    pub sentence: Message,
    pub name: String,
    /// The page on which the visitor continues.
    pub page: String,
    /// The time that is left, in seconds: the visitor's own, or that of the buyer whom they wait for.
    pub left_s: Option<u64>,
    /// The visitor has to act before the time is over. Otherwise they wait for their turn.
    pub is_due: bool,
}

/// A show for which the visitor has tickets, and which has not passed.
#[derive(Debug, Clone)]
pub struct NextShow {
    pub page: String,
    pub name: String,
    pub counted: Counted,
    /// The show's day, in milliseconds since the Unix epoch.
    pub from_ms: u64,
    pub until_ms: u64,
}

/// The content of the bars.
#[derive(Default)]
pub struct Reminders {
    /// What the visitor has to do comes first, that with the least time on top.
    all: Vec<Reminder>,
    /// The orders that the visitor can still pay.
    pub unpaid: Vec<Order>,
    pub shows: Arc<[NextShow]>,
    pub now_ms: u64,
}

impl Reminder {
    fn of_order(order: &Order) -> Option<Reminder> {
        let sentence =
            if order.from_waiting_list { message("page-your-turn-name") } else { message("page-you-hold-name") };
        let name = match order.tickets.as_slice() {
            [line] => named(&line.title, &line.seat),
            _ => order.title(),
        };
        let (page, left_s) = (format!("/orders/{}", order.id), Some(order.expires_in_seconds));
        if let Some(pay_by) = order.pay_by() {
            let sentence =
                if order.asks_for_transfer() { message("bank-bar").with("date", pay_by.day) } else { sentence };
            return Some(Reminder { sentence, name, page, left_s: None, is_due: true });
        }
        order.is_payable().then_some(Reminder { sentence, name, page, left_s, is_due: true })
    }

    fn of_place(place: &Place) -> Option<Reminder> {
        let (sentence, left_s) = match &*place.status {
            "offered" if place.offer_s() > 0 => (message("page-your-turn-name"), Some(place.offer_s())),
            "waiting" => {
                let left_s = place.reserved_for_seconds.filter(|left_s| *left_s > 0);
                (message("page-number-in-line").with("position", place.position()), left_s)
            }
            _ => return None,
        };
        let (name, page) = (named(&place.title, &place.seat), format!("/tickets/{}", place.ticket_id));
        Some(Reminder { sentence, name, page, left_s, is_due: place.is_offered() })
    }

    fn of_party(party: Waiting) -> Reminder {
        let (sentence, page) = (message("page-waiting-tickets-name"), format!("/shows/{}", party.show_id));
        Reminder { sentence, name: party.show_name, page, left_s: None, is_due: false }
    }

    pub fn countdown(&self) -> String {
        countdown(self.left_s.unwrap_or_default())
    }
}

/// Returns a ticket's title with its seat. A seat that the title contains is named once.
fn named(title: &str, seat: &Seat) -> String {
    let place = seat.place_beside(title);
    if place.is_empty() { title.to_string() } else { format!("{title}, {place}") }
}

impl Reminders {
    /// Reads the visitor's reminders. Only an account `can_wait` in a list or a line.
    pub async fn read(api: &Api, can_wait: bool, shows: Arc<[NextShow]>, now_ms: u64) -> Reminders {
        // A turn moves from a waiting list to an order. Read in this order, it is never missed.
        let parties = if can_wait { api.waiting_places().await } else { Vec::new() };
        let orders: Vec<Order> = api.get(ORDERS).uncounted().json_or_default().await;
        let places: Vec<Place> = if can_wait { api.get(LINES).uncounted().json_or_default().await } else { Vec::new() };
        let mut all: Vec<Reminder> = orders.iter().filter_map(Reminder::of_order).collect();
        all.extend(places.iter().filter_map(Reminder::of_place).chain(parties.into_iter().map(Reminder::of_party)));
        all.sort_by_key(|reminder| (!reminder.is_due, reminder.left_s.unwrap_or(u64::MAX)));
        Reminders { all, unpaid: orders.into_iter().filter(Order::is_payable).collect(), shows, now_ms }
    }

    pub fn of_shows(shows: Arc<[NextShow]>, now_ms: u64) -> Reminders {
        Reminders { all: Vec::new(), unpaid: Vec::new(), shows, now_ms }
    }

    /// Returns the first reminders that lead to other pages than `here`, one for each page.
    pub fn elsewhere(&self, here: &str) -> Vec<&Reminder> {
        let mut others: Vec<&Reminder> = self.all.iter().filter(|reminder| reminder.page != here).collect();
        others.dedup_by(|a, b| a.page == b.page);
        others.truncate(REMINDERS_MAX);
        others
    }

    /// Returns the number of lists and lines in which the visitor's turn has not come.
    pub fn waits(&self) -> usize {
        self.all.iter().filter(|reminder| !reminder.is_due).count()
    }

    pub fn is_today(&self, show: &NextShow) -> bool {
        (show.from_ms..show.until_ms).contains(&self.now_ms)
    }
}
