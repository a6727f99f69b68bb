//! The link from an event to the form that lists more tickets for it.

use std::borrow::Cow;

use crate::client::api::query;
use crate::ui::form::KEPT;
use crate::ui::views::Seat;

/// The value of the field [`KEPT`] in the form for a known event.
pub const FOR_EVENT: &str = "event";

/// Returns the URL of the form for more tickets of an event, with the event filled in. Tickets that name an event alike
/// are on one page. `currency` is that of its other tickets.
pub fn form_for(seat: &Seat, currency: &str) -> String {
    let text = |text: &Option<Cow<str>>| text.as_deref().unwrap_or_default().to_string();
    let (name, venue, zone) = (text(&seat.event_name), text(&seat.venue), seat.zone());
    let starts = seat.starts_ms().and_then(|ms| zone.field(ms)).unwrap_or_default();
    let filled_in: [(&str, &str); 7] = [
        (KEPT, FOR_EVENT),
        ("show", &seat.show_id.map(|id| id.to_string()).unwrap_or_default()),
        ("eventName", &name),
        ("venue", &venue),
        ("startsAt", &starts),
        ("timeZone", zone.name()),
        ("currency", currency),
    ];
    format!("/tickets/new{}", query(&filled_in))
}
