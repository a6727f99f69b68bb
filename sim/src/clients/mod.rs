//! The clients of a run: their work, their requests, and the history of their calls.

pub mod after_sale;
pub mod client;
pub mod export;
pub mod history;
mod holders;
pub mod listings;
pub mod market;
pub mod office;
pub mod parties;
pub mod private_sale;
pub mod private_sellers;
pub mod racers;
pub mod request;
pub mod room;
pub mod rule_breakers;
mod setup;
pub mod shows;
pub mod staff;
pub mod trade;
pub mod venue;
pub mod walkers;
pub mod wire;
pub mod workload;

#[cfg(test)]
pub mod tests;
