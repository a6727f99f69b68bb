//! The seller's page of a listing, whose tickets change in one step: price, note, face value, split and event, off
//! sale, and on sale again.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::moment;
use holdfast_ledger::entities::Permission;
use holdfast_model::listings::FaceValuesName;
use http::Uri;
use serde_json::{Value, json};

use super::remarks::{self, FACE_VALUE, NOTE};
use crate::client::api::parameter;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState};
use crate::ui::money::{Amount, AmountExt};
use crate::ui::price::{self, PriceText};
use crate::ui::refusal_message::refusal_message;
use crate::ui::routes::{Load, PageRoutes};
use crate::ui::time_field;
use crate::ui::views::{Listing, Seat, Ticket, merged_into};
use crate::ui::visit::{Visit, go};

const FIELDS: [&str; 4] = ["price", "split", NOTE, FACE_VALUE];
/// The fields of the form that corrects the event. The last two mean something only together.
const EVENT_FIELDS: [&str; 6] = ["eventName", "venue", "section", "row", "startsAt", "timeZone"];

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/tickets/{id}/listing", Load::Exempt, show)
        .form("/tickets/{id}/listing", "", Load::Exempt, save)
        .form("/tickets/{id}/listing", "/event", Load::Exempt, correct)
        .form("/tickets/{id}/listing", "/withdraw", Load::Exempt, withdraw)
}

#[derive(Template)]
#[template(path = "listing.html")]
struct ListingPage {
    chrome: Chrome,
    listing: Listing,
    face_values: FaceValuesName,
    is_left_behind: bool,
    form_state: FormState,
    event_state: FormState,
    price_text: PriceText,
    notice: &'static str,
    alert: String,
}

impl ListingPage {
    async fn read(visit: &Visit, id: &str) -> Result<ListingPage, PageError> {
        visit.signed_in()?;
        let face_values = remarks::face_values(visit).await.ok_or_else(PageError::no_page)?;
        let listing = Listing::read(&visit.api, id).await?;
        let Listing { named, price, note, face_value, .. } = &listing;
        visit.check(named.user_id.parse().ok(), Permission::Shows)?;
        let plain = |amount: &Option<Amount>| amount.map(|it| it.plain(&named.currency)).unwrap_or_default();
        let split = json!(named.listing.as_ref().map(|listing| listing.split));
        let form_state = FormState::of(&[
            ("price", &plain(price)),
            ("split", split.as_str().unwrap_or_default()),
            (NOTE, note.as_deref().unwrap_or_default()),
            (FACE_VALUE, &plain(face_value)),
        ]);
        let price_text = price.and_then(|it| it.exact(&named.currency)).map(PriceText::of).unwrap_or_default();
        let is_left_behind = match listing.tickets.iter().find(|ticket| ticket.is_on_sale()) {
            Some(ticket) => merged_into(&visit.api, ticket).await.is_some(),
            None => false,
        };
        Ok(ListingPage {
            chrome: Chrome::new(visit, "sell"),
            event_state: event_state(&listing.place),
            listing,
            face_values,
            is_left_behind,
            form_state,
            price_text,
            notice: "",
            alert: String::new(),
        })
    }

    fn has_unsold(&self) -> bool {
        self.listing.tickets.iter().any(|ticket| !ticket.is_sold())
    }

    fn has_refunded(&self) -> bool {
        self.listing.tickets.iter().any(|ticket| ticket.refunded)
    }

    fn has_offers(&self) -> bool {
        self.listing.tickets.iter().any(|ticket| ticket.can_be_priced() && !ticket.withdrawn_by_operator)
    }

    /// Returns the names of the tickets that a relisting puts on sale.
    fn relisted(&self) -> Vec<String> {
        let comes_back = |it: &&Ticket| it.is_withdrawn() && !it.withdrawn_by_operator && !it.refunded;
        self.listing.tickets.iter().filter(comes_back).map(Ticket::short_name).collect()
    }

    fn can_relist(&self) -> bool {
        !self.relisted().is_empty()
    }

    fn done(&self, what: &str) -> Response {
        go(&format!("/tickets/{}/listing?done={what}", self.listing.named.id))
    }

    fn refused(self, form_state: FormState, error: PageError) -> Result<Response, PageError> {
        if !error.is_correctable() {
            return Err(error);
        }
        let is_at_fields = self.has_unsold() && form_state.is_refused() && form_state.errors_beside(&FIELDS).is_empty();
        let alert = if is_at_fields { String::new() } else { refusal_message(&error) };
        page(error.status, &ListingPage { form_state, alert, ..self })
    }
}

