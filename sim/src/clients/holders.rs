//! What buyers do with their tickets: they transfer them, accept those of others, resell them, and buy listings.

use rand::RngExt;
use serde_json::Value;

use super::client::Client;
use super::market::{Link, Offer, SignedCode, any, recent};
use super::request::Request;
use super::trade::{Code, Trade};
use super::wire::minor;
use super::workload::{CREATED, offer, pause, settle};
use crate::schedule::Load;

/// Percentage of transfers and listings that their holder takes back, while others may be accepting or buying them.
const TAKEN_BACK_PERCENT: u32 = 20;
/// Percentage of listings at the highest price allowed. The others cost half of it.
const FULL_PRICE_PERCENT: u32 = 60;

/// Makes the trades that follow one order.
pub(super) async fn trade(holder: &mut Client, work: &Load) {
    for _ in 0..work.trading.as_ref().map_or(0, |trading| trading.trades) {
        if holder.is_closing() {
            return;
        }
        pause(holder, work.think_ms).await;
        match holder.rng().random_range(0..100) {
            0..20 => transfer(holder, work).await,
            20..40 => accept(holder).await,
            40..62 => resell(holder, work).await,
            62..85 => buy_listing(holder, work).await,
            85..90 => ask_refund(holder).await,
            _ => buy_across_shows(holder, work).await,
        };
    }
}

/// Reads the holder's newest tickets, and remembers their codes.
async fn held(holder: &mut Client) -> Option<Vec<Value>> {
    let (_, Value::Array(rows)) = holder.trade(Trade::ListHeld).await? else { return None };
    for row in &rows {
        if let Some((code, signed)) = Code::of(row).zip(text(row, "code")) {
            holder.market().add_code(SignedCode { code, text: signed, show: text(row, "showId") });
        }
    }
    Some(rows)
}

/// Picks one of the holder's tickets, whether or not it can be traded.
async fn any_held(holder: &mut Client) -> Option<Value> {
    let rows = held(holder).await?;
    any(holder.rng(), &rows)
}

fn text(row: &Value, name: &str) -> Option<String> {
    Some(row[name].as_str()?.to_string())
}

async fn transfer(holder: &mut Client, work: &Load) -> Option<()> {
    let ticket = text(&any_held(holder).await?, "ticketId")?;
    let (response, body) = holder.trade(Trade::OfferTransfer { ticket: ticket.clone() }).await?;
    let (transfer, token) = response.id.zip(text(&body, "token"))?;
    holder.market().links.push(Link { transfer: transfer.clone(), token });
    holder.market().traded.push(ticket);
    take_back(holder, work, Trade::CancelTransfer { transfer }).await
}

async fn accept(holder: &mut Client) -> Option<()> {
    let Link { transfer, token } = holder.pick(|rng, market| recent(rng, &market.links))?;
    let email = holder.guest_email.clone();
    holder.trade(Trade::AcceptTransfer { transfer, token, email }).await?;
    held(holder).await.map(drop)
}

async fn resell(holder: &mut Client, work: &Load) -> Option<()> {
    let row = any_held(holder).await?;
    // A ticket without a highest price has to be rejected at any price.
    let (ticket, max_minor) = (text(&row, "ticketId")?, minor(&row["resalePriceMax"]).unwrap_or(500));
    let is_full = holder.rng().random_range(0..100) < FULL_PRICE_PERCENT;
    let price_minor = if is_full { max_minor } else { max_minor.div_ceil(2) };
    let (response, _) = holder.trade(Trade::ListResale { ticket: ticket.clone(), price_minor }).await?;
    holder.market().offers.push(Offer { ticket: ticket.clone(), listing: response.id?, price_minor });
    holder.market().traded.push(ticket.clone());
    take_back(holder, work, Trade::WithdrawResale { ticket }).await
}

async fn take_back(holder: &mut Client, work: &Load, request: Trade) -> Option<()> {
    if holder.rng().random_range(0..100) < TAKEN_BACK_PERCENT {
        pause(holder, 2 * work.think_ms).await;
        holder.trade(request).await?;
    }
    Some(())
}

async fn buy_listing(buyer: &mut Client, work: &Load) -> Option<()> {
    let Offer { ticket, listing, price_minor } = buyer.pick(|rng, market| recent(rng, &market.offers))?;
    buy(buyer, work, Request::PlaceOrder { ticket: listing.clone(), price_minor }).await?;
    if held(buyer).await?.iter().any(|row| row["ticketId"] == *listing) {
        buyer.market().resold.push(ticket);
        buyer.market().traded.push(listing);
    }
    Some(())
}

/// Buys a seat of the show on sale and a loose ticket in one order, of which a cancellation refunds only a part.
async fn buy_across_shows(buyer: &mut Client, work: &Load) -> Option<()> {
    let show = buyer.shared().on_sale.lock().clone()?.show;
    let mut lines = Vec::new();
    for list in [Request::Trade(Trade::ListFreeSeats { show }), Request::ListTickets] {
        let (_, rows) = buyer.call(list).await?;
        lines.push(offer(&any(buyer.rng(), rows.as_array()?)?)?);
    }
    buy(buyer, work, Request::PlaceTogether { lines }).await
}

async fn buy(buyer: &mut Client, work: &Load, request: Request) -> Option<()> {
    let (response, _) = buyer.call(request).await.filter(|(response, _)| response.status == CREATED)?;
    settle(buyer, work, response.id?).await;
    Some(())
}

/// Asks for the money of one ticket, which is granted at once if its show has moved.
async fn ask_refund(holder: &mut Client) -> Option<()> {
    let row = any_held(holder).await?;
    let (order, ticket) = text(&row, "orderId").zip(text(&row, "ticketId"))?;
    holder.trade(Trade::AskTicketRefund { order, ticket }).await.map(drop)
}
