//! Winners, who arrive at a fixed rate and buy. They have a thread and connections of their own, so that they never
//! queue behind the crowd within the benchmark.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::runtime::{Builder, Runtime};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, sleep_until};

use super::counts::Outcomes;
use super::visitors::Visitors;
use crate::commands::bench::sale::browser::Streams;
use crate::commands::bench::sale::buyer::{Buyer, Exit, HOLDER_TIMEOUT};
use crate::commands::bench::sale::site::Site;
use crate::failure::Failure;
use crate::testbed::shows::sold;

/// The time from a winner's arrival to their lock. If the lock followed the page at once, a stall would delay the page
/// instead, and the locks would miss it.
const THINK_TIME: Duration = Duration::from_secs(1);

/// A winner's request for a guest and a lock, with its retries.
#[derive(Debug, Clone, Copy)]
pub struct Lock {
    pub began: Instant,
    pub latency: Duration,
}

/// What all winners have done.
#[derive(Default)]
pub struct Sales {
    pub locks: Vec<Lock>,
    pub purchases: Outcomes,
    /// The streams of their checkouts.
    pub streams: Arc<Streams>,
    /// According to the ledger.
    pub tickets_sold: u64,
}

pub struct Winners {
    /// `None` only while it is dropped.
    runtime: Option<Runtime>,
    show: String,
    is_over: Arc<AtomicBool>,
    sales: JoinHandle<Sales>,
}

impl Winners {
    pub fn start(site: &Site, show: &str, per_s: f64) -> Result<Winners, Failure> {
        let runtime = Builder::new_multi_thread().worker_threads(1).thread_name("winners").enable_all().build();
        let runtime = runtime.map_err(|error| Failure::cannot_start(format!("threads: {error}")))?;
        let is_over = Arc::new(AtomicBool::new(false));
        let sales = runtime.spawn(arrive(Visitors::of(site), show.to_string(), per_s, is_over.clone()));
        Ok(Winners { runtime: Some(runtime), show: show.to_string(), is_over, sales })
    }

    /// Ends the arrivals, and waits for the last purchase.
    pub async fn finish(mut self, site: &Site) -> Result<Sales, Failure> {
        self.is_over.store(true, Ordering::Relaxed);
        let sales = (&mut self.sales).await.map_err(|error| Failure::failed(format!("the winners' task: {error}")))?;
        Ok(Sales { tickets_sold: sold(&site.client, &self.show).await?, ..sales })
    }
}

impl Drop for Winners {
    /// A runtime cannot wait for its thread within another runtime.
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

async fn arrive(visitors: Visitors, show: String, per_s: f64, is_over: Arc<AtomicBool>) -> Sales {
    let start = Instant::now();
    let mut sales = Sales::default();
    let mut visits = JoinSet::new();
    for number in 0..u32::MAX {
        if is_over.load(Ordering::Relaxed) {
            break;
        }
        let due = start + Duration::from_secs_f64(f64::from(number) / per_s);
        sleep_until(due).await;
        let streams = sales.streams.clone();
        let buyer = Buyer::new(visitors.browser(number), &show, number as usize, due + HOLDER_TIMEOUT, streams);
        visits.spawn(async move {
            let mut lock = None;
            let result = buy(buyer, due + THINK_TIME, &mut lock).await;
            (lock, result)
        });
    }
    for (lock, result) in visits.join_all().await {
        sales.locks.extend(lock);
        sales.purchases.add(result);
    }
    sales
}

async fn buy(mut buyer: Buyer, lock_due: Instant, lock: &mut Option<Lock>) -> Result<(), Exit> {
    buyer.open_show().await?;
    // A page that comes too late counts against the lock. The timer's own delay does not.
    let mut began = lock_due;
    if Instant::now() < lock_due {
        sleep_until(lock_due).await;
        began = Instant::now();
    }
    let locked = buyer.lock().await;
    *lock = Some(Lock { began, latency: began.elapsed() });
    locked?;
    buyer.open_checkout().await?;
    buyer.pay().await?;
    buyer.open_tickets().await
}
