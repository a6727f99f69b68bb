//! Gates, and what they show about a ticket.

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{GateId, ShowId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::questions::GuestAnswer;

/// A gate whose link works, of a show that is neither over nor cancelled.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ComingGate {
    #[schema(value_type = EntityId)]
    pub id: GateId,
    pub name: String,
    #[schema(value_type = EntityId)]
    pub show_id: ShowId,
    pub show_name: String,
    pub starts_at: Rfc3339,
    /// The IANA name of the venue's time zone, or `UTC`.
    pub time_zone: String,
}

/// Add-ons of one holder that are alike.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HeldAddOn {
    /// The name of their category.
    pub category: String,
    pub quantity: u32,
    /// Whether their own codes were scanned.
    pub used: bool,
    /// The answers about each of them, without those about their order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub answers: Vec<GuestAnswer>,
}

/// The admission of a ticket's holder on one day.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct DayAdmission {
    /// The number of the show's day.
    pub day: u32,
    pub admitted_at: Rfc3339,
    /// Absent if the gate has no name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gate: Option<String>,
}
