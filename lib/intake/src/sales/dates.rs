//! Finds the date of a production that a line of a list of sales names.

use std::collections::HashMap;

use crate::ParseError;
use crate::file::cells;
use crate::moment::{self, DateOrder, Expected, Local, Mention, Zone};
use crate::text::clipped;

/// The most different texts in the column of dates. More are the times of the purchases.
const TEXTS_MAX: usize = 2_000;
const MINUTE_MS: u64 = 60_000;
const OTHER_COLUMN: &str =
    "Say under “dates” which one that means. If this column is not the date of the event, name another or leave it out";

/// A date of the production.
#[derive(Debug, Clone)]
pub struct Date {
    /// The id of its show.
    pub id: String,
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
        return Err(ParseError::invalid(format!(
            "The file has more than {TEXTS_MAX} different dates. Name another column of dates, or none"
        )));
    }
    let calendar = Calendar::of(dates);
    let read = |order| -> Found<'a> { texts.iter().map(|text| (*text, calendar.date_of(*text, order))).collect() };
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
    for (at, Date { starts_ms, zone, .. }) in dates.iter().enumerate() {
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
        ([], false) => Err(ParseError::invalid(format!(
            "No date starts at “{text}”. That day has one at {starts}. Say under “dates” which one that means"
        ))),
        _ => Err(ParseError::ambiguous(format!(
            "“{text}” can be the date at {starts}. Add the time of day, or say under “dates” which it is"
        ))),
    }
}

/// The dates of a production, for texts that are not written as a date alone.
pub(super) struct Calendar<'a> {
    dates: &'a [Date],
    starts: Vec<Option<Local>>,
}

/// What a text says about the dates of a production.
#[derive(Default)]
pub(super) struct Named {
    /// The positions of those that it can mean.
    pub dates: Vec<usize>,
    /// It has a month and a day, perhaps of no date.
    pub has_day: bool,
    /// It has the day and the time of day of a date.
    pub is_start: bool,
}

impl<'a> Calendar<'a> {
    pub fn of(dates: &'a [Date]) -> Calendar<'a> {
        Calendar { dates, starts: dates.iter().map(|date| Local::of(date.starts_ms, &date.zone)).collect() }
    }

    fn fitting(&self, fits: impl Fn(Local) -> bool) -> Vec<usize> {
        (0..self.starts.len()).filter(|at| self.starts[*at].is_some_and(&fits)).collect()
    }

    /// Returns the dates with the day and the time of day that a text mentions. Of a span, the beginning counts.
    fn starting(&self, mention: &Mention) -> Vec<usize> {
        let with = |clocks| {
            self.fitting(|at| mention.fits_day(at) && (!mention.has_clock() || mention.fits_clock(at, clocks)))
        };
        Some(with(1)).filter(|dates| !dates.is_empty()).unwrap_or_else(|| with(usize::MAX))
    }

    /// Returns the date that the user has named by its id or its start.
    pub fn chosen(&self, name: &str) -> Result<usize, ParseError> {
        let unknown = |_| {
            ParseError::invalid(format!("“{}” is no date of this event. Name its id or its start", clipped(name, 40)))
        };
        self.dates
            .iter()
            .position(|date| date.id == name)
            .map_or_else(|| self.date_of((name, ""), None).map_err(unknown), Ok)
    }

    fn date_of(&self, written: Written, order: Option<DateOrder>) -> Result<usize, ParseError> {
        let Some(Err(error)) = self.dates.first().map(|date| instant(written, &date.zone, order)) else {
            return date_of(written, self.dates, order);
        };
        let text = format!("{} {}", written.0, written.1);
        match self.starting(&Mention::of(&text, order))[..] {
            [at] => Ok(at),
            _ if error.code == "ambiguous" => {
                Err(ParseError::ambiguous(format!("{}, or say under “dates” which one it means", error.message)))
            }
            _ => Err(ParseError::invalid(format!(
                "“{}” is not known as one date of the event. {OTHER_COLUMN}",
                clipped(text.trim(), 80)
            ))),
        }
    }

    /// Returns the dates that a text can name, with day and month in either order.
    pub fn named(&self, text: &str) -> Named {
        let mention = Mention::of(text, None);
        let (starting, has_day) = (self.starting(&mention), mention.has_day());
        if !starting.is_empty() {
            let has_time = mention.has_clock() && has_day;
            // A weekday alone tells only the dates of a production apart.
            let dates = if has_day || self.dates.len() > 1 { starting } else { Vec::new() };
            return Named { dates, has_day, is_start: has_time };
        }
        // It can be in another zone.
        let zone = self.dates.first().map(|date| &date.zone).filter(|_| has_day);
        let read = zone.and_then(|zone| Some((zone, instant((text, ""), zone, None).ok()?.0)));
        let exact = read.and_then(|(_, ms)| self.dates.iter().position(|date| date.starts_ms == ms));
        let dates = match (exact, read.and_then(|(zone, ms)| Local::of(ms, zone))) {
            (Some(at), _) => vec![at],
            (None, Some(time)) => self.fitting(|at| at.has_day_of(time)),
            (None, None) => self.fitting(|at| has_day && mention.fits_day(at)),
        };
        Named { dates, has_day, is_start: exact.is_some() }
    }
}
