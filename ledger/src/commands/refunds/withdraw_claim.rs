//! `WithdrawClaim`: ends a refund that is owed or has failed, without money. By an operator, or by staff who may refund
//! if their box office owes it. Since version 8 of the cluster.
//!
//! The seller keeps the money. Tickets that have not gone back are valid again.
//!
//! Story: "a claim ends without money".

use crate::command::Claims;
use crate::entities::{Permission, RefundChannel, RefundStatus, Withdrawal};
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::OrderId;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::required_line;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    order: OrderId,
    claims: Claims,
    reason: &str,
) -> Decided {
    let row = match claims {
        Claims::OfBoxOffice(show) => entry.order_of_show(caller, (show, order), Permission::Refunds)?,
        Claims::One(_) => {
            caller.operator()?;
            entry.order(order)?.ok_or(Refusal::OrderNotFound)?
        }
    };
    let reason = required_line(reason)?;
    let mut refunding = entry.open_refunds(order, row)?;
    let book = &mut refunding.book;
    let ids: Vec<_> = match claims {
        Claims::OfBoxOffice(show) => book
            .with_status(RefundStatus::Owed)
            .filter(|(_, it)| it.channel == RefundChannel::BoxOffice && it.concerns(show))
            .map(|(id, _)| id)
            .collect(),
        Claims::One(id) => match book.get(id).ok_or(Refusal::RefundNotFound)? {
            claim if claim.tagged.withdrawal.is_some() => Vec::new(),
            claim if matches!(claim.status, RefundStatus::Owed | RefundStatus::Failed) => vec![id],
            _ => return Err(Refusal::RefundSent.into()),
        },
    };
    let owed_minor = ids.iter().filter_map(|id| book.get(*id)).map(|claim| claim.amount_minor()).sum();
    entry.check_expected_amount(owed_minor, refunding.order.currency)?;
    if ids.is_empty() {
        return unchanged();
    }
    for (_, claim) in book.refunds.iter_mut().filter(|(id, _)| ids.contains(id)) {
        claim.tagged.withdrawal = Some(Withdrawal { amount_minor: claim.amount_minor(), reason: reason.clone() });
        claim.clear();
        claim.go_by(RefundChannel::Ledger, RefundStatus::Done);
    }
    entry.save_refunds(refunding)?;
    Ok(Reply::Done)
}
