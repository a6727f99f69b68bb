//! The holders' pages.

mod downloads;
mod my_tickets;
mod transfers;
