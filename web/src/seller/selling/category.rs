//! The form of a category: standing with a capacity, or seated with seats from a plan, and its prices.

use askama::Template;
use axum::extract::Path;
use axum::response::Response;
use holdfast_intake::price::Price;
use holdfast_ledger::limits::{CAPACITY_MAX, NAMED_PRICES_MAX};
use holdfast_ledger::money::Currency;
use holdfast_model::labels::in_one_line;
use http::Uri;
use serde_json::{Value, json};

use super::add_on;
use super::all_dates::{self, AllDates};
use super::all_times;
use super::days::{self, DAYS};
use super::price_rows::{PREVIOUS, PriceRow, name_fields, named_prices};
use super::show::{own, saved_for};
use crate::client::api::encoded;
use crate::client::error::PageError;
use crate::ui::chrome::{Chrome, ok, page};
use crate::ui::form::{Edits, Form, FormState, fresh_key};
use crate::ui::money::Grouped;
use crate::ui::money::{self, AmountExt};
use crate::ui::price;
use crate::ui::refusal_message::refusal_message;
use crate::ui::views::{Category, Show, price_label};
use crate::ui::visit::Visit;

/// Empty rows for additional named prices.
const SPARE_PRICES: usize = 3;
/// The meanings of a time of a period, with their labels.
const ENDS: [(&str, &str); 3] = [
    ("", "Is fixed, unless it is the doors or the start"),
    ("true", "Moves with the start"),
    ("false", "Is a fixed time"),
];

#[derive(Template)]
#[template(path = "sell_category.html")]
struct CategoryPage {
    chrome: Chrome,
    show: Show,
    /// The category that is changed; `None` for a new one.
    category: Option<Category>,
    all_dates: AllDates,
    form_state: FormState,
    alert: String,
    key: String,
}

impl CategoryPage {
    async fn new(
        visit: &Visit,
        show: Show,
        category: Option<Category>,
        form_state: FormState,
        sent: Option<&Form>,
    ) -> Result<CategoryPage, PageError> {
        Ok(CategoryPage {
            all_dates: AllDates::read(visit, &show, sent).await?,
            chrome: Chrome::new(visit, "sell"),
            show,
            category,
            form_state,
            alert: String::new(),
            key: fresh_key(),
        })
    }

    fn is_slot(&self) -> bool {
        self.category.as_ref().is_some_and(|category| category.entry.is_some())
    }

    fn price_hint(&self) -> String {
        format!(
            "In {}, all in; 0 for free tickets. Tickets that are held or sold keep their price.",
            self.show.currency
        )
    }

    fn add_on_limit_hint(&self) -> String {
        format!("Leave it empty for the event’s limit of {}.", self.show.tickets_per_buyer_max.unwrap_or_default())
    }

    /// Returns the rows that are filled in, and a few empty ones.
    fn rows(&self) -> Vec<PriceRow> {
        let is_used = |row: &PriceRow| row.members().iter().any(|(_, field)| !self.form_state.value(field).is_empty());
        let used = PriceRow::all().enumerate().filter(|(_, row)| is_used(row)).map(|(at, _)| at + 1).max();
        PriceRow::all().take(used.unwrap_or(0) + SPARE_PRICES).collect()
    }

    /// Returns whether a row has the first error.
    fn is_open(&self, row: &PriceRow) -> bool {
        let has_error =
            |row: &PriceRow| row.members().iter().any(|(_, field)| !self.form_state.error(field).is_empty());
        PriceRow::all().find(has_error).is_some_and(|first| first.name == row.name)
    }

    /// Returns the amount and the rules of a saved price, or else the amount that was typed.
    fn summary(&self, row: &PriceRow) -> String {
        let saved = row.saved(&self.form_state, self.category.as_ref()).filter(|_| !self.form_state.is_refused());
        match saved.zip(self.category.as_ref()) {
            Some((named, category)) => {
                in_one_line(&[price_label(&self.show, named), self.show.rule_label(category, named)])
            }
            None => self.form_state.value(&row.price).into(),
        }
    }

    fn limit_hint(&self, row: &PriceRow) -> String {
        let saved = row.saved(&self.form_state, self.category.as_ref());
        match saved.and_then(|named| named.limit.zip(named.left)) {
            Some((limit, left)) => format!("{} held or sold so far. Each date has its own count.", limit - left),
            None => "The most tickets at this price, on each date.".into(),
        }
    }

