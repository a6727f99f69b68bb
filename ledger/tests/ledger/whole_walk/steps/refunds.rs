//! Buyers request refunds, and sellers and operators decide about them.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{Claims, Expected, MoneyAction, RefundPart};
use holdfast_ledger::entities::{Order, OrderStatus, RefundRequest, RefundStatus};
use holdfast_ledger::id::OrderId;
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;

use super::super::plan::{Topic, step};
use super::super::world::World;
use super::{none, part_of};

pub const REFUNDS: Topic = Topic {
    name: "refunds",
    steps: &[
        step("RefundLines RequestRefund", 4, |w| {
            let (order, row) = w.order(is_complete)?;
            let lines = || RefundLines { order, part: part(w, &row) };
            w.one_of(w.operator(), [lines(), lines(), lines(), RequestRefund { order }])
        }),
        step("AskTicketRefund AskRefund", 4, |w| {
            let (order, row) = w.order(|it| is_complete(it) && w.session(it.user).is_some())?;
            let tickets = w.maybe(vec![w.among(&row.lines)?.ticket]);
            let commands =
                [AskTicketRefund { order, tickets, reason: "Ill".into() }, AskRefund { order, reason: none() }];
            w.one_of(w.actor(row.user)?, commands)
        }),
        step("AnswerRefundRequest RefuseRefund", 3, |w| {
            let (key, request) = w.pick(Table::RefundRequests, |it: &RefundRequest| it.answer.is_none())?;
            let order = OrderId(key.last());
            let answer = AnswerRefundRequest { order, grant: !w.one_in(3), reason: "Rules".into() };
            match w.among(&request.tickets).filter(|_| !w.one_in(3)) {
                Some(ticket) => Some((w.staff(ticket.seller)?, answer)),
                None => w.one_of(w.operator(), [answer, RefuseRefund { order, reason: "Rules".into() }]),
            }
        }),
        // In a race, another command has changed the order since its caller read it.
        step("Expecting", 3, |w| {
            let (order, row) = w.order(is_complete)?;
            let left_minor: u64 = query::refundable_lines(&w.state, order, &row).unwrap().iter().sum();
            let expected = Expected { amount: Some(row.currency.display(left_minor)), ..none() };
            let grant = MoneyAction::AnswerRefundRequest { order, grant: true, reason: none() };
            let refund = MoneyAction::RefundLines { order, part: part(w, &row) };
            Some((w.operator(), w.any([grant, refund]).expecting(expected)))
        }),
        step("RetryRefund", 2, |w| {
            let (order, refund) = w.refund(|it| it.status == RefundStatus::Failed || it.tagged.hold.is_some())?;
            Some((w.operator(), RetryRefund { order, refund }))
        }),
        step("RecordManualRefund", 2, |w| {
            let (order, refund) = w.refund(|it| it.status == RefundStatus::Failed)?;
            Some((w.operator(), RecordManualRefund { order, refund }))
        }),
        step("WithdrawClaim", 2, |w| {
            let (order, refund) = w.refund(|it| matches!(it.status, RefundStatus::Owed | RefundStatus::Failed))?;
            let claims = Claims::One(refund);
            Some((w.operator(), WithdrawClaim { order, claims, reason: "Agreed".into(), tagged: none() }))
        }),
    ],
};

fn is_complete(order: &Order) -> bool {
    order.status == OrderStatus::Complete
}

pub fn part(w: &World, order: &Order) -> RefundPart {
    let ticket = || RefundPart::Tickets(Vec::from_iter(w.among(order.kept_lines()).map(|line| line.ticket)));
    let amount = order.currency.display(part_of(w, order.total_minor() / 2));
    w.any([RefundPart::All, ticket(), ticket(), RefundPart::Amount(amount)])
}
