//! `RecordRepaid`: records that the box office has repaid all that an issued order is owed. By staff who may refund.
//! Since version 7 of the cluster.
//!
//! A cancellation, a granted request or an operator owes such refunds. They are done now, and count in the till of the
//! member of staff. An order that was paid through the provider stays as it is.
//! Since version 11, it also covers the money that has arrived for an ended bank transfer.
//!
//! Story: "a cancellation leaves cash to the box office".

use crate::entities::{Order, OrderRefund, Permission};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, ShowId};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, (show, id): (ShowId, OrderId)) -> Decided {
    let staff = caller.user()?;
    entry.permitted_show(caller, show, Permission::Refunds)?;
    let is_known = |order: &Order| (order.is_sold() || order.bank_transfer().is_some()) && order.shows.contains(&show);
    let order = entry.order(id)?.filter(is_known).ok_or(Refusal::OrderNotFound)?;
    let refunds = entry.state.refunds_of(id, &order)?;
    let owed = refunds.iter().map(|(_, refund)| refund).filter(|it| it.is_owed_by_box_office() && it.concerns(show));
    let owed_minor: u64 = owed.map(OrderRefund::amount_minor).sum();
    entry.check_expected_amount(owed_minor.saturating_add(order.bank_money_due()), order.currency)?;
    let has_refunded = order.is_sold() && entry.repay(id, |_, refund| refund.concerns(show), staff)?;
    if entry.repay_bank_money(id)? || has_refunded { Ok(Reply::Done) } else { unchanged() }
}
