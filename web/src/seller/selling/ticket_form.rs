//! The form of a ticket: a new one, or one that is on sale, held or sold.

use std::borrow::Cow;

use askama::Template;
use axum::extract::{Path, Query};
use axum::response::Response;
use holdfast_intake::price::Price;
use holdfast_intake::{moment, seats};
use holdfast_model::listings::FaceValuesName;
use http::{HeaderMap, StatusCode, Uri};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::known_events::{self, KnownEvents};
use super::new_show::presets::usual_currency;
use super::remarks::{self, FACE_VALUE, NOTE};
use super::similar_events::{COMPARED, SimilarEvents};
use crate::client::api::{encoded, query};
use crate::client::error::{FieldError, PageError};
use crate::shop::listing_link::FOR_EVENT;
use crate::ui::chrome::{Chrome, page};
use crate::ui::form::{Form, FormState, KEPT, TYPED, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::price::{self, PriceText};
use crate::ui::refusal_message::refusal_message;
use crate::ui::time_field;
use crate::ui::views::Ticket;
use crate::ui::visit::{Visit, go, sign_in_to};
use crate::ui::when::{Moment, MomentExt};

/// Fields that are optional strings of a ticket.
const TEXTS: [&str; 5] = ["eventName", "venue", "section", "row", "seat"];
/// The box that keeps a ticket on sale after its event has begun.
const SELLS_AFTER_START: &str = "sellsAfterStart";
/// Fields that the form of a ticket shows.
const FIELDS: [&str; 16] = [
    "delivery",
    "title",
    "price",
    "currency",
    "eventName",
    "venue",
    "section",
    "row",
    "seat",
    "startsAt",
    "saleEndsAt",
    "timeZone",
    SELLS_AFTER_START,
    NOTE,
    FACE_VALUE,
    "split",
];

/// Fields that the form for a known event shows.
const SEAT_FIELDS: [&str; 7] = ["section", "row", "seat", "price", NOTE, FACE_VALUE, "split"];

#[derive(Template)]
#[template(path = "ticket_form.html")]
struct TicketFormPage {
    chrome: Chrome,
    form_state: FormState,
    key: String,
    /// The ticket that is edited; `None` for a new one.
    ticket: Option<Ticket>,
    /// Errors about no field of the form.
    alerts: Vec<String>,
    /// The visitor had to sign in between typing and sending.
    kept: bool,
    price_text: PriceText,
    known: KnownEvents,
    /// The cheapest tickets of the known event.
    others: Vec<Ticket>,
    /// How the seller is paid.
    terms: Option<String>,
    /// `None` until tickets can have notes, face values and listings.
    face_values: Option<FaceValuesName>,
    similar: SimilarEvents,
}

impl TicketFormPage {
    fn new(visit: &Visit, form_state: FormState, ticket: Option<Ticket>) -> TicketFormPage {
        let shown: &[&str] = if form_state.is(KEPT, FOR_EVENT) { &SEAT_FIELDS } else { &FIELDS };
        let is_final = |name: &&str| [NOTE, FACE_VALUE].contains(name) && ticket.as_ref().is_some_and(Ticket::is_sold);
        let shown: Vec<&str> = shown.iter().copied().filter(|name| !is_final(name)).collect();
        let alerts = form_state.errors_beside(&shown).into_iter().map(str::to_string).collect();
        let similar = SimilarEvents { events: Vec::new(), compared: form_state.value(COMPARED).into() };
        let chrome = Chrome::new(visit, "sell");
        // The price that a ticket has needs no words.
        let saved = ticket.as_ref().and_then(|ticket| ticket.price.exact(&ticket.currency));
        let price_text = saved.map(PriceText::of).unwrap_or_default();
        TicketFormPage {
            chrome,
            form_state,
            key: fresh_key(),
            ticket,
            alerts,
            kept: false,
            price_text,
            known: KnownEvents::default(),
            others: Vec::new(),
            terms: None,
            face_values: None,
            similar,
        }
    }

    async fn respond(self, visit: &Visit, status: StatusCode) -> Result<Response, PageError> {
        let face_values = remarks::face_values(visit).await;
        page(status, &TicketFormPage { face_values, ..self })
    }

    /// Returns the form again, with the errors. A price that the seller has read in words is not asked about again.
    fn refused(visit: &Visit, form: &Form, error: &PageError, ticket: Option<Ticket>) -> TicketFormPage {
        let price_text = PriceText::again(form, form.get("currency"));
        let mut page = TicketFormPage::new(visit, form.refused(error), ticket);
        for alert in page.alerts.iter_mut().filter(|alert| alert.as_str() == error.message()) {
            *alert = refusal_message(error);
        }
        if price_text.field.is_empty() { page } else { TicketFormPage { price_text, ..page } }
    }

    /// Returns whether the event is given, so that the form asks only for seats and a price.
    fn is_for_event(&self) -> bool {
        self.form_state.is(KEPT, FOR_EVENT)
    }

    /// Returns the start of the given event in words.
    fn starts(&self) -> String {
        let zone = moment::Zone::read(self.form_state.value("timeZone")).unwrap_or_else(|_| moment::Zone::utc());
        let ms = moment::read(self.form_state.value("startsAt"), moment::Expected { zone: Some(&zone), order: None });
        ms.ok().and_then(|ms| zone.show(ms)).map(|shown| shown.to_string()).unwrap_or_default()
    }

    /// Returns whether a buyer has the ticket, so that its price cannot change.
    fn is_correction(&self) -> bool {
        self.ticket.as_ref().is_some_and(Ticket::has_buyer)
    }

    fn is_sold(&self) -> bool {
        self.ticket.as_ref().is_some_and(Ticket::is_sold)
    }

    fn is_sent_by_seller(&self) -> bool {
        self.ticket.as_ref().is_some_and(|ticket| ticket.seat.is_sent_by_seller())
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Search {
    q: String,
}

/// `GET /tickets/new`: returns an empty form, one for a known event, or the typed values if the visitor had to sign in
/// after typing them.
pub async fn new(visit: Visit, uri: Uri, headers: HeaderMap) -> Result<Response, PageError> {
    visit.signed_in()?;
    let form_state = match FormState::carried(&uri) {
        Some(typed) => typed,
        None => FormState::of(&[("currency", &usual_currency(&visit, &headers).await)]),
    };
    let kept = form_state.is(KEPT, TYPED);
    let Query(Search { q }) = Query::try_from_uri(&uri).unwrap_or_default();
    // The form works without the events.
    let known = if form_state.is("eventName", "") { KnownEvents::read(&visit, q.trim()).await.ok() } else { None };
    let others = known_events::cheapest(&visit, form_state.value("show")).await;
    let terms = crate::seller::payouts::terms(&visit).await?.sentence();
    let known = known.unwrap_or_default();
    let shown = TicketFormPage { kept, terms, known, others, ..TicketFormPage::new(&visit, form_state, None) };
    shown.respond(&visit, StatusCode::OK).await
}

/// `POST /tickets/new`
pub async fn create(visit: Visit, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &FIELDS))));
    }
    let (price, mut body) = match typed(&visit, &form, None) {
        Ok(typed) => typed,
        Err(error) => return TicketFormPage::refused(&visit, &form, &error, None).respond(&visit, error.status).await,
    };
    let others = known_events::cheapest(&visit, form.get("show")).await;
    let usual: Vec<Price> = others.iter().filter_map(|other| other.price.exact(&other.currency)).collect();
    let (question, similar) =
        (PriceText::question(&form, price, &usual), SimilarEvents::of(&visit, &form, &body).await);
    let has_similar = !similar.events.is_empty() && form.get(KEPT) != FOR_EVENT;
    if (question.is_some() || has_similar) && !visit.api.is_barred() {
        let (price_text, shown) = (question.unwrap_or_else(|| PriceText::of(price)), form.form_state());
        let shown = TicketFormPage { price_text, ..TicketFormPage::new(&visit, shown, None) };
        let shown = if has_similar { TicketFormPage { similar, ..shown } } else { shown };
        return shown.respond(&visit, StatusCode::OK).await;
    }
    body.insert("currency".into(), json!(form.get("currency")));
    match list(&visit, &form, body).await {
        Ok(next) => Ok(go(&next)),
        Err(error) if error.is_correctable() => {
            let mut shown = TicketFormPage::refused(&visit, &form, &error, None);
            shown.similar.events = SimilarEvents::merged_into(&visit, &form, &error).await;
            shown.respond(&visit, error.status).await
        }
        Err(error) => Err(error),
    }
}

