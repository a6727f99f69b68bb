//! The rows of prices in the form of a season.

use holdfast_intake::moment::{self, Zone};
use holdfast_ledger::limits::SEASON_PRICES_MAX;
use holdfast_ledger::money::Currency;
use holdfast_model::seasons::{SeasonPriceView, SeasonView};
use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};
use crate::ui::money::AmountExt;
use crate::ui::when::{Moment, MomentExt};
use crate::ui::{price, time_field};

/// The fields of a price in the API. Each has a field in every row.
const FIELDS: [&str; 7] = ["category", "name", "total", "from", "until", "limit", "code"];

/// A row, by its number.
#[derive(Clone, Copy)]
pub struct Row(pub usize);

/// Returns a time as its field has it.
pub fn time_in(zone: &Zone, moment: Option<Moment>) -> String {
    moment.and_then(|moment| zone.field(moment.ms()?)).unwrap_or_default()
}

/// Reads a field's time for the API. `saved` is the one that the form was filled in with.
pub fn read_time(form: &Form, field: &str, zone: &Zone, saved: Option<Moment>) -> Result<Option<String>, PageError> {
    Ok(time_field::read(form, field, Some(zone), saved.and_then(|moment| moment.ms()))?.and_then(moment::rfc3339))
}

impl Row {
    pub fn all() -> impl Iterator<Item = Row> {
        (0..SEASON_PRICES_MAX).map(Row)
    }

    pub fn field(self, name: &str) -> String {
        format!("{name}{}", self.0)
    }

    pub fn fields(self) -> [String; 7] {
        FIELDS.map(|name| self.field(name))
    }

    pub fn has_rules(self, form_state: &FormState) -> bool {
        self.fields()[3..].iter().any(|field| !form_state.is(field, ""))
    }

    /// Returns the fields with the values of a saved price.
    pub fn values(
        self,
        season: &SeasonView,
        price: &SeasonPriceView,
    ) -> impl Iterator<Item = (String, String)> + use<> {
        let zone = season.venue().zone();
        self.fields().into_iter().zip([
            price.category.clone(),
            price.name.clone(),
            price.total.plain(season.currency.code()),
            time_in(&zone, price.from),
            time_in(&zone, price.until),
            price.limit.map(|limit| limit.to_string()).unwrap_or_default(),
            price.code.clone().unwrap_or_default(),
        ])
    }

    /// Returns the rows that are in the request. Without a total, a row's price is removed.
    pub fn filled(form: &Form) -> impl Iterator<Item = Row> {
        Row::all().filter(|row| !form.get(&row.field("total")).is_empty())
    }

    /// Returns its element of `prices`.
    pub fn body(
        self,
        form: &Form,
        (currency, zone): (Currency, &Zone),
        saved: Option<&SeasonPriceView>,
    ) -> Result<Value, PageError> {
        let [category, name, total, from, until, limit, code] = self.fields();
        let given = |field: &str| Some(form.get(field)).filter(|text| !text.is_empty());
        let number = given(&limit).map(str::parse::<u32>).transpose();
        Ok(json!({
            "category": form.get(&category),
            "name": form.get(&name),
            "total": price::amount(form, &total, currency)?.plain(),
            "from": read_time(form, &from, zone, saved.and_then(|price| price.from))?,
            "until": read_time(form, &until, zone, saved.and_then(|price| price.until))?,
            "limit": number.map_err(|_| PageError::field(&limit, "invalid", "Enter a whole number"))?,
            "code": given(&code),
        }))
    }
}

/// Moves the errors about `prices[1].total` and the like to the fields of their rows.
pub fn name_fields(error: &mut PageError, form: &Form) {
    for field_error in &mut error.field_errors {
        let Some((at, name)) = field_error.in_list("prices") else { continue };
        let name = if FIELDS.contains(&name) { name } else { "total" };
        if let Some(field) = Row::filled(form).nth(at).map(|row| row.field(name)) {
            field_error.field = field;
        }
    }
}
