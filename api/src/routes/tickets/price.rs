//! The price of a ticket as clients send it.

use holdfast_intake::{ParseError, price};
use holdfast_ledger::money::{Currency, Decimal, MoneyError, PRICE_MINOR_MAX};

use super::chargeable;
use crate::app::App;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, request};
use crate::wire::shapes::Amount;

/// The original application's messages, which differ between creating and editing.
pub const BAD_PRICE: &str = "Price must be greater than 0";
pub const BAD_PRICE_EDIT: &str = "Price must be provided and must be greater than 0";

/// Reads a price above zero. If the currency is known here, the price must fit it.
pub fn read(
    raw: Raw<'_>,
    currency: Option<Currency>,
    words: &'static str,
    errors: &mut FieldErrors,
) -> Option<Decimal> {
    let price = amount(raw, currency, words, errors)?;
    errors.require(Some(price).filter(|price| price.digits > 0), "price", words)
}

/// Reads the price of a show's category. It is 0, or cards can be charged with it.
pub fn price_or_free(app: &App, raw: Raw<'_>, currency: Currency, errors: &mut FieldErrors) -> Option<Decimal> {
    let price = amount(raw, Some(currency), "Price must be 0 or more", errors)?;
    if let Some(field_error) = chargeable::field_error(app, price, currency).filter(|_| price.digits > 0) {
        errors.add("price", field_error.code, field_error.message);
    }
    Some(price)
}

/// Reads a price that may be 0.
fn amount(raw: Raw<'_>, currency: Option<Currency>, words: &'static str, errors: &mut FieldErrors) -> Option<Decimal> {
    let plain = fields::decimal(raw);
    if let Some(error) = fields::out_of_range(raw) {
        add_error(error, errors);
        return None;
    }
    let fits = |price: Decimal| currency.is_some_and(|currency| price.to_minor(currency).is_ok());
    // The string `1.000` can mean a thousand, so it is parsed as everyday notation. A JSON number is unambiguous.
    let written = fields::text(raw).filter(|_| plain.is_none_or(fits));
    let price = match written.map(|text| written_in(&text, currency)) {
        None => plain,
        Some(Ok(price)) => Some(price),
        Some(Err(unread)) if unread.code == "invalid" => None,
        Some(Err(unread)) => {
            errors.add("price", unread.code, unread.message);
            return None;
        }
    };
    let price = errors.require(price, "price", words)?;
    match currency.map_or(Ok(0), |currency| price.to_minor(currency)) {
        Ok(minor) if minor <= PRICE_MINOR_MAX => Some(price),
        minor => {
            add_error(minor.err().unwrap_or(MoneyError::TooLarge), errors);
            None
        }
    }
}

fn add_error(error: MoneyError, errors: &mut FieldErrors) {
    match error {
        MoneyError::TooManyDecimals => {
            errors.add("price", "too_many_decimals", "Price has more decimals than its currency");
        }
        _ => errors.add("price", "too_large", "Price is too large"),
    }
}

/// Reads a price as people write it: `12,50`, or `€12.50` if that is the ticket's currency.
fn written_in(text: &str, currency: Option<Currency>) -> Result<Decimal, ParseError> {
    match currency {
        Some(currency) => {
            let price = price::read(text, price::Expected::chosen(currency))?;
            // Normalised like a plain string or a JSON number, because the value is part of the idempotency hash.
            Ok(price.plain().parse().expect("a plain price is a decimal number"))
        }
        None => price::amount(text),
    }
}

/// The bounds on prices in the query of a list.
#[derive(Default, PartialEq, Eq)]
pub struct PriceRange {
    pub min: Option<Decimal>,
    pub max: Option<Decimal>,
    pub currency: Option<Currency>,
}

impl PriceRange {
    pub fn read(min: Option<&str>, max: Option<&str>, currency: Option<&str>) -> Result<PriceRange, ApiError> {
        let unknown = |_| ApiError::bad_field("currency", "invalid", "Currency must be an ISO 4217 code such as USD");
        let currency: Option<Currency> = currency.map(str::parse).transpose().map_err(unknown)?;
        let bound = |text: Option<&str>, field: &'static str| {
            let bound = text.map(|text| written_in(text, currency)).transpose();
            bound.map_err(|error| ApiError::bad_field(field, "invalid", error.message))
        };
        Ok(PriceRange { min: bound(min, "minPrice")?, max: bound(max, "maxPrice")?, currency })
    }

    /// Returns whether a price in minor units is within the bounds. No price is, unless there are no bounds.
    pub fn has(&self, price: Option<(u64, Currency)>) -> bool {
        let Some((minor, currency)) = price else { return *self == PriceRange::default() };
        self.currency.is_none_or(|wanted| wanted == currency)
            && self.min.is_none_or(|min| min.compared_with(minor, currency).is_le())
            && self.max.is_none_or(|max| max.compared_with(minor, currency).is_ge())
    }
}

request! {
    /// The price at which a ticket is put on sale again.
    #[schema(as = Relisting)]
    pub struct RelistBody<'a> {
        /// If omitted, the ticket keeps its previous price.
        price: Option<Amount>,
    }
}

impl RelistBody<'_> {
    /// Returns the price, if there is one. `currency` is that of the ticket.
    pub fn price(&self, currency: Option<Currency>) -> Result<Option<Decimal>, ApiError> {
        let mut errors = FieldErrors::default();
        let price = self.price.and_then(|price| read(Some(price), currency, BAD_PRICE, &mut errors));
        errors.settle(Some(price))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::value::RawValue;

    use super::*;

    /// The idempotency hash covers the content, and must match that of requests which an older build has served.
    #[test]
    fn a_price_is_the_same_in_every_notation() {
        let raw = |json: &str| RawValue::from_string(json.to_string()).unwrap();
        let euro = "EUR".parse().unwrap();
        for (written, number) in [("\"20.00\"", "20"), ("\"12.50\"", "12.5"), ("\"12,50 €\"", "12.50")] {
            let read = read(Some(&raw(written)), Some(euro), BAD_PRICE, &mut FieldErrors::default());
            assert_eq!(read, fields::decimal(Some(&raw(number))), "{written}");
        }
    }
}
