//! A model of organised shows: their plans from the organiser's requests, and their stock from events.
//!
//! It has no counters and no index of free runs. Every query is a search of all seats.

use std::collections::{BTreeMap, BTreeSet};

use crate::checks::evidence::{Evidence, ResaleStage, Row, Stage, Subject};
use crate::checks::trading;
use crate::clients::history::Stock;
use crate::clients::office::Office;
use crate::clients::request::{Request, Segment};
use crate::clients::wire::FESTIVAL_DAYS;

/// A category of a show.
pub struct Category<'a> {
    pub id: &'a str,
    pub show: &'a str,
    is_standing: bool,
    /// Each segment's rank and tickets, in the order of the plan.
    segments: Vec<(u32, Vec<&'a str>)>,
    tickets: BTreeSet<&'a str>,
    /// The days that it names. `None` means all, and an add-on has none.
    named_days: Option<&'a [u32]>,
    /// The days of its festival against whose capacity it counts.
    days: Vec<Day<'a>>,
}

/// A day of a festival.
#[derive(Clone)]
pub struct Day<'a> {
    pub show: &'a str,
    pub number: u32,
    pub capacity: u64,
    /// The standing tickets that admit on it.
    tickets: BTreeSet<&'a str>,
}

impl Day<'_> {
    /// Counts its locked and sold tickets.
    pub fn taken(&self, state: &State) -> u64 {
        state.stages(&self.tickets).into_iter().filter(|stage| *stage != Stage::Refunded).count() as u64
    }
}

/// An order that has tickets of a show.
#[derive(Clone, Copy)]
pub struct Hold<'a> {
    pub user: &'a str,
    pub tickets: &'a [String],
    pub stage: Stage,
    /// The index of its first event.
    since: u64,
}

/// The stock of all shows at one moment.
#[derive(Clone, Default)]
pub struct State<'a> {
    /// The orders that keep tickets from other buyers, by id.
    pub orders: BTreeMap<&'a str, Hold<'a>>,
    /// The capacities of standing categories, by id.
    capacities: BTreeMap<&'a str, u64>,
    /// The orders and tickets that a refund has parted, while the order keeps others.
    returned: BTreeSet<(&'a str, &'a str)>,
    /// The orders and refunded tickets that the organiser has put on sale again, each with the index of that event.
    relisted: BTreeMap<(&'a str, &'a str), u64>,
    /// The tickets that resales keep out of the stock: unsold listings, and resold tickets, each with the order of its reseller.
    listings: BTreeSet<&'a str>,
    resold: BTreeMap<&'a str, &'a str>,
}

impl<'a> State<'a> {
    /// Returns each ticket of each order, with its buyer and its own stage.
    pub fn lines(&self) -> impl Iterator<Item = (&'a str, &'a str, Stage)> {
        self.orders.iter().flat_map(move |(order, hold)| {
            let kept =
                hold.tickets.iter().filter(move |ticket| !self.relisted.contains_key(&(*order, ticket.as_str())));
            kept.map(move |ticket| (ticket.as_str(), hold.user, self.stage_of(order, ticket)))
        })
    }

    /// Returns the stages of those of `tickets` that orders have taken from the stock.
    fn stages(&self, tickets: &BTreeSet<&str>) -> Vec<Stage> {
        let is_in_stock = |ticket: &str| {
            tickets.contains(ticket) && !self.listings.contains(ticket) && !self.resold.contains_key(ticket)
        };
        self.lines().filter(|(ticket, ..)| is_in_stock(ticket)).map(|line| line.2).collect()
    }

    fn stage_of(&self, order: &'a str, ticket: &'a str) -> Stage {
        if self.returned.contains(&(order, ticket)) { Stage::Refunded } else { self.orders[order].stage }
    }

