//! The places for answers in an order: each question once, or once for each ticket that it concerns.

use std::collections::BTreeMap;

use crate::entities::{Category, Order, Question, QuestionScope, Show, Ticket};
use crate::entry::Entry;
use crate::id::{OrderId, TicketId, UserId};
use crate::limits::ORDER_TICKETS_MAX;
use crate::storage::store::{StoreError, Write};

const _: () = assert!(ORDER_TICKETS_MAX <= u128::BITS as usize, "a required question has a bit for each line");

/// The place of one answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Slot {
    /// Before the sale, it is required only if it was at the lock too.
    pub question: Question,
    /// The position of its ticket in the order. `None` for a question of the order, like `ticket`.
    pub line: Option<u32>,
    pub ticket: Option<TicketId>,
    /// Who is asked: the buyer, or the holder of a transferred ticket.
    pub user: UserId,
    /// Whether its answer is the order's name.
    pub is_buyer_name: bool,
    /// The time from which only staff can change the answer. `None` before the sale.
    pub closes_ms: Option<u64>,
}

fn bit(line: Option<u32>) -> u128 {
    1 << line.unwrap_or(0)
}

/// Adds the slots of the line `at`, unless its ticket has left the order. A season asks only for its first date.
pub(crate) fn add_slots(
    slots: &mut Vec<Slot>,
    (id, order): (OrderId, &Order),
    (at, ticket): (usize, &Ticket),
    (show, category): (&Show, &Category),
) {
    let ticket_id = order.lines[at].ticket;
    if order.is_sold() && (ticket.bought_by() != Some(id) || ticket.is_resold() || order.has_returned(ticket_id)) {
        return;
    }
    if order.season_date_of(at) > 0 {
        return;
    }
    for question in show.all_questions().iter().filter(|question| category.is_covered_by(&question.categories)) {
        let line = (question.scope == QuestionScope::Ticket).then_some(at as u32);
        if line.is_none() && slots.iter().any(|slot| slot.question.id == question.id) {
            continue;
        }
        let frozen = order.tagged.required_questions.as_ref().and_then(|required| required.get(&question.id));
        let applies = order.is_sold() || frozen.is_some_and(|lines| lines & bit(line) != 0);
        let is_required = question.is_required && !question.is_hidden && applies;
        slots.push(Slot {
            question: Question { is_required, ..question.clone() },
            line,
            ticket: line.map(|_| ticket_id),
            user: if line.is_some() && order.is_sold() { ticket.holder(order) } else { order.user },
            is_buyer_name: question.asks_buyer_name() && slots.iter().all(|slot| !slot.is_buyer_name),
            closes_ms: order.is_sold().then(|| show.transfers_end_ms()),
        });
    }
}

impl<S: Write> Entry<'_, S> {
    /// Returns the slots of an order, by its lines.
    pub fn slots(&mut self, id: OrderId, order: &Order) -> Result<Vec<Slot>, StoreError> {
        let mut slots = Vec::new();
        for (at, line) in order.lines.iter().enumerate().filter(|_| !order.shows.is_empty()) {
            let ticket = self.ticket_required(line.ticket)?;
            if let Some((show, category)) = self.show_and_category(&ticket)? {
                add_slots(&mut slots, (id, order), (at, &ticket), (show, &category));
            }
        }
        Ok(slots)
    }

    /// Returns what a new order of these tickets has to answer: see `OrderFields::required_questions`.
    pub fn required_questions<'t>(
        &mut self,
        tickets: impl Iterator<Item = &'t Ticket>,
    ) -> Result<Option<BTreeMap<String, u128>>, StoreError> {
        let mut required: BTreeMap<String, u128> = BTreeMap::new();
        for (at, ticket) in (0..).zip(tickets) {
            let Some((show, category)) = self.show_and_category(ticket)? else { continue };
            let questions = show.stored_questions().iter();
            for question in
                questions.filter(|it| it.is_required && !it.is_hidden && category.is_covered_by(&it.categories))
            {
                let line = (question.scope == QuestionScope::Ticket).then_some(at);
                *required.entry(question.id.clone()).or_default() |= bit(line);
            }
        }
        Ok(Some(required).filter(|required| !required.is_empty()))
    }

    /// Returns a ticket's show and category, if the show has questions.
    fn show_and_category(&mut self, ticket: &Ticket) -> Result<Option<(&Show, Category)>, StoreError> {
        let Some((id, allocation)) = ticket.show.zip(ticket.allocation) else { return Ok(None) };
        let show = self.show_required(id)?;
        if show.tagged.questions.is_none() && !show.extras.asks_name {
            return Ok(None);
        }
        let category = self.category_required(allocation.category)?.clone();
        Ok(Some((self.show_required(id)?, category)))
    }
}
