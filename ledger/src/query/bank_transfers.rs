//! Queries about bank transfers. Empty below version 11 of the cluster.

use super::bookings::{BookingRecord, customer};
use super::organisers::profile;
use super::pages::{Cursor, List, Page, id_at_end, step};
use super::show_orders::OrderSearch;
use super::shows::show;
use super::tickets::ticket_required;
use crate::entities::{BankAccount, BankOffer, CustomerLine, Order, Profile, Sale, Ticket, User};
use crate::entry::bookings::booked_order::expected_sale;
use crate::id::{OrderId, UserId};
use crate::outcome::BankObstacle;
use crate::state::State;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// What a payment request shows, beside its order.
pub struct PaymentRequest {
    /// The sale as it will be booked. It has no receipt.
    pub record: BookingRecord,
    pub seller: Option<Profile>,
    pub customer: Vec<CustomerLine>,
}

fn tickets_of<S: Read>(state: &State<S>, order: &Order) -> Result<Vec<Ticket>, StoreError> {
    order.lines.iter().map(|line| ticket_required(state, line.ticket)).collect()
}

/// Returns the time by which the buyer of a live order would have to pay by bank transfer, or their obstacle.
pub fn bank_offer_for_order<S: Read>(
    state: &State<S>,
    offer: &BankOffer,
    order: &Order,
    now_ms: u64,
) -> Result<Result<u64, BankObstacle>, StoreError> {
    let buyer: User = state.row_required(Table::Users, order.user.as_bytes())?;
    Ok(offer.for_order(&buyer, &tickets_of(state, order)?, now_ms))
}

/// Returns the account to which the buyer of an order is to pay. `None` if their money could buy nothing, or the organiser
/// may no longer take it.
pub fn account_to_pay<S: Read>(state: &State<S>, order: &Order) -> Result<Option<BankAccount>, StoreError> {
    let Some(transfer) = order.bank_transfer().filter(|_| order.awaits_bank_transfer()) else { return Ok(None) };
    let organiser: User = state.row_required(Table::Users, transfer.organiser.as_bytes())?;
    let is_on = show(state, order.shows[0])?.is_some_and(|show| !show.is_cancelled() && !show.suspended);
    Ok(state.bank_access(transfer.organiser)?.open_account().filter(|_| is_on && organiser.in_good_standing()).cloned())
}

/// Returns the lines, the seller and the customer of an order that awaits a bank transfer, as they are now.
pub fn payment_request<S: Read>(
    state: &State<S>,
    id: OrderId,
    order: &Order,
) -> Result<Option<PaymentRequest>, StoreError> {
    let Some(transfer) = order.bank_transfer().filter(|_| order.awaits_bank_transfer()) else { return Ok(None) };
    let tickets = tickets_of(state, order)?;
    let sales = order.lines.iter().zip(&tickets).map(|(line, ticket)| Sale::of(line, ticket, transfer.requested_ms));
    let record = BookingRecord {
        order: id,
        booking: expected_sale(id, order, &tickets, transfer.requested_ms),
        sales: sales.zip(order.terms.iter().cloned()).collect(),
        discounts: (0..order.lines.len()).map(|at| order.discount_at(at).map(|it| it.name.clone())).collect(),
        seasons: vec![None; order.lines.len()],
        intent_id: None,
        external_id: order.tagged.external_id.clone(),
    };
    let seller = profile(state, transfer.organiser)?;
    Ok(Some(PaymentRequest { record, seller, customer: customer(state, id, order)? }))
}

/// Returns an order, if it was to be paid by a bank transfer to this organiser.
pub fn bank_transfer_of<S: Read>(
    state: &State<S>,
    organiser: UserId,
    id: OrderId,
) -> Result<Option<Order>, StoreError> {
    Ok(super::orders::order(state, id)?
        .filter(|order| order.bank_transfer().is_some_and(|it| it.organiser == organiser)))
}

/// Returns a step of an organiser's bank transfers that are awaited or have to be repaid, the oldest first.
pub fn open_bank_transfers<S: Read>(
    state: &State<S>,
    organiser: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    let list = List { table: Table::BankTransfersOpen, prefix: organiser.as_bytes(), order: Direction::Ascending };
    step(state, &list, after, limit, |key| order_at(state, list.table, key).map(Some))
}

/// Returns a step of an organiser's bank transfers of any status, the newest first. The words of their `search` must fit
/// the buyer's name or address, or the customer of the payment request.
pub fn bank_transfers<S: Read>(
    state: &State<S>,
    search: &OrderSearch,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order)>, StoreError> {
    search.step(state, Table::BankTransfers, after, limit, |id| {
        let Some(order) = bank_transfer_of(state, UserId(search.dates.owner()), id)? else { return Ok(None) };
        let names = || Ok(customer(state, id, &order)?.into_iter().map(|line| line.value).collect());
        Ok(search.names.fits(state, (id, &order), names)?.then_some((id, order)))
    })
}

fn order_at<S: Read>(state: &State<S>, table: Table, key: &[u8]) -> Result<(OrderId, Order), StoreError> {
    let id = OrderId(id_at_end(table, key)?);
    Ok((id, state.row_required(Table::Orders, id.as_bytes())?))
}
