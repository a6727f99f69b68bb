//! A charge whose two sellers are paid out, with a model of their transfers at the provider.

use holdfast_ledger::command::{
    AccountReport, Actor, Command, PayoutPolicyChange, PayoutReport, RefundPart, ReportedTransfer,
};
use holdfast_ledger::entities::{ConnectedAccount, Provider, TaxRate};
use holdfast_ledger::id::{PayoutId, UserId};
use holdfast_ledger::invariants::check_invariants;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_ledger::query::{BalanceFilter, SellerBalance};
use holdfast_ledger::version::Version;
use proptest::prelude::*;

use super::charge::{Charge, Step};
use crate::refunds::Ledger;

const CURRENCY: Currency = Currency::USD;
const SELLERS: usize = 2;

/// Sellers and transfers are named by their position.
#[derive(Debug, Clone, Copy)]
pub enum ShopStep {
    Charge(Step),
    SellerRefunds(usize),
    Approve(usize),
    Ban(usize),
    Unban(usize),
    Request(usize),
    /// The service attempts the open request.
    Attempt {
        seller: usize,
        loses_response: bool,
    },
    Dashboard(usize, u64),
    Reverse(usize, u64),
    /// A webhook names a transfer.
    Notice(usize),
    EndPause,
}

pub fn step(of_charge: impl Strategy<Value = Step>) -> impl Strategy<Value = ShopStep> {
    let seller = || 0..SELLERS;
    let decisions: Vec<fn(usize) -> ShopStep> =
        vec![ShopStep::SellerRefunds, ShopStep::SellerRefunds, ShopStep::Approve, ShopStep::Ban, ShopStep::Unban];
    prop_oneof![
        8 => of_charge.prop_map(ShopStep::Charge),
        1 => prop::sample::select(vec![Step::Backup, Step::Restore]).prop_map(ShopStep::Charge),
        3 => (prop::sample::select(decisions), seller()).prop_map(|(decision, seller)| decision(seller)),
        4 => seller().prop_map(ShopStep::Request),
        4 => (seller(), any::<bool>()).prop_map(|(seller, loses_response)| ShopStep::Attempt { seller, loses_response }),
        1 => (seller(), 1..=3_000u64).prop_map(|(seller, minor)| ShopStep::Dashboard(seller, minor)),
        2 => (0..6usize, 1..=3_000u64).prop_map(|(at, minor)| ShopStep::Reverse(at, minor)),
        1 => (0..6usize).prop_map(ShopStep::Notice),
        2 => Just(ShopStep::EndPause),
    ]
}

pub struct Shop {
    charge: Charge,
    transfers: Vec<ReportedTransfer>,
}

fn account(seller: usize) -> String {
    format!("acct_{seller}")
}

fn report(ledger: &mut Ledger, report: PayoutReport) {
    let (provider, tagged) = (Provider::default(), Default::default());
    ledger.system(Command::RecordPayoutReport { provider, report: report.into(), tagged }).unwrap();
}

fn set_policy(ledger: &mut Ledger, change: PayoutPolicyChange) {
    ledger.system(Command::SetPayoutPolicy { change, tagged: Default::default() }).unwrap();
}

impl Shop {
    pub fn at(version: Version) -> Shop {
        let mut ledger = Ledger::at(version);
        let fee = Some("7.5".parse::<TaxRate>().unwrap());
        set_policy(
            &mut ledger,
            PayoutPolicyChange { enabled: Some(true), fee, delay_days: Some(0), ..Default::default() },
        );
        for (at, signed_in) in ledger.sellers.clone().into_iter().enumerate() {
            let (seller, country) = (signed_in.user, String::from("DE"));
            let connect = Command::ConnectPayoutAccount { country: country.clone(), tagged: Default::default() };
            ledger.apply(Actor::User(signed_in), connect).unwrap();
            let task = ledger.state.payout_account(Provider::default(), seller).unwrap().task.unwrap().id;
            let account = Some(ConnectedAccount { id: account(at), country, is_ready: true });
            report(&mut ledger, PayoutReport::Account(AccountReport { seller, task, account, link: None }));
        }
        Shop { charge: Charge::in_ledger(ledger, &[50, 25, 3]), transfers: Vec::new() }
    }

    pub fn take(&mut self, step: ShopStep) {
        let (ledger, count, tagged) = (&mut self.charge.ledger, self.transfers.len(), Default::default());
        let sellers = ledger.sellers.clone();
        match step {
            ShopStep::Charge(step) => _ = self.charge.run(&[step]),
            ShopStep::SellerRefunds(at) => self.refund(at),
            ShopStep::Approve(at) => {
                _ = ledger.system(Command::ApproveRefunds { seller: sellers[at].user, tagged: Default::default() })
            }
            ShopStep::Ban(at) => _ = ledger.system(Command::BanUser { user: sellers[at].user }),
            ShopStep::Unban(at) => _ = ledger.system(Command::UnbanUser { user: sellers[at].user }),
            ShopStep::Request(at) => {
                _ = ledger.system(Command::RequestPayout { seller: sellers[at].user, currency: CURRENCY, tagged })
            }
            ShopStep::Attempt { seller, loses_response } => self.attempt(seller, loses_response),
            ShopStep::Dashboard(at, minor) => self.transfer(at, minor, None),
            ShopStep::Reverse(at, minor) if count > 0 => {
                let transfer = &mut self.transfers[at % count];
                transfer.reversed_minor = transfer.amount_minor.min(transfer.reversed_minor + minor);
            }
            ShopStep::Notice(at) if count > 0 => {
                report(ledger, PayoutReport::Listed(vec![self.transfers[at % count].clone()]))
            }
            ShopStep::Reverse(..) | ShopStep::Notice(_) => {}
            ShopStep::EndPause => self.end_pause(),
        }
        assert_eq!(check_invariants(&self.charge.ledger.state), Ok(()), "{step:?}");
    }

