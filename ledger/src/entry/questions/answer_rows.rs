//! The rows of answers, and their names in the index of orders.

use std::collections::BTreeSet;

use crate::entities::{Answers, Order};
use crate::entry::Entry;
use crate::entry::box_office::buyer_names::{name_words, word_prefix};
use crate::id::{OrderId, ShowId, TicketId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// Returns the keys of `OrdersByName` for the names in a row. They contain its user, so they differ from those of other
/// rows, and from those of the buyer's name.
pub(crate) fn answer_keys(user: UserId, id: OrderId, answers: &Answers) -> Vec<Vec<u8>> {
    let words: BTreeSet<Vec<u8>> = answers.names().flat_map(|answer| name_words(&answer.value)).collect();
    let key = |show: ShowId, word: &[u8]| [&word_prefix(show, word)[..], &[1], &keys::pair(user.0, id.0)].concat();
    answers.shows.iter().flat_map(|show| words.iter().map(move |word| key(*show, word))).collect()
}

impl<S: Read> State<S> {
    /// Returns what a user has answered in an order.
    pub(crate) fn answers(&self, user: UserId, order: OrderId) -> Result<Answers, StoreError> {
        Ok(self.row(Table::Answers, &keys::pair(user.0, order.0))?.unwrap_or_default())
    }

    /// Returns the orders in which a user has answers, the oldest first.
    pub(crate) fn answered_orders(&self, user: UserId) -> Result<Vec<OrderId>, StoreError> {
        let ids = self.ids_under(Table::Answers, user.as_bytes(), usize::MAX)?;
        Ok(ids.into_iter().map(OrderId).collect())
    }
}

impl<S: Write> Entry<'_, S> {
    /// Replaces what a user has answered in an order. It may replace the row of an [old order](Entry::order_to_forget).
    pub fn put_answers(
        &mut self,
        user: UserId,
        id: OrderId,
        order: &Order,
        answers: Answers,
    ) -> Result<(), StoreError> {
        self.remove_answers(user, id)?;
        if answers.given.is_empty() {
            return Ok(());
        }
        if let Some(old) = self.order_to_forget(Table::Answers, user)? {
            self.remove_answers(user, old)?;
        }
        let answers = Answers { shows: order.shows.clone(), ..answers };
        for key in answer_keys(user, id, &answers) {
            self.state.set_mark(Table::OrdersByName, &key, true)?;
        }
        self.state.insert(Table::Answers, &keys::pair(user.0, id.0), &answers)
    }

    /// Removes what a user has answered in an order, and returns it.
    fn remove_answers(&mut self, user: UserId, id: OrderId) -> Result<Answers, StoreError> {
        let answers = self.state.answers(user, id)?;
        if !answers.given.is_empty() {
            for key in answer_keys(user, id, &answers) {
                self.state.set_mark(Table::OrdersByName, &key, false)?;
            }
            self.state.remove(Table::Answers, &keys::pair(user.0, id.0))?;
        }
        Ok(answers)
    }

    /// Gives one user's answers in an order to another user, who may be the same, and indexes them under the order's
    /// present shows.
    pub fn move_answers(&mut self, id: OrderId, order: &Order, from: UserId, to: UserId) -> Result<(), StoreError> {
        let moved = self.remove_answers(from, id)?;
        if moved.given.is_empty() {
            return Ok(());
        }
        let mut answers = self.state.answers(to, id)?;
        for answer in &moved.given {
            answers.set(answer.clone(), moved.wording_of(answer));
        }
        answers.compact();
        self.put_answers(to, id, order, answers)
    }

    /// Removes what a ticket's holder has answered for it, when they pass it on.
    pub fn forget_ticket_answers(&mut self, user: UserId, id: OrderId, ticket: TicketId) -> Result<(), StoreError> {
        let mut answers = self.state.answers(user, id)?;
        if answers.given.is_empty() {
            return Ok(());
        }
        let order = self.order_required(id)?;
        answers.given.retain(|answer| answer.line.is_none() || answer.line != order.line_of(ticket));
        answers.compact();
        self.put_answers(user, id, &order, answers)
    }

    pub fn erase_answers(&mut self, user: UserId) -> Result<(), StoreError> {
        self.state.answered_orders(user)?.into_iter().try_for_each(|id| self.remove_answers(user, id).map(drop))
    }
}
