//! The work of the clients. The seller changes prices. Buyers compete for one or several tickets, pay for them or join
//! a line. An operator intervenes and bans buyers. A reader only reads.

use std::sync::atomic::Ordering;
use std::time::Duration;

use rand::RngExt;
use serde_json::Value;
use tokio::time::sleep;

use super::client::Client;
use super::history::CallResult;
use super::holders;
use super::request::Request;
use super::wire::minor;
use crate::schedule::Load;

/// Range of ticket prices, in minor units.
const PRICES_MINOR: std::ops::Range<u64> = 500..20_000;
pub(super) const CREATED: u16 = 201;
pub(super) const UNAUTHORIZED: u16 = 401;
const DECLINED: u16 = 402;
/// Maximum number of tickets in an order.
const TOGETHER_MAX: usize = 4;
/// The mean pause of a banned buyer between two attempts to sign in, in milliseconds.
const BANNED_POLL_MS: u64 = 400;
/// The number of orders that a buyer reads again after a restore.
const REVISITED_ORDERS: usize = 4;
/// Percentage of locks that are extended.
const EXTENDED_PERCENT: u32 = 25;

/// How often a buyer checks their place in a line, and the least mean pause between two checks, in milliseconds.
const LOOKS_MAX: u32 = 6;
const LOOK_MS: u64 = 200;
/// The longest mean pause that seeds have, in milliseconds. A client ends longer ones early when the run closes.
const SEED_PAUSE_MS_MAX: u64 = 2_000;
/// How often a client checks that during a long pause.
const CLOSING_POLL_MS: u64 = 1_000;
/// Percentage of an operator's actions that are refunds.
const REFUNDS_PERCENT: u32 = 30;

/// Signs the client up, or in if the account exists because an earlier response was lost. Returns whether that worked.
pub async fn sign_up(client: &mut Client, email: &str) -> bool {
    loop {
        match client.call(Request::SignUp { email: email.into() }).await {
            Some((answer, _)) if answer.status == CREATED => return true,
            Some((answer, _)) if answer.code.as_deref() == Some("email_in_use") => break,
            Some(_) => return false,
            None => {}
        }
    }
    let signed_in = client.call(Request::SignIn { email: email.into() }).await;
    signed_in.is_some_and(|(answer, _)| answer.status == 200)
}

/// Puts the tickets on sale, `work.bulk` of them in one request, and returns their ids.
pub async fn put_on_sale(seller: &mut Client, work: &Load) -> Vec<String> {
    let prices_minor: Vec<u64> = (0..work.bulk).map(|_| seller.rng().random_range(PRICES_MINOR)).collect();
    let mut tickets = Vec::new();
    let first_seat = seller.next_seat();
    if !prices_minor.is_empty()
        && let Some((_, lines)) = seller.call(Request::CreateTickets { prices_minor, first_seat }).await
    {
        tickets.extend(lines.as_array().into_iter().flatten().filter_map(id_of));
    }
    for _ in work.bulk..work.tickets {
        let price_minor = seller.rng().random_range(PRICES_MINOR);
        let seat = seller.next_seat();
        let created = seller.call(Request::CreateTicket { price_minor, seat }).await;
        tickets.extend(created.and_then(|(answer, _)| answer.id));
    }
    tickets
}

/// Changes prices until closing, whatever the buyers do. Creates a new ticket where a price could not be changed.
pub async fn sell(mut seller: Client, work: Load, mut tickets: Vec<String>) {
    while !seller.is_closing() {
        pause(&mut seller, work.price_change_ms).await;
        let price_minor = seller.rng().random_range(PRICES_MINOR);
        let at = seller.rng().random_range(0..tickets.len().max(1));
        let Some(ticket) = tickets.get(at).cloned() else { continue };
        let changed = seller.call(Request::ChangePrice { ticket, price_minor }).await;
        if changed.is_some_and(|(answer, _)| matches!(answer.status, 400 | 404)) {
            // The ticket is locked, sold or lost. A new one keeps the buyers busy.
            let seat = seller.next_seat();
            let created = seller.call(Request::CreateTicket { price_minor, seat }).await;
            if let Some(id) = created.and_then(|(answer, _)| answer.id) {
                tickets[at] = id;
            }
        }
    }
}

