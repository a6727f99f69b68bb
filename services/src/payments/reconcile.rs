//! Reconciliation: compares the provider's charges with the ledger, and names every difference.
//!
//! The ledger's payments are read before and after the provider's charges. Payments that changed in between are under
//! way, and are not compared. So a difference that is reported was there while nobody worked on it.
//!
//! Charges of other ledgers on the same account are left out. A charge belongs to this ledger if it carries one of the
//! shop's names, or no name at all. Names that the charges of recorded payments
//! carry count as well. Lost charges that an operator has decided to keep are no differences.
//!
//! The report also has the [balances](super::balances) of all charges, with all that is still owed.
//!
//! A shop that pays out also has its [transfers](super::payouts::comparison) compared.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_events::wire::payments::lost_charges::{LostChargeView, StatusName};
use holdfast_events::wire::payments::payouts::TransferDifference;
use holdfast_events::wire::refunds::RefundState;
use holdfast_events::wire::types::{DisputeStatus, PaymentStatus};
use holdfast_ledger::id::PaymentId;
use serde::Serialize;

use super::balances::{self, Balances};
use super::deployment::{read_deployment, shop_names};
use super::journal::Reporter;
use super::lost_charges;
use super::payout_provider::TransferFilter;
use super::payouts::comparison::{CompareError, Purpose, compare as compare_transfers};
use super::payouts::work::Round;
use super::provider::{ChargeStatus, Intent, MoneyBack, PaymentProvider, ProviderError};
use super::row::{PaymentRow, RefundRow, read_payment};
use crate::client::{RequestError, Signed};

/// Payments and charges that are compared in one run.
pub const ROWS_MAX: usize = 5_000_000;

/// The kind of a difference.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// The ledger names a charge that the provider does not have.
    MissingAtProvider,
    /// Money is held or taken for a payment that the ledger does not have.
    UnknownToLedger,
    /// Money is held or taken under another charge than the payment's own.
    SecondCharge,
    AmountDiffers,
    CurrencyDiffers,
    /// The provider has captured the money, and the ledger has no record of it.
    TakenUnrecorded,
    /// The ledger has recorded a capture that the provider does not have.
    NotTaken,
    /// Money is still reserved for a payment that is over.
    StillHeld,
    /// Ledger and provider have different refunds, full or partial.
    RefundDiffers,
    /// The buyer has disputed the charge, and the ledger has no record of it.
    Disputed,
    /// The provider has paid one of the ledger's refunds more than once.
    RefundedTwice,
    /// The provider holds another amount than the ledger has as kept and owed, or has another chargeback.
    Unbalanced,
    /// A refund has failed at the provider, and the ledger has no record of it.
    FailedRefundUnknown,
    /// A seller's balance lacks a transfer to their account, or a reversal of one.
    TransferUnrecorded,
}

/// One difference.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Difference {
    pub kind: Kind,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payment: Option<PaymentId>,
    /// The provider's id of the charge, or of the transfer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub intent_id: Option<String>,
    pub ledger: String,
    pub provider: String,
}

/// The numbers of what was compared, and the differences.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub payments: usize,
    pub charges: usize,
    /// Payments with a step to come, and those that changed while both were read: not compared.
    pub under_way: usize,
    pub captured: usize,
    /// Charges of other ledgers on the same account.
    pub others: usize,
    /// The provider's transfers. Absent if they are not compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transfers: Option<usize>,
    /// The sums that the provider has captured and not refunded, in minor units by currency.
    pub captured_minor: BTreeMap<String, u64>,
    #[serde(flatten)]
    pub money: Balances,
    pub differences: Vec<Difference>,
}

