//! Parties compete for a tiny show, and join its waiting list when it is full. They never pay, so its stock returns.

use std::time::Duration;

use rand::RngExt;

use super::client::Client;
use super::request::Request;
use super::room::time_after;
use super::setup::ShowSetup;
use super::workload::pause;
use crate::world::clocks::elapsed;

const CAPACITY: u32 = 4;
/// An offer lasts a part of the rest of the sale, so a short sale keeps the offers short.
const SALE_MS: u64 = 120_000;
/// The parties move on to a new show after this time.
const SHOW_LASTS: Duration = Duration::from_secs(8);

/// Orders and waits until closing.
pub async fn compete(mut party: Client, pause_ms: u64) {
    let mut own_show = None;
    while !party.is_closing() {
        pause(&mut party, pause_ms).await;
        let known = party.market().tiny_show.clone().filter(|(.., until)| elapsed() < *until);
        match known {
            Some((show, ..)) if own_show.as_ref() == Some(&show) => {}
            Some((show, category, _)) => order_or_wait(&mut party, show, category, pause_ms).await,
            None => own_show = publish(&mut party).await,
        }
    }
}

/// Returns the new show. Its organiser cannot order its tickets.
async fn publish(party: &mut Client) -> Option<String> {
    let mut setup = ShowSetup::default();
    let (number, sale_ends, until) = (party.unique_number(), Some(time_after(SALE_MS)), elapsed() + SHOW_LASTS);
    let create = Request::CreateShow { number, limit: 2 * CAPACITY, sale_starts: None, sale_ends, capacity: None };
    let show = setup.step(party, create).await??;
    let category =
        setup.step(party, Request::CreateCategory { show: show.clone(), capacity: Some(CAPACITY) }).await??;
    setup.step(party, Request::PublishShow { show: show.clone() }).await?;
    party.market().tiny_show = Some((show.clone(), category, until));
    Some(show)
}

async fn order_or_wait(party: &mut Client, show: String, category: String, pause_ms: u64) {
    let quantity = party.rng().random_range(1..=CAPACITY);
    let request = Request::PlaceBest { show: show.clone(), category: Some(category.clone()), quantity };
    if let Some(order) = party.succeed(request).await.and_then(|response| response.id) {
        pause(party, pause_ms).await;
        party.call(Request::CancelOrder { order }).await;
    } else {
        party.call(Request::JoinWaitingList { show, category, quantity }).await;
    }
}
