//! Charges that pay for no order. The page of payments lists them, and an operator refunds or keeps each.

use holdfast_events::wire::payments::lost_charges::{LostChargeView, StatusName};
use holdfast_events::wire::types::DisputeStatus;
use serde::Deserialize;

use super::desk::ROWS;
use crate::client::api::Api;
use crate::client::error::PageError;
use crate::ui::money::{self, AmountExt};
use crate::ui::views::order_number;

/// Money that no order accounts for.
pub type LostCharge = LostChargeView;

pub trait LostChargeExt {
    fn amount(&self) -> String;
    /// Returns what an operator decides about, or else what is on its way to the buyer.
    fn open_amount(&self) -> String;
    fn owed(&self) -> String;
    fn overpaid(&self) -> Option<String>;
    fn is_disputed(&self) -> bool;
    fn order_number(&self) -> String;
    /// Returns whether an operator has to decide about it.
    fn is_open(&self) -> bool;
}

impl LostChargeExt for LostCharge {
    fn amount(&self) -> String {
        self.amount.shown(self.currency.code())
    }

    fn open_amount(&self) -> String {
        if self.is_open() { self.left.shown(self.currency.code()) } else { self.owed() }
    }

    fn owed(&self) -> String {
        money::of_minor(self.balance.unwrap_or_default().owed_minor, self.currency.code())
    }

    fn overpaid(&self) -> Option<String> {
        let overpaid_minor = self.balance?.overpaid_minor;
        (overpaid_minor > 0).then(|| money::of_minor(overpaid_minor, self.currency.code()))
    }

    fn is_disputed(&self) -> bool {
        self.dispute == Some(DisputeStatus::Opened)
    }

    fn order_number(&self) -> String {
        order_number(&self.order_id.to_string())
    }

    fn is_open(&self) -> bool {
        self.status == StatusName::Open && !self.in_transit
    }
}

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
