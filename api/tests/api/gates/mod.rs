//! The door of a show: gates, scans, offline uploads, and the guest list.

mod offline;
mod scans;

use crate::harness::gates::*;
