//! The tickets that their sellers send.

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::entities::DeliveryHold;
use holdfast_ledger::id::{OrderId, TicketId, UserId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::seat::SeatView;

/// The reason why a seller is not asked to send a ticket yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = DeliveryHold)]
#[serde(rename_all = "snake_case")]
pub enum DeliveryHoldName {
    Capture,
    Dispute,
}

impl From<DeliveryHold> for DeliveryHoldName {
    fn from(hold: DeliveryHold) -> DeliveryHoldName {
        match hold {
            DeliveryHold::Capture => DeliveryHoldName::Capture,
            DeliveryHold::Dispute => DeliveryHoldName::Dispute,
        }
    }
}

/// The tickets of an order that a seller sends.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Deliveries)]
#[serde(rename_all = "camelCase")]
pub struct DeliveriesView<'a> {
    #[schema(value_type = EntityId)]
    pub order_id: OrderId,
    /// The buyer's address, while they wait. An API key needs the scope `sell` for it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    pub tickets: Vec<DeliveryView<'a>>,
}

#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = TicketDelivery)]
#[serde(rename_all = "camelCase")]
pub struct DeliveryView<'a> {
    #[schema(value_type = EntityId)]
    pub id: TicketId,
    pub title: String,
    #[serde(flatten)]
    pub seat: SeatView<'a>,
    #[schema(value_type = EntityId)]
    pub seller_id: UserId,
    /// For operators, unless the account is erased.
    pub seller_email: Option<String>,
    pub send_by: Rfc3339,
    pub sent_at: Option<Rfc3339>,
}
