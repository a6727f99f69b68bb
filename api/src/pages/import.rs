//! Import of a file. It is picked or pasted, previewed with the result of each line, and put on sale once the seller
//! confirms it.
//!
//! The preview asks the interface to check the lines and changes nothing. Each line is created once: by the seller's
//! own id, or by one that follows from its event and place. So a file that is sent twice does no harm. `holdfast
//! import` reads files by the same code.

use askama::Template;
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use holdfast_intake::ParseError;
use holdfast_intake::file::columns::Column;
use holdfast_intake::file::report::{Report, Shared, shared};
use holdfast_intake::file::tickets::{Columns, Header};
use holdfast_intake::file::{self, ENCODINGS, Listing, Options, Ticket};
use holdfast_intake::moment::{DateOrder, Zone};
use holdfast_intake::price::{DecimalMark, Price};
use holdfast_ledger::money::Currency;
use http::{StatusCode, header};
use serde_json::Value;

use super::chrome::{Chrome, ok, page};
use super::error::PageError;
use super::form::{FILE, Form, Sheet, fresh_key};
use super::money;
use super::views::seat_words;
use super::visit::{Visit, go};

/// A file, in bytes.
const FILE_BYTES_MAX: usize = 2 << 20;
/// A posted form: it writes the file as text, which takes more bytes.
const FORM_BYTES_MAX: usize = 4 << 20;
/// Lines of one import: the interface takes as many at once.
const LINES_MAX: usize = 1_000;
/// Good lines that the preview shows.
const LINES_SHOWN: usize = 50;
/// Events that the preview sums up. With more, the lines themselves are clearer.
const EVENTS_SHOWN: usize = 20;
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
const CHOICES: [&str; 5] = ["encoding", "timeZone", "dateOrder", "decimalMark", "currency"];

type ImportForm = Form<FORM_BYTES_MAX>;

/// A good line, as the preview shows it.
struct LineShown {
    number: u64,
    title: String,
    detail: String,
    price: String,
    becomes: &'static str,
}

/// A column of the file, with all that it can be read as.
struct ColumnShown {
    name: String,
    /// Its first value.
    sample: String,
    /// The form's field that selects the meaning of the column.
    field: String,
    options: Vec<ColumnOption>,
}

struct ColumnOption {
    name: &'static str,
    label: &'static str,
    is_chosen: bool,
}

impl ColumnShown {
    fn new(at: usize, header: Header) -> ColumnShown {
        let option = |column: Column| ColumnOption {
            name: column.name(),
            label: column.label(),
            is_chosen: header.column == Some(column),
        };
        let options = Column::all().map(option).collect();
        ColumnShown { name: header.name, sample: header.sample, field: format!("column{at}"), options }
    }

    fn chosen(&self) -> &str {
        self.options.iter().find(|option| option.is_chosen).map_or("", |option| option.name)
    }
}

#[derive(Default)]
struct Preview {
    report: Report,
    all: usize,
    lines: Vec<LineShown>,
    hidden: usize,
    /// The sum of all prices, by currency.
    sums: Vec<String>,
    /// Events, each with its tickets and their prices in all. Empty if there is only one, or one for each line.
    events: Vec<(String, String)>,
}

/// The prices of several tickets.
#[derive(Default)]
struct Sum {
    tickets: usize,
    amounts: Vec<(Currency, u64)>,
}

impl Sum {
    fn add(&mut self, price: Price) {
        self.tickets += 1;
        match self.amounts.iter_mut().find(|(currency, _)| *currency == price.currency) {
            Some((_, amount)) => *amount = amount.saturating_add(price.minor),
            None => self.amounts.push((price.currency, price.minor)),
        }
    }

    fn shown(&self) -> Vec<String> {
        self.amounts.iter().map(|(currency, amount)| money::of_minor(*amount, currency.code())).collect()
    }
}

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
    sheet: Sheet,
    /// The line that names the columns; 0 if none does.
    header: u64,
    /// The first line with several values.
    first: u64,
    columns: Vec<ColumnShown>,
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
            sheet: form.sheet(),
            header: 0,
            first: 0,
            columns: Vec::new(),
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
        self.notes.extend(listing.first_in_words());
        self.notes.extend(listing.notes);
        (self.header, self.first) = (listing.header, listing.first);
        let columns = listing.columns.into_iter().take(COLUMNS_SHOWN).enumerate();
        self.columns = columns.map(|(at, header)| ColumnShown::new(at, header)).collect();
        self
    }

    fn good(&self) -> u64 {
        self.preview.report.created + self.preview.report.unchanged + self.preview.report.differing
    }

    fn encodings(&self) -> &'static [(&'static str, &'static str)] {
        &ENCODINGS
    }

    fn choices(&self) -> Vec<(&'static str, &str)> {
        CHOICES.iter().map(|name| (*name, self.sheet.value(name))).collect()
    }
}

