//! The forms of a discount. Their fields end with its id, which is empty for a new one.

use holdfast_api::model::discounts::DiscountView;
use holdfast_intake::moment;
use serde_json::{Value, json};

use super::category::{price_in, quantity_in};
use super::price_rows::zone_of;
use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};
use crate::ui::money::AmountExt;
use crate::ui::time_field;
use crate::ui::views::Show;
use crate::ui::when::MomentExt;

/// The fields beside which errors are shown.
pub const FIELDS: [&str; 7] = ["name", "off", "codes", "generate", "limit", "until", "ended"];

/// Returns the values with which the form of a saved discount begins.
pub fn of_saved(discount: &DiscountView, show: &Show) -> FormState {
    let amount = discount.amount.zip(discount.currency).map(|(amount, currency)| amount.plain(currency.code()));
    let until = discount.until.and_then(|until| zone_of(show).field(until.ms()?));
    let values = [
        ("name", Some(discount.name.clone())),
        ("off", discount.percent.clone().or(amount)),
        ("unit", discount.currency.map(|currency| currency.to_string())),
        ("limit", discount.limit.map(|limit| limit.to_string())),
        ("until", until),
        ("production", discount.production_id.map(|id| id.to_string())),
    ];
    let categories = discount.categories.iter().map(|name| ("categories", Some(name.clone())));
    let named = |(name, value): (&str, Option<String>)| (format!("{name}{}", discount.id), value.unwrap_or_default());
    let values: Vec<(String, String)> = values.into_iter().chain(categories).map(named).collect();
    FormState::of(&values.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect::<Vec<_>>())
}

/// A form that was sent.
#[derive(Clone, Copy)]
pub struct DiscountForm<'a> {
    pub form: &'a Form,
    pub id: &'a str,
}

impl<'a> DiscountForm<'a> {
    fn field(self, name: &str) -> String {
        format!("{name}{}", self.id)
    }

    fn get(self, name: &str) -> &'a str {
        self.form.get(&self.field(name))
    }

    /// Returns the field that has its codes: those to end, or else those to add.
    fn codes_field(self) -> &'static str {
        if self.form.get("do") == "end-codes" { "ended" } else { "codes" }
    }

    fn typed_codes(self) -> Vec<&'a str> {
        let text = self.get(self.codes_field());
        // One code is ended at a time, so it may contain a comma.
        let separators: &[char] = if self.codes_field() == "ended" { &[] } else { &['\n', ',', ';'] };
        text.split(separators).map(str::trim).filter(|code| !code.is_empty()).collect()
    }

    /// Returns the body that adds or ends its codes.
    pub fn codes(self) -> Value {
        let mut body = json!({ "codes": Some(self.typed_codes()).filter(|codes| !codes.is_empty()) });
        if !self.get("generate").is_empty() {
            body["generate"] = self.get("generate").into();
        }
        body
    }

    /// Adds the limit and the end to a body.
    fn add_rules(self, body: &mut Value, show: &Show, saved_ms: Option<u64>) -> Result<(), PageError> {
        let limit =
            (!self.get("limit").is_empty()).then(|| quantity_in(self.form, &self.field("limit"))).transpose()?;
        let until = time_field::read(self.form, &self.field("until"), Some(&zone_of(show)), saved_ms)?;
        body["limit"] = json!(limit);
        body["until"] = json!(until.and_then(moment::rfc3339));
        Ok(())
    }

    /// Adds the name, the reduction and the categories to a body.
    fn add_terms(self, body: &mut Value, show: &Show) -> Result<(), PageError> {
        body["name"] = self.get("name").into();
        let currency = if self.get("unit") == "amount" { &show.currency } else { self.get("unit") };
        if let Ok(currency) = currency.parse() {
            body["amount"] = price_in(self.form, &self.field("off"), currency)?.plain().into();
            body["currency"] = json!(currency);
        } else {
            body["percent"] = self.get("off").into();
        }
        body["categories"] = self.form.form_state().all(&self.field("categories")).collect();
        Ok(())
    }

    pub fn new_discount(self, show: &Show) -> Result<Value, PageError> {
        let mut body = self.codes();
        self.add_rules(&mut body, show, None)?;
        self.add_terms(&mut body, show)?;
        body["productionId"] = json!(show.production_id.as_ref().filter(|_| self.get("everywhere").is_empty()));
        Ok(body)
    }

    /// Returns the body of a change.
    pub fn change(self, show: &Show, saved: &DiscountView) -> Result<Value, PageError> {
        let mut body = json!({});
        self.add_rules(&mut body, show, saved.until.and_then(|until| until.ms()))?;
        self.add_terms(&mut body, show)?;
        body["productionId"] = json!(Some(self.get("production")).filter(|id| !id.is_empty()));
        Ok(body)
    }

    /// Returns the form as it was sent, with the API's errors beside its own fields.
    pub fn rejected(self, mut error: PageError) -> FormState {
        for it in &mut error.field_errors {
            let at = it.in_list("codes").map(|(at, _)| at);
            if let Some(code) = at.and_then(|at| self.typed_codes().get(at).copied()) {
                it.message = format!("“{code}”: {}", it.message);
            }
            it.field = match it.field.as_str() {
                "percent" | "amount" => self.field("off"),
                field if field == "codes" || at.is_some() => self.field(self.codes_field()),
                field if FIELDS.contains(&field) => self.field(field),
                field => field.into(),
            };
        }
        self.form.refused(&error)
    }
}
