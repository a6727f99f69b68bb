//! The proposal queue, which has two priorities.
//!
//! Payments, releases and the relay's progress come before commands that [begin](super::batch::Group::begins) something
//! new. Within a priority, the order is that of arrival. Waiting proposals are concurrent, so every order of them is
//! linearizable.

use tokio::sync::mpsc::{self, error::TryRecvError, error::TrySendError};

use super::Proposal;

#[derive(Clone)]
pub struct Sender {
    high: mpsc::Sender<Proposal>,
    low: mpsc::Sender<Proposal>,
}

pub struct Receiver {
    high: mpsc::Receiver<Proposal>,
    low: mpsc::Receiver<Proposal>,
}

/// Returns a queue whose priorities share `capacity`.
pub fn channel(capacity: usize) -> (Sender, Receiver) {
    let ((high, high_receiver), (low, low_receiver)) = (mpsc::channel(capacity), mpsc::channel(capacity));
    (Sender { high, low }, Receiver { high: high_receiver, low: low_receiver })
}

impl Sender {
    pub fn max_capacity(&self) -> usize {
        self.high.max_capacity()
    }

    /// Returns the number of proposals that still fit.
    pub fn capacity(&self) -> usize {
        (self.high.capacity() + self.low.capacity()).saturating_sub(self.max_capacity())
    }

    pub fn is_closed(&self) -> bool {
        self.high.is_closed()
    }

    pub fn try_send(&self, proposal: Proposal) -> Result<(), TrySendError<()>> {
        if self.capacity() == 0 && !self.is_closed() {
            return Err(TrySendError::Full(()));
        }
        let lane = if proposal.group.begins() { &self.low } else { &self.high };
        lane.try_reserve().map(|permit| permit.send(proposal))
    }
}

impl Receiver {
    /// Waits for the next proposal. It is cancel safe.
    pub async fn recv(&mut self) -> Option<Proposal> {
        tokio::select! {
            biased;
            Some(proposal) = self.high.recv() => Some(proposal),
            Some(proposal) = self.low.recv() => Some(proposal),
            else => None,
        }
    }

    pub fn try_recv(&mut self) -> Result<Proposal, TryRecvError> {
        self.high.try_recv().or_else(|_| self.low.try_recv())
    }

    pub fn close(&mut self) {
        self.high.close();
        self.low.close();
    }
}
