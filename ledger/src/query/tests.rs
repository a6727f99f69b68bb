//! Tests of the queries: pages follow their index, end with it, and find the right rows.

use super::pages::CURSOR_BYTES_MAX;
use super::*;
use crate::command::{Actor, Command};
use crate::entities::{Admission, AuditAction, AuditSubject, Order, OrderStatus, Payment, RefundAnswer};
use crate::id::{OrderId, TicketId};
use crate::invariants::check_invariants;
use crate::limits::PAGE_SCAN_MAX;
use crate::market::{Market, OPENING_MS};
use crate::money::Decimal;
use crate::outcome::Reply;
use crate::state::State;
use crate::storage::store::{MemoryStore, StoreError};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Returns all rows, page by page.
fn all<T>(limit: usize, page: impl Fn(Option<&Cursor>, usize) -> Result<Page<T>, StoreError>) -> Vec<T> {
    let (mut rows, mut after) = (Vec::new(), None);
    loop {
        let page = page(after.as_ref(), limit).expect("a store in memory");
        assert!(page.rows.len() <= limit);
        rows.extend(page.rows);
        after = match page.next {
            Some(next) => Some(next.to_string().parse().expect("a cursor is printed and read back")),
            None => return rows,
        };
    }
}

fn available(state: &State<MemoryStore>, filter: &TicketFilter, limit: usize) -> Vec<TicketId> {
    all(limit, |after, limit| tickets_available(state, filter, after, limit)).into_iter().map(|(id, _)| id).collect()
}

fn search(text: &str) -> TicketFilter {
    TicketFilter { search: Some(text.into()), ..TicketFilter::default() }
}

#[test]
fn only_available_tickets_are_listed() {
    let mut market = Market::open();
    let second = market.sell(&market.seller.clone(), "Balcony", 9);
    for limit in [1, 2, 100] {
        assert_eq!(available(&market.state, &TicketFilter::default(), limit), [market.free, second]);
    }
    let price = Some(Decimal { digits: 30, decimals: 0 });
    market.ask(&market.seller.clone(), Command::SchedulePrice { ticket: second, price });
    let cheap = TicketFilter { price_max: "29.99".parse().ok(), ..TicketFilter::default() };
    let dear = TicketFilter { price_min: "20.01".parse().ok(), ..TicketFilter::default() };
    let euro = TicketFilter { currency: "EUR".parse().ok(), ..TicketFilter::default() };
    let of_alice = TicketFilter { seller: Some(market.alice), ..TicketFilter::default() };
    let of_bob = TicketFilter { seller: Some(market.bob), ..TicketFilter::default() };
    assert_eq!(available(&market.state, &cheap, 1), [market.free]);
    assert_eq!(available(&market.state, &dear, 1), [second]);
    assert_eq!(available(&market.state, &of_alice, 1), [market.free, second]);
    assert!(available(&market.state, &euro, 1).is_empty());
    assert!(available(&market.state, &of_bob, 1).is_empty());
    market.ask(&Actor::System, Command::BanUser { user: market.alice });
    assert!(
        available(&market.state, &TicketFilter::default(), 1).is_empty(),
        "a banned seller's tickets are not offered"
    );
}

#[test]
fn a_search_finds_each_ticket_once_by_word_prefixes() {
    let mut market = Market::open();
    let seller = market.seller.clone();
    let game = market.sell(&seller, "Game of games: Dodgers", 10);
    let night = market.sell(&seller, "Dodgers night", 11);
    for limit in [1, 100] {
        assert_eq!(available(&market.state, &search("GAM"), limit), [game], "two of its words begin so");
        assert_eq!(available(&market.state, &search("dod"), limit), [game, night]);
        assert_eq!(available(&market.state, &search("dodg night"), limit), [night]);
        assert_eq!(available(&market.state, &search("row 0"), limit), [market.free]);
        assert!(available(&market.state, &search("dodgers opera"), limit).is_empty());
        assert!(available(&market.state, &search("row 1"), limit).is_empty(), "it is locked");
    }
    let details = None;
    let price = Decimal { digits: 20, decimals: 0 };
    let edit = Command::EditTicket { ticket: night, title: "Opera".into(), price, version: None, details };
    market.ask(&seller, edit);
    assert_eq!(available(&market.state, &search("opera"), 1), [night]);
    assert_eq!(available(&market.state, &search("dod"), 1), [game]);
}

