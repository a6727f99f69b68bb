//! The barcodes of imported tickets and of seasons' cards. Only a door looks them up, because some can be guessed.

use holdfast_intake::sales::BARCODE_CHARS;
use holdfast_ledger::entities::ImportKey;
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query;
use holdfast_ledger::validity::Code;
use holdfast_raft::node::Consistency;

use super::staff::Staff;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The other dates that are searched begin this long before the door's.
const EARLIER_DATES_MS: u64 = 30 * 24 * 60 * 60 * 1_000;

/// Returns the code for which a barcode stands at this door. If only another date of the production has it, that
/// ticket's code is returned, so that staff can tell its holder the date.
pub async fn code_of(app: &App, staff: &Staff, text: &str) -> Result<Option<Code>, ApiError> {
    let barcode = text.trim();
    if !BARCODE_CHARS.contains(&barcode.chars().count()) {
        return Ok(None);
    }
    let find = |state: &Ledger| {
        let on = |show| query::imported_ticket(state, show, ImportKey::of_barcode(show, barcode));
        if let Some(known) = on(staff.door.show)? {
            return Ok(Some(known.code));
        }
        if let Some(code) = query::code_of_card(state, staff.door.show, barcode)? {
            return Ok(Some(code));
        }
        let from_ms = staff.show.details.starts_ms.saturating_sub(EARLIER_DATES_MS);
        for (date, _) in query::dates_of_production(state, &staff.show, from_ms, None, PAGE_ROWS_MAX)?.rows {
            if let Some(known) = on(date)? {
                return Ok(Some(known.code));
            }
        }
        Ok(None)
    };
    let seen = app.read(Consistency::Stale, find).await?.value;
    match seen {
        // This node may not have applied the import or the sale yet.
        None => Ok(app.read(Consistency::Linearizable, find).await?.value),
        code => Ok(code),
    }
}
