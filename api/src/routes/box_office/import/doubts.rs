//! The doubts about a list of sales, which stop its import until the request answers them.

use holdfast_intake::sales::{Doubt, Topic};
use holdfast_model::imports::ImportDoubt;
use http::StatusCode;

use super::proof::proposal;
use crate::wire::error::{ApiError, FieldError};

pub fn view(doubt: &Doubt) -> ImportDoubt {
    ImportDoubt {
        topic: doubt.topic.name().into(),
        field: doubt.topic.field().into(),
        text: doubt.text.clone(),
        answers: doubt.answers.iter().cloned().map(proposal).collect(),
    }
}

fn field_error(Doubt { topic, text, .. }: &Doubt) -> FieldError {
    let confirm = format!("If the list is read correctly, send \"confirm\": [\"{}\"]", topic.name());
    let advice = match topic {
        Topic::Count => "Send expectedTickets, the number of valid tickets that your former system shows".into(),
        Topic::Columns | Topic::Free | Topic::New => confirm,
        topic => format!("Send {}, or one of the answers in doubts. {confirm}", topic.field()),
    };
    let code = if *topic == Topic::New { "imported_differently" } else { "unanswered_doubt" };
    FieldError::on(topic.field(), code, format!("{} {advice}", holdfast_language::sentence(text)))
}

/// Returns an error for each doubt, if there are any.
pub fn check(doubts: &[Doubt]) -> Result<(), ApiError> {
    let status = match doubts.first().map(|doubt| doubt.topic) {
        None => return Ok(()),
        Some(Topic::New) => StatusCode::CONFLICT,
        Some(_) => StatusCode::BAD_REQUEST,
    };
    Err(ApiError::new(status, doubts.iter().map(field_error).collect()))
}
