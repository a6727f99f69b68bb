//! One paid order, with models of its charge at the provider and of the payments service.

use std::collections::BTreeMap;

use holdfast_ledger::command::{
    ChargeReport, Claims, Command, ListedDispute, ListedRefund, RefundPart, RefundResult, Rejection, ReportedRefund,
    ReportedState,
};
use holdfast_ledger::entities::{
    Booking, BookingKind, BookingMethod, ChargeAccount, Dispute, Order, OrderRefund, Payment, ProviderRequest,
    RefundReason, RefundStatus,
};
use holdfast_ledger::id::RefundId;
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::money::Decimal;
use holdfast_ledger::outcome::{Reply, Settled};
use holdfast_ledger::query;
use holdfast_ledger::state::State;
use holdfast_ledger::storage::store::MemoryStore;
use holdfast_ledger::version::{Feature, Version, Versions};

use crate::refunds::{Ledger, Purchase};

#[derive(Debug, Clone, Copy)]
pub enum Step {
    RefundTicket(usize),
    RefundAmount(u64),
    RefundAll,
    /// An operator's decisions about the first failed claim.
    Retry,
    PayByHand,
    Withdraw,
    /// The service reports the charge, and sends the open request.
    Send,
    /// The provider gets that request.
    Receive {
        pending: bool,
    },
    Dashboard {
        minor: u64,
        pending: bool,
    },
    /// These name the provider's refunds by their position.
    Arrive(usize),
    Fail(usize),
    /// A charge has one dispute, which keeps its first amount.
    Dispute(u64, Dispute),
    Report,
    /// The oldest report arrives once more.
    ReportLate,
    Backup,
    Restore,
}

type Request = (ProviderRequest, RefundReason);

pub struct Charge {
    pub ledger: Ledger,
    pub bought: Purchase,
    pub refunds: Vec<ListedRefund>,
    dispute: Option<ListedDispute>,
    in_flight: Option<Request>,
    reports: Vec<Command>,
    backup: MemoryStore,
    clock_s: u64,
}

impl Charge {
    pub fn new(prices: &[u64]) -> Charge {
        Charge::at(Versions::SHIPPED.max, prices)
    }

    pub fn at_version_7(prices: &[u64]) -> Charge {
        Charge::at(Feature::RefundRecords.since(), prices)
    }

    pub fn at(version: Version, prices: &[u64]) -> Charge {
        Charge::in_ledger(Ledger::at(version), prices)
    }

    pub fn in_ledger(mut ledger: Ledger, prices: &[u64]) -> Charge {
        let (bought, backup) = (ledger.buy(prices), ledger.state.store().clone());
        Charge {
            ledger,
            bought,
            refunds: Vec::new(),
            dispute: None,
            in_flight: None,
            reports: Vec::new(),
            backup,
            clock_s: 0,
        }
    }

    pub fn upgrade(&mut self) -> &mut Charge {
        self.upgrade_to(Versions::SHIPPED.max)
    }

    pub fn upgrade_to(&mut self, to: Version) -> &mut Charge {
        let before = (self.account(), self.bookings());
        self.ledger.system(Command::RaiseVersion { to, certificate: None }).unwrap();
        assert_eq!((self.account(), self.bookings()), before, "the raise changes no sum and no booking");
        self.run(&[Step::Backup])
    }

    /// Takes the steps. None but a restore may change a movement, a booking or an open request.
    pub fn run(&mut self, steps: &[Step]) -> &mut Charge {
        for step in steps {
            let (was, booked) = (self.payment().tagged.journal.unwrap_or_default(), self.bookings());
            let _ = self.take(*step);
            assert_eq!(check_invariants(&self.ledger.state), Ok(()), "{step:?}");
            if matches!(step, Step::Restore) {
                continue;
            }
            let is = self.payment().tagged.journal.unwrap_or_default();
            assert!(is.movements.starts_with(&was.movements) && self.bookings().starts_with(&booked));
            if let Some((was, is)) = was.request.zip(is.request) {
                assert!(was == is || (was.claim, was.attempt) != (is.claim, is.attempt), "{was:?} became {is:?}");
            }
        }
        self
    }

    /// Lets every refund end, and checks that what is left for an operator is listed.
    pub fn settle(&mut self) -> &mut Charge {
        for round in 0.. {
            assert!(round < 100, "requests never end: {:#?}", self.claims());
            (0..self.refunds.len()).for_each(|at| _ = self.take(Step::Arrive(at)));
            if self.run(&[Step::Receive { pending: false }, Step::Send]).in_flight.is_none() {
                break;
            }
        }
        if self.has_journal() {
            assert_eq!(self.report(None), Ok(Reply::Unchanged));
            let account = self.account();
            let kept_minor = account.kept_minor + account.owed_minor + account.manual_minor;
            assert_eq!(kept_minor as i64 - account.overpaid_minor as i64, self.held_minor(), "{account:?}");
            assert!(self.payment().troubled || account.owed_minor + account.overpaid_minor == 0, "{account:?}");
        }
        self
    }

