//! Checks new answers against an order's slots, and saves them.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry as Row;

use super::slots::Slot;
use crate::command::NewAnswer;
use crate::entities::{Answer, Answers, BUYER_NAME_ID, Order, OrderStatus, QuestionKind, TICKED};
use crate::entry::{Entry, Stop};
use crate::id::{OrderId, UserId};
use crate::limits::{ANSWER_CHARS_MAX, ANSWERS_BYTES_MAX, ANSWERS_MAX, BUYER_NAME_CHARS_MAX};
use crate::outcome::{AnswerRefusal, Refusal};
use crate::storage::store::{StoreError, Write};
use crate::validate::in_one_line;

/// Changes of an order's answers, which have passed all checks.
#[derive(Default)]
pub(crate) struct Answered {
    /// The whole new row of each user whose answers change.
    rows: BTreeMap<UserId, Answers>,
    buyer_name: Option<String>,
}

impl Answered {
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty() && self.buyer_name.is_none()
    }
}

/// Who gives answers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answerer {
    User(UserId),
    /// They can change every answer at any time.
    Staff,
}

fn refuse(refusal: AnswerRefusal) -> Stop {
    Refusal::Answer(refusal).into()
}

/// Returns the only slot that an answer can mean.
fn slot_of<'s>(slots: &'s [Slot], new: &NewAnswer, by: Answerer) -> Option<&'s Slot> {
    let has_own_id = slots.iter().any(|slot| slot.question.id == new.question);
    let is_meant = |slot: &&Slot| match has_own_id {
        true => slot.question.id == new.question,
        false => slot.is_buyer_name && new.question == BUYER_NAME_ID,
    };
    let own = slots.iter().filter(|slot| by == Answerer::Staff || by == Answerer::User(slot.user));
    let mut meant = own.filter(is_meant).filter(|slot| new.ticket.is_none() || slot.ticket == new.ticket);
    meant.next().filter(|_| meant.next().is_none())
}

/// Returns a value as it is stored, or `None` if the question does not take it.
fn checked_value(slot: &Slot, value: &str) -> Option<String> {
    let question = &slot.question;
    match question.kind {
        _ if value.is_empty() => Some(String::new()),
        QuestionKind::Name => in_one_line(value, BUYER_NAME_CHARS_MAX).ok(),
        QuestionKind::Text => in_one_line(value, ANSWER_CHARS_MAX).ok(),
        QuestionKind::Choice => question.options.iter().find(|option| *option == value).cloned(),
        QuestionKind::Tick => (value == TICKED).then(|| value.into()),
    }
}

