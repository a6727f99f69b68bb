//! `PublishShow`: lists a show, and opens its sale. By its organiser. Since version 6 of the cluster.
//!
//! Rejected if another show with the same name, venue and start is published, or has loose tickets on sale, locked or
//! sold: a seat could then be sold in both. A repeated command changes nothing.
//!
//! Story: "a show is drafted and published".

use super::create_show::own_show;
use crate::entities::{ShowDetails, ShowStatus};
use crate::entry::{Caller, Decided, Entry, Stop};
use crate::event::EventType;
use crate::id::ShowId;
use crate::identity;
use crate::outcome::{Refusal, Reply};
use crate::storage::store::Write;

pub(crate) fn run<S: Write>(entry: &mut Entry<S>, caller: &Caller, id: ShowId) -> Decided {
    let show = own_show(entry, caller, id)?;
    entry.check_not_cancelled(Some(id))?;
    if show.status == ShowStatus::Published {
        return Ok(Reply::Show { show: id, version: show.version });
    }
    check_unique(entry, &show.details)?;
    let now_ms = entry.now_ms();
    let version = entry.update_show(id, EventType::ShowUpdated, |show| {
        show.status = ShowStatus::Published;
        show.schedule_reminder(now_ms);
    })?;
    Ok(Reply::Show { show: id, version })
}

/// Checks that no listed show has this name, venue and start.
pub(crate) fn check_unique<S: Write>(entry: &mut Entry<S>, details: &ShowDetails) -> Result<(), Stop> {
    for show in entry.state.shows_with_key(&identity::key_of_show(details))? {
        if entry.show_required(show)?.is_listed() {
            return Err(Refusal::ShowExists { show }.into());
        }
    }
    Ok(())
}
