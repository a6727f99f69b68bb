//! Locks that expire in the same second, while others buy.
//!
//! The length of a lock is a rule of the sale. This part changes it several times a second, to the time that is left
//! until one moment. So all locks end at that moment, although it takes minutes to make them. Before that moment and
//! after it, a few buyers a second lock tickets at fixed times.

use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use hyper::StatusCode;
use hyper::header::HeaderValue;
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until};

use super::{AimsArgs, Rows};
use crate::Outcome;
use crate::http::Http;
use crate::load::{Measured, Turn};
use crate::report::cells::grouped;
use crate::systems::CLIENTS;
use crate::systems::holdfast::{HoldfastCluster, Stock, shares};
use crate::work::{LOCK_S, PRICE, Work};

/// Tickets of one order, as people buy them, and locks of one user, as many as the ledger allows by default. A release
/// frees whole orders, so large ones would make each release longer.
const ORDER_TICKETS: usize = 2;
const BUYER_LOCKS: usize = 20;
/// Minimum number of locks a second. If the cluster makes fewer, fewer expire, and the table has their number.
const LOCKS_PER_S_MIN: f64 = 6_000.0;
/// Interval between two changes of the lock's length.
const RULE_INTERVAL: Duration = Duration::from_millis(250);
/// Changes in a row that may fail, as in a moment without a leader.
const RULE_FAILURES_MAX: u32 = 8;
/// Minimum time for making the locks.
const LOCKING_MIN: Duration = Duration::from_secs(5);
/// From the last lock to the moment at which all expire, with time for the quiet turn.
const LEAD: Duration = Duration::from_secs(10);
const QUIET: Duration = Duration::from_secs(6);
/// How long the other buyers come before the moment. After it, they come for as long as the releases take at this rate.
const BEFORE: Duration = Duration::from_secs(1);
const RELEASES_PER_S_MIN: f64 = 10_000.0;
/// Other buyers a second.
const BUYERS_PER_S: f64 = 100.0;

