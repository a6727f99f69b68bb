//! `MessageHolders`: sends a message to each payer of a season's seats, or to each who can still renew one in it. By its
//! organiser.
//!
//! It is a message of the first coming date, or else of the last that is not cancelled, and counts against its limit.
//!
//! Story: "holders renew their seats".

use crate::commands::shows::message_buyers;
use crate::entities::{Holders, Permission, SeasonJob};
use crate::entry::{Caller, Decided, Entry};
use crate::id::SeasonId;
use crate::outcome::{Reply, SeasonField, SeasonRefusal};
use crate::storage::store::Write;
use crate::storage::tables::Table;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    id: SeasonId,
    message: &str,
    invites: bool,
) -> Decided {
    let season = entry.permitted_season(caller, id, Permission::Shows)?;
    let holders = match season.renews {
        _ if !invites => Holders::OfSeason(id),
        None => return Err(SeasonRefusal::Invalid(SeasonField::Renews).into()),
        Some(_) => season.open_renewal(entry.now_ms()).ok_or(SeasonRefusal::RenewalOver)?.holders,
    };
    let mut last = None;
    for date in &season.dates {
        last = if entry.is_cancelled(Some(*date))? { last } else { Some(*date) };
    }
    let show = entry.coming_dates(&season)?.first().map(|at| season.dates[*at]).or(last).ok_or(SeasonRefusal::Over)?;
    let reply = message_buyers::run(entry, caller, show, message)?;
    if let Reply::ShowJob { job, .. } = reply {
        entry.state.insert(Table::SeasonJobs, job.as_bytes(), &SeasonJob { season: id, holders })?;
    }
    Ok(reply)
}
