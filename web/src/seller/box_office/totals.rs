//! What the box office has taken, by method and by member of staff: in the evening for all dates, and in the whole
//! sale of one.

use std::collections::BTreeMap;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use futures_util::future::try_join_all;
use holdfast_events::wire::refunds::IssueMethod;
use holdfast_intake::moment::{self, Expected, Zone};
use holdfast_model::box_office::{TillView, TotalsView};
use holdfast_model::orders::issued::method_label;
use http::{StatusCode, Uri};
use serde::Deserialize;

use super::shows::{SHOWS_AT_ONCE, published, read_show};
use crate::client::api::query;
use crate::client::error::{PageError, if_indexed};
use crate::seller::selling::listed::Periods;
use crate::ui::back_office;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::FormState;
use crate::ui::money::{self, Count};
use crate::ui::views::Show;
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
    fn new(name: String, tills: &[&TillView], currency: &str) -> Row {
        let sum = |of: fn(&TillView) -> u64| tills.iter().copied().map(of).sum::<u64>();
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
    /// Adds up the tills of several shows, with a row for each currency and name.
    fn new<'a>(
        id: &'static str,
        heading: &'static str,
        tills: impl Iterator<Item = (&'a str, String, &'a TillView)>,
    ) -> Table {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        tills.for_each(|(currency, name, till)| groups.entry((currency, name)).or_default().push(till));
        Table {
            id,
            heading,
            rows: groups.into_iter().map(|((currency, name), tills)| Row::new(name, &tills, currency)).collect(),
        }
    }

    /// An invoice may be unpaid, so the total leaves it out.
    fn by_method(id: &'static str, heading: &'static str, totals: &[TotalsView]) -> Table {
        let tills = || totals.iter().flat_map(|it| it.by_method.iter().map(|till| (it.currency.code(), till)));
        let has_total = tills().zip(tills().skip(1)).any(|((_, one), (_, next))| one.method != next.method);
        let total = if tills().any(|(_, till)| till.method == IssueMethod::Invoice) {
            "Total without invoices"
        } else {
            "Total"
        };
        let paid = tills().filter(|(_, till)| has_total && till.method != IssueMethod::Invoice);
        let each = tills().map(|(currency, till)| (currency, method_label(till.method).into(), till));
        Table::new(id, heading, each.chain(paid.map(|(currency, till)| (currency, total.into(), till))))
    }

    fn by_staff(totals: &[TotalsView]) -> Table {
        let name = |till: &TillView| {
            format!("{} · {}", till.staff_email.as_deref().unwrap_or("Erased account"), method_label(till.method))
        };
        let tills = totals.iter().flat_map(|it| it.by_staff.iter().map(|till| (it.currency.code(), name(till), till)));
        Table::new("by-staff", "By member of staff", tills)
    }
}

#[derive(Template)]
#[template(path = "box_totals.html")]
struct TotalsPage {
    chrome: Chrome,
    /// The date from which the page was opened.
    show: Option<Show>,
    form_state: FormState,
    tables: Vec<Table>,
    /// The totals lack some dates.
    is_cut: bool,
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
    visit.api.get(format!("/api{}/box-office{}", show.path(), query(&[("from", from)]))).uncounted().json().await
}

/// Returns the totals of all dates, and whether they lack some. Until the ledger has their sums, it reads each date.
async fn read_all(visit: &Visit, show: Option<&Show>, from: &str) -> Result<(Vec<TotalsView>, bool), PageError> {
    let path = format!("/api/organisers/me/box-office{}", query(&[("from", from)]));
    if let Some(totals) = if_indexed(visit.api.get(path).json().await)? {
        return Ok((totals, false));
    }
    let (mut shows, is_whole) = published(visit).await?;
    shows.retain(|other| show.is_none_or(|show| show.id != other.id && show.organiser_id == other.organiser_id));
    shows.extend(show.cloned());
    let mut totals = Vec::new();
    for shows in shows.chunks(SHOWS_AT_ONCE) {
        totals.extend(try_join_all(shows.iter().map(|show| read(visit, show, from))).await?);
    }
    Ok((totals, !is_whole))
}

/// Returns the time zone of the organiser's next date, or else of their last.
async fn usual_zone(visit: &Visit) -> Result<Zone, PageError> {
    let periods = Periods::of(visit);
    for period in [periods.current(), periods.begun()] {
        let asked = query(&[&period[..], &[("limit", "5")]].concat());
        let shows: Vec<Show> = visit.api.get(format!("/api/shows{asked}")).uncounted().json().await?;
        if let Some(show) = shows.iter().find(|show| show.is_organised()) {
            return Ok(show.as_seat().zone());
        }
    }
    Ok(Zone::utc())
}

/// `GET /sell/shows/{id}/box-office/totals`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    totals(&visit, Some(read_show(&visit, &id).await?), uri).await
}

/// `GET /sell/box-office/totals`
pub async fn of_all_shows(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    visit.signed_in()?;
    totals(&visit, None, uri).await
}

async fn totals(visit: &Visit, show: Option<Show>, uri: Uri) -> Result<Response, PageError> {
    let zone = match &show {
        Some(show) => show.as_seat().zone(),
        None => usual_zone(visit).await?,
    };
    let Query(period) = Query::<Period>::try_from_uri(&uri).unwrap_or_default();
    let mut is_cut = false;
    let since = if period.since.is_empty() { evening_start(&zone, visit.now_ms()) } else { period.since };
    let (mut form_state, mut tables) = (FormState::of(&[("since", &since)]), Vec::new());
    let from_ms = moment::read(&since, Expected { zone: Some(&zone), order: None });
    match from_ms {
        Ok(from_ms) => {
            let evening;
            (evening, is_cut) = read_all(visit, show.as_ref(), &moment::rfc3339(from_ms).unwrap_or_default()).await?;
            tables.extend([
                Table::by_method("by-method", "By method, for all dates", &evening),
                Table::by_staff(&evening),
            ]);
        }
        Err(unread) => form_state.add_error(&PageError::field("since", unread.code, &unread.message)),
    }
    if let Some(show) = &show {
        tables.push(Table::by_method("whole-sale", "The whole sale of this date", &[read(visit, show, "").await?]));
    }
    let status = if form_state.is_refused() { StatusCode::BAD_REQUEST } else { StatusCode::OK };
    page(status, &TotalsPage { chrome: Chrome::new(visit, back_office::BOX_OFFICE), show, form_state, tables, is_cut })
}
