//! `ReplaceCard`: gives a seat of a season order another card, and sends the order again. By its payer, or by staff who
//! may find orders.
//!
//! The old card opens nothing any more. Nor do the codes and open transfers of the seat's single dates, which a lost phone
//! has too. The new card opens each date whose ticket the payer holds, also one that has come back from a friend.
//!
//! Story: "one card opens every gate".

use crate::entities::OrderStatus;
use crate::entry::{Caller, Decided, Entry};
use crate::event::{EventType, More, News};
use crate::id::OrderId;
use crate::limits::CARDS_PER_SEAT_MAX;
use crate::outcome::{Refusal, Reply, SeasonField, SeasonRefusal};
use crate::storage::store::Write;

/// `seat` counts from 0.
pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, seat: u32) -> Decided {
    let (user, seat) = (caller.user()?, seat as usize);
    let mut order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if order.user != user && !entry.is_staff_of_order(caller, id, &order)? {
        return Err(Refusal::NotOwner.into());
    }
    if order.status == OrderStatus::Refunded {
        return Err(order.status.refusal(id).into());
    }
    let held = order.season().filter(|_| order.status == OrderStatus::Complete).and_then(|it| it.seats.get(seat));
    if held.ok_or(SeasonRefusal::Invalid(SeasonField::Seat))?.cards.len() == CARDS_PER_SEAT_MAX {
        return Err(SeasonRefusal::TooManyCards { max: CARDS_PER_SEAT_MAX as u32 }.into());
    }
    for line in order.season().into_iter().flat_map(|season| season.lines_of(seat)) {
        entry.replace_code(order.user, order.lines[line].ticket)?;
    }
    entry.replace_cards(id, &mut order, seat..seat + 1)?;
    if entry.user_required(order.user)?.in_good_standing() && !entry.state.address_of(order.user)?.is_empty() {
        entry.tell_user(order.user, EventType::UserTicketsRequested, More::News(News::OrderResent(id)))?;
    }
    Ok(Reply::Order { order: id, version: order.version })
}
