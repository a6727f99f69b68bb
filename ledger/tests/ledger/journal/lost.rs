//! The journal of a charge whose order a restore has lost.

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Dispute, LostCharge, LostChargeStatus};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query;
use proptest::collection::vec;
use proptest::prelude::*;

use super::charge::{Charge, Step};

impl Charge {
    /// Reports the provider's charge as a lost one, after an operator's decision, which may be rejected.
    fn as_lost(&mut self, decision: LostChargeStatus) -> LostCharge {
        let (intent_id, found) =
            (String::from("pi_lost"), Some((Default::default(), self.payment().amount_minor, Currency::USD)));
        let _ = self.ledger.system(Command::SettleLostCharge { intent_id: intent_id.clone(), status: decision });
        let report = self.listed();
        self.ledger.system(Command::RecordLostMovements { intent_id, found, report }).unwrap();
        query::lost_charge(&self.ledger.state, "pi_lost").unwrap().unwrap()
    }
}

#[test]
fn an_overpaid_lost_charge_is_open_until_an_operator_has_seen_it() {
    let mut charge = Charge::new(&[80]);
    charge.run(&[Step::Dashboard { minor: 4_000, pending: false }, Step::Dispute(8_000, Dispute::Lost)]);
    let lost = charge.as_lost(LostChargeStatus::Open);
    assert_eq!((lost.status, lost.account().overpaid_minor), (LostChargeStatus::Open, 4_000));
    assert_eq!(charge.as_lost(LostChargeStatus::Kept).status, LostChargeStatus::Refunded);
}

proptest! {
    #[test]
    fn a_lost_charge_has_what_the_provider_holds(steps in vec((super::step(), 0..6usize), 1..25)) {
        let mut charge = Charge::new(&[50, 25, 3]);
        for (step, decision) in steps {
            let decision = [LostChargeStatus::Refunding, LostChargeStatus::Kept, LostChargeStatus::Open][decision.min(2)];
            let account = charge.run(&[step]).as_lost(decision).account();
            prop_assert_eq!((account.kept_minor + account.owed_minor) as i64 - account.overpaid_minor as i64, charge.held_minor());
        }
    }
}
