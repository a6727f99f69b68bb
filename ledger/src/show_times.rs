//! The times by which commands, pages and emails decide how long a show lasts.
//!
//! A show need not state its end. For the erasure of its organiser, it is then over at `Show::lasts_until_ms`. Commands
//! depend on all values here but [`RUNNING_MS`] and [`CURRENT_MS`], so changing one needs a new cluster version.

const HOUR_MS: u64 = 3_600_000;

/// A show without an end accepts exchanges for this long after its start, or after the later end of its sale. It
/// accepts late money for this long after its start.
pub const USUAL_LENGTH_MS: u64 = 6 * HOUR_MS;
/// For payouts, a show without an end is over this long after its start.
pub const PAYOUT_LENGTH_MS: u64 = 24 * HOUR_MS;
/// A buyer's pages count a show as running for at least this long after its start.
pub const RUNNING_MS: u64 = 12 * HOUR_MS;
/// Emails include a show's tickets for at least this long after its start. Its seller's list keeps it for this long
/// after its end, or else its start.
pub const CURRENT_MS: u64 = 24 * HOUR_MS;
/// A deadline before the year 2000 means "never". It was 0, unless a move has shifted it.
pub const NEVER_BEFORE_MS: u64 = 946_684_800_000;

/// Returns whether a show lasts longer than 24 hours, so that its tickets admit once a day.
pub fn lasts_several_days(starts_ms: u64, ends_ms: u64) -> bool {
    ends_ms > starts_ms + 24 * HOUR_MS
}
