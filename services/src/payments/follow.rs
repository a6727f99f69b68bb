//! Follows the ledger's events about payments: each one is a hint that a payment may have a step to take.
//!
//! The order of events does not matter here, since a payment is read from the ledger each time. An event is
//! acknowledged without waiting for the steps, so a slow provider or a busy cluster does not delay the events of other
//! payments. The sweeper retries steps that fail, and those of an instance that dies.

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::consumer::{Handler, HandlerError, OnGap, Received};
use holdfast_ledger::id::PaymentId;

use super::row::Revision;
use super::saga::Saga;

/// The consumer's name: all instances of the service share its messages.
pub const DURABLE: &str = "payments";

/// Passes events to the saga.
pub struct EventHandler {
    pub saga: Saga,
}

impl Handler for EventHandler {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        let event = &received.message.envelope;
        self.saga.hint(PaymentId(event.entity), Revision { lineage: event.lineage, version: event.version });
        std::future::ready(Ok(())).boxed()
    }

    fn gap<'a>(&'a self, _received: &'a Received, _seen: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Handle)).boxed()
    }
}
