//! The holders' pages.

mod downloads;
mod emailed_receipt;
mod my_tickets;
mod transfers;
