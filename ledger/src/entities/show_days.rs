//! The times of a show's days, and the categories and tickets that name some. Since version 11 of the cluster.

use super::add_on::AddOnRules;
use super::category::Category;
use super::days::{DaySpan, Days};
use super::production::DAY_MS;
use super::show::Show;
use super::ticket::Ticket;
use crate::folding::normalised;
use crate::limits::TIME_MS_MAX;

impl Show {
    /// Returns the number of the day to which a scan at `at_ms` belongs. The day of the start is 1.
    pub fn day_number(&self, at_ms: u64) -> u32 {
        u32::try_from(self.day_at(at_ms) - self.day_at(self.details.starts_ms) + 1).unwrap_or(u32::MAX)
    }

    pub fn day_count(&self) -> u32 {
        self.day_number(u64::MAX)
    }

    /// Returns by how many days the first day of `changed` is later than this show's.
    pub(crate) fn days_until_start_of(&self, changed: &Show) -> i64 {
        // A show of one day has no break of its own, and the breaks of two can differ by summer time.
        let first_day_ms = |show: &Show, other: &Show| {
            let break_ms = if show.day_count() > 1 { show } else { other }.extras.day_break_ms % DAY_MS;
            show.details.starts_ms as i64 - ((show.details.starts_ms + DAY_MS - break_ms) % DAY_MS) as i64
        };
        (first_day_ms(changed, self) - first_day_ms(self, changed) + DAY_MS as i64 / 2).div_euclid(DAY_MS as i64)
    }

    /// Returns the times of those of these days that the show has.
    pub fn day_spans(&self, days: Days) -> Vec<DaySpan> {
        let (starts_ms, ends_ms, count) = (self.details.starts_ms, self.extras.ends_ms, self.day_count());
        let first_break_ms = self.day_at(starts_ms) * DAY_MS + self.extras.day_break_ms % DAY_MS;
        let span = |number: u32| {
            if count == 1 {
                return DaySpan { number, date_ms: starts_ms, starts_ms, ends_ms };
            }
            let until_ms = first_break_ms + u64::from(number - 1) * DAY_MS;
            let date_ms = until_ms.saturating_sub(DAY_MS);
            DaySpan { number, date_ms, starts_ms: date_ms.max(starts_ms), ends_ms: ends_ms.min(Some(until_ms)) }
        };
        days.numbers().take_while(|number| *number <= count).map(span).collect()
    }

    /// Returns whether a ticket for `days` is for the day of `at_ms`. An add-on is for every day.
    pub fn is_among_days(&self, days: Option<Days>, at_ms: u64) -> bool {
        days.is_none_or(|days| days == Days::NONE || days.contains(self.day_number(at_ms)))
    }

    /// Returns whether the last of a ticket's named `days` has ended, while the show goes on.
    pub fn is_after_days(&self, days: Option<Days>, now_ms: u64) -> bool {
        days.is_some_and(|days| days != Days::NONE && days.last() < self.day_number(now_ms))
    }

    /// Returns whether the days or the slot of a category are over.
    pub fn is_after(&self, category: &Category, now_ms: u64) -> bool {
        self.is_after_days(category.days, now_ms) || self.is_after_slot(category.slot, now_ms)
    }

    /// Returns whether buyers are too late for a category: it is over or closed, or its own sale has ended.
    pub fn has_stopped_selling(&self, category: &Category, now_ms: u64) -> bool {
        self.is_after(category, now_ms)
            || category.is_closed()
            || category.add_on.sale_ends_ms(self).is_some_and(|ends_ms| ends_ms <= now_ms)
    }
}

impl AddOnRules {
    pub fn limit_in(self, show: &Show) -> u32 {
        self.per_buyer_max.unwrap_or(show.tickets_per_buyer_max())
    }

    pub fn sale_ends_ms(self, show: &Show) -> Option<u64> {
        Some(show.details.starts_ms.saturating_add_signed(self.sale_end_offset_ms?).min(TIME_MS_MAX))
    }
}

impl Category {
    pub fn is_add_on(&self) -> bool {
        self.days == Some(Days::NONE)
    }

    /// Returns whether a list of names covers the category. An empty one covers all but add-ons.
    pub fn is_covered_by(&self, names: &[String]) -> bool {
        match names {
            [] => !self.is_add_on(),
            _ => names.iter().any(|name| normalised(name) == normalised(&self.name)),
        }
    }

    /// Returns whether the category has got other days or another time since `then_ms`.
    pub(crate) fn has_other_days_since(&self, then_ms: u64) -> bool {
        self.days_changed_ms.is_some_and(|changed_ms| changed_ms >= then_ms)
    }
}

impl Ticket {
    pub fn is_add_on(&self) -> bool {
        self.tagged.days == Some(Days::NONE)
    }
}
