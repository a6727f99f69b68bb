//! The seller's page of a listing, whose tickets change in one step: price, note, face value and split, off sale, and on
//! sale again.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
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
use crate::ui::views::{Listing, Ticket};
use crate::ui::visit::{Visit, go};

const FIELDS: [&str; 4] = ["price", "split", NOTE, FACE_VALUE];

pub fn routes() -> PageRoutes {
    PageRoutes::default()
        .page("/tickets/{id}/listing", Load::Exempt, show)
        .form("/tickets/{id}/listing", "", Load::Exempt, save)
        .form("/tickets/{id}/listing", "/withdraw", Load::Exempt, withdraw)
}

#[derive(Template)]
#[template(path = "listing.html")]
struct ListingPage {
    chrome: Chrome,
    listing: Listing,
    face_values: FaceValuesName,
    form_state: FormState,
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
        let chrome = Chrome::new(visit, "sell");
        Ok(ListingPage { chrome, listing, face_values, form_state, price_text, notice: "", alert: String::new() })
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
        let has_fields = self.has_offers() || self.can_relist();
        let is_at_fields = has_fields && form_state.is_refused() && form_state.errors_beside(&FIELDS).is_empty();
        let alert = if is_at_fields { String::new() } else { refusal_message(&error) };
        page(error.status, &ListingPage { form_state, alert, ..self })
    }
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

/// `POST /tickets/{id}/listing/withdraw`
async fn withdraw(visit: Visit, Path(id): Path<String>, _: Form) -> Result<Response, PageError> {
    let shown = ListingPage::read(&visit, &id).await?;
    let form_state = shown.form_state.clone();
    match visit.api.delete(Listing::api_path(&id)).send().await {
        Ok(_) => Ok(shown.done("withdrawn")),
        Err(error) => shown.refused(form_state, error),
    }
}
