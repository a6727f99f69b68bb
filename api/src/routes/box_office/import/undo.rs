//! Finds the tickets that a file has created, to take them back.
//!
//! The ledger lists them by the file's digest. So the file is not read, and the choices of its import do not matter.

use std::collections::HashSet;

use holdfast_events::wire::Price;
use holdfast_ledger::command::Command;
use holdfast_ledger::entities::{Category, ImportFile, ImportKey, Show};
use holdfast_ledger::id::{CategoryId, OrderId, ShowId};
use holdfast_ledger::limits::PAGE_ROWS_MAX;
use holdfast_ledger::query::{self, FileTicket, TicketUse};
use holdfast_ledger::storage::store::StoreError;
use holdfast_model::imports::{ImportProgress, ImportSums, ImportedDate, KeptReason, KeptTicket};
use holdfast_raft::node::Consistency;

use super::batches::{BATCH_TICKETS, Batch};
use super::dates;
use super::places::Places;
use crate::app::{App, Ledger};
use crate::wire::error::ApiError;

/// The most tickets that a response names as kept.
const KEPT_MAX: usize = 100;
const NOTHING: &str = "This file has no tickets here: it was undone already, has only cancelled tickets, or was imported \
    with other content or on another date. Imports from before cluster version 10 cannot be undone";
const WAITING: &str =
    "People are on the waiting list, and are offered these places at once. A corrected file may not fit then";
const EMAILED: &str = "Some of these tickets have an email address. Codes that their buyers got by email or have saved stop \
    admitting, and nobody is told. So email the new tickets with the next import. For one wrong address, choose “Correct \
    the address” on its order instead";

enum Found {
    Kept(KeptTicket),
    Void(Void),
}

/// A ticket that becomes void.
struct Void {
    key: ImportKey,
    order: OrderId,
    /// The order's number in the file, which several orders share if its tickets have different names.
    number: Option<String>,
    price_minor: u64,
    /// The category in which its place goes on sale.
    on_sale_in: Option<CategoryId>,
    has_email: bool,
}

fn read(state: &Ledger, show: ShowId, found: FileTicket) -> Result<Option<Found>, StoreError> {
    let FileTicket { key, code, used } = found;
    let Some((order, ticket)) = query::order(state, code.order)?.zip(query::ticket(state, code.ticket)?) else {
        return Ok(None);
    };
    let reason = match used {
        Some(TicketUse::Admitted) => KeptReason::Admitted,
        Some(TicketUse::Exchanged) => KeptReason::Exchanged,
        Some(TicketUse::SentOn) => KeptReason::SentOn,
        Some(TicketUse::Refunded) => KeptReason::Refunded,
        None => {
            let price_minor = order.first_line_of(code.ticket).map_or(0, |at| order.lines[at].price_minor);
            let number = order.tagged.external_id;
            let on_sale_in = ticket.allocation.filter(|_| !ticket.is_kept_back()).map(|it| it.category);
            let has_email = query::personal(state, order.user)?.is_some_and(|buyer| !buyer.email.is_empty());
            return Ok(Some(Found::Void(Void { key, order: code.order, number, price_minor, on_sale_in, has_email })));
        }
    };
    let buyer = query::imported_buyer(state, code.order)?;
    let is_valid = query::imported_ticket(state, show, key)?.is_some_and(|known| known.held.is_some());
    let is_partly_refunded = is_valid && used == Some(TicketUse::Refunded);
    let (order, name, title) = (buyer.order, buyer.name, ticket.title);
    let seat = super::compare::seat_name(ticket.details);
    Ok(Some(Found::Kept(KeptTicket {
        show_id: show,
        order_id: code.order,
        order,
        name,
        title,
        seat,
        reason,
        is_partly_refunded,
    })))
}

async fn tickets(app: &App, show: ShowId, file: ImportFile) -> Result<Vec<Found>, ApiError> {
    let (mut all, mut after) = (Vec::new(), None);
    loop {
        let page = |state: &Ledger| {
            let page = query::tickets_of_file(state, show, file, after.as_ref(), PAGE_ROWS_MAX)?;
            let rows = page.rows.into_iter().map(|found| read(state, show, found));
            Ok((rows.collect::<Result<Vec<_>, StoreError>>()?, page.next))
        };
        let (rows, next) = app.read(Consistency::Stale, page).await?.value;
        all.extend(rows.into_iter().flatten());
        after = next;
        tokio::task::yield_now().await;
        if after.is_none() {
            return Ok(all);
        }
    }
}

/// Returns what undoing a file changes, and the commands for that. The file has one identity that reaches only the
/// `own` date, because the same list may be right on another, and one for all dates if it is read with its dates.
pub async fn plan(
    app: &App,
    dates: &[(ShowId, Show)],
    own: ShowId,
    (of_own, of_all): (ImportFile, Option<ImportFile>),
) -> Result<(ImportProgress, Vec<Batch>), ApiError> {
    let (mut progress, mut batches) = (ImportProgress::default(), Vec::new());
    let (mut has_waiting, mut has_emails) = (false, false);
    for (id, show) in dates {
        let (mut voids, mut known) = (Vec::new(), 0);
        for file in (*id == own).then_some(of_own).into_iter().chain(of_all) {
            let earlier = voids.len();
            for found in tickets(app, *id, file).await? {
                match found {
                    Found::Void(void) => voids.push(void),
                    Found::Kept(kept) => {
                        known += 1;
                        progress.kept.extend((progress.kept.len() < KEPT_MAX).then_some(kept));
                    }
                }
            }
            batches.extend(voids[earlier..].chunks(BATCH_TICKETS).map(|some| {
                let keys = some.iter().map(|void| void.key).collect();
                let command = Command::UndoImport { show: *id, file, keys, tagged: Default::default() };
                Batch { command, size: some.len(), emails: 0 }
            }));
        }
        if known + voids.len() > 0 {
            let categories = app.read(Consistency::Stale, |state| query::categories(state, show)).await?.value;
            has_waiting |=
                !voids.is_empty() && categories.iter().any(|(_, it)| it.waiting.iter().any(|count| *count > 0));
            has_emails |= voids.iter().any(|void| void.has_email);
            let sums = Some(sums(show, &categories, &voids));
            progress.dates.push(ImportedDate { known, cancelled: voids.len(), sums, ..dates::unchanged(*id, show) });
            progress.known += known;
            progress.left += voids.len();
        }
    }
    progress.notes.extend(progress.dates.is_empty().then(|| NOTHING.to_string()));
    progress.notes.extend(has_emails.then(|| EMAILED.to_string()));
    progress.notes.extend(has_waiting.then(|| WAITING.to_string()));
    progress.warnings = progress.notes.clone();
    Ok((progress, batches))
}

fn sums(show: &Show, categories: &[(CategoryId, Category)], voids: &[Void]) -> ImportSums {
    let mut places = Places::new(show, categories);
    voids.iter().filter_map(|void| void.on_sale_in).for_each(|category| places.release(category));
    let orders: HashSet<_> = voids.iter().map(|void| void.number.as_deref().ok_or(void.order)).collect();
    ImportSums {
        add_ons: 0,
        tickets: voids.len(),
        orders: orders.len(),
        paid: Price::new(voids.iter().map(|void| void.price_minor).sum(), show.currency),
        free_after: places.free(),
    }
}
