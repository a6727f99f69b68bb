//! Reads the member `questions` of a show's details.

use holdfast_intake::text::tidy;
use holdfast_ledger::entities::{BUYER_NAME_ID, Question, QuestionFields, QuestionKind, QuestionScope, Show};
use holdfast_ledger::limits::{
    CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX, QUESTION_ID_BYTES_MAX, QUESTION_LABEL_CHARS_MAX,
    QUESTION_OPTION_CHARS_MAX, QUESTION_OPTIONS_MAX, QUESTIONS_MAX,
};
use holdfast_ledger::query;
use holdfast_model::questions::{KindName, ScopeName};
use holdfast_raft::node::Consistency;
use serde::de::DeserializeOwned;
use xxhash_rust::xxh3::xxh3_64;

use crate::app::App;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, changed, filled, request};

request! {
    /// A question for the checkout. One with the id of a saved question keeps the values that it omits.
    #[schema(as = NewQuestion, example = json!({"label": "Meal", "kind": "choice", "per": "ticket", "options": ["Fish", "Vegan"]}))]
    #[serde(rename_all = "camelCase")]
    pub struct QuestionBody<'a> {
        /// Up to 40 letters, digits, `_` and `-`. Send it back when you change a label, so that the answers stay with it.
        /// Without it, the id follows from the label, and is the same on all dates.
        id: Option<String>,
        /// Up to 300 characters, with links in Markdown. Only a name needs none.
        label: Change<String>,
        /// A published show cannot change it, or `per`, under the same id.
        kind: Required<KindName>,
        /// `order` by default.
        per: Option<ScopeName>,
        /// `true`: the order cannot be paid without an answer. The box office and imports need none.
        required: Change<bool>,
        /// For a choice: 1 to 30, of up to 100 characters each.
        options: Change<Vec<String>>,
        /// The names of the categories that it is asked for; in a change also their ids. Without any, it is asked for all.
        categories: Change<Vec<String>>,
        /// `true`: gates see the answer.
        at_door: Change<bool>,
        /// `true`: receipts print the answer as their customer. Only for a text of the order.
        on_receipt: Change<bool>,
    }
}

fn named<T: DeserializeOwned>(raw: Raw<'_>) -> Option<T> {
    serde_json::from_str(raw?.get()).ok()
}

/// Reads a list of lines, of which none is blank or longer than `chars_max`. A repeated one is left out.
pub fn lines(raw: Raw<'_>, lines_max: usize, chars_max: usize) -> Option<Vec<String>> {
    let mut lines = Vec::new();
    for line in fields::array(raw, lines_max)? {
        let line = Some(tidy(&fields::text(Some(line))?)).filter(|it| (1..=chars_max).contains(&it.chars().count()))?;
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
    Some(lines)
}

impl QuestionBody<'_> {
    /// Returns the question, whose id is empty if none was sent.
    fn read(self, saved: &[Question], errors: &mut FieldErrors) -> Option<Question> {
        let is_id_byte = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-');
        let read_id =
            |raw| fields::text(raw).filter(|id| id.len() <= QUESTION_ID_BYTES_MAX && id.bytes().all(is_id_byte));
        let id = errors.optional(self.id, read_id, "id", "Use at most 40 letters, digits, _ and -").unwrap_or_default();
        let kind = errors.require(named::<KindName>(self.kind), "kind", "Must be name, text, choice or tick");
        let was = saved.iter().find(|saved| saved.id == id).cloned().unwrap_or_else(Question::implied);
        let scope = errors.optional(self.per, named::<ScopeName>, "per", "Must be order or ticket");
        let label = changed(self.label, |raw| errors.optional(raw, fields::text, "label", "Must be a string"));
        let label = label.map_or(was.label, |label| tidy(&label.unwrap_or_default()));
        errors.check_length(&label, "label", QUESTION_LABEL_CHARS_MAX);
        if label.is_empty() && kind != Some(KindName::Name) {
            errors.add("label", "required", "Write the question");
        }
        let expected = "Must be at most 30 options of up to 100 characters each";
        let read_options = |raw| lines(raw, QUESTION_OPTIONS_MAX, QUESTION_OPTION_CHARS_MAX);
        let options = changed(self.options, |raw| errors.optional(raw, read_options, "options", expected));
        let options = options.map_or(was.options, Option::unwrap_or_default);
        match (kind == Some(KindName::Choice), options.is_empty()) {
            (true, true) => errors.add("options", "required", "A choice needs its options"),
            (false, false) => errors.add("options", "invalid", "Only a choice has options"),
            _ => {}
        }
        let read_names = |raw| lines(raw, CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX);
        let categories = changed(self.categories, |raw| {
            errors.optional(raw, read_names, "categories", "Must be names of categories")
        });
        let scope = scope.map_or(was.scope, Into::into);
        let on_receipt = changed(self.on_receipt, |raw| errors.flag(raw, "onReceipt").then_some(()));
        let on_receipt = on_receipt.unwrap_or(was.tagged.on_receipt);
        if on_receipt.is_some() && (kind != Some(KindName::Text) || scope != QuestionScope::Order) {
            errors.add("onReceipt", "invalid", "Only a text that is asked once for the order can be on the receipt");
        }
        Some(Question {
            id: id.into_owned(),
            label,
            is_required: changed(self.required, |raw| errors.flag(raw, "required")).unwrap_or(was.is_required),
            is_at_door: changed(self.at_door, |raw| errors.flag(raw, "atDoor")).unwrap_or(was.is_at_door),
            kind: QuestionKind::from(kind?),
            scope,
            options,
            categories: categories.map_or(was.categories, Option::unwrap_or_default),
            is_hidden: false,
            tagged: QuestionFields { on_receipt },
        })
    }
}

