//! `RaiseVersion`: raises the cluster to a newer version. There is no way back. By an operator, through the leader,
//! which has checked that every member knows the version.
//!
//! With version 2 a buyer may try several cards, unless an operator has already set rules. The words of the search lose
//! accents and widths. With version 6 the sweep brings tickets into shows: see `entry/shows/migration.rs`.
//! With version 7 it turns sums and flags into refunds: see `entry/refunds/migration.rs`.
//! With version 9 it adds up the operator's fees, and indexes sellers' accounts: see `entry/payouts/migration.rs`.
//! With version 12 it fills new indexes and counts: see `entry/fill.rs`.
//!
//! Stories: "the version is raised once and audited", "a ticket is found without its accents".

use crate::entities::{Policy, Quotas, Sellers, VisitorQuotas};
use crate::entry::{Caller, Decided, Entry};
use crate::id::TicketId;
use crate::meta::{Meta, Migration, WordIndex};
use crate::outcome::{Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::storage::tables::Table;
use crate::version::{Feature, Version};

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, to: Version) -> Decided {
    caller.operator()?;
    let meta = entry.meta();
    if to <= meta.version {
        return Err(Refusal::Invalid { field: Field::Version }.into());
    }
    if !Feature::FoldedSearchWords.enabled(meta.version) {
        begin_second(meta);
    }
    if Feature::Shows.enabled(to) && !Feature::Shows.enabled(meta.version) {
        meta.shows.migration =
            if meta.tickets == 0 { Migration::Done } else { Migration::Tickets { upto: TicketId::default() } };
    }
    if Feature::EmailIndex.enabled(to) && !Feature::EmailIndex.enabled(meta.version) {
        meta.shows.emails_upto = Some(Default::default());
    }
    if Feature::GuestAddresses.enabled(to) && !Feature::GuestAddresses.enabled(meta.version) {
        meta.guests_upto = Some(Default::default());
    }
    let gets_productions = Feature::Productions.enabled(to) && !Feature::Productions.enabled(meta.version);
    let is_new = meta.users == 0 && !Feature::Quotas.enabled(meta.version);
    let gets_refunds = Feature::RefundRecords.enabled(to) && !Feature::RefundRecords.enabled(meta.version);
    let gets_guards = Feature::GuardedBalances.enabled(to) && !Feature::GuardedBalances.enabled(meta.version);
    let gets_indexes = Feature::OrganiserIndexes.enabled(to) && !Feature::OrganiserIndexes.enabled(meta.version);
    meta.version = to;
    // The version decides whether deadlines run during a pause.
    entry.state.read_payout_front()?;
    if gets_guards {
        entry.begin_payout_migration()?;
    }
    if gets_refunds {
        entry.begin_refund_migration()?;
    }
    if gets_productions {
        entry.begin_production_migration()?;
    }
    if gets_indexes {
        entry.begin_fill()?;
    }
    if is_new && Feature::ShopIds.enabled(to) {
        let mut deployment = entry.state.deployment()?;
        deployment.founded_ms = entry.now_ms();
        entry.state.put(Table::Deployment, &[], &deployment)?;
    }
    if is_new && Feature::Quotas.enabled(to) {
        entry.state.put(Table::Quotas, &[], &Quotas::NEW_CLUSTER)?;
    }
    if is_new && Feature::VisitorQuotas.enabled(to) {
        entry.state.put(Table::VisitorQuotas, &[], &VisitorQuotas::NEW_CLUSTER)?;
    }
    if is_new && Feature::LiveSellers.enabled(to) {
        entry.state.set_mark(Table::Sellers, Sellers::OPEN_KEY, true)?;
    }
    Ok(Reply::Done)
}

/// The number of card attempts for an order in clusters that reach version 2 with the rules of version 1.
const PAYMENT_ATTEMPTS: u32 = 3;

/// Applies the changes of version 2 to the meta row. The sweep updates the existing tickets.
fn begin_second(meta: &mut Meta) {
    if meta.policy == Policy::default() {
        meta.policy.payment_attempts_max = PAYMENT_ATTEMPTS;
    }
    meta.words = if meta.tickets == 0 { WordIndex::Folded } else { WordIndex::Folding { upto: TicketId::default() } };
}
