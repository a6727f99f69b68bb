//! Helpers for the tests of priorities.

use std::time::Duration;

use futures_util::FutureExt;
use holdfast_api::app::arrivals::Arrival;
use holdfast_api::app::priority::Priority;
use tokio::sync::SemaphorePermit;
use tokio::task::unconstrained;

pub async fn until(condition: impl Fn() -> bool) {
    let polling = async {
        while !condition() {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(60), polling).await.expect("the condition holds in the end");
}

pub fn all_slots(priority: &Priority, arrival: Arrival) -> Vec<SemaphorePermit<'_>> {
    std::iter::from_fn(|| unconstrained(priority.slot(arrival)).now_or_never()).collect()
}
