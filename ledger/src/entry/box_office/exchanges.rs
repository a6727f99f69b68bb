//! Replaces tickets in the lines of a paid order. Since version 8 of the cluster.
//!
//! The order and its charge stay. Everything that names a line by its ticket gets the new one, so later refunds and
//! cancellations need no rule of their own. The order keeps the old descriptions, for the receipts that have them.

use crate::entities::{ExchangedTicket, Holding, Order, OrderLine, Sale};
use crate::entry::Entry;
use crate::entry::shows::title;
use crate::event::EventType;
use crate::id::{OrderId, ShowId, TicketId};
use crate::lineage;
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

impl<S: Write> Entry<'_, S> {
    /// Replaces the first ticket of each pair with the second, which is for the show `to`. Returns the order's version.
    /// The caller has made all checks.
    pub fn exchange(&mut self, id: OrderId, pairs: &[(TicketId, TicketId)], to: ShowId) -> Result<u64, StoreError> {
        let mut order = self.order_required(id)?;
        if self.has(Feature::ExchangeEndings) {
            self.close_requested_tickets(id, &mut order, &Vec::from_iter(pairs.iter().map(|(old, _)| *old)))?;
        }
        let name = self.remove_buyer_name(order.user, id)?;
        for show in &order.shows {
            self.state.unmark(Table::OrdersByShow, &keys::pair(show.0, id.0))?;
            self.state.set_mark(Table::RepaymentsDue, &keys::pair(show.0, id.0), false)?;
        }
        let bookings = self.rename_in_books(id, &order, pairs, to)?;
        pairs.iter().try_for_each(|pair| self.exchange_line(id, &mut order, *pair, bookings))?;
        self.follow_shows(id, &mut order, to)?;
        self.update_order(id, &mut order, EventType::OrderExchanged, |_| ())?;
        self.list_in_shows(id, &order)?;
        self.list_repayments(id, &order, &self.state.refunds_of(id, &order)?)?;
        self.set_buyer_name(order.user, id, &name.unwrap_or_default())?;
        self.move_answers(id, &order, order.user, order.user)?;
        Ok(order.version)
    }

    fn exchange_line(
        &mut self,
        id: OrderId,
        order: &mut Order,
        (old, new): (TicketId, TicketId),
        bookings: u32,
    ) -> Result<(), StoreError> {
        let at = order.lines.iter().position(|line| line.ticket == old).expect("the order has the ticket");
        let (was, price_minor) = (self.ticket_required(old)?, order.lines[at].price_minor);
        self.take_ticket_back(id, &order.lines[at], false)?;

        let mut ticket = self.ticket_required(new)?;
        let category = ticket.allocation.expect("the ticket is of an organised show").category;
        let category = self.category_required(category)?.clone();
        let price_name = order.terms.get(at).and_then(|terms| terms.price_name.as_deref());
        let title = title(self.show_required(category.show)?, &category, price_name);
        // The buyer keeps their price in any case. It counts against a limit of the same name, if that has room.
        let price_id =
            price_name.and_then(|name| category.named_price(name)).filter(|it| it.left() != Some(0)).map(|it| it.id);
        let earlier = order.exchanged().iter().rfind(|earlier| earlier.ticket == new);
        let issue = earlier.map_or(0, |earlier| self.state.meta.next_issue(new.0, earlier.issue));
        let stays_kept = ticket.is_kept_back() && self.has(Feature::SoldSeats);
        self.change_ticket(new, &mut ticket, Some(id), |ticket| {
            ticket.withdraw_at_release = stays_kept;
            (ticket.holding, ticket.withdrawn, ticket.refunded) = (Holding::Sold { order: id }, false, None);
            (ticket.custody.issue, ticket.custody.offers) = (issue, lineage::transfers(issue));
            ticket.price_id = price_id;
            ticket.tagged.discount = was.tagged.discount;
            ticket.allocate(was.allocation.and_then(|allocation| allocation.buyer), &title, price_minor);
        })?;
        self.close_line_if_gone(new, &mut ticket)?;

        let sale = match order.is_imported() {
            true => Sale::of(&order.lines[at], &was, order.created_ms),
            false => self.move_sale(id, old, (new, &ticket))?,
        };
        order.lines[at] = OrderLine { ticket: new, title, price_minor, ticket_version: ticket.version };
        if let Some(of_line) = order.price_ids.get_mut(at) {
            *of_line = price_id;
        }
        let exchanged = ExchangedTicket { line: at as u32, ticket: old, issue: was.custody.issue, sale, bookings };
        order.tagged.exchanged.get_or_insert_default().push(exchanged);
        Ok(())
    }

    /// Puts the new tickets into the order's bookings, refunds and request for a refund. Returns the number of bookings.
    fn rename_in_books(
        &mut self,
        id: OrderId,
        order: &Order,
        pairs: &[(TicketId, TicketId)],
        to: ShowId,
    ) -> Result<u32, StoreError> {
        let new = |ticket: TicketId| pairs.iter().find(|(old, _)| *old == ticket).map(|(_, new)| *new);
        for (refund_id, mut refund) in self.state.refunds_of(id, order)? {
            self.count_refund(&refund, -1)?;
            for line in &mut refund.lines {
                (line.ticket, line.show) = new(line.ticket).map_or((line.ticket, line.show), |new| (new, Some(to)));
            }
            self.count_refund(&refund, 1)?;
            self.state.put(Table::Refunds, &keys::pair(id.0, refund_id.0), &refund)?;
        }
        if let Some(mut request) = self.state.refund_request(order.user, id)? {
            request.tickets.iter_mut().for_each(|it| it.ticket = new(it.ticket).unwrap_or(it.ticket));
            self.state.put(Table::RefundRequests, &keys::pair(order.user.0, id.0), &request)?;
        }
        let mut bookings = self.state.bookings_of(id)?;
        for (number, booking) in (0..).zip(&mut bookings) {
            booking.lines.iter_mut().for_each(|it| it.ticket = new(it.ticket).unwrap_or(it.ticket));
            self.state.put(Table::Bookings, &keys::booking(id, number), &*booking)?;
        }
        Ok(bookings.len() as u32)
    }

    /// Updates the shows of an order after its lines. An earlier move of the new date entitles the buyer to no refund,
    /// unless a move entitles them to one for the order's other tickets.
    fn follow_shows(&mut self, id: OrderId, order: &mut Order, to: ShowId) -> Result<(), StoreError> {
        let mut has_unseen_move = false;
        for show in std::mem::take(&mut order.shows) {
            if !self.tickets_in_show(order, show)?.is_empty() {
                has_unseen_move |= self.show_required(show)?.move_after(id, order).is_some();
                order.shows.push(show);
            }
        }
        if let Err(at) = order.shows.binary_search(&to) {
            order.shows.insert(at, to);
        }
        if let Some(moved) = self.show_required(to)?.move_after(id, order).filter(|_| !has_unseen_move) {
            order.move_seen = Some(moved.id);
        }
        Ok(())
    }
}
