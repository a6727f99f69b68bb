//! Human-readable output of the membership and of a plan.

use std::collections::BTreeSet;

use comfy_table::{Table, presets};
use holdfast_raft::membership_plan::{Change, MemberState, Plan, Side};
use holdfast_raft::node::Problem;
use holdfast_raft::spares::Spare;
use holdfast_raft::types::Intent;

use super::cut_off::CutOff;
use super::emptied::Emptied;

/// Returns a table of the members and their state.
pub fn members(plan: &Plan) -> Table {
    let mut table = Table::new();
    table.load_style(presets::UTF8_FULL_CONDENSED);
    table.set_header(["node", "role", "live", "behind", "peers", "clients", "build"]);
    for member in &plan.members {
        let role = match (member.voter, member.intent) {
            (true, _) if member.leads => "leader".to_string(),
            (true, _) => "voter".to_string(),
            (false, Intent::Voter) => "learner".to_string(),
            (false, Intent::Learner) => "learner, stays one".to_string(),
            (false, Intent::InPlaceOf(node_id)) => format!("learner, in place of {node_id}"),
        };
        table.add_row([
            member.node_id.to_string(),
            role,
            if member.live { "yes" } else { "NO" }.to_string(),
            member.lag_entries.map_or("–".to_string(), |lag| lag.to_string()),
            member.peer_addr.clone(),
            member.http_addr.clone(),
            member.build.as_ref().map_or("–".to_string(), |build| format!("{}, {}", build.name, build.versions)),
        ]);
    }
    table
}

pub fn problem(problem: &Problem) -> String {
    format!("PROBLEM at node {}: {}", problem.node_id, problem.message)
}

/// Returns the cluster's version in words.
pub fn version(plan: &Plan) -> String {
    format!("cluster version {}", plan.version)
}

/// Returns how many voters there are and how many of them may fail.
pub fn tolerance(side: &Side) -> String {
    let voters = side.voters.len();
    format!(
        "{voters} {}, of which {} may fail; of those live now, {}",
        if voters == 1 { "voter" } else { "voters" },
        side.faults_tolerated,
        side.faults_tolerated_now
    )
}

/// Returns how many voters respond to the leader, and how many there are.
pub fn voters(plan: &Plan) -> (usize, usize) {
    let live = plan.members.iter().filter(|member| member.live && plan.before.voters.contains(&member.node_id));
    (live.count(), plan.before.voters.len())
}

/// Returns whether the reachable voters are a quorum. During joint consensus, both sets need one.
pub fn has_quorum(plan: &Plan) -> bool {
    let live: BTreeSet<u64> = plan.members.iter().filter(|member| member.live).map(|member| member.node_id).collect();
    let agree = |voters: &BTreeSet<u64>| voters.intersection(&live).count() > voters.len() / 2;
    match &plan.unfinished {
        Some((from, to)) => agree(from) && agree(to),
        None => agree(&plan.before.voters),
    }
}

