//! Gates.

use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{GateId, ShowId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::wire::shapes::{EntityId, Time};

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
    #[schema(value_type = Time)]
    pub starts_at: Rfc3339,
    /// The IANA name of the venue's time zone, or `UTC`.
    pub time_zone: String,
}
