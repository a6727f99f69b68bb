//! The commands of loose tickets, their lines and their watches.

pub(super) mod create_tickets;
pub(super) mod edit_ticket;
pub(super) mod join_line;
pub(super) mod keep_seat;
pub(super) mod leave_line;
pub(super) mod relist_ticket;
pub(super) mod revise_ticket;
pub(super) mod schedule_price;
pub(super) mod unwatch_ticket;
pub(super) mod watch_ticket;
pub(super) mod withdraw_ticket;
