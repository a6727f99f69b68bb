//! Refunds of single tickets in stories. Refunds are called `f1`, `f2` …
//!
//! | line | meaning |
//! |---|---|
//! | `refund_lines o1 [t1 t2] [amount=10]`, `retry_refund o1 f1` | an operator's refund |
//! | `bob: ask_tickets o1 [t1 t2]`, `ann: grant_request o1`, `ann: refuse_request o1 [reason=…]` | a request, and its decision |
//! | `payments: result p1 f1 pending\|done\|failed\|key_used [attempt=N]` | the result of an attempt |
//! | `payments: outside p1 500 [failure=…] [version=N]` | the sum of the refunds made at the provider |
//! | `payments: lost_refund p1 "5000" "none" [number=N]` | a refund that a restore has lost, by line |
//! | `payments: report p1 "re_1 500 pending\|done\|failed" [disputed=500] [version=N]` | refunds at the provider |
//! | `payments: report_lost pi_1 "re_1 500 done" [found=2000] [order=o1] [dispute=lost] [rejected=CODE]` | those of a lost charge |
//! | `paid_by_hand o1 f1`, `withdraw_claim o1 f1 reason=…`, `resume_sale s1` | an operator's decisions |
//! | `account o1`, `owed`, `lost pi_1`, `refunds o1`, `refund_sums s1`, `takings ann [in=s1]`, `requests ann` | prints the state |

use holdfast_ledger::command::{
    Claims, Command, LostChargeReport, RefundPart, RefundResult, ReportedRefund, ReportedState,
};
use holdfast_ledger::entities::{
    ChargeAccount, Dispute, OrderRefund, RefundChannel, RefundLine, RefundReason, RefundStatus,
};
use holdfast_ledger::id::{Id, OrderId, PaymentId, RefundId, ShowId, TicketId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, number, subject};
use super::describe::words;
use super::names::Names;
use super::{Fallible, Story};

pub const COMMANDS: &[&str] = &[
    "refund_lines",
    "retry_refund",
    "ask_tickets",
    "grant_request",
    "refuse_request",
    "result",
    "outside",
    "lost_refund",
    "report",
    "report_lost",
    "paid_by_hand",
    "resume_sale",
    "withdraw_claim",
];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    if name == "report_lost" {
        return report_lost(arguments, story);
    }
    let id = subject(arguments, story)?;
    let order = OrderId(id);
    let reason = arguments.take_key("reason").unwrap_or_default().to_string();
    Ok(match name {
        "refund_lines" => {
            let amount = arguments.take_key("amount").map(str::parse).transpose()?.map(RefundPart::Amount);
            let part = amount.or(tickets(arguments, story)?.map(RefundPart::Tickets));
            Command::RefundLines { order, part: part.unwrap_or(RefundPart::All) }
        }
        "retry_refund" => Command::RetryRefund { order, refund: RefundId(subject(arguments, story)?) },
        "paid_by_hand" => Command::RecordManualRefund { order, refund: RefundId(subject(arguments, story)?) },
        "withdraw_claim" => {
            let claims = Claims::One(RefundId(subject(arguments, story)?));
            Command::WithdrawClaim { order, claims, reason, tagged: Default::default() }
        }
        "resume_sale" => Command::ResumeSale { show: ShowId(id) },
        "ask_tickets" => Command::AskTicketRefund { order, tickets: tickets(arguments, story)?, reason },
        "grant_request" | "refuse_request" => {
            Command::AnswerRefundRequest { order, grant: name == "grant_request", reason }
        }
        _ => record(name, PaymentId(id), arguments, story)?,
    })
}

fn record<S: Write>(name: &str, payment: PaymentId, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    Ok(match name {
        "result" => {
            let refund = RefundId(subject(arguments, story)?);
            let result = match arguments.next_pos() {
                Some("pending") => RefundResult::Pending,
                Some("done") => RefundResult::Done,
                Some("failed") => RefundResult::Failed("lost_or_stolen_card".into()),
                Some("key_used") => RefundResult::KeyUsed,
                _ => return Err("which result?".into()),
            };
            let attempt = number(arguments, "attempt")?.unwrap_or(0) as u32;
            Command::RecordRefundResult { payment, refund, attempt, result }
        }
        "report" => {
            let current = query::payment(story.state(), payment)?.map_or(0, |payment| payment.version);
            Command::RecordProviderRefunds {
                payment,
                version: number(arguments, "version")?.unwrap_or(current),
                disputed_minor: number(arguments, "disputed")?,
                refunds: reported(arguments)?,
            }
        }
        "outside" => {
            let current = query::payment(story.state(), payment)?.map_or(0, |payment| payment.version);
            Command::RecordOutsideRefunds {
                payment,
                version: number(arguments, "version")?.unwrap_or(current),
                outside_minor: arguments.next_pos().ok_or("how much?")?.parse()?,
                failure: arguments.take_key("failure").map(String::from),
            }
        }
        _ => Command::RecordLostRefund {
            payment,
            refund: RefundId(Id::mint(0, 1_000, number(arguments, "number")?.unwrap_or(0) as u32)),
            reason: match arguments.take_key("for") {
                Some("amount") => RefundReason::Amount,
                Some("resale") => RefundReason::Resale,
                Some("cancellation") => RefundReason::Cancellation,
                _ => RefundReason::Operator,
            },
            amounts: std::iter::from_fn(|| arguments.next_pos()).map(|amount| amount.parse().ok()).collect(),
        },
    })
}

