//! Scheduled backups and their drills.
//!
//! The [job](job) decides what is due. The node's own process never touches the store: a [worker](worker) process runs
//! the [steps](steps) there, and each [drill](drills) is a process too.

mod drills;
mod health;
mod job;
mod steps;
mod turns;
mod worker;

pub use job::{Schedule, run};
pub use worker::serve_steps;

/// This process's binary. An upgrade may have replaced its file since it started.
const PROGRAM: &str = "/proc/self/exe";
