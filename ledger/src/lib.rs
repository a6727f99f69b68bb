//! The ledger of tickets, locks and orders: a pure state machine.
//!
//! Commands go in, and outcomes and events come out. Nothing here reads a clock, draws a random number, performs I/O or
//! depends on the order of an unordered collection. Time is data in the log, and ids are made from the log's index. So
//! all nodes that apply the same entries have the same state, byte for byte.
//!
//! A command that is not allowed is no error. Its outcome contains a [`Refusal`](outcome::Refusal), whose code the API
//! turns into a status. The only error of [`State::apply`] is a [`StoreError`](storage::store::StoreError), which stops the
//! node.

pub mod card_amounts;
pub mod check_digits;
pub mod command;
pub mod compat;
pub mod entities;
pub mod event;
pub mod id;
pub mod identity;
pub mod invariants;
pub mod limits;
pub mod lineage;
pub mod money;
pub mod next;
pub mod outcome;
pub mod planted;
pub mod query;
pub mod refusal_codes;
pub mod secret;
pub mod show_times;
pub mod state;
pub mod storage;
pub mod validity;
pub mod version;

mod answer_refusal;
mod apply;
mod bank_refusal;
mod best_available;
mod commands;
mod discount_refusal;
mod email;
mod entry;
mod event_type;
mod folding;
mod journal;
mod listing;
mod listing_refusal;
mod lottery;
mod meta;
mod organiser_refusal;
mod payout_refusal;
mod price_refusal;
mod refund_book;
mod room_refusal;
mod season_refusal;
mod sweep;
mod takings;
mod transfer_refusal;
mod unicode;
mod validate;

pub use state::State;
pub use storage::rows::row_hash;

#[cfg(test)]
mod market;
