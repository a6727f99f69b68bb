//! A paid order of two sellers, ready for refunds.

use serde_json::{Value, json};

use crate::client::{Client, TestResponse};

/// A captured order of Ann's ticket at 50 dollars and Carl's at 40.
pub struct TwoSellers {
    pub sellers: [Client; 2],
    pub tickets: [String; 2],
    pub buyer: Client,
    pub order: String,
    pub operator: Client,
}

/// Pays an order, and waits for the capture.
pub async fn capture(buyer: &mut Client, order: &str) {
    let payment = buyer.pay(order, "tok_visa").await.is(201).id();
    buyer.until(&format!("/api/payments/{payment}"), |payment| payment.body["status"] == "captured").await;
}

impl TwoSellers {
    pub async fn paid() -> TwoSellers {
        let (mut ann, mut carl, mut buyer) = (Client::new().await, Client::new().await, Client::new().await);
        let tickets = [ann.ticket("50").await, carl.ticket("40").await];
        let wanted = json!({ "tickets": [{ "ticketId": tickets[0] }, { "ticketId": tickets[1] }] });
        let order = buyer.post("/api/orders", wanted).await.is(201).id();
        capture(&mut buyer, &order).await;
        TwoSellers { sellers: [ann, carl], tickets, buyer, order, operator: Client::operator().await }
    }

    pub async fn refund(&mut self, part: Value) -> TestResponse {
        self.operator.post(&format!("/api/operator/orders/{}/refund", self.order), part).await
    }

    /// Waits until this many dollars have gone back, and returns the order.
    pub async fn refunded(&mut self, dollars: u32) -> Value {
        self.buyer.until(&format!("/api/orders/{}", self.order), |order| order.body["refunded"] == dollars).await.body
    }

    pub async fn earned_minor(&mut self) -> [Value; 2] {
        let [ann, carl] = &mut self.sellers;
        [earned_minor(ann).await, earned_minor(carl).await]
    }
}

pub async fn earned_minor(seller: &mut Client) -> Value {
    seller.get("/api/sales/totals").await.is(200).body[0]["earnedMinor"].clone()
}
