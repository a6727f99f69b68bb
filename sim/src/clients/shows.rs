//! The clients of organised shows. The organiser publishes one show after the other. Fans and guests compete for the
//! best available tickets of the newest one.

use rand::RngExt;

use super::client::{Client, OnSale};
use super::holders;
use super::market::recent;
use super::request::{Request, Segment};
use super::room;
use super::setup::ShowSetup;
use super::trade::{Gate, Trade};
use super::wire::SHOW_PRICE_MINOR;
use super::workload::{CREATED, UNAUTHORIZED, come_back, id_of, pause, settle};
use crate::schedule::{Load, Shows, Trading};

/// The mean pause of the organiser between two reads of the stock, in milliseconds.
const WATCH_MS: u64 = 300;
/// The organiser publishes the next show when fewer tickets than this are unsold.
const UNSOLD_MIN: u64 = 3;
/// Percentage of the organiser's reads after which the standing capacity changes.
const RESIZES_PERCENT: u32 = 50;
/// The lengths of segments, in turn. One is longer than the longest class of runs.
const SEGMENT_SEATS: [u32; 4] = [5, 7, 13, 3];
const PARTY_MAX: u32 = 4;
/// Percentage of orders that name one seat by its id.
const BY_ID_PERCENT: u32 = 15;
/// Percentage of a guest's orders after which the guest tries to become an account.
const CLAIMS_PERCENT: u32 = 30;

/// Publishes shows and reads their stock until closing.
pub async fn organise(mut organiser: Client, shows: Shows, trading: Option<Trading>) {
    while !organiser.is_closing() {
        match publish(&mut organiser, &shows).await {
            Some(on_sale) => {
                if trading.is_some() {
                    open_gate(&mut organiser, &on_sale.show).await;
                }
                *organiser.shared().on_sale.lock() = Some(on_sale.clone());
                watch(&mut organiser, on_sale, shows.standing, trading.as_ref()).await;
            }
            // A response was lost.
            None => pause(&mut organiser, WATCH_MS).await,
        }
    }
}

async fn publish(organiser: &mut Client, shows: &Shows) -> Option<OnSale> {
    let mut setup = ShowSetup::default();
    let number = organiser.next_seat();
    let sale_starts = shows.room.as_ref().map(|room| room::time_after(room.opens_after_ms));
    let show = setup
        .step(
            organiser,
            Request::CreateShow { number, limit: shows.limit, sale_starts, sale_ends: None, capacity: None },
        )
        .await??;
    let category = |capacity| Request::CreateCategory { show: show.clone(), capacity };
    let standing = setup.step(organiser, category(Some(shows.standing))).await??;
    let mut seated = None;
    if shows.rows > 0 {
        let category = setup.step(organiser, category(None)).await??;
        let segments = plan(organiser, shows.rows);
        setup.step(organiser, Request::AddSeats { show: show.clone(), category: category.clone(), segments }).await?;
        seated = Some(category);
    }
    if shows.room.is_some() {
        room::open(organiser, &show).await?;
    }
    setup.step(organiser, Request::PublishShow { show: show.clone() }).await?;
    Some(OnSale { show, seated, standing })
}

async fn open_gate(organiser: &mut Client, show: &str) -> Option<()> {
    let (_, body) = organiser.trade(Trade::CreateGate { show: show.into() }).await?;
    let gate = Gate { show: show.into(), token: body["token"].as_str()?.into() };
    organiser.market().gates.insert(show.into(), gate);
    Some(())
}

/// Returns rows of two segments, whose labels continue across the aisle. Some segments share a rank.
pub(super) fn plan(organiser: &mut Client, rows: u32) -> Vec<Segment> {
    let mut lengths = SEGMENT_SEATS.into_iter().cycle();
    let mut segments = Vec::new();
    for row in 1..=rows {
        let mut labels = (1u32..).map(|seat| seat.to_string());
        for length in lengths.by_ref().take(2) {
            let seats = labels.by_ref().take(length as usize).collect();
            segments.push(Segment { row: row.to_string(), seats, rank: organiser.rng().random_range(0..=rows) });
        }
    }
    segments
}

