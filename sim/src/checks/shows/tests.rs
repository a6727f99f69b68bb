//! Each check of shows fails on evidence that breaks its guarantee.

use std::collections::BTreeSet;

use crate::checks::CHECKS;
use crate::checks::evidence::{Evidence, ListingEnd, Row, ShowTicket, Stage, Subject};
use crate::clients::history::{CallResult, Stock};
use crate::clients::office::Office;
use crate::clients::request::{Listing, Place, Request, Segment};
use crate::clients::tests::{answer, call};

const OF_SHOWS: [&str; 9] =
    ["migration", "seats", "seen seats", "capacity", "days", "stock", "best available", "buyer limit", "guests"];

/// A run with a show that has a limit of 4, two standing tickets, and the seats `a1` to `a3` and `b1` to `b7`. Row `a`
/// has the better rank.
struct Run(Evidence);

impl Run {
    fn new() -> Run {
        Run::sharing(None)
    }

    /// The same as a festival with room for two, which also has the tickets `d1` and `d2` for those days, and the add-on
    /// `extra`. Each of these has a category of its name.
    fn festival() -> Run {
        let mut run = Run::sharing(Some(2));
        for (id, days) in [("d1", &[1][..]), ("d2", &[2]), ("extra", &[])] {
            run.0.shows.tickets.insert(id.into(), ShowTicket { show: "show".into(), category: id.into(), seat: None });
            let (show, prices) = ("show".into(), Vec::new());
            let create = Office::CreatePricedCategory { show, capacity: Some(1), prices, days: Some(days) };
            run.respond(Request::Office(create), 201, id);
            run = run.event(id, Subject::Category { capacity: 1 });
        }
        run
    }

    fn sharing(capacity: Option<u32>) -> Run {
        let mut run = Run(Evidence::default());
        let labels = |last: u32| (1..=last).map(|seat| seat.to_string()).collect();
        let segments = vec![
            Segment { row: "b".into(), seats: labels(7), rank: 1 },
            Segment { row: "a".into(), seats: labels(3), rank: 0 },
        ];
        for (Segment { row, .. }, seat) in segments.iter().flat_map(|one| one.seats.iter().map(move |seat| (one, seat)))
        {
            let ticket =
                ShowTicket { show: "show".into(), category: "seated".into(), seat: Some((row.clone(), seat.clone())) };
            run.0.shows.tickets.insert(format!("{row}{seat}"), ticket);
        }
        for ticket in ["s1", "s2", "s3"] {
            run.0
                .shows
                .tickets
                .insert(ticket.into(), ShowTicket { show: "show".into(), category: "standing".into(), seat: None });
        }
        let show = || "show".to_string();
        run.respond(Request::BeginGuest, 201, "ann");
        run.respond(
            Request::CreateShow { number: 1, limit: 4, sale_starts: None, sale_ends: None, capacity },
            201,
            "show",
        );
        run.respond(Request::CreateCategory { show: show(), capacity: Some(2) }, 201, "standing");
        run.respond(Request::CreateCategory { show: show(), capacity: None }, 201, "seated");
        run.respond(Request::AddSeats { show: show(), category: "seated".into(), segments }, 200, "");
        run.respond(Request::PublishShow { show: show() }, 200, "");
        run.event("standing", Subject::Category { capacity: 2 })
    }

    /// Returns the index after the last event.
    fn index(&self) -> u64 {
        self.0.events.rows.len() as u64 + 1
    }

    fn respond(&mut self, request: Request, status: u16, id: &str) -> &mut CallResult {
        self.0.calls.push(call(1, request, (0, 1), answer(status, self.index(), id)));
        self.0.calls.last_mut().and_then(|call| call.answer.as_mut()).expect("it was just added")
    }

    fn reject(mut self, request: Request, code: &str) -> Run {
        self.respond(request, 409, "").code = Some(code.into());
        self.event("", Subject::Other)
    }

    fn event(mut self, entity: &str, subject: Subject) -> Run {
        let (index, entity, user) = (self.index(), entity.into(), "ann".into());
        let (id, kind, detail) = Default::default();
        self.0.events.rows.push(Row {
            seq: index,
            index,
            time_ms: 0,
            id,
            kind,
            entity,
            version: 0,
            user,
            detail,
            subject,
        });
        self
    }