/// Describes the effect of the next failure, or of the last one. `spares` is empty if nothing is known of them.
/// `is_of_setup`: `holdfast setup` has made the nodes, and has its own command for growing.
pub fn outlook(plan: &Plan, emptied: &Emptied, cut_off: &CutOff, spares: &[Spare], is_of_setup: bool) -> String {
    let (live, voters) = voters(plan);
    let is_away = |member: &&MemberState| !member.live && plan.before.voters.contains(&member.node_id);
    let mut stopped: BTreeSet<u64> = plan.members.iter().filter(is_away).map(|member| member.node_id).collect();
    let successors: Vec<_> =
        stopped.iter().filter_map(|old| Some((*old, learner_at_address_of(plan, *old)?))).collect();
    stopped.retain(|node_id| !emptied.contains_key(node_id) && !cut_off.contains_key(node_id));
    stopped.retain(|node_id| successors.iter().all(|(old, _)| old != node_id));
    let links: String = cut_off.iter().map(|(node_id, via)| link_advice(*node_id, *via)).collect();
    let (away, of) = (nodes(&stopped), format!("{live} of {voters} {}", if voters == 1 { "voter" } else { "voters" }));
    if !has_quorum(plan) && stopped.is_empty() && !cut_off.is_empty() {
        return format!("NO QUORUM: {of} respond, and nothing can be changed.{links}");
    }
    if !has_quorum(plan) && stopped.is_empty() && !(emptied.is_empty() && successors.is_empty()) {
        return format!(
            "NO QUORUM: {of} respond, and the others have lost their data: see `holdfast cluster recover`."
        );
    }
    if !has_quorum(plan) {
        return format!(
            "NO QUORUM: {of} respond, and nothing can be changed. Start {away} again; if they are lost for good, see `holdfast cluster recover`.{links}"
        );
    }
    let lacking: Vec<&str> = spares.iter().filter(|it| !it.has_spare).map(|it| it.part.as_str()).collect();
    let mut sentence = match plan.before.faults_tolerated_now {
        0 if live < voters => format!("One more failure would stop all changes: {of} respond."),
        0 if plan.before.faults_tolerated > 0 => {
            "One more failure would stop all changes: a voter is stopping or receives no entries.".into()
        }
        0 if voters == 1 && is_of_setup => {
            "One failure would stop all changes: add two machines with `holdfast setup invite`.".into()
        }
        0 if voters == 1 => "One failure would stop all changes: add two nodes with `holdfast cluster add`.".into(),
        0 => "One failure would stop all changes: add a node with `holdfast cluster add`.".into(),
        _ if spares.is_empty() => "One more failure would leave a quorum.".into(),
        _ if !lacking.is_empty() => {
            format!("One more failure would leave a quorum, but these have no tried spare: {}.", lacking.join(", "))
        }
        1 => "One more failure would change nothing; after it, the next one would stop all changes.".into(),
        more => format!("The next {more} failures of voters would change nothing."),
    };
    if !stopped.is_empty() {
        sentence += &format!(" Start {away} again.");
    }
    for (node_id, address) in emptied {
        let address = address.as_deref().unwrap_or("ITS-OPERATOR-ADDRESS");
        sentence += &format!(
            " An empty node waits at the address of node {node_id}: \
             `holdfast cluster add {address} --in-place-of {node_id}`."
        );
    }
    for (old, new) in successors {
        sentence += &format!(
            " Node {new} has joined at the address of node {old}: `holdfast cluster replace {old} --by {new}`."
        );
    }
    sentence + &links
}

/// Returns the live learner that has a member's address, as after a node with `--join` has lost its disk.
fn learner_at_address_of(plan: &Plan, node_id: u64) -> Option<u64> {
    let address = &plan.members.iter().find(|member| member.node_id == node_id)?.peer_addr;
    let learner = plan.members.iter().find(|member| member.live && !member.voter && member.peer_addr == *address)?;
    Some(learner.node_id)
}

/// Returns the advice for a voter that runs, and that the leader does not reach. The voter `via` does.
fn link_advice(node_id: u64, via: Option<u64>) -> String {
    let transfer = via.map(|via| format!(", or run `holdfast cluster transfer {via}`")).unwrap_or_default();
    format!(" Node {node_id} runs: repair its link to the leader{transfer}.")
}

/// Prints a plan.
pub fn plan(plan: &Plan) {
    if let Some((from, to)) = &plan.unfinished {
        say!("left unfinished: voters {} are to become {}", ids(from), ids(to));
        say!("    complete it with `holdfast cluster plan --resume`, or revert it with `--undo`");
    }
    let Some(change) = &plan.change else { return };
    say!("plan:    {}", sentence(change));
    if let Some(to) = plan.hand_over_to {
        say!("first:   node {to} takes over leadership");
    }
    for (name, side) in [("before", &plan.before), ("after", &plan.after)] {
        say!("{:8} members {}, voters {}", format!("{name}:"), ids(&side.members), ids(&side.voters));
        say!("         {}", tolerance(side));
        if plan.refusal.is_some() {
            break;
        }
    }
}

/// Describes a change in words.
pub fn sentence(change: &Change) -> String {
    match change {
        Change::Promote { node_id } => format!("node {node_id} becomes a voter"),
        Change::Demote { node_id } => format!("node {node_id} becomes a learner"),
        Change::Replace { node_id, by } => format!("node {by} takes the place of node {node_id}"),
        Change::Remove { node_id } => format!("node {node_id} leaves the cluster"),
        Change::Transfer { to } => format!("node {to} takes over leadership"),
        Change::Resume => "the change that was left unfinished is completed".into(),
        Change::Undo => "the change that was left unfinished is reverted".into(),
    }
}

