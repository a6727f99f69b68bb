//! The handlers for buyers, sellers and programs, one file for each resource.

pub mod admission;
pub mod beside;
mod charge_back;
pub mod cluster;
pub mod events;
pub mod health;
pub mod history;
pub mod live;
pub mod orders;
pub mod payments;
pub mod refund_requests;
pub mod sales;
pub mod shows;
pub mod signed_ticket;
pub mod tickets;
pub mod users;
pub mod waitlist;
pub mod watch;
