//! `IssueOrHold` in place of the show's live holds with the same external id. By staff who may issue. Since version 10
//! of the cluster.
//!
//! - The old holds are released first. So the new order can have their seats, and their share of a price's limit.
//! - A waiting party that fits only after that release gets what the new order leaves.
//! - If the new order is rejected, the old holds stay as they were. So does one that awaits a bank transfer.
//! - They are among the organiser's newest orders with that id, and together have at most the tickets of one order.
//!
//! Story: "a hold is extended or replaced".

use super::issue_tickets;
use crate::command::{IssueFields, StaffOrder};
use crate::entities::{CancelReason, Order, OrderStatus, Permission};
use crate::entry::box_office::external_ids::{check_external_id, external_id_prefix};
use crate::entry::{Caller, Decided, Entry};
use crate::id::{OrderId, ShowId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::outcome::{Field, Refusal};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// The number of orders with the external id, the newest, among which holds are replaced.
const SEARCHED_MAX: usize = 200;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, new: &StaffOrder, tagged: &IssueFields) -> Decided {
    let show = entry.permitted_show(caller, new.show, Permission::Issue)?;
    let external_id = tagged.external_id.as_deref().ok_or(Refusal::Invalid { field: Field::ExternalId })?;
    check_external_id(Some(external_id))?;
    let replaced = live_holds(entry, new.show, &external_id_prefix(show.organiser.unwrap_or_default(), external_id))?;
    if replaced.is_empty() {
        return issue_tickets::run(entry, caller, new, tagged);
    }
    if replaced.iter().map(|(_, hold)| hold.lines.len()).sum::<usize>() > ORDER_TICKETS_MAX {
        return Err(Refusal::TooManyTickets { max: ORDER_TICKETS_MAX as u32 }.into());
    }
    entry.all_or_nothing(|entry| {
        let mut unpromised = Vec::new();
        for category in &show.categories {
            unpromised.extend((!entry.category_required(*category)?.is_promised()).then_some(*category));
        }
        for (id, mut hold) in replaced {
            entry.cancel_order(id, &mut hold, CancelReason::Buyer)?;
        }
        issue_tickets::run_before_waiting(entry, caller, new, tagged, &unpromised)
    })
}

/// Returns the live holds of a show whose keys in the index of external ids begin with `prefix`.
fn live_holds<S: Write>(
    entry: &mut Entry<S>,
    show: ShowId,
    prefix: &[u8],
) -> Result<Vec<(OrderId, Order)>, StoreError> {
    let is_live = |order: &Order| {
        order.is_hold()
            && order.status == OrderStatus::Created
            && order.shows == [show]
            && !order.awaits_bank_transfer()
    };
    let mut holds = Vec::new();
    for id in entry.state.newest_under(Table::OrdersByExternalId, prefix, SEARCHED_MAX)?.into_iter().map(OrderId) {
        let order = entry.order_required(id)?;
        if is_live(&order) {
            entry.reclaim_user(order.user)?;
            holds.push((id, entry.order_required(id)?));
        }
    }
    holds.retain(|(_, order)| is_live(order));
    Ok(holds)
}
