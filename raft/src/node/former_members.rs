//! Notices members that were removed and still run, such as a replaced machine that has booted again.
//!
//! Such a node hears of no leader, so it keeps sending its address to the members that it knew.

use super::addresses::ADDRESS_BYTES_MAX;
use super::problem::FormerCall;
use super::{Core, Node};
use crate::network::message::Addresses;
use crate::types::NodeId;

/// A former member sends its address twice a second. After this silence it has stopped, in milliseconds.
const SILENCE_MAX_MS: u64 = 10_000;
const REMEMBERED_MAX: usize = 16;

impl Node {
    /// Returns the removed members that still call this node, with their addresses.
    pub fn running_former_members(&self) -> Addresses {
        let now_ms = self.core().guard.monotonic_ms();
        let mut former = self.core().former_members.lock().expect("no holder of this panics");
        former.retain(|_, call| now_ms.saturating_sub(call.at_ms) < SILENCE_MAX_MS);
        former.iter().map(|(id, call)| (*id, call.address.clone())).collect()
    }
}

impl Core {
    /// Records that the removed member `id` has sent these addresses, among which is its own.
    pub(super) fn note_former_member(&self, id: NodeId, mut addresses: Addresses) {
        let Some(address) = addresses.remove(&id).filter(|address| address.len() <= ADDRESS_BYTES_MAX) else { return };
        let mut former = self.former_members.lock().expect("no holder of this panics");
        if former.len() < REMEMBERED_MAX || former.contains_key(&id) {
            former.insert(id, FormerCall { address, at_ms: self.guard.monotonic_ms() });
        }
    }
}
