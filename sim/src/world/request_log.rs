//! The requests of the payments service to the provider and to the ledger, by instance.

use std::collections::BTreeMap;
use std::time::Duration;

use madsim::task::NodeId;
use parking_lot::Mutex;

use super::clocks::elapsed;

/// What an instance has done, and the subject that the log has for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Act {
    /// A request that changes a charge: its idempotency key.
    Step,
    /// A request for a payout: its idempotency key.
    Transfer,
    /// A read of a charge: its id.
    Read,
    /// A call of the ledger: its method and path.
    Call,
    /// The ledger has learnt nothing from a report about a charge that it had not changed meanwhile: the report.
    IdleReport,
    /// It has got a webhook about the status of a charge: its id.
    Webhook,
    /// It has divided the rate limit: the divisor.
    Share,
    /// It was told to stop. This ends when it has stopped.
    Stop,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Logged {
    /// Each start of an instance has its own number.
    pub instance: usize,
    pub act: Act,
    pub subject: String,
    pub began: Duration,
    /// Only steps and stops have an end, unless their instance has died first.
    pub ended: Option<Duration>,
}

#[derive(Default)]
pub struct RequestLog(Mutex<Entries>);

#[derive(Default)]
struct Entries {
    starts: usize,
    instances: BTreeMap<NodeId, usize>,
    logged: Vec<Logged>,
}

impl RequestLog {
    /// Records that an instance starts on the caller's machine.
    pub fn start_instance(&self) {
        let entries = &mut *self.0.lock();
        entries.instances.insert(madsim::plugin::node(), entries.starts);
        entries.starts += 1;
    }

    /// Logs an act and returns its position, if the caller is an instance.
    pub fn begin(&self, act: Act, subject: impl ToString) -> Option<usize> {
        let entries = &mut *self.0.lock();
        let instance = *entries.instances.get(&madsim::plugin::node())?;
        entries.logged.push(Logged { instance, act, subject: subject.to_string(), began: elapsed(), ended: None });
        Some(entries.logged.len() - 1)
    }

    pub fn end(&self, position: Option<usize>) {
        if let Some(position) = position {
            self.0.lock().logged[position].ended = Some(elapsed());
        }
    }

    /// Returns all acts, the oldest first.
    pub fn all(&self) -> Vec<Logged> {
        self.0.lock().logged.clone()
    }
}
