//! The forms of a discount. Their fields end with its id, which is empty for a new one.

use holdfast_intake::moment;
use holdfast_ledger::identity::normalised;
use holdfast_model::discounts::DiscountView;
use serde_json::{Value, json};

use super::category::{price_in, quantity_in};
use super::price_rows::zone_of;
use crate::client::error::PageError;
use crate::ui::form::{Edits, Form, FormState};
use crate::ui::money::{self, AmountExt};
use crate::ui::time_field;
use crate::ui::views::Show;
use crate::ui::when::MomentExt;

/// The fields beside which errors are shown.
const FIELDS: [&str; 10] =
    ["name", "off", "unit", "codes", "generate", "limit", "until", "ended", "production", "categories"];

/// Returns the errors of a form that are beside no field.
pub fn alerts<'a>(form_state: &'a FormState, id: &str) -> Vec<&'a str> {
    let fields = FIELDS.map(|name| format!("{name}{id}"));
    form_state.errors_beside(&fields.each_ref().map(String::as_str))
}

/// Returns the names of a show's categories, and the further ones that a discount has `listed`.
pub fn category_names<'a>(show: &'a Show, listed: &'a [String]) -> Vec<&'a str> {
    let mut names: Vec<&str> = show.categories().iter().map(|category| &*category.name).collect();
    for name in listed {
        if !names.contains(&name.as_str()) {
            names.push(name);
        }
    }
    names
}

/// Returns the values with which the form of a saved discount begins.
pub fn of_saved(discount: &DiscountView, show: &Show) -> FormState {
    let amount = discount.amount.zip(discount.currency).map(|(amount, currency)| amount.plain(currency.code()));
    let until = discount.until.and_then(|until| zone_of(show).field(until.ms()?));
    let unit = match discount.currency {
        None => "percent".into(),
        Some(currency) if currency == show.currency => "amount".into(),
        Some(currency) => currency.to_string(),
    };
    let values = [
        ("name", Some(discount.name.clone())),
        ("off", discount.percent.clone().or(amount)),
        ("unit", Some(unit)),
        ("limit", discount.limit.map(|limit| limit.to_string())),
        ("until", until),
        ("production", discount.production_id.map(|id| id.to_string())),
        ("categories", None),
    ];
    let categories = discount.categories.iter().map(|name| ("categories", Some(name.clone())));
    let named = |(name, value): (&str, Option<String>)| (format!("{name}{}", discount.id), value.unwrap_or_default());
    FormState::of_owned(categories.chain(values).map(named).collect())
}

/// Merges the form of a saved discount. Its number means nothing without its unit.
pub fn edits(form: &Form, discount: &DiscountView, show: &Show) -> Edits {
    let [off, unit] = ["off", "unit"].map(|name| format!("{name}{}", discount.id));
    form.edits_with_group(&of_saved(discount, show), &[&off, &unit])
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

    fn categories(self) -> Vec<&'a str> {
        let field = self.field("categories");
        let ticked = self.form.fields().iter().filter(|(name, value)| *name == field && !value.is_empty());
        ticked.map(|(_, value)| value.as_str()).collect()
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
        let currency = if self.get("unit") == "amount" { show.currency.code() } else { self.get("unit") };
        if let Ok(currency) = currency.parse() {
            body["amount"] = price_in(self.form, &self.field("off"), currency)?.plain().into();
            body["currency"] = json!(currency);
        } else {
            body["percent"] = self.get("off").into();
        }
        body["categories"] = self.categories().into();
        Ok(())
    }

    /// Returns the question about an amount that is above the price of a category to which it applies.
    fn above_price(self, show: &Show) -> Option<(String, String)> {
        let currency = (self.get("unit") == "amount").then_some(show.currency)?;
        let off = price_in(self.form, &self.field("off"), currency).ok()?;
        let names: Vec<String> = self.categories().into_iter().map(normalised).collect();
        let category = show.categories().iter().find(|category| {
            let applies =
                if names.is_empty() { !category.is_add_on() } else { names.contains(&normalised(&category.name)) };
            applies && category.price.minor(show.currency).is_some_and(|price| (1..off.minor).contains(&price))
        })?;
        let (off, price) = (money::shown(&off.plain(), show.currency.code()), show.price(&category.price));
        let message =
            format!("{off} is more than the {price} that “{}” costs. If that is right, save again", category.name);
        Some((self.field("off"), message))
    }

    pub fn new_discount(self, show: &Show) -> Result<Value, PageError> {
        let mut body = self.codes();
        self.add_rules(&mut body, show, None)?;
        self.add_terms(&mut body, show)?;
        body["productionId"] = json!(show.production_id.as_ref().filter(|_| self.get("everywhere").is_empty()));
        self.form.ask(self.above_price(show))?;
        Ok(body)
    }

    /// Returns the body with the edited fields.
    pub fn change(self, show: &Show, saved: &DiscountView, edits: &Edits) -> Result<Value, PageError> {
        edits.check_with(|name, value| match value {
            _ if name != self.field("production") => None,
            "" => Some("All my events"),
            id if show.production_id.is_some_and(|own| id.parse() == Ok(own)) => Some("The dates of this event"),
            _ => Some("The other event"),
        })?;
        let mut body = json!({});
        self.add_rules(&mut body, show, saved.until.and_then(|until| until.ms()))?;
        self.add_terms(&mut body, show)?;
        body["productionId"] = json!(Some(self.get("production")).filter(|id| !id.is_empty()));
        let is_edited = |name: &str| edits.has(&self.field(name));
        self.form.ask(self.above_price(show).filter(|_| is_edited("off") || is_edited("categories")))?;
        let fields = body.as_object_mut().ok_or_else(PageError::ours)?;
        fields.retain(|name, _| match name.as_str() {
            "percent" | "amount" | "currency" => is_edited("off"),
            "productionId" => is_edited("production"),
            name => is_edited(name),
        });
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
