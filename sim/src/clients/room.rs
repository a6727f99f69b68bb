//! The clients of waiting rooms: buyers who wait for a pass, visitors who only take tokens, and a gatecrasher.
//!
//! They record what they see in a [`RoomEvidence`](crate::checks::room_evidence::RoomEvidence).

use std::time::Duration;

use holdfast_events::wire::time::rfc3339;
use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_ledger::entities::{Rank, RoomPace};
use holdfast_ledger::lineage::is_before_restore;
use madsim::net::Endpoint;
use serde_json::Value;
use tokio::time::sleep;

use super::client::Client;
use super::request::{Request, RoomRequest};
use super::trade::Trade;
use super::wire::SHOW_PRICE_MINOR;
use super::workload::{CREATED, id_of, pause};
use crate::checks::room_evidence::{Entrance, Entry, Status, Token};
use crate::world::clocks::{EPOCH_MS, elapsed};
use crate::world::members::http_addr;
use crate::world::rpc::Propose;

/// The mean pause between two requests for a pass, and between two attempts of the gatecrasher, in milliseconds.
const POLL_MS: u64 = 200;
/// How long a buyer keeps waiting after everything is healed.
const WAIT_AFTER_HEALING: Duration = Duration::from_secs(15);
/// The frontier of a restored room moves at least once in this time.
const PROBE_REST: Duration = Duration::from_secs(8);
const PROPOSAL_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns true time, in milliseconds since the Unix epoch.
pub(super) fn now_ms() -> u64 {
    EPOCH_MS + elapsed().as_millis() as u64
}

/// Returns the time `lead_ms` from now, as the API takes it.
pub(super) fn time_after(lead_ms: u64) -> String {
    rfc3339(now_ms() + lead_ms).as_str().into()
}

fn request(show: &str, request: RoomRequest) -> Request {
    Request::Room { show: show.into(), request }
}

fn string(value: &Value) -> Option<String> {
    value.as_str().map(str::to_string)
}

/// Gives a show a waiting room. Returns `None` unless it certainly has one.
pub(super) async fn open(organiser: &mut Client, show: &str) -> Option<()> {
    organiser.call(request(show, RoomRequest::PutRoom)).await.filter(|(response, _)| response.status == 200)?;
    organiser.shared().rooms.lock().shows.insert(show.into());
    Some(())
}

async fn read_status(client: &mut Client, show: &str) -> Option<Status> {
    let (response, body) = client.call(request(show, RoomRequest::ReadRoom)).await?;
    let status = Status {
        show: show.into(),
        index: response.log_index?,
        returned_ms: now_ms(),
        commitment: string(&body["commitment"])?,
        secret: string(&body["secret"]),
        opens_ms: body["opensAtMs"].as_u64()?,
        frontier: string(&body["frontier"])?,
    };
    client.shared().rooms.lock().statuses.push(status.clone());
    Some(status)
}

async fn take_token(client: &mut Client, show: &str) -> Option<Token> {
    let invoked_ms = now_ms();
    let (_, body) = client.call(request(show, RoomRequest::TakeToken)).await?;
    let token = Token {
        show: show.into(),
        signed: string(&body["token"])?,
        subject: string(&body["subject"]).expect("a token has a subject"),
        issued_ms: body["issuedAtMs"].as_u64().expect("a token has a time"),
        node: client.node(),
        call_ms: (invoked_ms, now_ms()),
    };
    client.shared().rooms.lock().tokens.push(token.clone());
    Some(token)
}

/// Requests a pass with a token, and records the result.
async fn present(client: &mut Client, token: &Token) -> Entrance {
    let response = client.call(request(&token.show, RoomRequest::EnterRoom { token: token.signed.clone() })).await;
    let entrance = match response {
        Some((reply, body)) if reply.status == CREATED => Entrance::Pass {
            rank: string(&body["rank"]).expect("a pass has a rank"),
            index: reply.log_index.expect("a pass has a log index"),
        },
        Some((reply, _)) if matches!(reply.code.as_deref(), Some("not_your_turn" | "room_full")) => Entrance::Waiting,
        Some(_) => Entrance::Rejected,
        None => Entrance::Unknown,
    };
    let entry = Entry { client: client.number(), token: token.clone(), entrance: entrance.clone() };
    client.shared().rooms.lock().entries.push(entry);
    entrance
}

