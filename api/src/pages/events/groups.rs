//! Adjacent seats: groups of a wanted size among the tickets of one event.
//!
//! Seats are adjacent if their numbers follow each other in the same row. Tickets without a number are together
//! if seller, title, area and price agree, and each such kind is offered once. No ticket is in two groups. The cheapest groups come first, and of
//! equally cheap ones those that leave no single seat beside them.

use crate::pages::money;
use crate::pages::views::{Ticket, in_one_line, seat_words};

/// Groups on one page.
pub const GROUPS_MAX: usize = 20;

/// Tickets that are offered together.
pub struct Group {
    tickets: Vec<Ticket>,
    total_minor: u64,
}

impl Group {
    fn first(&self) -> &Ticket {
        &self.tickets[0]
    }

    /// `Section 12, row 4, seats 5–6`. Tickets without a seat number are named by their title: `Adult · Floor`.
    pub fn place(&self) -> String {
        let (first, last) = (self.first(), &self.tickets[self.tickets.len() - 1]);
        match (seat_number(first), &last.seat.seat) {
            (Some(_), Some(other)) if self.tickets.len() > 1 => {
                let area = seat_words(&first.seat.section, &first.seat.row, &None);
                let label = if area.is_empty() { "Seats".into() } else { format!("{area}, seats") };
                format!("{label} {}–{other}", first.seat.seat.as_deref().unwrap_or_default())
            }
            (Some(_), _) => first.place(),
            (None, _) => in_one_line(&[first.title.clone(), first.seat.place_beside(&first.title)]),
        }
    }

    /// Returns whether its tickets have seat numbers.
    pub fn is_seated(&self) -> bool {
        seat_number(self.first()).is_some()
    }

    pub fn venue(&self) -> &str {
        self.first().seat.venue.as_deref().unwrap_or_default()
    }

    /// Returns the price of each ticket: `$62.00 each`, or `$60.00 to $65.00 each`.
    pub fn each(&self) -> String {
        let minor = |ticket: &&Ticket| ticket.price.minor(&ticket.currency);
        let shown = |ticket: Option<&Ticket>| ticket.map(Ticket::price).unwrap_or_default();
        let lowest = shown(self.tickets.iter().min_by_key(minor));
        let highest = shown(self.tickets.iter().max_by_key(minor));
        if lowest == highest { format!("{lowest} each") } else { format!("{lowest} to {highest} each") }
    }

    pub fn total(&self) -> String {
        money::of_minor(self.total_minor, &self.first().currency)
    }

    /// Returns the tickets with the prices that the buyer sees, for the form's hidden field: `ID=62.00 ID=62.00`.
    pub fn seats(&self) -> String {
        let seat = |ticket: &Ticket| format!("{}={}", ticket.id, ticket.price.plain(&ticket.currency));
        self.tickets.iter().map(seat).collect::<Vec<_>>().join(" ")
    }
}

/// Returns the letters before a seat's number, and the number. `GA` and `0` name no seat.
fn seat_number(ticket: &Ticket) -> Option<(&str, u32)> {
    let label = ticket.seat.seat.as_deref()?;
    let letters = label.trim_end_matches(|character: char| character.is_ascii_digit());
    let number = label[letters.len()..].parse().ok()?;
    (number > 0 || !letters.is_empty()).then_some((letters, number))
}

/// A ticket and its place in a row.
struct Seat {
    /// Venue, section, row, currency, and the letters before the number. Without a number, the last one is the seller,
    /// title, label and price, which tell kinds of tickets apart.
    row: [String; 5],
    number: Option<u32>,
    price_minor: u64,
    ticket: Ticket,
}

impl Seat {
    fn new(ticket: Ticket) -> Option<Seat> {
        let text = |text: &Option<String>| text.clone().unwrap_or_default();
        let price_minor = ticket.price.minor(&ticket.currency)?;
        let (kind, number) = match seat_number(&ticket) {
            Some((letters, number)) => (letters.to_string(), Some(number)),
            None => (format!("{}\n{}\n{}\n{price_minor}", ticket.user_id, ticket.title, text(&ticket.seat.seat)), None),
        };
        let (venue, section, row) = (text(&ticket.seat.venue), text(&ticket.seat.section), text(&ticket.seat.row));
        Some(Seat { row: [venue, section, row, ticket.currency.clone(), kind], number, price_minor, ticket })
    }

