//! The addresses of members that are not at the address in the membership.
//!
//! A member is trusted about its own address. Others only pass on what they heard, which may be old.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use super::message::Addresses;
use crate::types::NodeId;

/// The address of a member that has moved.
struct Moved {
    addr: String,
    /// Whether the member could not be reached there.
    failed: bool,
}

#[derive(Default)]
pub struct MovedMembers {
    known: Mutex<BTreeMap<NodeId, Moved>>,
    /// The addresses that an operator has vouched for, each with the committed one that it replaces.
    vouched: Mutex<BTreeMap<NodeId, (String, String)>>,
}

impl MovedMembers {
    /// Records the address of a member. `recorded` is the one in the membership. Second-hand reports do not change a
    /// known address, unless the member could not be reached there.
    pub fn note(&self, id: NodeId, addr: String, recorded: &str, is_first_hand: bool) {
        let mut known = self.lock();
        match known.get(&id) {
            Some(moved) if moved.addr == addr || !is_first_hand && !moved.failed => {}
            _ if addr == recorded => drop(known.remove(&id)),
            _ => {
                tracing::info!(node_id = id, addr, "a member has moved");
                known.insert(id, Moved { addr, failed: false });
            }
        }
    }

    /// Records that a member could not be reached at its new address.
    pub fn note_failure(&self, id: NodeId) {
        if let Some(moved) = self.lock().get_mut(&id) {
            moved.failed = true;
        }
    }

    /// Forgets the address of a member that was reached at the one in the membership.
    pub fn forget(&self, id: NodeId) {
        self.lock().remove(&id);
    }

    /// Records an operator's word that a member runs at `addr` alone. It holds while `committed` is its address in the
    /// committed membership.
    pub fn vouch(&self, id: NodeId, addr: String, committed: String) {
        self.vouched.lock().expect("nothing panics while it holds the addresses").insert(id, (addr, committed));
    }

    pub fn is_vouched(&self, id: NodeId, addr: &str, committed: Option<&str>) -> bool {
        let mut vouched = self.vouched.lock().expect("nothing panics while it holds the addresses");
        vouched.retain(|other, (_, replaced)| *other != id || Some(replaced.as_str()) == committed);
        vouched.get(&id).is_some_and(|(vouched, _)| vouched == addr)
    }

    pub fn addr_of(&self, id: NodeId) -> Option<String> {
        self.lock().get(&id).map(|moved| moved.addr.clone())
    }

    pub fn addresses(&self) -> Addresses {
        self.lock().iter().map(|(id, moved)| (*id, moved.addr.clone())).collect()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, Moved>> {
        self.known.lock().expect("nothing panics while it holds the addresses")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hearsay_replaces_an_address_only_after_it_failed() {
        let members = MovedMembers::default();
        let note = |addr: &str, is_first_hand| members.note(2, addr.into(), "old", is_first_hand);
        let known = || members.addr_of(2);
        note("heard", false);
        assert_eq!(known().as_deref(), Some("heard"));
        note("told", true);
        note("heard", false);
        assert_eq!(known().as_deref(), Some("told"));
        members.note_failure(2);
        note("heard", false);
        assert_eq!(known().as_deref(), Some("heard"));
        note("old", true);
        assert_eq!(known(), None, "it is where the membership says");
        note("told", true);
        members.forget(2);
        assert_eq!(known(), None);
    }

    #[test]
    fn an_operators_word_holds_for_one_address_until_another_is_committed() {
        let members = MovedMembers::default();
        members.vouch(2, "new".into(), "old".into());
        assert!(members.is_vouched(2, "new", Some("old")));
        assert!(!members.is_vouched(2, "copy", Some("old")));
        assert!(!members.is_vouched(2, "new", Some("later")));
        assert!(!members.is_vouched(2, "new", Some("old")), "it does not return with the old address");
    }
}
