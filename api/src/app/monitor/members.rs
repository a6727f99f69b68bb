//! The leader's checks of its voters: that they respond, stay up, and are as many as they should be.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use holdfast_raft::node::{Node, ProblemKind};
use holdfast_raft::types::NodeId;
use tokio::time::Instant;

use crate::app::App;
use crate::app::observations::RESTART_MAX;

/// A voter is unreliable after this many outages within [`OUTAGES_WINDOW`].
const OUTAGES_MAX: usize = 3;
const OUTAGES_WINDOW: Duration = Duration::from_secs(10 * 60);
/// A voter has an outage once it is down in this many checks in a row. A quick restart is none.
const OUTAGE_CHECKS: u32 = 3;
/// A cluster that grows has too few voters for a moment.
const GROWTH_MAX: Duration = Duration::from_secs(60);

/// The recent outages of the voters, as this node has seen them while it led.
#[derive(Default)]
pub(super) struct Outages {
    /// The number of checks in a row in which each voter was down.
    checks_down: BTreeMap<NodeId, u32>,
    began: Vec<(NodeId, Instant)>,
}

impl Outages {
    fn note(&mut self, down: &BTreeSet<NodeId>) {
        self.checks_down.retain(|id, _| down.contains(id));
        self.began.retain(|(_, at)| at.elapsed() < OUTAGES_WINDOW);
        for id in down {
            let checks = self.checks_down.entry(*id).or_default();
            *checks = checks.saturating_add(1);
            self.began.extend((*checks == OUTAGE_CHECKS).then(|| (*id, Instant::now())));
        }
    }

    fn are_frequent(&self, id: NodeId) -> bool {
        self.began.iter().filter(|(of, _)| *of == id).count() >= OUTAGES_MAX
    }
}

pub(super) fn voters(node: &Node) -> BTreeSet<NodeId> {
    node.status().members.into_iter().filter_map(|(id, _, votes)| votes.then_some(id)).collect()
}

pub(super) async fn check(app: &App, outages: &mut Outages) {
    let node = &app.node;
    let progress = if node.stats().leads { node.progress().await.ok() } else { None };
    // A follower finds nothing, because it checks no voters.
    let (voters, live) = progress.map(|progress| (voters(node), progress.live)).unwrap_or_default();
    let down = &voters - &live;
    outages.note(&down);
    app.observe(ProblemKind::MemberDown, RESTART_MAX, members_down(node, &voters, &down).await);
    let unreliable = names(voters.iter().filter(|id| outages.are_frequent(**id))).map(|names| {
        format!(
            "A further failure may stop sales, because the leader has lost {names} at least {OUTAGES_MAX} times in {} \
             minutes. Look for restarts in the log there, and check the network.",
            OUTAGES_WINDOW.as_secs() / 60
        )
    });
    app.observe(ProblemKind::MemberFlaps, Duration::ZERO, unreliable);
    app.observe(ProblemKind::VotersMissing, GROWTH_MAX, voters_missing(voters.len(), node.settings().voters_target));
}

fn names<'a>(ids: impl IntoIterator<Item = &'a NodeId>) -> Option<String> {
    ids.into_iter().map(|id| format!("node {id}")).reduce(|first, next| format!("{first} and {next}"))
}

async fn members_down(node: &Node, voters: &BTreeSet<NodeId>, down: &BTreeSet<NodeId>) -> Option<String> {
    let has_quorum = down.len() * 2 < voters.len();
    let effect = if has_quorum { "A further failure may stop sales" } else { "Nobody can buy" };
    let mut message = format!("{effect}, because the leader does not reach {}.", names(down)?);
    let (leader, mut stopped) = (node.status().node_id, Vec::new());
    for (id, reaching) in down.iter().zip(join_all(down.iter().map(|id| node.members_that_reach(*id))).await) {
        match reaching.intersection(voters).next().filter(|_| !reaching.contains(&leader)) {
            Some(via) => message.push_str(&format!(
                " Node {id} runs, and responds to node {via}. Repair its link to node {leader}, or run `holdfast \
                 cluster transfer {via}`."
            )),
            None => stopped.push(*id),
        }
    }
    message.extend(names(&stopped).map(|stopped| match has_quorum {
        true => format!(" Start or replace {stopped}."),
        false => format!(" Start {stopped} again. If that is impossible, see `holdfast cluster recover`."),
    }));
    Some(message)
}

/// A lone voter is a shop on one machine, whatever its target.
fn voters_missing(voters: usize, target: usize) -> Option<String> {
    (2..target).contains(&voters).then(|| {
        let effect =
            if voters == 2 { "The failure of either node stops sales" } else { "Fewer nodes may fail than planned" };
        format!(
            "{effect}, because the cluster has {voters} voters in place of {target}. Add a node with `holdfast cluster \
             add`, or lower --voters-target."
        )
    })
}
