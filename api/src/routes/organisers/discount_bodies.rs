//! The request bodies of a new discount, of its change, and of its codes.

use holdfast_ledger::command::{DiscountChange, DiscountFields};
use holdfast_ledger::entities::{Discount, Reduction, TaxRate};
use holdfast_ledger::id::ProductionId;
use holdfast_ledger::limits::{
    CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX, CODES_PER_DISCOUNT_MAX, DISCOUNT_NAME_CHARS_MAX,
};
use holdfast_ledger::money::Currency;
use holdfast_ledger::secret::Secret;

use crate::routes::shows::questions::lines;
use crate::wire::error::ApiError;
use crate::wire::fields::{self, FieldErrors, Raw, changed, filled, request};
use crate::wire::shapes::{Amount, CurrencyCode, EntityId, Time};

/// The characters of random codes. None is easily taken for another.
const ALPHABET: &[u8] = b"23456789ABCDEFGHJKMNPQRSTUVWXYZ";
/// About 49 bits.
const RANDOM_CODE_CHARS: usize = 10;

request! {
    /// A discount. Give `percent`, or `amount` with `currency`; and `codes` or `generate`.
    #[schema(as = NewDiscount, example = json!({"name": "Speakers", "percent": 100, "generate": 30, "limit": 1}))]
    #[serde(rename_all = "camelCase")]
    pub struct DiscountBody<'a> {
        /// Up to 60 characters. Buyers see it.
        name: Required<String>,
        /// It comes off each ticket. Above 0 and at most 100, with up to three decimals.
        percent: Option<Amount>,
        /// It comes off each ticket, in shows that sell in `currency`.
        amount: Option<Amount>,
        currency: Option<CurrencyCode>,
        /// 1 to 1,000. Letter case, accents and surrounding spaces are ignored.
        codes: Option<Vec<String>>,
        /// The number of random codes.
        #[schema(minimum = 1, maximum = 1000)]
        generate: Option<u32>,
        /// The most tickets that are locked or sold with each code, over all dates.
        limit: Option<u32>,
        /// Its codes can be used before then.
        until: Option<Time>,
        /// Without it, the discount is for all of the organiser's shows.
        production_id: Option<EntityId>,
        /// The names of the categories that it is for. Without any, it is for all.
        categories: Option<Vec<String>>,
    }
}

request! {
    /// The new values of a discount. `null` removes its limit, its end, its production or its categories.
    #[schema(as = DiscountChange, example = json!({"percent": 5, "limit": 2}))]
    #[serde(rename_all = "camelCase")]
    pub struct ChangeBody<'a> {
        /// Up to 60 characters.
        name: Change<String>,
        /// It replaces the percentage or the amount.
        percent: Change<Amount>,
        /// It replaces the amount, or with `currency` the percentage.
        amount: Change<Amount>,
        /// Another one needs `amount`.
        currency: Change<CurrencyCode>,
        limit: Change<u32>,
        /// A time that has passed ends the discount.
        until: Change<Time>,
        production_id: Change<EntityId>,
        categories: Change<Vec<String>>,
    }
}

request! {
    /// Further codes of a discount. Give `codes` or `generate`.
    #[schema(as = NewDiscountCodes, example = json!({"generate": 5}))]
    pub struct NewCodesBody<'a> {
        /// A code that was ended in this discount works again.
        codes: Option<Vec<String>>,
        /// The number of random codes.
        #[schema(minimum = 1, maximum = 1000)]
        generate: Option<u32>,
    }
}

request! {
    /// The codes of a discount that are to end.
    #[schema(as = EndedDiscountCodes, example = json!({"codes": ["SPRING20"]}))]
    pub struct EndedCodesBody<'a> {
        codes: Required<Vec<String>>,
    }
}

