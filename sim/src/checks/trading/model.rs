//! A model of sold tickets, rebuilt from the events: who holds each, which code is valid, and what was refunded.
//!
//! It counts issues by itself, and has no flags in common with the ledger's rows.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use crate::checks::evidence::{Cause, Evidence, Refund, Resale, ResaleStage, Row, Stage, Subject};
use crate::clients::trade::Code;

/// A sale after one event.
#[derive(Debug, Clone, Copy, Default)]
pub struct Status<'a> {
    pub holder: &'a str,
    pub issue: u32,
    is_listed: bool,
    pub is_resold: bool,
    /// Whether a refund without an id, or the show's cancellation, has voided it.
    is_void: bool,
    /// Whether a refund in progress will take it back.
    is_refunding: bool,
    /// Whether it went back because a restored ledger has found the refund of its resale.
    pub is_retired: bool,
    /// Whether the order no longer has the ticket.
    is_returned: bool,
}

impl Status<'_> {
    pub fn is_valid(&self) -> bool {
        !(self.is_listed || self.is_resold || self.is_void || self.is_refunding || self.is_returned)
    }
}

/// One ticket in one paid order.
pub struct Sale<'a> {
    pub ticket: &'a str,
    pub order: &'a str,
    pub price_minor: u64,
    /// The position in [`Model::sales`] of the first sale in a chain of resales. They all share one admission.
    pub first: usize,
    /// Every change with its event, from the sale on.
    pub changes: Vec<(&'a Row, Status<'a>)>,
}

impl<'a> Sale<'a> {
    pub fn last(&self) -> Status<'a> {
        self.changes.last().map(|(_, status)| *status).unwrap_or_default()
    }

    /// Returns its status after the entry `index`, if it was sold by then.
    pub fn after(&self, index: u64) -> Option<Status<'a>> {
        self.changes.iter().rfind(|(row, _)| row.index <= index).map(|(_, status)| *status)
    }

    /// Returns every status before, during and after these entries. `None` stands for the time before the sale.
    fn during(&self, indexes: &RangeInclusive<u64>) -> Vec<Option<Status<'a>>> {
        let within = self.changes.iter().filter(|(row, _)| indexes.contains(&row.index));
        let before = self.after(indexes.start().saturating_sub(1));
        std::iter::once(before).chain(within.map(|(_, status)| Some(*status))).collect()
    }

    /// Returns the event with which the order lost the ticket.
    pub fn returned_by(&self) -> Option<&'a Row> {
        self.changes.iter().find(|(_, status)| status.is_returned).map(|(row, _)| *row)
    }
}

/// All sales of a run, and what followed them.
#[derive(Default)]
pub struct Model<'a> {
    pub sales: Vec<Sale<'a>>,
    /// The positions of each ticket's sales.
    by_ticket: BTreeMap<&'a str, Vec<usize>>,
    /// The refunds by id, each with its first event and its last state.
    pub refunds: BTreeMap<&'a str, (&'a Row, &'a Refund)>,
    /// The resales by listing, each with its last event.
    pub resales: BTreeMap<&'a str, (&'a Row, &'a Resale)>,
    /// The cancelled shows, each with its event.
    pub cancelled: BTreeMap<&'a str, &'a Row>,
    /// The orders whose refunds have ids. Each has the index of the first of them. Until then it is refunded
    /// whole, as before version 6.
    pub itemised: BTreeMap<&'a str, u64>,
}

impl<'a> Model<'a> {
    pub fn of(evidence: &'a Evidence) -> Model<'a> {
        let rows = &evidence.events.rows;
        let refunded = |row: &'a Row| {
            if let Subject::Refund(refund) = &row.subject { Some((&*refund.order, row.index)) } else { None }
        };
        let mut model = Model { itemised: rows.iter().rev().filter_map(refunded).collect(), ..Model::default() };
        rows.iter().for_each(|row| model.apply(evidence, row));
        model
    }

