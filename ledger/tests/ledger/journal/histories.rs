//! Histories of one order, with their exact amounts.

use holdfast_ledger::command::{Command, ListedDispute, RefundResult};
use holdfast_ledger::entities::Dispute::{Lost, Opened, Won};
use holdfast_ledger::entities::{OrderStatus, RefundHold, RefundStatus, WON_AFTER_ALL};
use holdfast_ledger::outcome::Refusal;

use super::charge::Step::*;
use super::charge::{Charge, Step};

const PAID: Step = Receive { pending: false };
const ACCEPTED: Step = Receive { pending: true };

fn dashboard(minor: u64) -> Step {
    Dashboard { minor, pending: false }
}

/// Returns the charge after these steps, whose bookings equal the provider's movements.
fn after(prices: &[u64], steps: &[Step]) -> Charge {
    let mut charge = Charge::new(prices);
    charge.run(steps).settle();
    assert_eq!(charge.booked_by_id(), charge.moved_by_id());
    charge
}

/// The same, for a history that the book of version 7 gets wrong, and that its upgrade corrects.
fn misbooked_by_version_7(prices: &[u64], steps: &[Step]) -> Charge {
    let mut old = Charge::at_version_7(prices);
    old.run(steps).run(&[Report]);
    let amounts = |by_id: std::collections::BTreeMap<String, i64>| Vec::from_iter(by_id.into_values());
    assert_ne!(amounts(old.booked_by_id()), amounts(old.moved_by_id()));
    old.upgrade().settle();
    assert_eq!(old.booked_minor(), old.held_minor());
    after(prices, steps)
}

impl Charge {
    /// Returns what is kept, owed and overpaid.
    fn open_amounts(&self) -> [u64; 3] {
        let account = self.account();
        [account.kept_minor, account.owed_minor, account.overpaid_minor]
    }

    fn paid(&self) -> Vec<i64> {
        self.moved_by_id().into_values().collect()
    }
}

/// The history of seed 5305 in release 0.3.0.
#[test]
fn a_refund_that_was_reduced_between_two_restores_is_booked_as_paid() {
    let before = [RefundAmount(397), Send, ACCEPTED, Report, RefundAll, Backup, Restore, Fail(0)];
    let between = [dashboard(397), dashboard(560), Fail(1), Send, PAID, Report];
    let steps = [&before[..], &between, &[Restore, Fail(2), dashboard(560)]].concat();
    let charge = misbooked_by_version_7(&[25], &steps);
    assert_eq!((charge.paid(), charge.open_amounts()), (vec![1_940, 560], [0; 3]));
}

/// The history of seed 10732 in release 0.3.0.
#[test]
fn a_request_that_a_failed_refund_had_displaced_is_booked_as_paid() {
    let displaced = [RefundAmount(891), Send, dashboard(1_163), Dashboard { minor: 462, pending: true }, Report];
    let paid = [RefundTicket(0), Fail(1), Report, ACCEPTED, Report, Arrive(2), dashboard(446)];
    let charge = misbooked_by_version_7(&[25], &[&displaced[..], &paid].concat());
    assert_eq!((charge.paid(), charge.open_amounts()), (vec![1_163, 891, 446], [0; 3]));
}

/// The history of seed 70048 in release 0.3.0.
#[test]
fn a_refund_that_was_reduced_after_the_backup_is_booked_as_paid() {
    let steps = [RefundTicket(0), dashboard(966), Backup, Send, ACCEPTED, Send, ACCEPTED, Arrive(1), Restore];
    let charge = misbooked_by_version_7(&[25], &steps);
    assert_eq!((charge.paid(), charge.open_amounts()), (vec![966, 1_534], [0; 3]));
}

#[test]
fn a_dashboard_refund_that_fails_after_a_restore_is_owed() {
    let steps = [RefundAll, Backup, dashboard(7_000), Send, PAID, Send, PAID, Restore, Report, Fail(0)];
    let mut charge = misbooked_by_version_7(&[40, 40], &steps);
    assert_eq!((charge.paid(), charge.open_amounts()), (vec![1_000], [0, 7_000, 0]));
    assert_eq!(charge.run(&[RefundAll]).settle().paid(), [1_000, 7_000]);
}

#[test]
fn a_refund_that_has_failed_before_its_first_report_fails_its_claim() {
    let mut charge = Charge::new(&[40]);
    charge.run(&[RefundAll, Send, ACCEPTED, Fail(0), Report]);
    assert_eq!(charge.first(RefundStatus::Failed).map(|(_, claim)| claim.amount_minor()), Some(4_000));
}

#[test]
fn a_request_in_flight_keeps_its_amount_and_the_next_claim_shrinks() {
    let steps = [RefundTicket(0), RefundTicket(1), Send, dashboard(1_000), Report, PAID];
    assert_eq!(misbooked_by_version_7(&[40, 40], &steps).paid(), [1_000, 4_000, 3_000]);
}

