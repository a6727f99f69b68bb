//! An operator who prefers one node as the leader.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::types::NodeId;
use tokio::time::sleep;

use super::World;
use super::clocks::elapsed;
use super::operator::{RESPONSE_TIMEOUT, RETRY_INTERVAL};

impl World {
    /// Prefers a machine's node until `ends`.
    pub(super) async fn prefer(self: Arc<World>, number: u32, ends: Duration) {
        self.set_preference(self.node_id(number).into_iter().collect(), ends).await;
        sleep(ends.saturating_sub(elapsed())).await;
        self.set_preference(Vec::new(), ends + RESPONSE_TIMEOUT).await;
    }

    async fn set_preference(&self, nodes: Vec<NodeId>, until: Duration) {
        let command = Command::PreferLeaders { nodes, tagged: Default::default() };
        let submitted = Submitted { actor: Actor::System, idempotency: None, command };
        while elapsed() < until {
            if let Some(leader) = self.leader()
                && self.write(leader, submitted.clone(), until).await.is_some()
            {
                return self.env.trace.note(format_args!("operator has set {:?}", submitted.command));
            }
            sleep(RETRY_INTERVAL).await;
        }
    }
}
