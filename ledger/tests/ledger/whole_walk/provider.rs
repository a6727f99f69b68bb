//! The payment provider, and the payments service that reports what it has. A restore of the ledger leaves it as it is.
//!
//! Like the one in `journal/charge.rs`, it refunds neither a disputed charge nor more than a charge has.

use std::collections::BTreeMap;

use holdfast_ledger::command::{
    Actor, ChargeReport, Command, ListedDispute, ListedRefund, RefundResult, Rejection, ReportedRefund, ReportedState,
    ReportedTransfer, Service,
};
use holdfast_ledger::entities::{
    Dispute, LateMoney, Payment, PaymentStep, ProviderRequest, RefundHold, RefundReason, RefundStatus,
};
use holdfast_ledger::id::{OrderId, PaymentId};
use holdfast_ledger::outcome::{Refusal, Settled};
use holdfast_ledger::query;
use holdfast_ledger::version::{Feature, Version};

use super::steps::none;
use super::world::World;

pub const PAYMENTS: Actor = Actor::Service(Service::Payments);

/// Money that the provider has captured.
#[derive(Default)]
pub struct Charge {
    pub order: OrderId,
    pub amount_minor: u64,
    pub refunds: Vec<ListedRefund>,
    pub dispute: Option<ListedDispute>,
    /// Whether the ledger lacks some of its refunds or its dispute.
    pub has_news: bool,
    /// Whether the ledger was told things that this model does not have, so that their sums need not agree.
    pub is_invented: bool,
}

#[derive(Default)]
pub struct Provider {
    /// By the provider's id.
    pub charges: BTreeMap<String, Charge>,
    pub transfers: Vec<ReportedTransfer>,
}

impl Provider {
    pub fn note_restore(&mut self, version: Version) {
        for charge in self.charges.values_mut() {
            charge.has_news = true;
            charge.is_invented |= version < Feature::Journal.since();
        }
    }

    /// Decides every open dispute for the seller.
    pub fn end_disputes(&mut self) {
        for charge in self.charges.values_mut() {
            if let Some(dispute) = charge.dispute.as_mut().filter(|it| it.status == Dispute::Opened) {
                dispute.status = Dispute::Won;
                charge.has_news = true;
            }
        }
    }
}

impl Charge {
    pub fn left_minor(&self) -> u64 {
        let live = self.refunds.iter().filter(|it| !matches!(it.state, ReportedState::Failed(_)));
        self.amount_minor.saturating_sub(live.map(|it| it.amount_minor).sum())
    }

    /// Makes a refund, or returns the provider's code.
    pub fn refund(
        &mut self,
        world: &World,
        amount_minor: u64,
        request: Option<(ProviderRequest, RefundReason)>,
    ) -> Result<(), &'static str> {
        if self.dispute.as_ref().is_some_and(|it| it.status != Dispute::Won) {
            return Err("charge_disputed");
        }
        if amount_minor == 0 || amount_minor > self.left_minor() {
            return Err("amount_too_large");
        }
        self.refunds.push(ListedRefund {
            id: format!("re_{}", self.refunds.len()),
            amount_minor,
            state: if world.one_in(3) { ReportedState::Pending } else { ReportedState::Done },
            awaits_balance: false,
            request,
            created_s: world.now_ms() / 1_000,
            failed_s: 0,
        });
        self.has_news = true;
        Ok(())
    }

    /// Lets the pending refunds arrive or fail.
    pub fn end_pending(&mut self, world: &World, fails: bool) {
        for refund in self.refunds.iter_mut().filter(|it| it.state == ReportedState::Pending) {
            refund.state = ReportedState::Done;
            if fails {
                fail(world, refund);
            }
        }
    }

    pub fn report(&mut self, rejected: Option<Rejection>) -> Box<ChargeReport> {
        self.has_news = false;
        let disputes = Some(Vec::from_iter(self.dispute.clone()));
        Box::new(ChargeReport { refunds: self.refunds.clone(), disputes, rejected, tagged: none() })
    }
}

pub fn fail(world: &World, refund: &mut ListedRefund) {
    refund.state = ReportedState::Failed("lost_card".into());
    refund.failed_s = world.now_ms() / 1_000;
}

/// Returns a refund as version 7 takes it.
pub fn reported(refund: &ListedRefund) -> ReportedRefund {
    ReportedRefund { id: refund.id.clone(), amount_minor: refund.amount_minor, state: refund.state.clone() }
}

