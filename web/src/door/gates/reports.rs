//! The organiser's CSV files of a show's tickets and of its add-ons. They are streamed as they are read, so if a later
//! page cannot be read, the download fails, and is not cut short silently.

use std::io;

use axum::body::Body;
use axum::extract::Path;
use axum::response::{IntoResponse, Response};
use futures_util::{StreamExt, stream};
use holdfast_intake::text::guard_formula;
use holdfast_model::days::DayView;
use holdfast_model::questions::{AnswerValue, QuestionView, ScopeName};
use http::header;

use super::views::{Door, DoorTicket};
use crate::client::api::{Api, query};
use crate::client::error::PageError;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The columns before those of the show's questions.
const COLUMNS: [&str; 10] =
    ["email", "order", "title", "section", "row", "seat", "status", "admitted_at", "gate", "name"];
/// The column between the questions and the days.
const CODE_COLUMN: &str = "discount_code";
/// It makes spreadsheets read the file as UTF-8.
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// `GET /sell/shows/{id}/guests.csv`
pub async fn guests(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    Report::read(&visit, &id, false).await?.respond("attachment; filename=\"guests.csv\"")
}

/// `GET /sell/shows/{id}/add-ons.csv`
pub async fn add_ons(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    Report::read(&visit, &id, true).await?.respond("attachment; filename=\"add-ons.csv\"")
}

struct Report {
    api: Api,
    door: Door,
    questions: Vec<QuestionView>,
    is_of_add_ons: bool,
}

fn writer(start: &str) -> csv::Writer<Vec<u8>> {
    // Spreadsheets in many locales split unquoted cells at semicolons. The writer quotes cells with the comment character.
    csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).comment(Some(b';')).from_writer(start.into())
}

impl Report {
    async fn read(visit: &Visit, id: &str, is_of_add_ons: bool) -> Result<Report, PageError> {
        visit.signed_in()?;
        let door = Door::read(&visit.api, id).await?;
        let show = visit.api.show(id).await?;
        let questions =
            if show.has_own_questions() { [show.questions, show.hidden_questions].concat() } else { Vec::new() };
        Ok(Report { api: visit.api.clone(), door, questions, is_of_add_ons })
    }

    fn respond(self, disposition: &'static str) -> Result<Response, PageError> {
        let head = self.head().map_err(|_| PageError::ours())?;
        let pages = stream::try_unfold((self, Some(String::new())), |(report, cursor)| async move {
            let Some(cursor) = cursor else { return Ok(None) };
            let (rows, next) = report.next_rows(&cursor).await?;
            Ok::<_, io::Error>(Some((rows, (report, next))))
        });
        let headers = [(header::CONTENT_TYPE, "text/csv; charset=utf-8"), (header::CONTENT_DISPOSITION, disposition)];
        Ok((headers, Body::from_stream(stream::iter([Ok(head)]).chain(pages))).into_response())
    }

    /// Returns the days that have a column. An add-on counts only once, and needs none.
    fn days(&self) -> &[DayView] {
        if self.is_of_add_ons { &[] } else { &self.door.day_times }
    }

    fn head(&self) -> io::Result<Vec<u8>> {
        let label = |question: &QuestionView| match (question.label.as_str(), question.per) {
            ("", ScopeName::Order) => "buyer_name".into(),
            ("", ScopeName::Ticket) => "ticket_name".into(),
            (label, _) => guard_formula(label).into_owned(),
        };
        let names = COLUMNS.map(String::from).into_iter().chain(self.questions.iter().map(label));
        let days = self.days().iter().map(|day| format!("admitted_{}", day.date));
        let mut writer = writer(BYTE_ORDER_MARK);
        writer.write_record(names.chain([CODE_COLUMN.into()]).chain(days))?;
        writer.into_inner().map_err(|error| error.into_error())
    }

    /// Returns the lines of one page of the list (RFC 4180), and the cursor of the next.
    async fn next_rows(&self, cursor: &str) -> io::Result<(Vec<u8>, Option<String>)> {
        let unread = |error: PageError| io::Error::other(format!("the guest list cannot be read: {}", error.code()));
        let asked = query(&[("addOns", if self.is_of_add_ons { "true" } else { "" }), ("cursor", cursor)]);
        let response = self.api.get(self.door.route("guests") + &asked).uncounted().send().await.map_err(unread)?;
        let mut writer = writer("");
        for guest in response.json::<Vec<DoorTicket>>().map_err(unread)? {
            writer.write_record(self.cells(&guest))?;
        }
        Ok((writer.into_inner().map_err(|error| error.into_error())?, response.next_cursor()))
    }

    fn cells(&self, guest: &DoorTicket) -> Vec<String> {
        let text = |text: Option<&str>| guard_formula(text.unwrap_or_default()).into_owned();
        let (status, admitted_at, gate) = match (&guest.admitted_at, guest.admissions.last()) {
            (Some(today), _) => ("In", today.iso(), guest.gate.as_deref()),
            (None, Some(latest)) => ("Came earlier", latest.admitted_at.iso(), latest.gate.as_deref()),
            (None, None) => ("Expected", "", None),
        };
        let answer = |question: &QuestionView| {
            let answer = guest.answers.iter().find(|answer| answer.question_id == question.id);
            text(answer.map(|answer| match &answer.value {
                AnswerValue::Tick(_) => "yes",
                AnswerValue::Text(value) => value,
            }))
        };
        // A door lists at most 32 days, so the last column has the later ones too.
        let last_day = self.days().last().map_or(0, |day| day.number);
        let times = |day: &DayView| {
            let on_day = guest.admissions.iter().filter(|it| it.day.min(last_day) == day.number);
            Vec::from_iter(on_day.map(|it| it.admitted_at.iso())).join(" ")
        };
        let mut cells = vec![
            text(guest.email.as_deref()),
            // Without the sign, a spreadsheet reads 000019 or 0002E5 as a number.
            format!("#{}", guest.order_number),
            guard_formula(&guest.title).into_owned(),
            text(guest.seat.section.as_deref()),
            text(guest.seat.row.as_deref()),
            text(guest.seat.seat.as_deref()),
            guest.void().unwrap_or(status).into(),
            admitted_at.into(),
            text(gate),
            text(guest.name.as_deref()),
        ];
        cells.extend(self.questions.iter().map(answer));
        cells.push(text(guest.discount_code.as_deref()));
        cells.extend(self.days().iter().map(times));
        cells
    }
}
