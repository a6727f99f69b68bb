//! The ways to buy a ticket whose seller restricts the quantities, on its own page.

use holdfast_language::t;
use holdfast_ledger::entities::Split;

use super::shows::groups::Group;
use crate::ui::views::{Listing, Ticket, quantities_label};
use crate::ui::visit::Visit;

#[derive(Default)]
pub struct Together {
    /// It cannot be bought alone.
    pub is_required: bool,
    /// Names the possible quantities. Empty if the seller allows all.
    pub rule: String,
    /// For each possible quantity above one, that many tickets of its listing, with the ticket among them.
    pub groups: Vec<Group>,
}

impl Together {
    /// If the listing cannot be read, the page offers the ticket alone, and the ledger decides.
    pub async fn of(visit: &Visit, ticket: &Ticket) -> Together {
        if ticket.split() == Split::Any || !ticket.is_on_sale() {
            return Together::default();
        }
        let Ok(listing) = Listing::read(&visit.api, &ticket.id).await else { return Together::default() };
        let free = listing.free();
        let Some(at) = free.iter().position(|other| other.id == ticket.id).filter(|_| free.len() > 1) else {
            return Together::default();
        };
        let group = |size: usize| {
            let first = (at - at % size).min(free.len().checked_sub(size)?);
            Some(Group { tickets: free[first..first + size].to_vec(), kind: None })
        };
        Together {
            is_required: !listing.quantities.contains(&1),
            rule: t!("listing-sold-only-in-quantities", quantities = quantities_label(&listing.quantities)),
            groups: listing
                .quantities
                .iter()
                .filter(|size| **size > 1)
                .filter_map(|size| group(*size as usize))
                .collect(),
        }
    }
}