pub fn intent_of(id: PaymentId, payment: &Payment) -> String {
    payment.intent_id.clone().unwrap_or_else(|| format!("pi_{id}"))
}

/// Runs `change` on the payment's charge, if the provider has captured one.
pub fn with_charge<T>(world: &World, id: PaymentId, row: &Payment, change: impl FnOnce(&mut Charge) -> T) -> Option<T> {
    world.provider.borrow_mut().charges.get_mut(&intent_of(id, row)).map(change)
}

/// Returns whether a refund waits because the provider has rejected it for lack of balance.
pub fn is_unfunded(world: &World, payment: &Payment) -> bool {
    let Some((claim, _)) = payment.journal().and_then(|journal| journal.tagged.unfunded) else { return false };
    world.refunds_of(payment.order).iter().any(|(id, it)| *id == claim && it.tagged.hold == Some(RefundHold::Balance))
}

pub fn movements(payment: PaymentId, row: &Payment, report: Box<ChargeReport>) -> Command {
    Command::RecordMovements { payment, version: row.version, report }
}

/// Does the payment's open step at the provider, and returns the service's report. Only a refund `fails` here.
pub fn serve(world: &World, payment: PaymentId, row: &Payment, fails: bool) -> Option<Command> {
    let intent_id = intent_of(payment, row);
    let is_charged = world.provider.borrow().charges.contains_key(&intent_id);
    Some(match row.next? {
        PaymentStep::Authorize if row.tagged.abandoned.is_some() && !is_charged && !world.one_in(3) => {
            Command::RecordVoided { payment }
        }
        PaymentStep::Authorize if row.intent_id.is_some() => Command::RecordAuthorized { payment, fence: row.fence },
        PaymentStep::Authorize if world.has(Feature::AuthorizedCharges) && !world.one_in(4) => {
            Command::RecordAuthorizedCharge { payment, fence: row.fence, intent_id, tagged: none() }
        }
        PaymentStep::Authorize => Command::RecordIntent { payment, intent_id },
        PaymentStep::Capture => {
            let charge = Charge { order: row.order, amount_minor: row.amount_minor, ..Charge::default() };
            world.provider.borrow_mut().charges.entry(intent_id).or_insert(charge);
            Command::RecordCaptured { payment }
        }
        PaymentStep::Void if is_charged && row.intent_id.is_some() && world.has(Feature::LateRefunds) => {
            Command::RecordLateMoney { payment, late: LateMoney::Refunding, tagged: none() }
        }
        PaymentStep::Void if is_charged && world.has(Feature::PaymentMethods) => {
            world.provider.borrow_mut().charges.remove(&intent_id);
            Command::RecordLateMoney { payment, late: LateMoney::Refunded, tagged: none() }
        }
        PaymentStep::Void => Command::RecordVoided { payment },
        PaymentStep::Refund => with_charge(world, payment, row, |charge| {
            match row.journal().is_some() || (world.has(Feature::Journal) && !charge.is_invented) {
                true => refund_with_journal(world, (payment, row), charge, fails),
                false => refund_without_journal(world, (payment, row), charge, fails),
            }
        })?,
    })
}

/// Lets the service read a charge again if the ledger has rejected its report as a conflict.
pub fn note_outcome(world: &World, command: &Command, settled: &Settled) {
    if let (Command::RecordMovements { payment, .. }, Err(Refusal::PaymentConflict)) = (command, settled)
        && let Some(row) = query::payment(&world.state, *payment).unwrap()
    {
        with_charge(world, *payment, &row, |charge| charge.has_news = true);
    }
}

/// Returns the ledger's open request, unless the provider has it already.
fn new_request(world: &World, row: &Payment, charge: &Charge) -> Option<(ProviderRequest, RefundReason)> {
    let (claim, refund) =
        world.refunds_of(row.order).into_iter().find(|(_, it)| it.status == RefundStatus::Requested)?;
    let amounts = world.order_of(row.order).lines.iter().map(|line| refund.amount_of(line.ticket)).collect();
    let open = row.journal().and_then(|journal| journal.request.clone());
    let request = open.unwrap_or(ProviderRequest { claim, attempt: refund.attempt, amounts });
    let mut known = charge.refunds.iter().filter_map(|it| it.request.as_ref());
    known.all(|(it, _)| (it.claim, it.attempt) != (request.claim, request.attempt)).then_some((request, refund.reason))
}

