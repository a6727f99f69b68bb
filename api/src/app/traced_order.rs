//! Finds the order that a request concerns, for its span.

use std::cell::Cell;

use holdfast_ledger::id::OrderId;
use holdfast_ledger::outcome::Reply;

tokio::task_local! {
    static ORDER: Cell<Option<OrderId>>;
}

/// Records the order of the current request.
pub fn note(order: OrderId) {
    // Background tasks belong to no request.
    let _ = ORDER.try_with(|noted| noted.set(Some(order)));
}

/// Records the order in the reply to a command, if it names one.
pub(super) fn note_reply(reply: &Reply) {
    if let Reply::Order { order, .. } | Reply::Payment { order, .. } | Reply::Refund { order, .. } = reply {
        note(*order);
    }
}

/// Runs a request, and also returns the last order that it has noted.
pub async fn watch<T>(request: impl Future<Output = T>) -> (T, Option<OrderId>) {
    let watched = async { (request.await, ORDER.with(Cell::get)) };
    let (output, order) = ORDER.scope(Cell::new(None), watched).await;
    // A page makes its requests to the API within its own.
    order.into_iter().for_each(note);
    (output, order)
}
