//! The bodies of the API's responses, and their wording in pages and emails. One type is a body, its schema and what a
//! client parses, so a client that expects another field does not compile.
//!
//! A route borrows strings from the ledger's rows, and a page gets owned ones: `OrderView<'static>`. The functions that
//! build a body are next to its route. A member that a response may omit must be an `Option` or have `default`. A price
//! cannot be parsed inside a flattened struct, because serde buffers those and a price is read from the raw text.
//!
//! During an upgrade, a service reads nodes of the release before or after its own. So a new field must be an `Option`
//! or have `default`, and an enum that a service reads must accept an unknown value.

pub mod amounts;
pub mod bank_transfers;
pub mod bookings;
pub mod box_office;
pub mod branding;
pub mod choices;
pub mod counts;
pub mod days;
pub mod deliveries;
pub mod discounts;
pub mod display;
pub mod entry;
pub mod gates;
pub mod held;
pub mod imports;
pub mod jobs;
pub mod labels;
pub mod line;
pub mod line_category;
pub mod listings;
pub mod operator;
pub mod orders;
pub mod organisers;
pub mod passes;
pub mod payments;
pub mod payouts;
pub mod plans;
pub mod prices;
#[cfg(not(madsim))]
mod printed;
pub mod productions;
pub mod questions;
pub mod refunds;
pub mod rooms;
pub mod sales;
pub mod season_wording;
pub mod seasons;
pub mod seat;
pub mod seat_maps;
pub mod seen_ticket;
pub mod services;
pub mod shows;
pub mod statuses;
pub mod takings;
pub mod tickets;
pub mod times;
pub mod transfers;
mod unknown;
pub mod users;
pub mod whole_order;
