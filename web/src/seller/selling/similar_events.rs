//! The events that a seller may mean, which the form offers before it creates another one.

use holdfast_ledger::identity::normalised;
use serde_json::{Map, Value};
use xxhash_rust::xxh3::xxh3_64;

use super::known_events::KnownEvent;
use super::remarks::{FACE_VALUE, NOTE};
use crate::client::api::query;
use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::price::SAID;
use crate::ui::views::Show;
use crate::ui::visit::Visit;
use crate::ui::when::MomentExt;

/// The hidden field with a hash of the event that the seller has compared with the similar ones.
pub const COMPARED: &str = "compared";
/// The fields that stay filled in when the seller chooses an event. The amounts need the same currency.
const KEPT: [&str; 6] = ["section", "row", "seat", "split", "delivery", NOTE];
const AMOUNTS: [&str; 3] = ["price", SAID, FACE_VALUE];

#[derive(Default)]
pub struct SimilarEvents {
    pub events: Vec<KnownEvent>,
    /// The value of [`COMPARED`].
    pub compared: String,
}

impl SimilarEvents {
    /// Returns no event if the ticket in `body` names an existing one, or if the seller has seen them. The form also
    /// works if they cannot be read.
    pub async fn of(visit: &Visit, form: &Form, body: &Map<String, Value>) -> SimilarEvents {
        let [name, venue, starts] =
            ["eventName", "venue", "startsAt"].map(|name| body.get(name).and_then(Value::as_str).unwrap_or_default());
        let compared = format!("{:016x}", xxh3_64([name, venue, starts].join("\n").as_bytes()));
        let mut shows = Vec::<Show>::new();
        if visit.is_raised && !name.is_empty() && !starts.is_empty() && form.get(COMPARED) != compared {
            let asked = query(&[("name", name), ("venue", venue), ("startsAt", starts)]);
            shows = visit.api.get(format!("/api/shows/similar{asked}")).uncounted().json_or_default().await;
        }
        let starts_ms = holdfast_events::wire::time::parse_rfc3339(starts);
        let is_named = |show: &Show| {
            let is_same = |one: &str, other: &str| normalised(one) == normalised(other);
            is_same(&show.name, name) && is_same(show.venue(), venue) && show.starts_at.ms() == starts_ms
        };
        if shows.iter().any(is_named) {
            shows.clear();
        }
        SimilarEvents { events: shows.iter().map(|show| choice(show, form)).collect(), compared }
    }

    /// Returns the event into which the form's was merged, if `error` is about that and it is known.
    pub async fn merged_into(visit: &Visit, form: &Form, error: &PageError) -> Vec<KnownEvent> {
        if error.code() != "show_merged" {
            return Vec::new();
        }
        let id = match error.member("showId") {
            None if !form.get("show").is_empty() => {
                visit.api.show_uncounted(form.get("show")).await.ok().and_then(|show| show.merged_into_id)
            }
            id => id.and_then(|id| id.parse().ok()),
        };
        let Some(id) = id else { return Vec::new() };
        visit.api.show_uncounted(id).await.iter().map(|show| choice(show, form)).collect()
    }
}

/// Returns an event whose form has what the seller has typed about the seats.
fn choice(show: &Show, form: &Form) -> KnownEvent {
    let amounts = AMOUNTS.iter().filter(|_| form.get("currency") == show.currency.code());
    let typed: Vec<(&str, &str)> = KEPT.iter().chain(amounts).map(|name| (*name, form.get(name))).collect();
    let event = KnownEvent::of(&show.as_seat(), show.currency.code(), !show.is_organised());
    KnownEvent { form: event.form.map(|url| url + &query(&typed).replacen('?', "&", 1)), ..event }
}
