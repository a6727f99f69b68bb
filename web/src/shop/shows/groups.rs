//! Tickets of an open show that are offered together.

use holdfast_language::t;
use holdfast_model::display;
use holdfast_model::labels::{in_one_line, seats_label};
use serde_json::{Value, json};

use crate::ui::money;
use crate::ui::money::AmountExt;
use crate::ui::views::Ticket;

/// Precedes the kind of a group in its form field.
const KIND: &str = "kind:";
/// Marks the form field of tickets that were listed together, and so have no line.
const LISTED: &str = "listed";

/// Adjacent seats, or interchangeable tickets without seat numbers.
pub struct Group {
    pub tickets: Vec<Ticket>,
    /// Identifies the tickets that can replace these. `None` for numbered seats.
    pub kind: Option<u64>,
}

impl Group {
    fn first(&self) -> &Ticket {
        &self.tickets[0]
    }

    /// `Section 12, row 4, seats 5–6`. Tickets without a seat number are named by their title: `Adult · Floor`.
    pub fn place(&self) -> String {
        let (first, last) = (self.first(), &self.tickets[self.tickets.len() - 1]);
        match (seat_number(first), &last.seat.seat) {
            _ if self.is_scattered() => self.scattered_places(),
            (Some(_), Some(other)) if self.tickets.len() > 1 => {
                let range = format!("{}–{other}", first.seat.seat.as_deref().unwrap_or_default());
                display::seats(
                    first.seat.section.as_deref(),
                    first.seat.row.as_deref(),
                    Some((&range, self.tickets.len())),
                )
            }
            (Some(_), _) => first.place(),
            (None, _) => in_one_line(&[first.title.clone(), first.seat.place_beside(&first.title)]),
        }
    }

    /// Returns whether it has numbered seats that are not next to each other.
    pub fn is_scattered(&self) -> bool {
        let is_adjacent = |pair: &[Ticket]| {
            let next = seat_number(&pair[0]).map(|(letters, number)| (letters, number.saturating_add(1)));
            is_same_row(&pair[0], &pair[1]) && next == seat_number(&pair[1])
        };
        seat_number(self.first()).is_some() && !self.tickets.windows(2).all(is_adjacent)
    }

    /// Names each seat of a listing whose seats do not follow each other.
    fn scattered_places(&self) -> String {
        let of_row = |row: &[Ticket]| {
            let labels: Vec<&str> = row.iter().filter_map(|ticket| ticket.seat.seat.as_deref()).collect();
            let seat = &row[0].seat;
            seats_label(seat.section.as_deref().unwrap_or_default(), seat.row.as_deref().unwrap_or_default(), &labels)
        };
        in_one_line(&self.tickets.chunk_by(is_same_row).map(of_row).collect::<Vec<_>>())
    }

    /// Returns the different notes and face values of its tickets.
    pub fn remarks(&self) -> String {
        let mut remarks: Vec<String> = self.tickets.iter().map(Ticket::remarks).collect();
        remarks.dedup();
        in_one_line(&remarks)
    }

    /// Returns what the titles of numbered seats add to the event and the place, such as `Behind a pillar`.
    pub fn titles(&self) -> String {
        let seats = self.tickets.iter().filter(|ticket| seat_number(ticket).is_some());
        let mut titles: Vec<String> = seats.map(|it| it.seat.kind_in(&it.title, &Default::default())).collect();
        titles.dedup();
        in_one_line(&titles)
    }

    /// `2 tickets · $124.00`
    pub fn summary(&self) -> String {
        in_one_line(&[t!("count-tickets", count = self.tickets.len()), self.total()])
    }

    /// Says what the buyer gets.
    pub fn delivery(&self) -> &'static str {
        match self.first().seat.is_sent_by_seller() {
            true => t!("event-offer-sent-by-seller"),
            false => t!("event-offer-own-code"),
        }
    }

    pub fn venue(&self) -> &str {
        self.first().seat.venue.as_deref().unwrap_or_default()
    }

    /// Returns the price of each ticket: `$62.00 each`, or `$60.00 to $65.00 each`.
    pub fn each(&self) -> String {
        let minor = |ticket: &&Ticket| ticket.price.minor_in(&ticket.currency);
        let shown = |ticket: Option<&Ticket>| ticket.map(Ticket::price).unwrap_or_default();
        let lowest = shown(self.tickets.iter().min_by_key(minor));
        let highest = shown(self.tickets.iter().max_by_key(minor));
        if lowest == highest { t!("lowest-each", lowest) } else { t!("event-lowest-to-highest-each", lowest, highest) }
    }

    pub fn total(&self) -> String {
        money::of_minor(total_minor(&self.tickets), &self.first().currency)
    }

    /// Returns its form field, with the prices that the buyer sees: `ID=62.00 ID=62.00`, and the kind if it has one.
    pub fn field(&self) -> String {
        let seats = self.tickets.iter().map(|ticket| format!("{}={}", ticket.id, ticket.price.plain(&ticket.currency)));
        let listed = self.tickets.iter().any(|ticket| ticket.listing.is_some()).then(|| LISTED.to_string());
        seats.chain(listed).chain(self.kind.map(|kind| format!("{KIND}{kind}"))).collect::<Vec<_>>().join(" ")
    }
}

fn is_same_row(one: &Ticket, other: &Ticket) -> bool {
    (&one.seat.section, &one.seat.row) == (&other.seat.section, &other.seat.row)
}

/// Returns whether the tickets in a group's form field have lines.
pub fn has_lines(field: &str) -> bool {
    !field.split_whitespace().any(|word| word == LISTED)
}

/// Returns the body of an order for the tickets in a group's form field, at the prices that were shown.
pub fn order_of(field: &str) -> Value {
    let line = |(id, price): (&str, &str)| json!({ "ticketId": id, "price": price });
    json!({ "tickets": lines_of(field).into_iter().map(line).collect::<Vec<_>>() })
}

/// Returns the ticket ids and prices in a group's form field.
pub fn lines_of(field: &str) -> Vec<(&str, &str)> {
    field.split_whitespace().filter_map(|line| line.split_once('=')).collect()
}

/// Returns the kind in a group's form field.
pub fn kind_of(field: &str) -> Option<u64> {
    field.rsplit_once(KIND)?.1.parse().ok()
}

pub fn price_minor(ticket: &Ticket) -> u64 {
    ticket.price.minor_in(&ticket.currency).unwrap_or(u64::MAX)
}

fn total_minor(tickets: &[Ticket]) -> u64 {
    tickets.iter().map(price_minor).fold(0, u64::saturating_add)
}

/// Returns the letters before a seat's number, and the number. `GA` and `0` name no seat.
pub fn seat_number(ticket: &Ticket) -> Option<(&str, u32)> {
    let label = ticket.seat.seat.as_deref()?;
    let letters = label.trim_end_matches(|character: char| character.is_ascii_digit());
    let number = label[letters.len()..].parse().ok()?;
    (number > 0 || !letters.is_empty()).then_some((letters, number))
}
