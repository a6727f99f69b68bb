//! `RefundLines`: refunds an order, some of its tickets, or an amount. By an operator or the cluster. Since version 6
//! of the cluster.
//!
//! - Tickets are void from now on, and go back to their seller when the money has arrived. Free ones go back at once.
//!   Failed refunds of these tickets are retried.
//! - An amount is divided among the tickets in proportion to what is left of their prices, and they stay valid. All
//!   that is left refunds the whole order. More is rejected.
//! - With Stripe, the amount must be one that a card can be refunded.
//! - A refund of the whole order can be repeated, and then changes nothing.
//!
//! Stories: "a ticket or an amount is refunded", "a failed refund keeps its money reserved".

use crate::command::RefundPart;
use crate::commands::refunds::request_refund;
use crate::entities::{OrderStatus, Provider, RefundReason};
use crate::entry::refunds::owed_refunds::Refunding;
use crate::entry::{Caller, Decided, Entry, unchanged};
use crate::id::{OrderId, TicketId};
use crate::limits::{ORDER_TICKETS_MAX, REFUNDS_PER_ORDER_MAX};
use crate::money::Decimal;
use crate::outcome::{Bound, Field, Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::has_duplicates;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: OrderId, part: &RefundPart) -> Decided {
    caller.operator()?;
    let order = entry.order(id)?.ok_or(Refusal::OrderNotFound)?;
    if !matches!(order.status, OrderStatus::Complete | OrderStatus::Refunded) {
        return Err(Refusal::NotRefundable { order: id }.into());
    }
    entry.check_expected_lines((id, &order), |ticket| part.concerns(ticket))?;
    let refunding = entry.open_refunds(id, order)?;
    if refunding.payment.is_some() && !refunding.is_captured() {
        return Err(Refusal::NotRefundable { order: id }.into());
    }
    let has_ended = refunding.order.status == OrderStatus::Refunded && refunding.book.refunds.is_empty();
    match part {
        // This ends an order whose dispute was lost before version 4.
        RefundPart::All if refunding.is_charged_back() && refunding.has_records => {
            let reply = refunding.reply();
            entry.save_refunds(refunding)?;
            Ok(reply)
        }
        RefundPart::All if refunding.is_charged_back() && refunding.order.refunds.count == 0 => {
            request_refund::run(entry, caller, id)
        }
        RefundPart::All => refund_all(entry, refunding),
        _ if has_ended || refunding.is_refunded_whole() || refunding.is_charged_back() => {
            Err(Refusal::OrderRefunded { order: id }.into())
        }
        RefundPart::Tickets(tickets) => refund_tickets(entry, refunding, tickets),
        RefundPart::Amount(amount) => refund_amount(entry, refunding, *amount, None),
    }
}

fn refund_all<S: Write>(entry: &mut Entry<S>, refunding: Refunding) -> Decided {
    let (order, tickets) = (refunding.id, refunding.order.lines.iter().map(|line| line.ticket).collect::<Vec<_>>());
    let refund = entry.refund_tickets(refunding, &tickets, RefundReason::Operator)?;
    refund.map_or_else(unchanged, |refund| Ok(Reply::Refund { refund, order }))
}

pub(crate) fn refund_tickets<S: Write>(entry: &mut Entry<S>, refunding: Refunding, tickets: &[TicketId]) -> Decided {
    check_tickets(tickets)?;
    let Refunding { id: order, book, .. } = &refunding;
    let (order, failed) = (*order, refunding.failed_within(tickets)?);
    for &ticket in tickets {
        let line = book.lines.iter().find(|line| line.ticket == ticket).ok_or(Refusal::TicketNotFound { ticket })?;
        let is_retried = failed.iter().filter_map(|id| book.get(*id)).any(|it| it.amount_of(ticket).is_some());
        let is_gone = refunding.order.has_returned(ticket) || book.is_refunding(ticket);
        if is_gone && !is_retried && book.left(line) == 0 {
            return Err(Refusal::AlreadyRefunded { ticket }.into());
        }
    }
    let refund = entry.refund_tickets(refunding, tickets, RefundReason::Operator)?;
    refund.map_or_else(unchanged, |refund| Ok(Reply::Refund { refund, order }))
}

/// Checks that a list names some tickets, each once.
pub(crate) fn check_tickets(tickets: &[TicketId]) -> Result<(), Refusal> {
    let is_valid = (1..=ORDER_TICKETS_MAX).contains(&tickets.len()) && !has_duplicates(tickets);
    is_valid.ok_or(Refusal::Invalid { field: Field::Tickets })
}

/// Refunds an amount of the lines `within`, or of all lines.
pub(crate) fn refund_amount<S: Write>(
    entry: &mut Entry<S>,
    refunding: Refunding,
    amount: Decimal,
    within: Option<&[TicketId]>,
) -> Decided {
    let mut book = refunding.book;
    book.lines.retain(|line| within.is_none_or(|tickets| tickets.contains(&line.ticket)));
    let (order, currency, left_minor) = (refunding.id, refunding.order.currency, book.left_total());
    if amount.compared_with(left_minor, currency).is_gt() {
        return Err(Refusal::RefundTooLarge { left_minor, currency }.into());
    }
    let takes_any = entry.state.deployment()?.provider == Provider::Sandbox || refunding.order.issued.is_some();
    let is_payable = |minor: &u64| *minor > 0 && (takes_any || minor.is_multiple_of(book.step));
    let amount_minor = amount.to_minor(currency).ok().filter(is_payable);
    let amount_minor = amount_minor.ok_or(Refusal::Invalid { field: Field::Amount })?;
    if amount_minor == left_minor {
        // Failed refunds are not part of the amount, so they are not retried.
        let all: Vec<_> = book.lines.iter().map(|line| (line.ticket, u64::MAX)).collect();
        let refund = entry.owe_refund(order, &all, RefundReason::Operator)?;
        return refund.map_or_else(unchanged, |refund| Ok(Reply::Refund { refund, order }));
    }
    if refunding.order.refunds.count >= REFUNDS_PER_ORDER_MAX {
        return Err(Refusal::TooMany { what: Bound::Refunds, max: REFUNDS_PER_ORDER_MAX }.into());
    }
    let refund = entry.owe_refund(order, &book.divide(amount_minor), RefundReason::Amount)?;
    refund.map_or_else(unchanged, |refund| Ok(Reply::Refund { refund, order }))
}
