//! Import of a file. It is picked or pasted, previewed with the result of each line, and put on sale once the seller
//! confirms it.
//!
//! The preview asks the API to check the lines and changes nothing. Each line is created once: by the seller's own id,
//! or by one that follows from its event and place. So importing a file twice is harmless. `holdfast import` reads
//! files by the same code.

pub mod columns;
pub mod plan;
mod preview;

use askama::Template;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use holdfast_intake::ParseError;
use holdfast_intake::file::columns::Column;
use holdfast_intake::file::report::{Report, Shared, shared};
use holdfast_intake::file::tickets::Columns;
use holdfast_intake::file::{self, Limits, Listing, Options};
use holdfast_intake::moment::{DateOrder, Zone};
use holdfast_intake::price::DecimalMark;
use holdfast_intake::sales::shows_sales;
use holdfast_language::sentence;
use holdfast_ledger::limits::BULK_TICKETS_MAX;
use holdfast_ledger::money::Currency;
use http::{StatusCode, header};
use serde_json::Value;

use self::columns::{ColumnShown, field_of};
use self::preview::{Preview, preview_of};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{FILE, Form, FormState, fresh_key};
use crate::ui::state::Pages;
use crate::ui::visit::{Visit, go};

/// A posted form: it writes the file as text, which takes more bytes.
const FORM_BYTES_MAX: usize = 4 << 20;
/// Columns that can be chosen by hand.
const COLUMNS_SHOWN: usize = 40;
/// Columns of the file that sellers can fill in.
const TEMPLATE: [Column; 10] = [
    Column::ExternalId,
    Column::Title,
    Column::Price,
    Column::Currency,
    Column::EventName,
    Column::Venue,
    Column::Section,
    Column::Row,
    Column::Seat,
    Column::StartsAt,
];
/// Fields that determine how a file is read, besides its columns.
const CHOICES: [&str; 6] = ["encoding", "timeZone", "dateOrder", "decimalMark", "currency", "delivery"];

type ImportForm = Form<FORM_BYTES_MAX>;

#[derive(Template)]
#[template(path = "import.html")]
struct ImportPage {
    chrome: Chrome,
    /// The pasted lines.
    csv: String,
    /// The picked file, as its form carries it.
    file: String,
    /// Why the file as a whole cannot be read.
    alert: String,
    /// The result of the import; empty before it.
    notice: String,
    notes: Vec<String>,
    form_state: FormState,
    /// The line that names the columns; 0 if none does.
    header: u64,
    /// The first line with several values.
    first: u64,
    columns: Vec<ColumnShown>,
    /// The headers that suggest that the tickets are sold already.
    sold_columns: Vec<String>,
    preview: Preview,
    faults: Vec<Shared>,
    key: String,
}

impl ImportPage {
    fn new(visit: &Visit, form: &ImportForm, alert: String) -> ImportPage {
        ImportPage {
            chrome: Chrome::new(visit, "sell"),
            csv: form.raw("csv").to_string(),
            file: form.raw(FILE).to_string(),
            alert,
            notice: String::new(),
            notes: Vec::new(),
            form_state: form.form_state(),
            header: 0,
            first: 0,
            columns: Vec::new(),
            sold_columns: Vec::new(),
            preview: Preview::default(),
            faults: Vec::new(),
            key: fresh_key(),
        }
    }

    /// Adds the columns and the notes of a listing to the page.
    fn with(mut self, listing: Listing) -> ImportPage {
        let unread = listing.unread_columns().join("”, “");
        if !unread.is_empty() {
            self.notes.push(format!("Columns that are not read: “{unread}”"));
        }
        let unread = listing.columns.iter().filter(|header| header.column.is_none() && !header.values.is_empty());
        self.sold_columns = unread.map(|header| header.name.clone()).filter(|name| shows_sales(name)).collect();
        self.notes.extend(listing.first_in_words());
        self.notes.extend(listing.notes);
        (self.header, self.first) = (listing.header, listing.first);
        let columns = listing.columns.into_iter().take(COLUMNS_SHOWN).enumerate();
        let has_remarks = self.chrome.visit.is_raised;
        self.columns = columns.map(|(at, header)| ColumnShown::of_tickets(at, header, has_remarks)).collect();
        self
    }

    fn good(&self) -> u64 {
        self.preview.report.created + self.preview.report.unchanged + self.preview.report.differing
    }

    /// Returns whether times cannot be read without the time zone of the venues.
    fn lacks_zone(&self) -> bool {
        let is_asked_again =
            self.form_state.is("asked", "timeZone") && Zone::read(self.form_state.value("timeZone")).is_err();
        is_asked_again || self.faults.iter().any(|fault| fault.code == "no_zone")
    }

