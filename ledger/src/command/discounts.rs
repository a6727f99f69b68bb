//! The arguments of the commands about discounts.

use serde::{Deserialize, Serialize};

/// The new values of a [`Discount`](crate::entities::Discount). `None` keeps a value, and `Some(None)` removes it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiscountChange {
    pub limit: Option<Option<u32>>,
    pub until_ms: Option<Option<u64>>,
}
