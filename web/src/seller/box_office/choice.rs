//! The tickets that the counter's form offers, and the request for those that were chosen.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::shop::shows::times::{TIME, name_of};
use crate::ui::form::Form;
use crate::ui::money::{Amount, AmountExt};
use crate::ui::steps::{self, Step, Steps};
use crate::ui::views::{Category, NamedPrice, Show, set_label};
use crate::ui::when::{Moment, MomentExt};

/// The form has a field `count:KEY` for the number of tickets at each price, and `price:KEY` for the amount that it shows.
/// A key is `CATEGORY:NAME`. The current price has an empty name, and the standard price, if it differs, only `CATEGORY`.
const COUNT: &str = "count:";
const PRICE: &str = "price:";
/// The field `set:KEY` has the number of tickets in a set. The count of that key is then of sets.
const SET: &str = "set:";
/// The fields of the seats that are ticked on the map, and of the proposed ones. Their values are `TICKET:CATEGORY`.
const SEATS: [&str; 2] = ["seat", "ticket"];

/// Beside the map, this field names each category without seats.
const UNSEATED: &str = "unseated";

/// One price of one category.
pub struct Offer {
    key: String,
    pub category_id: String,
    pub name: String,
    /// `€12.00 · 40 left`
    pub details: String,
    pub amount: String,
    pub is_current: bool,
    pub is_seated: bool,
    pub is_add_on: bool,
    pub is_sold_out: bool,
    pub minor: u64,
    pub set_of: Option<u32>,
    /// Present for a current price that is not the standard one.
    pub steps: Option<Steps>,
    /// The [amounts](steps::amounts) of its category's next tickets.
    pub current_amounts: String,
}

impl Offer {
    /// Returns the prices of these categories that staff can sell at now.
    pub fn all<'a>(show: &Show, categories: impl Iterator<Item = &'a Category>, now_ms: u64) -> Vec<Offer> {
        let mut offers = Vec::new();
        for category in categories {
            let current = Offer::current(show, category);
            let has_steps = current.steps.is_some();
            offers.push(current);
            if has_steps {
                offers.push(Offer::new(
                    show,
                    category,
                    (category.id.to_string(), "standard price"),
                    &category.price,
                    None,
                ));
            }
            for named in category.prices.iter().filter(|named| !named.is_step() && is_open(named, now_ms)) {
                let key = format!("{}:{}", category.id, named.name);
                let mut offer = Offer::new(show, category, (key, &named.name), &named.price, named.left);
                if let Some(set) = set_label(show, named) {
                    offer.details = offer.details.replacen(&show.price(&named.price), &set, 1);
                }
                offers.push(Offer { set_of: named.set_of, ..offer });
            }
        }
        offers
    }

    fn current(show: &Show, category: &Category) -> Offer {
        let price_name = category.current_prices().next().and_then(|it| it.name.as_deref()).unwrap_or_default();
        let mut offer =
            Offer::new(show, category, (format!("{}:", category.id), price_name), category.current_amount(), None);
        for (step, next) in category.price_steps().zip(&category.next_prices) {
            let (left, next) = (step.left.unwrap_or_default(), show.price(&next.price));
            offer.details += &format!(" · {next} after {left} more");
        }
        Offer { is_current: true, steps: Steps::of(show, category), ..offer }
    }

    fn new(
        show: &Show,
        category: &Category,
        (key, price_name): (String, &str),
        price: &Amount,
        limit: Option<u32>,
    ) -> Offer {
        let left = category.free.min(limit.unwrap_or(u32::MAX));
        Offer {
            key,
            category_id: category.id.to_string(),
            name: if price_name.is_empty() {
                name_of(category)
            } else {
                format!("{} ({price_name})", name_of(category))
            },
            details: format!("{} · {left} left", show.price(price)),
            amount: price.plain(show.currency.code()),
            is_current: false,
            is_seated: category.seated,
            is_add_on: category.is_add_on(),
            is_sold_out: left == 0,
            minor: price.minor(show.currency).unwrap_or_default(),
            set_of: None,
            steps: None,
            current_amounts: steps::amounts(show, category),
        }
    }

    /// Returns whether it is a price that no discount lowers.
    pub fn is_named(&self) -> bool {
        price_name_of(&self.key).is_some_and(|name| !name.is_empty())
    }

    pub fn count_field(&self) -> String {
        format!("{COUNT}{}", self.key)
    }

    pub fn set_field(&self) -> String {
        format!("{SET}{}", self.key)
    }

    pub fn price_field(&self) -> String {
        format!("{PRICE}{}", self.key)
    }
}

/// Staff need no code, so `closed` does not tell.
fn is_open(named: &NamedPrice, now_ms: u64) -> bool {
    let has_come = |moment: &Moment| moment.ms().is_some_and(|ms| ms <= now_ms);
    named.from.as_ref().is_none_or(has_come) && !named.until.as_ref().is_some_and(has_come) && named.left != Some(0)
}

