//! Decides exactly which ids, calls and events a restore has undone.
//!
//! A restored ledger continues from an entry of its backup, under the next lineage. Everything up to that entry
//! remains, and everything after it is lost, with all results that clients have received. An id contains its lineage
//! and its log index, which show whether it remains. A response contains the index that it reflects. Its lineage
//! follows from its time, because no node responds between the end of one lineage and the start of the next.
//!
//! The history of calls is therefore [split](split). The remaining calls form one history whose log indexes rise over
//! all restores, and the checks judge it as if there had been no restore. Lost results must not appear again. Some
//! calls may survive a restore although their response came after the backup. These are calls that were decided before
//! they completed, and payments, because the provider forgets nothing. They count as calls without a response.

use parking_lot::Mutex;

use crate::clients::history::Call;
use crate::clients::request::Request;

/// A lineage that has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EndedLineage {
    pub lineage: u16,
    /// The last entry and the last event of the backup from which the next lineage continued.
    pub index: u64,
    pub event_seq: u64,
    /// The time at which the next lineage began to respond, since the run began. `u64::MAX` before that.
    pub until_ns: u64,
}

/// The lineages of a run.
#[derive(Debug, Default)]
pub struct EndedLineages(Mutex<Lineages>);

#[derive(Debug, Default)]
struct Lineages {
    /// Those that have ended, in order.
    ended: Vec<EndedLineage>,
    /// The last one that has served clients.
    current: u16,
}

impl EndedLineages {
    pub fn all(&self) -> Vec<EndedLineage> {
        self.0.lock().ended.clone()
    }

    /// Returns the last lineage that has served clients.
    pub fn current(&self) -> u16 {
        self.0.lock().current
    }

    /// Ends the current lineage: its machines are lost, and the next one continues from this entry and event.
    pub fn begin(&self, index: u64, event_seq: u64) {
        let Lineages { ended, current } = &mut *self.0.lock();
        ended.retain(|end| end.until_ns != u64::MAX);
        ended.push(EndedLineage { lineage: *current, index, event_seq, until_ns: u64::MAX });
    }

    /// Records that the lineage `next` serves clients from now on.
    pub fn end(&self, next: u16, now_ns: u64) {
        let Lineages { ended, current } = &mut *self.0.lock();
        *current = next;
        if let Some(last) = ended.last_mut() {
            last.until_ns = now_ns;
        }
    }
}

/// Returns the lineage and the log index in an id: four digits and twelve.
fn place_of(id: &str) -> Option<(u16, u64)> {
    Some((u16::from_str_radix(id.get(..4)?, 16).ok()?, u64::from_str_radix(id.get(4..16)?, 16).ok()?))
}

/// Returns the log index at which an entity was created, from its id.
pub fn index_of(id: &str) -> Option<u64> {
    place_of(id).map(|(_, index)| index)
}

/// Returns whether the entity with this id was created after the backup from which its lineage continued.
pub fn is_lost(ended: &[EndedLineage], id: &str) -> bool {
    let is_after = |(lineage, index): (u16, u64)| ended.iter().any(|end| end.lineage == lineage && index > end.index);
    place_of(id).is_some_and(is_after)
}

/// Returns the lineage of a log index. The indexes of a lineage begin at its number times 2^32.
pub fn lineage_of_index(index: u64) -> u64 {
    index >> 32
}

/// Returns whether a restore has undone the entry at this log index.
pub fn is_undone(ended: &[EndedLineage], index: u64) -> bool {
    ended.iter().any(|end| lineage_of_index(index) == u64::from(end.lineage) && index > end.index)
}

/// Returns the lineage in an event's id: `{cluster}:{lineage}:{number}`.
pub fn lineage_of_event(id: &str) -> Option<u16> {
    id.rsplit(':').nth(1)?.parse().ok()
}

/// Returns whether a request was sent before the last restore. Its result may then be lost.
pub fn is_before(ended: &[EndedLineage], at_ns: u64) -> bool {
    ended.last().is_some_and(|end| at_ns < end.until_ns)
}

/// The fate of a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Stands,
    /// The call may or may not have happened, or may happen later.
    Open,
    Lost,
}

