//! Reads the description of a day: its first and last entry, the interval, the places and one list of prices.

use holdfast_ledger::limits::CATEGORIES_PER_SHOW_MAX;
use serde_json::{Value, json};

use super::category::{price_in, quantity_in};
use super::price_rows::{named_prices, zone_of};
use crate::client::error::PageError;
use crate::ui::day::{Day, minute_of_day};
use crate::ui::form::{Form, FormState};
use crate::ui::views::Show;
use crate::ui::when::MomentExt;

const FIRST: &str = "firstEntry";
const LAST: &str = "lastEntry";
const INTERVAL: &str = "interval";
const WINDOW: &str = "window";
const PLACES: &str = "capacity";
const DAY_MINUTES: u32 = 24 * 60;

fn start_minute(show: &Show) -> u32 {
    minute_of_day(show.starts_at.ms().unwrap_or_default(), &zone_of(show))
}

/// `09:30`
fn clock(minute: u32) -> String {
    format!("{:02}:{:02}", minute / 60, minute % 60)
}

/// Returns the values of a new form.
pub fn defaults(show: &Show) -> FormState {
    let places = show.slots().first().map(|slot| slot.capacity.to_string()).unwrap_or_default();
    let first = if show.is_timed() { String::new() } else { clock(start_minute(show)) };
    FormState::of(&[(FIRST, first.as_str()), (INTERVAL, "30"), (PLACES, places.as_str())])
}

/// Reads a field of type `time`, in minutes since midnight.
fn minute_in(form: &Form, field: &str) -> Result<u32, PageError> {
    let parts = form.get(field).split_once(':').and_then(|(hour, minute)| hour.parse().ok().zip(minute.parse().ok()));
    match parts {
        Some((hour @ 0u32..24, minute @ 0u32..60)) => Ok(hour * 60 + minute),
        _ => Err(PageError::field(field, "invalid", "Enter a time, such as 10:00")),
    }
}

fn minutes_in(form: &Form, field: &str) -> Result<u32, PageError> {
    let minutes = form.get(field).parse().ok().filter(|minutes| (1..=DAY_MINUTES).contains(minutes));
    minutes.ok_or_else(|| PageError::field(field, "invalid", "Enter a number of minutes, such as 30"))
}

/// Returns the prices of a new slot: those of the form, or of the day's first slot if the form has none.
fn prices(form: &Form, show: &Show) -> Result<Value, PageError> {
    match show.slots().first().filter(|_| form.get("price").is_empty()) {
        Some(first) => Ok(json!({ "price": first.price, "prices": first.prices, "taxRate": first.tax_rate })),
        None => {
            let price = price_in(form, "price", show.currency)?.plain();
            Ok(json!({ "price": price, "prices": named_prices(form, show, None)? }))
        }
    }
}

/// Returns the name and the body of each slot that the form describes and the day lacks.
pub fn new_slots(form: &Form, show: &Show) -> Result<Vec<(String, Value)>, PageError> {
    let (first, last, start) = (minute_in(form, FIRST)?, minute_in(form, LAST)?, start_minute(show));
    let interval = minutes_in(form, INTERVAL)?;
    let minutes = if form.get(WINDOW).is_empty() { interval } else { minutes_in(form, WINDOW)? };
    let invalid = |field: &str, message: String| Err(PageError::field(field, "invalid", &message));
    if first < start {
        return invalid(FIRST, format!("The event starts at {}. Change its start for an earlier entry", clock(start)));
    }
    if last < first {
        return invalid(LAST, "The last entry is before the first".into());
    }
    let missed = (last - first) % interval;
    if missed > 0 {
        return invalid(LAST, format!("The interval leads to {}, and not to this time", clock(last - missed)));
    }
    let slots = show.slots();
    let taken: Vec<u32> = slots.iter().filter_map(|slot| Some(start + slot.entry.as_ref()?.after)).collect();
    let zone = zone_of(show);
    let day = Day::of(show.starts_at.ms().unwrap_or_default(), &zone);
    // The clocks skip an hour on one day of the year.
    let is_new = |minute: &u32| !taken.contains(minute) && minute_of_day(day.at(*minute, &zone), &zone) == *minute;
    let new: Vec<u32> = (first..=last).step_by(interval as usize).filter(is_new).collect();
    if new.len() + show.categories().len() > CATEGORIES_PER_SHOW_MAX {
        return invalid(INTERVAL, format!("A day has at most {CATEGORIES_PER_SHOW_MAX} times and other categories"));
    }
    let mut body = prices(form, show)?;
    body[PLACES] = json!(quantity_in(form, PLACES)?);
    let slot = |minute: u32| {
        let mut body = body.clone();
        body["name"] = json!(clock(minute));
        body["entry"] = json!({ "after": minute - start, "minutes": minutes });
        (clock(minute), body)
    };
    Ok(new.into_iter().map(slot).collect())
}
