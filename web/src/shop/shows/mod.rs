//! The page of a show, on which buyers choose tickets.
//!
//! An organised show offers its categories, and the ledger chooses the seats; or the buyer picks them on the seat map.
//! An open show offers concrete groups of its sellers' tickets, and a seat map of the numbered ones.

pub mod code;
pub mod dates;
mod drawing;
pub mod groups;
mod heading;
mod held;
mod in_background;
mod kept;
pub mod kinds;
pub mod legend;
pub mod live;
mod loss;
pub mod map;
pub mod map_preview;
pub mod month;
pub mod offer;
pub mod old_links;
pub mod open;
mod open_plan;
pub mod organised;
mod overview;
pub mod page;
pub mod plan;
pub mod plan_cache;
mod refusal;
pub mod seat_map;
pub mod seat_prices;
pub mod staff_seats;
pub mod stock;
pub mod stock_cache;
pub mod times;
mod unpaid;
pub mod view;
