//! Changes of the provider's records of which the ledger has not heard, each with the difference that it makes.

use std::collections::BTreeMap;

use holdfast_events::wire::types::{DisputeStatus, PaymentStatus};
use holdfast_services::payments::payout_provider::ListedTransfer;
use holdfast_services::payments::provider::Refund;
use holdfast_services::payments::reconcile::Kind;
use holdfast_services::payments::row::PaymentRow;
use rand::RngExt;
use rand::rngs::SmallRng;

use super::expected::{Books, Named, is_explained};
use crate::world::bank::{ChargeStatus, Line, OTHER_SHOP, SimRefund};

/// The name of the shop in charges that an older release has made.
const OLDER_NAME: &str = "an older key";

/// The differences that were made.
#[derive(Default)]
pub(super) struct Made {
    pub differences: Named,
    /// Those that `--record` leaves.
    pub after_record: Named,
}

/// Returns whether a difference is a movement of money, which `--record` enters.
pub(super) fn is_movement(kind: &Kind) -> bool {
    use Kind::{Disputed, FailedRefundUnknown, RefundDiffers, TransferUnrecorded, Unbalanced};
    matches!(kind, RefundDiffers | Disputed | Unbalanced | FailedRefundUnknown | TransferUnrecorded)
}

impl Made {
    fn note(&mut self, id: &str, kind: Kind) {
        // A second payment of a refund is an unknown refund until it is recorded.
        self.differences.insert(id.into(), vec![if kind == Kind::RefundedTwice { Kind::RefundDiffers } else { kind }]);
        if !is_movement(&kind) {
            self.after_record.insert(id.into(), vec![kind]);
        }
    }
}

/// Changes most charges that have no `known` difference, adds some, and changes the transfers.
pub(super) fn make(
    rng: &mut SmallRng,
    books: &Books,
    known: &Named,
    lines: &mut BTreeMap<String, Line>,
    transfers: &mut Vec<ListedTransfer>,
) -> Made {
    let mut made = Made::default();
    lines.retain(|intent, line| {
        let kind = if known.contains_key(intent) { None } else { change(rng, books, intent, line) };
        kind.into_iter().for_each(|kind| made.note(intent, kind));
        kind != Some(Kind::MissingAtProvider)
    });
    add_charges(rng, books, lines, &mut made);
    // The attempt of an open request books its seller's transfers.
    let is_booked = |it: &ListedTransfer| it.request().is_some_and(|it| it.payout.0.lineage() == books.payouts.lineage);
    if let Some(booked) = transfers.iter_mut().find(|it| is_booked(it)).filter(|_| books.payouts.transfers.is_empty()) {
        let (mut by_hand, mut of_other_shop) = (booked.clone(), booked.clone());
        booked.transfer.reversed_minor = 1;
        (by_hand.transfer.id, by_hand.transfer.request, by_hand.ledger) = ("tr_by_hand".into(), None, None);
        by_hand.transfer.created_s = u32::MAX.into();
        (of_other_shop.transfer.id, of_other_shop.transfer.account) = ("tr_other".into(), "acct_other".into());
        of_other_shop.ledger = Some(OTHER_SHOP.into());
        made.note(&booked.transfer.id, Kind::TransferUnrecorded);
        made.note(&by_hand.transfer.id, Kind::TransferUnrecorded);
        transfers.extend([by_hand, of_other_shop]);
    }
    made
}

/// Adds a charge without a payment, a second one of a payment, and one of a payment that has ended without any.
fn add_charges(rng: &mut SmallRng, books: &Books, lines: &mut BTreeMap<String, Line>, made: &mut Made) {
    let mut name = books.deployment.shop_names.first().map_or(OLDER_NAME, String::as_str);
    // The names of recorded charges belong to the shop too.
    if let Some((_, line)) = lines.iter_mut().find(|(id, _)| books.payment(id).is_some()).filter(|_| rng.random()) {
        (line.ledger, name) = (OLDER_NAME.into(), OLDER_NAME);
    }
    let (standing, unrecorded) = unrecorded_money(rng);
    // A payment that differs already is not compared further.
    let is_unchanged = |intent: &String| !made.differences.contains_key(intent);
    let with_charge = books.payments.iter().find(|row| row.intent_id.as_ref().is_some_and(is_unchanged));
    let without = books.payments.iter().find(|row| row.intent_id.is_none());
    let owners = [(with_charge, Kind::SecondCharge), (without, unrecorded), (None, Kind::UnknownToLedger)];
    for (at, (owner, kind)) in owners.into_iter().enumerate() {
        let (intent, line) = (format!("pi_added_{at}"), Line::strange(name, u32::MAX, standing));
        made.note(&intent, if owner.is_some() { kind } else { Kind::UnknownToLedger });
        lines.insert(intent, Line { payment: owner.map_or(line.payment, |row| row.id), ..line });
    }
}

