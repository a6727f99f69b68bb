//! What the box office's commands share. Since version 7 of the cluster.

mod approval;
pub(crate) mod buyer_names;
mod exchanges;
pub(crate) mod external_ids;
pub(crate) mod imports;
mod relisting;
pub(crate) mod tills;

use crate::entities::{Order, OrderStatus, Permission};
use crate::entry::{Caller, Entry, Stop, settle};
use crate::id::{OrderId, ShowId, TicketId};
use crate::outcome::Refusal;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl Order {
    /// Returns whether the order was completed, and its payment has not lapsed since.
    pub fn is_sold(&self) -> bool {
        matches!(self.status, OrderStatus::Complete | OrderStatus::Refunded)
    }

    /// Returns whether only staff can complete the order, or could. They see it before it is sold, and can release it.
    pub fn waits_for_staff(&self) -> bool {
        self.is_hold() || self.bank_transfer().is_some()
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns a sold order with tickets of a show, for that show's staff. They learn nothing about any other order.
    pub fn order_of_show(
        &mut self,
        caller: &Caller,
        (show, id): (ShowId, OrderId),
        permission: Permission,
    ) -> Result<Order, Stop> {
        self.permitted_show(caller, show, permission)?;
        let order = self.order(id)?.filter(|order| order.is_sold() && order.shows.contains(&show));
        Ok(order.ok_or(Refusal::OrderNotFound)?)
    }

    /// Returns a sold order that is issued or of a season, if the cluster lets staff refund it without naming a show.
    pub fn order_on_all_dates(&self, id: OrderId) -> Result<Option<Order>, StoreError> {
        if !self.has(Feature::WholeIssuedRefunds) {
            return Ok(None);
        }
        let is_staffs = |order: &Order| order.issued.is_some() || order.season().is_some();
        Ok(self.order(id)?.filter(|order| order.is_sold() && is_staffs(order) && !order.shows.is_empty()))
    }

    /// Returns a hold or a bank transfer, for staff who may issue its tickets. It has expired if it was due.
    pub fn permitted_hold(&mut self, caller: &Caller, id: OrderId) -> Result<Order, Stop> {
        caller.user()?;
        let order = self.order(id)?.ok_or(Refusal::OrderNotFound)?;
        let show = order.shows.first().copied().filter(|_| order.waits_for_staff()).ok_or(Refusal::NotOwner)?;
        self.permitted_show(caller, show, Permission::Issue)?;
        self.reclaim_user(order.user)?;
        Ok(self.order_required(id)?)
    }

    /// Returns whether the caller may find a sold order in all its shows, and so correct its names and answers.
    pub fn is_staff_of_order(&mut self, caller: &Caller, id: OrderId, order: &Order) -> Result<bool, StoreError> {
        let mut is_staff = self.has(Feature::NameCorrections) && !order.shows.is_empty();
        for show in &order.shows {
            is_staff = is_staff && settle(self.order_of_show(caller, (*show, id), Permission::FindOrders))?.is_ok();
        }
        Ok(is_staff)
    }

    /// Returns those of an order's tickets that are for a show.
    pub fn tickets_in_show(&self, order: &Order, show: ShowId) -> Result<Vec<TicketId>, StoreError> {
        let mut tickets = Vec::new();
        for line in &order.lines {
            if self.ticket_required(line.ticket)?.show == Some(show) {
                tickets.push(line.ticket);
            }
        }
        Ok(tickets)
    }

    /// Lists an order under its organised shows, when it is completed.
    pub fn list_in_shows(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        if !Feature::BoxOffice.enabled(self.state.meta.version) {
            return Ok(());
        }
        order.shows.iter().try_for_each(|show| self.state.mark(Table::OrdersByShow, &keys::pair(show.0, id.0)))
    }

    /// Lists a sold order that the migration has reached. One that was completed since the raise is listed already.
    pub fn list_earlier_in_shows(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        for show in order.shows.iter().filter(|_| order.is_sold()) {
            self.state.set_mark(Table::OrdersByShow, &keys::pair(show.0, id.0), true)?;
        }
        Ok(())
    }
}
