//! The batch that is being filled.
//!
//! An entry costs each node the same few syncs and wake-ups, however many commands it carries. The commands of an entry
//! complete together, and under load their callers soon send the next ones. So the next batch waits for as many
//! commands, for a short time. Without this wait it would begin with the first of them.
//!
//! The wait pays off only while the CPUs are busy. Latency is then above its minimum of the last seconds.
//! So a batch never waits longer than this difference, and on an idle machine it does not wait at all.

use std::future::Future;
use std::time::Duration;

use openraft::type_config::TypeConfigExt;

use super::Proposal;
use super::pace::InFlight;
use super::queue::Receiver;
use crate::settings::Settings;
use crate::stop::Stop;
use crate::types::TypeConfig;

/// How long a batch waits for each command that it expects.
const WAIT_FOR_EACH: Duration = Duration::from_micros(125);
const WAIT_MAX: Duration = Duration::from_millis(2);
/// The number of last batches of which the fullest shows how many commands to expect.
const BATCHES_RECALLED: usize = 4;

/// The number of commands in each of the last batches.
#[derive(Default)]
pub struct LastBatches {
    commands: [usize; BATCHES_RECALLED],
    next: usize,
}

impl LastBatches {
    pub fn add(&mut self, commands: usize) {
        self.commands[self.next] = commands;
        self.next = (self.next + 1) % BATCHES_RECALLED;
    }

    /// Returns the number of commands to expect in the next batch.
    fn expected(&self) -> usize {
        self.commands.into_iter().max().unwrap_or_default()
    }
}

/// Proposals that share one entry, in the queue's order.
pub struct Batch {
    pub proposals: Vec<Proposal>,
    commands: usize,
    bytes: usize,
    /// The first proposal that did not fit. It begins the next batch.
    pub left_over: Option<Proposal>,
}

impl Batch {
    /// Begins a batch with `first` and takes the waiting proposals that fit.
    pub fn new(first: Proposal, queue: &mut Receiver, settings: &Settings) -> Batch {
        let (commands, bytes) = (first.group.commands(), first.group.bytes());
        let mut batch = Batch { proposals: vec![first], commands, bytes, left_over: None };
        while batch.left_over.is_none()
            && let Ok(next) = queue.try_recv()
        {
            batch.add(next, settings);
        }
        batch
    }

    pub fn commands(&self) -> usize {
        self.commands
    }

    /// Adds a proposal, or leaves it over if it does not fit.
    pub fn add(&mut self, next: Proposal, settings: &Settings) {
        let (commands, bytes) = (self.commands + next.group.commands(), self.bytes + next.group.bytes());
        if commands > settings.entry_commands_max || bytes > settings.entry_bytes_max {
            self.left_over = Some(next);
            return;
        }
        (self.commands, self.bytes) = (commands, bytes);
        self.proposals.push(next);
    }

    /// Waits until the batch has as many commands as the fullest of the last ones, but only for a short time. Returns
    /// `false` if the node stops.
    pub async fn fill<F: Future<Output = Duration>>(
        &mut self,
        last: &LastBatches,
        queue: &mut Receiver,
        in_flight: &mut InFlight<F>,
        settings: &Settings,
        stop: &Stop,
    ) -> bool {
        let expected = last.expected();
        let wait = longest_wait(expected).min(in_flight.slowdown());
        if !self.waits(expected) || wait.is_zero() {
            return true;
        }
        let mut wait_ends = std::pin::pin!(TypeConfig::sleep(wait));
        while self.waits(expected) {
            tokio::select! {
                biased;
                _ = stop.wait() => return false,
                () = in_flight.completed(), if !in_flight.is_empty() => {}
                Some(proposal) = queue.recv() => self.add(proposal, settings),
                _ = &mut wait_ends => break,
            }
        }
        true
    }

    /// Returns whether the batch waits for more proposals, if it expects so many commands.
    fn waits(&self, expected: usize) -> bool {
        self.commands < expected && self.left_over.is_none()
    }
}

/// Returns the longest wait of a batch that expects so many commands.
fn longest_wait(expected: usize) -> Duration {
    u32::try_from(expected).map_or(WAIT_MAX, |commands| WAIT_FOR_EACH.saturating_mul(commands).min(WAIT_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_expects_as_many_commands_as_the_fullest_of_the_last_ones() {
        let mut last = LastBatches::default();
        assert_eq!(last.expected(), 0);
        for (commands, expected) in [(2, 2), (7, 7), (3, 7), (1, 7), (1, 7), (1, 3)] {
            last.add(commands);
            assert_eq!(last.expected(), expected);
        }
    }

    #[test]
    fn a_batch_waits_until_it_has_the_expected_commands() {
        let waits =
            |commands, expected| Batch { proposals: Vec::new(), commands, bytes: 0, left_over: None }.waits(expected);
        assert!(!waits(1, 0) && !waits(1, 1), "a lone caller is never delayed");
        assert!(waits(1, 2) && waits(7, 8) && !waits(8, 8));
    }

    #[test]
    fn few_commands_are_waited_for_less_long() {
        assert_eq!(longest_wait(4), Duration::from_micros(500));
        assert_eq!((longest_wait(100), longest_wait(usize::MAX)), (WAIT_MAX, WAIT_MAX));
    }
}