/// Why there is no report.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ReconcileError {
    #[error("the ledger's payments cannot be read: {0}")]
    Ledger(#[from] RequestError),
    #[error("the provider's charges cannot be read: {0}")]
    Provider(#[from] ProviderError),
    #[error("the charge {0} is disputed, and the key may not read Disputes: give it that permission at Stripe")]
    DisputesHidden(String),
    #[error("more than {ROWS_MAX} rows")]
    TooMany,
}

impl From<CompareError> for ReconcileError {
    fn from(error: CompareError) -> ReconcileError {
        match error {
            CompareError::Ledger(error) => error.into(),
            CompareError::Provider(error) => error.into(),
        }
    }
}

/// Reads both sides and compares them.
pub async fn reconcile(api: &Signed, provider: &dyn PaymentProvider) -> Result<Report, ReconcileError> {
    let before = payments(api).await?;
    let mut intents: Vec<Intent> = Vec::new();
    loop {
        let page = provider.list(intents.last().map(|intent| intent.id.as_str())).await?;
        if page.is_empty() {
            break;
        }
        intents.extend(page);
        if intents.len() > ROWS_MAX {
            return Err(ReconcileError::TooMany);
        }
    }
    let deployment = read_deployment(api).await?;
    let lost = lost_charges::all(api).await?;
    let round = Round::new(api, provider, &deployment).filter(|_| deployment.has_payouts);
    let names = shop_names(api, &deployment).into_iter().map(String::from).collect();
    let (mut own, others) = split(names, intents, &before);
    let paid = before.values().filter(|row| row.journal.is_some()).filter_map(|row| row.intent_id.as_ref());
    let with_journal: BTreeSet<_> =
        paid.chain(lost.iter().filter(|it| it.journal.is_some()).map(|it| &it.intent_id)).collect();
    let mut money_back = BTreeMap::new();
    for intent in own.iter_mut().filter(|intent| intent.disputed || with_journal.contains(&intent.id)) {
        let back = provider.money_back(intent).await?;
        if back.are_disputes_hidden {
            return Err(ReconcileError::DisputesHidden(intent.id.clone()));
        }
        if intent.disputed && intent.standing == ChargeStatus::Captured {
            // A lost dispute about a part of the price is a refund in the ledger.
            intent.refunded_minor = back.refunded_minor;
        }
        money_back.insert(intent.id.clone(), back);
    }
    let after = payments(api).await?;
    let mut report = Report { others, ..compare(&before, &own, &after) };
    for row in after.values() {
        report.differences.extend(paid_twice(provider, row).await?);
    }
    let charges = Charges { by_id: own.iter().map(|intent| (intent.id.as_str(), intent)).collect(), money_back };
    add_lost(&mut report, &lost, &charges);
    add_balances(&mut report, provider, (&before, &after), &charges).await?;
    if let Some(round) = round {
        add_transfers(&mut report, &round).await?;
    }
    Ok(report)
}

/// Adds the transfers that the books lack. A seller with an open request is left out, because its attempt books them.
async fn add_transfers(report: &mut Report, round: &Round<'_>) -> Result<(), CompareError> {
    let compared = compare_transfers(round, Purpose::Check).await?;
    report.transfers = Some(compared.transfers);
    for TransferDifference { id, seller, currency, transfer_minor, reversed_minor } in compared.differences {
        if round.read_of(seller).await?.transfers.iter().any(|request| request.currency == currency) {
            report.under_way += 1;
            continue;
        }
        report.differences.push(Difference {
            kind: Kind::TransferUnrecorded,
            payment: None,
            intent_id: Some(id),
            ledger: format!("not in the balance of seller {seller}"),
            provider: format!(
                "{transfer_minor} transferred and {reversed_minor} reversed, in minor units of {currency}"
            ),
        });
    }
    Ok(())
}

/// Enters the refunds and disputes of the charges that differ in their journals, and the missing transfers in the
/// sellers' balances. It moves no money. A charge that cannot be entered stays a difference.
pub async fn record(api: &Signed, provider: &dyn PaymentProvider, report: &Report) -> Result<(), ReconcileError> {
    let deployment = read_deployment(api).await?;
    let lacks_transfers = report.differences.iter().any(|it| it.kind == Kind::TransferUnrecorded);
    if let Some(round) = Round::new(api, provider, &deployment).filter(|_| lacks_transfers) {
        compare_transfers(&round, Purpose::Record(TransferFilter::Since(0))).await?;
    }
    let kinds = [Kind::RefundDiffers, Kind::Disputed, Kind::Unbalanced, Kind::FailedRefundUnknown];
    let differences = report.differences.iter().filter(|it| kinds.contains(&it.kind));
    let charges: BTreeSet<_> = differences.filter_map(|it| Some((it.intent_id.as_deref()?, it.payment))).collect();
    for (intent_id, payment) in charges {
        let Some(payment) = payment else {
            lost_charges::report(api, provider, &provider.inspect(intent_id).await?, None, None).await?;
            continue;
        };
        let row = read_payment(api, payment).await?;
        if let Err(error) = (Reporter { api, provider, intent_id }).synchronise(row).await {
            tracing::warn!(%payment, ?error, "the movements of a charge were not recorded");
        }
    }
    Ok(())
}

/// The ledger's charges at the provider.
struct Charges<'a> {
    by_id: BTreeMap<&'a str, &'a Intent>,
    /// The refunds and disputes of those with a journal or a dispute.
    money_back: BTreeMap<String, MoneyBack>,
}

