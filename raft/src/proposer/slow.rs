//! The log of slow operations: one line for an entry that took too long, with the time that it spent in each stage.
//!
//! When everything is slow, a line for each entry would make it slower. So the number of lines in a minute is limited,
//! and the next line after that reports how many were left out. The metrics count all slow entries.

use std::sync::Mutex;
use std::time::Duration;

use openraft::type_config::TypeConfigExt;
use openraft::type_config::alias::InstantOf;

use crate::entry_timing::StageTimes;
use crate::types::TypeConfig;

/// Maximum number of lines in a minute.
const LINES_MAX: u32 = 30;
const MINUTE: Duration = Duration::from_secs(60);

/// The limit for slow entries, and the number of recent reports.
pub struct SlowLog {
    slow: Duration,
    recent: Mutex<RecentLines>,
}

struct RecentLines {
    since: InstantOf<TypeConfig>,
    lines: u32,
    left_out: u64,
}

impl SlowLog {
    pub fn new(slow_ms: u64) -> SlowLog {
        let recent = RecentLines { since: TypeConfig::now(), lines: 0, left_out: 0 };
        SlowLog { slow: Duration::from_millis(slow_ms), recent: Mutex::new(recent) }
    }

    /// Records an entry that completed after `total`, and logs it if it was slow.
    pub fn completed(&self, index: u64, commands: usize, total: Duration, spent: &StageTimes) {
        metrics::histogram!("holdfast_proposal_seconds").record(total.as_secs_f64());
        for (stage, duration) in spent.named() {
            metrics::histogram!("holdfast_proposal_stage_seconds", "stage" => stage).record(duration.as_secs_f64());
        }
        let us = |duration: Duration| duration.as_micros() as u64;
        tracing::trace!(
            target: "holdfast::spans",
            span = "entry",
            index,
            commands = commands as u64,
            total_us = us(total),
            queue_us = us(spent.queue),
            append_us = us(spent.append),
            sync_us = us(spent.sync),
            commit_us = us(spent.commit),
            apply_us = us(spent.apply)
        );
        if total < self.slow {
            return;
        }
        metrics::counter!("holdfast_slow_operations_total").increment(1);
        if let Some(left_out) = self.may_log() {
            let ms = |duration: Duration| duration.as_millis() as u64;
            tracing::warn!(
                index,
                commands,
                total_ms = ms(total),
                queue_ms = ms(spent.queue),
                append_ms = ms(spent.append),
                sync_ms = ms(spent.sync),
                commit_ms = ms(spent.commit),
                apply_ms = ms(spent.apply),
                left_out,
                "a slow operation"
            );
        }
    }

    /// Returns how many lines were left out before this one; `None` if this one is left out too.
    fn may_log(&self) -> Option<u64> {
        let mut recent = self.recent.lock().expect("nothing panics while it holds this");
        let now = TypeConfig::now();
        if now - recent.since >= MINUTE {
            recent.since = now;
            recent.lines = 0;
        }
        if recent.lines == LINES_MAX {
            recent.left_out += 1;
            return None;
        }
        recent.lines += 1;
        Some(std::mem::take(&mut recent.left_out))
    }
}

#[cfg(all(test, not(madsim)))]
mod tests {
    use super::*;

    #[test]
    fn lines_are_limited_and_omitted_ones_are_counted() {
        let log = SlowLog::new(0);
        assert_eq!((0..LINES_MAX).filter_map(|_| log.may_log()).count(), LINES_MAX as usize);
        assert_eq!((log.may_log(), log.may_log()), (None, None));
        let long_ago = log.recent.lock().unwrap().since - MINUTE;
        log.recent.lock().unwrap().since = long_ago;
        assert_eq!(log.may_log(), Some(2));
    }
}
