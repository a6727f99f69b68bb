//! The demotion of a voter, which the operator takes back. Other faults may interrupt its two steps of joint consensus.

use std::sync::Arc;
use std::time::Duration;

use holdfast_raft::failpoint::Point;
use holdfast_raft::membership_plan::{Change, ChangeRefusal};
use holdfast_raft::node::ManageError;
use holdfast_raft::types::NodeId;
use tokio::time::sleep;

use super::clocks::elapsed;
use super::operator::RETRY_INTERVAL;
use super::points::Armed;
use super::{POLL_INTERVAL, World};

impl World {
    /// Demotes a machine's node, and makes it a voter again at `ends`. With `kills_leader`, the leader dies once the joint
    /// configuration is committed, and the operator undoes the change at once.
    pub(super) async fn demote(self: Arc<World>, number: u32, fault: u32, ends: Duration, kills_leader: bool) {
        let Some(node_id) = self.node_id(number).filter(|_| self.take_loss(fault)) else { return };
        self.records.lock().is_changing = true;
        if let Some(leader) = self.leader_other_than(number).await {
            if kills_leader {
                let point = Point::BeforeMembershipApply;
                self.armed.lock().push(Armed { fault, number: Some(leader), point, left: 1, power: false });
            }
            // The operator does not wait for the response of a leader that has died.
            let died = self.wait_until(Duration::MAX, |world| !world.env.live.lock().contains_key(&leader));
            tokio::select! {
                biased;
                response = self.manage(leader, Change::Demote { node_id }) => {
                    if response == Some(Ok(())) {
                        sleep(ends.saturating_sub(elapsed())).await;
                    }
                }
                _ = died => {}
            }
            self.restore_voter(node_id).await;
        }
        self.records.lock().is_changing = false;
    }

    /// Returns the leader. If that is the machine `number`, leadership is transferred first.
    async fn leader_other_than(&self, number: u32) -> Option<u32> {
        let leader = self.leader()?;
        if leader != number {
            return Some(leader);
        }
        let heir = self.env.members.next(number);
        self.manage(leader, Change::Transfer { to: self.node_id(heir)? }).await?.ok().map(|()| heir)
    }

    /// Undoes the demotion, or promotes the node if the demotion was completed. The operator retries quickly, so that
    /// the request often meets a leader that has not committed an entry yet.
    async fn restore_voter(&self, node_id: NodeId) {
        let mut change = Change::Undo;
        loop {
            let Some(leader) = self.leader() else {
                sleep(POLL_INTERVAL).await;
                continue;
            };
            let response = self.manage(leader, change.clone()).await;
            self.env.trace.note(format_args!("operator requests {change:?}: {response:?}"));
            match response {
                Some(Ok(())) => return,
                Some(Err(ManageError::Refused(refusal))) => match refusal {
                    ChangeRefusal::VotesAlready { .. } | ChangeRefusal::NotAMember { .. } => return,
                    ChangeRefusal::NothingUnfinished => change = Change::Promote { node_id },
                    ChangeRefusal::Unfinished => change = Change::Undo,
                    _ => sleep(RETRY_INTERVAL).await,
                },
                Some(Err(_)) | None => sleep(POLL_INTERVAL).await,
            }
        }
    }
}
