//! Reports each call to the provider as a span, with the order whose step has made it.

use std::time::Duration;

use holdfast_ledger::id::OrderId;

tokio::task_local! {
    static ORDER: OrderId;
}

/// Runs a step of an order's payment.
pub(super) async fn of_order<T>(order: OrderId, step: impl Future<Output = T>) -> T {
    ORDER.scope(order, step).await
}

/// Reports a call that has just ended. `status` is `None` if no response came. `waited` is the part of `took` that it
/// has spent within the rate limits.
#[cfg_attr(madsim, allow(dead_code))]
pub(super) fn report(name: impl std::fmt::Debug, status: Option<u16>, waited: Duration, took: Duration) {
    tracing::trace!(
        target: "holdfast::spans",
        span = "provider",
        endpoint = ?name,
        order = ORDER.try_get().ok().map(tracing::field::display),
        status = status.map(u64::from),
        waited_us = waited.as_micros() as u64,
        duration_us = took.as_micros() as u64
    );
}
