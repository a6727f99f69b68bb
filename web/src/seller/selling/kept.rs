//! Seats that the organiser keeps back, as for the press or a camera. A seat stays so whoever holds it.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use futures_util::future::join_all;
use holdfast_intake::{ParseError, seats};
use holdfast_ledger::identity::normalised;
use holdfast_model::labels::seat_label;
use serde::Deserialize;
use serde_json::json;

use super::all_dates::{self, AllDates};
use super::kept_seats;
use super::show::own;
use crate::client::api::Api;
use crate::client::error::PageError;
use crate::client::rows::WHOLE_ROWS_MAX;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::views::{Show, Ticket};
use crate::ui::visit::Visit;

/// The most seats that one form changes, and how many change at the same time.
const SEATS_MAX: usize = 1_000;
const AT_ONCE: usize = 16;
/// The most seats that one form changes on all dates together.
const SEATS_OF_DATES_MAX: usize = 10_000;

#[derive(Deserialize)]
struct Segment {
    section: String,
    row: String,
    seats: Vec<PlanSeat>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct PlanSeat {
    label: String,
    ticket_id: String,
    free: bool,
}

#[derive(Template)]
#[template(path = "sell_kept.html")]
struct KeptPage {
    chrome: Chrome,
    show: Show,
    /// Each row with its kept seats.
    rows: Vec<(String, String)>,
    form_state: FormState,
    notice: String,
    all_dates: AllDates,
}

impl KeptPage {
    async fn read(visit: &Visit, id: &str, sent: Option<&Form>, notice: String) -> Result<KeptPage, PageError> {
        let show = own(visit, id).await?;
        let (all_dates, form_state) =
            (AllDates::read(visit, &show, sent).await?, sent.map(Form::form_state).unwrap_or_default());
        let kept = kept_seats::read::<Ticket>(visit, &show, WHOLE_ROWS_MAX).await?.whole()?;
        let place = |ticket: &Ticket| {
            let row = seat_label(ticket.seat.section.as_deref(), ticket.seat.row.as_deref(), None);
            if ticket.is_sold() { format!("{row} (sold)") } else { row }
        };
        let row = |row: &[Ticket]| {
            let seats: Vec<&str> = row.iter().filter_map(|ticket| ticket.seat.seat.as_deref()).collect();
            (!seats.is_empty()).then(|| (place(&row[0]), seats.join(", ")))
        };
        let rows = kept.chunk_by(|one, other| place(one) == place(other)).filter_map(row).collect();
        Ok(KeptPage { chrome: Chrome::new(visit, "sell"), show, rows, form_state, notice, all_dates })
    }
}

/// `GET /sell/shows/{id}/kept`
pub async fn show(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&KeptPage::read(&visit, &id, None, String::new()).await?)
}

/// Returns the labels in a field, in the form in which they are compared. An empty field has none.
fn labels(
    form: &Form,
    field: &str,
    read: impl Fn(&str) -> Result<Vec<String>, ParseError>,
) -> Result<BTreeSet<String>, PageError> {
    let labels = if form.get(field).is_empty() { Ok(Vec::new()) } else { read(form.get(field)) };
    let labels = labels.map_err(|error| PageError::field(field, error.code, &error.message))?;
    Ok(labels.iter().map(|label| normalised(label)).collect())
}

/// Returns the seats that the form names.
async fn named(api: &Api, show: &Show, form: &Form) -> Result<Vec<PlanSeat>, PageError> {
    let (rows, numbers) =
        (labels(form, "rows", seats::rows)?, labels(form, "seats", |text| seats::labels(text, None))?);
    let (path, section) = (format!("/api{}/seats", show.path()), form.raw("section"));
    let all = api.all_rows::<Segment>(&path, &[("section", section)]).await?;
    let is_in = |labels: &BTreeSet<String>, label: &str| labels.is_empty() || labels.contains(&normalised(label));
    let segments = all.into_iter().filter(|it| it.section == section && is_in(&rows, &it.row));
    let found: Vec<PlanSeat> = segments.flat_map(|it| it.seats).filter(|it| is_in(&numbers, &it.label)).collect();
    match found.len() {
        0 => Err(PageError::field("seats", "invalid", "This section has no such seats")),
        1..=SEATS_MAX => Ok(found),
        count => Err(PageError::field(
            "rows",
            "invalid",
            &format!("These are {count} seats. Change at most {SEATS_MAX} at once"),
        )),
    }
}

/// Returns the seats that the form names on all dates that it asks for. Rejects a date that has none of them.
async fn named_on_dates(visit: &Visit, show: &Show, form: &Form) -> Result<(Vec<PlanSeat>, usize), PageError> {
    let mut seats = named(&visit.api, show, form).await?;
    let dates = if all_dates::is_chosen(form) { all_dates::coming_dates(visit, show).await? } else { Vec::new() };
    if seats.len() * (dates.len() + 1) > SEATS_OF_DATES_MAX {
        let message = "On all dates, these are more than 10,000 seats. Change fewer at once";
        return Err(PageError::field("rows", "invalid", message));
    }
    for date in &dates {
        seats.extend(named(&visit.api, date, form).await.map_err(|error| {
            let (day, cause) = (date.starts().local, error.message());
            let message = format!("Nothing was changed, because the date on {day} rejects it: {cause}");
            if error.is_correctable() { PageError::bad("date_rejects_change", &message) } else { error }
        })?);
    }
    Ok((seats, dates.len() + 1))
}

/// Keeps the seats back or puts them on sale. Returns the result in words.
async fn apply(visit: &Visit, seats: &[PlanSeat], keeps: bool) -> Result<String, PageError> {
    let api = &visit.api;
    // A free seat is not a kept one.
    let wanted: Vec<&PlanSeat> = seats.iter().filter(|seat| keeps || !seat.free).collect();
    let mut changed = 0;
    for some in wanted.chunks(AT_ONCE) {
        let mut requests = Vec::new();
        for PlanSeat { ticket_id, .. } in some {
            let path = format!("/api/tickets/{ticket_id}");
            let request = match keeps {
                true => api.delete(format!("{path}?evenIfSold=true")),
                false => api.post(format!("{path}/relist"), json!({})),
            };
            requests.push(request.uncounted().send());
        }
        for result in join_all(requests).await {
            match result {
                Ok(_) => changed += 1,
                Err(error) if ["ticket_sold", "ticket_not_withdrawn"].contains(&error.code()) => {}
                Err(error) => return Err(error),
            }
        }
    }
    let (done, rest) = match keeps {
        true => ("Seats kept back", "Held, sold or kept back already"),
        false => ("Seats put on sale", "Not kept back"),
    };
    let others = seats.len() - changed;
    Ok(if others == 0 { format!("{done}: {changed}.") } else { format!("{done}: {changed}. {rest}: {others}.") })
}

/// `POST /sell/shows/{id}/kept/change`
pub async fn change(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let changed = async {
        let (seats, dates) = named_on_dates(&visit, &show, &form).await?;
        let notice = apply(&visit, &seats, form.get("do") != "sell").await?;
        Ok::<_, PageError>(if dates == 1 { notice } else { format!("On {dates} dates together. {notice}") })
    };
    match changed.await {
        Ok(notice) => ok(&KeptPage::read(&visit, &id, Some(&form), notice).await?),
        Err(error) if error.is_correctable() => {
            let shown = KeptPage::read(&visit, &id, Some(&form), String::new()).await?;
            page(error.status, &KeptPage { form_state: form.refused(&error), ..shown })
        }
        Err(error) => Err(error),
    }
}