    /// Applies an event, and returns whether it concerns the stock of a show.
    fn apply(&mut self, evidence: &Evidence, sales: &trading::Model, row: &'a Row) -> bool {
        let is_of_show = |ticket: &String| evidence.shows.tickets.contains_key(ticket);
        match &row.subject {
            Subject::Category { capacity } => _ = self.capacities.insert(&row.entity, u64::from(*capacity)),
            Subject::Order { tickets, stage: Stage::Released, .. } if tickets.iter().any(is_of_show) => {
                // A seat that staff have held while it was off sale stays off sale.
                if let Some(ended) = self.orders.remove(row.entity.as_str())
                    && evidence.venue.holds.contains(&row.entity)
                {
                    self.relisted.retain(|(_, seat), at| *at != ended.since || tickets.iter().all(|it| it != seat));
                }
            }
            Subject::Order { tickets, stage, .. } if tickets.iter().any(is_of_show) => {
                let since = self.orders.get(row.entity.as_str()).map_or(row.index, |hold| hold.since);
                self.orders.insert(&row.entity, Hold { user: &row.user, tickets, stage: *stage, since });
            }
            Subject::Refund(refund) => {
                let is_returned = |ticket: &&String| {
                    let by = sales.sale(ticket, &refund.order).and_then(|sale| sale.returned_by());
                    by.is_some_and(|by| by.seq == row.seq)
                };
                let returned = refund.lines.iter().map(|(ticket, _)| ticket).filter(is_returned);
                self.returned.extend(returned.map(|ticket| (refund.order.as_str(), ticket.as_str())));
            }
            Subject::FreeTicket => {
                let had_it = self.orders.iter().filter(|(_, hold)| hold.tickets.contains(&row.entity));
                let lines = had_it.map(|(order, _)| (*order, row.entity.as_str()));
                let refunded: Vec<_> =
                    lines.filter(|(order, it)| self.stage_of(order, it) == Stage::Refunded).collect();
                for line in &refunded {
                    self.relisted.entry(*line).or_insert(row.index);
                }
                return !refunded.is_empty();
            }
            Subject::Resale(resale) if resale.stage == ResaleStage::Listed => _ = self.listings.insert(&resale.listing),
            Subject::Resale(resale) if resale.stage == ResaleStage::Sold => {
                self.listings.remove(resale.listing.as_str());
                self.resold.insert(&resale.ticket, &resale.order);
            }
            _ => return false,
        }
        true
    }
}

/// The shows of a run, and all states of their stock.
#[derive(Default)]
pub struct Model<'a> {
    /// The limit for one buyer, by show.
    pub limits: BTreeMap<&'a str, u64>,
    /// The categories of the shows whose creation the organiser has seen to its end.
    pub categories: Vec<Category<'a>>,
    /// The days of all festivals.
    pub days: Vec<Day<'a>>,
    /// The events that change the stock, in log order.
    pub events: Vec<&'a Row>,
    /// The state before each event, and after the last one.
    pub states: Vec<State<'a>>,
}

impl<'a> Model<'a> {
    pub fn of(evidence: &'a Evidence) -> Model<'a> {
        let mut model = Model::default();
        model.read_plans(evidence);
        model.join_days();
        let (sales, mut state) = (trading::Model::of(evidence), State::default());
        model.states.push(state.clone());
        for row in &evidence.events.rows {
            if state.apply(evidence, &sales, row) {
                model.events.push(row);
                model.states.push(state.clone());
            }
        }
        model
    }

    fn read_plans(&mut self, evidence: &'a Evidence) {
        let mut published = BTreeSet::new();
        for (call, response) in evidence.answered().filter(|(_, response)| response.status < 300) {
            match (&call.request, response.id.as_deref()) {
                (Request::CreateShow { limit, capacity, .. }, Some(show)) => {
                    self.limits.insert(show, u64::from(*limit));
                    if let Some(capacity) = capacity.map(u64::from) {
                        let day = |number| Day { show, number, capacity, tickets: BTreeSet::new() };
                        self.days.extend(FESTIVAL_DAYS.map(day));
                    }
                }
                (
                    Request::CreateCategory { show, capacity }
                    | Request::Office(Office::CreatePricedCategory { show, capacity, .. }),
                    Some(id),
                ) => {
                    let own = evidence.shows.tickets.iter().filter(|(_, ticket)| ticket.category == id);
                    let tickets = own.map(|(ticket, _)| ticket.as_str()).collect();
                    let is_standing = capacity.is_some();
                    let named_days = match &call.request {
                        Request::Office(Office::CreatePricedCategory { days, .. }) => *days,
                        _ => None,
                    };
                    let (segments, days) = Default::default();
                    self.categories.push(Category { id, show, is_standing, segments, tickets, named_days, days });
                }
                (Request::AddSeats { category, segments, .. }, _) => {
                    for seated in self.categories.iter_mut().filter(|seated| seated.id == category) {
                        seated.segments = segments.iter().map(|segment| seated.find(evidence, segment)).collect();
                    }
                }
                (Request::PublishShow { show }, _) => _ = published.insert(show.as_str()),
                _ => {}
            }
        }
        self.categories.retain(|category| published.contains(category.show));
    }

    /// Gives each day the tickets of its categories, and each category its days.
    fn join_days(&mut self) {
        for day in &mut self.days {
            let is_counted = |it: &&mut Category| {
                it.show == day.show && it.is_standing && it.named_days.is_none_or(|days| days.contains(&day.number))
            };
            let counted: Vec<_> = self.categories.iter_mut().filter(is_counted).collect();
            day.tickets = counted.iter().flat_map(|category| category.tickets.iter().copied()).collect();
            counted.into_iter().for_each(|category| category.days.push(day.clone()));
        }
    }

    /// Returns the categories that a request tries, in order: the one that it names, or seats before standing tickets.
    pub fn candidates(&self, show: &str, named: Option<&str>) -> Vec<&Category<'a>> {
        let is_wanted = |category: &&Category| category.show == show && named.is_none_or(|id| id == category.id);
        let mut categories: Vec<&Category> = self.categories.iter().filter(is_wanted).collect();
        categories.sort_by_key(|category| category.is_standing);
        categories
    }

