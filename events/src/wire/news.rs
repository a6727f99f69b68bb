//! The subject of `user:notified`, and the order of `user:tickets_requested`.

use holdfast_ledger::event::News;
use holdfast_ledger::id::{OrderId, PayoutId, TicketId};
use holdfast_ledger::money::Currency;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::values::{CurrencyCode, IdText, Price};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum NewsKind {
    PayoutAccountCreated,
    PayoutAccountRestricted,
    PayoutRequested,
    PaidOut,
    DeliveryAwaited,
    DeliveryReminder,
    DeliverySent,
    DeliveryMissed,
    DeliveryReaddressed,
    DeliveryStopped,
    DeliveryDisputed,
    DeliveryDisputeClosed,
    DeliveryPostponed,
    PayoutByHand,
    BankAccountChanged,
    OrderResent,
    DeliveryMerged,
    TicketsWithdrawn,
    TicketsAllowed,
}

/// News of a delivery names its order, and news of a payout its id and amount. News of an operator's withdrawal names one
/// of its tickets.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UserNews {
    pub kind: NewsKind,
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub order_id: Option<OrderId>,
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub payout_id: Option<PayoutId>,
    #[serde(default)]
    #[schemars(with = "Option<IdText>")]
    pub ticket_id: Option<TicketId>,
    pub amount: Option<Price>,
    #[serde(default)]
    #[schemars(with = "Option<CurrencyCode>")]
    pub currency: Option<Currency>,
}

impl From<News> for UserNews {
    fn from(news: News) -> UserNews {
        let of = |kind, order_id| UserNews {
            kind,
            order_id,
            payout_id: None,
            ticket_id: None,
            amount: None,
            currency: None,
        };
        let of_payout = |kind, id, minor, currency| UserNews {
            payout_id: Some(id),
            amount: Some(Price::new(minor, currency)),
            currency: Some(currency),
            ..of(kind, None)
        };
        match news {
            News::PayoutAccountCreated => of(NewsKind::PayoutAccountCreated, None),
            News::PayoutAccountRestricted => of(NewsKind::PayoutAccountRestricted, None),
            News::PayoutRequested { payout, amount_minor, currency } => {
                of_payout(NewsKind::PayoutRequested, payout, amount_minor, currency)
            }
            News::PaidOut { payout, amount_minor, currency } => {
                of_payout(NewsKind::PaidOut, payout, amount_minor, currency)
            }
            News::PayoutByHand { payout, amount_minor, currency } => {
                of_payout(NewsKind::PayoutByHand, payout, amount_minor, currency)
            }
            News::BankAccountChanged => of(NewsKind::BankAccountChanged, None),
            News::OrderResent(order) => of(NewsKind::OrderResent, Some(order)),
            News::DeliveryAwaited(order) => of(NewsKind::DeliveryAwaited, Some(order)),
            News::DeliveryReminder(order) => of(NewsKind::DeliveryReminder, Some(order)),
            News::DeliverySent(order) => of(NewsKind::DeliverySent, Some(order)),
            News::DeliveryMissed(order) => of(NewsKind::DeliveryMissed, Some(order)),
            News::DeliveryReaddressed(order) => of(NewsKind::DeliveryReaddressed, Some(order)),
            News::DeliveryStopped(order) => of(NewsKind::DeliveryStopped, Some(order)),
            News::DeliveryDisputed(order) => of(NewsKind::DeliveryDisputed, Some(order)),
            News::DeliveryDisputeClosed(order) => of(NewsKind::DeliveryDisputeClosed, Some(order)),
            News::DeliveryPostponed(order) => of(NewsKind::DeliveryPostponed, Some(order)),
            News::DeliveryMerged(order) => of(NewsKind::DeliveryMerged, Some(order)),
            News::TicketsBarred(id) => UserNews { ticket_id: Some(id), ..of(NewsKind::TicketsWithdrawn, None) },
            News::TicketsUnbarred(id) => UserNews { ticket_id: Some(id), ..of(NewsKind::TicketsAllowed, None) },
        }
    }
}
