//! The proposals that share the next entry.
//!
//! A batch takes those that have arrived while earlier batches were in flight, and waits for no others. When the CPUs
//! are busy, entries take longer, so batches grow by themselves.

use super::Proposal;
use super::queue::Receiver;
use crate::settings::Settings;

/// Proposals that share one entry, in the queue's order.
pub struct Batch {
    pub proposals: Vec<Proposal>,
    /// The first proposal that did not fit. It begins the next batch.
    pub left_over: Option<Proposal>,
}

impl Batch {
    /// Begins a batch with `first` and takes the waiting proposals that fit.
    pub fn new(first: Proposal, queue: &mut Receiver, settings: &Settings) -> Batch {
        let (mut commands, mut bytes) = (first.group.commands(), first.group.bytes());
        let mut proposals = vec![first];
        while let Ok(next) = queue.try_recv() {
            commands += next.group.commands();
            bytes += next.group.bytes();
            if commands > settings.entry_commands_max || bytes > settings.entry_bytes_max {
                return Batch { proposals, left_over: Some(next) };
            }
            proposals.push(next);
        }
        Batch { proposals, left_over: None }
    }
}
