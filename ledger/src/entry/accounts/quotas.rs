//! Counts what an account adds against its [`Quotas`](crate::entities::Quotas).

use crate::entry::{Entry, Stop};
use crate::id::UserId;
use crate::outcome::{Bound, Refusal};
use crate::storage::store::Write;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Counts new tickets of a seller, or rejects them. Call it after all other checks, because it writes.
    pub fn take_ticket_quota(&mut self, id: UserId, tickets: u64) -> Result<(), Stop> {
        if !Feature::Quotas.enabled(self.state.meta.version) {
            return Ok(());
        }
        let mut seller = self.user_required(id)?;
        seller.tickets_listed += tickets;
        let max = self.state.quotas()?.tickets_per_seller_max;
        if let Some(max) = max.filter(|max| seller.tickets_listed > *max) {
            return Err(Refusal::TooMany { what: Bound::Listings, max: max.try_into().unwrap_or(u32::MAX) }.into());
        }
        self.put_user(id, &seller);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Actor, Command};
    use crate::entities::Quotas;
    use crate::market::Market;

    #[test]
    fn an_upgraded_cluster_bounds_listings_once_an_operator_sets_a_quota() {
        let mut market = Market::newest();
        assert_eq!(market.state.quotas(), Ok(Quotas::default()));
        let seller = market.seller.clone();
        market.sell(&seller, "Row", 10);
        let quotas = Quotas { tickets_per_seller_max: Some(1), ..Quotas::default() };
        market.ask(&Actor::System, Command::SetQuotas(quotas));
        let listed = market.attempt(&seller, Command::CreateTicket(Market::seat("Row", 11)));
        assert_eq!(listed, Err(Refusal::TooMany { what: Bound::Listings, max: 1 }));
        assert!(
            market.attempt(&seller, Command::CreateTicket(Market::seat("Row", 10))).is_ok(),
            "a repeat adds nothing"
        );
    }
}