/// Waits in the room until the buyer has a pass, unless they have one. Returns `None` if they get none.
pub(super) async fn enter(buyer: &mut Client, show: &str) -> Option<()> {
    if buyer.shared().rooms.lock().has_pass(buyer.number(), show) {
        return Some(());
    }
    let token = take_token(buyer, show).await?;
    let mut healed_at = None;
    loop {
        match present(buyer, &token).await {
            Entrance::Pass { .. } => return Some(()),
            Entrance::Rejected => return None,
            Entrance::Waiting | Entrance::Unknown => pause(buyer, POLL_MS).await,
        }
        if buyer.is_closing() && elapsed() > *healed_at.get_or_insert_with(elapsed) + WAIT_AFTER_HEALING {
            if !is_paused(buyer, show).await && !is_crossing_lost_counts(buyer, show).await {
                buyer.shared().rooms.lock().abandoned.push((buyer.number(), show.into()));
            }
            return None;
        }
    }
}

/// Returns whether the room rightly calls nobody, because its organiser has left no ticket on sale.
async fn is_paused(buyer: &mut Client, show: &str) -> bool {
    let stock = buyer.call(Request::ReadShow { show: show.into() }).await.map(|(response, _)| response.stock);
    stock.is_some_and(|stock| !stock.is_empty() && stock.iter().all(|(_, it)| it.free + it.locked + it.sold == 0))
}

/// Returns whether the frontier of a restored room still moves. It may take minutes to cross the ranks whose counts the
/// restore has lost, and it rests while it waits for the people whom it has called.
async fn is_crossing_lost_counts(buyer: &mut Client, show: &str) -> bool {
    let Some(before) = read_status(buyer, show).await.filter(|status| is_before_restore(0, status.index)) else {
        return false;
    };
    sleep(PROBE_REST).await;
    read_status(buyer, show).await.is_some_and(|after| after.frontier > before.frontier)
}

fn show_on_sale(client: &Client) -> Option<String> {
    Some(client.shared().on_sale.lock().as_ref()?.show.clone())
}

/// Takes tokens at one node after the other until closing, and never comes back with them.
pub async fn visit(mut visitor: Client, token_ms: u64) {
    while !visitor.is_closing() {
        let Some(show) = show_on_sale(&visitor) else {
            pause(&mut visitor, POLL_MS).await;
            continue;
        };
        take_token(&mut visitor, &show).await;
        visitor.change_node();
        pause(&mut visitor, token_ms).await;
    }
}

/// Tries to get past the room until closing: orders without a pass, and presents the tokens that others have used. It also
/// follows the frontier, and repeats the room's first advance, as a former leader's late proposal would.
pub async fn gatecrash(mut client: Client) {
    let endpoint = Endpoint::bind("0.0.0.0:0").await.expect("a client's own machine has a free port");
    while !client.is_closing() {
        pause(&mut client, POLL_MS).await;
        client.change_node();
        let Some(show) = show_on_sale(&client) else { continue };
        let Some(status) = read_status(&mut client, &show).await else { continue };
        order_without_pass(&mut client, &show).await;
        let used = client.shared().rooms.lock().last_used_token(&show);
        if let Some(token) = used {
            present(&mut client, &token).await;
        }
        if status.frontier != Rank::default().to_string() {
            let _ = endpoint.call_timeout(http_addr(client.node()), first_advance(&show), PROPOSAL_TIMEOUT).await;
        }
    }
}

async fn order_without_pass(client: &mut Client, show: &str) -> Option<()> {
    client.call(Request::PlaceBest { show: show.into(), category: None, quantity: 1 }).await;
    let (_, seats) = client.trade(Trade::ListFreeSeats { show: show.into() }).await?;
    let ticket = id_of(seats.as_array()?.first()?)?;
    client.call(Request::PlaceOrder { ticket, price_minor: SHOW_PRICE_MINOR }).await.map(drop)
}

fn first_advance(show: &str) -> Propose {
    let command = Command::AdvanceRoom {
        show: show.parse().expect("the API returns valid ids"),
        from: Rank::default(),
        to: Rank { time_ms: 0, lot: 1 },
        pace: RoomPace { passes_per_s: 10, unused_max: 10 },
    };
    Propose(Submitted { actor: Actor::System, idempotency: None, command })
}
