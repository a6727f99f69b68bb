//! The tickets on sale in an open show, arranged so that groups of a wanted size are found quickly.
//!
//! Seats are adjacent if their numbers follow each other in the same row. Tickets without a number are together if
//! seller, title, area and price agree, and each such kind is offered once. A seller's own code is never together with
//! a ticket that its seller sends. No ticket is in two groups. The cheapest
//! groups come first, and of equally cheap ones those that leave no single seat next to them.
//!
//! A listing whose seller restricts the quantities is a run of its own, which is offered once and only in those.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Mutex, MutexGuard, OnceLock};

use holdfast_ledger::entities::Split;
use xxhash_rust::xxh3::xxh3_64;

use super::groups::{Group, price_minor, seat_number};
use crate::ui::views::Ticket;

/// Groups on one page.
pub const GROUPS_MAX: usize = 20;
/// The most tickets in a group.
pub const TOGETHER_MAX: usize = 8;
/// Sections from which the visitor chooses.
const SECTIONS_MAX: usize = 500;

/// Adjacent seats, all tickets of one kind, or those of a listing with a rule.
#[derive(Clone)]
struct Run {
    tickets: Range<usize>,
    /// `None` for numbered seats and listings.
    kind: Option<u64>,
    /// All tickets of its listing, if that has a rule.
    listing: Option<Range<usize>>,
}

pub struct Stock {
    /// In the order of their runs.
    tickets: Vec<Ticket>,
    runs: Vec<Run>,
    /// For each size from 1, all possible groups, the best first. They are computed when first needed.
    ranked: [OnceLock<Vec<Run>>; TOGETHER_MAX],
    /// The ids of tickets that buyers on this node have taken or lost since the list was read.
    taken: Mutex<BTreeSet<String>>,
    by_seller: BTreeMap<String, u64>,
    pub sections: Vec<String>,
    /// The sizes for which there are groups, if a listing has a rule.
    pub sizes: Option<Vec<usize>>,
    /// More tickets are on sale than were read.
    pub is_cut: bool,
}

/// Returns what all tickets of a run have in common, and the ticket's seat number.
fn position(ticket: &Ticket) -> (String, Option<u32>) {
    if let Some(listing) = ticket.listing.as_ref().filter(|_| ticket.split() != Split::Any) {
        return (format!("{:?}", listing.ticket_ids.first()), None);
    }
    let seat = &ticket.seat;
    let [venue, section, row, label] =
        [&seat.venue, &seat.section, &seat.row, &seat.seat].map(|text| text.as_deref().unwrap_or_default());
    let delivery = if seat.is_sent_by_seller() { "seller" } else { "code" };
    let area = [venue, section, row, &ticket.currency, delivery].join("\n");
    match seat_number(ticket) {
        Some((letters, number)) => (format!("{area}\n{letters}"), Some(number)),
        None => {
            let (seller, title, price) = (&ticket.user_id, &ticket.title, price_minor(ticket));
            (format!("{area}\n{label}\n{seller}\n{title}\n{price}\n{:?} {:?}", ticket.face_value, ticket.note), None)
        }
    }
}

