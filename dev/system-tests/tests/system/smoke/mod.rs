//! The process tests of `make test`: at most 30, of what only real processes show.
//!
//! They run one at a time. None asserts a duration, a rate, or that no election happens.

mod browser;
mod cluster;
mod new_fixture;
mod purchase;
pub mod releases;
mod restore;
