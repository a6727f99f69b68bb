//! What the other dates of a production get from the change of one.
//!
//! - Since version 8, a field is copied only if it has changed, and only to dates that had the same old value. Times
//!   are compared by their distance to the start. The place is copied only to dates at the same venue.
//! - A new named price is added to every date that lacks its name.
//! - Since version 9, a time that the organiser says is fixed is the same on every date. Other fixed times keep their
//!   distance to the start of the sale.
//! - At version 7, and for a change that `overwrites`, they get the state of the changed date.
//!
//! Stories: "other dates get only the change", "all coming dates change or none", "a change overwrites
//! all dates", "a fixed time is the same on all dates".

use crate::command::{DateDetails, PricedCategory};
use crate::entities::{AddOnRules, Category, CategoryPrice, PriceRules, Shift, Show, ShowDetails, ShowExtras, Slot};
use crate::identity::normalised;
use crate::limits::TICKETS_PER_BUYER_DEFAULT;
use crate::show_times::NEVER_BEFORE_MS;
use crate::version::{Feature, Version};

/// A date that receives the change of `source`.
pub(super) struct OtherDate<'a> {
    source: &'a Show,
    own: &'a Show,
    version: Version,
    /// Whether it has kept a value of its own in a field that has changed.
    pub has_kept: bool,
}

