//! The work of operators at the door. They admit the holders of tickets, and decide requests for refunds.

use rand::RngExt;
use serde_json::Value;

use super::client::Client;
use super::request::Request;
use super::workload::{id_of, pause};
use crate::schedule::Load;

/// The number of operators at the door.
pub const DOORS: u32 = 2;
/// Percentage of their actions that decide a request for a refund.
const ANSWERS_PERCENT: u32 = 30;
/// The number of newest orders whose tickets are shown at the door. It is small, so that one ticket is often shown at
/// two doors at once.
const SHOWN_ORDERS: usize = 4;

/// Admits tickets and decides requests for refunds until closing.
pub async fn attend(mut operator: Client, work: Load) {
    while !operator.is_closing() {
        pause(&mut operator, work.after_sale_ms).await;
        if operator.rng().random_range(0..100) < ANSWERS_PERCENT {
            answer_request(&mut operator).await;
        } else {
            admit_twice(&mut operator).await;
        }
    }
}

/// Grants or rejects a request for a refund.
async fn answer_request(operator: &mut Client) {
    let Some((_, requests)) = operator.call(Request::ListRequests).await else { return };
    let Some(order) = any_of(operator, &requests, usize::MAX).and_then(id_of) else { return };
    let is_granted: bool = operator.rng().random();
    operator.call(if is_granted { Request::Refund { order } } else { Request::RefuseRefund { order } }).await;
}

/// Admits a sold ticket, and once more at another node, which has to reject it.
async fn admit_twice(operator: &mut Client) {
    let Some((_, sold)) = operator.call(Request::ListSold).await else { return };
    let Some(row) = any_of(operator, &sold, SHOWN_ORDERS) else { return };
    let Some(order) = id_of(row) else { return };
    let Some(ticket) = any_of(operator, &row["tickets"], usize::MAX).and_then(id_of) else { return };
    operator.call(Request::AdmitTicket { ticket: ticket.clone(), order: order.clone() }).await;
    operator.change_node();
    operator.call(Request::AdmitTicket { ticket, order }).await;
}

/// Returns one of the first `max` rows of a list; `None` if the list is empty.
fn any_of<'a>(client: &mut Client, list: &'a Value, max: usize) -> Option<&'a Value> {
    let rows = list.as_array().filter(|rows| !rows.is_empty())?;
    rows.get(client.rng().random_range(0..rows.len().min(max)))
}
