//! Real processes on loopback, and buyers and sellers that use them: for `demo`, `bench`, the samples of `dev`, and the tests.
//!
//! Nothing that serves a cluster imports this module.

pub mod cluster;
pub mod deployment;
pub mod faulty_network;
pub mod guard;
pub mod money;
pub mod nats_server;
pub mod policy;
pub mod sale;
pub mod showcase;
pub mod shows;
pub mod stream_audit;
pub mod tools;
