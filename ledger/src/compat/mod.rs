//! Superseded commands, and the one current form in which all other code reads them.
//!
//! Commands are stored by position, so before version 8 each optional field needed a new command. This module converts
//! in both directions. For a request it chooses the oldest command that can express it. That command works in a cluster
//! of an older version, and its hash under an idempotency key is the same before and after an upgrade.
//!
//! Commands that decide differently, such as those of the three refund paths, have no common form.

mod orders;

pub use orders::{OrderItems, OrderRequest};
