//! Balances, payouts and deliveries in stories. Amounts are in US cents.
//!
//! | line | meaning |
//! |---|---|
//! | `payouts [on=true] [fee=10] [days=7] [own=ann] [paused=true] [cover=false]` | changes the policy |
//! | `pay_out ann 500 "Bank 1"`, `transfer ann`, `adjust ann "-500" "Reason"` | an operator's payouts and adjustment |
//! | `ann: connect DE`, `payments: connected ann acct_1 [ready=false]` | a seller's account |
//! | `payments: transferred ann tr_1 500`, `payments: rejected ann CODE [final=false]` | the result of a request |
//! | `payments: lists tr_1 acct_1 500 [reversed=200] [of=ann] [earlier=true]` | a transfer in the provider's list: of Ann's request, or with its reversal from before version 9 |
//! | `approve_refunds ann` | an operator's approval of the refunds that wait for cover |
//! | `payments: compared` | the end of a comparison after a restore |
//! | `ann: sell_issued "Cup" [starts=…]`, `ann: own_code t1` | a ticket for 20.00 that Ann sends, and no longer does |
//! | `ann: sent o1`, `ann: refund_sale o1 [t1] [amount=5]` | what Ann does after its sale |
//! | `balance ann`, `statement ann` | prints them |

use holdfast_ledger::command::{
    AccountReport, Command, NewTicket, PayoutPolicyChange, PayoutPolicyFields, PayoutReport, ReportedTransfer,
};
use holdfast_ledger::entities::{ConnectedAccount, ProviderTransfer, TicketFields};
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_ledger::query::{BalanceFilter, SellerBalance, StatementFilter};
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, details, subject, timing};
use super::describe::{optional, time, words};
use super::{Fallible, Story};

pub const COMMANDS: &[&str] = &[
    "payouts",
    "pay_out",
    "transfer",
    "adjust",
    "connect",
    "connected",
    "transferred",
    "rejected",
    "compared",
    "lists",
    "approve_refunds",
    "sell_issued",
    "own_code",
    "sent",
    "refund_sale",
];

fn text(arguments: &mut Arguments) -> Fallible<String> {
    Ok(arguments.next_pos().ok_or("an argument is missing")?.into())
}

fn flag(arguments: &mut Arguments, key: &str) -> Option<bool> {
    arguments.take_key(key).map(|value| value == "true")
}

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let (currency, tagged) = (Currency::USD, Default::default());
    Ok(match name {
        "payouts" => {
            let own = arguments.take_key("own").map(|name| story.names.id(name)).transpose()?;
            let change = PayoutPolicyChange {
                enabled: flag(arguments, "on"),
                fee: arguments.take_key("fee").map(str::parse).transpose()?,
                delay_days: arguments.take_key("days").map(str::parse).transpose()?,
                own_sellers: own.map(|id| [UserId(id)].into()),
                paused: flag(arguments, "paused"),
            };
            Command::SetPayoutPolicy {
                change,
                tagged: PayoutPolicyFields { refunds_need_cover: flag(arguments, "cover") },
            }
        }
        "approve_refunds" => {
            Command::ApproveRefunds { seller: UserId(subject(arguments, story)?), tagged: Default::default() }
        }
        "pay_out" => {
            let (seller, amount_minor) = (UserId(subject(arguments, story)?), text(arguments)?.parse()?);
            Command::RecordPayout { seller, currency, amount_minor, reference: text(arguments)?, tagged }
        }
        "adjust" => {
            let (seller, amount_minor) = (UserId(subject(arguments, story)?), text(arguments)?.parse()?);
            Command::AdjustBalance { seller, currency, amount_minor, reason: text(arguments)?, tagged }
        }
        "transfer" => Command::RequestPayout { seller: UserId(subject(arguments, story)?), currency, tagged },
        "connect" => Command::ConnectPayoutAccount { country: text(arguments)?, tagged },
        "sell_issued" => {
            let (title, details) = (text(arguments)?, details(arguments)?.unwrap_or_default());
            let new = NewTicket { title, price: "20".parse()?, currency, external_id: None, details }.into();
            Command::ListTaggedTicket {
                new,
                timing: timing(arguments)?.unwrap_or_default(),
                tagged: TicketFields { sent_by_seller: Some(()), ..Default::default() },
            }
        }
        "own_code" => {
            let (ticket, (title, price, details, timing, version, tagged)) =
                (TicketId(subject(arguments, story)?), Default::default());
            Command::ReviseTaggedTicket { ticket, title, price, details, timing, version, tagged }
        }
        "sent" => Command::MarkSent { order: OrderId(subject(arguments, story)?), tagged },
        "refund_sale" => {
            let order = OrderId(subject(arguments, story)?);
            Command::RefundSale { order, part: super::box_office::refund_part(arguments, story)?, tagged }
        }
        _ => Command::RecordPayoutReport {
            provider: story.state().deployment()?.provider,
            report: report(name, arguments, story)?.into(),
            tagged,
        },
    })
}