impl Stock {
    pub fn new(tickets: Vec<Ticket>, is_cut: bool) -> Stock {
        let mut placed: Vec<_> = tickets.into_iter().map(|ticket| (position(&ticket), ticket)).collect();
        placed.sort_by(|(one, first), (other, second)| {
            one.cmp(other)
                .then_with(|| (&first.seat.row, seat_number(first)).cmp(&(&second.seat.row, seat_number(second))))
        });
        let (mut runs, mut start) = (Vec::new(), 0);
        for run in placed.chunk_by(|((row, number), _), ((next_row, next), _)| {
            row == next_row && number.map(|number| number.saturating_add(1)) == *next
        }) {
            let (((row, number), first), tickets) = (&run[0], start..start + run.len());
            let listing = (first.split() != Split::Any).then(|| tickets.clone());
            let kind = (number.is_none() && listing.is_none()).then(|| xxh3_64(row.as_bytes()));
            runs.push(Run { tickets, kind, listing });
            start += run.len();
        }
        let tickets: Vec<Ticket> = placed.into_iter().map(|(_, ticket)| ticket).collect();
        let mut by_seller = BTreeMap::new();
        for ticket in &tickets {
            *by_seller.entry(ticket.user_id.clone()).or_default() += 1;
        }
        let sections: BTreeSet<&str> = tickets.iter().filter_map(|ticket| ticket.seat.section.as_deref()).collect();
        let sections = sections.into_iter().take(SECTIONS_MAX).map(str::to_string).collect();
        let has_group =
            |size: &usize| runs.iter().any(|run| tickets[run.tickets.start].split().allows(*size, run.tickets.len()));
        let has_rule = runs.iter().any(|run| run.listing.is_some());
        let sizes = has_rule.then(|| (1..=TOGETHER_MAX).filter(has_group).collect());
        Stock { tickets, runs, ranked: Default::default(), taken: Mutex::default(), by_seller, sections, sizes, is_cut }
    }

    pub fn tickets(&self) -> &[Ticket] {
        &self.tickets
    }

    /// Returns the tickets that are not known to be taken.
    pub fn untaken(&self) -> Vec<&Ticket> {
        let taken = self.taken();
        self.tickets.iter().filter(|ticket| !taken.contains(&ticket.id)).collect()
    }

    /// Returns whether a seat map can be drawn.
    pub fn has_numbered_seats(&self) -> bool {
        self.runs.iter().any(|run| seat_number(&self.tickets[run.tickets.start]).is_some())
    }

    /// Returns the number of tickets that a user sells.
    pub fn sold_by(&self, user: &str) -> u64 {
        self.by_seller.get(user).copied().unwrap_or_default()
    }

    /// Leaves a ticket out of later groups.
    pub fn mark_taken(&self, ticket: &str) {
        self.taken().insert(ticket.to_string());
    }

    fn taken(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.taken.lock().expect("no panic while the set is locked")
    }

    /// Returns the best groups of `size` tickets that are all `wanted`.
    pub fn groups(&self, size: usize, wanted: impl Fn(&Ticket) -> bool) -> Vec<Group> {
        let Some(ranked) = size.checked_sub(1).and_then(|at| self.ranked.get(at)) else { return Vec::new() };
        let (mut groups, mut offered) = (Vec::new(), Vec::<&Range<usize>>::new());
        for run in ranked.get_or_init(|| self.rank(size)) {
            let overlaps = |other: &&Range<usize>| other.start < run.tickets.end && run.tickets.start < other.end;
            if !self.tickets[run.tickets.clone()][..size].iter().all(&wanted) || offered.iter().any(overlaps) {
                continue;
            }
            if let Some(group) = self.group_in(run, size) {
                groups.push(group);
                offered.push(run.listing.as_ref().unwrap_or(&run.tickets));
            }
            if groups.len() == GROUPS_MAX {
                break;
            }
        }
        groups
    }

    /// Returns `size` tickets of one kind.
    pub fn group_of_kind(&self, kind: u64, size: usize) -> Option<Group> {
        self.group_in(self.runs.iter().find(|run| run.kind == Some(kind))?, size)
    }

    /// Returns `size` tickets of a run that are not taken. Those of a kind start at a random one, so that concurrent
    /// buyers rarely get the same.
    fn group_in(&self, run: &Run, size: usize) -> Option<Group> {
        let all = &self.tickets[run.tickets.clone()];
        let (before, after) = all.split_at(if run.kind.is_some() { rand::random_range(0..all.len()) } else { 0 });
        let taken = self.taken();
        if let Some(listing) = run.listing.clone() {
            let free = self.tickets[listing].iter().filter(|ticket| !taken.contains(&ticket.id));
            all[0].split().allows(size, free.count()).then_some(())?;
        }
        let free = after.iter().chain(before).filter(|ticket| !taken.contains(&ticket.id));
        let tickets: Vec<Ticket> = free.take(size).cloned().collect();
        (size > 0 && tickets.len() == size).then_some(Group { tickets, kind: run.kind })
    }

