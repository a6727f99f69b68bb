//! Tests of whole nodes: several in one process, over RocksDB and HTTP/2 on loopback, or over disks and a network in
//! memory.

mod archive;
mod clock_steps;
mod conflicting_logs;
mod copies;
mod counting;
mod faulty_peers;
mod filtered;
mod harness;
mod members;
mod moved;
mod new_cluster;
mod raise;
mod reads_and_writes;
mod refusals;
mod reports;
mod restarts;
mod snapshots;
mod successors;
mod unfit_leaders;
