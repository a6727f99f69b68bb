//! The cluster versions that this build supports.
//!
//! A build for tests can act as the next version, if it is started with `HOLDFAST_NEXT_VERSION`. A shipped build has no
//! next version, and does not read the variable.

use holdfast_ledger::next::{NEXT, Next};
use holdfast_ledger::version::Versions;
use holdfast_raft::state::StateSettings;
use holdfast_raft::storage::StorageSettings;

/// Returns the next version, if this process acts as it. Only such a process has the routes for tests.
pub fn played() -> Option<Next> {
    NEXT.filter(|_| std::env::var_os("HOLDFAST_NEXT_VERSION").is_some())
}

/// Returns the versions that this build supports.
pub fn known() -> Versions {
    played().map_or(Versions::SHIPPED, |next| next.versions)
}

/// Returns the storage settings of a node that knows these versions.
pub fn storage() -> StorageSettings {
    StorageSettings {
        state: StateSettings { versions: known(), ..StateSettings::default() },
        ..StorageSettings::default()
    }
}
