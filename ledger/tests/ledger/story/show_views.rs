//! Prints shows in stories, through the queries that the API uses.
//!
//! | line | prints |
//! |---|---|
//! | `shows ["words"]`, `dates "Gala"`, `shows_of ann` | the listed shows, those of one name, those of a seller |
//! | `stock s1`, `offers s1`, `map s1` | its numbers, its free tickets by price, its seats with `.` for a taken one |
//! | `free s1` | the free tickets of each category |
//! | `summary ann 3`, `from_waiting_list o1` | the summary of sales of a user's version; who placed an order |
//! | `precheck bob ticket=t1 [key=…]`, `precheck bob s1 2` | the refusal that an order gets without a log entry |
//! | `duplicates`, `sales ann`, `held bob` | seats with several tickets, a seller's statement, a buyer's tickets |

use holdfast_ledger::command::{Actor, Command, IdempotencyKey, Seen, Submitted, Wanted};
use holdfast_ledger::entities::{Listing, Show, StockClass};
use holdfast_ledger::id::{Id, ShowId, TicketId, UserId};
use holdfast_ledger::outcome::{Closed, Refusal};
use holdfast_ledger::query::{self, Page, SaleRecord, SegmentView, ShowFilter};
use holdfast_ledger::storage::store::Write;

use super::arguments::{Arguments, subject};
use super::describe::{money, optional, time, words};
use super::names::Names;
use super::shows::{party, text};
use super::{Fallible, Story};

pub fn joined(items: impl Iterator<Item = String>, by: &str) -> String {
    Some(items.collect::<Vec<_>>().join(by)).filter(|text| !text.is_empty()).unwrap_or_else(|| "none".into())
}

impl<S: Write> Story<S> {
    /// Runs a command that prints something about shows; `None` for any other.
    pub(super) fn printed_about_shows(&self, name: &str, arguments: &mut Arguments) -> Fallible<Option<String>> {
        let (state, now_ms) = (self.state(), self.state().meta().now_ms);
        let shows = |page: Page<(ShowId, Show)>| self.listed(page.rows.iter().map(|(id, _)| id.0));
        Ok(Some(match name {
            "shows" => {
                let filter = ShowFilter { search: arguments.next_pos().map(String::from), ..ShowFilter::default() };
                shows(query::shows(state, &filter, None, 100)?)
            }
            "dates" => shows(query::shows_named(state, &text(arguments)?, None, None, 100)?),
            "shows_of" => shows(query::shows_of_seller(state, UserId(subject(arguments, self)?), 0, None, 100)?),
            "precheck" => {
                let (buyer, key) = (self.names.signed_in(&text(arguments)?)?, arguments.take_key("key"));
                let idempotency = key.map(|key| IdempotencyKey { key: key.into(), request_hash: 0 });
                let command = match arguments.take_key("ticket") {
                    Some(name) => {
                        let wanted = Wanted { ticket: TicketId(self.names.id(name)?), seen: Seen::Nothing };
                        Command::PlaceOrder { tickets: vec![wanted] }
                    }
                    None => Command::PlaceBestOrder(party(arguments, self)?),
                };
                let submitted = Submitted { actor: Actor::User(buyer), idempotency, command };
                let refusal = query::early_refusal(state, &submitted, self.clock_ms)?;
                refusal.map_or("needs the log", |refusal| refusal.code()).into()
            }
            "stock" => self.stock(ShowId(subject(arguments, self)?))?,
            "free" => {
                let show = query::show(state, ShowId(subject(arguments, self)?))?.ok_or("no such show")?;
                let categories = query::categories(state, &show)?;
                joined(
                    categories.iter().map(|(_, category)| format!("{} {}", category.name, category.stock.free)),
                    ", ",
                )
            }
            "offers" => {
                let show = ShowId(subject(arguments, self)?);
                let free = query::tickets_of_show(state, show, StockClass::Free, now_ms, None, 100)?;
                self.listed(free.rows.iter().map(|(id, _)| id.0))
            }
            "map" => {
                let segments = query::segments(state, ShowId(subject(arguments, self)?), None, None, 100)?;
                joined(segments.rows.iter().map(row_of_seats), " | ")
            }
            "duplicates" => {
                let seats = query::duplicate_seats(state, None, 100)?.rows;
                joined(seats.iter().map(|seat| self.listed(seat.tickets.iter().map(|(id, _)| id.0))), "; ")
            }
            "summary" => {
                let seller = UserId(subject(arguments, self)?);
                let lines = query::sales_summary(state, seller, text(arguments)?.parse()?)?.into_iter();
                let lines = lines.flat_map(|summary| summary.lines).map(|line| {
                    let show = line.show.map_or("other shows".into(), |show| show.name);
                    format!("{show}: {} for {}", line.tickets, money(line.amount_minor, line.currency))
                });
                joined(lines, "\n")
            }
            "from_waiting_list" => {
                query::is_from_waiting_list(state, holdfast_ledger::id::OrderId(subject(arguments, self)?))?.to_string()
            }
            "sales" => {
                let sales = query::sale_records(state, UserId(subject(arguments, self)?), None, 100)?;
                joined(sales.rows.iter().map(|record| self.sale(record)), "\n")
            }
            "held" => {
                let orders = query::tickets_held(state, UserId(subject(arguments, self)?), now_ms, None, 100)?.rows;
                let tickets = orders.iter().flat_map(|order| &order.tickets).map(|it| (it.code.ticket, &it.ticket));
                joined(tickets.map(|(id, row)| format!("{} {}", self.names.of(id.0), listing(&row.listing()))), "\n")
            }
            _ => return Ok(None),
        }))
    }

