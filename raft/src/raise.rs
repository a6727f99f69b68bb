//! Raises the cluster's version: planned first, like a membership change, and then written into the log.
//!
//! A version is raised only when every member, voter or learner, is reachable and runs a build that knows it. Later,
//! joining nodes with an older build are rejected. A raise cannot be undone, so a node makes
//! [only one by itself](crate::node::Node::become_servable).

use holdfast_ledger::planted::{Bug, at_work};
use holdfast_ledger::version::Version;
use serde::{Deserialize, Serialize};

use crate::membership_plan::{ChangeRefusal, MemberState, View};
use crate::version::Build;

/// The effect of raising the version, and the state of the members.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaisePlan {
    /// The cluster's version.
    pub version: Version,
    /// The requested version.
    pub to: Version,
    /// The leader's build.
    pub build: Build,
    /// All members, as the leader sees them, each with its build.
    pub members: Vec<MemberState>,
    pub refusal: Option<ChangeRefusal>,
}

/// Asks for a [`RaisePlan`], or for the raise itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaiseMessage {
    /// `None`: the highest version that the leader's build knows.
    pub to: Option<Version>,
    pub make: bool,
    /// SHA-256 of the operator's certificate, for the audit.
    pub certificate: Option<[u8; 32]>,
}

/// Describes the effect of raising the version to `to`. `view.live` contains the nodes that are reachable now.
pub fn plan(view: &View, own: Build, to: Option<Version>) -> RaisePlan {
    let to = to.unwrap_or(own.versions.max);
    let members = view.plan(None, u64::MAX).members;
    let refusal = refusal(view, &own, to, &members);
    RaisePlan { version: view.version, to, build: own, members, refusal }
}

fn refusal(view: &View, own: &Build, to: Version, members: &[MemberState]) -> Option<ChangeRefusal> {
    if to <= view.version {
        return Some(ChangeRefusal::VersionReached { version: view.version });
    }
    let too_old = |node_id, build: &Build| ChangeRefusal::TooOld {
        node_id,
        build: build.name.clone(),
        knows: build.versions,
        version: to,
    };
    if !own.versions.contains(to) || at_work(Bug::RefuseRaise) {
        return Some(too_old(view.leader, own));
    }
    let others = members.iter().filter(|member| member.node_id != view.leader);
    others.into_iter().find_map(|member| match &member.build {
        _ if !member.live => Some(ChangeRefusal::NotLive { node_id: member.node_id }),
        None => Some(ChangeRefusal::BuildNotKnown { node_id: member.node_id }),
        Some(build) if !build.versions.contains(to) => Some(too_old(member.node_id, build)),
        Some(_) => None,
    })
}

#[cfg(test)]
mod tests {
    use holdfast_ledger::version::Versions;

    use super::*;
    use crate::types::NodeRecord;

    fn knows(max: Version) -> Build {
        Build { name: format!("0.{max}"), versions: Versions { min: 1, max } }
    }

    fn refused(change: impl FnOnce(&mut View), to: Option<Version>) -> Option<String> {
        let mut view = View { leader: 1, version: 1, ..View::default() };
        view.configs = vec![[1, 2].into()];
        view.nodes = (1..=3).map(|id| (id, NodeRecord::default())).collect();
        view.live = (1..=3).collect();
        view.builds = (2..=3).map(|id| (id, knows(2))).collect();
        change(&mut view);
        plan(&view, knows(2), to).refusal.map(|refusal| refusal.to_string())
    }

    #[test]
    fn a_version_is_raised_when_every_member_answers_and_knows_it() {
        assert_eq!(refused(|_| {}, None), None);
        assert_eq!(refused(|_| {}, Some(2)), None);
        let contains = |refusal: Option<String>, words: &str| {
            assert!(refusal.as_ref().is_some_and(|line| line.contains(words)), "{refusal:?}, not {words}");
        };
        contains(refused(|_| {}, Some(1)), "at version 1 already");
        contains(refused(|_| {}, Some(3)), "node 1 runs 0.2");
        contains(refused(|view| _ = view.live.remove(&3), None), "node 3 does not respond");
        contains(refused(|view| _ = view.builds.remove(&3), None), "node 3");
        contains(refused(|view| _ = view.builds.insert(2, knows(1)), None), "node 2 runs 0.1");
        contains(refused(|view| view.version = 2, None), "at version 2 already");
    }
}
