//! Dates and times, with the names of days and months from CLDR.
//!
//! A catalogue may set the patterns. CLDR's own German one has the month as a number, which is easier to misread.

use icu_calendar::Gregorian;
use icu_datetime::FixedCalendarDateTimeFormatter;
use icu_datetime::fieldsets::enums::{CalendarPeriodFieldSet, CompositeDateTimeFieldSet, DateFieldSet, TimeFieldSet};
use icu_datetime::fieldsets::{M, MDE, T, YM, YMD, YMDE};
use icu_datetime::input::{Date, DateTime, Time};
use icu_datetime::pattern::{DateTimePattern, FixedCalendarDateTimeNames};
use writeable::TryWriteable;

/// The beginning of the ids of all patterns.
pub(crate) const PREFIX: &str = "format-";
const SAMPLE: LocalTime = LocalTime { year: 2035, month: 2, day: 3, hour: 19, minute: 30 };

/// What a calendar and a clock show in some time zone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LocalTime {
    pub year: i32,
    pub month: u8,
    pub day: u8,
    pub hour: u8,
    pub minute: u8,
}

impl LocalTime {
    fn input(self) -> Option<DateTime<Gregorian>> {
        let date = Date::try_new_gregorian(self.year, self.month, self.day).ok()?;
        Some(DateTime { date, time: Time::try_new(self.hour, self.minute, 0, 0).ok()? })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DateStyle {
    /// `Sat 3 Feb 2035`
    Full,
    /// `Sat 3 Feb`
    WithoutYear,
    DayMonthYear,
    MonthYear,
    Month,
    Clock,
}

impl DateStyle {
    pub(crate) const COUNT: usize = DateStyle::Clock as usize + 1;

    pub(crate) fn id(self) -> &'static str {
        match self {
            DateStyle::Full => "format-full",
            DateStyle::WithoutYear => "format-without-year",
            DateStyle::DayMonthYear => "format-day-month-year",
            DateStyle::MonthYear => "format-month-year",
            DateStyle::Month => "format-month",
            DateStyle::Clock => "format-clock",
        }
    }

    fn fields(self) -> CompositeDateTimeFieldSet {
        use CompositeDateTimeFieldSet::{CalendarPeriod, Date, Time};
        match self {
            DateStyle::Full => Date(DateFieldSet::YMDE(YMDE::medium())),
            DateStyle::WithoutYear => Date(DateFieldSet::MDE(MDE::medium())),
            DateStyle::DayMonthYear => Date(DateFieldSet::YMD(YMD::medium())),
            DateStyle::MonthYear => CalendarPeriod(CalendarPeriodFieldSet::YM(YM::medium())),
            DateStyle::Month => CalendarPeriod(CalendarPeriodFieldSet::M(M::medium())),
            DateStyle::Clock => Time(TimeFieldSet::T(T::hm())),
        }
    }
}

pub(crate) struct DateFormat {
    pattern: DateTimePattern,
    names: FixedCalendarDateTimeNames<Gregorian>,
}

impl DateFormat {
    /// Returns `None` if the pattern is not valid. Without one, it takes CLDR's.
    pub fn new(tag: &str, style: DateStyle, pattern: Option<&str>) -> Option<DateFormat> {
        let locale = icu_locale_core::Locale::try_from_str(tag).ok()?.into();
        let pattern = match pattern {
            Some(pattern) => pattern.parse().ok()?,
            None => {
                FixedCalendarDateTimeFormatter::try_new(locale, style.fields()).ok()?.format(&SAMPLE.input()?).pattern()
            }
        };
        let mut names = FixedCalendarDateTimeNames::try_new(locale).ok()?;
        names.include_for_pattern(&pattern).ok()?;
        Some(DateFormat { pattern, names })
    }

    pub fn format(&self, time: LocalTime) -> Option<String> {
        let mut text = String::with_capacity(24);
        self.names.with_pattern_unchecked(&self.pattern).format(&time.input()?).try_write_to(&mut text).ok()?.ok()?;
        Some(text)
    }
}

pub(crate) fn is_pattern(pattern: &str) -> bool {
    DateFormat::new("en", DateStyle::Full, Some(pattern)).is_some_and(|format| format.format(SAMPLE).is_some())
}
