mod after_sale;
pub(super) mod example;

use std::collections::{BTreeMap, BTreeSet};

use self::example::{answer, both, call, create, free, good, line, objections, only, order, place};
use super::evidence::{Evidence, OrderEnd};
use super::judge;
use super::lineages::{self, EndedLineage};
use crate::clients::history::{Call, CallResult};
use crate::clients::request::Request;
use crate::world::bank::{ChargeStatus, Line};
use crate::world::clocks::EPOCH_MS;

#[test]
fn locks_on_sold_tickets_are_not_linearizable() {
    let again = |run: &mut Evidence| {
        run.calls.push(call(2, place("t1"), (80, 90), answer(201, 15, "o3")));
        run.orders.insert("o3".into(), order("ub", false, "t1"));
    };
    assert_eq!(objections(again), only("one order"));
}

/// Restores the run from entry 12 at 100 ns. Later responses belong to the next lineage.
fn restored(run: &mut Evidence) {
    run.ended_lineages = vec![EndedLineage { lineage: 0, index: 12, event_seq: 9, until_ns: 100 }];
    (run.calls, run.lost) = lineages::split(std::mem::take(&mut run.calls), &run.ended_lineages);
}

#[test]
fn a_restore_may_lose_only_later_changes() {
    assert_eq!(objections(restored), BTreeSet::new(), "the payment continues");
    let twice = |run: &mut Evidence| {
        restored(run);
        run.charges.get_mut("pi_1").unwrap().captures = 2;
    };
    assert_eq!(objections(twice), only("charges"));
    let gone = |run: &mut Evidence| {
        restored(run);
        run.orders.remove("o2");
    };
    assert_eq!(objections(gone), only("purchases"), "it was decided at 11");
}

#[test]
fn a_restore_excuses_no_money() {
    let expired = |standing| {
        objections(move |run| {
            restored(run);
            run.orders.get_mut("o1").unwrap().complete = false;
            run.tickets.get_mut("t1").unwrap().sold_to = None;
            run.charges.get_mut("pi_1").unwrap().standing = standing;
        })
    };
    assert_eq!(expired(ChargeStatus::Captured), only("charges"), "the money was kept");
    assert_eq!(expired(ChargeStatus::Authorized), only("charges"));
    assert_eq!(expired(ChargeStatus::Refunded), BTreeSet::new());
    let paid_again = |first, second| {
        objections(move |run| {
            restored(run);
            let refunded_ns = 120;
            run.charges.insert("pi_1".into(), Line { captures: 1, asked_ns: refunded_ns, ..line("o1", first) });
            run.charges.insert("pi_2".into(), Line { created_ns: 110, asked_ns: 115, ..line("o1", second) });
        })
    };
    assert_eq!(paid_again(ChargeStatus::Captured, ChargeStatus::Captured), only("charges"));
    assert_eq!(paid_again(ChargeStatus::Refunded, ChargeStatus::Captured), BTreeSet::new());
    assert_eq!(paid_again(ChargeStatus::Refunded, ChargeStatus::Voided), only("charges"), "nothing has paid for it");
}

#[test]
fn money_of_a_lost_order_must_be_reported() {
    let lost = |run: &mut Evidence| {
        restored(run);
        run.charges.insert("pi_2".into(), line(&format!("0000{:012x}00000001", 13), ChargeStatus::Captured));
    };
    assert_eq!(objections(lost), only("charges"));
    let reported = |run: &mut Evidence| {
        lost(run);
        run.reported_charges.insert("pi_2".into());
    };
    assert_eq!(objections(reported), BTreeSet::new());
}