/// Reads the posted file with the options of the form.
fn read(form: &ImportForm) -> Result<Listing, ParseError> {
    let picked = BASE64_URL_SAFE_NO_PAD.decode(form.get(FILE));
    let picked = picked
        .map_err(|_| ParseError { code: "malformed", message: "The file arrived damaged. Pick it again".into() })?;
    let bytes = if picked.is_empty() { form.raw("csv").as_bytes() } else { &picked };
    let options = options(form)?;
    Listing::of(file::read(bytes, Some(form.get("encoding")), FILE_BYTES_MAX)?, &options)
}

fn options(form: &ImportForm) -> Result<Options, ParseError> {
    let given = |name: &str| Some(form.get(name)).filter(|text| !text.is_empty());
    let header = given("headerLine").or_else(|| given("header"));
    let columns = match header.and_then(|line| line.parse().ok()) {
        Some(header) => {
            let chosen = (0..COLUMNS_SHOWN).map(|at| Column::of_name(form.get(&format!("column{at}"))));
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
        lines_max: LINES_MAX,
    })
}

/// Returns the listing if it has every required column, else the page with the error.
fn readable(visit: &Visit, form: &ImportForm) -> Result<Listing, Box<ImportPage>> {
    let listing = read(form).map_err(|unread| Box::new(ImportPage::new(visit, form, format!("{unread}."))))?;
    let Some(missing) = listing.missing.first() else { return Ok(listing) };
    let alert = match listing.header {
        0 => "No line names the columns. Choose below what each of them is.".to_string(),
        _ => format!("There is no column “{missing}”. Choose it below, or name it in the first line."),
    };
    Err(Box::new(ImportPage::new(visit, form, alert).with(listing)))
}

/// Returns the interface's answer for each good line.
async fn answers(visit: &Visit, listing: &Listing, query: &str, key: &str) -> Result<Vec<Value>, PageError> {
    let bodies: Vec<Value> = listing.bodies().map(|(_, body)| body).collect();
    if bodies.is_empty() {
        return Ok(Vec::new());
    }
    visit.api.post(format!("/api/tickets/bulk?{query}"), Value::Array(bodies)).once(key).json().await
}

fn report(listing: &Listing, answers: &[Value]) -> Report {
    let mut report = Report { wrong: listing.wrong().collect(), ..Report::default() };
    for ((line, _), answer) in listing.tickets().zip(answers) {
        report.add(line, answer);
    }
    report
}

fn preview_of(listing: &Listing, answers: &[Value]) -> Preview {
    let mut preview = Preview { all: listing.lines.len(), report: report(listing, answers), ..Preview::default() };
    let (mut all, mut events) = (Sum::default(), Vec::<(String, Sum)>::new());
    for ((number, ticket), answer) in listing.tickets().zip(answers) {
        let mut alone = Report::default();
        alone.add(number, answer);
        let becomes = match (alone.created, alone.unchanged, alone.differing) {
            (1, ..) => "New",
            (_, 1, _) if alone.off_sale == 1 => "Known, and stays off sale",
            (_, 1, _) => "Known, unchanged",
            (.., 1) if alone.replaced == 1 => "Becomes another ticket",
            (.., 1) => "Changed",
            _ => continue,
        };
        let is_off = alone.ended > 0 && becomes != "Known, unchanged";
        let becomes = if is_off { "Off sale: the event has begun or the sale has ended" } else { becomes };
        all.add(ticket.price);
        let event = event_shown(ticket);
        match events.iter().position(|(known, _)| *known == event) {
            Some(at) => events[at].1.add(ticket.price),
            None if events.len() > EVENTS_SHOWN => {}
            None => {
                let mut sum = Sum::default();
                sum.add(ticket.price);
                events.push((event, sum));
            }
        }
        if preview.lines.len() < LINES_SHOWN {
            preview.lines.push(line_shown(number, ticket, becomes));
        } else {
            preview.hidden += 1;
        }
    }
    preview.sums = all.shown();
    if (2..=EVENTS_SHOWN).contains(&events.len()) && events.len() < all.tickets {
        let words = |sum: Sum| format!("{} for {}", sum.tickets, sum.shown().join(" and "));
        preview.events = events.into_iter().map(|(event, sum)| (event, words(sum))).collect();
    }
    preview
}

