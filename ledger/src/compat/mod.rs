//! The rules that only old log entries and charges need, and the one current form of superseded commands.
//!
//! Commands are stored by position, so before version 8 each optional field needed a new command. `orders` converts
//! in both directions. For a request it chooses the oldest command that can express it. Its hash under an idempotency
//! key is then the same before and after an upgrade.
//!
//! Commands that decide differently, such as those in `refunds/`, have no common form and keep their own rules.

mod orders;
pub(crate) mod refund_book;
pub(crate) mod refunds;

pub use orders::{OrderItems, OrderRequest};
