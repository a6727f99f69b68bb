//! Each address's share of a node during a rush.
//!
//! The `processing` budget is generous, because an idle node has time to spare. During an on-sale it has none, and one
//! address that spends its budget would take a fifth of a small node. So while a crowd uses the node, an address gets
//! only a small share of it. Its further requests wait, in the order of their arrival.
//!
//! An address has a debt: the time that it has used, less its share since then. A request begins only while the debt is
//! small, and requests in flight count with a deposit, so that concurrent ones cannot overdraw it. A crowd consists of
//! addresses with next to no debt, so one heavy client never makes a rush by itself.
//!
//! The server of an approved organiser sells to that crowd, so only its bulk work has a share.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use super::limits::{Client, Quota};

/// During a rush, an address has this fraction of its `processing` budget for each core. With the default budget, that
/// is one second a minute.
const BUDGET_DIVISOR: f64 = 24.0;
/// Bulk work counts this many times against a share of the same size, because no buyer waits for it.
const BULK_WEIGHT: u32 = 2;
/// The debt up to which work begins.
const BURST: Duration = Duration::from_secs(1);
/// A request in flight counts as this much debt.
const DEPOSIT: Duration = Duration::from_millis(25);
/// The debt beyond [`BURST`] is at most what the share repays in this time.
const REPAYMENT_MAX: Duration = Duration::from_secs(120);
/// An address with at most this debt belongs to the crowd.
const CROWD_DEBT_MAX: Duration = Duration::from_millis(20);
/// One charge counts as at most this much of the crowd's time, so that a few slow requests make no rush.
const CROWD_CHARGE_MAX: Duration = Duration::from_millis(5);
/// A rush begins when the crowd uses this time for each core within [`WINDOW`], and lasts for [`RUSH`].
const CROWD_TIME_PER_CORE: Duration = Duration::from_millis(50);
const WINDOW: Duration = Duration::from_secs(1);
const RUSH: Duration = Duration::from_secs(3);
/// The timeout of work that waits for its address's share, and the interval at which the first in the queue checks.
pub const WAIT_MAX: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The minimum number of addresses at which those without a debt are evicted.
const SWEEP_MIN: usize = 1_024;

/// The kinds of work with separate shares, so that one person's upload does not stop their neighbours' orders.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Work {
    /// Requests, with their password hashes and small PDFs.
    Requests,
    /// Files, pictures, large PDFs, and rows that are sent in bulk.
    Bulk,
}

type DebtKey = (Client, Work);

/// The debts of all addresses on one node.
pub struct FairShares {
    /// The seconds of work that an address may cause in a second.
    share: f64,
    crowd_time_min: Duration,
    usage: Mutex<Usage>,
}

struct Usage {
    debts: BTreeMap<DebtKey, Debt>,
    /// The number of debts that the last sweep kept.
    kept: usize,
    /// The time that the crowd has used since `window_began`.
    crowd_time: Duration,
    window_began: Instant,
    rush_ends: Instant,
}

struct Debt {
    owed: Duration,
    updated: Instant,
    in_flight: u32,
    /// Held by the first of the address's waiting requests.
    queue: Arc<tokio::sync::Mutex<()>>,
}

/// Work that has begun during a rush. Its deposit ends when this is dropped.
pub struct Turn<'a> {
    shares: &'a FairShares,
    key: DebtKey,
}

impl FairShares {
    /// Derives the share from the `processing` budget, so that it grows with the operator's setting.
    pub fn new(processing: Quota, cores: u32) -> FairShares {
        let budget = f64::from(processing.requests) / 1_000.0 / f64::from(processing.window_s.max(1));
        let now = Instant::now();
        let usage =
            Usage { debts: BTreeMap::new(), kept: 0, crowd_time: Duration::ZERO, window_began: now, rush_ends: now };
        FairShares {
            share: budget * f64::from(cores) / BUDGET_DIVISOR,
            crowd_time_min: CROWD_TIME_PER_CORE * cores,
            usage: Mutex::new(usage),
        }
    }

    /// Returns whether a crowd uses the node.
    pub fn is_rush(&self) -> bool {
        Instant::now() < self.usage().rush_ends
    }

    /// Adds time that an address has used to its debt.
    pub fn charge(&self, client: impl Into<Client>, work: Work, cost: Duration) {
        self.charge_at((client.into(), work), cost, Instant::now());
    }

