//! Delivers committed changes to the ledger's subscribers: the relay, the broker client, and a consumer library.

pub mod backoff;
pub mod banned;
pub mod broker;
pub mod check;
pub mod consumer;
pub mod dead;
pub mod memory;
#[cfg(not(madsim))]
pub mod nats;
pub mod order_number;
pub mod outbox;
pub mod overview;
pub mod relay;
pub mod wire;
