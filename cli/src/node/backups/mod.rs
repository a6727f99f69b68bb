//! Scheduled backups and their drills.

mod job;
mod turns;

pub use job::{Schedule, run};
