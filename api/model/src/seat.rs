//! The seat and the event of a ticket, as many responses include them.

use std::borrow::Cow;

use holdfast_events::wire::shapes::EntityId;
use holdfast_events::wire::time::{Rfc3339, rfc3339};
use holdfast_intake::moment::Zone;
use holdfast_language::t;
use holdfast_ledger::entities::{Ticket, TicketDetails};
use holdfast_ledger::id::ShowId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::days::{DaysView, days_label};
use crate::display::{category_kind, ticket_kind};
use crate::entry::EntryView;
use crate::labels::{event_label, in_one_line, place_beside, seat_label};
use crate::line_category::LineCategory;
use crate::payouts::DeliveryName;
use crate::times::{VenueTime, ms, venue_zone};

/// The seat that a ticket is for, and the event.
#[serde_with::skip_serializing_none]
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SeatView<'a> {
    #[schema(value_type = Option<EntityId>)]
    pub show_id: Option<ShowId>,
    pub event_name: Option<Cow<'a, str>>,
    pub venue: Option<Cow<'a, str>>,
    pub section: Option<Cow<'a, str>>,
    pub row: Option<Cow<'a, str>>,
    pub seat: Option<Cow<'a, str>>,
    pub starts_at: Option<Rfc3339>,
    /// The end of an organised show, or that of its sale if it is later. Absent if neither is after the start.
    pub lasts_until: Option<Rfc3339>,
    #[serde(flatten)]
    pub admits: DaysView,
    /// The IANA name of the venue's time zone.
    pub time_zone: Option<Cow<'a, str>>,
    /// Absent for a ticket of an organised show.
    #[serde(default, deserialize_with = "crate::unknown::option")]
    pub delivery: Option<DeliveryName>,
}

impl<'a> SeatView<'a> {
    pub fn new(ticket: &'a Ticket) -> SeatView<'a> {
        let seat = SeatView::of(ticket.show, &ticket.details, ticket.timing.zone.as_deref());
        SeatView {
            lasts_until: ticket.lasts_until_ms.map(rfc3339),
            admits: DaysView::of(ticket),
            delivery: DeliveryName::of(ticket),
            ..seat
        }
    }

    pub fn of(show_id: Option<ShowId>, details: &'a TicketDetails, time_zone: Option<&'a str>) -> SeatView<'a> {
        SeatView {
            show_id,
            event_name: details.event_name.as_deref().map(Cow::from),
            venue: details.venue.as_deref().map(Cow::from),
            section: details.section.as_deref().map(Cow::from),
            row: details.row.as_deref().map(Cow::from),
            seat: details.seat.as_deref().map(Cow::from),
            starts_at: details.starts_ms.map(rfc3339),
            lasts_until: None,
            admits: DaysView::default(),
            delivery: None,
            time_zone: time_zone.map(Cow::from),
        }
    }

