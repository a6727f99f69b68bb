//! Reads the category and the named price of a ticket in an order.

use holdfast_ledger::entities::{Order, Ticket};
use holdfast_ledger::id::TicketId;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::line_category::LineCategory;

use crate::app::Ledger;

pub fn read_line_category(
    state: &Ledger,
    order: &Order,
    id: TicketId,
    ticket: &Ticket,
) -> Result<LineCategory, StoreError> {
    let category_id = ticket.allocation.map(|allocation| allocation.category);
    let mut lines = order.lines.iter().zip(&order.terms).enumerate();
    let Some((at, (_, terms))) = lines.find(|(_, (line, _))| line.ticket == id) else {
        return Ok(LineCategory { category_id, ..LineCategory::default() });
    };
    // An exchange keeps the terms of the first ticket, for its receipt.
    let is_exchanged = order.exchanged().iter().any(|exchanged| exchanged.line as usize == at);
    let category_name = match (&ticket.slot_category, category_id.filter(|_| is_exchanged)) {
        (Some(slot), _) => Some(slot.name.clone()),
        (None, Some(category)) => query::category(state, category)?.map(|category| category.name),
        (None, None) => terms.category.clone(),
    };
    Ok(LineCategory { category_id, category_name, price_name: terms.price_name.clone() })
}