/// Adds the balances of lost charges. Those that are settled are compared like payments, and so is late money whose
/// refund has failed.
fn add_lost(report: &mut Report, lost: &[LostChargeView], charges: &Charges) {
    let is_compared = |row: &LostChargeView| match row.status {
        StatusName::Kept | StatusName::Refunded => true,
        StatusName::Open => row.arrived_late,
        StatusName::Refunding => false,
    };
    let explained: BTreeSet<_> =
        lost.iter().filter(|row| is_compared(row) || row.is_under_way()).map(|row| &row.intent_id).collect();
    report.differences.retain(|difference| difference.intent_id.as_ref().is_none_or(|id| !explained.contains(id)));
    report.under_way += lost.iter().filter(|row| row.is_under_way()).count();
    report.money.refunds_held += lost.iter().map(LostChargeView::refunds_held).sum::<usize>();
    for (row, balance) in lost.iter().filter_map(|row| Some((row, row.balance?))) {
        report.money.add(row.order_id, &row.intent_id, row.currency.code(), balance);
        if let Some(intent) = charges.by_id.get(row.intent_id.as_str()).filter(|_| is_compared(row)) {
            let back = charges.money_back.get(&intent.id);
            report.differences.extend(balances::differences(balance, row.journal.as_ref(), intent, back));
        }
    }
}

/// Adds the balances of the payments, and compares those that are settled and have no other difference.
async fn add_balances(
    report: &mut Report,
    provider: &dyn PaymentProvider,
    (before, after): (&BTreeMap<PaymentId, PaymentRow>, &BTreeMap<PaymentId, PaymentRow>),
    charges: &Charges<'_>,
) -> Result<(), ProviderError> {
    let differing: BTreeSet<PaymentId> = report.differences.iter().filter_map(|it| it.payment).collect();
    let with_events: BTreeSet<String> = match provider.given_back(0).await {
        // The key may lack the right to read events.
        Err(ProviderError::Fault(_)) => BTreeSet::new(),
        listed => listed?.into_iter().map(|event| event.intent_id).collect(),
    };
    for row in after.values() {
        let Some((intent_id, balance)) = row.intent_id.as_deref().zip(row.balance) else { continue };
        report.money.add(row.order_id, intent_id, &row.currency, balance);
        report.money.refunds_held += row.refunds_held();
        let is_compared = is_settled(row, before) && !differing.contains(&row.id);
        let Some(intent) = charges.by_id.get(intent_id).filter(|_| is_compared) else { continue };
        let found = balances::differences(balance, row.journal.as_ref(), intent, charges.money_back.get(intent_id));
        report.differences.extend(found.into_iter().map(|it| Difference { payment: Some(row.id), ..it }));
        if balance.kept_minor + balance.owed_minor > 0 && with_events.contains(intent_id) {
            report.differences.extend(balances::unknown_failure(provider, row, intent).await?);
        }
    }
    Ok(())
}

/// Returns the charges that belong to this ledger, and the number of the others.
fn split(
    mut names: BTreeSet<String>,
    intents: Vec<Intent>,
    payments: &BTreeMap<PaymentId, PaymentRow>,
) -> (Vec<Intent>, usize) {
    let recorded: BTreeSet<&str> = payments.values().filter_map(|row| row.intent_id.as_deref()).collect();
    names.extend(
        intents
            .iter()
            .filter(|intent| recorded.contains(intent.id.as_str()))
            .filter_map(|intent| intent.ledger.clone()),
    );
    let all = intents.len();
    let is_own = |intent: &Intent| intent.ledger.as_ref().is_none_or(|ledger| names.contains(ledger));
    let own: Vec<Intent> = intents.into_iter().filter(is_own).collect();
    let others = all - own.len();
    (own, others)
}

