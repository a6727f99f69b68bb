//! Changes of tickets.

use super::{is_available, is_listed, is_sold};
use crate::entities::{Holding, Order, Ticket};
use crate::entry::Entry;
use crate::entry::emit::ticket_event;
use crate::entry::shows::open_shows::indexed_seat;
use crate::entry::shows::section_words::{indexed_section, section_of};
use crate::entry::shows::stock::{Footprint, kept_sold_key};
use crate::entry::transfers::custody::CustodyRows;
use crate::event::EventType;
use crate::id::{OrderId, TicketId};
use crate::identity;
use crate::planted::{Bug, at_work};
use crate::storage::keys;
use crate::storage::store::{StoreError, Write};
use crate::storage::tables::Table;

impl<S: Write> Entry<'_, S> {
    pub fn ticket(&self, id: TicketId) -> Result<Option<Ticket>, StoreError> {
        let Some(ticket) = self.state.row(Table::Tickets, id.as_bytes())? else { return Ok(None) };
        self.described(ticket).map(|(ticket, exists)| exists.then_some(ticket))
    }

    /// Returns a ticket that another row refers to.
    pub fn ticket_required(&self, id: TicketId) -> Result<Ticket, StoreError> {
        Ok(self.described(self.state.row_required(Table::Tickets, id.as_bytes())?)?.0)
    }

    /// Returns the ticket of each line of an order.
    pub fn tickets_of(&self, order: &Order) -> Result<Vec<Ticket>, StoreError> {
        order.lines.iter().map(|line| self.ticket_required(line.ticket)).collect()
    }

    /// Writes a new ticket.
    pub fn create_ticket(&mut self, id: TicketId, ticket: Ticket) -> Result<(), StoreError> {
        let ticket = self.begin_ticket(id, ticket)?;
        self.state.insert(Table::Tickets, id.as_bytes(), &ticket)
    }

    /// Indexes, counts and announces a new ticket. The caller writes its row, or changes it at once.
    pub fn begin_ticket(&mut self, id: TicketId, mut ticket: Ticket) -> Result<Ticket, StoreError> {
        self.state.mark(Table::TicketsBySeller, &keys::pair(ticket.seller.0, id.0))?;
        if ticket.allocation.is_none() {
            self.state.mark(Table::TicketsAvailable, id.as_bytes())?;
            ticket.show = self.open_show_of(&ticket)?;
        }
        self.index_loose(id, &ticket)?;
        self.follow(None, Footprint::of(id, &ticket))?;
        self.follow_seat(id, None, indexed_seat(&ticket))?;
        self.follow_section(None, indexed_section(&ticket))?;
        if let Some(external_id) = &ticket.external_id {
            self.state.insert(Table::TicketsByExternalId, &keys::text(ticket.seller.0, external_id), &id)?;
        }
        for word in self.state.ticket_words(id, &ticket) {
            self.state.mark(Table::TicketsByWord, &keys::word(&word, id.0))?;
        }
        self.meta().tickets += 1;
        let created = ticket_event(EventType::TicketCreated, id, &ticket);
        self.emit_before_row(created, None, &mut ticket.last_changes)?;
        Ok(ticket)
    }

    /// Changes a ticket; `change` sees its new version. If title or details change, the caller updates the ticket's
    /// words.
    pub fn update_ticket(
        &mut self,
        id: TicketId,
        ticket: &mut Ticket,
        about: Option<OrderId>,
        change: impl FnOnce(&mut Ticket),
    ) -> Result<(), StoreError> {
        let (was_listed, was_sold) = (is_listed(ticket), is_sold(ticket));
        self.change_ticket(id, ticket, about, |ticket| {
            change(ticket);
            assert!(
                was_listed || !is_listed(ticket),
                "a sold or withdrawn ticket does not come back on sale by itself"
            );
            assert!(is_sold(ticket) || !was_sold, "only a refund takes a ticket from its buyer");
        })
    }

    /// Updates like [`update_ticket`](Entry::update_ticket), and may also take a ticket from its buyer or put it on
    /// sale again.
    pub fn change_ticket(
        &mut self,
        id: TicketId,
        ticket: &mut Ticket,
        about: Option<OrderId>,
        change: impl FnOnce(&mut Ticket),
    ) -> Result<(), StoreError> {
        let (was_available, was_listed, was_sold) = (is_available(ticket), is_listed(ticket), is_sold(ticket));
        let was_withdrawn = ticket.withdrawn;
        let guest = self.state.guest_key(id, ticket)?;
        let footprint = Footprint::of(id, ticket);
        let custody = CustodyRows::of(id, ticket);
        let was_kept = kept_sold_key(id, ticket);
        let holding = ticket.holding;
        let previous = ticket.version;
        ticket.version = self.next_version(id.0, previous);
        change(ticket);
        if holding == Holding::Free && ticket.holding != Holding::Free {
            self.mark_days(ticket)?;
            self.taken_tickets.iter_mut().for_each(|taken| taken.push(id));
        }
        if !matches!(ticket.holding, Holding::Locked { .. }) {
            ticket.tagged.awaits_transfer = None;
        }
        self.keep_changes_dense(id.0, previous, &mut ticket.last_changes)?;
        if was_sold && !is_sold(ticket) {
            ticket.end_custody();
        }
        self.follow(footprint, Footprint::of(id, ticket))?;
        if was_withdrawn != ticket.withdrawn && ticket.show.is_some() {
            let seat = indexed_seat(&Ticket { withdrawn: was_withdrawn, ..ticket.clone() });
            self.follow_seat(id, seat, indexed_seat(ticket))?;
            self.follow_section(section_of(ticket).filter(|_| !was_withdrawn), indexed_section(ticket))?;
        }
        self.follow_guest(guest, id, ticket)?;
        self.recount_ticket(holding, ticket)?;
        match (was_kept, kept_sold_key(id, ticket)) {
            (Some(key), None) => self.state.unmark(Table::KeptSoldSeats, &key)?,
            (None, Some(key)) => self.state.mark(Table::KeptSoldSeats, &key)?,
            _ => {}
        }
        match (was_available, is_available(ticket)) {
            (true, false) => self.state.unmark(Table::TicketsAvailable, id.as_bytes())?,
            (false, true) => self.state.mark(Table::TicketsAvailable, id.as_bytes())?,
            _ => {}
        }
        if was_listed != is_listed(ticket) {
            self.list_words(id, ticket, !was_listed)?;
        }
        let (sold, withdrawn) = (is_sold(ticket), ticket.withdrawn);
        let meta = self.meta();
        meta.tickets_sold = meta.tickets_sold + u64::from(sold) - u64::from(was_sold);
        meta.tickets_withdrawn = meta.tickets_withdrawn + u64::from(withdrawn) - u64::from(was_withdrawn);
        let updated = ticket_event(EventType::TicketUpdated, id, ticket);
        self.emit_before_row(updated, about, &mut ticket.last_changes)?;
        self.state.put(Table::Tickets, id.as_bytes(), ticket)?;
        self.follow_custody(custody, id, ticket)
    }

    /// Changes title, price or description of a loose ticket; `change` sees its new version. The price changes only
    /// while the ticket is free and on sale. The ticket follows its details into another show.
    pub fn update_listing(
        &mut self,
        id: TicketId,
        ticket: &mut Ticket,
        change: impl FnOnce(&mut Ticket),
    ) -> Result<(), StoreError> {
        let before = ticket.clone();
        let mut after = Ticket { version: self.next_version(id.0, before.version), ..before.clone() };
        change(&mut after);
        let may_cost_more = is_available(&before) || at_work(Bug::PriceNotFrozen);
        assert!(may_cost_more || after.price_minor == before.price_minor, "only a free ticket gets another price");
        after.show = self.open_show_of(&after)?;
        let is_other = self.has_shows() && identity::is_other_ticket(&before.listing(), &after.listing());
        if is_other {
            after.identity_version = after.version;
            after.changed_after_sale |= is_sold(&after) && identity::is_other_place(&before.details, &after.details);
        }
        self.follow_ticket_start(id, &before, after.details.starts_ms)?;
        self.update_ticket(id, ticket, None, |ticket| *ticket = after)?;
        self.index_loose(id, ticket)?;
        self.follow_seat(id, indexed_seat(&before), indexed_seat(ticket))?;
        self.follow_section(indexed_section(&before), indexed_section(ticket))?;
        if let Some(left) = before.show.filter(|_| ticket.show.is_some() && ticket.show != before.show) {
            self.show_counters(left)?.successor = ticket.show;
        }
        self.follow_event_name(id, &before, ticket)?;
        if let (true, Holding::Locked { order }) = (is_other, ticket.holding) {
            self.note_edit(order, id, before.listing(), ticket.listing())?;
        }
        self.follow_remarks(id, before.tagged.remarks(), ticket)?;
        if let Holding::Sold { order } = ticket.holding {
            self.follow_sold_ticket(order, id, ticket)?;
            self.follow_sale_to_show(order, id, ticket)?;
        }
        self.correct_listing(ticket)?;
        if ticket.show != before.show {
            self.move_resold(id, ticket)?;
        }
        if !is_listed(ticket) {
            return Ok(());
        }
        let (words_before, words) = (self.state.ticket_words(id, &before), self.state.ticket_words(id, ticket));
        self.change_words(id, &words_before, &words)
    }
}
