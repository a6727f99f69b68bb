//! Scheduled backups, their drills, and the log archive.
//!
//! The `job` module decides what is due. The node's own process never touches the store: a worker process (`worker`)
//! runs the `steps` there, and each drill (`drills`) is a process too. The archiver has a worker of its own, so that a
//! long backup does not delay it.

mod client;
mod drills;
mod health;
mod job;
mod rollback;
mod steps;
mod tasks;
mod turns;
mod worker;

pub use job::{Schedule, known_store};
pub use tasks::Backups;
pub use worker::serve_steps;
