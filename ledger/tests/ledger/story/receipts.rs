//! Tax, receipts and organisers' webhooks in stories.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: taxed s1 "Stalls" price=20 rate="7.7" …` | like `category`, with a tax rate |
//! | `ann: own_webhook "https://…" [id=w1] [secret=…] [type=…]`, `ann: remove_own_webhook w1` | an organiser's webhook |
//! | `bookings ann` | prints a seller's bookings, and the totals of their resales |
//! | `receipts o1` | prints the tickets that each receipt of an order names |
//! | `ann: correct_receipts o1` | adds the order's present customer to its receipts |
//! | `customer o1` | prints the customer on each receipt of an order, with its labels and its correction |

use holdfast_ledger::command::{Command, PricedCategory};
use holdfast_ledger::entities::{BookingLine, Customer, CustomerLine};
use holdfast_ledger::event::EventType;
use holdfast_ledger::id::{CategoryId, OrderId, ShowId, UserId, WebhookId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, subject};
use super::describe::{optional, time};
use super::{Fallible, Story};

pub const COMMANDS: &[&str] = &["taxed", "correct_receipts", "own_webhook", "remove_own_webhook"];

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let id = arguments.take_key("id").map(|name| story.names.id(name)).transpose()?;
    Ok(match name {
        "taxed" => {
            let (show, tax_rate) =
                (ShowId(subject(arguments, story)?), arguments.take_key("rate").unwrap_or("0").parse()?);
            let priced = PricedCategory { tax_rate, ..PricedCategory::plain(super::shows::new_category(arguments)?) };
            Command::PutPricedCategory { show, category: id.map(CategoryId), priced: Box::new(priced) }
        }
        "correct_receipts" => {
            Command::CorrectReceipts { order: OrderId(subject(arguments, story)?), tagged: Default::default() }
        }
        "own_webhook" => Command::PutOrganiserWebhook {
            webhook: id.map(WebhookId),
            url: arguments.next_pos().ok_or("where?")?.into(),
            secret: arguments.take_key("secret").map(Into::into),
            event_types: arguments.take_key("type").and_then(EventType::from_name).into_iter().collect(),
        },
        _ => Command::RemoveOrganiserWebhook { webhook: WebhookId(subject(arguments, story)?) },
    })
}

fn labelled(lines: &[CustomerLine]) -> String {
    let line = |line: &CustomerLine| format!("{}={}", line.label.as_deref().unwrap_or("name"), line.value);
    Vec::from_iter(lines.iter().map(line)).join(" ")
}

impl<S: Write> Story<S> {
    pub(super) fn printed_receipts(&self, arguments: &mut Arguments) -> Fallible<String> {
        let (state, order) = (self.state(), OrderId(subject(arguments, self)?));
        let mut printed = Vec::new();
        for (number, booking) in query::bookings_of_order(state, order)?.into_iter().enumerate() {
            let row = query::order(state, order)?.expect("a booking has its order");
            let rows = query::OrderRows::read(state, order, &row)?;
            let booking = query::receipt_record(state, &rows, number, booking)?.booking;
            let tickets: Vec<_> = booking.lines.iter().map(|line| self.names.of(line.ticket.0)).collect();
            printed.push(format!("{:?}: {}", booking.kind, tickets.join(", ")));
        }
        Ok(printed.join("\n"))
    }

    pub(super) fn printed_customer(&self, arguments: &mut Arguments) -> Fallible<String> {
        let (state, id) = (self.state(), OrderId(subject(arguments, self)?));
        let order = query::order(state, id)?.ok_or("no such order")?;
        let mut printed = Vec::new();
        for booking in query::bookings_of_order(state, id)? {
            let Customer { text, tagged } = query::receipt_customer(state, id, &order, &booking)?.unwrap_or_default();
            let customer = if text.is_empty() { "none" } else { &text };
            let answers = optional("as", tagged.answers.as_deref().map(labelled));
            let correction = tagged.correction.map(|it| format!("{} to {}", time(it.time_ms), labelled(&it.lines)));
            let correction = optional("corrected at", correction);
            let says_online = query::issuer(state, &booking)?.is_some_and(|it| it.tagged.says_online.is_some());
            let wording = if says_online { "" } else { ", in the earlier wording" };
            printed.push(format!("{:?}: {customer}{answers}{correction}{wording}", booking.kind));
        }
        Ok(printed.join("\n"))
    }

    pub(super) fn printed_bookings(&self, arguments: &mut Arguments) -> Fallible<String> {
        let (state, seller) = (self.state(), UserId(subject(arguments, self)?));
        let line = |line: &BookingLine| {
            let (ticket, resale) = (self.names.of(line.ticket.0), if line.is_resale { " (resale)" } else { "" });
            format!("{ticket} {} with {} at {} %{resale}", line.gross_minor, line.tax_minor, line.tax_rate)
        };
        let mut printed = Vec::new();
        for (order, booking) in query::bookings_of_seller(state, seller, (0, u64::MAX), None, 100)?.rows {
            printed.push(format!(
                "{} {} {:?} {:?}{}{}: {}",
                time(booking.booked_ms),
                self.names.of(order.0),
                booking.kind,
                booking.method,
                optional("as", booking.receipt),
                optional("from", query::issuer(state, &booking)?.map(|issuer| issuer.name)),
                booking.lines.iter().map(line).collect::<Vec<_>>().join(", "),
            ));
        }
        for resales in query::takings_of_seller(state, seller)?.into_iter().map(|row| row.resales) {
            let sentence = format!("{} replaced, {} to resellers", resales.replaced, resales.refunded_minor);
            printed.extend((resales != Default::default()).then_some(sentence));
        }
        Ok(if printed.is_empty() { "none".into() } else { printed.join("\n") })
    }
}
