//! The generator of the ledger's walk, compiled from the walk's own files.

#![allow(dead_code, unused_imports, reason = "the walk's own checks use the rest")]

#[path = "../../../ledger/tests/ledger/whole_walk/plan.rs"]
pub mod plan;
#[path = "../../../ledger/tests/ledger/whole_walk/provider.rs"]
mod provider;
#[path = "../../../ledger/tests/ledger/whole_walk/steps/mod.rs"]
pub mod steps;
#[path = "../../../ledger/tests/ledger/whole_walk/world.rs"]
pub mod world;
