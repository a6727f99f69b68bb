//! The arguments of the commands about discounts.

use serde::{Deserialize, Serialize};

use crate::entities::Reduction;
use crate::id::ProductionId;
use crate::secret::Secret;
use crate::storage::tagged::tagged_fields;
use crate::version::Feature;

/// The new values of a [`Discount`](crate::entities::Discount). `None` keeps a value, and `Some(None)` removes it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiscountChange {
    pub limit: Option<Option<u32>>,
    pub until_ms: Option<Option<u64>>,
}

tagged_fields! {
    /// The further values of a [`DiscountChange`].
    pub struct DiscountFields {
        1 => name: String, since Feature::DiscountEdits.since();
        2 => reduction: Reduction, since Feature::DiscountEdits.since();
        3 => production: Option<ProductionId>, since Feature::DiscountEdits.since();
        4 => categories: Vec<String>, since Feature::DiscountEdits.since();
        5 => codes: CodeChange, since Feature::DiscountEdits.since();
    }
}

/// A change of some codes of a discount.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CodeChange {
    /// Adds codes. One that was ended in this discount works again.
    Add(Vec<Secret>),
    End(Vec<Secret>),
}
