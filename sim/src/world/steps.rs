//! Passes the steps of all nodes to the [witness](super::witness), and compares their claims with their disks.

use std::sync::Arc;

use holdfast_raft::node::Unavailable;
use holdfast_raft::witness::{self, Step};
use holdfast_raft::{batch, log_store};

use super::World;
use crate::checks::inside::evidence::{DiskClaim, ProposalStep, ReadIndex, Reliance};

/// One of this many syncs of entries is compared with the disk, because that reads the whole log.
const SYNCS_PER_COMPARISON: u64 = 199;

impl World {
    /// Records the steps of all nodes from now on.
    pub fn watch_steps(self: &Arc<World>) {
        let world = Arc::downgrade(self);
        witness::watch(Some(Arc::new(move |step| {
            if let Some(world) = world.upgrade() {
                world.at_step(step);
            }
        })));
    }

    fn at_step(&self, step: Step<'_>) {
        // The operator's work on a copy of a directory is no step of the cluster.
        let Some(number) = self.machine_here() else { return };
        let (mut seen, triggers) = (self.env.witness.witnessed(), &self.env.triggers);
        match step {
            Step::ProposalBegins { forwarded: true, .. } => {}
            Step::ProposalBegins { request, group, .. } => {
                triggers.reach("proposal", number);
                seen.propose(request, &batch::payload(group.needs(), 0, [group].into_iter()));
            }
            Step::ProposalEnds { request, response } => {
                let hashes = seen.proposals.remove(&request).unwrap_or_default().into_iter();
                seen.unknown += u64::from(response == Err(&Unavailable::Unknown));
                let steps = &mut seen.evidence.proposals;
                match response {
                    Ok(responses) => {
                        let refused = hashes.zip(responses).filter(|(_, response)| !response.outcome.is_recorded());
                        steps.extend(refused.map(|(hash, _)| ProposalStep::Refused { hash }));
                    }
                    Err(Unavailable::Unknown) => {}
                    Err(_) => steps.extend(hashes.map(|hash| ProposalStep::NotDone { hash })),
                }
            }
            Step::Appended { entries } => {
                triggers.reach("append", number);
                entries.iter().for_each(|entry| seen.log(entry));
                if let Some(entry) = entries.iter().rfind(|entry| entry.payload.type_str() == "Membership") {
                    self.at_new_membership(number, entry.log_id.index());
                }
            }
            Step::ReadBegins { request } => {
                triggers.reach("read", number);
                let last = seen.last_applied();
                seen.reads.insert(request, last);
            }
            Step::ReadEnds { request, index } => {
                let Some(((lineage, applied_before), index)) = seen.reads.remove(&request).zip(index) else { return };
                if self.env.ended_lineages.all().iter().all(|end| end.lineage != lineage) {
                    seen.evidence.reads.push(ReadIndex { number, index, applied_before });
                }
            }
            Step::Voted { vote } => {
                seen.evidence.claims.extend(self.claim(number, Reliance::AcknowledgedVote, vote.leader_id.term));
                self.check_victory(number, vote);
            }
            Step::Granted { voter, addr, term } => self.check_grant(number, (term, voter, addr.into())),
            Step::TransferBegins => self.note_transfer(number),
            Step::TransferAllowed { to } => self.check_successor(number, to),
            Step::Applying { entry } => {
                self.note_applied(number, entry.log_id.index());
                self.check_commit(number, entry, &seen.synced_ends);
            }
            Step::Synced { end } => {
                seen.synced_ends.insert(number, end);
                seen.syncs += 1;
                if seen.syncs.is_multiple_of(SYNCS_PER_COMPARISON) {
                    seen.evidence.claims.extend(self.claim(number, Reliance::AcknowledgedEntry, end - 1));
                }
            }
            Step::Flushing { last } => {
                let synced_end = seen.synced_ends.get(&number).copied().unwrap_or(0);
                if let Some(index) = last.map(|last| last.index()).filter(|index| *index >= synced_end) {
                    seen.evidence.claims.extend(self.claim(number, Reliance::FlushedState, index));
                }
            }
            Step::Applied { log_id, batch, applied, state } => {
                if (state.meta().lineage, applied.index) > seen.last_applied() {
                    let after = (log_id.leader_id.term, state.state_hash());
                    seen.states.insert((state.meta().lineage, applied.index), after);
                    seen.commit(batch, applied, state).expect("a state that has just applied an entry can be read");
                }
            }
        }
    }

    /// Reads a machine's log as a power loss would leave it. `None` if a fault has corrupted the log.
    fn claim(&self, number: u32, reliance: Reliance, needed: u64) -> Option<DiskClaim> {
        let disk = self.env.machines.get(&number).filter(|_| !self.records.lock().has_lost_raft_state(number))?.disk();
        let (last, vote) = log_store::durable_log(&disk).unwrap_or_default();
        let durable = match reliance {
            Reliance::AcknowledgedVote => vote.map(|vote| vote.leader_id.term),
            Reliance::AcknowledgedEntry | Reliance::FlushedState => last.map(|last| last.index()),
        };
        Some(DiskClaim { number, reliance, needed, durable })
    }
}
