//! Checks answers: the index of their words, and their counts.

use super::Scan;
use crate::entities::{Answers, Order, Show, User};
use crate::entry::questions::answer_rows::answer_keys;
use crate::entry::questions::counts::{AnswerCounts, counted_questions, question_prefix};
use crate::id::{ID_BYTES, OrderId, UserId};
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;

impl<S: Read> Scan<'_, S> {
    pub(super) fn check_answers(&mut self, key: &[u8], answers: &Answers) -> Result<(), StoreError> {
        let giver = UserId(self.id(Table::Answers, key, 0)?);
        let id = OrderId(self.id(Table::Answers, key, ID_BYTES)?);
        let user: User = self.state.row_required(Table::Users, giver.as_bytes())?;
        let has_values = !answers.given.is_empty() && answers.given.iter().all(|answer| !answer.value.is_empty());
        self.holds(has_values && !user.erased, || {
            format!("user {giver} is erased, or has empty answers in order {id}")
        });
        let order: Order = self.state.row_required(Table::Orders, id.as_bytes())?;
        if self.state.is_indexed(Table::Answers, key)? {
            self.check_counted(id, &order)?;
        }
        let organisers = self.indexed_organisers(Table::Answers, key, &answers.shows)?;
        let keys = answer_keys((giver, id), answers, &organisers, order.bank_transfer().is_some());
        keys.iter().try_for_each(|key| self.index(Table::OrdersByName, key, &()))
    }

    /// Adds an order's part to the counts.
    pub(super) fn check_counted_answers(&mut self, key: &[u8], part: &AnswerCounts) -> Result<(), StoreError> {
        for (key, count) in part {
            *self.counted.entry((Table::AnswerCounts, key.clone())).or_default() += count;
        }
        let id = OrderId(self.id(Table::CountedAnswers, key, 0)?);
        self.check_counted(id, &self.state.row_required(Table::Orders, key)?)
    }

    /// Checks that an order's part has only its present answers, and all to choices and ticks.
    fn check_counted(&mut self, id: OrderId, order: &Order) -> Result<(), StoreError> {
        let stored: AnswerCounts = self.state.row(Table::CountedAnswers, id.as_bytes())?.unwrap_or_default();
        let mut prefixes = Vec::new();
        for show in &order.shows {
            let row: Show = self.state.row_required(Table::Shows, show.as_bytes())?;
            prefixes.extend(counted_questions(&row).map(|question| question_prefix(*show, question)));
        }
        let mut given = self.state.count_answers(id, order)?;
        given.retain(|key, _| stored.contains_key(key) || prefixes.iter().any(|prefix| key.starts_with(prefix)));
        self.holds(stored == given, || format!("order {id} counts other answers than it has"));
        Ok(())
    }
}
