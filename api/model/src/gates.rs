//! Gates, and what they show about a ticket.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{CategoryId, GateId, ShowId};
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

/// A gate of a show.
#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Gate)]
#[serde(rename_all = "camelCase")]
pub struct GateView<'a> {
    #[schema(value_type = EntityId)]
    pub id: GateId,
    pub name: Cow<'a, str>,
    /// Absent if it admits all categories but add-ons.
    #[schema(value_type = Option<Vec<EntityId>>)]
    pub category_ids: Option<Vec<CategoryId>>,
    /// The value of the `Gate-Token` header. Absent once the gate is revoked or replaced, like `url`.
    pub token: Option<String>,
    /// The link to the gate's page, for its staff.
    pub url: Option<String>,
    /// The number of holders admitted at this gate.
    pub admitted: u32,
    pub created_at: Rfc3339,
    pub revoked_at: Option<Rfc3339>,
    /// The gate that has replaced it at `revokedAt`. While this is present, its link still uploads scans.
    #[schema(value_type = Option<EntityId>)]
    pub replaced_by: Option<GateId>,
}
