//! Queries about tickets that were sold elsewhere. Empty below version 9 of the cluster.

use super::pages::{Cursor, List, Page, page};
use crate::entities::{Holding, ImportFile, ImportKey, Order, Personal, SectionNames, Ticket};
use crate::entry::box_office::imports::import_key;
use crate::id::{CategoryId, OrderId, ShowId, TicketId};
use crate::identity::{Digest, digest};
use crate::limits::{PAGE_SCAN_MAX, STEP_SCAN_MAX};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::validity::Code;

/// A ticket that a show has imported.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownTicket {
    /// Its first code, for which its barcode stands. It may be void by now.
    pub code: Code,
    /// The ticket that its order has for it now, which differs after an exchange. `None` after a refund.
    pub held: Option<TicketId>,
}

pub fn imported_ticket<S: Read>(
    state: &State<S>,
    show: ShowId,
    key: ImportKey,
) -> Result<Option<KnownTicket>, StoreError> {
    let row: Option<(TicketId, OrderId)> = state.row(Table::ImportedTickets, &key.bytes(show))?;
    let Some((ticket, id)) = row else { return Ok(None) };
    let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
    let held = order.first_line_of(ticket).map(|at| order.lines[at].ticket);
    let held = held.filter(|held| !order.has_returned(*held) && !order.refunds.refunding.contains(held));
    Ok(Some(KnownTicket { code: Code { ticket, order: id, issue: 0 }, held }))
}

/// Returns the tickets that a show has imported, in the order of their digests. One that has got its barcode later
/// comes twice.
pub fn imported_tickets<S: Read>(
    state: &State<S>,
    show: ShowId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<KnownTicket>, StoreError> {
    let list = List { table: Table::ImportedTickets, prefix: show.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |bytes| {
        let key = ImportKey::at_end(bytes).ok_or_else(|| corrupt(list.table, bytes, "malformed key"))?;
        imported_ticket(state, show, key)
    })
}

/// Returns the digest of the barcode that stands for a code, if there is one.
pub fn barcode_of<S: Read>(state: &State<S>, code: Code) -> Result<Option<Digest>, StoreError> {
    if code.issue > 0 { Ok(None) } else { state.row(Table::Barcodes, &keys::pair(code.ticket.0, code.order.0)) }
}

/// Returns whether a later list can give a ticket its price: it has none, and is neither resold nor in a refund.
pub fn lacks_price<S: Read>(state: &State<S>, known: KnownTicket) -> Result<bool, StoreError> {
    let Some(held) = known.held else { return Ok(false) };
    let ticket: Ticket = state.row_required(Table::Tickets, held.as_bytes())?;
    let is_own = ticket.holding == Holding::Sold { order: known.code.order } && ticket.custody.resold_as.is_none();
    if !is_own || ticket.price_minor > 0 {
        return Ok(false);
    }
    let order: Order = state.row_required(Table::Orders, known.code.order.as_bytes())?;
    let refunds = state.refunds_of(known.code.order, &order)?;
    Ok(refunds.iter().flat_map(|(_, refund)| &refund.lines).all(|line| line.ticket != held))
}

/// A seat of a plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LabelledSeat {
    /// Its section, row and label.
    pub labels: [String; 3],
    pub ticket: TicketId,
    pub category: CategoryId,
}

/// Returns the seats with these rows and labels, in all sections. `None` if that takes more than [`PAGE_SCAN_MAX`]
/// reads, or if the plan is older than the list of its sections.
pub fn seats_labelled<S: Read>(
    state: &State<S>,
    show: ShowId,
    wanted: &[(String, String)],
) -> Result<Option<Vec<LabelledSeat>>, StoreError> {
    let Some(first) = super::seating::segments(state, show, None, None, 1)?.rows.pop() else { return Ok(None) };
    let SectionNames(sections) = state.row(Table::SectionNames, show.as_bytes())?.unwrap_or_default();
    if !sections.contains(&first.seats.section) || sections.len() * wanted.len() > PAGE_SCAN_MAX {
        return Ok(None);
    }
    let (row_of_show, mut found) = (super::shows::show(state, show)?, Vec::<LabelledSeat>::new());
    for (row, label) in wanted {
        for section in &sections {
            for id in state.tickets_at_seat(show, &digest(&[section, row, label]), PAGE_SCAN_MAX)? {
                let ticket: Ticket = state.row_required(Table::Tickets, id.as_bytes())?;
                let Some(category) = ticket.allocation.map(|it| it.category) else { continue };
                let is_live = row_of_show.as_ref().is_some_and(|it| it.has_category(category));
                if is_live && found.iter().all(|seat| seat.ticket != id) {
                    found.push(LabelledSeat { labels: [section, row, label].map(String::clone), ticket: id, category });
                }
            }
        }
    }
    Ok(Some(found))
}

/// The buyer of an imported order, as the order has them today. A text is empty if it has none.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ImportedBuyer {
    /// The order's number in the other system.
    pub order: String,
    pub name: String,
    pub email: String,
}

pub fn imported_buyer<S: Read>(state: &State<S>, id: OrderId) -> Result<ImportedBuyer, StoreError> {
    let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
    let personal: Option<Personal> = state.row(Table::Personal, order.user.as_bytes())?;
    Ok(ImportedBuyer {
        name: state.shown_name(order.user, id)?.unwrap_or_default(),
        email: personal.map(|personal| personal.email).unwrap_or_default(),
        order: order.tagged.external_id.unwrap_or_default(),
    })
}

