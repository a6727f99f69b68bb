//! Ends the locks on the tickets of a banned or erased seller, so that nobody pays such a seller.
//!
//! The command checks the first tickets, and the sweep the rest, a bounded number in each entry. Until then the checks
//! of payments keep a lock that is still live from becoming a sale.

use crate::entities::{CancelReason, Holding, Order};
use crate::entry::Entry;
use crate::id::{ID_BYTES, TicketId, UserId};
use crate::limits::CLOSING_TICKETS_MAX;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, StoreError, Write, prefix_end};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Begins to end the locks on the tickets of a seller who has just been banned or erased.
    pub fn close_seller(&mut self, seller: UserId) -> Result<(), StoreError> {
        if !Feature::RightsEnd.enabled(self.state.meta.version) {
            return Ok(());
        }
        if let Some(last) = self.end_locks_after(seller, TicketId::default())? {
            self.state.put(Table::SellersClosing, seller.as_bytes(), &last)?;
            self.state.fronts.sellers_closing = true;
        }
        Ok(())
    }

    /// Continues with the first seller whose tickets are not all checked.
    pub fn sweep_sellers(&mut self) -> Result<(), StoreError> {
        if !self.state.fronts.sellers_closing {
            return Ok(());
        }
        for key in self.state.keys(Table::SellersClosing, &[], 1)? {
            let seller = UserId(keys::id_at(&key, 0).ok_or_else(|| corrupt(Table::SellersClosing, &key, "short key"))?);
            let after = self.state.row_required(Table::SellersClosing, &key)?;
            let is_back = self.user_required(seller)?.in_good_standing();
            match if is_back { None } else { self.end_locks_after(seller, after)? } {
                Some(last) => self.state.put(Table::SellersClosing, &key, &last)?,
                None => self.state.remove(Table::SellersClosing, &key)?,
            }
        }
        self.state.read_sellers_front()
    }

    /// Returns a ticket of the order whose seller is banned or erased, if there is one.
    pub fn ticket_of_closed_seller(&mut self, order: &Order) -> Result<Option<TicketId>, StoreError> {
        // Otherwise all such orders have been cancelled.
        if !self.state.fronts.sellers_closing {
            return Ok(None);
        }
        for line in &order.lines {
            let seller = self.ticket_required(line.ticket)?.seller;
            if !self.user_required(seller)?.in_good_standing() {
                return Ok(Some(line.ticket));
            }
        }
        Ok(None)
    }

    /// Ends the locks on the seller's next tickets. Returns the last of these if there may be more.
    fn end_locks_after(&mut self, seller: UserId, after: TicketId) -> Result<Option<TicketId>, StoreError> {
        let (from, to) = ([&keys::pair(seller.0, after.0)[..], &[0]].concat(), prefix_end(seller.as_bytes()));
        let (table, mut last) = (Table::TicketsBySeller, after);
        let rows = self.state.store.range(table, &from, to.as_deref(), Direction::Ascending, CLOSING_TICKETS_MAX)?;
        for (key, _) in &rows {
            last = TicketId(keys::id_at(key, ID_BYTES).ok_or_else(|| corrupt(table, key, "short key"))?);
            if let Some(Holding::Locked { order: id }) = self.ticket_seen(last)?.map(|ticket| ticket.holding) {
                let mut order = self.order_required(id)?;
                self.cancel_order(id, &mut order, CancelReason::Withdrawn)?;
            }
        }
        Ok((rows.len() == CLOSING_TICKETS_MAX).then_some(last))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::entities::{OrderStatus, Payment, PaymentStep};
    use crate::id::OrderId;
    use crate::invariants::check_invariants;
    use crate::market::Market;
    use crate::outcome::Refusal;

    const ENDED: OrderStatus = OrderStatus::Cancelled(CancelReason::Withdrawn);

    fn status(market: &Market, order: OrderId) -> OrderStatus {
        market.row::<Order>(Table::Orders, order.as_bytes()).status
    }

    #[test]
    fn locks_end_when_their_seller_is_banned_or_erased() {
        for end in [|user| Command::BanUser { user }, |user| Command::EraseUser { user }] {
            let mut market = Market::newest();
            market.ask(&Actor::System, end(market.alice));
            assert_eq!((status(&market, market.live), status(&market, market.paid)), (ENDED, OrderStatus::Complete));
            assert_eq!(check_invariants(&market.state), Ok(()));
        }
    }

    #[test]
    fn nobody_pays_a_banned_seller_while_the_sweep_is_behind() {
        let mut market = Market::newest();
        let (seller, buyer) = (market.seller.clone(), market.buyer.clone());
        let tickets: Vec<_> = (10..5 * CLOSING_TICKETS_MAX as u64).map(|at| market.sell(&seller, "Row", at)).collect();
        let [unpaid, paying] = [1, 2].map(|back| market.lock(&buyer, tickets[tickets.len() - back]));
        let payment = market.begin(&buyer, paying);
        market.ask(&Actor::System, Command::BanUser { user: market.alice });

        let fence = market.row::<Order>(Table::Orders, paying.as_bytes()).fence;
        market.ask(&Actor::System, Command::RecordAuthorized { payment, fence });
        assert_eq!(market.row::<Payment>(Table::Payments, payment.as_bytes()).next, Some(PaymentStep::Void));
        let begun = market.attempt(&buyer, Command::BeginPayment { order: unpaid, token: "tok_visa".into() });
        assert!(matches!(begun, Err(Refusal::SellerBanned { .. })), "{begun:?}");
        while market.state.has_due() {
            market.ask(&Actor::System, Command::Tick);
        }
        assert_eq!((status(&market, unpaid), status(&market, paying)), (ENDED, ENDED));
        assert_eq!(check_invariants(&market.state), Ok(()));
    }
}
