//! Transfers and resales in stories. Transfers are called `x1`, and resales `y1`.
//!
//! | line | meaning |
//! |---|---|
//! | `bob: send t1 t2 [email=…]`, `carol: accept x1`, `bob: take_back x1` | a transfer |
//! | `bob: resell t1 price=15`, `bob: unlist t1` | a resale |
//! | `code t1 o1 [issue=N]` | prints the holder of a code, or why it is void |
//! | `resale_offers s1` | prints the listings that can be bought |

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{ResaleStatus, TransferStatus};
use holdfast_ledger::event::{Event, EventBody};
use holdfast_ledger::id::{OrderId, ShowId, TicketId, TransferId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;
use holdfast_ledger::validity::Code;

use super::arguments::{Arguments, number, subject};
use super::describe::{money, time, words};
use super::names::Names;
use super::{Fallible, Story};

/// Reads a command about a transfer or a resale.
pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    Ok(match name {
        "send" => {
            let email = arguments.take_key("email").map(String::from);
            let tickets = std::iter::from_fn(|| arguments.next_pos()).map(|name| story.names.id(name).map(TicketId));
            Command::OfferTransfer { tickets: tickets.collect::<Fallible<_>>()?, email }
        }
        "accept" => match (TransferId(subject(arguments, story)?), arguments.take_key("at")) {
            (transfer, Some(email)) => {
                Command::AcceptTransferAt { transfer, email: email.into(), tagged: Default::default() }
            }
            (transfer, None) => Command::AcceptTransfer { transfer },
        },
        "take_back" => Command::CancelTransfer { transfer: TransferId(subject(arguments, story)?) },
        "resell" => Command::ListResale {
            ticket: TicketId(subject(arguments, story)?),
            price: arguments.take_key("price").ok_or("at which price?")?.parse()?,
        },
        _ => Command::WithdrawResale { ticket: TicketId(subject(arguments, story)?) },
    })
}

impl<S: Write> Story<S> {
    /// Returns the holder of a code, or why it is void.
    pub(super) fn code(&self, arguments: &mut Arguments) -> Fallible<String> {
        let (ticket, order) = (TicketId(subject(arguments, self)?), OrderId(subject(arguments, self)?));
        let issue = number(arguments, "issue")?.unwrap_or(0) as u32;
        let validity = match query::validity(self.state(), Code { ticket, order, issue })? {
            Ok(holder) => format!("valid for {}", self.names.of(holder.0)),
            Err(void) => format!("void: {}", void.name()),
        };
        Ok(format!("code {} {} issue {issue} is {validity}", self.names.of(ticket.0), self.names.of(order.0)))
    }

    pub(super) fn resale_offers(&self, arguments: &mut Arguments) -> Fallible<String> {
        let (show, now_ms) = (ShowId(subject(arguments, self)?), self.state().meta().now_ms);
        let offers = query::resale_offers(self.state(), show, now_ms, None, 100)?.rows;
        let offers = offers.iter().map(|(id, row)| format!("{} {}", self.names.of(id.0), row.price_minor));
        Ok(format!("resale offers: [{}]", offers.collect::<Vec<_>>().join(", ")))
    }
}

impl Names {
    /// Formats the body of an event about a transfer or a resale.
    pub(super) fn offer(&self, event: &Event) -> String {
        match &event.body {
            EventBody::Transfer { sender, tickets, status, ends_ms, .. } => {
                let tickets = tickets.iter().map(|(ticket, issue)| format!("{} issue {issue}", self.of(ticket.0)));
                let status = match status {
                    TransferStatus::Offered => format!("until {}", time(*ends_ms)),
                    TransferStatus::Accepted { by } => format!("to {}", self.of(by.0)),
                    TransferStatus::Cancelled(reason) => words(reason),
                };
                format!("from {}, {status}: {}", self.of(sender.0), tickets.collect::<Vec<_>>().join(", "))
            }
            EventBody::Resale { reseller, ticket, listing, price_minor, currency, status, ends_ms, .. } => {
                let status = match status {
                    ResaleStatus::Listed => format!("until {}", time(*ends_ms)),
                    ResaleStatus::Sold { refund_minor } => format!("refund {}", money(*refund_minor, *currency)),
                    ResaleStatus::Ended(reason) => words(reason),
                };
                let [reseller, ticket, listing] = [reseller.0, ticket.0, listing.0].map(|id| self.of(id));
                format!("{ticket} of {reseller} as {listing} for {}, {status}", money(*price_minor, *currency))
            }
            other => panic!("{other:?} is no offer"),
        }
    }
}
