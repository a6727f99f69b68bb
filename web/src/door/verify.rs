//! Checks whether a shown ticket is valid. It needs no sign-in. A check by the ticket's seller also admits its holder,
//! once. The screen is green only if this check admitted somebody.
//!
//! A seller with several shows on one day names the show first, and then admits only its tickets.
//!
//! Only a form submission admits a ticket. A link does not: browsers prefetch links, and other sites can lead to them.

use askama::Template;
use axum::response::Response;
use holdfast_api::for_pages::{Rejection, entry_window};
use holdfast_events::wire::time::rfc3339;
use holdfast_language::t;
use holdfast_model::days::{DayView, days_are_over};
use holdfast_model::times::VenueTime;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::gates::files;
use crate::client::api::{encoded, parameter};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, fresh_key};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Seat, Ticket, order_number};
use crate::ui::visit::Visit;
use crate::ui::when::{Moment, MomentExt};

/// The field by which staff confirm a ticket of another day.
const ANY_DAY: &str = "anyDay";
/// A show that admits now starts at most this far from now, in milliseconds.
const TODAY_MS: u64 = 25 * 3_600_000;

/// Returns whether one scan admits a ticket at `now_ms`. A ticket without a date is for every day.
fn is_today(seat: &Seat, now_ms: u64) -> bool {
    let is_now = |day: &DayView| {
        let has_begun = day.number == 1 || day.starts_at.ms() <= Some(now_ms);
        has_begun && day.ends_at.is_none_or(|end| Some(now_ms) < end.ms())
    };
    if let Some(entry) = &seat.admits.entry {
        return entry.admits(now_ms);
    }
    if !seat.admits.day_times.is_empty() && !seat.admits.day_times.iter().any(is_now) {
        return false;
    }
    let is_running = seat.starts_ms() <= Some(now_ms) && Some(now_ms) <= seat.lasts_until_ms();
    is_running || seat.starts_ms().is_none_or(|ms| entry_window::around(ms, &seat.zone()).contains(&now_ms))
}

/// A show in which the visitor sells tickets.
#[derive(Deserialize)]
struct OwnShow {
    id: String,
    name: String,
    /// Its venue and start.
    #[serde(flatten)]
    seat: Seat,
}

/// The API's response about a signed ticket.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Verdict {
    valid: bool,
    reason: Option<Rejection>,
    order_id: Option<String>,
    ticket_id: Option<String>,
    issue: Option<u32>,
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

    /// Returns whether the event is on another day than `now_ms`, in the venue's time zone.
    fn is_for_another_day(&self, now_ms: u64) -> bool {
        !is_today(&self.seat, now_ms)
    }

    fn is_timed(&self) -> bool {
        self.seat.admits.entry.is_some()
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
        self.seat.when()
    }

    /// Returns when a holder was admitted with it before, in the venue's time zone.
    fn admitted(&self) -> Option<VenueTime> {
        Some(self.seat.at_venue(self.admitted_at.as_ref()?))
    }

    /// Returns the reason why the ticket is not valid.
    fn label(&self) -> &'static str {
        match self.reason {
            Some(Rejection::Refunded) => t!("door-bought-money-given-back"),
            Some(Rejection::Forged) => t!("door-changed-or-made-elsewhere"),
            Some(Rejection::UnknownKey) => t!("door-key-unknown-holder-can"),
            Some(Rejection::UnknownOrder | Rejection::NotComplete) => t!("door-no-paid-order-belongs"),
            Some(Rejection::Admitted) => t!("door-it-was-already-used"),
            Some(Rejection::Cancelled) => t!("door-the-event-is-cancelled"),
            Some(Rejection::Transferred) => t!("door-given-somebody-else-who"),
            Some(Rejection::Listed) => t!("door-listed-resale-holder-can"),
            Some(Rejection::Exchanged) => t!("door-exchanged-buyer-another-ticket"),
            Some(Rejection::Resold) => t!("door-resold-buyer-new-code"),
            // Only a gate gives the last seven reasons.
            Some(Rejection::Malformed | Rejection::OtherShow | Rejection::OtherSeller)
            | Some(Rejection::OtherDay | Rejection::OtherTime | Rejection::OtherGate)
            | Some(Rejection::Undone | Rejection::GateReplaced)
            | None => t!("door-no-ticket-ours-make"),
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
    /// The visitor sells it, and can admit its holder.
    Offered,
    /// The visitor sells it for another day or time, and has to decide.
    OtherDay,
    /// The visitor sells it for another show of today than the one that they named.
    OtherShow,
    /// The visitor has several shows today, and has to name one.
    ShowUnnamed,
    /// Its holder is admitted.
    Admitted,
}

#[derive(Template)]
#[template(path = "verify.html")]
struct VerifyPage {
    chrome: Chrome,
    token: String,
    /// The name of the gate, which stays for the next ticket.
    gate: String,
    /// The id of the show that the visitor has named, which stays as well.
    show: String,
    /// The visitor's shows of today.
    shows: Vec<OwnShow>,
    /// The idempotency key, so that a check that is sent twice admits once.
    key: String,
    answer: Option<Verdict>,
    effect: Effect,
    alert: String,
    notice: &'static str,
}

impl VerifyPage {
    /// Returns the page without a result. `form` is empty unless one was sent.
    async fn new(visit: &Visit, token: &str, form: &Form) -> Result<VerifyPage, PageError> {
        Ok(VerifyPage {
            chrome: Chrome::new(visit, ""),
            token: token.into(),
            gate: form.get("gate").into(),
            show: form.get("show").into(),
            shows: shows_of_today(visit).await?,
            key: fresh_key(),
            answer: None,
            effect: Effect::Nothing,
            alert: String::new(),
            notice: "",
        })
    }

