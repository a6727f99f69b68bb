//! The clients of a run: their work, their requests, and the history of their calls.

pub mod after_sale;
pub mod client;
pub mod export;
pub mod history;
pub mod listings;
pub mod request;
pub mod shows;
pub mod wire;
pub mod workload;

#[cfg(test)]
pub mod tests;