fn report<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<PayoutReport> {
    let (state, currency) = (story.state(), Currency::USD);
    if name == "compared" {
        return Ok(PayoutReport::Compared {
            lineage: state.meta().lineage,
            paused: state.payout_control()?.policy.paused,
        });
    }
    if name == "lists" {
        let (id, account, amount_minor) = (text(arguments)?, text(arguments)?, text(arguments)?.parse()?);
        let reversed_minor = arguments.take_key("reversed").map_or(Ok(0), str::parse)?;
        let seller = arguments.take_key("of").map(|name| story.names.id(name)).transpose()?;
        let created_s = if flag(arguments, "earlier") == Some(true) { 0 } else { state.meta().now_ms / 1_000 };
        let (request, reversals) =
            (seller.map(|id| (UserId(id), Default::default())), vec![(created_s, reversed_minor)]);
        let transfer =
            ReportedTransfer { id, account, currency, amount_minor, created_s, reversed_minor, reversals, request };
        return Ok(PayoutReport::Listed(vec![transfer]));
    }
    let (seller, id) = (UserId(subject(arguments, story)?), text(arguments)?);
    let balance = query::balances(state, BalanceFilter::Seller(seller), None, 1)?.rows.pop();
    let payout = balance.and_then(|it| it.balance.request).map(|request| request.id).unwrap_or_default();
    Ok(match name {
        "connected" => {
            let task = state.payout_account(state.deployment()?.provider, seller)?.task.ok_or("no task")?.id;
            let account =
                ConnectedAccount { id, country: "DE".into(), is_ready: flag(arguments, "ready").unwrap_or(true) };
            PayoutReport::Account(AccountReport { seller, task, account: Some(account), link: None })
        }
        "transferred" => PayoutReport::Transfer(ProviderTransfer {
            id,
            seller,
            payout,
            currency,
            amount_minor: text(arguments)?.parse()?,
        }),
        _ => PayoutReport::NoTransfer {
            seller,
            currency,
            payout,
            failure: Some(id),
            is_final: flag(arguments, "final").unwrap_or(true),
        },
    })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_balance(&self, arguments: &mut Arguments) -> Fallible<String> {
        let own = BalanceFilter::Seller(UserId(subject(arguments, self)?));
        let Some(SellerBalance { balance, next_due_ms, .. }) = query::balances(self.state(), own, None, 1)?.rows.pop()
        else {
            return Ok("none".into());
        };
        let more = [
            optional("next due", next_due_ms.map(time)),
            optional("requested", balance.request.map(|it| it.amount_minor)),
            optional("failure", balance.failure),
            optional("refunds waiting", balance.tagged.uncovered_minor),
        ];
        Ok(format!(
            "pending {}, due {}, paid out {}{}",
            balance.pending_minor,
            balance.due_minor,
            balance.paid_out_minor,
            more.concat()
        ))
    }

    pub(super) fn printed_statement(&self, arguments: &mut Arguments) -> Fallible<String> {
        let own = StatementFilter { seller: Some(UserId(subject(arguments, self)?)), ..Default::default() };
        let rows = query::statement(self.state(), own, None, PAGE_ROWS_MAX)?.rows;
        Ok(rows
            .iter()
            .rev()
            .map(|line| format!("{} {}", words(line.row.kind), line.row.amount_minor))
            .collect::<Vec<_>>()
            .join(", "))
    }
}
