//! Charges that pay for no order. The page of payments lists them, and an operator refunds or keeps each.

use holdfast_events::wire::payments::lost_charges::{LostChargeView, StatusName};
use holdfast_events::wire::types::DisputeStatus;
use serde::Deserialize;

use super::desk::ROWS;
use crate::client::api::Api;
use crate::client::error::PageError;
use crate::ui::money::{self, AmountExt};

/// Money that no order accounts for.
pub type LostCharge = LostChargeView;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Deployment {
    awaits_reconciliation: bool,
}

/// What a restore has left for operators.
pub struct LostCharges {
    /// The first of those that are neither refunded nor kept.
    pub charges: Vec<LostCharge>,
    pub has_more: bool,
    /// No charge starts until the payments service has reconciled the ledger with the provider.
    pub awaits_reconciliation: bool,
}

impl LostCharges {
    pub async fn read(api: &Api) -> Result<LostCharges, PageError> {
        let listed = api.get(format!("/api/operator/lost-charges?limit={ROWS}")).send().await?;
        let Deployment { awaits_reconciliation } = api.get("/api/operator/deployment").json().await?;
        Ok(LostCharges { charges: listed.json()?, has_more: listed.next_cursor().is_some(), awaits_reconciliation })
    }
}

pub fn amount(charge: &LostCharge) -> String {
    charge.amount.shown(charge.currency.code())
}

/// Returns what an operator decides about, or else what is on its way to the buyer.
pub fn open_amount(charge: &LostCharge) -> String {
    if is_open(charge) { charge.left.shown(charge.currency.code()) } else { owed(charge) }
}

pub fn owed(charge: &LostCharge) -> String {
    money::of_minor(charge.balance.unwrap_or_default().owed_minor, charge.currency.code())
}

pub fn overpaid(charge: &LostCharge) -> Option<String> {
    let overpaid_minor = charge.balance?.overpaid_minor;
    (overpaid_minor > 0).then(|| money::of_minor(overpaid_minor, charge.currency.code()))
}

pub fn is_disputed(charge: &LostCharge) -> bool {
    charge.dispute == Some(DisputeStatus::Opened)
}

/// Returns whether an operator has to decide about it.
pub fn is_open(charge: &LostCharge) -> bool {
    charge.status == StatusName::Open && !charge.in_transit
}
