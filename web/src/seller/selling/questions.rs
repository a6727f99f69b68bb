//! The form of a show's questions.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_ledger::limits::QUESTIONS_MAX;
use holdfast_model::questions::{KindName, QuestionView, ScopeName};
use http::Uri;
use serde_json::{Value, json};

use super::all_dates::{self, AllDates};
use super::show::{own, saved_for};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::markdown::without_links;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::Show;
use crate::ui::visit::{Visit, go};

const TITLE_CHARS_MAX: usize = 40;
/// The first of each is that of a new row.
const KINDS: [(KindName, &str, &str); 4] = [
    (KindName::Text, "text", "A line of text"),
    (KindName::Name, "name", "A name, for the ticket and the door"),
    (KindName::Choice, "choice", "Choice from a list"),
    (KindName::Tick, "tick", "A box to tick, such as a consent"),
];
const SCOPES: [(ScopeName, &str, &str); 2] =
    [(ScopeName::Order, "order", "Once for an order"), (ScopeName::Ticket, "ticket", "For each ticket")];

#[derive(Template)]
#[template(path = "sell_questions.html")]
struct QuestionsPage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    alert: String,
    all_dates: AllDates,
    /// The row that is open.
    open: Option<usize>,
}

impl QuestionsPage {
    async fn new(visit: &Visit, show: Show, sent: Option<&Form>) -> Result<QuestionsPage, PageError> {
        let all_dates = AllDates::read(visit, &show, sent).await?;
        let (chrome, form_state) = (Chrome::new(visit, "sell"), saved_form(&show.questions, &Form::default()));
        let open = show.questions.is_empty().then_some(0);
        Ok(QuestionsPage { chrome, show, form_state, alert: String::new(), all_dates, open })
    }

    /// Returns the beginning of a question's words.
    fn title(&self, question: &QuestionView) -> String {
        let words = without_links(&question.label);
        match words.char_indices().nth(TITLE_CHARS_MAX) {
            Some((end, _)) => format!("{}…", words[..end].trim_end()),
            None if words.is_empty() => "Name".into(),
            None => words,
        }
    }

    /// `choice · each ticket · required`
    fn summary(&self, question: &QuestionView) -> String {
        let parts = [
            (true, value_of(&KINDS, &question.kind)),
            (question.per == ScopeName::Ticket, "each ticket"),
            (question.required, "required"),
            (question.on_receipt, "on the receipt"),
            (!question.categories.is_empty(), "some categories"),
        ];
        parts.iter().filter(|(applies, _)| *applies).map(|(_, words)| *words).collect::<Vec<_>>().join(" · ")
    }

    /// Returns the saved question of a row.
    fn saved(&self, row: usize) -> Option<&QuestionView> {
        self.show.questions.iter().find(|question| self.form_state.is(&format!("id{row}"), &question.id))
    }

    /// Returns the number of rows: those of the saved questions, and those for a new one.
    fn rows(&self) -> usize {
        let is_used = |row: &usize| self.form_state.all(&format!("id{row}")).next().is_some();
        let used = (0..QUESTIONS_MAX).rfind(is_used).map_or(0, |row| row + 1);
        used.max(self.show.questions.len() + 1).min(QUESTIONS_MAX)
    }
}