async fn payments(api: &Signed) -> Result<BTreeMap<PaymentId, PaymentRow>, ReconcileError> {
    let rows = api.pages::<PaymentRow>("/api/services/payments", ROWS_MAX).await?;
    Ok(rows.into_iter().map(|row| (row.id, row)).collect())
}

/// Compares the payments with the charges. `after` has every payment of `before`.
fn compare(
    before: &BTreeMap<PaymentId, PaymentRow>,
    intents: &[Intent],
    after: &BTreeMap<PaymentId, PaymentRow>,
) -> Report {
    let mut report = Report { payments: after.len(), charges: intents.len(), ..Report::default() };
    for intent in intents.iter().filter(|intent| intent.standing == ChargeStatus::Captured) {
        report.captured += 1;
        let sum = report.captured_minor.entry(intent.currency.clone()).or_default();
        *sum = sum.saturating_add(intent.amount_minor.saturating_sub(intent.refunded_minor));
    }
    let by_id: BTreeMap<&str, &Intent> = intents.iter().map(|intent| (intent.id.as_str(), intent)).collect();
    for row in after.values() {
        if !is_settled(row, before) {
            report.under_way += 1;
            continue;
        }
        let Some(intent_id) = &row.intent_id else { continue };
        let found = by_id.get(intent_id.as_str());
        report.differences.extend(against(row, intent_id, found.copied()));
    }
    // After a restore, a payment may have a charge that names a lost payment.
    let recorded: BTreeSet<&str> = after.values().filter_map(|row| row.intent_id.as_deref()).collect();
    for intent in intents.iter().filter(|intent| has_money(intent.standing) && !recorded.contains(intent.id.as_str())) {
        report.differences.extend(orphan(intent, after));
    }
    report.differences.sort_by_key(|difference| (difference.kind, difference.payment));
    report
}

/// Returns whether a payment has no step to come, and had the same money before the provider was read. Without a
/// journal, it must have no pending refund either.
fn is_settled(row: &PaymentRow, before: &BTreeMap<PaymentId, PaymentRow>) -> bool {
    let is_same = |earlier: &PaymentRow| {
        (earlier.status, earlier.refunded_minor, &earlier.journal) == (row.status, row.refunded_minor, &row.journal)
    };
    let is_pending = |row: &PaymentRow| {
        row.journal.is_none() && row.other_refunds.iter().any(|refund| refund.status == RefundState::Pending)
    };
    row.step().is_none() && !is_pending(row) && before.get(&row.id).is_some_and(is_same)
}

/// Compares the refunds of a payment with the provider's, one by one. A second payment of a refund counts as made
/// without the ledger, so the sums alone would agree.
async fn paid_twice(provider: &dyn PaymentProvider, row: &PaymentRow) -> Result<Vec<Difference>, ProviderError> {
    let Some(intent_id) = row.intent_id.as_ref().filter(|_| !row.refunds.is_empty() && row.outside_minor() > 0) else {
        return Ok(Vec::new());
    };
    let listed = provider.refunds(intent_id, &row.currency).await?;
    let difference = |refund: &RefundRow| {
        let paid =
            listed.iter().filter(|it| it.is_live() && it.tag.as_ref().is_some_and(|tag| tag.id == refund.id)).count();
        (paid > 1).then(|| Difference {
            kind: Kind::RefundedTwice,
            payment: Some(row.id),
            intent_id: Some(intent_id.clone()),
            ledger: format!("refund {} of {} minor units", refund.id, refund.amount_minor),
            provider: format!("{paid} refunds"),
        })
    };
    Ok(row.refunds.iter().filter_map(difference).collect())
}

fn has_money(standing: ChargeStatus) -> bool {
    matches!(standing, ChargeStatus::Held | ChargeStatus::Captured)
}

