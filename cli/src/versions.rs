//! The cluster versions that this build supports.
//!
//! A build for tests can act as the next version, if it is started with `HOLDFAST_NEXT_VERSION`. A shipped build has no
//! next version, and does not read the variable.

use holdfast_ledger::next::NEXT;
use holdfast_ledger::version::Versions;
use holdfast_raft::state::StateSettings;
use holdfast_raft::storage::StorageSettings;

/// Returns the versions that this build supports.
pub fn known() -> Versions {
    match NEXT {
        Some(next) if std::env::var_os("HOLDFAST_NEXT_VERSION").is_some() => next.versions,
        _ => Versions::SHIPPED,
    }
}

/// Returns the storage settings of a node that knows these versions.
pub fn storage() -> StorageSettings {
    StorageSettings {
        state: StateSettings { versions: known(), ..StateSettings::default() },
        ..StorageSettings::default()
    }
}
