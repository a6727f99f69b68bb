//! Checks of the steps inside the nodes. They notice a broken promise of replication even if no client meets its
//! consequence, and judge the committed log itself.

mod authorizations;
pub mod evidence;
mod keys;
mod queues;
mod replacements;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

pub(super) use authorizations::authorizations;
use evidence::{Committed, DiskClaim, ProposalStep, ReadIndex, Reliance};
pub(super) use keys::keys;
pub(super) use queues::{lines, waiting_lists, waiting_sizes};
pub(super) use replacements::{has_rejected_replacement, replaced_orders, replacements};

use super::evidence::Evidence;

/// Returns the entries that no restore has undone.
fn final_log(evidence: &Evidence) -> impl Iterator<Item = &Committed> {
    let is_lost = |entry: &Committed| {
        evidence.ended_lineages.iter().any(|end| entry.lineage <= end.lineage && entry.index > end.index)
    };
    evidence.inside.log.iter().filter(move |entry| !is_lost(entry))
}

/// Checks that a read index includes every entry that some node had applied when the read began. A client may have seen
/// that entry.
pub(super) fn read_indexes(evidence: &Evidence) -> Vec<String> {
    let stale = evidence.inside.reads.iter().filter(|read| read.index < read.applied_before);
    let describe = |ReadIndex { number, index, applied_before }: &ReadIndex| {
        format!("n{number} got the read index {index}, but {applied_before} was applied before the read began")
    };
    stale.map(describe).collect()
}

/// The proposals of equal commands.
struct Proposals<'a> {
    kind: &'a str,
    is_keyed: bool,
    /// The number of those that were not reported as not done.
    possible: u32,
    /// The number of those among them that got a refusal which no key records.
    refused: u32,
    logged: u32,
}

/// Checks that a proposal is in no log if it is reported as not done. It is in at most one entry if it has no idempotency
/// key, or if it gets a refusal that the key does not record: another entry could carry it out after all. Even an entry
/// that its own node discards may be committed by another leader.
pub(super) fn proposals(evidence: &Evidence) -> Vec<String> {
    let mut commands: BTreeMap<u128, Proposals> = BTreeMap::new();
    let mut wrong = Vec::new();
    for step in &evidence.inside.proposals {
        let hash = match step {
            ProposalStep::Proposed { hash, kind, is_keyed } => {
                let first = Proposals { kind, is_keyed: *is_keyed, possible: 0, refused: 0, logged: 0 };
                commands.entry(*hash).or_insert(first).possible += 1;
                continue;
            }
            ProposalStep::NotDone { hash } | ProposalStep::Refused { hash } | ProposalStep::Logged { hash } => hash,
        };
        // A restore and a new cluster write their first commands without a proposal.
        let Some(it) = commands.get_mut(hash) else { continue };
        match step {
            ProposalStep::NotDone { .. } => it.possible -= 1,
            ProposalStep::Refused { .. } => it.refused += 1,
            _ => it.logged += 1,
        }
        let may_be_repeated = it.is_keyed && it.possible > it.refused;
        if it.logged > it.possible && !may_be_repeated {
            let Proposals { kind, possible, logged, .. } = *it;
            wrong.push(format!("a {kind} is in {logged} entries, but only {possible} of its proposals may be done"));
            it.logged = possible;
        }
    }
    wrong
}

/// Checks that a node acknowledges only durable entries and votes, and never stores a state that is ahead of its log.
pub(super) fn durability(evidence: &Evidence) -> Vec<String> {
    let broken = evidence.inside.claims.iter().filter(|claim| claim.durable < Some(claim.needed));
    let describe = |DiskClaim { number, reliance, needed, durable }: &DiskClaim| {
        let did = match reliance {
            Reliance::AcknowledgedEntry => "acknowledged entry",
            Reliance::AcknowledgedVote => "acknowledged its vote in term",
            Reliance::FlushedState => "flushed the state of entry",
        };
        let durable = durable.map_or("none".into(), |durable| durable.to_string());
        format!("n{number} {did} {needed}, but the last one in its synced log is {durable}")
    };
    broken.map(describe).collect()
}