/// Reads a show's stock until it is nearly sold out, cancelled or lost. Now and then the organiser lowers the standing
/// capacity to what is taken, so that a late payment finds no room, or raises it to `capacity_max` again.
async fn watch(organiser: &mut Client, on_sale: OnSale, capacity_max: u32, trading: Option<&Trading>) {
    let OnSale { show, standing, .. } = on_sale;
    while !organiser.is_closing() {
        pause(organiser, WATCH_MS).await;
        let Some((response, body)) = organiser.call(Request::ReadShow { show: show.clone() }).await else { continue };
        let (stands, seats): (Vec<_>, Vec<_>) = response.stock.iter().partition(|(id, _)| *id == standing);
        let Some((_, stock)) = stands.first() else { return };
        let unsold_seats: u64 = seats.iter().map(|(_, stock)| stock.free + stock.locked).sum();
        if unsold_seats + u64::from(capacity_max).saturating_sub(stock.sold) < UNSOLD_MIN
            || body["status"] == "cancelled"
        {
            return;
        }
        if let Some(trading) = trading {
            move_or_relist(organiser, &show, trading).await;
        }
        if organiser.rng().random_range(0..100) < RESIZES_PERCENT {
            let capacity = if organiser.rng().random() { capacity_max } else { (stock.locked + stock.sold) as u32 };
            organiser.call(Request::SetCapacity { show: show.clone(), category: standing.clone(), capacity }).await;
        }
    }
}

/// Moves the show now and then. Otherwise tries to sell a resold ticket a second time, which has to be rejected.
async fn move_or_relist(organiser: &mut Client, show: &str, trading: &Trading) {
    let request = if organiser.rng().random_range(0..100) < trading.move_percent {
        Some(Trade::MoveShow { show: show.into(), day: organiser.rng().random_range(2..=30) })
    } else {
        organiser.pick(|rng, market| recent(rng, &market.resold)).map(|ticket| Trade::Relist { ticket })
    };
    if let Some(request) = request {
        organiser.trade(request).await;
    }
}

/// Buys tickets with the account `email` until closing.
pub async fn buy_as_fan(mut fan: Client, work: Load, email: String) {
    let mut known_seats = Vec::new();
    while !fan.is_closing() {
        if order(&mut fan, &work, &mut known_seats).await == Some(UNAUTHORIZED) {
            come_back(&mut fan, &email).await;
        }
    }
}

/// Buys tickets as a guest until closing, or until the session ends. The guest never opens the emailed link, and still
/// tries to become an account.
pub async fn buy_as_guest(mut guest: Client, work: Load, email: String) {
    while guest.call(Request::BeginGuest).await.is_none_or(|(response, _)| response.status != CREATED) {
        pause(&mut guest, WATCH_MS).await;
        if guest.is_closing() {
            return;
        }
    }
    guest.guest_email = Some(email);
    let mut known_seats = Vec::new();
    while !guest.is_closing() {
        match order(&mut guest, &work, &mut known_seats).await {
            Some(UNAUTHORIZED) => return,
            Some(CREATED) if guest.rng().random_range(0..100) < CLAIMS_PERCENT => {
                guest.call(Request::ClaimGuest).await;
            }
            _ => {}
        }
    }
}

/// Places one order, and pays, cancels or abandons it. Returns the status of the response. `known_seats` are the
/// tickets with a seat that the buyer has had.
async fn order(buyer: &mut Client, work: &Load, known_seats: &mut Vec<String>) -> Option<u16> {
    holders::trade(buyer, work).await;
    pause(buyer, work.think_ms).await;
    let OnSale { show, seated, standing } = buyer.shared().on_sale.lock().clone()?;
    if buyer.shared().rooms.lock().shows.contains(&show) {
        room::enter(buyer, &show).await?;
    }
    let category = match buyer.rng().random_range(0..6) {
        0 => None,
        1 | 2 => Some(standing),
        _ => seated.clone(),
    };
    let is_seated = category.is_some() && category == seated;
    let request = match known_seats.pop_if(|_| buyer.rng().random_range(0..100) < BY_ID_PERCENT) {
        Some(ticket) => Request::PlaceOrder { ticket, price_minor: SHOW_PRICE_MINOR },
        None => Request::PlaceBest { show, category, quantity: buyer.rng().random_range(1..=PARTY_MAX) },
    };
    let replace_percent = work.shows.as_ref().map_or(0, |shows| shows.replace_percent);
    buyer.replaces = replace_percent > 0 && buyer.rng().random_ratio(replace_percent, 100);
    let (response, body) = buyer.call(request).await?;
    if let (CREATED, Some(order)) = (response.status, response.id) {
        known_seats.extend(body["tickets"].as_array().into_iter().flatten().filter(|_| is_seated).filter_map(id_of));
        settle(buyer, work, order).await;
    }
    Some(response.status)
}
