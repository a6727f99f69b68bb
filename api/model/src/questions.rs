//! A show's questions, and the answers of an order.

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::entities::{Question, QuestionKind, QuestionScope};
use holdfast_ledger::id::TicketId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What a question asks for. A `tick` is a consent.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = QuestionKind)]
#[serde(rename_all = "snake_case")]
pub enum KindName {
    Name,
    Text,
    Choice,
    Tick,
}

/// Whether a question has one answer for the order, or one for each ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = QuestionScope)]
#[serde(rename_all = "snake_case")]
pub enum ScopeName {
    Order,
    Ticket,
}

holdfast_events::same_variants!(KindName, QuestionKind: Name, Text, Choice, Tick);
holdfast_events::same_variants!(ScopeName, QuestionScope: Order, Ticket);

/// A question of a show.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[schema(as = Question)]
#[serde(rename_all = "camelCase")]
pub struct QuestionView {
    pub id: String,
    /// It may have links in Markdown. Empty for a name that is asked in the reader's language.
    pub label: String,
    #[serde(deserialize_with = "crate::unknown::value")]
    pub kind: KindName,
    #[serde(deserialize_with = "crate::unknown::value")]
    pub per: ScopeName,
    pub required: bool,
    /// Those of a choice.
    pub options: Vec<String>,
    /// The names of the categories that it is asked for. Empty: all.
    pub categories: Vec<String>,
    /// Whether gates see the answer. They always see names.
    pub at_door: bool,
    /// `true` if receipts print the answer as their customer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub on_receipt: bool,
}

impl From<&Question> for QuestionView {
    fn from(question: &Question) -> QuestionView {
        QuestionView {
            id: question.id.clone(),
            label: question.label.clone(),
            kind: question.kind.into(),
            per: question.scope.into(),
            required: question.is_required,
            options: question.options.clone(),
            categories: question.categories.clone(),
            at_door: question.is_at_door,
            on_receipt: question.tagged.on_receipt.is_some(),
        }
    }
}

/// `true` for a tick, and a string for any other answer.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(untagged)]
pub enum AnswerValue {
    Tick(bool),
    Text(String),
}

impl AnswerValue {
    pub fn new(question: &Question, value: String) -> AnswerValue {
        if question.kind == QuestionKind::Tick { AnswerValue::Tick(true) } else { AnswerValue::Text(value) }
    }
}

/// A question that an order asks, with its answer.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[schema(as = Answer)]
#[serde(rename_all = "camelCase")]
pub struct AnswerView {
    pub question_id: String,
    /// Absent for a question of the whole order, like `ticket`.
    #[schema(value_type = Option<EntityId>)]
    pub ticket_id: Option<TicketId>,
    /// `null` without an answer.
    #[serialize_always]
    pub value: Option<AnswerValue>,
    /// Absent for the buyer's name.
    pub answered_at: Option<Rfc3339>,
    /// The label that a tick had when it was given.
    pub wording: Option<String>,
    /// `true` if the caller can no longer change it, apart from taking back an optional tick.
    pub closed: bool,
    /// `true` if the answer is the order's `name`.
    pub is_buyer_name: bool,
    /// Before the sale, it is `required` only if it was at the lock too.
    pub question: QuestionView,
    pub ticket: Option<AnsweredTicket>,
}

/// The ticket that a question is about.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AnsweredTicket {
    pub title: String,
    pub section: Option<String>,
    pub row: Option<String>,
    pub seat: Option<String>,
    /// The numbers of its show's days on which it admits. Absent for all days, and empty for an add-on.
    pub days: Option<Vec<u32>>,
}

/// An answer on a guest list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct GuestAnswer {
    pub question_id: String,
    pub label: String,
    pub value: AnswerValue,
}

/// How often a choice or a tick has one answer.
#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = AnswerCount)]
#[serde(rename_all = "camelCase")]
pub struct AnswerCountView {
    pub question_id: String,
    /// The option, which the organiser may have removed since, or `yes` for a tick.
    pub value: String,
    /// The number of tickets, or of orders if the question is asked once for each.
    pub count: u32,
}
