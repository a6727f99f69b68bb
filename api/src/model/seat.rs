//! The seat and the event of a ticket, as many responses include them.

use std::borrow::Cow;

use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::ShowId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::model::days::DaysView;
use crate::model::payouts::DeliveryName;
use crate::wire::shapes::{EntityId, Time};

/// The seat that a ticket is for, and the event.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeatView<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event_name: Option<Cow<'a, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub venue: Option<Cow<'a, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub section: Option<Cow<'a, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub row: Option<Cow<'a, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seat: Option<Cow<'a, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    pub starts_at: Option<Rfc3339>,
    /// The end of an organised show, or that of its sale if it is later. Absent if neither is after the start.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Time>)]
    pub lasts_until: Option<Rfc3339>,
    #[serde(flatten)]
    pub admits: DaysView,
    /// The IANA name of the venue's time zone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<Cow<'a, str>>,
    /// Absent for a ticket of an organised show.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delivery: Option<DeliveryName>,
}

impl SeatView<'_> {
    pub fn is_sent_by_seller(&self) -> bool {
        self.delivery == Some(DeliveryName::Seller)
    }
}
