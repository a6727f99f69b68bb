//! The page of a show, on which buyers choose tickets.
//!
//! An organised show offers its categories, and the ledger chooses the seats; or the buyer picks them on the seat map.
//! An open show offers concrete groups of its sellers' tickets.

mod groups;
mod heading;
mod held;
pub mod old_links;
pub mod open;
pub mod organised;
pub mod page;
pub mod seat_map;
pub mod stock;
pub mod stock_cache;
