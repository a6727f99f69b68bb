//! How often each option was chosen, and each box ticked, among a show's valid tickets. Since version 12 of the cluster.
//!
//! Each order has a row with its part of the counts. A change of its answers, its sold tickets or its refunds only notes
//! the order. The entry's end counts it again, and adds the difference.
//!
//! Story: "answers are counted while their tickets are valid".

use std::collections::{BTreeMap, BTreeSet};

use crate::entities::{Answers, Holding, Offer, Order, QuestionKind, Show, ShowStatus, Ticket};
use crate::entry::Entry;
use crate::entry::door::guest_lists::expected_at;
use crate::id::{OrderId, ShowId, UserId};
use crate::state::State;
use crate::storage::store::{Read, StoreError, Write};
use crate::storage::tables::Table;
use crate::version::Feature;

/// Numbers of answers, by their keys in `AnswerCounts`.
pub(crate) type AnswerCounts = BTreeMap<Vec<u8>, u32>;

/// Returns the beginning of the keys of a question's counts. The value follows.
pub(crate) fn question_prefix(show: ShowId, question: &str) -> Vec<u8> {
    [&show.as_bytes()[..], question.as_bytes(), &[0]].concat()
}

/// Returns the ids of a show's choices and ticks.
pub(crate) fn counted_questions(show: &Show) -> impl Iterator<Item = &str> {
    let counted =
        show.stored_questions().iter().filter(|it| matches!(it.kind, QuestionKind::Choice | QuestionKind::Tick));
    counted.map(|question| question.id.as_str())
}

impl<S: Read> State<S> {
    /// Counts all answers but names that the holders of an order's valid tickets have given. One for the whole order
    /// counts once in each show.
    pub(crate) fn count_answers(&self, id: OrderId, order: &Order) -> Result<AnswerCounts, StoreError> {
        let mut lines = BTreeMap::<(UserId, ShowId), BTreeSet<u32>>::new();
        for (at, line) in (0..).zip(&order.lines).filter(|_| !order.shows.is_empty()) {
            let ticket: Ticket = self.row_required(Table::Tickets, line.ticket.as_bytes())?;
            let is_valid = !matches!(ticket.custody.offer, Some(Offer::Resale(_)))
                && !order.refunds.refunding.contains(&line.ticket);
            if let Some((door, _)) = expected_at(&ticket).filter(|(_, sold_to)| *sold_to == id && is_valid)
                && ticket.allocation.is_some()
            {
                lines.entry((ticket.holder(order), door.show)).or_default().insert(at);
            }
        }
        let mut counts = AnswerCounts::new();
        for ((holder, show), lines) in lines {
            let Answers { given, .. } = self.answers(holder, id)?;
            for answer in given.iter().filter(|it| !it.is_name && it.line.is_none_or(|line| lines.contains(&line))) {
                let key = [&question_prefix(show, &answer.question)[..], answer.value.as_bytes()].concat();
                *counts.entry(key).or_default() += 1;
            }
        }
        Ok(counts)
    }
}

impl<S: Write> Entry<'_, S> {
    /// Notes that an order's part of the counts may have changed.
    pub fn recount(&mut self, id: OrderId, order: &Order) {
        if self.has(Feature::OrganiserIndexes) && order.is_sold() && !order.shows.is_empty() {
            self.recounted.insert(id);
        }
    }

    /// Notes the orders of a changed ticket. A purchase of a show without questions costs nothing.
    pub fn recount_ticket(&mut self, before: Holding, ticket: &Ticket) -> Result<(), StoreError> {
        let Some(show) = ticket.show.filter(|_| ticket.allocation.is_some() && self.has(Feature::OrganiserIndexes))
        else {
            return Ok(());
        };
        if let Holding::Sold { order } = before {
            self.recounted.insert(order);
        }
        if let Holding::Sold { order } = ticket.holding
            && (!matches!(before, Holding::Locked { .. }) || self.show_required(show)?.tagged.questions.is_some())
        {
            self.recounted.insert(order);
        }
        Ok(())
    }

    /// Counts the noted orders again.
    pub fn write_answer_counts(&mut self) -> Result<(), StoreError> {
        for id in std::mem::take(&mut self.recounted) {
            // A rejected command may have noted an order that it has taken back.
            let Some(order) = self.order(id)? else { continue };
            let before: AnswerCounts = self.state.row(Table::CountedAnswers, id.as_bytes())?.unwrap_or_default();
            let mut after = self.state.count_answers(id, &order)?;
            for show in &order.shows {
                // Until a show is published, a text can become a choice.
                let row = self.show_required(*show)?;
                let is_text = |kind| kind == QuestionKind::Text && row.status != ShowStatus::Draft;
                for question in row.stored_questions().iter().filter(|question| is_text(question.kind)) {
                    let prefix = question_prefix(*show, &question.id);
                    after.retain(|key, _| !key.starts_with(&prefix));
                }
            }
            if before == after {
                continue;
            }
            for key in BTreeSet::from_iter(before.keys().chain(after.keys())) {
                let [was, is] = [&before, &after].map(|counts| counts.get(key).map_or(0, |count| *count as i32));
                self.state.add_to_count(Table::AnswerCounts, key, is - was)?;
            }
            match after.is_empty() {
                true => self.state.remove(Table::CountedAnswers, id.as_bytes())?,
                false => self.state.put(Table::CountedAnswers, id.as_bytes(), &after)?,
            }
        }
        Ok(())
    }
}
