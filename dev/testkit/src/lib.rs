//! The test bed of the API, the pages and the services: a node in memory, a clock that the test advances, clients that
//! call the router without a socket, and things to sell.
//!
//! A test is a `#[tokio::test(start_paused = true)]`. Everything that it starts runs on its thread, and ends with it.
//! Time passes only while all tasks wait, so no result depends on the machine's speed.

#![cfg(not(madsim))]

pub mod client;
pub mod clock;
pub mod described;
pub mod gates;
pub mod network;
pub mod node;
pub mod old_cluster;
pub mod people;
pub mod pseudo;
pub mod refunds;
pub mod room;
pub mod shows;
pub mod slots;
pub mod sold;
pub mod world;

pub use holdfast_measure::wait::{read_until, until};
pub use inventory::submit;