fn value_of<T: PartialEq>(choices: &[(T, &'static str, &str)], chosen: &T) -> &'static str {
    choices.iter().find(|(choice, ..)| choice == chosen).map_or("", |(_, value, _)| value)
}

/// Returns the form of the saved questions. They keep the rows that they have in the form that was `sent`.
fn saved_form(questions: &[QuestionView], sent: &Form) -> FormState {
    let ids: Vec<&str> = questions.iter().map(|question| question.id.as_str()).collect();
    let mut values: Vec<(String, String)> = Vec::new();
    for (row, question) in sent.rows_of("id", &ids, QUESTIONS_MAX).into_iter().zip(questions) {
        let ticked = |is_ticked: bool| if is_ticked { "yes" } else { "" };
        let options = question.options.join("\n");
        let fields = [
            ("id", question.id.as_str()),
            ("label", &question.label),
            ("kind", value_of(&KINDS, &question.kind)),
            ("per", value_of(&SCOPES, &question.per)),
            ("options", &options),
            ("required", ticked(question.required)),
            ("atDoor", ticked(question.at_door)),
            ("onReceipt", ticked(question.on_receipt)),
        ];
        let categories = question.categories.iter().map(|name| ("categories", name.as_str()));
        values.extend(fields.into_iter().chain(categories).map(|(name, value)| (format!("{name}{row}"), value.into())));
    }
    FormState::of_owned(values)
}

/// Returns the question in a row, unless it is removed or was never filled in.
fn read_row(form: &Form, row: usize, saved: &[QuestionView]) -> Option<Value> {
    // The row of a question that was removed meanwhile has only its edited fields.
    let get = |name: &str| match (name, form.get(&format!("{name}{row}"))) {
        ("kind", "") => KINDS[0].1,
        ("per", "") => SCOPES[0].1,
        (_, value) => value,
    };
    let is_blank = ["id", "label", "options"].iter().all(|name| get(name).is_empty()) && get("kind") != "name";
    if is_blank || !get("remove").is_empty() {
        return None;
    }
    // With another kind or scope it is a new question, because the old answers would not fit it.
    let is_same = |it: &&QuestionView| {
        (it.id.as_str(), value_of(&KINDS, &it.kind), value_of(&SCOPES, &it.per)) == (get("id"), get("kind"), get("per"))
    };
    let options = get("options").lines().map(str::trim).filter(|line| !line.is_empty() && get("kind") == "choice");
    let form_state = form.form_state();
    Some(json!({
        "id": saved.iter().find(is_same).map(|it| &it.id), "label": get("label"), "kind": get("kind"), "per": get("per"),
        "required": !get("required").is_empty(), "atDoor": !get("atDoor").is_empty(), "options": options.collect::<Vec<_>>(),
        "categories": form_state.all(&format!("categories{row}")).filter(|it| !it.is_empty()).collect::<Vec<_>>(),
        "onReceipt": !get("onReceipt").is_empty() && (get("kind"), get("per")) == ("text", "order"),
    }))
}

/// `GET /sell/shows/{id}/questions`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let shown = QuestionsPage::new(&visit, own(&visit, &id).await?, None).await?;
    let open = if uri.query() == Some("more") { Some(shown.show.questions.len()) } else { shown.open };
    ok(&QuestionsPage { open, ..shown })
}

/// `POST /sell/shows/{id}/questions`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let edits = form.edits(&saved_form(&show.questions, &form));
    let form = &edits.form;
    let (rows, questions): (Vec<usize>, Vec<Value>) =
        (0..QUESTIONS_MAX).filter_map(|row| Some((row, read_row(form, row, &show.questions)?))).unzip();
    let path = format!("/api{}{}", show.path(), all_dates::query(form));
    match edits.send(visit.api.patch(path, json!({ "questions": questions })).matching(show.version)).await {
        Ok(_) if !form.get("more").is_empty() => Ok(go(&format!("/sell{}/questions?more#new", show.path()))),
        Ok(response) => Ok(saved_for(&id, form, &[response])),
        Err(mut error) if error.is_correctable() => {
            let open = error.field_errors.iter().find_map(|it| rows.get(it.in_list("questions")?.0)).copied();
            for field_error in error.field_errors.iter_mut().filter(|it| it.field.starts_with("questions")) {
                let place = field_error.in_list("questions").filter(|(_, member)| !member.is_empty());
                let field = place.and_then(|(at, member)| Some(format!("{member}{}", rows.get(at)?)));
                field_error.field = field.unwrap_or_default();
            }
            let (alert, form_state) = (refusal_message(&error), form.refused(&error));
            page(
                error.status,
                &QuestionsPage { alert, form_state, open, ..QuestionsPage::new(&visit, show, Some(form)).await? },
            )
        }
        Err(error) => Err(error),
    }
}