#[test]
fn orders_are_listed_newest_first_and_tickets_oldest_first() {
    let mut market = Market::open();
    let buyer = market.buyer.clone();
    let newest = market.lock(&buyer, market.free);
    for limit in [1, 2, 100] {
        let orders = all(limit, |after, limit| orders_of_user(&market.state, market.bob, after, limit));
        let ids: Vec<OrderId> = orders.iter().map(|(id, _)| *id).collect();
        assert_eq!(ids, [newest, market.live, market.paid]);
        assert_eq!(orders[2].1.status, OrderStatus::Complete);
        let tickets = all(limit, |after, limit| tickets_of_seller(&market.state, market.alice, after, limit));
        assert_eq!(tickets.len(), 5);
        assert!(tickets.is_sorted_by_key(|(id, _)| *id));
        let open = all(limit, |after, limit| payments_open(&market.state, after, limit));
        assert_eq!(open.iter().map(|(id, _)| *id).collect::<Vec<_>>(), [market.asked]);
    }
}

#[test]
fn histories_and_events_have_no_gaps() {
    let market = Market::open();
    let history = all(2, |after, limit| history(&market.state, market.sold.0, after, limit));
    assert_eq!(history.iter().map(|(version, _)| *version).collect::<Vec<_>>(), [0, 1, 2]);
    assert_eq!(history[1].1.order, Some(market.paid));
    let last = market.state.meta().event_seq;
    let page = events(&market.state, last - 3, 100).expect("a store in memory");
    assert_eq!((page.first_kept, page.last), (1, last));
    assert_eq!(page.events.iter().map(|event| event.seq).collect::<Vec<_>>(), [last - 2, last - 1, last]);
    assert!(events(&market.state, u64::MAX, 1).expect("a store in memory").events.is_empty());
}

#[test]
fn users_are_found_by_address_in_any_case() {
    let mut market = Market::open();
    let found = user_by_email(&market.state, "BOB@Example.com").expect("a store in memory").expect("Bob exists");
    assert_eq!((found.0, found.2.email.as_str()), (market.bob, "bob@example.com"));
    market.ask(&Actor::System, Command::EraseUser { user: market.bob });
    assert_eq!(user_by_email(&market.state, "bob@example.com"), Ok(None));
    assert_eq!(personal(&market.state, market.bob), Ok(None));
    assert!(user(&market.state, market.bob).expect("a store in memory").expect("the account stays").erased);
}

#[test]
fn operators_list_locks_users_and_stuck_payments() {
    let mut market = Market::open();
    let ids = |rows: Vec<(OrderId, Order)>| rows.into_iter().map(|(id, _)| id).collect::<Vec<_>>();
    let state = &market.state;
    let live = ids(all(1, |after, limit| locks_live(state, after, limit)));
    assert_eq!(live[0], market.live, "the lock that expires first comes first");
    assert_eq!(live.len() as u64, state.meta().orders_live);
    let complete = |order: &Order| order.status == OrderStatus::Complete;
    assert_eq!(ids(all(1, |after, limit| orders(state, complete, after, limit))), [market.paid]);
    let found = ids(all(2, |after, limit| orders(state, |_| true, after, limit)));
    assert!(found.len() as u64 == state.meta().orders && found.is_sorted_by(|one, next| one > next), "newest first");

    let named = |prefix: &str| all(1, |after, limit| users_by_email(state, prefix, after, limit));
    let emails: Vec<_> = named("").into_iter().map(|(.., personal)| personal.email).collect();
    assert_eq!(emails, ["alice@example.com", "bob@example.com", "carol@example.com"]);
    assert_eq!(named("BO").into_iter().map(|(id, ..)| id).collect::<Vec<_>>(), [market.bob]);
    assert!(named("bob@example.com.").is_empty());

    assert_eq!(all(1, |after, limit| payments(state, after, limit)).len(), 2);
    let stuck = |market: &Market| {
        let rows = all(1, |after, limit| payments_stuck(&market.state, 60_000, after, limit));
        rows.into_iter().map(|(id, _)| id).collect::<Vec<_>>()
    };
    assert!(stuck(&market).is_empty());
    market.ask_at(61_000, &Actor::System, None, Command::Tick);
    assert_eq!(stuck(&market), [market.asked]);
}

#[test]
fn an_amount_that_the_provider_rejects_is_no_failure_of_the_shop() {
    let mut market = Market::newest();
    let (order, buyer) = (market.live, market.buyer.clone());
    let payment = market.begin(&buyer, order);
    for (reason, has_failed) in [("amount_too_small", false), ("url_invalid", true)] {
        market.ask(&Actor::System, Command::RecordFault { payment, reason: reason.into() });
        assert_eq!(has_failed_payment(&market.state), Ok(has_failed), "{reason}");
    }
}