fn fate(call: &Call, ended: &[EndedLineage]) -> Fate {
    let (Some(answer), Some(returned_ns)) = (&call.answer, call.returned_ns) else { return Fate::Stands };
    // A response without a log index refers to nothing that a restore can undo.
    let Some(index) = answer.log_index else { return Fate::Stands };
    let Some(end) = ended.iter().find(|end| returned_ns < end.until_ns) else { return Fate::Stands };
    if index <= end.index {
        return Fate::Stands;
    }
    if matches!(call.request, Request::SignUp { .. }) && answer.id.as_ref().is_some_and(|id| is_lost(ended, id)) {
        return Fate::Lost;
    }
    let is_unkeyed = matches!(call.request, Request::SignUp { .. } | Request::CancelOrder { .. });
    let decided_earlier = answer.replayed || is_unkeyed && call.attempts > 1;
    let may_outlast = decided_earlier || matches!(call.request, Request::Pay { .. });
    if may_outlast { Fate::Open } else { Fate::Lost }
}

/// Splits the calls into those that the current ledger knows and those that are lost.
pub fn split(calls: Vec<Call>, ended: &[EndedLineage]) -> (Vec<Call>, Vec<Call>) {
    let (mut left, mut lost) = (Vec::new(), Vec::new());
    for call in calls {
        match fate(&call, ended) {
            Fate::Stands => left.push(call),
            Fate::Open => left.push(Call { returned_ns: None, answer: None, ..call }),
            Fate::Lost => lost.push(call),
        }
    }
    (left, lost)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clients::history::CallResult;
    use crate::clients::tests as example;

    const ENDED: EndedLineage = EndedLineage { lineage: 0, index: 0x20, event_seq: 7, until_ns: 1_000 };

    fn call(request: Request, returned_ns: u64, index: u64) -> Call {
        example::call(1, request, (0, returned_ns), CallResult { id: None, ..example::answer(201, index, "") })
    }

    #[test]
    fn the_lineage_is_no_part_of_the_log_index() {
        assert_eq!(index_of("000100000000011800000000"), Some(0x118));
        assert_eq!(index_of("o1"), None);
    }

    #[test]
    fn an_id_shows_whether_it_is_lost() {
        let id = |lineage: u16, index: u64| format!("{lineage:04x}{index:012x}00000001");
        assert!(is_lost(&[ENDED], &id(0, 0x21)));
        assert!(!is_lost(&[ENDED], &id(0, 0x20)) && !is_lost(&[ENDED], &id(1, 0x21)) && !is_lost(&[], &id(0, 0x21)));
        assert!(!is_lost(&[ENDED], "no id"));
    }

    #[test]
    fn only_decisions_after_the_backup_are_lost() {
        let extend = || Request::ExtendLock { order: "o1".into() };
        assert_eq!(fate(&call(extend(), 999, 0x20), &[ENDED]), Fate::Stands);
        assert_eq!(fate(&call(extend(), 999, 0x21), &[ENDED]), Fate::Lost);
        assert_eq!(fate(&call(extend(), 1_000, 0x21), &[ENDED]), Fate::Stands, "it is of the next lineage");
        assert_eq!(fate(&call(extend(), 999, 0x21), &[]), Fate::Stands);
        let unanswered = Call { answer: None, returned_ns: None, ..call(extend(), 0, 0) };
        assert_eq!(fate(&unanswered, &[ENDED]), Fate::Stands);
    }

    #[test]
    fn calls_that_may_precede_the_backup_are_open() {
        let mut again = call(Request::ExtendLock { order: "o1".into() }, 999, 0x21);
        again.answer.as_mut().expect("a response").replayed = true;
        assert_eq!(fate(&again, &[ENDED]), Fate::Open);
        let cancel = call(Request::CancelOrder { order: "o1".into() }, 999, 0x21);
        assert_eq!(fate(&cancel, &[ENDED]), Fate::Lost);
        assert_eq!(fate(&Call { attempts: 2, ..cancel }, &[ENDED]), Fate::Open);
        let pay = call(Request::Pay { order: "o1".into(), declined: false }, 999, 0x21);
        assert_eq!(fate(&pay, &[ENDED]), Fate::Open, "the bank knows");
        let (left, lost) = split(vec![pay], &[ENDED]);
        assert!(left[0].answer.is_none() && left[0].returned_ns.is_none() && lost.is_empty());
    }
}
