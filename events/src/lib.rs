//! Delivers committed changes to the ledger's subscribers: the wire format, the broker client, and a consumer library.

pub mod backoff;
pub mod bank_reference;
pub mod banned;
pub mod broker;
pub mod consumer;
pub mod dead;
pub mod memory;
#[cfg(not(madsim))]
pub mod nats;
pub mod order_number;
pub mod wire;
