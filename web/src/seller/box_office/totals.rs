//! What the box office has taken, by method and by member of staff: in the evening, and in the whole sale.

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_api::model::box_office::{TillView, TotalsView};
use holdfast_intake::moment::{self, Expected, Zone};
use http::{StatusCode, Uri};
use serde::Deserialize;

use super::read_show;
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::FormState;
use crate::ui::money::{self, Count};
use crate::ui::views::{SeatExt, Show, method_label};
use crate::ui::visit::Visit;

/// An evening lasts until this hour of the next morning, at the venue.
const DAY_STARTS_AT_HOUR: u64 = 6;

struct Row {
    name: String,
    tickets: Count,
    taken: String,
    repaid: String,
    /// Taken less repaid. It is negative if an earlier sale was repaid.
    balance: String,
}

impl Row {
    fn new(name: String, tills: &[TillView], currency: &str) -> Row {
        let sum = |of: fn(&TillView) -> u64| tills.iter().map(of).sum::<u64>();
        let (taken, repaid) = (sum(|till| till.taken_minor), sum(|till| till.repaid_minor));
        let sign = if repaid > taken { "−" } else { "" };
        Row {
            name,
            tickets: Count(sum(|till| till.tickets)),
            taken: money::of_minor(taken, currency),
            repaid: money::of_minor(repaid, currency),
            balance: format!("{sign}{}", money::of_minor(taken.abs_diff(repaid), currency)),
        }
    }
}

struct Table {
    id: &'static str,
    heading: &'static str,
    rows: Vec<Row>,
}

impl Table {
    fn by_method(id: &'static str, heading: &'static str, totals: &TotalsView) -> Table {
        let currency = totals.currency.code();
        let row = |till: &[TillView]| Row::new(method_label(till[0].method).into(), till, currency);
        let mut rows: Vec<Row> = totals.by_method.chunks(1).map(row).collect();
        if rows.len() > 1 {
            rows.push(Row::new("Total".into(), &totals.by_method, currency));
        }
        Table { id, heading, rows }
    }

    fn by_staff(totals: &TotalsView) -> Table {
        let row = |till: &[TillView]| {
            let person = till[0].staff_email.as_deref().unwrap_or("Erased account");
            Row::new(format!("{person} · {}", method_label(till[0].method)), till, totals.currency.code())
        };
        Table { id: "by-staff", heading: "By member of staff", rows: totals.by_staff.chunks(1).map(row).collect() }
    }
}

#[derive(Template)]
#[template(path = "box_totals.html")]
struct TotalsPage {
    chrome: Chrome,
    show: Show,
    form_state: FormState,
    tables: Vec<Table>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Period {
    since: String,
}

/// Returns the start of the current evening, as the value of a field.
fn evening_start(zone: &Zone, now_ms: u64) -> String {
    let earlier = zone.field(now_ms.saturating_sub(DAY_STARTS_AT_HOUR * 3_600_000)).unwrap_or_default();
    format!("{}T{DAY_STARTS_AT_HOUR:02}:00", earlier.split('T').next().unwrap_or_default())
}

async fn read(visit: &Visit, show: &Show, from: &str) -> Result<TotalsView, PageError> {
    visit.api.get(format!("/api{}/box-office{}", show.path(), query(&[("from", from)]))).json().await
}

/// `GET /sell/shows/{id}/box-office/totals`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let show = read_show(&visit, &id).await?;
    let (zone, Query(period)) = (show.as_seat().zone(), Query::<Period>::try_from_uri(&uri).unwrap_or_default());
    let since = if period.since.is_empty() { evening_start(&zone, visit.now_ms()) } else { period.since };
    let (mut form_state, mut tables) = (FormState::of(&[("since", &since)]), Vec::new());
    let from_ms = moment::read(&since, Expected { zone: Some(&zone), order: None });
    match from_ms {
        Ok(from_ms) => {
            let evening = read(&visit, &show, &moment::rfc3339(from_ms).unwrap_or_default()).await?;
            tables.extend([Table::by_method("by-method", "By method", &evening), Table::by_staff(&evening)]);
        }
        Err(unread) => form_state.add_error(&PageError::field("since", unread.code, &unread.message)),
    }
    tables.push(Table::by_method("whole-sale", "The whole sale", &read(&visit, &show, "").await?));
    let status = if form_state.is_refused() { StatusCode::BAD_REQUEST } else { StatusCode::OK };
    page(status, &TotalsPage { chrome: Chrome::new(&visit, "sell"), show, form_state, tables })
}