    /// Waits until an address may begin more work. Returns `None` after [`WAIT_MAX`].
    pub async fn turn(&self, client: impl Into<Client>, work: Work) -> Option<Turn<'_>> {
        let key = (client.into(), work);
        let queue = self.usage().debt(key, self.share, Instant::now()).queue.clone();
        let wait = async {
            let _first = queue.lock().await;
            loop {
                if let Some(turn) = self.try_turn(key, Instant::now()) {
                    return turn;
                }
                sleep(POLL_INTERVAL).await;
            }
        };
        timeout(WAIT_MAX, wait).await.ok()
    }

    fn charge_at(&self, key: DebtKey, cost: Duration, now: Instant) {
        let mut usage = self.usage();
        // Work on a quiet node takes nothing from anybody, so it leaves no debt to wait for.
        let owed_max = if now < usage.rush_ends { BURST + REPAYMENT_MAX.mul_f64(self.share) } else { BURST };
        let debt = usage.debt(key, self.share, now);
        let is_of_crowd = key.1 == Work::Requests && debt.owed <= CROWD_DEBT_MAX;
        let weight = if key.1 == Work::Bulk { BULK_WEIGHT } else { 1 };
        debt.owed = (debt.owed + cost * weight).min(owed_max.max(debt.owed));
        if !is_of_crowd {
            return;
        }
        if now.saturating_duration_since(usage.window_began) >= WINDOW {
            (usage.window_began, usage.crowd_time) = (now, Duration::ZERO);
        }
        usage.crowd_time += cost.min(CROWD_CHARGE_MAX);
        if usage.crowd_time >= self.crowd_time_min {
            usage.rush_ends = now + RUSH;
        }
    }

    fn try_turn(&self, key: DebtKey, now: Instant) -> Option<Turn<'_>> {
        let mut usage = self.usage();
        let is_rush = now < usage.rush_ends;
        let debt = usage.debt(key, self.share, now);
        let is_exempt = key.0.is_approved && key.1 == Work::Requests;
        if is_rush && !is_exempt && debt.owed + DEPOSIT * debt.in_flight > BURST {
            return None;
        }
        debt.in_flight += 1;
        Some(Turn { shares: self, key })
    }

    fn usage(&self) -> MutexGuard<'_, Usage> {
        self.usage.lock().expect("nothing panics while it holds the debts")
    }
}

impl Usage {
    /// Returns the debt of an address at `now`.
    fn debt(&mut self, key: DebtKey, share: f64, now: Instant) -> &mut Debt {
        if self.debts.len() >= SWEEP_MIN.max(2 * self.kept) {
            self.debts.retain(|_, debt| {
                debt.repay(share, now);
                !debt.owed.is_zero() || debt.in_flight > 0 || Arc::strong_count(&debt.queue) > 1
            });
            self.kept = self.debts.len();
        }
        let new = || Debt { owed: Duration::ZERO, updated: now, in_flight: 0, queue: Arc::default() };
        let debt = self.debts.entry(key).or_insert_with(new);
        debt.repay(share, now);
        debt
    }
}

impl Debt {
    fn repay(&mut self, share: f64, now: Instant) {
        self.owed = self.owed.saturating_sub(now.saturating_duration_since(self.updated).mul_f64(share));
        self.updated = self.updated.max(now);
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        if let Some(debt) = self.shares.usage().debts.get_mut(&self.key) {
            debt.in_flight -= 1;
        }
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;
    use crate::app::limits::ClientKind;

    const HEAVY: DebtKey =
        (Client { network: [0xff; 8], kind: ClientKind::Visitor, is_approved: false }, Work::Requests);
    const MS: Duration = Duration::from_millis(1);

    /// Returns the shares of a node with two cores and the default budget.
    fn shares() -> FairShares {
        FairShares::new(Quota { requests: 24_000, window_s: 60 }, 2)
    }

    /// Lets a new address use a millisecond.
    fn visit(shares: &FairShares, visitor: u32, now: Instant) {
        shares.charge_at((Client { network: u64::from(visitor).to_be_bytes(), ..HEAVY.0 }, Work::Requests), MS, now);
    }

    /// Returns the time that an address gets in a minute if it asks for 10 ms every 10 ms, after a minute of the same.
    fn heavy_time(has_crowd: bool) -> Duration {
        let (shares, began, mut used) = (shares(), Instant::now(), Duration::ZERO);
        for step in 0..12_000 {
            let now = began + 10 * MS * step;
            (0..3).filter(|_| has_crowd).for_each(|visitor| visit(&shares, 3 * step + visitor, now));
            if shares.try_turn(HEAVY, now).is_some() {
                shares.charge_at(HEAVY, 10 * MS, now);
                used += 10 * MS * u32::from(step >= 6_000);
            }
        }
        assert!(shares.usage().debts.len() <= SWEEP_MIN, "addresses without a debt are forgotten");
        used
    }

    #[test]
    fn an_address_is_held_to_its_share_only_beside_a_crowd() {
        assert_eq!(heavy_time(false), Duration::from_secs(60));
        let beside_crowd = heavy_time(true);
        assert!((1_950..=2_050).contains(&beside_crowd.as_millis()), "{beside_crowd:?}");
    }

    #[test]
    fn only_the_bulk_work_of_an_approved_organiser_waits_in_a_rush() {
        let (shares, now) = (shares(), Instant::now());
        (0..100).for_each(|visitor| visit(&shares, visitor, now));
        for (work, begins) in [(Work::Requests, true), (Work::Bulk, false)] {
            let key = (Client { is_approved: true, ..HEAVY.0 }, work);
            shares.charge_at(key, 5 * BURST, now);
            assert_eq!(shares.try_turn(key, now).is_some(), begins);
        }
    }

    #[test]
    fn concurrent_requests_pay_a_deposit_and_uploads_have_their_own_share() {
        let (shares, now) = (shares(), Instant::now());
        (0..100).for_each(|visitor| visit(&shares, visitor, now));
        let turns: Vec<Turn> = (0..1_000).filter_map(|_| shares.try_turn(HEAVY, now)).collect();
        assert_eq!(turns.len(), 41);
        drop(turns);
        let bulk = (HEAVY.0, Work::Bulk);
        shares.charge_at(bulk, 5 * BURST, now);
        assert!(shares.try_turn(bulk, now).is_none() && shares.try_turn(HEAVY, now).is_some());
        assert!(shares.try_turn(bulk, now + RUSH).is_some(), "the rush is over");
    }
}