impl<'a> OtherDate<'a> {
    pub fn new(source: &'a Show, own: &'a Show, version: Version) -> OtherDate<'a> {
        OtherDate { source, own, version, has_kept: false }
    }

    /// Returns the rules of a price of the changed date, as this date gets them.
    fn adapted(&self, rules: &PriceRules) -> PriceRules {
        let (start, sale) = self.source.shifts_to(self.own);
        let is_stated = Feature::StatedTimes.enabled(self.version) && rules.has_stated_fixed_time();
        rules.moved(start, |ms| if is_stated { ms } else { sale.apply(ms) })
    }

    /// Returns whether the date takes the change of a field from `was` to `new`.
    fn takes<T: PartialEq>(&mut self, was: T, new: T, own: T) -> bool {
        self.has_kept |= was != new && own != was && own != new;
        was != new && own == was
    }

    pub fn value<T: Clone + PartialEq>(&mut self, was: &T, new: &T, own: &T) -> T {
        if self.takes(was, new, own) { new.clone() } else { own.clone() }
    }

    /// Merges a time that is relative to the start. The changed date now starts at `starts_ms`.
    fn time(&mut self, [was, new, own]: [Option<u64>; 3], starts_ms: u64) -> Option<u64> {
        let to_ms = self.own.details.starts_ms;
        let here = |ms: Option<u64>, from_ms| {
            ms.map(|ms| if ms < NEVER_BEFORE_MS { 0 } else { Shift { from_ms, to_ms }.apply(ms) })
        };
        let new = here(new, starts_ms);
        if self.takes(here(was, self.source.details.starts_ms), new, here(own, to_ms)) { new } else { own }
    }

    pub fn details(&mut self, date: &DateDetails) -> DateDetails {
        let (was, new, own) = (&self.source.details, &date.details, &self.own.details);
        let (all, extras) = ([was, new, own], [&self.source.extras, &date.extras, &self.own.extras]);
        let places = all.map(|it| [&it.venue, &it.city].map(|text| normalised(text)));
        let is_here = places[..2].contains(&places[2]);
        let mut place = |[was, new, own]: [&String; 3]| {
            self.has_kept |= !is_here && was != new;
            if is_here { self.value(was, new, own) } else { own.clone() }
        };
        let (venue, city) = (place(all.map(|it| &it.venue)), place(all.map(|it| &it.city)));
        let address = place(extras.map(|it| &it.address));
        let limits = all.map(|it| it.tickets_per_buyer_max.unwrap_or(TICKETS_PER_BUYER_DEFAULT));
        let limited_like = if self.takes(limits[0], limits[1], limits[2]) { new } else { own };
        let details = ShowDetails {
            name: self.value(&was.name, &new.name, &own.name),
            venue,
            city,
            organiser_name: self.value(&was.organiser_name, &new.organiser_name, &own.organiser_name),
            zone: self.value(&was.zone, &new.zone, &own.zone),
            starts_ms: own.starts_ms,
            doors_ms: self.time(all.map(|it| it.doors_ms), new.starts_ms),
            sale_starts_ms: self.value(&was.sale_starts_ms, &new.sale_starts_ms, &own.sale_starts_ms),
            sale_ends_ms: self.time(all.map(|it| it.sale_ends_ms), new.starts_ms),
            description: self.value(&was.description, &new.description, &own.description),
            refund_rule: self.value(&was.refund_rule, &new.refund_rule, &own.refund_rule),
            refunds_end_ms: self.time(all.map(|it| it.refunds_end_ms), new.starts_ms),
            transfers_end_ms: self.time(all.map(|it| it.transfers_end_ms), new.starts_ms),
            resale_forbidden: self.value(&was.resale_forbidden, &new.resale_forbidden, &own.resale_forbidden),
            tickets_per_buyer_max: limited_like.tickets_per_buyer_max,
            verified_only: self.value(&was.verified_only, &new.verified_only, &own.verified_only),
        };
        let (ends_ms, [was, new, own]) = (self.time(extras.map(|it| it.ends_ms), new.starts_ms), extras);
        let day_break_ms = if ends_ms == own.ends_ms { own.day_break_ms } else { new.day_break_ms };
        let asks_name = self.value(&was.asks_name, &new.asks_name, &own.asks_name);
        DateDetails {
            details,
            extras: ShowExtras { address, ends_ms, day_break_ms, asks_name },
            production: date.production,
        }
    }

    /// Returns the date's copy of a new category, or `None` if the date, which starts `later_minutes` on the clock, lacks
    /// the time of its slot.
    pub fn new_category(&mut self, priced: &PricedCategory, later_minutes: i16) -> Option<PricedCategory> {
        let slot = priced.slot.and_then(|slot| slot.with_later_start(later_minutes.into()));
        if slot.is_some() != priced.slot.is_some() {
            self.has_kept = true;
            return None;
        }
        let tax_rate = if priced.tax_rate == self.source.tax_rate() { self.own.tax_rate() } else { priced.tax_rate };
        let mut copy = PricedCategory { tax_rate, slot, ..priced.clone() };
        copy.terms.iter_mut().for_each(|terms| terms.rules = self.adapted(&terms.rules));
        Some(copy)
    }

    /// Returns the date's `own` category, with the change from `was` to `new`.
    pub fn category(&mut self, was: &Category, new: &Category, own: &Category) -> PricedCategory {
        let (mut prices, mut previous_names) = (Vec::new(), Vec::new());
        for price in &own.prices {
            let merged = match namesake(&was.prices, price).map(|was| (was, new.price_with_id(was.id))) {
                None => price.clone(),
                Some((was, Some(new))) => self.price(was, new, price),
                Some((was, None)) if self.takes(Some(was.price_minor), None, Some(price.price_minor)) => continue,
                Some((_, None)) => price.clone(),
            };
            prices.push(merged);
            previous_names.push(price.name.clone());
        }
        for added in new.prices.iter().filter(|price| was.price_with_id(price.id).is_none()) {
            match namesake(&prices, added) {
                Some(own) => self.has_kept |= own.price_minor != added.price_minor,
                None => prices.push(CategoryPrice { rules: self.adapted(&added.rules), ..added.clone() }),
            }
        }
        let [old, changed, kept] = [was, new, own].map(|category| category.add_on);
        let add_on = AddOnRules {
            per_buyer_max: self.value(&old.per_buyer_max, &changed.per_buyer_max, &kept.per_buyer_max),
            sale_end_offset_ms: self.value(
                &old.sale_end_offset_ms,
                &changed.sale_end_offset_ms,
                &kept.sale_end_offset_ms,
            ),
        };
        let times = [was, new, own].map(|category| category.slot.map(|slot| (slot.after, slot.minutes)));
        let is_closed = self.value(&was.is_closed(), &new.is_closed(), &own.is_closed());
        let slot =
            self.value(&times[0], &times[1], &times[2]).map(|(after, minutes)| Slot { after, minutes, is_closed });
        let merged = Category {
            name: self.value(&was.name, &new.name, &own.name),
            price_minor: self.value(&was.price_minor, &new.price_minor, &own.price_minor),
            prices,
            by_name_only: self.value(&was.by_name_only, &new.by_name_only, &own.by_name_only),
            tax_rate: self.value(&was.tax_rate, &new.tax_rate, &own.tax_rate),
            code_only: self.value(&was.code_only, &new.code_only, &own.code_only),
            days: self.value(&was.days, &new.days, &own.days),
            add_on,
            slot,
            ..own.clone()
        };
        let mut priced = PricedCategory::copy_of(&merged, self.own.currency);
        priced.new.capacity = self.value(&was.capacity(), &new.capacity(), &own.capacity());
        priced.terms.iter_mut().zip(previous_names).for_each(|(terms, name)| terms.previous_name = Some(name));
        priced
    }

    fn price(&mut self, was: &CategoryPrice, new: &CategoryPrice, own: &CategoryPrice) -> CategoryPrice {
        CategoryPrice {
            name: self.value(&was.name, &new.name, &own.name),
            price_minor: self.value(&was.price_minor, &new.price_minor, &own.price_minor),
            rules: self.rules(&was.rules, &new.rules, &own.rules),
            ..own.clone()
        }
    }

    fn rules(&mut self, was: &PriceRules, new: &PriceRules, own: &PriceRules) -> PriceRules {
        let (start, sale) = self.source.shifts_to(self.own);
        let period = |rules: &PriceRules| (rules.from_ms, rules.until_ms);
        let [was_here, new_here] = [was, new].map(|rules| rules.moved(start, |ms| sale.apply(ms)));
        // A date may have the very same period, although its start or its sale differs.
        let is_same = period(own) == period(was) || period(own) == period(&self.adapted(was));
        let own_period = if is_same { period(&was_here) } else { period(own) };
        let mut rules =
            if self.takes(period(&was_here), period(&new_here), own_period) { self.adapted(new) } else { own.clone() };
        rules.limit = self.value(&was.limit, &new.limit, &own.limit);
        rules.code = self.value(&was.code, &new.code, &own.code);
        rules.tagged.by_name_only =
            self.value(&was.tagged.by_name_only, &new.tagged.by_name_only, &own.tagged.by_name_only);
        rules.tagged.set_of = self.value(&was.tagged.set_of, &new.tagged.set_of, &own.tagged.set_of);
        rules
    }
}

