//! The seat and the event of a ticket, as many responses include them.

use std::borrow::Cow;

use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::ShowId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::model::days::DaysView;
use crate::model::payouts::DeliveryName;
use crate::wire::shapes::EntityId;

/// The seat that a ticket is for, and the event.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeatView<'a> {
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
    pub event_name: Option<Cow<'a, str>>,
    pub venue: Option<Cow<'a, str>>,
    pub section: Option<Cow<'a, str>>,
    pub row: Option<Cow<'a, str>>,
    pub seat: Option<Cow<'a, str>>,
    pub starts_at: Option<Rfc3339>,
    /// The end of an organised show, or that of its sale if it is later. Absent if neither is after the start.
    pub lasts_until: Option<Rfc3339>,
    #[serde(flatten)]
    pub admits: DaysView,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<Cow<'a, str>>,
    /// Absent for a ticket of an organised show.
    pub delivery: Option<DeliveryName>,
}

impl SeatView<'_> {
    pub fn is_sent_by_seller(&self) -> bool {
        self.delivery == Some(DeliveryName::Seller)
    }
}