fn read_limit(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<u32> {
    raw.and_then(|_| errors.number(raw, "limit", 0..=u32::MAX))
}

fn random_code() -> Secret {
    let character = |_| char::from(ALPHABET[rand::random_range(0..ALPHABET.len())]);
    (0..RANDOM_CODE_CHARS).map(character).collect::<String>().as_str().into()
}

fn read_currency(raw: Raw<'_>) -> Option<Currency> {
    fields::text(raw)?.parse().ok()
}

fn read_reduction(
    percent: Raw<'_>,
    amount: Raw<'_>,
    currency: Option<Currency>,
    errors: &mut FieldErrors,
) -> Option<Reduction> {
    if percent.is_some() == amount.is_some() {
        let code = if percent.is_some() { "ambiguous" } else { "required" };
        errors.add("percent", code, "Give either a percentage or an amount");
        return None;
    }
    if percent.is_some() {
        let rate = fields::scalar(percent).and_then(|text| text.parse::<TaxRate>().ok());
        let rate = errors.require(rate, "percent", "Must be a percentage such as 20 or 12.5")?;
        return Some(Reduction::Percent { thousandths: rate.0 });
    }
    let currency = errors.require(currency, "currency", "Currency must be an ISO 4217 code such as USD")?;
    let minor = fields::decimal(amount).and_then(|it| it.to_minor(currency).ok()).filter(|minor| *minor > 0);
    let minor = errors.require(minor, "amount", "Must be an amount above 0, such as 10.50")?;
    Some(Reduction::Amount { minor, currency })
}

fn read_production(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<ProductionId> {
    errors.optional(raw, fields::id, "productionId", "Must be a production's id")
}

fn read_categories(raw: Raw<'_>, errors: &mut FieldErrors) -> Vec<String> {
    let read_names = |raw| lines(raw, CATEGORIES_PER_SHOW_MAX, CATEGORY_NAME_CHARS_MAX);
    errors.optional(raw, read_names, "categories", "Must be names of categories").unwrap_or_default()
}

fn read_codes(raw: Raw<'_>, errors: &mut FieldErrors) -> Option<Vec<Secret>> {
    let sent = fields::array(raw, CODES_PER_DISCOUNT_MAX);
    let codes = sent.and_then(|all| all.into_iter().map(|raw| Some(fields::text(Some(raw))?.trim().into())).collect());
    errors.require(codes, "codes", "Must be a list of 1 to 1,000 strings")
}

fn read_new_codes(codes: Raw<'_>, generate: Raw<'_>, errors: &mut FieldErrors) -> Option<Vec<Secret>> {
    if codes.is_some() == generate.is_some() {
        let code = if codes.is_some() { "ambiguous" } else { "required" };
        errors.add("codes", code, "Give either your own codes or a number of random ones");
        return None;
    }
    if generate.is_some() {
        let count = errors.number(generate, "generate", 1..=CODES_PER_DISCOUNT_MAX as u32)?;
        return Some((0..count).map(|_| random_code()).collect());
    }
    read_codes(codes, errors)
}

impl DiscountBody<'_> {
    pub fn read(&self) -> Result<(Discount, Vec<Secret>), ApiError> {
        let mut errors = FieldErrors::default();
        let name = errors.line(self.name, "name", DISCOUNT_NAME_CHARS_MAX);
        let reduction = read_reduction(self.percent, self.amount, read_currency(self.currency), &mut errors);
        let codes = read_new_codes(self.codes, self.generate, &mut errors);
        let categories = read_categories(self.categories, &mut errors);
        let limit = read_limit(self.limit, &mut errors);
        let until_ms = errors.time_ms(self.until, "until", None);
        let production = read_production(self.production_id, &mut errors);
        let ((name, reduction), codes) = errors.settle(name.zip(reduction).zip(codes))?;
        Ok((Discount { name, reduction, limit, until_ms, production, categories, tagged: Default::default() }, codes))
    }
}

impl ChangeBody<'_> {
    /// Returns the new reduction, or `None` if the stored one stays.
    fn reduction(&self, stored: Reduction, errors: &mut FieldErrors) -> Option<Reduction> {
        let (own, own_field, stored_currency) = match stored {
            Reduction::Percent { .. } => (self.percent, "percent", None),
            Reduction::Amount { currency, .. } => (self.amount, "amount", Some(currency)),
        };
        let percent = filled(self.percent);
        let amount = filled(self.amount);
        let currency = changed(self.currency, read_currency).unwrap_or(stored_currency);
        let loses_currency = percent.is_some() && filled(self.currency).is_none();
        if amount.is_none() && currency != stored_currency && !loses_currency {
            errors.add("currency", "invalid", "Give another currency together with its amount");
        }
        if percent.is_some() || amount.is_some() {
            return read_reduction(percent, amount, currency, errors);
        }
        if own.is_some() {
            errors.add(own_field, "required", "Give either a percentage or an amount");
        }
        None
    }

    pub fn read(&self, stored: &Discount) -> Result<(DiscountChange, DiscountFields), ApiError> {
        let mut errors = FieldErrors::default();
        let change = DiscountChange {
            limit: changed(self.limit, |raw| read_limit(raw, &mut errors)),
            until_ms: changed(self.until, |raw| errors.time_ms(raw, "until", None)),
        };
        let tagged = DiscountFields {
            name: changed(self.name, |raw| errors.line(raw, "name", DISCOUNT_NAME_CHARS_MAX)).flatten(),
            reduction: self.reduction(stored.reduction, &mut errors),
            production: changed(self.production_id, |raw| read_production(raw, &mut errors)),
            categories: changed(self.categories, |raw| read_categories(raw, &mut errors)),
            codes: None,
        };
        errors.settle(Some((change, tagged)))
    }
}

impl NewCodesBody<'_> {
    pub fn read(&self) -> Result<Vec<Secret>, ApiError> {
        let mut errors = FieldErrors::default();
        let codes = read_new_codes(self.codes, self.generate, &mut errors);
        errors.settle(codes)
    }
}

impl EndedCodesBody<'_> {
    pub fn read(&self) -> Result<Vec<Secret>, ApiError> {
        let mut errors = FieldErrors::default();
        let codes = read_codes(self.codes, &mut errors);
        errors.settle(codes)
    }
}