fn namesake<'a>(prices: &'a [CategoryPrice], of: &CategoryPrice) -> Option<&'a CategoryPrice> {
    prices.iter().find(|price| normalised(&price.name) == normalised(&of.name))
}

/// Returns the details that `other` gets at version 7, when `source` gets the details `new`.
pub(super) fn copied_details(source: &Show, new: &DateDetails, other: &Show) -> DateDetails {
    fn if_changed<T: Clone + PartialEq>(was: &T, new: &T, own: &T) -> T {
        if was == new { own.clone() } else { new.clone() }
    }
    let (was, to, own) = (&source.details, &new.details, &other.details);
    let distance = |ms: Option<u64>, starts_ms: u64| ms.map(|ms| i128::from(ms) - i128::from(starts_ms));
    // The time 0 means "never" on every date.
    let shifted =
        |ms: Option<u64>| ms.map(|ms| if ms == 0 { 0 } else { (ms + own.starts_ms).saturating_sub(to.starts_ms) });
    let time = |was_ms, new_ms, own_ms| match distance(was_ms, was.starts_ms) == distance(new_ms, to.starts_ms) {
        true => own_ms,
        false => shifted(new_ms),
    };
    let details = ShowDetails {
        venue: if_changed(&was.venue, &to.venue, &own.venue),
        city: if_changed(&was.city, &to.city, &own.city),
        zone: if_changed(&was.zone, &to.zone, &own.zone),
        starts_ms: own.starts_ms,
        doors_ms: time(was.doors_ms, to.doors_ms, own.doors_ms),
        sale_starts_ms: if_changed(&was.sale_starts_ms, &to.sale_starts_ms, &own.sale_starts_ms),
        sale_ends_ms: time(was.sale_ends_ms, to.sale_ends_ms, own.sale_ends_ms),
        refunds_end_ms: shifted(to.refunds_end_ms),
        transfers_end_ms: shifted(to.transfers_end_ms),
        ..to.clone()
    };
    let ends_ms = time(source.extras.ends_ms, new.extras.ends_ms, other.extras.ends_ms);
    let extras = ShowExtras {
        address: if_changed(&source.extras.address, &new.extras.address, &other.extras.address),
        ends_ms,
        day_break_ms: if ends_ms == other.extras.ends_ms { other.extras.day_break_ms } else { new.extras.day_break_ms },
        asks_name: new.extras.asks_name,
    };
    DateDetails { details, extras, production: new.production }
}
