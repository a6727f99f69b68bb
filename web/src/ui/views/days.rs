//! The days of a show, and the categories that admit on some of them or share a capacity.

use holdfast_language::t;
use holdfast_model::days::{DayView, days_label, named_days_label};

use super::show::{Category, Show};
use crate::ui::money::Count;

impl Category {
    pub fn is_add_on(&self) -> bool {
        self.days.as_ref().is_some_and(Vec::is_empty)
    }

    /// Returns why nothing of it can be bought. Locks in other categories may hold its share of the show's capacity.
    pub fn shortage(&self) -> Option<&'static str> {
        match self.unsold.filter(|_| self.counts.free.0 == 0) {
            _ if self.has_ended => Some(t!("event-no-longer-on-sale")),
            Some(0) => Some(t!("sold-out")),
            Some(_) => Some(t!("event-sold-out-for-now")),
            None => self.counts.shortage(),
        }
    }

    /// Returns its numbers for the organiser: `3 of 10 sold, 1 held`.
    pub fn counts_label(&self) -> String {
        let counts = self.counts;
        match self.unsold {
            Some(_) => format!("{} sold, {} held, {} left", counts.sold, counts.locked, counts.free),
            None => counts.label(),
        }
    }
}

impl Show {
    pub fn has_day_tickets(&self) -> bool {
        self.categories.iter().any(|category| category.days.is_some() && !category.is_add_on())
    }

    /// Names the days on which a category admits. Empty for an add-on, and if no category names a day.
    pub fn days_label(&self, category: &Category) -> String {
        match &category.days {
            Some(numbers) => named_days_label(&self.day_times, numbers),
            None if !self.day_times.is_empty() && self.has_day_tickets() => t!("event-all-days").into(),
            None => String::new(),
        }
    }

    /// Returns the name of each day, and the sold tickets that admit on it. Empty without day tickets.
    pub fn sold_by_day(&self) -> Vec<(String, Count)> {
        let sold = |day: &DayView| {
            let admits = |category: &&Category| category.days.as_ref().is_none_or(|days| days.contains(&day.number));
            Count(self.categories.iter().filter(admits).map(|category| category.counts.sold.0).sum())
        };
        self.day_times.iter().filter(|_| self.has_day_tickets()).map(|day| (days_label([day]), sold(day))).collect()
    }

    /// Returns the number and the name of each day, if it has several.
    pub fn day_choices(&self) -> Vec<(String, String)> {
        self.day_times.iter().map(|day| (day.number.to_string(), days_label([day]))).collect()
    }

    pub fn has_add_ons(&self) -> bool {
        self.categories.iter().any(Category::is_add_on)
    }

    /// Returns whether the holder of a ticket can buy an add-on now.
    pub fn sells_add_ons(&self) -> bool {
        self.closed.is_none() && self.categories.iter().any(|it| it.is_add_on() && it.shortage().is_none())
    }
}
