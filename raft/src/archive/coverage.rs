//! How far the segments of a store lead from a backup, by their names alone.

use std::fmt;

use super::segment::SegmentName;
use super::{ArchiveStore, Position};

/// Where a replay stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Until {
    /// After the last archived entry.
    End,
    /// After the entry with this index.
    Index(u64),
    /// After the last entry whose ledger time is not later than this, in milliseconds since the Unix epoch.
    Time(u64),
}

/// Why a replay cannot go on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Break {
    /// No segment has these entries, and a later segment or backup shows that they existed.
    Missing {
        first: u64,
        last: u64,
    },
    /// The archive ends before the requested entry.
    Ends,
    Corrupt {
        segment: SegmentName,
        reason: String,
    },
}

impl fmt::Display for Break {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Break::Missing { first, last } => {
                write!(f, "the segment with log entries {first} to {last} ({last:012x}-{first:012x}-…) is missing")
            }
            Break::Ends => f.write_str("the archive ends before that log entry"),
            Break::Corrupt { segment, reason } => write!(f, "segment {segment} is corrupt: {reason}"),
        }
    }
}

/// The end of the entries that follow a position without a gap.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reach {
    pub end: Position,
    /// The segment that ends there; `None` if no segment follows the position.
    pub segment: Option<SegmentName>,
    /// The first entry after the gap; `None` if the archive ends here.
    pub resumes_at: Option<u64>,
}

impl Reach {
    pub fn of(names: &[SegmentName], from: Position) -> Reach {
        let segment = path(names, from.index).pop();
        let end = segment.map_or(from, |name| name.end());
        let resumes_at = names.iter().filter(|name| name.last > end.index).map(|name| name.first).min();
        Reach { end, segment, resumes_at }
    }

    /// Lists the segments after `from`, and returns how far they lead.
    pub async fn in_store<S: ArchiveStore>(store: &S, from: Position) -> Result<Reach, S::Error> {
        Ok(Reach::of(&list_after(store, from).await?, from))
    }

    /// Returns what keeps a replay from getting to `until`, if anything does. A time after the archive's end is reached
    /// if nothing shows that more has happened, because an idle cluster uploads nothing.
    pub fn break_before(&self, until: Until, newest_backup: Option<Position>) -> Option<Break> {
        let missing = |last| Break::Missing { first: self.end.index + 1, last };
        let gap = self.resumes_at.map(|next| missing(next - 1));
        let later_backup = newest_backup.map(|backup| backup.index).filter(|index| *index > self.end.index);
        match until {
            _ if until.is_reached(self.end) => None,
            Until::End => gap,
            Until::Index(_) => gap.or(later_backup.map(missing)).or(Some(Break::Ends)),
            Until::Time(_) => gap.or(later_backup.map(missing)),
        }
    }
}

impl Until {
    /// Returns whether a replay that cannot get beyond `at` has done what was asked for.
    pub(super) fn is_reached(self, at: Position) -> bool {
        match self {
            Until::End => false,
            Until::Index(index) => at.index >= index,
            Until::Time(time_ms) => at.time_ms >= time_ms,
        }
    }

    /// Returns whether a replay may get as far as `at`.
    pub fn includes(self, at: Position) -> bool {
        match self {
            Until::End => true,
            Until::Index(index) => at.index <= index,
            Until::Time(time_ms) => at.time_ms <= time_ms,
        }
    }
}

/// Returns the segments that continue the entry `after` without a gap. Of several, it takes the one that goes farthest.
pub(super) fn path(names: &[SegmentName], after: u64) -> Vec<SegmentName> {
    let mut names: Vec<SegmentName> = names.iter().copied().filter(|name| name.last > after).collect();
    names.sort_unstable_by_key(|name| name.first);
    let (mut names, mut path, mut end) = (names.into_iter().peekable(), Vec::new(), after);
    loop {
        let continuing = std::iter::from_fn(|| names.next_if(|name| name.first <= end + 1));
        let Some(next) = continuing.max().filter(|name| name.last > end) else { return path };
        end = next.last;
        path.push(next);
    }
}

/// Lists the segments with entries after `from`.
///
/// A listing is no snapshot: of two segments that are uploaded meanwhile, it may have only the later one. So a gap
/// counts only if a second listing has it too.
pub(super) async fn list_after<S: ArchiveStore>(store: &S, from: Position) -> Result<Vec<SegmentName>, S::Error> {
    let names = store.list(from.index + 1).await?;
    if Reach::of(&names, from).resumes_at.is_none() {
        return Ok(names);
    }
    let newest = names.iter().map(|name| name.last).max();
    let mut again = store.list(from.index + 1).await?;
    again.retain(|name| Some(name.first) <= newest);
    Ok(again)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the names of segments with these first and last entries. Entry `n` has the time `10 * n`.
    fn names(ranges: &[(u64, u64)]) -> Vec<SegmentName> {
        let name = |(first, last): &(u64, u64)| format!("{last:012x}-{first:012x}-{}-{:032x}", 10 * last, 0);
        ranges.iter().map(|range| SegmentName::parse(&name(range)).expect("a name")).collect()
    }

    fn at(index: u64) -> Position {
        Position { index, time_ms: 10 * index }
    }

    #[test]
    fn a_path_leads_through_overlaps_and_ends_at_a_gap() {
        let all = names(&[(31, 40), (1, 10), (11, 15), (11, 20), (16, 18), (19, 25), (41, 50)]);
        assert_eq!(path(&all, 5), names(&[(1, 10), (11, 20), (19, 25)]));
        let reach = |from| Reach::of(&all, at(from));
        assert_eq!((reach(5).end, reach(5).resumes_at), (at(25), Some(31)));
        assert_eq!((reach(27).end, reach(27).resumes_at), (at(27), Some(31)));
        assert_eq!((reach(30).end, reach(30).resumes_at), (at(50), None));
        assert_eq!((reach(60).end, reach(60).segment), (at(60), None));
    }

    #[test]
    fn a_gap_matters_only_before_the_target() {
        let gap = Reach::of(&names(&[(1, 10), (21, 30)]), at(5));
        for until in [Until::End, Until::Index(11), Until::Time(101)] {
            assert_eq!(gap.break_before(until, None), Some(Break::Missing { first: 11, last: 20 }), "{until:?}");
        }
        assert_eq!((gap.break_before(Until::Index(10), None), gap.break_before(Until::Time(100), None)), (None, None));

        let whole = Reach::of(&names(&[(1, 10)]), at(5));
        assert_eq!(whole.break_before(Until::Index(11), Some(at(5))), Some(Break::Ends));
        assert_eq!(whole.break_before(Until::Time(150), Some(at(5))), None, "the cluster was idle, or has ended");
        assert_eq!(whole.break_before(Until::Time(150), Some(at(20))), Some(Break::Missing { first: 11, last: 20 }));
    }
}
