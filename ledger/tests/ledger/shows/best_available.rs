//! Best available equals a brute-force search, which knows no runs, classes or bitmaps.

use holdfast_ledger::command::{Actor, Command, Seen, Submitted, Wanted};
use holdfast_ledger::entities::Holding;
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::outcome::{Refusal, Reply};
use holdfast_ledger::query;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::Shop;

/// A segment as the test has added it.
struct Row {
    rank: u32,
    best: usize,
    tickets: Vec<TicketId>,
}

#[derive(Debug, Clone)]
enum Step {
    Best(u32),
    Seat(Index),
    Release(Index),
}

/// Tries every window of every row. Returns the best one's tickets.
fn brute_force(shop: &Shop, rows: &[Row], quantity: usize) -> Option<Vec<TicketId>> {
    let mut windows = Vec::new();
    for (number, row) in rows.iter().enumerate() {
        let holding = |id: &TicketId| query::ticket(&shop.state, *id).unwrap().expect("a ticket").holding;
        let free: Vec<bool> = row.tickets.iter().map(|id| holding(id) == Holding::Free).collect();
        for (first, window) in free.windows(quantity).enumerate().filter(|(_, window)| !window.contains(&false)) {
            let left = free[..first].iter().rev().take_while(|free| **free).count();
            let right = free[first + window.len()..].iter().take_while(|free| **free).count();
            let orphans = usize::from(left == 1) + usize::from(right == 1);
            let distance = (2 * first + quantity - 1).abs_diff(2 * row.best);
            windows.push((orphans, row.rank, number, first - left, distance, left % 2 + right % 2, first));
        }
    }
    windows.into_iter().min().map(|(_, _, number, .., first)| rows[number].tickets[first..first + quantity].to_vec())
}

/// Asks for the best seats, and compares the outcome with the brute-force search and with the read.
fn place_best(shop: &mut Shop, buyer: &Actor, rows: &[Row], quantity: u32) -> Option<OrderId> {
    let (expected, party) = (brute_force(shop, rows, quantity as usize), shop.party(shop.seated, quantity));
    let submitted = Submitted { actor: buyer.clone(), idempotency: None, command: Command::PlaceBestOrder(party) };
    let foreseen = query::early_refusal(&shop.state, &submitted, shop.now_ms).unwrap();
    let settled = shop.ask(buyer, submitted.command);
    assert_eq!(foreseen, settled.clone().err());
    match settled {
        Ok(Reply::Order { order, .. }) => {
            assert_eq!(Some(shop.order(order).lines.iter().map(|line| line.ticket).collect()), expected);
            Some(order)
        }
        Err(Refusal::AllHeld { largest } | Refusal::SoldOut { largest } | Refusal::NoAdjacentSeats { largest }) => {
            let fitting = (1..=quantity).filter(|size| brute_force(shop, rows, *size as usize).is_some()).max();
            assert_eq!((expected, largest), (None, fitting.unwrap_or(0)));
            None
        }
        other => panic!("{other:?}"),
    }
}

/// Returns the numbers of granted and of rejected requests for the best seats.
fn run(plan: &[(usize, u32, Index)], steps: &[Step]) -> (u32, u32) {
    let mut shop = Shop::with_show(1_000, 0);
    let segment = |(row, (seats, rank, best)): (usize, &(usize, u32, Index))| {
        shop.segment(row, *seats, Some(*rank), Some(best.index(*seats) as u32))
    };
    let segments = plan.iter().enumerate().map(segment).collect();
    shop.sell(Command::AddSeats { show: shop.show, segments });
    let views = query::segments(&shop.state, shop.show, None, None, 100).unwrap().rows;
    let rows = views.iter().zip(plan).map(|(view, (seats, rank, best))| {
        let tickets = view.seats.seats.iter().map(|(_, ticket)| *ticket).collect();
        Row { rank: *rank, best: best.index(*seats), tickets }
    });
    let rows: Vec<Row> = rows.collect();
    let seats: Vec<TicketId> = rows.iter().flat_map(|row| row.tickets.clone()).collect();
    let (buyer, mut orders, mut counts) = (shop.sign_up("bob"), Vec::new(), (0, 0));
    for step in steps {
        match step {
            Step::Best(quantity) => {
                let order = place_best(&mut shop, &buyer, &rows, *quantity);
                *(if order.is_some() { &mut counts.0 } else { &mut counts.1 }) += 1;
                orders.extend(order);
            }
            Step::Seat(seat) => {
                let tickets = vec![Wanted { ticket: *seat.get(&seats), seen: Seen::Nothing }];
                if let Ok(Reply::Order { order, .. }) = shop.ask(&buyer, Command::PlaceOrder { tickets }) {
                    orders.push(order);
                }
            }
            Step::Release(at) if !orders.is_empty() => {
                let order = orders.remove(at.index(orders.len()));
                shop.must(&buyer, Command::CancelOrder { order, version: None });
            }
            Step::Release(_) => {}
        }
    }
    shop.check();
    counts
}

#[test]
fn best_available_equals_a_brute_force_search() {
    let seats = prop_oneof![20 => 1..16usize, 1 => Just(128)];
    let plan = vec((seats, 0..3u32, any::<Index>()), 1..6);
    let step = prop_oneof![
        3 => (1..5u32).prop_map(Step::Best),
        1 => (1..=10u32).prop_map(Step::Best),
        1 => any::<Index>().prop_map(Step::Seat),
        2 => any::<Index>().prop_map(Step::Release),
    ];
    let config = Config { cases: 100, failure_persistence: None, ..Config::default() };
    let mut runner = TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha));
    let met = std::cell::Cell::new((0, 0));
    let case = |(plan, steps): (Vec<_>, Vec<_>)| {
        let (granted, refused) = run(&plan, &steps);
        met.set((met.get().0 + granted, met.get().1 + refused));
        Ok(())
    };
    runner.run(&(plan, vec(step, 1..40)), case).unwrap();
    assert!(met.get().0 > 500 && met.get().1 > 100, "granted and refused: {:?}", met.get());
}
