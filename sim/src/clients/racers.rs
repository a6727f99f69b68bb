//! A buyer who writes and reads back to back, each time at another node. A read that misses the write before it shows
//! in the checks `real time` and `one order`.

use rand::RngExt;
use rand::seq::IndexedRandom;

use super::client::Client;
use super::request::Request;
use super::workload::{CREATED, UNAUTHORIZED, come_back, offer, pause};

/// The most orders in one burst.
const BURST_ORDERS_MAX: u32 = 3;

/// Locks and releases tickets in bursts until closing. `email` is the buyer's account.
pub async fn race(mut racer: Client, pause_ms: u64, email: String) {
    while !racer.is_closing() {
        pause(&mut racer, pause_ms).await;
        let Some((_, list)) = racer.call(Request::ListTickets).await else { continue };
        let on_sale: Vec<(String, u64)> = list.as_array().into_iter().flatten().filter_map(offer).collect();
        for _ in 0..racer.rng().random_range(1..=BURST_ORDERS_MAX) {
            let Some((ticket, price_minor)) = on_sale.choose(racer.rng()).cloned() else { break };
            if racer.is_closing() {
                return;
            }
            if lock_and_release(&mut racer, ticket, price_minor).await == Some(UNAUTHORIZED) {
                come_back(&mut racer, &email).await;
            }
        }
    }
}

/// Returns the status of the response to the order.
async fn lock_and_release(racer: &mut Client, ticket: String, price_minor: u64) -> Option<u16> {
    let (placed, _) = racer.call(Request::PlaceOrder { ticket: ticket.clone(), price_minor }).await?;
    read_elsewhere(racer, &ticket).await;
    if let (CREATED, Some(order)) = (placed.status, placed.id) {
        racer.change_node();
        racer.call(Request::CancelOrder { order }).await?;
        read_elsewhere(racer, &ticket).await;
    }
    Some(placed.status)
}

/// Reads without a session, so that only the read index keeps the node from responding with an older state.
async fn read_elsewhere(racer: &mut Client, ticket: &str) {
    racer.change_node();
    let node = racer.node();
    racer.look(Request::ReadTicket { ticket: ticket.into() }, node).await;
}
