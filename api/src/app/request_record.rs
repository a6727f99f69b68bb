//! Records what a request has done, for the middleware around its handler.

use std::cell::Cell;

use holdfast_ledger::id::OrderId;
use holdfast_ledger::outcome::Reply;

#[derive(Clone, Copy, Default)]
pub struct RequestRecord {
    pub has_proposed: bool,
    /// The last order that the request has concerned, for its span.
    pub order: Option<OrderId>,
}

tokio::task_local! {
    static RECORD: Cell<RequestRecord>;
}

fn add(new: RequestRecord) {
    let merged = |old: RequestRecord| RequestRecord {
        has_proposed: new.has_proposed || old.has_proposed,
        order: new.order.or(old.order),
    };
    // Background tasks belong to no request.
    let _ = RECORD.try_with(|record| record.set(merged(record.get())));
}

/// Records that the current request proposes a command.
pub(super) fn note_proposal() {
    add(RequestRecord { has_proposed: true, order: None });
}

/// Records the order of the current request.
pub fn note_order(order: OrderId) {
    add(RequestRecord { has_proposed: false, order: Some(order) });
}

/// Records the order in the reply to a command, if it names one.
pub(super) fn note_reply(reply: &Reply) {
    if let Reply::Order { order, .. } | Reply::Payment { order, .. } | Reply::Refund { order, .. } = reply {
        note_order(*order);
    }
}

/// Runs a request, and also returns its record.
pub async fn watch<T>(request: impl Future<Output = T>) -> (T, RequestRecord) {
    let watched = async { (request.await, RECORD.with(Cell::get)) };
    let (output, record) = RECORD.scope(Cell::default(), watched).await;
    // A page makes its requests to the API within its own.
    add(record);
    (output, record)
}