    fn choices(&self) -> Vec<(&'static str, &str)> {
        CHOICES.iter().map(|name| (*name, self.form_state.value(name))).collect()
    }
}

/// Returns the file that was picked, or else the pasted lines.
pub fn posted_file<const MAX: usize>(form: &Form<MAX>) -> Result<Vec<u8>, ParseError> {
    let picked = BASE64_URL_SAFE_NO_PAD.decode(form.get(FILE));
    let picked = picked
        .map_err(|_| ParseError { code: "malformed", message: "The file arrived damaged. Pick it again".into() })?;
    Ok(if picked.is_empty() { form.raw("csv").into() } else { picked })
}

/// Reads the posted file with the options of the form.
fn read(form: &ImportForm) -> Result<Listing, ParseError> {
    let bytes = posted_file(form)?;
    let options = options(form)?;
    // Pasted lines are Unicode already.
    let encoding = (!form.get(FILE).is_empty()).then_some(form.get("encoding"));
    Listing::of(file::read(&bytes, encoding, options.currency, Limits::TICKET_UPLOAD)?, &options)
}

fn options(form: &ImportForm) -> Result<Options, ParseError> {
    let given = |name: &str| Some(form.get(name)).filter(|text| !text.is_empty());
    let header = given("headerLine").or_else(|| given("header"));
    let columns = match header.and_then(|line| line.parse().ok()) {
        Some(header) => {
            let chosen = (0..COLUMNS_SHOWN).map(|at| Column::of_name(form.get(&field_of(at))));
            Columns::Each { header, columns: chosen.collect() }
        }
        None => Columns::Named(Vec::new()),
    };
    Ok(Options {
        columns,
        currency: given("currency").map(holdfast_intake::currency::read).transpose()?.unwrap_or(Currency::USD),
        zone: given("timeZone").map(Zone::read).transpose()?,
        order: match form.get("dateOrder") {
            "day" => Some(DateOrder::DayFirst),
            "month" => Some(DateOrder::MonthFirst),
            _ => None,
        },
        mark: match form.get("decimalMark") {
            "point" => Some(DecimalMark::Point),
            "comma" => Some(DecimalMark::Comma),
            _ => None,
        },
    })
}

/// Runs a job of the visitor in the pool for files, off the threads that serve requests.
pub async fn off_thread<T: Send + 'static>(
    pages: &Pages,
    visit: &Visit,
    job: impl FnOnce() -> T + Send + 'static,
) -> Result<T, PageError> {
    let user = visit.signed_in()?.id.parse().ok();
    pages.app.file_workers.run(user, job).await.map_err(|error| PageError::from(&error))
}

/// A file that has every required column.
struct Upload {
    listing: Listing,
    /// Its valid tickets, as bodies of `POST /api/tickets/bulk`.
    batches: Vec<Vec<Value>>,
}

impl Upload {
    /// Reads the posted file. The error is the page that says why it cannot be imported.
    async fn read(pages: &Pages, visit: &Visit, form: &ImportForm) -> Result<Upload, Box<(StatusCode, ImportPage)>> {
        let shown = |alert: String| ImportPage::new(visit, form, alert);
        if visit.is_signed_out() {
            let alert = "You are signed out. Your lines are still here: sign in in another tab, then send them again.";
            return Err(Box::new((StatusCode::UNAUTHORIZED, shown(alert.into()))));
        }
        let posted = form.clone();
        let upload = match off_thread(pages, visit, move || {
            read(&posted).map(|listing| Upload::of(listing, posted.get("delivery")))
        })
        .await
        {
            Ok(Ok(upload)) => upload,
            Ok(Err(error)) => return Err(Box::new((StatusCode::BAD_REQUEST, shown(sentence(error))))),
            Err(error) => return Err(Box::new((error.status, shown(error.message().into())))),
        };
        let Some(missing) = upload.listing.missing.first() else { return Ok(upload) };
        let alert = match upload.listing.header {
            0 => "No line names the columns. Choose below what each of them is.".to_string(),
            _ => format!("There is no column “{missing}”. Choose it below, or name it in the first line."),
        };
        Err(Box::new((StatusCode::BAD_REQUEST, shown(alert).with(upload.listing))))
    }

