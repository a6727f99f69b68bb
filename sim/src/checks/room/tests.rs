use super::*;
use crate::checks::evidence::ShowTicket;
use crate::checks::room_evidence::RoomEvidence;
use crate::checks::tests::example::order;
use crate::clients::tests::{answer, call};

const SECRET: &str = "5ec2e7";
const OPENS_MS: u64 = 10_000;

fn token(number: u64, issued_ms: u64) -> Token {
    let (subject, call_ms) = (format!("{number:032x}"), (issued_ms, issued_ms));
    Token { show: "s".into(), signed: String::new(), subject, issued_ms, node: 1 + number as u32 % 3, call_ms }
}

fn status(index: u64, frontier_ms: u64) -> Status {
    let (commitment, secret, frontier) = (sha256(SECRET), Some(SECRET.into()), format!("{frontier_ms:016x}{:016x}", 0));
    Status { show: "s".into(), index, returned_ms: OPENS_MS, commitment, secret, opens_ms: OPENS_MS, frontier }
}

/// Returns the number of findings of a check, for a changed run in which one buyer waited, entered and ordered.
fn findings(check: fn(&Evidence) -> Vec<String>, change: impl FnOnce(&mut RoomEvidence)) -> usize {
    let late = token(1, OPENS_MS + 5);
    let entrance = Entrance::Pass { rank: rank_of(&late, (SECRET, OPENS_MS)), index: 8 };
    let rooms = RoomEvidence {
        shows: ["s".to_string()].into(),
        statuses: vec![status(9, OPENS_MS + 6), status(5, 0)],
        tokens: vec![late.clone()],
        entries: vec![Entry { client: 1, token: late, entrance }],
        abandoned: Vec::new(),
        clock_error_ms: Some(100),
    };
    let mut run = Evidence { rooms, ..Evidence::default() };
    run.calls.push(call(1, Request::BeginGuest, (0, 1), answer(201, 1, "u")));
    run.calls.push(call(
        2,
        Request::Room { show: "s".into(), request: RoomRequest::PutRoom },
        (0, 1),
        answer(200, 2, ""),
    ));
    run.orders.insert("o".into(), order("u", false, "t"));
    run.shows.tickets.insert("t".into(), ShowTicket { show: "s".into(), category: "c".into(), seat: None });
    assert_eq!(check(&run), Vec::<String>::new());
    change(&mut run.rooms);
    check(&run).len()
}

#[test]
fn a_lock_without_a_pass_and_a_rank_used_twice_are_seen() {
    assert_eq!(findings(passes, |rooms| rooms.entries[0].entrance = Entrance::Waiting), 1);
    assert_eq!(findings(passes, |rooms| rooms.entries[0].entrance = Entrance::Unknown), 0);
    assert_eq!(findings(passes, |rooms| rooms.entries.push(Entry { client: 2, ..rooms.entries[0].clone() })), 1);
}

#[test]
fn a_frontier_that_goes_back_or_is_jumped_is_seen() {
    assert_eq!(findings(frontier, |rooms| rooms.statuses.push(status(10, 1))), 1);
    assert_eq!(findings(frontier, |rooms| rooms.statuses[0] = status(9, OPENS_MS + 5)), 1);
}

#[test]
fn wrong_secrets_times_and_ranks_are_seen() {
    assert_eq!(sha256("616263"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", "FIPS 180-2");
    assert_eq!(findings(ranks, |rooms| rooms.statuses[0].secret = Some("00".into())), 1);
    assert_eq!(findings(ranks, |rooms| rooms.statuses[0].returned_ms -= 101), 1);
    assert_eq!(findings(ranks, |rooms| rooms.tokens[0].issued_ms -= 101), 1);
    assert_eq!(findings(ranks, |rooms| rooms.entries[0].token.issued_ms = 0), 1);
}

#[test]
fn a_lottery_that_depends_on_time_or_node_is_seen() {
    let fair = || (0..2_000).map(|number| token(number, number)).collect::<Vec<_>>();
    assert_eq!(findings(lottery, |rooms| rooms.tokens = fair()), 0);
    let by_time = |rooms: &mut RoomEvidence| {
        rooms.tokens = fair();
        rooms.tokens.sort_by_cached_key(|token| rank_of(token, (SECRET, OPENS_MS)));
    };
    assert_eq!(findings(lottery, by_time), 1);
    let by_node = |token: Token| Token { subject: format!("{:02x}", token.node), ..token };
    assert!(findings(lottery, |rooms| rooms.tokens = fair().into_iter().map(by_node).collect()) > 0);
}

#[test]
fn a_buyer_who_waits_for_ever_is_seen() {
    assert_eq!(findings(progress, |rooms| rooms.abandoned.push((2, "s".into()))), 1);
}
