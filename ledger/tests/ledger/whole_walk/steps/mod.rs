//! The steps of the walk, by topic. A step chooses its target and its caller from the ledger, and returns a command.

mod accounts;
mod bank_transfers;
mod box_office;
mod cluster;
mod discounts;
mod festivals;
mod holders;
mod listings;
mod loose_tickets;
mod organisers;
mod payouts;
mod refunds;
mod reports;
mod sale;
mod seasons;
mod shows;
mod slots;

use holdfast_ledger::money::Decimal;

use super::plan::Topic;
use super::world::World;

pub use bank_transfers::BANK_TRANSFERS;
pub use loose_tickets::LOOSE_TICKETS;
pub use reports::reconcile;
pub use sale::SALE;
pub use slots::{FAMILY, FAMILY_SIZE};

/// Every seed has the first topic.
/// A bank transfer needs so many steps that it would hardly ever meet these topics by chance. So its seeds get one of them.
pub const BESIDE_BANK_TRANSFERS: [&str; 3] =
    [discounts::DISCOUNTS.name, festivals::FESTIVALS.name, reports::RESTORES.name];

pub static TOPICS: &[Topic] = &[
    SALE,
    sale::TROUBLED_PAYMENTS,
    sale::WAITING,
    LOOSE_TICKETS,
    accounts::ACCOUNTS,
    accounts::GUESTS,
    accounts::ERASURES,
    shows::CHANGED_SHOWS,
    shows::PRICES_AND_SEATS,
    discounts::DISCOUNTS,
    organisers::STAFF,
    organisers::NAMES,
    organisers::ROOMS,
    holders::TRANSFERS,
    holders::RESALES,
    holders::DOORS,
    box_office::BOX_OFFICE,
    box_office::HOLDS_AND_IMPORTS,
    refunds::REFUNDS,
    reports::DASHBOARD_AND_DISPUTES,
    reports::OLDER_REPORTS,
    reports::RESTORES,
    payouts::PAYOUTS,
    cluster::CLUSTER,
    festivals::FESTIVALS,
    slots::SLOTS_AND_SETS,
    seasons::SEASONS,
    BANK_TRANSFERS,
];

/// Returns tagged fields of which none is set.
pub fn none<T: Default>() -> T {
    T::default()
}

fn whole(digits: u64) -> Decimal {
    Decimal { digits, decimals: 0 }
}

fn price(w: &World) -> Decimal {
    whole(w.any([20, 30, 30, 45]))
}

/// Returns a part of an amount, or all of it, that a card can be refunded in every currency.
fn part_of(w: &World, amount_minor: u64) -> u64 {
    (amount_minor * w.any([1, 3, 5, 7, 7]) / 7).next_multiple_of(10).min(amount_minor)
}

/// Lets a step go on only if `holds`.
fn only_if(holds: bool) -> Option<()> {
    holds.then_some(())
}
