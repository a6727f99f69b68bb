//! Seasons: dates of one organiser whose seats are sold together.

pub mod in_orders;
