//! Following the ledger's events about payments: each one is a hint that a payment may have a step to take.
//!
//! The order of events does not matter here, since a payment is read from the ledger each time. A slow bank must not
//! delay the events of other payments. So long steps continue in the background, and the sweep repeats them if this
//! process dies.

use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use holdfast_events::consumer::{Handler, HandlerError, OnGap, Received};
use holdfast_ledger::id::PaymentId;
use tokio::time::timeout;

use super::saga::{PaymentProgress, Saga};

/// The consumer's name: all copies of the service share its messages.
pub const DURABLE: &str = "payments";
/// How long an event waits for the steps of its payment. It is then acknowledged in any case.
const HAND_OVER: Duration = Duration::from_secs(1);

/// Passes events to the saga.
pub struct Follow {
    pub saga: Saga,
}

impl Handler for Follow {
    fn handle<'a>(&'a self, received: &'a Received) -> BoxFuture<'a, Result<(), HandlerError>> {
        let payment = PaymentId(received.message.envelope.entity);
        let saga = self.saga.clone();
        async move {
            let taken = tokio::spawn(async move { saga.follow(payment).await });
            match timeout(HAND_OVER, taken).await {
                Ok(Ok(PaymentProgress::Away(why))) => Err(HandlerError::Away(why)),
                Ok(Err(panicked)) => Err(HandlerError::Failed(panicked.to_string())),
                _ => Ok(()),
            }
        }
        .boxed()
    }

    fn gap<'a>(&'a self, _received: &'a Received, _seen: Option<u64>) -> BoxFuture<'a, Result<OnGap, HandlerError>> {
        std::future::ready(Ok(OnGap::Handle)).boxed()
    }
}