#[test]
fn a_chargeback_beyond_the_price_is_overpaid_until_an_operator_settles_it() {
    let mut charge = misbooked_by_version_7(&[40, 40], &[RefundTicket(0), Send, PAID, Report, Dispute(8_000, Lost)]);
    let beyond = charge.bookings().pop().unwrap();
    assert_eq!(
        (beyond.kind.is_overpayment(), beyond.gross_minor(), charge.open_amounts()),
        (true, 4_000, [0, 0, 4_000])
    );
    charge
        .ledger
        .system(Command::SettleOverpayment { order: charge.bought.order, tagged: Default::default() })
        .unwrap();
    assert!(!charge.payment().troubled);
    assert_eq!(charge.run(&[Fail(0)]).settle().open_amounts(), [0; 3], "the refund that came back is not owed");
}

#[test]
fn the_rule_of_a_tenth_takes_the_tickets_and_leaves_a_failed_refund_owed() {
    let steps = [RefundAmount(700), Send, PAID, Report, Fail(0), Report, Dispute(7_300, Lost)];
    let charge = misbooked_by_version_7(&[40, 40], &steps);
    assert_eq!((charge.order().status, charge.open_amounts()), (OrderStatus::Refunded, [0, 700, 0]));
}

/// Version 7 books the failed refund as a second chargeback, so one of its two has the dispute's amount.
#[test]
fn a_refund_that_fails_after_a_chargeback_is_not_part_of_it() {
    for disputed_minor in [7_300, 700] {
        let steps = [RefundAmount(700), Send, PAID, Dispute(disputed_minor, Lost), Report, Fail(0)];
        let charge = misbooked_by_version_7(&[40, 40], &steps);
        assert_eq!((charge.paid(), charge.account().owed_minor), (vec![disputed_minor as i64], 700));
    }
}

#[test]
fn a_dashboard_refund_after_a_bank_transfer_is_overpaid() {
    let steps = [RefundTicket(0), Send, PAID, Report, Fail(0), Report, PayByHand, dashboard(8_000)];
    assert_eq!(misbooked_by_version_7(&[40, 40], &steps).open_amounts(), [0, 0, 4_000]);
}

#[test]
fn a_refund_waits_for_a_dispute_and_the_buyer_gets_the_price_once() {
    for decisions in [&[Won][..], &[Lost], &[Lost, Won]] {
        let mut charge = after(&[40, 40], &[Dispute(8_000, Opened), RefundAll]);
        let (refund, claim) = charge.first(RefundStatus::Owed).unwrap();
        let paid = charge.ledger.system(Command::RecordManualRefund { order: charge.bought.order, refund });
        assert_eq!((claim.tagged.hold, paid), (Some(RefundHold::Dispute), Err(Refusal::DisputeOpen)));
        for decision in decisions {
            charge.run(&[Dispute(8_000, *decision)]).settle();
            assert_eq!((charge.paid(), charge.open_amounts()), (vec![8_000], [0; 3]), "{decisions:?}");
        }
    }
}

#[test]
fn an_operator_decides_about_a_dispute_that_is_won_after_all() {
    for (decision, kept_minor) in [(Withdraw, 4_000), (Retry, 0)] {
        let mut charge = after(&[40], &[Dispute(4_000, Lost), Report, Dispute(4_000, Won)]);
        assert_eq!(charge.first(RefundStatus::Failed).unwrap().1.failure.unwrap(), WON_AFTER_ALL);
        charge.run(&[decision]).settle();
        assert_eq!((charge.open_amounts(), charge.payment().troubled), ([kept_minor, 0, 0], false));
    }
    let part = after(&[40], &[Dispute(1_000, Lost), Report, Dispute(1_000, Won)]);
    assert_eq!(part.open_amounts(), [4_000, 0, 0], "the buyer still has the ticket");
    let refunded = after(&[40], &[Dispute(1_000, Lost), Report, RefundAll, Dispute(1_000, Won)]);
    assert_eq!((refunded.paid(), refunded.open_amounts()), (vec![3_000], [0, 1_000, 0]));
}

/// The dispute leaves less than a tenth, so it ends the order.
#[test]
fn an_operator_also_decides_about_what_a_reversed_chargeback_had_left() {
    let lost = [dashboard(1_000), Dispute(6_950, Lost), Report];
    let won = [Dispute(6_950, Won), Report];
    let mut charge = after(&[40, 40], &[&lost[..], &won].concat());
    assert_eq!(charge.open_amounts(), [0, 7_000, 0]);
    assert_eq!(charge.run(&[Retry]).settle().paid(), [1_000, 7_000], "one decision covers all of it");

    // Once the refund has failed, the dispute is only about a part.
    assert_eq!(after(&[40, 40], &[&lost[..], &[Fail(0)]].concat()).open_amounts(), [0, 1_050, 0]);

    let withdrawn =
        [RefundAmount(700), Send, PAID, Fail(0), Dispute(7_250, Lost), Report, Withdraw, Dispute(7_250, Won)];
    assert_eq!(after(&[40, 40], &withdrawn).open_amounts(), [700, 7_300, 0]);

    let mut old = Charge::at(10, &[40, 40]);
    assert_eq!(old.run(&lost).run(&won).upgrade().settle().open_amounts(), [50, 6_950, 0]);
    assert_eq!(old.run(&[RefundAll]).settle().open_amounts(), [0; 3]);
}