/// Draws whether money is held or taken for a payment that is over.
fn unrecorded_money(rng: &mut SmallRng) -> (ChargeStatus, Kind) {
    if rng.random() {
        (ChargeStatus::Authorized, Kind::StillHeld)
    } else {
        (ChargeStatus::Captured, Kind::TakenUnrecorded)
    }
}

/// Makes one change, if the one that is drawn fits the charge.
fn change(rng: &mut SmallRng, books: &Books, intent: &str, line: &mut Line) -> Option<Kind> {
    if let Some(lost) = books.lost_charge(intent) {
        let kind = is_explained(lost).then(|| refund(rng, line, lost.journal.is_some()))??;
        return Some(if lost.journal.is_some() { kind } else { Kind::Unbalanced });
    }
    let row = books.payment(intent)?;
    let is_paid = row.status == PaymentStatus::Captured && line.standing == ChargeStatus::Captured;
    let is_plain = row.journal.is_none() && row.refunds.is_empty() && row.other_refunds.is_empty();
    let kind;
    match rng.random_range(0..12) {
        0 => (line.amount_minor, kind) = (line.amount_minor + 1, Kind::AmountDiffers),
        1 => (line.currency, kind) = ("CHF".into(), Kind::CurrencyDiffers),
        2 if is_plain => kind = Kind::MissingAtProvider,
        3 if is_paid => (line.standing, kind) = (ChargeStatus::Voided, Kind::NotTaken),
        4..8 if line.captures == 0 => (line.standing, kind) = unrecorded_money(rng),
        4..6 if is_paid && line.dispute.is_none() => {
            let status = if rng.random() { DisputeStatus::Opened } else { DisputeStatus::Lost };
            (line.dispute, kind) = (Some(status), Kind::Disputed);
        }
        4..8 if line.dispute == Some(DisputeStatus::Opened) => {
            (line.dispute, kind) = (Some(DisputeStatus::Lost), Kind::Unbalanced);
        }
        6..8 if is_paid && row.outside_minor() == 0 => return refund_again(row, line),
        8..11 if row.journal.is_some() || is_paid && is_plain => return refund(rng, line, true),
        _ => return None,
    }
    Some(kind)
}

/// Adds a refund of one minor unit in the dashboard. One that has failed needs no money.
fn refund(rng: &mut SmallRng, line: &mut Line, may_fail: bool) -> Option<Kind> {
    let has_money = line.dispute.is_none() && line.refunded_minor() + 1 < line.amount_minor;
    let (state, kind) = match rng.random_range(0..3) {
        0 if has_money => (Refund::Arrived, Kind::RefundDiffers),
        1 if has_money => (Refund::Pending, Kind::RefundDiffers),
        2 if may_fail => (Refund::Failed("declined".into()), Kind::FailedRefundUnknown),
        _ => return None,
    };
    line.refunds.push(SimRefund { tag: None, amount_minor: 1, at_ns: line.created_ns, state });
    Some(kind)
}

/// Pays a refund of the ledger a second time.
fn refund_again(row: &PaymentRow, line: &mut Line) -> Option<Kind> {
    let is_requested = |it: &SimRefund| it.tag.as_ref().is_some_and(|tag| row.refunds.iter().any(|it| it.id == tag.id));
    let fits = |it: &SimRefund| line.dispute.is_none() && line.refunded_minor() + it.amount_minor < line.amount_minor;
    let again = line.refunds.iter().find(|it| it.state == Refund::Arrived && is_requested(it) && fits(it))?.clone();
    line.refunds.push(again);
    Some(Kind::RefundedTwice)
}
