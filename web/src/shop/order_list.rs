//! The visitor's orders. On top are those that wait for payment, then the lines that the visitor stands in. The events
//! to come follow, and all that is over.

use askama::Template;
use axum::response::Response;
use holdfast_events::wire::types::OrderStatus;
use holdfast_ledger::show_times::RUNNING_MS;
use http::Uri;

use crate::client::api::{cursor_of, query, read_or_stale};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok};
use crate::ui::views::{Order, Place, Waiting};
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// Orders of one page.
const ORDERS: &str = "100";

#[derive(Template)]
#[template(path = "orders.html")]
struct OrdersPage {
    chrome: Chrome,
    to_pay: Vec<Order>,
    places: Vec<Place>,
    waiting: Vec<Waiting>,
    /// Paid, soonest event first.
    upcoming: Vec<Order>,
    past: Vec<Order>,
    /// There are newer orders on another page.
    further: bool,
    next: Option<String>,
}

impl OrdersPage {
    fn is_waiting(&self) -> bool {
        !self.places.is_empty() || !self.waiting.is_empty()
    }

    fn is_empty(&self) -> bool {
        self.to_pay.is_empty() && !self.is_waiting() && self.upcoming.is_empty() && self.past.is_empty()
    }
}

/// A part of the list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    ToPay,
    Upcoming,
    Past,
}

/// Returns the part of the list that an order is in.
fn part(order: &Order) -> Part {
    match order.status {
        OrderStatus::Created | OrderStatus::AwaitingPayment if !order.is_over() => Part::ToPay,
        OrderStatus::Complete if order.is_complete() && !has_passed(order) => Part::Upcoming,
        OrderStatus::Created
        | OrderStatus::AwaitingPayment
        | OrderStatus::Complete
        | OrderStatus::Cancelled
        | OrderStatus::Refunded => Part::Past,
    }
}

/// Returns whether the last event of an order is over, or all are cancelled. A ticket without a date has none.
fn has_passed(order: &Order) -> bool {
    if order.is_for_cancelled_shows() {
        return true;
    }
    let starts_ms: Option<Vec<u64>> = order.tickets.iter().map(|line| line.seat.starts_ms()).collect();
    let last_ms = starts_ms.and_then(|starts_ms| starts_ms.into_iter().max());
    let now_ms = order.server_time.ms().unwrap_or_default();
    let is_running = order.tickets.iter().any(|line| Some(now_ms) < line.seat.lasts_until_ms());
    !is_running && last_ms.is_some_and(|last_ms| last_ms.saturating_add(RUNNING_MS) < now_ms)
}

/// Returns the start of an order's first event, for the order of the list. Tickets without a date come last.
fn first_ms(order: &Order) -> u64 {
    order.tickets.iter().filter_map(|line| line.seat.starts_ms()).min().unwrap_or(u64::MAX)
}

/// `GET /orders`
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.buyer()?;
    let cursor = cursor_of(&uri);
    let response = read_or_stale(&visit.api, "/api/orders", &[("limit", ORDERS), ("cursor", &cursor)]).await?;
    let next = response.next_cursor().map(|cursor| format!("/orders{}", query(&[("cursor", &cursor)])));
    let further = !cursor.is_empty();
    let places = match further {
        true => Vec::new(),
        // The page works without the lines.
        false => visit.api.get("/api/line").json().await.unwrap_or_default(),
    };
    let waiting = if further { Vec::new() } else { visit.api.waiting_places().await };
    let (mut to_pay, mut upcoming, mut past) = (Vec::new(), Vec::new(), Vec::new());
    for order in response.json::<Vec<Order>>()? {
        match part(&order) {
            Part::ToPay => to_pay.push(order),
            Part::Upcoming => upcoming.push(order),
            Part::Past => past.push(order),
        }
    }
    upcoming.sort_by_key(first_ms);
    let chrome = Chrome::new(&visit, "orders");
    ok(&OrdersPage { chrome, to_pay, places, waiting, upcoming, past, further, next })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn an_order_moves_from_payment_to_its_event_and_into_the_past() {
        let order = |status: &str, left_s: u64, starts_at: Value| -> Order {
            let order = json!({
                "id": "o", "userId": "u", "status": status, "version": 1, "total": 20, "currency": "USD",
                "expiresInSeconds": left_s, "extensionsLeft": 0, "createdAt": "2026-11-02T16:20:00.000Z",
                "expiresAt": "2026-11-02T16:35:00.000Z", "serverTime": "2026-11-02T16:25:00.000Z",
                "tickets": [{"id": "t", "title": "Seat", "price": 20, "startsAt": starts_at}],
            });
            sample::response(order)
        };
        let (today, yesterday) = (json!("2026-11-02T15:00:00.000Z"), json!("2026-11-01T15:00:00.000Z"));
        for (status, left_s, starts_at, wanted) in [
            ("created", 600, &today, Part::ToPay),
            ("created", 0, &today, Part::Past),
            ("awaiting:payment", 600, &today, Part::ToPay),
            ("complete", 0, &today, Part::Upcoming),
            ("complete", 0, &Value::Null, Part::Upcoming),
            ("complete", 0, &yesterday, Part::Past),
            ("refunded", 0, &today, Part::Past),
            ("cancelled", 0, &today, Part::Past),
        ] {
            assert_eq!(part(&order(status, left_s, starts_at.clone())), wanted, "{status} {starts_at}");
        }
    }
}
