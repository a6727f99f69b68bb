//! The door of a show: gates, scans, offline uploads, and the guest list.

use holdfast_testkit::gates::*;

mod days;
mod offline;
mod scans;
mod search_steps;
mod slots;