impl<S: Write> Entry<'_, S> {
    /// Checks the answers that come with a payment, and that no required one is missing afterwards.
    pub fn check_complete_answers(&mut self, id: OrderId, order: &Order, new: &[NewAnswer]) -> Result<Answered, Stop> {
        if new.is_empty() && order.tagged.required_questions.is_none() {
            return Ok(Answered::default());
        }
        let slots = self.slots(id, order)?;
        let answered = self.check_answers((id, order), &slots, new, Answerer::User(order.user))?;
        self.check_required((id, order), &slots, answered.rows.get(&order.user), answered.buyer_name.as_deref())?;
        Ok(answered)
    }

    /// Checks that no required answer is missing once the buyer's row and name are replaced by those that are given.
    pub fn check_required(
        &self,
        (id, order): (OrderId, &Order),
        slots: &[Slot],
        answers: Option<&Answers>,
        buyer_name: Option<&str>,
    ) -> Result<(), Stop> {
        let stored = self.state.answers(order.user, id)?;
        let answers = answers.unwrap_or(&stored);
        let mut missing = Vec::new();
        for slot in slots.iter().filter(|slot| slot.question.is_required) {
            let is_given = match (slot.is_buyer_name, buyer_name) {
                (true, Some(name)) => !name.is_empty(),
                (true, None) => self.state.buyer_name(order.user, id)?.is_some(),
                (false, _) => answers.get(&slot.question.id, slot.line).is_some(),
            };
            missing.extend((!is_given).then(|| (slot.question.id.clone(), slot.ticket)));
        }
        if missing.is_empty() { Ok(()) } else { Err(refuse(AnswerRefusal::Required { missing })) }
    }

    /// Checks changes of an order's answers. A value that is stored already always passes.
    pub fn check_answers(
        &mut self,
        (id, order): (OrderId, &Order),
        slots: &[Slot],
        new: &[NewAnswer],
        by: Answerer,
    ) -> Result<Answered, Stop> {
        if new.len() > ANSWERS_MAX {
            return Err(refuse(AnswerRefusal::TooLong));
        }
        let (mut answered, mut stored) = (Answered::default(), BTreeMap::new());
        for (at, new) in (0..).zip(new) {
            let slot = slot_of(slots, new, by).ok_or_else(|| refuse(AnswerRefusal::NotAsked { at }))?;
            let answers = match stored.entry(slot.user) {
                Row::Occupied(row) => row.into_mut(),
                Row::Vacant(row) => row.insert(self.state.answers(slot.user, id)?),
            };
            let old = match slot.is_buyer_name {
                true => self.state.buyer_name(slot.user, id)?,
                false => answers.get(&slot.question.id, slot.line).map(|answer| answer.value.clone()),
            };
            let old = old.unwrap_or_default();
            let value = if *new.value == old { Some(old.clone()) } else { checked_value(slot, &new.value) };
            let value = value.ok_or_else(|| refuse(AnswerRefusal::InvalidValue { at }))?;
            if value == old {
                continue;
            }
            self.check_may_change(order, (at, slot), &value, by)?;
            if slot.is_buyer_name {
                answered.buyer_name = Some(value);
                continue;
            }
            let (question, is_name) = (&slot.question, slot.question.kind == QuestionKind::Name);
            let time_ms = self.now_ms();
            let answer =
                Answer { question: question.id.clone(), line: slot.line, value, is_name, time_ms, wording: None };
            let label = (question.kind == QuestionKind::Tick).then_some(question.label.as_str());
            answered.rows.entry(slot.user).or_insert_with(|| answers.clone()).set(answer, label);
        }
        answered.rows.values_mut().for_each(Answers::compact);
        match answered.rows.values().any(|answers| answers.value_bytes() > ANSWERS_BYTES_MAX) {
            true => Err(refuse(AnswerRefusal::TooLong)),
            false => Ok(answered),
        }
    }

    fn check_may_change(
        &mut self,
        order: &Order,
        (at, slot): (u32, &Slot),
        value: &str,
        by: Answerer,
    ) -> Result<(), Stop> {
        let question = &slot.question;
        if self.user_required(slot.user)?.erased {
            return Err(refuse(AnswerRefusal::NotAsked { at }));
        }
        if by == Answerer::Staff {
            return Ok(());
        }
        if value.is_empty() && question.is_required && order.status != OrderStatus::Created {
            return Err(refuse(AnswerRefusal::Required { missing: vec![(question.id.clone(), slot.ticket)] }));
        }
        let is_withdrawal = value.is_empty() && question.kind == QuestionKind::Tick;
        match slot.closes_ms.is_some_and(|closes_ms| self.now_ms() >= closes_ms) && !is_withdrawal {
            true => Err(refuse(AnswerRefusal::Closed { at })),
            false => Ok(()),
        }
    }

    pub fn save_answers(&mut self, id: OrderId, order: &Order, answered: Answered) -> Result<(), StoreError> {
        answered.buyer_name.map_or(Ok(()), |name| self.set_buyer_name(order.user, id, &name))?;
        answered.rows.into_iter().try_for_each(|(user, answers)| self.put_answers(user, id, order, answers))
    }
}