/// Buys tickets until closing. `email` is the buyer's account.
pub async fn buy(mut buyer: Client, work: Load, email: String) {
    let mut on_sale: Vec<(String, u64)> = Vec::new();
    let (mut orders, mut restores_seen) = (Vec::new(), 0);
    while !buyer.is_closing() {
        pause(&mut buyer, work.think_ms).await;
        let restores = buyer.shared().restores.load(Ordering::Relaxed);
        if std::mem::replace(&mut restores_seen, restores) < restores && work.pays() {
            revisit(&mut buyer, &orders).await;
        }
        holders::trade(&mut buyer, &work).await;
        // Sometimes the buyer uses an old list, whose prices may have changed.
        if on_sale.is_empty() || buyer.rng().random_range(0..3) > 0 {
            let Some((_, list)) = buyer.call(Request::ListTickets).await else { continue };
            on_sale = list.as_array().into_iter().flatten().filter_map(offer).collect();
        }
        if on_sale.is_empty() {
            continue;
        }
        let at = buyer.rng().random_range(0..on_sale.len());
        let chosen = choice(&mut buyer, &work, &on_sale, at);
        let placed = buyer.call(chosen).await;
        let Some((answer, _)) = placed else { continue };
        match (answer.status, answer.id, answer.code.as_deref()) {
            (CREATED, Some(order), _) => {
                orders.push(order.clone());
                settle(&mut buyer, &work, order).await;
            }
            (UNAUTHORIZED, ..) => come_back(&mut buyer, &email).await,
            (_, _, Some("ticket_reserved")) if buyer.rng().random_range(0..100) < work.waiting_percent => {
                stand_in_line(&mut buyer, &work, on_sale[at].0.clone()).await;
            }
            _ => {}
        }
    }
}

/// Reads the buyer's last orders after a restore. The buyer pays for some of those that are open, perhaps a second
/// time, and lets the others expire.
async fn revisit(buyer: &mut Client, orders: &[String]) {
    for order in orders.iter().rev().take(REVISITED_ORDERS) {
        let Some((_, read)) = buyer.call(Request::ReadOrder { order: order.clone() }).await else { continue };
        if read["status"] == "created" && buyer.rng().random() {
            buyer.shared().trace.note(format_args!("the buyer of {order} pays again after a restore"));
            pay(buyer, order, false).await;
        }
    }
}

/// Returns an order for the ticket at `at`, or for several tickets from there.
fn choice(buyer: &mut Client, work: &Load, on_sale: &[(String, u64)], at: usize) -> Request {
    let together = buyer.rng().random_range(0..100) < work.together_percent;
    let several = buyer.rng().random_range(2..=TOGETHER_MAX).min(on_sale.len());
    if together && several > 1 {
        let lines = on_sale.iter().cycle().skip(at).take(several).cloned().collect();
        return Request::PlaceTogether { lines };
    }
    let (ticket, price_minor) = on_sale[at].clone();
    Request::PlaceOrder { ticket, price_minor }
}

/// Signs a buyer in again after the end of their session. A banned buyer retries until the ban is lifted.
pub async fn come_back(buyer: &mut Client, email: &str) {
    while !buyer.is_closing() {
        let signed_in = buyer.call(Request::SignIn { email: email.into() }).await;
        if signed_in.is_some_and(|(answer, _)| answer.status == 200) {
            return;
        }
        pause(buyer, BANNED_POLL_MS).await;
    }
}

/// Waits in the line for a ticket until the buyer gets an offer or loses patience. Then they leave the line or forget
/// it.
async fn stand_in_line(buyer: &mut Client, work: &Load, ticket: String) {
    let joined = buyer.call(Request::JoinLine { ticket: ticket.clone() }).await;
    if joined.is_none_or(|(answer, _)| answer.status != CREATED) {
        return;
    }
    for _ in 0..LOOKS_MAX {
        pause(buyer, LOOK_MS.max(work.think_ms)).await;
        let Some((_, place)) = buyer.call(Request::ReadPlace { ticket: ticket.clone() }).await else { continue };
        match place["status"].as_str() {
            Some("offered") => return take_offer(buyer, work, ticket).await,
            Some("waiting") => {}
            _ => return,
        }
    }
    if buyer.rng().random() {
        buyer.call(Request::LeaveLine { ticket }).await;
    }
}

async fn take_offer(buyer: &mut Client, work: &Load, ticket: String) {
    let read = buyer.call(Request::ReadTicket { ticket: ticket.clone() }).await;
    let Some(price_minor) = read.and_then(|(answer, _)| answer.price_minor) else { return };
    let placed = buyer.call(Request::PlaceOrder { ticket, price_minor }).await;
    if let Some(order) = placed.filter(|(answer, _)| answer.status == CREATED).and_then(|(answer, _)| answer.id) {
        settle(buyer, work, order).await;
    }
}

