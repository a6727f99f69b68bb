//! Sellers' price fields. Prices are read as people write them, and shown in words before they take effect.

use axum::extract::Query;
use axum::response::{IntoResponse, Response};
use holdfast_intake::price::{self, Expected, Price};
use holdfast_intake::spelled;
use holdfast_language::t;
use holdfast_ledger::money::Currency;
use http::Uri;
use serde::Deserialize;
use serde_json::json;

use super::form::Form;
use super::money;
use crate::client::error::PageError;

/// The hidden field with the price that the seller has read in words.
pub const SAID: &str = "said";

/// Returns the price that a form has in its field `price`.
pub fn typed(form: &Form, currency: &str) -> Result<Price, PageError> {
    let currency = currency.parse().unwrap_or(Currency::USD);
    let price = price::read(form.get("price"), Expected::chosen(currency));
    let price = price.map_err(|unread| PageError::unread("price", unread.code, &unread.message))?;
    if price.minor == 0 {
        return Err(PageError::field("price", "invalid", t!("page-price-must-greater-than")));
    }
    Ok(price)
}

/// Reads an amount that is no price, such as a refund. It may be 0.
pub fn amount(form: &Form, field: &str, currency: Currency) -> Result<Price, PageError> {
    price::read(form.get(field), Expected::chosen(currency)).map_err(|unread| {
        let message = match unread.message.as_str() {
            price::NOT_ABOVE_ZERO => "Enter the amount without a minus sign".into(),
            message => message.replace("is no price", "is no amount").replace("Price ", "The amount "),
        };
        PageError::field(field, unread.code, &message)
    })
}

/// A price with its words on a page.
#[derive(Default)]
pub struct PriceText {
    /// The value of the hidden field: `EUR 45.50`.
    pub field: String,
    /// `€45.50: forty-five euros and fifty cents`
    pub words: String,
    /// The seller has not read the words yet, and is asked whether they are right.
    pub is_question: bool,
}

impl PriceText {
    pub fn of(price: Price) -> PriceText {
        let shown = money::shown(&price.plain(), price.currency.code());
        let words = format!("{shown}: {}", spelled::price(price));
        PriceText { field: format!("{} {}", price.currency, price.plain()), words, is_question: false }
    }

    /// Returns the price of a form in words, if it can be read.
    pub fn again(form: &Form, currency: &str) -> PriceText {
        let price_text = typed(form, currency).map(PriceText::of).unwrap_or_default();
        if form.get(SAID) == price_text.field { price_text } else { PriceText::default() }
    }

    /// Returns the question whether a price is right, if the seller has not read it in words yet. This happens without
    /// the page's script. There is no question about a price near one of the `usual` ones.
    pub fn question(form: &Form, price: Price, usual: &[Price]) -> Option<PriceText> {
        let price_text = PriceText::of(price);
        let is_usual = usual.iter().any(|other| is_near(price, *other));
        (form.get(SAID) != price_text.field && !is_usual).then_some(PriceText { is_question: true, ..price_text })
    }
}

/// Returns whether a price is between half and twice another. A slipped digit or decimal mark is a factor of ten.
fn is_near(price: Price, other: Price) -> bool {
    price.currency == other.currency && (other.minor.div_ceil(2)..=other.minor.saturating_mul(2)).contains(&price.minor)
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Typed {
    price: String,
    currency: String,
}

/// `GET /sell/price`: returns a price in words, for the page's script while the seller types it.
pub async fn say(uri: Uri) -> Response {
    let Query(typed) = Query::<Typed>::try_from_uri(&uri).unwrap_or_default();
    let currency = typed.currency.parse().unwrap_or(Currency::USD);
    match price::read(&typed.price, Expected::chosen(currency)) {
        Ok(price) => {
            let price_text = PriceText::of(price);
            axum::Json(json!({ "said": price_text.field, "words": price_text.words })).into_response()
        }
        Err(unread) => axum::Json(json!({ "said": "", "words": unread.message })).into_response(),
    }
}
