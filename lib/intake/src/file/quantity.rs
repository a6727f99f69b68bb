//! Lines for several tickets: a quantity, a list or range of seats, or a first and a last seat as in brokers' feeds.

use std::collections::HashMap;

use holdfast_ledger::identity::normalised;

use super::budget::Budget;
use super::cells;
use super::columns::Column;
use super::header::Named;
use super::line::{Fault, Line, Ticket};
use super::sheet::Row;
use crate::ParseError;
use crate::seats::{self, LINE_SEATS_MAX};

/// The cells of a line that say which seats it is for.
pub(crate) struct SeatCells {
    pub seat: Option<String>,
    from: Option<String>,
    thru: Option<String>,
    pub quantity: Option<String>,
}

impl SeatCells {
    pub fn of(row: &Row, columns: &[Named]) -> Result<SeatCells, Fault> {
        let text = |column| cells::text_of(row, columns, column);
        let (from, thru) = (text(Column::SeatFrom)?, text(Column::SeatThru)?);
        Ok(SeatCells { seat: text(Column::Seat)?, from, thru, quantity: text(Column::Quantity)? })
    }

    pub fn quantity(&self) -> Result<Option<usize>, Fault> {
        let read = |text: &String| {
            let count = text.parse().ok().filter(|count| (1..=LINE_SEATS_MAX).contains(count));
            let message = || format!("“{text}” is no number of tickets from 1 to {LINE_SEATS_MAX}");
            count.ok_or_else(|| Fault::of(Column::Quantity, ParseError::invalid(message())))
        };
        self.quantity.as_ref().map(read).transpose()
    }

    /// Returns the seats from the first to the last, if the line names them. Without a last seat, the line is for one.
    pub fn span(&self) -> Result<Option<Vec<String>>, Fault> {
        let invalid = |column, message: String| Fault::of(column, ParseError::invalid(message));
        let (from, thru) = match (self.from.as_ref().or(self.thru.as_ref().and(self.seat.as_ref())), &self.thru) {
            (None, None) => return Ok(None),
            (None, Some(_)) => return Err(invalid(Column::SeatFrom, "The first seat is missing".into())),
            (Some(from), Some(thru)) if from != thru => (from, thru),
            (Some(from), _) => return Ok(Some(vec![from.clone()])),
        };
        let labels = seats::span(from, thru).map_err(|error| Fault::of(Column::SeatThru, error))?;
        let labels =
            labels.ok_or_else(|| invalid(Column::SeatThru, format!("No seats run from “{from}” to “{thru}”")))?;
        Ok(Some(labels))
    }

    /// Checks the number of seats against the quantity.
    pub fn check(&self, seats: usize) -> Result<(), Fault> {
        let Some(quantity) = self.quantity()?.filter(|quantity| *quantity != seats) else { return Ok(()) };
        let noun = if seats == 1 { "seat" } else { "seats" };
        let message = format!("The quantity is {quantity}, but the line names {seats} {noun}");
        Err(Fault { column: Some(Column::Quantity), code: "quantity", message })
    }

    /// Returns the seat of each ticket of the line; `None` for a ticket without one.
    pub(crate) fn tickets(&self) -> Result<Vec<Option<String>>, Fault> {
        let quantity = self.quantity()?;
        let labels = match (self.span()?, &self.seat) {
            (Some(labels), _) => seats::every_other(labels, quantity),
            (None, Some(seat)) => seats::labels(seat, quantity).map_err(|error| Fault::of(Column::Seat, error))?,
            (None, None) => return Ok(vec![None; quantity.unwrap_or(1)]),
        };
        if let [label] = &labels[..]
            && !is_numbered(label)
        {
            return Ok(vec![Some(label.clone()); quantity.unwrap_or(1)]);
        }
        self.check(labels.len())?;
        Ok(labels.into_iter().map(Some).collect())
    }
}

/// Returns whether a label is that of one seat. `GA` and `0` are for any number of people.
fn is_numbered(label: &str) -> bool {
    label.contains(|character: char| character.is_ascii_digit() && character != '0')
}

/// Makes a ticket for each seat of a line. Their ids are that of the line with the seat, or with a count.
pub(super) fn expand(
    line: u64,
    ticket: &Ticket,
    seats: Vec<Option<String>>,
    budget: &mut Budget,
) -> Result<Vec<Ticket>, ParseError> {
    let Ticket { external_id, title, event_name, venue, section, row, .. } = ticket;
    let texts = [external_id, event_name, venue, section, row].into_iter().flatten().map(String::len).sum::<usize>();
    let longest_seat = seats.iter().flatten().map(String::len).max().unwrap_or_default();
    budget.charge_seats(line, seats.len(), size_of::<Line>() + title.len() + texts + 2 * longest_seat)?;
    let (is_single, are_alike) = (seats.len() == 1, seats.windows(2).all(|pair| pair[0] == pair[1]));
    let tickets = (1..).zip(seats).map(|(count, seat): (u32, _)| {
        let external_id = external_id.as_ref().map(|id| match &seat {
            _ if is_single => id.clone(),
            Some(seat) if !are_alike => format!("{id}/{seat}"),
            _ => format!("{id}/{count}"),
        });
        Ticket { external_id, seat, ..ticket.clone() }
    });
    Ok(tickets.collect())
}

/// Returns each ticket that is for the seat of an earlier one: its position, and the line of the earlier one. A line
/// that is repeated with its id is the same ticket.
pub(super) fn repeated_seats(lines: &[Line]) -> Vec<(usize, u64)> {
    let mut seats = HashMap::new();
    let repeated = lines.iter().enumerate().filter_map(|(at, line)| {
        let ticket = line.ticket.as_ref().ok()?;
        let event = ticket.event_name.as_ref().unwrap_or(&ticket.title);
        let seat = ticket.seat.as_ref().filter(|seat| is_numbered(seat))?;
        let folded = |text: Option<&String>| text.map(|text| normalised(text));
        let texts = [Some(event), ticket.venue.as_ref(), ticket.section.as_ref(), ticket.row.as_ref(), Some(seat)];
        let (first, line, id) =
            *seats.entry((texts.map(folded), ticket.starts_ms)).or_insert((at, line.number, &ticket.external_id));
        (first != at && (id.is_none() || *id != ticket.external_id)).then_some((at, line))
    });
    repeated.collect()
}

/// Rejects the tickets for the seat of an earlier one. Without a section or a row, a number need not be one seat, so
/// such tickets stay, and the first of them gets a note.
pub(super) fn reject_repeated_seats(lines: &mut [Line]) -> Option<String> {
    let mut note = None;
    for (at, first) in repeated_seats(lines) {
        let Line { number, ticket } = &mut lines[at];
        if let Ok(Ticket { section: None, row: None, .. }) = ticket {
            note = note.or_else(|| Some(format!("The lines {first} and {number} are for the same seat")));
        } else if let Ok(Ticket { seat: Some(seat), .. }) = ticket {
            let message = format!("Seat {seat} is the same seat as on line {first}");
            *ticket = Err(vec![Fault { column: Some(Column::Seat), code: "seat_twice", message }]);
        }
    }
    note
}
