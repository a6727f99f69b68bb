//! Asks the ledger during a run which codes are valid, after each entry that may have changed that.
//!
//! It only records the ledger's own opinion. The check `codes` compares that with a model.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_ledger::storage::store::StoreError;
use holdfast_ledger::{State, query, validity};
use holdfast_raft::state::StateStore;

use crate::checks::evidence::{Probe, Row, Stage, Subject};
use crate::clients::trade::Code;

/// All codes that may ever have been signed, and the probes so far.
#[derive(Default)]
pub(super) struct Prober {
    /// By ticket: the orders that have bought it, and the number of its transfers, which no issue counts beyond.
    tickets: BTreeMap<String, (BTreeSet<String>, u32)>,
    pub probes: Vec<Probe>,
}

impl Prober {
    /// Probes the tickets that new events concern. `state` is the one right after them.
    pub fn follow(&mut self, state: &State<StateStore>, rows: &[Row]) -> Result<(), StoreError> {
        let mut touched = BTreeSet::new();
        for row in rows {
            match &row.subject {
                Subject::Order { tickets, stage, .. } => {
                    for ticket in tickets.iter().filter(|_| *stage == Stage::Sold) {
                        self.tickets.entry(ticket.clone()).or_default().0.insert(row.entity.clone());
                    }
                    touched.extend(tickets.iter().cloned());
                }
                Subject::Transfer { tickets, .. } => {
                    tickets.iter().for_each(|ticket| self.tickets.entry(ticket.clone()).or_default().1 += 1);
                    touched.extend(tickets.iter().cloned());
                }
                Subject::Resale(resale) => touched.extend([resale.ticket.clone(), resale.listing.clone()]),
                Subject::Refund(refund) => touched.extend(refund.lines.iter().map(|(ticket, _)| ticket.clone())),
                Subject::Cancellation => touched.extend(self.tickets.keys().cloned()),
                _ => {}
            }
        }
        for ticket in touched {
            let Some((orders, transfers)) = self.tickets.get(&ticket) else { continue };
            let mut valid = Vec::new();
            let lineages = 0..=u32::from(state.meta().lineage);
            let issues = lineages.flat_map(|lineage| (0..=*transfers).map(move |count| lineage << 16 | count));
            for (order, issue) in orders.iter().flat_map(|order| issues.clone().map(move |issue| (order, issue))) {
                let ids = ticket.parse().ok().zip(order.parse().ok());
                let (ticket_id, order_id) = ids.expect("events contain valid ids");
                if query::validity(state, validity::Code { ticket: ticket_id, order: order_id, issue })?.is_ok() {
                    valid.push(Code { ticket: ticket.clone(), order: order.clone(), issue });
                }
            }
            self.probes.push(Probe { index: state.meta().index, ticket, valid });
        }
        Ok(())
    }
}
