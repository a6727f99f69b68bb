//! Tells whether a request has proposed a command.

use std::cell::Cell;

tokio::task_local! {
    static HAS_PROPOSED: Cell<bool>;
}

/// Records that the current request proposes a command.
pub(super) fn note() {
    // Background tasks belong to no request.
    let _ = HAS_PROPOSED.try_with(|has_proposed| has_proposed.set(true));
}

/// Runs a request, and also returns whether it has proposed a command.
pub async fn watch<T>(request: impl Future<Output = T>) -> (T, bool) {
    let watched = async { (request.await, HAS_PROPOSED.with(Cell::get)) };
    let (output, has_proposed) = HAS_PROPOSED.scope(Cell::new(false), watched).await;
    if has_proposed {
        // A page makes its requests to the API within its own.
        note();
    }
    (output, has_proposed)
}