    fn order(self, order: &str, tickets: &[&str], stage: Stage) -> Run {
        let (tickets, prices_minor) = tickets.iter().map(|ticket| (ticket.to_string(), 500)).unzip();
        self.event(order, Subject::Order { tickets, prices_minor, stage, refunded_minor: 0 })
    }

    fn best(mut self, category: &str, tickets: &[&str]) -> Run {
        let order = format!("o{}", self.index());
        self.respond(party(category, tickets.len() as u32), 201, &order);
        self.order(&order, tickets, Stage::Locked)
    }

    fn seat(self, ticket: &str, seat: u32) -> Run {
        self.event(ticket, Subject::Listing { place: Place { play: 0, seat }, is_withdrawn: false })
    }

    /// Returns the checks of shows that fail.
    fn failing(&self) -> Vec<&'static str> {
        let checks = CHECKS.iter().filter(|check| OF_SHOWS.contains(&check.name));
        assert_eq!(checks.clone().map(|check| check.name).collect::<BTreeSet<_>>(), OF_SHOWS.into());
        checks.filter(|check| !(check.judge)(&self.0).is_empty()).map(|check| check.name).collect()
    }
}

const NONE: [&str; 0] = [];

fn party(category: &str, quantity: u32) -> Request {
    Request::PlaceBest { show: "show".into(), category: Some(category.into()), quantity }
}

#[test]
fn seats_that_are_not_the_best_are_seen() {
    let failing = |tickets: &[&str]| Run::new().best("seated", tickets).failing();
    assert_eq!(failing(&["a1", "a2", "a3"]), NONE);
    assert_eq!(failing(&["b3", "b4", "b5"]), ["best available"], "row a has the better rank");
    assert_eq!(failing(&["b3", "b4"]), NONE);
    assert_eq!(failing(&["a1", "a2"]), ["best available"], "it leaves a single seat");
    assert_eq!(failing(&["b1", "b2"]), ["best available"], "it is further from the middle");
    assert_eq!(failing(&["b7", "a1"]), ["best available"], "they are not adjacent");
    assert_eq!(failing(&["s1", "s2"]), ["best available"], "they are of another category");
}

#[test]
fn released_seats_join_their_neighbours() {
    let held = || Run::new().order("o", &["b4"], Stage::Locked);
    assert_eq!(held().best("seated", &["a1", "a2"]).failing(), NONE, "a single seat cannot be avoided");
    assert_eq!(held().reject(party("seated", 4), "no_adjacent_seats").failing(), NONE);
    let released = held().order("o", &["b4"], Stage::Released);
    assert_eq!(released.reject(party("seated", 4), "no_adjacent_seats").failing(), ["stock"]);
}

#[test]
fn a_refunded_seat_is_free_once_it_is_relisted() {
    let refunded = || Run::new().order("o", &["b4"], Stage::Refunded);
    assert_eq!(refunded().reject(party("seated", 4), "no_adjacent_seats").failing(), NONE);
    let relisted = refunded().event("b4", Subject::FreeTicket);
    assert_eq!(relisted.reject(party("seated", 4), "no_adjacent_seats").failing(), ["stock"]);
}

#[test]
fn a_refunded_seat_stays_off_sale_after_a_hold() {
    let failing = |is_relisted_by_the_hold: bool| {
        let relisted = Run::new().order("o", &["b4"], Stage::Refunded).event("b4", Subject::FreeTicket);
        let mut held = relisted.order("hold", &["b4"], Stage::Locked);
        held.0.venue.holds.insert("hold".into());
        let [.., freed, locked] = &mut held.0.events.rows[..] else { panic!("two events") };
        if is_relisted_by_the_hold {
            freed.index = locked.index;
        }
        held.order("hold", &["b4"], Stage::Released).reject(party("seated", 4), "no_adjacent_seats").failing()
    };
    assert_eq!(failing(true), NONE);
    assert_eq!(failing(false), ["stock"]);
}

#[test]
fn a_day_beyond_its_capacity_is_seen() {
    let full = || Run::festival().order("o", &["s1", "d2", "extra", "a1"], Stage::Sold);
    assert_eq!(full().order("first day", &["d1"], Stage::Refunded).failing(), NONE);
    assert_eq!(Run::festival().order("o", &["s1", "d1", "d2", "a1", "extra"], Stage::Locked).failing(), NONE);
    assert_eq!(full().order("late", &["s2"], Stage::Locked).failing(), ["days"]);
    assert_eq!(full().reject(party("standing", 1), "sold_out").failing(), NONE);
    assert_eq!(full().reject(party("d1", 1), "sold_out").failing(), ["stock"]);
}

