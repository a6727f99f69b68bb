//! A show as one date of a production: its production, its end and its days, and its name after a correction.
//!
//! A production has no row. It is the set of shows with its id, which all have one organiser.

use super::price::Shift;
use super::show::Show;
use super::ticket::{Holding, Ticket};
use crate::id::{CategoryId, ProductionId};
use crate::identity;
use crate::show_times::lasts_several_days;

pub(super) const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

impl Show {
    /// Returns the production of an organised show, also of one from before version 7 of the cluster.
    pub fn production(&self) -> Option<ProductionId> {
        self.stored_production.or_else(|| Some(identity::inherited_production(self.organiser?, &self.details)))
    }

    /// Returns the time until which the show lasts at least: the latest of its start, its end and the end of its sale.
    pub fn lasts_until_ms(&self) -> u64 {
        self.details.starts_ms.max(self.extras.ends_ms.unwrap_or(0)).max(self.sale_ends_ms())
    }

    /// Returns how far the start of another show is from this one's, and how far the start of its sale is.
    pub fn shifts_to(&self, other: &Show) -> (Shift, Shift) {
        let sales = self.details.sale_starts_ms.zip(other.details.sale_starts_ms);
        let sale = sales.map(|(from_ms, to_ms)| Shift { from_ms, to_ms }).unwrap_or_default();
        (Shift { from_ms: self.details.starts_ms, to_ms: other.details.starts_ms }, sale)
    }

    /// Returns the number of the day to which a scan at `at_ms` belongs. A ticket admits once on each. A show of at most
    /// 24 hours has one day.
    pub fn day_at(&self, at_ms: u64) -> u64 {
        let starts_ms = self.details.starts_ms;
        let Some(ends_ms) = self.extras.ends_ms.filter(|ms| lasts_several_days(starts_ms, *ms)) else { return 0 };
        (at_ms.clamp(starts_ms, ends_ms - 1) + DAY_MS - self.extras.day_break_ms % DAY_MS) / DAY_MS
    }

    /// Returns whether the tickets of a category exist: neither the category nor the show was deleted.
    pub fn has_category(&self, id: CategoryId) -> bool {
        !self.past.is_deleted && (self.past.categories_deleted == 0 || self.categories.contains(&id))
    }

    /// Returns whether one of its tickets exists. A refunded one outlives its category, because its order shows it.
    pub fn has_ticket(&self, ticket: &Ticket) -> bool {
        let was_bought = ticket.holding != Holding::Free || (ticket.refunded.is_some() && ticket.withdrawn);
        was_bought || ticket.allocation.is_none_or(|allocation| self.has_category(allocation.category))
    }

    /// Returns the title of one of its tickets with the present name, or `None` if the title has no earlier one.
    pub fn retitled(&self, title: &str) -> Option<String> {
        let rest = |name: &String| title.strip_prefix(name.as_str()).filter(|rest| rest.starts_with(", "));
        // One name may begin another, so the longest one counts.
        let earlier = self.past.names.iter().filter_map(rest).min_by_key(|rest| rest.len())?;
        let is_current = rest(&self.details.name).is_some_and(|rest| rest.len() <= earlier.len());
        (!is_current).then(|| format!("{}{earlier}", self.details.name))
    }
}
