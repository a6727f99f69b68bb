//! One month of a production's coming dates, as a calendar. It reads no other dates.

use holdfast_intake::moment;
use holdfast_language::{DateStyle, t};
use http::Uri;

use crate::client::api::{parameter, query};
use crate::client::error::PageError;
use crate::ui::day::{DAY_MS, Day};
use crate::ui::views::Show;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The dates of one page, which are two a day. A month with more continues on the next page.
const DATES_MAX: &str = "62";
const WEEKDAYS: [&str; 7] = [
    "calendar-monday",
    "calendar-tuesday",
    "calendar-wednesday",
    "calendar-thursday",
    "calendar-friday",
    "calendar-saturday",
    "calendar-sunday",
];

pub struct MonthDate {
    pub path: String,
    pub clock: String,
    pub is_full: bool,
    /// It is the date whose page has the calendar.
    pub is_current: bool,
}

#[derive(Default)]
pub struct Cell {
    /// The number of the day. Empty outside the month.
    pub number: String,
    pub dates: Vec<MonthDate>,
}

pub struct Month {
    /// `Jul 2027`
    pub name: String,
    /// From Monday of the first week to Sunday of the last.
    cells: Vec<Cell>,
    /// The URLs of the months before and after it, if there are dates.
    pub earlier: Option<String>,
    pub later: Option<String>,
    /// The URL of the month's dates that did not fit.
    pub rest: Option<String>,
}

/// Returns the earliest start of a date that may still sell. Times of entry end within a day of the start, and other
/// dates sell for as long after it as this show.
pub fn selling_from_ms(show: &Show, now_ms: u64) -> u64 {
    let own_ms = show.sale_ends_at.and_then(|end| end.ms()?.checked_sub(show.starts_at.ms()?)).unwrap_or_default();
    now_ms.saturating_sub(if show.is_timed() { own_ms.max(DAY_MS) } else { own_ms })
}

/// Returns whether buyers see a date among the coming ones.
pub fn is_listed(date: &Show, now_ms: u64) -> bool {
    let is_over = date.closed.is_some() && date.starts_at.ms() < Some(now_ms);
    !(date.is_deserted() || date.is_draft() || date.is_cancelled() || is_over)
}

/// Returns the published dates that start in a period, and the cursor of further ones.
async fn dates(
    visit: &Visit,
    show: &Show,
    (from_ms, to_ms): (u64, Option<u64>),
    limit: &str,
    cursor: &str,
) -> Result<(Vec<Show>, Option<String>), PageError> {
    if to_ms.is_some_and(|to_ms| to_ms <= from_ms) {
        return Ok((Vec::new(), None));
    }
    let [from, to] = [Some(from_ms), to_ms].map(|ms| ms.and_then(moment::rfc3339).unwrap_or_default());
    let asked = query(&[("from", from.as_str()), ("to", to.as_str()), ("limit", limit), ("cursor", cursor)]);
    let path = format!("/api{}/dates{asked}", show.path());
    // Only its organiser's staff see a draft.
    let response = match show.is_draft() {
        true => visit.api.get(path).uncounted().send().await?.into(),
        false => visit.shared_response(&path).await?,
    };
    Ok((response.json()?, response.next_cursor()))
}

impl Month {
    /// Reads the month in the page's query, or else that of the show. Other months are at the URL `page`, and the link
    /// to a date is its path between the two parts of `around`.
    pub async fn read(visit: &Visit, show: &Show, page: &str, around: [&str; 2]) -> Result<Month, PageError> {
        let (zone, now_ms) = (show.as_seat().zone(), visit.now_ms());
        let uri: Uri = visit.path.parse().unwrap_or_default();
        let day_of = |date: &Show| Day::of(date.starts_at.ms().unwrap_or_default(), &zone);
        let asked = Day::read(&format!("{}-01", parameter(&uri, "month")));
        let first = asked.unwrap_or_else(|| day_of(show).max(Day::of(now_ms, &zone))).month();
        let selling_ms = selling_from_ms(show, now_ms);
        let [from_ms, to_ms] = [first, first.next_month()].map(|day| day.at(0, &zone).max(selling_ms));
        let (own, rest) = dates(visit, show, (from_ms, Some(to_ms)), DATES_MAX, &parameter(&uri, "cursor")).await?;
        // A draft leaves a page empty, with a cursor.
        let (before, more_before) = dates(visit, show, (selling_ms, Some(from_ms)), "1", "").await?;
        let (after, more_after) = dates(visit, show, (to_ms, None), "1", "").await?;

        let mut cells: Vec<Cell> = std::iter::repeat_with(Cell::default).take(first.weekday()).collect();
        let days = first.onwards().take_while(|day| *day < first.next_month());
        cells.extend(days.map(|day| Cell { number: day.number().to_string(), dates: Vec::new() }));
        cells.resize_with(cells.len().next_multiple_of(7), Cell::default);
        for date in own.iter().filter(|date| is_listed(date, now_ms)) {
            let Some(cell) = cells.get_mut(first.weekday() + usize::from(day_of(date).number()) - 1) else { continue };
            cell.dates.push(MonthDate {
                path: format!("{}{}{}", around[0], date.path(), around[1]),
                clock: date.starts().clock,
                is_full: date.closed.is_none() && date.free == 0,
                is_current: date.id == show.id,
            });
        }
        let link = |day: Day, cursor: &str| {
            let month: String = day.field().chars().take(7).collect();
            let asked = query(&[("month", month.as_str()), ("cursor", cursor)]);
            format!("{page}{}", if page.contains('?') { asked.replacen('?', "&", 1) } else { asked })
        };
        Ok(Month {
            name: first.label(DateStyle::MonthYear),
            cells,
            earlier: (!before.is_empty() || more_before.is_some()).then(|| link(first.previous_month(), "")),
            later: after.first().map(day_of).or(more_after.map(|_| first.next_month())).map(|day| link(day, "")),
            rest: rest.map(|cursor| link(first, &cursor)),
        })
    }

    pub fn weekdays(&self) -> Vec<&'static str> {
        WEEKDAYS.into_iter().map(|id| t!(id)).collect()
    }

    pub fn weeks(&self) -> Vec<&[Cell]> {
        self.cells.chunks(7).collect()
    }
}
