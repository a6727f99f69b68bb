//! The rows of answers, and their names in the index of orders.

use std::collections::BTreeSet;

use crate::entities::{Answers, Order};
use crate::entry::Entry;
use crate::entry::box_office::buyer_names::{name_words, whole_shop, word_prefix};
use crate::id::{ID_BYTES, Id, OrderId, TicketId, UserId};
use crate::state::State;
use crate::storage::keys;
use crate::storage::rows::id_in;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;

/// Returns the keys of `OrdersByName` for the names in a row, under its shows and under `organisers`. They contain its
/// user, so they differ from those of other rows, and from those of the buyer's name.
///
/// Operators also find an order by its customer, and organisers a bank transfer. Any answer for the whole order but a tick
/// can become that.
pub(crate) fn answer_keys(
    (user, id): (UserId, OrderId),
    answers: &Answers,
    organisers: &BTreeSet<UserId>,
    is_bank_transfer: bool,
) -> Vec<Vec<u8>> {
    let names: BTreeSet<Vec<u8>> = answers.names().flat_map(|answer| name_words(&answer.value)).collect();
    let customer = answers.given.iter().filter(|it| it.line.is_none() && it.wording.is_none());
    let all: BTreeSet<Vec<u8>> = customer.flat_map(|answer| name_words(&answer.value)).chain(names.clone()).collect();
    let key = |owner: Id, word: &[u8]| [&word_prefix(owner, word)[..], &[1], &keys::pair(user.0, id.0)].concat();
    let of_organisers =
        organisers.iter().map(|it| (it.0, if is_bank_transfer || *it == whole_shop() { &all } else { &names }));
    let owners = answers.shows.iter().map(|show| (show.0, &names)).chain(of_organisers);
    owners.flat_map(|(owner, words)| words.iter().map(move |word| key(owner, word))).collect()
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
        self.index_answers(user, id, order, &answers)?;
        self.recount(id, order);
        self.state.insert(Table::Answers, &keys::pair(user.0, id.0), &answers)
    }

    /// Adds the words of a row of answers that the index lacks.
    pub fn index_answers(
        &mut self,
        user: UserId,
        id: OrderId,
        order: &Order,
        answers: &Answers,
    ) -> Result<(), StoreError> {
        let organisers = self.indexed_organisers(Table::Answers, &keys::pair(user.0, id.0), &answers.shows)?;
        self.set_words(&answer_keys((user, id), answers, &organisers, order.bank_transfer().is_some()), true).map(drop)
    }

    pub(in crate::entry) fn fill_answers(&mut self, key: &[u8], answers: &Answers) -> Result<usize, StoreError> {
        let user = UserId(id_in(Table::Answers, key, 0)?);
        let id = OrderId(id_in(Table::Answers, key, ID_BYTES)?);
        let order = self.order_required(id)?;
        self.recount(id, &order);
        let organisers = self.organisers_of(&answers.shows)?;
        let keys = answer_keys((user, id), answers, &organisers, order.bank_transfer().is_some());
        Ok(self.set_words(&keys, true)? + order.lines.len())
    }

    /// Removes what a user has answered in an order, and returns it.
    fn remove_answers(&mut self, user: UserId, id: OrderId) -> Result<Answers, StoreError> {
        let answers = self.state.answers(user, id)?;
        if !answers.given.is_empty() {
            let key = keys::pair(user.0, id.0);
            let order = self.order_required(id)?;
            let organisers = self.indexed_organisers(Table::Answers, &key, &answers.shows)?;
            self.set_words(&answer_keys((user, id), &answers, &organisers, order.bank_transfer().is_some()), false)?;
            self.recount(id, &order);
            self.state.remove(Table::Answers, &key)?;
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
