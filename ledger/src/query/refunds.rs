//! Queries about refunds of single tickets or of an amount, and about the requests that sellers decide.

use super::pages::{Cursor, List, Page, id_at_end, page};
use crate::entities::{
    ChargeAccount, Dispute, Order, OrderRefund, Payment, PaymentStatus, RefundRequest, RefundStatus, RefundSum,
    RefundSums, Show,
};
use crate::id::{ID_BYTES, OrderId, RefundId, ShowId, TicketId, UserId};
use crate::money::Currency;
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::corrupt;
use crate::storage::store::{Order as Direction, Read, StoreError};
use crate::storage::tables::Table;

/// Returns the refunds of an order, oldest first.
pub fn refunds_of_order<S: Read>(
    state: &State<S>,
    id: OrderId,
    order: &Order,
) -> Result<Vec<(RefundId, OrderRefund)>, StoreError> {
    state.refunds_of(id, order)
}

/// Returns where the money of an order's payment is, or `None` if it was not captured.
pub fn charge_account<S: Read>(
    state: &State<S>,
    payment: &Payment,
    order: &Order,
) -> Result<Option<ChargeAccount>, StoreError> {
    let captured_minor = payment.amount_minor;
    match payment.status {
        PaymentStatus::Captured if order.refunds.count == 0 && !payment.has_money_back() => {
            return Ok(Some(ChargeAccount { captured_minor, kept_minor: captured_minor, ..ChargeAccount::default() }));
        }
        PaymentStatus::Captured | PaymentStatus::Refunded => {}
        _ => return Ok(None),
    }
    let (mut book, mint) = (state.refund_book(payment.order, order)?, &mut RefundId::default);
    if let Some(journal) = payment.journal() {
        return Ok(Some(ChargeAccount { overpaid_minor: journal.overpaid_minor(), ..book.account(captured_minor) }));
    }
    book.adopt_sums(mint, payment);
    book.adopt_flags(mint, order, payment, RefundStatus::Requested);
    if payment.dispute == Some(Dispute::Lost) {
        book.charge_back(mint);
    }
    Ok(Some(book.account(captured_minor)))
}

/// Returns the refunds that are not done, by order, oldest first. Empty below version 7 of the cluster.
pub fn refunds_owed<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, RefundId, OrderRefund)>, StoreError> {
    let list = List { table: Table::RefundsOwed, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let order = OrderId(keys::id_at(key, 0).ok_or_else(|| corrupt(list.table, key, "short key"))?);
        Ok(Some((order, RefundId(id_at_end(list.table, key)?), state.row_required(Table::Refunds, key)?)))
    })
}

/// Returns the sums of the refunds that wait for the shop's balance at the provider, one for each currency.
/// They include those of the [watched](super::watched_lost_charges) lost charges.
pub fn refunds_held<S: Read>(state: &State<S>) -> Result<Vec<(Currency, RefundSum)>, StoreError> {
    let row = |key: &[u8]| {
        let currency = std::str::from_utf8(key).ok().and_then(|code| code.parse().ok());
        let currency = currency.ok_or_else(|| corrupt(Table::RefundsHeld, key, "malformed key"))?;
        Ok((currency, state.row_required(Table::RefundsHeld, key)?))
    };
    let keys = state.keys(Table::RefundsHeld, &[], usize::MAX)?;
    let mut sums = keys.iter().map(|key| row(key)).collect::<Result<Vec<(Currency, RefundSum)>, StoreError>>()?;
    for charge in super::lost_charges::watched_lost_charges(state)? {
        for amount_minor in charge.journal().into_iter().flat_map(|journal| journal.awaiting_balance()) {
            match sums.iter_mut().find(|(currency, _)| *currency == charge.currency) {
                Some((_, sum)) => sum.count(1, amount_minor),
                None => sums.push((charge.currency, RefundSum { refunds: 1, amount_minor })),
            }
        }
    }
    Ok(sums)
}

/// Returns the shows whose sale is suspended, because a restore has undone their cancellation.
pub fn shows_suspended<S: Read>(
    state: &State<S>,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(ShowId, Show)>, StoreError> {
    let list = List { table: Table::ShowsSuspended, prefix: &[], order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        Ok(Some((ShowId(id_at_end(list.table, key)?), state.row_required(Table::Shows, key)?)))
    })
}

/// Returns the part of a ticket's price that an order has neither refunded nor reserved for a refund.
pub fn refundable<S: Read>(state: &State<S>, order: OrderId, ticket: TicketId) -> Result<u64, StoreError> {
    state.refundable(order, ticket)
}

/// Returns [`refundable`] for each line of an order.
pub fn refundable_lines<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<u64>, StoreError> {
    state.refundable_lines(id, order)
}

/// Returns whether a refund in progress will take a ticket of a complete order back.
pub fn is_being_refunded<S: Read>(state: &State<S>, order: &Order, ticket: TicketId) -> Result<bool, StoreError> {
    state.is_being_refunded(order, ticket)
}

/// Returns the sums of a show's refunds, one for each currency.
pub fn refund_sums<S: Read>(state: &State<S>, show: ShowId) -> Result<Vec<(Currency, RefundSums)>, StoreError> {
    let row = |key: &[u8]| {
        let currency = key.get(ID_BYTES..).and_then(|code| std::str::from_utf8(code).ok()?.parse().ok());
        let currency = currency.ok_or_else(|| corrupt(Table::RefundSums, key, "malformed key"))?;
        Ok((currency, state.row_required(Table::RefundSums, key)?))
    };
    state.keys(Table::RefundSums, show.as_bytes(), usize::MAX)?.iter().map(|key| row(key)).collect()
}

/// Returns the requests that wait for a seller's decision, oldest first.
pub fn refund_requests_of_seller<S: Read>(
    state: &State<S>,
    seller: UserId,
    after: Option<&Cursor>,
    limit: usize,
) -> Result<Page<(OrderId, Order, RefundRequest)>, StoreError> {
    let list = List { table: Table::RefundRequestsBySeller, prefix: seller.as_bytes(), order: Direction::Ascending };
    page(state, &list, after, limit, |key| {
        let id = OrderId(id_at_end(list.table, key)?);
        let order: Order = state.row_required(Table::Orders, id.as_bytes())?;
        let request = state.row_required(Table::RefundRequests, &keys::pair(order.user.0, id.0))?;
        Ok(Some((id, order, request)))
    })
}
