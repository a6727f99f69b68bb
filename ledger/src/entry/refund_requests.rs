//! Buyers' requests for a refund, and their answers. Since version 3 of the cluster.
//!
//! Each request and each answer is a change of the order. Before version 3 there are no requests, so refunds change
//! nothing here.

use crate::entities::{Order, RefundAnswer, RefundRequest};
use crate::entry::Entry;
use crate::id::{OrderId, UserId};
use crate::limits::REFUND_REQUESTS_PER_USER_MAX;
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

impl<S: Read> State<S> {
    /// Returns the request of `buyer` for the money of their order, if there is one.
    pub(crate) fn refund_request(&self, buyer: UserId, order: OrderId) -> Result<Option<RefundRequest>, StoreError> {
        self.row(Table::RefundRequests, &keys::pair(buyer.0, order.0))
    }
}

impl<S: Write> Entry<'_, S> {
    /// Writes a request, or one with its answer.
    pub fn put_refund_request(
        &mut self,
        id: OrderId,
        order: &mut Order,
        request: &RefundRequest,
    ) -> Result<(), StoreError> {
        self.unlist_refund_request(id, order)?;
        if request.answer.is_none() {
            self.state.mark(Table::RefundRequestsOpen, &keys::deadline(request.asked_ms, id.0))?;
        }
        self.state.put(Table::RefundRequests, &keys::pair(order.user.0, id.0), request)?;
        self.update_order_asked(id, order, request)
    }

    /// Grants the request for an order's money, if there is one, because the buyer gets the money back.
    pub fn grant_refund_request(&mut self, id: OrderId, order: &mut Order) -> Result<(), StoreError> {
        let granted = Some(RefundAnswer::Granted);
        match self.state.refund_request(order.user, id)? {
            Some(request) if request.answer != granted => {
                self.put_refund_request(id, order, &RefundRequest { answer: granted, ..request })
            }
            _ => Ok(()),
        }
    }

    /// Removes the request for the money of an order, because there is none. The order turned out to be unpaid, or the
    /// buyer's bank has returned the money.
    pub fn drop_refund_request(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        if self.state.refund_request(order.user, id)?.is_none() {
            return Ok(());
        }
        self.unlist_refund_request(id, order)?;
        self.state.remove(Table::RefundRequests, &keys::pair(order.user.0, id.0))
    }

    /// Removes the order's request from the list of those without an answer, if it is there.
    fn unlist_refund_request(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        match self.state.refund_request(order.user, id)? {
            Some(RefundRequest { answer: None, asked_ms, .. }) => {
                self.state.unmark(Table::RefundRequestsOpen, &keys::deadline(asked_ms, id.0))
            }
            _ => Ok(()),
        }
    }

    /// Erases the words in a user's requests and their answers. The requests remain, as the orders do.
    pub fn erase_refund_reasons(&mut self, user: UserId) -> Result<(), StoreError> {
        for key in self.state.keys(Table::RefundRequests, user.as_bytes(), REFUND_REQUESTS_PER_USER_MAX)? {
            let mut request: RefundRequest = self.state.row_required(Table::RefundRequests, &key)?;
            request.reason.clear();
            if let Some(RefundAnswer::Refused { reason, .. }) = &mut request.answer {
                reason.clear();
            }
            self.state.put(Table::RefundRequests, &key, &request)?;
        }
        Ok(())
    }
}
