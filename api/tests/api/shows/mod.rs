//! Shows: organising and finding them, buying from their stock, and guests.

mod buying;
mod changes;
mod copies;
mod discounts;
mod finding;
mod guest_links;
mod guest_orders;
pub mod guests;
mod hidden_prices;
mod offers;
mod open;
mod organising;
mod own_productions;
mod prices;
mod productions;
mod questions;

pub use holdfast_testkit::shows::*;
