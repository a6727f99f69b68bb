//! A buyer, who sees a price, locks the ticket at that price, and pays.

use holdfast_events::wire::types::OrderStatus;
use reqwest::Method;
use serde::Deserialize;
use serde_json::json;

use super::Tally;
use super::views::{Offer, OrderView};
use crate::client::{Account, ApiRequest, Client};
use crate::failure::Failure;
use crate::testbed::money;

/// A buyer with an account. Their requests are numbered. The number makes the idempotency key, and picks the node.
pub struct Buyer {
    pub account: Account,
    client: Client,
    number: usize,
    requests: u64,
}

/// An acknowledged purchase.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Purchase {
    pub ticket: String,
    pub order: String,
    pub payment: String,
    /// The price that the buyer saw and insisted on.
    pub seen_minor: u64,
    /// The price in the response to the lock.
    pub locked_minor: u64,
}

/// The result of one attempt to buy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Attempt {
    Bought(Purchase),
    /// Another buyer has it.
    Lost,
    /// The price has changed since the buyer saw it.
    PriceChanged,
    /// The buyer had the lock, and the purchase did not complete.
    Unpaid {
        code: String,
    },
}

impl Buyer {
    pub async fn sign_up(client: &Client, number: usize, email: &str, password: &str) -> Result<Buyer, Failure> {
        let account = client.account(email, password, number).await?;
        Ok(Buyer { account, client: client.clone(), number, requests: 0 })
    }

    /// Tries to buy the ticket of `offer` at its price.
    pub async fn buy(&mut self, offer: &Offer, tally: &Tally) -> Result<Attempt, Failure> {
        match self.lock(offer, tally).await? {
            Ok(order) => self.pay(offer, &order, tally).await,
            Err(attempt) => Ok(attempt),
        }
    }

    /// Locks the ticket at the price that the buyer saw.
    pub async fn lock(&mut self, offer: &Offer, tally: &Tally) -> Result<Result<OrderView, Attempt>, Failure> {
        let body = json!({ "ticketId": offer.ticket, "price": money::price(offer.price_minor, offer.currency) });
        let (key, node) = self.next();
        let reply = self.client.send(ApiRequest::post("/api/orders", body).key(key).by(&self.account).at(node)).await?;
        if reply.resent > 0 {
            Tally::count(&tally.resent);
        }
        match (reply.status, reply.code()) {
            (201, _) => OrderView::parse(&reply.body).map(Ok),
            // Sold, locked by another buyer, or no longer on sale: these are the same for this buyer.
            (400, "ticket_reserved" | "ticket_sold" | "ticket_withdrawn") => {
                Tally::count(&tally.lost);
                Ok(Err(Attempt::Lost))
            }
            (409, "price_changed") => {
                Tally::count(&tally.price_changed);
                Ok(Err(Attempt::PriceChanged))
            }
            _ => Err(Failure::failed(format!("order of {}: {} {}", offer.ticket, reply.status, reply.complaint()))),
        }
    }

    /// Pays for the locked order.
    pub async fn pay(&mut self, offer: &Offer, order: &OrderView, tally: &Tally) -> Result<Attempt, Failure> {
        let body = json!({ "token": "tok_visa", "orderId": order.id });
        let (key, node) = self.next();
        let mut reply =
            self.client.send(ApiRequest::post("/api/payments", body).key(key).by(&self.account).at(node)).await?;
        if reply.resent > 0 {
            Tally::count(&tally.resent);
        }
        let payment = reply.body["id"].as_str().unwrap_or_default().to_string();
        if reply.status == 202 {
            reply = self.wait_for_payment(&payment, node).await?;
        }
        match reply.status {
            200 | 201 => {
                Tally::count(&tally.bought);
                Ok(Attempt::Bought(Purchase {
                    ticket: offer.ticket.clone(),
                    order: order.id.clone(),
                    payment,
                    seen_minor: offer.price_minor,
                    locked_minor: order.total_minor(),
                }))
            }
            400..500 => {
                Tally::count(&tally.unpaid);
                Ok(Attempt::Unpaid { code: reply.code().to_string() })
            }
            _ => Err(Failure::failed(format!("payment of {}: {} {}", order.id, reply.status, reply.complaint()))),
        }
    }

    /// Polls for the outcome of a payment that outlasted its request.
    async fn wait_for_payment(&mut self, payment: &str, node: usize) -> Result<crate::client::Reply, Failure> {
        const LOOKS_MAX: usize = 600;
        let mut last = serde_json::Value::Null;
        for _ in 0..LOOKS_MAX {
            let request = ApiRequest::new(Method::GET, format!("/api/payments/{payment}")).by(&self.account).at(node);
            let mut reply = self.client.send(request).await?;
            // The order's status is the decision; the capture may come later.
            match OrderStatus::deserialize(&reply.body["orderStatus"]) {
                Ok(OrderStatus::Complete) => return Ok(reply),
                Ok(OrderStatus::AwaitingPayment) => {
                    last = reply.body;
                    tokio::time::sleep(std::time::Duration::from_millis(100)).await;
                }
                _ => {
                    reply.status = 402;
                    return Ok(reply);
                }
            }
        }
        Err(Failure::failed(format!("payment {payment}: no decision: {last}")))
    }

    /// Returns the key of the next request, and the node that gets it first.
    fn next(&mut self) -> (String, usize) {
        self.requests += 1;
        (format!("{}-{}", self.account.email, self.requests), self.number + self.requests as usize)
    }
}