#[test]
fn lost_results_that_return_are_seen() {
    let lost = format!("0000{:012x}00000001", 13);
    let there = |run: &mut Evidence| {
        restored(run);
        run.orders.insert(lost.clone(), order("ub", false, "t2"));
    };
    assert!(objections(there).contains("restores"));
    let read = |status| {
        let request = Request::ReadOrder { order: lost.clone() };
        objections(|run| {
            restored(run);
            run.calls.push(call(2, request, (120, 130), answer(status, 14, &lost)));
        })
    };
    assert_eq!(read(404), BTreeSet::new());
    assert_eq!(read(200), only("restores"));
    let unknown = |run: &mut Evidence| {
        restored(run);
        run.calls.push(call(2, Request::ReadOrder { order: "o2".into() }, (120, 130), answer(404, 14, "o2")));
    };
    assert_eq!(objections(unknown), only("answers"), "that one was not lost");
    let sign_in_after = |sign_up_stands: bool| {
        objections(|run| {
            restored(run);
            let email = || "new@example.com".to_string();
            let sign_up = call(7, Request::SignUp { email: email() }, (80, 90), answer(400, 14, ""));
            if sign_up_stands { &mut run.calls } else { &mut run.lost }.push(sign_up);
            run.calls.push(call(7, Request::SignIn { email: email() }, (120, 130), answer(400, 14, "")));
        })
    };
    assert_eq!(sign_in_after(false), BTreeSet::new());
    assert_eq!(sign_in_after(true), only("answers"));
}

#[test]
fn an_order_of_several_tickets_counts_for_each() {
    let lines = vec![("t2".to_string(), 500), ("t3".to_string(), 500)];
    let both = |run: &mut Evidence| {
        run.calls.push(call(0, create(3), (5, 6), answer(201, 7, "t3")));
        run.tickets.insert("t3".into(), free(3));
        run.calls.push(call(1, Request::PlaceTogether { lines: lines.clone() }, (80, 90), answer(201, 15, "o3")));
        let tickets = vec!["t2".into(), "t3".into()];
        run.orders.insert("o3".into(), OrderEnd { tickets, total_minor: 1_000, ..order("ua", false, "") });
    };
    assert_eq!(objections(both), BTreeSet::new());
    let for_less = |run: &mut Evidence| {
        both(run);
        run.orders.get_mut("o3").unwrap().total_minor = 500;
    };
    assert_eq!(objections(for_less), only("purchases"));
}

#[test]
fn refusals_of_users_without_a_ban_are_seen() {
    let turned_away = |run: &mut Evidence| {
        run.calls.push(call(2, place("t2"), (80, 90), answer(401, 15, "")));
    };
    assert_eq!(objections(turned_away), only("answers"));
    let banned = |run: &mut Evidence| {
        turned_away(run);
        run.calls.push(call(9, Request::Ban { user: "ub".into() }, (60, 70), answer(200, 14, "")));
    };
    assert_eq!(objections(banned), only("bans"), "whose ban was not acknowledged");
    let made_before = |attempts| {
        objections(move |run| {
            banned(run);
            run.calls[8].attempts = attempts;
            run.orders.insert("o3".into(), order("ub", false, "t2"));
        })
    };
    assert_eq!(made_before(2), only("bans"), "the first attempt made it, and its answer was lost");
    assert_eq!(made_before(1), both("at most once", "bans"));
}

#[test]
fn a_valid_run_passes() {
    assert_eq!(judge(&good()), []);
}

/// Lets buyer 1 lock a third ticket until `expires_ms`, and buyer 2 get it at `created_ms`.
fn one_after_the_other(run: &mut Evidence, expires_ms: u64, created_ms: u64) {
    run.calls.push(call(0, create(3), (5, 6), answer(201, 7, "t3")));
    run.tickets.insert("t3".into(), free(3));
    let lock = |index, id: &str, created_ms, expires_ms| CallResult {
        created_ms: Some(created_ms),
        expires_ms: Some(expires_ms),
        ..answer(201, index, id)
    };
    run.calls.push(call(1, place("t3"), (80, 90), lock(15, "o3", 0, expires_ms)));
    run.calls.push(call(2, place("t3"), (100, 110), lock(17, "o4", created_ms, created_ms + 5_000)));
    run.orders.insert("o3".into(), order("ua", false, "t3"));
    run.orders.insert("o4".into(), order("ub", false, "t3"));
}

