//! The rules that the commands of accounts share.

mod administrators;
mod closing_sellers;
pub(crate) mod email_index;
mod guest_addresses;
pub(crate) mod guests;
mod languages;
mod linked_orders;
mod quotas;
mod readdressing;
pub(crate) mod requests;
mod resending;
pub(crate) mod sessions;