    /// Returns the link that carries the saved code of a row.
    fn link(&self, row: &PriceRow) -> Option<String> {
        let code = row.saved(&self.form_state, self.category.as_ref())?.code.as_deref()?;
        Some(self.chrome.absolute(&format!("{}?code={}", self.show.path(), encoded(code))))
    }
}

/// Returns the form of a saved category. Its prices keep the rows that they have in the form that was `sent`.
fn form_state_of(show: &Show, category: &Category, sent: &Form) -> FormState {
    let mut values = vec![
        ("name".to_string(), category.name.to_string()),
        ("price".into(), category.price.plain(show.currency.code())),
        ("kind".into(), if category.seated { "seated" } else { "standing" }.into()),
        ("capacity".into(), if category.seated { String::new() } else { category.capacity.to_string() }),
        ("byNameOnly".into(), if category.by_name_only.is_some() { "yes" } else { "" }.into()),
        ("codeOnly".into(), if category.code_only.is_some() { "yes" } else { "" }.into()),
        ("taxRate".into(), category.tax_rate().into()),
    ];
    values.extend(days::values(category.days.as_deref()));
    values.extend(add_on::values(show, category));
    let names: Vec<&str> = category.prices.iter().map(|named| &*named.name).collect();
    for (row, named) in sent.rows_of(PREVIOUS, &names, NAMED_PRICES_MAX).into_iter().zip(&category.prices) {
        values.extend(PriceRow::at(row).values(show, named));
    }
    FormState::of_owned(values)
}

/// Reads a price of a show that sells in `currency`. It may be 0.
pub fn price_in(form: &Form, field: &str, currency: Currency) -> Result<Price, PageError> {
    match price::amount(form, field, currency)? {
        price if price.currency == currency => Ok(price),
        _ => Err(PageError::field(field, "currency_differs", &format!("This event is priced in {currency}"))),
    }
}

/// Returns the question about a further price that is above the standard one, unless both are saved already.
pub fn above_standard(edits: &Edits, show: &Show, [field, standard]: [&str; 2]) -> Option<(String, String)> {
    let currency = show.currency;
    let [own, usual] = [field, standard].map(|field| price_in(&edits.form, field, currency).ok());
    let (own, usual) = own.zip(usual).filter(|(own, usual)| own.minor > usual.minor)?;
    let [own, usual] = [own, usual].map(|price| money::shown(&price.plain(), currency.code()));
    let message = format!("{own} is more than the standard price of {usual}. If that is right, save again");
    (!edits.keeps(field) || !edits.keeps(standard)).then(|| (field.into(), message))
}

/// Reads a number of standing tickets: `2000`, or in groups of three as in `2,000` and `2.000`.
pub fn quantity_in(form: &Form, field: &str) -> Result<u32, PageError> {
    let groups: Vec<&str> = form.get(field).split([',', '.', ' ', '\'', '\u{a0}', '\u{202f}']).collect();
    let quantity = groups.concat().parse().ok().filter(|_| groups[1..].iter().all(|group| group.len() == 3));
    let invalid =
        || PageError::field(field, "invalid", "Enter the number of tickets, such as 2000, and at most a million");
    quantity.filter(|quantity| *quantity <= CAPACITY_MAX).ok_or_else(invalid)
}

fn body_of(form: &Form, show: &Show, category: Option<&Category>) -> Result<Value, PageError> {
    let prices = named_prices(form, show, category)?;
    let price = price_in(form, "price", show.currency)?.plain();
    // A new category that does not ask for it gets the default for its name.
    let by_name_only = Some(!form.get("byNameOnly").is_empty()).filter(|is_ticked| *is_ticked || category.is_some());
    let mut body = json!({ "name": form.get("name"), "price": price, "prices": prices, "byNameOnly": by_name_only });
    body["codeOnly"] = json!(!form.get("codeOnly").is_empty());
    body["taxRate"] = json!(Some(form.get("taxRate")).filter(|rate| !rate.is_empty()).unwrap_or("0"));
    if form.get("kind") != "seated" {
        body["capacity"] = json!(quantity_in(form, "capacity")?);
        if let Some(days) = days::read(form)? {
            body[DAYS] = days;
        }
        add_on::add_to(&mut body, form, show, category)?;
    }
    Ok(body)
}

