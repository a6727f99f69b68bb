//! Sellers' balances, payouts and deliveries.

use std::collections::BTreeSet;
use std::fmt;

use holdfast_events::wire::Price;
use holdfast_events::wire::shapes::{CurrencyCode, EntityId};
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_ledger::entities::{PayoutAccount, PayoutPolicy, StatementKind, Ticket, TicketFields};
use holdfast_ledger::id::{OrderId, PayoutId, UserId};
use holdfast_ledger::money::Currency;
use holdfast_ledger::query::SellerBalance;
use serde::{Deserialize, Serialize};
use serde::{Deserializer, Serializer, de};
use serde_json::value::RawValue;
use utoipa::ToSchema;

/// An amount that may be negative. In JSON it is a number, like a price.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SignedAmount {
    pub is_negative: bool,
    pub size: Price,
}

impl SignedAmount {
    pub fn new(minor: i64, currency: Currency) -> SignedAmount {
        SignedAmount { is_negative: minor < 0, size: Price::new(minor.unsigned_abs(), currency) }
    }

    pub fn is_positive(&self) -> bool {
        !self.is_negative && self.size != Price::new(0, Currency::USD)
    }
}

impl fmt::Display for SignedAmount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.is_negative { "-" } else { "" }, self.size)
    }
}

impl Serialize for SignedAmount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        RawValue::from_string(self.to_string()).expect("a decimal is a JSON number").serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SignedAmount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<SignedAmount, D::Error> {
        let raw = Box::<RawValue>::deserialize(deserializer)?;
        let size = serde_json::from_str(raw.get().trim_start_matches('-')).map_err(de::Error::custom)?;
        Ok(SignedAmount { is_negative: raw.get().starts_with('-'), size })
    }
}

/// How a loose ticket reaches its buyer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Delivery)]
#[serde(rename_all = "snake_case")]
pub enum DeliveryName {
    /// The buyer gets the shop's code, which admits where the seller scans it.
    #[default]
    Code,
    /// Somebody else has issued the ticket, and the seller sends it.
    Seller,
}

impl DeliveryName {
    /// Returns `None` for a ticket of an organised show.
    pub fn of(ticket: &Ticket) -> Option<DeliveryName> {
        let name = if ticket.is_sent_by_seller() { DeliveryName::Seller } else { DeliveryName::Code };
        ticket.allocation.is_none().then_some(name)
    }

    pub fn fields(self) -> TicketFields {
        TicketFields { sent_by_seller: (self == DeliveryName::Seller).then_some(()), ..TicketFields::default() }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PayoutAccountStatus {
    None,
    Incomplete,
    Ready,
}

impl PayoutAccountStatus {
    pub fn of(account: &PayoutAccount) -> PayoutAccountStatus {
        match &account.connected {
            None => PayoutAccountStatus::None,
            Some(connected) if connected.is_ready => PayoutAccountStatus::Ready,
            Some(_) => PayoutAccountStatus::Incomplete,
        }
    }
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutPolicy)]
#[serde(rename_all = "camelCase")]
pub struct PayoutPolicyView {
    pub enabled: bool,
    pub fee_percent: String,
    pub delay_days: u32,
    #[schema(value_type = Vec<EntityId>)]
    pub own_sellers: BTreeSet<UserId>,
    pub paused: bool,
    /// Whether a seller's refund waits while their balance does not cover it.
    pub refunds_need_cover: Option<bool>,
    /// Present after a restore, until the pause has ended: the time of the restored entry.
    pub restored_to: Option<Rfc3339>,
    /// Present while the payments service has to look for transfers that the restore has lost.
    pub comparing: Option<bool>,
}

/// The terms of a seller's next sale.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutTerms)]
#[serde(rename_all = "camelCase")]
pub struct PayoutTermsView {
    /// Whether the shop pays it out.
    pub enabled: bool,
    /// Whether it is the operator's own sale.
    pub own: bool,
    pub fee_percent: String,
    pub delay_days: u32,
}

impl PayoutTermsView {
    pub fn new(policy: &PayoutPolicy, seller: UserId) -> PayoutTermsView {
        let (own, terms) = (policy.own_sellers.contains(&seller), policy.terms);
        PayoutTermsView {
            enabled: policy.enabled && !own,
            own,
            fee_percent: terms.fee.to_string(),
            delay_days: terms.delay_days,
        }
    }