    fn is_beside(&self, next: &Seat) -> bool {
        let follows = match (self.number, next.number) {
            (Some(number), Some(next)) => number.checked_add(1) == Some(next),
            (None, None) => true,
            _ => false,
        };
        self.row == next.row && follows
    }
}

/// Returns groups of `size` adjacent tickets.
pub fn adjacent(tickets: Vec<Ticket>, size: usize) -> Vec<Group> {
    if size == 0 {
        return Vec::new();
    }
    let mut seats: Vec<Seat> = tickets.into_iter().filter_map(Seat::new).collect();
    seats.sort_by(|one, other| {
        (&one.row, one.number, one.price_minor).cmp(&(&other.row, other.number, other.price_minor))
    });
    // The total, the single seats that are left beside it, and the first seat of each group that is possible.
    let mut possible = Vec::new();
    let mut start = 0;
    for run in seats.chunk_by(Seat::is_beside) {
        let offered = if run[0].number.is_some() { run.len() } else { 1 };
        for (at, group) in run.windows(size).take(offered).enumerate() {
            let total_minor = group.iter().fold(0_u64, |total, seat| total.saturating_add(seat.price_minor));
            let singles = [at, run.len() - at - size].into_iter().filter(|left| *left == 1).count();
            possible.push((total_minor, singles, start + at));
        }
        start += run.len();
    }
    possible.sort_unstable();
    let mut left: Vec<Option<Ticket>> = seats.into_iter().map(|seat| Some(seat.ticket)).collect();
    let mut groups = Vec::new();
    for (total_minor, _, at) in possible {
        let seats = &mut left[at..at + size];
        if groups.len() < GROUPS_MAX && seats.iter().all(Option::is_some) {
            groups.push(Group { tickets: seats.iter_mut().filter_map(Option::take).collect(), total_minor });
        }
    }
    groups
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn ticket(row: &str, seat: Option<&str>, price: u32) -> Ticket {
        let ticket = json!({
            "id": format!("{row}{}", seat.unwrap_or("-")), "title": "Cubs", "price": price, "currency": "USD", "userId": "u",
            "version": 0, "status": "available", "section": "12", "row": row, "seat": seat,
        });
        serde_json::from_value(ticket).unwrap()
    }

    fn shown(tickets: Vec<Ticket>, size: usize) -> Vec<String> {
        adjacent(tickets, size).iter().map(|group| format!("{}: {}", group.place(), group.total())).collect()
    }

    #[test]
    fn seats_that_follow_each_other_are_offered_cheapest_first() {
        let tickets = vec![
            ticket("4", Some("10"), 60),
            ticket("4", Some("9"), 60),
            ticket("4", Some("12"), 10),
            ticket("5", Some("A1"), 50),
            ticket("5", Some("A2"), 55),
            ticket("5", Some("B3"), 5),
        ];
        let pairs = ["Section 12, row 5, seats A1–A2: $105.00", "Section 12, row 4, seats 9–10: $120.00"];
        assert_eq!(shown(tickets.clone(), 2), pairs);
        assert_eq!(shown(tickets.clone(), 1)[0], "Section 12, row 5, seat B3: $5.00");
        assert!(shown(tickets.clone(), 3).is_empty() && shown(tickets, 0).is_empty());
    }

    #[test]
    fn a_group_leaves_no_single_seat_where_it_can() {
        let row = ["1", "2", "3", "4", "5"].map(|seat| ticket("1", Some(seat), 20));
        let groups = shown(row.to_vec(), 3);
        assert_eq!(groups, ["Section 12, row 1, seats 1–3: $60.00"]);
    }

    #[test]
    fn a_group_without_seat_numbers_is_of_one_kind_and_has_its_title() {
        let named = |title: &str, price| Ticket { title: title.into(), ..ticket("F", None, price) };
        let tickets = [named("Parking", 15), named("Day", 80), named("Day", 80), named("Day", 80), named("Day", 70)];
        assert_eq!(shown(tickets.to_vec(), 2), ["Day · Section 12, row F: $160.00"]);
        assert_eq!(shown(tickets.to_vec(), 1).len(), 3, "each kind is offered once");
    }
}