/// Lists one ticket for each seat that the form names: `5-6` is two. Returns the page that follows.
async fn list(visit: &Visit, form: &Form, mut body: Map<String, Value>) -> Result<String, PageError> {
    let labels = match form.get("seat") {
        "" => Vec::new(),
        text => seats::labels(text, None).map_err(|error| PageError::field("seat", error.code, &error.message))?,
    };
    if labels.len() < 2 {
        let ticket: Ticket = visit.api.post("/api/tickets", Value::Object(body)).once(form.get("key")).json().await?;
        return Ok(format!("/tickets/{}?done=created", ticket.id));
    }
    let with_seat = |label: &String| {
        body.insert("seat".into(), json!(label));
        Value::Object(body.clone())
    };
    let tickets = Value::Array(labels.iter().map(with_seat).collect());
    let split = if visit.is_raised { form.get("split") } else { "" };
    let listing = format!("/api/tickets/bulk{}", query(&[("split", split)]));
    // The check comes first, so that one taken seat lists none of the others.
    for (path, key) in [("/api/tickets/bulk?check=true", ""), (listing.as_str(), form.get("key"))] {
        let lines: Vec<BulkLine> = visit.api.post(path, tickets.clone()).once(key).json().await?;
        let mut errors = lines.iter().zip(&labels).filter_map(|(line, label)| Some((line.errors.first()?, label)));
        if let Some((error, label)) = errors.next() {
            if error.code == "show_merged" {
                return Err(PageError::conflict(&error.code, &error.message));
            }
            let listed = lines.iter().filter(|line| line.id.is_some()).count();
            let others = if listed == 0 { String::new() } else { format!(". {listed} of the others are on sale now") };
            return Err(PageError::field(
                &error.field,
                &error.code,
                &format!("Seat {label}: {}{others}", error.message),
            ));
        }
    }
    Ok(visit.named(&format!("/sell?imported={}", labels.len())))
}