#[test]
fn failed_captures_of_version_1_are_listed_after_the_raise() {
    let mut market = Market::open();
    let failed = market.asked;
    let fence = market.row::<Payment>(Table::Payments, failed.as_bytes()).fence;
    market.ask(&Actor::System, Command::RecordAuthorized { payment: failed, fence });
    market.ask(&Actor::System, Command::RecordCaptureFailed { payment: failed, failure: "expired_card".into() });
    let listed = |market: &Market| {
        let rows = all(1, |after, limit| payments_troubled(&market.state, after, limit));
        rows.into_iter().map(|(id, _)| id).collect::<Vec<_>>()
    };
    assert!(listed(&market).is_empty(), "version 1 has no list");
    market.ask(&Actor::System, Command::RaiseVersion { to: Feature::OrderRefunds.since(), certificate: None });
    assert_eq!(listed(&market), [failed]);
    assert_eq!(check_invariants(&market.state), Ok(()));
}

#[test]
fn requests_for_a_refund_are_listed_oldest_first_until_answered() {
    let mut market = Market::open();
    let (buyer, live, paid) = (market.buyer.clone(), market.live, market.paid);
    let payment = market.begin(&buyer, live);
    let fence = market.row::<Payment>(Table::Payments, payment.as_bytes()).fence;
    market.ask(&Actor::System, Command::RecordAuthorized { payment, fence });
    market.ask(&Actor::System, Command::RaiseVersion { to: Feature::RefundRequests.since(), certificate: None });
    for (time_ms, order) in [(OPENING_MS + 1, live), (OPENING_MS + 2, paid)] {
        let asked = market.ask_at(time_ms, &buyer, None, Command::AskRefund { order, reason: "We are ill".into() });
        assert!(asked.settled.is_ok(), "{asked:?}");
    }
    let listed = |market: &Market| {
        let rows = all(1, |after, limit| refund_requests_open(&market.state, after, limit));
        rows.into_iter().map(|(id, _)| id).collect::<Vec<_>>()
    };
    assert_eq!(listed(&market), [live, paid]);
    market.ask(&Actor::System, Command::RefuseRefund { order: live, reason: "It takes place".into() });
    assert_eq!(listed(&market), [paid]);
    let row = order(&market.state, live).expect("a store in memory").expect("an order");
    let request = refund_request(&market.state, live, &row).expect("a store in memory").expect("the buyer has asked");
    let answer = RefundAnswer::Refused { reason: "It takes place".into(), answered_ms: OPENING_MS + 2 };
    assert_eq!((request.reason.as_str(), request.asked_ms), ("We are ill", OPENING_MS + 1));
    assert_eq!(request.answer, Some(answer));
    assert_eq!(refund_request(&market.state, OrderId::default(), &row), Ok(None));
}

#[test]
fn an_admission_names_its_order_time_and_gate() {
    let mut market = Market::open();
    let (seller, ticket, order) = (market.seller.clone(), market.sold, market.paid);
    market.ask(&Actor::System, Command::RaiseVersion { to: Feature::RefundRequests.since(), certificate: None });
    assert_eq!(admission(&market.state, ticket), Ok(None));
    market.ask(&seller, Command::AdmitTicket { ticket, order, gate: "North 2".into() });
    let admitted = Admission { order, gate: "North 2".into(), admitted_ms: OPENING_MS, tagged: Default::default() };
    assert_eq!(admission(&market.state, ticket), Ok(Some(admitted)));
}

#[test]
fn the_audit_is_listed_newest_first_and_chained() {
    let mut market = Market::open();
    let (bob, live) = (market.bob, market.live);
    market.ask(&Actor::System, Command::ReleaseLock { order: live });
    market.ask(&Actor::System, Command::BanUser { user: bob });
    market.ask(&Actor::System, Command::BanUser { user: bob });
    let rows = all(1, |after, limit| audit(&market.state, after, limit));
    let told: Vec<_> = rows.iter().map(|(seq, row)| (*seq, row.action, row.subject.clone())).collect();
    let (ban, release) = (AuditSubject::User(bob), AuditSubject::Order(live));
    assert_eq!(told, [(2, AuditAction::BanUser, ban), (1, AuditAction::ReleaseLock, release)]);
    assert_eq!(rows[0].1.previous_hash, rows[1].1.hash);
    assert_eq!(market.state.meta().audit_hash, rows[0].1.hash);
}

