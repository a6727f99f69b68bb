use holdfast_ledger::command::{Actor, Command, IdempotencyKey, Submitted};
use holdfast_ledger::compat::{OrderItems, OrderRequest};
use holdfast_ledger::entities::{Fence, PlaceStatus, SignedIn};
use holdfast_ledger::id::{CategoryId, Id, OrderId, PaymentId, PlaceId, TicketId, UserId};
use holdfast_ledger::outcome::{Outcome, Refusal, Reply, Settled};

use super::evidence::{InsideEvidence, NewOrder, WaitingList};
use super::*;
use crate::checks::evidence::{Row, Stage, Subject};
use crate::checks::lineages::EndedLineage;
use crate::clients::request::Request;
use crate::clients::tests::{answer, call};

fn run(inside: InsideEvidence) -> Evidence {
    Evidence { inside, ..Evidence::default() }
}

fn of_log(log: Vec<Committed>) -> Evidence {
    run(InsideEvidence { log, ..InsideEvidence::default() })
}

fn id(number: u32) -> Id {
    Id::mint(0, 1, number)
}

/// Returns the entry `index`, with one command of a user.
fn entry(index: u64, user: u32, command: Command, settled: Settled) -> Committed {
    let actor = Actor::User(SignedIn { user: UserId(id(user)), session: Default::default(), epoch: 0 });
    let outcome = Outcome { settled, decided_at: index, replayed: false };
    Committed {
        index,
        decisions: vec![(Submitted { actor, idempotency: None, command }, outcome)],
        ..Committed::default()
    }
}

#[test]
fn an_order_that_stays_locked_after_its_authorisation_is_seen() {
    let (payment, order) = (PaymentId(id(1)), OrderId(id(2)));
    let findings = |stage| {
        let command = Command::RecordAuthorized { payment, fence: Fence { index: 1, ordinal: 2 } };
        let mut evidence = of_log(vec![entry(5, 1, command, Ok(Reply::Payment { payment, order }))]);
        let subject = Subject::Order { tickets: Vec::new(), prices_minor: Vec::new(), stage, refunded_minor: 0 };
        evidence.events.rows.push(Row { index: 5, entity: order.to_string(), subject, ..Row::default() });
        authorizations(&evidence).len()
    };
    assert_eq!([Stage::Locked, Stage::Sold, Stage::Released].map(findings), [1, 0, 0]);
}

#[test]
fn an_expired_order_is_reinstated_unless_its_ticket_has_changed() {
    let (payment, order) = (PaymentId(id(1)), OrderId(id(2)));
    let command = Command::RecordAuthorized { payment, fence: Fence { index: 1, ordinal: 2 } };
    let mut evidence = of_log(vec![entry(5, 1, command, Ok(Reply::Payment { payment, order }))]);
    evidence.calls.push(call(0, Request::CreateTicket { price_minor: 500, seat: 1 }, (0, 1), answer(201, 1, "t")));
    let subject = Subject::Order {
        tickets: vec!["t".into()],
        prices_minor: vec![500],
        stage: Stage::Released,
        refunded_minor: 0,
    };
    let expiry = Row { index: 3, entity: order.to_string(), detail: "expired".into(), subject, ..Row::default() };
    let change = |index| Row { index, entity: "t".into(), ..Row::default() };
    evidence.events.rows.extend([expiry, change(3)]);
    assert_eq!(authorizations(&evidence).len(), 1);
    evidence.events.rows.push(change(4));
    assert_eq!(authorizations(&evidence), [""; 0]);
}

#[test]
fn a_violation_that_has_ended_before_the_last_state_is_seen() {
    let evidence = run(InsideEvidence { violations: vec![(7, "a lock is lost".into())], ..InsideEvidence::default() });
    assert_eq!(crate::checks::invariants(&evidence), ["at index 7: a lock is lost"]);
}

#[test]
fn a_read_index_includes_every_applied_entry() {
    let stale = |index| {
        let reads = vec![ReadIndex { number: 1, index, applied_before: 7 }];
        read_indexes(&run(InsideEvidence { reads, ..InsideEvidence::default() })).len()
    };
    assert_eq!([stale(6), stale(7), stale(8)], [1, 0, 0]);
}

#[test]
fn a_logged_proposal_is_not_reported_as_not_done() {
    let wrong = |is_keyed, steps: &str| {
        let step = |letter| match letter {
            'p' => ProposalStep::Proposed { hash: 1, kind: "Tick".into(), is_keyed },
            'n' => ProposalStep::NotDone { hash: 1 },
            'r' => ProposalStep::Refused { hash: 1 },
            _ => ProposalStep::Logged { hash: 1 },
        };
        proposals(&run(InsideEvidence { proposals: steps.chars().map(step).collect(), ..InsideEvidence::default() }))
            .len()
    };
    assert_eq!([wrong(false, "pnpl"), wrong(false, "plpn"), wrong(true, "pll")], [0, 0, 0]);
    assert_eq!([wrong(false, "pln"), wrong(false, "pnl"), wrong(false, "pll"), wrong(true, "plnp")], [1, 1, 1, 1]);
    assert_eq!([wrong(true, "plr"), wrong(true, "plrpll"), wrong(true, "pllr"), wrong(true, "plrl")], [0, 0, 1, 1]);
}

