//! The form of a show's questions.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::model::questions::{KindName, QuestionView, ScopeName};
use holdfast_ledger::limits::QUESTIONS_MAX;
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
        let mut all_dates = AllDates::read(visit, &show, sent).await?;
        all_dates.is_ticked |= sent.is_none();
        let (chrome, form_state) = (Chrome::new(visit, "sell"), saved_form(&show.questions));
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

    /// Returns the number of rows: the saved questions, and an empty one.
    fn rows(&self) -> usize {
        (self.show.questions.len() + 1).min(QUESTIONS_MAX)
    }
}

fn value_of<T: PartialEq>(choices: &[(T, &'static str, &str)], chosen: &T) -> &'static str {
    choices.iter().find(|(choice, ..)| choice == chosen).map_or("", |(_, value, _)| value)
}

fn saved_form(questions: &[QuestionView]) -> FormState {
    let mut values: Vec<(String, String)> = Vec::new();
    for (row, question) in questions.iter().enumerate() {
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
    FormState::of(&values.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect::<Vec<_>>())
}

/// Returns the question in a row, unless it is removed or was never filled in.
fn read_row(form: &Form, row: usize, saved: &[QuestionView]) -> Option<Value> {
    let get = |name: &str| form.get(&format!("{name}{row}"));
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
        "categories": form_state.all(&format!("categories{row}")).collect::<Vec<_>>(),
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
    let (rows, questions): (Vec<usize>, Vec<Value>) =
        (0..QUESTIONS_MAX).filter_map(|row| Some((row, read_row(&form, row, &show.questions)?))).unzip();
    let path = format!("/api{}{}", show.path(), all_dates::query(&form));
    match visit.api.patch(path, json!({ "questions": questions })).send().await {
        Ok(_) if !form.get("more").is_empty() => Ok(go(&format!("/sell{}/questions?more#new", show.path()))),
        Ok(response) => Ok(saved_for(&id, &form, &[response])),
        Err(mut error) if error.is_correctable() => {
            let open = error.field_errors.iter().find_map(|it| rows.get(it.in_list("questions")?.0)).copied();
            for field_error in &mut error.field_errors {
                let place = field_error.in_list("questions").filter(|(_, member)| !member.is_empty());
                let field = place.and_then(|(at, member)| Some(format!("{member}{}", rows.get(at)?)));
                field_error.field = field.unwrap_or_default();
            }
            let (alert, form_state) = (refusal_message(&error), form.refused(&error));
            page(
                error.status,
                &QuestionsPage { alert, form_state, open, ..QuestionsPage::new(&visit, show, Some(&form)).await? },
            )
        }
        Err(error) => Err(error),
    }
}
