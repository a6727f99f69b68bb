//! The sellers' and organisers' pages.

mod accounts;
mod all_dates;
mod books;
mod box_office;
mod changes;
mod closed_shop;
mod deliveries;
mod details;
mod import;
pub mod listings;
mod long_lists;
pub mod maps;
mod moving_in;
mod order_page;
mod organising;
mod payouts;
mod productions;
mod relisting;
mod reports;
mod sales;
mod selling;
mod show_changes;
mod staff;
mod typed;
mod venue_time;
