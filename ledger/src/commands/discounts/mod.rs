//! The commands about an organiser's discounts. `entry/orders/discounts.rs` applies their codes to orders.

pub(super) mod change_discount;
mod codes;
pub(super) mod create_discount;