fn event_state(place: &Seat) -> FormState {
    let zone = place.zone();
    let starts = place.starts_ms().and_then(|ms| zone.field(ms));
    FormState::of(&[
        ("eventName", place.event_name.as_deref().unwrap_or_default()),
        ("venue", place.venue.as_deref().unwrap_or_default()),
        ("section", place.section.as_deref().unwrap_or_default()),
        ("row", place.row.as_deref().unwrap_or_default()),
        ("startsAt", starts.as_deref().unwrap_or_default()),
        ("timeZone", if starts.is_some() { zone.name() } else { "" }),
    ])
}

/// Returns the fields of the event's form as a request's body. An empty field removes its value.
fn typed_event(form: &Form, saved: &Seat) -> Result<Value, PageError> {
    let zone = time_field::zone(form)?;
    let starts_ms = time_field::read(form, "startsAt", zone.as_ref(), saved.starts_ms())?;
    let mut body = json!({});
    // The field is also empty if the tickets have different starts, which a zone alone must not remove.
    if starts_ms.or(saved.starts_ms()).is_some() {
        body["startsAt"] = json!(starts_ms.and_then(moment::rfc3339));
        body["timeZone"] = json!(starts_ms.and(zone.as_ref()).map(|zone| zone.name()));
    }
    for name in &EVENT_FIELDS[..4] {
        body[*name] = json!(Some(form.get(name)).filter(|text| !text.is_empty()));
    }
    Ok(body)
}

/// `GET /tickets/{id}/listing`
async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let notice = match parameter(&uri, "done").as_str() {
        "saved" => "Your changes are saved.",
        "relisted" => "The tickets are on sale again.",
        "withdrawn" => "The tickets are off sale, or will be as soon as nobody holds them.",
        _ => "",
    };
    ok(&ListingPage { notice, ..ListingPage::read(&visit, &id).await? })
}

/// `POST /tickets/{id}/listing`: saves the edited fields. With `relist`, the withdrawn tickets go on sale again.
async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let shown = ListingPage::read(&visit, &id).await?;
    let edits = form.edits(&shown.form_state);
    let (form, currency) = (&edits.form, &shown.listing.named.currency);
    let typed = edits.check().and_then(|()| {
        Ok((edits.has("price").then(|| price::typed(form, currency)).transpose()?, remarks::typed(form, currency)?))
    });
    let (price, mut body) = match typed {
        Ok(typed) => typed,
        Err(error) => return shown.refused(form.refused(&error), error),
    };
    let usual = shown.listing.named.price.exact(currency);
    let question = price.and_then(|price| PriceText::question(form, price, usual.as_slice()));
    if let Some(price_text) = question.filter(|_| !visit.api.is_barred()) {
        return ok(&ListingPage { form_state: form.form_state(), price_text, ..shown });
    }
    body.insert("price".into(), json!(price.map(|price| price.plain())));
    body.insert("split".into(), json!(form.get("split")));
    let (path, body) = (Listing::api_path(&id), edits.of_body(Value::Object(body)));
    let (request, what) = match form.get("relist") {
        "" => (visit.api.put(path, body), "saved"),
        _ => (visit.api.post(format!("{path}/relist"), body), "relisted"),
    };
    match request.send().await {
        Ok(_) => Ok(shown.done(what)),
        Err(error) => {
            let price_text = PriceText::again(form, currency);
            ListingPage { price_text, ..shown }.refused(form.refused(&error), error)
        }
    }
}

/// `POST /tickets/{id}/listing/event`
async fn correct(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let shown = ListingPage::read(&visit, &id).await?;
    let edits = form.edits_with_group(&shown.event_state, &EVENT_FIELDS[4..]);
    let saved = match typed_event(&edits.form, &shown.listing.place) {
        Ok(body) => edits.send(visit.api.put(Listing::api_path(&id), edits.of_body(body))).await,
        Err(error) => Err(error),
    };
    match saved {
        Ok(_) => Ok(shown.done("saved")),
        Err(error) if error.is_correctable() => {
            let event_state = edits.form.refused(&error);
            let is_at_fields = event_state.is_refused() && event_state.errors_beside(&EVENT_FIELDS).is_empty();
            let alert = if is_at_fields { String::new() } else { refusal_message(&error) };
            page(error.status, &ListingPage { event_state, alert, ..shown })
        }
        Err(error) => Err(error),
    }
}

/// `POST /tickets/{id}/listing/withdraw`
async fn withdraw(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    let shown = ListingPage::read(&visit, &id).await?;
    let form_state = shown.form_state.clone();
    match visit.api.delete(Listing::api_path(&id)).send().await {
        Ok(_) => Ok(shown.done("withdrawn")),
        Err(error) => shown.refused(form_state, error),
    }
}
