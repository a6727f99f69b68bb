//! Payments: authorise, let the ledger decide, then capture or void.
//!
//! The ledger lists the open payments, each with its next step. The [`saga`] takes one step after the other. It reads
//! the charge, calls the [`provider`], and records the result by a command that is idempotent by state. So instances of
//! the service may run concurrently, and any instance takes over from one that dies. Money is captured only after the
//! ledger has completed the order.
//!
//! Events, webhooks and the sweeper are only hints. The ledger and provider decide.

mod abandoned;
pub mod account;
mod backoffs;
mod balance_backoff;
pub mod balances;
pub mod captures;
mod deployment;
pub mod follow;
mod journal;
mod lost_charges;
mod lost_refunds;
mod partition;
pub mod payout_provider;
mod payouts;
pub mod provider;
pub mod reconcile;
mod recovery;
mod refund_tag;
mod restores;
pub mod row;
pub mod saga;
pub mod sandbox;
#[cfg(not(madsim))]
pub mod sandbox_server;
mod slots;
mod step;
mod step_error;
#[cfg(not(madsim))]
pub mod stripe;
mod tokens;
mod traced_call;
mod unfunded;
#[cfg(not(madsim))]
pub mod webhook;

pub use backoffs::BackoffSettings;
pub use saga::{PaymentProgress, Saga, Settings};