pub fn reported(arguments: &mut Arguments) -> Fallible<Vec<ReportedRefund>> {
    let refund = |text: &str| {
        let [id, amount, state] = text.split(' ').collect::<Vec<_>>()[..] else {
            return Err("id, amount, state".into());
        };
        let state = match state {
            "pending" => ReportedState::Pending,
            "done" => ReportedState::Done,
            _ => ReportedState::Failed("expired_or_canceled_card".into()),
        };
        Ok(ReportedRefund { id: id.into(), amount_minor: amount.parse()?, state })
    };
    std::iter::from_fn(|| arguments.next_pos()).map(refund).collect()
}

fn report_lost<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let intent_id = arguments.next_pos().ok_or("which?")?.to_string();
    let requested = query::lost_charge(story.state(), &intent_id)?.and_then(|charge| charge.requested_refund());
    let order = OrderId(arguments.take_key("order").map(|name| story.names.id(name)).transpose()?.unwrap_or_default());
    let report = LostChargeReport {
        found: number(arguments, "found")?.map(|minor| (order, minor, Currency::USD)),
        dispute: arguments.take_key("dispute").map(|status| match status {
            "lost" => Dispute::Lost,
            "opened" => Dispute::Opened,
            _ => Dispute::Won,
        }),
        disputed_minor: 0,
        rejected: arguments.take_key("rejected").zip(requested).map(|(failure, id)| (id, failure.into())),
        refunds: reported(arguments)?,
    };
    Ok(Command::ReportLostCharge { intent_id, report: Box::new(report) })
}

fn account(ChargeAccount { captured_minor, kept_minor, returned_minor, owed_minor, .. }: ChargeAccount) -> String {
    format!("{captured_minor} captured: {kept_minor} kept, {returned_minor} returned, {owed_minor} owed")
}

/// Formats how the money of a refund travels, unless the ledger requests it.
fn route(refund: &OrderRefund) -> String {
    let channel = (refund.channel != RefundChannel::Ledger).then(|| format!(", channel {}", words(refund.channel)));
    channel.into_iter().chain(refund.reference.iter().map(|id| format!(", {id}"))).collect()
}

fn tickets<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Option<Vec<TicketId>>> {
    let ids = std::iter::from_fn(|| arguments.next_pos()).map(|name| story.names.id(name).map(TicketId));
    Ok(Some(ids.collect::<Fallible<Vec<_>>>()?).filter(|tickets| !tickets.is_empty()))
}

impl<S: Write> Story<S> {
    pub(super) fn printed_owed(&self) -> Fallible<String> {
        let owed = query::refunds_owed(self.state(), None, 100)?.rows.into_iter();
        let owed =
            owed.map(|(_, id, it)| format!("{} {} {}", self.names.of(id.0), words(it.status), it.amount_minor()));
        let suspended = query::shows_suspended(self.state(), None, 100)?.rows.into_iter();
        let rows: Vec<_> = owed.chain(suspended.map(|(id, _)| format!("{} suspended", self.names.of(id.0)))).collect();
        Ok(format!("owed: [{}]", rows.join(", ")))
    }

    pub(super) fn printed_lost(&self, arguments: &mut Arguments) -> Fallible<String> {
        let intent_id = arguments.next_pos().ok_or("which?")?;
        let charge = query::lost_charge(self.state(), intent_id)?.ok_or("no such charge")?;
        let refunds =
            charge.refunds.iter().map(|(_, it)| format!("\n  {} {}{}", words(it.status), it.amount_minor(), route(it)));
        Ok(format!(
            "{intent_id} {}, {}{}",
            words(charge.status),
            account(charge.account()),
            refunds.collect::<String>()
        ))
    }

    pub(super) fn printed_about_refunds(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, names, id) = (self.state(), &self.names, subject(arguments, self)?);
        let lines: Vec<String> = match name {
            "refunds" => {
                let order = query::order(state, OrderId(id))?.ok_or("no such order")?;
                let refunds = query::refunds_of_order(state, OrderId(id), &order)?.into_iter();
                let refunds =
                    refunds.map(|(id, it)| (id, names.refund_line(it.reason, it.status, &it.lines) + &route(&it)));
                refunds.map(|(id, line)| format!("{} {line}", names.of(id.0))).collect()
            }
            "account" => {
                let order = query::order(state, OrderId(id))?.ok_or("no such order")?;
                let payment =
                    query::payment(state, *order.payments.last().ok_or("no payment")?)?.ok_or("no payment")?;
                query::charge_account(state, &payment, &order)?.into_iter().map(account).collect()
            }
            "refund_sums" => {
                let sums = query::refund_sums(state, ShowId(id))?.into_iter();
                let sums = sums.map(|(_, it)| [it.owed, it.pending, it.done, it.failed].map(|sum| sum.amount_minor));
                sums.map(|[owed, pending, done, failed]| {
                    format!("owed {owed}, pending {pending}, done {done}, failed {failed}")
                })
                .collect()
            }
            "takings" => {
                let rows = match arguments.take_key("in") {
                    Some(show) => query::takings_of_show(state, UserId(id), ShowId(names.id(show)?))?,
                    None => query::takings_of_seller(state, UserId(id))?,
                };
                let rows = rows.into_iter().map(|row| row.takings);
                rows.map(|it| format!("{} sold for {}, {} earned", it.sales, it.sold_minor, it.earned_minor()))
                    .collect()
            }
            _ => {
                let requests = query::refund_requests_of_seller(state, UserId(id), None, 100)?.rows;
                requests.iter().map(|(order, ..)| names.of(order.0)).collect()
            }
        };
        Ok(if lines.is_empty() { "none".into() } else { lines.join("\n") })
    }
}

impl Names {
    pub(super) fn refund_line(&self, reason: RefundReason, status: RefundStatus, lines: &[RefundLine]) -> String {
        let lines: Vec<_> = lines.iter().map(|it| format!("{} {}", self.of(it.ticket.0), it.amount_minor)).collect();
        format!("{} ({}): {}", words(status), words(reason), lines.join(", "))
    }
}