fn refund_with_journal(world: &World, (id, row): (PaymentId, &Payment), charge: &mut Charge, fails: bool) -> Command {
    let mut rejected = None;
    match new_request(world, row, charge) {
        _ if charge.has_news => {}
        Some((request, reason)) => {
            let ProviderRequest { claim, attempt, .. } = request;
            let made = match fails {
                true => Err(world.any([Some("lost_card"), Some("lost_card"), Some("balance_insufficient"), None])),
                false => charge.refund(world, request.amount_minor(), Some((request, reason))).map_err(Some),
            };
            rejected = made.err().map(|failure| Rejection { claim, attempt, failure: failure.map(String::from) });
        }
        None => charge.end_pending(world, fails),
    }
    movements(id, row, charge.report(rejected))
}

/// Refunds as services did before version 8.
fn refund_without_journal(
    world: &World,
    (payment, row): (PaymentId, &Payment),
    charge: &mut Charge,
    fails: bool,
) -> Command {
    let current = world.refunds_of(row.order).into_iter().find(|(_, it)| it.is_current());
    let is_pending = charge.refunds.iter().any(|it| it.state == ReportedState::Pending);
    // A refund of a whole order names no claim at the provider, so the service finds no attempt of the claim there.
    if is_pending && world.has(Feature::RefundRecords) && current.as_ref().is_some_and(|(_, it)| it.untagged) {
        charge.end_pending(world, fails);
        let refunds = charge.refunds.iter().filter(|it| it.request.is_none()).map(reported).collect();
        return Command::RecordProviderRefunds { payment, version: row.version, refunds, disputed_minor: None };
    }
    let result = if is_pending || fails {
        charge.end_pending(world, fails);
        if fails { RefundResult::Failed("lost_card".into()) } else { RefundResult::Done }
    } else {
        let request = new_request(world, row, charge);
        let amount_minor = request.as_ref().map_or(charge.left_minor(), |(it, _)| it.amount_minor());
        charge.is_invented |= charge.refund(world, amount_minor, request).is_err();
        if !world.has(Feature::OrderRefunds) {
            charge.end_pending(world, false);
        }
        let is_pending = charge.refunds.iter().any(|it| it.state == ReportedState::Pending);
        if is_pending { RefundResult::Pending } else { RefundResult::Done }
    };
    match (current, result) {
        (Some((refund, it)), result) => Command::RecordRefundResult { payment, refund, attempt: it.attempt, result },
        (None, RefundResult::Failed(failure)) => Command::RecordRefundFailed { payment, failure },
        (None, RefundResult::Pending) => Command::RecordRefundPending { payment },
        (None, _) => Command::RecordRefunded { payment },
    }
}

/// Lets a charge's pending refunds arrive and its dispute end, and returns the report if the ledger lacks anything.
pub fn last_report(world: &World, payment: PaymentId, row: &Payment) -> Option<Command> {
    if !row.is_captured() {
        return None;
    }
    let report = |charge: &mut Charge| {
        if row.journal().is_none() && row.dispute == Some(Dispute::Opened) && charge.is_invented {
            return Some(Command::RecordDispute { payment, status: Dispute::Won });
        }
        let has_news = charge.has_news || charge.refunds.iter().any(|it| it.state == ReportedState::Pending);
        let has_journal = row.journal().is_some() || (world.has(Feature::Journal) && !charge.is_invented);
        (has_news && has_journal).then(|| {
            charge.end_pending(world, false);
            movements(payment, row, charge.report(None))
        })
    };
    with_charge(world, payment, row, report)?
}

/// Returns the money of a payment that the provider still has. `None` if the ledger need not agree.
pub fn held_minor(world: &World, id: PaymentId, row: &Payment) -> Option<i64> {
    let held_minor = |charge: &mut Charge| {
        let lost = charge.dispute.as_ref().filter(|it| it.status == Dispute::Lost);
        let minor = charge.left_minor() as i64 - lost.map_or(0, |it| it.amount_minor as i64);
        (!charge.is_invented && world.has(Feature::Journal)).then_some(minor)
    };
    with_charge(world, id, row, held_minor)?
}
