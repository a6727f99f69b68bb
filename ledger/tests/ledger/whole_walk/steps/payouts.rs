//! The shop pays its sellers out.

use holdfast_ledger::command::Command::*;
use holdfast_ledger::command::{AccountReport, PayoutPolicyChange, PayoutPolicyFields, PayoutReport, ReportedTransfer};
use holdfast_ledger::entities::{
    ACCOUNT_RESTRICTED, Balance, CURRENCY_NOT_SETTLED, ConnectedAccount, PayoutAccount, ProviderTransfer, TaxRate,
};
use holdfast_ledger::id::{Id, UserId};
use holdfast_ledger::query;
use holdfast_ledger::storage::tables::Table;
use holdfast_ledger::version::Feature;

use super::super::plan::{Sent, Topic, opening, step};
use super::super::provider::PAYMENTS;
use super::super::world::{Key, World};
use super::box_office::REFUND;
use super::sale::jump;
use super::{none, only_if, part_of};

pub const PAYOUTS: Topic = Topic {
    name: "payouts",
    steps: &[
        opening("SetPayoutPolicy", 4, |w| {
            let policy = w.state.payout_control().unwrap().policy;
            only_if(!policy.enabled || policy.paused)?;
            let fee = Some(TaxRate(w.any([0, 5_000, 12_500])));
            let change = PayoutPolicyChange {
                enabled: Some(true),
                paused: Some(false),
                fee,
                delay_days: Some(w.any([0, 2])),
                ..none()
            };
            Some((w.operator(), SetPayoutPolicy { change, tagged: none() }))
        }),
        step("SetPayoutPolicy", 1, |w| {
            let own_sellers = Some(w.user(|_| true).map(|(id, _)| id).filter(|_| w.one_in(4)).into_iter().collect());
            let change =
                PayoutPolicyChange { own_sellers, enabled: Some(!w.one_in(6)), paused: Some(w.one_in(4)), ..none() };
            let refunds_need_cover = w.maybe(!w.one_in(4));
            Some((w.operator(), SetPayoutPolicy { change, tagged: PayoutPolicyFields { refunds_need_cover } }))
        }),
        step("ConnectPayoutAccount CheckPayoutAccount", 3, |w| {
            let (seller, _) = balance(w, |_| true)?;
            let connect = ConnectPayoutAccount { country: w.any(["DE", "DE", "DE", "FR"]).into(), tagged: none() };
            w.one_of(w.actor(seller)?, [connect, CheckPayoutAccount { tagged: none() }])
        }),
        step("RecordPayoutReport", 4, report_account),
        step("RecordPayoutReport", 5, transfer),
        step("RecordPayoutReport", 1, |w| {
            let mut provider = w.provider.borrow_mut();
            let transfer = w.among(&mut provider.transfers)?;
            let minor = part_of(w, transfer.amount_minor - transfer.reversed_minor);
            if minor > 0 && w.one_in(2) {
                transfer.reversed_minor += minor;
                transfer.reversals.push((w.now_ms() / 1_000, minor));
            }
            report(w, PayoutReport::Listed(provider.transfers.clone()))
        }),
        step("RecordPayoutReport", 2, |w| {
            let control = w.state.payout_control().unwrap();
            control.compare_since_ms()?;
            report(w, PayoutReport::Compared { lineage: w.state.meta().lineage, paused: control.policy.paused })
        }),
        step("RequestPayout RecordPayout", 4, |w| {
            let (seller, balance) = balance(w, |it| it.due_minor > 0)?;
            let (currency, amount_minor) = (w.currency, part_of(w, balance.due_minor.unsigned_abs()));
            let by_hand =
                RecordPayout { seller, currency, amount_minor, reference: w.roll().to_string(), tagged: none() };
            w.one_of(w.operator(), [RequestPayout { seller, currency, tagged: none() }, by_hand])
        }),
        step("AdjustBalance", 2, |w| {
            let (seller, _) = balance(w, |_| true)?;
            let (currency, amount_minor) = (w.currency, w.any([-9_000, -500, 500, 9_000]));
            Some((
                w.operator(),
                AdjustBalance { seller, currency, amount_minor, reason: "Rent".into(), tagged: none() },
            ))
        }),
        REFUND,
        step("ApproveRefunds", 3, |w| {
            let seller = seller_in(&w.key(Table::BalancesUncovered)?);
            Some((w.operator(), ApproveRefunds { seller, tagged: none() }))
        }),
        step("Tick", 1, |w| {
            let key = w.key(Table::EarningsByTime).filter(|_| w.one_in(2))?;
            jump(w, u64::from_be_bytes(*key.0.first_chunk()?))
        }),
    ],
};

/// Returns the seller in a key that begins with a provider.
fn seller_in(key: &Key) -> UserId {
    UserId(Id::from_bytes(*key.0[1..].first_chunk().expect("a seller")))
}

fn balance(w: &World, fits: fn(&Balance) -> bool) -> Option<(UserId, Balance)> {
    w.pick(Table::Balances, fits).map(|(key, balance)| (seller_in(&key), balance))
}

fn report(w: &World, report: PayoutReport) -> Sent {
    let provider = w.state.deployment().unwrap().provider;
    Some((PAYMENTS, RecordPayoutReport { provider, report: Box::new(report), tagged: none() }))
}

fn report_account(w: &World) -> Sent {
    let (seller, PayoutAccount { connected, task, .. }) = query::payout_account_tasks(&w.state, 1).unwrap().pop()?;
    let task = task?;
    let country = task.country.clone().or(connected.map(|it| it.country))?;
    let account = Some(ConnectedAccount { id: format!("acct_{seller}_{country}"), country, is_ready: !w.one_in(5) });
    let link = task.country.map(|_| Ok("https://provider.example/onboarding".into()));
    report(w, PayoutReport::Account(AccountReport { seller, task: task.id, account, link }))
}

fn transfer(w: &World) -> Sent {
    let (seller, balance) = balance(w, |it| it.request.is_some())?;
    let request = balance.request?;
    let (id, payout, currency) = (format!("tr_{}", request.id), request.id, w.currency);
    let mut provider = w.provider.borrow_mut();
    if provider.transfers.iter().all(|it| it.id != id) {
        if w.one_in(4) {
            let failure = w.any([None, Some(ACCOUNT_RESTRICTED), Some(CURRENCY_NOT_SETTLED)]).map(String::from);
            return report(w, PayoutReport::NoTransfer { seller, currency, payout, failure, is_final: w.one_in(2) });
        }
        provider.transfers.push(ReportedTransfer {
            id: id.clone(),
            account: request.account,
            currency,
            amount_minor: request.amount_minor,
            created_s: w.now_ms() / 1_000,
            reversed_minor: 0,
            reversals: Vec::new(),
            request: Some((seller, payout)),
        });
    }
    match w.has(Feature::GuardedBalances) {
        true => report(w, PayoutReport::Listed(provider.transfers.clone())),
        false => {
            let amount_minor = request.amount_minor;
            report(w, PayoutReport::Transfer(ProviderTransfer { id, seller, payout, currency, amount_minor }))
        }
    }
}