fn category_of(key: &str) -> &str {
    key.split_once(':').map_or(key, |(category, _)| category)
}

fn price_name_of(key: &str) -> Option<&str> {
    key.split_once(':').map(|(_, name)| name)
}

/// Returns the category, the key and the number of tickets of each count above 0.
pub fn counts(form: &Form) -> Result<Vec<(&str, &str, usize)>, PageError> {
    let mut counts = Vec::new();
    for (field, value) in form.fields().iter().filter(|(_, value)| !value.trim().is_empty()) {
        let Some(key) = field.strip_prefix(COUNT) else { continue };
        let size = form.get(&format!("{SET}{key}")).parse().unwrap_or(1);
        match value.trim().parse::<usize>().map(|count| count.saturating_mul(size)) {
            Ok(0) => {}
            Ok(count) => counts.push((category_of(key), key, count)),
            Err(_) => return Err(PageError::bad("invalid", "Enter the number of tickets as a whole number")),
        }
    }
    Ok(counts)
}

/// Returns the parts for `count` tickets of an offer, at the prices that the form has shown. They have these `seats`, or
/// else the best available.
fn priced(form: &Form, key: &str, count: usize, seats: Option<&[&str]>) -> Vec<Value> {
    let (category, name) = (category_of(key), price_name_of(key));
    let is_current = name == Some("");
    let mut prices = if is_current { steps::shown(form, category, count) } else { Vec::new() };
    // A complimentary ticket must not use up the limit of the current price.
    if prices.is_empty() || form.get("method") == "complimentary" {
        let price = if prices.is_empty() { form.get(&format!("{PRICE}{key}")) } else { "" };
        let name = name.filter(|_| !is_current).map(String::from);
        prices = vec![(Step { price: price.into(), name, left: None }, count)];
    }
    let mut seats = seats.map(|seats| seats.iter());
    let part = |(step, count): (Step, usize)| {
        let mut part = match &mut seats {
            Some(seats) => json!({ "ticketIds": seats.by_ref().take(count).collect::<Vec<_>>() }),
            None => json!({ "categoryId": category, "quantity": count }),
        };
        part["priceName"] = step.name.into();
        part["price"] = Some(step.price).filter(|price| !price.is_empty()).into();
        part
    };
    prices.into_iter().map(part).collect()
}

/// Returns the numbers and the buyer's details in a form or a query, which stay when staff go to the map or leave it.
pub fn typed(fields: &[(String, String)]) -> Vec<(String, String)> {
    let is_typed = |name: &str| name.starts_with(COUNT) || ["name", "email", "code", "payBy", TIME].contains(&name);
    fields.iter().filter(|(name, value)| is_typed(name) && !value.is_empty()).cloned().collect()
}

/// Returns the ticket and the category of each seat that a form names.
pub fn chosen_seats(form: &Form) -> impl Iterator<Item = (&str, &str)> {
    let chosen = form.fields().iter().filter(|(field, _)| SEATS.contains(&field.as_str()));
    chosen.filter_map(|(_, value)| value.split_once(':'))
}

/// Returns the `parts` of the form's order. With ticked seats, a count of their category says how many of them have that
/// price.
fn parts(form: &Form) -> Result<Vec<Value>, PageError> {
    let mut seats: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (seat, category) in chosen_seats(form) {
        seats.entry(category).or_default().push(seat);
    }
    let mut parts = Vec::new();
    for (category, key, count) in counts(form)? {
        let is_unseated = form.fields().iter().any(|(field, value)| field == UNSEATED && value == category);
        let names_seats = !form.get("seats").is_empty() && !is_unseated;
        let own = if names_seats { Some(seats.entry(category).or_default()) } else { seats.get_mut(category) };
        if own.as_ref().is_some_and(|own| own.len() < count) {
            let name = price_name_of(key).unwrap_or("standard price");
            return Err(PageError::bad("invalid", &format!("Tick a seat for each ticket at the price “{name}”")));
        }
        let own: Option<Vec<&str>> = own.map(|own| own.drain(..count).collect());
        parts.extend(priced(form, key, count, own.as_deref()));
    }
    for (category, own) in seats.iter().filter(|(_, own)| !own.is_empty()) {
        parts.extend(priced(form, &format!("{category}:"), own.len(), Some(own)));
    }
    if parts.is_empty() { Err(PageError::bad("required", "Choose at least one ticket")) } else { Ok(parts) }
}

/// Returns the body of the request that issues the form's tickets.
pub fn body(form: &Form) -> Result<Value, PageError> {
    let mut body = json!({ "parts": parts(form)?, "method": form.get("method"), "name": form.get("name") });
    for field in ["email", "code"].into_iter().filter(|field| !form.get(field).is_empty()) {
        body[field] = form.get(field).into();
    }
    // The page's script sends the total that it shows, in minor units.
    if let (Ok(minor), Ok(currency)) = (form.get("total").parse(), form.get("currency").parse()) {
        body["total"] = json!(Amount::new(minor, currency));
    }
    Ok(super::renewable::confirmed(form, body))
}
