//! Buyers' names, addresses and answers, and the codes of prices. An API key gets them only with the scope `sell`.
//!
//! A route that also takes a `read` key gets them from here, and cannot see the scope itself. The test
//! `a_key_without_sell_gets_no_secret` searches the responses of all routes for them.

use holdfast_ledger::entities::{Order, Ticket};
use holdfast_ledger::id::{OrderId, TicketId};
use holdfast_ledger::query;
use holdfast_ledger::storage::store::StoreError;

use super::Caller;
use crate::app::Ledger;

/// An order's buyer, as far as the caller may know them.
#[derive(Default)]
pub struct Buyer {
    pub email: Option<String>,
    pub name: Option<String>,
}

impl Caller {
    /// Returns the buyer of an order that the caller has sold.
    pub fn buyer_of(&self, state: &Ledger, id: OrderId, order: &Order) -> Result<Buyer, StoreError> {
        if !self.sees_buyers() {
            return Ok(Buyer::default());
        }
        let email = query::personal(state, order.user)?.map(|personal| personal.email);
        Ok(Buyer { email, name: query::buyer_name(state, id, order)? })
    }

    /// Returns the name that the holder has given a ticket which the caller has sold.
    pub fn name_on_ticket(
        &self,
        state: &Ledger,
        (id, order): (OrderId, &Order),
        (ticket_id, ticket): (TicketId, &Ticket),
    ) -> Result<Option<String>, StoreError> {
        let Some(line) = order.line_of(ticket_id).filter(|_| self.sees_buyers()) else { return Ok(None) };
        Ok(query::answers_of(state, ticket.holder(order), id)?.name_of(line))
    }

    /// Returns whether the caller gets the names, addresses, answers and reasons of an order's buyer, as staff.
    pub fn sees_buyers(&self) -> bool {
        self.sees_secrets
    }

    /// Returns whether the caller gets the codes of prices and discounts, in a show on whose staff they are.
    pub fn sees_codes(&self) -> bool {
        self.sees_secrets
    }
}