    /// Lets a seller refund their tickets. That must not take more than their balance has.
    fn refund(&mut self, seller: usize) {
        let (before, order) = (self.balance(seller).balance.cover_minor(), self.charge.bought.order);
        let (actor, tagged) = (Actor::User(self.charge.ledger.sellers[seller]), Default::default());
        let _ = self.charge.ledger.apply(actor, Command::RefundSale { order, part: RefundPart::All, tagged });
        let after = self.balance(seller).balance.cover_minor();
        assert!(after >= before.min(0), "the cover has fallen from {before} to {after}");
    }

    fn transfer(&mut self, seller: usize, amount_minor: u64, request: Option<(UserId, PayoutId)>) {
        self.transfers.push(ReportedTransfer {
            id: format!("tr_{}", self.transfers.len()),
            account: account(seller),
            currency: CURRENCY,
            amount_minor,
            created_s: 0,
            reversed_minor: 0,
            reversals: Vec::new(),
            request,
        });
    }

    fn compare(&mut self, seller: usize) {
        for transfer in self.transfers.iter().rev().filter(|it| it.account == account(seller)) {
            report(&mut self.charge.ledger, PayoutReport::Listed(vec![transfer.clone()]));
        }
    }

    /// Does what the service does. The transfer must not exceed what the seller has earned and not yet received.
    fn attempt(&mut self, seller: usize, loses_response: bool) {
        self.compare(seller);
        let (row, state) = (self.balance(seller), &self.charge.ledger.state);
        let Some(request) = &row.balance.request else { return };
        let user = row.key.seller;
        if query::is_request_stale(state, &row).unwrap() || request.id.0.lineage() != state.meta().lineage {
            let (seller, currency, payout) = (user, CURRENCY, request.id);
            let closed = PayoutReport::NoTransfer { seller, currency, payout, failure: None, is_final: true };
            report(&mut self.charge.ledger, closed);
        } else if query::may_transfer(state).unwrap() {
            assert!(!query::user(state, user).unwrap().unwrap().banned, "a banned seller is paid");
            let sales = query::earnings(state, self.charge.bought.order).unwrap().unwrap().sales;
            let earned_minor = sales[seller].net_minor(CURRENCY);
            self.transfer(seller, request.amount_minor, Some((user, request.id)));
            assert!(self.transferred_minor()[seller] <= earned_minor, "{:?}", self.transfers);
            if !loses_response {
                self.compare(seller);
            }
        }
    }

    fn end_pause(&mut self) {
        set_policy(&mut self.charge.ledger, PayoutPolicyChange { paused: Some(false), ..Default::default() });
        (0..SELLERS).for_each(|seller| self.compare(seller));
        let lineage = self.charge.ledger.state.meta().lineage;
        report(&mut self.charge.ledger, PayoutReport::Compared { lineage, paused: false });
    }

    /// Lets every refund end, and the ledger learn of all that has happened.
    pub fn settle(&mut self) {
        (0..SELLERS).for_each(|seller| self.take(ShopStep::Approve(seller)));
        self.charge.settle();
        self.take(ShopStep::EndPause);
    }

    fn balance(&self, seller: usize) -> SellerBalance {
        let own = BalanceFilter::Seller(self.charge.ledger.sellers[seller].user);
        query::balances(&self.charge.ledger.state, own, None, 1).unwrap().rows.remove(0)
    }

    pub fn paid_out_minor(&self) -> [i64; SELLERS] {
        std::array::from_fn(|seller| self.balance(seller).balance.paid_out_minor)
    }

    /// Returns what each seller has got from the provider, and kept.
    pub fn transferred_minor(&self) -> [i64; SELLERS] {
        let to = |seller| self.transfers.iter().filter(move |it| it.account == account(seller));
        std::array::from_fn(|seller| to(seller).map(|it| (it.amount_minor - it.reversed_minor) as i64).sum())
    }

    /// Returns the shop's money at the provider.
    pub fn held_minor(&self) -> i64 {
        self.charge.held_minor() - self.transferred_minor().iter().sum::<i64>()
    }

    pub fn balances_minor(&self) -> i64 {
        (0..SELLERS).map(|seller| self.balance(seller).balance).map(|it| it.pending_minor + it.due_minor).sum()
    }

    /// Returns the fees and what the operator has refunded from their bank, less the overpayments that they bear.
    pub fn operators_share_minor(&self) -> i64 {
        let fees_minor = query::fee_total(&self.charge.ledger.state, CURRENCY).unwrap().unwrap();
        let account = self.charge.account();
        fees_minor + account.manual_minor as i64 - account.overpaid_minor as i64
    }
}
