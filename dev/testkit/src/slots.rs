//! Helpers for the tests of priorities.

use futures_util::FutureExt;
use holdfast_api::app::arrivals::Arrival;
use holdfast_api::app::priority::Priority;
use tokio::sync::SemaphorePermit;
use tokio::task::unconstrained;

pub fn all_slots(priority: &Priority, arrival: Arrival) -> Vec<SemaphorePermit<'_>> {
    std::iter::from_fn(|| unconstrained(priority.slot(arrival)).now_or_never()).collect()
}