    pub fn take(&mut self, step: Step) -> Settled {
        self.clock_s += 1;
        let (order, refund) =
            (self.bought.order, self.first(RefundStatus::Failed).map(|(id, _)| id).unwrap_or_default());
        let command = match step {
            Step::RefundTicket(at) => {
                Command::RefundLines { order, part: RefundPart::Tickets(vec![self.bought.tickets[at]]) }
            }
            Step::RefundAmount(digits) => {
                Command::RefundLines { order, part: RefundPart::Amount(Decimal { digits, decimals: 2 }) }
            }
            Step::RefundAll => Command::RefundLines { order, part: RefundPart::All },
            Step::Retry => Command::RetryRefund { order, refund },
            Step::PayByHand => Command::RecordManualRefund { order, refund },
            Step::Withdraw => Command::WithdrawClaim {
                order,
                claims: Claims::One(refund),
                reason: "Agreed".into(),
                tagged: Default::default(),
            },
            Step::Report => return self.report(None),
            Step::ReportLate if !self.reports.is_empty() => self.reports.remove(0),
            Step::Restore => {
                let lineage = self.ledger.state.meta().lineage + 1;
                self.ledger.state = State::open(self.backup.clone()).unwrap();
                self.reports.clear();
                Command::RaiseLineage { lineage }
            }
            _ => {
                self.take_outside(step);
                return Ok(Reply::Done);
            }
        };
        self.ledger.system(command)
    }

    fn take_outside(&mut self, step: Step) {
        let count = self.refunds.len();
        match step {
            Step::Backup => self.backup = self.ledger.state.store().clone(),
            Step::Send if self.in_flight.is_none() => {
                self.report(None).unwrap();
                self.in_flight = self.first(RefundStatus::Requested).map(|(claim, it)| {
                    let amounts = self.bought.tickets.iter().map(|ticket| it.amount_of(*ticket)).collect();
                    let open = self.payment().tagged.journal.and_then(|journal| journal.request);
                    (open.unwrap_or(ProviderRequest { claim, attempt: it.attempt, amounts }), it.reason)
                });
            }
            Step::Receive { pending } => {
                let Some((request, reason)) = self.in_flight.take() else { return };
                if let Err(code) = self.refund(request.amount_minor(), pending, Some((request.clone(), reason))) {
                    let ProviderRequest { claim, attempt, .. } = request;
                    self.report(Some(Rejection { claim, attempt, failure: Some(code.into()) })).unwrap();
                }
            }
            Step::Dashboard { minor, pending } => _ = self.refund(minor, pending, None),
            Step::Arrive(at) if count > 0 && is_live(&self.refunds[at % count]) => {
                self.refunds[at % count].state = ReportedState::Done
            }
            Step::Fail(at) if count > 0 && is_live(&self.refunds[at % count]) => {
                let refund = &mut self.refunds[at % count];
                (refund.state, refund.failed_s) = (ReportedState::Failed("lost_card".into()), self.clock_s);
            }
            Step::Dispute(amount_minor, status) => {
                let dispute = self.dispute.get_or_insert(ListedDispute { id: "du_0".into(), amount_minor, status });
                if dispute.status != Dispute::Won && status != Dispute::Opened {
                    dispute.status = status;
                }
            }
            _ => {}
        }
    }

