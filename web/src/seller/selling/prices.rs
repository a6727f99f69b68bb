//! All prices of an organised show in one form. A change of all of them fills the form in, which is its preview.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use http::Uri;
use serde_json::{Value, json};

use super::all_dates::{self, AllDates};
use super::category::{above_standard, price_in};
use super::change::Change;
use super::default_names::DefaultNames;
use super::show::{back, own, saved_for, with_alert};
use crate::client::api::parameter;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Edits, Form, FormState};
use crate::ui::money::{self, Amount, AmountExt};
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Show};
use crate::ui::visit::Visit;

/// One price of a category.
struct PriceField {
    name: String,
    label: String,
    /// Names the saved price.
    hint: String,
    saved_minor: u64,
    is_standard: bool,
    /// The field with which a draft gets a reduced price next to this one.
    reduced: Option<String>,
}

/// Returns the field of a category's standard price, or of a named one.
fn field_name(category: &Category, price: Option<&str>) -> String {
    format!("price-{}-{}", category.id, crate::client::api::encoded(price.unwrap_or_default()))
}

fn reduced_field(category: &Category) -> String {
    format!("reduced-{}", category.id)
}

/// Returns the fields of a category's further prices.
fn further_fields(category: &Category) -> impl Iterator<Item = String> {
    category.prices.iter().map(|named| field_name(category, Some(&named.name))).chain([reduced_field(category)])
}

fn saved_form(show: &Show) -> FormState {
    let value = |field: PriceField| (field.name, money::digits(field.saved_minor, show.currency.code()));
    FormState::of_owned(price_fields(show).into_iter().map(value).collect())
}

fn price_fields(show: &Show) -> Vec<PriceField> {
    let field = |category: &Category, name: Option<&str>, saved: &Amount| PriceField {
        name: field_name(category, name),
        label: name.map_or(category.name.to_string(), |name| format!("{}, {name}", category.name)),
        hint: format!("Now {}", show.price(saved)),
        saved_minor: saved.minor(show.currency).unwrap_or_default(),
        is_standard: name.is_none(),
        reduced: (show.is_draft() && category.prices.is_empty()).then(|| reduced_field(category)),
    };
    let mut fields = Vec::new();
    for category in show.categories() {
        fields.push(field(category, None, &category.price));
        for named in &category.prices {
            let mut own = field(category, Some(&named.name), &named.price);
            own.label.extend(named.set_of.map(|size| format!(", each of {size} people")));
            fields.push(own);
        }
    }
    fields
}

#[derive(Template)]
#[template(path = "sell_prices.html")]
struct PricesPage {
    chrome: Chrome,
    show: Show,
    fields: Vec<PriceField>,
    form_state: FormState,
    alert: String,
    all_dates: AllDates,
}

/// `GET /sell/shows/{id}/prices`
pub async fn show(visit: Visit, Path(id): Path<String>, uri: Uri) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    // A new standard price, or a percentage by which all prices change.
    let change = parameter(&uri, "change");
    let change = Some(change.trim()).filter(|typed| !typed.is_empty());
    let change = match change.map(|typed| Change::read("price", typed, show.currency.code())).transpose() {
        Ok(Some(Change::Price(price))) if price.currency != show.currency => {
            let alert = format!("This event is priced in {}.", show.currency);
            return with_alert(&visit, &id, http::StatusCode::BAD_REQUEST, alert).await;
        }
        Ok(change) => change,
        Err(error) => return with_alert(&visit, &id, error.status, error.message().into()).await,
    };
    let fields = price_fields(&show);
    let proposed = |field: &PriceField| match change {
        Some(Change::Price(price)) if field.is_standard => price.minor,
        Some(Change::Part(part)) => super::change::part_of(field.saved_minor, part),
        _ => field.saved_minor,
    };
    let mut form_state = saved_form(&show);
    for field in &fields {
        form_state.fill_in(&field.name, &money::digits(proposed(field), show.currency.code()));
    }
    let all_dates = AllDates::read(&visit, &show, None).await?;
    ok(&PricesPage { chrome: Chrome::new(&visit, "sell"), show, fields, form_state, alert: String::new(), all_dates })
}

/// Returns a category with the form's prices. A price that the form does not have stays.
fn body_of(form: &Form, show: &Show, category: &Category, names: DefaultNames) -> Result<Value, PageError> {
    let currency = show.currency;
    let price = |name: Option<&str>, saved: &Amount| match field_name(category, name) {
        field if form.fields().iter().any(|(sent, _)| *sent == field) => Ok(price_in(form, &field, currency)?.plain()),
        _ => Ok::<_, PageError>(saved.plain(show.currency.code())),
    };
    let mut prices = Vec::new();
    for named in &category.prices {
        prices.push(json!({ "name": named.name, "price": price(Some(&named.name), &named.price)? }));
    }
    let reduced = reduced_field(category);
    if prices.is_empty() && !form.get(&reduced).is_empty() {
        prices.push(json!({ "name": names.reduced, "price": price_in(form, &reduced, currency)?.plain() }));
    }
    Ok(json!({ "name": category.name, "price": price(None, &category.price)?, "prices": prices }))
}

/// Rejects a form with a conflict or an open question.
fn check(edits: &Edits, show: &Show) -> Result<(), PageError> {
    edits.check()?;
    let mut doubts = Vec::new();
    for category in show.categories() {
        let standard = field_name(category, None);
        doubts.extend(further_fields(category).filter_map(|field| above_standard(edits, show, [&field, &standard])));
    }
    edits.form.ask(doubts)
}

/// `POST /sell/shows/{id}/prices/save`: the form has amounts, so sending it twice changes nothing twice.
pub async fn save(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let edits = form.edits(&saved_form(&show));
    let form = &edits.form;
    let (mut alert, mut responses) = (String::new(), Vec::new());
    let is_step = form.get("step") == "next";
    let saved = async {
        check(&edits, &show)?;
        if is_step && all_dates::is_chosen(form) {
            super::new_show::stock_step::fill_other_drafts(&visit, &show).await?;
        }
        let names = DefaultNames::read(&visit).await;
        let bodies: Result<Vec<Value>, _> =
            show.categories().iter().map(|it| body_of(form, &show, it, names)).collect();
        for (category, body) in show.categories().iter().zip(bodies?) {
            let path = format!("/api{}/categories/{}{}", show.path(), category.id, all_dates::query(form));
            let request = visit.api.put(path, body).matching(category.version).uncounted();
            responses.push(request.send().await.inspect_err(|error| {
                alert =
                    format!("“{}” and the prices below it are not saved. {}", category.name, refusal_message(error));
            })?);
        }
        Ok::<_, PageError>(())
    };
    match saved.await {
        Ok(()) if is_step => Ok(crate::ui::visit::go(&format!("/sell{}?step=review", show.path()))),
        Ok(()) if all_dates::is_chosen(form) => Ok(saved_for(&id, form, &responses)),
        Ok(()) => Ok(back(&id, "prices")),
        Err(error) if error.is_correctable() => {
            let (chrome, show) = (Chrome::new(&visit, "sell"), own(&visit, &id).await?);
            let (fields, form_state) = (price_fields(&show), form.refused(&error));
            let all_dates = AllDates::read(&visit, &show, Some(form)).await?;
            if alert.is_empty() && !form_state.error("").is_empty() {
                alert = refusal_message(&error);
            }
            page(error.status, &PricesPage { chrome, show, fields, form_state, alert, all_dates })
        }
        Err(error) => Err(error),
    }
}
