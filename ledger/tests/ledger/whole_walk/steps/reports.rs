//! The payments service reports money that has moved without the ledger, or that a restore has lost.

use holdfast_ledger::command::Command::{self, *};
use holdfast_ledger::command::{
    Actor, ListedDispute, LostChargeReport, RefundResult, Rejection, ReportedRefund, ReportedState,
};
use holdfast_ledger::entities::{
    Dispute, LostCharge, LostChargeStatus, Operation, Payment, RefundReason, RefundStatus, Step,
};
use holdfast_ledger::id::{Id, PaymentId, RefundId, ShowId};
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::provider::{self, Charge, PAYMENTS};
use super::super::world::World;
use super::accounts::begin_guest;
use super::{none, only_if, part_of};

pub const DASHBOARD_AND_DISPUTES: Topic = Topic {
    name: "dashboard and disputes",
    steps: &[
        step("RecordMovements", 2, |w| at_provider(w, |it| it.refund(w, part_of(w, it.left_minor()), None).ok())),
        step("RecordMovements", 2, |w| {
            at_provider(w, |charge| {
                let live = charge.refunds.iter_mut().filter(|it| !matches!(it.state, ReportedState::Failed(_)));
                w.among(live).map(|refund| provider::fail(w, refund))
            })
        }),
        step("RecordMovements", 4, |w| at_provider(w, |charge| dispute(w, charge))),
        step("RecordMovements", 2, report_news),
        step("SettleOverpayment", 2, |w| {
            let (_, row) = w.payment(|it| it.journal().is_some_and(|journal| journal.overpaid_open_minor() > 0))?;
            Some((w.operator(), SettleOverpayment { order: row.order, tagged: none() }))
        }),
    ],
};

/// The reports of services before version 8, with any content.
pub const OLDER_REPORTS: Topic = Topic {
    name: "older reports",
    steps: &[
        opening("RaiseLineage", 0, |w| only_if(w.state.meta().lineage == 0).and_then(|()| restore(w))),
        step("RecordDispute", 2, |w| {
            let status = w.any([Dispute::Opened, Dispute::Lost, Dispute::Won]);
            invented(w, |payment, _| Some(RecordDispute { payment, status }))
        }),
        step("RecordExternalRefund RecordOutsideRefunds RecordProviderRefunds", 3, |w| {
            invented(w, |id, row| outside(w, id, row))
        }),
        step("RecordRefunded RecordRefundFailed RecordRefundPending", 4, |w| {
            only_if(w.payment(|it| it.next.is_some() && it.is_captured()).is_some() || w.one_in(4))?;
            invented(w, |payment, _| {
                let failed = RecordRefundFailed { payment, failure: "lost_card".into() };
                Some(w.any([RecordRefunded { payment }, RecordRefundPending { payment }, failed]))
            })
        }),
        step("RequestRefund", 2, |w| {
            Some((
                w.operator(),
                RequestRefund { order: w.payment(|it| it.is_captured() && it.refunded_minor == 0)?.1.order },
            ))
        }),
        step("RecordRefundResult", 2, |w| {
            invented(w, |payment, row| {
                let (refund, claim) = w.among(w.refunds_of(row.order))?;
                let failed = RefundResult::Failed("lost_card".into());
                let result = w.any([RefundResult::Done, RefundResult::Pending, RefundResult::KeyUsed, failed]);
                Some(RecordRefundResult { payment, refund, attempt: claim.attempt + w.any([0, 1]), result })
            })
        }),
        step("RecordLostRefund", 2, |w| {
            invented(w, |payment, row| {
                let lines = w.order_of(row.order).lines;
                let amounts = lines.iter().map(|line| w.maybe(part_of(w, line.price_minor))).collect();
                let refund = RefundId(Id::mint(0, 1_000_000, w.below(1_000) as u32));
                let reason = w.any([
                    RefundReason::Operator,
                    RefundReason::Amount,
                    RefundReason::Resale,
                    RefundReason::Cancellation,
                ]);
                Some(RecordLostRefund { payment, refund, reason, amounts })
            })
        }),
        step("RecordReconciled", 1, reconcile),
        step("ResumeSale", 2, resume_sale),
    ],
};