/// Returns the event of a ticket with its start.
fn event_shown(ticket: &Ticket) -> String {
    let event = ticket.event_name.as_ref().unwrap_or(&ticket.title);
    starts_shown(ticket).map_or_else(|| event.clone(), |starts| format!("{event}, {starts}"))
}

fn starts_shown(ticket: &Ticket) -> Option<String> {
    let zone = ticket.zone.clone().unwrap_or_else(Zone::utc);
    Some(zone.show(ticket.starts_ms?)?.to_string())
}

fn line_shown(number: u64, ticket: &Ticket, becomes: &'static str) -> LineShown {
    let place = seat_words(&ticket.section, &ticket.row, &ticket.seat);
    let event = ticket.event_name.clone().filter(|event| *event != ticket.title);
    let details = [event, ticket.venue.clone(), starts_shown(ticket), Some(place)];
    let details: Vec<String> = details.into_iter().flatten().filter(|text| !text.is_empty()).collect();
    let price = money::shown(&ticket.price.plain(), ticket.price.currency.code());
    LineShown { number, title: ticket.title.clone(), detail: details.join(" · "), price, becomes }
}

/// Shows the posted file again, with the reason why the interface refused it.
fn refused(visit: &Visit, form: &ImportForm, error: &PageError) -> Result<Response, PageError> {
    page(error.status, &ImportPage::new(visit, form, error.message().to_string()))
}

/// `GET /sell/import/template.csv`: an empty file with the usual columns.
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
pub async fn preview(visit: Visit, form: ImportForm) -> Result<Response, PageError> {
    if let Some(answer) = signed_out(&visit, &form) {
        return answer;
    }
    let mut listing = match readable(&visit, &form) {
        Ok(listing) => listing,
        Err(shown) => return page(StatusCode::BAD_REQUEST, &*shown),
    };
    let answers = match answers(&visit, &listing, "check=true", "").await {
        Err(error) if error.is_mendable() => return refused(&visit, &form, &error),
        answers => answers?,
    };
    let preview = preview_of(&listing, &answers);
    let recognised = listing.recognised(&preview.report);
    listing.notes.extend(recognised.map(str::to_string));
    listing.notes.extend(preview.report.warning());
    let faults = shared(&preview.report.wrong);
    ok(&ImportPage { preview, faults, ..ImportPage::new(&visit, &form, String::new()).with(listing) })
}

/// Returns the file's lines to visitors who were signed out in the meantime, so that they can send them again.
fn signed_out(visit: &Visit, form: &ImportForm) -> Option<Result<Response, PageError>> {
    let alert = "You are signed out. Your lines are still here: sign in in another tab, then send them again.";
    let signed_out = || page(StatusCode::UNAUTHORIZED, &ImportPage::new(visit, form, alert.into()));
    visit.is_signed_out().then(signed_out)
}

/// `POST /sell/import/confirm`: puts the valid lines on sale, and updates those that differ if the seller wants this.
pub async fn confirm(visit: Visit, form: ImportForm) -> Result<Response, PageError> {
    if let Some(answer) = signed_out(&visit, &form) {
        return answer;
    }
    let listing = match readable(&visit, &form) {
        Ok(listing) => listing,
        Err(shown) => return page(StatusCode::BAD_REQUEST, &*shown),
    };
    let query = if form.get("update").is_empty() { "update=false" } else { "update=true" };
    let answers = match answers(&visit, &listing, query, form.get("key")).await {
        Err(error) if error.is_mendable() => return refused(&visit, &form, &error),
        answers => answers?,
    };
    // The seller knows the lines that the preview has refused.
    let mut done = Report::default();
    for ((line, _), answer) in listing.tickets().zip(&answers) {
        done.add(line, answer);
    }
    if done.wrong.is_empty() {
        let known = done.unchanged + done.differing;
        let Report { created, changed, ended, .. } = done;
        return Ok(go(&format!("/sell?imported={created}&changed={changed}&known={known}&ended={ended}")));
    }
    let notice =
        format!("Tickets put on sale: {}. Changed: {}. Not done: {}.", done.created, done.changed, done.refused());
    ok(&ImportPage { notice, faults: shared(&done.wrong), ..ImportPage::new(&visit, &form, String::new()) })
}
