//! Backups: their store, and how they are made, checked, restored and removed.
//!
//! A backup is the files of a snapshot, stored under their checksums, and a manifest with the state's hash. Files that
//! an earlier backup has are not copied again. A restore makes a new cluster with another id and a higher lineage. So
//! ids and event numbers that the old cluster issued after the backup are not reused. Event consumers see the new
//! lineage, and read everything again.
//!
//! The same store has the log archive, whose segments a restore replays on top of a backup.
//!
//! Keys are deliberately not backed up. The signing keys of a node stay in its directory, and a restored node makes new
//! ones.

pub mod archive;
pub mod catalog;
pub mod create;
pub mod drill;
#[cfg(test)]
pub mod fixtures;
pub mod given_up;
pub mod lineages;
pub mod manifest;
pub mod marks;
pub mod plan;
pub mod prune;
mod prune_archive;
pub mod restore;
mod reused_ids;
pub mod source;
pub mod store;
pub mod takeover;

pub use manifest::{HeldView, described};
pub use store::Store;
