//! An operator who prefers one node as the leader.

use std::sync::Arc;
use std::time::Duration;

use holdfast_ledger::command::{Actor, Command, Submitted};
use holdfast_raft::types::NodeId;
use tokio::time::sleep;

use super::World;
use super::clocks::elapsed;
use super::operator::{RESPONSE_TIMEOUT, RETRY_INTERVAL};

/// A preferred voter must have been fit for this many election timeouts.
const WAIT_ELECTIONS: u32 = 10;
/// The time within which a fast and healthy cluster then hands over.
const TRANSFER_MAX: Duration = Duration::from_secs(1);

impl World {
    /// Prefers a machine's node until `ends`. If no other fault has happened, it must lead right after its wait.
    pub(super) async fn prefer(self: Arc<World>, number: u32, ends: Duration) {
        let quiet = self.begin_quiet().filter(|begun| *begun == 1 && self.cluster.is_fast());
        let (began, has_led) = (elapsed(), self.leader() == Some(number));
        self.set_preference(self.node_id(number).into_iter().collect(), ends).await;
        let took = self.wait_until(ends.saturating_sub(elapsed()), |world| world.leader() == Some(number)).await;
        if self.is_still_quiet(quiet) && !has_led {
            let wait = Duration::from_millis(self.env.settings.election_max_ms) * WAIT_ELECTIONS;
            let is_right = if took.is_some() { elapsed() >= began + wait } else { ends < began + wait + TRANSFER_MAX };
            let wrong = (!is_right).then(|| format!("the preferred n{number} leads after {took:?}, not {wait:?}"));
            self.env.observed.lock().judge("successors", wrong);
        }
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
