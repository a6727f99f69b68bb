//! `Expecting`: rejects an action on money or tickets if these are not what its caller saw. Since version 12 of the cluster.
//!
//! The action keeps its own rules, actors and audit. It names its [`Stake`] after it has checked the caller's rights,
//! and before it writes. A stake is what a page shows before the action, and not the action's effect:
//!
//! | action | tickets | amount |
//! |---|---|---|
//! | a refund, the decision of a request, an unpaid order | those that it concerns, unless they are refunded | what is left of their prices |
//! | a repayment, a withdrawal | | what is owed |
//! | money for an ended bank transfer | | all that was recorded, returned or not |
//! | a payout, an approval of refunds | | what is due, or what waits |
//! | a show's cancellation | the number of sold ones | |
//!
//! Story: "an action names what its caller saw".

use std::collections::BTreeSet;

use crate::command::{Command, RefundPart};
use crate::entities::Order;
use crate::entry::{Entry, Stop};
use crate::id::{OrderId, TicketId};
use crate::money::{Currency, Decimal};
use crate::outcome::Refusal;
use crate::storage::store::Write;
use crate::version::Feature;

/// The tickets and the money that an action concerns. A part that is `None` differs from every expectation.
#[derive(Default)]
pub(crate) struct Stake {
    /// In minor units.
    pub amount: Option<(u64, Currency)>,
    pub tickets: Option<BTreeSet<TicketId>>,
    pub ticket_count: Option<u32>,
}

impl<S: Write> Entry<'_, S> {
    /// Notes what an `Expecting` expects, and returns its action. Returns `None` for any other command.
    pub fn begin_expecting(&mut self, command: &Command) -> Option<Command> {
        let Command::Expecting { action, expected } = command else { return None };
        self.has(Feature::Expectations).then(|| {
            self.expected = Some(expected.clone());
            action.command()
        })
    }

    pub fn check_expected(&self, Stake { amount, tickets, ticket_count }: Stake) -> Result<(), Refusal> {
        let Some(expected) = &self.expected else { return Ok(()) };
        let is_amount = |seen: Decimal| amount.is_some_and(|(minor, of)| seen.compared_with(minor, of).is_eq());
        let holds = expected.amount.is_none_or(is_amount)
            && expected.tickets.as_ref().is_none_or(|seen| tickets == Some(BTreeSet::from_iter(seen.iter().copied())))
            && expected.ticket_count.is_none_or(|seen| Some(seen) == ticket_count);
        holds.ok_or(Refusal::NotAsExpected { amount, ticket_count })
    }

    /// Checks the stake of an action that concerns only money.
    pub fn check_expected_amount(&self, amount_minor: u64, currency: Currency) -> Result<(), Refusal> {
        self.check_expected(Stake { amount: Some((amount_minor, currency)), ..Stake::default() })
    }

    /// Checks the stake of an action on some of an order's tickets.
    pub fn check_expected_lines(
        &self,
        (id, order): (OrderId, &Order),
        concerns: impl Fn(TicketId) -> bool,
    ) -> Result<(), Stop> {
        if self.expected.is_none() {
            return Ok(());
        }
        let (mut tickets, mut amount_minor) = (BTreeSet::new(), 0);
        let lines = order.lines.iter().map(|line| line.ticket).zip(self.state.refundable_lines(id, order)?);
        for (ticket, left_minor) in lines.filter(|(ticket, _)| concerns(*ticket)) {
            amount_minor += left_minor;
            if !order.refunds.returned.contains(&ticket) && !order.refunds.refunding.contains(&ticket) {
                tickets.insert(ticket);
            }
        }
        let (amount, ticket_count) = (Some((amount_minor, order.currency)), Some(tickets.len() as u32));
        Ok(self.check_expected(Stake { amount, tickets: Some(tickets), ticket_count })?)
    }
}

impl RefundPart {
    /// Returns whether the refund may take some of a ticket's price.
    pub(crate) fn concerns(&self, ticket: TicketId) -> bool {
        match self {
            RefundPart::Tickets(tickets) => tickets.contains(&ticket),
            RefundPart::All | RefundPart::Amount(_) => true,
        }
    }
}
