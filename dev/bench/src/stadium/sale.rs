//! The server's customers, who hold, change and confirm until no seat is left.

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use hyper::StatusCode;
use serde_json::{Value, json};

use super::server::Server;
use crate::Outcome;
use crate::http::success;

/// The seats that a customer wants, while that many are adjacent.
const PARTY: usize = 3;
/// One in so many customers needs more time, and then keeps only one seat.
const CHANGES_ONE_IN: usize = 10;
/// One in so many customers gets their tickets by email.
const EMAILED_ONE_IN: usize = 5;
pub const POLL_INTERVAL: Duration = Duration::from_millis(20);

#[derive(Default)]
pub struct Sale {
    /// The path of the show.
    pub show: String,
    pub carts: AtomicUsize,
    pub orders: AtomicUsize,
    pub sold: AtomicUsize,
    /// No cart begins once so many seats are sold, so that even a short sale outlasts the next failover.
    pub pause_at: AtomicUsize,
}

impl Sale {
    /// Serves one customer after the other. Every rejection but that of a hold without stock is an error.
    pub async fn sell(self: Arc<Sale>, mut server: Server) -> Outcome<()> {
        for quantity in (1..=PARTY).rev() {
            while self.serve(&mut server, quantity).await? {}
        }
        Ok(())
    }

    /// Returns whether the customer got seats.
    async fn serve(&self, server: &mut Server, quantity: usize) -> Outcome<bool> {
        while self.sold.load(Relaxed) >= self.pause_at.load(Relaxed) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        let number = self.carts.fetch_add(1, Relaxed);
        let cart = format!("cart-{number}");
        let issue = format!("{}/issue", self.show);
        let body = json!({ "hold": true, "quantity": quantity, "externalId": cart });
        let held = server.post(&issue, &format!("{cart}-hold"), body).await?;
        if held.status == StatusCode::CONFLICT {
            return Ok(false);
        }
        let mut hold = success(&issue, &held)?;
        if number.is_multiple_of(CHANGES_ONE_IN) {
            let extend = format!("/api/orders/{}/extend", hold["id"].as_str().unwrap_or_default());
            success(&extend, &server.post(&extend, &format!("{cart}-extend"), Value::Null).await?)?;
            let seat = &hold["tickets"][0]["id"];
            let body = json!({ "hold": true, "replace": true, "ticketIds": [seat], "externalId": cart });
            hold = success(&issue, &server.post(&issue, &format!("{cart}-change"), body).await?)?;
        }
        let mut body = json!({ "orderId": hold["id"], "method": "external", "name": format!("Fan {number}") });
        if number.is_multiple_of(EMAILED_ONE_IN) {
            body["email"] = format!("fan-{number}@bench.example").into();
        }
        let order = success(&issue, &server.post(&issue, &format!("{cart}-confirm"), body).await?)?;
        self.orders.fetch_add(1, Relaxed);
        self.sold.fetch_add(order["tickets"].as_array().map_or(0, Vec::len), Relaxed);
        Ok(true)
    }
}
