//! Payments: authorise, let the ledger decide, then capture or let go.
//!
//! The ledger lists the open payments, each with its next step. The [`saga`] takes one step after the other. It looks
//! at the charge, asks the [`provider`] for the step, and records the answer by a command that is idempotent by state.
//! So copies of the service may run at once, and any copy takes over from one that dies. Money is captured only after
//! the ledger has completed the order.
//!
//! Events, webhooks and the sweeper only hint where to look. Ledger and provider decide.

pub mod account;
pub mod captures;
mod deployment;
pub mod follow;
mod lost_charges;
pub mod provider;
pub mod reconcile;
mod recovery;
mod refund_tag;
mod refunds;
mod restores;
mod rests;
pub mod row;
pub mod saga;
pub mod sandbox;
#[cfg(not(madsim))]
pub mod sandbox_server;
mod step;
#[cfg(not(madsim))]
pub mod stripe;
mod tokens;
#[cfg(not(madsim))]
pub mod webhook;

pub use rests::Pauses;
pub use saga::{PaymentProgress, Saga, Settings};
