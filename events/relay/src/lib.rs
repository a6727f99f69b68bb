//! Carries the ledger's events from a node's outbox to the broker, and compares the two.
//!
//! This is the only part of the events that needs a node, so the services compile without Raft and RocksDB.

pub mod check;
pub mod outbox;
pub mod overview;
pub mod publisher;
