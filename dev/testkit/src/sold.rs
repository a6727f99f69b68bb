//! A sold ticket, ready for the door.

use serde_json::{Value, json};

use crate::client::Client;
use crate::network::SHARED_URL;

/// A ticket that was sold, and its people.
pub struct Sold {
    pub seller: Client,
    pub buyer: Client,
    pub order: String,
    /// The address that lets its holder in.
    pub admit: String,
    /// The signed ticket.
    pub token: String,
}

impl Sold {
    pub async fn new() -> Sold {
        let mut seller = Client::new().await;
        let ticket = seller.ticket("20").await;
        Sold::by(seller, &ticket).await
    }

    /// Sells this ticket.
    pub async fn by(seller: Client, ticket: &str) -> Sold {
        let mut buyer = Client::new().await;
        let order = buyer.order(ticket).await;
        buyer.pay(&order, "tok_visa").await.is(201);
        let signed = buyer.get(&format!("/api/orders/{order}/tickets")).await.is(200).body;
        let token = signed[0]["token"].as_str().expect("a signed ticket").to_string();
        Sold { seller, buyer, order, admit: format!("/api/tickets/{ticket}/admit"), token }
    }
}

pub async fn verify(token: &str) -> Value {
    let mut nobody = Client::anonymous(SHARED_URL);
    nobody.post("/api/tickets/verify", json!({ "token": token })).await.is(200).body
}
