//! What one client can do to a real node, and what a client gets from a node that cannot serve it any more.

mod contract;
mod removal;
mod slow_clients;
