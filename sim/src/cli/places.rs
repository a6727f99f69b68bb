//! The simulator's own files: in the checkout that it was built from, or next to an installed program.

use std::env;
use std::path::{Path, PathBuf};

/// Returns the scenarios of the package that this program belongs to, if it is installed.
fn installed_scenarios() -> Option<PathBuf> {
    let scenarios = env::current_exe().ok()?.parent()?.parent()?.join("share/holdfast/scenarios");
    scenarios.is_dir().then_some(scenarios)
}

/// Returns the directory `sim` of the checkout, unless the program is installed or the checkout is gone.
pub fn checkout() -> Option<&'static Path> {
    Some(Path::new(env!("CARGO_MANIFEST_DIR"))).filter(|dir| installed_scenarios().is_none() && dir.is_dir())
}

/// Returns the directory of the named scenarios.
pub fn scenarios() -> PathBuf {
    installed_scenarios().unwrap_or_else(|| in_checkout("scenarios"))
}

/// Returns the default log of swarms. A program with its own workloads keeps it in the current directory.
pub fn swarm_log(has_own_workloads: bool) -> PathBuf {
    const NAME: &str = "swarms.txt";
    if has_own_workloads { NAME.into() } else { in_checkout(NAME) }
}

/// Returns the path of a file in the checkout, or without one in the current directory.
fn in_checkout(name: &str) -> PathBuf {
    checkout().map_or(name.into(), |dir| dir.join(name))
}