pub const RESTORES: Topic = Topic {
    name: "restores",
    steps: &[
        opening("NoteOperation", 1, |_| back_up()),
        step("RaiseLineage", 1, restore),
        // A bank transfer outlasts a restore only if the backup has it.
        step("NoteOperation", 6, |w| w.order(|it| it.awaits_bank_transfer()).and_then(|_| back_up())),
        step("RaiseLineage", 3, |w| {
            let (order, _) = w.order(|it| it.bank_transfer().is_some())?;
            only_if(order.0.lineage() == w.state.meta().lineage)?;
            restore(w)
        }),
        step("RecordMovements", 4, report_news),
        step("RecordLostCharge ReportLostCharge RecordLostMovements", 5, find_lost_charge),
        step("RecordChargeInTransit", 2, |w| {
            only_if(w.has(Feature::ChargesInTransit) && w.state.meta().lineage > 0)?;
            let (order, row) = w.order(|it| {
                it.total_minor() > 0 && it.issued.is_none() && !it.is_hold() && w.email_of(it.user).is_some()
            })?;
            // A careless caller takes any order, but no provider has a charge of nothing.
            only_if(row.total_minor() > 0)?;
            let intent_id = format!("pi_transit_{order}");
            only_if(!w.provider.borrow().charges.contains_key(&intent_id))?;
            let found = Some((order, row.total_minor(), row.currency));
            Some((PAYMENTS, RecordChargeInTransit { intent_id, found, tagged: none() }))
        }),
        step("RecordChargeInTransit RecordLostCharge", 2, end_transit),
        step("RecordLostMovements ReportLostCharge SettleLostCharge", 4, serve_lost_charge),
        step("SettleLostCharge", 2, |w| {
            let (key, _) = w.pick(Table::LostCharges, |it: &LostCharge| it.status == LostChargeStatus::Open)?;
            let status = w.any([LostChargeStatus::Refunding, LostChargeStatus::Refunded, LostChargeStatus::Kept]);
            Some((w.operator(), SettleLostCharge { intent_id: key.text(), status }))
        }),
        step("BeginGuest", 2, begin_guest),
        step("RecordLostAddress", 4, |w| {
            let (order, _) = w.order(|it| !it.is_sold() && w.email_of(it.user).is_none())?;
            Some((PAYMENTS, RecordLostAddress { order, email: w.email(), tagged: none() }))
        }),
        step("RecordReconciled", 1, reconcile),
        step("ResumeSale", 2, resume_sale),
    ],
};

fn back_up() -> Sent {
    let backup = NoteOperation { operation: Operation::TakeBackup, step: Step::Done, node: None, certificate: None };
    Some((Actor::System, backup))
}

/// Changes a charge at the provider. Its report may come later.
fn at_provider(w: &World, change: impl FnOnce(&mut Charge) -> Option<()>) -> Sent {
    only_if(w.has(Feature::Journal))?;
    let eventful = w.payment(|it| it.journal().is_some()).filter(|_| w.one_in(2));
    let (payment, row) = eventful.or_else(|| w.payment(Payment::is_captured))?;
    let report = provider::with_charge(w, payment, &row, |charge| {
        only_if(!charge.is_invented)?;
        change(charge)?;
        charge.has_news = true;
        (!w.one_in(4)).then(|| charge.report(None))
    });
    Some((PAYMENTS, provider::movements(payment, &row, report??)))
}

/// Opens a dispute or decides it. A bank may give the money of a lost one back.
fn dispute(w: &World, charge: &mut Charge) -> Option<()> {
    match &mut charge.dispute {
        Some(dispute) if dispute.status == Dispute::Won => return None,
        Some(dispute) => dispute.status = w.any([Dispute::Lost, Dispute::Lost, Dispute::Won]),
        None => {
            let amount_minor = w.any([charge.amount_minor, part_of(w, charge.amount_minor)]);
            charge.dispute = Some(ListedDispute { id: "du_0".into(), amount_minor, status: Dispute::Opened });
        }
    }
    Some(())
}

fn report_news(w: &World) -> Sent {
    let has_news = |id, row: &Payment| provider::with_charge(w, id, row, |it| it.has_news && !it.is_invented);
    let is_due = |id, row: &Payment| w.has(Feature::Journal) && row.is_captured() && has_news(id, row) == Some(true);
    let (key, row) = w.find(Table::Payments, |key, row| is_due(PaymentId(key.last()), row))?;
    let payment = PaymentId(key.last());
    Some((PAYMENTS, provider::movements(payment, &row, provider::with_charge(w, payment, &row, |it| it.report(None))?)))
}

/// Sends a report that the provider's model knows nothing about.
fn invented(w: &World, report: impl FnOnce(PaymentId, &Payment) -> Option<Command>) -> Sent {
    let has_no_journal = |it: &Payment| it.is_captured() && it.journal().is_none();
    let refunding = w.payment(|it| has_no_journal(it) && it.next.is_some()).filter(|_| !w.one_in(4));
    let (payment, row) = refunding.or_else(|| w.payment(has_no_journal))?;
    let command = report(payment, &row)?;
    provider::with_charge(w, payment, &row, |charge| charge.is_invented = true);
    Some((PAYMENTS, command))
}

