//! The payments that one instance processes at the same time, and which payment gets the next free slot.
//!
//! While slots are free, an event starts its payment at once. Once a payment has found none, there is a backlog. Events
//! then start nothing, and the sweeper fills the slots from the ledger's list, the oldest payment first. So a buyer who
//! has waited is never overtaken by a stream of newer ones.
//!
//! Each step of a payment causes another event. The revision at which a payment was finished is remembered for a while,
//! so these events cost no request.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use holdfast_ledger::id::PaymentId;
use tokio::sync::Notify;

use super::row::Revision;

/// Finished payments that are remembered. An event of a forgotten one costs one read.
const FINISHED_MAX: usize = 16_384;

pub struct Slots {
    max: usize,
    state: Mutex<State>,
    /// Notified when the sweeper should read the open payments.
    pub sweep_wanted: Notify,
}

#[derive(Default)]
struct State {
    /// The payments in flight, and whether each has to be read once more.
    in_flight: BTreeMap<PaymentId, bool>,
    has_backlog: bool,
    is_closed: bool,
    finished: BTreeMap<PaymentId, Revision>,
    /// The keys of `finished`, in the order of their insertion.
    finished_order: VecDeque<PaymentId>,
}

/// Marks a payment as in flight until it is dropped.
pub struct Slot {
    pub payment: PaymentId,
    slots: Arc<Slots>,
}

impl Slots {
    pub fn new(max: usize) -> Slots {
        Slots { max, state: Mutex::default(), sweep_wanted: Notify::new() }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic while the slots are locked")
    }

    /// Returns a slot, unless the payment is in flight, none is free, or the service stops.
    pub fn take(self: &Arc<Slots>, payment: PaymentId) -> Option<Slot> {
        let mut state = self.state();
        if state.is_closed || state.in_flight.contains_key(&payment) {
            return None;
        }
        if state.in_flight.len() >= self.max {
            state.has_backlog = true;
            return None;
        }
        state.in_flight.insert(payment, false);
        Some(Slot { payment, slots: self.clone() })
    }

    /// Returns a slot for the payment of an event, unless the event is outdated or older payments wait.
    pub fn take_for_event(self: &Arc<Slots>, payment: PaymentId, event: Revision) -> Option<Slot> {
        let is_outdated = self.finished_version(payment, event.lineage).is_some_and(|version| event.version <= version);
        if is_outdated || self.has_backlog() { None } else { self.take(payment) }
    }

    /// Returns a slot for a payment of the ledger's list, unless it was finished after the list was read.
    pub fn take_for_listed(self: &Arc<Slots>, payment: PaymentId, listed: Revision) -> Option<Slot> {
        // An equal version is taken: the list decides what is open.
        let is_outdated =
            self.finished_version(payment, listed.lineage).is_some_and(|version| listed.version < version);
        if is_outdated { None } else { self.take(payment) }
    }

    fn finished_version(&self, payment: PaymentId, lineage: u16) -> Option<u64> {
        self.state().finished.get(&payment).filter(|it| it.lineage == lineage).map(|it| it.version)
    }

    /// Records that a payment has no next step at this revision.
    pub fn record_finished(&self, payment: PaymentId, revision: Revision) {
        let mut state = self.state();
        if state.finished.insert(payment, revision).is_none() {
            state.finished_order.push_back(payment);
        }
        if state.finished_order.len() > FINISHED_MAX
            && let Some(oldest) = state.finished_order.pop_front()
        {
            state.finished.remove(&oldest);
        }
    }

    /// Has a payment in flight read once more. Returns `false` if it is not in flight.
    pub fn request_rerun(&self, payment: PaymentId) -> bool {
        self.state().in_flight.get_mut(&payment).map(|rerun| *rerun = true).is_some()
    }

    pub fn has_backlog(&self) -> bool {
        self.state().has_backlog
    }

    /// Records that a sweep has reached the end of the list. If there was a backlog, another sweep follows, for the
    /// events that were ignored after the list was read.
    pub fn end_backlog(&self) {
        if std::mem::take(&mut self.state().has_backlog) {
            self.sweep_wanted.notify_one();
        }
    }

    pub fn in_flight(&self) -> usize {
        self.state().in_flight.len()
    }

    pub fn is_full(&self) -> bool {
        self.in_flight() >= self.max
    }

    /// Returns whether at most an eighth of the slots is taken.
    pub fn is_nearly_idle(&self) -> bool {
        self.in_flight() <= self.max.div_ceil(8)
    }

    /// Gives out no more slots.
    pub fn close(&self) {
        self.state().is_closed = true;
    }

    pub fn is_closed(&self) -> bool {
        self.state().is_closed
    }
}

impl Slot {
    /// Returns whether the payment's charge has changed since the last call.
    pub fn take_rerun(&self) -> bool {
        self.slots.state().in_flight.insert(self.payment, false) == Some(true)
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut state = self.slots.state();
        state.in_flight.remove(&self.payment);
        // One read of the list then fills half of the slots.
        if state.has_backlog && state.in_flight.len() == self.slots.max / 2 {
            self.slots.sweep_wanted.notify_one();
        }
    }
}
