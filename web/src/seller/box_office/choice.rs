//! The tickets that the counter's form offers, and the request for those that were chosen.

use serde_json::{Value, json};

use crate::client::error::PageError;
use crate::ui::form::Form;
use crate::ui::money::{Amount, AmountExt};
use crate::ui::views::{Category, NamedPrice, Show};
use crate::ui::when::{Moment, MomentExt};

/// The form has a field `count:CATEGORY:NAME` for the number of tickets at each price, and `price:CATEGORY:NAME` for the
/// amount that it shows. The standard price has an empty name.
const COUNT: &str = "count:";
const PRICE: &str = "price:";
/// The field of the ticked seats. Its values are `TICKET:CATEGORY`.
const SEAT: &str = "ticket";

/// One price of one category.
pub struct Offer {
    /// `CATEGORY:NAME`
    key: String,
    pub name: String,
    /// `€12.00 · 40 left`
    pub details: String,
    pub amount: String,
    pub is_standard: bool,
    pub is_sold_out: bool,
    pub minor: u64,
    /// The standard price of its category.
    pub standard_minor: u64,
}

impl Offer {
    /// Returns the prices of these categories that staff can sell at now.
    pub fn all<'a>(show: &Show, categories: impl Iterator<Item = &'a Category>, now_ms: u64) -> Vec<Offer> {
        let mut offers = Vec::new();
        for category in categories {
            offers.push(Offer::new(show, category, None));
            let open = category.prices.iter().filter(|named| is_open(named, now_ms));
            offers.extend(open.map(|named| Offer::new(show, category, Some(named))));
        }
        offers
    }

    fn new(show: &Show, category: &Category, named: Option<&NamedPrice>) -> Offer {
        let price = named.map_or(&category.price, |named| &named.price);
        let minor = |amount: &Amount| amount.minor_in(&show.currency).unwrap_or_default();
        let left = category.counts.free.0.min(named.and_then(|named| named.left).map_or(u64::MAX, u64::from));
        Offer {
            key: format!("{}:{}", category.id, named.map_or("", |named| named.name.as_str())),
            name: named.map_or_else(|| category.name.clone(), |named| format!("{} ({})", category.name, named.name)),
            details: format!("{} · {left} left", show.price(price)),
            amount: price.plain(&show.currency),
            is_standard: named.is_none(),
            is_sold_out: left == 0,
            minor: minor(price),
            standard_minor: minor(&category.price),
        }
    }

    pub fn count_field(&self) -> String {
        format!("{COUNT}{}", self.key)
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

/// Returns the category, the price's name and the number of each count above 0.
pub fn counts(form: &Form) -> Result<Vec<(&str, &str, usize)>, PageError> {
    let mut counts = Vec::new();
    for (field, value) in form.fields().iter().filter(|(_, value)| !value.trim().is_empty()) {
        let Some((category, name)) = field.strip_prefix(COUNT).and_then(|key| key.split_once(':')) else { continue };
        match value.trim().parse::<usize>() {
            Ok(0) => {}
            Ok(count) => counts.push((category, name, count)),
            Err(_) => return Err(PageError::bad("invalid", "Enter the number of tickets as a whole number")),
        }
    }
    Ok(counts)
}

/// Returns `stock` with its price, as the form has shown it.
fn priced(form: &Form, category: &str, name: &str, mut stock: Value) -> Value {
    if !name.is_empty() {
        stock["priceName"] = name.into();
    }
    match form.get(&format!("{PRICE}{category}:{name}")) {
        "" => {}
        amount => stock["price"] = amount.into(),
    }
    stock
}

/// Returns the `parts` of the form's order. With ticked seats, a count says how many of them have that price.
fn parts(form: &Form) -> Result<Vec<Value>, PageError> {
    let ticked = form.fields().iter().filter(|(field, _)| field == SEAT);
    let mut seats: Vec<(&str, &str)> = ticked.filter_map(|(_, value)| value.split_once(':')).collect();
    let (names_seats, mut parts) = (!form.get("seats").is_empty(), Vec::new());
    for (category, name, count) in counts(form)? {
        let stock = if names_seats || seats.iter().any(|(_, of)| *of == category) {
            let own = seats.iter().filter(|(_, of)| *of == category).map(|(seat, _)| *seat);
            let own: Vec<&str> = own.take(count).collect();
            if own.len() < count {
                return Err(PageError::bad("invalid", &format!("Tick a seat for each ticket at the price “{name}”")));
            }
            seats.retain(|(seat, _)| !own.contains(seat));
            json!({ "ticketIds": own })
        } else {
            json!({ "categoryId": category, "quantity": count })
        };
        parts.push(priced(form, category, name, stock));
    }
    parts.extend(seats.into_iter().map(|(seat, category)| priced(form, category, "", json!({ "ticketIds": [seat] }))));
    if parts.is_empty() { Err(PageError::bad("required", "Choose at least one ticket")) } else { Ok(parts) }
}

/// Returns the body of the request that issues the form's tickets.
pub fn body(form: &Form) -> Result<Value, PageError> {
    let mut body = json!({ "parts": parts(form)?, "method": form.get("method"), "name": form.get("name") });
    if !form.get("email").is_empty() {
        body["email"] = form.get("email").into();
    }
    Ok(body)
}