    fn apply(&mut self, evidence: &'a Evidence, row: &'a Row) {
        match &row.subject {
            Subject::Order { tickets, prices_minor, stage: Stage::Sold, .. } => {
                tickets.iter().zip(prices_minor).for_each(|(ticket, price)| self.sell(evidence, row, ticket, *price));
            }
            Subject::Order { tickets, stage: Stage::Released | Stage::Refunded, .. } => {
                for ticket in tickets {
                    self.change(row, self.position(ticket, &row.entity), |status| status.is_returned = true);
                }
            }
            Subject::Payment { order, is_refunding: true } if !self.is_itemised(order, row) => {
                self.void(row, |sale| sale.order == order);
            }
            Subject::Refund(refund) => self.refund(evidence, row, refund),
            Subject::Transfer { tickets, issues, recipient } => {
                for (ticket, issue) in tickets.iter().zip(issues) {
                    // After a restore, the upper half of an issue is the lineage.
                    let next = |last: u32| (last + 1).max(issue & 0xffff_0000 | (last + 1) & 0xffff);
                    let newest = self.by_ticket.get(ticket.as_str()).and_then(|sales| sales.last().copied());
                    self.change(row, newest, |status| (status.holder, status.issue) = (recipient, next(status.issue)));
                }
            }
            Subject::Resale(resale) => {
                self.resales.insert(&resale.listing, (row, resale));
                self.change(row, self.position(&resale.ticket, &resale.order), |status| {
                    status.is_listed = resale.stage == ResaleStage::Listed;
                    status.is_resold |= resale.stage == ResaleStage::Sold;
                });
            }
            Subject::Cancellation => {
                self.cancelled.entry(&row.entity).or_insert(row);
                self.void(row, |sale| evidence.shows.show_of(sale.ticket) == Some(&row.entity));
            }
            _ => {}
        }
    }

    fn sell(&mut self, evidence: &Evidence, row: &'a Row, ticket: &'a str, price_minor: u64) {
        if self.position(ticket, &row.entity).is_some() {
            return;
        }
        // After a refund, the row of a listing may be sold again like any other.
        let resale = self.resales.get(ticket).filter(|(_, resale)| resale.stage == ResaleStage::Listed);
        let resold = resale.and_then(|(_, resale)| self.sale(&resale.ticket, &resale.order));
        let first = resold.map_or(self.sales.len(), |sale| sale.first);
        let is_void = self.cancellation_of(evidence, ticket).is_some();
        let changes = vec![(row, Status { holder: &row.user, is_void, ..Status::default() })];
        self.by_ticket.entry(ticket).or_default().push(self.sales.len());
        self.sales.push(Sale { ticket, order: &row.entity, price_minor, first, changes });
    }

    /// Returns whether an order's refunds have ids at the time of an event.
    pub fn is_itemised(&self, order: &str, row: &Row) -> bool {
        self.itemised.get(order).is_some_and(|index| *index <= row.index)
    }

    fn refund(&mut self, evidence: &Evidence, row: &'a Row, refund: &'a Refund) {
        self.refunds.entry(&row.entity).or_insert((row, refund)).1 = refund;
        let takes_tickets = |refund: &Refund| matches!(refund.cause, Cause::Tickets | Cause::Cancellation);
        let is_recovered = refund.channel.is_some() && row.version == 0 && evidence.is_lost(&row.entity);
        // Money that names no ticket may complete the price of any of the order's.
        let tickets: Vec<&str> =
            self.sales.iter().filter(|sale| sale.order == refund.order).map(|sale| sale.ticket).collect();
        // The ledger takes one report of the provider as a whole, in which a refund may arrive and another one fail.
        let fails_with_it = |it: &Row| match &it.subject {
            Subject::Refund(other) => other.order == refund.order && other.has_failed,
            _ => false,
        };
        let later = &evidence.events.rows[evidence.events.rows.partition_point(|it| it.seq <= row.seq)..];
        let is_settled = !later.iter().take_while(|it| it.index == row.index).any(fails_with_it);
        for ticket in tickets {
            let Some(sale) = self.sale(ticket, &refund.order) else { continue };
            let done = || self.refunds_of(sale).filter(|(refund, _)| refund.is_done);
            // A reseller keeps the retired ticket while a cancellation would still owe them something.
            let is_paid_out = is_settled
                && done().any(|(refund, _)| refund.cause == Cause::Resale)
                && done().map(|(_, amount_minor)| amount_minor).sum::<u64>() == sale.price_minor;
            let is_taken = takes_tickets(refund) && refund.is_done && refund.amount_of(ticket).is_some();
            let is_retired = is_recovered && refund.cause == Cause::Resale && refund.amount_of(ticket).is_some();
            let is_refunding = self.refunds_of(sale).any(|(it, _)| takes_tickets(it) && !it.is_done && !it.has_failed);
            self.change(row, self.position(ticket, &refund.order), |status| {
                status.is_refunding = is_refunding;
                status.is_retired |= is_retired && !status.is_resold && !status.is_listed;
                status.is_returned |= is_paid_out || status.is_retired || is_taken;
            });
        }
    }