/// Releases locks, bans buyers and refunds orders until closing.
pub async fn operate(mut operator: Client, work: Load) {
    while !operator.is_closing() {
        pause(&mut operator, work.operator_ms).await;
        let deed = operator.rng().random_range(0..100);
        let refunds = deed < REFUNDS_PERCENT;
        let bans = !refunds && deed < REFUNDS_PERCENT + work.bans_percent;
        let list = operator.call(if refunds { Request::ListSold } else { Request::ListLocks }).await;
        let Some((_, list)) = list else { continue };
        let orders: Vec<&Value> = list.as_array().into_iter().flatten().collect();
        if orders.is_empty() {
            continue;
        }
        let row = orders[operator.rng().random_range(0..orders.len())];
        if bans && let Some(user) = row["userId"].as_str() {
            ban(&mut operator, &work, user).await;
            continue;
        }
        let Some(order) = id_of(row) else { continue };
        operator.call(if refunds { Request::Refund { order } } else { Request::ReleaseLock { order } }).await;
    }
}

/// Bans a buyer who holds a lock, and lifts the ban after a while.
async fn ban(operator: &mut Client, work: &Load, user: &str) {
    operator.call(Request::Ban { user: user.into() }).await;
    pause(operator, work.operator_ms).await;
    operator.call(Request::Unban { user: user.into() }).await;
}

/// Reads tickets at one node after the other, including isolated nodes.
pub async fn look(mut reader: Client, work: Load, nodes: u32, tickets: Vec<String>) {
    let mut node = 0;
    while !reader.is_closing() {
        pause(&mut reader, work.reading_ms).await;
        node = node % nodes + 1;
        let ticket = tickets[reader.rng().random_range(0..tickets.len())].clone();
        reader.look(Request::ReadTicket { ticket }, node).await;
    }
}

pub(super) fn id_of(row: &Value) -> Option<String> {
    Some(row["id"].as_str()?.to_string())
}

/// Pays, cancels or forgets an order. Some buyers ask for their money afterwards.
pub(super) async fn settle(buyer: &mut Client, work: &Load, order: String) {
    pause(buyer, work.think_ms).await;
    if buyer.rng().random_range(0..100) < EXTENDED_PERCENT {
        buyer.call(Request::ExtendLock { order: order.clone() }).await;
        pause(buyer, work.think_ms).await;
    }
    let choice = buyer.rng().random_range(0..100);
    if choice < work.cancelled_percent {
        buyer.call(Request::CancelOrder { order }).await;
    } else if choice >= work.cancelled_percent + work.abandoned_percent {
        let declined = buyer.rng().random_range(0..100) < work.declined_percent;
        let paid = pay(buyer, &order, declined).await;
        if work.payment_attempts > 1 && paid.is_some_and(|answer| answer.status == DECLINED) {
            pause(buyer, work.think_ms).await;
            pay(buyer, &order, false).await;
        }
        if let Some(payment) = buyer.left_payment.take() {
            pay_another_way(buyer, &order, &payment).await;
        }
        buyer.call(Request::ReadOrder { order: order.clone() }).await;
        if buyer.after_sale().random_range(0..100) < work.refund_requests_percent {
            buyer.call(Request::AskRefund { order }).await;
        }
    }
}

/// Abandons a payment that waits at a bank, and pays again if the provider cancels it soon.
async fn pay_another_way(buyer: &mut Client, order: &str, payment: &str) {
    let path = format!("/api/payments/{payment}");
    buyer.call(Request::Other { method: "DELETE", path, headers: Vec::new(), body: Value::Null }).await;
    for _ in 0..LOOKS_MAX {
        let Some((_, read)) = buyer.call(Request::ReadOrder { order: order.into() }).await else { return };
        if read["status"] == "created" {
            buyer.shared().trace.note(format_args!("the buyer of {order} pays another way"));
            pay(buyer, order, false).await;
        }
        if read["status"] != "awaiting:payment" {
            return;
        }
        pause(buyer, LOOK_MS).await;
    }
}

/// Pays for an order. A buyer who is shown that a seat has changed accepts that once.
async fn pay(buyer: &mut Client, order: &str, declined: bool) -> Option<CallResult> {
    buyer.left_payment = None;
    let request = Request::Pay { order: order.into(), declined };
    let (answer, _) = buyer.call(request.clone()).await?;
    if answer.code.as_deref() != Some("ticket_changed") {
        return Some(answer);
    }
    buyer.call(request).await.map(|(answer, _)| answer)
}

/// Returns the id and the price of a listed ticket.
pub(super) fn offer(ticket: &Value) -> Option<(String, u64)> {
    Some((ticket["id"].as_str()?.to_string(), minor(&ticket["price"])?))
}

/// Waits for a random time with this mean.
pub async fn pause(client: &mut Client, mean_ms: u64) {
    let mut left_ms = client.rng().random_range(0..2 * mean_ms + 1);
    if mean_ms <= SEED_PAUSE_MS_MAX {
        return sleep(Duration::from_millis(left_ms)).await;
    }
    while left_ms > 0 && !client.is_closing() {
        let step_ms = left_ms.min(CLOSING_POLL_MS);
        sleep(Duration::from_millis(step_ms)).await;
        left_ms -= step_ms;
    }
}
