//! Lets all reads of one page share one read index.
//!
//! A page makes several requests to the API. A read index that was requested after the page began serves them all,
//! because a node's state only moves forward. So does the log index of a write that the page has made.

use std::cell::RefCell;

use holdfast_raft::node::{Consistency, Unavailable};

/// What a page's next linearizable read depends on.
#[derive(Clone)]
enum Basis {
    Unconfirmed,
    /// This node's state is new enough.
    Local,
    /// The page's write has this log index.
    Written(u64),
    /// There was no read index, and further reads do not wait for one again.
    Failed(Unavailable),
}

tokio::task_local! {
    static BASIS: RefCell<Basis>;
}

/// Runs a page, whose linearizable reads then share one read index.
pub fn shared<F: Future>(page: F) -> impl Future<Output = F::Output> {
    BASIS.scope(RefCell::new(Basis::Unconfirmed), page)
}

/// Runs a request whose reads all use this node's state as it is.
pub fn local<F: Future>(request: F) -> impl Future<Output = F::Output> {
    BASIS.scope(RefCell::new(Basis::Local), request)
}

/// Returns what a read with this consistency still has to wait for.
pub(super) fn remaining(consistency: Consistency) -> Result<Consistency, Unavailable> {
    match (consistency, BASIS.try_with(|basis| basis.borrow().clone())) {
        (Consistency::Linearizable, Ok(Basis::Local)) => Ok(Consistency::Stale),
        (Consistency::Linearizable, Ok(Basis::Written(index))) => Ok(Consistency::AtLeast(index)),
        (Consistency::Linearizable, Ok(Basis::Failed(unavailable))) => Err(unavailable),
        _ => Ok(consistency),
    }
}

/// Records whether this node has caught up with a read index.
pub(super) fn note_read(result: &Result<(), Unavailable>) {
    update(|basis| match basis {
        Basis::Unconfirmed => result.clone().map_or_else(Basis::Failed, |()| Basis::Local),
        other => other,
    });
}

/// Records the log index of a write; `None` if its outcome is unknown.
pub(super) fn note_write(index: Option<u64>) {
    update(|basis| match (basis, index) {
        // A page may make several writes at once.
        (Basis::Written(other), Some(index)) => Basis::Written(index.max(other)),
        (_, Some(index)) => Basis::Written(index),
        (_, None) => Basis::Unconfirmed,
    });
}

fn update(change: impl FnOnce(Basis) -> Basis) {
    // Requests of programs belong to no page.
    let _ = BASIS.try_with(|basis| basis.replace_with(|basis| change(basis.clone())));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn next_read() -> Result<Consistency, Unavailable> {
        remaining(Consistency::Linearizable)
    }

    #[tokio::test]
    async fn a_page_asks_for_one_read_index_and_sees_its_own_writes() {
        shared(async {
            assert_eq!(next_read(), Ok(Consistency::Linearizable));
            note_read(&Ok(()));
            assert_eq!(next_read(), Ok(Consistency::Stale));
            assert_eq!(remaining(Consistency::AtLeast(3)), Ok(Consistency::AtLeast(3)));
            note_write(Some(9));
            note_write(Some(8));
            note_read(&Ok(()));
            assert_eq!(next_read(), Ok(Consistency::AtLeast(9)));
            note_write(None);
            assert_eq!(next_read(), Ok(Consistency::Linearizable));
        })
        .await;
    }

    #[tokio::test]
    async fn a_page_waits_for_a_leader_once() {
        shared(async {
            note_read(&Err(Unavailable::NoLeader));
            assert_eq!(local(async { next_read() }).await, Ok(Consistency::Stale));
            assert_eq!(next_read(), Err(Unavailable::NoLeader));
        })
        .await;
    }

    #[test]
    fn each_read_of_a_program_asks_for_its_own_index() {
        note_read(&Ok(()));
        assert_eq!(next_read(), Ok(Consistency::Linearizable));
    }
}
