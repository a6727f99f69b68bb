//! Queries about who holds a ticket, and about transfers and resales.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use super::answers::{TicketQuestions, ticket_questions};
use super::order_rows::OrderRows;
use super::pages::{Cursor, List, Page, id_at_end, page};
use super::tickets::{LastShow, ticket_required};
use crate::entities::{Admission, Card, Offer, Order, OrderStatus, Resale, Ticket, Transfer, TransferStatus, User};
use crate::id::{ID_BYTES, OrderId, SeasonId, ShowId, TicketId, TransferId, UserId};
use crate::limits::{PAGE_ROWS_MAX, PAGE_SCAN_MAX};
use crate::outcome::Obstacle;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError, prefix_end};
use crate::storage::tables::Table;
use crate::validity::{Code, Purchase, ResaleTerms, Validity, Void, resale_end_ms};

pub fn transfer<S: Read>(state: &State<S>, id: TransferId) -> Result<Option<Transfer>, StoreError> {
    state.row(Table::Transfers, id.as_bytes())
}

/// Returns a ticket with `order`, or else with the order that has bought it.
fn purchase<S: Read>(state: &State<S>, id: TicketId, order: Option<OrderId>) -> Result<Option<Purchase>, StoreError> {
    let mut shows = LastShow::default();
    let Some(ticket) = shows.ticket(state, id)? else { return Ok(None) };
    let Some(order_id) = order.or(ticket.bought_by()) else { return Ok(None) };
    let Some(order) = super::orders::order(state, order_id)? else { return Ok(None) };
    let show = ticket.show.map(|show| shows.required(state, show).cloned()).transpose()?;
    Purchase::read(state, (id, ticket), (order_id, order), show, true).map(Some)
}

/// Returns whether a code is valid.
pub fn validity<S: Read>(state: &State<S>, code: Code) -> Result<Validity, StoreError> {
    let found = purchase(state, code.ticket, Some(code.order))?;
    Ok(found.map_or(Err(Void::NotFound), |sold| sold.validity(code.issue)))
}

/// Returns the valid code of a ticket and its holder, if it has one.
pub fn valid_code<S: Read>(state: &State<S>, ticket: TicketId) -> Result<Option<(Code, UserId)>, StoreError> {
    let Some(sold) = purchase(state, ticket, None)? else { return Ok(None) };
    let code = sold.code();
    Ok(sold.validity(code.issue).ok().map(|holder| (code, holder)))
}

/// A ticket as its holder sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldTicket {
    pub code: Code,
    pub ticket: Ticket,
    pub holder: UserId,
    /// The price that the holder has paid. `None` if somebody else has.
    pub paid_minor: Option<u64>,
    pub admission: Option<Admission>,
    pub transfer: Option<TransferId>,
    /// The ticket's resale and its listing. The code is suspended meanwhile.
    pub resale: Option<(Resale, Ticket)>,
    pub cannot_send: Option<Obstacle>,
    pub resale_terms: Result<ResaleTerms, Obstacle>,
    pub questions: TicketQuestions,
    /// The card that stands for this code.
    pub card: Option<HeldCard>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldCard {
    pub season: SeasonId,
    pub season_name: String,
    /// The position of its seat in the order.
    pub seat: usize,
    pub card: Card,
}

/// Returns a ticket if `user` holds it, and its code is valid or suspended.
pub fn held_ticket<S: Read>(
    state: &State<S>,
    user: UserId,
    ticket: TicketId,
    now_ms: u64,
) -> Result<Option<HeldTicket>, StoreError> {
    let Some(sold) = purchase(state, ticket, None)? else { return Ok(None) };
    let refundable_minor = state.refundable(sold.order_id, ticket)?;
    held(state, user, sold, refundable_minor, now_ms)
}