    /// Returns a seat that has only a start and a venue.
    pub fn starting(starts_at: Option<Rfc3339>, venue: Option<String>, time_zone: Option<String>) -> SeatView<'a> {
        SeatView { starts_at, venue: venue.map(Cow::from), time_zone: time_zone.map(Cow::from), ..SeatView::default() }
    }

    pub fn is_sent_by_seller(&self) -> bool {
        self.delivery == Some(DeliveryName::Seller)
    }

    /// Says how the buyer of a loose ticket gets in.
    pub fn delivery_note(&self) -> Option<&'static str> {
        let sent = t!("page-seller-gets-email-address");
        let code = t!("page-get-seller-own-code");
        self.delivery.map(|_| if self.is_sent_by_seller() { sent } else { code })
    }

    /// Returns the time until which its show lasts, if that is after the start.
    pub fn lasts_until_ms(&self) -> Option<u64> {
        self.lasts_until.map(ms)
    }

    pub fn has_place(&self) -> bool {
        self.section.is_some() || self.row.is_some() || self.seat.is_some()
    }

    /// `Section 12, row 4, seat 7`; empty where none is given.
    pub fn place(&self) -> String {
        seat_label(self.section.as_deref(), self.row.as_deref(), self.seat.as_deref())
    }

    /// Returns the parts of the place that `title` does not contain.
    pub fn place_beside(&self, title: &str) -> String {
        place_beside(title, self.section.as_deref(), self.row.as_deref(), self.seat.as_deref())
    }

    /// Returns event and venue in one line, without the words of `title`. Empty if neither is given.
    pub fn event_beside(&self, title: &str) -> String {
        event_label(title, self.event_name.as_deref(), self.venue.as_deref())
    }

    /// Returns what a ticket's category and price add to the seat, such as `Reduced`, with the days that it names. A
    /// loose ticket and an old order have that only in their title.
    pub fn kind_in(&self, title: &str, category: &LineCategory) -> String {
        let event = self.event_name.as_deref().unwrap_or_default();
        let place = [&self.section, &self.row, &self.seat].map(Option::as_deref);
        let kind = match &category.category_name {
            // Without a seat, the category is all that tells the ticket from others.
            Some(name) if !self.has_place() => category_kind(name, category.price_name.as_deref(), "", place),
            Some(name) => category_kind(name, category.price_name.as_deref(), event, place),
            None if !self.has_place() => {
                title.strip_prefix(event).and_then(|rest| rest.strip_prefix(", ")).unwrap_or(title).into()
            }
            None => ticket_kind(title, event, place).into(),
        };
        self.admits.after_kind(&kind)
    }

    /// Returns a ticket's title, without a category that only repeats the seat.
    pub fn name_in(&self, title: &str, category: &LineCategory) -> String {
        let event = self.event_name.as_deref().filter(|event| title.starts_with(&format!("{event}, ")));
        match (event, self.kind_in(title, category)) {
            (None, _) => title.to_string(),
            (Some(event), kind) if kind.is_empty() => event.to_string(),
            (Some(event), kind) => format!("{event}, {kind}"),
        }
    }

    /// Returns event, venue and place in one line, without the parts that `title` already contains.
    pub fn details_beside(&self, title: &str) -> String {
        in_one_line(&[self.event_beside(title), self.place_beside(title)])
    }

    /// Returns a ticket's title with its event, venue, start and place, in one line.
    pub fn in_full(&self, title: &str) -> String {
        let starts = self.when().map(|starts| starts.text).unwrap_or_default();
        in_one_line(&[title.to_string(), self.event_beside(title), starts, self.place()])
    }

    pub fn zone_name(&self) -> Option<String> {
        venue_zone(self.time_zone.as_deref(), self.venue.as_deref())
    }

    /// Returns the time zone of the venue; UTC where none is known.
    pub fn zone(&self) -> Zone {
        self.zone_name().and_then(|name| Zone::read(&name).ok()).unwrap_or_else(Zone::utc)
    }

    /// Returns a moment in the venue's time zone.
    pub fn at_venue(&self, moment: &Rfc3339) -> VenueTime {
        VenueTime::of(moment, self.zone_name().as_deref())
    }

    /// Returns the start of its show, or its time of entry.
    pub fn starts(&self) -> Option<VenueTime> {
        match &self.admits.entry {
            Some(entry) => Some(self.at_entry(entry, &entry.label())),
            None => Some(self.at_venue(self.starts_at.as_ref()?)),
        }
    }

    /// Returns the start of an entry, with `times` in place of its clock.
    pub(crate) fn at_entry(&self, entry: &EntryView, times: &str) -> VenueTime {
        let start = self.at_venue(&entry.starts_at);
        let [text, local] = [&start.text, &start.local].map(|text| text.replacen(&start.clock, times, 1));
        VenueTime { text, local, clock: times.into(), ..start }
    }

    /// Like [`Self::starts`], but for a ticket that names days, it has those in place of the show's start.
    pub fn when(&self) -> Option<VenueTime> {
        let Some(first) = self.admits.day_times.first() else { return self.starts() };
        let days = days_label(&self.admits.day_times);
        Some(VenueTime { text: days.clone(), local: days.clone(), day: days, ..self.at_venue(&first.starts_at) })
    }

    /// Returns the start in milliseconds since the Unix epoch.
    pub fn starts_ms(&self) -> Option<u64> {
        self.starts_at.map(ms)
    }

    /// Returns the start in the venue's time zone, as spreadsheets read it: `2027-07-25 19:10`.
    pub fn starts_plain(&self) -> Option<String> {
        Some(self.zone().field(self.starts_ms()?)?.replace('T', " "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kind_comes_from_the_category_whatever_the_title_says() {
        for (section, category, price, kind) in [
            (Some("Stalls"), "Stalls", None, ""),
            (Some("Stalls"), "Stalls A-F", Some("Child (under 12)"), "Child (under 12)"),
            (Some("Stalls"), "Stalls (side view)", None, "Stalls (side view)"),
            (Some("Stalls"), "Premium", Some("Reduced"), "Premium (Reduced)"),
            (None, "Gala", None, "Gala"),
        ] {
            let seat =
                SeatView { event_name: Some("Gala".into()), section: section.map(Into::into), ..SeatView::default() };
            let category_name = Some(category.into());
            let category = LineCategory { category_id: None, category_name, price_name: price.map(Into::into) };
            assert_eq!(seat.kind_in("Another title", &category), kind);
        }
    }
}
