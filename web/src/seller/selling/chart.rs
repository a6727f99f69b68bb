//! A show's sales over time, as bars for an SVG chart and as the rows of its table.

use std::collections::BTreeMap;

use holdfast_intake::moment::{self, Zone};
use holdfast_model::takings::TakingsView;

use crate::ui::money::{self, Count};
use crate::ui::when::MomentExt;

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;
/// The longest sales that are shown by the hour, and by the day.
const HOURS_MAX: u64 = 48;
const DAYS_MAX: u64 = 92;
/// The minimum number of bars that the width is divided into, so that a first sale does not fill the chart.
const SLOTS_MIN: u64 = 24;
/// The width of a bar and the height of the highest, in units of the drawing.
const SLOT: u64 = 10;
pub const HEIGHT: u64 = 100;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Period {
    Hour,
    Day,
    Week,
}

impl Period {
    /// Returns the number of the period that contains a moment. Days are the venue's, and weeks begin on Monday.
    fn number(self, ms: u64, zone: &Zone) -> Option<u64> {
        let wall_ms =
            moment::read(&zone.field(ms)?, moment::Expected { zone: Some(&Zone::utc()), order: None }).ok()?;
        Some(match self {
            Period::Hour => ms / HOUR_MS,
            Period::Day => wall_ms / DAY_MS,
            // The Unix epoch was a Thursday.
            Period::Week => (wall_ms / DAY_MS + 3) / 7,
        })
    }

    fn label(self, number: u64, zone: &Zone) -> Option<String> {
        Some(match self {
            Period::Hour => zone.show(number * HOUR_MS).map(|shown| format!("{}, {}", shown.day, shown.clock))?,
            Period::Day => Zone::utc().show(number * DAY_MS)?.day,
            Period::Week => format!("From {}", Zone::utc().show((number * 7).saturating_sub(3) * DAY_MS)?.day),
        })
    }
}

/// A period with sales.
pub struct Bar {
    pub label: String,
    pub tickets: Count,
    pub amount: String,
    pub x: u64,
    pub height: u64,
}

pub struct Chart {
    /// `hour`, `day` or `week`.
    pub period: &'static str,
    pub bars: Vec<Bar>,
    pub width: u64,
    /// The tickets of the highest bar.
    pub most: Count,
    /// The labels of the periods at both ends of the axis.
    pub ends: [String; 2],
}

impl Chart {
    /// Returns the chart of hourly sums in one currency, oldest first. `None` if nothing was sold.
    pub fn of(hours: &[TakingsView], zone: &Zone) -> Option<Chart> {
        let sold = hours.iter().filter(|hour| hour.sales > 0);
        let sold: Vec<(u64, &TakingsView)> = sold.filter_map(|hour| Some((hour.from.as_ref()?.ms()?, hour))).collect();
        let (period, name) = match sold.last()?.0.saturating_sub(sold.first()?.0) {
            span_ms if span_ms < HOURS_MAX * HOUR_MS => (Period::Hour, "hour"),
            span_ms if span_ms < DAYS_MAX * DAY_MS => (Period::Day, "day"),
            _ => (Period::Week, "week"),
        };
        let mut sums: BTreeMap<u64, (u64, u64)> = BTreeMap::new();
        for (ms, hour) in &sold {
            let (tickets, minor) = sums.entry(period.number(*ms, zone)?).or_default();
            (*tickets, *minor) = (*tickets + hour.sales, *minor + hour.sold_minor);
        }
        let (last, most) = (*sums.last_key_value()?.0, sums.values().map(|(tickets, _)| *tickets).max()?);
        let first = (*sums.first_key_value()?.0).min((last + 1).saturating_sub(SLOTS_MIN));
        let bar = |(number, (tickets, minor)): (u64, (u64, u64))| {
            Some(Bar {
                label: period.label(number, zone)?,
                tickets: Count(tickets),
                amount: money::of_minor(minor, sold[0].1.currency.code()),
                x: (number - first) * SLOT + 1,
                height: (tickets * HEIGHT).div_ceil(most),
            })
        };
        Some(Chart {
            period: name,
            bars: sums.into_iter().map(bar).collect::<Option<_>>()?,
            width: (last - first + 1) * SLOT,
            most: Count(most),
            ends: [period.label(first, zone)?, period.label(last, zone)?],
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ui::views::sample;

    fn bars(hours: &[(&str, u64)]) -> Vec<(String, u64, u64)> {
        let hour = |(from, sales): &(&str, u64)| {
            let from = format!("{from}:00:00.000Z");
            json!({ "from": from, "currency": "USD", "sales": sales, "soldMinor": sales * 100, "refundedMinor": 0 })
        };
        let hours: Vec<TakingsView> = hours.iter().map(hour).map(sample::response).collect();
        let chart = Chart::of(&hours, &Zone::read("America/Los_Angeles").unwrap());
        chart.into_iter().flat_map(|chart| chart.bars).map(|bar| (bar.label, bar.tickets.0, bar.height)).collect()
    }

    #[test]
    fn sales_are_summed_by_the_hours_days_or_weeks_of_the_venue() {
        assert_eq!(bars(&[("2031-05-01T20", 0)]), []);
        assert_eq!(bars(&[("2031-05-02T03", 2)]), [("Thu 1 May 2031, 20:00".into(), 2, 100)]);
        let days = bars(&[("2031-05-01T20", 1), ("2031-05-02T03", 3), ("2031-05-09T08", 1)]);
        assert_eq!(days, [("Thu 1 May 2031".into(), 4, 100), ("Fri 9 May 2031".into(), 1, 25)]);
        let weeks = bars(&[("2031-05-01T20", 1), ("2031-05-05T03", 999), ("2031-09-01T08", 1)]);
        assert_eq!(weeks, [("From Mon 28 Apr 2031".into(), 1_000, 100), ("From Mon 1 Sep 2031".into(), 1, 1)]);
    }
}