    /// Returns the states during the entry `index`: before it, between its commands, and after it.
    pub fn states_at(&self, index: u64) -> &[State<'a>] {
        let first = self.events.partition_point(|row| row.index < index);
        &self.states[first..=self.events.partition_point(|row| row.index <= index)]
    }

    /// Returns the number of a show's tickets that a user has locked or bought, without add-ons. A resale does not lower
    /// it.
    pub fn held_by(&self, state: &State, show: &str, user: &str) -> u64 {
        let kept = state.lines().filter(|(_, buyer, stage)| *buyer == user && *stage != Stage::Refunded);
        let resold =
            state.resold.iter().filter(|(_, order)| state.orders.get(*order).is_some_and(|it| it.user == user));
        let own: BTreeSet<&str> = kept.map(|line| line.0).chain(resold.map(|(ticket, _)| *ticket)).collect();
        let mut categories = self.candidates(show, None);
        categories.retain(|category| category.named_days.is_none_or(|days| !days.is_empty()));
        own.iter().filter(|ticket| categories.iter().any(|category| category.has(ticket))).count() as u64
    }
}

impl<'a> Category<'a> {
    /// Returns a segment's rank, and the tickets with its labels.
    fn find(&self, evidence: &'a Evidence, segment: &Segment) -> (u32, Vec<&'a str>) {
        let ticket_of = |label: &String| {
            let seat = Some((segment.row.clone(), label.clone()));
            self.tickets.iter().copied().find(|ticket| evidence.shows.tickets[*ticket].seat == seat)
        };
        (segment.rank, segment.seats.iter().map(|label| ticket_of(label).unwrap_or("a missing ticket")).collect())
    }

    pub fn has(&self, ticket: &str) -> bool {
        self.tickets.contains(ticket)
    }

    /// Returns its capacity, or the number of its seats.
    pub fn size(&self, state: &State) -> u64 {
        let seats = || self.segments.iter().map(|(_, seats)| seats.len() as u64).sum();
        state.capacities.get(self.id).copied().unwrap_or_else(seats)
    }

    /// Counts its tickets. A refunded seat is off sale until it is relisted. A refunded standing ticket leaves room.
    /// No more are free than its fullest day has room for.
    pub fn stock(&self, state: &State) -> Stock {
        let stages = state.stages(&self.tickets);
        let count = |wanted| stages.iter().filter(|stage| **stage == wanted).count() as u64;
        let (locked, sold) = (count(Stage::Locked), count(Stage::Sold));
        let off_sale = if self.is_standing { 0 } else { count(Stage::Refunded) };
        let own_free = self.size(state).saturating_sub(locked + sold + off_sale);
        let free = self.days.iter().map(|day| day.capacity.saturating_sub(day.taken(state))).fold(own_free, u64::min);
        Stock { free, locked, sold }
    }

    /// Returns whether a party of this size gets tickets, side by side if they have seats.
    pub fn fits(&self, state: &State, party: usize) -> bool {
        match self.is_standing {
            true => self.stock(state).free >= party as u64,
            false => self.best_seats(state, party).is_some(),
        }
    }

    /// Tries every window of adjacent seats, and returns the best free one. It leaves no single seat if that can be
    /// avoided. Then it has the best rank, is in the first run of free seats, and is nearest to its segment's middle.
    /// Of two such windows, one that leaves even numbers of seats wins.
    pub fn best_seats(&self, state: &State, party: usize) -> Option<&[&'a str]> {
        let taken: BTreeSet<&str> = state.lines().map(|(ticket, ..)| ticket).collect();
        let is_free = |ticket: &&&str| !taken.contains(**ticket);
        let mut windows = Vec::new();
        for (number, (rank, seats)) in self.segments.iter().enumerate() {
            for (first, window) in seats.windows(party).enumerate() {
                let left = seats[..first].iter().rev().take_while(is_free).count();
                let right = seats[first + party..].iter().take_while(is_free).count();
                let distance = (2 * first + party).abs_diff(seats.len());
                let place = (distance, left % 2 + right % 2, first);
                if window.iter().all(|ticket| is_free(&ticket)) {
                    windows.push(((left == 1 || right == 1, *rank, number, first - left, place), window));
                }
            }
        }
        windows.into_iter().min().map(|(_, window)| window)
    }
}
