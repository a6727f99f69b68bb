//! The handlers for buyers, sellers and API clients, one file per resource.

pub mod admission;
pub mod branding;
mod charge_back;
pub mod cluster;
pub mod door;
pub mod events;
pub mod health;
pub mod history;
pub mod line_changes;
pub mod live;
pub mod order_details;
pub mod orders;
pub mod payments;
pub mod refund_decisions;
pub mod refund_requests;
pub mod refunds;
pub mod room;
pub mod sales;
pub mod shows;
pub mod signed_ticket;
pub mod takings;
pub mod tickets;
pub mod transfers;
pub mod unsubscribe;
pub mod users;
pub mod waitlist;
pub mod watch;