pub async fn measure(args: &AimsArgs, dir: &Path, rows: &mut Rows) -> Outcome<()> {
    let wanted = args.locks as usize;
    let mut cluster = HoldfastCluster::start(&args.holdfast, &dir.join("locks"), args.nodes as usize).await?;
    eprintln!("putting {} tickets on sale …", grouped(wanted as f64));
    let tickets = cluster.put_on_sale(wanted).await?;
    let sessions = cluster.sign_up_buyers(wanted.div_ceil(BUYER_LOCKS)).await?;
    let watched = Duration::from_secs_f64((wanted as f64 / RELEASES_PER_S_MIN).max(3.0));
    let (quiet, busy) = (others(QUIET), others(BEFORE + watched));
    let (quiet_stock, busy_stock) = (stock(&mut cluster, &quiet).await?, stock(&mut cluster, &busy).await?);

    let moment = Instant::now() + LOCKING_MIN + LEAD + Duration::from_secs_f64(wanted as f64 / LOCKS_PER_S_MIN);
    eprintln!("locking them, for {:.0?} at most …", moment - LEAD - Instant::now());
    lock_until(&cluster, moment, &tickets, &sessions).await?;
    let locks = cluster.figure("holdfast_locks_live").await?;
    if locks < 1.0 {
        return Err("no ticket was locked in time".into());
    }
    // The last change of the rule may still be in flight.
    sleep(RULE_INTERVAL).await;
    cluster.set_policy(format!(r#"{{"lock_ttl_ms":{}}}"#, 1_000 * LOCK_S)).await?;

    let locks = grouped(locks);
    eprintln!("{locks} locks expire in {:.0?} …", moment.saturating_duration_since(Instant::now()));
    // This turn is as late as possible, because the node first does its deferred work.
    sleep_until((moment - BEFORE - QUIET - RULE_INTERVAL).into()).await;
    let quiet = slowest(&cluster.work(quiet_stock, &quiet).await?)?;
    rows.add("slowest lock while none expires".into(), quiet);
    sleep_until((moment - BEFORE).into()).await;
    let (busy, released) = tokio::join!(cluster.work(busy_stock, &busy), released(&cluster, moment, watched));
    let busy = slowest(&busy?)?;
    rows.add(format!("slowest lock while {locks} expire in one second"), busy);
    let released = released.map_or(format!("not after {watched:.0?}"), |after| format!("{:.1} s", after.as_secs_f64()));
    rows.add("all of them are released after".into(), released);
    Ok(())
}

/// Buyers who come at fixed times, one ticket each.
fn others(duration: Duration) -> Turn {
    let pieces = (BUYERS_PER_S * duration.as_secs_f64()).ceil() as usize;
    Turn { work: Work::HalfRate, clients: CLIENTS, pieces, duration, rate: Some(BUYERS_PER_S) }
}

async fn stock(cluster: &mut HoldfastCluster, turn: &Turn) -> Outcome<Stock> {
    let tickets = cluster.put_on_sale(turn.pieces).await?;
    cluster.stock(tickets, turn).await
}

/// Describes the highest latencies of a turn.
fn slowest(measured: &Measured) -> Outcome<String> {
    if measured.done == 0 {
        return Err(format!("no other buyer got a ticket: {:?}", measured.failed).into());
    }
    let [max_ms, p99, p999] =
        [1.0, 0.99, 0.999].map(|part| measured.latencies_us.value_at_quantile(part) as f64 / 1_000.0);
    let mut text = format!("{max_ms:.1} ms (p99 {p99:.1} ms, p99.9 {p999:.1} ms)");
    for (why, count) in &measured.failed {
        text += &format!("; {count} failed with {why}");
    }
    Ok(text)
}

/// Locks as many of the tickets as time allows. All locks end at `moment`.
async fn lock_until(
    cluster: &HoldfastCluster,
    moment: Instant,
    tickets: &[String],
    sessions: &[HeaderValue],
) -> Outcome<()> {
    set_length(cluster, moment).await?;
    let mut locking = JoinSet::new();
    for (number, share) in shares(0..tickets.len().div_ceil(ORDER_TICKETS), CLIENTS).enumerate() {
        let orders = share.map(|order| {
            let first = order * ORDER_TICKETS;
            let last = tickets.len().min(first + ORDER_TICKETS);
            (sessions[first / BUYER_LOCKS].clone(), body(&tickets[first..last]))
        });
        locking.spawn(place(cluster.address(number), orders.collect(), moment - LEAD));
    }
    let done = async {
        while let Some(placed) = locking.join_next().await {
            placed??;
        }
        Outcome::Ok(())
    };
    tokio::select! {
        done = done => done,
        failed = keep_length(cluster, moment) => failed,
    }
}

/// Sets the length of new locks again and again. It ends only when that fails several times in a row.
async fn keep_length(cluster: &HoldfastCluster, moment: Instant) -> Outcome<()> {
    let mut failures = 0;
    loop {
        sleep(RULE_INTERVAL).await;
        match set_length(cluster, moment).await {
            Ok(()) => failures = 0,
            Err(_) if failures < RULE_FAILURES_MAX => failures += 1,
            Err(error) => return Err(error),
        }
    }
}

async fn set_length(cluster: &HoldfastCluster, moment: Instant) -> Outcome<()> {
    let left_ms = moment.saturating_duration_since(Instant::now()).as_millis().max(1);
    cluster.set_policy(format!(r#"{{"lock_ttl_ms":{left_ms}}}"#)).await
}

fn body(tickets: &[String]) -> String {
    let lines: Vec<String> =
        tickets.iter().map(|ticket| format!(r#"{{"ticketId":"{ticket}","price":{PRICE}}}"#)).collect();
    format!(r#"{{"tickets":[{}]}}"#, lines.join(","))
}

/// Places orders one after the other, until `until`.
async fn place(address: SocketAddr, orders: Vec<(HeaderValue, String)>, until: Instant) -> Outcome<()> {
    let mut http = Http::open(address).await?;
    for (session, body) in orders {
        if Instant::now() > until {
            break;
        }
        let reply = http.post("/api/orders", Some(&session), body).await?;
        // After a 503 nobody knows whether the tickets are locked. They are counted later.
        if !matches!(reply.status, StatusCode::CREATED | StatusCode::SERVICE_UNAVAILABLE) {
            return Err(format!("locking tickets: {}", reply.summary()).into());
        }
    }
    Ok(())
}

/// Returns how long after `moment` no lock waited for its release any more; `None` if that takes longer than
/// `patience`.
async fn released(cluster: &HoldfastCluster, moment: Instant, patience: Duration) -> Option<Duration> {
    // The last ones were made with a rule that was a little old.
    sleep_until((moment + Duration::from_secs(1)).into()).await;
    while moment.elapsed() < patience {
        // A failed poll is no reason to lose the other measurements.
        if cluster.figure("holdfast_lock_expiry_lag_seconds").await.is_ok_and(|lag| lag <= 0.0) {
            return Some(moment.elapsed());
        }
        sleep(RULE_INTERVAL).await;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_names_each_ticket_with_its_price() {
        let body: serde_json::Value = serde_json::from_str(&body(&["a".into(), "b".into()])).unwrap();
        assert_eq!(body["tickets"][1], serde_json::json!({ "ticketId": "b", "price": PRICE }));
        assert_eq!(body["tickets"].as_array().unwrap().len(), 2);
    }

    #[test]
    fn other_buyers_have_a_ticket_each() {
        let turn = others(Duration::from_secs(3));
        assert_eq!((turn.pieces, turn.rate), (300, Some(100.0)));
    }
}