#[test]
fn a_dashboard_refund_of_one_tickets_price_is_for_that_ticket() {
    let charge = after(&[50, 25], &[dashboard(2_500), Report, RefundTicket(1)]);
    assert_eq!((charge.paid(), charge.order().refunds.returned), (vec![2_500], vec![charge.bought.tickets[1]]));
}

#[test]
fn a_refund_repays_only_one_that_had_failed_before_it() {
    assert_eq!(after(&[40], &[dashboard(500), Fail(0), dashboard(500)]).open_amounts(), [3_500, 0, 0]);
    assert_eq!(after(&[40], &[dashboard(500), dashboard(500), Fail(0)]).open_amounts(), [3_000, 500, 0]);
}

#[test]
fn a_bank_transfer_keeps_its_claim_when_a_lost_request_arrives() {
    let charge = after(&[40], &[RefundAll, dashboard(500), Fail(0), Send, Restore, Report, PayByHand]);
    assert_eq!(charge.open_amounts(), [0, 0, 500]);
}

#[test]
fn an_upgrade_keeps_an_invented_refund_and_finishes_open_ones_once() {
    let mut charge = Charge::at_version_7(&[40, 40]);
    charge.run(&[RefundTicket(0), RefundTicket(1), Send, dashboard(1_000), Report, PAID, Report]);
    // Release 0.3.0 has booked 30.00 of the 40.00, and reports the rest under an id of its own.
    charge.run(&[dashboard(1_000)]).refunds[2].id = "re_1:surplus".into();
    charge.run(&[Report]).refunds.pop();
    let booked = charge.run(&[Send, ACCEPTED, Report]).bookings();

    assert_eq!(charge.upgrade().run(&[Report]).bookings(), booked);
    charge.settle();
    assert_eq!((charge.paid(), charge.bookings().len()), (vec![1_000, 4_000, 3_000], booked.len() + 1));
}

/// The provider's refund names no claim, so it is listed like one from the dashboard.
#[test]
fn a_refund_of_a_whole_order_that_is_pending_at_the_raise_to_7_is_booked_once() {
    let mut charge = Charge::at(5, &[40]);
    let (order, payment) = (charge.bought.order, charge.bought.payment);
    charge.ledger.system(Command::RequestRefund { order }).unwrap();
    charge.run(&[Dashboard { minor: 4_000, pending: true }]);
    let raise = Command::RaiseVersion { to: 7, certificate: None };
    for command in [Command::RecordRefundPending { payment }, raise, Command::Tick, Command::Tick] {
        charge.ledger.system(command).unwrap();
    }
    assert!(charge.first(RefundStatus::Pending).unwrap().1.untagged);

    charge.run(&[Arrive(0), Report]).upgrade().settle();
    assert_eq!((charge.paid(), charge.open_amounts(), charge.booked_minor()), (vec![4_000], [0; 3], 0));
}

#[test]
fn a_journal_rejects_a_result_without_an_amount() {
    let mut charge = Charge::new(&[40]);
    let (refund, _) = charge.run(&[RefundAll, Report]).first(RefundStatus::Requested).unwrap();
    let (payment, result) = (charge.bought.payment, RefundResult::Done);
    assert_eq!(
        charge.ledger.system(Command::RecordRefundResult { payment, refund, attempt: 0, result }),
        Err(Refusal::PaymentConflict)
    );
}

/// Version 7 has booked chargebacks of 300 and 500, without the ids of their disputes.
#[test]
fn a_journal_adopts_the_chargebacks_of_several_disputes() {
    let cases: [(&[u64], &[i64]); 5] = [
        (&[500, 300], &[-500, -300]),
        // One dispute takes both bookings.
        (&[800], &[-800]),
        // A booking that no dispute takes is reversed.
        (&[300], &[-300, -500, 500]),
        // The first dispute without a match reverses all that is left, even the match of a later one.
        (&[300, 600], &[-300, -500, 500, -600]),
        (&[400, 500], &[-800, 800, -400, -500]),
    ];
    for (lost, expected) in cases {
        let mut charge = Charge::at_version_7(&[50]);
        let payment = charge.bought.payment;
        for disputed_minor in [Some(300), Some(800)] {
            let version = charge.payment().version;
            let command = Command::RecordProviderRefunds { payment, version, refunds: Vec::new(), disputed_minor };
            charge.ledger.system(command).unwrap();
        }
        let dispute = |minor: &u64| ListedDispute { id: format!("du_{minor}"), amount_minor: *minor, status: Lost };
        let mut report = charge.upgrade().listed();
        report.disputes = Some(lost.iter().map(dispute).collect());
        let version = charge.payment().version;
        charge.ledger.system(Command::RecordMovements { payment, version, report }).unwrap();

        let journal = charge.payment().tagged.journal.unwrap();
        let moved: Vec<_> = journal.movements[1..].iter().map(|it| it.kind.sign() * it.amount_minor as i64).collect();
        assert_eq!(moved, expected, "{lost:?}");
        assert_eq!(charge.booked_minor(), 5_000 - lost.iter().sum::<u64>() as i64, "{lost:?}");
    }
}
