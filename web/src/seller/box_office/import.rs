//! The import of tickets that were sold elsewhere. The preview changes nothing. Once it is confirmed, each form imports
//! one step and returns the form for the next, which the script sends by itself.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_api::model::imports::ImportProgress;
use holdfast_intake::file::ENCODINGS;
use holdfast_ledger::entities::Permission;
use http::StatusCode;
use serde_json::{Value, json};

use super::read_show;
use crate::client::error::PageError;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{FILE, Form};
use crate::ui::money::Count;
use crate::ui::views::Show;
use crate::ui::visit::Visit;

/// A posted form, in bytes: it has the largest file in base64.
const FORM_BYTES_MAX: usize = 7 << 20;
/// The columns whose headers the organiser can name, with their labels.
const COLUMNS: [(&str, &str); 12] = [
    ("order", "Order"),
    ("barcode", "Barcode"),
    ("name", "Name"),
    ("email", "Email"),
    ("status", "Status"),
    ("starts_at", "Date of the event"),
    ("category", "Category"),
    ("section", "Section"),
    ("row", "Row"),
    ("seat", "Seat"),
    ("quantity", "Quantity"),
    ("price", "Price"),
];
/// In a column's field, it says that the column is not read.
const LEFT_OUT: &str = "-";
const DATE_ORDERS: [(&str, &str); 2] = [("day", "1 February"), ("month", "2 January")];
const DECIMAL_MARKS: [(&str, &str); 2] = [("point", "1,250.50"), ("comma", "1.250,50")];

type ImportForm = Form<FORM_BYTES_MAX>;

#[derive(Template)]
#[template(path = "box_import.html")]
struct ImportPage {
    chrome: Chrome,
    show: Show,
    form: ImportForm,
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
        Ok(ImportPage { chrome, show, form, faults: Vec::new(), preview: None, step: None })
    }

    fn has_source(&self) -> bool {
        !self.form.get(FILE).is_empty() || !self.form.get("csv").is_empty()
    }

    fn is_confirmed(&self) -> bool {
        !self.form.get("confirmed").is_empty()
    }

    /// Returns whether the page has the form that imports the next step. After a failure, it is another attempt.
    fn offers_import(&self) -> bool {
        self.preview.as_ref().or(self.step.as_ref()).map_or(self.is_confirmed(), |progress| progress.left > 0)
    }

    /// Returns the fields that say how the file is read.
    fn choices(&self) -> impl Iterator<Item = &(String, String)> {
        let is_choice = |name: &str| {
            name.starts_with("column-")
                || ["encoding", "dateOrder", "decimalMark", "notify", "assignSeats"].contains(&name)
        };
        self.form.fields().iter().filter(move |(name, value)| is_choice(name) && !value.is_empty())
    }

    /// Returns the header of the column that the preview has read as `column`.
    fn header_of(&self, column: &str) -> &str {
        self.preview.as_ref().and_then(|preview| preview.columns.get(column)).map_or("", String::as_str)
    }

    fn count(&self, tickets: &usize) -> Count {
        Count(*tickets as u64)
    }
}

fn body_of(form: &ImportForm) -> Value {
    let given = |name: &str| Some(form.get(name)).filter(|value| !value.is_empty());
    let mut body = given(FILE).map_or_else(|| json!({ "text": form.raw("csv") }), |file| json!({ "base64": file }));
    for name in ["encoding", "dateOrder", "decimalMark"] {
        body[name] = given(name).into();
    }
    for name in ["notify", "assignSeats"] {
        body[name] = given(name).is_some().into();
    }
    let header = |name: &str| given(&format!("column-{name}")).map(|typed| if typed == LEFT_OUT { "" } else { typed });
    body["columns"] = COLUMNS.into_iter().filter_map(|(name, _)| Some((name, header(name)?))).collect();
    body
}

/// `GET /sell/shows/{id}/import`
pub async fn ask(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&ImportPage::new(&visit, &id, ImportForm::default()).await?)
}

/// `POST /sell/shows/{id}/import`: previews a list of sales, or imports the next tickets of a confirmed one.
pub async fn send(visit: Visit, Path(id): Path<String>, form: ImportForm) -> Result<Response, PageError> {
    let shown = ImportPage::new(&visit, &id, form).await?;
    let path = format!("/api{}/issue/file?check={}", shown.show.path(), !shown.is_confirmed());
    match visit.api.post(path, body_of(&shown.form)).json::<ImportProgress>().await {
        Ok(progress) if shown.is_confirmed() => ok(&ImportPage { step: Some(progress), ..shown }),
        Ok(progress) => ok(&ImportPage { preview: Some(progress), ..shown }),
        Err(error) if matches!(error.status, StatusCode::UNAUTHORIZED | StatusCode::NOT_FOUND) => Err(error),
        Err(error) => {
            let faults = error.field_errors.into_iter().map(|fault| fault.message).collect();
            page(error.status, &ImportPage { faults, ..shown })
        }
    }
}