#[test]
fn a_lock_that_ends_early_is_seen() {
    assert_eq!(objections(|run| one_after_the_other(run, 4_000, 3_999)), both("leases", "one order"));
    assert_eq!(objections(|run| one_after_the_other(run, 4_000, 4_000)), BTreeSet::new());
}

#[test]
fn a_lock_that_loses_time_is_seen() {
    let until = |ms| move |run: &mut Evidence| one_after_the_other(run, EPOCH_MS + ms, EPOCH_MS + 3_600_000);
    assert_eq!(objections(until(8_000)), both("leases", "pace"));
    assert_eq!(objections(until(2_000)), both("leases", "pace"), "its deadline was near when it was granted");
}

#[test]
fn a_lock_may_end_at_its_promised_time() {
    let after_real_ms = |ms: u64| {
        objections(|run| {
            one_after_the_other(run, 8_000, 8_000);
            run.calls.last_mut().unwrap().returned_ns = Some(ms * 1_000_000);
        })
    };
    assert_eq!(after_real_ms(8_000), BTreeSet::new());
    assert_eq!(after_real_ms(500), only("leases"), "only ledger time has passed");
}

#[test]
fn an_extended_lock_lasts_until_its_promised_end() {
    let extended = |answer: CallResult| call(1, Request::ExtendLock { order: "o3".into() }, (92, 95), answer);
    let promise = CallResult { expires_ms: Some(9_000), ..answer(200, 16, "o3") };
    assert_eq!(
        objections(|run| {
            one_after_the_other(run, 5_000, 6_000);
            run.calls.push(extended(promise));
        }),
        both("leases", "one order")
    );
}

#[test]
fn a_released_lock_may_end_early() {
    assert_eq!(
        objections(|run| {
            one_after_the_other(run, 5_000, 1_000);
            let cancel = Request::CancelOrder { order: "o3".into() };
            run.calls.push(call(1, cancel, (92, 95), answer(204, 16, "")));
        }),
        BTreeSet::new()
    );
}

#[test]
fn repeats_without_a_retry_are_seen() {
    let repeated = |attempts| {
        objections(move |run| {
            let call = run.calls.last_mut().expect("a good run has calls");
            call.answer.as_mut().expect("all are answered").replayed = true;
            call.attempts = attempts;
        })
    };
    assert_eq!(repeated(1), only("at most once"));
    assert_eq!(repeated(2), BTreeSet::new());
}

#[test]
fn a_ticket_that_nobody_created_is_seen() {
    let from_nowhere = |run: &mut Evidence| {
        run.tickets.insert("t9".into(), free(9));
    };
    assert_eq!(objections(from_nowhere), only("at most once"));
    let on_the_seat_of_another = |run: &mut Evidence| _ = run.tickets.insert("t9".into(), free(1));
    assert_eq!(objections(on_the_seat_of_another), only("at most once"));
}

#[test]
fn a_violated_invariant_is_noticed() {
    assert_eq!(objections(|run| run.ends[1].violations.push("a counter is off".into())), only("invariants"));
}

#[test]
fn a_replica_that_differs_is_seen() {
    assert_eq!(objections(|run| run.ends[2].hash = 8), only("replicas"));
    assert_eq!(objections(|run| (run.ends[2].hash, run.ends[2].index) = (8, 19)), BTreeSet::new());
}

#[test]
fn a_lost_purchase_is_seen() {
    assert!(objections(|run| _ = run.orders.remove("o1")).contains("purchases"));
    assert!(objections(|run| run.orders.get_mut("o1").unwrap().complete = false).contains("purchases"));
    assert_eq!(objections(|run| _ = run.orders.remove("o2")), only("purchases"));
}

#[test]
fn another_price_than_the_one_seen_is_seen() {
    let dearer = |run: &mut Evidence| run.orders.get_mut("o1").unwrap().total_minor = 600;
    assert!(objections(dearer).contains("purchases"));
}

