//! Private sellers offer tickets that they send themselves. They send most of them, and request their payouts.

use rand::RngExt;
use serde_json::Value;

use super::client::Client;
use super::private_sale::{PRICE_MINOR, PrivateSale};
use super::request::Request;
use super::workload::{id_of, pause};

/// Sells until closing.
pub async fn sell(mut seller: Client, pause_ms: u64) {
    seller.sends_tickets = true;
    while !seller.is_closing() {
        pause(&mut seller, pause_ms).await;
        round(&mut seller).await;
    }
}

async fn round(seller: &mut Client) -> Option<Value> {
    send(seller, PrivateSale::EnablePayouts).await?;
    seller.call(Request::CreateTicket { price_minor: PRICE_MINOR, seat: seller.unique_number() }).await;
    for sale in send(seller, PrivateSale::ListDeliveries).await?.as_array()? {
        let request = match seller.rng().random_range(0..4) {
            0 => continue,
            1 => PrivateSale::Backdate { ticket: id_of(&sale["tickets"][0])? },
            _ => PrivateSale::MarkSent { order: sale["orderId"].as_str()?.into() },
        };
        send(seller, request).await;
    }
    if send(seller, PrivateSale::ReadAccount).await?["status"] != "ready" {
        return send(seller, PrivateSale::OpenAccount).await;
    }
    send(seller, PrivateSale::PayOut { seller: seller.user.clone()? }).await
}

/// Returns the body of a successful response.
async fn send(seller: &mut Client, request: PrivateSale) -> Option<Value> {
    let (response, body) = seller.call(Request::PrivateSale(request)).await?;
    (response.status < 300 && !seller.is_closing()).then_some(body)
}
