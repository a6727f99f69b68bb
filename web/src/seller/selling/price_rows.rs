//! The rows of named prices in the form of a category: name and amount, and a period, a limit and a code.

use holdfast_intake::moment::{self, Zone};
use holdfast_ledger::limits::NAMED_PRICES_MAX;
use serde_json::{Value, json};

use super::category::{price_in, quantity_in};
use crate::client::error::PageError;
use crate::ui::form::{Form, FormState};
use crate::ui::money::AmountExt;
use crate::ui::time_field;
use crate::ui::views::{Category, NamedPrice, Show};
use crate::ui::when::{Moment, MomentExt};

/// Begins the name of the field [`PriceRow::previous`].
pub const PREVIOUS: &str = "pricePrevious";

/// The names of the fields of one row.
pub struct PriceRow {
    pub name: String,
    /// For a set, the amount for all its people.
    pub price: String,
    pub set_of: String,
    pub from: String,
    pub until: String,
    /// Whether the end moves with the start: `true`, `false`, or empty for only if it is the doors or the start.
    pub follows: String,
    /// The same for the beginning.
    pub from_follows: String,
    pub concession: String,
    pub limit: String,
    pub code: String,
    /// Hidden: the name under which the row's price is saved.
    pub previous: String,
}

pub fn zone_of(show: &Show) -> Zone {
    show.time_zone.as_deref().and_then(|name| Zone::read(name).ok()).unwrap_or_else(Zone::utc)
}

impl PriceRow {
    pub fn all() -> impl Iterator<Item = PriceRow> {
        (0..NAMED_PRICES_MAX).map(PriceRow::at)
    }

    pub fn at(number: usize) -> PriceRow {
        PriceRow {
            name: format!("priceName{number}"),
            price: format!("price{number}"),
            set_of: format!("priceSetOf{number}"),
            from: format!("priceFrom{number}"),
            until: format!("priceUntil{number}"),
            follows: format!("priceFollows{number}"),
            from_follows: format!("priceFromFollows{number}"),
            concession: format!("priceByNameOnly{number}"),
            limit: format!("priceLimit{number}"),
            code: format!("priceCode{number}"),
            previous: format!("{PREVIOUS}{number}"),
        }
    }

