//! What the ledger has decided about payouts and deliveries, collected while a run goes on.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::State;
use holdfast_ledger::entities::{Maturity, OrderStatus};
use holdfast_ledger::event::{Event, More, News};
use holdfast_ledger::id::{OrderId, PayoutId, TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::{Read, StoreError};
use holdfast_services::payments::payout_provider::NewTransfer;

/// An unsent ticket may wait this long after its deadline for the sweep, which is bounded.
const SWEEP_MS_MAX: u64 = 2_000;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PayoutEvidence {
    /// The provider's transfers, oldest first.
    pub transfers: Vec<NewTransfer>,
    /// For each request, also a lost one: its amount, plus the seller's transfers that the ledger knew at that time.
    pub limits_minor: BTreeMap<PayoutId, u64>,
    /// The recorded transfers, by the numbers of their events. A restore removes the later ones.
    pub recorded: BTreeMap<u64, (UserId, u64)>,
    /// The amount that the ledger has booked for each request.
    pub booked_minor: BTreeMap<PayoutId, u64>,
    /// The orders with tickets that their sellers send.
    pub deliveries: BTreeSet<OrderId>,
    /// The unsent tickets whose money was due at some time.
    pub due_unsent: BTreeSet<TicketId>,
    /// The unsent tickets whose money was kept after the deadline, each with the first and the last time of that.
    pub overdue: BTreeMap<TicketId, (u64, u64)>,
}

impl PayoutEvidence {
    /// Takes in the events after `seq`, and looks at the unsent tickets.
    pub fn follow(&mut self, state: &State<impl Read>, mut seq: u64) -> Result<(), StoreError> {
        while seq < state.meta().event_seq {
            let events = query::events(state, seq, PAGE_ROWS_MAX)?.events;
            seq = events.last().map_or(u64::MAX, |last| last.seq);
            events.iter().for_each(|event| self.note(event));
        }
        self.deliveries.clone().into_iter().try_for_each(|order| self.look_at(state, order))
    }

    fn note(&mut self, event: &Event) {
        let seller = UserId(event.entity);
        match event.more {
            More::News(News::PayoutRequested { payout, amount_minor, .. }) => {
                let known_minor: u64 =
                    self.recorded.values().filter(|(to, _)| *to == seller).map(|(_, minor)| minor).sum();
                self.limits_minor.insert(payout, known_minor + amount_minor);
            }
            More::News(News::PaidOut { payout, amount_minor, .. }) if self.limits_minor.contains_key(&payout) => {
                self.recorded.insert(event.seq, (seller, amount_minor));
                self.booked_minor.insert(payout, amount_minor);
            }
            More::News(News::DeliveryAwaited(order)) => {
                self.deliveries.insert(order);
            }
            _ => {}
        }
    }

    fn look_at(&mut self, state: &State<impl Read>, id: OrderId) -> Result<(), StoreError> {
        let Some(order) = query::order(state, id)?.filter(|it| it.status == OrderStatus::Complete) else {
            return Ok(());
        };
        let (now_ms, is_paused) = (state.meta().now_ms, state.payout_control()?.policy.paused);
        let sales = query::earnings(state, id)?.map(|earnings| earnings.sales).unwrap_or_default();
        for unsent in order.deliveries().iter().filter(|it| it.sent_ms().is_none() && !order.has_returned(it.ticket)) {
            if sales.iter().any(|sale| sale.seller == unsent.seller && sale.maturity == Maturity::Due) {
                self.due_unsent.insert(unsent.ticket);
            }
            let is_running = !is_paused && order.tagged.delivery_hold.is_none();
            if now_ms >= unsent.deadline_ms && is_running && order.refunds.count == 0 {
                self.overdue.entry(unsent.ticket).or_insert((now_ms, now_ms)).1 = now_ms;
            }
        }
        Ok(())
    }

    /// Checks that no seller receives more than was due when the payout was requested.
    pub(super) fn overpaid(&self) -> Vec<String> {
        let mut received = BTreeMap::<UserId, u64>::new();
        let check = |NewTransfer { payout, seller, amount_minor, .. }: &NewTransfer| {
            let (sum, limit) = (received.entry(*seller).or_default(), self.limits_minor.get(payout));
            *sum += amount_minor;
            let limit = limit.copied().unwrap_or_default();
            (*sum > limit).then(|| format!("seller {seller} has {sum} after payout {payout}, which allows {limit}"))
        };
        self.transfers.iter().filter_map(check).collect()
    }

    /// Checks that a ticket that was not sent in time is refunded, and never paid out.
    pub(super) fn unsent(&self) -> Vec<String> {
        let due =
            self.due_unsent.iter().map(|ticket| format!("the money of ticket {ticket} was due before it was sent"));
        let kept = self.overdue.iter().filter(|(_, (first_ms, last_ms))| *last_ms > first_ms + SWEEP_MS_MAX);
        due.chain(kept.map(|(ticket, _)| format!("ticket {ticket} was neither sent in time nor refunded"))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_transfer_and_one_without_a_request_are_found() {
        let (payout, seller, currency) = (PayoutId::default(), UserId::default(), "USD".parse().unwrap());
        let transfer = NewTransfer { payout, seller, currency, amount_minor: 9, account: String::new() };
        let mut evidence = PayoutEvidence { transfers: vec![transfer.clone()], ..Default::default() };
        assert_eq!(evidence.overpaid().len(), 1);
        evidence.limits_minor.insert(payout, 9);
        assert!(evidence.overpaid().is_empty());
        evidence.transfers.push(transfer);
        assert_eq!(evidence.overpaid().len(), 1);
    }

    #[test]
    fn an_unsent_ticket_that_is_due_or_kept_is_found() {
        let (due_unsent, overdue) = ([TicketId::default()].into(), [(TicketId::default(), (0, 3_000))].into());
        assert_eq!(PayoutEvidence { due_unsent, overdue, ..Default::default() }.unsent().len(), 2);
    }
}
