//! The category and the named price of a locked or sold ticket, as several responses include them.

use holdfast_events::wire::shapes::EntityId;
use holdfast_ledger::id::CategoryId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The category and the price of a ticket in an order. A loose ticket has none of these members.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct LineCategory {
    /// The category that the ticket is in.
    #[schema(value_type = Option<EntityId>)]
    pub category_id: Option<CategoryId>,
    /// The name of the category at the lock; for an exchanged ticket or a slot, its present name. Absent, like
    /// `priceName`, in an order from before cluster version 7.
    pub category_name: Option<String>,
    /// The name of the price at the lock, such as "Reduced". Absent for the standard price.
    pub price_name: Option<String>,
}
