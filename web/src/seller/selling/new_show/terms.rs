//! What a line of tickets has besides its standard price: named prices, and whether buyers have to choose it. The tax
//! rate and the names of the prices are the same for all lines.
//! Only the released form, which had no steps, sends them.

use holdfast_intake::price::Price;
use holdfast_ledger::entities::{TaxRate, TaxRateError};
use holdfast_ledger::identity::normalised;
use holdfast_ledger::limits::{NAMED_PRICES_MAX, PRICE_NAME_CHARS_MAX};
use holdfast_ledger::money::Currency;
use serde_json::{Value, json};

use super::lines::{BLOCKS, KINDS};
use crate::client::error::PageError;
use crate::seller::selling::category::price_in;
use crate::seller::selling::details::TAX_RATE;
use crate::ui::form::{Form, FormState};

/// Returns the field with the name of a named price.
fn name_field(number: usize) -> String {
    format!("priceName{number}")
}

/// Returns the field with the amount of a named price, in the line whose standard price is in the field `price`.
fn amount_field(price: &str, number: usize) -> String {
    format!("{price}Named{number}")
}

/// Returns the checkbox of a line that only buyers who choose it get.
fn choice_field(price: &str) -> String {
    format!("{price}Only")
}

/// Returns the fields that a line has besides its own.
fn fields_of_line(price: &str) -> impl Iterator<Item = String> {
    (0..NAMED_PRICES_MAX).map(|number| amount_field(price, number)).chain([choice_field(price)])
}

/// The prices of one line.
#[derive(PartialEq)]
pub struct Terms {
    pub price: Price,
    named: Vec<(String, Price)>,
    by_name_only: bool,
}

impl Terms {
    /// Reads the line whose standard price is in the field `price`. `first` names a first named price without a name.
    pub fn read(form: &Form, price: &str, currency: Currency, first: &str) -> Result<Terms, PageError> {
        let by_name_only = !form.get(&choice_field(price)).is_empty();
        let mut terms = Terms { price: price_in(form, price, currency)?, named: Vec::new(), by_name_only };
        for number in (0..NAMED_PRICES_MAX).filter(|number| !form.get(&amount_field(price, *number)).is_empty()) {
            let field = name_field(number);
            let name = Some(form.get(&field)).filter(|name| !name.is_empty()).or((number == 0).then_some(first));
            let name = name.ok_or_else(|| PageError::field(&field, "required", "Name this price, such as Child"))?;
            if name.chars().count() > PRICE_NAME_CHARS_MAX {
                return Err(PageError::field(&field, "too_long", "Enter a shorter name"));
            }
            if terms.named.iter().any(|(other, _)| normalised(other) == normalised(name)) {
                return Err(PageError::field(&field, "invalid", "Another price has this name. Choose another"));
            }
            terms.named.push((name.to_string(), price_in(form, &amount_field(price, number), currency)?));
        }
        Ok(terms)
    }

    /// Returns the body of `POST /api/shows/{id}/categories` for a seated category.
    pub fn category(&self, form: &Form, name: &str) -> Result<Value, PageError> {
        let prices: Vec<Value> =
            self.named.iter().map(|(name, it)| json!({ "name": name, "price": it.plain() })).collect();
        let by_name_only = self.by_name_only || holdfast_intake::display::names_wheelchair_spaces(name);
        let mut body =
            json!({ "name": name, "price": self.price.plain(), "prices": prices, "byNameOnly": by_name_only });
        if !form.get(TAX_RATE).is_empty() {
            let invalid = |error: TaxRateError| PageError::field(TAX_RATE, "invalid", &error.to_string());
            body[TAX_RATE] = json!(form.get(TAX_RATE).parse::<TaxRate>().map_err(invalid)?.to_string());
        }
        Ok(body)
    }
}

pub fn fields() -> Vec<String> {
    let prices = KINDS.all().map(|[_, price, _]| price).chain(BLOCKS.all().map(|[.., price]| price));
    let of_lines = prices.flat_map(|price| fields_of_line(&price).collect::<Vec<_>>());
    (0..NAMED_PRICES_MAX).map(name_field).chain(of_lines).collect()
}

/// Returns the fields that a form has filled in, so that its preview can send them again.
pub fn sent(form_state: &FormState) -> Vec<(String, &str)> {
    fields()
        .into_iter()
        .map(|name| (name.clone(), form_state.value(&name)))
        .filter(|(_, value)| !value.is_empty())
        .collect()
}
