//! The choice of the voter that drills the backups.
//!
//! The first one that does not lead drills each of them. A node cannot tell whether another follower is down, but it
//! sees the results in the store. If none has come for as long as a backup and its drill take, the next voter drills.
//!
//! Two voters may still drill at once, for example when the first one comes back. That costs time and harms nothing:
//! each restores into a separate directory, and both store the result for the same backup.

use std::time::{Duration, Instant};

use holdfast_raft::node::Status;
use holdfast_raft::types::NodeId;

/// Returns how many voters drill before this node does; `None` if it does not drill. A node that votes alone drills its
/// own backups.
pub fn before(status: &Status) -> Option<u32> {
    let voters = status.members.iter().filter(|(_, _, votes)| *votes).map(|(id, _, _)| *id);
    place(voters.collect(), status.leader, status.node_id)
}

fn place(mut voters: Vec<NodeId>, leader: Option<NodeId>, own: NodeId) -> Option<u32> {
    if voters != [own] {
        voters.retain(|id| Some(*id) != leader);
    }
    voters.iter().position(|id| *id == own).and_then(|place| u32::try_from(place).ok())
}

/// The time since the last new result of a drill, as far as this node has seen.
pub struct Silence {
    newest: Option<String>,
    since: Instant,
}

impl Silence {
    pub fn from_now() -> Silence {
        Silence { newest: None, since: Instant::now() }
    }

    /// Takes note of the newest backup that has a result.
    pub fn observe(&mut self, newest: Option<&str>) {
        if newest != self.newest.as_deref() {
            *self = Silence { newest: newest.map(str::to_string), since: Instant::now() };
        }
    }

    pub fn duration(&self) -> Duration {
        self.since.elapsed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_voter_but_the_leader_has_its_place() {
        let places = |leader| [1, 2, 3, 4].map(|own| place(vec![1, 2, 3], leader, own));
        assert_eq!(places(Some(1)), [None, Some(0), Some(1), None]);
        assert_eq!(places(Some(3)), [Some(0), Some(1), None, None]);
        assert_eq!(place(vec![1], Some(1), 1), Some(0), "it votes alone");
    }

    #[test]
    fn only_a_new_result_ends_the_silence() {
        let began = Instant::now() - Duration::from_millis(1);
        let mut silence = Silence { newest: None, since: began };
        silence.observe(None);
        assert_eq!(silence.since, began);
        silence.observe(Some("first"));
        let heard = silence.since;
        assert!(heard > began);
        silence.observe(Some("first"));
        assert_eq!(silence.since, heard, "it is the same result");
    }
}
