//! The buyers' pages.

pub mod bank_transfers;
mod buying;
mod change_of_mind;
mod choices;
mod days;
mod discounts;
mod embed;
pub mod events;
mod guests;
mod home;
mod lists;
mod losers;
mod on_the_way;
mod paying;
mod prices;
mod questions;
mod refunds;
mod reminders;
mod room;
mod sale_ends;
mod same_total;
mod search;
mod seat_map;
pub mod shows;
mod timed_entry;
mod times;
mod withheld_email;
