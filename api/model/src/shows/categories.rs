//! What pages ask and say about a show's categories: their prices, their stock, and the days on which they admit.

use holdfast_events::wire::Price;
use holdfast_events::wire::time::Rfc3339;
use holdfast_language::t;

use super::{CategoryView, ShowView};
use crate::counts::{Count, Counts};
use crate::days::{DayView, days_label, named_days_label};
use crate::prices::{CurrentPriceView, NamedPriceView};

impl<'a> CategoryView<'a> {
    pub fn has_id(&self, id: &str) -> bool {
        id.parse() == Ok(self.id)
    }

    pub fn counts(&self) -> Counts {
        Counts::of(self.free, self.locked, self.sold)
    }

    /// In percent; empty if it is 0.
    pub fn tax_rate(&self) -> &str {
        self.tax_rate.as_deref().unwrap_or_default()
    }

    /// Returns whether it is closed, or its last day, its entry or its own sale is over.
    pub fn has_ended(&self) -> bool {
        self.ended == Some(true)
    }

    pub fn is_closed(&self) -> bool {
        self.closed == Some(true)
    }

    /// Returns whether buyers get its standard price, which they do not if it sells only by code.
    pub fn sells_standard(&self) -> bool {
        self.code_only != Some(true)
    }

    /// Returns the current price, and those that follow it.
    pub fn price_steps(&self) -> impl Iterator<Item = &CurrentPriceView<'a>> {
        self.current_price.iter().chain(&self.next_prices)
    }

    /// Returns the price of each of the next tickets, without an end. A category that sells only by code has none.
    pub fn current_prices(&self) -> impl Iterator<Item = &CurrentPriceView<'a>> {
        let prices = self.price_steps().filter(|_| self.sells_standard());
        prices.flat_map(|price| std::iter::repeat_n(price, price.left.map_or(usize::MAX, |left| left as usize)))
    }

    /// Returns the amount of the next ticket.
    pub fn current_amount(&self) -> &Price {
        self.current_prices().next().map_or(&self.price, |current| &current.price)
    }

    /// Returns the amount of the next ticket with the visitor's code, if that lowers it. `None` if no ticket is free,
    /// because no code lowers an offer from the waiting list.
    pub fn discounted_amount(&self) -> Option<&Price> {
        self.current_prices().next()?.discounted_price.as_ref().filter(|_| self.free > 0)
    }

    /// Returns the named prices at which the visitor can buy now.
    pub fn open_prices(&self) -> impl Iterator<Item = &NamedPriceView<'a>> {
        self.prices.iter().filter(|named| named.closed.is_none())
    }

    pub fn is_add_on(&self) -> bool {
        self.days.as_ref().is_some_and(Vec::is_empty)
    }

    /// Returns why nothing of it can be bought. Locks in other categories may hold its share of the show's capacity.
    pub fn shortage(&self) -> Option<&'static str> {
        match self.unsold.filter(|_| self.free == 0) {
            _ if self.has_ended() => Some(t!("event-no-longer-on-sale")),
            Some(0) => Some(t!("sold-out")),
            Some(_) => Some(t!("event-sold-out-for-now")),
            None => self.counts().shortage(),
        }
    }

    /// Returns its numbers for the organiser: `3 of 10 sold, 1 held`.
    pub fn counts_label(&self) -> String {
        let counts = self.counts();
        match self.unsold {
            Some(_) => format!("{} sold, {} held, {} left", counts.sold, counts.locked, counts.free),
            None => counts.label(),
        }
    }
}

impl<'a> ShowView<'a> {
    /// Empty in a list of shows.
    pub fn categories(&self) -> &[CategoryView<'a>] {
        self.categories.as_deref().unwrap_or_default()
    }

    pub fn category(&self, id: &str) -> Option<&CategoryView<'a>> {
        self.categories().iter().find(|category| category.has_id(id))
    }

    /// Returns whether one of its categories has a price above 0.
    pub fn has_price(&self) -> bool {
        let costs = |price: &Price| price.minor(self.currency) > Some(0);
        self.categories().iter().any(|it| costs(&it.price) || it.prices.iter().any(|named| costs(&named.price)))
    }

    /// Returns the number of seats in its plan.
    pub fn seats(&self) -> u64 {
        self.categories().iter().filter(|category| category.seated).map(|category| u64::from(category.capacity)).sum()
    }

    /// Returns the rules of a named price for its organiser: `until Sun 1 Dec, 18:00 · 12 of 50 left · code FANS`.
    pub fn rule_label(&self, category: &CategoryView, named: &NamedPriceView) -> String {
        let at = |word: &str, moment: Option<Rfc3339>| {
            let time = self.at_venue(&moment?);
            Some(format!("{word} {}, {}", time.day, time.clock))
        };
        let limit = named.limit.zip(named.left).map(|(limit, left)| format!("{left} of {limit} left"));
        let code = named.code.as_ref().map(|code| format!("code {code}"));
        let end = named.follows_start.map(|follows| if follows { "moves with the start" } else { "a fixed time" });
        let until = at("until", named.until).zip(end).map(|(until, end)| format!("{until} ({end})"));
        let is_dearer = named.price.minor(self.currency) > category.price.minor(self.currency);
        let warning = (is_dearer && !named.is_concession() && !named.needs_code())
            .then(|| "buyers still get the standard price, which is lower".into());
        [named.by_name_only.map(|_| "concession".into()), at("from", named.from), until, limit, code, warning]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" · ")
    }

    /// Returns whether it has slots, also in a list of shows.
    pub fn is_timed(&self) -> bool {
        self.last_entry_ends_at.is_some()
    }

    /// Returns the categories that have an entry, the earliest first.
    pub fn slots(&self) -> Vec<&CategoryView<'a>> {
        let mut slots = Vec::from_iter(self.categories().iter().filter(|category| category.entry.is_some()));
        slots.sort_by_key(|category| category.entry.as_ref().map(|entry| entry.after));
        slots
    }

    pub fn has_day_tickets(&self) -> bool {
        self.categories().iter().any(|category| category.days.is_some() && !category.is_add_on())
    }

    /// Names the days on which a category admits. Empty for an add-on, and if no category names a day.
    pub fn days_label(&self, category: &CategoryView) -> String {
        match &category.days {
            Some(numbers) => named_days_label(&self.day_times, numbers),
            None if !self.day_times.is_empty() && self.has_day_tickets() => t!("event-all-days").into(),
            None => String::new(),
        }
    }

    /// Returns the name of each day, and the sold tickets that admit on it. Empty without day tickets.
    pub fn sold_by_day(&self) -> Vec<(String, Count)> {
        let sold = |day: &DayView| {
            let admits =
                |category: &&CategoryView| category.days.as_ref().is_none_or(|days| days.contains(&day.number));
            Count(self.categories().iter().filter(admits).map(|category| u64::from(category.sold)).sum())
        };
        self.day_times.iter().filter(|_| self.has_day_tickets()).map(|day| (days_label([day]), sold(day))).collect()
    }

    /// Returns the number and the name of each day, if it has several.
    pub fn day_choices(&self) -> Vec<(String, String)> {
        self.day_times.iter().map(|day| (day.number.to_string(), days_label([day]))).collect()
    }

    pub fn has_add_ons(&self) -> bool {
        self.categories().iter().any(CategoryView::is_add_on)
    }

    /// Returns whether the holder of a ticket can buy an add-on now.
    pub fn sells_add_ons(&self) -> bool {
        self.closed.is_none() && self.categories().iter().any(|it| it.is_add_on() && it.shortage().is_none())
    }
}
