//! The statuses, messages and members of the refusals about answers.

use holdfast_ledger::id::TicketId;
use holdfast_ledger::outcome::AnswerRefusal;
use http::StatusCode;
use serde_json::{Value, json};

pub(super) fn status_and_message(refusal: &AnswerRefusal) -> (StatusCode, &'static str) {
    let (conflict, invalid) = (StatusCode::CONFLICT, StatusCode::BAD_REQUEST);
    match refusal {
        AnswerRefusal::Required { .. } => (conflict, "Answer the required questions first"),
        AnswerRefusal::NotAsked { .. } => {
            (invalid, "This order does not ask you this question; one that is asked for each ticket needs a ticketId")
        }
        AnswerRefusal::InvalidValue { .. } => (
            invalid,
            "Give true for a tick, an option for a choice, or at most 100 characters for a name and 500 for a text",
        ),
        AnswerRefusal::TooLong => (invalid, "The answers of one order can have at most 16 KiB together"),
        AnswerRefusal::Closed { .. } => (conflict, "Transfers have ended, so only the organiser can change this"),
    }
}

pub(super) fn field(refusal: &AnswerRefusal) -> String {
    match refusal {
        AnswerRefusal::Required { .. } | AnswerRefusal::TooLong => "answers".into(),
        AnswerRefusal::NotAsked { at } => format!("answers[{at}].questionId"),
        AnswerRefusal::InvalidValue { at } | AnswerRefusal::Closed { at } => format!("answers[{at}].value"),
    }
}

/// Returns an element of the member `missing`.
pub(super) fn missing((question, ticket): &(String, Option<TicketId>)) -> Value {
    match ticket {
        Some(ticket) => json!({ "questionId": question, "ticketId": ticket }),
        None => json!({ "questionId": question }),
    }
}
