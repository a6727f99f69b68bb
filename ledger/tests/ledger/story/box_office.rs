//! The box office in stories.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: issue s1 cash "2" [in=c1] [named=Child] [seen=20] [name=…] [email=…]` | the best available; `t1 t2` in place of the quantity names seats, and `"t1 Child"` has a price of its own |
//! | `ann: hold s1 "2" [external=…] …` | like `issue`, which also takes an external id |
//! | `ann: hold s1 "2" external=… replace=true`, `ann: extend_hold o1` | changes of a hold |
//! | `ann: confirm_hold s1 o1 cash [name=…] [email=…] [external=…] [again=true]`, `ann: release_hold o1 [version=N]` | the end of a hold |
//! | `ann: exchange s1 o1 t1 t2 to=s2 for="t7 t8"` | an exchange; `for=c2` takes the best of a category, and `leave=true` leaves add-ons |
//! | `bob: buyer_name o1 "Bob Miller"` | the name in an order |
//! | `ann: refund_order s1 o1 [t1 t2] [amount=10]`, `ann: repaid s1 o1`, `ann: relist_refunded s1 o1 t1` | refunds |
//! | `ann: unpaid s1 o1`, `ann: withdraw_refunds s1 o1 "reason"` | claims that end without money |
//! | `gus: order_email o1 "b@example.org"`, `ann: correct_buyer s1 o1 "b@example.org"`, `ann: resend_order s1 o1`, `resend_any_order o1` | the buyer's email |
//! | `find_orders s1 ["words"]`, `find_external s1 "id"`, `tills s1`, `repayments s1` | prints the state. The first three also take an organiser, for all their dates |

use std::collections::BTreeMap;

use holdfast_ledger::command::{
    Claims, Command, Confirmation, Exchange, ExchangeFields, ExchangeStock, Issue, IssueFields, IssueItem, IssueStock,
    RefundPart, StaffOrder,
};
use holdfast_ledger::entities::{IssueMethod, Till};
use holdfast_ledger::id::{CategoryId, OrderId, ShowId, TicketId, UserId};
use holdfast_ledger::query::{self, Dates, TillRow};
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, number, subject};
use super::seasons::despite;
use super::shows::{text, with_price};
use super::{Fallible, Story};

pub const COMMANDS: &[&str] = &[
    "issue",
    "hold",
    "confirm_hold",
    "release_hold",
    "extend_hold",
    "exchange",
    "buyer_name",
    "order_email",
    "refund_order",
    "repaid",
    "unpaid",
    "withdraw_refunds",
    "relist_refunded",
    "correct_buyer",
    "resend_order",
    "resend_any_order",
];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    if name == "resend_any_order" {
        return Ok(Command::ResendAnyOrder { order: OrderId(subject(arguments, story)?), tagged: Default::default() });
    }
    if name == "buyer_name" {
        return Ok(Command::SetBuyerName { order: OrderId(subject(arguments, story)?), name: text(arguments)? });
    }
    if name == "order_email" {
        let order = OrderId(subject(arguments, story)?);
        return Ok(Command::SetOrderEmail { order, email: text(arguments)?, tagged: Default::default() });
    }
    if name == "extend_hold" {
        return Ok(Command::ExtendHold { order: OrderId(subject(arguments, story)?), tagged: Default::default() });
    }
    if name == "release_hold" {
        let (order, version) = (OrderId(subject(arguments, story)?), number(arguments, "version")?);
        return Ok(Command::ReleaseHold { order, version, tagged: Default::default() });
    }
    let show = ShowId(subject(arguments, story)?);
    if name == "issue" || name == "hold" {
        let method = (name == "issue").then(|| method(arguments)).transpose()?;
        return issue(show, method, arguments, story);
    }
    let order = OrderId(subject(arguments, story)?);
    Ok(match name {
        "confirm_hold" => {
            let (name, email, tagged) = buyer(arguments);
            let confirmation = Box::new(Confirmation { show, order, method: method(arguments)?, name, email });
            Command::ConfirmHold { confirmation, tagged }
        }
        "refund_order" => Command::RefundShowOrder { show, order, part: refund_part(arguments, story)? },
        "exchange" => {
            let to = arguments.take_key("to").map(|name| story.names.id(name)).transpose()?.map_or(show, ShowId);
            let stock = match arguments.take_key("for").ok_or("for what?")? {
                category if category.starts_with('c') => ExchangeStock::Best(CategoryId(story.names.id(category)?)),
                seats => ExchangeStock::Seats(
                    seats.split(' ').map(|name| story.names.id(name).map(TicketId)).collect::<Fallible<_>>()?,
                ),
            };
            let (leaves_add_ons, despite_renewal) = (arguments.take_key("leave").map(drop), despite(arguments, story)?);
            let tagged = ExchangeFields { leaves_add_ons, despite_renewal };
            let exchange = Exchange { tickets: tickets(arguments, story)?, to, stock };
            Command::ExchangeTickets { show, order, exchange, tagged }
        }
        "repaid" => Command::RecordRepaid { show, order },
        "unpaid" => Command::RecordUnpaid { show, order, tagged: Default::default() },
        "withdraw_refunds" => Command::WithdrawClaim {
            order,
            claims: Claims::OfBoxOffice(show),
            reason: text(arguments)?,
            tagged: Default::default(),
        },
        "relist_refunded" => Command::RelistRefunded { show, order, tickets: tickets(arguments, story)? },
        "correct_buyer" => Command::CorrectBuyerEmail { show, order, email: text(arguments)? },
        _ => Command::ResendOrder { show, order },
    })
}