    /// Returns the fields that people fill in, each with its member in the API.
    pub fn members(&self) -> [(&'static str, &str); 7] {
        [
            ("name", self.name.as_str()),
            ("price", self.price.as_str()),
            ("setOf", self.set_of.as_str()),
            ("from", self.from.as_str()),
            ("until", self.until.as_str()),
            ("limit", self.limit.as_str()),
            ("code", self.code.as_str()),
        ]
    }

    pub fn has_rules(&self, form_state: &FormState) -> bool {
        self.members()[3..].iter().any(|(_, field)| !form_state.value(field).is_empty())
    }

    /// Returns the price that the row was filled in with.
    pub fn saved<'a>(&self, form_state: &FormState, category: Option<&'a Category>) -> Option<&'a NamedPrice> {
        category?.prices.iter().find(|named| named.name == form_state.value(&self.previous))
    }

    /// Returns the values of the fields for a saved price.
    pub fn values(self, show: &Show, named: &NamedPrice) -> [(String, String); 11] {
        let zone = zone_of(show);
        let time = |moment: Option<Moment>| moment.and_then(|moment| zone.field(moment.ms()?)).unwrap_or_default();
        [
            (self.name, named.name.to_string()),
            (self.price, named.set_price.unwrap_or(named.price).plain(show.currency.code())),
            (self.set_of, named.set_of.map(|size| size.to_string()).unwrap_or_default()),
            (self.from, time(named.from)),
            (self.until, time(named.until)),
            (self.limit, named.limit.map(|limit| limit.to_string()).unwrap_or_default()),
            (self.code, named.code.as_deref().unwrap_or_default().into()),
            (self.follows, named.follows_start.map(|follows| follows.to_string()).unwrap_or_default()),
            (self.from_follows, named.from_follows_start.map(|follows| follows.to_string()).unwrap_or_default()),
            (self.concession, if named.is_concession() { "yes" } else { "" }.into()),
            (self.previous, named.name.to_string()),
        ]
    }

    /// Returns whether the row is in the request. Without a name and an amount, its price is removed.
    pub fn is_filled(&self, form: &Form) -> bool {
        !form.get(&self.name).is_empty() || !form.get(&self.price).is_empty()
    }

    /// Returns whether its amount is for several people.
    pub fn is_set(&self, form: &Form) -> bool {
        !["", "1"].contains(&form.get(&self.set_of))
    }

    /// Returns the element of the category's `prices`.
    fn body(&self, form: &Form, show: &Show, category: Option<&Category>) -> Result<Value, PageError> {
        let limit = (!form.get(&self.limit).is_empty()).then(|| quantity_in(form, &self.limit)).transpose()?;
        let amount = price_in(form, &self.price, show.currency)?.plain();
        let (zone, saved) = (zone_of(show), self.saved(&form.form_state(), category));
        let time = |field: &str, saved: Option<Moment>| {
            time_field::read(form, field, Some(&zone), saved.and_then(|moment| moment.ms()))
        };
        let from = time(&self.from, saved.and_then(|named| named.from))?;
        let until = time(&self.until, saved.and_then(|named| named.until))?;
        let mut body = json!({
            "name": form.get(&self.name), "from": from.and_then(moment::rfc3339), "until": until.and_then(moment::rfc3339), "limit": limit,
            "code": form.raw(&self.code), "previousName": saved.map(|named| &named.name),
            "followsStart": follows_start(form, &self.follows, until, show),
            "fromFollowsStart": follows_start(form, &self.from_follows, from, show),
            "byNameOnly": !form.get(&self.concession).is_empty() && self.has_rules(&form.form_state()),
        });
        if self.is_set(form) {
            let invalid = |_| PageError::field(&self.set_of, "invalid", "Enter a number of people, such as 4");
            body["setOf"] = json!(form.get(&self.set_of).parse::<u32>().map_err(invalid)?);
        } else if saved.is_some_and(|named| named.set_of.is_some()) {
            body["setOf"] = Value::Null;
        }
        body[if self.is_set(form) { "setPrice" } else { "price" }] = json!(amount);
        Ok(body)
    }
}

/// Returns the `prices` of a new category, or of `category`.
pub fn named_prices(form: &Form, show: &Show, category: Option<&Category>) -> Result<Vec<Value>, PageError> {
    let mut prices = Vec::new();
    for row in PriceRow::all() {
        let is_new = form.get(&row.previous).is_empty();
        if form.get(&row.name).is_empty() && (row.is_filled(form) || is_new && row.has_rules(&form.form_state())) {
            return Err(PageError::field(&row.name, "required", "Name this price, such as Reduced"));
        }
        if row.is_filled(form) {
            prices.push(row.body(form, show, category)?);
        }
    }
    Ok(prices)
}

/// Returns whether a time of a period moves with the start. A cluster that cannot store that has no such `field`.
fn follows_start(form: &Form, field: &str, time_ms: Option<u64>, show: &Show) -> Option<bool> {
    time_ms.and(form.fields().iter().find(|(name, _)| name == field))?;
    let is_doors_or_start = [show.doors_at, Some(show.starts_at)].into_iter().flatten().any(|at| at.ms() == time_ms);
    Some(form.get(field).parse().unwrap_or(is_doors_or_start))
}

/// Moves the errors about `prices[1].limit` and the like to the fields of their rows.
pub fn name_fields(error: &mut PageError, form: &Form) {
    for (at, row) in PriceRow::all().filter(|row| row.is_filled(form)).enumerate() {
        for (member, field) in row.members().into_iter().chain([("setPrice", row.price.as_str())]) {
            let path = format!("prices[{at}].{member}");
            error.field_errors.iter_mut().filter(|it| it.field == path).for_each(|it| it.field = field.into());
        }
    }
}