    /// Returns why a valid ticket of the visitor's is not admitted by this check alone.
    fn obstacle(&self, verdict: &Verdict, now_ms: u64) -> Option<Effect> {
        let show = verdict.seat.show_id.map(|id| id.to_string());
        match (show.as_deref(), self.show.as_str()) {
            _ if verdict.is_for_another_day(now_ms) => Some(Effect::OtherDay),
            (Some(_), "") if self.shows.len() > 1 => Some(Effect::ShowUnnamed),
            (show, named) if !named.is_empty() && show != Some(named) => Some(Effect::OtherShow),
            _ => None,
        }
    }

    /// Returns the show that the button under a valid ticket names.
    fn show_of_button(&self) -> String {
        let own = self.answer.as_ref().and_then(|answer| answer.seat.show_id);
        own.filter(|_| !self.is_other_day()).map_or_else(|| self.show.clone(), |id| id.to_string())
    }

    fn is_after_its_days(&self) -> bool {
        self.answer.as_ref().is_some_and(|it| days_are_over(&it.seat.admits.day_times, self.chrome.visit.now_ms()))
    }

    fn is_other_show(&self) -> bool {
        self.effect == Effect::OtherShow
    }

    fn is_show_unnamed(&self) -> bool {
        self.effect == Effect::ShowUnnamed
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
    let token = parameter(&uri, "token");
    let mut shown = VerifyPage::new(&visit, &token, &Form::default()).await?;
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
    let mut shown = VerifyPage::new(&visit, token, &form).await?;
    let mut checked = match verdict(&visit, token).await {
        Err(error) if error.is_out_of_date() => {
            shown.alert = error.message().to_string();
            return page(error.status, &shown);
        }
        answer => answer?,
    };
    if !sells(&visit, &checked).await? {
        if !(gate.is_empty() && shown.show.is_empty()) {
            shown.effect = Effect::Foreign;
        }
    } else if let Some(effect) = shown.obstacle(&checked, visit.now_ms()).filter(|_| form.get(ANY_DAY).is_empty()) {
        shown.effect = effect;
    } else {
        match admit(&visit, &checked, &form).await {
            Ok(()) => shown.effect = Effect::Admitted,
            // Another gate was faster, or the code became void at this moment. A second check shows which.
            Err(error) if ["already_admitted", "order_refunded", "ticket_transferred"].contains(&error.code()) => {
                checked = verdict(&visit, token).await?;
            }
            // Nobody was admitted, so no screen turns green. The ticket stays in its field.
            Err(error) if error.is_correctable() => {
                shown.alert = refusal_message(&error);
                return page(error.status, &shown);
            }
            Err(error) => return Err(error),
        }
    }
    shown.answer = Some(checked);
    ok(&shown)
}

/// `POST /verify/undo`
pub async fn undo(visit: Visit, form: Form) -> Result<Response, PageError> {
    let mut shown = VerifyPage::new(&visit, "", &form).await?;
    let path = format!("/api/tickets/{}/admit", encoded(form.get("ticket")));
    match visit.api.delete(path).once(form.get("key")).send().await {
        Ok(_) => shown.notice = t!("door-undone-ticket-can-scanned"),
        Err(error) if error.is_correctable() => {
            shown.alert = error.message().into();
            return page(error.status, &shown);
        }
        Err(error) => return Err(error),
    }
    ok(&shown)
}

/// Returns the shows of today in which the visitor sells tickets.
async fn shows_of_today(visit: &Visit) -> Result<Vec<OwnShow>, PageError> {
    if visit.account().is_none() {
        return Ok(Vec::new());
    }
    let now_ms = visit.now_ms();
    let (from, to) = (rfc3339(now_ms.saturating_sub(TODAY_MS)), rfc3339(now_ms + TODAY_MS));
    let pairs = [("seller", "me"), ("from", from.as_str()), ("to", to.as_str())];
    let shows = visit.api.all_rows::<OwnShow>("/api/shows", &pairs).await?;
    Ok(shows.into_iter().filter(|show| is_today(&show.seat, now_ms)).collect())
}

/// Verifies a ticket. Changes nothing.
async fn verdict(visit: &Visit, token: &str) -> Result<Verdict, PageError> {
    match visit.api.post("/api/tickets/verify", json!({ "token": token })).json().await {
        // A string that cannot be parsed is not a ticket.
        Err(error) if error.is_correctable() && !error.is_out_of_date() => Ok(Verdict::default()),
        response => response,
    }
}

/// Returns whether the ticket is valid and the visitor sells it.
async fn sells(visit: &Visit, verdict: &Verdict) -> Result<bool, PageError> {
    let (Some(_), Some(ticket)) = (&visit.viewer, &verdict.ticket_id) else { return Ok(false) };
    if !verdict.valid {
        return Ok(false);
    }
    let ticket: Ticket = visit.api.get(format!("/api/tickets/{}", encoded(ticket))).json().await?;
    Ok(visit.may(&ticket.user_id, holdfast_ledger::entities::Permission::Door))
}

/// Admits the holder of a ticket.
async fn admit(visit: &Visit, verdict: &Verdict, form: &Form) -> Result<(), PageError> {
    let (gate, key) = (form.get("gate"), form.get("key"));
    let ticket = verdict.ticket_id.as_deref().unwrap_or_default();
    // One page can send several tickets, if the visitor goes back to it.
    let key = if key.is_empty() { String::new() } else { format!("{key}-{ticket}") };
    let any_day = !form.get(ANY_DAY).is_empty();
    let body = json!({ "orderId": verdict.order_id, "issue": verdict.issue, "gate": gate, ANY_DAY: any_day });
    visit.api.post(format!("/api/tickets/{}/admit", encoded(ticket)), body).once(&key).send().await?;
    Ok(())
}
