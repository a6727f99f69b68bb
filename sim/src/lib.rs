//! The deterministic simulator: a whole cluster, its clients and its faults in one process, on one thread, under
//! virtual time.
//!
//! The nodes are the real thing: replication, the ledger and the axum router, over a simulated disk, clock and network.
//! A `schedule` lists the faults and their times. `run` carries it out and judges it with the `checks`. The same
//! schedule gives the same run, event for event, which the `trace`'s hash shows.
//!
//! A broken guarantee is a finding, not an error: the `report` has its `Class`, which becomes the
//! exit code. A schedule that cannot be read is `Invalid`.
//!
//! A [`workload`] adds clients and an invariant, and [`cli::main`] gives a program with it all commands.
//!
//! It exists only under `cfg(madsim)`: see the `sim` alias of cargo, or `make sim`.
//!
//! RocksDB, TCP and the bytes of HTTP are not simulated. Tests with real processes cover them.

// The workspace's ordinary build has this package too, and leaves it empty. Any other crate needs its content.
#[cfg(not(madsim))]
const _: () = assert!(
    option_env!("CARGO_PRIMARY_PACKAGE").is_some(),
    "holdfast-sim needs `--cfg madsim`: write `build.rustflags = [\"--cfg\", \"madsim\"]` into .cargo/config.toml, and unset RUSTFLAGS"
);

#[cfg(madsim)]
mod cast;
#[cfg(madsim)]
pub mod checks;
#[cfg(madsim)]
pub mod cli;
#[cfg(madsim)]
pub mod clients;
#[cfg(madsim)]
pub mod collect;
#[cfg(madsim)]
pub mod finding;
#[cfg(madsim)]
mod generator;
#[cfg(madsim)]
pub mod panics;
#[cfg(madsim)]
pub mod random;
#[cfg(madsim)]
pub mod reach;
#[cfg(madsim)]
pub mod report;
#[cfg(madsim)]
pub mod run;
#[cfg(madsim)]
pub mod schedule;
#[cfg(madsim)]
pub mod setup;
#[cfg(madsim)]
pub mod trace;
#[cfg(madsim)]
pub mod view;
#[cfg(madsim)]
pub mod workload;
#[cfg(madsim)]
pub mod world;