fn held<S: Read>(
    state: &State<S>,
    user: UserId,
    mut sold: Purchase,
    refundable_minor: u64,
    now_ms: u64,
) -> Result<Option<HeldTicket>, StoreError> {
    let code = sold.code();
    if sold.ticket.holder(&sold.order) != user || sold.validity(code.issue).is_err_and(|it| it != Void::Listed) {
        return Ok(None);
    }
    let (mut transfer, mut resale) = (None, None);
    match sold.ticket.custody.offer {
        Some(Offer::Transfer(id)) => {
            let row: Transfer = state.row_required(Table::Transfers, id.as_bytes())?;
            transfer = (row.status_at(now_ms) == TransferStatus::Offered).then_some(id);
            sold.ticket.custody.offer = transfer.map(Offer::Transfer);
        }
        Some(Offer::Resale(id)) => {
            let row: Resale = state.row_required(Table::Resales, id.as_bytes())?;
            let allowed_ms = resale_end_ms(&sold.ticket, sold.show.as_ref(), now_ms, state.meta.version);
            let ends_ms = row.ends_ms.min(allowed_ms.unwrap_or(now_ms));
            resale = Some((Resale { ends_ms, ..row }, ticket_required(state, row.listing)?));
        }
        None => {}
    }
    let line = sold.order.lines.iter().find(|line| line.ticket == sold.id && sold.order.user == user);
    let card = sold.order.season().filter(|_| sold.order.user == user).and_then(|season| {
        let (seat, card) = season.card_for(code.ticket, code.issue)?;
        Some(HeldCard { season: season.id, season_name: season.name.clone(), seat, card })
    });
    Ok(Some(HeldTicket {
        code,
        card,
        holder: user,
        paid_minor: line.map(|line| line.price_minor),
        transfer,
        resale,
        cannot_send: sold.check_offer(user, now_ms).err(),
        resale_terms: sold.check_resale(state, user, now_ms, refundable_minor),
        questions: ticket_questions(state, &sold)?,
        admission: sold.admission,
        ticket: sold.ticket,
    }))
}

/// The tickets of one order that a user holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldTickets {
    pub order: OrderId,
    pub row: Order,
    /// In the order of the order's lines.
    pub tickets: Vec<HeldTicket>,
}

/// Returns the tickets of an order that `user` holds, or `None` if the order is unknown.
pub fn held_of_order<S: Read>(
    state: &State<S>,
    user: UserId,
    order: OrderId,
    now_ms: u64,
) -> Result<Option<HeldTickets>, StoreError> {
    let Some(row) = super::orders::order(state, order)? else { return Ok(None) };
    if row.status != OrderStatus::Complete {
        return Ok(Some(HeldTickets { order, row, tickets: Vec::new() }));
    }
    held_in(state, user, &OrderRows::read(state, order, &row)?, now_ms).map(Some)
}

/// Like [`held_of_order`], for a caller who has read the order's rows.
pub fn held_in<S: Read>(
    state: &State<S>,
    user: UserId,
    rows: &OrderRows,
    now_ms: u64,
) -> Result<HeldTickets, StoreError> {
    let (order, mut tickets) = (rows.order, Vec::new());
    if order.status == OrderStatus::Complete {
        let refundable = match order.refunds.count == 0 && order.refunded_minor == 0 {
            // If its whole payment goes back, nobody holds the tickets.
            true => order.lines.iter().map(|line| line.price_minor).collect(),
            false => state.refundable_lines(rows.id, order)?,
        };
        for (line, refundable_minor) in order.lines.iter().zip(refundable) {
            let Some(ticket) = rows.existing(line.ticket) else { continue };
            let sold = Purchase {
                id: line.ticket,
                ticket: ticket.clone(),
                order_id: rows.id,
                order: order.clone(),
                show: ticket.show.map(|show| rows.show(state, show).map(Arc::unwrap_or_clone)).transpose()?,
                admission: rows.admissions.get(&line.ticket).cloned(),
                payment: rows.last_payment.clone(),
                counts_lost_dispute: true,
            };
            tickets.extend(held(state, user, sold, refundable_minor, now_ms)?);
        }
    }
    Ok(HeldTickets { order: rows.id, row: order.clone(), tickets })
}

