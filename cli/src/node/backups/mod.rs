//! Scheduled backups and their drills.
//!
//! The `job` module decides what is due. The node's own process never touches the store: a worker process (`worker`)
//! runs the `steps` there, and each drill (`drills`) is a process too.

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