#[test]
fn a_node_relies_only_on_its_synced_log() {
    let wrong = |durable| {
        let claims = vec![DiskClaim { number: 1, reliance: Reliance::FlushedState, needed: 7, durable }];
        durability(&run(InsideEvidence { claims, ..InsideEvidence::default() })).len()
    };
    assert_eq!([wrong(None), wrong(Some(6)), wrong(Some(7))], [1, 1, 0]);
}

#[test]
fn a_key_decides_one_request_once() {
    let keyed = |index, request_hash, settled, decided_at| {
        let mut entry = entry(index, 1, Command::RefreshSession, settled);
        let (submitted, outcome) = &mut entry.decisions[0];
        submitted.idempotency = Some(IdempotencyKey { key: "k".into(), request_hash });
        (outcome.decided_at, outcome.replayed) = (decided_at, decided_at != index);
        entry
    };
    let after_success = |second| of_log(vec![keyed(1, 7, Ok(Reply::Done), 1), second]);
    let wrong = |second| keys(&after_success(second)).len();
    assert_eq!(wrong(keyed(2, 7, Ok(Reply::Done), 1)), 0);
    assert_eq!(wrong(keyed(2, 8, Err(Refusal::IdempotencyKeyReused), 2)), 0);
    assert_eq!(wrong(Committed { time_ms: 86_400_000, ..keyed(2, 7, Ok(Reply::Done), 2) }), 0, "the key has expired");
    assert_eq!(wrong(keyed(2, 7, Ok(Reply::Done), 2)), 1, "done twice");
    assert_eq!(
        wrong(Committed { time_ms: 86_399_999, ..keyed(2, 7, Ok(Reply::Done), 2) }),
        1,
        "forgotten within a day"
    );
    assert_eq!(wrong(keyed(2, 8, Ok(Reply::Done), 1)), 1, "replayed to another request");
    assert_eq!(wrong(keyed(2, 7, Ok(Reply::Unchanged), 1)), 1, "another outcome");
    assert_eq!(wrong(keyed(2, 7, Err(Refusal::IdempotencyKeyReused), 2)), 1, "a retry is rejected");
    let mut restored = after_success(Committed { lineage: 1, ..keyed(2, 7, Ok(Reply::Done), 2) });
    restored.ended_lineages = vec![EndedLineage { lineage: 0, index: 0, event_seq: 0, until_ns: 1 }];
    assert!(keys(&restored).is_empty(), "a restore has undone the first");
}

#[test]
fn only_an_order_that_is_placed_replaces_another() {
    let findings = |settled| {
        let items = OrderItems::Seats(Vec::new().into());
        let command = OrderRequest { items, code: None, replaces: true, has_standard_prices: false }.into_command();
        let mut evidence = of_log(vec![entry(5, 1, command, settled)]);
        let subject =
            Subject::Order { tickets: Vec::new(), prices_minor: Vec::new(), stage: Stage::Released, refunded_minor: 0 };
        let user = UserId(id(1)).to_string();
        evidence.events.rows.push(Row { index: 5, user, detail: "buyer".into(), subject, ..Row::default() });
        replacements(&evidence).len()
    };
    assert_eq!([Ok(Reply::Done), Err(Refusal::SoldOut { largest: 0 })].map(findings), [0, 1]);
}

#[test]
fn a_ticket_is_offered_to_the_first_in_line() {
    let wrong = |changes: &[(u32, PlaceStatus)]| {
        let joined = [(1, PlaceStatus::Waiting), (2, PlaceStatus::Waiting)];
        let places = joined.iter().chain(changes).map(|(at, status)| (TicketId::default(), PlaceId(id(*at)), *status));
        lines(&of_log(vec![Committed { places: places.collect(), ..Committed::default() }])).len()
    };
    let offered = PlaceStatus::Offered { deadline_ms: 1 };
    assert_eq!(wrong(&[(1, offered), (1, PlaceStatus::Passed), (2, offered)]), 0);
    assert_eq!(wrong(&[(2, offered)]), 1);
}

#[test]
fn freed_stock_goes_to_the_oldest_party_that_fits() {
    let category = CategoryId::default();
    let join = |user: u32, quantity| {
        entry(user.into(), user, Command::JoinWaitingList { category, quantity }, Ok(Reply::Done))
    };
    // The younger party of 1 is served, and this much room is left for the older party of 3.
    let with_expiry = |room, is_standing, expired: Option<u32>| {
        let orders = vec![NewOrder { id: OrderId::default(), user: UserId(id(2)), quantity: 1, is_served: true }];
        let list = WaitingList { waiting: vec![UserId(id(1))], room, is_standing, orders };
        let expired = expired.into_iter().map(|user| UserId(id(user))).collect();
        let served = Committed { index: 3, lists: [(category, list)].into(), expired, ..Committed::default() };
        waiting_lists(&of_log(vec![join(1, 3), join(2, 1), served])).len()
    };
    let wrong = |room, is_standing| with_expiry(room, is_standing, None);
    assert_eq!([1, 2].map(|user| with_expiry(2, true, Some(user))), [1, 0], "only a party that is served frees more");
    assert_eq!([wrong(1, true), wrong(2, false)], [0, 0]);
    assert_eq!([wrong(2, true), wrong(3, false)], [1, 1]);
    let empty = |index| Committed { index, lists: [(category, WaitingList::default())].into(), ..Committed::default() };
    let log = of_log(vec![join(1, 3), empty(2), empty(3)]);
    assert_eq!(waiting_sizes(&log), [((2, category.to_string()), vec![3])].into());
}
