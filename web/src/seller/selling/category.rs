//! The form of a category: standing with a capacity, or seated with seats from a plan, and its prices.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::price::{self, Expected, Price};
use holdfast_ledger::limits::{CAPACITY_MAX, NAMED_PRICES_MAX};
use holdfast_ledger::money::Currency;
use serde_json::{Value, json};

use super::show::{back, own};
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Form, FormState, fresh_key};
use crate::ui::money::AmountExt;
use crate::ui::refusal_words::refusal_words;
use crate::ui::views::{Category, Show};
use crate::ui::visit::Visit;

/// Empty rows for additional named prices.
const SPARE_PRICES: usize = 2;

/// Returns the fields of the name and the amount of a named price.
fn price_fields(number: usize) -> (String, String) {
    (format!("priceName{number}"), format!("price{number}"))
}

#[derive(Template)]
#[template(path = "sell_category.html")]
struct CategoryPage {
    chrome: Chrome,
    show: Show,
    /// The category that is changed; `None` for a new one.
    category: Option<Category>,
    sheet: FormState,
    alert: String,
    key: String,
}

impl CategoryPage {
    fn new(visit: &Visit, show: Show, category: Option<Category>, sheet: FormState) -> CategoryPage {
        CategoryPage {
            chrome: Chrome::new(visit, "sell"),
            show,
            category,
            sheet,
            alert: String::new(),
            key: fresh_key(),
        }
    }

    fn price_hint(&self) -> String {
        format!(
            "In {}, all in; 0 for free tickets. Tickets that are held or sold keep their price.",
            self.show.currency
        )
    }

    fn named_prices(&self) -> Vec<(String, String)> {
        let saved = self.category.as_ref().map_or(0, |category| category.prices.len());
        (0..NAMED_PRICES_MAX.min(saved + SPARE_PRICES)).map(price_fields).collect()
    }
}

fn sheet_of(show: &Show, category: &Category) -> FormState {
    let mut values = vec![
        ("name".to_string(), category.name.clone()),
        ("price".into(), category.price.plain(&show.currency)),
        ("kind".into(), if category.seated { "seated" } else { "standing" }.into()),
        ("capacity".into(), category.capacity.0.to_string()),
        ("byNameOnly".into(), if category.by_name_only { "yes" } else { "" }.into()),
    ];
    for (number, named) in category.prices.iter().enumerate() {
        let (name, price) = price_fields(number);
        values.extend([(name, named.name.clone()), (price, named.price.plain(&show.currency))]);
    }
    FormState::of(&values.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect::<Vec<_>>())
}

/// Reads a price of a show that sells in `currency`. It may be 0.
pub fn price_in(form: &Form, field: &str, currency: Currency) -> Result<Price, PageError> {
    match price::read(form.get(field), Expected::chosen(currency)) {
        Ok(price) if price.currency == currency => Ok(price),
        Ok(_) => Err(PageError::field(field, "currency_differs", &format!("This event is priced in {currency}"))),
        Err(error) => Err(PageError::field(field, error.code, &error.message)),
    }
}

/// Reads a number of standing tickets: `2000`, or in groups of three as in `2,000` and `2.000`.
pub fn quantity_in(form: &Form, field: &str) -> Result<u32, PageError> {
    let groups: Vec<&str> = form.get(field).split([',', '.', ' ', '\'', '\u{a0}', '\u{202f}']).collect();
    let quantity = groups.concat().parse().ok().filter(|_| groups[1..].iter().all(|group| group.len() == 3));
    let invalid =
        || PageError::field(field, "invalid", "Enter the number of tickets, such as 2000, and at most a million");
    quantity.filter(|quantity| *quantity <= CAPACITY_MAX).ok_or_else(invalid)
}

fn body_of(form: &Form, show: &Show) -> Result<Value, PageError> {
    let currency: Currency = show.currency.parse().map_err(|_| PageError::ours())?;
    let amount = |field: &str| price_in(form, field, currency).map(|price| price.plain());
    let mut prices = Vec::new();
    for (name, price) in (0..NAMED_PRICES_MAX).map(price_fields) {
        match (form.get(&name), form.get(&price)) {
            ("", "") => {}
            ("", _) => return Err(PageError::field(&name, "required", "Name this price, such as Reduced")),
            (name, _) => prices.push(json!({ "name": name, "price": amount(&price)? })),
        }
    }
    let by_name_only = !form.get("byNameOnly").is_empty();
    let mut body =
        json!({ "name": form.get("name"), "price": amount("price")?, "prices": prices, "byNameOnly": by_name_only });
    if form.get("kind") != "seated" {
        body["capacity"] = json!(quantity_in(form, "capacity")?);
    }
    Ok(body)
}

/// Saves the form as a new category, or as `category`.
async fn put(visit: &Visit, show: Show, category: Option<Category>, form: &Form) -> Result<Response, PageError> {
    let path = format!("/api{}/categories", show.path());
    let saved = match (body_of(form, &show), &category) {
        (Ok(body), Some(category)) => visit.api.put(format!("{path}/{}", category.id), body).send().await,
        (Ok(body), None) => visit.api.post(path, body).once(form.get("key")).send().await,
        (Err(error), _) => Err(error),
    };
    let error = match saved {
        Ok(_) => return Ok(back(&show.id, "saved")),
        Err(error) if error.is_correctable() => error,
        Err(error) => return Err(error),
    };
    let mut shown = CategoryPage::new(visit, show, category, form.refused(&error));
    let named = shown.named_prices();
    let mut fields = vec!["name", "price", "capacity"];
    fields.extend(named.iter().flat_map(|(name, price)| [name.as_str(), price.as_str()]));
    if !shown.sheet.errors_beside(&fields).is_empty() {
        shown.alert = refusal_words(&error);
    }
    page(error.status, &shown)
}

async fn own_category(visit: &Visit, show: &str, id: &str) -> Result<(Show, Category), PageError> {
    let show = own(visit, show).await?;
    let category = show.categories.iter().find(|category| category.id == id).cloned().ok_or_else(PageError::no_page)?;
    Ok((show, category))
}

/// `GET /sell/shows/{id}/categories/new`
pub async fn new(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    ok(&CategoryPage::new(&visit, own(&visit, &id).await?, None, FormState::of(&[("kind", "standing")])))
}

/// `POST /sell/shows/{id}/categories/new`
pub async fn create(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    put(&visit, own(&visit, &id).await?, None, &form).await
}

/// `GET /sell/shows/{id}/categories/{category}/edit`
pub async fn edit(visit: Visit, Path((show, id)): Path<(String, String)>) -> Result<Response, PageError> {
    let (show, category) = own_category(&visit, &show, &id).await?;
    let sheet = sheet_of(&show, &category);
    ok(&CategoryPage::new(&visit, show, Some(category), sheet))
}

/// `POST /sell/shows/{id}/categories/{category}/edit`
pub async fn save(visit: Visit, Path((show, id)): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
    let (show, category) = own_category(&visit, &show, &id).await?;
    put(&visit, show, Some(category), &form).await
}