/// Returns nodes as a sentence names them: `node 3`, `nodes 2 and 3`, `nodes 3, 4 and 5`.
pub fn nodes(ids: &BTreeSet<u64>) -> String {
    let mut ids: Vec<_> = ids.iter().map(u64::to_string).collect();
    let Some(last) = ids.pop() else { return "the nodes".into() };
    if ids.is_empty() { format!("node {last}") } else { format!("nodes {} and {last}", ids.join(", ")) }
}

/// Returns ids of nodes, written as a set.
pub fn ids(ids: &BTreeSet<u64>) -> String {
    let ids: Vec<_> = ids.iter().map(u64::to_string).collect();
    format!("{{{}}}", ids.join(", "))
}

#[cfg(test)]
mod tests {
    use holdfast_raft::membership_plan::View;
    use holdfast_raft::types::NodeRecord;

    use super::*;

    /// Returns the state of a cluster whose voters are 1 to `voters`, of which `live` respond to node 1. Node 9 is a
    /// learner.
    fn cluster(voters: u64, live: u64) -> Plan {
        let nodes = (1..=voters).chain([9]).map(|node_id| (node_id, NodeRecord::default())).collect();
        let view = View {
            configs: vec![(1..=voters).collect()],
            nodes,
            live: (1..=live).collect(),
            leader: 1,
            ..View::default()
        };
        view.plan(None, 0)
    }

    fn links(has_spare: bool) -> [Spare; 1] {
        [Spare { part: "links".into(), has_spare, message: String::new() }]
    }

    #[test]
    fn the_outlook_promises_no_spare_that_was_not_tried() {
        let sentence = |spares: &[Spare]| outlook(&cluster(3, 3), &Emptied::new(), &CutOff::new(), spares, false);
        assert_eq!(sentence(&[]), "One more failure would leave a quorum.");
        assert!(sentence(&links(false)).ends_with("no tried spare: links."));
    }

    #[test]
    fn the_outlook_names_the_effect_of_the_next_failure() {
        for (voters, live, words) in [
            (1, 1, "One failure would stop all changes: add two nodes"),
            (2, 2, "One failure would stop all changes: add a node"),
            (3, 3, "One more failure would change nothing; after it"),
            (3, 2, "One more failure would stop all changes: 2 of 3 voters respond. Start node 3 again."),
            (3, 1, "NO QUORUM: 1 of 3 voters respond, and nothing can be changed. Start nodes 2 and 3 again"),
            (5, 2, "Start nodes 3, 4 and 5 again"),
            (5, 5, "The next 2 failures of voters would change nothing."),
            (5, 4, "the next one would stop all changes. Start node 5 again."),
        ] {
            let sentence = outlook(&cluster(voters, live), &Emptied::new(), &CutOff::new(), &links(true), false);
            assert!(sentence.contains(words), "{live} of {voters}: {sentence}");
            assert!(!sentence.contains('9'), "a learner does not count: {sentence}");
        }
    }

    #[test]
    fn a_lone_machine_of_setup_is_told_to_grow_with_setup() {
        let sentence = outlook(&cluster(1, 1), &Emptied::new(), &CutOff::new(), &[], true);
        assert!(sentence.ends_with("add two machines with `holdfast setup invite`."), "{sentence}");
    }

    #[test]
    fn a_learner_at_a_silent_voters_address_is_named_as_its_replacement() {
        let mut plan = cluster(3, 2);
        plan.members.iter_mut().for_each(|member| member.peer_addr = format!("host-{}", member.node_id.min(3)));
        plan.members.last_mut().unwrap().live = true;
        let sentence = outlook(&plan, &Emptied::new(), &CutOff::new(), &[], false);
        let advice = "respond. Node 9 has joined at the address of node 3: `holdfast cluster replace 3 --by 9`.";
        assert!(sentence.ends_with(advice), "{sentence}");
    }

    #[test]
    fn a_voter_that_runs_needs_its_link_and_no_start() {
        for (voters, via, advice) in [
            (3, Some(2), "respond. Node 3 runs: repair its link to the leader, or run `holdfast cluster transfer 2`."),
            (2, None, "nothing can be changed. Node 2 runs: repair its link to the leader."),
        ] {
            let sentence = outlook(&cluster(voters, voters - 1), &Emptied::new(), &[(voters, via)].into(), &[], false);
            assert!(sentence.ends_with(advice), "{sentence}");
        }
    }
}