/// Compares a settled payment with its charge, and returns the differences.
fn against(row: &PaymentRow, intent_id: &str, intent: Option<&Intent>) -> Vec<Difference> {
    let difference = |kind, ledger: String, provider: String| Difference {
        kind,
        payment: Some(row.id),
        intent_id: Some(intent_id.to_string()),
        ledger,
        provider,
    };
    let status = format!("{:?}", row.status);
    let Some(intent) = intent else {
        return vec![difference(Kind::MissingAtProvider, status, "no such charge".into())];
    };
    // The balance shows what a lost dispute has cost.
    let has_other_refunds = intent.refunded_minor != row.refunded_minor && row.dispute != Some(DisputeStatus::Lost);
    let mut found = Vec::new();
    if intent.amount_minor != row.amount_minor {
        let (ledger, provider) = (row.amount_minor.to_string(), intent.amount_minor.to_string());
        found.push(difference(Kind::AmountDiffers, ledger, provider));
    }
    if intent.currency != row.currency {
        found.push(difference(Kind::CurrencyDiffers, row.currency.clone(), intent.currency.clone()));
    }
    let kind = match (row.status, intent.standing) {
        (PaymentStatus::Captured, ChargeStatus::Captured) if intent.disputed && row.dispute.is_none() => {
            Some(Kind::Disputed)
        }
        (_, ChargeStatus::Captured | ChargeStatus::Refunded) if row.journal.is_some() => None,
        (_, ChargeStatus::Refunded) if row.late_money_refunded == Some(true) => None,
        (PaymentStatus::Captured, ChargeStatus::Captured) if has_other_refunds => Some(Kind::RefundDiffers),
        (PaymentStatus::Captured, ChargeStatus::Captured) | (PaymentStatus::Refunded, ChargeStatus::Refunded) => None,
        (PaymentStatus::Refunded, _) | (_, ChargeStatus::Refunded) => Some(Kind::RefundDiffers),
        (PaymentStatus::Captured, _) => Some(Kind::NotTaken),
        (_, ChargeStatus::Captured) => Some(Kind::TakenUnrecorded),
        // A capture that failed leaves the money reserved until an operator decides or the reservation runs out.
        (PaymentStatus::CaptureFailed, ChargeStatus::Held) => None,
        (_, ChargeStatus::Held) => Some(Kind::StillHeld),
        _ => None,
    };
    let standing = match intent.refunded_minor {
        0 => format!("{:?}", intent.standing),
        refunded_minor => format!("{:?}, {refunded_minor} minor units given back", intent.standing),
    };
    let status = match (row.status, row.refunded_minor) {
        (PaymentStatus::Captured, minor @ 1..) => format!("{status}, {minor} minor units given back"),
        _ => status,
    };
    found.extend(kind.map(|kind| difference(kind, status, standing)));
    found
}