#[test]
fn a_ticket_sold_twice_is_seen() {
    let twice = |run: &mut Evidence| _ = run.orders.insert("o3".into(), order("ub", true, "t1"));
    assert!(objections(twice).contains("sold once"));
    let unsold = |run: &mut Evidence| run.tickets.get_mut("t2").unwrap().sold_to = Some("o2".into());
    assert_eq!(objections(unsold), only("sold once"));
}

#[test]
fn wrong_charges_are_seen() {
    let change = |change: fn(&mut BTreeMap<String, Line>)| objections(|run| change(&mut run.charges));
    assert_eq!(change(|book| book.clear()), only("charges"));
    assert_eq!(change(|book| book.get_mut("pi_1").unwrap().amount_minor = 499), only("charges"));
    assert_eq!(change(|book| book.get_mut("pi_1").unwrap().captures = 2), only("charges"));
    assert_eq!(change(|book| _ = book.insert("pi_2".into(), line("o1", ChargeStatus::Captured))), only("charges"));
    assert_eq!(change(|book| _ = book.insert("pi_2".into(), line("o2", ChargeStatus::Captured))), only("charges"));
    assert_eq!(change(|book| _ = book.insert("pi_2".into(), line("o2", ChargeStatus::Authorized))), only("charges"));
    assert_eq!(change(|book| _ = book.insert("pi_2".into(), line("o9", ChargeStatus::Captured))), only("charges"));
    assert_eq!(change(|book| _ = book.insert("pi_2".into(), line("o2", ChargeStatus::Voided))), BTreeSet::new());
}

#[test]
fn a_call_that_happened_twice_is_seen() {
    let again = |run: &mut Evidence| _ = run.orders.insert("o3".into(), order("ub", false, "t2"));
    assert_eq!(objections(again), only("at most once"));
    let shared = |run: &mut Evidence| run.calls[3].answer = Some(answer(201, 11, "o1"));
    assert!(objections(shared).contains("at most once"));
}

#[test]
fn an_earlier_attempt_of_a_rejected_order_may_have_happened() {
    let refused_after = |attempts| {
        objections(move |run| {
            let answer = CallResult { code: Some("ticket_reserved".into()), ..answer(400, 15, "") };
            run.calls.push(Call { attempts, ..call(2, place("t2"), (80, 90), answer) });
            run.orders.insert("o3".into(), order("ub", false, "t2"));
        })
    };
    assert_eq!(refused_after(1), only("at most once"));
    assert_eq!(refused_after(2), BTreeSet::new());
}

#[test]
fn a_call_without_a_response_may_have_happened() {
    let lost_answer = |run: &mut Evidence| (run.calls[3].answer, run.calls[3].returned_ns) = (None, None);
    assert_eq!(objections(lost_answer), BTreeSet::new());
}

#[test]
fn a_ticket_without_a_refund_is_not_off_sale() {
    let gone = |run: &mut Evidence| run.calls.push(call(2, place("t2"), (80, 90), answer(410, 15, "")));
    assert_eq!(objections(gone), only("answers"));
}

#[test]
fn a_response_from_the_past_is_seen() {
    assert_eq!(objections(|run| run.calls[5].answer.as_mut().unwrap().log_index = Some(12)), only("real time"));
    assert_eq!(objections(|run| run.calls[3].answer.as_mut().unwrap().log_index = Some(9)), BTreeSet::new());
}

#[test]
fn an_impossible_answer_is_seen() {
    assert_eq!(objections(|run| run.calls[5].answer.as_mut().unwrap().status = 500), only("answers"));
}

#[test]
fn a_false_refusal_is_seen() {
    assert_eq!(objections(|run| run.calls[5].request = place("t2")), both("one order", "refusals"));
}

