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

#![cfg(madsim)]

mod cast;
pub mod checks;
pub mod cli;
pub mod clients;
pub mod collect;
pub mod finding;
pub mod panics;
pub mod random;
pub mod reach;
pub mod report;
pub mod run;
pub mod schedule;
pub mod setup;
pub mod trace;
pub mod view;
pub mod workload;
pub mod world;
