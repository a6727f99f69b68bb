//! Counts, prices and lists are exact beyond the first page, and the migration is bounded.

use holdfast_ledger::command::{Actor, Command, NewTicket, PlannedSegment};
use holdfast_ledger::entities::{Policy, StockClass, Ticket, TicketDetails};
use holdfast_ledger::id::{ShowId, TicketId};
use holdfast_ledger::limits::{MIGRATED_PER_ENTRY_MAX, PAGE_SCAN_MAX};
use holdfast_ledger::money::Currency;
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query::{self, Cursor, Page, ShowFilter};
use holdfast_ledger::state::State;
use holdfast_ledger::version::{Feature, Versions};

use super::{STARTS_MS, Shop, dollars};

const DAY_MS: u64 = 86_400_000;

fn seat(name: &str, evening: u64, number: usize, price: u64) -> NewTicket {
    let [event_name, row, seat] = [name.into(), "A".into(), (number + 1).to_string()].map(Some);
    let starts_ms = Some(STARTS_MS + evening * DAY_MS);
    let details = TicketDetails { event_name, row, seat, starts_ms, ..TicketDetails::default() };
    NewTicket { title: "Seat".into(), price: dollars(price), currency: Currency::USD, external_id: None, details }
}

fn list(shop: &mut Shop, seller: &Actor, tickets: impl Iterator<Item = NewTicket>) -> Vec<TicketId> {
    let mut ids = Vec::new();
    for tickets in tickets.collect::<Vec<_>>().chunks(1_000) {
        let Reply::Tickets(created) = shop.must(seller, Command::CreateTickets(tickets.to_vec())) else { panic!() };
        ids.extend(created.into_iter().map(|created| created.expect("a new seat").0));
    }
    ids
}

fn all<T>(page: impl Fn(Option<&Cursor>) -> Page<T>) -> Vec<T> {
    let Page { mut rows, mut next } = page(None);
    while let Some(cursor) = next {
        let more = page(Some(&cursor));
        rows.extend(more.rows);
        next = more.next;
    }
    rows
}

fn shows(shop: &Shop, filter: &ShowFilter) -> Vec<ShowId> {
    all(|after| query::shows(&shop.state, filter, after, 100).unwrap()).into_iter().map(|(id, _)| id).collect()
}

#[test]
fn an_evening_counts_and_prices_only_what_can_be_bought() {
    let mut shop = Shop::at(Versions::SHIPPED.max);
    let (seller, tout) = (shop.seller.clone(), shop.sign_up("tout"));
    let many = PAGE_SCAN_MAX + 100;
    list(&mut shop, &tout, (0..many).map(|number| seat("Tour", 0, number, 5)));
    let dear = list(&mut shop, &seller, (many..many + 250).map(|number| seat("Tour", 0, number, 50)));
    let mut early = seat("Tour", 0, 9_000, 10);
    early.details.sale_ends_ms = Some(shop.now_ms + 1);
    let cheap = list(&mut shop, &seller, [seat("Tour", 0, 9_001, 30), early, seat("Tour", 1, 0, 70)].into_iter());
    let [first, second] = shows(&shop, &ShowFilter::default())[..] else { panic!("two evenings") };
    let offered = |shop: &Shop, show| (shop.availability(show).stock.free, shop.availability(show).lowest);
    assert_eq!(offered(&shop, first), (many as u32 + 252, Some((500, Currency::USD))));
    assert_eq!(offered(&shop, second), (1, Some((7_000, Currency::USD))));

    shop.now_ms += 1;
    shop.must(&Actor::System, Command::BanUser { user: tout.user().unwrap() });
    assert_eq!(offered(&shop, first), (251, Some((3_000, Currency::USD))));
    let free =
        all(|after| query::tickets_of_show(&shop.state, first, StockClass::Free, shop.now_ms, after, 100).unwrap());
    assert_eq!(free.iter().map(|(id, _)| *id).collect::<Vec<_>>(), [&cheap[..1], &dear].concat());
}

#[test]
fn the_free_seats_of_a_plan_are_listed_once_also_behind_more_full_rows_than_a_page_scans() {
    let mut shop = Shop::with_show(8, 100);
    let kept = |row: usize| if (2..PAGE_SCAN_MAX + 9).contains(&row) { 0b111 } else { 0b010 };
    let planned = |row| {
        let segment = shop.segment(row, if kept(row) == 0b111 { 1 } else { 3 }, None, None);
        PlannedSegment { kept: kept(row) & ((1 << segment.seats.len()) - 1), segment, placement: Default::default() }
    };
    let segments: Vec<_> = (0..PAGE_SCAN_MAX + 10).map(planned).collect();
    for segments in segments.chunks(100) {
        shop.sell(Command::AddPlannedSeats { show: shop.show, segments: segments.to_vec() });
    }
    let label = |(_, ticket): (TicketId, Ticket)| (ticket.details.row.unwrap(), ticket.details.seat.unwrap());
    let expected = [0, 1, PAGE_SCAN_MAX + 9].map(|row| ["1", "3"].map(|seat| (row.to_string(), seat.to_string())));
    for limit in [1, 3, 100] {
        let free =
            all(|after| query::tickets_of_show(&shop.state, shop.show, StockClass::Free, 0, after, limit).unwrap());
        assert_eq!(Vec::from_iter(free.into_iter().map(label)), expected.concat(), "pages of {limit}");
    }
}