    /// Says how the seller is paid. `None` for the operator's own sales.
    pub fn sentence(&self) -> Option<String> {
        (!self.own).then(|| crate::display::payout_terms(self.enabled, &self.fee_percent, self.delay_days))
    }
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Balance)]
#[serde(rename_all = "camelCase")]
pub struct BalanceView {
    /// For operators, like `email` and `account`. After an erasure, `email` is the address of the last payout.
    #[schema(value_type = Option<EntityId>)]
    pub seller_id: Option<UserId>,
    pub email: Option<String>,
    pub account: Option<PayoutAccountStatus>,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    #[schema(value_type = f64)]
    pub pending: SignedAmount,
    /// Negative if a sale was refunded, or became pending again, after its payout.
    #[schema(value_type = f64)]
    pub due: SignedAmount,
    #[schema(value_type = f64)]
    pub paid_out: SignedAmount,
    pub next_due_at: Option<Rfc3339>,
    /// The amount of the transfer in progress. It is still part of `due`.
    pub requested: Option<Price>,
    /// The provider's reason why the last transfer was rejected, or why the one in progress is uncertain.
    /// `currency_not_settled` means that the operator has to pay by hand.
    pub failure: Option<String>,
    /// The buyers' money in the refunds that wait until this balance covers them.
    pub refunds_waiting: Option<Price>,
}

impl BalanceView {
    pub fn new(SellerBalance { key, balance, next_due_ms }: &SellerBalance) -> BalanceView {
        let amount = |minor| SignedAmount::new(minor, key.currency);
        BalanceView {
            seller_id: None,
            email: None,
            account: None,
            currency: key.currency,
            pending: amount(balance.pending_minor),
            due: amount(balance.due_minor),
            paid_out: amount(balance.paid_out_minor),
            next_due_at: next_due_ms.map(rfc3339),
            requested: balance.request.as_ref().map(|request| Price::new(request.amount_minor, key.currency)),
            failure: balance.failure.clone(),
            refunds_waiting: balance.tagged.uncovered_minor.map(|minor| Price::new(minor.unsigned_abs(), key.currency)),
        }
    }

    /// Returns whether the provider cannot transfer the balance's currency.
    pub fn is_unsettled_currency(&self) -> bool {
        self.failure.as_deref() == Some(holdfast_ledger::entities::CURRENCY_NOT_SETTLED)
    }
}

#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = BalanceTotals)]
#[serde(rename_all = "camelCase")]
pub struct BalanceTotalsView {
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    /// All that sellers are owed, pending or due.
    #[schema(value_type = f64)]
    pub owed: SignedAmount,
    #[schema(value_type = f64)]
    pub due: SignedAmount,
    /// What other sellers owe the shop.
    #[schema(value_type = f64)]
    pub debts: SignedAmount,
    #[schema(value_type = f64)]
    pub paid_out: SignedAmount,
    /// The operator's fees, less those that were returned with refunds.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<f64>)]
    pub fees: Option<SignedAmount>,
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = StatementRow)]
#[serde(rename_all = "camelCase")]
pub struct StatementRowView {
    /// `sale`, `fee`, `refund`, `chargeback`, `reversal`, `payout`, `payout_reversal` or `adjustment`.
    #[schema(value_type = String)]
    pub kind: StatementKind,
    #[schema(value_type = f64)]
    pub amount: SignedAmount,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub at: Rfc3339,
    #[schema(value_type = Option<EntityId>)]
    pub order_id: Option<OrderId>,
    #[schema(value_type = Option<EntityId>)]
    pub payout_id: Option<PayoutId>,
    /// The events of the tickets that were sold or refunded, separated by `; `. A ticket without one has its title here.
    /// A season ticket has rows for each date, with its event and its start.
    pub event: Option<String>,
    /// The reference of a payout or its reversal, or an adjustment's reason.
    pub note: Option<String>,
    /// For operators, like `email`.
    #[schema(value_type = Option<EntityId>)]
    pub seller_id: Option<UserId>,
    /// The seller's address. A payout keeps the one of its day, also after an erasure.
    pub email: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Payout)]
#[serde(rename_all = "camelCase")]
pub struct PayoutView {
    #[schema(value_type = EntityId)]
    pub id: PayoutId,
    #[schema(value_type = EntityId)]
    pub seller_id: UserId,
    #[schema(value_type = CurrencyCode)]
    pub currency: Currency,
    pub amount: Price,
    /// Absent while the transfer is only requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reference: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutAccount)]
#[serde(rename_all = "camelCase")]
pub struct PayoutAccountView {
    pub status: PayoutAccountStatus,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub country: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = PayoutLink)]
#[serde(rename_all = "camelCase")]
pub struct PayoutLinkView {
    /// It opens once, within a few minutes.
    pub url: String,
}

impl StatementRowView {
    pub fn label(&self) -> &'static str {
        match self.kind {
            StatementKind::Sale => "Sale",
            StatementKind::Fee if self.amount.is_negative => "Fee",
            StatementKind::Fee => "Fee returned",
            StatementKind::Refund => "Refund",
            StatementKind::Chargeback => "Chargeback",
            StatementKind::Reversal => "Refund or chargeback reversed",
            StatementKind::Payout => "Payout",
            StatementKind::PayoutReversal => "Payout reversed",
            StatementKind::Adjustment => "Adjustment",
        }
    }

    /// Returns the event, the payout's reference or the adjustment's reason.
    pub fn subject(&self) -> &str {
        self.event.as_deref().or(self.note.as_deref()).unwrap_or_default()
    }
}