#[test]
fn a_released_order_that_continues_is_seen() {
    let release = |order: &str, status| {
        call(9, Request::ReleaseLock { order: order.into() }, (80, 90), answer(status, 18, order))
    };
    assert_eq!(objections(|run| run.calls.push(release("o1", 200))), only("releases"));
    assert_eq!(objections(|run| run.calls.push(release("o1", 409))), BTreeSet::new());
    assert_eq!(objections(|run| run.calls.push(release("o2", 200))), BTreeSet::new());
}

#[test]
fn a_refund_that_was_not_paid_or_not_asked_for_is_seen() {
    let refund = |status| call(9, Request::Refund { order: "o1".into() }, (80, 90), answer(status, 18, "o1"));
    let paid_back = |run: &mut Evidence| run.charges.get_mut("pi_1").unwrap().standing = ChargeStatus::Refunded;
    assert_eq!(objections(|run| run.calls.push(refund(202))), only("charges"));
    assert_eq!(objections(paid_back), only("charges"));
    let both = |run: &mut Evidence| {
        paid_back(run);
        run.charges.get_mut("pi_1").unwrap().captures = 1;
        run.calls.push(refund(202));
    };
    assert_eq!(objections(both), BTreeSet::new());
}

#[test]
fn a_payment_with_two_charges_is_noticed() {
    let twice = |run: &mut Evidence| _ = run.charges.insert("pi_2".into(), line("o1", ChargeStatus::Created));
    assert_eq!(objections(twice), only("charges"));
}

#[test]
fn an_offer_that_another_takes_is_seen() {
    let offered = CallResult { offered_until_ms: Some(5_000), ..answer(200, 15, "") };
    let look = || call(2, Request::ReadPlace { ticket: "t3".into() }, (100, 110), offered.clone());
    let locked = |run: &mut Evidence, created_ms| {
        run.calls.push(call(0, create(3), (5, 6), answer(201, 7, "t3")));
        run.tickets.insert("t3".into(), free(3));
        run.orders.insert("o3".into(), order("ua", false, "t3"));
        let lock = CallResult { created_ms: Some(created_ms), expires_ms: Some(9_000), ..answer(201, 17, "o3") };
        run.calls.push(look());
        run.calls.push(call(1, place("t3"), (120, 130), lock));
    };
    assert_eq!(objections(|run| locked(run, 4_999)), only("offers"));
    assert_eq!(objections(|run| locked(run, 5_000)), BTreeSet::new());
    let left = |run: &mut Evidence| {
        locked(run, 4_000);
        run.calls.push(call(2, Request::LeaveLine { ticket: "t3".into() }, (111, 119), answer(204, 16, "")));
    };
    assert_eq!(objections(left), BTreeSet::new());
}

#[test]
fn a_lock_left_at_the_end_is_seen() {
    assert_eq!(objections(|run| run.orders.get_mut("o2").unwrap().live = true), only("nothing left open"));
    let locked = |run: &mut Evidence| run.tickets.get_mut("t2").unwrap().locked_by = Some("o2".into());
    assert_eq!(objections(locked), only("nothing left open"));
}

#[test]
fn a_503_that_breaks_the_promise_of_its_code_is_seen() {
    let answered = |change: fn(&mut Call)| objections(move |run| change(&mut run.calls[2]));
    let repeats = |call: &mut Call| {
        (call.attempts, call.undone) = (2, 1);
        call.answer.as_mut().unwrap().replayed = true;
    };
    assert_eq!(answered(repeats), only("503 codes"), "the first attempt did it");
    assert_eq!(answered(|call| (call.attempts, call.undone) = (2, 1)), BTreeSet::new(), "the second attempt did it");
    assert_eq!(answered(|call| (call.attempts, call.done) = (2, true)), only("503 codes"), "it was done twice");
    let unanswered = |undone| {
        objections(move |run| {
            let call = &mut run.calls[3];
            (call.answer, call.returned_ns, call.undone) = (None, None, undone);
        })
    };
    assert_eq!(unanswered(0), BTreeSet::new());
    assert_eq!(unanswered(1), only("at most once"), "the order exists all the same");
}
