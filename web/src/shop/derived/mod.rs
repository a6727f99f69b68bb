//! Events that are derived from lists of tickets, for clusters below version 6 and those that still assign their tickets
//! to shows. An event is then a name and a minute, and lists know a bounded number of tickets.
//!
//! This directory can be deleted when version 6 is the oldest that a build supports.

pub mod event;
pub mod event_search;
pub mod front;
pub mod grouped_event;
pub mod overview;