/// A ticket that a file has created. Since version 10 of the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FileTicket {
    pub key: ImportKey,
    /// Its first code.
    pub code: Code,
    /// The reason why it stays if the import is undone. `None` if it becomes void.
    pub used: Option<TicketUse>,
}

/// Something that has happened to an imported ticket since its import.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TicketUse {
    Admitted,
    Exchanged,
    /// Somebody else has accepted it, or can still do so.
    SentOn,
    /// Also in part, or by a later list.
    Refunded,
}

/// Returns the ticket with this key, if the file has created it.
pub fn ticket_of_file<S: Read>(
    state: &State<S>,
    show: ShowId,
    file: ImportFile,
    key: ImportKey,
) -> Result<Option<FileTicket>, StoreError> {
    if state.store.get(Table::ImportsByFile, &file.bytes(show, key))?.is_none() {
        return Ok(None);
    }
    let Some(known) = imported_ticket(state, show, key)? else { return Ok(None) };
    Ok(Some(FileTicket { key, code: known.code, used: use_of(state, known)? }))
}

/// Returns the tickets that a file has created for a show, and that were not undone.
pub fn tickets_of_file<S: Read>(
    state: &State<S>,
    show: ShowId,
    file: ImportFile,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<FileTicket>, StoreError> {
    let prefix = file.prefix(show);
    let list = List { table: Table::ImportsByFile, prefix: &prefix, order: Direction::Ascending };
    page(state, &list, after, limit, |bytes| {
        let key = ImportKey::at_end(bytes).ok_or_else(|| corrupt(list.table, bytes, "malformed key"))?;
        ticket_of_file(state, show, file, key)
    })
}

/// Returns a step of the files that have tickets of a show. Until [`State::is_filled`], it passes over the files of
/// all shows, and reads two keys of each.
pub fn files_of_show<S: Read>(
    state: &State<S>,
    show: ShowId,
    after: Option<&Cursor>,
) -> Result<Page<ImportFile>, StoreError> {
    if state.is_filled() {
        let list = List { table: Table::Imports, prefix: show.as_bytes(), order: Direction::Ascending };
        return page(state, &list, after, STEP_SCAN_MAX, |key| Ok(key.last_chunk().copied().map(ImportFile)));
    }
    let first = |table, from: &[u8], to: Option<Vec<u8>>| {
        let rows = state.store.range(table, from, to.as_deref(), Direction::Ascending, 1)?;
        Ok::<_, StoreError>(rows.into_iter().next().map(|(key, _)| key))
    };
    let (table, mut rows) = (Table::ImportsByFile, Vec::new());
    if first(Table::ImportedTickets, show.as_bytes(), prefix_end(show.as_bytes()))?.is_none() {
        return Ok(Page { rows, next: None });
    }
    let mut last = after.cloned();
    for _ in 0..STEP_SCAN_MAX {
        let from = last.as_ref().map_or(Some(Vec::new()), |last| prefix_end(last.key()));
        let Some(key) = from.map_or(Ok(None), |from| first(table, &from, None))? else {
            return Ok(Page { rows, next: None });
        };
        let file = ImportFile(*key.first_chunk().ok_or_else(|| corrupt(table, &key, "short key"))?);
        let prefix = file.prefix(show);
        rows.extend(first(table, &prefix, prefix_end(&prefix))?.map(|_| file));
        last = Some(Cursor::at(&file.0));
    }
    Ok(Page { rows, next: last })
}

/// Counts a page of [`tickets_of_file`] without reading the tickets. Returns their number, and the start of the next.
pub fn count_of_file<S: Read>(
    state: &State<S>,
    show: ShowId,
    file: ImportFile,
    after: Option<&Cursor>,
) -> Result<(usize, Option<Cursor>), StoreError> {
    let prefix = file.prefix(show);
    if after.is_none() && state.is_filled() {
        return Ok((state.row::<u32>(Table::Imports, &import_key(&prefix)?)?.unwrap_or(0) as usize, None));
    }
    let (from, to) = (after.map_or(prefix.clone(), |last| [last.key(), &[0]].concat()), prefix_end(&prefix));
    let rows = state.store.range(Table::ImportsByFile, &from, to.as_deref(), Direction::Ascending, PAGE_SCAN_MAX)?;
    Ok((rows.len(), rows.last().filter(|_| rows.len() == PAGE_SCAN_MAX).map(|(key, _)| Cursor::at(key))))
}

fn use_of<S: Read>(state: &State<S>, known: KnownTicket) -> Result<Option<TicketUse>, StoreError> {
    let Code { ticket: id, order: order_id, .. } = known.code;
    let order: Order = state.row_required(Table::Orders, order_id.as_bytes())?;
    let ticket: Ticket = state.row_required(Table::Tickets, id.as_bytes())?;
    let refunds = state.refunds_of(order_id, &order)?;
    let has_refund = refunds.iter().flat_map(|(_, refund)| &refund.lines).any(|line| line.ticket == id);
    Ok(if order.exchanged().iter().any(|old| old.ticket == id) {
        Some(TicketUse::Exchanged)
    } else if known.held.is_none() || has_refund {
        Some(TicketUse::Refunded)
    } else if state.admission(id)?.is_some_and(|admission| admission.order == order_id) {
        Some(TicketUse::Admitted)
    } else if ticket.custody.holder.is_some() || ticket.custody.offer.is_some() {
        Some(TicketUse::SentOn)
    } else {
        None
    })
}
