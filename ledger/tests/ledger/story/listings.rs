//! Listings and the operator's catalogue in stories. Face values are in US cents, and `none` removes a value.
//!
//! | line | meaning |
//! |---|---|
//! | `ann: together whole 1 2 [price=20] [note=…] [face=1500] [sent=true] [ids="a b"] [event=… starts=…]` | seats of row A as one listing, which is `any`, `no_single` or `whole` |
//! | `ann: change_listing t1 [price=…] [split=…] [note=…] [face=…] [on_sale=false] [event=… starts=…]` | a change of all its tickets |
//! | `ann: remark t1 [note=…] [face=…]` | an edit of one |
//! | `face_values optional\|required\|highest` | the operator's rule |
//! | `bar t1 "Reason" [listing=true]`, `unbar t1 [listing=true]` | an operator's withdrawal, and its end |
//! | `merge s1 s2`, `lift s1` | one batch of a merge, and the end of its redirect |
//! | `listing t1`, `merge_effect s1 s2`, `similar "Name" "Venue" "50:00:00"` | prints them |

use std::fmt::Write as _;

use holdfast_ledger::command::{Command, Edit, ListingChange, ListingCorrection, NewTicket, TicketEdit};
use holdfast_ledger::entities::{FaceValues, Remarks, Split, TicketDetails, TicketFields};
use holdfast_ledger::id::{ShowId, TicketId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::ListingRefusal;
use holdfast_ledger::query;
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, clock, details, number, subject};
use super::describe::{money, optional, time, words};
use super::edits::{removable, value};
use super::names::Names;
use super::shows::{flag, text};
use super::{DAY_MS, Fallible, Story};

pub const COMMANDS: &[&str] = &["together", "change_listing", "remark", "face_values", "bar", "unbar", "merge", "lift"];

fn split(word: &str) -> Fallible<Split> {
    let all = [Split::Any, Split::NoSingle, Split::Whole];
    Ok(all.into_iter().find(|split| words(split) == word).ok_or("which split?")?)
}

pub fn parse<S: Write>(name: &str, arguments: &mut Arguments, story: &Story<S>) -> Fallible<Command> {
    let tagged = Default::default();
    Ok(match name {
        "together" => together(arguments)?,
        "change_listing" => Command::ChangeListing {
            ticket: TicketId(subject(arguments, story)?),
            change: ListingChange {
                price: value(arguments, "price")?,
                split: arguments.take_key("split").map(split).transpose()?,
                note: removable(arguments, "note")?,
                face_value_minor: removable(arguments, "face")?,
                on_sale: value(arguments, "on_sale")?,
                correction: details(arguments)?
                    .map(|details| Box::new(ListingCorrection { details: details.into(), ..Default::default() })),
            },
        },
        "remark" => Edit::Ticket(TicketEdit {
            ticket: TicketId(subject(arguments, story)?),
            note: removable(arguments, "note")?,
            face_value_minor: removable(arguments, "face")?,
            ..TicketEdit::default()
        })
        .into_command(),
        "face_values" => {
            let rule = match text(arguments)?.as_str() {
                "optional" => FaceValues::Optional,
                "required" => FaceValues::Required,
                _ => FaceValues::HighestPrice,
            };
            Command::SetFaceValues { rule, tagged }
        }
        "bar" => {
            let ticket = TicketId(subject(arguments, story)?);
            Command::BarTickets { ticket, reason: text(arguments)?, with_listing: flag(arguments, "listing"), tagged }
        }
        "unbar" => {
            let ticket = TicketId(subject(arguments, story)?);
            Command::UnbarTickets { ticket, with_listing: flag(arguments, "listing"), tagged }
        }
        "merge" => {
            let show = ShowId(subject(arguments, story)?);
            Command::MergeShows { show, into: ShowId(subject(arguments, story)?), tagged }
        }
        _ => Command::LiftMerge { show: ShowId(subject(arguments, story)?), tagged },
    })
}

