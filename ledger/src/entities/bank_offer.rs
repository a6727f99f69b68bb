//! Decides whether a buyer may pay by bank transfer. The command and the pages' queries share these rules. Since version
//! 11 of the cluster.

use super::accounts::User;
use super::bank_transfer::{BankAccess, BankTerms};
use super::category::Category;
use super::shared_capacity::Occupancy;
use super::show::Show;
use super::ticket::Ticket;
use crate::bank_refusal::BankObstacle;
use crate::id::{CategoryId, ShowId};

/// A show with the rows that decide about its bank transfers.
pub struct BankOffer<'a> {
    pub id: ShowId,
    pub show: &'a Show,
    pub access: &'a BankAccess,
    /// All categories of the show.
    pub categories: &'a [(CategoryId, Category)],
}

impl Show {
    /// Returns the terms of its bank transfers, if its organiser offers them.
    pub fn bank_terms(&self) -> Option<BankTerms> {
        self.tagged.bank_transfer
    }
}

impl BankOffer<'_> {
    /// Returns the time by which an order of `now_ms` must be paid, or the obstacle that all buyers meet.
    pub fn pay_by_ms(&self, now_ms: u64) -> Result<u64, BankObstacle> {
        let terms = self.show.bank_terms().filter(|_| self.access.open_account().is_some());
        let pay_by_ms = terms.ok_or(BankObstacle::NotOffered)?.pay_by_ms(self.show.details.starts_ms, now_ms);
        let pay_by_ms = pay_by_ms.ok_or(BankObstacle::TooLate)?;
        if self.show.room_active { Err(BankObstacle::WaitingRoom) } else { Ok(pay_by_ms) }
    }

    /// Returns the time by which a buyer must pay for these locked tickets.
    pub fn for_order(&self, buyer: &User, tickets: &[Ticket], now_ms: u64) -> Result<u64, BankObstacle> {
        let pay_by_ms = self.pay_by_ms(now_ms)?;
        if !tickets.iter().all(|ticket| ticket.is_sold_by_organiser_of(self.id)) {
            return Err(BankObstacle::OtherTickets);
        }
        let mut awaited = self.awaited();
        for (id, category) in self.categories {
            let wanted = tickets.iter().filter(|it| it.allocation.is_some_and(|it| it.category == *id)).count() as u32;
            let left = self.left_beside(&awaited, category);
            if wanted > left {
                return Err(BankObstacle::ShareUsed { left });
            }
            awaited.add(category, wanted);
        }
        if buyer.guest.is_some() || !buyer.verified { Err(BankObstacle::Unverified) } else { Ok(pay_by_ms) }
    }

    /// Returns how many more tickets of a category may await a transfer.
    pub fn left_in(&self, category: &Category) -> u32 {
        self.left_beside(&self.awaited(), category)
    }

    fn left_beside(&self, awaited: &Occupancy, category: &Category) -> u32 {
        let share = self.share_of(category.capacity().unwrap_or(category.stock.live()));
        awaited.allows(category, share.saturating_sub(category.awaiting_transfer))
    }

    /// Counts the awaited tickets of each day. The share applies to a shared capacity too, because the shares of its
    /// categories could together fill it.
    fn awaited(&self) -> Occupancy {
        let share = self.show.capacity().map(|capacity| self.share_of(capacity));
        Occupancy::counting(share, self.categories.iter().map(|(_, it)| it), |it| it.awaiting_transfer)
    }

    fn share_of(&self, tickets: u32) -> u32 {
        self.show.bank_terms().map_or(0, |terms| terms.share_of(tickets))
    }
}

impl Ticket {
    /// Returns whether the ticket is of this organised show, and all of its price goes to the organiser.
    pub(crate) fn is_sold_by_organiser_of(&self, show: ShowId) -> bool {
        self.show == Some(show) && self.allocation.is_some() && !self.is_listing()
    }
}
