//! Checks whether a shown ticket is valid. Anybody may ask. A check by the ticket's seller also admits its holder,
//! which counts once. The screen is green only if this check admitted somebody.
//!
//! Only a form counts a ticket. A link does not: browsers open links by themselves, and other sites can lead to them.

use askama::Template;
use axum::extract::Query;
use axum::response::Response;
use holdfast_ledger::version::Feature;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::api::encoded;
use super::chrome::{Chrome, ok, page};
use super::error::PageError;
use super::form::{Form, fresh_key};
use super::tickets::refusal_words;
use super::views::{Seat, Ticket, order_number};
use super::visit::Visit;
use super::when::{Moment, VenueTime};
use crate::routes::signed_ticket::check::Rejection;

/// A ticket of another day is admitted without a question this close to its start, in milliseconds. Events run past
/// midnight.
const NEAR_MS: u64 = 6 * 3_600_000;
/// The field by which staff confirm a ticket of another day.
const ANY_DAY: &str = "anyDay";

/// The interface's answer about a signed ticket.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Verdict {
    valid: bool,
    reason: Option<Rejection>,
    order_id: Option<String>,
    ticket_id: Option<String>,
    title: Option<String>,
    #[serde(flatten)]
    seat: Seat,
    /// When a holder was admitted with it before.
    admitted_at: Option<Moment>,
    gate: Option<String>,
}

impl Verdict {
    /// Returns the event's name, unless it is the ticket's title.
    fn event(&self) -> Option<&str> {
        self.seat.event_name.as_deref().filter(|name| Some(*name) != self.title.as_deref())
    }

    /// Returns whether the event is on another day than `now_ms`, by the venue's clocks.
    fn is_for_another_day(&self, now_ms: u64) -> bool {
        let zone = self.seat.zone();
        let day = |ms| zone.show(ms).map(|shown| shown.day);
        self.seat.starts_ms().is_some_and(|ms| ms.abs_diff(now_ms) > NEAR_MS && day(ms) != day(now_ms))
    }

    /// Returns section and seat, which staff read from afar, or the title if the ticket has none.
    fn name(&self) -> String {
        let place = Some(self.seat.place()).filter(|place| !place.is_empty());
        place.or_else(|| self.title.clone()).unwrap_or_default()
    }

    /// Returns the short number of its order.
    fn order(&self) -> Option<String> {
        self.order_id.as_deref().map(order_number)
    }

    fn starts(&self) -> Option<VenueTime> {
        self.seat.starts()
    }

    /// Returns when a holder was admitted with it before, by the clocks of the venue.
    fn admitted(&self) -> Option<VenueTime> {
        Some(self.seat.at_venue(self.admitted_at.as_ref()?))
    }

    /// Returns the reason why the ticket is not valid.
    fn words(&self) -> &'static str {
        match self.reason {
            Some(Rejection::Refunded) => "It was bought, and the money was given back since.",
            Some(Rejection::Forged) => "It was changed, or made elsewhere.",
            Some(Rejection::UnknownOrder | Rejection::NotComplete) => "No paid order belongs to it.",
            Some(Rejection::Admitted) => "It was already used.",
            Some(Rejection::Malformed) | None => "This is no ticket of ours. Make sure that the text is complete.",
        }
    }
}

/// The effect of a check on a valid ticket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Effect {
    /// None: the visitor does not sell it.
    Nothing,
    /// None: the visitor has named a gate, and does not sell it.
    Foreign,
    /// The visitor sells it, and can let its holder in.
    Offered,
    /// The visitor sells it for another day, and has to decide.
    OtherDay,
    /// Its holder is let in.
    Admitted,
}

#[derive(Template)]
#[template(path = "verify.html")]
struct VerifyPage {
    chrome: Chrome,
    token: String,
    /// The name of the gate, which stays for the next ticket.
    gate: String,
    /// A check that is sent twice counts once.
    key: String,
    answer: Option<Verdict>,
    effect: Effect,
    alert: String,
}

impl VerifyPage {
    fn new(visit: &Visit, token: &str, gate: &str) -> VerifyPage {
        VerifyPage {
            chrome: Chrome::new(visit, ""),
            token: token.into(),
            gate: gate.into(),
            key: fresh_key(),
            answer: None,
            effect: Effect::Nothing,
            alert: String::new(),
        }
    }

    fn is_admitted(&self) -> bool {
        self.effect == Effect::Admitted
    }

    fn is_offered(&self) -> bool {
        self.effect == Effect::Offered
    }

    fn is_foreign(&self) -> bool {
        self.effect == Effect::Foreign
    }

    fn is_other_day(&self) -> bool {
        self.effect == Effect::OtherDay
    }

    /// Returns whether the visitor may be the seller of the tickets that they check.
    fn has_gate(&self) -> bool {
        self.chrome.account().is_some()
    }
}