    /// Returns every window of `size` numbered seats, and every kind with that many tickets, the best first.
    fn rank(&self, size: usize) -> Vec<Run> {
        let prices: Vec<u64> = self.tickets.iter().map(price_minor).collect();
        let total = |start: usize| prices[start..start + size].iter().copied().fold(0, u64::saturating_add);
        // The total, the number of single seats that are left next to it, and the group.
        let mut possible = Vec::new();
        for run in self.runs.iter().filter(|run| run.tickets.len() >= size) {
            let Range { start, end } = run.tickets;
            if run.kind.is_some() {
                possible.push((total(start), 0, run.clone()));
                continue;
            }
            for first in start..=end - size {
                let singles = [first - start, end - first - size].into_iter().filter(|left| *left == 1).count();
                possible.push((total(first), singles, Run { tickets: first..first + size, ..run.clone() }));
            }
        }
        possible.sort_by_key(|(total, singles, _)| (*total, *singles));
        possible.into_iter().map(|(.., run)| run).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    fn ticket(row: &str, seat: Option<&str>, price: u32) -> Ticket {
        let ticket = json!({
            "id": format!("{row}{}", seat.unwrap_or("-")), "title": "Cubs", "price": price, "currency": "USD", "userId": "u",
            "version": 0, "status": "available", "section": "12", "row": row, "seat": seat,
        });
        Ticket { id: ticket["id"].as_str().unwrap().into(), ..sample::response(ticket) }
    }

    fn shown(tickets: Vec<Ticket>, size: usize) -> Vec<String> {
        Stock::new(tickets, false)
            .groups(size, |_| true)
            .iter()
            .map(|group| format!("{}: {}", group.place(), group.total()))
            .collect()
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
    fn a_listing_is_offered_once_and_only_in_its_quantities() {
        let listed = |split: &str, row: &str, seats: &[&str]| -> Vec<Ticket> {
            let listing = serde_json::from_value(json!({ "split": split, "ticketIds": [sample::id(row)] })).unwrap();
            seats.iter().map(|seat| Ticket { listing: Clone::clone(&listing), ..ticket(row, Some(seat), 10) }).collect()
        };
        let tickets = [listed("whole", "1", &["7", "5"]), listed("no_single", "2", &["1", "2", "3", "4"])].concat();
        assert_eq!(shown(tickets.clone(), 1), ["Section 12, row 2, seat 1: $10.00"]);
        let pairs = ["Section 12, row 1, seats 5, 7: $20.00", "Section 12, row 2, seats 1–2: $20.00"];
        assert_eq!(shown(tickets.clone(), 2), pairs);
        let stock = Stock::new(tickets, false);
        assert_eq!(stock.sizes, Some(vec![1, 2, 4]));
        assert!(stock.groups(3, |_| true).is_empty());
        stock.mark_taken("21");
        assert_eq!([2, 3].map(|size| stock.groups(size, |_| true).len()), [1, 1], "the rule counts the free rest");
    }

    #[test]
    fn a_group_without_seat_numbers_is_of_one_kind_and_has_its_title() {
        let named = |title: &str, price| Ticket { title: title.into(), ..ticket("F", None, price) };
        let tickets = [named("Parking", 15), named("Day", 80), named("Day", 80), named("Day", 80), named("Day", 70)];
        assert_eq!(shown(tickets.to_vec(), 2), ["Day · Section 12, row F: $160.00"]);
        assert_eq!(shown(tickets.to_vec(), 1).len(), 3, "each kind is offered once");
    }
}
