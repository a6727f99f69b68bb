//! The journal of one charge and the payouts of its sellers, against a model of the provider. The full scan checks every step.

mod charge;
mod histories;
mod lost;
mod payouts;

use holdfast_ledger::entities::Dispute;
use holdfast_ledger::version::{Feature, Version, Versions};
use proptest::collection::vec;
use proptest::prelude::*;

use charge::{Charge, Step};

fn step() -> impl Strategy<Value = Step> {
    let amount =
        || prop_oneof![3 => 1..=3_000u64, 1 => 1..=8_000u64, 1 => prop::sample::select(vec![300, 2_500, 7_800])];
    let status = prop::sample::select(vec![Dispute::Opened, Dispute::Lost, Dispute::Won]);
    let claims = prop::sample::select(vec![Step::RefundAll, Step::Retry, Step::PayByHand, Step::Withdraw]);
    prop_oneof![
        2 => (0..3usize).prop_map(Step::RefundTicket),
        2 => amount().prop_map(Step::RefundAmount),
        4 => claims,
        5 => Just(Step::Send),
        5 => any::<bool>().prop_map(|pending| Step::Receive { pending }),
        4 => (amount(), any::<bool>()).prop_map(|(minor, pending)| Step::Dashboard { minor, pending }),
        2 => (0..6usize).prop_map(Step::Arrive),
        4 => (0..6usize).prop_map(Step::Fail),
        2 => (amount(), status).prop_map(|(minor, status)| Step::Dispute(minor, status)),
        7 => prop::sample::select(vec![Step::Report, Step::Report, Step::ReportLate, Step::Backup, Step::Restore]),
    ]
}

/// Generates a version that has `feature`: the newest in half of the cases.
fn version_with(feature: Feature) -> impl Strategy<Value = Version> {
    prop_oneof![feature.since()..Versions::SHIPPED.max, Just(Versions::SHIPPED.max)]
}

proptest! {
    #[test]
    fn the_accountants_rows_equal_the_providers_movements(
        version in version_with(Feature::Journal),
        steps in vec(step(), 1..50),
    ) {
        let mut charge = Charge::at(version, &[50, 25, 3]);
        charge.run(&steps).settle();
        prop_assert_eq!(charge.booked_by_id(), charge.moved_by_id());
    }

    #[test]
    fn the_providers_money_is_the_sellers_balances_and_the_operators_share(
        version in version_with(Feature::GuardedBalances),
        steps in vec(payouts::step(step()), 1..50),
    ) {
        let mut shop = payouts::Shop::at(version);
        steps.into_iter().for_each(|step| shop.take(step));
        shop.settle();
        prop_assert_eq!(shop.paid_out_minor(), shop.transferred_minor());
        prop_assert_eq!(shop.held_minor(), shop.balances_minor() + shop.operators_share_minor());
    }

    #[test]
    fn a_journal_corrects_any_book_of_version_7(
        before in vec(step(), 1..30),
        version in version_with(Feature::Journal),
        after in vec(step(), 0..10),
    ) {
        let mut charge = Charge::at_version_7(&[50, 25, 3]);
        charge.run(&before).upgrade_to(version).run(&after).settle();
        prop_assert_eq!(charge.booked_minor(), charge.held_minor());
    }
}
