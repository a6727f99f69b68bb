//! Finds the date of a production that a line of a list of sales names.

use std::collections::HashMap;

use crate::ParseError;
use crate::file::cells;
use crate::moment::{self, DateOrder, Expected, Zone};

/// The most different texts in the column of dates. More are the times of the purchases.
const TEXTS_MAX: usize = 2_000;
const MINUTE_MS: u64 = 60_000;
const OTHER_COLUMN: &str = "If this column is not the date of the event, name another or leave it out";

/// A date of the production.
#[derive(Debug, Clone)]
pub struct Date {
    pub starts_ms: u64,
    pub zone: Zone,
}

/// The cells of a line with the day and with the time of day. The first may have both.
pub(super) type Written<'a> = (&'a str, &'a str);

/// The position of the date that each text names.
pub(super) type Found<'a> = HashMap<Written<'a>, Result<usize, ParseError>>;

/// Returns the dates, and the order of day and month that it has used. Without `order`, day and month are read as the file's other dates show, or else in the only way
/// in which all lines name a date.
pub(super) fn find<'a>(
    written: impl Iterator<Item = Written<'a>>,
    dates: &[Date],
    order: Option<DateOrder>,
) -> Result<(Found<'a>, Option<DateOrder>), ParseError> {
    let mut texts = Vec::from_iter(written);
    texts.sort_unstable();
    texts.dedup();
    if texts.len() > TEXTS_MAX {
        return Err(ParseError::invalid(format!("The file has more than {TEXTS_MAX} different dates. {OTHER_COLUMN}")));
    }
    let read = |order| -> Found<'a> { texts.iter().map(|text| (*text, date_of(*text, dates, order))).collect() };
    if let Some(order) = order.or_else(|| cells::agreed(texts.iter().map(|(day, _)| moment::order_of(day)))) {
        return Ok((read(Some(order)), Some(order)));
    }
    let [day_first, month_first] = [DateOrder::DayFirst, DateOrder::MonthFirst].map(|order| read(Some(order)));
    let fits = |found: &Found| found.values().all(Result::is_ok);
    Ok(match (fits(&day_first), fits(&month_first)) {
        (true, false) => (day_first, Some(DateOrder::DayFirst)),
        (false, true) => (month_first, Some(DateOrder::MonthFirst)),
        _ if day_first == month_first => (day_first, None),
        _ => (read(None), None),
    })
}

/// Returns the time that cells name in a zone, and whether they have a time of day.
fn instant((day, time): Written, zone: &Zone, order: Option<DateOrder>) -> Result<(u64, bool), ParseError> {
    let (day, expected) = (cells::day(day), Expected { zone: Some(zone), order });
    match moment::read(day, expected) {
        Err(error) if error.code == "no_time" => {
            let clock = if time.is_empty() { "12:00" } else { time };
            Ok((moment::read(&format!("{day} {clock}"), expected)?, !time.is_empty()))
        }
        read => Ok((read?, true)),
    }
}

fn date_of(written: Written, dates: &[Date], order: Option<DateOrder>) -> Result<usize, ParseError> {
    let mut read: Option<(&Zone, (u64, bool))> = None;
    let (mut exact, mut of_day) = (Vec::new(), Vec::new());
    for (at, Date { starts_ms, zone }) in dates.iter().enumerate() {
        let (ms, has_time) = match read {
            Some((same, known)) if same.name() == zone.name() => known,
            _ => instant(written, zone, order)?,
        };
        read = Some((zone, (ms, has_time)));
        let day = |ms| zone.local(ms).map(|time| (time.year, time.month, time.day));
        if ms.abs_diff(*starts_ms) < 24 * 60 * MINUTE_MS && day(ms) == day(*starts_ms) {
            of_day.push(at);
            exact.extend((!has_time || ms / MINUTE_MS == starts_ms / MINUTE_MS).then_some(at));
        }
    }
    let text = format!("{} {}", written.0, written.1);
    let text = text.trim();
    let start = |at: &usize| dates[*at].zone.show(dates[*at].starts_ms).map(|it| it.clock).unwrap_or_default();
    let starts = of_day.iter().map(start).collect::<Vec<_>>().join(" and ");
    match (&exact[..], of_day.is_empty()) {
        ([at], _) => Ok(*at),
        ([], true) => Err(ParseError::invalid(format!("The event has no date on “{text}”. {OTHER_COLUMN}"))),
        ([], false) => Err(ParseError::invalid(format!("No date starts at “{text}”. That day has one at {starts}"))),
        _ => Err(ParseError::ambiguous(format!("“{text}” can be the date at {starts}. Add the time of day"))),
    }
}

/// Returns whether a text can name the day of a date, with day and month in either order.
pub(super) fn names_day(text: &str, Date { starts_ms, zone }: &Date) -> bool {
    let day = |ms| zone.local(ms).map(|time| (time.year, time.month, time.day));
    let read = |order| instant((text, ""), zone, Some(order)).ok();
    [DateOrder::DayFirst, DateOrder::MonthFirst].into_iter().filter_map(read).any(|(ms, _)| day(ms) == day(*starts_ms))
}