#[test]
fn tickets_beyond_the_capacity_are_seen() {
    let full = || Run::new().order("late", &["s1"], Stage::Released).best("standing", &["s1", "s2"]);
    assert_eq!(full().failing(), NONE);
    assert_eq!(full().order("late", &["s3"], Stage::Sold).failing(), ["capacity"]);
    let shrunk = Run::new().event("standing", Subject::Category { capacity: 1 });
    assert_eq!(shrunk.order("late", &["s1", "s2"], Stage::Sold).failing(), ["capacity"]);
    let twice = Run::new().order("o", &["a1"], Stage::Locked).order("late", &["a1"], Stage::Sold);
    assert_eq!(twice.failing(), ["capacity"]);
}

#[test]
fn a_wrong_stock_is_seen() {
    let failing = |free| {
        let mut run = Run::new().best("standing", &["s1"]);
        let read = run.respond(Request::ReadShow { show: "show".into() }, 200, "show");
        read.stock = vec![("standing".into(), Stock { free, locked: 1, sold: 0 })];
        run.failing()
    };
    assert_eq!(failing(1), NONE);
    assert_eq!(failing(2), ["stock"]);
    assert_eq!(Run::new().reject(party("standing", 2), "all_held").failing(), ["stock"]);
}

#[test]
fn a_buyer_above_the_limit_is_seen() {
    let three = || Run::new().best("seated", &["a1", "a2", "a3"]);
    assert_eq!(three().order("o", &["s1"], Stage::Sold).failing(), NONE);
    assert_eq!(three().order("o", &["s1", "s2"], Stage::Sold).failing(), ["buyer limit"]);
    assert_eq!(three().reject(party("standing", 2), "buyer_limit").failing(), NONE);
    assert_eq!(three().reject(party("standing", 1), "buyer_limit").failing(), ["buyer limit"]);
}

#[test]
fn a_claim_without_the_link_is_seen() {
    let mut run = Run::new().reject(Request::ClaimGuest, "email_not_proven");
    assert_eq!(run.failing(), NONE);
    run.respond(Request::ClaimGuest, 200, "ann");
    assert_eq!(run.failing(), ["guests"]);
}

#[test]
fn two_tickets_for_one_seat_are_seen() {
    let two = || Run::new().seat("t1", 1).seat("t2", 2);
    assert_eq!(two().seat("t1", 3).seat("t2", 1).failing(), NONE);
    assert_eq!(two().seat("t2", 1).failing(), ["seats"]);
    let list = |seat| Request::ListSeat { listing: Listing { number: 1, place: Place { play: 0, seat } } };
    assert_eq!(two().reject(list(2), "seat_taken").failing(), NONE);
    assert_eq!(two().reject(list(3), "seat_taken").failing(), ["seats"]);
}

#[test]
fn a_payment_for_an_unseen_seat_is_seen() {
    let moved = || Run::new().seat("t", 1).order("o", &["t"], Stage::Locked).seat("t", 2);
    let shown = || moved().reject(Request::Pay { order: "o".into(), declined: false }, "ticket_changed");
    assert_eq!(moved().order("o", &["t"], Stage::Sold).failing(), ["seen seats"]);
    assert_eq!(shown().order("o", &["t"], Stage::Sold).failing(), NONE);
    assert_eq!(shown().seat("t", 3).order("o", &["t"], Stage::Sold).failing(), ["seen seats"]);
}

#[test]
fn a_ticket_outside_its_show_is_seen() {
    let failing = |play, show: Option<&str>, version| {
        let mut run = Run::new();
        run.0.shows.listings.insert("t1".into(), ListingEnd { play: 0, show: Some("first".into()), version: 0 });
        run.0.shows.listings.insert("t2".into(), ListingEnd { play, show: show.map(String::from), version });
        run.failing()
    };
    assert_eq!(failing(0, Some("first"), 0), NONE);
    assert_eq!(failing(1, Some("second"), 0), NONE);
    for (play, show, version) in [(0, None, 0), (0, Some("second"), 0), (1, Some("first"), 0), (0, Some("first"), 1)] {
        assert_eq!(failing(play, show, version), ["migration"], "{play} {show:?} {version}");
    }
}
