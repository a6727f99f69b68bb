//! Waiting rooms. Each test has a node of its own, because all rooms of a cluster share one pace.

use holdfast_testkit::room::*;

mod fairness;
mod pace;
pub mod passes;
mod probe;
mod waiting;
