//! The bodies that nodes and the payments service exchange. Both sides use these types, so they cannot disagree.
//!
//! The comments of the types with a schema are part of the OpenAPI document. A member with `serde(default)` and
//! `schema(required = true)` is in every response of this release, but not in those of all older ones.

pub mod deployment;
pub mod lost_charges;
pub mod payouts;
pub mod row;
pub mod steps;
