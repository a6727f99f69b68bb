//! The import of tickets that were sold elsewhere, and its undoing. The preview changes nothing. Once it is confirmed,
//! each form does one step and returns the form for the next, which the script sends by itself.

use askama::Template;
use axum::extract::{Path, State};
use axum::response::Response;
use holdfast_api::model::imports::ImportProgress;
use holdfast_intake::file::{COLUMNS_MAX, Limits};
use holdfast_intake::sales::{Field, Table};
use holdfast_ledger::entities::Permission;
use http::StatusCode;
use serde_json::{Value, json};

use super::read_show;
use crate::client::error::PageError;
use crate::seller::import::columns::{ColumnShown, field_of};
use crate::seller::import::{off_thread, posted_file};
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{FILE, Form, FormState};
use crate::ui::money::Count;
use crate::ui::state::Pages;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// A posted form, in bytes: it has the largest file in base64.
const FORM_BYTES_MAX: usize = 7 << 20;
/// The fields on which a preview depends, besides the columns.
const TEXTS: [&str; 4] = ["encoding", "dateOrder", "decimalMark", "source"];
const FLAGS: [&str; 2] = ["assignSeats", "undo"];

type ImportForm = Form<FORM_BYTES_MAX>;

#[derive(Template)]
#[template(path = "box_import.html")]
struct ImportPage {
    chrome: Chrome,
    show: Show,
    form: ImportForm,
    form_state: FormState,
    may_undo: bool,
    columns: Vec<ColumnShown>,
    faults: Vec<String>,
    preview: Option<ImportProgress>,
    /// The result of the last step of a confirmed import.
    step: Option<ImportProgress>,
}

impl ImportPage {
    async fn new(visit: &Visit, id: &str, form: ImportForm) -> Result<ImportPage, PageError> {
        let show = read_show(visit, id).await?;
        visit.check(show.organiser_id.as_deref(), Permission::Issue)?;
        let chrome = Chrome::new(visit, back_office::ORDERS);
        let may_refund = visit.check(show.organiser_id.as_deref(), Permission::Refunds).is_ok();
        Ok(ImportPage {
            may_undo: may_refund && chrome.version().has_import_files(),
            form_state: form.without(&[FILE, "csv"]).form_state(),
            chrome,
            show,
            form,
            columns: Vec::new(),
            faults: Vec::new(),
            preview: None,
            step: None,
        })
    }

    fn has_file(&self) -> bool {
        !self.form.get(FILE).is_empty() || !self.form.get("csv").is_empty()
    }

    fn is_undo(&self) -> bool {
        !self.form.get("undo").is_empty()
    }

    /// Returns the choices of the form with these columns, as one text.
    fn reading<'a>(&self, columns: impl Iterator<Item = (String, &'a str)>) -> String {
        if self.is_undo() {
            return "undo".into();
        }
        let columns =
            columns.filter(|(_, chosen)| !chosen.is_empty()).map(|(field, chosen)| format!("{field}={chosen}"));
        let others = TEXTS.iter().chain(&FLAGS).map(|name| format!("{name}={}", self.form.get(name)));
        columns.chain(others).collect::<Vec<_>>().join("&")
    }

    /// Returns the choices that the page shows. Its form confirms only these.
    fn shown_reading(&self) -> String {
        self.reading(self.columns.iter().map(|column| (column.field.clone(), column.chosen())))
    }

    /// Returns whether the form confirms a preview, and has changed nothing on which that depends.
    fn is_confirmed(&self) -> bool {
        let posted = self.reading((0..COLUMNS_MAX).map(|at| (field_of(at), self.form.get(&field_of(at)))));
        self.form.get("again").is_empty() && self.form.get("confirmed") == posted
    }

    /// Returns whether the page has the form for the next step. After a failure, it is another attempt.
    fn continues(&self) -> bool {
        self.step.as_ref().map_or_else(|| self.is_confirmed(), |step| step.left > 0)
    }

    /// Returns the fields that the next step repeats.
    fn carried(&self) -> impl Iterator<Item = &(String, String)> {
        let is_carried = |name: &str| {
            name.starts_with("column")
                || TEXTS.contains(&name)
                || FLAGS.contains(&name)
                || ["notify", "confirmed"].contains(&name)
        };
        self.form.fields().iter().filter(move |(name, value)| is_carried(name) && !value.is_empty())
    }

    fn has_doubts(&self) -> bool {
        !self.faults.is_empty() || self.preview.as_ref().is_some_and(|preview| !preview.warnings.is_empty())
    }

    fn count(&self, tickets: &usize) -> Count {
        Count(*tickets as u64)
    }
}

/// Reads the file's columns with the meanings that the form gives them. The API says why a file cannot be read.
fn table_of(form: &ImportForm) -> Table {
    let count = if form.get("columns").is_empty() { 0 } else { COLUMNS_MAX };
    let wanted: Vec<Option<Field>> = (0..count).map(|at| Field::of_name(form.get(&field_of(at)))).collect();
    // Pasted lines are Unicode already.
    let encoding = Some(form.get("encoding")).filter(|_| !form.get(FILE).is_empty());
    posted_file(form).and_then(|bytes| Table::read(&bytes, encoding, &wanted, Limits::PLAN_UPLOAD)).unwrap_or_default()
}

fn body_of(form: &ImportForm, columns: &[(Field, String)]) -> Value {
    let given = |name: &str| Some(form.get(name)).filter(|value| !value.is_empty());
    let mut body = given(FILE).map_or_else(|| json!({ "text": form.raw("csv") }), |file| json!({ "base64": file }));
    for name in TEXTS {
        body[name] = given(name).into();
    }
    for name in FLAGS.into_iter().chain(["notify"]) {
        body[name] = given(name).is_some().into();
    }
    body["columns"] = columns.iter().map(|(field, header)| (field.name(), header.as_str())).collect();
    body
}

/// `GET /sell/shows/{id}/import`
pub async fn ask(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&ImportPage::new(&visit, &id, ImportForm::default()).await?)
}

/// `POST /sell/shows/{id}/import`: previews a list of sales or its undoing, or does the next step of a confirmed one.
pub async fn send(
    State(pages): State<Pages>,
    visit: Visit,
    Path(id): Path<String>,
    form: ImportForm,
) -> Result<Response, PageError> {
    let mut shown = ImportPage::new(&visit, &id, form.clone()).await?;
    let table =
        if shown.is_undo() { Table::default() } else { off_thread(&pages, &visit, move || table_of(&form)).await? };
    let named = table.columns.into_iter().enumerate().filter(|(_, column)| !column.name.is_empty());
    shown.columns = named.map(|(at, column)| ColumnShown::of_sales(at, column)).collect();
    let path = format!("/api{}/issue/file?check={}", shown.show.path(), !shown.is_confirmed());
    match visit.api.post(path, body_of(&shown.form, &table.chosen)).json::<ImportProgress>().await {
        Ok(progress) if shown.is_confirmed() => ok(&ImportPage { step: Some(progress), ..shown }),
        Ok(progress) => ok(&ImportPage { preview: Some(progress), ..shown }),
        Err(error) if matches!(error.status, StatusCode::UNAUTHORIZED | StatusCode::NOT_FOUND) => Err(error),
        Err(error) => {
            let faults = error.field_errors.into_iter().map(|fault| fault.message).collect();
            page(error.status, &ImportPage { faults, ..shown })
        }
    }
}
