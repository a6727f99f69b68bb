//! The time that a simulated node takes to apply an entry. By default, its own work takes none.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use madsim::task::NodeId;

thread_local! {
    static TIMES: RefCell<BTreeMap<NodeId, Duration>> = const { RefCell::new(BTreeMap::new()) };
}

/// Lets each later entry take this long on a machine of this thread's simulation.
pub fn set(machine: NodeId, time: Duration) {
    TIMES.with_borrow_mut(|times| times.insert(machine, time));
}

/// Waits as long as an entry takes on the caller's machine.
pub(crate) async fn spend() {
    let time = TIMES.with_borrow(|times| times.get(&madsim::plugin::node()).copied());
    if let Some(time) = time.filter(|time| !time.is_zero()) {
        tokio::time::sleep(time).await;
    }
}