/// The result for one ticket of several.
#[derive(Deserialize)]
struct BulkLine {
    /// Of the ticket, once it is listed.
    id: Option<String>,
    #[serde(default)]
    errors: Vec<FieldError>,
}

/// Returns the price, and the members that new and edited tickets share. An empty field removes the value that the
/// ticket had.
fn typed(visit: &Visit, form: &Form, saved: Option<&Ticket>) -> Result<(Price, Map<String, Value>), PageError> {
    let (price, times) = (price::typed(form, form.get("currency")), typed_times(form, saved));
    let mut wrong: Vec<PageError> = Vec::new();
    let price = price.map_err(|error| wrong.push(error)).ok();
    let times = times.map_err(|error| wrong.push(error)).ok();
    let remarks = if visit.is_raised { remarks::typed(form, form.get("currency")) } else { Ok(Map::new()) };
    let remarks = remarks.map_err(|error| wrong.push(error)).ok();
    let (Some(price), Some(times), Some(mut body)) = (price, times, remarks) else {
        return Err(PageError::together(wrong));
    };
    // A ticket for an event needs no separate title.
    let title = given(form.get("title")).unwrap_or(form.get("eventName"));
    body.insert("title".into(), json!(title));
    body.insert("price".into(), json!(price.plain()));
    for name in TEXTS {
        body.insert(name.into(), given(form.get(name)).map_or(Value::Null, |text| json!(text)));
    }
    body.insert(SELLS_AFTER_START.into(), json!(!form.get(SELLS_AFTER_START).is_empty()));
    body.extend(given(form.get("delivery")).map(|delivery| ("delivery".into(), json!(delivery))));
    body.extend(times);
    Ok((price, body))
}

/// Returns the times of a form, which are in the venue's time zone.
fn typed_times(form: &Form, saved: Option<&Ticket>) -> Result<Map<String, Value>, PageError> {
    let zone = time_field::zone(form)?;
    let starts_ms = saved.and_then(|ticket| ticket.seat.starts_ms());
    let ends_ms = saved.and_then(|ticket| ticket.sale_ends_at.as_ref()?.ms());
    let mut times = Map::new();
    for (name, saved_ms) in [("startsAt", starts_ms), ("saleEndsAt", ends_ms)] {
        let time = time_field::read(form, name, zone.as_ref(), saved_ms)?;
        times.insert(name.into(), json!(time.and_then(moment::rfc3339)));
    }
    let zone = zone.filter(|_| times.values().any(|time| !time.is_null()));
    times.insert("timeZone".into(), zone.map_or(Value::Null, |zone| json!(zone.name())));
    Ok(times)
}

