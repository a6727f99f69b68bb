//! Places a buyer's order so that they can take the step back: a new choice replaces their unpaid one.

use axum::response::Response;
use holdfast_events::wire::types::OrderStatus;
use serde_json::{Value, json};

use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::form::fresh_key;
use crate::ui::views::Order;
use crate::ui::visit::{Visit, go};

/// The query of an order's page for a buyer who has to finish it before they can place another.
pub const IN_THE_WAY: &str = "done=in-the-way";
/// How often one form can be sent again after its order has ended, and still be carried out once for two taps.
const ENDED_ORDERS_MAX: usize = 4;

/// What a request for tickets leads to.
pub enum Placed {
    New(Box<Order>),
    /// The page of an earlier order, which the buyer has to finish first.
    Earlier(String),
}

impl Placed {
    /// Leads to the checkout. `query` returns that of a new order.
    pub fn lead_on(self, query: impl FnOnce(&Order) -> &'static str) -> Response {
        match self {
            Placed::New(order) => go(&format!("/orders/{}{}", order.id, query(&order))),
            Placed::Earlier(page) => go(&page),
        }
    }
}

/// Returns the route and the body of an order for specific tickets, for parties, or for both.
pub fn request(show: &str, tickets: Vec<Value>, parties: Vec<Value>) -> (String, Value) {
    if parties.is_empty() {
        return ("/api/orders".into(), json!({ "tickets": tickets }));
    }
    let mut body = json!({ "parties": parties });
    if !tickets.is_empty() {
        body["tickets"] = tickets.into();
    }
    (format!("/api/shows/{}/orders", encoded(show)), body)
}

/// Places an order in place of the buyer's unpaid ones for the same production.
pub async fn replacing(visit: &Visit, path: &str, mut body: Value, key: &str) -> Result<Placed, PageError> {
    body["replace"] = true.into();
    adding(visit, path, body, key).await
}

/// Places an order. A free one goes through the checkout too, where its buyer reads the terms and the questions.
pub async fn adding(visit: &Visit, path: &str, mut body: Value, key: &str) -> Result<Placed, PageError> {
    body["confirm"] = false.into();
    // The Back button shows a form with its old key, which returns the order that it has placed before.
    let mut next_key = key.to_string();
    for _ in 0..ENDED_ORDERS_MAX {
        match send(visit, path, &body, &next_key).await? {
            Placed::New(order) if order.status == OrderStatus::Cancelled || order.is_over() => {
                next_key = format!("{key}-{}", order.id);
            }
            placed => return Ok(placed),
        }
    }
    send(visit, path, &body, &fresh_key()).await
}

async fn send(visit: &Visit, path: &str, body: &Value, key: &str) -> Result<Placed, PageError> {
    let error = match visit.api.post(path, body.clone()).once(key).json().await {
        Ok(order) => return Ok(Placed::New(Box::new(order))),
        Err(error) => error,
    };
    let page = format!("/orders/{}", encoded(&error.member("orderId").unwrap_or_default()));
    match error.code() {
        "ticket_reserved_by_you" => Ok(Placed::Earlier(page)),
        "guest_has_order" | "pass_has_order" => Ok(Placed::Earlier(format!("{page}?{IN_THE_WAY}"))),
        _ => Err(error),
    }
}
