//! The fields of a show's questions, in the checkout and on the page that changes the answers.

use holdfast_language::t;
use holdfast_ledger::entities::BUYER_NAME_ID;
use holdfast_ledger::limits::{ANSWER_CHARS_MAX, BUYER_NAME_CHARS_MAX};
use holdfast_model::labels::{in_one_line, seats_label};
use holdfast_model::questions::{AnswerValue, AnswerView, KindName};
use serde::Deserialize;
use serde_json::{Value, json};

use super::buyer_name;
use crate::client::error::{FieldError, PageError};
use crate::ui::form::{Form, FormState};
use crate::ui::markdown::label_html;

/// These start the name of a field. The ids of its question and ticket follow.
pub const TEXT: &str = "answer.";
pub const TICK: &str = "tick.";
const TICKED: &str = "yes";

/// The field of one answer.
pub struct Field {
    pub name: String,
    /// Its ticket, if it is the first field of that ticket.
    pub heading: String,
    pub label_html: String,
    pub is_required: bool,
    /// The visitor can no longer change it.
    pub is_closed: bool,
    /// It starts with the buyer's name.
    pub follows_name: bool,
    pub asked: AnswerView,
}

impl Field {
    fn new(asked: AnswerView) -> Field {
        let question = &asked.question;
        // The ledger lets programs leave out the name that `asksName` asks for.
        let is_required = question.required || (asked.is_buyer_name && question.id == BUYER_NAME_ID);
        let prefix = if question.kind == KindName::Tick { TICK } else { TEXT };
        let name = match asked.ticket_id {
            None if asked.is_buyer_name && is_required => buyer_name::FIELD.into(),
            None => format!("{prefix}{}", question.id),
            Some(ticket) => format!("{prefix}{}.{ticket}", question.id),
        };
        let unlabelled = if asked.ticket_id.is_some() { t!("order-name-on-the-ticket") } else { t!("your-name") };
        let label_html = label_html(if question.label.is_empty() { unlabelled } else { &question.label });
        let can_take_back = question.kind == KindName::Tick && !is_required && asked.value.is_some();
        let is_closed = asked.closed && !can_take_back;
        Field { name, heading: String::new(), label_html, is_required, is_closed, follows_name: false, asked }
    }

    pub fn is(&self, kind: KindName) -> bool {
        self.asked.question.kind == kind
    }

    pub fn chars_max(&self) -> usize {
        if self.is(KindName::Name) { BUYER_NAME_CHARS_MAX } else { ANSWER_CHARS_MAX }
    }

    /// Returns the options of a choice, with a saved one that the organiser has removed since.
    pub fn options(&self) -> Vec<&str> {
        let mut options: Vec<&str> = self.asked.question.options.iter().map(String::as_str).collect();
        options.extend(Some(self.saved()).filter(|saved| !saved.is_empty() && !options.contains(saved)));
        options
    }

    pub fn saved(&self) -> &str {
        match &self.asked.value {
            None => "",
            Some(AnswerValue::Tick(_)) => TICKED,
            Some(AnswerValue::Text(text)) => text,
        }
    }

    /// Returns the value that was sent, or else the saved one.
    pub fn value<'a>(&'a self, form_state: &'a FormState) -> &'a str {
        form_state.all(&self.name).next().unwrap_or(self.saved())
    }
}

/// Returns the fields for the questions that an order asks.
pub fn fields(asked: Vec<AnswerView>) -> Vec<Field> {
    let mut fields: Vec<Field> = asked.into_iter().map(Field::new).collect();
    let tickets = fields.chunk_by_mut(|one, next| one.asked.ticket_id == next.asked.ticket_id);
    let mut add_ons = 0_usize;
    for (number, fields) in (1_usize..).zip(tickets.filter(|fields| fields[0].asked.ticket.is_some())) {
        let Some(ticket) = &fields[0].asked.ticket else { continue };
        let [section, row] = [&ticket.section, &ticket.row].map(|name| name.as_deref().unwrap_or_default());
        let place = ticket.seat.as_deref().map_or(ticket.title.clone(), |seat| seats_label(section, row, &[seat]));
        let numbered = if ticket.days.as_ref().is_some_and(Vec::is_empty) {
            add_ons += 1;
            t!("order-add-on-number", number = add_ons)
        } else {
            t!("order-ticket-number", number = number - add_ons)
        };
        fields[0].heading = in_one_line(&[numbered, place]);
        if let Some(name) = fields.iter_mut().find(|field| number == 1 && field.is(KindName::Name)) {
            name.follows_name = true;
        }
    }
    fields
}

/// An answer that the API reports as missing.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Missing {
    question_id: String,
    ticket_id: Option<String>,
}

/// The answers in a form.
pub struct Sent {
    /// The field of each answer.
    names: Vec<String>,
    pub answers: Vec<Value>,
}

impl Sent {
    pub fn read(form: &Form) -> Result<Sent, PageError> {
        let mut sent = Sent { names: Vec::new(), answers: Vec::new() };
        if let Some(name) = buyer_name::typed(form)? {
            sent.names.push(buyer_name::FIELD.into());
            sent.answers.push(json!({ "questionId": BUYER_NAME_ID, "value": name }));
        }
        for (name, value) in form.fields().iter() {
            let (ids, value) = match (name.strip_prefix(TEXT), name.strip_prefix(TICK)) {
                (Some(ids), _) => (ids, json!(value.trim())),
                // A ticked box is followed by the empty field that stands for an unticked one.
                (_, Some(ids)) if sent.names.last() != Some(name) => (ids, json!(!value.is_empty())),
                _ => continue,
            };
            let (question, ticket) = ids.split_once('.').map_or((ids, None), |(id, ticket)| (id, Some(ticket)));
            sent.names.push(name.clone());
            sent.answers.push(json!({ "questionId": question, "ticketId": ticket, "value": value }));
        }
        Ok(sent)
    }

    /// Returns the error with each complaint about an answer at its field.
    pub fn at_fields(&self, mut error: PageError) -> PageError {
        for field_error in &mut error.field_errors {
            if let Some(name) = field_error.in_list("answers").and_then(|(at, _)| self.names.get(at)) {
                field_error.field.clone_from(name);
            }
        }
        for Missing { question_id, ticket_id } in error.member_as::<Vec<Missing>>("missing").unwrap_or_default() {
            let ids = ticket_id.map_or(question_id.clone(), |ticket| format!("{question_id}.{ticket}"));
            for (prefix, message) in [(TEXT, t!("error-required")), (TICK, t!("order-tick-this-to-continue"))] {
                let (field, code) = (format!("{prefix}{ids}"), "required".into());
                error.field_errors.push(FieldError { message: message.into(), field, code });
            }
        }
        error
    }
}
