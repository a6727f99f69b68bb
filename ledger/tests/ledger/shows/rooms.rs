//! Waiting rooms at their real size: the lottery's distribution, the estimate of the queue, and the full scan.

use holdfast_ledger::command::{Actor, Command};
use holdfast_ledger::entities::{Rank, Room, RoomMode, RoomPace, RoomSecrets, RoomToken, TokenSpan};
use holdfast_ledger::limits::ROOM_SPANS_MAX;
use holdfast_ledger::outcome::{Refusal, RoomRefusal};
use holdfast_ledger::query;
use proptest::collection::vec;
use proptest::prelude::*;

use super::{Shop, signed_in};
use crate::arbitrary::about_rooms;
use crate::walk::NOON_MS;

const SECRET: [u8; 32] = [1; 32];
const PACE: RoomPace = RoomPace { passes_per_s: 10_000, unused_max: 10_000 };

fn token(number: u64, issued_ms: u64) -> RoomToken {
    RoomToken { subject: u128::from(number).to_be_bytes(), issued_ms }
}

impl Shop {
    /// Opens a shop whose room has opened at noon.
    fn with_room() -> Shop {
        let mut shop = Shop::with_show(8, 1_000);
        let secrets = RoomSecrets { lottery: SECRET, mailbox_key: [2; 16] };
        shop.sell(Command::PutRoom { show: shop.show, mode: RoomMode::Anonymous, secrets });
        shop
    }

    fn room(&self) -> Room {
        query::room(&self.state, self.show).expect("a store in memory").expect("a room")
    }

    fn count(&mut self, first_ms: u64, last_ms: u64, tokens: u32) {
        let spans = vec![TokenSpan { first_ms, last_ms, tokens }];
        self.must(&Actor::System, Command::CountTokens { show: self.show, spans });
    }

    fn call(&mut self, tokens: u64) -> Rank {
        let queue = self.room().queue;
        let (from, to) = (queue.frontier, queue.frontier_after(tokens));
        self.must(&Actor::System, Command::AdvanceRoom { show: self.show, from, to, pace: PACE });
        self.room().queue.frontier
    }
}

/// The expected value is from `sha256sum` of 32 bytes 0x01 and 16 bytes 0x00.
#[test]
fn a_rank_is_the_time_and_the_beginning_of_a_sha256() {
    assert_eq!(Rank::of(&SECRET, 16, &token(0, 15)).to_string(), "0000000000000000d746f15a0f931420");
    assert_eq!(Rank::of(&SECRET, 16, &token(0, 16)).to_string(), "0000000000000010d746f15a0f931420");
}

#[test]
fn the_worked_example_of_the_manual_has_its_rank() {
    let token = RoomToken { subject: [0xaa; 16], issued_ms: 0 };
    let rank = Rank::of(&std::array::from_fn(|at| at as u8), 1, &token).to_string();
    assert!(include_str!("../../../../docs/api/ROOM-PROTOCOL.md").contains(&format!("| `{rank}` |")), "{rank}");
}

/// Pearson's test of independence between the deciles of arrival and of rank. With 81 degrees of freedom, chance exceeds
/// 127 once in a thousand draws; the draw here is fixed.
#[test]
fn the_rank_of_ten_thousand_early_tokens_is_independent_of_their_arrival() {
    let mut arrivals: Vec<u64> = (0..10_000).collect();
    arrivals.sort_by_cached_key(|arrival| Rank::of(&SECRET, NOON_MS, &token(*arrival, NOON_MS - 10_000 + arrival)));
    let mut table = [[0i64; 10]; 10];
    for (position, arrival) in arrivals.iter().enumerate() {
        table[position / 1_000][*arrival as usize / 1_000] += 1;
    }
    let chi_squared = table.iter().flatten().map(|count| (count - 100).pow(2)).sum::<i64>() / 100;
    assert!(chi_squared < 127, "{chi_squared}: {table:?}");
}

