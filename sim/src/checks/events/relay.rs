//! Checks of a relay's conduct: what it asks of the broker and the ledger, and whether its status is true.
//!
//! They hold under all faults. The limits are those that the relay's settings promise.

use std::time::Duration;

use holdfast_relay::publisher::{Phase, Settings, Status};

/// Returns what an operator could not believe about a status, at any moment.
pub fn contradiction(status: &Status) -> Option<String> {
    let is_failing = matches!(status.phase, Phase::Retrying | Phase::Stopped);
    let is_true = status.trouble.is_some() == is_failing
        && (status.errors > 0 || !is_failing)
        && (status.stream.is_some() || status.phase != Phase::Relaying)
        && status.waiting <= status.emitted.saturating_sub(status.published);
    (!is_true).then(|| format!("has a status that contradicts itself: {status:?}"))
}

/// One relay's steps, and the promises that they have broken.
#[derive(Default)]
pub struct Conduct {
    pub settings: Settings,
    pub violations: Vec<String>,
    session: Session,
    /// When a session ended that had worked, unless the next attempt has begun.
    interrupted: Option<Duration>,
}

/// The steps on one connection to the broker.
#[derive(Default)]
struct Session {
    is_open: bool,
    sent: u64,
    in_flight: usize,
    /// Whether the broker has stored its first event.
    has_published: bool,
    idle_ticks: u32,
    is_deposed: bool,
    /// The ledger's count of losses, and the last event that it is known to have recorded as published.
    losses: u32,
    recorded: u64,
    /// When the last checkpoint began, or else the session.
    checkpoint_at: Duration,
    is_checkpointing: bool,
    checkpoint_failed: bool,
}

/// The outbox as the relay's node has applied it.
#[derive(Clone, Copy)]
pub struct Applied {
    pub last: u64,
    pub acked: u64,
}

impl Conduct {
    fn expect(&mut self, holds: bool, otherwise: impl FnOnce() -> String) {
        self.violations.extend((!holds).then(otherwise));
    }

    pub fn connects(&mut self, now: Duration, phase: Phase) {
        self.session = Session { is_open: true, checkpoint_at: now, ..Session::default() };
        let is_true = !matches!(phase, Phase::Following | Phase::Relaying);
        self.expect(is_true, || format!("connects, and its status is {phase:?}"));
    }

    pub fn disconnects(&mut self, now: Duration) {
        let Session { has_published, idle_ticks, .. } = std::mem::take(&mut self.session);
        self.interrupted = (has_published || idle_ticks > 1).then_some(now);
    }

    /// Records that its machine is halted, so that its next attempt may be late.
    pub fn halts(&mut self) {
        self.interrupted = None;
    }

    pub fn reads_progress(&mut self, acked: u64, losses: u32) {
        (self.session.recorded, self.session.losses) = (acked, losses);
    }

    /// Returns the number of earlier publishes on this connection.
    pub fn publishes(&mut self, phase: Phase) -> u64 {
        self.session.in_flight += 1;
        self.session.sent += 1;
        let is_within = self.session.in_flight <= self.settings.window_max;
        self.expect(is_within, || "has more publishes in flight than its window".into());
        let is_true = !matches!(phase, Phase::Following | Phase::Opening);
        self.expect(is_true, || format!("publishes, and its status is {phase:?}"));
        self.session.sent - 1
    }

    pub fn gets_response(&mut self, earlier: u64, is_stored: bool) {
        self.session.in_flight -= 1;
        self.session.has_published |= earlier == 0 && is_stored;
    }

    /// Checks that checkpoints do not flood the log. The report of a loss is none.
    pub fn reports(&mut self, now: Duration, upto: u64, losses: u32) {
        let Session { recorded, checkpoint_at, is_checkpointing, checkpoint_failed, .. } = self.session;
        if losses != self.session.losses {
            return;
        }
        let is_due = now >= checkpoint_at + self.settings.mirror_interval / 2
            || !checkpoint_failed && upto >= recorded + self.settings.mirror_events;
        self.expect(upto > recorded && is_due && !is_checkpointing, || "writes a checkpoint that is not due".into());
        (self.session.checkpoint_at, self.session.is_checkpointing) = (now, true);
    }