#[test]
fn a_line_has_positions() {
    let mut market = Market::open();
    let (dora, erik, ticket) = (market.sign_up("dora"), market.sign_up("erik"), market.locked);
    for waiting in [&dora, &erik] {
        market.ask(waiting, Command::JoinLine { ticket });
    }
    let [dora, erik] = [dora, erik].map(|actor| actor.user().expect("a user"));
    let ahead = |market: &Market, user| {
        let position = line_position(&market.state, user, ticket).expect("a store in memory");
        position.map(|position| (position.ahead, position.offered_until_ms))
    };
    assert_eq!((ahead(&market, dora), ahead(&market, erik)), (Some((0, None)), Some((1, None))));
    assert_eq!(ahead(&market, market.bob), None);
    let live = market.live;
    market.ask(&Actor::System, Command::ReleaseLock { order: live });
    let until_ms = market.state.meta().now_ms + market.state.meta().policy.offer_ttl_ms;
    assert_eq!((ahead(&market, dora), ahead(&market, erik)), (Some((0, Some(until_ms))), Some((1, None))));
    assert!(!available(&market.state, &TicketFilter::default(), 9).contains(&ticket), "an offered ticket is held");
    let places = places_of_user(&market.state, erik).expect("a store in memory");
    assert_eq!(places.len(), 1);
    assert_eq!(place(&market.state, places[0].0), Ok(Some(places[0].1.clone())));
}

#[test]
fn users_lists_contain_their_own_rows() {
    let mut market = Market::open();
    let (bob, buyer, free) = (market.bob, market.buyer.clone(), market.free);
    market.ask(&buyer, Command::WatchTicket { ticket: free });
    let watched = all(1, |after, limit| watches_of_user(&market.state, bob, after, limit));
    assert_eq!(watched.into_iter().map(|(id, _)| id).collect::<Vec<_>>(), [free]);
    assert_eq!(all(1, |after, limit| watchers(&market.state, free, after, limit)), [bob]);
    assert_eq!(is_watching(&market.state, bob, market.locked), Ok(false));
    let sessions = sessions_of_user(&market.state, bob).expect("a store in memory");
    assert_eq!(sessions.iter().map(|(_, session)| session.agent.as_str()).collect::<Vec<_>>(), ["a browser"]);
    let Reply::Request { request: id, expires_ms, .. } =
        market.ask(&Actor::Anonymous, Command::RequestReset { user: bob })
    else {
        unreachable!("a request is answered with it")
    };
    assert!(request(&market.state, bob, id).is_ok_and(|request| request.is_some()));
    market.ask_at(expires_ms, &Actor::System, None, Command::SetPolicy(Default::default()));
    assert_eq!(request(&market.state, bob, id), Ok(None));
}

#[test]
fn a_forged_cursor_reads_only_its_list() {
    let market = Market::open();
    for made_up in ["00", "ff", &"ab".repeat(CURSOR_BYTES_MAX)] {
        let cursor: Cursor = made_up.parse().expect("hexadecimal");
        let page = orders_of_user(&market.state, market.bob, Some(&cursor), 100).expect("a store in memory");
        assert!(page.rows.iter().all(|(_, order)| order.user == market.bob));
        let page = tickets_of_seller(&market.state, market.bob, Some(&cursor), 100).expect("a store in memory");
        assert!(page.rows.is_empty());
        tickets_available(&market.state, &search("row"), Some(&cursor), 100).expect("a store in memory");
    }
    for bad in ["", "0", "zz", "0x", "+1", &"ab".repeat(CURSOR_BYTES_MAX + 1)] {
        assert_eq!(bad.parse::<Cursor>(), Err(CursorError), "{bad}");
    }
}

/// A page passes over a bounded number of index rows, and the next one continues there.
#[test]
fn a_page_stops_at_the_scan_bound_and_names_the_next() {
    let mut market = Market::open();
    let seller = market.seller.clone();
    let many = PAGE_SCAN_MAX as u64 + 10;
    for seat in 0..many {
        market.sell(&seller, "Gallery", 100 + seat);
    }
    let rare = market.sell(&seller, "Gallery of rare things", 99);
    let filter = search("gallery rare");
    let first = tickets_available(&market.state, &filter, None, 10).expect("a store in memory");
    assert!(first.rows.is_empty() && first.next.is_some());
    assert_eq!(available(&market.state, &filter, 10), [rare]);
}