/// Returns the difference of a charge with money whose payment is unknown to the ledger, or has another charge there.
fn orphan(intent: &Intent, payments: &BTreeMap<PaymentId, PaymentRow>) -> Option<Difference> {
    let row = intent.payment.and_then(|payment| payments.get(&payment));
    let (kind, ledger) = match row {
        None => (Kind::UnknownToLedger, "no such payment".to_string()),
        Some(row) if row.intent_id.as_deref().is_some_and(|own| own != intent.id) => {
            (Kind::SecondCharge, format!("{:?} under {}", row.status, row.intent_id.as_deref().unwrap_or_default()))
        }
        // Given up before it had a charge, by a ledger that was restored from before that.
        Some(row) if row.intent_id.is_none() && row.next.is_none() => {
            let taken = intent.standing == ChargeStatus::Captured;
            (if taken { Kind::TakenUnrecorded } else { Kind::StillHeld }, format!("{:?}", row.status))
        }
        Some(_) => return None,
    };
    let provider = format!("{:?}", intent.standing);
    Some(Difference { kind, payment: intent.payment, intent_id: Some(intent.id.clone()), ledger, provider })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::row;
    use holdfast_events::wire::types::{OrderStatus, PaymentStep};
    use holdfast_ledger::id::Id;

    fn row(number: u32, status: PaymentStatus) -> PaymentRow {
        PaymentRow {
            order_status: OrderStatus::Complete,
            status,
            next: None,
            intent_id: Some(format!("pi_{number}")),
            ..row::requested(number)
        }
    }

    fn intent(number: u32, standing: ChargeStatus) -> Intent {
        Intent {
            id: format!("pi_{number}"),
            payment: Some(PaymentId(Id::mint(0, 1, number))),
            order: None,
            ledger: None,
            created_s: None,
            amount_minor: 1999,
            refunded_minor: 0,
            disputed: false,
            currency: "USD".into(),
            standing,
            failure: None,
            needs_script: false,
            action_url: None,
            guest_email: None,
        }
    }

    fn found(rows: &[PaymentRow], intents: &[Intent]) -> Vec<Kind> {
        let rows: BTreeMap<_, _> = rows.iter().map(|row| (row.id, row.clone())).collect();
        compare(&rows, intents, &rows).differences.iter().map(|difference| difference.kind).collect()
    }

    #[test]
    fn equal_books_have_no_difference() {
        use PaymentStatus::*;
        let rows = [row(1, Captured), row(2, Declined), row(3, Voided), row(4, Refunded), row(5, CaptureFailed)];
        let intents = [
            intent(1, ChargeStatus::Captured),
            intent(2, ChargeStatus::Declined),
            intent(3, ChargeStatus::Voided),
            intent(4, ChargeStatus::Refunded),
            intent(5, ChargeStatus::Held),
            intent(9, ChargeStatus::Voided),
        ];
        assert_eq!(found(&rows, &intents), []);
    }

    #[test]
    fn every_difference_has_its_name() {
        use PaymentStatus::*;
        assert_eq!(found(&[row(1, Captured)], &[]), [Kind::MissingAtProvider]);
        assert_eq!(found(&[], &[intent(1, ChargeStatus::Held)]), [Kind::UnknownToLedger]);
        assert_eq!(found(&[row(1, Captured)], &[intent(1, ChargeStatus::Held)]), [Kind::NotTaken]);
        assert_eq!(found(&[row(1, Voided)], &[intent(1, ChargeStatus::Captured)]), [Kind::TakenUnrecorded]);
        assert_eq!(found(&[row(1, Declined)], &[intent(1, ChargeStatus::Held)]), [Kind::StillHeld]);
        assert_eq!(found(&[row(1, Captured)], &[intent(1, ChargeStatus::Refunded)]), [Kind::RefundDiffers]);
        let dearer = Intent { amount_minor: 2000, ..intent(1, ChargeStatus::Captured) };
        assert_eq!(found(&[row(1, Captured)], &[dearer]), [Kind::AmountDiffers]);
        let in_part = Intent { refunded_minor: 500, ..intent(1, ChargeStatus::Captured) };
        assert_eq!(found(&[row(1, Captured)], std::slice::from_ref(&in_part)), [Kind::RefundDiffers]);
        assert_eq!(found(&[PaymentRow { refunded_minor: 500, ..row(1, Captured) }], &[in_part]), [], "it is recorded");
        let disputed = Intent { disputed: true, ..intent(1, ChargeStatus::Captured) };
        assert_eq!(found(&[row(1, Captured)], std::slice::from_ref(&disputed)), [Kind::Disputed]);
        let recorded = PaymentRow { dispute: Some(DisputeStatus::Opened), ..row(1, Captured) };
        assert_eq!(found(&[recorded], &[disputed]), [], "it is recorded");
        let given_up = PaymentRow { intent_id: None, ..row(1, Voided) };
        assert_eq!(
            found(std::slice::from_ref(&given_up), &[intent(1, ChargeStatus::Captured)]),
            [Kind::TakenUnrecorded]
        );
        assert_eq!(found(&[given_up], &[intent(1, ChargeStatus::Held)]), [Kind::StillHeld]);
        let second = Intent { id: "pi_second".into(), ..intent(1, ChargeStatus::Captured) };
        assert_eq!(found(&[row(1, Captured)], &[intent(1, ChargeStatus::Captured), second]), [Kind::SecondCharge]);
    }

    #[test]
    fn charges_of_other_ledgers_are_left_out() {
        let named = |number, name: &str| Intent { ledger: Some(name.into()), ..intent(number, ChargeStatus::Captured) };
        let rows = BTreeMap::from([(row(1, PaymentStatus::Captured).id, row(1, PaymentStatus::Captured))]);
        let intents = vec![named(1, "earlier"), named(2, "earlier"), named(3, "now"), named(4, "other")];
        let (own, others) = split(BTreeSet::from(["now".into()]), intents, &rows);
        assert_eq!((own.len(), others), (3, 1));
    }

    #[test]
    fn payments_under_way_are_not_compared() {
        let open = PaymentRow { next: Some(PaymentStep::Capture), ..row(1, PaymentStatus::Authorized) };
        let rows = BTreeMap::from([(open.id, open)]);
        let report = compare(&rows, &[intent(1, ChargeStatus::Captured)], &rows);
        assert_eq!((report.under_way, report.differences.len(), report.captured), (1, 0, 1));
    }
}
