//! The seller's guest list: a page with a search, and a CSV file that is streamed as it is read.

use std::io;

use askama::Template;
use axum::body::Body;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use holdfast_api::model::questions::{AnswerValue, QuestionView, ScopeName};
use holdfast_intake::text::guard_formula;
use http::{StatusCode, Uri, header};

use super::files;
use super::views::{self, Door, DoorTicket, Lookup, Scanned};
use crate::client::api::{Api, encoded, query};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::views::Show;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

const ROWS: &str = "50";
/// The columns before those of the show's questions.
const COLUMNS: [&str; 10] =
    ["email", "order", "title", "section", "row", "seat", "status", "admitted_at", "gate", "name"];
/// The column after them.
const LAST_COLUMN: &str = "discount_code";
/// It makes spreadsheets read the file as UTF-8.
const BYTE_ORDER_MARK: &str = "\u{feff}";

#[derive(Template)]
#[template(path = "sell_guests.html")]
struct GuestsPage {
    chrome: Chrome,
    path: String,
    door: Door,
    key: String,
    scanned: Option<Scanned>,
    notice: &'static str,
    alert: String,
    search: String,
    guests: Vec<DoorTicket>,
    /// The URL of the next page.
    next: Option<String>,
}

impl GuestsPage {
    fn has_answers(&self) -> bool {
        self.guests.iter().any(|guest| !guest.answers.is_empty())
    }
}

async fn read(visit: &Visit, id: &str, search: &str, cursor: &str) -> Result<GuestsPage, PageError> {
    visit.signed_in()?;
    let (door, path) = (Door::read(&visit.api, id).await?, format!("/sell/shows/{}/guests", encoded(id)));
    let (guests, next) = door.page(&visit.api, "guests", &[("q", search), ("cursor", cursor), ("limit", ROWS)]).await?;
    Ok(GuestsPage {
        chrome: Chrome::new(visit, "sell"),
        next: next.map(|cursor| format!("{path}{}", query(&[("q", search), ("cursor", &cursor)]))),
        path,
        door,
        key: fresh_key(),
        scanned: None,
        notice: "",
        alert: String::new(),
        search: search.into(),
        guests,
    })
}

/// Returns the page with the result of a form, and with the search that the form came from.
async fn respond<T>(
    visit: &Visit,
    id: &str,
    form: &Form,
    result: Result<T, PageError>,
    show: impl FnOnce(&mut GuestsPage, T),
) -> Result<Response, PageError> {
    let status = result.as_ref().map_or_else(|error| error.status, |_| StatusCode::OK);
    let mut shown = read(visit, id, form.get("q"), "").await?;
    match result {
        Ok(value) => show(&mut shown, value),
        Err(error) if error.is_correctable() => shown.alert = error.message().into(),
        Err(error) => return Err(error),
    }
    page(status, &shown)
}

/// `GET /sell/shows/{id}/guests`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let Lookup { q, cursor } = Lookup::of(&uri);
    page(StatusCode::OK, &read(&visit, &id, q.trim(), &cursor).await?)
}

/// `POST /sell/shows/{id}/guests/scan`
pub async fn admit(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let scanned = Scanned::send(&visit.api, &id, &form).await;
    respond(&visit, &id, &form, scanned, |shown, scanned| shown.scanned = Some(scanned)).await
}

/// `POST /sell/shows/{id}/guests/undo`
pub async fn undo(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let undone = views::undo(&visit.api, &id, &form).await;
    respond(&visit, &id, &form, undone, |shown, ()| shown.notice = "Undone. The ticket can be scanned again.").await
}

/// `GET /sell/shows/{id}/guests.csv`. If a later page cannot be read, the download fails, and is not cut short silently.
pub async fn file(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    visit.signed_in()?;
    let door = Door::read(&visit.api, &id).await?;
    let show = Show::read(&visit.api, &id).await?;
    let questions =
        if show.has_own_questions() { [show.questions, show.hidden_questions].concat() } else { Vec::new() };
    let head = head(&questions).map_err(|_| PageError::ours())?;
    let first = (visit.api.clone(), door, questions, Some(String::new()));
    let pages = stream::try_unfold(first, |(api, door, questions, cursor)| async move {
        let Some(cursor) = cursor else { return Ok(None) };
        let (rows, next) = next_rows(&api, &door, &questions, &cursor).await?;
        Ok::<_, io::Error>(Some((rows, (api, door, questions, next))))
    });
    let headers = [
        (header::CONTENT_TYPE, "text/csv; charset=utf-8"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"guests.csv\""),
    ];
    Ok((headers, Body::from_stream(stream::iter([Ok(head)]).chain(pages))).into_response())
}

fn writer(start: &str) -> csv::Writer<Vec<u8>> {
    // Spreadsheets in many locales split unquoted cells at semicolons. The writer quotes cells with the comment character.
    csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).comment(Some(b';')).from_writer(start.into())
}

fn head(questions: &[QuestionView]) -> io::Result<Vec<u8>> {
    let label = |question: &QuestionView| match (question.label.as_str(), question.per) {
        ("", ScopeName::Order) => "buyer_name".into(),
        ("", ScopeName::Ticket) => "ticket_name".into(),
        (label, _) => guard_formula(label).into_owned(),
    };
    let mut writer = writer(BYTE_ORDER_MARK);
    writer.write_record(
        COLUMNS.map(String::from).into_iter().chain(questions.iter().map(label)).chain([LAST_COLUMN.into()]),
    )?;
    writer.into_inner().map_err(|error| error.into_error())
}

/// Returns the lines of one page of the guest list (RFC 4180), and the cursor of the next.
async fn next_rows(
    api: &Api,
    door: &Door,
    questions: &[QuestionView],
    cursor: &str,
) -> io::Result<(Vec<u8>, Option<String>)> {
    let unread = |error: PageError| io::Error::other(format!("the guest list cannot be read: {}", error.code()));
    let response =
        api.get(door.route("guests") + &query(&[("cursor", cursor)])).uncounted().send().await.map_err(unread)?;
    let mut writer = writer("");
    for guest in response.json::<Vec<DoorTicket>>().map_err(unread)? {
        let text = |text: Option<&str>| guard_formula(text.unwrap_or_default()).into_owned();
        let status = guest.void().unwrap_or(if guest.admitted_at.is_some() { "In" } else { "Expected" });
        let answer = |question: &QuestionView| {
            let answer = guest.answers.iter().find(|answer| answer.question_id == question.id);
            text(answer.map(|answer| match &answer.value {
                AnswerValue::Tick(_) => "yes",
                AnswerValue::Text(value) => value,
            }))
        };
        let cells = [
            text(guest.email.as_deref()),
            // Without the sign, a spreadsheet reads 000019 or 0002E5 as a number.
            format!("#{}", guest.order_number),
            guard_formula(&guest.title).into_owned(),
            text(guest.seat.section.as_deref()),
            text(guest.seat.row.as_deref()),
            text(guest.seat.seat.as_deref()),
            status.into(),
            guest.admitted_at.as_ref().map_or("", |moment| moment.iso()).into(),
            text(guest.gate.as_deref()),
            text(guest.name.as_deref()),
        ];
        let code = text(guest.discount_code.as_deref());
        writer.write_record(cells.into_iter().chain(questions.iter().map(answer)).chain([code]))?;
    }
    Ok((writer.into_inner().map_err(|error| error.into_error())?, response.next_cursor()))
}
