//! Faults of released versions, whose rules cannot change. The scan is right to report them, so a walk avoids them until
//! its cluster has the repair. Where time or the provider causes one, the checks allow for it below that version.

use std::collections::BTreeMap;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Dispute, Order, OrderRefund, OrderStatus, Payment, RefundReason, Ticket};
use holdfast_ledger::id::{OrderId, RefundId, TicketId, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::{Feature, Version};

use super::tally::ids_in;
use super::world::World;

pub fn is_frozen_fault(world: &World, command: &Command) -> bool {
    match command {
        Command::CancelShow { show, .. } if !world.has(Feature::RecoveredCancellations) => {
            let is_recovered = |it: &OrderRefund| it.reason == RefundReason::Cancellation && it.concerns(*show);
            world.count(Table::Refunds, is_recovered) > 0
        }
        Command::IssueTickets(_)
        | Command::IssueOrHold { .. }
        | Command::ImportOrders { .. }
        | Command::ExchangeTickets { .. }
            if !world.has(Feature::DeletedSeats) =>
        {
            let named: Vec<_> = ids_in(&format!("{command:?}")).collect();
            let mut tickets = world.rows::<Ticket>(Table::Tickets).into_iter();
            tickets.any(|(key, ticket)| named.contains(&key.last()) && is_deleted(world, &ticket))
        }
        Command::ConfirmHold { confirmation, .. } if !world.has(Feature::DeletedSeats) => {
            let order = world.order_of(confirmation.order);
            order.lines.iter().any(|line| is_deleted(world, &world.ticket_of(line.ticket)))
        }
        // It ends a free order without its request for a refund. From version 6 on, nodes send `RefundLines` instead.
        Command::RequestRefund { order } if !world.has(Feature::RefundRecords) => {
            world.order_of(*order).total_minor() == 0
        }
        _ => false,
    }
}

fn is_deleted(world: &World, ticket: &Ticket) -> bool {
    let show = ticket.show.and_then(|show| world.show_of(show));
    show.zip(ticket.allocation).is_some_and(|(show, allocation)| !show.has_category(allocation.category))
}

/// Returns whether the last entry, which began at `version`, may have expired this order without noting who placed it.
pub fn may_forget_buyer(world: &World, version: Version, before: &Order) -> bool {
    version < Feature::LateLimits.since() && before.status.holds_tickets() && before.deadline_ms <= world.now_ms()
}

/// Returns the user against whose limit the ledger counts an order.
pub fn counted_buyer(world: &World, order: &Order) -> UserId {
    let has_tickets = order.status.holds_tickets() || order.is_sold();
    let named = order.kept_lines().find_map(|line| world.ticket_of(line.ticket).allocation?.buyer);
    named.filter(|_| has_tickets).unwrap_or(order.late_buyer())
}

/// The parts of prices that recovered refunds have left without a claim below version 10, and reversed chargebacks
/// below version 11.
#[derive(Clone, Default)]
pub struct Remainders {
    /// The refunds of that time. A recovered one has what it left of each of its tickets.
    refunds: BTreeMap<(OrderId, RefundId), Vec<(TicketId, u64)>>,
    /// The orders that a lost dispute had ended after the last entry, each with what it had left of the price.
    charged_back: BTreeMap<OrderId, u64>,
    /// The same, for the disputes that no longer count as lost.
    reversed: BTreeMap<OrderId, u64>,
}

impl Remainders {
    /// Notes the remainders of the last entry, which began at `version`.
    pub fn learn(&mut self, world: &World, version: Version) {
        if version < Feature::RecoveredRemainders.since() {
            self.learn_refunds(world);
        }
        if version < Feature::DisputeRemainders.since() {
            self.learn_disputes(world);
        }
    }

    fn learn_disputes(&mut self, world: &World) {
        for (_, payment) in world.rows::<Payment>(Table::Payments).iter().filter(|(_, it)| it.dispute.is_some()) {
            let (id, order) = (payment.order, world.order_of(payment.order));
            if payment.dispute != Some(Dispute::Lost) {
                self.reversed.extend(self.charged_back.remove_entry(&id));
            } else if order.status == OrderStatus::Refunded {
                let account = query::charge_account(&world.state, payment, &order).unwrap();
                self.charged_back.extend(account.map(|it| (id, it.kept_minor)));
            }
        }
    }

    fn learn_refunds(&mut self, world: &World) {
        for (key, refund) in world.rows::<OrderRefund>(Table::Refunds) {
            let (order, id) = (OrderId(key.first()), RefundId(key.last()));
            self.refunds.entry((order, id)).or_insert_with(|| {
                let is_recovered = id.0.lineage() < world.state.meta().lineage && refund.reason.takes_tickets_back();
                let lines = world.order_of(order).lines.into_iter().filter(|_| is_recovered);
                lines.filter_map(|it| Some((it.ticket, it.price_minor - refund.amount_of(it.ticket)?))).collect()
            });
        }
    }

    /// Returns what a reversed chargeback has left of an order's price.
    pub fn of_dispute(&self, order: OrderId) -> Option<u64> {
        self.reversed.get(&order).copied()
    }

    /// Returns the most that recovered refunds can have left of a ticket's price.
    pub fn of(&self, order: OrderId, ticket: TicketId) -> u64 {
        let left = self.refunds.iter().filter(|((it, _), _)| *it == order).flat_map(|(_, left)| left);
        left.filter(|(it, _)| *it == ticket).map(|(_, minor)| *minor).max().unwrap_or(0)
    }
}
