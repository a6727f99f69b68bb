//! `ReviseShow`: replaces the details of a show. By its organiser. Since version 6 of the cluster.
//!
//! - Tickets read name, venue and times from their show, so the change is one write.
//! - A new name, venue or start moves a published show. Live orders are refused once with the change, and the sweep
//!   reports it as a correction of each sold ticket. Codes stay valid.
//! - Doors and an end of the sale that were before the start stay before it, unless they are changed too.
//! - A lower limit for each buyer takes nothing from those who have more.
//!
//! Story: "a moved show tells its buyers".

use super::create_show::own_show;
use super::publish_show::check_unique;
use crate::entities::{Move, ShowDetails, ShowStatus};
use crate::entry::{Caller, Decided, Entry};
use crate::event::EventType;
use crate::id::ShowId;
use crate::identity::{key_of_show, sale_end_after_move};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;
use crate::validate::check_show;

pub(super) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: ShowId,
    details: &ShowDetails,
    version: Option<u64>,
) -> Decided {
    let show = own_show(entry, caller, id)?;
    if version.is_some_and(|version| version != show.version) {
        return Err(Refusal::VersionMismatch { version: show.version }.into());
    }
    let was = show.details;
    let follow = |times_ms| sale_end_after_move(times_ms, was.starts_ms, details.starts_ms);
    let sale_ends_ms = follow([was.sale_ends_ms, details.sale_ends_ms]);
    let details = ShowDetails { sale_ends_ms, doors_ms: follow([was.doors_ms, details.doors_ms]), ..details.clone() };
    check_show(&details)?;
    if show.status == ShowStatus::Draft || key_of_show(&was) == key_of_show(&details) {
        let version = entry.update_show(id, EventType::ShowUpdated, |show| show.details = details)?;
        return Ok(Reply::Show { show: id, version });
    }
    check_unique(entry, &details)?;
    let moved = Move { id: entry.mint(), name: was.name, venue: was.venue, starts_ms: was.starts_ms };
    let version = entry.update_show(id, EventType::ShowMoved, |show| {
        show.details = details;
        show.moved = Some(moved);
    })?;
    entry.begin_move_notices(id)?;
    Ok(Reply::Show { show: id, version })
}
