//! The rules that all ways to a lock share, and how locks end.

pub(crate) mod add_ons;
pub(crate) mod bank_transfers;
mod cooldown;
pub(crate) mod discount_rows;
pub(crate) mod discounts;
pub(crate) mod leases;
pub(crate) mod locks;
mod prices;