#[test]
fn advances_call_about_as_many_as_intended_of_a_hundred_thousand() {
    let mut shop = Shop::with_room();
    let mut tokens: Vec<RoomToken> = (0..60_000).map(|number| token(number, NOON_MS - 1)).collect();
    shop.count(0, 0, 60_000);
    // A rush of 30,000 in 10 seconds, then 10 per second, as two nodes report them.
    for second in 0..1_010 {
        let (first_ms, per_node) = (NOON_MS + 1_000 * second, if second < 10 { 1_500 } else { 5 });
        shop.now_ms = first_ms + 1_000;
        for _ in 0..2 {
            let known = tokens.len() as u64;
            tokens.extend((0..per_node).map(|number| token(known + number, first_ms + 1_000 * number / per_node)));
            shop.count(first_ms, first_ms + 999, per_node as u32);
        }
    }
    let queue = shop.room().queue;
    assert_eq!((tokens.len(), queue.waiting(), queue.spans.len()), (100_000, 100_000, ROOM_SPANS_MAX));
    let mut ranks: Vec<Rank> = tokens.iter().map(|token| Rank::of(&SECRET, NOON_MS, token)).collect();
    ranks.sort_unstable();
    let mut called = 0;
    for _ in 0..100 {
        let frontier = shop.call(1_000);
        let before = std::mem::replace(&mut called, ranks.partition_point(|rank| *rank < frontier));
        assert!((850..=1_150).contains(&(called - before)), "from {before} to {called}");
    }
    assert_eq!((called, shop.room().queue.spans.len()), (100_000, 0));
    shop.check();
}

#[test]
fn the_frontier_stops_at_the_current_time() {
    let mut shop = Shop::with_room();
    let advance = Command::AdvanceRoom { show: shop.show, from: Rank::default(), to: Rank::at(u64::MAX), pace: PACE };
    shop.must(&Actor::System, advance);
    let enter = |issued_ms| Command::EnterRoom {
        show: shop.show,
        token: token(1, issued_ms),
        agent: String::new(),
        retry: None,
    };
    let (late, early) = (enter(NOON_MS), enter(NOON_MS - 1));
    assert_eq!(shop.ask(&Actor::Anonymous, late), Err(Refusal::Room(RoomRefusal::NotYourTurn)));
    let guest = signed_in(&shop.must(&Actor::Anonymous, early));
    shop.must(&guest, Command::PlaceBestOrder(shop.party(shop.standing, 2)));
    shop.check();
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    /// The reads that spare the log reject exactly what the commands would.
    #[test]
    fn hostile_commands_break_no_invariant_and_reads_agree(steps in vec((0..4usize, 0..400_000u64, about_rooms()), 40)) {
        let mut shop = Shop::with_room();
        let users = [shop.sign_up("bob"), shop.sign_up("carl"), Actor::Anonymous, shop.seller.clone()];
        let (show, mut frontier) = (shop.show, Rank::default());
        for (who, wait_ms, command) in steps {
            shop.now_ms += wait_ms.saturating_sub(200_000);
            shop.must(&Actor::System, Command::Tick);
            let is_active = query::show(&shop.state, show).unwrap().unwrap().room_active;
            let (actor, room, now_ms) = (&users[who], shop.room(), shop.now_ms);
            match command {
                Command::EnterRoom { show: id, token, retry, .. } if id == show && is_active => {
                    let read = query::refusal_of_entrant(&shop.state, (show, &room), actor.user(), (&token, retry), now_ms);
                    let settled = shop.ask(actor, command);
                    prop_assert!(read.unwrap().is_none_or(|refusal| settled == Err(refusal)), "{:?}", settled);
                }
                Command::AdvanceRoom { to, pace, .. } => {
                    let _ = shop.ask(&Actor::System, Command::AdvanceRoom { show, from: frontier, to, pace });
                }
                _ => drop(shop.ask(&Actor::System, command)),
            }
            let (buyer, order) = (&users[who % 2], Command::PlaceBestOrder(shop.party(shop.standing, 1)));
            let read = query::refusal_without_pass(&shop.state, buyer.user().unwrap(), None, &order, now_ms).unwrap();
            let needs_pass = Refusal::Room(RoomRefusal::PassRequired { show });
            prop_assert_eq!(read, shop.ask(buyer, order).err().filter(|refusal| *refusal == needs_pass));
            let before = std::mem::replace(&mut frontier, shop.room().queue.frontier);
            prop_assert!(before <= frontier);
        }
        shop.check();
    }
}