    pub fn has_reported(&mut self, upto: u64, is_recorded: bool) {
        let session = &mut self.session;
        (session.is_checkpointing, session.checkpoint_failed) = (false, !is_recorded);
        if is_recorded {
            session.recorded = upto;
        }
    }

    /// Checks that a session ends once its relay has learnt that another node leads.
    pub fn learns_role(&mut self, leads: bool) {
        self.expect(!self.session.is_deposed, || "goes on, and knows that it is deposed".into());
        self.session.is_deposed = self.session.is_open && !leads;
    }

    /// Checks a relay that looks at its timers, because nothing else has happened. A backoff from before its last
    /// success must not delay it, and it must have left no work.
    pub fn wakes(&mut self, now: Duration, published: u64, applied: Option<Applied>) {
        if let Some(interrupted) = self.interrupted.take() {
            let is_prompt = now <= interrupted + 3 * self.settings.backoff_min;
            self.expect(is_prompt, || "takes a long backoff after its first failure".into());
        }
        let Session { is_open: true, in_flight: 0, recorded, is_checkpointing, checkpoint_failed, .. } = self.session
        else {
            return;
        };
        self.session.idle_ticks += 1;
        let Some(Applied { last, acked }) = applied else { return };
        self.expect(published.max(acked) >= last, || "is idle while events wait".into());
        let is_overdue = published >= recorded.max(acked) + self.settings.mirror_events;
        self.expect(!is_overdue || is_checkpointing || checkpoint_failed, || "omits a checkpoint that is due".into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Returns the number of violations in a session that begins with 10 recorded events.
    fn violations(steps: impl FnOnce(&mut Conduct)) -> usize {
        let settings = Settings { window_max: 1, mirror_events: 5, mirror_interval: SECOND, ..Settings::default() };
        let mut conduct = Conduct { settings, ..Conduct::default() };
        conduct.connects(Duration::ZERO, Phase::Opening);
        conduct.reads_progress(10, 0);
        steps(&mut conduct);
        conduct.violations.len()
    }

    #[test]
    fn a_failure_without_a_reason_is_seen() {
        let mut status = Status::default();
        assert_eq!(contradiction(&status), None);
        (status.phase, status.errors) = (Phase::Retrying, 1);
        assert!(contradiction(&status).is_some());
    }

    #[test]
    fn a_publish_beyond_the_window_or_under_a_wrong_status_is_seen() {
        let publishes = |phases: &[Phase]| violations(|it| phases.iter().for_each(|phase| _ = it.publishes(*phase)));
        assert_eq!(publishes(&[Phase::Relaying]), 0);
        assert_eq!([publishes(&[Phase::Relaying; 2]), publishes(&[Phase::Opening])], [1, 1]);
    }

    #[test]
    fn a_checkpoint_that_is_not_due_is_seen() {
        let reports = [(SECOND, 11), (Duration::ZERO, 15), (Duration::ZERO, 14), (SECOND, 10)];
        assert_eq!(reports.map(|(now, upto)| violations(|it| it.reports(now, upto, 0))), [0, 0, 1, 1]);
    }

    #[test]
    fn work_that_an_idle_relay_has_left_is_seen() {
        let idle = |(published, last)| violations(|it| it.wakes(SECOND, published, Some(Applied { last, acked: 10 })));
        assert_eq!([(14, 14), (13, 14), (15, 15)].map(idle), [0, 1, 1]);
    }

    #[test]
    fn a_deposed_relay_that_goes_on_is_seen() {
        let asks_twice = |leads: bool| violations(|it| (0..2).for_each(|_| it.learns_role(leads)));
        assert_eq!([true, false].map(asks_twice), [0, 1]);
    }

    #[test]
    fn a_long_backoff_after_a_success_is_seen() {
        let retries_late = |is_stored| {
            violations(|it| {
                let earlier = it.publishes(Phase::Relaying);
                it.gets_response(earlier, is_stored);
                it.disconnects(SECOND);
                it.wakes(2 * SECOND, 0, None);
            })
        };
        assert_eq!([false, true].map(retries_late), [0, 1]);
    }
}