    /// Stripe rejects more than is left, and any refund during a dispute or after its loss
    /// (<https://docs.stripe.com/api/refunds/create>, <https://docs.stripe.com/error-codes#charge-disputed>).
    fn refund(&mut self, amount_minor: u64, pending: bool, request: Option<Request>) -> Result<(), &'static str> {
        let live_minor: u64 = self.refunds.iter().filter(|it| is_live(it)).map(|it| it.amount_minor).sum();
        if self.dispute.as_ref().is_some_and(|it| it.status != Dispute::Won) {
            return Err("charge_disputed");
        }
        if live_minor + amount_minor > self.payment().amount_minor {
            return Err("amount_too_large");
        }
        let (id, created_s) = (format!("re_{}", self.refunds.len()), self.clock_s);
        let state = if pending { ReportedState::Pending } else { ReportedState::Done };
        self.refunds.push(ListedRefund {
            id,
            amount_minor,
            state,
            awaits_balance: false,
            request,
            created_s,
            failed_s: 0,
        });
        Ok(())
    }

    pub fn listed(&self) -> Box<ChargeReport> {
        let disputes = Some(Vec::from_iter(self.dispute.clone()));
        Box::new(ChargeReport { refunds: self.refunds.clone(), disputes, ..ChargeReport::default() })
    }

    fn report(&mut self, rejected: Option<Rejection>) -> Settled {
        if !self.has_journal() {
            self.report_to_version_7(rejected);
            return Ok(Reply::Done);
        }
        let report = Box::new(ChargeReport { rejected, ..*self.listed() });
        let command =
            Command::RecordMovements { payment: self.bought.payment, version: self.payment().version, report };
        self.reports.push(command.clone());
        self.ledger.system(command)
    }

    /// Sends the records that version 7 takes: our own results, then the other refunds, then the dispute.
    fn report_to_version_7(&mut self, rejected: Option<Rejection>) {
        let (payment, mut refunds, mut commands) = (self.bought.payment, Vec::new(), Vec::new());
        for ListedRefund { id, amount_minor, state, request, .. } in self.refunds.clone() {
            let Some((ProviderRequest { claim: refund, attempt, amounts }, reason)) = request else {
                refunds.push(ReportedRefund { id, amount_minor, state });
                continue;
            };
            let result = match state {
                ReportedState::Pending => RefundResult::Pending,
                ReportedState::Done => RefundResult::Done,
                ReportedState::Failed(failure) => RefundResult::Failed(failure),
            };
            commands.push(Command::RecordLostRefund { payment, refund, reason, amounts });
            commands.push(Command::RecordRefundResult { payment, refund, attempt, result });
        }
        commands.push(Command::RecordProviderRefunds { payment, version: 0, refunds, disputed_minor: None });
        commands.extend(self.dispute.as_ref().map(|it| Command::RecordDispute { payment, status: it.status }));
        commands.into_iter().for_each(|command| _ = self.ledger.system(command));
        let requested = self.first(RefundStatus::Requested).map(|(id, _)| id);
        if let Some(Rejection { claim: refund, attempt, failure }) = rejected.filter(|it| Some(it.claim) == requested) {
            let result = RefundResult::Failed(failure.unwrap());
            self.ledger.system(Command::RecordRefundResult { payment, refund, attempt, result }).unwrap();
        }
    }

    fn has_journal(&self) -> bool {
        self.ledger.state.meta().version >= Feature::Journal.since()
    }

    pub fn first(&self, status: RefundStatus) -> Option<(RefundId, OrderRefund)> {
        self.claims().into_iter().find(|(_, claim)| claim.status == status)
    }

    pub fn claims(&self) -> Vec<(RefundId, OrderRefund)> {
        self.ledger.refunds(self.bought.order)
    }

    pub fn order(&self) -> Order {
        query::order(&self.ledger.state, self.bought.order).unwrap().unwrap()
    }

    pub fn payment(&self) -> Payment {
        query::payment(&self.ledger.state, self.bought.payment).unwrap().unwrap()
    }

    pub fn account(&self) -> ChargeAccount {
        query::charge_account(&self.ledger.state, &self.payment(), &self.order()).unwrap().unwrap()
    }

    /// Returns the bookings whose rows in the accountant's file have the method `card`.
    pub fn bookings(&self) -> Vec<Booking> {
        let all = query::bookings_of_order(&self.ledger.state, self.bought.order).unwrap();
        all.into_iter().filter(|booking| booking.method == BookingMethod::Card).collect()
    }

    pub fn booked_minor(&self) -> i64 {
        self.bookings().iter().map(|it| it.kind.sign() * it.gross_minor() as i64).sum()
    }

    /// Returns the money that is booked as gone back, by the provider's id. Version 7 names only the claim of ours.
    pub fn booked_by_id(&self) -> BTreeMap<String, i64> {
        let mut sums = BTreeMap::new();
        for booking in self.bookings().into_iter().filter(|it| it.kind != BookingKind::Sale) {
            let ours =
                self.refunds.iter().find(|it| it.request.as_ref().is_some_and(|it| Some(it.0.claim) == booking.refund));
            let id = booking.reference.clone().or(ours.map(|it| it.id.clone())).unwrap_or_default();
            *sums.entry(id).or_default() -= booking.kind.sign() * booking.gross_minor() as i64;
        }
        sums.into_iter().filter(|(_, minor)| *minor != 0).collect()
    }

    /// Returns the money that has gone back at the provider, by its id.
    pub fn moved_by_id(&self) -> BTreeMap<String, i64> {
        let refunds =
            self.refunds.iter().filter(|it| it.state == ReportedState::Done).map(|it| (&it.id, it.amount_minor));
        let lost = self.dispute.iter().filter(|it| it.status == Dispute::Lost).map(|it| (&it.id, it.amount_minor));
        refunds.chain(lost).map(|(id, minor)| (id.clone(), minor as i64)).collect()
    }

    pub fn held_minor(&self) -> i64 {
        self.payment().amount_minor as i64 - self.moved_by_id().values().sum::<i64>()
    }
}

fn is_live(refund: &ListedRefund) -> bool {
    !matches!(refund.state, ReportedState::Failed(_))
}