fn together(arguments: &mut Arguments) -> Fallible<Command> {
    let split = split(&text(arguments)?)?;
    let price = arguments.take_key("price").unwrap_or("20").parse()?;
    let details = details(arguments)?.unwrap_or_default();
    let tagged = TicketFields {
        sent_by_seller: flag(arguments, "sent").then_some(()),
        note: value(arguments, "note")?,
        face_value_minor: number(arguments, "face")?,
        ..Default::default()
    };
    let mut ids = arguments.take_key("ids").unwrap_or_default().split_whitespace();
    let ticket = |seat: &str| {
        let new = NewTicket {
            title: details.event_name.clone().unwrap_or("Seat".into()),
            price,
            currency: Currency::USD,
            external_id: ids.next().map(String::from),
            details: TicketDetails { row: Some("A".into()), seat: Some(seat.into()), ..details.clone() },
        };
        (new, Default::default(), tagged.clone())
    };
    let tickets = std::iter::from_fn(|| arguments.next_pos()).map(ticket).collect();
    Ok(Command::ListTogether { tickets, split, tagged: Default::default() })
}

fn remarks(Remarks { note, face_value_minor }: &Remarks) -> String {
    optional(", note", note.as_ref()) + &optional(", face value", *face_value_minor)
}

impl Names {
    pub(super) fn listing_refusal(&self, refusal: &ListingRefusal) -> String {
        match refusal {
            ListingRefusal::SplitNotAllowed { ticket, quantities } => format!("{} {quantities:?}", self.of(ticket.0)),
            ListingRefusal::NoLine { ticket } | ListingRefusal::Barred { ticket } => self.of(ticket.0),
            ListingRefusal::Changed { remarks: changes, .. } => changes.iter().fold(String::new(), |told, it| {
                format!("{told}[{} was{}; is{}]", self.of(it.ticket.0), remarks(&it.before), remarks(&it.after))
            }),
            ListingRefusal::FaceValueRequired => String::new(),
            ListingRefusal::AboveFaceValue { face_minor, currency } => money(*face_minor, *currency),
            ListingRefusal::ShowMerged { into: show } | ListingRefusal::ShowBegun { show } => self.of(show.0),
            ListingRefusal::Invalid(field) => words(field),
        }
    }
}

impl<S: Write> Story<S> {
    pub(super) fn printed_listings(&self, name: &str, arguments: &mut Arguments) -> Fallible<String> {
        let (state, now_ms) = (self.state(), self.state().meta().now_ms);
        let mut told = String::new();
        match name {
            "listing" => {
                let id = TicketId(subject(arguments, self)?);
                let ticket = query::ticket(state, id)?.ok_or("no ticket")?;
                let listing = query::listing(state, id, &ticket)?;
                let quantities = query::listing_quantities(state, &ticket, &listing, now_ms)?;
                writeln!(told, "{} sells {quantities:?}", words(ticket.split()))?;
                for (id, ticket) in listing {
                    let shown = self.names.show(state.store(), &self.names.of(id.0))?;
                    let barred = optional(", barred:", ticket.tagged.barred.as_ref());
                    writeln!(told, "{shown}{}{barred}", remarks(&ticket.tagged.remarks()))?;
                }
            }
            "merge_effect" => {
                let (show, into) = (ShowId(subject(arguments, self)?), ShowId(subject(arguments, self)?));
                let target = query::show(state, into)?.ok_or("no show")?;
                let source = query::show(state, show)?.ok_or("no show")?;
                let effect = query::merge_effect(state, (show, &source), (into, &target), now_ms)?;
                writeln!(told, "buyers {:?}", effect.buyers)?;
                for (ticket, _, _, deadline_ms) in effect.deadlines {
                    writeln!(told, "{} is to be sent by {}", self.names.of(ticket.0), time(deadline_ms))?;
                }
                for (ticket, _, other) in effect.staying {
                    let cause = other.map_or("its order or listing".into(), |other| self.names.of(other.0));
                    writeln!(told, "{} stays because of {cause}", self.names.of(ticket.0))?;
                }
            }
            _ => {
                let (name, venue) = (text(arguments)?, text(arguments)?);
                let shows = query::similar_shows(state, &name, &venue, DAY_MS + clock(&text(arguments)?)?)?;
                let names: Vec<_> = shows.iter().map(|(id, _)| self.names.of(id.0)).collect();
                told = format!("[{}]", names.join(" "));
            }
        }
        Ok(told)
    }
}