    fn listed(&self, ids: impl Iterator<Item = Id>) -> String {
        joined(ids.map(|id| self.names.of(id)), " ")
    }

    fn stock(&self, id: ShowId) -> Fallible<String> {
        let show = query::show(self.state(), id)?.ok_or("no such show")?;
        let query::Availability { stock, lowest, closed } =
            query::availability(self.state(), id, &show, self.state().meta().now_ms)?;
        Ok(format!("{} free, {} locked, {} sold", stock.free, stock.locked, stock.sold)
            + &optional(", from", lowest.map(|(minor, currency)| money(minor, currency)))
            + &optional(", closed:", closed.map(why))
            + &optional(", picture of version", show.picture_version)
            + &optional(", see", show.successor.map(|show| self.names.of(show.0))))
    }

    fn sale(&self, SaleRecord { order, ticket, sale, refunds }: &SaleRecord) -> String {
        let refunds = refunds
            .iter()
            .map(|refund| format!(", {} {} at {}", words(refund.cause), refund.amount_minor, time(refund.refunded_ms)));
        let (ticket, order, price) =
            (self.names.of(ticket.0), self.names.of(order.0), money(sale.price_minor, sale.currency));
        format!(
            "{ticket} {:?} to {order} for {price} at {}{}",
            sale.title,
            time(sale.sold_ms),
            refunds.collect::<String>()
        )
    }
}

pub fn row_of_seats(view: &SegmentView) -> String {
    let seats = view.seats.seats.iter().enumerate();
    let seats = seats.map(|(at, (label, _))| if view.segment.free >> at & 1 == 1 { label.clone() } else { ".".into() });
    let points = view.seats.placement.points.iter().map(|point| format!(" ({},{})", point.x, point.y));
    format!("{}: {}{}", view.seats.row, joined(seats, " "), points.collect::<String>())
}

fn why(closed: Closed) -> String {
    match closed {
        Closed::NotStarted { sale_starts_ms } => format!("until {}", time(sale_starts_ms)),
        other => words(other),
    }
}

fn listing(Listing { title, details, .. }: &Listing) -> String {
    format!("{title:?}")
        + &optional("row", details.row.as_ref())
        + &optional("seat", details.seat.as_ref())
        + &optional("at", details.starts_ms.map(time))
}

impl Names {
    /// Formats the values of a refusal about shows. Empty if it has none.
    pub(super) fn show_refusal(&self, refusal: &Refusal) -> String {
        use Refusal::*;
        match refusal {
            SeatTaken { ticket: Some(ticket) } | ManagedByShow { ticket, .. } => self.of(ticket.0),
            ShowIsOrganised { show } | ShowExists { show } => self.of(show.0),
            CategoryExists { category } => self.of(category.0),
            DateRejects { show, cause, .. } => format!("{}: {}", self.of(show.0), cause.code()),
            CategoryInUse { locked, sold } => format!("{locked} locked, {sold} sold"),
            Price(refusal) => format!("{refusal:?}"),
            CapacityTooLow { taken } => format!("{taken} taken"),
            InvalidSegment { at, fault } => format!("segment {at}: {fault:?}"),
            NotOnSale { reason: reason @ Closed::NotStarted { .. }, .. } => why(*reason),
            AllHeld { largest } | SoldOut { largest } | NoAdjacentSeats { largest } => format!("largest {largest}"),
            AboveMaxPrice { price_minor, currency } => format!("from {}", money(*price_minor, *currency)),
            BuyerLimit { max, held } | AddOnLimit { max, held, .. } => format!("has {held} of {max}"),
            TicketChanged { changes, .. } => {
                let change = |it: &holdfast_ledger::entities::TicketChange| {
                    let is_moved = it.before.details.venue != it.after.details.venue;
                    let [before, after] = [&it.before, &it.after]
                        .map(|it| listing(it) + &optional("in", it.details.venue.as_ref().filter(|_| is_moved)));
                    format!("{} was {before}, is {after}", self.of(it.ticket.0))
                };
                joined(changes.iter().map(change), "; ")
            }
            NothingToPay { order } | PaymentRequired { order } | GuestHasOrder { order } => self.of(order.0),
            _ => String::new(),
        }
    }
}
