//! What emails say about a show that its tickets do not: the address, the doors, the end, the seller and the refund rule.

use holdfast_events::consumer::HandlerError;
use holdfast_events::wire::time::Rfc3339;
use holdfast_ledger::id::{ShowId, UserId};
use holdfast_model::days::DayView;
use holdfast_model::display::{self, RefundDeadline, ShowNotes};
use holdfast_model::organisers::LogoView;
use holdfast_model::seat::SeatView;
use holdfast_model::times::ms;
use serde::Deserialize;

use super::content::EmailContent;
use super::format::Details;
use super::lookup::found;
use crate::client::Signed;

/// The parts of a show that emails need.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct ShowFacts {
    status: String,
    name: String,
    pub(super) version: u64,
    city: String,
    address: String,
    starts_at: Option<Rfc3339>,
    doors_at: Option<Rfc3339>,
    pub(super) ends_at: Option<Rfc3339>,
    pub(super) moved: Option<FormerDate>,
    /// `None` for a show of loose tickets.
    pub(super) organiser_id: Option<UserId>,
    organiser_name: String,
    seller: Option<Seller>,
    refund_rule: String,
    refunds_end_at: Option<Rfc3339>,
    time_zone: Option<String>,
    venue: Option<String>,
    pub(super) picture: Option<PicturePaths>,
    /// Empty unless it has several days.
    pub(super) day_times: Vec<DayView>,
}

/// The name, place and start of a show before its last move.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct FormerDate {
    pub(super) name: String,
    venue: String,
    city: Option<String>,
    pub(super) starts_at: Rfc3339,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub(super) struct PicturePaths {
    pub(super) small: String,
}

/// The organiser's profile.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Seller {
    name: String,
    /// Present once it is confirmed.
    contact_email: Option<String>,
    logo: Option<LogoView>,
}

impl ShowFacts {
    /// Returns `None` if the ledger does not have the show.
    pub(super) async fn read(api: &Signed, id: ShowId) -> Result<Option<ShowFacts>, HandlerError> {
        found(api.get::<ShowFacts>(&format!("/api/shows/{id}")).await)
    }

    pub(super) fn is_cancelled(&self) -> bool {
        self.status == "cancelled"
    }

    /// Returns the show as the details of a ticket.
    pub(super) fn details(&self) -> Details {
        let seat = SeatView::starting(self.starts_at, self.venue.clone(), self.time_zone.clone());
        Details { title: self.name.clone().into(), seat }
    }

    pub(super) fn with_city(&self, venue: &str) -> String {
        display::venue_with_address(venue, &self.address, &self.city)
    }

    /// Returns the venue and city before the last move, if it has changed them.
    pub(super) fn former_place(&self) -> Option<String> {
        let moved = self.moved.as_ref()?;
        let place = display::venue_with_city(&moved.venue, moved.city.as_deref().unwrap_or(&self.city));
        (place != display::venue_with_city(self.venue.as_deref()?, &self.city)).then_some(place)
    }

    /// Returns the notes for a ticket that is written at `now_ms`.
    pub(super) fn notes(&self, now_ms: u64) -> ShowNotes {
        if self.organiser_id.is_none() {
            return ShowNotes::default();
        }
        let zone = self.details().seat.zone();
        let at = |time: Rfc3339| zone.show_in_language(ms(time));
        let deadline = match self.refunds_end_at {
            None => RefundDeadline::None,
            Some(end) if ms(end) <= now_ms => RefundDeadline::Passed,
            Some(end) => at(end).map_or(RefundDeadline::None, |end| RefundDeadline::At(end.to_string())),
        };
        let doors = self.doors_at.and_then(at).map(|doors| doors.clock);
        let end = self.ends_at.and_then(at).map(|end| match self.starts_at.and_then(at) {
            Some(start) if start.day == end.day => end.clock,
            _ => format!("{}, {}", end.day, end.clock),
        });
        let of_profile = self.seller.as_ref().filter(|_| self.organiser_name.is_empty());
        let seller = of_profile.map_or(&self.organiser_name, |seller| &seller.name);
        ShowNotes::new(doors.as_deref(), seller, &deadline, &self.refund_rule)
            .ending(&end.unwrap_or_default())
            .lasting(self.starts_at.map(ms), self.ends_at.map(ms))
    }
}

/// Returns the email with the city of each of its shows. One that carries tickets also gets their notes.
pub(super) async fn described(api: &Signed, mut content: EmailContent) -> Result<EmailContent, HandlerError> {
    let has_tickets = content.passes.as_ref().is_some_and(|passes| !passes.is_empty());
    for group in &mut content.groups {
        let Some(id) = group.show else { continue };
        if !content.shows.contains_key(&id) {
            match ShowFacts::read(api, id).await {
                Ok(show) => content.shows.extend(show.map(|show| (id, show))),
                // A retry would fail in the same way, and the tickets are valid without these facts.
                Err(HandlerError::Failed(why)) => {
                    tracing::warn!("email {} lacks facts of its show: {why}", content.name)
                }
                Err(error) => return Err(error),
            }
        }
        let Some(show) = content.shows.get(&id) else { continue };
        group.venue = show.with_city(&group.venue);
        if has_tickets {
            let notes = show.notes(content.time_ms);
            group.notes = if group.own_days().is_some() { notes.of_day_ticket() } else { notes };
        }
    }
    content.reply_to = contact(&content);
    Ok(content)
}

/// Returns the confirmed contact address that the organisers of all shows in an email have in common.
fn contact(content: &EmailContent) -> Option<String> {
    let of_show = |show: Option<ShowId>| content.shows.get(&show?)?.seller.as_ref()?.contact_email.as_ref();
    let first = of_show(content.groups.first()?.show)?;
    content.groups.iter().all(|group| of_show(group.show) == Some(first)).then(|| first.clone())
}

/// Returns the name and the logo of the organiser, if all shows in an email have the same.
pub(super) fn logo(content: &EmailContent) -> Option<(&str, &LogoView)> {
    let of_show = |show: Option<ShowId>| content.shows.get(&show?)?.seller.as_ref();
    let first = of_show(content.groups.first()?.show)?;
    let is_shared = content.groups.iter().all(|group| of_show(group.show) == Some(first));
    Some((&first.name, first.logo.as_ref().filter(|_| is_shared)?))
}