fn outside(w: &World, payment: PaymentId, row: &Payment) -> Option<Command> {
    let (version, minor) = (row.version, part_of(w, row.amount_minor));
    let state = w.any([ReportedState::Pending, ReportedState::Done, ReportedState::Failed("lost_card".into())]);
    let refunds = vec![ReportedRefund { id: format!("re_older_{}", w.below(3)), amount_minor: minor, state }];
    let commands = [
        RecordExternalRefund { payment, amount_refunded_minor: minor },
        RecordOutsideRefunds { payment, version, outside_minor: minor, failure: w.maybe("lost_card".into()) },
        RecordProviderRefunds { payment, version, refunds, disputed_minor: w.one_in(4).then_some(minor / 2) },
    ];
    w.one_of(PAYMENTS, commands).map(|(_, command)| command)
}

/// Raises the lineage, for which the walk first goes back to its last backup.
fn restore(w: &World) -> Sent {
    Some((Actor::System, RaiseLineage { lineage: w.state.meta().lineage + 1 }))
}

pub fn reconcile(w: &World) -> Sent {
    w.state.deployment().unwrap().unreconciled_from?;
    Some((PAYMENTS, RecordReconciled { lineage: w.state.meta().lineage }))
}

fn resume_sale(w: &World) -> Sent {
    Some((w.operator(), ResumeSale { show: ShowId(w.key(Table::ShowsSuspended)?.last()) }))
}

/// Reports a lost charge in the newest form that the cluster has, or sometimes in that of version 7.
fn report_lost(w: &World, intent_id: String, charge: &mut Charge, rejected: Option<Rejection>) -> Sent {
    let found = Some((charge.order, charge.amount_minor, w.currency));
    if w.has(Feature::Journal) && !w.one_in(3) {
        return Some((PAYMENTS, RecordLostMovements { intent_id, found, report: charge.report(rejected) }));
    }
    let refunds = charge.refunds.iter().map(provider::reported).collect();
    let dispute = charge.dispute.as_ref().map(|it| it.status);
    let rejected = rejected.and_then(|it| Some((it.claim, it.failure?)));
    let report = Box::new(LostChargeReport { found, refunds, dispute, disputed_minor: 0, rejected });
    Some((PAYMENTS, ReportLostCharge { intent_id, report }))
}

/// Lets the bank decide about a lost charge that it was processing.
fn end_transit(w: &World) -> Sent {
    let (key, LostCharge { order, amount_minor, currency, .. }) =
        w.pick(Table::LostCharges, LostCharge::is_in_transit)?;
    if w.one_in(3) {
        return Some((PAYMENTS, RecordChargeInTransit { intent_id: key.text(), found: None, tagged: none() }));
    }
    w.provider.borrow_mut().charges.entry(key.text()).or_insert(Charge { order, amount_minor, ..Charge::default() });
    Some((PAYMENTS, RecordLostCharge { intent_id: key.text(), order, amount_minor, currency }))
}

fn find_lost_charge(w: &World) -> Sent {
    let payments = w.rows::<Payment>(Table::Payments).into_iter();
    let mut known: Vec<_> = payments.map(|(key, row)| provider::intent_of(PaymentId(key.last()), &row)).collect();
    known.extend(w.rows::<LostCharge>(Table::LostCharges).iter().map(|(key, _)| key.text()));
    let mut provider = w.provider.borrow_mut();
    let (intent_id, charge) = provider.charges.iter_mut().find(|(id, _)| !known.contains(id))?;
    let Charge { order, amount_minor, .. } = *charge;
    match charge.left_minor() {
        0 => report_lost(w, intent_id.clone(), charge, None),
        _ => Some((
            PAYMENTS,
            RecordLostCharge { intent_id: intent_id.clone(), order, amount_minor, currency: w.currency },
        )),
    }
}

pub fn serve_lost_charge(w: &World) -> Sent {
    let (key, lost) = w.pick(Table::LostCharges, |it: &LostCharge| it.status == LostChargeStatus::Refunding)?;
    if !w.has(Feature::RefundRecords) {
        return Some((PAYMENTS, SettleLostCharge { intent_id: key.text(), status: LostChargeStatus::Refunded }));
    }
    let mut provider = w.provider.borrow_mut();
    let charge = provider.charges.get_mut(&key.text())?;
    let mut rejected = None;
    match lost.refunds.iter().find(|(_, it)| it.status == RefundStatus::Requested) {
        Some((claim, it)) => {
            let made = if w.one_in(4) {
                Err(w.any(["lost_card", "balance_insufficient"]))
            } else {
                charge.refund(w, it.amount_minor(), None)
            };
            rejected =
                made.err().map(|code| Rejection { claim: *claim, attempt: it.attempt, failure: Some(code.into()) });
        }
        None => charge.end_pending(w, w.one_in(4)),
    }
    report_lost(w, key.text(), charge, rejected)
}
