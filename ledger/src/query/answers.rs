//! The questions of an order with their answers. Empty for an order whose shows ask nothing.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::order_rows::OrderRows;
use super::tickets::LastShow;
use crate::entities::{Answer, Answers, Category, Order, QuestionKind};
use crate::entry::questions::counts::{counted_questions, question_prefix};
use crate::entry::questions::slots::{Slot, add_slots};
use crate::id::{OrderId, ShowId, UserId};
use crate::state::State;
use crate::storage::store::{Read, StoreError};
use crate::storage::tables::Table;
use crate::validity::{Code, Purchase};

/// A place for an answer, with what it has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnsweredSlot {
    pub slot: Slot,
    pub value: Option<String>,
    /// `None` for the order's name.
    pub answered_ms: Option<u64>,
    /// The label of a tick when it was given.
    pub wording: Option<String>,
}

/// Returns the questions of the order, and then those of each ticket. A hidden one is listed only with an answer.
pub fn answered_slots<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<AnsweredSlot>, StoreError> {
    let mut shows = LastShow::default();
    for show in &order.shows {
        if !shows.required(state, *show)?.all_questions().is_empty() {
            return answered_slots_in(state, &OrderRows::read_after(state, &mut shows, id, order)?);
        }
    }
    Ok(Vec::new())
}

/// Like [`answered_slots`], for a caller who has read the order's rows.
pub fn answered_slots_in<S: Read>(state: &State<S>, order_rows: &OrderRows) -> Result<Vec<AnsweredSlot>, StoreError> {
    let OrderRows { id, order, .. } = *order_rows;
    let (mut slots, mut categories) = (Vec::new(), BTreeMap::new());
    for (at, line) in order.lines.iter().enumerate() {
        let Some(ticket) = order_rows.tickets.get(&line.ticket) else { continue };
        let Some((show, allocation)) = ticket.show.filter(|show| order.shows.contains(show)).zip(ticket.allocation)
        else {
            continue;
        };
        let show = order_rows.show(state, show)?;
        if show.all_questions().is_empty() {
            continue;
        }
        let category: &Category = match categories.entry(allocation.category) {
            Entry::Occupied(row) => row.into_mut(),
            Entry::Vacant(row) => {
                row.insert(state.row_required::<Category>(Table::Categories, allocation.category.as_bytes())?)
            }
        };
        add_slots(&mut slots, (id, order), (at, ticket), (&*show, category));
    }
    slots.sort_by_key(|slot| slot.line);
    let (mut rows, mut answered): (BTreeMap<UserId, Answers>, _) = (BTreeMap::new(), Vec::new());
    for slot in slots {
        let answers = match rows.entry(slot.user) {
            Entry::Occupied(row) => row.into_mut(),
            Entry::Vacant(row) => row.insert(state.answers(slot.user, id)?),
        };
        let answer = answers.get(&slot.question.id, slot.line);
        let value = match slot.is_buyer_name {
            true => state.shown_name(slot.user, id)?,
            false => answer.map(|answer| answer.value.clone()),
        };
        let wording = answer.and_then(|answer| answers.wording_of(answer)).map(String::from);
        if value.is_some() || !slot.question.is_hidden {
            answered.push(AnsweredSlot { value, answered_ms: answer.map(|answer| answer.time_ms), wording, slot });
        }
    }
    Ok(answered)
}

/// Returns what one user has answered in an order: its buyer, or the holder of one of its tickets.
pub fn answers_of<S: Read>(state: &State<S>, user: UserId, order: OrderId) -> Result<Answers, StoreError> {
    state.answers(user, order)
}

/// How many valid tickets or orders have one answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnswerCount {
    pub question: String,
    pub value: String,
    pub count: u32,
}

/// Returns the counts of a show's choices and ticks, without those of 0. They need [`State::is_filled`].
pub fn answer_counts<S: Read>(state: &State<S>, id: ShowId) -> Result<Vec<AnswerCount>, StoreError> {
    let mut counts = Vec::new();
    for question in
        super::shows::show(state, id)?.iter().filter(|show| !show.is_cancelled()).flat_map(counted_questions)
    {
        let prefix = question_prefix(id, question);
        for key in state.keys(Table::AnswerCounts, &prefix, usize::MAX)? {
            let value = String::from_utf8_lossy(&key[prefix.len()..]).into();
            counts.push(AnswerCount {
                question: question.into(),
                value,
                count: state.row_required(Table::AnswerCounts, &key)?,
            });
        }
    }
    Ok(counts)
}

/// Returns the name of a sold ticket, and what its holder has answered for it and for its order.
pub(super) fn ticket_answers<S: Read>(
    state: &State<S>,
    holder: UserId,
    code: Code,
) -> Result<(Option<String>, Vec<Answer>), StoreError> {
    let mut answers = state.answers(holder, code.order)?;
    if answers.given.is_empty() {
        return Ok((None, Vec::new()));
    }
    let line = state.row_required::<Order>(Table::Orders, code.order.as_bytes())?.line_of(code.ticket);
    answers.given.retain(|answer| answer.line.is_none() || answer.line == line);
    Ok((line.and_then(|line| answers.name_of(line)), answers.given))
}

/// Returns the names of an order's tickets, whoever holds them.
pub(super) fn ticket_names<S: Read>(state: &State<S>, id: OrderId, order: &Order) -> Result<Vec<String>, StoreError> {
    let slots = answered_slots(state, id, order)?.into_iter().filter(|it| it.slot.question.kind == QuestionKind::Name);
    Ok(slots.filter_map(|it| it.value).collect())
}

/// What the holder of a ticket has answered for it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TicketQuestions {
    pub name: Option<String>,
    /// Whether the show asks anything about the ticket.
    pub is_asked: bool,
    /// Whether a required answer is missing, as after a transfer.
    pub lacks_answers: bool,
}

pub(super) fn ticket_questions<S: Read>(state: &State<S>, sold: &Purchase) -> Result<TicketQuestions, StoreError> {
    let show = sold.show.as_ref().filter(|show| show.tagged.questions.is_some());
    let (Some(show), Some(allocation), Some(line)) = (show, sold.ticket.allocation, sold.order.line_of(sold.id)) else {
        return Ok(TicketQuestions::default());
    };
    let category: Category = state.row_required(Table::Categories, allocation.category.as_bytes())?;
    let mut slots = Vec::new();
    add_slots(&mut slots, (sold.order_id, &sold.order), (line as usize, &sold.ticket), (show, &category));
    slots.retain(|slot| slot.line.is_some() && !slot.question.is_hidden);
    let answers = state.answers(sold.ticket.holder(&sold.order), sold.order_id)?;
    let is_missing = |slot: &Slot| slot.question.is_required && answers.get(&slot.question.id, slot.line).is_none();
    Ok(TicketQuestions {
        name: answers.name_of(line),
        is_asked: !slots.is_empty(),
        lacks_answers: slots.iter().any(is_missing),
    })
}