#[test]
fn free_seats_are_locked_released_and_listed_while_the_fill_deletes_their_rows() {
    let mut shop = Shop::with_show_at(Feature::OrganiserIndexes.since() - 1, 8, 100);
    shop.sell(Command::AddSeats { show: shop.show, segments: vec![shop.segment(1, 8, None, None)] });
    let buyer = shop.sign_up("buyer");
    let policy = Policy { sweep_entries_max: 1, ..shop.state.meta().policy.clone() };
    shop.must(&Actor::System, Command::SetPolicy(policy));
    shop.must(&Actor::System, Command::RaiseVersion { to: Versions::SHIPPED.max, certificate: None });
    let check = |shop: &Shop, free: usize| {
        shop.check();
        let page = query::tickets_of_show(&shop.state, shop.show, StockClass::Free, 0, None, 100).unwrap();
        assert_eq!(page.rows.len(), free);
    };
    assert!(!shop.state.is_filled());
    while !shop.state.is_filled() {
        let lock = Command::PlaceBestOrder(shop.party(shop.seated, 4));
        let Reply::Order { order, .. } = shop.must(&buyer, lock) else { panic!("no order") };
        check(&shop, 4);
        shop.must(&Actor::System, Command::ReleaseLock { order });
        check(&shop, 8);
    }
}

#[test]
fn shows_are_listed_by_start_and_found_by_words() {
    let mut shop = Shop::at(Versions::SHIPPED.max);
    let seller = shop.seller.clone();
    list(
        &mut shop,
        &seller,
        (0..250).rev().map(|evening| seat(["Hamlet Ham", "Othello"][evening % 2], evening as u64, 0, 5)),
    );
    let mut festival = seat("Féstival", 0, 0, 5);
    festival.details.sale_ends_ms = Some(STARTS_MS + 7 * DAY_MS);
    list(&mut shop, &seller, [festival].into_iter());

    let from_ms = STARTS_MS + DAY_MS;
    let later =
        all(|after| query::shows(&shop.state, &ShowFilter { from_ms, ..Default::default() }, after, 100).unwrap());
    let starts: Vec<u64> = later.iter().map(|(_, show)| (show.details.starts_ms - STARTS_MS) / DAY_MS).collect();
    assert_eq!(starts, (1..250).collect::<Vec<_>>());
    let found =
        |words: &str, running| shows(&shop, &ShowFilter { search: Some(words.into()), from_ms, to_ms: None, running });
    assert_eq!((found("HAM", false).len(), found("ham oth", false).len()), (124, 0));
    assert_eq!(found("fest", false), []);
    let running = query::shows_running(&shop.state, from_ms, None, 100).unwrap().rows;
    assert_eq!((running.len(), found("fest", true)), (1, vec![running[0].0]));
    assert_eq!(query::show_words(&shop.state, "", 10).unwrap(), ["festival", "ham", "hamlet", "othello"]);
    assert_eq!(query::shows_named(&shop.state, "OTHELLO", Some(from_ms), None, 10).unwrap().rows.len(), 1);
}

#[test]
fn two_hundred_buyers_take_four_hundred_standing_tickets_in_one_entry() {
    let mut shop = Shop::with_show(8, 400);
    let order = Command::PlaceBestOrder(shop.party(shop.standing, 2));
    let commands = (0..201).map(|number| (shop.sign_up(&format!("buyer{number}")), order.clone())).collect();
    let mut settled = shop.apply(commands);
    assert_eq!(settled.pop(), Some(Err(Refusal::AllHeld { largest: 0 })));
    assert!(settled.iter().all(Result::is_ok));
    assert_eq!((shop.availability(shop.show).stock.locked, shop.state.meta().tickets), (400, 400));
    shop.check();
}

#[test]
fn the_migration_is_bounded_survives_restarts_and_changes_no_version() {
    let mut shop = Shop::at(Feature::Shows.since() - 1);
    let seller = shop.seller.clone();
    let ids = list(&mut shop, &seller, (0..500).map(|number| seat("Tour", number as u64 % 2, number % 498, 5)));
    let tickets = |shop: &Shop| -> Vec<Ticket> {
        ids.iter().map(|id| query::ticket(&shop.state, *id).unwrap().expect("a ticket")).collect()
    };
    let events = shop.state.meta().event_seq;
    shop.must(&Actor::System, Command::RaiseVersion { to: Feature::Shows.since(), certificate: None });
    for entries in 1..3 {
        let adopted = tickets(&shop).iter().filter(|ticket| ticket.show.is_some()).count();
        assert_eq!((adopted, query::shows_are_ready(&shop.state)), (entries * MIGRATED_PER_ENTRY_MAX, false));
        shop.state = State::open(shop.state.into_store()).unwrap();
        shop.check();
        assert!(shop.state.has_due());
        shop.must(&Actor::System, Command::Tick);
    }
    shop.must(&Actor::System, Command::Tick);
    assert!(query::sales_are_recorded(&shop.state) && !shop.state.has_due());
    assert!(tickets(&shop).iter().all(|ticket| ticket.show.is_some() && ticket.version == 0));
    let meta = shop.state.meta();
    assert_eq!((meta.event_seq, meta.shows.count, meta.shows.duplicate_seats), (events, 2, 2));
    shop.check();
}