/// Returns the questions that were sent, or `None` if the member is omitted. `saved` are those that the show has.
pub fn read(raw: Raw<'_>, saved: &[Question], errors: &mut FieldErrors) -> Option<Vec<Question>> {
    raw?;
    let read_list = |raw| fields::array(raw, QUESTIONS_MAX);
    let sent = errors.optional(filled(raw), read_list, "questions", "Must be a list of at most 10 questions");
    let sent = sent.unwrap_or_default().into_iter().enumerate();
    let mut questions: Vec<Question> = sent
        .filter_map(|(at, raw)| errors.element("questions", at, raw, |body: QuestionBody, own| body.read(saved, own)))
        .collect();
    for at in 0..questions.len() {
        if questions[at].id.is_empty() {
            questions[at].id = id_for(&questions[at], &questions, saved);
        }
        if questions[..at].iter().any(|other| other.id == questions[at].id) {
            errors.add("questions", "invalid", format!("Two questions have the id {}", questions[at].id));
        }
    }
    Some(questions)
}

/// Adds or removes the question that `asksName` stands for. A question for the buyer's name in other words stays.
pub fn follow_flag(questions: &mut Vec<Question>, asks_name: bool) {
    if !asks_name {
        questions.retain(|question| *question != Question::implied());
    } else if !questions.iter().any(|it| it.asks_buyer_name() || it.id == BUYER_NAME_ID) {
        questions.push(Question::implied());
    }
}

/// Returns the id of a saved question with the same words, or else one that follows from them.
fn id_for(question: &Question, sent: &[Question], saved: &[Question]) -> String {
    let words = |it: &Question| format!("{:?} {:?} {}", it.kind, it.scope, it.label);
    let same = saved.iter().filter(|other| words(other) == words(question)).map(|other| other.id.clone());
    let derived =
        (0..).map(|number| format!("{:08x}", xxh3_64(format!("{number} {}", words(question)).as_bytes()) >> 32));
    let derived = derived.filter(|id| saved.iter().all(|other| other.id != *id));
    same.chain(derived).find(|id| sent.iter().all(|other| other.id != *id)).unwrap_or_default()
}

/// Replaces the ids of a show's categories by their names, which all dates share.
pub async fn name_categories(app: &App, show: &Show, questions: &mut [Question]) -> Result<(), ApiError> {
    let categories = app.read(Consistency::Stale, |state| query::categories(state, show)).await?.value;
    for name in questions.iter_mut().flat_map(|question| &mut question.categories) {
        if let Some((_, category)) = categories.iter().find(|(id, _)| id.to_string() == *name) {
            name.clone_from(&category.name);
        }
    }
    Ok(())
}
