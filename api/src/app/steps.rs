//! Long reads, such as the searches and exports of staff, in steps that each hold the state's lock briefly.
//!
//! Apply waits for one step at most. The steps may read the disk, so they run on a thread that has handed its other
//! tasks on. After as many as one page passes over, a request yields to others, and its time is charged.

use holdfast_ledger::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX, STEP_SCAN_MAX};
use holdfast_ledger::query::{Cursor, Page};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::{Consistency, Unavailable};
use holdfast_raft::runtime::in_place;

use super::{App, Ledger, Reading};
use crate::wire::error::ApiError;

const STEPS_PER_PAGE: usize = PAGE_SCAN_MAX / STEP_SCAN_MAX;

/// The part of a list that one response may have.
pub struct Reach<'a> {
    pub after: Option<&'a Cursor>,
    pub rows_max: usize,
    /// It passes over at most this many times [`PAGE_SCAN_MAX`] index rows.
    pub pages_max: usize,
}

/// Reads one step, and returns whether it was the last.
type Step<'a> = dyn FnMut(&Ledger) -> Result<bool, StoreError> + Send + 'a;

impl App {
    /// Joins the steps of a list to one page. The result has the index and the time from before the first step.
    pub async fn search<T: Send>(
        &self,
        consistency: Consistency,
        Reach { after, rows_max, pages_max }: Reach<'_>,
        find: impl Fn(&Ledger, Option<&Cursor>, usize) -> Result<Page<T>, StoreError> + Send + Sync,
    ) -> Result<Reading<Page<T>>, ApiError> {
        let Reading { index, now_ms, time, extensions_max, version, .. } = self.read(consistency, |_| Ok(())).await?;
        let mut page = Page { rows: Vec::new(), next: after.cloned() };
        let mut step = |state: &Ledger| -> Result<bool, StoreError> {
            let more = find(state, page.next.as_ref(), (rows_max - page.rows.len()).min(PAGE_ROWS_MAX))?;
            page.rows.extend(more.rows);
            page.next = more.next;
            Ok(page.next.is_none() || page.rows.len() >= rows_max)
        };
        self.read_in_steps(pages_max, &mut step).await?;
        Ok(Reading { value: page, index, now_ms, time, extensions_max, version })
    }

    /// Repeats `step` on this node's state until it is done, or has run as often as `pages_max` pages allow.
    pub async fn read_in_steps(&self, pages_max: usize, step: &mut Step<'_>) -> Result<(), ApiError> {
        for _ in 0..pages_max {
            let thread = self.stepping.acquire().await.expect("the semaphore is never closed");
            if in_place(|| self.steps_of_page(step))? {
                break;
            }
            drop(thread);
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    fn steps_of_page(&self, step: &mut Step<'_>) -> Result<bool, Unavailable> {
        for _ in 0..STEPS_PER_PAGE {
            if self.node.read_now(&mut *step)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
