//! The tickets nearest to one that a visitor cannot buy: in place first, then in price.

use std::borrow::Cow;
use std::sync::Arc;

use super::shows::stock::Stock;
use super::shows::stock_cache::StockCache;
use crate::ui::money::AmountExt;
use crate::ui::views::Ticket;
use crate::ui::visit::Visit;

const SHOWN_MAX: usize = 3;
/// The distance between two rows or seats whose names have no order.
const FAR: u64 = u64::MAX;

/// Returns the nearest tickets of the same open show that the visitor can buy. The page works without them.
pub async fn found(visit: &Visit, to: &Ticket) -> Vec<Ticket> {
    let Some(stock) = stock(visit, to).await else { return Vec::new() };
    let others = stock.tickets().iter().filter(|ticket| ticket.id != to.id && !visit.is(&ticket.user_id));
    // The section decides first, and is cheap to compare.
    let (same, other): (Vec<&Ticket>, Vec<&Ticket>) = others.partition(|ticket| ticket.seat.section == to.seat.section);
    let mut near = same;
    if near.len() < SHOWN_MAX {
        near.extend(other);
    }
    near.sort_by_cached_key(|ticket| distance(to, ticket));
    near.into_iter().take(SHOWN_MAX).cloned().collect()
}

async fn stock(visit: &Visit, of: &Ticket) -> Option<Arc<Stock>> {
    let show = visit.api.show_uncounted(of.seat.show_id?).await.ok()?;
    if show.is_organised() {
        return None;
    }
    visit.pages.cache::<StockCache>().get(visit, &show).await.ok()
}

/// Returns how far a ticket is from another one. Seats of another section are compared by their price alone.
fn distance(to: &Ticket, ticket: &Ticket) -> (bool, u64, u64, u64) {
    let price_minor = |ticket: &Ticket| ticket.price.minor_in(&ticket.currency).unwrap_or_default();
    let by_price = price_minor(to).abs_diff(price_minor(ticket));
    if to.seat.section != ticket.seat.section {
        return (true, by_price, 0, 0);
    }
    (false, steps(&to.seat.row, &ticket.seat.row), steps(&to.seat.seat, &ticket.seat.seat), by_price)
}

/// Returns the number of steps between two rows or seats, which have numbers or single letters.
fn steps(one: &Option<Cow<str>>, other: &Option<Cow<str>>) -> u64 {
    let number = |name: &Option<Cow<str>>| match name.as_deref()?.as_bytes() {
        [letter] if letter.is_ascii_alphabetic() => Some(u64::from(letter.to_ascii_uppercase())),
        digits => std::str::from_utf8(digits).ok()?.parse().ok(),
    };
    match (number(one), number(other)) {
        _ if one == other => 0,
        (Some(one), Some(other)) => one.abs_diff(other),
        _ => FAR,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    #[test]
    fn the_same_row_is_nearer_than_a_better_price() {
        let ticket = |section: &str, row: &str, seat: &str, price: u32| -> Ticket {
            let ticket = json!({
                "id": format!("{section}{row}{seat}"), "title": "Cubs", "price": price, "currency": "USD", "userId": "u",
                "version": 0, "status": "available", "section": section, "row": row, "seat": seat,
            });
            Ticket { id: ticket["id"].as_str().unwrap().into(), ..sample::response(ticket) }
        };
        let wanted = ticket("12", "C", "7", 60);
        let mut others = [
            ticket("14", "C", "7", 60),
            ticket("14", "C", "8", 65),
            ticket("12", "A", "7", 60),
            ticket("12", "C", "box", 60),
            ticket("12", "D", "7", 10),
            ticket("12", "C", "10", 90),
        ];
        others.sort_by_key(|ticket| distance(&wanted, ticket));
        let ids: Vec<&str> = others.iter().map(|ticket| ticket.id.as_str()).collect();
        assert_eq!(ids, ["12C10", "12Cbox", "12D7", "12A7", "14C7", "14C8"]);
    }
}
