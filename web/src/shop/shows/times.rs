//! The times of a day with timed entry. A buyer and the counter choose one first, and then see only its prices.

use holdfast_language::t;
use holdfast_model::entry::without_clock;

use crate::ui::views::{Category, Show};
use crate::ui::when::MomentExt;

/// The field with the id of the chosen slot, in queries and forms.
pub const TIME: &str = "time";

/// Returns a category's name. A slot that is named by a time gets its present one, which a move may have changed.
pub fn name_of(category: &Category) -> String {
    let entry = category.entry.as_ref().filter(|_| without_clock(&category.name).is_empty());
    entry.map_or_else(|| category.name.to_string(), |entry| entry.from.clone())
}

/// Returns a show's categories, with its slots first and in the order of their times.
pub fn in_order(show: &Show) -> Vec<&Category> {
    show.slots().into_iter().chain(show.categories().iter().filter(|category| category.entry.is_none())).collect()
}

pub struct Time {
    /// Empty for a closed time.
    pub path: String,
    pub clock: String,
    /// Says that it is full or closed, or how many places are left. May be empty.
    pub note: String,
    pub is_full: bool,
    pub is_chosen: bool,
}

#[derive(Default)]
pub struct Times {
    /// Empty without timed entry.
    pub all: Vec<Time>,
    /// The id of the chosen slot. May be empty.
    pub chosen: String,
}

impl Times {
    /// Lists the times that are not over, as links to the show's page.
    pub fn for_buyer(show: &Show, chosen: &str, now_ms: u64) -> Times {
        let note = |slot: &Category| String::from(if slot.counts().is_scarce() { t!("few-left") } else { "" });
        Times::of(show, chosen, now_ms, &show.path(), note)
    }

    /// Lists them as links to the counter.
    pub fn for_counter(show: &Show, chosen: &str, now_ms: u64) -> Times {
        let note = |slot: &Category| format!("{} left", slot.free);
        Times::of(show, chosen, now_ms, &format!("/sell{}/box-office", show.path()), note)
    }

    fn of(show: &Show, chosen: &str, now_ms: u64, page: &str, note: impl Fn(&Category) -> String) -> Times {
        let is_coming = |slot: &&Category| slot.entry.as_ref().is_some_and(|entry| entry.ends_at.ms() > Some(now_ms));
        let mut times = Times::default();
        for slot in show.slots().into_iter().filter(is_coming) {
            let is_chosen = slot.has_id(chosen) && !slot.is_closed();
            if is_chosen {
                times.chosen = slot.id.to_string();
            }
            times.all.push(Time {
                path: if slot.is_closed() { String::new() } else { format!("{page}?{TIME}={}#times", slot.id) },
                clock: slot.entry.as_ref().map(|entry| entry.from.clone()).unwrap_or_default(),
                note: match slot.free {
                    _ if slot.is_closed() => t!("calendar-closed").into(),
                    0 => t!("calendar-full").into(),
                    _ => note(slot),
                },
                is_full: slot.free == 0,
                is_chosen,
            });
        }
        times
    }

    /// Returns whether the form offers a category. An add-on waits for a time, unless other tickets need none.
    pub fn offers(&self, show: &Show, category: &Category) -> bool {
        let is_untimed = |other: &Category| other.entry.is_none() && !other.is_add_on();
        match category.entry {
            Some(_) => category.has_id(&self.chosen),
            None => !self.chosen.is_empty() || !show.is_timed() || show.categories().iter().any(is_untimed),
        }
    }
}
