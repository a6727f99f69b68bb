//! The rules that only an add-on has. Since version 12 of the cluster. `show_days.rs` applies them to a show.

use serde::{Deserialize, Serialize};

/// The rules in which an add-on differs from its show. Other categories have the default.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddOnRules {
    /// The most that one user may have locked or bought. `None`: the show's limit for tickets.
    pub per_buyer_max: Option<u32>,
    /// The end of its sale, in milliseconds after the start of its show, so that it follows a move and fits other
    /// dates. `None`: the sale ends with the show's.
    pub sale_end_offset_ms: Option<i64>,
}

impl AddOnRules {
    /// Returns the rules as a tagged field, which the default leaves out.
    pub(crate) fn if_set(self) -> Option<AddOnRules> {
        Some(self).filter(|rules| *rules != AddOnRules::default())
    }
}