/// Returns the tickets that a user has bought or received and still holds, by order, newest first. `limit` counts
/// orders.
pub fn tickets_held<S: Read>(
    state: &State<S>,
    user: UserId,
    now_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<HeldTickets>, StoreError> {
    page_of_held(state, user, (after, limit), |order| held_of_order(state, user, order, now_ms))
}

/// Returns the first page of [`tickets_held`] for the payer of an order, which is not read again.
pub fn tickets_held_by_payer<S: Read>(
    state: &State<S>,
    rows: &OrderRows,
    now_ms: u64,
    limit: usize,
) -> Result<Page<HeldTickets>, StoreError> {
    let user = rows.order.user;
    page_of_held(state, user, (None, limit), |order| match order == rows.id {
        true => held_in(state, user, rows, now_ms).map(Some),
        false => held_of_order(state, user, order, now_ms),
    })
}

fn page_of_held<S: Read>(
    state: &State<S>,
    user: UserId,
    (after, limit): (Option<&Cursor>, usize),
    held_of: impl Fn(OrderId) -> Result<Option<HeldTickets>, StoreError>,
) -> Result<Page<HeldTickets>, StoreError> {
    let limit = limit.clamp(1, PAGE_ROWS_MAX);
    let (mut rows, mut last) = (Vec::new(), after.cloned());
    for _ in 0..PAGE_SCAN_MAX {
        let Some(order) = order_before(state, user, last.as_ref())? else { return Ok(Page { rows, next: None }) };
        if rows.len() == limit {
            break;
        }
        rows.extend(held_of(order)?.filter(|held| !held.tickets.is_empty()));
        last = Some(Cursor::at(&keys::pair(user.0, order.0)));
    }
    Ok(Page { rows, next: last })
}

/// Returns the newest order before a cursor that a user has placed, or of which they have received a ticket. The keys
/// of both indexes begin with user and order.
fn order_before<S: Read>(state: &State<S>, user: UserId, last: Option<&Cursor>) -> Result<Option<OrderId>, StoreError> {
    let to = [prefix_end(user.as_bytes()), last.map(|last| last.key().to_vec())].into_iter().flatten().min();
    let mut orders = BTreeSet::new();
    for table in [Table::OrdersByUser, Table::TicketsReceived] {
        for (key, _) in state.store().range(table, user.as_bytes(), to.as_deref(), Direction::Descending, 1)? {
            orders.insert(OrderId(keys::id_at(&key, ID_BYTES).ok_or_else(|| corrupt(table, &key, "short key"))?));
        }
    }
    Ok(orders.pop_last())
}

/// Returns the listings of a show that can be bought at `now_ms`, the cheapest first.
pub fn resale_offers<S: Read>(
    state: &State<S>,
    show: ShowId,
    now_ms: u64,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(TicketId, Ticket)>, StoreError> {
    let row = OnceCell::new();
    let list = List { table: Table::ResaleOffers, prefix: show.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = TicketId(id_at_end(list.table, key)?);
        let ticket = ticket_required(state, id)?;
        let seller: User = state.row_required(Table::Users, ticket.seller.as_bytes())?;
        let row = row.get_or_init(|| super::shows::show(state, show)).as_ref().map_err(StoreError::clone)?;
        let is_on_sale =
            seller.in_good_standing() && resale_end_ms(&ticket, row.as_ref(), now_ms, state.meta.version).is_ok();
        Ok(is_on_sale.then_some((id, ticket)))
    })
}

impl HeldTicket {
    /// Returns why the holder gets no code now.
    pub fn no_code(&self) -> Option<Obstacle> {
        if self.ticket.is_sent_by_seller() {
            Some(Obstacle::SentBySeller)
        } else {
            self.resale.as_ref().map(|_| Obstacle::Listed)
        }
    }
}
