//! Checks discounts: each code counts exactly the tickets that have it, and none is used beyond its limit.

use super::Scan;
use crate::entities::{CodeId, Discount, Holding, Order, Ticket};
use crate::entry::orders::discount_rows::filled_rows;
use crate::id::{DiscountId, ID_BYTES, OrderId, TicketId, UserId};
use crate::limits::DISCOUNTS_PER_ORGANISER_MAX;
use crate::query;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    /// Checks that a ticket has the code of its order's line. A resold one keeps it, also after its refund.
    pub(super) fn check_use_of_code(&mut self, id: TicketId, ticket: &Ticket) -> Result<(), StoreError> {
        if let Some(code) = ticket.tagged.discount {
            *self.code_uses.entry((ticket.seller, code)).or_default() += 1;
        }
        let of_line = match ticket.holding {
            _ if ticket.is_resold() => return Ok(()),
            Holding::Locked { order } | Holding::Sold { order } if ticket.allocation.is_some() => {
                query::order(self.state, order)?.and_then(|order| Some(order.discount_of(id)?.code))
            }
            _ => None,
        };
        self.holds(ticket.tagged.discount == of_line, || format!("ticket {id} has another code than {of_line:?}"));
        Ok(())
    }

    pub(super) fn check_discounted_lines(&mut self, id: OrderId, order: &Order) {
        let Some(discounts) = &order.tagged.discounts else { return };
        let mut lines = order.lines.iter().zip(discounts);
        let are_lower = lines.all(|(line, it)| it.as_ref().is_none_or(|it| line.price_minor < it.price_before_minor));
        self.holds(are_lower && discounts.len() == order.lines.len(), || {
            format!("order {id} has the discounts {discounts:?} for {:?}", order.lines)
        });
    }

    pub(super) fn check_discounts(&mut self) -> Result<(), StoreError> {
        self.each(Table::Discounts, Scan::check_discount)?;
        let uses = std::mem::take(&mut self.code_uses);
        let codes = std::mem::take(&mut self.code_counts);
        self.holds(uses.is_empty(), || format!("tickets have codes that their seller lacks: {uses:?}"));
        for (organiser, count) in codes {
            self.index(Table::DiscountCodeCounts, organiser.as_bytes(), &count)?;
            if count as usize > DISCOUNTS_PER_ORGANISER_MAX {
                let all = self.state.ids_under(Table::Discounts, organiser.as_bytes(), count as usize)?.len();
                self.holds(all <= DISCOUNTS_PER_ORGANISER_MAX, || format!("{organiser} has {all} discounts"));
                self.index(Table::DiscountCodeCounts, &keys::discount_count(organiser), &(all as u32))?;
            }
        }
        Ok(())
    }

    fn check_discount(&mut self, key: &[u8], discount: &Discount) -> Result<(), StoreError> {
        let organiser = UserId(self.id(Table::Discounts, key, 0)?);
        let id = DiscountId(self.id(Table::Discounts, key, ID_BYTES)?);
        self.index(Table::DiscountsByProduction, &keys::discount_by_production(organiser, id, discount), &())?;
        if self.state.is_indexed(Table::Discounts, key)? {
            filled_rows(organiser, id, discount).iter().try_for_each(|(table, key)| self.index(*table, key, &()))?;
        }
        for (number, code) in (0..).zip(query::discount_codes(self.state, id)?) {
            let code_id = CodeId { discount: id, number };
            self.index(Table::DiscountCodes, &keys::discount_code(code_id), &code)?;
            if !code.code.is_empty() {
                self.index(Table::DiscountsByCode, &keys::code_of_organiser(organiser, &code.code), &code_id)?;
            }
            *self.code_counts.entry(organiser).or_default() += 1;
            let uses = self.code_uses.remove(&(organiser, code_id)).unwrap_or(0);
            self.holds(uses == code.taken, || format!("{code_id:?} counts {} tickets, and {uses} have it", code.taken));
            self.holds(discount.limit.is_none_or(|limit| uses <= limit), || {
                format!("a code is used beyond its limit: {uses} tickets have {code_id:?} of {discount:?}")
            });
        }
        Ok(())
    }
}
