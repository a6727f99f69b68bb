//! `UploadScans`: records the holders whom a gate let in without a network. By the gate, or the door's seller. Since
//! version 6 of the cluster.
//!
//! - Each scan is decided as `AdmitIssue` decides it, with the scanner's time.
//! - The holder of a rejected scan is inside already, so the rejection is recorded as a conflict. Past the door's limit,
//!   a conflict is only in the reply.
//! - Since version 7, the scan of a ticket that was listed meanwhile ends the listing, unless it is paid for. A scan
//!   from before a postponement is ignored.
//! - Since version 12, a replaced gate uploads too. Its holder chooses the times and may have been dismissed, so only a
//!   scan from between the day before the show and the replacement uses a ticket up. Any other is a conflict.
//! - Since version 12, a scan of an earlier day is recorded as well, or is a double entry on that day.
//! - A repeated upload changes nothing and has the same reply.
//!
//! Stories: "offline scans report their conflicts", "an offline scan ends a listing", "a replaced gate uploads its
//! earlier scans".

use crate::command::{OfflineScan, Scanner};
use crate::entities::{Conflict, Door};
use crate::entry::door::admissions::Checkpoint;
use crate::entry::{Caller, Decided, Entry, settle};
use crate::limits::{CONFLICTS_PER_DOOR_MAX, SCANS_PER_UPLOAD_MAX};
use crate::outcome::{Refusal, Reply};
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

/// How long before the doors open the scans of a replaced gate count, in milliseconds.
const BEFORE_DOORS_MS: u64 = 24 * 3_600_000;

pub(crate) fn run<S: Write>(
    entry: &mut Entry<S>,
    caller: &Caller,
    scanner: &Scanner,
    scans: &[OfflineScan],
) -> Decided {
    let checkpoint = entry.checkpoint_or_replaced(caller, scanner)?;
    let door = checkpoint.door().ok_or(Refusal::ShowNotFound)?;
    if checkpoint.gate.is_none() {
        entry.own_door(caller, door.show, crate::entities::Permission::Door)?;
    }
    if scans.len() > SCANS_PER_UPLOAD_MAX {
        return Err(Refusal::TooManyTickets { max: SCANS_PER_UPLOAD_MAX as u32 }.into());
    }
    let conflicts = scans.iter().map(|scan| record(entry, &checkpoint, door, scan));
    Ok(Reply::Conflicts(conflicts.collect::<Result<_, _>>()?))
}

/// Records one scan, and returns its conflict.
fn record<S: Write>(
    entry: &mut Entry<S>,
    checkpoint: &Checkpoint,
    door: Door,
    scan: &OfflineScan,
) -> Result<Option<Refusal>, StoreError> {
    let OfflineScan { id, code, scanned_ms } = *scan;
    let key = [&door.key()[..], &scanned_ms.to_be_bytes(), &id.to_be_bytes(), code.ticket.as_bytes()].concat();
    if let Some(conflict) = entry.state.row::<Conflict>(Table::Conflicts, &key)? {
        return Ok(Some(conflict.refusal));
    }
    // The scan arrived before, even if it was undone or its ticket refunded since.
    if entry.last_scan(checkpoint, code, Some(id))?.is_some() {
        return Ok(None);
    }
    let scanned_ms = scanned_ms.min(entry.now_ms());
    if entry.state.is_for_earlier_date(Some(door.show), scanned_ms)? {
        return Ok(None);
    }
    let refusal = if counts(entry, checkpoint, door, scanned_ms)? {
        if settle(entry.ticket_at(checkpoint, code.ticket))?.is_ok() {
            entry.end_listing_of_used(code)?;
        }
        let Err(refusal) = settle(entry.admit(checkpoint, code, Some(id), scanned_ms))? else { return Ok(None) };
        refusal
    } else {
        Refusal::GateRevoked
    };
    if entry.state.door_counts(door)?.conflicts < CONFLICTS_PER_DOOR_MAX {
        let gate = checkpoint.name.clone();
        let conflict = Conflict { order: code.order, gate, scanned_ms, refusal: refusal.clone() };
        entry.state.insert(Table::Conflicts, &key, &conflict)?;
        entry.change_door(door, |counts| counts.conflicts += 1)?;
    }
    Ok(Some(refusal))
}

/// Returns whether a scan at this time can use a ticket up.
fn counts<S: Write>(
    entry: &mut Entry<S>,
    checkpoint: &Checkpoint,
    door: Door,
    scanned_ms: u64,
) -> Result<bool, StoreError> {
    let Some(replaced_ms) = checkpoint.replaced_ms else { return Ok(true) };
    let details = &entry.show_required(door.show)?.details;
    let doors_ms = details.doors_ms.unwrap_or(details.starts_ms);
    Ok((doors_ms.saturating_sub(BEFORE_DOORS_MS)..=replaced_ms).contains(&scanned_ms))
}
