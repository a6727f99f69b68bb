//! Follows the ledger's events about payments: each one is a hint that a payment may have a step to take.
//!
//! The order of events does not matter here, since a payment is read from the ledger each time. An event is
//! acknowledged without waiting for the steps, so a slow provider or a busy cluster does not delay the events of other
//! payments. The sweeper retries steps that fail, and those of an instance that dies.
//!
//! The broker gives an event to any instance but a standby. One that does not own the payment hands the event back.

use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::consumer::{Handler, HandlerError, OnGap, Received};
use holdfast_ledger::id::PaymentId;

use super::row::Revision;
use super::saga::Saga;

/// The consumer's name: all instances of the service share its messages.
pub const DURABLE: &str = "payments";
/// An event is delivered at most this many times for each instance. If its owner never gets it, their sweeper follows.
const DELIVERIES_PER_INSTANCE: u64 = 5;

/// Passes events to the saga.
pub struct EventHandler {
    pub saga: Saga,
}

impl Handler for EventHandler {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        let event = &received.message.envelope;
        let (payment, mut handled) = (PaymentId(event.entity), Ok(()));
        match self.saga.other_owner_among(payment) {
            None => self.saga.hint(payment, Revision { lineage: event.lineage, version: event.version }),
            Some(instances) if received.deliveries < instances * DELIVERIES_PER_INSTANCE => {
                handled = Err(HandlerError::Later(Duration::ZERO, "another instance owns the payment".into()));
            }
            Some(_) => {}
        }
        std::future::ready(handled).boxed()
    }

    fn stands_by(&self) -> bool {
        self.saga.stands_by()
    }

    fn gap<'a>(&'a self, _received: &'a Received, _seen: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Handle)).boxed()
    }
}