    fn void(&mut self, row: &'a Row, is_affected: impl Fn(&Sale) -> bool) {
        for sale in self.sales.iter_mut().filter(|sale| is_affected(sale)) {
            let status = Status { is_void: true, ..sale.last() };
            sale.changes.push((row, status));
        }
    }

    fn change(&mut self, row: &'a Row, position: Option<usize>, change: impl FnOnce(&mut Status<'a>)) {
        let Some(sale) = position.map(|position| &mut self.sales[position]) else { return };
        let mut status = sale.last();
        change(&mut status);
        sale.changes.push((row, status));
    }

    fn position(&self, ticket: &str, order: &str) -> Option<usize> {
        self.by_ticket.get(ticket)?.iter().copied().find(|position| self.sales[*position].order == order)
    }

    pub fn sale(&self, ticket: &str, order: &str) -> Option<&Sale<'a>> {
        self.position(ticket, order).map(|position| &self.sales[position])
    }

    /// Returns all sales of a ticket, the oldest first.
    pub fn sales_of(&self, ticket: &str) -> impl Iterator<Item = &Sale<'a>> {
        self.by_ticket.get(ticket).into_iter().flatten().map(|position| &self.sales[*position])
    }

    /// Returns whether a refund has taken the ticket from the order.
    pub fn is_returned(&self, ticket: &str, order: &str) -> bool {
        self.sale(ticket, order).is_some_and(|sale| sale.last().is_returned)
    }

    /// Returns the refunds of a sale, each with its amount for this ticket.
    pub fn refunds_of(&self, sale: &Sale<'a>) -> impl Iterator<Item = (&'a Refund, u64)> {
        let own = self.refunds.values().filter(|(_, refund)| refund.order == sale.order);
        own.filter_map(|(_, refund)| Some((*refund, refund.amount_of(sale.ticket)?)))
    }

    /// Returns the refunds with this cause as they were first owed. Those that were found at the provider after a
    /// restore are left out, because the restore has undone their cause.
    pub fn refunds_for(&self, evidence: &Evidence, cause: Cause) -> impl Iterator<Item = (&'a Row, &'a Refund)> {
        let first = |(row, _): &(&'a Row, &'a Refund)| match &row.subject {
            Subject::Refund(refund) => Some((*row, refund)),
            _ => None,
        };
        self.refunds
            .values()
            .filter_map(first)
            .filter(move |(row, refund)| refund.cause == cause && !evidence.is_lost(&row.entity))
    }

    /// Returns the part of a sale's price that was refunded, or is owed.
    pub fn refunded_minor(&self, sale: &Sale<'a>) -> u64 {
        self.refunds_of(sale).map(|(_, amount_minor)| amount_minor).sum()
    }

    /// Returns the holder of a code at each moment of these entries, or `None` where the code is not valid.
    pub fn holders(&self, code: &Code, indexes: &RangeInclusive<u64>) -> Vec<Option<&'a str>> {
        let Some(sale) = self.sale(&code.ticket, &code.order) else { return vec![None] };
        let is_valid = |status: &Status| status.is_valid() && status.issue == code.issue;
        sale.during(indexes).into_iter().map(|status| Some(status.filter(is_valid)?.holder)).collect()
    }

    /// Returns the event that has cancelled the ticket's show.
    pub fn cancellation_of(&self, evidence: &Evidence, ticket: &str) -> Option<&'a Row> {
        self.cancelled.get(evidence.shows.show_of(ticket)?).copied()
    }

    /// Returns whether the ticket went off sale whatever its locks promised: its show is cancelled, or it is the listing
    /// of a resale that has ended.
    pub fn is_withdrawn(&self, evidence: &Evidence, ticket: &str) -> bool {
        let has_ended = self.resales.get(ticket).is_some_and(|(_, resale)| resale.stage == ResaleStage::Ended);
        has_ended || self.cancellation_of(evidence, ticket).is_some()
    }

    /// Returns the unpaid orders with such a ticket. They end as a whole, which frees their other tickets early.
    pub fn withdrawn_orders(&self, evidence: &'a Evidence) -> BTreeSet<&'a str> {
        let unpaid = evidence.orders.iter().filter(|(_, end)| !end.complete);
        let withdrawn = unpaid.filter(|(_, end)| end.tickets.iter().any(|ticket| self.is_withdrawn(evidence, ticket)));
        withdrawn.map(|(order, _)| order.as_str()).collect()
    }
}