    fn of(listing: Listing, delivery: &str) -> Upload {
        let delivery = Some(delivery).filter(|name| !name.is_empty());
        let mut bodies = listing.bodies_with(delivery).map(|(_, body)| body).peekable();
        let next = || bodies.peek().is_some().then(|| bodies.by_ref().take(BULK_TICKETS_MAX).collect());
        let batches = std::iter::from_fn(next).collect();
        drop(bodies);
        Upload { listing, batches }
    }
}

/// Sends the batches in turn, and appends the API's result for each ticket to `results`.
async fn send(
    visit: &Visit,
    batches: Vec<Vec<Value>>,
    query: &str,
    key: &str,
    results: &mut Vec<Value>,
) -> Result<(), PageError> {
    for (number, batch) in batches.into_iter().enumerate() {
        let key = if number == 0 || key.is_empty() { key.to_string() } else { format!("{key}-{number}") };
        let request = visit.api.post(format!("/api/tickets/bulk?{query}"), Value::Array(batch)).once(&key);
        results.extend(request.json::<Vec<Value>>().await?);
        tokio::task::yield_now().await;
    }
    Ok(())
}

/// Shows the posted file again, with the reason why the API rejected it.
fn refused(visit: &Visit, form: &ImportForm, error: &PageError) -> Result<Response, PageError> {
    page(error.status, &ImportPage::new(visit, form, error.message().to_string()))
}

/// `GET /sell/import/template.csv`: returns an empty file with the usual columns.
pub async fn template() -> Response {
    let names: Vec<&str> = TEMPLATE.iter().map(|column| column.name()).collect();
    // The first line tells Excel what separates the columns, whatever the country.
    let text = format!("sep=,\r\n{}\r\n", names.join(","));
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"tickets.csv\""),
    ];
    (headers, text).into_response()
}

/// `GET /sell/import`
pub async fn ask(visit: Visit) -> Result<Response, PageError> {
    visit.signed_in()?;
    ok(&ImportPage::new(&visit, &ImportForm::default(), String::new()))
}

/// `POST /sell/import`: previews the result of each line.
pub async fn preview(State(pages): State<Pages>, visit: Visit, form: ImportForm) -> Result<Response, PageError> {
    let Upload { mut listing, batches } = match Upload::read(&pages, &visit, &form).await {
        Ok(upload) => upload,
        Err(rejected) => return page(rejected.0, &rejected.1),
    };
    let mut responses = Vec::new();
    match send(&visit, batches, "check=true", "", &mut responses).await {
        Err(error) if error.is_correctable() => return refused(&visit, &form, &error),
        sent => sent?,
    }
    let preview = preview_of(&listing, &responses);
    let recognised = listing.recognised(&preview.report);
    listing.notes.extend(recognised.map(str::to_string));
    listing.notes.extend(preview.report.warning());
    let faults = shared(&preview.report.wrong);
    ok(&ImportPage { preview, faults, ..ImportPage::new(&visit, &form, String::new()).with(listing) })
}

/// `POST /sell/import/confirm`: puts the valid lines on sale, and updates those that differ if the seller wants this.
pub async fn confirm(State(pages): State<Pages>, visit: Visit, form: ImportForm) -> Result<Response, PageError> {
    let Upload { listing, batches } = match Upload::read(&pages, &visit, &form).await {
        Ok(upload) => upload,
        Err(rejected) => return page(rejected.0, &rejected.1),
    };
    let query = if form.get("update").is_empty() { "update=false" } else { "update=true" };
    let mut responses = Vec::new();
    match send(&visit, batches, query, form.get("key"), &mut responses).await {
        Err(error) if !responses.is_empty() => {
            let (done, reason) = (responses.len(), error.message().trim_end_matches('.'));
            let alert =
                format!("The import stopped after {done} tickets: {reason}. Send the file again to add the rest.");
            return page(error.status, &ImportPage::new(&visit, &form, alert));
        }
        Err(error) if error.is_correctable() => return refused(&visit, &form, &error),
        sent => sent?,
    }
    // The seller knows the lines that the preview has rejected.
    let mut done = Report::default();
    for ((line, _), response) in listing.tickets().zip(&responses) {
        done.add(line, response);
    }
    if done.wrong.is_empty() {
        let known = done.unchanged + done.differing;
        let Report { created, changed, ended, .. } = done;
        return Ok(
            go(&visit.named(&format!("/sell?imported={created}&changed={changed}&known={known}&ended={ended}"))),
        );
    }
    let notice = format!(
        "Tickets put on sale: {}. Changed: {}. Lines with tickets that were left out: {}.",
        done.created,
        done.changed,
        done.refused()
    );
    ok(&ImportPage { notice, faults: shared(&done.wrong), ..ImportPage::new(&visit, &form, String::new()) })
}
