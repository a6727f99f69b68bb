//! The staff around sold tickets: gates that scan old and new codes, and operators who refund and cancel shows.

use std::time::Duration;

use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::time::sleep;

use super::client::Client;
use super::market::{Market, SignedCode, any, recent};
use super::request::Request;
use super::trade::Trade;
use super::workload::{id_of, pause};
use crate::world::clocks::elapsed;

/// The number of clients that scan.
pub const GATES: u32 = 2;
/// Percentage of scans that show a code of a ticket that was traded lately.
const TRADED_PERCENT: u32 = 70;
/// The range of refunded amounts, in minor units. The higher ones exceed what is left of some orders.
const AMOUNTS_MINOR: std::ops::Range<u64> = 1..1_500;
/// How often the operator who waits for the next cancellation checks whether the run is closing.
const CLOSING_POLL: Duration = Duration::from_millis(500);

/// Scans codes until closing: at their show's gate if it has one, and otherwise as an operator.
pub async fn scan(mut scanner: Client, scan_ms: u64) {
    while !scanner.is_closing() {
        pause(&mut scanner, scan_ms).await;
        let Some(SignedCode { code, text, show }) = scanner.pick(shown_code) else { continue };
        let gate = show.and_then(|show| scanner.market().gates.get(&show).cloned());
        let request = match gate {
            Some(gate) => Trade::Scan { gate, number: scanner.rng().random(), code, text },
            None => Trade::Admit { code },
        };
        scanner.trade(request).await;
        scanner.change_node();
    }
}

fn shown_code(rng: &mut SmallRng, market: &Market) -> Option<SignedCode> {
    let traded = recent(rng, &market.traded).filter(|_| rng.random_range(0..100) < TRADED_PERCENT);
    let is_wanted = |signed: &&SignedCode| traded.as_ref().is_none_or(|ticket| signed.code.ticket == *ticket);
    any(rng, &market.codes.iter().filter(is_wanted).collect::<Vec<_>>()).cloned()
}

/// Refunds single tickets and amounts until closing.
pub async fn refund(mut operator: Client, refund_ms: u64) {
    while !operator.is_closing() {
        pause(&mut operator, refund_ms).await;
        refund_part(&mut operator).await;
    }
}

async fn refund_part(operator: &mut Client) -> Option<()> {
    let (_, sold) = operator.call(Request::ListSold).await?;
    let row = any(operator.rng(), sold.as_array()?)?;
    let order = id_of(&row)?;
    let request = match operator.rng().random() {
        true => Trade::RefundTicket { order, ticket: id_of(&any(operator.rng(), row["tickets"].as_array()?)?)? },
        false => Trade::RefundAmount { order, amount_minor: operator.rng().random_range(AMOUNTS_MINOR) },
    };
    operator.trade(request).await.map(drop)
}

/// Cancels the show on sale at every multiple of `cancel_ms` after `began`, so that a schedule can aim a fault at it.
pub async fn cancel_shows(mut operator: Client, cancel_ms: u64, began: Duration) {
    let mut next = began + Duration::from_millis(cancel_ms);
    while !operator.is_closing() {
        if elapsed() < next {
            sleep(CLOSING_POLL.min(next - elapsed())).await;
            continue;
        }
        next += Duration::from_millis(cancel_ms);
        let on_sale = operator.shared().on_sale.lock().clone();
        if let Some(on_sale) = on_sale {
            operator.trade(Trade::CancelShow { show: on_sale.show }).await;
        }
    }
}
