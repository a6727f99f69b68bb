//! The check of idempotency keys against the committed log.

use std::collections::BTreeMap;

use holdfast_ledger::command::Command;
use holdfast_ledger::entities::Policy;
use holdfast_ledger::outcome::{Outcome, Refusal};

use super::evidence::kind_of;
use super::final_log;
use crate::checks::evidence::Evidence;

/// A decision under a key, which was no replay.
struct Decision<'a> {
    time_ms: u64,
    request_hash: u128,
    outcome: &'a Outcome,
}

/// The time for which the README promises to keep a key, unless an operator sets another.
const DAY_MS: u64 = 24 * 3_600_000;

/// Returns how long a policy keeps a record. Only beyond its bound on their number may it drop them after a lock and its
/// grace.
fn kept_ms(policy: &Policy, keys: usize) -> u64 {
    match keys as u64 > policy.idempotency_records_max {
        true => policy.idempotency_ttl_ms.min(policy.lock_ttl_ms + policy.payment_grace_ms),
        false => policy.idempotency_ttl_ms,
    }
}

/// Checks that an accepted command is replayed while its key is kept, that another request under that key is rejected,
/// and that a replay is the earlier outcome of the same request by the same user.
pub fn keys(evidence: &Evidence) -> Vec<String> {
    let mut decisions: BTreeMap<_, Vec<Decision>> = BTreeMap::new();
    let mut shortest_ms = DAY_MS;
    let all = evidence.inside.log.iter().flat_map(|entry| &entry.decisions);
    let keys = all.filter(|(submitted, _)| submitted.idempotency.is_some()).count();
    let mut wrong = Vec::new();
    for entry in final_log(evidence) {
        for (submitted, outcome) in &entry.decisions {
            if let Command::SetPolicy(policy) = &submitted.command {
                shortest_ms = shortest_ms.min(kept_ms(policy, keys));
            }
            let Some((user, key)) = submitted.actor.user().zip(submitted.idempotency.as_ref()) else { continue };
            let earlier = decisions.entry((user, &key.key)).or_default();
            let now = Decision { time_ms: entry.time_ms, request_hash: key.request_hash, outcome };
            // A restore may replay an entry from the archive that no node had applied.
            let may_be_unseen = evidence.ended_lineages.iter().any(|end| outcome.decided_at <= end.index);
            if let Some(problem) = problem(earlier, &now, shortest_ms).filter(|_| !earlier.is_empty() || !may_be_unseen)
            {
                wrong.push(format!(
                    "{} under key {} at index {} {problem}",
                    kind_of(&submitted.command),
                    key.key,
                    entry.index
                ));
            }
            if !outcome.replayed {
                earlier.push(now);
            }
        }
    }
    wrong
}

fn problem(earlier: &[Decision], now: &Decision, kept_ms: u64) -> Option<&'static str> {
    if now.outcome.replayed {
        let is_original = |it: &Decision| {
            it.request_hash == now.request_hash && Outcome { replayed: true, ..it.outcome.clone() } == *now.outcome
        };
        return (!earlier.iter().any(is_original)).then_some("replays an outcome that this request never had");
    }
    let accepted = earlier.iter().rfind(|it| it.outcome.settled.is_ok() && now.time_ms < it.time_ms + kept_ms);
    let is_other = |it: &Decision| it.request_hash != now.request_hash;
    match (&now.outcome.settled, accepted) {
        // The session is checked before the key.
        (Err(Refusal::NotSignedIn | Refusal::Banned), _) => None,
        (Err(Refusal::IdempotencyKeyReused), Some(accepted)) if is_other(accepted) => None,
        (Err(Refusal::IdempotencyKeyReused), None) if earlier.iter().any(is_other) => None,
        (Err(Refusal::IdempotencyKeyReused), _) => Some("was rejected for a key that no other request has"),
        (_, Some(_)) => Some("was decided, although the key has an accepted command"),
        (_, None) => None,
    }
}