/// `GET /verify`, also where a ticket's QR code leads, with `token` in the query.
pub async fn show(visit: Visit, uri: Uri) -> Result<Response, PageError> {
    #[derive(Default, Deserialize)]
    struct Shown {
        #[serde(default)]
        token: String,
    }
    let token = Query::<Shown>::try_from_uri(&uri).map(|Query(shown)| shown.token).unwrap_or_default();
    let mut shown = VerifyPage::new(&visit, &token, "");
    if !token.is_empty() {
        let verdict = verdict(&visit, &token).await?;
        if sells(&visit, &verdict).await? {
            let is_other_day = verdict.is_for_another_day(visit.now_ms());
            shown.effect = if is_other_day { Effect::OtherDay } else { Effect::Offered };
        }
        shown.answer = Some(verdict);
    }
    ok(&shown)
}

/// `POST /verify`
pub async fn check(visit: Visit, form: Form) -> Result<Response, PageError> {
    let (token, gate) = (form.get("token"), form.get("gate"));
    let mut shown = VerifyPage::new(&visit, token, gate);
    let mut checked = match verdict(&visit, token).await {
        Err(error) if error.is_out_of_date() => {
            shown.alert = error.message().to_string();
            return page(error.status, &shown);
        }
        answer => answer?,
    };
    if !sells(&visit, &checked).await? {
        if !gate.is_empty() && Feature::DoorAdmissions.enabled(visit.version) {
            shown.effect = Effect::Foreign;
        }
    } else if form.get(ANY_DAY).is_empty() && checked.is_for_another_day(visit.now_ms()) {
        shown.effect = Effect::OtherDay;
    } else {
        match admit(&visit, &checked, gate, form.get("key")).await {
            Ok(()) => shown.effect = Effect::Admitted,
            // Another gate was faster, or the money went back at this moment. A second look shows which of the two it
            // was.
            Err(error) if ["already_admitted", "order_refunded"].contains(&error.code()) => {
                checked = verdict(&visit, token).await?;
            }
            // Nobody was let in, so no screen turns green. The ticket stays in its field.
            Err(error) if error.is_mendable() => {
                shown.alert = refusal_words(&error);
                return page(error.status, &shown);
            }
            Err(error) => return Err(error),
        }
    }
    shown.answer = Some(checked);
    ok(&shown)
}

/// Asks about a ticket. Changes nothing.
async fn verdict(visit: &Visit, token: &str) -> Result<Verdict, PageError> {
    match visit.api.post("/api/tickets/verify", json!({ "token": token })).json().await {
        // A text that cannot be read is no ticket.
        Err(error) if error.is_mendable() && !error.is_out_of_date() => Ok(Verdict::default()),
        answer => answer,
    }
}

/// Returns whether the ticket is valid and the visitor sells it. Before version 3 of the cluster nobody is let in here.
async fn sells(visit: &Visit, verdict: &Verdict) -> Result<bool, PageError> {
    let (Some(viewer), Some(ticket)) = (&visit.viewer, &verdict.ticket_id) else { return Ok(false) };
    if !verdict.valid || !Feature::DoorAdmissions.enabled(visit.version) {
        return Ok(false);
    }
    let ticket: Ticket = visit.api.get(format!("/api/tickets/{}", encoded(ticket))).json().await?;
    Ok(ticket.user_id == viewer.id)
}

/// Lets the holder of a ticket in.
async fn admit(visit: &Visit, verdict: &Verdict, gate: &str, key: &str) -> Result<(), PageError> {
    let ticket = verdict.ticket_id.as_deref().unwrap_or_default();
    // One page can send several tickets, if the visitor goes back to it.
    let key = if key.is_empty() { String::new() } else { format!("{key}-{ticket}") };
    let body = json!({ "orderId": verdict.order_id, "gate": gate });
    visit.api.post(format!("/api/tickets/{}/admit", encoded(ticket)), body).once(&key).send().await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_is_for_its_day_at_the_venue_and_the_hours_around_its_start() {
        let seat = json!({"valid": true, "startsAt": "2031-06-01T20:00:00.000Z", "timeZone": "Europe/Berlin"});
        let verdict: Verdict = serde_json::from_value(seat).unwrap();
        let starts_ms = verdict.seat.starts_ms().unwrap();
        // It starts at 22:00 in Berlin.
        for (hours, is_other) in [(-24, true), (-23, true), (-21, false), (0, false), (5, false), (7, true), (24, true)]
        {
            let now_ms = starts_ms.saturating_add_signed(hours * 3_600_000);
            assert_eq!(verdict.is_for_another_day(now_ms), is_other, "{hours} hours");
        }
        assert!(!Verdict::default().is_for_another_day(0), "a ticket without a date is for every day");
    }
}
