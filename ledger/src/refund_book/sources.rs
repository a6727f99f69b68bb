//! Moves parts of a price from one claim to another.

use super::{Mint, RefundBook, shares};
use crate::entities::RefundStatus::Failed;
use crate::entities::{OrderRefund, RefundLine, RefundReason};

/// A part of the price from which a new refund takes its amount.
#[derive(Clone, Copy)]
pub(crate) enum Source {
    Left,
    Refunds(fn(&OrderRefund) -> bool),
}

pub(crate) const FAILED: Source = Source::Refunds(|it| it.status == Failed);

impl RefundBook {
    pub(crate) fn add_from(&mut self, mint: Mint, amount_minor: u64, sources: &[Source]) -> &mut OrderRefund {
        let lines = self.take(amount_minor, sources);
        self.push(mint(), RefundReason::Provider, lines)
    }

    /// Takes up to `amount_minor` from the sources, in their order. Returns the lines of a refund of that money.
    pub(crate) fn take(&mut self, amount_minor: u64, sources: &[Source]) -> Vec<RefundLine> {
        let left: Vec<u64> = self.lines.iter().map(|line| self.left(line)).collect();
        let (step, mut taken) = (self.step, vec![0; left.len()]);
        let mut take_from = |weights: &[u64]| {
            let wanted_minor = (amount_minor - taken.iter().sum::<u64>()).min(weights.iter().sum());
            let shares = shares(wanted_minor, weights, step);
            taken.iter_mut().zip(&shares).for_each(|(sum, share)| *sum += share);
            shares
        };
        for source in sources {
            let Source::Refunds(has) = source else {
                take_from(&left);
                continue;
            };
            for (_, refund) in self.refunds.iter_mut().filter(|(_, refund)| has(refund)) {
                let weights: Vec<u64> = self.lines.iter().map(|it| refund.amount_of(it.ticket).unwrap_or(0)).collect();
                for (line, share) in self.lines.iter().zip(take_from(&weights)) {
                    refund
                        .lines
                        .iter_mut()
                        .filter(|it| it.ticket == line.ticket)
                        .for_each(|it| it.amount_minor -= share);
                }
            }
        }
        self.lines_of(&taken)
    }

    /// Returns the lines with money, or the first one if none has any.
    pub(crate) fn lines_of(&self, amounts: &[u64]) -> Vec<RefundLine> {
        let all = self.lines.iter().zip(amounts).map(|(line, amount_minor)| line.refunded(*amount_minor));
        let lines: Vec<_> = all.filter(|line| line.amount_minor > 0).collect();
        if lines.is_empty() { vec![self.lines[0].refunded(0)] } else { lines }
    }
}
