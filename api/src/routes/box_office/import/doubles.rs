//! Notices that a list would double tickets, because an earlier import has read them from other columns.

use std::collections::HashSet;

use holdfast_intake::sales::{Doubt, Sale, Stored, Topic, repeated_line};
use holdfast_ledger::entities::{ImportFile, Show};
use holdfast_ledger::id::{ShowId, TicketId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, KnownTicket};
use holdfast_ledger::storage::store::StoreError;
use holdfast_raft::node::Consistency;

use super::compare::Changes;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The pages of a date's imported tickets that are compared. Their keys are digests, so they are a fair sample.
const PAGES_MAX: usize = 50;
/// The number of new tickets that are compared.
const NEW_MAX: usize = 10_000;
const ADVICE: &str = "Choose the columns of that import, or undo it first";

pub fn stored(state: &Ledger, ticket: KnownTicket) -> Result<Stored, StoreError> {
    let has_barcode = query::barcode_of(state, ticket.code)?.is_some();
    Ok(Stored { ticket, has_barcode, buyer: query::imported_buyer(state, ticket.code.order)? })
}

/// Returns whether the list lacks unused tickets of its own file. Another reading changes most keys, so one page of
/// them shows it.
async fn lacks_own(app: &App, show: ShowId, file: ImportFile, listed: &HashSet<TicketId>) -> Result<bool, ApiError> {
    let read = |state: &Ledger| query::tickets_of_file(state, show, file, None, PAGE_ROWS_MAX);
    let earlier = app.read(Consistency::Stale, read).await?.value.rows;
    Ok(earlier.iter().any(|it| it.used.is_none() && !listed.contains(&it.code.ticket)))
}

/// Returns valid imported tickets of a date that the list lacks.
async fn lacking(app: &App, show: ShowId, listed: &HashSet<TicketId>) -> Result<Vec<Stored>, ApiError> {
    let (mut all, mut after) = (Vec::new(), None);
    for _ in 0..PAGES_MAX {
        let read = |state: &Ledger| {
            let page = query::imported_tickets(state, show, after.as_ref(), PAGE_ROWS_MAX)?;
            let others = page.rows.into_iter().filter(|it| it.held.is_some() && !listed.contains(&it.code.ticket));
            Ok::<_, StoreError>((others.map(|it| stored(state, it)).collect::<Result<Vec<_>, _>>()?, page.next))
        };
        let (some, next) = app.read(Consistency::Stale, read).await?.value;
        all.extend(some);
        after = next;
        if after.is_none() {
            break;
        }
        tokio::task::yield_now().await;
    }
    Ok(all)
}

/// `files` has both identities of the list's file: with its dates, and without them.
pub async fn doubt(
    app: &App,
    all: &[(ShowId, &Show, Changes)],
    files: [ImportFile; 2],
) -> Result<Option<Doubt>, ApiError> {
    if all.iter().all(|(.., changes)| changes.new.is_empty()) {
        return Ok(None);
    }
    let doubt = |text: String| Ok(Some(Doubt::new(Topic::New, format!("{text}. {ADVICE}"), Vec::new())));
    for (id, show, changes) in all {
        for file in files {
            if lacks_own(app, *id, file, &changes.listed).await? {
                return doubt(
                    "This file was imported before and read in another way, so its tickets would be here twice".into(),
                );
            }
        }
        let own: Vec<Sale> = changes.new.iter().take(NEW_MAX).map(|it| it.sale.clone()).collect();
        let lacking = if own.is_empty() { Vec::new() } else { lacking(app, *id, &changes.listed).await? };
        if lacking.is_empty() {
            continue;
        }
        let find = move || repeated_line(own.iter(), &lacking);
        if let Some((line, buyer)) = app.file_workers.run(show.organiser, find).await? {
            return doubt(format!(
                "Line {line} counts as new, but “{buyer}” has an imported ticket that no line matches. If the earlier list \
                 was read in another way, its tickets would be here twice"
            ));
        }
    }
    Ok(None)
}