/// Returns the body of a form that has neither a conflict nor an open question.
fn checked_body(edits: &Edits, show: &Show, category: Option<&Category>) -> Result<Value, PageError> {
    edits.check_with(|name, value| match name.contains("Follows") {
        true => ENDS.iter().find(|(own, _)| *own == value).map(|(_, label)| *label),
        false => days::label(name, value),
    })?;
    let body = body_of(&edits.form, show, category)?;
    let single = PriceRow::all().filter(|row| !row.is_set(&edits.form));
    edits.form.ask(single.filter_map(|row| above_standard(edits, show, [&row.price, "price"])))?;
    Ok(body)
}

/// Saves the form as a new category or as `category`, or deletes that.
async fn put(visit: &Visit, show: Show, category: Option<Category>, form: &Form) -> Result<Response, PageError> {
    let edits = form.edits(&category.as_ref().map(|it| form_state_of(&show, it, form)).unwrap_or_default());
    let form = &edits.form;
    let (path, dates) = (format!("/api{}/categories", show.path()), all_dates::query(form));
    let mut responses = Vec::new();
    let saved = match (checked_body(&edits, &show, category.as_ref()), &category) {
        (_, Some(category)) if form.get("do") == "delete" => {
            visit.api.delete(format!("{path}/{}{dates}", category.id)).send().await
        }
        (Ok(body), Some(category)) => match all_times::apply(visit, (&show, category), &edits, &body).await {
            Ok(others) => {
                responses = others;
                visit.api.put(format!("{path}/{}{dates}", category.id), body).matching(category.version).send().await
            }
            Err(error) => Err(error),
        },
        (Ok(body), None) => visit.api.post(format!("{path}{dates}"), body).once(form.get("key")).send().await,
        (Err(error), _) => Err(error),
    };
    let mut error = match saved {
        Ok(response) => {
            responses.push(response);
            return Ok(saved_for(&show.id.to_string(), form, &responses));
        }
        Err(error) if error.is_correctable() => error,
        Err(error) => return Err(error),
    };
    name_fields(&mut error, form);
    let mut shown = CategoryPage::new(visit, show, category, form.refused(&error), Some(form)).await?;
    let rows = shown.rows();
    let mut fields = vec!["name", "price", "capacity", "taxRate", DAYS, add_on::LIMIT, add_on::SALE_END];
    fields.extend(rows.iter().flat_map(|row| row.members().map(|(_, field)| field)));
    if !shown.form_state.errors_beside(&fields).is_empty() {
        shown.alert = refusal_message(&error);
    }
    page(error.status, &shown)
}

async fn own_category(visit: &Visit, show: &str, id: &str) -> Result<(Show, Category), PageError> {
    let show = own(visit, show).await?;
    let category = show.category(id).cloned().ok_or_else(PageError::no_page)?;
    Ok((show, category))
}

/// `GET /sell/shows/{id}/categories/new`
pub async fn new(visit: Visit, Path(id): Path<String>) -> Result<Response, PageError> {
    let show = own(&visit, &id).await?;
    let like = show.categories().first().filter(|_| show.tax_rate().is_empty());
    let form_state =
        FormState::of(&[("kind", "standing"), ("taxRate", like.map_or(show.tax_rate(), Category::tax_rate))]);
    ok(&CategoryPage::new(&visit, show, None, form_state, None).await?)
}

/// `POST /sell/shows/{id}/categories/new`
pub async fn create(visit: Visit, Path(id): Path<String>, form: Form) -> Result<Response, PageError> {
    put(&visit, own(&visit, &id).await?, None, &form).await
}

/// `GET /sell/shows/{id}/categories/{category}/edit`. With `times=all`, "Apply to all times" is ticked.
pub async fn edit(visit: Visit, Path((show, id)): Path<(String, String)>, uri: Uri) -> Result<Response, PageError> {
    let (show, category) = own_category(&visit, &show, &id).await?;
    let mut form_state = form_state_of(&show, &category, &Form::default());
    if uri.query() == Some("times=all") {
        form_state.fill_in("allTimes", "yes");
    }
    ok(&CategoryPage::new(&visit, show, Some(category), form_state, None).await?)
}

/// `POST /sell/shows/{id}/categories/{category}/edit`
pub async fn save(visit: Visit, Path((show, id)): Path<(String, String)>, form: Form) -> Result<Response, PageError> {
    let (show, category) = own_category(&visit, &show, &id).await?;
    put(&visit, show, Some(category), &form).await
}