/// Returns the text of a field, or `None` if it is empty.
fn given(text: &str) -> Option<&str> {
    (!text.is_empty()).then_some(text)
}

/// Returns the visitor's own ticket.
async fn own(visit: &Visit, id: &str) -> Result<Ticket, PageError> {
    visit.signed_in()?;
    let ticket: Ticket = visit.api.get(format!("/api/tickets/{}", encoded(id))).json().await?;
    visit.check(ticket.user_id.parse().ok(), holdfast_ledger::entities::Permission::Shows)?;
    Ok(ticket)
}

/// `GET /tickets/{id}/edit`
pub async fn edit(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let ticket = own(&visit, &id).await?;
    let carried = FormState::carried(&uri);
    let kept = carried.is_some();
    let form_state = carried.unwrap_or_else(|| form_state_of(&ticket));
    TicketFormPage { kept, ..TicketFormPage::new(&visit, form_state, Some(ticket)) }
        .respond(&visit, StatusCode::OK)
        .await
}

/// Returns the form of a ticket as it is saved.
fn form_state_of(ticket: &Ticket) -> FormState {
    let text = |text: &Option<Cow<str>>| text.as_deref().unwrap_or_default().to_string();
    let (seat, zone) = (&ticket.seat, ticket.seat.zone());
    let time = |time: &Option<Moment>| time.as_ref().and_then(|time| zone.field(time.ms()?)).unwrap_or_default();
    let is_timed = seat.starts_at.is_some() || ticket.sale_ends_at.is_some();
    FormState::of(&[
        ("title", &ticket.title),
        ("price", &ticket.price.plain(&ticket.currency)),
        ("currency", &ticket.currency),
        ("eventName", &text(&seat.event_name)),
        ("venue", &text(&seat.venue)),
        ("section", &text(&seat.section)),
        ("row", &text(&seat.row)),
        ("seat", &text(&seat.seat)),
        ("startsAt", &time(&seat.starts_at)),
        ("saleEndsAt", &time(&ticket.sale_ends_at)),
        ("timeZone", if is_timed { zone.name() } else { "" }),
        ("delivery", if ticket.seat.is_sent_by_seller() { "seller" } else { "code" }),
        (SELLS_AFTER_START, if ticket.sells_after_start { "yes" } else { "" }),
        (NOTE, ticket.note.as_deref().unwrap_or_default()),
        (FACE_VALUE, &ticket.face_value.map(|amount| amount.plain(&ticket.currency)).unwrap_or_default()),
    ])
}

/// `POST /tickets/{id}/edit`
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    if visit.is_signed_out() {
        return Ok(go(&sign_in_to(&form.carried_to(visit.page(), &FIELDS))));
    }
    let ticket = own(&visit, &id).await?;
    let edits = form.edits(&form_state_of(&ticket));
    let form = &edits.form;
    let (price, mut body) = match edits.check().and_then(|()| typed(&visit, form, Some(&ticket))) {
        Ok(typed) => typed,
        Err(error) => {
            return TicketFormPage::refused(&visit, form, &error, Some(ticket)).respond(&visit, error.status).await;
        }
    };
    let usual = ticket.price.exact(&ticket.currency);
    if let Some(price_text) = PriceText::question(form, price, usual.as_slice()).filter(|_| !visit.api.is_barred()) {
        let shown = TicketFormPage { price_text, ..TicketFormPage::new(&visit, form.form_state(), Some(ticket)) };
        return shown.respond(&visit, StatusCode::OK).await;
    }
    // A title that only repeats the event's name follows it, as it does in a merge.
    let repeats_event = !edits.has("title") && ticket.seat.event_name.as_deref() == Some(ticket.title.as_str());
    if visit.is_raised && repeats_event && !form.get("eventName").is_empty() {
        body.insert("title".into(), json!(form.get("eventName")));
    }
    let path = format!("/api/tickets/{}", encoded(&id));
    match visit.api.put(path, Value::Object(body)).matching(ticket.version).send().await {
        Ok(_) => Ok(go(&format!("/tickets/{}?done=saved", encoded(&id)))),
        Err(error) if error.is_correctable() => {
            TicketFormPage::refused(&visit, form, &error, Some(ticket)).respond(&visit, error.status).await
        }
        Err(error) => Err(error),
    }
}
