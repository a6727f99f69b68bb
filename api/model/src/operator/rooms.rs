//! The ceiling on the pace of all waiting rooms.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The limit of all waiting rooms together.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = RoomCeiling)]
#[serde(rename_all = "camelCase")]
pub struct CeilingView {
    pub passes_per_second: u32,
    pub source: SourceName,
}

/// What decides the ceiling: an operator, the payment provider's rate limit, or neither.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = RoomCeilingSource)]
#[serde(rename_all = "snake_case")]
pub enum SourceName {
    Operator,
    Provider,
    Default,
}