fn tickets<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<Vec<TicketId>> {
    std::iter::from_fn(|| arguments.next_pos()).map(|name| story.names.id(name).map(TicketId)).collect()
}

/// Reads an amount or tickets. Without either, it is the whole order.
pub fn refund_part<S: Write>(arguments: &mut Arguments, story: &Story<S>) -> Fallible<RefundPart> {
    let amount = arguments.take_key("amount").map(str::parse).transpose()?.map(RefundPart::Amount);
    let named = Some(tickets(arguments, story)?).filter(|tickets| !tickets.is_empty());
    Ok(amount.or(named.map(RefundPart::Tickets)).unwrap_or(RefundPart::All))
}

pub fn method(arguments: &mut Arguments) -> Fallible<IssueMethod> {
    let name = text(arguments)?;
    Ok(IssueMethod::ALL.into_iter().find(|it| it.name() == name).ok_or("which method?")?)
}

/// Reads the name, the address and the external id of an order.
fn buyer(arguments: &mut Arguments) -> (String, Option<String>, IssueFields) {
    let [name, email, external_id] = ["name", "email", "external"].map(|key| arguments.take_key(key).map(String::from));
    let code = arguments.take_key("code").map(Into::into);
    let total = arguments.take_key("total").map(|total| total.parse().expect("an amount"));
    let replaces = arguments.take_key("replace").map(|_| ());
    let paid_again = arguments.take_key("again").map(|_| ());
    let tagged = IssueFields { external_id, code, total, replaces, paid_again, ..IssueFields::default() };
    (name.unwrap_or_default(), email, tagged)
}

fn issue<S: Write>(
    show: ShowId,
    method: Option<IssueMethod>,
    arguments: &mut Arguments,
    story: &Story<S>,
) -> Fallible<Command> {
    let category = arguments.take_key("in").map(|name| story.names.id(name)).transpose()?.map(CategoryId);
    let named = arguments.take_key("named");
    let price_seen = arguments.take_key("seen").map(str::parse).transpose()?;
    let mut items = Vec::new();
    while let Some(words) = arguments.next_pos() {
        let (wanted, price_name) = with_price(words, named);
        let (stock, quantity) = match wanted.parse() {
            Ok(quantity) => (IssueStock::Best(category), quantity),
            Err(_) => (IssueStock::Seat(TicketId(story.names.id(wanted)?)), 1),
        };
        items.extend(std::iter::repeat_n(IssueItem { stock, price_name, price_seen }, quantity));
    }
    let (name, email, tagged) = buyer(arguments);
    let tagged = IssueFields { despite_renewal: despite(arguments, story)?, ..tagged };
    Ok(match method {
        Some(method) if tagged == IssueFields::default() => {
            Command::IssueTickets(Box::new(Issue { show, items, method, name, email }))
        }
        _ => Command::IssueOrHold { order: Box::new(StaffOrder { show, items, method, name, email }), tagged },
    })
}

impl<S: Write> Story<S> {
    pub(super) fn printed_box_office(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, show) = (self.state(), ShowId(subject(arguments, self)?));
        let dates =
            if query::show(state, show)?.is_some() { Dates::Show(show) } else { Dates::Organiser(UserId(show.0)) };
        if dates != Dates::Show(show) && !state.is_filled() {
            arguments.next_pos();
            return Ok("not indexed".into());
        }
        let mut lines = Vec::new();
        if name == "tills" {
            let mut sums: BTreeMap<_, Till> = BTreeMap::new();
            for TillRow { staff, method, till, .. } in query::tills(state, dates, 0, None, 100)?.rows {
                sums.entry((self.names.of(staff.0), method.name())).or_default().add(&till);
            }
            for ((staff, method), Till { tickets, taken_minor, repaid_minor, .. }) in sums {
                lines.push(format!("{staff} {method}: {tickets} tickets, {taken_minor} taken, {repaid_minor} repaid"));
            }
        } else {
            let orders = match name {
                "repayments" => query::repayments_due(state, show, None, 100)?,
                "find_external" => query::orders_by_external_id(state, dates, &text(arguments)?, None, 100)?,
                _ => {
                    let mut search = query::OrderSearch::new(dates, arguments.next_pos().unwrap_or_default());
                    while !search.prepare(state)? {}
                    query::orders_of_show(state, &search, None, 100)?
                }
            };
            for (id, order) in orders.rows {
                let name = query::buyer_name(state, id, &order)?.map(|name| format!(" {name:?}"));
                lines.push(format!("{}{}", self.names.of(id.0), name.unwrap_or_default()));
            }
        }
        Ok(if lines.is_empty() { "none".into() } else { lines.join("; ") })
    }
}
